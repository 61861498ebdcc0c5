// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/record.hpp.
#ifndef PEERKIT_WIRE_DETAIL_RECORD_IPP
#define PEERKIT_WIRE_DETAIL_RECORD_IPP

#include <peerkit/wire/record.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {
namespace detail {

enum class text_rule : std::uint8_t { name, free };

/// Reads one text and checks it. Positions of errors are offsets in what `in` reads.
[[nodiscard]] inline result<std::string_view> read_text(byte_reader& in, text_rule rule, std::size_t limit,
                                                        char const* field) noexcept {
    std::size_t const start = in.position();
    std::string_view const text = as_text(in.short_bytes());
    if (!in) return fail(wire_error::truncated, in.position(), field);
    auto const ok = rule == text_rule::name ? check_name(text, limit, field) : check_text(text, limit, field);
    if (ok) return text;
    if (ok.error() == core_error::bad_character)
        return fail(wire_error::bad_text, start + 1 + ok.error().position(), field);
    return fail(wire_error::bad_length, start, field);
}

[[nodiscard]] inline result<std::size_t> read_count(byte_reader& in, std::size_t limit, char const* field) noexcept {
    std::size_t const start = in.position();
    std::size_t const count = in.u8();
    if (!in) return fail(wire_error::truncated, start, field);
    if (count > limit) return fail(wire_error::too_many, start, field);
    return count;
}

[[nodiscard]] inline result<void> check_addresses(byte_reader& in) noexcept {
    auto const count = read_count(in, limits::addresses, "addresses");
    if (!count) return fail(count.error());
    for (std::size_t i = 0; i < *count; ++i) {
        std::size_t const start = in.position();
        unsigned const family = in.u8() & 15U;
        if (!in) return fail(wire_error::truncated, start, "addresses");
        if (family != 4 && family != 6) return fail(wire_error::bad_address, start, "addresses");
        byte_view const bytes = in.bytes(family == 4 ? 4 : 16);
        (void)in.u16();
        if (!in) return fail(wire_error::truncated, in.position(), "addresses");
        if (ip_address::from_bytes(bytes).bytes().size() != bytes.size()) {
            return fail(wire_error::bad_address, start, "addresses");
        }
    }
    return {};
}

/// A list of a record whose elements begin with a name, in ascending order.
struct named_list {
    char const* field;
    std::size_t limit;
    char const* name_field;
    std::size_t name_limit;
    char const* text_field = nullptr; ///< of a text at the end of each element; null: there is none
    std::size_t text_limit = 0;
    bool is_service = false; ///< port, health and version are in front of that text
};
inline constexpr named_list named_lists[]{
    {"roles", limits::roles, "role", limits::role},
    {"capabilities", limits::capabilities, "capability", limits::capability},
    {"labels", limits::labels, "label key", limits::label_key, "label value", limits::label_value},
    {"services", limits::services, "service name", limits::service_name, "service info", limits::service_info, true},
};

[[nodiscard]] inline result<void> check_named_list(byte_reader& in, named_list const& list) noexcept {
    auto const count = read_count(in, list.limit, list.field);
    if (!count) return fail(count.error());
    std::string_view before;
    for (std::size_t i = 0; i < *count; ++i) {
        std::size_t const start = in.position();
        auto const now = read_text(in, text_rule::name, list.name_limit, list.name_field);
        if (!now) return fail(now.error());
        if (i != 0 && !(before < *now)) return fail(wire_error::not_canonical, start, list.field);
        before = *now;
        if (list.is_service) {
            (void)in.u16();
            (void)in.u8(); // a health of later versions counts as unknown
            (void)in.u32();
        }
        if (list.text_field == nullptr) continue;
        auto const text = read_text(in, text_rule::free, list.text_limit, list.text_field);
        if (!text) return fail(text.error());
    }
    return {};
}

PEERKIT_DECL result<void> check_unsigned_record(byte_view bytes) noexcept {
    using layout = record_layout;
    byte_reader in{bytes};
    std::uint8_t const format = in.u8();
    std::uint8_t const flags = in.u8();
    byte_view const id = in.bytes(node_id::size);
    std::uint64_t const incarnation = in.u64();
    std::uint16_t const gossip_port = in.u16();
    (void)in.u16();
    if (!in) return fail(wire_error::truncated, in.position(), "record");
    if (format != layout::format_version && format != layout::format_with_blocks)
        return fail(wire_error::bad_version, layout::format, "record format");
    if ((flags & ~(layout::left_bit | layout::takes_compressed_bit)) != 0)
        return fail(wire_error::bad_flags, layout::flags, "record flags");
    if (!node_id::from_bytes(id)) return fail(wire_error::no_node, layout::id, "id");
    if (incarnation == 0 || incarnation >= limits::incarnation) {
        return fail(wire_error::reserved_incarnation, layout::incarnation, "incarnation");
    }
    if (gossip_port == 0) return fail(wire_error::zero_port, layout::gossip_port, "gossip port");

    if (auto const ok = read_text(in, text_rule::name, limits::name, "name"); !ok) return fail(ok.error());
    if (auto const ok = read_text(in, text_rule::free, limits::version_text, "version"); !ok) return fail(ok.error());
    if (auto const ok = check_addresses(in); !ok) return ok;
    for (named_list const& list : named_lists) {
        if (auto const ok = check_named_list(in, list); !ok) return ok;
    }
    if (format == layout::format_with_blocks) return check_blocks(in, layout::run_size);
    if (in.remaining() != 0) return fail(wire_error::trailing_bytes, in.position(), "record");
    return {};
}

PEERKIT_DECL result<std::size_t> measure_record(description const& d) noexcept {
    std::size_t size = record_layout::name + record_layout::signature_size;
    char const* crossed = nullptr;
    char const* over_long = nullptr;
    auto const add = [&](std::size_t bytes, char const* field) noexcept {
        size += bytes;
        if (crossed == nullptr && size > limits::described) crossed = field;
    };
    auto const add_text = [&](std::string_view text, char const* field) noexcept {
        add(1 + text.size(), field);
        if (over_long == nullptr && text.size() > 0xff) over_long = field;
    };
    auto const add_count = [&](std::size_t count, char const* field) noexcept {
        add(1, field);
        return count <= 0xff;
    };

    add_text(d.name, "name");
    add_text(d.version, "version");
    if (!add_count(d.addresses.size(), "addresses")) return fail(wire_error::too_many, d.addresses.size(), "addresses");
    for (typed_address const& a : d.addresses) {
        if (!a.address || static_cast<unsigned>(a.kind) > 15) return fail(wire_error::bad_address, 0, "addresses");
        add(1 + a.address.bytes().size() + 2, "addresses");
    }
    if (!add_count(d.roles.size(), "roles")) return fail(wire_error::too_many, d.roles.size(), "roles");
    for (std::string const& r : d.roles) add_text(r, "roles");
    if (!add_count(d.capabilities.size(), "capabilities"))
        return fail(wire_error::too_many, d.capabilities.size(), "capabilities");
    for (std::string const& c : d.capabilities) add_text(c, "capabilities");
    if (!add_count(d.labels.size(), "labels")) return fail(wire_error::too_many, d.labels.size(), "labels");
    for (label const& l : d.labels) {
        add_text(l.key, "labels");
        add_text(l.value, "labels");
    }
    if (!add_count(d.services.size(), "services")) return fail(wire_error::too_many, d.services.size(), "services");
    for (service const& s : d.services) {
        add_text(s.name, "services");
        add(2 + 1 + 4, "services");
        add_text(s.info, "services");
    }
    if (over_long != nullptr) return fail(wire_error::bad_length, 0, over_long);
    if (crossed != nullptr) return fail_over_limit(wire_error::record_too_large, size, limits::described, crossed);
    return size - record_layout::signature_size;
}

} // namespace detail

