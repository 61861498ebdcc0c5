// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads DNS messages (RFC 1035) in place, without allocating memory.
#ifndef PEERKIT_WIRE_DETAIL_DNS_MESSAGE_HPP
#define PEERKIT_WIRE_DETAIL_DNS_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/dns_name.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The size of the largest message.
inline constexpr std::size_t dns_message_limit = 65535;

/// The type of a DNS record. Messages may have other types; their data is not interpreted.
enum class dns_type : std::uint16_t {
    a = 1,
    ns = 2,
    cname = 5,
    ptr = 12,
    txt = 16,
    aaaa = 28,
    srv = 33,
    nsec = 47,
    any = 255, ///< only in questions
};

/// Classes of DNS records: "Internet", and "any" in questions. The top bit has a meaning only in multicast DNS: "answer
/// by unicast" in a question, "replace what you know" in a record.
/// @{
inline constexpr std::uint16_t dns_class_in = 1;
inline constexpr std::uint16_t dns_class_any = 255;
inline constexpr std::uint16_t dns_class_top_bit = 0x8000;
/// @}

/// The head of a DNS message.
struct dns_header {
    static constexpr std::uint16_t response_bit = 0x8000;
    static constexpr std::uint16_t opcode_mask = 0x7800;
    static constexpr std::uint16_t authoritative_bit = 0x0400;
    static constexpr std::uint16_t truncated_bit = 0x0200;
    static constexpr std::uint16_t recursion_desired_bit = 0x0100;
    static constexpr std::uint16_t code_mask = 0x000f;

    std::uint16_t id = 0;
    std::uint16_t flags = 0; ///< the bits of this structure

    /// Returns true for an answer, false for a question.
    [[nodiscard]] constexpr bool is_response() const noexcept { return (flags & response_bit) != 0; }
    /// Returns true if the message is incomplete because it was too large.
    [[nodiscard]] constexpr bool is_truncated() const noexcept { return (flags & truncated_bit) != 0; }
    /// Returns the kind of query; 0 for a usual one.
    [[nodiscard]] constexpr unsigned opcode() const noexcept { return (flags & opcode_mask) >> 11U; }
    /// Returns the response code; 0 if there was no error, 3 if the name does not exist.
    [[nodiscard]] constexpr unsigned code() const noexcept { return flags & code_mask; }
    [[nodiscard]] friend constexpr bool operator==(dns_header const&, dns_header const&) noexcept = default;
};

/// The part of a message that a record belongs to.
enum class dns_section : std::uint8_t { answer = 0, authority = 1, additional = 2 };

/// One question of a DNS message.
struct dns_question {
    dns_name_view name;
    dns_type type{};
    std::uint16_t class_bits = dns_class_in; ///< with the top bit

    /// Returns the class without the top bit.
    [[nodiscard]] constexpr std::uint16_t record_class() const noexcept {
        return class_bits & static_cast<std::uint16_t>(~dns_class_top_bit);
    }
    /// Returns true if the sender of a multicast DNS question wants a unicast answer.
    [[nodiscard]] constexpr bool wants_unicast() const noexcept { return (class_bits & dns_class_top_bit) != 0; }
};

/// The data of an SRV record (RFC 2782): where a service runs.
struct dns_service {
    std::uint16_t priority = 0;
    std::uint16_t weight = 0;
    std::uint16_t port = 0;
    dns_name_view target;
};

/// Reads the texts of a TXT record one after the other.
///
/// @par Example
/// @code
/// auto texts = answer.strings();
/// for (std::string_view text; texts.next(text);) log(text);
/// @endcode
class dns_string_reader {
public:
    /// Creates a reader without texts.
    dns_string_reader() noexcept = default;
    /// Creates a reader for the data of a valid TXT record.
    explicit dns_string_reader(byte_view data) noexcept : rest_{data} {}
    /// Reads the next text. Returns false at the end.
    [[nodiscard]] PEERKIT_DECL bool next(std::string_view& text) noexcept;

private:
    byte_reader rest_{byte_view{}};
};

/// One DNS record, read in place. The functions for data of a certain type return nothing for records of other types,
/// and for classes other than "Internet".
///
/// @par Example
/// @code
/// if (auto const service = answer.service()) log(service->target.to_string(), service->port);
/// if (auto const address = answer.address()) log(address.to_string());
/// @endcode
class dns_record {
public:
    dns_name_view name;
    dns_section section = dns_section::answer;
    dns_type type{};
    std::uint16_t class_bits = dns_class_in; ///< with the top bit
    std::uint32_t time_to_live = 0;          ///< seconds, as sent; the caller has to limit them

