// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/server_search.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_SERVER_SEARCH_IPP
#define PEERKIT_REGISTRY_DETAIL_SERVER_SEARCH_IPP

#include <peerkit/registry/detail/server_search.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL result<server_search> server_search::make(client_options const& o, std::string_view protocol,
                                                       std::uint16_t default_port, std::uint16_t tls_port) {
    using discovery::discovery_error;
    if (tls_port == 0) tls_port = default_port;
    server_search made{o, protocol, default_port, tls_port};
    std::vector<server_address> configured;
    for (std::string const& text : o.registries) {
        auto const one = server_address::parse(text, default_port, o.tls, server_source::configured, tls_port);
        if (!one) return fail(discovery_error::bad_option, 0, "registries");
        configured.push_back(*one);
    }
    made.servers_.replace(server_source::configured, std::move(configured));
    if (o.integrated.value_or(o.registries.empty())) {
        std::vector<server_address> here;
        for (std::uint16_t i = 0; i < (protocol == "registry" ? integrated_ports : 1); ++i) {
            auto const port = static_cast<std::uint16_t>(default_port + i);
            here.push_back({endpoint{ip_address::v4(127, 0, 0, 1), port}, false, server_source::integrated});
        }
        made.servers_.replace(server_source::integrated, std::move(here));
    }
    // A certificate belongs to a name, so with TLS the node uses the name and not its addresses.
    if (o.tls && !made.name_.empty()) {
        auto const by_name = endpoint::parse(made.name_, tls_port);
        if (!by_name) return fail(discovery_error::bad_option, 0, "domain");
        made.servers_.replace(server_source::domain, {{*by_name, true, server_source::domain}});
    }
    if (!o.remembered.empty()) {
        auto const one = made.from_text(o.remembered);
        if (!one) return fail(discovery_error::bad_option, 0, "remembered");
        made.servers_.replace(server_source::remembered, {*one});
        made.servers_.prefer(*one);
    }
    return made;
}

PEERKIT_DECL std::optional<discovery::resolve_name> server_search::look_up(time_point now) const {
    if (name_.empty() || tls_ || now < look_up_at_) return std::nullopt;
    return discovery::resolve_name{.host = name_ + '.'};
}

PEERKIT_DECL std::optional<error> server_search::looked_up(discovery::outcome const& got, time_point now) {
    looked_up_at_ = now;
    auto const* names = std::get_if<discovery::resolved>(&got);
    if (names == nullptr) {
        look_up_at_ = saturating_add(now, after_failure);
        return discovery::why_not(got);
    }
    std::vector<server_address> found;
    for (ip_family const family : {ip_family::v6, ip_family::v4}) {
        for (ip_address const& address : names->addresses) {
            if (address.family() != family || !discovery::is_unicast(address)) continue;
            found.push_back({endpoint{address, port_}, false, server_source::domain});
        }
    }
    servers_.replace(server_source::domain, std::move(found));
    look_up_at_ =
        saturating_add(now, std::clamp(names->time_to_live.value_or(look_up_again), look_up_least, look_up_again));
    return std::nullopt;
}

PEERKIT_DECL void server_search::look_again() noexcept {
    if (looked_up_at_) look_up_at_ = std::min(look_up_at_, saturating_add(*looked_up_at_, after_failure));
}

PEERKIT_DECL bool server_search::is_trusted(server_address const& which) const noexcept {
    if (servers_.has(which, server_source::configured)) return true;
    return trusts_found_ && which.source < server_source::configured && which.tls == tls_;
}

PEERKIT_DECL bool server_search::can_trust_any() const noexcept {
    if (trusts_found_ && !name_.empty()) return true;
    return std::ranges::any_of(servers_.order({}), [this](server_address const& one) { return is_trusted(one); });
}

PEERKIT_DECL void server_search::take_announced(std::vector<std::string> const& texts) {
    if (!announced_) return;
    std::vector<server_address> found;
    for (std::string const& text : texts) {
        auto const one = from_text(text);
        if (one && can_be_shared(*one) && found.size() < most_announced) found.push_back(*one);
    }
    servers_.replace(server_source::announced, std::move(found));
}

PEERKIT_DECL bool server_search::can_be_shared(server_address const& which) noexcept {
    if (!which.path.empty()) return false; // announcements have no place for it
    return which.where.is_host_name() ? which.where.host_name() != "localhost"
                                      : discovery::is_remote(which.where.address());
}

PEERKIT_DECL std::string server_search::text_of(server_address const& which) const {
    return prefix(which.tls) + which.where.to_string();
}

PEERKIT_DECL std::optional<server_address> server_search::from_text(std::string_view text) const {
    for (bool const tls : {true, false}) {
        std::string const front = prefix(tls);
        if (!text.starts_with(front)) continue;
        auto const where = endpoint::parse(text.substr(front.size()), tls ? tls_port_ : port_);
        if (!where) return std::nullopt;
        return server_address{*where, tls, server_source::announced};
    }
    return std::nullopt;
}

PEERKIT_DECL server_search::server_search(client_options const& o, std::string_view protocol, std::uint16_t port,
                                          std::uint16_t tls_port)
    : protocol_{protocol}, port_{port}, tls_port_{tls_port}, tls_{o.tls}, announced_{o.announced},
      trusts_found_{o.token_for_found} {
    if (!o.domain.empty()) name_ = "tnr." + o.domain;
}

PEERKIT_DECL std::string server_search::prefix(bool tls) const {
    if (!tls && protocol_ == "registry") return {};
    return protocol_ + (tls ? "+tls://" : "://");
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
