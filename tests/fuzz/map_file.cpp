// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the changes in the file of a map: what was loaded is the same after it is stored and loaded again.
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>

#include <cstddef>
#include <cstdint>

#include <support/lone_host.hpp>
#include <support/memory_disk.hpp>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    using namespace peerkit::data::detail;
    constexpr std::uint16_t partitions = 4;
    byte_view const input{reinterpret_cast<std::byte const*>(data), size};
    byte_sink file;
    file.raw(map_file_header{.partitions = partitions}.encode());
    append_frame(file, 0, file.size(), input);
    file.raw(input); // as the end of a write that was cut off
    tests::memory_disk disk{.current = file.take()};

    tests::lone_host node;
    map_store first{node, {}, partitions};
    disk.load(first, /*part_size=*/7);
    disk.write_all(first);
    map_store second{node, {}, partitions};
    disk.load(second);
    if (first.values() != second.values() || first.size() != second.size()) __builtin_trap();
    return 0;
}
