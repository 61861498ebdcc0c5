// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of shared map replicas, among members that see every change immediately.
#include <peerkit/data/maps/shared_values.hpp>

#include <peerkit/crypto/fake.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using node::detail::shared_values;

namespace {

struct sharing_members;

struct sharing_member final : shared_values::host {
    sharing_member(sharing_members& of, std::uint64_t number)
        : cluster{of}, own_id{crypto::fake_identity{number}.id()} {}

    [[nodiscard]] node_id id() const override { return own_id; }
    [[nodiscard]] result<void> put(std::string_view entry, byte_view value) override;
    void erase(std::string_view entry) override;
    [[nodiscard]] std::optional<std::vector<std::byte>> get(node_id const& owner, std::string_view key) const override;
    [[nodiscard]] bool is_live(node_id const& member) const override;
    [[nodiscard]] std::vector<node_id> owners_of(std::string_view entry) const override;
    [[nodiscard]] shared_values::usage usage_of(node_id const& member) const override;
    [[nodiscard]] std::uint64_t wall_clock() const override;

    /// Counts the entries that hold values, which excludes the participation marker.
    [[nodiscard]] std::size_t owned() const { return entries.size() - 1; }

    sharing_members& cluster;
    node_id own_id;
    bool alive = true;
    std::map<std::string, std::vector<std::byte>, std::less<>> entries;
    std::optional<shared_values> map;
};

struct sharing_members {
    explicit sharing_members(std::size_t count) {
        for (std::size_t i = 0; i < count; ++i) add();
    }

    sharing_member& operator[](std::size_t i) { return members[i]; }
    sharing_member& of(node_id const& id) { return *std::ranges::find(members, id, &sharing_member::own_id); }
    void add() { start(members.emplace_back(*this, members.size() + 1)); }
    /// Starts or restarts a replica and feeds it every entry, including its own from before the restart.
    void start(sharing_member& member) {
        member.map.emplace(member, "m").join();
        for (sharing_member const& owner : members) {
            for (auto const& [entry, value] : std::map{owner.entries}) member.map->on_entry(owner.id(), entry, now);
        }
        run_for(0s);
    }
    void set_alive(std::size_t i, bool alive) {
        members[i].alive = alive;
        auto const kind = alive ? gossip::event_kind::member_up : gossip::event_kind::member_dead;
        events.push_back({.kind = kind, .subject = members[i].id()});
        run_for(0s);
    }
    void fill(std::size_t i, std::size_t count) {
        for (std::size_t k = 0; k < count; ++k)
            REQUIRE(members[i].map->set(std::to_string(i) + '.' + std::to_string(k), "value"));
        run_for(0s);
    }
    void run_for(duration time) {
        for (time_point const end = now + time; now <= end; now += 1s) {
            for (sharing_member& member : members) {
                deliver_events();
                if (!member.alive || !member.map) continue;
                for (std::string const& key : member.map->adopt_orphans(now)) reports.insert(key);
            }
            deliver_events();
        }
    }
    void deliver_events() {
        for (; !events.empty(); events.pop_front()) {
            for (sharing_member& member : members) {
                bool const is_own_entry = events.front().subject == member.id() && !events.front().key.view().empty();
                if (member.alive && member.map && !is_own_entry) member.map->on_event(events.front(), now);
            }
        }
    }

    std::deque<sharing_member> members;
    std::deque<gossip::event> events;
    std::multiset<std::string> reports; ///< of unkept values, by all members
    time_point now{1h};
    std::uint64_t clock = 1'000'000;
};

result<void> sharing_member::put(std::string_view entry, byte_view value) {
    if (entries.size() == limits::own_entries && !entries.contains(entry))
        return fail(gossip::gossip_error::too_many_entries);
    entries[std::string{entry}].assign(value.begin(), value.end());
    cluster.events.push_back({.kind = gossip::event_kind::entry_changed, .subject = own_id});
    cluster.events.back().key = bounded_text<limits::entry_key>::cut(entry);
    return {};
}
void sharing_member::erase(std::string_view entry) {
    entries.erase(std::string{entry});
    cluster.events.push_back({.kind = gossip::event_kind::entry_erased, .subject = own_id});
    cluster.events.back().key = bounded_text<limits::entry_key>::cut(entry);
}
std::optional<std::vector<std::byte>> sharing_member::get(node_id const& owner, std::string_view key) const {
    auto const& held = cluster.of(owner).entries;
    auto const found = held.find(key);
    return found == held.end() ? std::nullopt : std::optional{found->second};
}
bool sharing_member::is_live(node_id const& member) const { return cluster.of(member).alive; }
std::vector<node_id> sharing_member::owners_of(std::string_view entry) const {
    std::vector<node_id> found;
    for (sharing_member const& member : cluster.members) {
        if (member.alive && member.entries.contains(entry)) found.push_back(member.id());
    }
    return found;
}
shared_values::usage sharing_member::usage_of(node_id const& member) const {
    shared_values::usage used;
    for (auto const& [key, value] : cluster.of(member).entries) used.add(key, value.size());
    return used;
}
std::uint64_t sharing_member::wall_clock() const { return ++cluster.clock; }

} // namespace

