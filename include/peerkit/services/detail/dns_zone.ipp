// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/dns_zone.hpp: parses a query and writes its response.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_ZONE_IPP
#define PEERKIT_SERVICES_DETAIL_DNS_ZONE_IPP

#include <peerkit/node/dns_zone.hpp>

#include <algorithm>
#include <array>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL result<dns_zone> dns_zone::make(dns_zone_options options, std::uint64_t seed) {
    constexpr std::size_t max_domain_size = 180; // leaves room for a member's name and "node"
    auto const domain = wire::dns_name::parse(options.domain);
    if (!domain) return fail(domain.error());
    if (domain->is_root()) return fail(core_error::empty, 0, "domain");
    if (domain->view().size() > max_domain_size)
        return fail_over_limit(core_error::too_long, options.domain.size(), max_domain_size - 2, "domain");
    if (options.time_to_live < std::chrono::seconds{0} || options.time_to_live > std::chrono::hours{24})
        return fail(core_error::out_of_range, 0, "time_to_live");
    if (options.most_addresses == 0) return fail(core_error::out_of_range, 0, "most_addresses");
    return dns_zone{std::move(options), *domain, seed};
}

PEERKIT_DECL byte_view dns_zone::answer(byte_view message, dns_transport transport, byte_span out,
                                        dns_client const& client) {
    if (message.size() < wire::dns_header_size || out.size() < wire::dns_header_size) return {};
    wire::dns_header const query_header{load_big<std::uint16_t>(message.data()),
                                        load_big<std::uint16_t>(message.data() + 2)};
    if (query_header.is_response()) return {};
    query const parsed = parse_query(message);
    std::size_t const allowed = transport == dns_transport::stream ? wire::dns_message_limit : parsed.size;
    out = out.first(std::min(out.size(), std::max(allowed, max_plain_udp_size)));
    bool const with_edns = parsed.edns_flags && out.size() >= wire::dns_header_size + edns_size;
    byte_view const response =
        write_answer(query_header, parsed, client, out.first(out.size() - (with_edns ? edns_size : 0)));
    return with_edns ? add_edns(out, response.size(), parsed) : response;
}

PEERKIT_DECL wire::dns_header dns_zone::header_for(wire::dns_header query_header, rcode status,
                                                   bool is_authoritative) noexcept {
    using bits = wire::dns_header;
    constexpr unsigned checking_disabled = 0x0010; // RFC 4035
    unsigned flags = query_header.flags & (bits::opcode_mask | bits::recursion_desired_bit | checking_disabled);
    constexpr unsigned recursion_available = 0x0080;
    if (is_authoritative) flags |= bits::authoritative_bit;
    // Without the RA flag, nslookup and other stub resolvers discard the response if they know a second name server.
    if (is_authoritative && (query_header.flags & bits::recursion_desired_bit) != 0) flags |= recursion_available;
    return {query_header.id, static_cast<std::uint16_t>(flags | bits::response_bit | static_cast<unsigned>(status))};
}

PEERKIT_DECL dns_zone::query dns_zone::parse_query(byte_view bytes) noexcept {
    auto const message = wire::dns_message_view::parse(bytes);
    query parsed;
    if (!message) return parsed;
    if (wire::dns_question first; message->question_count() == 1 && message->questions().next(first))
        parsed.question = first;
    auto records = message->records();
    for (wire::dns_record record; records.next(record);) {
        if (record.type != edns) continue;
        // RFC 6891 allows one OPT record, with the root as its name. Anything else is a format error.
        if (parsed.edns_flags || !record.name.is_root()) parsed.question.reset();
        parsed.edns_flags = record.time_to_live;
        parsed.size = std::min<std::size_t>(record.class_bits, max_udp_size);
    }
    return parsed;
}

