// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the way of a request through proxies: lines of a header count as one, and only proxies are passed over.
#include <peerkit/http/detail/forwarded_for.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace {

using namespace peerkit;

void require(bool holds) {
    if (!holds) __builtin_trap();
}

} // namespace

/// Each line of the input is a line of the header.
extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    static std::array const proxies{*ip_prefix::parse("10.0.0.0/8"), *ip_prefix::parse("fd00::/8")};
    ip_address const nearest = ip_address::v4(10, 0, 0, 1);
    std::string_view text{reinterpret_cast<char const*>(data), size};

    std::vector<std::pair<std::string, std::string>> lines;
    std::string joined;
    for (;;) {
        std::size_t const end = text.find('\n');
        lines.emplace_back("x-forwarded-for", text.substr(0, end));
        joined += (lines.size() == 1 ? "" : ",") + lines.back().second;
        if (end == std::string_view::npos) break;
        text.remove_prefix(end + 1);
    }
    ip_address const client = net::forwarded_for(nearest, lines, proxies);
    require(static_cast<bool>(client));
    lines.assign(1, {"x-forwarded-for", joined});
    require(net::forwarded_for(nearest, lines, proxies) == client);
    require(net::forwarded_for(nearest, lines, {}) == nearest);
    // What strangers wrote in front changes nothing once somebody is found who is no proxy.
    lines.front().second.insert(0, "192.0.2.1,");
    if (!net::is_in(proxies, client)) require(net::forwarded_for(nearest, lines, proxies) == client);
    return 0;
}