TEST_CASE("a member with spare quota adopts the orphans that a full member cannot") {
    sharing_members s{3};
    s.fill(0, 100);
    s.fill(1, 239);
    s.set_alive(0, false);
    CHECK(s[2].owned() == 100);
    CHECK(s.reports.empty());
}

TEST_CASE("each member reports each unadoptable value once") {
    sharing_members s{3};
    for (std::size_t i = 0; i < 3; ++i) s.fill(i, 200);
    s.set_alive(2, false);
    s.run_for(1min);
    CHECK(s[0].map->unkept().size() == 122);
    CHECK(s.reports.size() == 2 * 122);
    CHECK(s[0].map->values().size() == 600);
}

TEST_CASE("unkept values are adopted as soon as a member has spare quota") {
    sharing_members s{3};
    for (std::size_t i = 0; i < 3; ++i) s.fill(i, 200);
    s.set_alive(2, false);
    s.run_for(1min);
    s.add();
    s.run_for(10s);
    CHECK(s[3].owned() == 122);
    CHECK(s[0].map->unkept().empty());
}

TEST_CASE("an inactive participant loses its turn to adopt") {
    sharing_members s{3};
    s.fill(0, 20);
    s[1].map.reset(); // its entry still says that it uses the map
    s.set_alive(0, false);
    REQUIRE(s[2].owned() < 20);
    s.run_for(shared_values::turn_length);
    CHECK(s[2].owned() == 20);
}

TEST_CASE("adopters give values and tombstones back when their writer returns") {
    for (bool const restarts : {false, true}) {
        for (std::size_t writer = 0; writer < 3; ++writer) {
            sharing_members s{3};
            s.fill(writer, 30);
            for (char key = '0'; key <= '9'; ++key) REQUIRE(s[writer].map->erase(std::to_string(writer) + '.' + key));
            s.set_alive(writer, false);
            s.set_alive(writer, true);
            if (restarts) s.start(s[writer]);
            s.run_for(shared_values::turn_length);
            CHECK(s[writer].owned() == 30);
            CHECK(s[0].owned() + s[1].owned() + s[2].owned() == 30);
        }
    }
}

TEST_CASE("each value has one owner even if a restart makes its adopter forget the adoption") {
    for (std::size_t writer = 0; writer < 3; ++writer) {
        sharing_members s{3};
        s.fill(writer, 30);
        s.set_alive(writer, false);
        for (std::size_t adopter : {(writer + 1) % 3, (writer + 2) % 3}) s.start(s[adopter]);
        s.set_alive(writer, true);
        s.start(s[writer]);
        s.run_for(3 * shared_values::turn_length);
        CHECK(s[0].owned() + s[1].owned() + s[2].owned() == 30);
    }
}

TEST_CASE("an adopted value also outlives its adopter") {
    for (std::size_t last = 0; last < 3; ++last) {
        sharing_members s{3};
        s.fill((last + 1) % 3, 30);
        s.set_alive((last + 1) % 3, false);
        s.set_alive((last + 2) % 3, false);
        CHECK(s[last].owned() == 30);
    }
}

TEST_CASE("a value is adopted after newer entries evict it from its owner") {
    sharing_members s{2};
    REQUIRE(s[0].map->set("oldest", "value"));
    s.run_for(0s);
    s[0].entries.erase("m/oldest"); // as a node does beyond `limits::entries`: without an event
    REQUIRE(s[0].put("other", {}));
    s.run_for(2 * shared_values::turn_length);
    CHECK(s[0].entries.contains("m/oldest") != s[1].entries.contains("m/oldest"));
}

TEST_CASE("a member erases its entry for a key that another member has overwritten") {
    sharing_members s{2};
    REQUIRE(s[0].map->set("key", "old"));
    REQUIRE(s[1].map->set("key", "new"));
    s.run_for(0s);
    CHECK(s[0].owned() == 0);
    CHECK(s[0].map->get("key") == "new");
}

TEST_CASE("values from before a restart count as unseen, but local writes do not") {
    sharing_members s{1};
    REQUIRE(s[0].map->set("key", "value"));
    CHECK(s[0].map->unseen().empty());
    s.start(s[0]);
    CHECK(s[0].map->unseen().contains("key"));
}

TEST_CASE("an erasure beats an older value that arrives later, and uses no quota until then") {
    sharing_members s{2};
    REQUIRE(s[0].map->set("older", "value"));
    REQUIRE(s[1].map->erase("older"));
    REQUIRE(s[1].map->erase("newer"));
    CHECK(s[1].owned() == 0);
    REQUIRE(s[0].map->set("newer", "value"));
    s.run_for(0s);
    for (std::size_t i = 0; i < 2; ++i)
        CHECK(s[i].map->values() == std::map<std::string, std::string>{{"newer", "value"}});
}
