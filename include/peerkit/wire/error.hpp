// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Errors in received bytes, and in values that cannot be written as bytes.
#ifndef PEERKIT_WIRE_ERROR_HPP
#define PEERKIT_WIRE_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// Errors of the wire layer. Unless an enumerator says something else, `error::position` is the offset of the invalid
/// bytes and `error::field` names them.
enum class wire_error : std::uint16_t {
    truncated = 1,        ///< The bytes end too early.
    trailing_bytes,       ///< There are more bytes than expected.
    bad_version,          ///< This library does not speak this version of the format.
    bad_suite,            ///< The sealing suite is unknown, or this node uses another one.
    bad_flags,            ///< A reserved flag is set, or a flag is not allowed here.
    bad_length,           ///< A text is empty or longer than its limit, or a stream frame has an impossible length.
    bad_message_length,   ///< The length of a message does not match its type.
    unknown_message,      ///< The type of a message is reserved.
    reserved_incarnation, ///< The incarnation is too large, or zero where it must not be.
    no_node,              ///< All bytes of a node id are zero.
    zero_port,            ///< A port is zero where it must not be.
    bad_address,          ///< The address kind or family is unknown, or an IPv4 address is written as IPv6.
    bad_text,             ///< A text has a character that is not allowed.
    not_canonical,        ///< Values are not in ascending order, or not unique.
    too_many,             ///< A count is above its limit. Position: the offset, or the count when writing.
    too_many_accusers,    ///< An accusation has no accuser, or too many.
    record_too_large,     ///< The record is too large. Position: its size.
    frame_too_large,      ///< The frame is too large. Position: its size.
    no_room,              ///< The output buffer is too small. Position: the necessary size.
    bad_expansion,        ///< A compressed packet would expand to nothing or to too much. Position: that size.
    bad_compression,      ///< A compressed packet is damaged, or has an algorithm that this node does not use.

    // DNS messages.
    bad_pointer,   ///< A compressed name points forward, to itself, into the header, or through too many pointers.
    bad_label,     ///< A part of a name has a reserved type, or is empty or too long.
    name_too_long, ///< A name has more than 255 bytes.
    bad_rdata,     ///< The data of a DNS record does not match its type.
    out_of_order,  ///< A question or record belongs in front of what was written already.
};

} // namespace wire

template <>
struct domain_of<wire::wire_error> {
    using enum wire::wire_error;
    using enum error_detail;
    static constexpr detail::error_row<wire::wire_error> rows[]{
        {{}, "unknown wire error"},
        {truncated, "the data is truncated"},
        {trailing_bytes, "the data is longer than expected"},
        {bad_version, "this release does not support the format version"},
        {bad_suite, "the sender uses a different cipher suite"},
        {bad_flags, "a flag is reserved, or is not allowed here"},
        {bad_length, "a string is empty or too long, or a frame has an impossible length"},
        {bad_message_length, "the length of a message does not fit its type"},
        {unknown_message, "the message type is unknown"},
        {reserved_incarnation, "the incarnation is zero or in the reserved upper half"},
        {no_node, "the node id is zero"},
        {zero_port, "a port is zero"},
        {bad_address, "the address type is unknown, or an IPv4 address is encoded as IPv6"},
        {bad_text, "a string contains an invalid character"},
        {not_canonical, "entries are not in ascending order, or appear twice"},
        {too_many, "there are more entries than the limit"},
        {too_many_accusers, "an accusation names no accuser, or too many"},
        {record_too_large, "the record is larger than its limit", bytes},
        {frame_too_large, "the frame is larger than its limit", bytes},
        {no_room, "the output buffer is too small", bytes},
        {bad_expansion, "a compressed packet states an impossible size", bytes},
        {bad_compression, "a compressed packet is damaged, or compressed in a way that this node does not use"},
        {bad_pointer, "a DNS name has an invalid compression pointer"},
        {bad_label, "a DNS label is empty, too long or of a reserved type"},
        {name_too_long, "a DNS name is longer than 255 bytes"},
        {bad_rdata, "a DNS record's data does not match its type"},
        {out_of_order, "a DNS question or record was written after a later section"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("wire");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
