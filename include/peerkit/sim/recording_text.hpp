// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Describes recordings in words: inputs, packets, events and actions.
#ifndef PEERKIT_SIM_RECORDING_TEXT_HPP
#define PEERKIT_SIM_RECORDING_TEXT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/connections/stream_session.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/node/detail/recorded_values.hpp>
#include <peerkit/sim/recording.hpp>
#include <peerkit/wire/compression.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/record.hpp>
#include <peerkit/wire/stream.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Returns the name of a message type as in docs/internals/wire.md, such as "indirect_ping".
[[nodiscard]] constexpr std::string_view name_of(wire::message_type type) noexcept {
    switch (type) {
    case wire::message_type::ping: return "ping";
    case wire::message_type::ack: return "ack";
    case wire::message_type::nack: return "nack";
    case wire::message_type::indirect_ping: return "indirect_ping";
    case wire::message_type::announce: return "announce";
    case wire::message_type::suspect: return "suspect";
    case wire::message_type::dead: return "dead";
    case wire::message_type::want: return "want";
    case wire::message_type::hello: return "hello";
    case wire::message_type::check: return "check";
    case wire::message_type::heard: return "heard";
    case wire::message_type::unheard: return "unheard";
    case wire::message_type::heartbeat: return "heartbeat";
    case wire::message_type::proof: return "proof";
    case wire::message_type::prove_to: return "prove_to";
    case wire::message_type::proof_for: return "proof_for";
    case wire::message_type::exchange_begin: return "exchange_begin";
    case wire::message_type::exchange_end: return "exchange_end";
    case wire::message_type::digest: return "digest";
    case wire::message_type::listing: return "listing";
    case wire::message_type::sums: return "sums";
    case wire::message_type::pull: return "pull";
    case wire::message_type::broadcast: return "broadcast";
    case wire::message_type::user_message: return "user_message";
    case wire::message_type::request: return "request";
    case wire::message_type::response: return "response";
    case wire::message_type::offer: return "offer";
    case wire::message_type::fetch: return "fetch";
    case wire::message_type::entry: return "entry";
    case wire::message_type::entry_marks: return "entry_marks";
    case wire::message_type::observed: return "observed";
    case wire::message_type::arrived: return "arrived";
    case wire::message_type::progress: return "progress";
    case wire::message_type::tally: return "tally";
    case wire::message_type::relayed: return "relayed";
    case wire::message_type::connect: return "connect";
    case wire::message_type::ping_me: return "ping_me";
    case wire::message_type::tunnelled: return "tunnelled";
    case wire::message_type::timestamp: return "timestamp";
    case wire::message_type::seen: return "seen";
    case wire::message_type::fragment: return "fragment";
    case wire::message_type::departures: return "departures";
    case wire::message_type::batch: return "batch";
    }
    return "unknown";
}

namespace detail {

/// Returns a text from the network so that a terminal can show it, cut after 64 bytes.
[[nodiscard]] inline std::string shortened(std::string_view from) {
    return printable(from.substr(0, 64)) + (from.size() > 64 ? "..." : "");
}

} // namespace detail

/// Returns the messages of an opened packet, such as "ping, announce 0123456789abcdef (incarnation 7)".
[[nodiscard]] inline std::string packet_text(byte_view plain) {
    if (!plain.empty() && plain.front() == gossip::detail::stream_session::mark) return "handshake";
    if (wire::compressed_packet::is(plain)) return "a compressed packet of " + std::to_string(plain.size()) + " bytes";
    auto const packet = wire::packet_view::parse(plain);
    if (!packet) return "no packet: " + packet.error().message();
    constexpr std::size_t most = 32; // of a stream frame there may be thousands
    std::string text;
    std::size_t count = 0;
    auto messages = packet->messages();
    for (wire::message m; messages.next(m);) {
        if (++count > most) continue;
        text.append(text.empty() ? "" : ", ").append(name_of(m.type));
        switch (m.type) {
        case wire::message_type::announce:
            if (auto const key = wire::record_view::peek(m.record)) {
                text.append(" " + to_string(key->subject) + " (incarnation " + std::to_string(key->incarnation));
                text.append(key->left ? ", left)" : ")");
            }
            break;
        case wire::message_type::suspect:
        case wire::message_type::dead:
            text.append(" " + to_string(m.subject) + " (incarnation " + std::to_string(m.incarnation) + ") by");
            for (short_id const who : m.accuser_list()) text.append(" " + to_string(who));
            break;
        case wire::message_type::indirect_ping:
        case wire::message_type::prove_to:
        case wire::message_type::connect:
        case wire::message_type::check:
        case wire::message_type::want: text.append(" " + to_string(m.subject)); break;
        default: break;
        }
    }
    if (count > most) text.append(", and " + std::to_string(count - most) + " more");
    return text.empty() ? "nothing" : text;
}

/// Returns an event in one line, as `peerkit-node` prints it.
[[nodiscard]] inline std::string event_text(gossip::event_kind kind, gossip::cause why, short_id subject, short_id by) {
    std::string text{gossip::to_string(kind)};
    if (subject != short_id{}) text.append(" " + to_string(subject));
    text.append(" (").append(gossip::to_string(why));
    if (by != short_id{}) text.append(", by " + to_string(by));
    return text + ")";
}

