// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/dns_name.hpp.
#ifndef PEERKIT_WIRE_DETAIL_DNS_NAME_IPP
#define PEERKIT_WIRE_DETAIL_DNS_NAME_IPP

#include <peerkit/wire/detail/dns_name.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL bool dns_label_reader::next(std::string_view& label) noexcept {
    while (at_ < bytes_.size()) {
        auto const head = std::to_integer<std::size_t>(bytes_[at_]);
        if (head == 0) return false;
        if (head > dns_label_limit) {
            at_ = (head & 0x3fU) << 8U | std::to_integer<std::size_t>(bytes_[at_ + 1]);
            continue;
        }
        label = as_text(bytes_.subspan(at_ + 1, head));
        at_ += 1 + head;
        return true;
    }
    return false;
}

PEERKIT_DECL result<dns_name_view> dns_name_view::parse(byte_view message, std::size_t offset) noexcept {
    dns_name_view made{message, offset};
    std::size_t at = offset, earliest = offset, size = 0, pointers = 0;
    for (;;) {
        if (at >= message.size()) return fail(wire_error::truncated, at, "name");
        auto const head = std::to_integer<std::size_t>(message[at]);
        if (head >= 0xc0) {
            if (at + 1 >= message.size()) return fail(wire_error::truncated, at + 1, "name");
            std::size_t const to = (head & 0x3fU) << 8U | std::to_integer<std::size_t>(message[at + 1]);
            if (to >= earliest || to < dns_header_size || ++pointers > dns_pointer_limit) {
                return fail(wire_error::bad_pointer, at, "name");
            }
            if (pointers == 1) made.stored_ = at + 2 - offset;
            at = earliest = to;
            continue;
        }
        if (head > dns_label_limit) return fail(wire_error::bad_label, at, "name");
        size += 1 + head;
        if (size > dns_name_limit) return fail(wire_error::name_too_long, at, "name");
        if (head >= message.size() - at) return fail(wire_error::truncated, message.size(), "name");
        at += 1 + head;
        if (head == 0) break;
    }
    made.size_ = size;
    if (pointers == 0) made.stored_ = at - offset;
    return made;
}

PEERKIT_DECL bool dns_name_view::is_child_of(dns_name_view parent, std::string_view& label) const noexcept {
    dns_label_reader rest = labels();
    std::string_view first;
    if (!rest.next(first) || size_ != parent.size_ + 1 + first.size()) return false;
    if (!same(rest, parent.labels())) return false;
    label = first;
    return true;
}

PEERKIT_DECL std::string dns_name_view::to_string() const {
    std::string text;
    dns_label_reader rest = labels();
    for (std::string_view label; rest.next(label);) {
        if (!text.empty()) text.push_back('.');
        for (char const c : label) {
            auto const octet = static_cast<unsigned char>(c);
            if (octet > 0x20 && octet < 0x7f) {
                if (c == '.' || c == '\\') text.push_back('\\');
                text.push_back(c);
            } else {
                text.push_back('\\');
                for (unsigned const unit : {100U, 10U, 1U}) {
                    text.push_back(static_cast<char>('0' + octet / unit % 10U));
                }
            }
        }
    }
    return text.empty() ? "." : text;
}

PEERKIT_DECL dns_name::dns_name(dns_name_view from) noexcept {
    dns_label_reader rest = from.labels();
    for (std::string_view label; rest.next(label);) append(label);
}

PEERKIT_DECL result<dns_name> dns_name::parse(std::string_view text) noexcept {
    dns_name made;
    if (text == ".") return made;
    std::array<char, dns_label_limit> label{};
    std::size_t at = 0;
    do {
        std::size_t const start = at;
        std::size_t size = 0;
        for (; at < text.size() && text[at] != '.'; ++at) {
            unsigned octet = static_cast<unsigned char>(text[at]);
            if (octet == '\\' && !unescape(text, at, octet)) return fail(wire_error::bad_label, start, "name");
            if (size == label.size()) return fail(wire_error::bad_label, start, "name");
            label[size++] = static_cast<char>(octet);
        }
        if (size == 0) return fail(wire_error::bad_label, start, "name");
        if (made.size_ + 1 + size > dns_name_limit) return fail(wire_error::name_too_long, start, "name");
        made.append({label.data(), size});
        ++at; // the dot, or one behind the end
    } while (at < text.size());
    return made;
}

PEERKIT_DECL result<dns_name> dns_name::join(std::string_view label, dns_name_view parent) noexcept {
    dns_name made;
    if (label.empty() || label.size() > dns_label_limit) return fail(wire_error::bad_label, 0, "label");
    if (1 + label.size() + parent.size() > dns_name_limit) return fail(wire_error::name_too_long, 0, "name");
    made.append(label);
    dns_label_reader rest = parent.labels();
    for (std::string_view one; rest.next(one);) made.append(one);
    return made;
}

PEERKIT_DECL dns_name_view dns_name::view() const noexcept {
    dns_name_view made{bytes(), 0};
    made.size_ = made.stored_ = size_;
    return made;
}

PEERKIT_DECL byte_view dns_name::bytes() const noexcept { return {octets_.data(), size_}; }

PEERKIT_DECL void dns_name::append(std::string_view label) noexcept {
    octets_[size_ - 1U] = static_cast<std::byte>(label.size());
    copy_bytes(as_bytes(label), byte_span{octets_}.subspan(size_));
    size_ = static_cast<std::uint8_t>(size_ + 1 + label.size());
    octets_[size_ - 1U] = std::byte{0};
}

PEERKIT_DECL bool dns_name::unescape(std::string_view text, std::size_t& at, unsigned& octet) noexcept {
    auto const digit = [text](std::size_t i) {
        return i < text.size() ? static_cast<unsigned char>(text[i]) - unsigned{'0'} : 10U;
    };
    if (++at == text.size()) return false;
    octet = static_cast<unsigned char>(text[at]);
    if (digit(at) > 9) return true;
    if (digit(at + 1) > 9 || digit(at + 2) > 9) return false;
    octet = digit(at) * 100 + digit(at + 1) * 10 + digit(at + 2);
    at += 2;
    return octet <= 255;
}

} // namespace wire

PEERKIT_END_NAMESPACE

#endif