    /// Returns the class without the top bit.
    [[nodiscard]] constexpr std::uint16_t record_class() const noexcept {
        return class_bits & static_cast<std::uint16_t>(~dns_class_top_bit);
    }
    /// Returns true if a multicast DNS record replaces all known records of its name and type.
    [[nodiscard]] constexpr bool flushes_cache() const noexcept { return (class_bits & dns_class_top_bit) != 0; }
    /// Returns the data as it is in the message. Names in it may be compressed, and are then valid only within the
    /// message.
    [[nodiscard]] byte_view data() const noexcept { return message_.subspan(data_at_, data_size_); }

    /// Returns the address of an A or AAAA record; an empty one for other types. IPv4 addresses in AAAA records are
    /// returned as IPv4.
    [[nodiscard]] PEERKIT_DECL ip_address address() const noexcept;
    /// Returns the name that a PTR, CNAME or NS record points to.
    [[nodiscard]] PEERKIT_DECL std::optional<dns_name_view> target() const noexcept;
    /// Returns the data of an SRV record.
    [[nodiscard]] PEERKIT_DECL std::optional<dns_service> service() const noexcept;
    /// Returns the texts of a TXT record.
    [[nodiscard]] PEERKIT_DECL dns_string_reader strings() const noexcept;

private:
    friend class dns_message_view;

    [[nodiscard]] PEERKIT_DECL bool is(dns_type one) const noexcept;

    /// The name in the data, `from` bytes behind its begin. It must end where the data ends, unless `more` may follow.
    [[nodiscard]] PEERKIT_DECL result<std::size_t> check_name(std::size_t from, bool more) const noexcept;
    [[nodiscard]] PEERKIT_DECL result<void> check_data() const noexcept;

    byte_view message_;
    std::size_t data_at_ = 0;
    std::size_t data_size_ = 0;
};

/// A DNS message whose names, lengths and counts are valid. A view: the bytes must outlive it.
///
/// @par Example
/// @code
/// auto const message = wire::dns_message_view::parse(bytes);
/// if (!message) return refuse(message.error());
/// auto records = message->records();
/// for (wire::dns_record record; records.next(record);) {
///     if (auto const service = record.service()) log(record.name.to_string(), service->port);
/// }
/// @endcode
class dns_message_view {
public:
    /// Reads the questions one after the other.
    class question_reader {
    public:
        /// Reads the next question. Returns false at the end.
        [[nodiscard]] PEERKIT_DECL bool next(dns_question& one) noexcept;

    private:
        friend class dns_message_view;
        question_reader(byte_view bytes, std::size_t left) noexcept : bytes_{bytes}, left_{left} {}
        byte_view bytes_;
        std::size_t at_ = dns_header_size;
        std::size_t left_;
    };
    /// Reads the records of all sections one after the other.
    class record_reader {
    public:
        /// Reads the next record. Returns false at the end.
        [[nodiscard]] PEERKIT_DECL bool next(dns_record& one) noexcept;

    private:
        friend class dns_message_view;
        PEERKIT_DECL record_reader(byte_view bytes, std::size_t at, std::array<std::uint16_t, 3> counts) noexcept;
        byte_view bytes_;
        std::size_t at_;
        std::array<std::uint16_t, 3> counts_;
        std::size_t section_ = 0;
    };

    /// Checks a whole message. The time depends only on the number of bytes, not on the counts in the message.
    /// @par Errors
    /// `truncated`, `trailing_bytes`, `frame_too_large`, `bad_pointer`, `bad_label`, `name_too_long`, `bad_rdata`
    [[nodiscard]] PEERKIT_DECL static result<dns_message_view> parse(byte_view bytes) noexcept;

    /// Returns the head of the message.
    [[nodiscard]] dns_header const& header() const noexcept { return header_; }
    /// Returns the number of questions.
    [[nodiscard]] std::size_t question_count() const noexcept { return questions_; }
    /// Returns the number of records in a section.
    [[nodiscard]] PEERKIT_DECL std::size_t count(dns_section section) const noexcept;
    /// Returns a reader at the first question.
    [[nodiscard]] question_reader questions() const noexcept { return {bytes_, questions_}; }
    /// Returns a reader at the first record.
    [[nodiscard]] record_reader records() const noexcept { return {bytes_, records_at_, counts_}; }
    /// Returns the bytes of the message.
    [[nodiscard]] byte_view bytes() const noexcept { return bytes_; }

private:
    dns_message_view() noexcept = default;

    [[nodiscard]] PEERKIT_DECL static result<void> read_question(byte_view bytes, std::size_t& at,
                                                                 dns_question& one) noexcept;
    [[nodiscard]] PEERKIT_DECL static result<void> read_record(byte_view bytes, std::size_t& at, dns_section section,
                                                               dns_record& one) noexcept;

    byte_view bytes_;
    dns_header header_;
    std::size_t questions_ = 0;
    std::array<std::uint16_t, 3> counts_{};
    std::size_t records_at_ = dns_header_size;
};

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/dns_message.ipp>
#endif

#endif
