// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reference-counted bytes, which the member table shares with its snapshots.
#ifndef PEERKIT_GOSSIP_MEMBERS_SHARED_BYTES_HPP
#define PEERKIT_GOSSIP_MEMBERS_SHARED_BYTES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <new>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// A copy-on-write buffer of up to 65,535 bytes, the size of one pointer. Copies may live on different threads.
class shared_bytes {
public:
    shared_bytes() noexcept = default;
    explicit shared_bytes(byte_view bytes) : data_{new std::byte[head_size + capacity_for(bytes.size())] + head_size} {
        ::new (data_ - head_size) counter{1};
        overwrite(bytes);
    }
    shared_bytes(shared_bytes const& other) noexcept : data_{other.data_} {
        if (data_ != nullptr) owners().fetch_add(1, std::memory_order_relaxed);
    }
    shared_bytes(shared_bytes&& other) noexcept : data_{other.release()} {}
    shared_bytes& operator=(shared_bytes other) noexcept {
        std::swap(data_, other.data_);
        return *this;
    }
    ~shared_bytes() {
        if (data_ != nullptr && owners().fetch_sub(1, std::memory_order_acq_rel) == 1) delete[] (data_ - head_size);
    }

    /// Returns how many bytes a buffer has room for. malloc hands out 16-byte steps less an 8-byte header, so a buffer
    /// asks for what it would get anyway.
    [[nodiscard]] static constexpr std::size_t capacity_for(std::size_t size) noexcept {
        return ((head_size + size + 7) / 16 + 1) * 16 - 8 - head_size;
    }

    /// Takes back the reference that `release` gave up.
    [[nodiscard]] static shared_bytes adopt(std::byte const* released) noexcept {
        shared_bytes owner;
        owner.data_ = const_cast<std::byte*>(released);
        return owner;
    }
    /// Gives up the reference without dropping it, for an owner that keeps a plain pointer to the bytes.
    [[nodiscard]] std::byte* release() noexcept { return std::exchange(data_, nullptr); }

    [[nodiscard]] explicit operator bool() const noexcept { return data_ != nullptr; }
    [[nodiscard]] std::byte const* data() const noexcept { return data_; }
    /// The buffer must not be null.
    [[nodiscard]] byte_view bytes() const noexcept { return bytes_at(data_); }
    /// Returns the contents of the buffer that has this `data`.
    [[nodiscard]] static byte_view bytes_at(std::byte const* data) noexcept {
        return {data, load_big<std::uint16_t>(data - sizeof(std::uint16_t))};
    }

    [[nodiscard]] bool is_unique() const noexcept {
        return data_ != nullptr && owners().load(std::memory_order_acquire) == 1;
    }
    /// The buffer must be unique, and have room.
    void overwrite(byte_view bytes) noexcept {
        store_big(data_ - sizeof(std::uint16_t), static_cast<std::uint16_t>(bytes.size()));
        copy_bytes(bytes, {data_, bytes.size()});
    }

    /// Compares identity, not contents.
    [[nodiscard]] friend bool operator==(shared_bytes const&, shared_bytes const&) noexcept = default;

private:
    using counter = std::atomic<std::uint32_t>;
    static constexpr std::size_t head_size = sizeof(counter) + sizeof(std::uint16_t);

    [[nodiscard]] counter& owners() const noexcept {
        return *std::launder(reinterpret_cast<counter*>(data_ - head_size));
    }

    std::byte* data_ = nullptr; ///< behind the number of owners and the size
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
