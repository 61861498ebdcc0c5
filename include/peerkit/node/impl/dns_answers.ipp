// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/dns_zone.hpp: how the answer to a DNS question is made.
#ifndef PEERKIT_NODE_IMPL_DNS_ANSWERS_IPP
#define PEERKIT_NODE_IMPL_DNS_ANSWERS_IPP

#include <peerkit/node/dns_zone.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL result<dns_zone> dns_zone::make(dns_zone_options options, std::uint64_t seed) {
    constexpr std::size_t longest_domain = 180; // leaves room for a member's name and "node"
    auto const domain = wire::dns_name::parse(options.domain);
    if (!domain) return fail(domain.error());
    if (domain->is_root()) return fail(core_error::empty, 0, "domain");
    if (domain->view().size() > longest_domain) return fail(core_error::too_long, options.domain.size(), "domain");
    if (options.time_to_live < std::chrono::seconds{0} || options.time_to_live > std::chrono::hours{24})
        return fail(core_error::out_of_range, 0, "time_to_live");
    if (options.most_addresses == 0) return fail(core_error::out_of_range, 0, "most_addresses");
    return dns_zone{std::move(options), *domain, seed};
}

PEERKIT_DECL void dns_zone::set_members(std::vector<dns_member> members, bool complete) {
    complete_ = complete;
    members_ = std::move(members);
    name_counts_.clear();
    for (dns_member const& m : members_) {
        if (m.state <= membership::member_state::suspect) ++name_counts_[peerkit::detail::to_lower(m.about.name)];
    }
}

PEERKIT_DECL byte_view dns_zone::answer(byte_view message, dns_transport over, byte_span out) {
    if (message.size() < wire::dns_header_size || out.size() < wire::dns_header_size) return {};
    wire::dns_header const asked{load_big<std::uint16_t>(message.data()), load_big<std::uint16_t>(message.data() + 2)};
    if (asked.is_response()) return {};
    request const read = read_request(message);
    std::size_t const allowed = over == dns_transport::stream ? wire::dns_message_limit : read.size;
    out = out.first(std::min(out.size(), std::max(allowed, plain_datagram)));
    bool const with_edns = read.edns_flags && out.size() >= wire::dns_header_size + edns_size;
    byte_view const made = write_answer(asked, read, out.first(out.size() - (with_edns ? edns_size : 0)));
    return with_edns ? add_edns(out, made.size(), read) : made;
}

PEERKIT_DECL wire::dns_header dns_zone::header_for(wire::dns_header asked, code status) noexcept {
    using bits = wire::dns_header;
    constexpr unsigned checking_disabled = 0x0010; // RFC 4035
    unsigned flags = asked.flags & (bits::opcode_mask | bits::recursion_desired_bit | checking_disabled);
    if (status == code::ok || status == code::no_such_name) flags |= bits::authoritative_bit;
    return {asked.id, static_cast<std::uint16_t>(flags | bits::response_bit | static_cast<unsigned>(status))};
}

PEERKIT_DECL dns_zone::request dns_zone::read_request(byte_view bytes) noexcept {
    auto const message = wire::dns_message_view::parse(bytes);
    request made;
    if (!message) return made;
    if (wire::dns_question one; message->question_count() == 1 && message->questions().next(one)) made.question = one;
    auto records = message->records();
    for (wire::dns_record one; records.next(one);) {
        if (one.type != edns) continue;
        if (made.edns_flags || !one.name.is_root()) made.question.reset();
        made.edns_flags = one.time_to_live;
        made.size = std::min<std::size_t>(one.class_bits, largest_datagram);
    }
    return made;
}

PEERKIT_DECL byte_view dns_zone::write_answer(wire::dns_header asked, request const& read, byte_span out) {
    if (asked.opcode() != 0) return wire::dns_writer{out, header_for(asked, code::not_implemented)}.written();
    if (!read.question || out.size() < wire::dns_header_size + read.question->name.size() + 4)
        return wire::dns_writer{out, header_for(asked, code::format_error)}.written();
    wire::dns_question const& question = *read.question;
    selection found = read.has_later_edns() ? selection{} : look_up(question);
    if (found.status == code::no_such_name && !complete_) found.status = code::server_failure;
    wire::dns_writer to{out, header_for(asked, found.status), wire::dns_srv_targets::whole};
    (void)to.question(question.name, question.type, question.class_bits);
    bool const is_known = found.status == code::ok || found.status == code::no_such_name;
    if (is_known && !read.has_later_edns()) write_records(question, found, to);
    return to.written();
}

