// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the restore of a backup frame, whose checksum is correct.
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/maps/replica/replicated_machine.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include <support/lone_host.hpp>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    using namespace peerkit::data::detail;
    byte_sink frame;
    append_frame(frame, 0, 0, byte_view{reinterpret_cast<std::byte const*>(data), size});

    tests::lone_host host;
    replicated_machine map{host, {}};
    map.begin();
    std::optional<bool> is_restored;
    map.restore_frame(std::string{as_text(frame.bytes())},
                      [&](result<void> outcome) { is_restored = outcome.has_value(); });
    for (int i = 0; i < 2; ++i) map.on_tick();
    if (is_restored != parse_backup_frame(frame.bytes()).has_value()) __builtin_trap();
    if (!map.check_invariants().empty() || (is_restored == false && map.store().size() != 0)) __builtin_trap();
    return 0;
}
