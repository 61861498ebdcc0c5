// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes topics and maps with the requests and answers of a member: each request gets one answer at most.
#include <peerkit/data/maps/partition/partitioned_machine.hpp>
#include <peerkit/data/maps/replica/replicated_machine.hpp>
#include <peerkit/data/pubsub/pubsub_machine.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <utility>

#include <support/lone_host.hpp>

namespace {

using namespace peerkit;
using namespace peerkit::data::detail;

constexpr std::size_t most_bytes = 4'096;

/// Each step is a byte that says what happens, and a block with the request or answer.
/// @param view what a list or a new watcher has to know of the holders, and a fuzzer cannot guess
void play(tests::lone_host& node, machine& with, byte_reader steps, byte_view view = {}) {
    with.on_tick();
    auto const own_entry = node.entries(node.name, node.self).at(0).value;
    std::size_t requests = 0;
    while (steps && steps.remaining() != 0) {
        std::uint8_t const step = steps.u8();
        byte_view const body = read_block(steps);
        if (step == 0 && !node.requests.empty()) {
            auto const then = std::move(node.requests.front().then);
            node.requests.pop_front();
            then(bytes{body.begin(), body.end()});
        } else if (step < 128) {
            auto const kind = static_cast<request_kind>(step);
            byte_sink request = group::begin_request(kind, load_big<std::uint64_t>(&own_entry[8]));
            std::size_t const view_at = kind == request_kind::poll_changes ? std::min<std::size_t>(body.size(), 3) : 0;
            request.raw(body.first(view_at));
            if (kind == request_kind::list_keys || kind == request_kind::export_keys ||
                kind == request_kind::poll_changes)
                request.raw(view);
            request.raw(body.subspan(view_at));
            with.on_request(tests::numbered_id(1), static_cast<gossip::request_id>(++requests), request.bytes());
        } else {
            node.pass(std::chrono::seconds{step - 128});
        }
        with.on_tick();
    }
    if (node.answers.size() > requests) __builtin_trap();
}

void settle(tests::lone_host& node, map_machine& with) {
    with.begin();
    for (int i = 0; i < 5; ++i) { // until it has announced itself
        with.on_tick();
        node.pass(std::chrono::seconds{1});
    }
}

/// The node lists and watches too, so that it reads the pages of others.
void play_partitioned(tests::lone_host& node, partitioned_machine& with, byte_reader steps) {
    auto const before = static_cast<std::ptrdiff_t>(node.requests.size());
    with.list({.limit = 10}, std::chrono::minutes{1}, [](auto const&) {});
    bytes view;
    if (std::ssize(node.requests) > before) { // the request of the list has it after its kind and token
        bytes const& request = node.requests.back().payload;
        view.assign(request.begin() + 9, request.begin() + 17);
    }
    if (!with.watchers().add("k", [](auto, auto const&) {})) __builtin_trap();
    play(node, with, steps, view);
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    byte_reader in{byte_view{reinterpret_cast<std::byte const*>(data), size}};
    unsigned const kind = in.u8() % 3U;
    tests::lone_host node;
    node.add_member(tests::numbered_id(1), 7, read_block(in));
    if (kind == 0) {
        pubsub_machine topics{node, {}, [](received_batch const&) {}};
        if (!topics.subscribe("") || !topics.publish_now("a", {})) __builtin_trap();
        play(node, topics, in);
    } else if (kind == 1) {
        replicated_machine map{node, {.max_bytes = most_bytes}};
        if (!map.set("k", as_bytes("v"), {})) __builtin_trap();
        settle(node, map);
        play(node, map, in);
        if (map.store().size() > most_bytes) __builtin_trap();
    } else {
        partitioned_machine map{node, {.max_bytes = most_bytes}, {}};
        settle(node, map);
        play_partitioned(node, map, in);
        if (map.store().size() > most_bytes) __builtin_trap();
    }
    return 0;
}
