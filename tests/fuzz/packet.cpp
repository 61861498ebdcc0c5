// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the packet checker: what it accepts is read without surprise, and written again are the bytes that it knows.
#include <peerkit/wire/detail/broadcast_timestamp.hpp>
#include <peerkit/wire/detail/departures.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/tally.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace {

using namespace peerkit;
using wire::message;
using wire::message_type;

void require(bool holds) {
    if (!holds) __builtin_trap();
}

void write_again(wire::detail::departures_view const& read, wire::packet_writer& out) {
    using wire::detail::departures_view;
    if (read.type() == departures_view::kind::sums) {
        departures_view::range_sums sums{};
        for (unsigned part = 0; part < sums.size(); ++part) sums[part] = read.sum(part);
        return require(departures_view::write(out, read.range(), sums));
    }
    std::vector<wire::detail::departed_member> members;
    for (std::size_t i = 0; i < read.size(); ++i) members.push_back(read[i]);
    require(departures_view::write(out, read.type(), read.range(), members));
}

void write_again(message const& m, wire::packet_writer& out) {
    switch (m.type) {
    case message_type::ping: return require(out.ping(m.nonce, m.incarnation, m.epoch));
    case message_type::ack: return require(out.ack(m.nonce, m.incarnation, m.epoch));
    case message_type::nack: return require(out.nack(m.nonce));
    case message_type::progress: return require(out.progress(m.nonce));
    case message_type::indirect_ping: return require(out.indirect_ping(m.nonce, m.subject));
    case message_type::connect: return require(out.connect(m.subject));
    case message_type::prove_to: return require(out.prove_to(m.nonce, m.subject));
    case message_type::proof_for: return require(out.proof_for(m.record));
    case message_type::announce: return require(out.announce(m.record));
    case message_type::suspect:
    case message_type::dead: return require(out.accuse(m.type, m.subject, m.incarnation, m.accuser_list(), m.flags));
    case message_type::want: return require(out.want(m.subject, m.incarnation));
    case message_type::hello: return require(out.hello(m.nonce, m.incarnation, m.epoch));
    case message_type::check: return require(out.check(m.nonce, m.subject, m.incarnation));
    case message_type::heard: return require(out.heard(m.nonce));
    case message_type::unheard: return require(out.unheard(m.nonce));
    case message_type::heartbeat: return require(out.heartbeat(m.incarnation, m.epoch));
    case message_type::exchange_begin: return require(out.exchange_begin(m.flags));
    case message_type::exchange_end: return require(out.exchange_end(m.count));
    case message_type::digest:
        return require(out.digest(m.digest().kind, m.digest().members, m.digest().sum, m.digest().salt));
    case message_type::proof:
    case message_type::listing:
    case message_type::sums:
    case message_type::pull:
        return require(out.composed(m.type, [&](byte_span room) {
            if (room.size() < m.record.size()) return std::size_t{0};
            copy_bytes(m.record, room);
            return m.record.size();
        }));
    case message_type::observed: return require(out.observed(m.where()));
    case message_type::timestamp: return wire::detail::broadcast_timestamp::parse(m.record).value().write(out);
    case message_type::departures:
        if (auto const read = wire::detail::departures_view::parse(m.record)) return write_again(*read, out);
        return require(out.copy(m.type, m.record));
    case message_type::tally:
        if (auto const read = wire::detail::tally::parse(m.record)) return read->write(out);
        [[fallthrough]];
    case message_type::broadcast:
    case message_type::batch:
    case message_type::user_message:
    case message_type::request:
    case message_type::response:
    case message_type::offer:
    case message_type::fetch:
    case message_type::entry:
    case message_type::entry_marks:
    case message_type::relayed:
    case message_type::ping_me:
    case message_type::tunnelled:
    case message_type::seen:
    case message_type::fragment:
    case message_type::arrived: {
        byte_span const body = out.body(m.type, m.record.size());
        require(body.size() == m.record.size() && !body.empty());
        return copy_bytes(m.record, body);
    }
    }
    require(false);
}

/// `written` holds the messages of `plain` that a receiver does not pass over, without fields that it does not know.
void check_known_part(byte_view written, byte_view plain) {
    byte_reader ours{written};
    for (byte_reader theirs{plain}; theirs.remaining() != 0;) {
        std::uint8_t const type = theirs.u8();
        byte_view const whole = theirs.bytes(theirs.u16());
        require(static_cast<bool>(theirs));
        if (type > static_cast<std::uint8_t>(wire::detail::last_message_type)) continue;
        require(ours.u8() == type);
        byte_view const known = ours.bytes(ours.u16());
        require(ours && !known.empty() && known.size() <= whole.size());
        std::vector<std::byte> begins(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(known.size()));
        if (type == static_cast<std::uint8_t>(message_type::exchange_begin))
            begins[0] &=
                std::byte{wire::exchange_flags::join | wire::exchange_flags::reply | wire::exchange_flags::full};
        bool const has_flags = type == static_cast<std::uint8_t>(message_type::dead) &&
                               (known.size() - wire::detail::accusation_head) % 8 == 1;
        if (has_flags) begins.back() &= std::byte{wire::dead_flags::forced_out | wire::dead_flags::pruned};
        require(equal(known, begins));
    }
    require(ours.remaining() == 0);
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    byte_view const plain{reinterpret_cast<std::byte const*>(data), size};
    auto const packet = wire::packet_view::parse(plain);
    if (!packet) {
        require(packet.error().domain() == "wire");
        require(packet.error().position() <= size);
        require(!packet.error().field().empty());
        return 0;
    }
    std::vector<std::byte> room(size);
    wire::packet_writer out{room};
    std::size_t count = 0;
    auto messages = packet->messages();
    for (message m; messages.next(m); ++count) write_again(m, out);
    require(count == packet->count());
    require(count + packet->skipped() != 0);
    check_known_part(out.written(), plain);
    return 0;
}
