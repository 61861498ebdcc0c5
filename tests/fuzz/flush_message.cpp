// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the question of a flush and its answer: what was read is written again as it was.
#include <peerkit/wire/detail/flush_message.hpp>

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    byte_view const bytes{reinterpret_cast<std::byte const*>(data), size};
    if (auto const question = wire::flush_question::parse(bytes)) {
        auto const written = question->encode();
        if (written.size() > size || !equal(written, bytes.first(written.size()))) __builtin_trap();
    }
    if (auto const answer = wire::flush_answer::parse(bytes, 1)) {
        auto const again = wire::flush_answer::parse(answer->encode(1), 1);
        if (!again || again->encode(1) != answer->encode(1)) __builtin_trap();
    }
    return 0;
}
