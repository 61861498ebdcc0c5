// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/server_list.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_SERVER_LIST_IPP
#define PEERKIT_REGISTRY_DETAIL_SERVER_LIST_IPP

#include <peerkit/registry/detail/server_list.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL result<server_address> server_address::parse(std::string_view text, std::uint16_t default_port, bool tls,
                                                          server_source source, std::uint16_t tls_port) {
    bool const is_url = text.starts_with("http://") || text.starts_with("https://");
    if (text.starts_with("http://")) {
        tls = false;
        text.remove_prefix(7);
    } else if (text.starts_with("https://")) {
        tls = true;
        text.remove_prefix(8);
    }
    if (text.ends_with('/')) text.remove_suffix(1);
    std::string_view const path = is_url ? text.substr(std::min(text.find('/'), text.size())) : std::string_view{};
    auto const is_plain = [](char c) { return c > ' ' && c < '\x7f' && c != '?' && c != '#'; };
    if (!std::all_of(path.begin(), path.end(), is_plain)) return fail(core_error::bad_character, 0, "path");
    text.remove_suffix(path.size());
    auto const where = endpoint::parse(text, tls && tls_port != 0 ? tls_port : default_port);
    if (!where) return fail(where.error());
    return server_address{*where, tls, source, std::string{path}};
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

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
