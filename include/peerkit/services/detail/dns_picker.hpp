// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses and orders the instances in DNS responses.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_PICKER_HPP
#define PEERKIT_SERVICES_DETAIL_DNS_PICKER_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/services/detail/dns_addresses.hpp>
#include <peerkit/services/detail/dns_search.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// Picks instances from a snapshot at a cost that follows their number.
///
/// The index cannot narrow every search: many members may share one address, two common conditions may rarely meet,
/// and nothing is indexed by RTT. The result of such a search is cached until the snapshot changes.
class dns_picker {
public:
    dns_picker(bool nearest_first, std::uint64_t seed) noexcept : nearest_first_{nearest_first}, rng_{seed} {}

    /// Both invalidate the instances that were returned earlier.
    /// @{
    PEERKIT_DECL void set_members(gossip::member_snapshot members) noexcept;
    PEERKIT_DECL void set_subnets(std::vector<ip_prefix> own);
    /// @}
    [[nodiscard]] membership::member_index const& members() const noexcept { return members_.index(); }
    [[nodiscard]] dns_addresses const& addresses() const noexcept { return addresses_; }

    /// Returns up to `limit` instances with the lowest ids, sorted by id.
    [[nodiscard]] PEERKIT_DECL dns_instances lowest_ids(dns_request const& request, std::size_t limit);
    /// Returns up to `count` addresses in the order of a response: random ones, or the nearest.
    [[nodiscard]] PEERKIT_DECL dns_instances pick(dns_request const& request, std::size_t count);
    /// Puts instances into the order of a response.
    PEERKIT_DECL void order(std::span<dns_instance> instances);

private:
    /// About 2 MB. Clients choose the names, so the cache needs a limit.
    static constexpr std::size_t max_cached_instances = 65'536, instances_per_key = 64;

    [[nodiscard]] PEERKIT_DECL std::string cache_key(dns_request const& request, std::size_t limit) const;
    PEERKIT_DECL void remember(std::string key, dns_instances const& found);
    PEERKIT_DECL void clear_cache() noexcept;

    [[nodiscard]] PEERKIT_DECL std::uint32_t distance(dns_instance const& instance) const noexcept;
    PEERKIT_DECL void sort_by_distance(std::span<dns_instance> instances) const;
    /// A partial Fisher-Yates shuffle of the first `count` places, among instances of equal distance.
    PEERKIT_DECL void shuffle_ties(std::span<dns_instance> sorted, std::size_t count) noexcept;

    bool nearest_first_;
    seeded_rng rng_;
    gossip::member_snapshot members_;
    dns_addresses addresses_;
    std::map<std::string, dns_instances> cache_;
    std::size_t cached_instances_ = 0;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/services/detail/dns_picker.ipp>
#endif

#endif
