// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a node runs its discovery strategy.
#include <peerkit/node/io/discovery_runner.hpp>

#include <peerkit/node/node_logic.hpp>

#include "unit/net/nodes.hpp"

#include <asio/ip/udp.hpp>
#include <doctest/doctest.h>

#include <atomic>
#include <exception>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
using names_list = std::vector<std::string>;

namespace {

/// A strategy that requests one effect that never completes.
struct endless {
    peerkit::discovery::effect what;
    [[nodiscard]] std::string_view name() const noexcept { return "endless"; }
    [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point) { return peerkit::discovery::step::ask(what); }
    [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket, peerkit::discovery::outcome const&,
                                                  peerkit::time_point) {
        return peerkit::discovery::step::found({});
    }
};

/// What `announcer` has seen, kept where it outlives the node.
struct announcer_log {
    int runs = 0;
    std::vector<peerkit::discovery::announcement> read;
    int farewells = 0;
    bool deregistered = false;
    bool silent = false; ///< the farewell never completes
};

/// Names its registry, then reads and watches the node's announcement. Its farewell waits for a timer.
struct announcer {
    announcer_log* log;

    [[nodiscard]] std::string_view name() const noexcept { return "announcer"; }
    [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point) {
        ++log->runs;
        return peerkit::discovery::step::ask(peerkit::discovery::use_registry{"registry.example:8000"}, 1);
    }
    [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket id, peerkit::discovery::outcome got,
                                                  peerkit::time_point) {
        using namespace peerkit::discovery;
        if (id == 1) {
            CHECK(std::get_if<elapsed>(&got) != nullptr);
            return step::ask(read_announcement{std::vector<std::byte>(32)}, 2);
        }
        if (id == 3) {
            log->deregistered = std::get_if<elapsed>(&got) != nullptr;
            return step::found({});
        }
        auto const* const read = std::get_if<announcement>(&got);
        REQUIRE(read != nullptr);
        log->read.push_back(*read);
        auto const record = peerkit::wire::record_view::parse(read->record);
        return step::found({}).watching(watch_announcement{record->incarnation()});
    }
    [[nodiscard]] peerkit::discovery::step farewell(peerkit::time_point now) {
        using namespace peerkit::discovery;
        ++log->farewells;
        return step::ask(wait_until{log->silent ? peerkit::never : now + 20ms}, 3);
    }
};

} // namespace

TEST_CASE("stopping a node cancels whichever effect its discovery is waiting for") {
    scratch_directory const scratch;
    asio::io_context loop;
    peerkit::discovery::run_command command;
    command.argv = {"sleep", "1000"};
    command.timeout = 1h;
    peerkit::discovery::http_get get;
    get.socket_path = scratch.file("s");
    get.host = "h";
    get.target = "/";
    get.timeout = 1h;
    std::atomic<bool> connected{false};
    unix_server const silent{scratch.file("s"), [&](int client) {
                                 connected = true;
                                 char c = 0;
                                 while (::read(client, &c, 1) == 1) {}
                             }};
    peerkit::discovery::resolve_name name;
    name.host = "peerkit.invalid";
    name.timeout = 1h;
    std::vector<peerkit::discovery::effect> const waits{peerkit::discovery::wait_until{peerkit::never}, command, get,
                                                        name};
    std::vector<node> nodes;
    for (auto const& what : waits) {
        node_config config = quick("a");
        config.discovery = endless{what};
        nodes.push_back(make(loop.get_executor(), std::move(config)));
        REQUIRE(nodes.back().start());
    }
    run_ready(loop);
    CHECK(eventually(loop, [&] { return connected.load(); }));
    for (node& n : nodes) n.stop();
    CHECK(runs_out(loop, 10s));
}

TEST_CASE("a strategy can read and watch the node's announcement, and advertise its registry") {
    asio::io_context loop;
    announcer_log log;
    node b = make(loop.get_executor(), quick("b"));
    node_config config = quick("a", {b.local()});
    config.discovery = announcer{&log};
    node a = make(loop.get_executor(), std::move(config));
    REQUIRE(b.start());
    REQUIRE(a.start());
    REQUIRE(eventually(loop, [&] { return !log.read.empty(); }));
    auto const record = peerkit::wire::record_view::parse(log.read.front().record);
    REQUIRE(record.has_value());
    CHECK(record->id() == a.id());
    CHECK(record->label_value("registry") == "registry.example:8000");
    std::vector<std::byte> const challenge(32);
    REQUIRE(log.read.front().proof.has_value());
    CHECK(peerkit::crypto::verify_challenge<peerkit::crypto::ed25519_identity>(a.id(), log.read.front().network,
                                                                               challenge, *log.read.front().proof));

    int const runs = log.runs;
    REQUIRE(a.edit([](peerkit::description& self) { return set_label(self, "zone", "b"); }));
    REQUIRE(eventually(loop, [&] { return log.runs > runs && log.read.size() > static_cast<std::size_t>(runs); }));
    CHECK(peerkit::wire::record_view::parse(log.read.back().record)->label_value("zone") == "b");

    REQUIRE(b.edit([](peerkit::description& self) { return set_label(self, "registry", "[2001:db8::1]:8000"); }));
    REQUIRE(a.contact(b.local()));
    REQUIRE(eventually(loop, [&] {
        if (b.alive_count() != 2) return false;
        (void)a.edit([&](peerkit::description& self) { return set_label(self, "n", std::to_string(log.runs)); });
        return !log.read.back().registries.empty();
    }));
    CHECK(log.read.back().registries == names_list{"[2001:db8::1]:8000"});
}

