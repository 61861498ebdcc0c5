// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lets other threads read a state machine between the node's changes to it.
#ifndef PEERKIT_DATA_MAPS_IO_READER_LOCK_HPP
#define PEERKIT_DATA_MAPS_IO_READER_LOCK_HPP

#include <peerkit/detail/config.hpp>

#include <atomic>
#include <mutex>
#include <shared_mutex>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A readers-writer lock with one writer, the node's thread, for which it is recursive. The writer has priority: with a
/// plain `std::shared_mutex`, overlapping readers could stall the event loop until the node is declared dead.
class reader_lock {
public:
    void lock() {
        if (depth_++ != 0) return;
        turnstile_.lock();
        has_writer_.store(true, std::memory_order_relaxed);
        mutex_.lock();
        has_writer_.store(false, std::memory_order_relaxed);
        turnstile_.unlock();
    }
    void unlock() {
        if (--depth_ == 0) mutex_.unlock();
    }
    void lock_shared() {
        if (has_writer_.load(std::memory_order_relaxed)) std::lock_guard const wait_for_writer{turnstile_};
        mutex_.lock_shared();
    }
    void unlock_shared() { mutex_.unlock_shared(); }

private:
    std::shared_mutex mutex_;
    std::mutex turnstile_;
    std::atomic<bool> has_writer_{false};
    unsigned depth_ = 0;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
