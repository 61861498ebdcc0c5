// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages that other threads have published, on their way to the node's thread.
#ifndef PEERKIT_DATA_PUBSUB_IO_STAGED_MESSAGES_HPP
#define PEERKIT_DATA_PUBSUB_IO_STAGED_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <mutex>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A bounded multi-producer queue with two buffers. Any thread may `try_push`; the rest is for the node's thread.
class staged_messages {
public:
    explicit staged_messages(std::size_t max_bytes) noexcept : max_bytes_{max_bytes} {}

    /// Returns false if the queue is full or closed.
    /// @param schedule_drain called under the lock, so that the drain precedes any producer's later calls to the node
    template <typename Schedule>
    [[nodiscard]] bool try_push(std::string_view topic, byte_view payload, Schedule const& schedule_drain) {
        std::lock_guard const locked{mutex_};
        if (!is_open_ || filling_.size() >= max_bytes_) return false;
        if (filling_.size() == 0) schedule_drain();
        wire::detail::write_message(filling_, topic, payload);
        return true;
    }
    /// Calls `publish(topic, payload)` for each message, in order.
    template <typename Publish>
    void drain(Publish const& publish) {
        draining_.clear();
        {
            std::lock_guard const locked{mutex_};
            std::swap(filling_, draining_);
        }
        static_cast<void>(wire::detail::for_each_message(draining_.bytes(), [&](auto topic, auto payload) {
            publish(topic, payload);
            return true;
        }));
    }
    void set_open(bool is_open) {
        std::lock_guard const locked{mutex_};
        is_open_ = is_open;
    }

private:
    std::size_t max_bytes_;
    std::mutex mutex_;
    bool is_open_ = false;
    byte_sink filling_, draining_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
