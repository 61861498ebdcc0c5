// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep finds seeded bugs: real engines with a bug in one policy, and a bug made small.
#include "sweep.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "support.hpp"

using namespace sweep;

namespace {

enum class bug {
    none,
    // in a policy of a real engine
    opens_anything,  // accepts a packet with a known key id without checking its tag
    refuses_some,    // refuses the announcements of one member in four
    repairs_nothing, // takes part in exchanges and offers nothing
    never_accuses,   // ignores failed probes
    never_buries,    // never declares a suspected member dead
    accuses_at_once, // accuses after one ping, without waiting for the answer
    // around a real engine
    boasts,           // reports a wrong incarnation
    shows_too_few,    // leaves one member out of its list
    hears_too_little, // receives the datagrams of only one sender in four
};
/// The bug that all nodes have. An engine for each would take minutes to compile.
bug has = bug::none;

struct flawed_sealing : crypto::fake_sealing {
    flawed_sealing(crypto::fake_sealing const& sound) : crypto::fake_sealing{sound} {}
    [[nodiscard]] bool open(std::uint32_t id, crypto::nonce_view nonce, byte_view head, byte_span body) const noexcept {
        return has == bug::opens_anything ? knows(id) : crypto::fake_sealing::open(id, nonce, head, body);
    }
};
struct flawed_announcements : gossip::accept_announcements {
    [[nodiscard]] gossip::verdict on_announcement(wire::record_view const& record,
                                                  gossip::announcement_context const&) noexcept {
        bool const disliked = has == bug::refuses_some && static_cast<std::uint64_t>(record.short_id()) % 4 == 0;
        return disliked ? gossip::verdict::refuse : gossip::verdict::accept;
    }
};
struct flawed_repair : gossip::full_state {
    [[nodiscard]] bool offers(membership::member const&, gossip::exchange_reason) const noexcept {
        return has != bug::repairs_nothing;
    }
};
struct flawed_detector : gossip::corroborated {
    [[nodiscard]] gossip::probe_plan plan(gossip::tunables const& t) const noexcept {
        auto p = gossip::corroborated::plan(t);
        if (has == bug::accuses_at_once) p = {.helpers_after = 200us, .helpers_again = 200us, .verdict_after = 400us};
        return p;
    }
    [[nodiscard]] membership::suspicion_time suspicion(gossip::tunables const& t, std::size_t members) const noexcept {
        auto s = gossip::corroborated::suspicion(t, members);
        if (has == bug::never_buries) s.shortest = s.longest = 24h;
        return s;
    }
    [[nodiscard]] bool failed(gossip::failed_probe const& probe) noexcept {
        (void)gossip::corroborated::failed(probe);
        return sound();
    }
    [[nodiscard]] bool sound() const noexcept {
        if (has == bug::never_accuses) return false;
        return has == bug::accuses_at_once || gossip::corroborated::sound();
    }
};
using flawed_policies = gossip::policies<crypto::fake_identity, flawed_sealing, seeded_rng, flawed_announcements,
                                         flawed_repair, flawed_detector>;

struct flawed_node : node::node_logic<flawed_policies> {
    using real = node::node_logic<flawed_policies>;
    using real::real;

    [[nodiscard]] std::uint64_t incarnation() const noexcept { return real::incarnation() + (has == bug::boasts); }
    template <typename F>
    void for_each_member(F&& f) const {
        std::size_t shown = 0;
        real::for_each_member([&](gossip::member_view const& m) {
            if (has != bug::shows_too_few || ++shown != 3 || m.is_self()) f(m);
        });
    }
    void on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, gossip::outbox& out) {
        auto const last = std::to_integer<unsigned>(from.address.bytes()[3]);
        if (has != bug::hears_too_little || (last < 64 && last % 4 == 0)) real::on_datagram(bytes, from, now, out);
    }
};
sim::verdict live(sim::plan const& p) { return run<flawed_node>(p, sim::basic_nodes<flawed_policies>{}); }

/// The first of a few seeds at which nodes with that bug go wrong, and how.
struct catch_ {
    sim::plan plan;
    sim::verdict verdict;
};
std::optional<catch_> caught(bug which) {
    has = which;
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
        auto const p =
            sim::plan::draw(seed, {.nodes_most = 20, .faults_most = 4min, .hosts = false, .handovers = false});
        auto v = live(p);
        if (v.fine()) continue;
        has = bug::none;
        CHECK(live(p).what == ""); // so the bug is the cause
        return catch_{p, std::move(v)};
    }
    return std::nullopt;
}
/// "caught at seed 3 by P20 ..." for a message, and whether it is one of those that fit the bug.
bool fits(std::optional<catch_> const& c, std::vector<sim::property> const& expected) {
    if (!c) return false;
    MESSAGE("seed " << c->plan.seed << ": " << c->verdict.what);
    for (sim::property const p : expected) {
        if (p == c->verdict.broken) return true;
    }
    return false;
}

} // namespace

TEST_CASE("a bug in any policy of a real node is caught within thirty seeds, and named") {
    using sim::property;
    CHECK(fits(caught(bug::opens_anything), {property::strangers_change_nothing, property::strangers_get_no_answer}));
    CHECK(fits(caught(bug::refuses_some), {property::convergence, property::quiescence}));
    CHECK(fits(caught(bug::repairs_nothing), {property::convergence}));
    CHECK(fits(caught(bug::never_accuses), {property::completeness, property::quiescence}));
    CHECK(fits(caught(bug::never_buries), {property::completeness}));
    CHECK(fits(caught(bug::accuses_at_once), {property::accuracy, property::quiescence, property::bounded_traffic,
                                              property::bounded_bytes, property::completeness}));
}

TEST_CASE("a bug around a real engine is caught within thirty seeds, and named") {
    using sim::property;
    CHECK(fits(caught(bug::boasts), {property::alive_to_itself}));
    CHECK(fits(caught(bug::shows_too_few), {property::events_tell_the_view, property::convergence}));
    CHECK(fits(caught(bug::hears_too_little),
               {property::convergence, property::accuracy, property::quiescence, property::completeness}));
}

TEST_CASE("the nodes that have these bugs go well without them") { CHECK_FALSE(caught(bug::none)); }

TEST_CASE("a plan that goes wrong is made small, and still goes wrong in the same way") {
    // A node that never accuses keeps crashed members in its list, so the small plan needs no incident.
    has = bug::never_accuses;
    sim::plan large = sim::plan::draw(3, {.nodes_least = 8,
                                          .nodes_most = 12,
                                          .faults_most = 3min,
                                          .patience = 1min,
                                          .hosts = false,
                                          .handovers = false});
    sim::verdict const found = live(large);
    REQUIRE(found.broken == sim::property::completeness);
    sim::plan const small = shrink(large, found, live, 60);
    CHECK(small.incidents.empty());
    CHECK(small.nodes <= 3);
    CHECK(live(small).broken == sim::property::completeness);
}
