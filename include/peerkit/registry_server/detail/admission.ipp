// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/admission.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_ADMISSION_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_ADMISSION_IPP

#include <peerkit/registry_server/detail/admission.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL challenge_bytes challenge_book::make(node_id const& id, time_point now) {
    turn_to(now);
    if (!answered_.empty()) answered_[word_of(next_)] &= ~bit_of(next_);
    challenge_bytes made;
    store_big(made.data(), next_);
    store_big(made.data() + 8, seal(id, next_));
    ++next_;
    return made;
}

PEERKIT_DECL std::uint64_t challenge_book::seal(node_id const& id, std::uint64_t number) const noexcept {
    crypto::siphash hash{secret_};
    hash.bytes(id.bytes);
    hash.number(number);
    return hash.value();
}

PEERKIT_DECL void challenge_book::turn_to(time_point now) noexcept {
    if (now < turns_at_) return;
    time_point const next = saturating_add(turns_at_, step);
    oldest_ = now < next ? of_this_step_ : next_;
    of_this_step_ = next_;
    turns_at_ = now < next ? next : saturating_add(now, step);
}

PEERKIT_DECL bool is_foreign_name(std::string_view host, std::span<endpoint const> names) {
    auto const named = endpoint::parse(host, default_api_port);
    if (!named) return !host.empty(); // browsers always send the header
    std::string const name = detail::folded_domain(named->host_name());
    return !name.empty() && name != "localhost" && std::none_of(names.begin(), names.end(), [&](endpoint const& own) {
        return detail::folded_domain(own.host_name()) == name;
    });
}

PEERKIT_DECL bool is_called(std::string_view text, ip_endpoint const& own, std::span<endpoint const> names) {
    auto const said = endpoint::parse(text, default_api_port);
    if (!said) return false;
    std::string const host = detail::folded_domain(said->host_name());
    if (own && said->port() == own.port) {
        if (host.empty() ? said->address() == own.address : host == "localhost" && own.address.is_loopback())
            return true;
    }
    return std::any_of(names.begin(), names.end(), [&](endpoint const& name) {
        return (name.port() == 0 || name.port() == said->port()) && name.address() == said->address() &&
               detail::folded_domain(name.host_name()) == host;
    });
}

PEERKIT_DECL result<wire::record_view> check_registration(registration& asked, network_id const& network) {
    if (asked.network && !(*asked.network == network)) return fail(registry_error::wrong_network, 0, "network");
    auto const record = wire::record_view::parse(asked.record);
    if (!record) return fail(registry_error::bad_record, record.error().position(), "record");
    if (record->left()) return fail(registry_error::bad_record, 0, "left");
    asked.domain = detail::folded_domain(asked.domain);
    if (!asked.domain.empty()) {
        if (auto const ok = check_name(asked.domain, max_domain, "domain"); !ok) {
            return fail(registry_error::malformed, ok.error().position(), "domain");
        }
    }
    if (auto const ok = check_text(asked.registry, max_registry_text, "registry_address"); !ok) {
        return fail(registry_error::malformed, ok.error().position(), "registry_address");
    }
    if (auto const ok = check_text(asked.found_by, max_found_by, "found_by"); !ok) {
        return fail(registry_error::malformed, ok.error().position(), "found_by");
    }
    if (asked.name && *asked.name != record->name()) return fail(registry_error::mismatch, 0, "node_name");
    // An announcement without addresses fits any address.
    bool address_fits = !asked.address || !*asked.address || record->address_count() == 0;
    bool port_fits = !asked.port || asked.port == record->gossip_port();
    for (typed_address const& a : record->addresses()) {
        address_fits = address_fits || asked.address == a.address;
        port_fits = port_fits || asked.port == a.port;
    }
    if (!address_fits) return fail(registry_error::mismatch, 0, "ipv6_address");
    if (!port_fits) return fail(registry_error::mismatch, 0, "port");
    if (!asked.proof.empty() && asked.proof.size() != sizeof(crypto::signature)) {
        return fail(registry_error::bad_proof, asked.proof.size(), "proof");
    }
    return *record;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
