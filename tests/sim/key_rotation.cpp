// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a cluster rotates its network key while packets are lost and members restart.
#include "support.hpp"

#include <peerkit/node/key_rotation.hpp>
#include <peerkit/wire/detail/key_message.hpp>
#include <support/sim/hosts.hpp>

#include <doctest/doctest.h>

#include <array>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

using namespace scenario;
using namespace peerkit;
using node::key_rotation;
using step = key_rotation::step;

namespace {

/// A node's two network keys. It encrypts with the first and accepts both.
using keys = std::pair<std::uint64_t, std::uint64_t>;
constexpr std::uint64_t old_key = 1, new_key = 2;

wire::key_ids ids_of(keys const& k) {
    return {crypto::fake_sealing::id_of(k.first), crypto::fake_sealing::id_of(k.second)};
}

/// Simulates what a real node does for key rotation: it serves key requests, and restarts with its stored keys.
class key_world {
public:
    explicit key_world(std::size_t count, std::uint64_t seed, duration timeout = 5min)
        : timeout_{timeout}, world{options(seed), [this](sim::birth const& b) { return make(b); }} {
        world.on_deliver([this](node_index at, gossip::delivery const& d, byte_view payload) {
            if (d.topic.view() != wire::keys_topic) return;
            std::vector<std::byte> bytes{payload.begin(), payload.end()};
            world.after({}, [this, at, d, bytes = std::move(bytes)] {
                if (at == operator_)
                    on_response(d, bytes);
                else if (d.kind == gossip::delivery_kind::request)
                    serve(at, d, bytes);
            });
        });
        world.spawn_many(count);
        joined = world.run_until([this] { return world.all_see_all(); }, 5min).has_value();
    }

    /// Starts a rotation from `old_key` to `new_key`, coordinated by node `at`.
    void begin(node_index at) {
        operator_ = at;
        rotation =
            std::make_unique<key_rotation>(key_rotation::options{world.id_of(at), ids_of({old_key, old_key}).seals,
                                                                 ids_of({new_key, new_key}).seals, timeout_},
                                           now());
    }
    /// Runs until the rotation ends, or for at most `limit`.
    void run_rotation(duration limit) {
        for (duration elapsed{}; elapsed < limit && !rotation->ended(); elapsed += 100ms) {
            poll();
            world.run_for(100ms);
        }
    }
    bool all_have_only(std::uint64_t key) const {
        for (node_index i = 0; i < world.size(); ++i) {
            if (world.up(i) && keys_of(i) != keys{key, key}) return false;
        }
        return true;
    }
    [[nodiscard]] keys keys_of(node_index i) const {
        auto const found = held.find(i);
        return found == held.end() ? keys{old_key, old_key} : found->second;
    }
    [[nodiscard]] std::size_t count(key_rotation::outcome wanted) const {
        std::size_t sum = 0;
        rotation->for_each([&](node_id const&, key_rotation::outcome outcome) { sum += outcome == wanted ? 1U : 0U; });
        return sum;
    }

private:
    duration timeout_;
    default_nodes nodes_;
    std::map<node_index, keys> held; ///< stands for both the node's memory and its key file
    node_index operator_ = sim::nobody;

public:
    default_world world;
    std::unique_ptr<key_rotation> rotation;
    bool joined = false;

private:
    static sim::world_options options(std::uint64_t seed) {
        sim::world_options o = sim::options_for(default_nodes{}, seed);
        o.invariants = sim::invariants_with_user_data(gossip::lan());
        o.invariants.converged_after = 10min;
        o.invariants.datagram_bytes += 200 * limits::datagram;
        return o;
    }
    [[nodiscard]] time_point now() const { return time_point{} + world.elapsed(); }
    std::unique_ptr<sim::default_node> make(sim::birth const& b) {
        keys const k = keys_of(b.index);
        return std::make_unique<sim::default_node>(crypto::fake_identity{b.identity_seed},
                                                   crypto::fake_sealing{k.first, k.second}, seeded_rng{b.rng_seed},
                                                   nodes_.options_for(b));
    }
    wire::key_answer answer(node_index at, byte_view request) {
        wire::key_answer response{wire::key_status::done, true, ids_of(keys_of(at)), {}};
        auto const parsed = wire::key_request::parse(request);
        REQUIRE(parsed);
        if (parsed->keys.empty()) return response;
        keys const sent{load_big<std::uint64_t>(parsed->keys.data()), load_big<std::uint64_t>(parsed->keys.data() + 8)};
        response.status = wire::judge(response.held, *parsed, ids_of(sent));
        if (response.status != wire::key_status::done) return response;
        held[at] = sent;
        world.call(at, [&](sim::default_node& n, time_point, gossip::outbox&) {
            n.keys() = crypto::fake_sealing{sent.first, sent.second};
        });
        response.held = ids_of(sent);
        return response;
    }
    void serve(node_index at, gossip::delivery const& d, byte_view request) {
        if (!world.up(at)) return;
        auto const bytes = answer(at, request).encode();
        world.call(at, [&](sim::default_node& n, time_point t, gossip::outbox& out) {
            (void)n.respond(d.request, bytes, t, out);
        });
    }
    void on_response(gossip::delivery const& d, byte_view payload) {
        rotation->on_answer(d.from, d.why ? fail(*d.why) : wire::key_answer::parse(payload), now());
    }
    /// Drives the rotation on the coordinating node. Called ten times per second.
    void poll() {
        std::vector<key_rotation::request> requests;
        world.call(operator_, [&](sim::default_node& n, time_point t, gossip::outbox& out) {
            std::vector<key_rotation::member> members;
            n.for_each_member([&](gossip::member_view const& m) {
                byte_view const run = m.record().run_key();
                members.push_back({m.id(), run.empty() ? 0 : load_big<std::uint64_t>(run.data()),
                                   m.state() <= member_state::suspect, m.state() == member_state::left});
            });
            rotation->see(members, now());
            rotation->next(now(), requests);
            for (key_rotation::request const& r : requests) {
                if (r.to == n.id()) continue;
                auto const bytes = encoded(r);
                auto const sent = n.request(r.to, wire::keys_topic, bytes, 5s, t, out);
                if (!sent) rotation->on_answer(r.to, fail(sent.error()), now());
            }
        });
        for (key_rotation::request const& r : requests) {
            if (r.to == world.id_of(operator_)) rotation->on_answer(r.to, answer(operator_, encoded(r)), now());
        }
    }
    static std::vector<std::byte> encoded(key_rotation::request const& r) {
        std::array<std::byte, 16> sealed{};
        if (r.wanted) {
            auto const key = [](std::uint32_t id) {
                return id == ids_of({old_key, old_key}).seals ? old_key : new_key;
            };
            store_big(sealed.data(), key(r.wanted->seals));
            store_big(sealed.data() + 8, key(r.wanted->opens));
        }
        std::array<std::byte, wire::key_request::most> buffer{};
        byte_writer to{buffer};
        wire::key_request{r.wanted ? byte_view{sealed} : byte_view{}, r.held}.write(to);
        return {to.written().begin(), to.written().end()};
    }
};

} // namespace

