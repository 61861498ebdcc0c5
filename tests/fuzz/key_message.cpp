// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes requests for network keys and their answers: what was read is written again as it was.
#include <peerkit/wire/detail/key_message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

namespace {

void require(bool holds) {
    if (!holds) __builtin_trap();
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    byte_view const bytes{reinterpret_cast<std::byte const*>(data), size};
    if (auto const request = wire::key_request::parse(bytes)) {
        std::array<std::byte, wire::key_request::most> room{};
        byte_writer to{room};
        request->write(to);
        require(static_cast<bool>(to) && to.position() <= size);
        require(equal(to.written().subspan(1), bytes.subspan(1, to.position() - 1))); // all but the version
    }
    if (auto const answer = wire::key_answer::parse(bytes)) {
        auto const again = wire::key_answer::parse(answer->encode());
        require(again && again->status == answer->status && again->stored == answer->stored);
        require(again->held == answer->held && again->address == answer->address);
    }
    return 0;
}
