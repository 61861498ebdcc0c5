// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a running registry on one thread: what waits for the disk, a disk that fails, polls, a replica and its root.
#include <peerkit/net/registry_server.hpp>

#include "support.hpp"
#include "support/registrants.hpp"
#include "support/registry_disk.hpp"
#include "unit/net/suspension.hpp"

#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/registry/detail/answer_reader.hpp>
#include <peerkit/registry_server/detail/admission.hpp>

#include <asio/ip/tcp.hpp>
#include <asio/read_until.hpp>
#include <asio/write.hpp>
#include <doctest/doctest.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

using namespace net_test;
using namespace peerkit;

namespace {

/// An HTTP client for these tests: one connection for each request, on the loop.
struct plain_client {
    asio::io_context* loop;

    [[nodiscard]] asio::awaitable<result<discovery::http_reply>> request(std::shared_ptr<net::stop_state> stop,
                                                                         discovery::http_request what) {
        return ask(*loop, std::move(stop), std::move(what));
    }
    static asio::awaitable<result<discovery::http_reply>> ask(asio::io_context& on,
                                                              std::shared_ptr<net::stop_state> stop,
                                                              discovery::http_request what) {
        auto const there = endpoint::parse(what.url.substr(7), 80);
        asio::ip::tcp::socket socket{on};
        net::watchdog const guard{on.get_executor(), stop, what.timeout, [&socket] { socket.close(); }};
        asio::error_code ec;
        co_await socket.async_connect(net::to_asio<asio::ip::tcp>({there->address(), there->port()}),
                                      asio::redirect_error(asio::use_awaitable, ec));
        std::string text =
            (what.method == discovery::http_method::get ? "GET " : "POST ") + what.target +
            " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " + std::to_string(what.body.size()) +
            "\r\n";
        for (auto const& header : what.headers) text += header.name + ": " + header.value + "\r\n";
        text += "\r\n" + what.body;
        if (!ec) co_await asio::async_write(socket, asio::buffer(text), asio::redirect_error(asio::use_awaitable, ec));
        net::http_parser parser = net::http_parser::of_answer(1 << 20);
        std::array<char, 4096> block;
        while (!ec && !parser.complete()) {
            auto const got =
                co_await socket.async_read_some(asio::buffer(block), asio::redirect_error(asio::use_awaitable, ec));
            if (!ec) (void)parser.feed({block.data(), got});
        }
        if (!parser.complete()) co_return fail(discovery::discovery_error::unavailable);
        net::http_message got = parser.take();
        co_return discovery::http_reply{got.status, std::move(got.body), {}};
    }
};

/// The same, but from `silent` on, what is posted goes to somebody who never answers.
struct losing_client {
    asio::io_context* loop;
    bool const* silent;
    std::string nobody;

    [[nodiscard]] asio::awaitable<result<discovery::http_reply>> request(std::shared_ptr<net::stop_state> stop,
                                                                         discovery::http_request what) {
        if (*silent && what.method == discovery::http_method::post) what.url = nobody;
        return plain_client::ask(*loop, std::move(stop), std::move(what));
    }
};

/// A disk whose writes wait until they are let go.
struct slow_disk {
    std::mutex lock;
    std::condition_variable changed;
    bool blocked = false;
    bool full = false;
    std::size_t applied = 0;

    net::registry_storage storage() {
        return {[this](std::span<registry::durable_change const>) -> result<void> {
                    std::unique_lock held{lock};
                    changed.wait(held, [this] { return !blocked; });
                    if (full) return fail(net::net_error::socket_failed, 28, "disk");
                    ++applied;
                    return {};
                },
                {}};
    }
    void set(bool& what, bool to) {
        {
            std::scoped_lock const held{lock};
            what = to;
        }
        changed.notify_all();
    }
};

net::registry_config config_of(registry::registry_role role = registry::registry_role::root) {
    net::registry_config made;
    made.options.role = role;
    made.options.network = crypto::network_id_of("test");
    made.options.token = "0123456789abcdef";
    made.http.address = *ip_address::parse("127.0.0.1");
    made.http.port = 0;
    return made;
}

struct field {
    asio::io_context loop;
    std::deque<std::string> notices;

    net::registry_server start(net::registry_config config) {
        config.on_notice = [this](discovery::notice const& told) { notices.push_back(told.text); };
        auto made = net::registry_server::start(loop.get_executor(), std::move(config));
        REQUIRE_MESSAGE(made.has_value(), made.error().message());
        return std::move(*made);
    }

