// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the engine's member snapshots. tests/sim/member_snapshots.cpp compares them with the table under churn.
#include <peerkit/gossip/member_snapshot.hpp>

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;
using gossip::member_snapshot;
using gossip::member_view;
using gossip::snapshot_scope;

namespace {

struct snapshot_stage : stage {
    member_snapshot take(snapshot_scope scope = snapshot_scope::links) {
        return call([&](auto& engine, auto, auto&) { return member_snapshot{engine.snapshot(scope)}; });
    }
    void put(std::string const& value) {
        REQUIRE(call([&](auto& engine, time_point now, auto&) { return engine.put("key", as_bytes(value), now); }));
    }
    void set_version(std::string const& version) {
        REQUIRE(call([&](auto& engine, time_point now, auto& out) {
            description changed = engine.self();
            changed.version = version;
            return engine.update(changed, now, out);
        }));
    }
};

template <typename Snapshot>
concept lends_views = requires(Snapshot&& snapshot) { static_cast<Snapshot&&>(snapshot).members(); };
static_assert(lends_views<member_snapshot const&> && !lends_views<member_snapshot>);

} // namespace

TEST_CASE("a default snapshot has no members") {
    member_snapshot const empty;
    CHECK(empty.size() == 0);
    CHECK_FALSE(empty.self());
    CHECK_FALSE(empty.find(node_id{}));
    CHECK(empty.ids({.departed = true}).empty());
}

TEST_CASE("a snapshot keeps a record and an entry that are replaced by others of the same size") {
    snapshot_stage s;
    s.set_version("1");
    s.put("old");
    member_snapshot const first = s.take();
    CHECK(s.take() == first);
    s.put("new");
    member_snapshot const second = s.take();
    s.set_version("2");
    member_snapshot const third = s.take();

    CHECK(as_text(first.self().value().entry("key").value()) == "old");
    CHECK(as_text(second.self().value().entry("key").value()) == "new");
    CHECK(second.self().value().record().version() == "1");
    CHECK(third.self().value().record().version() == "2");
}

TEST_CASE("for_each_change reports new, changed and removed members, and no others") {
    snapshot_stage s;
    node_id const changed = s.add_member(1).id(), removed = s.add_member(2).id();
    s.add_member(3);
    member_snapshot const earlier = s.take();
    REQUIRE(s.call([&](auto& engine, time_point now, auto& out) { return engine.force_leave(changed, now, out); }));
    REQUIRE(s.call([&](auto& engine, time_point now, auto& out) { return engine.ban(removed, now, out); }));
    node_id const added = s.add_member(4).id();
    member_snapshot const later = s.take();

    using ids = std::pair<node_id, node_id>;
    std::vector<ids> changes;
    later.for_each_change(earlier,
                          [&](std::optional<member_view> const& before, std::optional<member_view> const& after) {
                              changes.emplace_back(before ? before->id() : node_id{}, after ? after->id() : node_id{});
                          });
    CHECK(changes == std::vector{ids{changed, changed}, ids{removed, {}}, ids{{}, added}});
    CHECK(later.find(changed).value().forced_out());
    CHECK(later.count(membership::member_state::left) == 1);
    CHECK(earlier.count(membership::member_state::left) == 0);
}
