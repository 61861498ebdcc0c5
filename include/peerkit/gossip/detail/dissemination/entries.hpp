// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entries: this node's own map of keys to values, and what it holds of the maps of others.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_ENTRIES_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_ENTRIES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/entry_store.hpp>
#include <peerkit/membership/detail/eviction.hpp>
#include <peerkit/wire/entry.hpp>
#include <peerkit/wire/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Every member has a map of keys to bytes, which all members hold. Its owner signs each entry with a version that only
/// grows; the highest version wins. Entries travel in what other packets leave free, as updates of members do, and
/// `comparing` repairs what was missed.
class entries : component<events, own_record, policy_calls, signature_checker, updates> {
public:
    using store_type = membership::entry_store;

    explicit entries(tunables const& numbers)
        : store_{numbers.max_entry_bytes},
          verifies_{numbers.entry_verifies_per_second, numbers.entry_verifies_per_second * 10} {}

    /// The node starts: versions of this run are above its first incarnation.
    void start(std::uint64_t incarnation) noexcept { first_ = incarnation; }

    // Of this node's host. Errors are those of the functions of `engine_core` with the same names.
    [[nodiscard]] PEERKIT_DECL result<void> put(context node, std::string_view key, byte_view value);
    [[nodiscard]] PEERKIT_DECL result<void> erase(context node, std::string_view key);

    /// An entry arrived.
    PEERKIT_DECL void on_entry(context node, byte_view body, origin const& from, reply& answer);
    /// The same for an entry that the sender has signed itself. True if this node has that very entry now.
    [[nodiscard]] PEERKIT_DECL bool accept_from_owner(context node, byte_view body, origin const& from, reply& answer);
    /// Forgets the entries of a member.
    PEERKIT_DECL void forget(context node, slot owner) noexcept;
    /// Forgets entries of others that were erased before.
    void expire_tombstones(time_point before, slot self) noexcept { store_.expire(before, self); }

    /// All entries that are held.
    [[nodiscard]] store_type const& store() const noexcept { return store_; }

    // Packets.
    /// Writes entries that are still being sent, as far as they fit.
    PEERKIT_DECL void piggyback(context node, wire::packet_writer& packet);
    /// Writes one entry; false if it does not fit.
    PEERKIT_DECL static bool write(byte_view bytes, wire::packet_writer& packet) noexcept;
    /// Writes which entries of a member are held: see `wire::entry_marks_view`.
    PEERKIT_DECL void write_marks(context node, slot at, bool answer, std::uint64_t salt, wire::packet_writer& packet);
    /// Bytes that `write_marks` takes.
    [[nodiscard]] PEERKIT_DECL std::size_t marks_size(slot at) const noexcept;
    /// Tells two records of a member apart.
    [[nodiscard]] PEERKIT_DECL static std::uint32_t record_mark(const_context node, slot at,
                                                                std::uint64_t salt) noexcept;

    /// Loads ahead what most calls need.
    void prefetch() const noexcept { store_.expect(); }
    /// 0, or the code of `entry_store` (71 to 75), or 76: the member table has another sum.
    [[nodiscard]] PEERKIT_DECL int check_invariants(const_context node) const noexcept;

private:
    /// Signs the next version of one of this node's own keys.
    [[nodiscard]] PEERKIT_DECL result<void> sign(context node, std::string_view key, byte_view value, bool erased);
    [[nodiscard]] PEERKIT_DECL result<void> sign_again(context node, store_type::id own);
    [[nodiscard]] PEERKIT_DECL bool protect_own(context node, wire::entry_view const& earlier);
    [[nodiscard]] PEERKIT_DECL bool may_take(context node, slot owner, wire::entry_view const& what,
                                             origin const& from);
    PEERKIT_DECL void on_own_entry(context node, wire::entry_view const& what, membership::entry_standing standing,
                                   origin const& from);
    [[nodiscard]] PEERKIT_DECL bool make_room(context node, slot owner, std::size_t bytes) noexcept;
    PEERKIT_DECL static void notify_change(context node, wire::entry_view const& what, origin const& from, slot owner);

    store_type store_;
    std::uint64_t version_ = 0; ///< the highest of this node's own
    std::uint64_t first_ = 0;   ///< versions of this run are above
    std::uint64_t dropped_ = 0; ///< erasures of this run up to here may be forgotten
    shared_bucket verifies_;
    token_bucket adoptions_{10, 2 * limits::entries}; ///< own entries of an earlier run that were surpassed
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
