// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of composing strategies from the results of `create`.
#include <peerkit/discovery/checked.hpp>

#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/dns_name.hpp>
#include <peerkit/discovery/dns_pattern.hpp>
#include <peerkit/discovery/dns_service.hpp>
#include <peerkit/discovery/filtered.hpp>
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/keep_last_good.hpp>
#include <peerkit/discovery/kubernetes.hpp>
#include <peerkit/discovery/mdns.hpp>
#include <peerkit/discovery/peers_command.hpp>
#include <peerkit/discovery/peers_environment.hpp>
#include <peerkit/discovery/peers_file.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/discovery/tailscale.hpp>
#include <peerkit/discovery/with_retry.hpp>
#include <peerkit/discovery/with_timeout.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry/consul.hpp>
#include <peerkit/registry/etcd.hpp>
#include <peerkit/registry/peerkit_http.hpp>

#include "support/run_strategy.hpp"
#include "support/scripted_strategy.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace checked_test {
namespace {

using namespace peerkit::discovery;
using namespace peerkit_test;
using namespace std::chrono_literals;
using peerkit::result;

result<scripted_strategy> working(char const* peer) { return scripted(peer, {finds({somebody(peer, 1)})}); }
result<scripted_strategy> broken(char const* option) { return peerkit::fail(discovery_error::bad_option, 0, option); }

/// Checks that the strategy reports the option, and that a run fails with it at once.
void check_refused(any_strategy strategy, std::string const& option) {
    CHECK(strategy.configuration_error().value_or(discovery_error::stalled).field() == option);
    run_report const report = run(strategy, silence);
    REQUIRE_FALSE(report.answer);
    CHECK(report.answer.error().field() == option);
    CHECK(report.asked.empty());
}

/// Returns the text in parentheses at the end of the error message.
template <typename Strategy>
std::string blamed(result<Strategy> const& strategy) {
    REQUIRE_FALSE(strategy);
    std::string const message = strategy.error().message();
    auto const start = message.rfind('(') + 1;
    return message.substr(start, message.size() - start - 1);
}

static_assert(check_strategy<checked<any_strategy>>());
static_assert(
    std::is_same_v<decltype(first_of{mdns::create(), any_strategy{}}), first_of<checked<mdns>, any_strategy>>);
static_assert(std::is_same_v<decltype(first_of{first_of{any_strategy{}}}), first_of<any_strategy>>);

TEST_CASE("valid results run like their strategies, at any depth and mixed with plain ones") {
    any_strategy peers = first_of{
        static_list::create(""),
        all_of{with_timeout{working("a"), 1s}, scripted("plain", {finds({somebody("b", 2)})}),
               keep_last_good{with_retry{static_list::create("192.0.2.3"), {.attempts = 2}, peerkit::seeded_rng{1}}},
               filtered{static_list::create("192.0.2.4"), [](candidate const&) { return false; }}}};
    CHECK_FALSE(peers.configuration_error());
    CHECK(run(peers, silence).answer.value().size() == 3);

    peers = working("c");
    CHECK(peers.name() == "c");
    CHECK(names(run(peers, silence)) == std::vector<std::string>{"c"});
}

TEST_CASE("every combinator reports an invalid strategy instead of running without it") {
    check_refused(checked{broken("x")}, "x");
    check_refused(first_of{working("a"), broken("x")}, "x");
    check_refused(first_of{broken("x"), working("a")}, "x");
    check_refused(all_of{working("a"), broken("x")}, "x");
    check_refused(filtered{broken("x"), by_name{}}, "x");
    check_refused(with_retry{broken("x"), {}, peerkit::seeded_rng{1}}, "x");
    check_refused(with_timeout{broken("x"), 1s}, "x");
    check_refused(keep_last_good{broken("x")}, "x");
    check_refused(keep_last_good{broken("x"), {.max_age = 1h}}, "x");

    std::vector<any_strategy> parts(3);
    parts[0] = working("a");
    parts[1] = broken("x");
    parts[2] = broken("y");
    check_refused(detail::list_strategy<detail::strategy_vector>{detail::list_order::first_of, std::move(parts)}, "x");
}

TEST_CASE("the leftmost error is reported, however deeply it is nested") {
    result<any_strategy> nested =
        any_strategy{all_of{working("b"), with_timeout{broken("first"), 1s}, broken("second")}};
    check_refused(first_of{working("a"), first_of{std::move(nested)}, broken("third")}, "first");
}

TEST_CASE("assigning a valid strategy clears the error") {
    any_strategy peers;
    CHECK_FALSE(peers.configuration_error());
    peers = broken("x");
    CHECK(peers.configuration_error());
    CHECK(run_farewell(peers, silence).answer);
    peers = working("a");
    CHECK_FALSE(peers.configuration_error());
}

TEST_CASE("a failed result stays a failure when it is converted to a result of any_strategy") {
    result<any_strategy> converted = broken("x");
    CHECK_FALSE(converted);
    converted = working("a");
    CHECK(converted);
    converted = broken("y");
    CHECK_FALSE(converted);
}

TEST_CASE("farewells, partial answers and disable_waiting reach the strategy inside a result") {
    checked leaving{working("a")};
    CHECK(run_farewell(leaving, silence).answer);
    CHECK(leaving.inner()->farewells == 1);

    all_of list{working("quick"), scripted("slow", {finds({}, 1min)})};
    checked slow{result<decltype(list)>{std::move(list)}};
    CHECK_FALSE(run(slow, silence).partial_answers.empty());

    all_of impatient{tailscale::create({.sockets = {}, .commands = {}, .text = R"({"BackendState":"Starting"})"})};
    CHECK(run(impatient, silence).took == 0s);
}

TEST_CASE("the error of create names the strategy and the option") {
    namespace registry = peerkit::registry;
    CHECK(dns_pattern::create({.prefix = "node"}).error().message() ==
          "discovery: a required option of the strategy is missing (dns_pattern.domain)");
    CHECK(blamed(dns_pattern::create({.prefix = "a b", .domain = "example.org"})) == "dns_pattern.prefix");
    CHECK(blamed(dns_pattern::create({.pattern = "node.example.org"})) == "dns_pattern.pattern: star");
    CHECK(blamed(dns_pattern::create({.pattern = "n*.org", .numbers = {.step = 0}})) == "dns_pattern.numbers: step");
    CHECK(blamed(dns_name::create({.names = {"db:0"}})) == "dns_name.names: port");
    CHECK(blamed(dns_service::create({})) == "dns_service.service");
    CHECK(blamed(tailscale::create({.filter = {.port = 0}})) == "tailscale.filter.port");
    CHECK(blamed(mdns::create({.max_instances = 0})) == "mdns.max_instances");
    CHECK(blamed(kubernetes::create({.service = "db", .name_space = "A"})) == "kubernetes.name_space");
    CHECK(blamed(peers_command::create({})) == "peers_command.argv: command");
    CHECK(blamed(peers_environment::create({.variable = ""})) == "peers_environment.variable");
    CHECK(blamed(peers_file::create({.path = "peers", .default_port = 0})) == "peers_file.default_port");
    CHECK(blamed(static_list::create("db1, db2:0")) == "static_list.peers: port");
    CHECK(blamed(static_list::create({"db1", "db2:0"})) == "static_list.peers: port");
    CHECK(blamed(static_list::create("db1", {.default_port = 0})) == "static_list.default_port");
    CHECK(blamed(registry::client<registry::etcd>::create({.registries = {"db:0"}})) == "etcd.registries");
    CHECK(blamed(registry::client<registry::consul>::create({.max_list = 0})) == "consul.max_list");
    CHECK(blamed(registry::client<registry::peerkit_http>::create({.domain = "a b"})) == "registry.domain");
}

} // namespace
} // namespace checked_test
