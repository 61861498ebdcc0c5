// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for DNS service records (SRV).
#ifndef PEERKIT_DISCOVERY_DNS_SERVICE_HPP
#define PEERKIT_DISCOVERY_DNS_SERVICE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/host_lookups.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `dns_service`.
struct dns_service_options {
    std::string service{}; ///< such as "_peerkit._udp.example.org"
    bool text = false;     ///< also reads the TXT records of this name; "key=value" becomes a label
    address_families families = address_families::both;
    std::size_t concurrency = 16;               ///< number of lookups at the same time
    duration timeout = std::chrono::seconds{1}; ///< for one try
    unsigned tries = 2;
    duration bound = std::chrono::seconds{5}; ///< for the whole run; what was found by then is used
    std::size_t max_records = 256;            ///< the others, those with the highest priority numbers, are ignored
    std::size_t max_addresses = 64;           ///< of one host; the others are ignored
    std::uint64_t seed = 0; ///< for the order of the candidates, which is different on each node and in each run
    own_identity self{};    ///< left out by `drop_self`; a node needs none
};

/// Sorts SRV records into the order in which to try them (RFC 2782): by priority; within one priority at random, where
/// records with more weight tend to come first.
///
/// @par Example
/// @code
/// std::vector<discovery::service_record> records{{.priority = 2, .target = "b"}, {.priority = 1, .target = "a"}};
/// discovery::order_services(records, rng); // "a", "b"
/// @endcode
template <Rng R>
void order_services(std::vector<service_record>& records, R& rng) {
    shuffle(std::span{records}, rng);
    std::stable_sort(records.begin(), records.end(), [](service_record const& a, service_record const& b) {
        return a.priority != b.priority ? a.priority < b.priority : a.weight == 0 && b.weight != 0;
    });
    for (auto at = records.begin(); at != records.end(); ++at) {
        auto const end =
            std::find_if(at, records.end(), [&](service_record const& r) { return r.priority != at->priority; });
        std::uint64_t sum = 0;
        for (auto r = at; r != end; ++r) sum += r->weight;
        std::uint64_t left = uniform(rng, sum + 1);
        auto chosen = at;
        while (left > chosen->weight) left -= (chosen++)->weight;
        std::rotate(at, chosen, chosen + 1); // the others keep their order, those without weight in front
    }
}

/// Returns the labels in the strings of TXT records: "key=value", or "key" with an empty value. Invalid labels,
/// repeated keys and all labels after the 16th are left out.
[[nodiscard]] PEERKIT_DECL std::vector<label> labels_of(std::span<std::string const> strings);

/// Finds the nodes that SRV records name, such as `_peerkit._udp.example.org`. Kubernetes (for named ports), Consul and
/// many administrators provide such records. They contain host, port, priority and weight of each node; the candidates
/// are in the order of RFC 2782.
///
/// If the name server does not answer, the strategy keeps what it found before. A name without records has no peers. A
/// run fails if it finds no peers and a lookup has failed. The driver needs a resolver for SRV records; otherwise each
/// run fails with `unsupported`.
///
/// @par Example
/// @code
/// config.discovery = discovery::dns_service::create({.service = "_peerkit._udp.example.org"});
/// @endcode
class dns_service {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `missing_option` if there is no service; `bad_entry` if it is not a host name; `bad_option` with the name of an
    /// option that must not be 0.
    [[nodiscard]] PEERKIT_DECL static result<dns_service> create(dns_service_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "dns_service"; }
    void append_sources(std::vector<std::string>& out) const { out.push_back("dns_service " + options_.service); }

    [[nodiscard]] PEERKIT_DECL step begin(time_point now);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { targets_.set_candidate_check(check); }

private:
    static constexpr ticket bound_ticket = 0;
    static constexpr ticket service_ticket = 1;
    static constexpr ticket text_ticket = 2;
    static constexpr ticket first_target_ticket = 3;

    PEERKIT_DECL explicit dns_service(dns_service_options options);

    [[nodiscard]] PEERKIT_DECL static bool is_host(std::string_view text) noexcept;

    PEERKIT_DECL void tell(notice::severity level, error what, std::string_view more);
    PEERKIT_DECL void take_service(outcome& got);
    PEERKIT_DECL void keep_records(error why);
    PEERKIT_DECL void take_records(std::vector<service_record>& got);
    PEERKIT_DECL void take_text(outcome const& got);
    [[nodiscard]] PEERKIT_DECL static known_host const* find(std::vector<known_host> const& hosts,
                                                             std::string_view name) noexcept;

    [[nodiscard]] PEERKIT_DECL step finish(bool over);

    dns_service_options options_;
    std::vector<service_record> records_; ///< usable ones, of the last answer
    host_lookups targets_;                ///< each host of `records_`, once
    std::vector<label> labels_;
    std::vector<notice> told_; ///< in this run
    std::optional<error> why_; ///< there is no answer about the records
    time_point began_{};
    bool service_open_ = false;
    bool text_open_ = false;
};

static_assert(check_strategy<dns_service>());

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/dns_service.ipp>
#endif

#endif