PEERKIT_DECL byte_view dns_zone::write_answer(wire::dns_header query_header, query const& parsed,
                                              dns_client const& client, byte_span out) {
    constexpr unsigned first_transfer = 251, last_transfer = 254;
    if (query_header.opcode() != 0)
        return wire::dns_writer{out, header_for(query_header, rcode::not_implemented)}.written();
    if (!parsed.question || out.size() < wire::dns_header_size + parsed.question->name.size() + 4)
        return wire::dns_writer{out, header_for(query_header, rcode::format_error)}.written();
    wire::dns_question const& question = *parsed.question;
    auto const begin = [&](rcode status, bool is_authoritative) {
        response_builder response{
            question,
            client,
            {out, header_for(query_header, status, is_authoritative), wire::dns_srv_targets::whole},
            out.size()};
        (void)response.writer.question(question.name, question.type, question.class_bits);
        return response;
    };
    // BADVERS is an extended code, which `add_edns` sets.
    if (parsed.has_unsupported_edns()) return begin(rcode::ok, false).writer.written();
    auto const type = static_cast<unsigned>(question.type);
    if (question.class_bits != wire::dns_class_in || (type >= first_transfer && type <= last_transfer))
        return begin(rcode::refused, false).writer.written();

    std::vector<std::string_view> const labels = labels_of(question.name), domain = labels_of(domain_);
    if (labels.size() < domain.size() ||
        !std::equal(domain.rbegin(), domain.rend(), labels.rbegin(), wire::same_label)) {
        detail::dns_instances const found = members_at(question, labels, client, out.size());
        response_builder response = begin(found.empty() ? rcode::refused : rcode::ok, !found.empty());
        if (!write_ptr(response, found)) response.writer.set_truncated();
        return response.writer.written();
    }

    detail::dns_labels const name = detail::dns_labels{labels}.first(labels.size() - domain.size());
    detail::dns_selection found = detail::dns_names{picker_.members(), options_.zone_label}.select(name);
    found.exists = found.exists || question.name == name_server_.view();
    if (!found.exists && !complete_) return begin(rcode::server_failure, false).writer.written();
    // BIND discards a response whose SOA is above the zone that it forwards, which may be just `service.DOMAIN`.
    wire::dns_name apex = domain_;
    for (std::size_t i = 1; i <= found.subdomain; ++i)
        apex = wire::dns_name::join(name[name.size() - i], apex).value_or(domain_);
    response_builder response = begin(found.exists ? rcode::ok : rcode::no_such_name, true);
    if (!write_records(response, found.filter, apex)) response.writer.set_truncated();
    return response.writer.written();
}

PEERKIT_DECL byte_view dns_zone::add_edns(byte_span out, std::size_t size, query const& parsed) noexcept {
    constexpr std::uint32_t bad_version = 1U << 24U, dnssec_ok = 0x8000;
    byte_writer to{out.subspan(size)};
    to.u8(0); // the root
    to.u16(static_cast<std::uint16_t>(edns));
    to.u16(advertised_udp_size);
    to.u32((parsed.has_unsupported_edns() ? bad_version : 0) | (parsed.edns_flags.value_or(0) & dnssec_ok));
    to.u16(0);
    std::byte* const additional = out.data() + 10;
    store_big(additional, static_cast<std::uint16_t>(load_big<std::uint16_t>(additional) + 1));
    return out.first(size + edns_size);
}

PEERKIT_DECL std::vector<std::string_view> dns_zone::labels_of(wire::dns_name_view name) {
    std::vector<std::string_view> labels;
    labels.reserve(8);
    auto reader = name.labels();
    for (std::string_view text; reader.next(text);) labels.push_back(text);
    return labels;
}

PEERKIT_DECL detail::dns_instances dns_zone::members_at(wire::dns_question const& question, detail::dns_labels labels,
                                                        dns_client const& client, std::size_t max_bytes) {
    if (question.type != wire::dns_type::ptr) return {};
    detail::dns_filter const filter{.subject = detail::dns_subject::address,
                                    .address = detail::dns_names::parse_reverse(labels)};
    if (!filter.address || filter.address.is_loopback()) return {};
    return picker_.lowest_ids({question.name, filter, ip_family::none, client.from},
                              max_bytes / record_header_size + 1);
}

PEERKIT_DECL wire::dns_name dns_zone::target_of(membership::snapshot_row const& member) const {
    using enum membership::fitness;
    std::string_view const name = member.record().name();
    auto const is_ambiguous = [&] {
        membership::member_index const& members = picker_.members();
        auto const named = members.find(membership::term::name(name), stable, suspected_and_impaired);
        for (std::size_t i = 0; named.size() > 1 && i < named.size(); ++i) {
            membership::snapshot_row const& other = members[named[i]];
            if (&other != &member && wire::same_label(other.record().name(), name)) return true;
        }
        return false;
    };
    if (name.find_first_of("/:") == std::string_view::npos && !is_ambiguous()) {
        if (auto const target = wire::dns_name::parse(std::string{name} + node_suffix_)) return *target;
    }
    return wire::dns_name::parse(to_string(member.record().short_id()) + node_suffix_).value_or(domain_);
}

PEERKIT_DECL bool dns_zone::write_records(response_builder& response, detail::dns_filter const& filter,
                                          wire::dns_name_view apex) {
    using enum wire::dns_type;
    wire::dns_type const type = response.question.type;
    std::size_t const before = response.writer.count();
    if (type == srv && !write_srv(response, filter)) return false;
    if ((type == a || type == any) && !write_addresses(response, ip_family::v4, filter)) return false;
    if ((type == aaaa || type == any) && !write_addresses(response, ip_family::v6, filter)) return false;
    if (response.writer.count() != before) return true;
    bool const is_apex = response.question.name == apex;
    if (is_apex && type == ns) return write_ns(response);
    return write_soa(response, apex, is_apex && type == soa ? wire::dns_section::answer : wire::dns_section::authority);
}

