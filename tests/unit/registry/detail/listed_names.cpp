// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the lookups for a registry's list: each name once, any order of answers, bounds, what is said of the rest.
#include <peerkit/registry/detail/listed_names.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <variant>
#include <vector>

namespace discovery = peerkit::discovery;
namespace registry = peerkit::registry;
using peerkit::ip_address;
using registry::listed;
using registry::listed_names;
using namespace std::chrono_literals;

namespace {

listed::by_name node(std::string const& name, std::string host, std::uint16_t port = 9000) {
    listed::by_name made{.host = std::move(host), .port = port};
    made.node.name = made.node.name.cut(name);
    return made;
}
std::vector<std::string> places(listed const& list) {
    std::vector<std::string> found;
    for (auto const& c : list.found) {
        std::string& line = found.emplace_back(c.name.view());
        for (auto const& a : c.addresses) line += " " + a.to_string();
    }
    return found;
}

TEST_CASE("each host name is looked up once, and every node of that name gets its addresses and keeps its port") {
    listed_names names;
    listed list;
    list.names = {node("c", "two"), node("a", "one"), node("b", "two", 9001)};
    auto const asked = names.begin(std::move(list), 7, 3s);
    REQUIRE(asked.requests().size() == 2);
    CHECK(std::get<discovery::resolve_name>(asked.requests()[0].what).host == "one");
    CHECK(std::get<discovery::resolve_name>(asked.requests()[0].what).timeout == 3s);
    CHECK_FALSE(names.resume(asked.requests()[1].id,
                             discovery::resolved{{ip_address::v4(10, 0, 0, 2), *ip_address::parse("fd00::2")}, {}}));
    CHECK_FALSE(names.resume(99, discovery::resolved{{ip_address::v4(10, 0, 0, 3)}, {}}));
    CHECK(names.resume(asked.requests()[0].id, discovery::resolved{{ip_address::v4(10, 0, 0, 1)}, {}}));
    listed const whole = names.take();
    CHECK(places(whole) == std::vector<std::string>{"a 10.0.0.1:9000", "c 10.0.0.2:9000 [fd00::2]:9000",
                                                    "b 10.0.0.2:9001 [fd00::2]:9001"});
    CHECK(whole.missing.empty());
}

TEST_CASE("names without an address are named, a few of them, and the reason is kept") {
    listed_names names;
    listed list;
    for (char const* const host : {"a", "b", "c", "d", "e"}) list.names.push_back(node(host, host));
    auto const asked = names.begin(std::move(list), 1, 3s);
    for (std::size_t i = 0; i < 4; ++i)
        CHECK_FALSE(names.resume(asked.requests()[i].id, peerkit::error{discovery::discovery_error::unresolved}));
    CHECK(names.resume(asked.requests()[4].id, discovery::resolved{{ip_address::v4(0, 0, 0, 0)}, {}}));
    listed const whole = names.take();
    CHECK(whole.found.empty());
    CHECK(whole.missing == "skipped: host name a, host name b, host name c, 2 more host names");
    CHECK(whole.why_missing == discovery::discovery_error::unresolved);
}

TEST_CASE("a list with very many host names has the first looked up, and says how many nodes it lacks") {
    listed_names names;
    listed list;
    for (int i = 100; i < 200; ++i) list.names.push_back(node("n", "h" + std::to_string(i)));
    auto const asked = names.begin(std::move(list), 0, 3s);
    REQUIRE(asked.requests().size() == listed_names::most);
    for (std::size_t i = 0; i < listed_names::most; ++i) {
        bool const all = names.resume(asked.requests()[i].id, discovery::resolved{{ip_address::v4(10, 0, 0, 1)}, {}});
        CHECK(all == (i + 1 == listed_names::most));
    }
    listed const whole = names.take();
    CHECK(whole.found.size() == listed_names::most);
    CHECK(whole.missing == "skipped: 36 nodes, because at most 64 host names are looked up");
}

} // namespace
