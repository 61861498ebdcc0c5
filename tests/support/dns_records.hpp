// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Inspects what the library writes into DNS messages but never reads: the case of names, and NSEC records.
#ifndef PEERKIT_TESTS_SUPPORT_DNS_RECORDS_HPP
#define PEERKIT_TESTS_SUPPORT_DNS_RECORDS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace tests {

/// Whether two names are equal, including upper and lower case.
inline bool identical(peerkit::wire::dns_name_view left, peerkit::wire::dns_name_view right) {
    auto ours = left.labels(), theirs = right.labels();
    for (std::string_view a, b; ours.next(a);) {
        if (!theirs.next(b) || a != b) return false;
    }
    return left.size() == right.size();
}

/// The data of an NSEC record (RFC 4034, 4.1).
struct nsec_data {
    peerkit::wire::dns_name_view next_name;
    peerkit::byte_view type_bitmaps;

    /// Whether it says that records of this type exist.
    [[nodiscard]] bool asserts(peerkit::wire::dns_type wanted) const {
        auto const number = static_cast<std::uint16_t>(wanted);
        for (peerkit::byte_reader in{type_bitmaps}; in.remaining() != 0;) {
            unsigned const window = in.u8();
            peerkit::byte_view const bits = in.short_bytes();
            std::size_t const octet = (number & 0xffU) / 8U;
            if (window == number / 256U && octet < bits.size())
                return (std::to_integer<unsigned>(bits[octet]) & (0x80U >> (number % 8U))) != 0;
        }
        return false;
    }
};

/// Returns no value for other types and classes. `record` must come from `message`.
inline std::optional<nsec_data> nsec_of(peerkit::wire::dns_message_view const& message,
                                        peerkit::wire::dns_record const& record) {
    using namespace peerkit::wire;
    if (record.type != dns_type::nsec || record.record_class() != dns_class_in) return std::nullopt;
    auto const offset = static_cast<std::size_t>(record.data().data() - message.bytes().data());
    dns_name_view const next = dns_name_view::parse(message.bytes(), offset).value();
    return nsec_data{next, record.data().subspan(next.stored_size())};
}

} // namespace tests

#endif
