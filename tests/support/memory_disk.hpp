// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The files of a map in memory, for tests that cut the power at any moment.
#ifndef PEERKIT_TESTS_SUPPORT_MEMORY_DISK_HPP
#define PEERKIT_TESTS_SUPPORT_MEMORY_DISK_HPP

#include <peerkit/data/detail/replica/map_store.hpp>
#include <peerkit/data/detail/storage/map_loader.hpp>
#include <peerkit/data/detail/storage/map_log.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace tests {

struct memory_disk {
    using bytes = peerkit::data::detail::bytes;

    std::optional<bytes> current, next;

    /// Returns true if the files are damaged.
    bool load(peerkit::data::detail::map_store& into) const {
        peerkit::data::detail::map_loader loader{into};
        if (current) static_cast<void>(loader.load(*current, false));
        if (next) static_cast<void>(loader.load(*next, true));
        return loader.finish();
    }
    /// @param most the power fails after so many bytes of the frames
    void write(peerkit::data::detail::disk_write const& order, std::size_t most = ~std::size_t{0}) {
        std::optional<bytes>& file = order.is_snapshot_file ? next : current;
        if (!order.header.empty()) file = order.header;
        file->resize(static_cast<std::size_t>(order.offset));
        std::size_t const size = std::min(most, order.frames.size());
        file->insert(file->end(), order.frames.begin(), order.frames.begin() + static_cast<std::ptrdiff_t>(size));
        if (order.completes_snapshot && most > size) current = std::exchange(next, std::nullopt);
    }
    void write_all(peerkit::data::detail::map_store& from) {
        while (auto const order = from.next_write()) {
            write(*order);
            from.on_written({});
        }
    }
};

} // namespace tests

#endif
