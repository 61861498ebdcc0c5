// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the strategy for Kubernetes, with recorded answers of its API server.
#include <peerkit/discovery/kubernetes.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include <support/kubernetes_answers.hpp>
#include <support/run_strategy.hpp>

namespace {

using namespace peerkit;
using discovery::discovery_error;
using discovery::http_request;
using peerkit_test::kubernetes_answer;
using peerkit_test::reply;
using peerkit_test::run_report;

/// The variables and files of a pod, and the answers that its API server gives in turn.
struct pod {
    std::string const account = discovery::kubernetes_options{}.account;
    std::map<std::string, std::string> variables{{"KUBERNETES_SERVICE_HOST", "10.96.0.1"},
                                                 {"KUBERNETES_SERVICE_PORT", "443"}};
    std::map<std::string, std::string> files{{account + "/token", "first\n"}, {account + "/namespace", "lab"}};
    std::deque<std::pair<unsigned, std::string>> answers{{200, "list-dual-stack"}}; ///< the last one repeats

    [[nodiscard]] discovery::outcome answer(discovery::effect const& wanted) {
        if (auto const* const variable = std::get_if<discovery::read_environment>(&wanted)) {
            auto const found = variables.find(variable->variable);
            return discovery::environment_value{found == variables.end() ? std::nullopt : std::optional{found->second}};
        }
        if (auto const* const file = std::get_if<discovery::read_file>(&wanted)) {
            if (!files.contains(file->path)) return error{discovery_error::unavailable, 2, "file"};
            return discovery::file_text{files[file->path], {}};
        }
        auto const [status, name] = answers.front();
        if (answers.size() > 1) answers.pop_front();
        return discovery::http_reply{.status = status, .body = kubernetes_answer(name)};
    }

    run_report run(discovery::kubernetes& strategy) {
        return peerkit_test::run(strategy, [this](discovery::effect const& wanted, time_point) {
            return std::optional{reply{answer(wanted)}};
        });
    }