TEST_CASE("a leaving node deregisters once, within a time limit") {
    asio::io_context loop;
    for (bool const silent : {false, true}) {
        announcer_log log;
        log.silent = silent;
        node_config config = quick("a");
        config.discovery = announcer{&log};
        node a = make(loop.get_executor(), std::move(config));
        REQUIRE(a.start());
        REQUIRE(eventually(loop, [&] { return !log.read.empty(); }));
        int ended = 0;
        auto const began = steady::now();
        spawn_on(loop, a.leave(), [&](std::exception_ptr, auto const&) { ++ended; });
        spawn_on(loop, a.leave(), [&](std::exception_ptr, auto const&) { ++ended; });
        REQUIRE(runs_out(loop));
        CHECK(ended == 2);
        CHECK(log.farewells == 1);
        CHECK(log.deregistered == !silent);
        if (silent) CHECK(steady::now() - began >= 1900ms);
    }
    // Stopping the node aborts a farewell in progress.
    announcer_log log;
    log.silent = true;
    node_config config = quick("a");
    config.discovery = announcer{&log};
    node a = make(loop.get_executor(), std::move(config));
    REQUIRE(a.start());
    REQUIRE(eventually(loop, [&] { return !log.read.empty(); }));
    spawn_on(loop, a.leave());
    loop.poll();
    CHECK(log.farewells == 1);
    a.stop();
    run_ready(loop);
    CHECK(loop.stopped()); // no timer is left
}

TEST_CASE("leaving abandons a discovery run in progress") {
    struct stuck {
        int* farewells;
        bool* resumed;
        [[nodiscard]] std::string_view name() const noexcept { return "stuck"; }
        [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point now) {
            return peerkit::discovery::step::ask(peerkit::discovery::wait_until{now + 100ms}, 1);
        }
        [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket id, peerkit::discovery::outcome const&,
                                                      peerkit::time_point) {
            if (id == 1) *resumed = true;
            return peerkit::discovery::step::found({});
        }
        [[nodiscard]] peerkit::discovery::step farewell(peerkit::time_point now) {
            ++*farewells;
            return peerkit::discovery::step::ask(peerkit::discovery::wait_until{now + 200ms}, 2);
        }
    };
    asio::io_context loop;
    int farewells = 0;
    bool resumed = false;
    node_config config = quick("a");
    config.discovery = stuck{&farewells, &resumed};
    node a = make(loop.get_executor(), std::move(config));
    REQUIRE(a.start());
    loop.poll();
    spawn_on(loop, a.leave());
    CHECK(runs_out(loop));
    CHECK(farewells == 1);
    CHECK_FALSE(resumed);
}

TEST_CASE("an overflow of the candidate table is logged once") {
    /// Finds sockets of this test, which never answer.
    struct crowd {
        std::vector<peerkit::ip_endpoint> where;
        [[nodiscard]] std::string_view name() const noexcept { return "crowd"; }
        [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point) {
            std::vector<peerkit::discovery::candidate> found(where.size());
            for (std::size_t i = 0; i < where.size(); ++i) {
                found[i].addresses = {where[i]};
                found[i].source = peerkit::discovery::provenance::static_list;
            }
            return peerkit::discovery::step::found(std::move(found));
        }
        [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket, peerkit::discovery::outcome const&,
                                                      peerkit::time_point) {
            return peerkit::discovery::step::found({});
        }
    };
    asio::io_context loop;
    std::vector<asio::ip::udp::socket> silent;
    crowd five;
    for (int i = 0; i < 5; ++i) {
        silent.emplace_back(loop, asio::ip::udp::endpoint{asio::ip::address_v4::loopback(), 0});
        five.where.push_back({peerkit::ip_address::v4(127, 0, 0, 1), silent.back().local_endpoint().port()});
    }
    node_config config = quick("a");
    config.discovery = five;
    config.schedule.max_candidates = 3;
    config.schedule.max_strangers = 1;
    node a = make(loop.get_executor(), std::move(config));
    std::vector<std::string> warnings;
    a.on_notice([&](peerkit::discovery::notice const& n) {
        if (n.what == peerkit::discovery::discovery_error::left_out) warnings.push_back(to_string(n));
    });
    REQUIRE(a.start());
    CHECK(eventually(loop, [&] { return a.sockets().discovery_runs > 2; }));
    REQUIRE(warnings.size() == 1);
    CHECK(
        warnings[0] ==
        "discovery found 5 machines and dropped 2; the limit is 3 (max_candidates), so narrow the search or raise it");
    a.stop();
    CHECK(runs_out(loop, 10s));
}
