// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The files of a map in memory, for tests that cut the power at any moment.
#ifndef PEERKIT_TESTS_SUPPORT_MEMORY_DISK_HPP
#define PEERKIT_TESTS_SUPPORT_MEMORY_DISK_HPP

#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/storage/map_loader.hpp>
#include <peerkit/data/maps/storage/map_log.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace tests {

struct memory_disk {
    using bytes = peerkit::data::detail::bytes;

    std::optional<bytes> current{}, snapshot{};
    std::optional<bytes> continuation{}; ///< of an earlier release

    /// Returns true if the files are damaged. Frames and headers straddle the parts in which they are read.
    bool load(peerkit::data::detail::map_store& into, std::size_t part_size = 40'001) const {
        peerkit::data::detail::map_loader loader{into};
        for (auto const* const file : {&current, &continuation}) {
            if (!*file) continue;
            loader.begin_file(file == &continuation);
            for (peerkit::byte_view rest = **file; !rest.empty(); rest = rest.subspan(std::min(part_size, rest.size())))
                loader.feed(rest.first(std::min(part_size, rest.size())));
            static_cast<void>(loader.end_file());
        }
        return loader.finish();
    }
    /// @param most the power fails after so many bytes of the frames
    void write(peerkit::data::detail::disk_write const& order, std::size_t most = ~std::size_t{0}) {
        std::optional<bytes>& file = order.is_snapshot_file ? snapshot : current;
        if (!order.header.empty()) file = order.header;
        file->resize(static_cast<std::size_t>(order.offset));
        std::size_t const size = std::min(most, order.frames.size());
        file->insert(file->end(), order.frames.begin(), order.frames.begin() + static_cast<std::ptrdiff_t>(size));
        if (order.completes_snapshot && most > size) current = std::exchange(snapshot, std::nullopt);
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
