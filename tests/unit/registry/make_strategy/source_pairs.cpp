// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Each pair of Tailscale, DNS, a static list and a registry, as types and as text, with one of them down or hanging.
#include <peerkit/registry/make_strategy.hpp>

#include "support/registry_life.hpp"

#include <peerkit/core/detail/base64.hpp>
#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/make_strategy.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry/peerkit_http.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace {

using namespace peerkit;
using namespace std::chrono_literals;
using discovery::any_strategy;
using discovery::discovery_error;
using discovery::provenance;
using peerkit_test::reply;
using peerkit_test::run_report;

struct tailnet_source {
    static constexpr provenance kind = provenance::tailscale;
    static constexpr char const* text = "tailscale sockets=mock.sock";
    static auto make(unsigned tries = discovery::tailscale_options{}.tries) {
        discovery::tailscale_options options;
        options.sockets = {"mock.sock"};
        options.commands.clear();
        options.tries = tries;
        return discovery::tailscale::create(std::move(options)).value();
    }
};
struct dns_source {
    static constexpr provenance kind = provenance::dns;
    static constexpr char const* text = "dns_name names=peers.test";
    static auto make() { return discovery::dns_name::create({.names = {"peers.test"}}).value(); }
};
struct static_source {
    static constexpr provenance kind = provenance::static_list;
    static constexpr char const* text = "static peers=seed.test";
    static auto make() { return discovery::static_list::create("seed.test").value(); }
};
struct registry_source {
    static constexpr provenance kind = provenance::registry;
    static constexpr char const* text = "registry servers=192.0.2.100";
    static auto make() {
        return registry::client<registry::peerkit_http>::create({.registries = {"192.0.2.100"}, .integrated = false})
            .value();
    }
};

/// Answers for all four sources. The broken one refuses immediately, or hangs until the request times out.
struct outage {
    provenance broken = provenance::unknown;
    bool hangs = false;

    [[nodiscard]] reply respond(provenance source, duration timeout, discovery::outcome healthy) const {
        if (source != broken) return {std::move(healthy), 10ms};
        return hangs ? reply{error{discovery_error::timed_out}, timeout} : reply{error{discovery_error::unavailable}};
    }
    std::optional<reply> operator()(discovery::effect const& effect, time_point) const {
        if (auto const* request = std::get_if<discovery::http_get>(&effect)) {
            return respond(provenance::tailscale, request->timeout,
                           discovery::http_reply{200, R"({"BackendState": "Running",
                "Peer": {"a": {"DNSName": "db.tail.test.", "TailscaleIPs": ["100.64.0.1"], "Online": true}}})"});
        }
        if (auto const* lookup = std::get_if<discovery::resolve_name>(&effect)) {
            return respond(lookup->host.starts_with("seed") ? provenance::static_list : provenance::dns,
                           lookup->timeout * lookup->tries, discovery::resolved{{ip_address::v4(192, 0, 2, 1)}});
        }
        if (auto const* request = std::get_if<discovery::http_request>(&effect)) {
            std::string body = R"({"nodes": [{"record": ")";
            append_base64(peerkit_test::record_of(7), body);
            return respond(provenance::registry, request->timeout, discovery::http_reply{200, body + "\"}]}"});
        }
        return reply{error{discovery_error::unsupported}};
    }
};

any_strategy from_text(std::string const& text) { return registry::make_strategy(text, {}).value(); }

/// Checks that the healthy source is used promptly, and the preferred one once both work.
/// Returns the first run's duration.
duration check_outage(any_strategy strategy, outage fault, provenance first, provenance second) {
    provenance const healthy = fault.broken == first ? second : first;
    run_report const report = peerkit_test::run(strategy, fault);
    auto const earliest = report.partial_answers.empty()
                              ? run_report::partial_answer{report.took, report.answer.value()}
                              : report.partial_answers.front();
    CHECK(earliest.after / 1ms <= (fault.hangs ? 260 : 10));
    CHECK(earliest.found.at(0).source == healthy);
    CHECK(report.answer.value().at(0).source == healthy);
    CHECK(peerkit_test::run(strategy, outage{}, time_point{10min}).answer.value().at(0).source == first);
    return report.took;
}

void check_both_forms(any_strategy (*as_types)(), std::string const& text, provenance first, provenance second) {
    for (outage const fault :
         {outage{first, false}, outage{first, true}, outage{second, false}, outage{second, true}}) {
        INFO(text, ": ", std::string{to_string(fault.broken)}, " is broken, hangs: ", fault.hangs);
        duration const typed = check_outage(as_types(), fault, first, second);
        duration const textual = check_outage(from_text(text), fault, first, second);
        CHECK(typed == textual);
    }
}

template <typename First, typename Second>
void check_order() {
    std::string const pair = std::string{"("} + First::text + ", " + Second::text + ")";
    check_both_forms([] { return any_strategy{discovery::first_of{First::make(), Second::make()}}; }, "first_of" + pair,
                     First::kind, Second::kind);
    check_both_forms([] { return any_strategy{discovery::all_of{First::make(), Second::make()}}; }, "all_of" + pair,
                     First::kind, Second::kind);
}

template <typename Source, typename... Others>
void check_pairs() {
    (check_order<Source, Others>(), ...);
    (check_order<Others, Source>(), ...);
    if constexpr (sizeof...(Others) > 1) check_pairs<Others...>();
}

TEST_CASE("a source that is down or hangs does not hold up another, as types and as text") {
    check_pairs<tailnet_source, dns_source, static_source, registry_source>();
}

TEST_CASE("Tailscale waits for its daemon only as the last resort or when asked to") {
    auto const tries = [](any_strategy first, any_strategy second = {}) {
        discovery::first_of list{std::move(first), std::move(second)};
        return peerkit_test::run(list, outage{provenance::tailscale}).of<discovery::http_get>().size();
    };
    CHECK(tries({}, tailnet_source::make()) == 30);
    CHECK(tries(tailnet_source::make(3)) == 3);
    CHECK(tries(from_text("tailscale sockets=mock.sock tries=30")) == 30);
    CHECK(tries(from_text("first_of(none, tailscale sockets=mock.sock) filter=db* timeout=5m keep=1h")) == 1);
}

} // namespace
