// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The writes that a replica keeps until its root is back.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_WRITE_QUEUE_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_WRITE_QUEUE_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/queued_write.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// The writes that wait for the root, in order. Their numbers continue after a restart.
class write_queue {
public:
    explicit write_queue(std::size_t cap) noexcept : cap_{cap} {}

    [[nodiscard]] bool empty() const noexcept { return writes_.empty(); }
    [[nodiscard]] bool full() const noexcept { return writes_.size() >= cap_; }
    [[nodiscard]] std::size_t size() const noexcept { return writes_.size(); }
    [[nodiscard]] queued_write const& front() const noexcept { return writes_.front(); }

    /// Returns null if the queue is full.
    queued_write const* push(std::variant<registration, deregistration> what, std::uint64_t source = 0) {
        if (full()) return nullptr;
        writes_.push_back({next_++, std::move(what), source});
        return &writes_.back();
    }
    /// Returns whether this source uses a quarter of the queue, which is the limit for one source. Takes linear time.
    [[nodiscard]] bool has_share(std::uint64_t source) const noexcept {
        if (source == 0) return false;
        auto const theirs = std::count_if(writes_.begin(), writes_.end(),
                                          [source](queued_write const& write) { return write.source == source; });
        return static_cast<std::size_t>(theirs) >= std::max<std::size_t>(cap_ / 4, 1);
    }
    /// Adds a write that was stored in an earlier run, even if the queue is full, because it was acknowledged.
    void restore(queued_write write) {
        next_ = write.number + 1;
        writes_.push_back(std::move(write));
    }
    void pop() { writes_.pop_front(); }

    /// Returns the last write of a node, or null.
    [[nodiscard]] queued_write const* last_of(node_id const& id) const noexcept {
        for (auto at = writes_.rbegin(); at != writes_.rend(); ++at) {
            if (at->id() == id) return &*at;
        }
        return nullptr;
    }
    /// The root has given a node another lease than the replica had. Updates the queued writes of that node, and calls
    /// `f(write)` for each that has changed.
    template <typename F>
    void exchange_lease(node_id const& id, lease_id const& old, lease_id const& present, F&& f) {
        for (auto& write : writes_) {
            auto* const gone = std::get_if<deregistration>(&write.what);
            if (gone == nullptr || gone->id != id || gone->lease != old) continue;
            gone->lease = present;
            f(write);
        }
    }

private:
    std::size_t cap_;
    std::deque<queued_write> writes_;
    std::uint64_t next_ = 1;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
