// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Remembers what the clients of GET /changes have seen.
#ifndef PEERKIT_HTTP_API_DETAIL_CHANGE_CURSORS_HPP
#define PEERKIT_HTTP_API_DETAIL_CHANGE_CURSORS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The latest snapshots that clients have received, by cursor. Snapshots share whatever has not changed, so a cursor
/// costs about as much memory as the changes since then.
class change_cursors {
public:
    static constexpr std::size_t capacity = 64;
    static constexpr duration lifetime = std::chrono::minutes{2};

    struct position {
        gossip::member_snapshot members;
        std::size_t candidates_hash = 0;
    };

    /// @param run_id distinguishes these cursors from those of the node's earlier runs
    explicit change_cursors(std::uint64_t run_id) : prefix_{std::to_string(run_id) + '-'} {}

    /// Returns null if the cursor is unknown or has expired. The result is valid until the next change.
    [[nodiscard]] position const* find(std::string_view cursor) const noexcept {
        for (issued const& known : issued_) {
            if (known.cursor == cursor) return &known.at;
        }
        return nullptr;
    }
    [[nodiscard]] std::string const& issue(position at, time_point now) {
        if (issued_.empty() || issued_.back().at.members != at.members ||
            issued_.back().at.candidates_hash != at.candidates_hash) {
            if (issued_.size() == capacity) issued_.pop_front();
            issued_.push_back({prefix_ + std::to_string(++count_), std::move(at), now});
        }
        issued_.back().time = now;
        return issued_.back().cursor;
    }
    void expire(time_point now) noexcept {
        while (!issued_.empty() && now - issued_.front().time > lifetime) issued_.pop_front();
    }

private:
    struct issued {
        std::string cursor;
        position at;
        time_point time;
    };

    std::string prefix_;
    std::uint64_t count_ = 0;
    std::deque<issued> issued_; ///< oldest first
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
