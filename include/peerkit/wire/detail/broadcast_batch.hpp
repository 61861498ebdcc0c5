// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Consecutive broadcasts of one origin that share a signature and a timestamp.
#ifndef PEERKIT_WIRE_DETAIL_BROADCAST_BATCH_HPP
#define PEERKIT_WIRE_DETAIL_BROADCAST_BATCH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/path_messages.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/detail/user_message.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// The constants of a `batch` message. docs/internals/wire.md has the layout.
struct batch_layout {
    static constexpr std::string_view domain{"peerkit/batch/1\0", 16};
    /// The empty record block with which a node declares that it reads batches.
    static constexpr std::uint8_t block_type = 7;
    static constexpr std::array<std::byte, record_layout::block_head> block{std::byte{block_type}};

    static constexpr std::size_t head = broadcast_view::head + sizeof(std::uint64_t); ///< bytes before the first topic
    static constexpr std::size_t max_size = limits_of(message_type::batch).most - hop_size; ///< with the signature
    /// A batch stays within one aligned run of this many sequence numbers, so that one `broadcast_range` covers it.
    static constexpr std::uint64_t alignment = 64;

    /// The bytes that one broadcast adds.
    [[nodiscard]] static constexpr std::size_t item_size(std::string_view topic, std::size_t payload) noexcept {
        return 1 + topic.size() + sizeof(std::uint16_t) + payload;
    }
    /// The size of a signed batch whose broadcasts take `items` bytes.
    [[nodiscard]] static constexpr std::size_t size_with(std::size_t items) noexcept {
        return head + items + broadcast_view::signature_size;
    }
};
static_assert(limits_of(message_type::batch).least ==
              hop_size + batch_layout::size_with(batch_layout::item_size("t", 0)));
// The largest batch fits through a relay.
static_assert(message_head + limits_of(message_type::batch).most == limits::packet - relayed_frame::overhead);

/// A view of what one signature covers: a batch, or a single broadcast. Members store and forward these bytes
/// unchanged. The bytes must outlive the view.
class signed_broadcasts {
public:
    explicit signed_broadcasts(broadcast_view const& single) noexcept
        : bytes_{single.bytes()}, fits_datagram_{single.fits_datagram()} {}

    /// Checks the layout of a batch, but not its signature.
    /// @par Errors
    /// `wire_error`; the position is an offset in `bytes`
    [[nodiscard]] static result<signed_broadcasts> parse_batch(byte_view bytes) noexcept {
        if (bytes.size() <= batch_layout::size_with(0)) return fail(wire_error::truncated, bytes.size(), "batch");
        if (bytes.size() > batch_layout::max_size) return fail(wire_error::bad_length, bytes.size(), "batch");
        signed_broadcasts batch{bytes};
        auto const is_reserved = [](std::uint64_t number) { return number == 0 || number >= limits::incarnation; };
        if (is_reserved(batch.session()) || is_reserved(batch.first()))
            return fail(wire_error::reserved_incarnation, 8, "session and sequence");
        for (byte_reader in{batch.items()}; in.remaining() != 0; ++batch.count_) {
            std::size_t const at = batch_layout::head + in.position();
            std::string_view const topic = as_text(in.short_bytes());
            byte_view const payload = in.bytes(in.u16());
            if (!in) return fail(wire_error::truncated, at, "batch");
            if (!check_topic(topic)) return fail(wire_error::bad_text, at + 1, "topic");
            if (payload.size() > limits::datagram_payload) return fail(wire_error::bad_length, at, "payload");
            if (batch.first() % batch_layout::alignment + batch.count_ == batch_layout::alignment)
                return fail(wire_error::too_many, at, "batch");
        }
        return batch;
    }

