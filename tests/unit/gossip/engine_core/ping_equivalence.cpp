// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Gives the same random traffic to engines with and without the fast path for pings, and compares them.
#include <peerkit/gossip/engine_core.hpp>

#include <peerkit/gossip/detail/output_digest.hpp>

#include <doctest/doctest.h>

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <support/stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// Compresses nothing, but makes the engine call `expand` at the start of the slow path.
struct idle_compression : wire::no_compression {
    static constexpr std::uint8_t algorithm = wire::compression_algorithms::lz4_block;
};
using default_policies = gossip::policies<crypto::fake_identity, crypto::fake_sealing, seeded_rng>;

using policy_set = gossip::detail::policy_set<default_policies::with_compression<idle_compression>>;

/// The fast path lies between the calls of `open` and `expand`. To switch it off, these policies hide the type of a
/// ping from the first call to the second. A ping that never reaches `expand` took the fast path.
struct switchable_policies : policy_set {
    using policy_set::policy_set;

    static constexpr auto ping_type = static_cast<std::byte>(message_type::ping);

    crypto::seal_state open(crypto::pair_key const& pair, std::uint32_t key_id, crypto::nonce_view nonce, byte_view ad,
                            byte_span text) const noexcept override {
        auto const state =
            crypto::open_with(secrets.sealing, key_id, nonce, crypto::detail::bound_data{ad, pair}.bytes(), text);
        ping_unread = state == crypto::seal_state::opened && text.size() > wire::envelope::tail && text[0] == ping_type;
        if (ping_unread && !has_short_way) text[0] = ~ping_type;
        return state;
    }
    result<byte_span> expand(byte_span plain, std::size_t, gossip::counters&) noexcept override {
        if (std::exchange(ping_unread, false)) plain[0] = ping_type;
        return plain;
    }

    world_keys secrets;
    bool has_short_way = true;
    mutable bool ping_unread = false;
};

class switchable_engine : public gossip::engine_core {
public:
    switchable_engine(crypto::fake_identity identity, crypto::fake_sealing sealing, seeded_rng random, options chosen)
        : engine_core{
              std::unique_ptr<policy_set>{new switchable_policies{identity, sealing, random, {}, {}, {}, {}, {}}},
              std::move(chosen)} {}

    [[nodiscard]] switchable_policies& switches() { return static_cast<switchable_policies&>(policy_objects()); }
    void on_datagram(byte_span frame, ip_endpoint const& from, time_point at, gossip::outbox& actions) {
        last_sender = engine_core::on_datagram(frame, from, at, actions);
        if (std::exchange(switches().ping_unread, false)) ++short_pings;
        record(actions);
    }
    void on_tick(time_point at, gossip::outbox& actions) {
        engine_core::on_tick(at, actions);
        record(actions);
    }

    std::size_t short_pings = 0;
    short_id last_sender{};
    gossip::output_digest output; ///< of all actions, with their events and bytes

private:
    void record(gossip::outbox const& actions) {
        output.actions(actions, 0);
        for (std::size_t i = 0; i < actions.size(); ++i) output.sealed({}, {}, actions[i].bytes);
    }
};

/// An engine and its scripted peers. The seed decides what the peers do.
class random_traffic : public basic_stage<switchable_engine> {
public:
    random_traffic(std::uint64_t seed, bool has_short_way) : basic_stage{engine_settings()}, rng_{seed} {
        (*this)->switches().has_short_way = has_short_way;
        REQUIRE(start());
        for (std::uint64_t n = 1; n <= 4; ++n) {
            puppet& peer = *peers_.emplace_back(&add(n));
            if (n % 2 == 0) peer.self.addresses.push_back({second_address(peer).address, 0, address_kind::unspecified});
            announce(peer);
        }
    }

    void step() {
        forget();
        puppet& peer = any_peer();
        switch (below(16)) {
        case 0: return change_cluster(peer);
        case 1: return send_irregular(peer);
        case 2: return prove(peer, any_source(peer));
        case 3: return sleep(1ms * below(700));
        case 4:
        case 5: REQUIRE(advance(1ms * below(2500))); return;
        default: return ping(peer);
        }
    }
    void leave() {
        call([](auto& node, time_point at, gossip::outbox& actions) {
            node.leave(at, actions);
            return true;
        });
    }