PEERKIT_DECL byte_view dns_zone::add_edns(byte_span out, std::size_t size, request const& read) noexcept {
    constexpr std::uint32_t bad_version = 1U << 24U, dnssec_ok = 0x8000;
    byte_writer to{out.subspan(size)};
    to.u8(0); // the root
    to.u16(static_cast<std::uint16_t>(edns));
    to.u16(largest_datagram);
    to.u32((read.has_later_edns() ? bad_version : 0) | (read.edns_flags.value_or(0) & dnssec_ok));
    to.u16(0);
    std::byte* const additional = out.data() + 10;
    store_big(additional, static_cast<std::uint16_t>(load_big<std::uint16_t>(additional) + 1));
    return out.first(size + edns_size);
}

PEERKIT_DECL std::vector<std::string_view> dns_zone::labels_of(wire::dns_name_view name) {
    std::vector<std::string_view> all;
    auto reader = name.labels();
    for (std::string_view one; reader.next(one);) all.push_back(one);
    return all;
}

PEERKIT_DECL dns_zone::selection dns_zone::look_up(wire::dns_question const& question) const {
    constexpr unsigned first_transfer = 251, last_transfer = 254;
    auto const type = static_cast<unsigned>(question.type);
    std::vector<std::string_view> const all = labels_of(question.name), domain = labels_of(domain_);
    bool const inside =
        all.size() >= domain.size() && std::equal(domain.rbegin(), domain.rend(), all.rbegin(), wire::same_label);
    if (!inside || question.class_bits != wire::dns_class_in || (type >= first_transfer && type <= last_transfer))
        return {code::refused};

    labels name = labels{all}.first(all.size() - domain.size());
    if (name.empty()) return {};
    std::string_view zone;
    if (!is_kind(name.back())) {
        zone = name.back();
        name = name.first(name.size() - 1);
    }
    auto const in_zone = [&](dns_member const& m) { return zone.empty() || has_label(m, options_.zone_label, zone); };
    if (!zone.empty() && std::none_of(members_.begin(), members_.end(), in_zone)) return {code::no_such_name};
    if (name.empty()) return {};
    if (!is_kind(name.back())) return {code::no_such_name};
    selection found =
        wire::same_label(name.back(), "node") ? find_nodes(name.first(name.size() - 1)) : find_services(name);
    std::erase_if(found.instances, [&](instance const& one) { return !in_zone(*one.member); });
    return found;
}

PEERKIT_DECL dns_zone::selection dns_zone::find_nodes(labels parts) const {
    if (parts.empty()) return {};
    std::string const name = joined(parts);
    constexpr std::size_t id_digits = 16;
    selection found{code::no_such_name};
    for (dns_member const& m : members_) {
        bool const named = wire::same_label(m.about.name, name) ||
                           (name.size() == id_digits && wire::same_label(to_string(m.id.short_id()), name));
        if (named || is_below(m.about.name, name)) found.status = code::ok;
        if (named) found.instances.push_back({&m, m.about.gossip_port});
    }
    return found;
}

PEERKIT_DECL dns_zone::selection dns_zone::find_services(labels parts) const {
    std::vector<std::string_view> name{parts.begin(), parts.end()};
    if (!is_protocol(name.back())) name.pop_back();
    if (!name.empty() && is_protocol(name.back())) {
        name.pop_back();
        if (!name.empty() && name.back().starts_with('_')) name.back().remove_prefix(1);
    }
    if (name.empty()) return {};
    // The name of a service may have dots itself, so the longest one is tried first.
    bool is_parent = false;
    for (std::size_t conditions = 0; conditions < name.size(); ++conditions) {
        std::string const wanted = joined(labels{name}.subspan(conditions));
        selection found{code::no_such_name};
        for (dns_member const& m : members_) {
            for (service const& s : m.about.services) {
                is_parent = is_parent || (conditions == 0 && is_below(s.name, wanted));
                if (!wire::same_label(s.name, wanted)) continue;
                found.status = code::ok;
                if (s.health != service_health::critical && fits(m, labels{name}.first(conditions)))
                    found.instances.push_back({&m, s.port});
            }
        }
        if (found.status == code::ok) return found;
    }
    return {is_parent ? code::ok : code::no_such_name};
}

PEERKIT_DECL bool dns_zone::fits(dns_member const& m, labels conditions) {
    if (conditions.empty()) return true;
    if (conditions.size() > 1) return has_label(m, conditions.back(), joined(conditions.first(conditions.size() - 1)));
    return std::any_of(m.about.roles.begin(), m.about.roles.end(),
                       [&](std::string const& role) { return wire::same_label(role, conditions.front()); });
}