PEERKIT_DECL bool dns_zone::write_addresses(response_builder& response, ip_family family,
                                            detail::dns_filter const& filter) {
    wire::dns_record_head const head = record_header(response.question.name, wire::dns_section::answer);
    dns_client const& client = response.client;
    if (response.question.name == name_server_.view()) {
        return !detail::dns_addresses::can_return(client.called, family, client.from) ||
               response.writer.address(head, client.called).has_value();
    }
    detail::dns_request const request{response.question.name, filter, family, client.from};
    std::size_t const fitting = response.bytes_left() / (record_header_size + (family == ip_family::v4 ? 4 : 16));
    bool const may_overflow = options_.most_addresses > fitting;
    // Truncation keeps the lowest ids, so that the subset is the same in every response.
    detail::dns_instances instances =
        may_overflow ? picker_.lowest_ids(request, fitting + 1) : picker_.pick(request, options_.most_addresses);
    bool const is_complete = instances.size() <= fitting;
    if (!is_complete) instances.pop_back();
    if (may_overflow) picker_.order(instances);
    for (detail::dns_instance const& instance : instances) {
        if (!response.writer.address(head, instance.address)) return false;
    }
    return is_complete;
}

PEERKIT_DECL bool dns_zone::write_srv(response_builder& response, detail::dns_filter const& filter) {
    constexpr std::size_t fixed_size = record_header_size + 6, shortest_node_prefix = sizeof "a.node";
    std::size_t const max_records = response.bytes_left() / (fixed_size + shortest_node_prefix + domain_.view().size());
    detail::dns_instances instances =
        picker_.lowest_ids({response.question.name, filter, ip_family::none, response.client.from}, max_records + 1);
    std::vector<wire::dns_name> targets;
    targets.reserve(instances.size());
    for (std::size_t size = 0; detail::dns_instance const& instance : instances) {
        wire::dns_name const target = target_of(*instance.member);
        size += fixed_size + target.view().size();
        if (size > response.bytes_left()) break;
        targets.push_back(target);
    }
    bool const is_complete = targets.size() == instances.size();
    instances.resize(targets.size());

    detail::dns_instances ordered = instances;
    picker_.order(ordered);
    std::uint16_t priority = 1;
    for (detail::dns_instance const& instance : ordered) {
        if (!response.writer.service(record_header(response.question.name, wire::dns_section::answer),
                                     {priority, 1, instance.port, targets[instance.rank]}))
            return false;
        if (options_.order == dns_order::nearest) ++priority;
    }
    // Additional records are optional: clients query for any that do not fit.
    for (detail::dns_instance const& instance : instances) {
        wire::dns_name const& target = targets[instance.rank];
        for (ip_family const family : {ip_family::v4, ip_family::v6}) {
            ip_address const address = picker_.addresses().select(*instance.member, family, response.client.from);
            if (address && !response.writer.address(record_header(target, wire::dns_section::additional), address))
                return is_complete;
        }
    }
    return is_complete;
}

PEERKIT_DECL bool dns_zone::write_ptr(response_builder& response, detail::dns_instances const& instances) const {
    wire::dns_record_head const head = record_header(response.question.name, wire::dns_section::answer);
    return std::all_of(instances.begin(), instances.end(), [&](auto const& instance) {
        return response.writer.pointer(head, wire::dns_type::ptr, target_of(*instance.member)).has_value();
    });
}

PEERKIT_DECL bool dns_zone::write_ns(response_builder& response) const {
    if (!response.writer.pointer(record_header(response.question.name, wire::dns_section::answer), wire::dns_type::ns,
                                 name_server_))
        return false;
    if (response.client.called)
        (void)response.writer.address(record_header(name_server_, wire::dns_section::additional),
                                      response.client.called);
    return true;
}

PEERKIT_DECL bool dns_zone::write_soa(response_builder& response, wire::dns_name_view apex,
                                      wire::dns_section section) const {
    constexpr std::uint32_t serial = 1, refresh = 3600, retry = 600, expire = 86400;
    wire::dns_record_head const head = record_header(apex, section);
    std::array<std::byte, wire::dns_name_limit + 21> buffer{};
    byte_writer data{buffer};
    data.bytes(name_server_.bytes());
    data.u8(0); // no mailbox
    for (std::uint32_t const number : {serial, refresh, retry, expire, head.time_to_live}) data.u32(number);
    return response.writer.raw(head, soa, data.written()).has_value();
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
