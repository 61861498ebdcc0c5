// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replicates which members have died or left.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_DEPARTURES_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_DEPARTURES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/forgotten.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/departures.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The set of departed members, which anti-entropy replicates beside the live ones. It consists of the tombstones in
/// the member table and of `forgotten`, without revocations, local verdicts and anything older than `tombstone_time`.
///
/// The set is a join semilattice: the higher incarnation wins, and then the more final `membership::departure`. Each
/// element travels with its age, so all nodes drop it at about the same time, and none can hand it back. An element
/// needs no signature check, so a joining node can afford to learn them all. Records follow only where they matter: for
/// a member that has entries, or that this node lists in an older state.
///
/// An element can outlive every copy of its record, while the member restarts below that incarnation. So a running
/// member is told of an element about itself, and continues above it.
///
/// Invariant: no member has both a row and an entry in `forgotten`.
class departures : component<own_record, transport, upcalls> {
public:
    using message = wire::detail::departures_view;
    using id_range = wire::detail::id_range;
    using element = wire::detail::departed_member;

    /// Up to one message's worth of elements.
    struct batch {
        std::array<element, message::max_members> elements{};
        std::size_t size = 0;

        [[nodiscard]] bool is_full() const noexcept { return size == elements.size(); }
        [[nodiscard]] std::span<element const> view() const noexcept { return {elements.data(), size}; }
    };
    /// The digest and the number of elements of each part of a range.
    struct summary {
        message::range_sums sums{};
        std::array<std::size_t, id_range::parts> counts{};
        std::size_t total = 0;
    };
    enum class repair : std::uint8_t { none, pull_record, compare_entries };

    explicit departures(tunables const& tuning) noexcept : forgotten_{tuning.max_members} {}

    [[nodiscard]] membership::forgotten& forgotten() noexcept { return forgotten_; }
    [[nodiscard]] membership::forgotten const& forgotten() const noexcept { return forgotten_; }

    /// Whether a third party's record of a member without a row is known to be outdated.
    /// @param as_departed the sender says that the member has died or left
    [[nodiscard]] PEERKIT_DECL bool outdates(const_context node, wire::record_view const& record,
                                             bool as_departed) const noexcept;
    /// Call when a member has got a row. A tombstone inherits the age and the flags of its departure.
    PEERKIT_DECL void on_inserted(context node, slot at, bool as_departed) noexcept;

    /// Call when another member agrees on who is alive. This node's local verdicts are then that member's too.
    PEERKIT_DECL static void confirm_local_verdicts(context node, slot partner) noexcept;

    /// Merges the elements of a message, if it has any. Returns false if it is malformed.
    PEERKIT_DECL bool merge(context node, byte_view body, short_id sender);
    /// What remains to be done for an element that has been merged.
    [[nodiscard]] PEERKIT_DECL repair repair_for(const_context node, element const& theirs) const noexcept;

    [[nodiscard]] PEERKIT_DECL summary summarise(const_context node, id_range range) const noexcept;
    /// Returns the next elements in the range that `known`, if not null, lacks or has in another state. Start with a
    /// `position` of 0, and continue while the batches are full.
    [[nodiscard]] PEERKIT_DECL batch next_batch(const_context node, id_range range, message const* known,
                                                std::size_t& position) const noexcept;

private:
    /// Higher incarnations are not replicated, so that a forged element cannot use up a member's incarnations.
    static constexpr std::uint64_t max_incarnation = limits::incarnation / 2;

    PEERKIT_DECL void merge(context node, element const& theirs, short_id sender);
    [[nodiscard]] PEERKIT_DECL static bool can_supply_record(element const& theirs) noexcept;
    /// Calls `visit(element)` for the elements in the range from `position` on, until it returns false.
    template <typename Visit>
    void for_each(const_context node, id_range range, std::size_t& position, Visit const& visit) const noexcept;
    [[nodiscard]] PEERKIT_DECL static bool is_replicated(const_context node, membership::departure how,
                                                         time_point since) noexcept;

    membership::forgotten forgotten_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
