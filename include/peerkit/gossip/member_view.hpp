// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Read access to one member of the cluster.
#ifndef PEERKIT_GOSSIP_MEMBER_VIEW_HPP
#define PEERKIT_GOSSIP_MEMBER_VIEW_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/impairment.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/contact_log.hpp>
#include <peerkit/gossip/members/entry_store.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/gossip/members/return_paths.hpp>
#include <peerkit/gossip/members/round_trip.hpp>
#include <peerkit/gossip/members/snapshot_row.hpp>
#include <peerkit/wire/record.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// One member as this node knows it, without a copy. A view is valid until the next call of a function of the node that
/// is not `const`, or, if it comes from a `member_snapshot`, as long as that exists. Programs get views from snapshots,
/// `for_each_member` and `find`; `net::node::members` returns copies instead.
///
/// @par Example
/// @code
/// logic.for_each_member([&](gossip::member_view const& m) {
///     log(m.record().name(), membership::to_string(m.state()), m.endpoint().to_string());
///     if (auto const trip = m.round_trip()) log(trip->smoothed);
/// });
/// @endcode
class member_view {
public:
    /// Made by the engine from a row of its member table. Without `log` the view knows no times, without `paths` no
    /// addresses but those that the member announces, and without `entries` no entries.
    member_view(membership::member const& row, bool is_self, membership::contact_log const* log = nullptr,
                membership::slot at = membership::no_slot, membership::return_paths const* paths = nullptr,
                membership::entry_store const* entries = nullptr) noexcept
        : row_{&row}, log_{log}, paths_{paths}, entries_{entries}, at_{at}, is_self_{is_self} {}
    /// Made by a `member_snapshot` from one of its rows.
    explicit member_view(membership::snapshot_row const& row) noexcept : copy_{&row}, is_self_{row.is_self} {}

    /// Returns the public key of the member.
    [[nodiscard]] node_id id() const noexcept { return record().id(); }
    /// Returns the first 64 bits of the id, which events and log lines use.
    [[nodiscard]] peerkit::short_id short_id() const noexcept {
        return copy_ != nullptr ? record().short_id() : row_->key;
    }
    /// Returns whether the member is alive, suspected or dead, or has left.
    [[nodiscard]] membership::member_state state() const noexcept {
        if (copy_ != nullptr) return copy_->state;
        return forced_out() ? membership::member_state::left : row_->state;
    }
    /// Returns true if the state is `left` because of `force_leave`, not because of a leave message.
    [[nodiscard]] bool forced_out() const noexcept { return copy_ != nullptr ? copy_->forced_out : row_->forced_out(); }
    /// Returns a number that rises with every announcement of the member.
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return record().incarnation(); }
    /// Returns when the member entered its state, on the clock of this node.
    [[nodiscard]] time_point since() const noexcept { return copy_ != nullptr ? copy_->since : row_->since; }
    /// Returns true if the member is this node itself.
    [[nodiscard]] bool is_self() const noexcept { return is_self_; }
    /// Returns true if the member is alive or suspected.
    [[nodiscard]] bool reachable() const noexcept {
        return (copy_ != nullptr ? copy_->state : row_->state) <= membership::member_state::suspect;
    }
    /// Returns why a live member is unreliable, if it says so.
    [[nodiscard]] gossip::impairment impairment() const noexcept {
        return reachable() ? detail::impairment_of(record()) : gossip::impairment::none;
    }
    /// Returns the address at which this node contacts the member. It is one that the member announces, unless it
    /// answers only where its packets come from.
    [[nodiscard]] ip_endpoint endpoint() const noexcept {
        if (copy_ != nullptr) return copy_->endpoint();
        ip_endpoint const path = paths_ != nullptr && row_->elsewhere ? paths_->find(at_) : ip_endpoint{};
        return path ? path : row_->endpoint();
    }
    /// Returns the round trip time of this node's pings to the member; nothing before the first answer.
    [[nodiscard]] std::optional<membership::round_trip> round_trip() const noexcept {
        if (copy_ != nullptr) return membership::round_trips::decode(copy_->link.trip);
        return log_ == nullptr ? std::nullopt : log_->trips.estimate(at_);
    }
    /// Returns when this node last received a packet from the member, exact to two seconds; nothing if it never did.
    [[nodiscard]] std::optional<time_point> last_heard(time_point now) const noexcept {
        time_point const before = reachable() ? now : since();
        if (copy_ != nullptr) return membership::last_heard::decode(copy_->link.heard, before);
        return log_ == nullptr ? std::nullopt : log_->heard.find(at_, before);
    }
    /// Returns the signed announcement of the member, with its name, addresses, labels and services. To keep it, copy
    /// it with `record().to_description()`.
    [[nodiscard]] wire::record_view record() const noexcept {
        return copy_ != nullptr ? copy_->record() : row_->record();
    }
    /// Returns the value of an entry of the member; nothing if it has no entry with this key.
    [[nodiscard]] std::optional<byte_view> entry(std::string_view key) const noexcept {
        if (copy_ != nullptr) return copy_->entry(key);
        auto const held = entries_ == nullptr ? membership::entry_store::none : entries_->find(at_, key);
        if (held == membership::entry_store::none || (*entries_)[held].erased()) return std::nullopt;
        if (!(*entries_)[held].applies_to(record().session())) return std::nullopt;
        return (*entries_)[held].value();
    }
    /// @cond
    /// Null unless the view comes from a snapshot.
    [[nodiscard]] membership::snapshot_row const* snapshot_row() const noexcept { return copy_; }
    /// @endcond

private:
    membership::snapshot_row const* copy_ = nullptr; ///< if set, the other pointers are null
    membership::member const* row_ = nullptr;
    membership::contact_log const* log_ = nullptr;
    membership::return_paths const* paths_ = nullptr;
    membership::entry_store const* entries_ = nullptr;
    membership::slot at_ = membership::no_slot;
    bool is_self_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
