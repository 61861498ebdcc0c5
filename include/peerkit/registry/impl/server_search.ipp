// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/server_search.hpp.
#ifndef PEERKIT_REGISTRY_IMPL_SERVER_SEARCH_IPP
#define PEERKIT_REGISTRY_IMPL_SERVER_SEARCH_IPP

#include <peerkit/registry/detail/server_search.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL result<server_address> server_address::parse(std::string_view text, std::uint16_t default_port, bool tls,
                                                          server_source source, std::uint16_t tls_port) {
    if (text.starts_with("http://")) {
        tls = false;
        text.remove_prefix(7);
    } else if (text.starts_with("https://")) {
        tls = true;
        text.remove_prefix(8);
    }
    if (text.ends_with('/')) text.remove_suffix(1);
    auto const where = endpoint::parse(text, tls && tls_port != 0 ? tls_port : default_port);
    if (!where) return fail(where.error());
    return server_address{*where, tls, source};
}

PEERKIT_DECL void server_list::replace(server_source source, std::vector<server_address> with) {
    std::vector<row> before = std::move(rows_);
    rows_.clear();
    for (row const& r : before) {
        if (r.address.source < source) rows_.push_back(r);
    }
    std::size_t const first = rows_.size();
    for (server_address& one : with) {
        if (!one.where || rows_.size() - first == most || has(one, source)) continue;
        one.source = source;
        auto const was = std::find_if(before.begin(), before.end(), [&](row const& r) { return r.address.same(one); });
        rows_.push_back(was != before.end() ? row{one, was->failures, was->rests_until, was->closed_until}
                                            : row{one, 0, {}, {}});
    }
    for (row const& r : before) {
        if (r.address.source > source) rows_.push_back(r);
    }
}

PEERKIT_DECL std::vector<server_address> server_list::order(time_point now) const {
    std::vector<server_address> found;
    for (bool const resting : {false, true}) {
        for (row const& r : rows_) {
            if (r.closed_until > now || (r.rests_until > now && !resting)) continue;
            auto const same = [&r](server_address const& one) { return one.same(r.address); };
            if (std::any_of(found.begin(), found.end(), same)) continue; // of an earlier source
            // The one that has answered last comes first, but an announced one stays behind those of other sources.
            // Otherwise one member could lead all nodes to its own registry and keep them there.
            auto at = same(preferred_) ? found.begin() : found.end();
            while (r.address.source == server_source::announced && at != found.end() && at->source != r.address.source)
                ++at;
            found.insert(at, r.address);
        }
        if (!found.empty()) break;
    }
    return found;
}

PEERKIT_DECL void server_list::worked(server_address const& which) {
    preferred_ = which;
    for (row& r : rows_) {
        if (!r.address.same(which)) continue;
        r.failures = 0;
        r.rests_until = r.closed_until = time_point::min();
    }
}

PEERKIT_DECL void server_list::failed(server_address const& which, time_point now) {
    for (row& r : rows_) {
        if (!r.address.same(which)) continue;
        duration rest = rest_first;
        for (std::uint32_t i = 0; i < r.failures && rest < rest_most; ++i) rest = std::min(rest * 2, rest_most);
        r.failures = std::min<std::uint32_t>(r.failures + 1, 64);
        r.rests_until = saturating_add(now, rest);
    }
}

PEERKIT_DECL void server_list::closed(server_address const& which, duration pause, time_point now) {
    for (row& r : rows_) {
        if (r.address.same(which))
            r.closed_until = saturating_add(now, std::clamp(pause, duration::zero(), longest_retry_after));
    }
}

PEERKIT_DECL time_point server_list::opens(time_point now) const noexcept {
    time_point first = never;
    for (row const& r : rows_) {
        if (r.closed_until > now) first = std::min(first, r.closed_until);
    }
    return first;
}

PEERKIT_DECL bool server_list::has(server_address const& which, server_source source) const noexcept {
    return std::any_of(rows_.begin(), rows_.end(),
                       [&](row const& r) { return r.address.source == source && r.address.same(which); });
}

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
    if (o.integrated) {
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
    : protocol_{protocol}, port_{port}, tls_port_{tls_port}, tls_{o.tls}, announced_{o.announced} {
    if (!o.domain.empty()) name_ = "tnr." + o.domain;
}

PEERKIT_DECL std::string server_search::prefix(bool tls) const {
    if (!tls && protocol_ == "registry") return {};
    return protocol_ + (tls ? "+tls://" : "://");
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
