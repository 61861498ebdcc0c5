// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes a stream listener with a peer's requests and responses, interleaved with the application's calls.
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/streams/stream_machine.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include <support/lone_host.hpp>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    using namespace peerkit::data::detail;
    tests::lone_host host;
    stream_machine streams{host, {.max_streams = 4}};
    if (!streams.listen("f")) __builtin_trap();
    stream_key const key{tests::numbered_id(1), 1};
    std::array<std::byte, 5> buffer{};
    auto const ignore = [](auto const&) {};

    byte_reader in{byte_view{reinterpret_cast<std::byte const*>(data), size}};
    while (in && in.remaining() != 0) {
        unsigned const step = in.u8() % 7U;
        byte_view const body = read_block(in);
        stream_end* const stream = streams.find(key);
        if (step == 0) {
            streams.on_request(key.peer, {}, body);
        } else if (step == 1 && !host.requests.empty()) {
            auto const respond = std::move(host.requests.front().then);
            host.requests.pop_front();
            respond(bytes{body.begin(), body.end()});
        } else if (step == 2 || stream == nullptr) {
            host.pass(std::chrono::seconds{body.size()});
            host.run_posted();
            streams.on_tick();
        } else if (step == 3) {
            stream->read(buffer, {ignore});
        } else if (step == 4) {
            stream->write(body, {ignore});
        } else if (step == 5) {
            stream->finish({ignore});
        } else {
            streams.close(key);
        }
        if (!streams.check_invariants().empty()) __builtin_trap();
    }
    return 0;
}
