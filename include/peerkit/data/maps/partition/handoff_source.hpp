// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The giving side of a handoff: answers surveys, and drops replicas that their new owners have merged.
#ifndef PEERKIT_DATA_MAPS_PARTITION_HANDOFF_SOURCE_HPP
#define PEERKIT_DATA_MAPS_PARTITION_HANDOFF_SOURCE_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/completeness.hpp>
#include <peerkit/data/maps/partition/handoff.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/partition/roster.hpp>
#include <peerkit/data/maps/placement_messages.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A partition is *outgoing* while this node has records or evidence for it, does not own it, and lacks an
/// acknowledgement from one of its owners.
///
/// Invariant: a replica is dropped only after as many owners as the replication factor have merged it.
class handoff_source {
public:
    handoff_source(group& participants, map_store& store, roster const& known, placement const& layout,
                   completeness& evidence_held, handoff const& transfers) noexcept
        : group_{participants}, store_{store}, roster_{known}, placement_{layout}, completeness_{evidence_held},
          handoff_{transfers} {}

    /// Forgets the acknowledgements of the previous round.
    void restart() { acked_by_.clear(); }
    /// From now on, replicas are kept even after their handoff, so that stopping does not empty the directory.
    void keep_replicas() noexcept { keeps_replicas_ = true; }

    [[nodiscard]] PEERKIT_DECL std::size_t outgoing() const noexcept;
    /// @see replication_status::sole_copies
    [[nodiscard]] PEERKIT_DECL std::size_t sole_copies() const noexcept;
    /// Counts all acknowledgements, which shows whether a drain is making progress.
    [[nodiscard]] std::uint64_t acks() const noexcept { return acks_; }

    PEERKIT_DECL void handle(group::request const& request, msg::survey_request const& message);
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    [[nodiscard]] bool holds(std::size_t partition) const noexcept {
        return store_.find(partition) != nullptr || completeness_.of(partition) != evidence::none;
    }
    [[nodiscard]] std::uint64_t fingerprint(std::size_t partition) const noexcept {
        return store_.find(partition) != nullptr ? store_.find(partition)->fingerprint() : 0;
    }
    /// Returns false if it has rejected the request.
    [[nodiscard]] PEERKIT_DECL bool accept(group::request const& request, std::uint64_t view);
    /// Lists the replicas that `owner` owns and has not acknowledged.
    [[nodiscard]] PEERKIT_DECL msg::survey_response list_for(node_id const& owner) const;
    PEERKIT_DECL void on_ack(node_id const& from, std::size_t partition, std::uint64_t merged);

    group& group_;
    map_store& store_;
    roster const& roster_;
    placement const& placement_;
    completeness& completeness_;
    handoff const& handoff_;
    std::map<std::size_t, std::set<node_id>> acked_by_; ///< the owners that have merged each replica still held
    std::map<std::size_t, std::uint64_t> shared_;       ///< the fingerprint last acknowledged, in any round
    std::uint64_t acks_ = 0;
    bool keeps_replicas_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/handoff_source.ipp>
#endif

#endif
