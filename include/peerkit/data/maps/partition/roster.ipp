// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/roster.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_ROSTER_IPP
#define PEERKIT_DATA_MAPS_PARTITION_ROSTER_IPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/maps/partition/roster.hpp>

#include <algorithm>
#include <set>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void roster::load() {
    if (!store_.has_log()) return;
    byte_reader in{store_.roster()};
    storage_id_ = in.u64();
    while (in && in.remaining() != 0) {
        node_id const id = msg::read_node_id(in);
        byte_view const block = read_block(in);
        auto entry = msg::placement_entry::parse(block);
        if (entry && id != group_.node().id()) holders_[id] = {std::move(*entry)};
        if (byte_reader own{block}; own.u8() == own_block_mark) load_own_block(own);
    }
    is_guessed_ = is_guessed_ || (store_.roster().empty() && store_.is_marked_complete(0));
    is_damaged_ = is_damaged_ || store_.was_damaged();
    was_shared_ = !holders_.empty();
    if (storage_id_ == 0) storage_id_ = group_.node().random() | 1U;
    store();
}

PEERKIT_DECL void roster::load_own_block(byte_reader in) {
    is_guessed_ = in.u8() != 0;
    history_ = in.u64();
    loss_ = {read_varint(in), read_varint(in)};
    for (std::uint64_t count = read_varint(in); in && count != 0; --count) loss_.holders.push_back(in.u64());
    is_damaged_ = in.remaining() != 0 && in.u8() != 0;
}

PEERKIT_DECL void roster::set_history(std::uint64_t id) {
    history_ = id;
    store();
}

PEERKIT_DECL void roster::set_loss(recent_loss loss) {
    loss_ = std::move(loss);
    store();
}

PEERKIT_DECL void roster::update_guess() {
    bool const is_first = guess_deadline_ == never;
    if (is_first) guess_deadline_ = saturating_add(updated_at_, wait_for_return_);
    missing_peers_ = group_.node().missing_peers();
    if (missing_peers_ != 0 || (is_first && group_.node().cluster_size() > 1))
        peers_missing_until_ = updated_at_ + announce_time;
    is_guessed_ = updated_at_ < peers_missing_until_;
}

PEERKIT_DECL void roster::update() {
    add_participants();
    updated_at_ = group_.node().now();
    if (is_guessed_) update_guess();
    std::set<std::uint64_t> present_storage{storage_id_};
    for (auto& [id, node] : holders_) {
        group::participant const* const participant = group_.find(id);
        if (participant != nullptr && participant->is_alive() && entry_of(*participant)) {
            present_storage.insert(node.entry.storage_id.value_or(0));
            continue;
        }
        node.absent_since = std::min(node.absent_since, updated_at_);
        node.is_suspect = participant != nullptr && participant->state == membership::member_state::suspect;
        node.is_expected |= node.entry.is_restarting || (participant != nullptr && !participant->is_alive());
    }
    std::erase_if(holders_, [&](auto const& known) {
        holder const& gone = known.second;
        if (gone.absent_since == never) return false;
        // A drained node without files leaves nothing behind. One with files may be back under a new identity.
        if (gone.entry.storage_id.value_or(0) == 0) return gone.entry.weight == 0 && !gone.is_expected;
        return present_storage.contains(*gone.entry.storage_id);
    });
    find_replaced();
    store();
}

PEERKIT_DECL time_point roster::next_deadline() const noexcept {
    time_point earliest = is_guessed_ ? saturating_add(updated_at_, guess_interval) : never;
    for (auto const& [id, node] : holders_) {
        if (is_awaited(node) && !node.is_suspect)
            earliest = std::min(earliest, saturating_add(node.absent_since, wait_for_return_));
    }
    return earliest;
}

