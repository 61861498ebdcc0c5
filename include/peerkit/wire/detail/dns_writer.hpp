// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes DNS messages with compressed names into a buffer of the caller.
#ifndef PEERKIT_WIRE_DETAIL_DNS_WRITER_HPP
#define PEERKIT_WIRE_DETAIL_DNS_WRITER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// A DNS record without its type and data.
struct dns_record_head {
    dns_name_view name;
    std::uint32_t time_to_live = 0; ///< seconds
    dns_section section = dns_section::answer;
    std::uint16_t class_bits = dns_class_in;
};

/// Whether the target of an SRV record is compressed. RFC 2782 forbids it; multicast DNS wants it (RFC 6762, 18.14).
enum class dns_srv_targets : std::uint8_t { whole, compressed };

/// Writes one DNS message: first the questions, then the records in the order of their sections.
///
/// Each function writes a whole question or record, or nothing. After the error `no_room` the message is still valid,
/// and a smaller record may fit. The position of this error is the size that the message would have without compression
/// of the new part.
///
/// @par Example
/// @code
/// std::array<std::byte, 1440> room{};
/// wire::dns_writer out{room, {.id = 7}};
/// if (auto const asked = out.question(name, wire::dns_type::srv); !asked) return report(asked.error());
/// send(out.written());
/// @endcode
class dns_writer {
public:
    /// How many places of names are remembered for compression. Further names are written in full.
    static constexpr std::size_t known_names = 128;

    /// Creates a message without questions and records.
    /// @param out the buffer; all functions fail if it is smaller than `dns_header_size`
    /// @param header id and flags
    /// @param targets whether to compress the targets of SRV records
    PEERKIT_DECL dns_writer(byte_span out, dns_header header,
                            dns_srv_targets targets = dns_srv_targets::compressed) noexcept;

    /// Writes a question.
    /// @par Errors
    /// `no_room`; `out_of_order` if a record was written before; `too_many` after 65,535 questions
    [[nodiscard]] PEERKIT_DECL result<void> question(dns_name_view name, dns_type type,
                                                     std::uint16_t class_bits = dns_class_in) noexcept;
    /// Writes an A or AAAA record. This and all other functions for records have the errors of `question`.
    /// @par Errors
    /// `bad_address` for an empty address
    [[nodiscard]] PEERKIT_DECL result<void> address(dns_record_head const& head, ip_address const& is) noexcept;
    /// Writes a PTR, CNAME or NS record.
    [[nodiscard]] PEERKIT_DECL result<void> pointer(dns_record_head const& head, dns_type type,
                                                    dns_name_view target) noexcept;
    /// Writes an SRV record.
    [[nodiscard]] PEERKIT_DECL result<void> service(dns_record_head const& head, dns_service const& is) noexcept;
    /// Writes an NSEC record which says that the name has records of these types and of no others (RFC 6762, 6.1).
    /// @par Errors
    /// `bad_rdata` if `types` is empty, or has a type above 255
    [[nodiscard]] PEERKIT_DECL result<void> only_types(dns_record_head const& head,
                                                       std::span<dns_type const> types) noexcept;
    /// Writes a record with any data that has no names in it. The data is not checked. For TXT, each text has its
    /// length in front.
    [[nodiscard]] PEERKIT_DECL result<void> raw(dns_record_head const& head, dns_type type, byte_view data) noexcept;

    /// Sets the flag which says that the message is incomplete.
    PEERKIT_DECL void set_truncated() noexcept;

    /// Returns the message so far, which is always valid; an empty span if the buffer is too small for the header.
    [[nodiscard]] byte_view written() const noexcept { return out_.first(size_); }
    /// Returns the number of questions and records.
    [[nodiscard]] std::size_t count() const noexcept { return count_; }

private:
    template <typename Put>
    [[nodiscard]] result<void> record(dns_record_head const& head, dns_type type, std::size_t data, Put put) noexcept {
        std::size_t const part = 1 + static_cast<std::size_t>(head.section);
        if (part < section_) return fail(wire_error::out_of_order, size_, "record");
        return add(part, head.name.size() + 10 + data, [&](byte_writer& to) {
            put_name(to, head.name, true);
            to.u16(static_cast<std::uint16_t>(type));
            to.u16(head.class_bits);
            to.u32(head.time_to_live);
            byte_span const length = to.claim(2);
            std::size_t const start = to.position();
            put(to);
            if (to) store_big(length.data(), static_cast<std::uint16_t>(to.position() - start));
        });
    }
    /// Writes one item with `put` and counts it in part `part` of the header, or removes it again.
    template <typename Put>
    [[nodiscard]] result<void> add(std::size_t part, std::size_t whole, Put put) noexcept {
        if (size_ == 0) return fail(wire_error::no_room, dns_header_size + whole, "message");
        std::byte* const counted = out_.data() + 4 + 2 * part;
        auto const count = load_big<std::uint16_t>(counted);
        if (count == 0xffff) return fail(wire_error::too_many, size_, "records");
        std::size_t const names = names_;
        byte_writer to{out_};
        (void)to.claim(size_);
        put(to);
        if (!to) {
            names_ = names;
            return fail(wire_error::no_room, size_ + whole, "message");
        }
        size_ = to.position();
        store_big(counted, static_cast<std::uint16_t>(count + 1));
        section_ = part;
        ++count_;
        return {};
    }

    /// Writes a name. From the first label on that is known, it writes a pointer. Only names with the same upper and
    /// lower case are shared.
    PEERKIT_DECL void put_name(byte_writer& to, dns_name_view name, bool compress) noexcept;
    /// True if the name written at `place` has exactly the labels that are left, at least one.
    [[nodiscard]] PEERKIT_DECL static bool stands_at(byte_writer const& to, std::size_t place,
                                                     dns_label_reader left) noexcept;

    byte_span out_;
    dns_srv_targets targets_;
    std::size_t size_ = 0;
    std::size_t section_ = 0; ///< 0: questions, then 1 + dns_section
    std::size_t count_ = 0;
    std::size_t names_ = 0;
    std::array<std::uint16_t, known_names> places_{};
};

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/dns_writer.ipp>
#endif

#endif