TEST_CASE("100 members rotate their key under 20% packet loss, and none is declared dead") {
    key_world k{100, 3};
    REQUIRE(k.joined);
    k.world.net().set_default({.loss = percent(20)});
    auto const before = deaths(k.world);
    k.begin(7);
    k.run_rotation(3min);
    CHECK(k.rotation->at() == step::done);
    CHECK(k.count(key_rotation::outcome::followed) == 100);
    CHECK(k.all_have_only(new_key));
    k.world.run_for(1min);
    CHECK(k.world.all_see_all());
    CHECK(deaths(k.world) == before);
    PEERKIT_CHECK_WORLD(k.world);
}

TEST_CASE("a rolling restart during a key rotation leaves no member behind, despite packet loss") {
    key_world k{100, 4};
    REQUIRE(k.joined);
    k.world.net().set_default({.loss = percent(20)});
    for (node_index i = 0; i < 100; ++i) {
        if (i == 7) continue; // the coordinator
        k.world.after(500ms * i, [&k, i] { k.world.crash(i); });
        k.world.after(500ms * i + 3s, [&k, i] { k.world.restart(i); });
    }
    k.begin(7);
    k.run_rotation(10min);
    CHECK(k.rotation->at() == step::done);
    CHECK(k.count(key_rotation::outcome::followed) == 100);
    CHECK(k.world.run_until([&] { return k.world.running() == 100 && k.world.all_see_all(); }, 5min));
    CHECK(k.all_have_only(new_key));
    PEERKIT_CHECK_WORLD(k.world);
}

TEST_CASE("members that were down when the rotation began get the new key when they return") {
    key_world k{40, 5};
    REQUIRE(k.joined);
    for (node_index const i : {3U, 9U, 21U}) k.world.crash(i);
    k.world.run_for(1min);
    k.begin(7);
    k.run_rotation(1min);
    CHECK(k.rotation->at() == step::opening);
    std::size_t awaited = 0;
    k.rotation->for_each_awaited([&](node_id const&, key_rotation::outcome outcome) {
        awaited += outcome == key_rotation::outcome::away ? 1U : 0U;
    });
    CHECK(awaited == 3);
    for (node_index const i : {3U, 9U, 21U}) k.world.restart(i);
    k.run_rotation(2min);
    CHECK(k.rotation->at() == step::done);
    CHECK(k.count(key_rotation::outcome::followed) == 40);
    CHECK(k.all_have_only(new_key));
    PEERKIT_CHECK_WORLD(k.world);
}

TEST_CASE("a new member that starts a rotation learns from the others which members are down") {
    key_world k{20, 6, 30s};
    REQUIRE(k.joined);
    k.world.crash(3);
    k.world.run_for(1min);
    node_index const newcomer = k.world.spawn();
    REQUIRE(k.world.run_until([&] { return k.world.all_see_all(); }, 1min));
    k.begin(newcomer);
    k.run_rotation(5min);
    CHECK(k.rotation->at() == step::done);
    CHECK(k.count(key_rotation::outcome::followed) == 20);
    CHECK(k.count(key_rotation::outcome::away) == 1);
    CHECK(k.all_have_only(new_key));
    PEERKIT_CHECK_WORLD(k.world);
}

TEST_CASE("a rotation interrupted at any step can be finished from another node") {
    for (step const last : {step::opening, step::sealing, step::removing}) {
        CAPTURE(static_cast<int>(last));
        key_world k{20, 7};
        REQUIRE(k.joined);
        k.world.net().set_default({.loss = percent(20)});
        k.begin(7);
        while (k.rotation->at() < last) k.run_rotation(100ms);
        k.run_rotation(100ms); // some members have now completed this step
        k.begin(11);
        k.run_rotation(3min);
        CHECK(k.rotation->at() == step::done);
        CHECK(k.count(key_rotation::outcome::followed) == 20);
        CHECK(k.all_have_only(new_key));
        PEERKIT_CHECK_WORLD(k.world);
    }
}
