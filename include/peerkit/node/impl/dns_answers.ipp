// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/dns_zone.hpp: how the answer to a DNS question is made.
#ifndef PEERKIT_NODE_IMPL_DNS_ANSWERS_IPP
#define PEERKIT_NODE_IMPL_DNS_ANSWERS_IPP

#include <peerkit/node/dns_zone.hpp>

#include <algorithm>
#include <array>
#include <iterator>
#include <set>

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
    std::stable_sort(members_.begin(), members_.end(),
                     [](dns_member const& a, dns_member const& b) { return a.id.bytes < b.id.bytes; });
    name_counts_.clear();
    for (dns_member const& m : members_) {
        if (m.state <= membership::member_state::suspect) ++name_counts_[peerkit::detail::to_lower(m.about.name)];
    }
}

PEERKIT_DECL byte_view dns_zone::answer(byte_view message, dns_transport over, byte_span out,
                                        dns_client const& client) {
    if (message.size() < wire::dns_header_size || out.size() < wire::dns_header_size) return {};
    wire::dns_header const asked{load_big<std::uint16_t>(message.data()), load_big<std::uint16_t>(message.data() + 2)};
    if (asked.is_response()) return {};
    request const read = read_request(message);
    std::size_t const allowed = over == dns_transport::stream ? wire::dns_message_limit : read.size;
    out = out.first(std::min(out.size(), std::max(allowed, plain_datagram)));
    bool const with_edns = read.edns_flags && out.size() >= wire::dns_header_size + edns_size;
    byte_view const made = write_answer(asked, read, client, out.first(out.size() - (with_edns ? edns_size : 0)));
    return with_edns ? add_edns(out, made.size(), read) : made;
}

