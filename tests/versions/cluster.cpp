// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Simulated clusters of two releases: the present one, and the first that may share a cluster with it.
#include <peerkit/sim/world.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node.hpp"

using namespace peerkit;
using namespace std::chrono_literals;
using membership::member_state;
using sim::node_index;

namespace {

versions::place place_of(ip_endpoint const& at) {
    versions::place made;
    copy_bytes(at.address.bytes(), made.address);
    made.port = at.port;
    return made;
}
ip_endpoint endpoint_of(versions::place const& at) { return {ip_address::from_bytes(at.address), at.port}; }

class member {
public:
    explicit member(versions::member const& from) : from_{from} {}
    [[nodiscard]] node_id id() const noexcept { return node_id::from_bytes(from_.who); }
    [[nodiscard]] member_state state() const noexcept { return static_cast<member_state>(from_.state); }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return from_.incarnation; }
    [[nodiscard]] bool is_self() const noexcept { return from_.is_self; }

private:
    versions::member from_;
};

/// Lets a world run a node of any release.
class any_node {
public:
    explicit any_node(std::unique_ptr<versions::node> inside) : inside_{std::move(inside)} {}

    result<void> start(time_point now, gossip::outbox& out) {
        bool const started = inside_->start(count(now));
        carry_over(out);
        if (!started) return fail(gossip::gossip_error::not_running, 0, "start");
        return {};
    }
    void on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, gossip::outbox& out) {
        inside_->datagram(bytes, place_of(from), count(now));
        carry_over(out);
    }
    result<gossip::stream_id> on_stream_accepted(ip_endpoint const& from, time_point now, gossip::outbox& out) {
        std::uint32_t const made = inside_->stream_accepted(place_of(from), count(now));
        carry_over(out);
        if (made == 0) return fail(gossip::gossip_error::too_many_streams, 0, "stream");
        return gossip::stream_id{made};
    }
    void on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out) {
        inside_->stream_opened(static_cast<std::uint32_t>(stream), count(now));
        carry_over(out);
    }
    void on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now, gossip::outbox& out) {
        inside_->stream_frame(static_cast<std::uint32_t>(stream), frame, count(now));
        carry_over(out);
    }
    void on_stream_closed(gossip::stream_id stream, std::optional<error>, time_point now, gossip::outbox& out) {
        inside_->stream_closed(static_cast<std::uint32_t>(stream), count(now));
        carry_over(out);
    }
    void on_candidates(std::span<discovery::candidate const> found, time_point now, gossip::outbox& out) {
        std::vector<versions::place> places;
        for (discovery::candidate const& c : found) places.push_back(place_of(c.addresses[0]));
        inside_->candidates(places, count(now));
        carry_over(out);
    }
    void on_discovery_failed(error const&, time_point now, gossip::outbox& out) { on_candidates({}, now, out); }
    void on_tick(time_point now, gossip::outbox& out) {
        inside_->tick(count(now));
        carry_over(out);
    }
    void leave(time_point now, gossip::outbox& out) {
        inside_->leave(count(now));
        carry_over(out);
    }
    bool broadcast(std::string_view payload, time_point now, gossip::outbox& out) {
        bool const sent = inside_->broadcast("topic", payload, count(now));
        carry_over(out);
        return sent;
    }
    bool put(std::string_view key, std::string_view value, time_point now) {
        return inside_->put(key, value, count(now));
    }

    [[nodiscard]] time_point next_deadline() const noexcept { return time_point{duration{inside_->next_deadline()}}; }
    [[nodiscard]] bool running() const noexcept { return inside_->running(); }
    [[nodiscard]] node_id id() const { return node_id::from_bytes(inside_->own_id()); }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return inside_->incarnation(); }
    template <typename F>
    void for_each_member(F&& f) const {
        for (versions::member const& m : inside_->members()) f(member{m});
    }
    [[nodiscard]] std::optional<member> find(node_id const& id) const {
        for (versions::member const& m : inside_->members()) {
            if (equal(m.who, id.bytes)) return member{m};
        }
        return std::nullopt;
    }
    [[nodiscard]] std::optional<std::string> entry(node_id const& owner, std::string_view key) const {
        versions::id id;
        copy_bytes(owner.bytes, id);
        return inside_->entry(id, key);
    }