    [[nodiscard]] short_id origin() const noexcept { return short_id{load_big<std::uint64_t>(bytes_.data())}; }
    [[nodiscard]] std::uint64_t session() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 8); }
    /// The sequence number of the first broadcast.
    [[nodiscard]] std::uint64_t first() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 16); }
    [[nodiscard]] std::uint8_t count() const noexcept { return count_; }
    /// When the first broadcast was sent, as in `broadcast_timestamp`. Only for a batch.
    [[nodiscard]] std::uint64_t sent_at() const noexcept {
        return load_big<std::uint64_t>(bytes_.data() + broadcast_view::head);
    }
    [[nodiscard]] bool is_batch() const noexcept { return is_batch_; }
    [[nodiscard]] bool fits_datagram() const noexcept { return fits_datagram_; }
    [[nodiscard]] broadcast_range range() const noexcept {
        return {origin(), session(), first() + count_ - 1, ~std::uint64_t{0} >> (64U - count_), !fits_datagram_};
    }

    [[nodiscard]] byte_view bytes() const noexcept { return bytes_; }
    [[nodiscard]] byte_view signed_part() const noexcept {
        return bytes_.first(bytes_.size() - broadcast_view::signature_size);
    }
    [[nodiscard]] byte_view signature() const noexcept { return bytes_.last(broadcast_view::signature_size); }

    /// Calls `f(sequence, topic, payload)` for each broadcast, in order.
    template <typename F>
    void for_each(F const& f) const {
        byte_reader in{items()};
        for (std::uint64_t i = 0; i < count_; ++i) {
            std::string_view const topic = as_text(in.short_bytes());
            std::size_t const size = is_batch_ ? in.u16() : in.remaining();
            f(first() + i, topic, in.bytes(size));
        }
    }

private:
    explicit signed_broadcasts(byte_view batch) noexcept : bytes_{batch}, count_{0}, is_batch_{true} {}

    [[nodiscard]] byte_view items() const noexcept {
        return signed_part().subspan(is_batch_ ? batch_layout::head : broadcast_view::head);
    }

    byte_view bytes_;
    std::uint8_t count_ = 1;
    bool is_batch_ = false;
    bool fits_datagram_ = true;
};

/// Collects broadcasts until they are signed.
class batch_writer {
public:
    /// Whether the broadcast fits into an empty batch.
    [[nodiscard]] static constexpr bool can_hold(std::string_view topic, std::size_t payload) noexcept {
        return payload <= limits::datagram_payload &&
               batch_layout::size_with(batch_layout::item_size(topic, payload)) <= batch_layout::max_size;
    }

    [[nodiscard]] bool empty() const noexcept { return count_ == 0; }
    [[nodiscard]] std::uint64_t count() const noexcept { return count_; }
    [[nodiscard]] std::uint64_t session() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 8); }
    [[nodiscard]] std::uint64_t first() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 16); }
    /// The size that the batch will have once it is signed, or 0 if it is empty.
    [[nodiscard]] std::size_t size() const noexcept { return empty() ? 0 : batch_layout::size_with(items_size_); }
    /// Whether the next broadcast can join those that the batch already has.
    [[nodiscard]] bool has_room(std::string_view topic, std::size_t payload) const noexcept {
        return !empty() && (first() + count_) % batch_layout::alignment != 0 &&
               size() + batch_layout::item_size(topic, payload) <= batch_layout::max_size;
    }

    /// Discards the contents and starts a batch, whose first broadcast must follow.
    void begin(short_id origin, std::uint64_t session, std::uint64_t first, std::uint64_t time) noexcept {
        clear();
        byte_writer out{bytes_};
        for (std::uint64_t const field : {static_cast<std::uint64_t>(origin), session, first, time}) out.u64(field);
    }
    /// Requires a valid topic, and `can_hold` for the first broadcast or `has_room` for a later one.
    void add(std::string_view topic, byte_view payload) noexcept {
        byte_writer out{byte_span{bytes_}.subspan(batch_layout::head + items_size_)};
        out.short_bytes(as_bytes(topic));
        out.u16(static_cast<std::uint16_t>(payload.size()));
        out.bytes(payload);
        items_size_ += out.written().size();
        ++count_;
    }
    void clear() noexcept {
        items_size_ = 0;
        count_ = 0;
    }

    /// Appends `sign(signed_part)`. The view is valid until the next `begin` or `add`.
    /// @par Errors
    /// those of `signed_broadcasts::parse_batch`
    template <typename Sign>
    [[nodiscard]] result<signed_broadcasts> finish(Sign const& sign) {
        byte_span const whole = byte_span{bytes_}.first(batch_layout::size_with(items_size_));
        copy_bytes(sign(byte_view{whole.first(batch_layout::head + items_size_)}),
                   whole.last(broadcast_view::signature_size));
        return signed_broadcasts::parse_batch(whole);
    }

private:
    std::array<std::byte, batch_layout::max_size> bytes_{};
    std::size_t items_size_ = 0;
    std::uint64_t count_ = 0;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
