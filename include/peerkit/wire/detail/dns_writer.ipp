// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/dns_writer.hpp.
#ifndef PEERKIT_WIRE_DETAIL_DNS_WRITER_IPP
#define PEERKIT_WIRE_DETAIL_DNS_WRITER_IPP

#include <peerkit/wire/detail/dns_writer.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL dns_writer::dns_writer(byte_span out, dns_header header, dns_srv_targets targets) noexcept
    : out_{out.first(std::min(out.size(), dns_message_limit))}, targets_{targets} {
    byte_writer head{out_};
    head.u16(header.id);
    head.u16(header.flags);
    for (int i = 0; i < 4; ++i) head.u16(0);
    if (head) size_ = head.position();
}

PEERKIT_DECL result<void> dns_writer::question(dns_name_view name, dns_type type, std::uint16_t class_bits) noexcept {
    if (section_ != 0) return fail(wire_error::out_of_order, size_, "question");
    return add(0, name.size() + 4, [&](byte_writer& to) {
        put_name(to, name, true);
        to.u16(static_cast<std::uint16_t>(type));
        to.u16(class_bits);
    });
}

PEERKIT_DECL result<void> dns_writer::address(dns_record_head const& head, ip_address const& is) noexcept {
    if (!is) return fail(wire_error::bad_address, size_, "address");
    return raw(head, is.family() == ip_family::v4 ? dns_type::a : dns_type::aaaa, is.bytes());
}

PEERKIT_DECL result<void> dns_writer::pointer(dns_record_head const& head, dns_type type,
                                              dns_name_view target) noexcept {
    return record(head, type, target.size(), [&](byte_writer& to) { put_name(to, target, true); });
}

PEERKIT_DECL result<void> dns_writer::service(dns_record_head const& head, dns_service const& is) noexcept {
    return record(head, dns_type::srv, 6 + is.target.size(), [&](byte_writer& to) {
        to.u16(is.priority);
        to.u16(is.weight);
        to.u16(is.port);
        put_name(to, is.target, targets_ == dns_srv_targets::compressed);
    });
}

PEERKIT_DECL result<void> dns_writer::only_types(dns_record_head const& head,
                                                 std::span<dns_type const> types) noexcept {
    std::array<std::byte, 34> bitmap{};
    std::size_t octets = 0;
    for (dns_type const type : types) {
        auto const number = static_cast<std::size_t>(type);
        if (number > 255) return fail(wire_error::bad_rdata, number, "types");
        bitmap[2 + number / 8] |= std::byte{0x80} >> static_cast<int>(number % 8);
        octets = std::max(octets, number / 8 + 1);
    }
    if (octets == 0) return fail(wire_error::bad_rdata, 0, "types");
    bitmap[1] = static_cast<std::byte>(octets);
    byte_view const maps = byte_view{bitmap}.first(2 + octets);
    return record(head, dns_type::nsec, head.name.size() + maps.size(), [&](byte_writer& to) {
        put_name(to, head.name, true);
        to.bytes(maps);
    });
}

PEERKIT_DECL result<void> dns_writer::raw(dns_record_head const& head, dns_type type, byte_view data) noexcept {
    return record(head, type, data.size(), [&](byte_writer& to) { to.bytes(data); });
}

PEERKIT_DECL void dns_writer::set_truncated() noexcept {
    if (size_ == 0) return;
    store_big(out_.data() + 2,
              static_cast<std::uint16_t>(load_big<std::uint16_t>(out_.data() + 2) | dns_header::truncated_bit));
}

PEERKIT_DECL void dns_writer::put_name(byte_writer& to, dns_name_view name, bool compress) noexcept {
    dns_label_reader rest = name.labels();
    for (;;) {
        if (compress) {
            for (std::size_t i = 0; i < names_; ++i) {
                if (!stands_at(to, places_[i], rest)) continue;
                to.u16(static_cast<std::uint16_t>(0xc000U | places_[i]));
                return;
            }
        }
        std::string_view label;
        if (!rest.next(label)) break;
        if (to.position() < 0x4000 && names_ < known_names) {
            places_[names_++] = static_cast<std::uint16_t>(to.position());
        }
        to.short_bytes(as_bytes(label));
        if (!to) return;
    }
    to.u8(0);
}

PEERKIT_DECL bool dns_writer::stands_at(byte_writer const& to, std::size_t place, dns_label_reader left) noexcept {
    byte_view const written = to.written();
    std::string_view label;
    bool any = false;
    for (;;) {
        // A name that is being written ends where the writer stands.
        if (place >= written.size()) return false;
        auto const head = std::to_integer<std::size_t>(written[place]);
        if (head > dns_label_limit) {
            place = (head & 0x3fU) << 8U | std::to_integer<std::size_t>(written[place + 1]);
            continue;
        }
        if (!left.next(label)) return any && head == 0;
        if (head == 0 || as_text(written.subspan(place + 1, head)) != label) return false;
        place += 1 + head;
        any = true;
    }
}

} // namespace wire

PEERKIT_END_NAMESPACE

#endif
