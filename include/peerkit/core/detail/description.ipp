// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/description.hpp.
#ifndef PEERKIT_CORE_DETAIL_DESCRIPTION_IPP
#define PEERKIT_CORE_DETAIL_DESCRIPTION_IPP

#include <peerkit/core/description.hpp>

PEERKIT_BEGIN_NAMESPACE
PEERKIT_DECL std::optional<std::string_view> description::label_value(std::string_view key) const noexcept {
    for (auto const& l : labels) {
        if (l.key == key) return std::string_view{l.value};
    }
    return std::nullopt;
}

PEERKIT_DECL bool description::has_role(std::string_view role) const noexcept {
    return std::find(roles.begin(), roles.end(), role) != roles.end();
}

PEERKIT_DECL service const* description::find_service(std::string_view service_name) const noexcept {
    for (auto const& s : services) {
        if (s.name == service_name) return &s;
    }
    return nullptr;
}

PEERKIT_DECL result<void> normalize(description& d) {
    std::sort(d.roles.begin(), d.roles.end());
    std::sort(d.capabilities.begin(), d.capabilities.end());
    std::sort(d.labels.begin(), d.labels.end(), [](label const& a, label const& b) { return a.key < b.key; });
    std::sort(d.services.begin(), d.services.end(), [](service const& a, service const& b) { return a.name < b.name; });

    if (auto ok = check_name(d.name, limits::name, "name"); !ok) return ok;
    if (auto ok = check_text(d.version, limits::version_text, "version"); !ok) return ok;
    if (d.gossip_port == 0) return fail(core_error::bad_port, 0, "gossip port");
    if (d.addresses.size() > limits::addresses)
        return fail_over_limit(core_error::too_long, d.addresses.size(), limits::addresses, "addresses");
    for (std::size_t i = 0; i < d.addresses.size(); ++i) {
        if (!d.addresses[i].address) return fail(core_error::bad_address, i, "addresses");
    }
    auto const check_names = [](std::vector<std::string> const& names, std::size_t most, std::size_t longest,
                                char const* list, char const* one) -> result<void> {
        if (names.size() > most) return fail_over_limit(core_error::too_long, names.size(), most, list);
        for (std::size_t i = 0; i < names.size(); ++i) {
            if (auto ok = check_name(names[i], longest, one); !ok) return ok;
            if (i != 0 && names[i - 1] == names[i]) return fail(core_error::duplicate_key, i, list);
        }
        return {};
    };
    if (auto ok = check_names(d.roles, limits::roles, limits::role, "roles", "role"); !ok) return ok;
    if (auto ok = check_names(d.capabilities, limits::capabilities, limits::capability, "capabilities", "capability");
        !ok) {
        return ok;
    }
    if (d.labels.size() > limits::labels)
        return fail_over_limit(core_error::too_long, d.labels.size(), limits::labels, "labels");
    for (std::size_t i = 0; i < d.labels.size(); ++i) {
        if (auto ok = check_name(d.labels[i].key, limits::label_key, "label key"); !ok) return ok;
        if (auto ok = check_text(d.labels[i].value, limits::label_value, "label value"); !ok) return ok;
        if (i != 0 && d.labels[i - 1].key == d.labels[i].key) return fail(core_error::duplicate_key, i, "labels");
    }
    if (d.services.size() > limits::services)
        return fail_over_limit(core_error::too_long, d.services.size(), limits::services, "services");
    for (std::size_t i = 0; i < d.services.size(); ++i) {
        if (auto ok = check_name(d.services[i].name, limits::service_name, "service name"); !ok) return ok;
        if (auto ok = check_text(d.services[i].info, limits::service_info, "service info"); !ok) return ok;
        if (i != 0 && d.services[i - 1].name == d.services[i].name)
            return fail(core_error::duplicate_key, i, "services");
    }
    return {};
}

PEERKIT_END_NAMESPACE

#endif
