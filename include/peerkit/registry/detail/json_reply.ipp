// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/json_reply.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_JSON_REPLY_IPP
#define PEERKIT_REGISTRY_DETAIL_JSON_REPLY_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/registry/detail/json_reply.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL bool json_reply::read(value& v, std::string& into, std::size_t most) {
    std::string_view text;
    discovery::json_reading const state = discovery::read_json(v, text);
    if (state == discovery::json_reading::got) into = text.substr(0, most);
    return state != discovery::json_reading::broken;
}

PEERKIT_DECL bool json_reply::read(value& v, std::string_view& into) {
    std::string_view text;
    discovery::json_reading const state = discovery::read_json(v, text);
    if (state == discovery::json_reading::got) into = text;
    return state != discovery::json_reading::broken;
}

PEERKIT_DECL bool json_reply::read(value& v, std::uint64_t& into) {
    std::string_view digits = v.raw_json_token();
    while (!digits.empty() && digits.back() <= ' ') digits.remove_suffix(1);
    if (digits.size() >= 2 && digits.front() == '"' && digits.back() == '"')
        digits = digits.substr(1, digits.size() - 2);
    into = peerkit::detail::parse_decimal(digits).value_or(into);
    return true;
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