    /// A request that is under way; `got` once it is answered.
    struct asked {
        std::optional<discovery::http_reply> got;
        bool ended = false;
    };
    std::shared_ptr<asked> ask(net::registry_server const& of, std::string target, std::string body = {},
                               std::vector<discovery::http_header> headers = {}) {
        auto const state = std::make_shared<asked>();
        discovery::http_request what;
        what.method = body.empty() ? discovery::http_method::get : discovery::http_method::post;
        what.url = "http://" + of.local().to_string();
        what.target = std::move(target);
        what.body = std::move(body);
        what.headers = std::move(headers);
        what.timeout = 20s;
        spawn_on(loop, plain_client::ask(loop, std::make_shared<net::stop_state>(), std::move(what)),
                 [state](std::exception_ptr, result<discovery::http_reply> reply) {
                     state->ended = true;
                     if (reply) state->got = std::move(*reply);
                 });
        return state;
    }
    /// Like `ask`, but returns only when the server has the request and all that follows from it has run.
    std::shared_ptr<asked> deliver(net::registry_server const& of, std::string target,
                                   std::vector<discovery::http_header> headers = {}) {
        auto const before = of.http_counters().requests;
        auto state = ask(of, std::move(target), {}, std::move(headers));
        REQUIRE(eventually(loop, [&] { return of.http_counters().requests > before; }));
        run_ready(loop);
        return state;
    }
    discovery::http_reply answer(net::registry_server const& of, std::string target, std::string body = {}) {
        auto const one = ask(of, std::move(target), std::move(body));
        REQUIRE(eventually(loop, [&] { return one->ended; }));
        REQUIRE(one->got.has_value());
        return *one->got;
    }
    /// The body that registers a node, with its proof.
    std::string registration(net::registry_server const& of, std::string const& name) {
        auto const identity = crypto::ed25519_identity::generate();
        description self{.name = name, .addresses = {{*ip_address::parse("127.0.0.1"), 0, address_kind::local}}};
        REQUIRE(normalize(self));
        std::vector<std::byte> room(limits::record);
        auto const network = crypto::network_id_of("test");
        auto const record = crypto::sign_record(*identity, network, self, 1, false, room);
        registry::registration node{.domain = "a.test", .registry = of.local().to_string()};
        node.record.assign(record->bytes().begin(), record->bytes().end());
        auto const refused = answer(of, "/api/register", to_json(node));
        REQUIRE(refused.status == 401);
        registry::answer_reader reader;
        registry::answer said;
        REQUIRE(reader.read(refused.body, said));
        REQUIRE(tests::answer_challenge(node, said.challenge.value(), *identity, network));
        return to_json(node);
    }
};

bool has(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

} // namespace

TEST_CASE("an answer waits until what it says is stored, reads as well, while there is memory for it") {
    field f;
    slow_disk disk;
    auto config = config_of();
    config.storage = disk.storage();
    config.held_bytes = 4'000; // a few lists
    auto server = f.start(std::move(config));
    std::string const body = f.registration(server, "n1");
    disk.set(disk.blocked, true);
    auto const write = f.ask(server, "/api/register", body);
    CHECK(eventually(f.loop, [&] { return server.logic().table().size() == 1; }));
    auto const read = f.deliver(server, "/api/nodes");
    CHECK_FALSE(write->ended);
    CHECK_FALSE(read->ended);
    std::vector<std::shared_ptr<field::asked>> much;
    for (int i = 0; i < 20; ++i) much.push_back(f.deliver(server, "/api/nodes"));
    CHECK(eventually(f.loop, [&] { return much.back()->ended; }));
    std::size_t refused = 0;
    for (auto const& one : much) refused += one->ended && one->got && has(one->got->body, "busy") ? 1U : 0U;
    CHECK(refused > 0);
    CHECK(refused < 20);
    disk.set(disk.blocked, false);
    CHECK(eventually(f.loop, [&] { return write->ended && read->ended; }));
    CHECK(f.answer(server, "/api/nodes").status == 200);
    CHECK(write->got.value().status == 200);
    CHECK(has(read->got.value().body, "\"n1\""));
}

TEST_CASE("while nothing can be stored, writes are refused, lists are read, and replicas wait") {
    field f;
    slow_disk disk;
    auto config = config_of();
    config.storage = disk.storage();
    auto server = f.start(std::move(config));
    std::string const first = f.registration(server, "n1");
    CHECK(f.answer(server, "/api/register", first).status == 200);
    std::string const second = f.registration(server, "n2");
    disk.set(disk.full, true);
    auto const refused = f.answer(server, "/api/register", second);
    CHECK(refused.status == 503);
    CHECK(has(refused.body, "not_durable"));
    CHECK(f.answer(server, "/api/register", second).status == 503);
    CHECK(f.answer(server, "/api/nodes").status == 200);
    CHECK(f.answer(server, "/api/changes?since=0").status == 503);
    disk.set(disk.full, false);
    CHECK(eventually(f.loop, [&] { return f.notices.size() == 2; }));
    CHECK(f.answer(server, "/api/register", f.registration(server, "n3")).status == 200);
    CHECK(f.answer(server, "/api/snapshot").status == 200);
    REQUIRE(f.notices.size() == 2);
    CHECK(has(f.notices[0], "storage has failed"));
    CHECK(has(f.notices[1], "has recovered"));
}

TEST_CASE("while nothing can be stored, heartbeats are taken, and who cannot be heard is not called offline") {
    field f;
    slow_disk disk;
    auto config = config_of();
    config.storage = disk.storage();
    config.options.heartbeat_interval = config.options.beat_interval = 500ms;
    config.options.missed_heartbeats = 2;
    config.options.heartbeat_grace = 0s;
    config.options.preservation_min = 100; // no self-preservation
    auto server = f.start(std::move(config));
    std::string const first = f.registration(server, "n1"), second = f.registration(server, "n2"),
                      third = f.registration(server, "n3");
    auto const registered = f.answer(server, "/api/register", first);
    REQUIRE(registered.status == 200);
    registry::answer_reader reader;
    registry::answer said;
    REQUIRE(reader.read(registered.body, said));
    std::string const beat = to_json(registry::heartbeat{said.id, said.lease});
    REQUIRE(f.answer(server, "/api/register", second).status == 200);
    disk.set(disk.full, true);
    CHECK(f.answer(server, "/api/register", third).status == 503);
    for (int i = 0; i < 15; ++i) {
        CHECK(f.answer(server, "/api/heartbeat", beat).status == 200);
        f.loop.run_for(100ms);
    }
    CHECK(server.logic().online() == 3); // the third was not told that it is
}

TEST_CASE("the first copy is made soon after there is a node, the next after a whole interval") {
    field f;
    slow_disk disk;
    std::atomic<int> copies = 0;
    auto config = config_of();
    config.storage = disk.storage();
    config.storage.write_snapshot = [&copies]() -> result<std::string> { return std::to_string(++copies); };
    config.snapshot_interval = 1h;
    config.first_snapshot = 100ms;
    auto server = f.start(std::move(config));
    f.loop.run_for(300ms);
    CHECK(copies == 0);
    CHECK(f.answer(server, "/api/register", f.registration(server, "n1")).status == 200);
    CHECK(eventually(f.loop, [&] { return copies == 1; }));
    f.loop.run_for(300ms);
    CHECK(copies == 1);
}

TEST_CASE("requests that wait are answered by the change, and bounded in number") {
    field f;
    auto config = config_of();
    config.polls = 2;
    auto server = f.start(std::move(config));
    std::string const body = f.registration(server, "n1");
    auto const one = f.deliver(server, "/api/nodes?wait=50&version=0");
    auto const two = f.deliver(server, "/api/nodes?wait=50&version=0");
    CHECK_FALSE(one->ended);
    auto const refused = f.answer(server, "/api/nodes?wait=50&version=0");
    CHECK(refused.status == 503);
    CHECK(has(refused.body, "busy"));
    CHECK(f.answer(server, "/api/register", body).status == 200);
    CHECK(eventually(f.loop, [&] { return one->ended && two->ended; }));
    CHECK(has(one->got.value().body, "\"n1\""));
    auto const late = f.answer(server, "/api/nodes?wait=1&version=1");
    CHECK(late.status == 200);
}

TEST_CASE("replicas wait beside all others, of whom one source has no more than a quarter of the room") {
    field f;
    auto config = config_of();
    config.polls = 8;
    config.options.limit_loopback = true;
    auto server = f.start(std::move(config));
    auto const state = server.logic().state();
    std::array<std::byte, 8> epoch{};
    store_big(epoch.data(), state.epoch);
    std::string const target =
        "/api/changes?since=" + std::to_string(state.version) + "&epoch=" + to_hex(epoch) + "&wait=50";
    std::vector<std::shared_ptr<field::asked>> waiting{f.deliver(server, target), f.deliver(server, target)};
    auto const refused = f.answer(server, target);
    CHECK(refused.status == 503);
    CHECK(has(refused.body, "busy"));
    for (int i = 0; i < 10; ++i) {
        waiting.push_back(
            f.deliver(server, target, {{"peerkit-replica", "east"}, {"authorization", "Bearer 0123456789abcdef"}}));
    }
    for (auto const& one : waiting) CHECK_FALSE(one->ended);
    CHECK(f.answer(server, "/api/register", f.registration(server, "n1")).status == 200);
    CHECK(eventually(f.loop, [&] {
        bool all = true;
        for (auto const& one : waiting) all = all && one->ended && one->got->status == 200;
        return all;
    }));
}

TEST_CASE("a replica follows its root, hands on writes, keeps them while the root is away, and says so") {
    field f;
    auto first = config_of();
    first.http.port = free_port(); // the system gives it to no other test while the root is away
    std::optional<net::registry_server> root{f.start(std::move(first))};
    auto wanted = config_of(registry::registry_role::secondary);
    wanted.options.retry_first = wanted.options.retry_most = 100ms;
    wanted.options.answer_wait = 5s;
    wanted.root = "http://" + root->local().to_string();
    wanted.client = plain_client{&f.loop};
    std::uint16_t const port = root->port();
    auto replica = f.start(std::move(wanted));
    CHECK(eventually(f.loop, [&] { return has(f.answer(replica, "/health").body, "\"status\":\"ok\""); }));
    CHECK(f.answer(replica, "/api/register", f.registration(replica, "n1")).status == 200);
    CHECK(root->logic().table().size() == 1);
    CHECK(f.answer(*root, "/api/register", f.registration(*root, "n2")).status == 200);
    CHECK(eventually(f.loop, [&] { return replica.logic().table().size() == 2; }));

    root.reset();
    auto const queued = f.answer(replica, "/api/register", f.registration(replica, "n3"));
    CHECK(queued.status == 202);
    CHECK(eventually(f.loop, [&] { return has(f.answer(replica, "/health").body, "\"stale\":true"); }));
    CHECK(has(f.answer(replica, "/api/nodes").body, "\"n3\""));

    auto again = config_of();
    again.http.port = port;
    again.http.ports = 1;
    root.emplace(f.start(std::move(again))); // it remembers nothing
    CHECK(eventually(f.loop, [&] { return root->logic().table().size() == 1; }));
    CHECK(eventually(f.loop, [&] { return replica.logic().state().epoch == root->logic().state().epoch; }));
    CHECK(eventually(f.loop, [&] { return replica.logic().table().size() == 1; }));
    CHECK(has(f.answer(replica, "/api/nodes").body, "\"n3\""));
    bool told = false;
    for (auto const& text : f.notices) told = told || has(text, "the root is reachable again");
    CHECK(told);
}

#if defined(PEERKIT_TEST_SUSPENSION)
TEST_CASE("a replica that was suspended while its root was away says how old its copy is") {
    check_when_suspended([](auto const& suspend) {
        field f;
        std::optional<net::registry_server> root{f.start(config_of())};
        auto wanted = config_of(registry::registry_role::secondary);
        wanted.root = "http://" + root->local().to_string();
        wanted.client = plain_client{&f.loop};
        root.reset();
        auto const replica = f.start(std::move(wanted));
        suspend();
        return has(f.answer(replica, "/health").body, "\"behind_s\":36");
    });
}
#endif

TEST_CASE("a replica whose storage fails does not say that a write is queued, though its root is silent") {
    field f;
    slow_disk disk;
    bool silent = false;
    asio::ip::tcp::acceptor const nobody{f.loop, {asio::ip::make_address("127.0.0.1"), 0}};
    auto root = f.start(config_of());
    auto wanted = config_of(registry::registry_role::secondary);
    wanted.options.answer_wait = 300ms;
    wanted.root = "http://" + root.local().to_string();
    wanted.client =
        losing_client{&f.loop, &silent, "http://127.0.0.1:" + std::to_string(nobody.local_endpoint().port())};
    wanted.storage = disk.storage();
    auto replica = f.start(std::move(wanted));
    CHECK(eventually(f.loop, [&] { return has(f.answer(replica, "/health").body, "\"status\":\"ok\""); }));
    std::string const body = f.registration(replica, "n1");
    silent = true;
    disk.set(disk.full, true);
    auto const refused = f.answer(replica, "/api/register", body);
    CHECK(refused.status == 503);
    CHECK(has(refused.body, "not_durable"));
}

TEST_CASE("an operator is told once that nodes call his registry by a name it does not know") {
    field f;
    auto server = f.start(config_of());
    registry::registration asked{.registry = "registry.test:8000"};
    asked.record = tests::registrant{1}.record();
    for (int i = 0; i < 2; ++i) CHECK(has(f.answer(server, "/api/register", to_json(asked)).body, "wrong_registry"));
    REQUIRE(f.notices.size() == 1);
    CHECK(has(f.notices[0], "--public-name"));
}

TEST_CASE("a taken port leads to the next one, and the operator is told") {
    field f;
    auto one = f.start(config_of());
    auto config = config_of();
    config.http.port = one.port();
    auto two = f.start(std::move(config));
    CHECK(two.port() > one.port());
    REQUIRE(f.notices.size() == 1);
    CHECK(has(f.notices[0], std::to_string(one.port()) + " is taken"));
}

TEST_CASE("an operator's handler may stop the registry, and what it throws does") {
    field f;
    std::optional<net::registry_server> server;
    bool throws = false;
    SUBCASE("stopped") {}
    SUBCASE("thrown") { throws = true; }
    auto config = config_of();
    config.on_notice = [&](discovery::notice const&) {
        if (throws) throw std::runtime_error{"a careless host"};
        server.reset();
    };
    auto made = net::registry_server::start(f.loop.get_executor(), std::move(config));
    REQUIRE(made);
    server.emplace(std::move(*made));
    registry::registration asked{.registry = "registry.test:8000"};
    asked.record = tests::registrant{1}.record();
    auto const one = f.ask(*server, "/api/register", to_json(asked)); // by another name: the operator is told
    bool thrown = false;
    try {
        bool const stopped = eventually(f.loop, [&] { return !server; }, throws ? 10s : patience);
        CHECK(stopped);
    } catch (std::runtime_error const&) {
        thrown = true;
    }
    CHECK(thrown == throws);
    CHECK(runs_out(f.loop)); // nothing is left of it
    CHECK_FALSE(one->got);
}

TEST_CASE("a registry that had to move stays where it went, until it is told otherwise") {
    field f;
    tests::registry_disk disk;
    std::mutex lock;
    std::uint16_t told = 0;
    auto const begin = [&](bool stays) {
        auto config = config_of();
        config.http.port = told;
        config.stays = stays;
        config.saved.port = disk.port;
        config.storage.apply = [&](std::span<registry::durable_change const> changes) -> result<void> {
            std::scoped_lock const held{lock};
            for (auto const& one : changes) disk.store(one);
            return {};
        };
        return f.start(std::move(config));
    };
    std::uint16_t moved = 0;
    {
        auto const other = f.start(config_of());
        told = other.port();
        moved = begin(true).port();
        CHECK(moved != told);
    }
    CHECK(disk.port == moved);
    CHECK(begin(true).port() == moved); // though the first is free again
    CHECK(disk.port == moved);
    CHECK(begin(false).port() == told);
    CHECK(disk.port == 0);
    CHECK(begin(true).port() == told);
}

TEST_CASE("options that do not fit begin no registry") {
    asio::io_context loop;
    auto config = config_of();
    config.options.heartbeat_interval = duration::zero();
    auto const none = net::registry_server::start(loop.get_executor(), std::move(config));
    REQUIRE_FALSE(none.has_value());
    CHECK(none.error() == registry::registry_error::bad_option);
}

TEST_CASE("a registry ends at once with everything it has under way") {
    field f;
    slow_disk disk;
    auto config = config_of();
    config.storage = disk.storage();
    std::optional<net::registry_server> server{f.start(std::move(config))};
    auto const poll = f.deliver(*server, "/api/nodes?wait=50&version=0");
    server.reset();
    CHECK(eventually(f.loop, [&] { return poll->ended; }));
    CHECK(disk.applied == 1); // the epoch
    CHECK(runs_out(f.loop));
}
