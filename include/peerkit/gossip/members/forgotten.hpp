// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Remembers removed members for a while, so that old records do not bring them back.
#ifndef PEERKIT_GOSSIP_MEMBERS_FORGOTTEN_HPP
#define PEERKIT_GOSSIP_MEMBERS_FORGOTTEN_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Remembers the last incarnation of members that were removed, so that old news does not bring them back. Of two
/// members with the same place only the later one is remembered, so a few old records may be accepted. Sixteen bytes a
/// place, allocated when the first member is removed. Not thread safe.
class forgotten {
public:
    static constexpr std::size_t places = 1024;

    void add(short_id key, std::uint64_t incarnation) {
        held_.reserve(places);
        while (held_.size() < places) held_.emplace_back();
        held_[place_of(key)] = {key, incarnation};
    }
    /// Whether that incarnation, or a later one, was forgotten.
    [[nodiscard]] bool covers(short_id key, std::uint64_t incarnation) const noexcept {
        if (held_.empty()) return false;
        entry const& found = held_[place_of(key)];
        return found.key == key && incarnation <= found.incarnation;
    }
    /// Whether it may have been forgotten: another member may have taken its place since.
    [[nodiscard]] bool may_cover(short_id key, std::uint64_t incarnation) const noexcept {
        if (held_.empty()) return false;
        entry const& found = held_[place_of(key)];
        return found.key != short_id{} && (found.key != key || incarnation <= found.incarnation);
    }

private:
    struct entry {
        short_id key{};
        std::uint64_t incarnation = 0;
    };
    [[nodiscard]] static std::size_t place_of(short_id key) noexcept {
        return static_cast<std::size_t>(static_cast<std::uint64_t>(key) % places);
    }

    detail::plain_vector<entry> held_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
