// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replicates each member's key-value entries to all other members.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_ENTRIES_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_ENTRIES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/contact_notes.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/entry_store.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

struct entry_totals {
    std::size_t count = 0, bytes = 0;
};
/// Checks an entry of this node against the limits, given its other entries. See `engine_core::put` for the errors.
[[nodiscard]] PEERKIT_DECL result<void> check_own_entry(std::string_view key, std::size_t value_size,
                                                        bool is_for_session, entry_totals others) noexcept;

/// Each member owns a small key-value map that is replicated to the whole cluster. Only the owner writes to it, and
/// signs each entry with an increasing version, so replicas converge by keeping the highest version of each key. A
/// deletion is a signed tombstone. Entries are piggybacked like membership updates, and `digest_sync` repairs losses.
///
/// An entry that is tied to a session is replicated like any other, but hidden while its owner's record is of another
/// session. So it vanishes at the moment a node learns of the restart, however the two are reordered.
///
/// Invariant: the member table holds the current checksum of each member's entries, so its range digests cover them.
class entries : component<events, own_record, policy_calls, signature_checker, updates> {
public:
    using store_type = membership::entry_store;

    explicit entries(tunables const& tuning)
        : store_{tuning.max_entry_bytes},
          verify_budget_{tuning.entry_verifies_per_second, tuning.entry_verifies_per_second * 10} {}

    /// This session's versions start above its first incarnation.
    void start(std::uint64_t incarnation) noexcept { session_base_ = incarnation; }

    // See `engine_core::put` and `engine_core::erase` for the errors.
    [[nodiscard]] PEERKIT_DECL result<void> put(context node, std::string_view key, byte_view value,
                                                bool is_for_session);
    [[nodiscard]] PEERKIT_DECL result<void> erase(context node, std::string_view key);

    /// Merges a received entry, and queues it for gossip if it is new.
    PEERKIT_DECL void on_entry(context node, byte_view body, origin const& from, reply& answer);
    /// Like `on_entry`, for an entry that the sender owns. Returns true if we now store exactly that entry.
    [[nodiscard]] PEERKIT_DECL bool accept_from_owner(context node, byte_view body, origin const& from, reply& answer);
    /// Reports the entries that the owner's new record hides or reveals.
    PEERKIT_DECL void on_new_session(context node, slot owner, std::uint64_t previous);
    PEERKIT_DECL void forget(context node, slot owner) noexcept;
    /// Drops other members' tombstones that were stored at `before` or earlier.
    void expire_tombstones(time_point before, slot self) noexcept { store_.expire(before, self); }

    /// When a live member's entry did not fit into `tunables::max_entry_bytes`.
    [[nodiscard]] limit_log const& overflows() const noexcept { return overflows_; }
    [[nodiscard]] store_type const& store() const noexcept { return store_; }

    /// Fills the rest of a packet with entries that are below their retransmit limit.
    PEERKIT_DECL void piggyback(context node, wire::packet_writer& packet);
    /// Writes a member's *marks*: a salted hash of each of its entries. `wants_reply` requests the receiver's marks.
    PEERKIT_DECL void write_marks(context node, slot at, bool wants_reply, std::uint64_t salt,
                                  wire::packet_writer& packet);
    /// The bytes that `write_marks` needs.
    [[nodiscard]] PEERKIT_DECL std::size_t marks_size(slot at) const noexcept;
    /// A salted hash of a member's record.
    [[nodiscard]] PEERKIT_DECL static std::uint32_t record_mark(const_context node, slot at,
                                                                std::uint64_t salt) noexcept;

    /// Returns 0, an `entry_store` code (71 to 75), or 76 if a checksum in the member table is out of date.
    [[nodiscard]] PEERKIT_DECL int check_invariants(const_context node) const noexcept;

private:
    /// Signs, stores and queues the next version of one of our own keys.
    [[nodiscard]] PEERKIT_DECL result<void> sign(context node, std::string_view key, byte_view value, bool erased,
                                                 std::uint64_t session = 0);
    [[nodiscard]] PEERKIT_DECL bool was_erased_unseen(std::string_view key) const noexcept;
    [[nodiscard]] PEERKIT_DECL result<void> re_sign(context node, store_type::id own);
    [[nodiscard]] PEERKIT_DECL bool protect_current_entries(context node, wire::entry_view const& inherited);
    [[nodiscard]] PEERKIT_DECL bool admit(context node, slot owner, wire::entry_view const& entry, origin const& from);
    PEERKIT_DECL void on_own_entry(context node, wire::entry_view const& entry, membership::entry_standing standing,
                                   origin const& from);
    [[nodiscard]] PEERKIT_DECL bool evict_for(context node, slot owner, std::size_t bytes) noexcept;
    PEERKIT_DECL static void notify_change(context node, wire::entry_view const& entry, cause why, short_id by,
                                           slot owner);

    store_type store_;
    std::uint64_t version_ = 0;           ///< the highest among our own entries
    std::uint64_t session_base_ = 0;      ///< this session's versions are higher
    std::uint64_t forgotten_through_ = 0; ///< our tombstones up to this version may have been evicted
    /// The latest keys that the application erased while we had no entry for them.
    membership::detail::plain_vector<bounded_text<limits::entry_key>> erased_unseen_;
    limit_log overflows_;
    shared_bucket verify_budget_;
    token_bucket re_sign_budget_{10, 2 * limits::entries}; ///< for superseding an earlier session's entries
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
