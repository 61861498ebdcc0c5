// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An immutable, indexed view of all members, which any thread may read.
#ifndef PEERKIT_GOSSIP_MEMBER_SNAPSHOT_HPP
#define PEERKIT_GOSSIP_MEMBER_SNAPSHOT_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/members/member_index.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// All members and their entries at one moment, including the members that have died or left. A snapshot never
/// changes, is as cheap to copy as a `std::shared_ptr`, and may outlive its node. Any number of threads may read it.
///
/// It is indexed by id, name, role, capability, service and entry key, so a query for one of these costs only as much
/// as its result. Patterns such as `db*`, labels and `where` are checked against every remaining member.
///
/// The views that it returns are valid as long as the snapshot or a copy of it exists.
/// @par Example
/// @code
/// gossip::member_snapshot const snapshot = node.snapshot();
/// for (gossip::member_view const& m : snapshot.members({.service = "sql", .passing = true}))
///     log(m.record().name(), m.endpoint().to_string());
/// @endcode
class member_snapshot {
public:
    /// Creates a snapshot without members.
    member_snapshot() noexcept = default;
    /// @cond
    explicit member_snapshot(std::shared_ptr<membership::member_index const> index) noexcept
        : index_{std::move(index)} {}
    [[nodiscard]] PEERKIT_DECL membership::member_index const& index() const noexcept;
    /// @endcond

    /// Returns the number of members in any state, this node included.
    [[nodiscard]] std::size_t size() const noexcept { return index().find(membership::term::any()).size(); }
    /// Returns the number of members in one state.
    [[nodiscard]] PEERKIT_DECL std::size_t count(membership::member_state state) const noexcept;

    /// Returns a member, which may be this node; nothing if it is not known.
    /// @{
    [[nodiscard]] PEERKIT_DECL std::optional<member_view> find(node_id const& id) const& noexcept;
    [[nodiscard]] PEERKIT_DECL std::optional<member_view> find(short_id key) const& noexcept;
    /// @}
    /// Returns this node; nothing before it has started.
    [[nodiscard]] std::optional<member_view> self() const& noexcept { return view_at(index().own_slot()); }
    /// Returns the members that match, in no particular order. By default those are the alive and suspected ones.
    [[nodiscard]] PEERKIT_DECL std::vector<member_view> members(member_query const& query = {}) const&;
    /// Returns their ids.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> ids(member_query const& query = {}) const;
    /// @cond
    // The views would outlive a temporary snapshot. Keep it in a variable.
    void find(node_id const&) const&& = delete;
    void find(short_id) const&& = delete;
    void self() const&& = delete;
    void members(member_query const& = {}) const&& = delete;
    /// @endcond

    /// Calls `f(member_view const&)` for the members that match, in no particular order.
    template <typename F>
    void for_each(member_query const& query, F const& f) const {
        for_each_of(index().candidates(query), [&](membership::snapshot_row const& row) {
            if (member_view const member{row}; query.matches(member)) f(member);
        });
    }
    /// Calls `f(member_view const&, std::string_view key, byte_view value)` for each entry whose key begins with
    /// `prefix`, of the members that match `owners`.
    template <typename F>
    void for_each_entry(std::string_view prefix, member_query const& owners, F const& f) const {
        auto slots = index().entry_owners(prefix);
        for_each_of(slots ? slots : index().candidates(owners), [&](membership::snapshot_row const& row) {
            member_view const owner{row};
            if (row.entries().empty() || !owners.matches(owner)) return;
            for (membership::shared_bytes const& held : row.entries()) {
                auto const entry = wire::entry_view::trusted(held.bytes());
                if (entry.key().starts_with(prefix)) f(owner, entry.key(), entry.value());
            }
        });
    }
    /// Calls `f(std::optional<member_view> const& before, std::optional<member_view> const& after)` for the members
    /// that differ from an earlier snapshot of the same node, if only in their RTT. `before` is empty for a new member,
    /// and `after` for a removed one. The cost depends on the number of changes, not of members.
    template <typename F>
    void for_each_change(member_snapshot const& earlier, F const& f) const {
        index().for_each_difference(earlier.index(), [&](membership::slot at) {
            // A member that was removed and added again may have moved to another slot.
            auto const before = earlier.view_at(at), after = view_at(at);
            if (before && after && before->id() == after->id()) return void(f(before, after));
            if (before && !find(before->id())) f(before, std::optional<member_view>{});
            if (after) f(earlier.find(after->id()), after);
        });
    }

    /// Returns whether both are copies of the same snapshot. A node returns the same one until something changes.
    [[nodiscard]] friend bool operator==(member_snapshot const&, member_snapshot const&) noexcept = default;

private:
    [[nodiscard]] std::optional<member_view> view_at(membership::slot at) const noexcept {
        membership::snapshot_row const* const row = index().row(at);
        return row != nullptr ? std::optional{member_view{*row}} : std::nullopt;
    }
    /// Calls `f(snapshot_row const&)` for these slots, or else for all.
    template <typename F>
    void for_each_of(std::optional<std::vector<membership::slot>> const& slots, F const& f) const {
        membership::member_index const& all = index();
        if (!slots) return all.for_each_row(f);
        for (membership::slot const at : *slots) f(all[at]);
    }

    std::shared_ptr<membership::member_index const> index_;
};

/// What `engine_core::snapshot` brings up to date. Each value includes the ones before it.
enum class snapshot_scope : std::uint8_t {
    members,   ///< members, their states, announcements and entries; costs only what has changed
    endpoints, ///< the addresses at which this node reaches them; costs a few nanoseconds per member
    links,     ///< RTTs, paths and the times when members were last heard, which change with every probe
    dns,       ///< from now on, the index covers labels and addresses too, which makes a `node::dns_zone` faster
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/member_snapshot.ipp>
#endif

#endif
