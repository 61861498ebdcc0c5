// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Interleaves the large messages on one TCP connection, and reassembles those of the peer.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_FRAME_SCHEDULER_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_FRAME_SCHEDULER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The classes of messages that share a connection equally. A fragment carries this number.
enum class lane : std::uint8_t { requests, responses, bulk_requests, bulk_responses };

inline constexpr std::size_t lane_count = 4;
/// Set in the first byte of a message's last fragment.
inline constexpr std::byte last_fragment_flag{0x80};

[[nodiscard]] constexpr bool is_bulk(lane kind) noexcept { return kind >= lane::bulk_requests; }

/// Round-robin scheduling, one frame per turn. Each lane holds at most one message; the others wait in the request
/// tables, where they can still expire.
class frame_scheduler {
public:
    [[nodiscard]] bool empty() const noexcept { return unsent_ == 0; }
    [[nodiscard]] bool is_free(lane kind) const noexcept { return slot_of(kind).bytes.empty(); }
    /// Whether part of the request with this id, or of the response to it, has yet to be written.
    [[nodiscard]] bool holds(lane kind, std::uint64_t id) const noexcept {
        return !is_free(kind) && slot_of(kind).id == id;
    }

    /// From now on, writes the application's messages whole.
    void split_only_bulk() noexcept { splits_only_bulk_ = true; }

    /// Puts the one message that `write(wire::packet_writer&)` produces into a free lane.
    template <typename Write>
    void push(lane kind, std::uint64_t id, std::size_t payload_size, Write const& write) {
        constexpr std::size_t max_header = 32 + limits::topic;
        outgoing& message = lanes_[static_cast<std::size_t>(kind)];
        message = {std::vector<std::byte>(max_header + payload_size), 0, id};
        wire::packet_writer packet{message.bytes};
        write(packet);
        message.bytes.resize(packet.size());
        unsent_ += packet.size();
    }

    /// Writes the next lane's message, or a fragment of at most `max_size` bytes. Returns true if that frees the lane.
    /// Requires `!empty()`, and a packet with space for a whole message.
    bool write_next(wire::packet_writer& packet, std::size_t max_size) {
        while (lanes_[turn_].bytes.empty()) turn_ = (turn_ + 1) % lane_count;
        outgoing& message = lanes_[turn_];
        byte_view const rest = byte_view{message.bytes}.subspan(message.sent);
        bool const may_split = !splits_only_bulk_ || is_bulk(static_cast<lane>(turn_));
        std::size_t const size = may_split ? std::min(rest.size(), max_size) : rest.size();
        bool const is_last = size == rest.size();
        if (is_last && message.sent == 0) {
            packet.copy(static_cast<wire::message_type>(rest[0]), rest.subspan(wire::message_head));
        } else {
            byte_span const body = packet.body(wire::message_type::fragment, 1 + size);
            body[0] = static_cast<std::byte>(turn_) | (is_last ? last_fragment_flag : std::byte{});
            copy_bytes(rest.first(size), body.subspan(1));
        }
        unsent_ -= size;
        message.sent += size;
        if (is_last) message = {};
        turn_ = (turn_ + 1) % lane_count;
        return is_last;
    }

private:
    struct outgoing {
        std::vector<std::byte> bytes;
        std::size_t sent = 0;
        std::uint64_t id = 0;
    };

    [[nodiscard]] outgoing const& slot_of(lane kind) const noexcept { return lanes_[static_cast<std::size_t>(kind)]; }

    std::array<outgoing, lane_count> lanes_{};
    std::size_t turn_ = 0;
    std::size_t unsent_ = 0;
    bool splits_only_bulk_ = false;
};

/// Stores at most one incomplete message per lane.
class fragment_assembler {
public:
    /// The lane of a `fragment` message, which is valid if `add` accepts the message.
    [[nodiscard]] static lane lane_of(byte_view body) noexcept {
        return static_cast<lane>(body[0] & ~last_fragment_flag);
    }

    /// Takes the body of a `fragment` message. Returns the message that it completes, or else no bytes.
    /// @par Errors
    /// `wire_error::bad_flags` for an unknown lane; `bad_length` if the message would not fit into a frame
    [[nodiscard]] result<std::vector<std::byte>> add(byte_view body) {
        auto const index = static_cast<std::size_t>(lane_of(body));
        if (index >= lane_count) return fail(wire::wire_error::bad_flags, 0, "fragment");
        std::vector<std::byte>& message = partial_[index];
        if (message.size() + body.size() > limits::stream_frame)
            return fail(wire::wire_error::bad_length, 0, "fragment");
        message.insert(message.end(), body.begin() + 1, body.end());
        if ((body[0] & last_fragment_flag) == std::byte{}) return std::vector<std::byte>{};
        return std::exchange(message, {});
    }

private:
    std::array<std::vector<std::byte>, lane_count> partial_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
