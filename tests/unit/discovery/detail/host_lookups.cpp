// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the lookups of host names: what is asked, remembered, counted and reported.
#include <peerkit/discovery/detail/host_lookups.hpp>

#include <doctest/doctest.h>
#include <support/dns_zone.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace discovery = peerkit::discovery;
using discovery::address_families;
using discovery::candidate;
using discovery::discovery_error;
using discovery::host_lookup_options;
using discovery::host_lookups;
using discovery::known_host;
using discovery::lookup_end;
using discovery::notice;
using discovery::outcome;
using discovery::resolve_name;
using discovery::step;
using peerkit::error;
using peerkit::time_point;
using peerkit_test::addresses;
using peerkit_test::ip;
using peerkit_test::no_answer;
using peerkit_test::no_such_name;
using peerkit_test::server_failed;
using namespace std::chrono_literals;
using texts = std::vector<std::string>;

namespace {

host_lookups lookups_of(std::initializer_list<char const*> names, host_lookup_options const& options = {}) {
    std::vector<known_host> hosts;
    for (char const* const name : names) hosts.push_back({.name = name});
    host_lookups made{options};
    made.assign(std::move(hosts));
    return made;
}
texts asked_by(step const& asking) {
    texts names;
    for (auto const& r : asking.requests()) names.push_back(std::get<resolve_name>(r.what).host);
    return names;
}
texts ask(host_lookups& lookups, std::size_t most = 1000) {
    step next = step::wait();
    lookups.ask(next, most);
    return asked_by(next);
}
/// Returns the number of names whose lookup has ended in this way.
std::ptrdiff_t count_ended(host_lookups const& lookups, lookup_end end) {
    return std::ranges::count(lookups.hosts(), end, &known_host::end);
}
/// A run in which the first names have these outcomes.
void run(host_lookups& lookups, std::initializer_list<outcome> outcomes) {
    lookups.begin();
    static_cast<void>(ask(lookups));
    discovery::ticket id = 0;
    for (outcome got : outcomes) CHECK(lookups.take(id++, got));
}
/// Does a run with a single name, and returns the name after it.
known_host given(host_lookups& lookups, outcome got) {
    run(lookups, {std::move(got)});
    return lookups.hosts().front();
}

TEST_CASE("names are looked up in their order, and never more than allowed at the same time") {
    host_lookups lookups = lookups_of({"a.org.", "b.org.", "", "c.org."}, {.timeout = 2s, .tries = 3, .first = 7});
    step next = step::wait();
    lookups.ask(next, 2);
    REQUIRE(asked_by(next) == texts{"a.org.", "b.org."});
    CHECK(next.requests()[0].id == 7);
    CHECK(std::get<resolve_name>(next.requests()[0].what) == resolve_name{"a.org.", 2s, address_families::both, 3});
    CHECK(ask(lookups, 2).empty());
    outcome got = addresses({"192.0.2.1"});
    CHECK_FALSE(lookups.take(6, got));
    CHECK_FALSE(lookups.take(10, got));
    CHECK(lookups.take(8, got));
    CHECK_FALSE(lookups.take(8, got));
    CHECK(ask(lookups, 2) == texts{"c.org."}); // the name in between is empty
    CHECK(lookups.pending() == 2);
    CHECK(lookups.take(7, got));
    CHECK_FALSE(lookups.finished());
    CHECK(lookups.take(10, got));
    CHECK(lookups.finished());
    CHECK(count_ended(lookups, lookup_end::found) == 3);
}

TEST_CASE("a shuffled run looks up every name once") {
    std::vector<known_host> hosts;
    for (int i = 0; i < 50; ++i) hosts.push_back({.name = "n" + std::to_string(i)});
    host_lookups lookups{{}};
    lookups.assign(std::move(hosts));
    texts const sorted = ask(lookups);
    peerkit::seeded_rng rng{1};
    lookups.begin();
    lookups.shuffle(rng);
    texts const shuffled = ask(lookups);
    CHECK_FALSE(shuffled == sorted);
    CHECK(std::set<std::string>(shuffled.begin(), shuffled.end()).size() == 50);
}

TEST_CASE("a name that is an address is its own answer") {
    host_lookups lookups = lookups_of({"192.0.2.7", "192.0.2.8.", "2001:db8::7", "0.0.0.0"});
    CHECK(ask(lookups).empty());
    CHECK(lookups.finished());
    CHECK(count_ended(lookups, lookup_end::found) == 3);
    CHECK(count_ended(lookups, lookup_end::hole) == 1);
    CHECK(lookups.hosts()[1].has(ip("192.0.2.8")));
}

TEST_CASE("an answer replaces the addresses and says how long they are valid") {
    host_lookups lookups = lookups_of({"a"});
    known_host const host = given(lookups, addresses({"192.0.2.2", "192.0.2.1", "192.0.2.2"}, 30s));
    CHECK(host.end == lookup_end::found);
    CHECK(host.addresses == std::vector{ip("192.0.2.2"), ip("192.0.2.1")});
    CHECK(host.time_to_live == 30s);
    CHECK_FALSE(host.remembered());
    CHECK(given(lookups, addresses({"192.0.2.3"})).addresses == std::vector{ip("192.0.2.3")});
    CHECK(lookups.hosts()[0].time_to_live == 0s);
}

TEST_CASE("a name keeps its addresses while lookups fail") {
    host_lookups lookups = lookups_of({"a"});
    CHECK(given(lookups, server_failed).end == lookup_end::server_failed);
    CHECK_FALSE(lookups.hosts()[0].remembered());
    CHECK(given(lookups, addresses({"192.0.2.1"}, 30s)).end == lookup_end::found);
    for (int i = 0; i < 10; ++i) {
        CHECK(given(lookups, server_failed).end == lookup_end::server_failed);
        CHECK(lookups.hosts()[0].why == discovery_error::server_failed);
        CHECK(given(lookups, no_answer).end == lookup_end::timed_out);
        CHECK(given(lookups, error{discovery_error::bad_reply}).end == lookup_end::server_failed);
        CHECK(given(lookups, discovery::elapsed{}).end == lookup_end::server_failed);
        lookups.begin();
        lookups.cut_off(no_answer);
        known_host const& host = lookups.hosts()[0];
        CHECK(host.end == lookup_end::cut_off);
        CHECK(host.remembered());
        CHECK(host.addresses.size() == 1);
        CHECK(host.time_to_live == 0s);
    }
}

TEST_CASE("a name that does not exist loses its addresses when enough runs have not found it") {
    host_lookups lookups = lookups_of({"a"}, {.forget_after = 3});
    CHECK(given(lookups, addresses({"192.0.2.1"})).end == lookup_end::found);
    CHECK(given(lookups, no_such_name).end == lookup_end::hole);
    CHECK(given(lookups, no_such_name).remembered());
    // Found again: counted from the beginning.
    CHECK(given(lookups, addresses({"192.0.2.1"})).end == lookup_end::found);
    CHECK(given(lookups, no_such_name).end == lookup_end::hole);
    CHECK(given(lookups, server_failed).end == lookup_end::server_failed);
    CHECK(given(lookups, no_such_name).remembered());
    CHECK_FALSE(given(lookups, no_such_name).remembered());

    host_lookups hasty = lookups_of({"a"});
    CHECK(given(hasty, addresses({"192.0.2.1"})).end == lookup_end::found);
    CHECK_FALSE(given(hasty, no_such_name).remembered());
}

TEST_CASE("names keep their addresses in another list, if the port is the same") {
    host_lookups lookups{{}};
    lookups.assign({{.name = "a", .port = 1}, {.name = "b", .port = 1}});
    run(lookups, {addresses({"192.0.2.1"}), addresses({"192.0.2.2"})});
    lookups.assign({{.name = "c", .port = 1}, {.name = "b", .port = 1}, {.name = "a", .port = 2}});
    CHECK(lookups.hosts()[0].addresses.empty());
    CHECK(lookups.hosts()[1].has(ip("192.0.2.2")));
    CHECK(lookups.hosts()[2].addresses.empty());
    lookups.rename(1, "d");
    CHECK(lookups.hosts()[1].has(ip("192.0.2.2")));
    CHECK(ask(lookups) == texts{"c", "d", "a"});
}

TEST_CASE("addresses that no node can have, or of another family, are ignored") {
    host_lookups both = lookups_of({"a"});
    CHECK(given(both, addresses({"0.0.0.0", "::", "224.0.0.1", "255.255.255.255"})).end == lookup_end::hole);
    CHECK(both.hosts()[0].why == discovery_error::unresolved);
    CHECK(given(both, addresses({"0.0.0.0", "192.0.2.1"})).addresses.size() == 1);
    host_lookups v6 = lookups_of({"a"}, {.families = address_families::v6});
    CHECK(given(v6, addresses({"192.0.2.1", "2001:db8::1"})).addresses == std::vector{ip("2001:db8::1")});
    host_lookups v4 = lookups_of({"a"}, {.families = address_families::v4});
    CHECK(given(v4, addresses({"2001:db8::1"})).end == lookup_end::hole);
    CHECK(given(v4, addresses({"192.0.2.1", "2001:db8::1"})).addresses == std::vector{ip("192.0.2.1")});
}

TEST_CASE("a name keeps no more addresses than allowed") {
    host_lookups lookups = lookups_of({"a"}, {.max_addresses = 7});
    discovery::resolved many;
    for (std::uint8_t i = 1; i < 200; ++i) many.addresses.push_back(peerkit::ip_address::v4(192, 0, 2, i));
    CHECK(given(lookups, many).addresses.size() == 7);
}

TEST_CASE("lookups are counted, and each kind of failure has one notice") {
    host_lookups lookups = lookups_of({"a1", "b1", "b2", "b3", "b4", "c1", "e1", "d1"});
    outcome const here = addresses({"192.0.2.1"});
    run(lookups, {here, here, here, here, here});
    run(lookups, {here, server_failed, server_failed, server_failed, server_failed, no_answer, no_such_name});
    lookups.cut_off(discovery::run_timed_out(5s));
    CHECK(lookups.finished());

    step const last = lookups.finish({}, {}, "x*.org", {{notice::severity::info, no_answer, "before"}});
    REQUIRE(last.ended());
    REQUIRE_FALSE(last.answer());
    CHECK(last.answer().error() == discovery_error::server_failed);
    CHECK(last.answer().error().position() == 2);
    auto const& notices = last.notices();
    REQUIRE(notices.size() == 5);
    CHECK(notices[0].text == "before");
    CHECK(notices[1].text == "x*.org: 4 of 8 (b1, b2, b3, ...); using cached addresses for 4");
    CHECK(notices[1].what == discovery_error::server_failed);
    CHECK(notices[1].level == notice::severity::warning);
    CHECK(notices[2].text == "x*.org: 1 of 8 (c1)");
    CHECK(notices[2].what.position() == 2000);
    CHECK(notices[3].text == "x*.org: 1 of 8 (d1)");
    CHECK(notices[3].what == discovery_error::timed_out);
    CHECK(notices[3].what.position() == 5000);
    CHECK(notices[3].what.field() == "all lookups");
    CHECK(notices[4].text == "x*.org: 1 of 8 (e1)");
    CHECK(notices[4].level == notice::severity::info);
}

TEST_CASE("gaps in numbered names are reported only if they had addresses") {
    for (bool const numbered : {false, true}) {
        host_lookups lookups = lookups_of({"never.org.", "gone.org."}, {.forget_after = 2, .numbered = numbered});
        run(lookups, {no_such_name, addresses({"192.0.2.1"})});
        run(lookups, {no_such_name, no_such_name});
        step const last = lookups.finish({}, {}, "s");
        CHECK(last.answer());
        REQUIRE(last.notices().size() == 1);
        CHECK(last.notices()[0].level == notice::severity::info);
        CHECK(last.notices()[0].what == discovery_error::unresolved);
        CHECK(last.notices()[0].text == (numbered ? "s: 1 of 2 (gone); using cached addresses for 1"
                                                  : "s: 2 of 2 (never.org, gone.org); using cached addresses for 1"));
    }
}

TEST_CASE("a run that finds no peer fails with the most frequent reason") {
    auto const why = [](std::initializer_list<outcome> outcomes) {
        host_lookups lookups = lookups_of({"a", "b", "c", "d"});
        run(lookups, outcomes);
        lookups.cut_off(discovery::run_timed_out(5s));
        step const last = lookups.finish({}, {}, "s");
        REQUIRE_FALSE(last.answer());
        return last.answer().error().position();
    };
    CHECK(why({no_such_name, no_such_name, no_such_name}) == 5000);
    CHECK(why({no_such_name, no_such_name, no_answer}) == 2000);
    CHECK(why({no_such_name, server_failed, no_answer}) == 2000);
    CHECK(why({server_failed, server_failed, no_answer}) == 2);
}

TEST_CASE("names without an answer in time are looked up further, unless they have addresses") {
    host_lookups lookups = lookups_of({"a", "b", "c", "d"}, {.families = address_families::v4});
    run(lookups, {addresses({"192.0.2.1"})});
    run(lookups, {no_answer, no_answer, server_failed});
    lookups.cut_off(no_answer);
    auto const late = lookups.late();
    REQUIRE(late.size() == 2);
    CHECK(std::get<resolve_name>(late[0]) == resolve_name{"b", 6s, address_families::v4});
    CHECK(std::get<resolve_name>(late[1]).host == "d");
}

TEST_CASE("a name that is taken out of a run is neither counted nor remembered") {
    host_lookups lookups = lookups_of({"a", "b"});
    run(lookups, {addresses({"192.0.2.1"}), addresses({"192.0.2.2"})});
    lookups.forget(0);
    CHECK_FALSE(lookups.hosts()[0].ended());
    CHECK(lookups.hosts()[1].ended());
    CHECK(lookups.hosts()[0].addresses.empty());
}

TEST_CASE("a name is one node with two families, and several with several addresses of one") {
    auto const made = [](std::initializer_list<std::string_view> there, bool each = false) {
        host_lookups lookups = lookups_of({"n."}, {.strategy = "test", .one_per_address = each});
        known_host const host = given(lookups, addresses(there, 7s));
        std::vector<candidate> found;
        lookups.add_candidates(found, host, 9);
        for (candidate const& c : found) {
            CHECK(c.source == discovery::provenance::dns);
            CHECK(c.strategy.view() == "test");
            CHECK(c.time_to_live == 7s);
        }
        peerkit_test::run_report report;
        report.answer = std::move(found);
        return peerkit_test::shown(report);
    };
    CHECK(made({"192.0.2.1"}) == texts{"n 192.0.2.1:9"});
    CHECK(made({"2001:db8::1", "192.0.2.1"}) == texts{"n [2001:db8::1]:9,192.0.2.1:9"});
    CHECK(made({"192.0.2.2", "192.0.2.1"}) == texts{"n 192.0.2.2:9", "n 192.0.2.1:9"});
    CHECK(made({"192.0.2.1", "2001:db8::1", "2001:db8::2"}) ==
          texts{"n 192.0.2.1:9", "n [2001:db8::1]:9", "n [2001:db8::2]:9"});
    CHECK(made({"192.0.2.1", "2001:db8::1"}, true) == texts{"n 192.0.2.1:9", "n [2001:db8::1]:9"});
    CHECK(made({}).empty());
}

TEST_CASE("candidates get labels, another name and a shorter time to live from the caller") {
    host_lookups lookups = lookups_of({"n"});
    auto const time_to_live = [&](peerkit::duration of_name, peerkit::duration most) {
        candidate like;
        like.name = like.name.cut("other");
        like.labels = {{"zone", "a"}};
        like.time_to_live = most;
        std::vector<candidate> found;
        lookups.add_candidates(found, given(lookups, addresses({"192.0.2.1"}, of_name)), 9, like);
        REQUIRE(found.size() == 1);
        CHECK(found[0].name.view() == "other");
        CHECK(found[0].labels.size() == 1);
        return found[0].time_to_live;
    };
    CHECK(time_to_live(30s, 0s) == 30s);
    CHECK(time_to_live(30s, 20s) == 20s);
    CHECK(time_to_live(30s, 40s) == 30s);
    CHECK(time_to_live(0s, 20s) == 0s);
}

TEST_CASE("the generator of a run depends on time, seed and node") {
    discovery::own_identity one{.addresses = {ip("192.0.2.1")}, .port = 9000, .id = {}};
    auto const drawn = [](std::uint64_t seed, discovery::own_identity const& self, peerkit::duration at) {
        return discovery::rng_of_run(seed, self, time_point{at})();
    };
    std::uint64_t const first = drawn(0, one, 1s);
    CHECK(drawn(0, one, 1s) == first);
    std::set<std::uint64_t> all{first, drawn(1, one, 1s), drawn(0, one, 2s), drawn(0, {}, 1s)};
    discovery::own_identity other = one;
    other.addresses = {ip("192.0.2.2")};
    all.insert(drawn(0, other, 1s));
    other = one;
    other.port = 9001;
    all.insert(drawn(0, other, 1s));
    other = one;
    other.id.bytes[3] = std::byte{1};
    all.insert(drawn(0, other, 1s));
    CHECK(all.size() == 7);
}

} // namespace
