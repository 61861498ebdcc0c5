// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reused memory for datagrams, stream frames and other things that are on their way.
#ifndef PEERKIT_SIM_DETAIL_BYTE_POOL_HPP
#define PEERKIT_SIM_DETAIL_BYTE_POOL_HPP

#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Returns the number of an unused element of `all`: the last one in `free`, or a new one. To give it back, append the
/// number to `free`, which has room for it.
template <typename Elements>
[[nodiscard]] std::uint32_t take_slot(Elements& all, std::vector<std::uint32_t>& free) {
    if (free.empty()) {
        if (free.capacity() <= all.size()) free.reserve(2 * all.size() + 1);
        all.emplace_back();
        return static_cast<std::uint32_t>(all.size() - 1);
    }
    std::uint32_t const slot = free.back();
    free.pop_back();
    return slot;
}

/// The number of a buffer in a `byte_pool`.
enum class buffer_id : std::uint32_t {};

/// Buffers in a few fixed sizes, the most recently returned first. A buffer never moves. Memory is returned to the
/// system only when the pool is destroyed. Not thread safe.
class byte_pool {
public:
    /// The largest buffer: one stream frame with its length prefix.
    static constexpr std::size_t max_size = limits::stream_frame + 4;

    /// A buffer of at least `size` bytes, which must not be above `max_size`.
    [[nodiscard]] buffer_id take(std::size_t size) {
        std::uint32_t kind = 0;
        while (sizes[kind] < size) ++kind;
        shelf& s = shelves_[kind];
        if (s.free.empty()) grow(s, kind);
        std::uint32_t const slot = s.free.back();
        s.free.pop_back();
        return static_cast<buffer_id>(kind << kind_shift | slot);
    }
    void give_back(buffer_id id) noexcept {
        auto const bits = static_cast<std::uint32_t>(id);
        shelves_[bits >> kind_shift].free.push_back(bits & slot_mask); // has room: every slot was counted in grow()
    }
    [[nodiscard]] std::byte* data(buffer_id id) const noexcept {
        auto const bits = static_cast<std::uint32_t>(id);
        std::uint32_t const kind = bits >> kind_shift, slot = bits & slot_mask;
        return shelves_[kind].chunks[slot / chunk_slots].get() + slot % chunk_slots * sizes[kind];
    }

private:
    static constexpr std::array<std::size_t, 4> sizes{256, 1280, 8192, (max_size + 63) / 64 * 64};
    static constexpr std::uint32_t kind_shift = 30, slot_mask = (1U << kind_shift) - 1, chunk_slots = 16;
    static_assert(sizes[1] >= limits::datagram);

    struct shelf {
        std::vector<std::unique_ptr<std::byte[]>> chunks;
        std::vector<std::uint32_t> free;
    };
    static void grow(shelf& s, std::uint32_t kind) {
        auto const first = static_cast<std::uint32_t>(s.chunks.size()) * chunk_slots;
        s.chunks.emplace_back(new std::byte[sizes[kind] * chunk_slots]);
        s.free.reserve(first + chunk_slots);
        for (std::uint32_t i = chunk_slots; i-- > 0;) s.free.push_back(first + i);
    }

    std::array<shelf, sizes.size()> shelves_;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
