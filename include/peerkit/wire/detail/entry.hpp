// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entries of members as they are sent: the signed entry, and a list of those that a node has.
#ifndef PEERKIT_WIRE_DETAIL_ENTRY_HPP
#define PEERKIT_WIRE_DETAIL_ENTRY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/error.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// Checks the key of an entry: 1 to `limits::entry_key` characters that `check_name` allows.
/// @par Errors
/// `core_error::empty`, `too_long`, `bad_character`
[[nodiscard]] constexpr result<void> check_entry_key(std::string_view key) noexcept {
    return check_name(key, limits::entry_key, "entry key");
}

/// One entry of a member: a key and its value, signed by the member. docs/internals/wire.md has the layout. A view: the
/// bytes must outlive it.
///
/// @par Example
/// @code
/// auto const entry = wire::entry_view::parse(bytes);
/// if (entry) log(entry->key(), as_text(entry->value()), entry->version());
/// @endcode
class entry_view {
public:
    static constexpr std::size_t head = 17; ///< owner, version, flags
    static constexpr std::size_t signature_size = 64;
    /// What a session adds to an entry: the size of the value, and a block.
    static constexpr std::size_t session_size = 2 + 3 + 8;
    /// The size of the largest entry that this version writes.
    static constexpr std::size_t most =
        head + 1 + limits::entry_key + limits::entry_value + session_size + signature_size;

    /// Checks an entry, except for its signature. Blocks that a later version added behind the value are kept and
    /// ignored.
    /// @par Errors
    /// `truncated`, `reserved_incarnation` for the version, `bad_flags`, `bad_text`, `bad_length` for value or entry,
    /// `trailing_bytes` if an erased entry has a value, `not_canonical` for the blocks
    [[nodiscard]] PEERKIT_DECL static result<entry_view> parse(byte_view bytes) noexcept;
    /// Returns the entry in bytes that `parse` has accepted before.
    [[nodiscard]] static entry_view trusted(byte_view bytes) noexcept { return entry_view{bytes}; }

    /// Returns the size of an entry with its signature.
    [[nodiscard]] static constexpr std::size_t size_of(std::string_view key, std::size_t value,
                                                       bool has_session = false) noexcept {
        return head + 1 + key.size() + value + (has_session ? session_size : 0) + signature_size;
    }
    /// Writes an entry without its signature to the front of `to`, which must have at least `size_of` bytes. Returns
    /// the bytes to sign; an empty view if key, value or version are invalid. An erased entry has no value.
    [[nodiscard]] PEERKIT_DECL static byte_view write(byte_span to, short_id owner, std::uint64_t version,
                                                      std::string_view key, byte_view value, bool erased,
                                                      std::uint64_t session = 0) noexcept;

    /// Returns the short id of the member that made the entry.
    [[nodiscard]] PEERKIT_DECL short_id owner() const noexcept;
    /// Returns the version of the entry. The member counts its versions over all its keys.
    [[nodiscard]] std::uint64_t version() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 8); }
    /// Returns true if the key was erased.
    [[nodiscard]] bool erased() const noexcept { return (bytes_[16] & erased_bit) != std::byte{0}; }
    /// Returns the key.
    [[nodiscard]] std::string_view key() const noexcept { return as_text(bytes_.subspan(head + 1, key_size())); }
    /// Returns the value.
    [[nodiscard]] PEERKIT_DECL byte_view value() const noexcept;
    /// Returns the `record_view::session` of its owner to which the entry is tied; 0 if it outlives restarts.
    [[nodiscard]] PEERKIT_DECL std::uint64_t session() const noexcept;
    /// Returns true unless the entry is tied to another session than this one. It then counts as erased.
    [[nodiscard]] bool applies_to(std::uint64_t owners_session) const noexcept {
        return !has_blocks() || session() == 0 || session() == owners_session;
    }
    /// Returns the bytes that the signature covers.
    [[nodiscard]] byte_view signed_part() const noexcept { return bytes_.first(bytes_.size() - signature_size); }
    /// Returns the signature.
    [[nodiscard]] byte_view signature() const noexcept { return bytes_.last(signature_size); }
    /// Returns the whole entry.
    [[nodiscard]] byte_view bytes() const noexcept { return bytes_; }
    /// Returns the first 8 bytes of the signature.
    [[nodiscard]] std::uint64_t signature_word() const noexcept { return load_big<std::uint64_t>(signature().data()); }

private:
    static constexpr std::byte erased_bit{1};
    static constexpr std::byte blocks_bit{2};
    static constexpr std::uint8_t session_block = 1;

    explicit entry_view(byte_view bytes) noexcept : bytes_{bytes} {}
    /// The size of the value is in front of it, and blocks are behind it.
    [[nodiscard]] bool has_blocks() const noexcept { return (bytes_[16] & blocks_bit) != std::byte{0}; }
    [[nodiscard]] std::size_t key_size() const noexcept { return std::to_integer<std::size_t>(bytes_[head]); }

    byte_view bytes_;
};

/// A list of the entries of one member that the sender has, so that the receiver can send the others.
///
/// @par Example
/// @code
/// auto const marks = wire::entry_marks_view::parse(body);
/// if (marks) log(marks->owner(), marks->size());
/// @endcode
class entry_marks_view {
public:
    static constexpr std::size_t head = 13;          ///< owner, flags, mark of the record
    static constexpr std::uint8_t answer_wanted = 1; ///< flag: the receiver has to send its own marks as well

    /// Checks a list.
    /// @par Errors
    /// `bad_message_length`, `too_many`, `not_canonical` if the marks are not in ascending order
    [[nodiscard]] PEERKIT_DECL static result<entry_marks_view> parse(byte_view body) noexcept;
    /// Writes an `entry_marks` message. `marks` has at most `limits::entries` different marks in ascending order.
    /// Returns false, and writes nothing, if they do not fit.
    PEERKIT_DECL static bool write(packet_writer& packet, short_id owner, bool answer, std::uint32_t record,
                                   std::span<std::uint32_t const> marks) noexcept;

    /// Returns the short id of the member whose entries these are.
    [[nodiscard]] PEERKIT_DECL short_id owner() const noexcept;
    /// Returns true if the receiver has to send its own marks as well, if they are different.
    [[nodiscard]] bool answer() const noexcept { return (body_[8] & std::byte{answer_wanted}) != std::byte{0}; }
    /// Returns the low half of the fingerprint of the member's record, as the sender has it.
    [[nodiscard]] std::uint32_t record() const noexcept { return load_big<std::uint32_t>(body_.data() + 9); }
    /// Returns the number of marks.
    [[nodiscard]] std::size_t size() const noexcept { return (body_.size() - head) / 4; }
    /// Returns mark `i`.
    [[nodiscard]] PEERKIT_DECL std::uint32_t operator[](std::size_t i) const noexcept;
    /// Returns true if the list has this mark.
    [[nodiscard]] PEERKIT_DECL bool holds(std::uint32_t mark) const noexcept;

private:
    explicit entry_marks_view(byte_view body) noexcept : body_{body} {}

    byte_view body_;
};

// The check of a packet allows exactly the sizes that these layouts can have.
static_assert(detail::limits_of(message_type::entry).least == entry_view::size_of("k", 0));
static_assert(detail::limits_of(message_type::entry).most >= entry_view::most);
static_assert(detail::limits_of(message_type::entry_marks).least == entry_marks_view::head);
static_assert(detail::limits_of(message_type::entry_marks).most == entry_marks_view::head + 4 * limits::entries);

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/entry.ipp>
#endif

#endif
