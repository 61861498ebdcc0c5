// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/description_edit.hpp.
#ifndef PEERKIT_CORE_DETAIL_DESCRIPTION_EDIT_IPP
#define PEERKIT_CORE_DETAIL_DESCRIPTION_EDIT_IPP

#include <peerkit/core/description_edit.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace detail {

/// The entry of that name; the position behind the last if there is none.
template <typename Entry>
[[nodiscard]] std::size_t index_named(std::vector<Entry> const& in, std::string Entry::* name,
                                      std::string_view wanted) noexcept {
    std::size_t i = 0;
    while (i < in.size() && in[i].*name != wanted) ++i;
    return i;
}

} // namespace detail

PEERKIT_DECL result<void> set_label(description& d, std::string_view key, std::string_view value) {
    if (auto ok = check_name(key, limits::label_key, "label key"); !ok) return ok;
    if (auto ok = check_text(value, limits::label_value, "label value"); !ok) return ok;
    std::size_t const at = detail::index_named(d.labels, &label::key, key);
    if (at < d.labels.size()) {
        d.labels[at].value = value;
        return {};
    }
    if (d.labels.size() >= limits::labels)
        return fail_over_limit(core_error::too_long, d.labels.size() + 1, limits::labels, "labels");
    d.labels.push_back({std::string{key}, std::string{value}});
    return {};
}

PEERKIT_DECL result<void> erase_label(description& d, std::string_view key) {
    std::size_t const at = detail::index_named(d.labels, &label::key, key);
    if (at == d.labels.size()) return fail(core_error::not_found, 0, "label key");
    d.labels.erase(d.labels.begin() + static_cast<std::ptrdiff_t>(at));
    return {};
}

PEERKIT_DECL result<void> upsert_service(description& d, service entry) {
    if (auto ok = check_name(entry.name, limits::service_name, "service name"); !ok) return ok;
    if (auto ok = check_text(entry.info, limits::service_info, "service info"); !ok) return ok;
    std::size_t const at = detail::index_named(d.services, &service::name, entry.name);
    if (at < d.services.size()) {
        d.services[at] = std::move(entry);
        return {};
    }
    if (d.services.size() >= limits::services)
        return fail_over_limit(core_error::too_long, d.services.size() + 1, limits::services, "services");
    d.services.push_back(std::move(entry));
    return {};
}

PEERKIT_DECL result<void> set_service_health(description& d, std::string_view name, service_health health) {
    std::size_t const at = detail::index_named(d.services, &service::name, name);
    if (at == d.services.size()) return fail(core_error::not_found, 0, "service name");
    d.services[at].health = health;
    return {};
}

PEERKIT_END_NAMESPACE

#endif