PEERKIT_DECL void dns_zone::rank(std::vector<instance>& all) {
    using enum membership::member_state;
    bool const any_alive =
        std::any_of(all.begin(), all.end(), [](instance const& one) { return one.member->state == alive; });
    std::erase_if(all, [&](instance const& one) { return one.member->state != (any_alive ? alive : suspect); });
    shuffle(std::span{all}, rng_);
    if (options_.order != dns_order::nearest) return;
    std::stable_sort(all.begin(), all.end(), [](instance const& a, instance const& b) {
        return a.member->round_trip.value_or(duration::max()) < b.member->round_trip.value_or(duration::max());
    });
}

PEERKIT_DECL ip_address dns_zone::address_of(dns_member const& m, ip_family family) noexcept {
    auto const fits = [family](ip_address const& a) {
        return a.family() == family && (family == ip_family::v4 || !a.is_link_local());
    };
    if (fits(m.address)) return m.address;
    for (typed_address const& announced : m.about.addresses) {
        if (fits(announced.address)) return announced.address;
    }
    return {};
}

PEERKIT_DECL wire::dns_name dns_zone::target_of(dns_member const& m) const {
    std::string const suffix = ".node." + domain_.to_string();
    if (m.about.name.find_first_of("/:") == std::string::npos &&
        name_counts_.find(peerkit::detail::to_lower(m.about.name))->second == 1) {
        if (auto const named = wire::dns_name::parse(m.about.name + suffix)) return *named;
    }
    return wire::dns_name::parse(to_string(m.id.short_id()) + suffix).value_or(domain_);
}

PEERKIT_DECL void dns_zone::write_records(wire::dns_question const& question, selection& found, wire::dns_writer& to) {
    using enum wire::dns_type;
    rank(found.instances);
    std::size_t const before = to.count();
    bool complete = true;
    if (question.type == srv) complete = write_services(question.name, found.instances, to);
    if (question.type == a || question.type == any)
        complete = write_addresses(question.name, ip_family::v4, found.instances, to);
    if (question.type == aaaa || (question.type == any && complete))
        complete = write_addresses(question.name, ip_family::v6, found.instances, to);
    if (complete && to.count() == before) {
        bool const asked = question.type == soa && question.name == domain_.view();
        complete = write_soa(asked ? wire::dns_section::answer : wire::dns_section::authority, to);
    }
    if (!complete) to.set_truncated();
}

PEERKIT_DECL bool dns_zone::write_addresses(wire::dns_name_view name, ip_family family, std::span<instance const> all,
                                            wire::dns_writer& to) const {
    std::vector<ip_address> written;
    for (instance const& one : all) {
        if (written.size() == options_.most_addresses) break;
        ip_address const address = address_of(*one.member, family);
        if (!address || std::find(written.begin(), written.end(), address) != written.end()) continue;
        if (!to.address(head_of(name, wire::dns_section::answer), address)) return false;
        written.push_back(address);
    }
    return true;
}

PEERKIT_DECL bool dns_zone::write_services(wire::dns_name_view name, std::vector<instance>& all,
                                           wire::dns_writer& to) const {
    std::erase_if(all, [](instance const& one) { return one.port == 0; });
    std::uint16_t priority = 1;
    for (instance const& one : all) {
        wire::dns_name const target = target_of(*one.member);
        if (!to.service(head_of(name, wire::dns_section::answer), {priority, 1, one.port, target})) return false;
        if (options_.order == dns_order::nearest) ++priority;
    }
    // Clients ask for the addresses that do not fit.
    for (instance const& one : all) {
        wire::dns_name const target = target_of(*one.member);
        for (ip_family const family : {ip_family::v4, ip_family::v6}) {
            ip_address const address = address_of(*one.member, family);
            if (address && !to.address(head_of(target, wire::dns_section::additional), address)) return true;
        }
    }
    return true;
}

PEERKIT_DECL bool dns_zone::write_soa(wire::dns_section section, wire::dns_writer& to) const {
    constexpr std::uint32_t serial = 1, refresh = 3600, retry = 600, expire = 86400;
    wire::dns_record_head const head = head_of(domain_, section);
    std::array<std::byte, wire::dns_name_limit + 21> room{};
    byte_writer data{room};
    data.bytes(domain_.bytes());
    data.u8(0); // no mailbox
    for (std::uint32_t const number : {serial, refresh, retry, expire, head.time_to_live}) data.u32(number);
    return to.raw(head, soa, data.written()).has_value();
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