PEERKIT_DECL void roster::retire_absent(bool has_enough_nodes) {
    auto const retired = std::erase_if(holders_, [&](auto const& known) {
        holder const& gone = known.second;
        return gone.absent_since != never && (has_enough_nodes || gone.entry.weight == 0 || !is_awaited(gone));
    });
    if (std::exchange(is_guessed_, false) || retired != 0) store();
}

PEERKIT_DECL void roster::forget(std::optional<node_id> const& node) {
    std::erase_if(holders_, [&](auto const& known) {
        return known.second.absent_since != never && known.first == node.value_or(known.first);
    });
    is_guessed_ = is_guessed_ && node;
    store();
}

PEERKIT_DECL std::vector<node_id> roster::absent() const {
    std::vector<node_id> ids;
    for (auto const& [id, node] : holders_) {
        if (node.absent_since != never) ids.push_back(id);
    }
    return ids;
}

PEERKIT_DECL bool roster::is_awaited(holder const& node) const noexcept {
    if (node.absent_since == never) return false;
    // A stored entry may lack the id, if it describes a node that ran release 0.2.
    bool const may_have_files = node.entry.storage_id != std::uint64_t{0};
    return node.is_suspect || (may_have_files && updated_at_ < saturating_add(node.absent_since, wait_for_return_));
}

PEERKIT_DECL bool roster::is_waiting() const noexcept {
    if (is_guessed_ && updated_at_ < guess_deadline_) return true;
    return std::ranges::any_of(holders_, [this](auto const& known) { return is_awaited(known.second); });
}

PEERKIT_DECL std::optional<msg::placement_entry> roster::entry_of(group::participant const& node) {
    auto entry = node.parts.empty() ? std::nullopt : msg::placement_entry::parse(node.parts.front());
    if (entry && !entry->may_have_data) entry.reset();
    return entry;
}

PEERKIT_DECL void roster::add_participants() {
    std::map<node_id, holder> unreachable;
    bool has_live_peer = false;
    for (auto const& [id, participant] : group_.members()) {
        auto entry = id != group_.node().id() ? entry_of(participant) : std::nullopt;
        if (!entry) continue;
        has_live_peer = has_live_peer || participant.is_alive();
        (participant.is_alive() ? holders_ : unreachable)[id] = {std::move(*entry), participant.token};
    }
    // The dead may have been retired long ago, so a new node counts them only if no other node can tell.
    if (updated_at_ == never && !has_live_peer) holders_.merge(unreachable);
}

PEERKIT_DECL void roster::find_replaced() {
    host const& self = group_.node();
    for (auto& [id, node] : holders_) {
        auto const member = node.absent_since != never && !node.is_replaced ? self.find(id) : std::nullopt;
        if (!member || !member->endpoint) continue;
        node.is_replaced = std::ranges::any_of(group_.members(), [&, absent = id](auto const& other) {
            if (other.first == absent || !other.second.is_alive() || !entry_of(other.second)) return false;
            auto const successor = self.find(other.first);
            return successor && successor->endpoint == member->endpoint;
        });
    }
}

PEERKIT_DECL void roster::store() {
    if (!store_.has_log()) return;
    byte_sink out, entry;
    out.u64(storage_id_);
    entry.u8(own_block_mark);
    entry.u8(is_guessed_ ? 1 : 0);
    entry.u64(history_);
    for (std::uint64_t const field : {loss_.partitions, loss_.until, std::uint64_t{loss_.holders.size()}})
        entry.varint(field);
    for (std::uint64_t const id : loss_.holders) entry.u64(id);
    if (is_damaged_) entry.u8(1);
    out.raw(node_id{}.bytes);
    out.block(entry.bytes());
    for (auto const& [id, node] : holders_) {
        if (node.entry.storage_id == std::uint64_t{0}) continue;
        entry.clear();
        node.entry.write(entry);
        out.raw(id.bytes);
        out.block(entry.bytes());
    }
    std::uint64_t const before = store_.log_position();
    store_.set_roster(out.bytes());
    if (store_.log_position() != before) log_position_ = store_.log_position();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
