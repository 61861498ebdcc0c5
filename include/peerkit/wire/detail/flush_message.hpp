// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The request with which a node asks a member whether it has its entries and broadcasts, and the answer.
#ifndef PEERKIT_WIRE_DETAIL_FLUSH_MESSAGE_HPP
#define PEERKIT_WIRE_DETAIL_FLUSH_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The topic of these requests. The engine answers them, so handlers of the application never get them.
inline constexpr std::string_view flush_topic = "peerkit/flush";

/// The payload of the request. docs/internals/wire.md has the layout. A view: the bytes of entries must outlive it.
struct flush_question {
    static constexpr std::size_t head = 26;
    static constexpr std::size_t broadcast_size = 12;
    static constexpr std::size_t entry_prefix = 2;
    /// With so many broadcasts, and no entry, the request fits a datagram.
    static constexpr std::size_t most_broadcasts = 64;
    static constexpr std::size_t most_entries = 255;

    struct broadcast {
        std::uint64_t sequence = 0;
        std::uint32_t age = 0; ///< milliseconds
    };

    std::uint64_t session = 0;        ///< of the sender's broadcasts
    std::uint64_t lowest_version = 0; ///< of the sender's entries that `sum` covers
    std::uint64_t sum = 0;            ///< of `signature_word` of these entries, erased ones included
    std::vector<broadcast> broadcasts{};
    std::vector<byte_view> entries{}; ///< signed, for a receiver that may lack them

    /// Reads a request. Bytes that a later version added at the end are ignored.
    /// @par Errors
    /// `truncated`
    [[nodiscard]] static result<flush_question> parse(byte_view payload) {
        byte_reader in{payload};
        flush_question made;
        made.session = in.u64();
        made.lowest_version = in.u64();
        made.sum = in.u64();
        for (std::size_t left = in.u8(); left != 0 && in; --left) made.broadcasts.push_back({in.u64(), in.u32()});
        for (std::size_t left = in.u8(); left != 0 && in; --left) made.entries.push_back(in.bytes(in.u16()));
        if (!in) return fail(wire_error::truncated, in.position(), "flush question");
        return made;
    }
    [[nodiscard]] std::vector<std::byte> encode() const {
        byte_sink to;
        to.u64(session);
        to.u64(lowest_version);
        to.u64(sum);
        to.u8(static_cast<std::uint8_t>(broadcasts.size()));
        for (broadcast const& one : broadcasts) {
            to.u64(one.sequence);
            to.u32(one.age);
        }
        to.u8(static_cast<std::uint8_t>(entries.size()));
        for (byte_view const entry : entries) {
            to.u16(static_cast<std::uint16_t>(entry.size()));
            to.raw(entry);
        }
        return to.take();
    }
};

/// The payload of the answer. It begins with the complement of the question's session, because a minimal client may
/// pass the request to its application, which may answer anything.
struct flush_answer {
    bool same_sum = false;       ///< the member has all entries that the sum covers
    std::uint8_t broadcasts = 0; ///< it needs none of the first so many broadcasts of the question any more
    std::uint8_t entries = 0;    ///< it has the first so many entries of the question

    /// Reads an answer. Bytes that a later version added at the end are ignored.
    /// @par Errors
    /// `truncated`; `bad_version` if it is not an answer to a question with that session
    [[nodiscard]] static result<flush_answer> parse(byte_view payload, std::uint64_t session) noexcept {
        byte_reader in{payload};
        std::uint64_t const complement = in.u64();
        flush_answer const made{(in.u8() & 1U) != 0, in.u8(), in.u8()};
        if (!in) return fail(wire_error::truncated, in.position(), "flush answer");
        if (complement != ~session) return fail(wire_error::bad_version, 0, "flush answer");
        return made;
    }
    [[nodiscard]] std::vector<std::byte> encode(std::uint64_t session) const {
        byte_sink to;
        to.u64(~session);
        to.u8(same_sum ? 1 : 0);
        to.u8(broadcasts);
        to.u8(entries);
        return to.take();
    }
};

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