PEERKIT_DECL wire::dns_header dns_zone::header_for(wire::dns_header asked, code status, bool is_own) noexcept {
    using bits = wire::dns_header;
    constexpr unsigned checking_disabled = 0x0010; // RFC 4035
    unsigned flags = asked.flags & (bits::opcode_mask | bits::recursion_desired_bit | checking_disabled);
    constexpr unsigned recursion_available = 0x0080;
    if (is_own) flags |= bits::authoritative_bit;
    // Without this flag, nslookup and other stub resolvers discard the answer if they know a second name server.
    if (is_own && (asked.flags & bits::recursion_desired_bit) != 0) flags |= recursion_available;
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

PEERKIT_DECL byte_view dns_zone::write_answer(wire::dns_header asked, request const& read, dns_client const& client,
                                              byte_span out) {
    constexpr unsigned first_transfer = 251, last_transfer = 254;
    if (asked.opcode() != 0) return wire::dns_writer{out, header_for(asked, code::not_implemented)}.written();
    if (!read.question || out.size() < wire::dns_header_size + read.question->name.size() + 4)
        return wire::dns_writer{out, header_for(asked, code::format_error)}.written();
    wire::dns_question const& question = *read.question;
    auto const begin = [&](code status, bool is_own) {
        reply made{
            question, client, {out, header_for(asked, status, is_own), wire::dns_srv_targets::whole}, out.size()};
        (void)made.to.question(question.name, question.type, question.class_bits);
        return made;
    };
    if (read.has_later_edns()) return begin(code::ok, false).to.written();
    auto const type = static_cast<unsigned>(question.type);
    if (question.class_bits != wire::dns_class_in || (type >= first_transfer && type <= last_transfer))
        return begin(code::refused, false).to.written();

    std::vector<std::string_view> const all = labels_of(question.name), domain = labels_of(domain_);
    if (all.size() < domain.size() || !std::equal(domain.rbegin(), domain.rend(), all.rbegin(), wire::same_label)) {
        bool const is_reverse = question.type == wire::dns_type::ptr;
        auto const found = members_at(is_reverse ? dns_names::reversed(all) : ip_address{}, client);
        reply made = begin(found.empty() ? code::refused : code::ok, !found.empty());
        if (!write_names(made, found)) made.to.set_truncated();
        return made.to.written();
    }

    dns_labels const name = dns_labels{all}.first(all.size() - domain.size());
    dns_selection found = dns_names{members_, options_.zone_label}.select(name);
    found.exists = found.exists || question.name == name_server_.view();
    if (!found.exists && !complete_) return begin(code::server_failure, false).to.written();
    // BIND discards an answer whose SOA is above the zone that it forwards, which may be `service.DOMAIN` alone.
    wire::dns_name apex = domain_;
    for (std::size_t i = 1; i <= found.subdomain; ++i)
        apex = wire::dns_name::join(name[name.size() - i], apex).value_or(domain_);
    reply made = begin(found.exists ? code::ok : code::no_such_name, true);
    if (!write_records(made, std::move(found.instances), apex)) made.to.set_truncated();
    return made.to.written();
}

PEERKIT_DECL byte_view dns_zone::add_edns(byte_span out, std::size_t size, request const& read) noexcept {
    constexpr std::uint32_t bad_version = 1U << 24U, dnssec_ok = 0x8000;
    byte_writer to{out.subspan(size)};
    to.u8(0); // the root
    to.u16(static_cast<std::uint16_t>(edns));
    to.u16(largest_question);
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

PEERKIT_DECL std::vector<dns_instance> dns_zone::members_at(ip_address const& address, dns_client const& client) const {
    std::vector<dns_instance> found;
    if (!address || address.is_loopback()) return found;
    for (dns_member const& m : members_) {
        if (addresses_.of(m, address.family(), client.from) == address) found.push_back({&m});
    }
    keep_best_state(found);
    return found;
}

PEERKIT_DECL void dns_zone::keep_best_state(std::vector<dns_instance>& all) {
    using enum membership::member_state;
    bool const any_alive =
        std::any_of(all.begin(), all.end(), [](dns_instance const& one) { return one.member->state == alive; });
    std::erase_if(all, [&](dns_instance const& one) { return one.member->state != (any_alive ? alive : suspect); });
}

PEERKIT_DECL void dns_zone::put_in_order(std::span<dns_instance> all) {
    shuffle(all, rng_);
    if (options_.order != dns_order::nearest) return;
    std::stable_sort(all.begin(), all.end(), [](dns_instance const& a, dns_instance const& b) {
        return a.member->round_trip.value_or(duration::max()) < b.member->round_trip.value_or(duration::max());
    });
}

PEERKIT_DECL wire::dns_name dns_zone::target_of(dns_member const& m) const {
    std::string const suffix = ".node." + domain_.to_string();
    if (m.about.name.find_first_of("/:") == std::string::npos &&
        name_counts_.find(peerkit::detail::to_lower(m.about.name))->second == 1) {
        if (auto const named = wire::dns_name::parse(m.about.name + suffix)) return *named;
    }
    return wire::dns_name::parse(to_string(m.id.short_id()) + suffix).value_or(domain_);
}

PEERKIT_DECL bool dns_zone::write_records(reply& made, std::vector<dns_instance> all, wire::dns_name_view apex) {
    using enum wire::dns_type;
    wire::dns_type const type = made.question.type;
    dns_member const own{.address = made.client.called};
    if (made.question.name == name_server_.view()) all = {{&own}};
    keep_best_state(all);

    std::size_t const before = made.to.count();
    if (type == srv && !write_services(made, all)) return false;
    if ((type == a || type == any) && !write_addresses(made, ip_family::v4, all)) return false;
    if ((type == aaaa || type == any) && !write_addresses(made, ip_family::v6, all)) return false;
    if (made.to.count() != before) return true;
    bool const is_apex = made.question.name == apex;
    if (is_apex && type == ns) return write_name_server(made);
    return write_soa(made, apex, is_apex && type == soa ? wire::dns_section::answer : wire::dns_section::authority);
}

PEERKIT_DECL bool dns_zone::write_addresses(reply& made, ip_family family, std::vector<dns_instance> const& all) {
    auto const address_of = [&](dns_instance const& one) {
        return addresses_.of(*one.member, family, made.client.from);
    };
    std::set<ip_address> seen{ip_address{}};
    std::vector<dns_instance> distinct;
    std::copy_if(all.begin(), all.end(), std::back_inserter(distinct),
                 [&](dns_instance const& one) { return seen.insert(address_of(one)).second; });
    std::size_t const fitting = made.bytes_left() / (record_head_size + (family == ip_family::v4 ? 4 : 16));
    bool const is_complete = std::min(distinct.size(), options_.most_addresses) <= fitting;
    if (!is_complete) distinct.resize(fitting);
    put_in_order(distinct);
    distinct.resize(std::min(distinct.size(), options_.most_addresses));
    for (dns_instance const& one : distinct) {
        if (!made.to.address(head_of(made.question.name, wire::dns_section::answer), address_of(one))) return false;
    }
    return is_complete;
}

PEERKIT_DECL bool dns_zone::write_services(reply& made, std::vector<dns_instance> all) {
    constexpr std::size_t numbers_size = 6;
    auto const address_of = [&](dns_instance const& one, ip_family family) {
        return addresses_.of(*one.member, family, made.client.from);
    };
    std::erase_if(all, [&](dns_instance const& one) {
        return one.port == 0 || (!address_of(one, ip_family::v4) && !address_of(one, ip_family::v6));
    });
    std::size_t fitting = 0;
    for (std::size_t size = 0; fitting < all.size(); ++fitting) {
        size += record_head_size + numbers_size + target_of(*all[fitting].member).view().size();
        if (size > made.bytes_left()) break;
    }
    bool const is_complete = fitting == all.size();
    all.resize(fitting);

    std::vector<dns_instance> ordered = all;
    put_in_order(ordered);
    std::uint16_t priority = 1;
    for (dns_instance const& one : ordered) {
        wire::dns_name const target = target_of(*one.member);
        if (!made.to.service(head_of(made.question.name, wire::dns_section::answer), {priority, 1, one.port, target}))
            return false;
        if (options_.order == dns_order::nearest) ++priority;
    }
    // Clients ask for the addresses that do not fit.
    for (dns_instance const& one : all) {
        wire::dns_name const target = target_of(*one.member);
        for (ip_family const family : {ip_family::v4, ip_family::v6}) {
            ip_address const address = address_of(one, family);
            if (address && !made.to.address(head_of(target, wire::dns_section::additional), address))
                return is_complete;
        }
    }
    return is_complete;
}

PEERKIT_DECL bool dns_zone::write_names(reply& made, std::vector<dns_instance> const& all) const {
    wire::dns_record_head const head = head_of(made.question.name, wire::dns_section::answer);
    return std::all_of(all.begin(), all.end(), [&](dns_instance const& one) {
        return made.to.pointer(head, wire::dns_type::ptr, target_of(*one.member)).has_value();
    });
}

PEERKIT_DECL bool dns_zone::write_name_server(reply& made) const {
    if (!made.to.pointer(head_of(made.question.name, wire::dns_section::answer), wire::dns_type::ns, name_server_))
        return false;
    if (made.client.called)
        (void)made.to.address(head_of(name_server_, wire::dns_section::additional), made.client.called);
    return true;
}

PEERKIT_DECL bool dns_zone::write_soa(reply& made, wire::dns_name_view apex, wire::dns_section section) const {
    constexpr std::uint32_t serial = 1, refresh = 3600, retry = 600, expire = 86400;
    wire::dns_record_head const head = head_of(apex, section);
    std::array<std::byte, wire::dns_name_limit + 21> room{};
    byte_writer data{room};
    data.bytes(name_server_.bytes());
    data.u8(0); // no mailbox
    for (std::uint32_t const number : {serial, refresh, retry, expire, head.time_to_live}) data.u32(number);
    return made.to.raw(head, soa, data.written()).has_value();
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