    [[nodiscard]] std::string members() const {
        std::string text;
        for (puppet const* peer : peers_) {
            if (auto const known = machine().explain(peer->id(), now())) text += to_text(*known);
            text += machine().nodes_at(peer->where);
        }
        return text;
    }
    [[nodiscard]] auto all_counters() const {
        return std::bit_cast<std::array<std::uint64_t, sizeof(gossip::counters) / 8>>(machine().counters());
    }

    std::map<std::string, std::uint64_t> reached; ///< the number of pings in each situation

private:
    static constexpr std::uint32_t budget = 20;

    static fake_engine::options engine_settings() {
        gossip::tunables t;
        t.packets_per_source = budget;
        auto made = with(t);
        made.subnets = {{address_of(own_seed).address, 16}}; // so that a member's first address is the better one
        return made;
    }
    static ip_endpoint second_address(puppet const& peer) {
        return {ip_address::v4(198, 51, 100, static_cast<std::uint8_t>(peer.seed)), 9000};
    }
    static ip_endpoint unused_address(puppet const& peer) {
        return peer.where == second_address(peer) ? address_of(peer.seed) : second_address(peer);
    }

    std::uint32_t below(std::size_t bound) { return static_cast<std::uint32_t>(rng_() % bound); }
    puppet& any_peer() { return *peers_[below(peers_.size())]; }
    ip_endpoint any_source(puppet const& peer) {
        switch (below(12)) {
        case 0: return any_peer().where;
        case 1: return {peer.where.address, 4000};
        case 2:
        case 3: return unused_address(peer);
        default: return peer.where;
        }
    }
    bytes ping_of(puppet& peer, std::uint64_t incarnation) {
        std::uint64_t const nonce = below(8) == 0 ? 0 : rng_();
        std::uint32_t const epoch = below(200);
        return peer.datagram(machine().id(), [&](auto& packet) { packet.ping(nonce, incarnation, epoch); });
    }

    void ping(puppet& peer) {
        if (auto const state = state_of(peer)) ++reached[std::string{to_string(*state)}];
        if (machine().queued() != 0) ++reached["pending gossip"];
        if (machine().leaving()) ++reached["leaving"];
        ip_endpoint const source = any_source(peer);
        if (source != peer.where) ++reached["other address"];
        earlier_.emplace_back(ping_of(peer, peer.incarnation), source);
        if (below(20) != 0) deliver_raw(earlier_.back().first, source); // the others arrive late or never
    }

    void send_irregular(puppet& peer) {
        switch (below(7)) {
        case 0: deliver_raw(ping_of(peer, peer.incarnation - 1 + below(3)), peer.where); break;
        case 1: deliver_raw(ping_of(peer, limits::incarnation - below(2)), peer.where); break;
        case 2:
            for (std::uint32_t i = 0; i <= budget; ++i) deliver_raw(ping_of(peer, peer.incarnation), peer.where);
            break;
        case 3: deliver_raw(damaged(ping_of(peer, peer.incarnation)), peer.where); break;
        case 4: { // damaged before it is sealed, so that the parsers see it
            bytes plain(limits::packet);
            wire::packet_writer packet{plain};
            packet.ping(7, peer.incarnation);
            plain.resize(packet.size() - 1 + below(3));
            deliver_raw(peer.datagram_of(machine().id(), damaged(plain)), peer.where);
            break;
        }
        default:
            if (earlier_.empty()) break;
            auto const& [frame, source] = earlier_[below(earlier_.size())];
            deliver_raw(frame, source);
        }
    }
    bytes damaged(bytes data) {
        std::size_t const bit = below(data.size() * 8);
        data[bit / 8] ^= std::byte{1} << (bit % 8);
        return data;
    }

