// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Remembers members that have no row, so that old records do not bring them back.
#ifndef PEERKIT_GOSSIP_MEMBERS_FORGOTTEN_HPP
#define PEERKIT_GOSSIP_MEMBERS_FORGOTTEN_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// The last incarnation of members that were removed, or that had departed before this node knew them: tombstones
/// without a record, of 32 bytes each. When it is full, the oldest makes way. Not thread safe.
class forgotten {
public:
    struct entry {
        short_id key{};
        std::uint64_t incarnation = 0;
        time_point since{};
        departure how = departure::local; ///< `local` if only this node has dropped it, and tells nobody
    };

    explicit forgotten(std::size_t capacity) noexcept : capacity_{capacity} {}

    /// Replaces any entry for the same member. A full set takes a new one only if that is not the oldest.
    void add(entry const& member) {
        if (find(member.key) == nullptr && entries_.size() >= capacity_) {
            has_overflowed_ = true;
            entry* const oldest = std::ranges::min_element(entries_, {}, &entry::since);
            if (oldest == entries_.end() || oldest->since > member.since) return;
            entries_.erase(oldest);
        }
        std::size_t const at = place_of(member.key);
        if (at < entries_.size() && entries_[at].key == member.key)
            entries_[at] = member;
        else
            entries_.insert(at, member);
    }
    void erase(short_id key) noexcept {
        if (find(key) != nullptr) entries_.erase(&entries_[place_of(key)]);
    }

    /// Returns the member's entry if it is for that incarnation or a later one, and otherwise null.
    [[nodiscard]] entry const* find(short_id key, std::uint64_t incarnation = 0) const noexcept {
        std::size_t const at = place_of(key);
        bool const covers = at < entries_.size() && entries_[at].key == key && incarnation <= entries_[at].incarnation;
        return covers ? &entries_[at] : nullptr;
    }
    /// Whether a member without an entry may have had one.
    [[nodiscard]] bool has_overflowed() const noexcept { return has_overflowed_; }
    [[nodiscard]] bool is_full() const noexcept { return entries_.size() >= capacity_; }
    /// By ascending key.
    [[nodiscard]] std::span<entry const> entries() const noexcept { return {entries_.begin(), entries_.size()}; }

private:
    [[nodiscard]] std::size_t place_of(short_id key) const noexcept {
        return static_cast<std::size_t>(std::ranges::lower_bound(entries_, key, {}, &entry::key) - entries_.begin());
    }

    std::size_t capacity_;
    bool has_overflowed_ = false;
    detail::plain_vector<entry> entries_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
