// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/cares_options.hpp.
#ifndef PEERKIT_DISCOVERY_IO_CARES_OPTIONS_IPP
#define PEERKIT_DISCOVERY_IO_CARES_OPTIONS_IPP

#include <peerkit/discovery/error.hpp>
#include <peerkit/net/cares_options.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

PEERKIT_DECL result<name_server> name_server::parse(std::string_view text, std::uint16_t default_port) {
    std::string address{text};
    name_server made;
    if (std::size_t const percent = text.find('%'); percent != std::string_view::npos) {
        std::size_t const end = std::min(text.find(']', percent), text.size());
        made.zone = text.substr(percent + 1, end - percent - 1);
        address.erase(percent, end - percent);
        bool const named = std::none_of(made.zone.begin(), made.zone.end(),
                                        [](char c) { return c <= ' ' || c >= '\x7f' || c == '%' || c == ','; });
        if (made.zone.empty() || made.zone.size() > 15 || !named)
            return fail(core_error::bad_character, percent, "interface");
    }
    auto const where = endpoint::parse(address, default_port);
    if (!where) return fail(where.error());
    if (where->is_host_name()) return fail(core_error::bad_host_name, 0, "name server");
    made.where = where->ip();
    bool const local = made.where.address.family() == ip_family::v6 && made.where.address.is_link_local();
    if (!local) made.zone.clear();
    return made;
}

PEERKIT_DECL std::string name_server::to_string() const {
    std::string text = where.to_string();
    if (!zone.empty()) text.insert(text.find(']'), "%" + zone);
    return text;
}

PEERKIT_DECL result<std::vector<name_server>> parse_name_servers(std::string_view text, std::uint16_t default_port) {
    std::vector<name_server> servers;
    for (std::size_t index = 0; !text.empty(); ++index) {
        std::string_view entry = text.substr(0, text.find(','));
        text.remove_prefix(std::min(text.size(), entry.size() + 1));
        while (entry.starts_with(' ')) entry.remove_prefix(1);
        while (entry.ends_with(' ')) entry.remove_suffix(1);
        auto one = name_server::parse(entry, default_port);
        if (!one) return fail(discovery::discovery_error::bad_option, index, "servers");
        servers.push_back(std::move(*one));
    }
    return servers;
}

PEERKIT_DECL std::vector<name_server> name_servers_of(std::string_view resolv_conf, std::uint16_t default_port,
                                                      std::size_t most) {
    constexpr std::string_view blank = " \t\r";
    std::vector<name_server> servers;
    while (!resolv_conf.empty() && servers.size() < most) {
        std::string_view line = resolv_conf.substr(0, resolv_conf.find('\n'));
        resolv_conf.remove_prefix(std::min(resolv_conf.size(), line.size() + 1));
        auto const word = [&] {
            line.remove_prefix(std::min(line.find_first_not_of(blank), line.size()));
            std::string_view const found = line.substr(0, line.find_first_of(blank));
            line.remove_prefix(found.size());
            return found;
        };
        if (word() != "nameserver") continue;
        auto one = name_server::parse(word(), default_port);
        if (!one || is_site_local(one->where.address)) continue;
        if (std::find(servers.begin(), servers.end(), *one) == servers.end()) servers.push_back(std::move(*one));
    }
    if (servers.empty()) servers.push_back({{ip_address::v4(127, 0, 0, 1), default_port}, {}});
    return servers;
}

} // namespace detail

PEERKIT_DECL result<std::string> cares_servers(std::string_view text, std::uint16_t port) {
    auto const all = detail::parse_name_servers(text, port);
    if (!all) return fail(all.error());
    std::string servers;
    for (detail::name_server const& one : *all) servers.append(servers.empty() ? "" : ",").append(one.to_string());
    return servers;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