    run_report run(discovery::kubernetes_options options = {.service = "peers"}) {
        auto strategy = discovery::kubernetes::create(std::move(options)).value();
        return run(strategy);
    }
};

std::string authorization_in(run_report const& report) {
    http_request const asked = report.of<http_request>().at(0);
    for (auto const& one : asked.headers) {
        if (one.name == "Authorization") return one.value;
    }
    return {};
}

bool explains(run_report const& report, std::string_view words) {
    return std::any_of(report.notices.begin(), report.notices.end(),
                       [&](discovery::notice const& one) { return one.text.find(words) != std::string::npos; });
}

TEST_CASE("a pod lists the slices of a service in its own namespace, with its own account") {
    pod here;
    run_report const report = here.run();
    http_request const asked = report.of<http_request>().at(0);
    CHECK(asked.url == "https://10.96.0.1:443");
    CHECK(asked.target == "/apis/discovery.k8s.io/v1/namespaces/lab/endpointslices?limit=50"
                          "&labelSelector=kubernetes.io%2Fservice-name%3Dpeers");
    CHECK(asked.ca_file == here.account + "/ca.crt");
    CHECK(report.answer.value().size() == 2);
    CHECK(report.notices.empty());
}

TEST_CASE("a pod puts the IPv6 address of its API server in brackets") {
    pod here;
    here.variables["KUBERNETES_SERVICE_HOST"] = "fd00:96::1";
    CHECK(here.run().of<http_request>().at(0).url == "https://[fd00:96::1]:443");
}

TEST_CASE("a pod reads its token again in each run") {
    pod here;
    auto strategy = discovery::kubernetes::create({.service = "peers"}).value();
    CHECK(authorization_in(here.run(strategy)) == "Bearer first");
    here.files[here.account + "/token"] = "second";
    CHECK(authorization_in(here.run(strategy)) == "Bearer second");
}

TEST_CASE("an API server without TLS does not get the token") {
    CHECK(authorization_in(pod{}.run({.service = "peers", .server = "http://127.0.0.1:8001"})).empty());
}

TEST_CASE("a pod reads all pages of a list, and takes an address that two slices have once") {
    pod here{.answers = {{200, "list-page-1"}, {200, "list-page-2"}}};
    run_report const report = here.run();
    CHECK(report.answer.value().size() == 7);
    CHECK(report.of<http_request>().at(1).target.find("&continue=eyJ2") != std::string::npos);
}

TEST_CASE("a pod begins a list again that has expired, and forgets its first page") {
    pod here{.answers = {{200, "list-page-1"}, {410, "error-410-continue"}, {200, "list-page-2"}}};
    CHECK(here.run().answer.value().size() == 3);
}

TEST_CASE("a list that never ends is an error") {
    pod here{.answers = {{200, "list-page-1"}}};
    CHECK(here.run().answer.error() == discovery_error::too_large);
}

TEST_CASE("a pod without a role reports the message of the API server, and what to bind") {
    run_report const report = pod{.answers = {{403, "error-403-no-role"}}}.run();
    CHECK(report.answer.error() == discovery_error::not_permitted);
    CHECK(explains(report, R"(User "system:serviceaccount:lab:default" cannot list)"));
    CHECK(explains(report, "bind a Role"));
}

TEST_CASE("a pod sends no request until Retry-After has passed, and then runs again") {
    using namespace std::chrono_literals;
    struct throttling {
        unsigned status;
        char const* header;
        duration delay;
    };
    for (throttling const example :
         {throttling{429, "8", 8s}, {503, "30", 30s}, {429, "99999", 10min}, {429, "soon", 0s}, {403, "8", 0s}}) {
        CAPTURE(example.status);
        auto strategy =
            discovery::kubernetes::create({.service = "peers", .name_space = "lab", .server = "http://192.0.2.1:8001"})
                .value();
        auto const server = [&](discovery::effect const&, time_point) {
            return std::optional{reply{discovery::http_reply{example.status, "", {{"retry-after", example.header}}}}};
        };
        time_point const retry_at{example.delay};
        run_report const refused = peerkit_test::run(strategy, server);
        if (example.delay > 0s) {
            CHECK(refused.watches == std::vector<discovery::effect>{discovery::wait_until{retry_at}});
            run_report const early = peerkit_test::run(strategy, server, retry_at - 1ms);
            CHECK(early.asked.empty());
            CHECK(early.answer.error().position() == example.status);
            CHECK(early.watches == refused.watches);
        }
        CHECK(peerkit_test::run(strategy, server, retry_at).asked.size() == 1);
    }
}

TEST_CASE("a pod warns of a service that does not exist, but not of one without pods") {
    CHECK(explains(pod{.answers = {{200, "list-no-service"}}}.run(), "lab/peers does not exist"));
    CHECK(pod{.answers = {{200, "list-no-pods"}}}.run().notices.empty());
}

TEST_CASE("a pod warns of a port name that the service does not have") {
    CHECK(explains(pod{}.run({.service = "peers", .port_name = "gosip"}), "no port named gosip"));
}

TEST_CASE("a pod points to the ports of a service that lacks the default port name") {
    auto const run_with = [](std::string const& port) {
        auto strategy =
            discovery::kubernetes::create({.service = "db", .name_space = "lab", .server = "http://192.0.2.1"}).value();
        std::string const body =
            R"({"kind":"EndpointSliceList","items":[{"endpoints":[{"addresses":["192.0.2.7"]}],"ports":[)" + port +
            "]}]}";
        return peerkit_test::run(strategy, [&](discovery::effect const&, time_point) {
            return std::optional{reply{discovery::http_reply{.status = 200, .body = body}}};
        });
    };
    run_report const similar = run_with(R"({"name":"tcp-gossip","port":7946})");
    REQUIRE(explains(similar, "set port_name or port to one of \"tcp-gossip\" (7946)"));
    CHECK(similar.notices.front().level == discovery::notice::severity::warning);
    CHECK(run_with(R"({"name":"http","port":80})").notices.at(0).level == discovery::notice::severity::info);
    CHECK(run_with(R"({"name":"tcp-gossip","port":9000})").notices.empty());
}

TEST_CASE("outside a pod, the strategy says what is missing") {
    CHECK(explains(pod{.variables = {}}.run(), "KUBERNETES_SERVICE_HOST is not set"));
    CHECK(explains(pod{.files = {}}.run(), "automountServiceAccountToken"));
}

TEST_CASE("the strategy refuses names that Kubernetes would not accept") {
    auto const field = [](discovery::kubernetes_options options) {
        return std::string{discovery::kubernetes::create(std::move(options)).error().field()};
    };
    CHECK(field({}) == "service");
    CHECK(field({.service = "db.lab.svc"}) == "service");
    CHECK(field({.service = "db", .name_space = "../x"}) == "namespace");
    CHECK(field({.service = "db", .server = "ftp://api"}) == "server");
}

} // namespace
