// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A snapshot that one thread replaces while others read it without a lock.
#ifndef PEERKIT_NODE_IO_ATOMIC_SNAPSHOT_HPP
#define PEERKIT_NODE_IO_ATOMIC_SNAPSHOT_HPP

#include <peerkit/detail/config.hpp>

#include <array>
#include <atomic>
#include <cstddef>
#include <memory>
#include <thread>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Double buffering with per-slot reader counts, for one writer and any number of readers. The writer fills only the
/// spare slot, once its readers have left. Readers never block, but retry if the slots flip under them.
///
/// `std::atomic<std::shared_ptr>` would take a lock, and has a data race in libstdc++ 12.
template <typename T>
class atomic_snapshot {
public:
    [[nodiscard]] std::shared_ptr<T const> load() const noexcept {
        for (;;) {
            std::size_t const slot = current_;
            ++readers_[slot];
            auto copy = current_ == slot ? values_[slot] : nullptr; // after a flip, the writer may be using this slot
            --readers_[slot];
            if (copy) return copy;
        }
    }
    /// @param next not null
    void store(std::shared_ptr<T const> next) noexcept {
        std::size_t const spare = 1 - current_;
        while (readers_[spare] != 0) std::this_thread::yield(); // only readers that began before the last store
        values_[spare] = std::move(next);
        current_ = spare;
    }

private:
    std::array<std::shared_ptr<T const>, 2> values_{std::make_shared<T const>(), nullptr};
    mutable std::array<std::atomic<unsigned>, 2> readers_{};
    std::atomic<std::size_t> current_{0};
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