PEERKIT_DECL result<record_view> record_view::parse(byte_view bytes) noexcept {
    if (bytes.size() > limits::record)
        return fail_over_limit(wire_error::record_too_large, bytes.size(), limits::record, "record");
    if (bytes.size() < layout::min_size) return fail(wire_error::truncated, bytes.size(), "record");
    if (auto const ok = detail::check_unsigned_record(bytes.first(bytes.size() - layout::signature_size)); !ok) {
        return fail(ok.error());
    }
    return record_view{bytes};
}

PEERKIT_DECL ip_endpoint record_view::gossip_endpoint(std::size_t i) const noexcept {
    for (typed_address const& a : addresses()) {
        if (i-- == 0) return {a.address, a.port != 0 ? a.port : gossip_port()};
    }
    return {};
}

PEERKIT_DECL std::optional<std::size_t> record_view::index_of(ip_endpoint const& where) const noexcept {
    std::size_t i = 0;
    for (typed_address const& a : addresses()) {
        if (a.address == where.address && (a.port != 0 ? a.port : gossip_port()) == where.port) return i;
        ++i;
    }
    return std::nullopt;
}

PEERKIT_DECL description record_view::to_description() const {
    description d;
    d.name = std::string{name()};
    d.gossip_port = gossip_port();
    d.api_port = api_port();
    d.version = std::string{version()};
    for (typed_address const& a : addresses()) d.addresses.push_back(a);
    for (std::string_view const r : roles()) d.roles.emplace_back(r);
    for (std::string_view const c : capabilities()) d.capabilities.emplace_back(c);
    for (label_view const& l : labels()) d.labels.push_back({std::string{l.key}, std::string{l.value}});
    for (service_view const& s : services()) {
        d.services.push_back({std::string{s.name}, s.port, std::string{s.info}, s.health, s.version});
    }
    d.takes_compressed = takes_compressed();
    return d;
}