/// Returns an input in one line without its time, such as "datagram from 10.0.0.1:9000, 98 bytes: ping".
///
/// @par Example
/// @code
/// recording->for_each([](sim::recorded_input const& input) { log(sim::input_text(input)); });
/// @endcode
[[nodiscard]] inline std::string input_text(recorded_input const& input) {
    using enum gossip::input_kind;
    node::value_reader in{input.body};
    std::string text{gossip::to_string(input.kind)};
    auto const frame = [&](bool stream) {
        text.append(", " + std::to_string(in.number()) + " bytes: ");
        byte_reader answers{input.answers};
        bool known = true, forged = false;
        for (recorded_answer a; a.read(answers);) {
            known = known && a.kind != gossip::answer_kind::key_unknown;
            forged = forged || a.kind == gossip::answer_kind::forged;
        }
        if (byte_view const plain = input.opened(); !plain.empty()) return text + packet_text(plain);
        if (!known) return text + "encrypted with an unknown key";
        if (forged) return text + "decryption failed";
        return text + (stream ? "unusable" : "rejected before decryption");
    };
    switch (input.kind) {
    case datagram: text.append(" from " + in.get<ip_endpoint>().to_string()); return frame(false);
    case stream_frame: text.append(" " + std::to_string(in.number())); return frame(true);
    case stream_accepted: return text.append(" from " + in.get<ip_endpoint>().to_string());
    case unreachable:
    case contact: return text.append(" " + in.get<ip_endpoint>().to_string());
    case stream_opened:
    case cancel_request:
    case respond:
    case decline:
    case defer_confirmation:
    case report_failure: return text.append(" " + std::to_string(in.number()));
    case stream_closed:
        text.append(" " + std::to_string(in.number()));
        if (in.get<bool>()) text.append(": " + detail::read_error(in).message());
        return text;
    case discovery_failed: return text.append(": " + detail::read_error(in).message());
    case candidates: {
        std::size_t const count = in.count();
        text.append(": " + std::to_string(count));
        for (std::size_t i = 0; i < std::min<std::size_t>(count, 8) && in; ++i) {
            discovery::candidate const one = in.get<discovery::candidate>();
            text.append(i == 0 ? ": " : ", ").append(detail::shortened(one.name.view()));
            for (ip_endpoint const& where : one.addresses) text.append(" " + where.to_string());
        }
        return text.append(count > 8 ? ", ..." : "");
    }
    case host_name: {
        text.append(" of " + in.get<ip_address>().to_string() + ": ");
        return text.append(in.get<bool>() ? detail::shortened(in.text()) : detail::read_error(in).message());
    }
    case update: return text.append(" of " + detail::shortened(in.get<description>().name));
    case introduce: return text.append(": " + std::to_string(in.block().size()) + " bytes");
    case broadcast: return text.append(", topic '" + detail::shortened(in.text()) + "'");
    case send_message:
    case send_reliably:
    case request:
    case bulk_request:
        text.append(" to " + to_string(in.get<node_id>().short_id()));
        text.append(", topic '" + detail::shortened(in.text()) + "'");
        return text.append(", " + std::to_string(in.block().size()) + " bytes");
    case ban:
    case unban:
    case measure:
    case compare_with:
    case prune:
    case force_leave: return text.append(" " + to_string(in.get<node_id>().short_id()));
    case put:
    case put_for_session:
    case erase: return text.append(" '" + detail::shortened(in.text()) + "'");
    case start:
    case tick:
    case discovery_hint:
    case moved:
    case leave:
    case drain:
    case kept:
    case recollect:
    case set_access:
    case recheck_access: return text;
    }
    return text;
}

/// Returns an action of a replayed node in one line, such as "send to 10.0.0.1:9000: ack". Frames must not be
/// encrypted; those of a `replay` are not.
[[nodiscard]] inline std::string action_text(gossip::action const& a) {
    auto const packet = [&](std::size_t front) {
        if (a.bytes.size() < front) return std::string{"nothing"};
        byte_view const frame = a.bytes.subspan(front);
        // Where a stream has keys of its own, its frames have no head.
        auto const whole = wire::envelope::decode(frame);
        std::size_t const head = front == 0 || (whole && whole->stream) ? wire::envelope::head : 0;
        if (frame.size() < head + wire::envelope::tail) return std::string{"nothing"};
        return packet_text(frame.subspan(head, frame.size() - head - wire::envelope::tail));
    };
    std::string const stream = std::to_string(static_cast<std::uint32_t>(a.stream));
    switch (a.kind) {
    case gossip::action_kind::send_datagram: return "send to " + a.to.to_string() + ": " + packet(0);
    case gossip::action_kind::open_stream: return "open stream " + stream + " to " + a.to.to_string();
    case gossip::action_kind::send_frame: return "send on stream " + stream + ": " + packet(wire::stream_prefix);
    case gossip::action_kind::close_stream: return "close stream " + stream;
    case gossip::action_kind::run_discovery: return "run discovery";
    case gossip::action_kind::resolve_address: return "look up the name of " + a.to.address.to_string();
    case gossip::action_kind::persist: return "persist this node's record";
    case gossip::action_kind::listen: return "listen";
    case gossip::action_kind::notify: {
        gossip::event const& e = *a.what;
        std::string text = "event: " + event_text(e.kind, e.why, e.subject.short_id(), e.by);
        if (e.where) text.append(" at " + e.where.to_string());
        if (e.what) text.append(": " + e.what->message());
        return text;
    }
    case gossip::action_kind::deliver:
        return "deliver " + std::string{gossip::to_string(a.message->kind)} + " from " +
               to_string(a.message->from.short_id()) + ", topic '" + detail::shortened(a.message->topic.view()) +
               "', " + std::to_string(a.bytes.size()) + " bytes";
    }
    return "unknown";
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