    void change_cluster(puppet& peer) {
        switch (below(16)) {
        case 0: return accuse(any_peer(), message_type::suspect, peer, peer.incarnation);
        case 1: return declare_dead(peer);
        case 2: deliver(peer, [&](auto& packet) { packet.announce(peer.record(++peer.incarnation, true)); }); return;
        case 3: (void)(*this)->put("key", as_bytes(std::to_string(rng_())), now()); return;
        case 4: return accuse(peer, message_type::suspect, puppet{own_seed}, machine().incarnation());
        case 5: return share_address(peer);
        case 6:
        case 7: return move(peer);
        case 8: return announce_clone(peer);
        case 9: ++peer.session; [[fallthrough]];
        default: ++peer.incarnation; announce(peer);
        }
    }
    /// The member answers only at its other address from now on, but still pings from the old one.
    void move(puppet& peer) {
        prove(peer);
        peer.where = unused_address(peer);
        REQUIRE(advance(6s));
        deliver_raw(ping_of(peer, peer.incarnation), unused_address(peer));
    }
    void declare_dead(puppet& peer) {
        ip_endpoint const address = std::exchange(peer.where, address_of(999)); // it does not answer the final probe
        accuse(any_peer(), message_type::dead, peer, peer.incarnation);
        REQUIRE(advance(8s));
        peer.where = address;
    }
    /// The engine stops probing when another node has its key. A ping more than 10 s later ends that.
    void announce_clone(puppet& peer) {
        puppet clone{crypto::fake_identity{own_seed}, 2000};
        deliver(peer, [&](auto& packet) { packet.announce(clone.record(machine().incarnation() + 1)); });
        REQUIRE(advance(11s));
        ping(peer);
    }
    /// Another node sends a hello from the address of a member, while the member goes on pinging.
    void share_address(puppet& peer) {
        puppet other{50 + peer.seed};
        other.self.addresses = peer.self.addresses;
        for (int i = 0; i < 4; ++i) {
            REQUIRE(advance(2s));
            deliver_raw(other.call({}), peer.where);
            ping(peer);
        }
        if (!machine().nodes_at(peer.where).empty()) ++reached["shared address"];
    }

    seeded_rng rng_;
    std::vector<puppet*> peers_;
    std::vector<std::pair<bytes, ip_endpoint>> earlier_;
};

void require_same(random_traffic& fast, random_traffic& slow) {
    REQUIRE(fast->last_sender == slow->last_sender);
    REQUIRE(fast->next_deadline() == slow->next_deadline());
    REQUIRE(fast->output.finish(0, {}) == slow->output.finish(0, {}));
    REQUIRE(fast.all_counters() == slow.all_counters());
    REQUIRE(fast.digest() == slow.digest());
    REQUIRE(fast.members() == slow.members());
    REQUIRE(fast->queued() == slow->queued());
    REQUIRE(fast.reached == slow.reached);
    REQUIRE(fast.fault + slow.fault == "");
}

} // namespace

TEST_CASE("an engine behaves the same with and without the fast path for pings") {
    constexpr int steps = 200;
    std::size_t short_pings = 0;
    std::map<std::string, std::uint64_t> reached;
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
        CAPTURE(seed);
        random_traffic fast{seed, true};
        random_traffic slow{seed, false};
        for (int step = 0; step < steps; ++step) {
            CAPTURE(step);
            for (random_traffic* traffic : {&fast, &slow}) {
                if (step == steps - 15) traffic->leave();
                traffic->step();
            }
            require_same(fast, slow);
        }
        CHECK(slow->short_pings == 0);
        short_pings += fast->short_pings;
        for (auto const& [situation, pings] : fast.reached) reached[situation] += pings;
        reached["replayed"] += fast.refused(gossip_error::replayed);
        reached["over budget"] += fast.refused(gossip_error::source_over_budget);
        reached["malformed"] += fast->counters().malformed;
    }
    CHECK(short_pings > 500);
    for (std::string const situation : {"alive", "suspect", "dead", "left", "pending gossip", "leaving",
                                        "other address", "shared address", "replayed", "over budget", "malformed"}) {
        CAPTURE(situation);
        CHECK(reached[situation] >= 5);
    }
}
