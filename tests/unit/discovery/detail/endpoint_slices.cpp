// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reading EndpointSlices.
#include <peerkit/discovery/detail/endpoint_slices.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include <support/kubernetes_answers.hpp>

namespace {

using namespace peerkit;
using discovery::endpoint_slices;
using peerkit_test::kubernetes_answer;
using texts = std::vector<std::string>;

/// "db-0 192.0.2.10:9000" for each pod, sorted.
texts pods_in(endpoint_slices& read) {
    texts all;
    for (discovery::candidate const& one : read.take()) {
        all.emplace_back(one.name.view());
        for (ip_endpoint const& there : one.addresses) all.back().append(" ").append(there.to_string());
    }
    std::sort(all.begin(), all.end());
    return all;
}

endpoint_slices slices_of(std::string const& name) {
    endpoint_slices made{"gossip", 7000};
    REQUIRE(made.read_page(kubernetes_answer(name)) == "");
    return made;
}

TEST_CASE("a pod is one candidate with the addresses of both families, whether it is ready or not") {
    endpoint_slices read = slices_of("list-dual-stack");
    CHECK(pods_in(read) ==
          texts{"db-0 [2001:db8::10]:9000 192.0.2.10:9000", "db-1 [2001:db8::11]:9000 192.0.2.11:9000"});
}

TEST_CASE("an endpoint is ready unless it says otherwise") {
    auto const is_online = [](std::string const& conditions) {
        endpoint_slices slices{"gossip", 7000};
        REQUIRE(slices.read_page(R"({"kind":"EndpointSliceList","items":[{"endpoints":[{"addresses":["192.0.2.1"])" +
                                 conditions + "}]}]}"));
        return slices.take().at(0).state == discovery::presence::online;
    };
    CHECK(is_online(""));
    CHECK(is_online(R"(,"conditions":{})"));
    CHECK(is_online(R"(,"conditions":{"ready":null})"));
    CHECK_FALSE(is_online(R"(,"conditions":{"ready":false})"));
}

TEST_CASE("a pod that terminates is left out, also where the service calls it ready") {
    endpoint_slices read = slices_of("list-publish-not-ready");
    CHECK(pods_in(read) == texts{"db-0 192.0.2.10:9000", "db-1 192.0.2.11:9000"});
}

TEST_CASE("a pod has its zone and its machine as labels") {
    CHECK(slices_of("list-dual-stack").take().at(0).labels ==
          std::vector<label>{{"zone", "zone-a"}, {"node", "node-a"}});
}

TEST_CASE("pods of a service without the named port get the port of the options") {
    endpoint_slices read = slices_of("list-no-ports");
    CHECK(pods_in(read) == texts{"db-0 192.0.2.10:7000", "db-1 192.0.2.11:7000"});
    CHECK(read.without_port == 1);
}

TEST_CASE("a service without pods has a slice, and a service that does not exist has none") {
    CHECK(slices_of("list-no-pods").slices == 1);
    CHECK(slices_of("list-no-service").slices == 0);
}

TEST_CASE("an endpoint with a host name is counted as left out") {
    endpoint_slices read = slices_of("list-by-hand");
    CHECK(read.take().empty());
    CHECK(read.left_out == 1);
}

TEST_CASE("endpoints beyond the limit are counted as left out") {
    std::string page = R"({"kind":"EndpointSliceList","items":[{"endpoints":[{})";
    for (unsigned i = 0; i < endpoint_slices::most_pods + 5; ++i)
        page += R"(,{"addresses":["10.0.)" + std::to_string(i / 200) + "." + std::to_string(1 + i % 200) + R"("]})";
    endpoint_slices read{"gossip", 7000};
    REQUIRE(read.read_page(page + "]}]}"));
    CHECK(read.take().size() == endpoint_slices::most_pods);
    CHECK(read.left_out == 6);
}

TEST_CASE("another document than a list of slices is an error") {
    endpoint_slices read{"gossip", 7000};
    CHECK(read.read_page("<html>").error() == discovery::discovery_error::not_json);
    CHECK(read.read_page(kubernetes_answer("error-401")).error() == discovery::discovery_error::other_document);
}

} // namespace
