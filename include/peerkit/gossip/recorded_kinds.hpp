// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Kinds of inputs and answers in the recording of a node.
#ifndef PEERKIT_GOSSIP_RECORDED_KINDS_HPP
#define PEERKIT_GOSSIP_RECORDED_KINDS_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A call of a function of `node::node_logic`. The numbers are part of the file format and do not change.
///
/// @par Example
/// @code
/// log(to_string(gossip::input_kind::stream_frame)); // "stream frame"
/// @endcode
enum class input_kind : std::uint8_t {
    start = 1,
    datagram = 2,
    stream_accepted = 3,
    stream_opened = 4,
    stream_frame = 5,
    stream_closed = 6,
    tick = 7,
    candidates = 8,
    discovery_failed = 9,
    discovery_hint = 10,
    host_name = 11,
    update = 12,
    introduce = 13,
    moved = 14,
    leave = 15,
    broadcast = 16,
    send_message = 17,
    send_reliably = 18,
    request = 19,
    cancel_request = 20,
    respond = 21,
    decline = 22,
    put = 23,
    erase = 24,
    contact = 25,
    kept = 26,
    recollect = 27,
    set_access = 28,
    recheck_access = 29,
    ban = 30,
    unban = 31,
    force_leave = 32,
    unreachable = 33,
    report_failure = 34,
    measure = 35,
    defer_confirmation = 36,
    compare_with = 37,
    drain = 38,
    prune = 39,
    bulk_request = 40,
    put_for_session = 41,
};

/// Returns the kind in words, such as "discovery failed".
[[nodiscard]] constexpr std::string_view to_string(input_kind kind) noexcept {
    switch (kind) {
    case input_kind::start: return "start";
    case input_kind::datagram: return "datagram";
    case input_kind::stream_accepted: return "stream accepted";
    case input_kind::stream_opened: return "stream opened";
    case input_kind::stream_frame: return "stream frame";
    case input_kind::stream_closed: return "stream closed";
    case input_kind::tick: return "tick";
    case input_kind::candidates: return "candidates";
    case input_kind::discovery_failed: return "discovery failed";
    case input_kind::discovery_hint: return "discovery hint";
    case input_kind::host_name: return "host name";
    case input_kind::update: return "update";
    case input_kind::introduce: return "introduce";
    case input_kind::moved: return "moved";
    case input_kind::leave: return "leave";
    case input_kind::broadcast: return "broadcast";
    case input_kind::send_message: return "send message";
    case input_kind::send_reliably: return "send reliably";
    case input_kind::request: return "request";
    case input_kind::cancel_request: return "cancel request";
    case input_kind::respond: return "respond";
    case input_kind::decline: return "decline";
    case input_kind::put: return "put";
    case input_kind::put_for_session: return "put for session";
    case input_kind::erase: return "erase";
    case input_kind::contact: return "contact";
    case input_kind::kept: return "kept";
    case input_kind::recollect: return "recollect";
    case input_kind::set_access: return "set access";
    case input_kind::recheck_access: return "recheck access";
    case input_kind::ban: return "ban";
    case input_kind::unban: return "unban";
    case input_kind::force_leave: return "force leave";
    case input_kind::unreachable: return "unreachable";
    case input_kind::report_failure: return "report failure";
    case input_kind::measure: return "measure";
    case input_kind::defer_confirmation: return "defer confirmation";
    case input_kind::compare_with: return "compare with";
    case input_kind::drain: return "drain";
    case input_kind::prune: return "prune";
    case input_kind::bulk_request: return "bulk request";
    }
    return "unknown";
}

/// The kind with the highest number.
inline constexpr input_kind last_input_kind = input_kind::put_for_session;

/// What a policy returned while the node handled an input. Recordings have these answers in the order of the calls,
/// each followed by the data that the comment names.
enum class answer_kind : std::uint8_t {
    key_id = 1,       ///< the node seals with another key; its id: u32
    draw = 2,         ///< a random number: u64
    signature = 3,    ///< a signature of this node: 64 bytes
    key_unknown = 4,  ///< the node does not have the key of a frame
    key_known = 5,    ///< it has the key
    forged = 6,       ///< a frame could not be decrypted
    opened = 7,       ///< a frame was decrypted: its length and plaintext
    admitted = 8,     ///< `admits` of the announcement handler returned true
    not_admitted = 9, ///< it returned false
    accepted = 10,    ///< `on_announcement` of the announcement handler accepted
    refused = 11,     ///< it refused
    callable = 12,    ///< the host's `dial_rule` allows an address
    ruled_out = 13,   ///< it does not
};

/// Returns the kind in words, such as "a decrypted frame".
[[nodiscard]] constexpr std::string_view to_string(answer_kind kind) noexcept {
    switch (kind) {
    case answer_kind::key_id: return "a key id";
    case answer_kind::draw: return "a random number";
    case answer_kind::signature: return "a signature";
    case answer_kind::key_unknown: return "an unknown key";
    case answer_kind::key_known: return "a known key";
    case answer_kind::forged: return "a decryption failure";
    case answer_kind::opened: return "a decrypted frame";
    case answer_kind::admitted: return "an admission";
    case answer_kind::not_admitted: return "a refused admission";
    case answer_kind::accepted: return "an accepted announcement";
    case answer_kind::refused: return "a refused announcement";
    case answer_kind::callable: return "an address that may be dialled";
    case answer_kind::ruled_out: return "an address that may not be dialled";
    }
    return "unknown";
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
