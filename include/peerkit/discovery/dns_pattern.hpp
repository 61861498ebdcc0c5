// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for numbered DNS names, such as node01.example.org to node99.example.org.
#ifndef PEERKIT_DISCOVERY_DNS_PATTERN_HPP
#define PEERKIT_DISCOVERY_DNS_PATTERN_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/host_lookups.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/name_sequence.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `dns_pattern`. Set either `pattern`, or `prefix` and `domain`.
struct dns_pattern_options {
    /// Host names with a place for the number: `tw_node*.example.org`, or `tw_node{n:02}.example.org` for two digits.
    /// The number must be in the first label.
    std::string pattern{};
    std::string prefix{};   ///< such as "tw_node"
    std::string domain{};   ///< such as "example.org"
    number_range numbers{}; ///< by default 1 to 99, written with two digits
    std::uint16_t port = default_gossip_port;
    address_families families = address_families::both;
    std::size_t concurrency = 16;               ///< number of lookups at the same time
    duration timeout = std::chrono::seconds{1}; ///< for one try
    unsigned tries = 2;
    duration bound = std::chrono::seconds{5}; ///< for the whole run; what was found by then is used
    std::size_t stop_after = 0;               ///< ends the run when this many peers are found; 0: looks up all
    bool detect_wildcard = true;              ///< ignore names that exist only because DNS answers for all names
    /// Number of runs that must find that a name no longer exists before its addresses are removed. Some dynamic DNS
    /// clients delete a name for a moment when they update it.
    unsigned forget_after = 3;
    std::size_t max_names = 4096;   ///< a larger range is refused
    std::size_t max_addresses = 64; ///< of one name; the others are ignored
    std::uint64_t seed = 0;         ///< for the order of the lookups, which is different on each node and in each run
    own_identity self{};            ///< left out by `drop_self`; a node needs none
};

/// Finds nodes with numbered host names, such as `node01.example.org` to `node99.example.org`. DNS cannot list names,
/// so the strategy looks up each number, several at the same time. Gaps in the numbers are allowed.
///
/// A name with several addresses of one family stands for several nodes: each address becomes a candidate. If the name
/// server does not answer, the strategy keeps the addresses that it found before. A run fails if it finds no peers and
/// a lookup has failed.
///
/// Some domains have a wildcard record that answers for all names. The strategy detects this with three names that
/// cannot exist. It drops names with the same answer, and adds the wildcard's own addresses as one candidate.
///
/// @par Example
/// @code
/// config.discovery = discovery::dns_pattern::create({.pattern = "tw_node*.example.org", .numbers = {.last = 20}});
/// @endcode
class dns_pattern {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_pattern` with the offset; `bad_range`; `missing_option` ("pattern" or "domain"); `too_large` above
    /// `max_names`; `bad_option` with the name of an option that must not be 0, or "pattern" if `prefix` or
    /// `domain` is set, too.
    [[nodiscard]] PEERKIT_DECL static result<dns_pattern> create(dns_pattern_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "dns_pattern"; }
    void append_sources(std::vector<std::string>& out) const {
        out.push_back("dns_pattern " + options_.pattern + ' ' + options_.prefix + ' ' + options_.domain + ' ' +
                      std::to_string(options_.port));
    }

    [[nodiscard]] PEERKIT_DECL step begin(time_point now);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { lookups_.set_candidate_check(check); }

private:
    static constexpr ticket bound_ticket = 0;
    static constexpr ticket first_probe_ticket = 1;
    static constexpr ticket first_name_ticket = 4;
    static constexpr std::size_t most_names = std::size_t{1} << 24U;

    PEERKIT_DECL dns_pattern(dns_pattern_options options, name_sequence const& names);

    /// Looks up further names, and ends the run if there are none.
    [[nodiscard]] PEERKIT_DECL step go_on(step next);
    /// Returns all addresses that the probes were answered. A probe that failed has its earlier answer.
    [[nodiscard]] PEERKIT_DECL known_host wildcard() const;
    /// Returns true if the name has no answer of its own.
    [[nodiscard]] PEERKIT_DECL static bool answered_by(known_host const& wildcard, known_host const& host) noexcept;
    /// Counts the peers among the new answers. Returns true if the run has found `stop_after` of them.
    [[nodiscard]] PEERKIT_DECL bool enough();

    /// @param over the time for the whole run is over, so names without an outcome have failed; otherwise enough others
    ///             were found
    [[nodiscard]] PEERKIT_DECL step finish(bool over);

    dns_pattern_options options_;
    name_sequence names_;
    host_lookups lookups_;     ///< of all names
    host_lookups probes_;      ///< of names that cannot exist
    std::size_t examined_ = 0; ///< how many of `lookups_.found_so_far()` `enough` has seen
    std::size_t peers_ = 0;    ///< how many of those are peers
};

static_assert(check_strategy<dns_pattern>());

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/dns_pattern.ipp>
#endif

#endif
