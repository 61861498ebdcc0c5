// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the answers to DNS questions: each is a valid answer to its question, within its limit.
#include <peerkit/node/dns_zone.hpp>

#include <support/dns_members.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace {

using namespace peerkit;

void require(bool holds) {
    if (!holds) __builtin_trap();
}

/// The largest size that a question announces with EDNS; at least that of plain DNS.
std::size_t allowed_size(byte_view question) {
    std::size_t size = 512;
    auto const read = wire::dns_message_view::parse(question);
    if (!read) return size;
    auto records = read->records();
    for (wire::dns_record one; records.next(one);) {
        if (one.type == wire::dns_type{41}) size = std::max<std::size_t>(size, one.class_bits);
    }
    return size;
}

node::dns_zone small_zone() {
    std::vector<peerkit_test::dns_member> members;
    for (char const* const name : {"a", "A", "b.c", "d/e", "f..g", "node", "h", "i", "j", "k", "l", "m"}) {
        peerkit_test::dns_member& made = members.emplace_back();
        auto const number = static_cast<std::uint8_t>(members.size());
        made.number = static_cast<std::uint16_t>(number << 8U);
        made.state = static_cast<membership::member_state>(number > 9 ? number - 9 : 0);
        made.address = ip_address::v4(10, 0, 0, number);
        made.about = {.name = name, .roles = {"r"}, .labels = {{"zone", "z"}}, .services = {{"s", 80}, {"t.s", 0}}};
    }
    auto zone = node::dns_zone::make({.domain = "p"}, 1);
    zone->set_members(peerkit_test::snapshot_of(members));
    return std::move(*zone);
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    static node::dns_zone zone = small_zone();
    static std::array<std::byte, wire::dns_message_limit> room;
    byte_view const question{reinterpret_cast<std::byte const*>(data), size};
    for (std::size_t const limit : {std::min(size, room.size()), room.size()}) {
        for (auto const over : {node::dns_transport::datagram, node::dns_transport::stream}) {
            byte_view const answer = zone.answer(question, over, byte_span{room}.first(limit));
            if (answer.empty()) continue;
            auto const read = wire::dns_message_view::parse(answer);
            require(read && read->header().is_response());
            require(read->header().id == load_big<std::uint16_t>(question.data()));
            require(answer.size() <= limit &&
                    (over == node::dns_transport::stream || answer.size() <= allowed_size(question)));
            require(zone.answer(std::vector<std::byte>{answer.begin(), answer.end()}, over, room).empty());
        }
    }
    return 0;
}
