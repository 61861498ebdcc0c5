// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/dns_message.hpp.
#ifndef PEERKIT_WIRE_DETAIL_DNS_MESSAGE_IPP
#define PEERKIT_WIRE_DETAIL_DNS_MESSAGE_IPP

#include <peerkit/wire/detail/dns_message.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL bool dns_string_reader::next(std::string_view& text) noexcept {
    if (!rest_ || rest_.remaining() == 0) return false;
    text = as_text(rest_.short_bytes());
    return static_cast<bool>(rest_);
}

PEERKIT_DECL ip_address dns_record::address() const noexcept {
    return is(dns_type::a) || is(dns_type::aaaa) ? ip_address::from_bytes(data()) : ip_address{};
}

PEERKIT_DECL std::optional<dns_name_view> dns_record::target() const noexcept {
    if (!is(dns_type::ptr) && !is(dns_type::cname) && !is(dns_type::ns)) return std::nullopt;
    return *dns_name_view::parse(message_, data_at_);
}

PEERKIT_DECL std::optional<dns_service> dns_record::service() const noexcept {
    if (!is(dns_type::srv)) return std::nullopt;
    byte_reader in{data()};
    dns_name_view const host = *dns_name_view::parse(message_, data_at_ + 6);
    return dns_service{.priority = in.u16(), .weight = in.u16(), .port = in.u16(), .target = host};
}

PEERKIT_DECL dns_string_reader dns_record::strings() const noexcept {
    return is(dns_type::txt) ? dns_string_reader{data()} : dns_string_reader{};
}

PEERKIT_DECL bool dns_record::is(dns_type one) const noexcept { return type == one && record_class() == dns_class_in; }

PEERKIT_DECL result<std::size_t> dns_record::check_name(std::size_t from, bool more) const noexcept {
    auto const found = dns_name_view::parse(message_.first(data_at_ + data_size_), data_at_ + from);
    if (!found) return fail(found.error().at(found.error().position(), "record data"));
    std::size_t const end = from + found->stored_size();
    if (!more && end != data_size_) return fail(wire_error::bad_rdata, data_at_ + end, "record data");
    return end;
}

PEERKIT_DECL result<void> dns_record::check_data() const noexcept {
    auto const bad = [this](std::size_t at) { return fail(wire_error::bad_rdata, data_at_ + at, "record data"); };
    if (record_class() != dns_class_in) return {};
    switch (type) {
    case dns_type::a: return data_size_ == 4 ? result<void>{} : bad(0);
    case dns_type::aaaa: return data_size_ == 16 ? result<void>{} : bad(0);
    case dns_type::ns:
    case dns_type::cname:
    case dns_type::ptr:
        if (auto const name_end = check_name(0, false); !name_end) return fail(name_end.error());
        return {};
    case dns_type::srv:
        if (data_size_ < 6) return bad(0);
        if (auto const name_end = check_name(6, false); !name_end) return fail(name_end.error());
        return {};
    case dns_type::txt: {
        byte_reader in{data()};
        while (in && in.remaining() != 0) (void)in.short_bytes();
        return in ? result<void>{} : bad(in.position());
    }
    case dns_type::nsec: {
        auto const name_end = check_name(0, true);
        if (!name_end) return fail(name_end.error());
        byte_reader in{data().subspan(*name_end)};
        for (int last = -1; in && in.remaining() != 0;) {
            int const window = in.u8();
            byte_view const bits = in.short_bytes();
            if (window <= last || bits.empty() || bits.size() > 32) return bad(*name_end + in.position());
            last = window;
        }
        return in ? result<void>{} : bad(*name_end + in.position());
    }
    case dns_type::any: break;
    }
    return {};
}

PEERKIT_DECL bool dns_message_view::question_reader::next(dns_question& one) noexcept {
    if (left_ == 0) return false;
    --left_;
    return read_question(bytes_, at_, one).has_value();
}

PEERKIT_DECL bool dns_message_view::record_reader::next(dns_record& one) noexcept {
    while (section_ < counts_.size() && counts_[section_] == 0) ++section_;
    if (section_ == counts_.size()) return false;
    --counts_[section_];
    return read_record(bytes_, at_, static_cast<dns_section>(section_), one).has_value();
}

PEERKIT_DECL dns_message_view::record_reader::record_reader(byte_view bytes, std::size_t at,
                                                            std::array<std::uint16_t, 3> counts) noexcept
    : bytes_{bytes}, at_{at}, counts_{counts} {}

PEERKIT_DECL result<dns_message_view> dns_message_view::parse(byte_view bytes) noexcept {
    if (bytes.size() > dns_message_limit) return fail(wire_error::frame_too_large, bytes.size(), "message");
    byte_reader in{bytes};
    dns_message_view made;
    made.bytes_ = bytes;
    made.header_.id = in.u16();
    made.header_.flags = in.u16();
    made.questions_ = in.u16();
    for (std::uint16_t& count : made.counts_) count = in.u16();
    if (!in) return fail(wire_error::truncated, in.position(), "header");
    std::size_t at = in.position();
    dns_question question;
    for (unsigned i = 0; i < made.questions_; ++i) {
        if (auto const read = read_question(bytes, at, question); !read) return fail(read.error());
    }
    made.records_at_ = at;
    for (std::size_t section = 0; section < made.counts_.size(); ++section) {
        for (unsigned i = 0; i < made.counts_[section]; ++i) {
            dns_record record;
            auto const read = read_record(bytes, at, static_cast<dns_section>(section), record);
            if (!read) return fail(read.error());
            if (auto const fits = record.check_data(); !fits) return fail(fits.error());
        }
    }
    if (at != bytes.size()) return fail(wire_error::trailing_bytes, at, "message");
    return made;
}

PEERKIT_DECL std::size_t dns_message_view::count(dns_section section) const noexcept {
    return counts_[static_cast<std::size_t>(section)];
}

PEERKIT_DECL result<void> dns_message_view::read_question(byte_view bytes, std::size_t& at,
                                                          dns_question& one) noexcept {
    auto const name = dns_name_view::parse(bytes, at);
    if (!name) return fail(name.error());
    at += name->stored_size();
    byte_reader in{bytes.subspan(at)};
    one.name = *name;
    one.type = static_cast<dns_type>(in.u16());
    one.class_bits = in.u16();
    if (!in) return fail(wire_error::truncated, at + in.position(), "question");
    at += in.position();
    return {};
}

PEERKIT_DECL result<void> dns_message_view::read_record(byte_view bytes, std::size_t& at, dns_section section,
                                                        dns_record& one) noexcept {
    auto const name = dns_name_view::parse(bytes, at);
    if (!name) return fail(name.error());
    at += name->stored_size();
    byte_reader in{bytes.subspan(at)};
    one.name = *name;
    one.section = section;
    one.type = static_cast<dns_type>(in.u16());
    one.class_bits = in.u16();
    one.time_to_live = in.u32();
    one.data_size_ = in.u16();
    one.data_at_ = at + in.position();
    one.message_ = bytes;
    (void)in.bytes(one.data_size_);
    if (!in) return fail(wire_error::truncated, at + in.position(), "record");
    at += in.position();
    return {};
}

} // namespace wire

PEERKIT_END_NAMESPACE

#endif