private:
    static std::int64_t count(time_point now) { return now.time_since_epoch().count(); }

    void carry_over(gossip::outbox& out) {
        using enum gossip::action_kind;
        for (versions::action const& a : inside_->take_actions()) {
            auto const stream = gossip::stream_id{a.stream};
            auto const bytes = [&] {
                copy_bytes(a.bytes, out.room(a.bytes.size()));
                return a.bytes.size();
            };
            switch (static_cast<gossip::action_kind>(a.kind)) {
            case send_datagram: out.send_datagram(endpoint_of(a.to), bytes()); break;
            case open_stream: out.open_stream(stream, endpoint_of(a.to)); break;
            case send_frame: out.send_frame(stream, bytes()); break;
            case close_stream: out.close_stream(stream); break;
            case run_discovery: out.run_discovery(); break;
            case resolve_address: break; // no node of this world has a name server
            case persist: out.persist(bytes()); break;
            case notify: {
                gossip::event e;
                e.kind = static_cast<gossip::event_kind>(a.what);
                e.why = static_cast<gossip::cause>(a.why);
                e.subject = node_id::from_bytes(a.subject);
                e.incarnation = a.incarnation;
                out.notify(e);
                break;
            }
            case deliver: {
                gossip::delivery d;
                d.kind = static_cast<gossip::delivery_kind>(a.what);
                d.from = node_id::from_bytes(a.subject);
                d.session = a.incarnation;
                d.sequence = a.sequence;
                out.deliver(d, a.bytes);
                break;
            }
            case listen: out.listen(); break;
            }
        }
    }

    std::unique_ptr<versions::node> inside_;
};
static_assert(sim::check_simulated_node<any_node>());

enum class release : std::uint8_t { first, present };

/// A cluster whose nodes run the release that `runs` names, from their next start on.
struct cluster {
    /// @param hidden so many of the last nodes are behind routers; node 0 is their relay
    explicit cluster(std::vector<release> chosen, std::size_t hidden = 0)
        : runs{std::move(chosen)}, world{options(), [this](sim::birth const& b) {
                                             versions::birth const from{b.name,     place_of(b.where), b.identity_seed,
                                                                        b.rng_seed, b.incarnation,     b.relay};
                                             bool const first = runs[b.index] == release::first;
                                             return std::make_unique<any_node>(first ? versions::make_first(from)
                                                                                     : versions::make_present(from));
                                         }} {
        world.on_deliver([this](node_index at, gossip::delivery const&, byte_view payload) {
            delivered.emplace_back(at, as_text(payload));
        });
        if (hidden != 0) world.make_relay(0);
        for (std::size_t i = runs.size() - hidden; i < runs.size(); ++i) {
            auto const ports = i % 2 == 0 ? sim::port_choice::kept : sim::port_choice::random;
            world.put_behind(static_cast<node_index>(i), world.add_router({ports}));
        }
        world.spawn_many(runs.size());
    }
    static sim::world_options options() {
        sim::world_options made;
        made.seed = 11;
        return made;
    }

    /// Every node sees all the others alive, and gets what each of them tells everybody.
    [[nodiscard]] bool works() {
        if (!world.run_until([&] { return world.all_see_all(); }, 60s)) return false;
        delivered.clear();
        ++round;
        std::size_t expected = 0;
        for (node_index i = 0; i < runs.size(); ++i) {
            if (!world.up(i)) continue;
            expected += world.running() - 1;
            world.call(i, [&](any_node& n, time_point now, gossip::outbox& out) {
                CHECK(n.broadcast("from " + std::to_string(i), now, out));
                CHECK(n.put("round", std::to_string(round), now));
            });
        }
        return world.run_until([&] { return delivered.size() == expected && entries_agree(); }, 30s).has_value();
    }
    [[nodiscard]] bool entries_agree() const {
        for (node_index at = 0; at < runs.size(); ++at) {
            for (node_index of = 0; of < runs.size(); ++of) {
                if (!world.up(at) || !world.up(of)) continue;
                if (world.node(at).entry(world.id_of(of), "round") != std::to_string(round)) return false;
            }
        }
        return true;
    }
    /// Stops a node as an operator does, and starts it with another release.
    void replace(node_index i, release with) {
        REQUIRE(world.leave(i));
        REQUIRE(world.run_until([&] { return !world.up(i); }, 30s));
        runs[i] = with;
        REQUIRE(world.restart(i));
    }

