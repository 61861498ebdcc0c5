// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Looks up the host names of a strategy, remembers their addresses, and reports what failed.
#ifndef PEERKIT_DISCOVERY_DETAIL_HOST_LOOKUPS_HPP
#define PEERKIT_DISCOVERY_DETAIL_HOST_LOOKUPS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <numeric>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// How the lookup of a name ended in a run.
enum class lookup_end : std::uint8_t {
    not_asked,
    asked,         ///< no outcome yet
    found,         ///< it has addresses
    hole,          ///< it does not exist, or has no usable address
    server_failed, ///< the name server reported a failure
    timed_out,     ///< the name server did not answer
    cut_off,       ///< no outcome when the time for the run was over
};

/// A host name and its addresses, which stay while lookups fail.
struct known_host {
    std::string name{};                      ///< empty: not looked up; an IP address is its own answer
    std::uint16_t port = 0;                  ///< not used in lookups
    std::vector<ip_address> addresses{};     ///< as last answered, each once
    duration time_to_live{};                 ///< of the addresses; zero: not known, or from an earlier run
    error why = discovery_error::unresolved; ///< why this run found nothing; not valid if it did
    unsigned misses = 0;                     ///< number of runs in which it did not exist, since it was last found
    lookup_end end = lookup_end::not_asked;
    bool in_hosts_file = false; ///< DNS has failed in this run, and the hosts file has supplied addresses

    /// Returns true if this run has looked up the name, successfully or not.
    [[nodiscard]] bool ended() const noexcept { return end > lookup_end::asked; }
    [[nodiscard]] PEERKIT_DECL bool has(ip_address const& address) const noexcept;
    /// Returns true if there are addresses, and not of this run.
    [[nodiscard]] bool remembered() const noexcept { return !addresses.empty() && end != lookup_end::found; }
};

/// Options of `host_lookups`.
struct host_lookup_options {
    duration timeout = std::chrono::seconds{5}; ///< for one try
    address_families families = address_families::both;
    unsigned tries = 1;
    unsigned forget_after = 1;           ///< `misses` after which the addresses are removed
    std::size_t max_addresses = 256;     ///< of one name; the others are ignored
    ticket first = 0;                    ///< ticket of the first name; the others have the tickets after it
    provenance source = provenance::dns; ///< of the candidates
    std::string_view strategy{};         ///< name of the strategy; lives as long as the program
    bool one_per_address = false;        ///< each address is a candidate, also if a name has one of each family
    bool numbered = false; ///< gaps are normal, so they are not reported; names are shown without their domain
};

/// The host names of a strategy. In each run, the strategy calls `begin`, then `ask` and `take` until `finished`, then
/// `add_candidates` and `finish`.
///
/// @par Example
/// @code{.unparsed}
/// discovery::host_lookups names{{.strategy = "office"}};
/// names.assign({{.name = "db1.example.org."}, {.name = "db2.example.org."}});
/// auto next = discovery::step::wait();
/// names.ask(next);
/// @endcode
class host_lookups {
public:
    explicit host_lookups(host_lookup_options const& options) noexcept : options_{options} {}

    /// Reads a name that is an IP address, with or without a final dot.
    [[nodiscard]] PEERKIT_DECL static result<ip_address> address_in(std::string_view name) noexcept;

    /// Replaces the names, and begins a run. A name keeps its addresses if it was there before with the same port.
    PEERKIT_DECL void assign(std::vector<known_host> hosts);
    /// Replaces one name, which keeps the addresses of the old one.
    void rename(std::size_t i, std::string name) { hosts_[i].name = std::move(name); }
    [[nodiscard]] std::vector<known_host> const& hosts() const noexcept { return hosts_; }

    /// Begins a run with all names in their order. What is pending is abandoned.
    PEERKIT_DECL void begin();
    /// Looks up the names of this run in a random order.
    void shuffle(seeded_rng& rng) noexcept { peerkit::shuffle(std::span{order_}, rng); }
    /// Looks up further names, until `most` are pending.
    PEERKIT_DECL void ask(step& into, std::size_t most = std::numeric_limits<std::size_t>::max());
    /// Takes the outcome of a lookup.
    /// @returns false if no lookup with this ticket is pending; `got` is unchanged then
    [[nodiscard]] PEERKIT_DECL bool take(ticket which, outcome& got);
    /// Returns the indices of the names that this run has found, in the order of their answers.
    [[nodiscard]] std::span<std::uint32_t const> found_so_far() const noexcept { return found_; }
    [[nodiscard]] std::size_t pending() const noexcept { return pending_; }
    [[nodiscard]] bool finished() const noexcept { return pending_ == 0 && next_ == order_.size(); }
    /// Gives up the names that have no outcome yet.
    PEERKIT_DECL void cut_off(error const& why) noexcept;
    /// Removes the addresses of a name, and the name from this run.
    PEERKIT_DECL void forget(std::size_t i) noexcept;

    /// Adds the candidates that a name stands for. With at most one address of each family it is one node; with several
    /// of one family it is several nodes, and each address becomes a candidate.
    /// @param like has the labels, the name if it differs, and the longest time to live if it is limited
    PEERKIT_DECL void add_candidates(std::vector<candidate>& found, known_host const& host, std::uint16_t port,
                                     candidate like = {}) const;
    /// Returns lookups of the names that had no answer in time and have no addresses. As watches of a run, they start
    /// the next one when an answer arrives: if a name server is dead, the C library asks the next one after 5 s.
    [[nodiscard]] PEERKIT_DECL std::vector<effect> late() const;
    /// Sets the check that `has_peer` uses.
    void set_candidate_check(candidate_check const& check) { check_ = check; }
    /// Returns true if there is a candidate that the node does not drop. A list that includes the node itself must not
    /// pass for a good answer while the names of all its peers fail to resolve.
    [[nodiscard]] PEERKIT_DECL bool has_peer(std::span<candidate const> found) const;
    /// Ends the run with these candidates, without duplicates and `self`. It fails if a lookup failed and there is no
    /// peer.
    /// @param subject begins the text of the notices: one for each kind of failure, not for each name
    /// @param notices come before those
    [[nodiscard]] PEERKIT_DECL step finish(std::vector<candidate> found, own_identity const& self,
                                           std::string_view subject, std::vector<notice> notices = {}) const;

private:
    [[nodiscard]] PEERKIT_DECL std::string_view shown(known_host const& host) const noexcept;
    PEERKIT_DECL void note(std::uint32_t i, outcome const& got);
    PEERKIT_DECL void report(std::vector<notice>& notices, lookup_end end, std::string_view subject) const;

    host_lookup_options options_;
    candidate_check check_; ///< empty without a node
    std::vector<known_host> hosts_;
    std::vector<std::uint32_t> order_; ///< indices of `hosts_`, in the order of this run
    std::vector<std::uint32_t> found_; ///< see `found_so_far`
    std::size_t next_ = 0;             ///< place in `order_`
    std::size_t pending_ = 0;
};

/// Returns the error for a run that was not over in time.
[[nodiscard]] PEERKIT_DECL error run_timed_out(duration allowed) noexcept;

/// Returns a generator for one run. It is different for each seed, node and time, so that nodes with the same options
/// do not all ask, and contact each other, in the same order.
[[nodiscard]] PEERKIT_DECL seeded_rng rng_of_run(std::uint64_t seed, own_identity const& self, time_point now) noexcept;

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/host_lookups.ipp>
#endif

#endif
