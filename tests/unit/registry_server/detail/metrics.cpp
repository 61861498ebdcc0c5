// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the metrics' text: each family once, each line of a form Prometheus reads.
#include <peerkit/registry_server/detail/metrics.hpp>

#include <doctest/doctest.h>

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/registry_server/registry_logic.hpp>

#include <array>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <string_view>

namespace registry = peerkit::registry;

TEST_CASE("every line is a comment or a sample of the family announced before it, no sample twice") {
    registry::registry_options options;
    peerkit::time_point const now{};
    registry::registry_logic<peerkit::crypto::fake_identity, peerkit::seeded_rng> logic{options, peerkit::seeded_rng{1},
                                                                                        now};
    registry::response_counts const counts{{{0, 200}, 1}, {{7, 404}, 1}};
    struct named {
        std::string_view path;
    };
    std::istringstream lines{metrics_text(logic, counts, std::array<named, 1>{{{"/api/nodes"}}}, {now, 0})};
    std::regex const help{"# HELP ([a-z_]+) [A-Z0-9].*\\."}, type{"# TYPE ([a-z_]+) (gauge|counter)"},
        sample{"([a-z_]+)(\\{[a-z]+=\"[^\"\\\\]*\"(,[a-z]+=\"[^\"\\\\]*\")*\\})? [0-9]+"};
    std::set<std::string> families, samples;
    std::string line, family;
    std::smatch found;
    while (std::getline(lines, line)) {
        CAPTURE(line);
        if (std::regex_match(line, found, help)) {
            family = found[1];
            CHECK(families.insert(family).second);
        } else if (std::regex_match(line, found, type)) {
            CHECK(found[1] == family);
            CHECK((found[2] == "counter") == family.ends_with("_total"));
        } else {
            REQUIRE(std::regex_match(line, found, sample));
            CHECK(found[1] == family);
            CHECK(samples.insert(line.substr(0, line.rfind(' '))).second);
        }
    }
    CHECK(families.size() >= 10);
    CHECK(samples.count(R"(peerkit_registry_responses_total{route="/api/nodes",status="200"})") == 1);
    CHECK(samples.count(R"(peerkit_registry_responses_total{route="other",status="404"})") == 1);
}