PEERKIT_DECL result<std::size_t> encode_record(description const& d, node_id const& id, std::uint64_t incarnation,
                                               bool left, byte_span out, byte_view blocks) noexcept {
    auto const measured = detail::measure_record(d);
    if (!measured) return fail(measured.error());
    std::size_t const size = *measured + blocks.size();
    if (size > limits::record - record_layout::signature_size)
        return fail_over_limit(wire_error::record_too_large, size + record_layout::signature_size, limits::record,
                               "blocks");
    if (out.size() < size) return fail(wire_error::no_room, size, "record");

    byte_writer to{out.first(size)};
    to.u8(blocks.empty() ? record_layout::format_version : record_layout::format_with_blocks);
    to.u8(static_cast<std::uint8_t>((left ? record_layout::left_bit : 0U) |
                                    (d.takes_compressed ? record_layout::takes_compressed_bit : 0U)));
    to.bytes(id.bytes);
    to.u64(incarnation);
    to.u16(d.gossip_port);
    to.u16(d.api_port);
    to.short_bytes(as_bytes(d.name));
    to.short_bytes(as_bytes(d.version));
    to.u8(static_cast<std::uint8_t>(d.addresses.size()));
    for (typed_address const& a : d.addresses) {
        auto const kind = static_cast<unsigned>(a.kind), family = static_cast<unsigned>(a.address.family());
        to.u8(static_cast<std::uint8_t>(kind << 4U | family));
        to.bytes(a.address.bytes());
        to.u16(a.port);
    }
    to.u8(static_cast<std::uint8_t>(d.roles.size()));
    for (std::string const& r : d.roles) to.short_bytes(as_bytes(r));
    to.u8(static_cast<std::uint8_t>(d.capabilities.size()));
    for (std::string const& c : d.capabilities) to.short_bytes(as_bytes(c));
    to.u8(static_cast<std::uint8_t>(d.labels.size()));
    for (label const& l : d.labels) {
        to.short_bytes(as_bytes(l.key));
        to.short_bytes(as_bytes(l.value));
    }
    to.u8(static_cast<std::uint8_t>(d.services.size()));
    for (service const& s : d.services) {
        to.short_bytes(as_bytes(s.name));
        to.u16(s.port);
        to.u8(static_cast<std::uint8_t>(s.health));
        to.u32(s.version);
        to.short_bytes(as_bytes(s.info));
    }
    to.bytes(blocks);
    if (auto const ok = detail::check_unsigned_record(to.written()); !ok) return fail(ok.error());
    return to.position();
}

} // namespace wire

PEERKIT_END_NAMESPACE

#endif