    std::vector<release> runs;
    std::vector<std::pair<node_index, std::string>> delivered;
    int round = 0;
    sim::world<any_node> world;
};

using enum release;

} // namespace

TEST_CASE("nodes of two releases join one cluster, and hear each other's broadcasts and entries") {
    for (std::vector<release> const& runs :
         {std::vector{first, present, first, present, first, present}, std::vector{present, first, first},
          std::vector{first, present, present}}) {
        cluster c{runs};
        CHECK(c.works());
        CHECK_MESSAGE(c.world.violation_count() == 0, c.world.report());
    }
}

TEST_CASE("nodes of the first release stay members of a cluster with a relay, in the open and behind routers") {
    cluster c{{present, first, first, present, present, present, first}, 4};
    REQUIRE(c.works());
    c.world.run_for(10min);
    CHECK(c.works());
    CHECK(c.world.statistics().count(gossip::event_kind::member_dead) == 0);
    CHECK_MESSAGE(c.world.violation_count() == 0, c.world.report());
}

TEST_CASE("nodes of each release find out that one of the other has crashed") {
    cluster c{{first, present, first, present, first, present}};
    REQUIRE(c.works());
    for (node_index const i : {node_index{2}, node_index{3}}) {
        c.world.crash(i);
        CHECK(c.world.run_until([&] { return c.world.gone(i); }, 30s));
    }
    CHECK(c.works());
    CHECK_MESSAGE(c.world.violation_count() == 0, c.world.report());
}

TEST_CASE("a cluster is upgraded node by node, and goes back, without losing a member or a message") {
    cluster c{std::vector(5, first)};
    REQUIRE(c.works());
    for (release const with : {present, first}) {
        for (node_index i = 0; i < 5; ++i) {
            CAPTURE(i);
            c.replace(i, with);
            CHECK(c.works());
        }
    }
    CHECK_MESSAGE(c.world.violation_count() == 0, c.world.report());
}

TEST_CASE("a node of the first release receives the batches that were sent before their origin knew of it") {
    cluster c{std::vector(5, present)};
    REQUIRE(c.works());
    std::size_t sent = 0;
    auto const send_for = [&](duration time) {
        for (duration const end = c.world.elapsed() + time; c.world.elapsed() < end; c.world.run_for(250ms)) {
            c.world.call(1, [&](any_node& n, time_point now, gossip::outbox& out) {
                for (int i = 0; i < 20; ++i) REQUIRE(n.broadcast("due " + std::to_string(++sent), now, out));
            });
        }
    };
    node_index old = 4;
    SUBCASE("when it joins") {
        send_for(10s);
        old = 5;
        c.runs.push_back(first);
        c.world.net().set_group(1, 1);
        c.world.spawn();
    }
    SUBCASE("when it is rolled back") {
        send_for(10s);
        c.replace(old, first);
        c.world.net().set_group(1, 1);
    }
    SUBCASE("when it returns from a long partition") {
        c.replace(old, first);
        REQUIRE(c.works());
        c.world.net().set_group(old, 1);
        c.world.run_for(3min);
    }
    c.world.run_for(100ms);
    c.delivered.clear();
    sent = 0;
    send_for(3s);
    c.world.net().heal();
    send_for(1s);
    auto const received = [&] {
        return static_cast<std::size_t>(std::ranges::count(c.delivered, old, [](auto const& d) { return d.first; }));
    };
    CHECK(c.world.run_until([&] { return received() == sent; }, 55s, 100ms));
    c.world.run_for(2min);
    CHECK(received() == sent);
    CHECK_MESSAGE(c.world.violation_count() == 0, c.world.report());
}
