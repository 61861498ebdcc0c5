// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Publishes the engine's member snapshots to other threads.
#ifndef PEERKIT_NODE_IO_MEMBER_PUBLISHER_HPP
#define PEERKIT_NODE_IO_MEMBER_PUBLISHER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/io/node_timer.hpp>
#include <peerkit/node/io/atomic_snapshot.hpp>
#include <peerkit/node/io/node_context.hpp>

#include <asio/error_code.hpp>

#include <atomic>
#include <chrono>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The latest snapshot of a node. Thread safe, and may outlive the node.
class published_members {
public:
    [[nodiscard]] gossip::member_snapshot read() noexcept {
        set_has_readers();
        return *latest_.load();
    }
    /// Only on the node's executor.
    void publish(gossip::member_snapshot const& next) {
        latest_.store(std::make_shared<gossip::member_snapshot>(next));
    }

    void set_has_readers() noexcept {
        if (!has_readers()) has_readers_.store(true, std::memory_order_relaxed);
    }
    [[nodiscard]] bool has_readers() const noexcept { return has_readers_.load(std::memory_order_relaxed); }

private:
    atomic_snapshot<gossip::member_snapshot> latest_;
    std::atomic<bool> has_readers_ = false;
};

/// Publishes each change of a member before the application hears of it.
///
/// Links change with every probe and raise no event, so they are polled. Until there is a reader, that covers only
/// their endpoints, because a node in steady state must not allocate.
class member_publisher {
public:
    explicit member_publisher(node_context& node) : node_{node}, timer_{node.executor()} {}

    [[nodiscard]] std::shared_ptr<published_members> const& published() const noexcept { return published_; }

    /// Call after each input to the logic, before any handler runs.
    void on_input() {
        bool const has_readers = published_->has_readers();
        if (time_point const now = node_.now(); now >= polled_at_ + poll_period) {
            polled_at_ = now;
            return void(update(has_readers ? gossip::snapshot_scope::links : gossip::snapshot_scope::endpoints));
        }
        (void)update(gossip::snapshot_scope::members);
        if (has_readers && !node_.stopped() && !std::exchange(is_waiting_, true)) poll_later();
    }
    /// For readers on the executor. A small cluster's links are polled for each of them, since that costs about a
    /// microsecond, and a large one's only as often as for other readers.
    [[nodiscard]] gossip::member_snapshot const& current(gossip::snapshot_scope scope) {
        if (scope == gossip::snapshot_scope::members || !is_due(scope)) return update(gossip::snapshot_scope::members);
        read_at_ = node_.now();
        return update(scope);
    }
    void stop() { timer_.cancel(); }

private:
    static constexpr duration poll_period = std::chrono::milliseconds{400};

    [[nodiscard]] bool is_due(gossip::snapshot_scope scope) const noexcept {
        if (scope == gossip::snapshot_scope::dns && !latest_.index().has_optional_terms()) return true;
        return node_.logic().engine().known_count() <= 128 || node_.now() >= read_at_ + poll_period;
    }
    [[nodiscard]] gossip::member_snapshot const& update(gossip::snapshot_scope scope) {
        gossip::member_snapshot const& next = node_.logic().engine().snapshot(scope);
        if (next != latest_) published_->publish(latest_ = next);
        return latest_;
    }
    void poll_later() {
        timer_.expires_at(polled_at_ + poll_period);
        timer_.async_wait([self = node_.share(*this)](asio::error_code) {
            self->is_waiting_ = false;
            if (self->node_.stopped()) return;
            self->polled_at_ = self->node_.now();
            self->node_.guarded([&] { (void)self->update(gossip::snapshot_scope::links); });
        });
    }

    node_context& node_;
    node_timer timer_;
    std::shared_ptr<published_members> published_ = std::make_shared<published_members>();
    gossip::member_snapshot latest_;
    time_point polled_at_ = time_point::min(), read_at_ = time_point::min();
    bool is_waiting_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
