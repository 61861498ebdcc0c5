// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests per-member entries: put and erase, validation, anti-entropy, and entries from earlier sessions.
#include <peerkit/gossip/dissemination/entries.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_entry.hpp>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;
using wire::digest_kind;
using wire::entry_view;

namespace {

bytes entry_of(puppet const& p, std::string_view key, std::string_view value, std::uint64_t version,
               bool erased = false) {
    bytes made(entry_view::most);
    crypto::signing_room room;
    auto const signed_entry =
        crypto::sign_entry(p.identity, p.keys.network, version, key, as_bytes(value), erased, room, made);
    REQUIRE(signed_entry);
    made.resize(signed_entry->bytes().size());
    return made;
}
/// Adds an extension block to an entry, as a future release might, and re-signs it.
bytes with_block(puppet const& p, bytes entry) {
    auto const value = entry_view::trusted(entry).value();
    auto const at = static_cast<std::ptrdiff_t>(entry.size() - entry_view::signature_size - value.size());
    bytes const size{std::byte{0}, static_cast<std::byte>(value.size())};
    bytes const block{std::byte{7}, std::byte{0}, std::byte{1}, std::byte{99}};
    entry.resize(entry.size() - entry_view::signature_size);
    entry.insert(entry.begin() + at, size.begin(), size.end());
    entry.insert(entry.end(), block.begin(), block.end());
    entry[16] |= std::byte{2};
    crypto::signing_room room;
    auto const made = p.identity.sign(crypto::detail::bytes_to_sign(crypto::entry_domain, p.keys.network, entry, room));
    entry.insert(entry.end(), made.begin(), made.end());
    return entry;
}
void write(wire::packet_writer& packet, bytes const& entry) {
    byte_span const body = packet.body(message_type::entry, entry.size());
    REQUIRE_FALSE(body.empty());
    copy_bytes(entry, body);
}

struct table : basic_stage<fake_engine> {
    explicit table(gossip::tunables const& t = quiet(), std::uint64_t incarnation = 1)
        : basic_stage{with(t, incarnation)} {
        REQUIRE(start());
    }
    std::vector<sent_datagram> say(puppet& by, bytes const& entry) {
        return deliver(by, [&](wire::packet_writer& packet) { write(packet, entry); });
    }
    result<void> put(std::string_view key, std::string_view value) {
        return call([&](auto& e, time_point at, gossip::outbox&) { return e.put(key, as_bytes(value), at); });
    }
    result<void> erase(std::string_view key) {
        return call([&](auto& e, time_point at, gossip::outbox&) { return e.erase(key, at); });
    }
    [[nodiscard]] std::string value(node_id const& of, std::string_view key) const {
        auto const held = machine().get(of, key);
        return held ? std::string{as_text(held->value())} : "nothing";
    }
    /// Delivers an anti-entropy packet with the hashes of the entries that the sender holds for `owner`.
    std::vector<sent_datagram> compare(puppet& by, short_id owner, std::uint32_t record,
                                       std::vector<std::uint32_t> marks, bool answer = true) {
        return deliver(by, [&](wire::packet_writer& packet) {
            packet.digest(digest_kind::repair, 2, 1);
            REQUIRE(wire::entry_marks_view::write(packet, owner, answer, record, marks));
        });
    }
};

std::uint32_t mark_of(bytes const& entry) { return membership::entry_store::mark(entry_view::trusted(entry), 0); }
std::uint32_t record_mark(puppet const& p, std::uint64_t salt = 0) {
    bytes const record = p.record();
    return static_cast<std::uint32_t>(membership::fingerprint(wire::record_view::trusted(record), salt));
}
std::vector<bytes> told(std::vector<sent_datagram> const& sent) {
    std::vector<bytes> found;
    for (sent_datagram const& s : sent) {
        for (heard const& h : s.messages) {
            if (h.type == message_type::entry) found.push_back(h.record);
        }
    }
    return found;
}

} // namespace

TEST_CASE("put and erase apply locally and are gossiped, and an unchanged value is not gossiped again") {
    table s;
    puppet& p = s.add_member(1);
    s.advance(10s);
    s.forget();
    REQUIRE(s.put("role", "leader"));
    CHECK(s.value(s->id(), "role") == "leader");
    CHECK(s.machine().entry_count() == 1);
    s.advance(100ms);
    auto const first = told(s.sent_to(p));
    REQUIRE(first.size() == 1);
    auto const said = entry_view::parse(first[0]);
    REQUIRE(said);
    crypto::signing_room room;
    byte_view const covered =
        crypto::detail::bytes_to_sign(crypto::entry_domain, p.keys.network, said->signed_part(), room);
    CHECK(crypto::fake_identity::verify(s->id(), covered, said->signature()));
    CHECK(said->key() == "role");
    CHECK(said->version() > 1); // above the initial incarnation
    s.advance(20s);
    s.forget();
    REQUIRE(s.put("role", "leader")); // unchanged
    s.advance(1s);
    CHECK(told(s.sent).empty());
    REQUIRE(s.erase("role"));
    CHECK(s.value(s->id(), "role") == "nothing");
    s.advance(1s);
    auto const gone = told(s.sent_to(p));
    REQUIRE_FALSE(gone.empty());
    CHECK(entry_view::parse(gone[0])->erased());
    CHECK(entry_view::parse(gone[0])->version() == said->version() + 1);
    CHECK(s.count(event_kind::entry_changed) == 0); // local changes raise no event
    CHECK(s.fault == "");
}

TEST_CASE("an entry with an unknown extension block is stored, reported and forwarded unchanged") {
    table s;
    puppet &p = s.add_member(1), &q = s.add_member(2);
    s.advance(10s);
    s.forget();
    bytes const grown = with_block(p, entry_of(p, "role", "leader", 5));
    s.say(p, grown);
    CHECK(s.value(p.id(), "role") == "leader");
    CHECK(s.count(event_kind::entry_changed) == 1);
    s.advance(1s);
    auto const passed_on = told(s.sent_to(q));
    REQUIRE_FALSE(passed_on.empty());
    CHECK(passed_on[0] == grown);
    bytes changed = with_block(p, entry_of(p, "other", "v", 6));
    changed[changed.size() - entry_view::signature_size - 1] = std::byte{1};
    s.say(p, changed);
    CHECK(s.refused(gossip_error::bad_signature) == 1);
    CHECK(s.fault == "");
}

TEST_CASE("an invalid put or erase fails with a specific error and leaves existing entries unchanged") {
    table s;
    CHECK(s.put("", "v").error() == core_error::empty);
    CHECK(s.put("two words", "v").error() == core_error::bad_character);
    auto const large = s.put("k", std::string(limits::entry_value + 1, 'v'));
    CHECK(large.error() == gossip_error::entry_too_large);
    CHECK(large.error().position() == limits::entry_value + 1);
    CHECK(large.error().field() == "limits::entry_value");
    CHECK(s.erase("k").error() == core_error::not_found);
    for (std::size_t i = 0; i < limits::own_entries; ++i) REQUIRE(s.put("k" + std::to_string(i), "v"));
    auto const many = s.put("another", "v");
    CHECK(many.error() == gossip_error::too_many_entries);
    CHECK(many.error().field() == "limits::own_entries");
    CHECK(s.put("k7", "changed"));
    REQUIRE(s.erase("k8"));
    CHECK(s.erase("k8").error() == core_error::not_found);
    CHECK(s.put("another", "v"));
    for (std::size_t i = 10; i < limits::own_entries; ++i) (void)s.put("k" + std::to_string(i), std::string(800, 'v'));
    auto const bytes_over = s.put("k9", std::string(800, 'v'));
    CHECK(bytes_over.error() == gossip_error::too_many_entries);
    CHECK(bytes_over.error().field() == "limits::own_entry_bytes");
    CHECK(s.value(s->id(), "k9") == "v");
    s.call([](auto& e, time_point now, gossip::outbox& out) {
        e.leave(now, out);
        return 0;
    });
    CHECK(s.put("k9", "x").error() == gossip_error::not_running);
    CHECK(s.fault == "");
}

TEST_CASE("another member's entry is stored and forwarded, and each version raises one event") {
    table s;
    puppet &p = s.add_member(1), &q = s.add_member(2);
    s.advance(20s);
    s.forget();
    bytes const first = entry_of(p, "a", "1", 5), second = entry_of(p, "a", "2", 6),
                gone = entry_of(p, "a", "", 7, true);
    s.say(q, first);
    s.say(p, first);
    REQUIRE(s.events.size() == 1);
    CHECK(s.events[0].kind == event_kind::entry_changed);
    CHECK(s.events[0].subject == p.id());
    CHECK(s.events[0].by == q.key());
    CHECK(s.events[0].key.view() == "a");
    CHECK(s.events[0].version == 5);
    CHECK(s.machine().counters().entries_repeated == 1);
    CHECK(s.value(p.id(), "a") == "1");
    s.say(q, gone);
    CHECK(s.value(p.id(), "a") == "nothing");
    CHECK(s.count(event_kind::entry_erased) == 1);
    // A stale version is answered with the current one.
    auto const answer = s.say(q, second);
    REQUIRE_FALSE(told(answer).empty());
    CHECK(equal(told(answer)[0], gone));
    CHECK(s.refused(gossip_error::stale) == 1);
    CHECK(s.count(event_kind::entry_changed) == 1);
    s.advance(5s);
    CHECK_FALSE(told(s.sent_to(p)).empty());
    CHECK(s.fault == "");
}

TEST_CASE("forged puts and erases are rejected, and an unknown owner's record is requested") {
    table s;
    puppet &p = s.add_member(1), &q = s.add_member(2);
    s.say(p, entry_of(p, "a", "1", 5));
    bytes forged = entry_of(q, "a", "mine", 9);
    store_big(forged.data(), static_cast<std::uint64_t>(p.key()));
    s.say(q, forged);
    forged = entry_of(q, "a", "", 10, true);
    store_big(forged.data(), static_cast<std::uint64_t>(p.key()));
    s.say(q, forged);
    CHECK(s.refused(gossip_error::bad_signature) == 2);
    CHECK(s.value(p.id(), "a") == "1");
    puppet stranger{77};
    auto const answer = s.say(q, entry_of(stranger, "a", "1", 5));
    CHECK(s.refused(gossip_error::unknown_subject) == 1);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::want, stranger.key()) != nullptr);
    bytes damaged = entry_of(p, "b", "1", 6);
    damaged[16] = std::byte{4};
    s.say(p, damaged);
    CHECK(s.machine().counters().malformed == 1);
    CHECK(s.machine().entry_count() == 1);
    CHECK(s.fault == "");
}

TEST_CASE("a member that forges entries gets few signature checks, and does not block other members' entries") {
    table s;
    puppet &owner = s.add_member(1), &liar = s.add_member(2), &honest = s.add_member(3);
    auto const before = s.machine().counters().signatures_checked;
    bytes forged = entry_of(liar, "a", "mine", 9);
    store_big(forged.data(), static_cast<std::uint64_t>(owner.key()));
    for (int i = 0; i < 1000; ++i) s.say(liar, forged);
    CHECK(s.machine().counters().signatures_checked - before == gossip::verify_budget::forgeries);
    s.say(honest, entry_of(owner, "a", "1", 5));
    CHECK(s.value(owner.id(), "a") == "1");
}

TEST_CASE("two entries with the same version raise one conflict event, and the same one wins in either order") {
    for (bool const turned : {false, true}) {
        table s;
        puppet& p = s.add_member(1);
        bytes const one = entry_of(p, "a", "1", 5), two = entry_of(p, "a", "2", 5);
        for (bytes const& e : turned ? std::vector<bytes>{one, two, one} : std::vector<bytes>{two, one, two})
            s.say(p, e);
        CHECK(s.value(p.id(), "a") == "1");
        CHECK(s.count(event_kind::conflict) == 1);
        CHECK(s.fault == "");
    }
}

TEST_CASE("a flood of one member's entries is capped and rate limited, and does not affect other members") {
    table s;
    puppet &p = s.add_member(1), &q = s.add_member(2);
    for (std::uint64_t i = 1; i <= 2000; ++i) s.say(p, entry_of(p, "k" + std::to_string(i), "v", i));
    CHECK(s.refused(gossip_error::too_many_entries) > 1500);
    CHECK(s.machine().counters().signatures_checked < 400);
    std::size_t held = 0;
    s.machine().for_each_entry(p.id(), [&](entry_view const&) { ++held; });
    CHECK(held <= limits::entries);
    s.say(q, entry_of(q, "a", "1", 5));
    CHECK(s.value(q.id(), "a") == "1");
    // The rate limit refills, and the newest entries are eventually stored.
    for (std::uint64_t i = 2001; i <= 4000; ++i) {
        s.sleep(60ms);
        s.say(p, entry_of(p, "k" + std::to_string(i), "v", i));
    }
    held = 0;
    s.machine().for_each_entry(p.id(), [&](entry_view const&) { ++held; });
    CHECK(held == limits::entries);
    CHECK(s.value(p.id(), "k4000") == "v");
    CHECK(s.fault == "");
}

TEST_CASE("at max_entry_bytes, dead members' entries are evicted and live members' entries are kept") {
    gossip::tunables t = quiet();
    t.max_entry_bytes = 2500;
    table s{t};
    puppet &p = s.add_member(1), &q = s.add_member(2);
    s.say(p, entry_of(p, "a", std::string(800, 'p'), 1));
    s.say(q, entry_of(q, "a", std::string(800, 'q'), 1));
    s.say(q, entry_of(q, "b", std::string(800, 'q'), 2));
    CHECK(s.refused(gossip_error::entries_full) == 1);
    CHECK(s.value(q.id(), "b") == "nothing");
    s.accuse(q, message_type::dead, p, p.incarnation);
    REQUIRE(s.state_of(p) == member_state::dead);
    bytes forged = entry_of(p, "b", std::string(800, 'q'), 2);
    store_big(forged.data(), static_cast<std::uint64_t>(q.key()));
    s.say(p, forged);
    CHECK(s.value(p.id(), "a") != "nothing"); // a forged entry evicts nothing
    s.say(q, entry_of(q, "b", std::string(800, 'q'), 2));
    CHECK(s.value(q.id(), "b") != "nothing");
    CHECK(s.value(p.id(), "a") == "nothing");
    CHECK(s.fault == "");
}

TEST_CASE("entry hashes are answered with the entries the sender lacks, and with local hashes if it has others") {
    table s;
    puppet &p = s.add_member(1), &q = s.add_member(2);
    bytes const a = entry_of(p, "a", "1", 1), b = entry_of(p, "b", "1", 2), c = entry_of(p, "c", "1", 3);
    s.say(p, a);
    s.say(p, b);
    s.say(p, entry_of(p, "d", "", 4, true));
    s.advance(20s);
    std::vector<std::uint32_t> const same = {std::min(mark_of(a), mark_of(b)), std::max(mark_of(a), mark_of(b))};
    CHECK(s.compare(q, p.key(), record_mark(p), same).empty());

    auto answer = s.compare(q, p.key(), record_mark(p), {mark_of(b)});
    REQUIRE(answer.size() == 1);
    CHECK((told(answer) == std::vector<bytes>{a}));
    CHECK(answer[0].find(message_type::entry_marks) == nullptr);
    CHECK(answer[0].find(message_type::announce) == nullptr);

    answer = s.compare(q, p.key(), record_mark(p), {mark_of(c)});
    REQUIRE(answer.size() == 1);
    CHECK((told(answer) == std::vector<bytes>{a, b}));
    heard const* const marks = answer[0].find(message_type::entry_marks);
    REQUIRE(marks != nullptr);
    auto const read = wire::entry_marks_view::parse(marks->record);
    REQUIRE(read);
    CHECK(read->owner() == p.key());
    CHECK(read->record() == record_mark(p, answer[0].find(message_type::digest)->incarnation));
    CHECK_FALSE(read->answer());
    CHECK(read->size() == 2);
    // Hashes are sent back only on request.
    answer = s.compare(q, p.key(), record_mark(p), {mark_of(c)}, false);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::entry_marks) == nullptr);

    answer = s.compare(q, p.key(), record_mark(p) + 1, same);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::announce, p.key()) != nullptr);
    // For an unknown owner, the record is pulled first.
    answer = s.compare(q, short_id{12345}, 0, {1});
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::pull) != nullptr);
    // Entry hashes are invalid without a digest.
    s.deliver(q, [&](wire::packet_writer& packet) {
        wire::entry_marks_view::write(packet, p.key(), true, record_mark(p), {});
    });
    CHECK(s.refused(gossip_error::message_out_of_place) == 1);
    CHECK(s.fault == "");
}

TEST_CASE("missing entries are repaired in as many datagrams as needed") {
    table s;
    puppet &p = s.add_member(1), &q = s.add_member(2);
    for (std::uint64_t i = 1; i <= 5; ++i) s.say(p, entry_of(p, "k" + std::to_string(i), std::string(500, 'v'), i));
    s.advance(20s);
    auto const answer = s.compare(q, p.key(), record_mark(p), {});
    CHECK(answer.size() == 5);
    CHECK(told(answer).size() == 5);
    CHECK(s.machine().counters().entries_repaired == 5);
    // An unproven address gets at most three times the size of the request.
    auto const elsewhere = s.deliver(
        q,
        [&](wire::packet_writer& packet) {
            packet.digest(digest_kind::repair, 2, 1);
            wire::entry_marks_view::write(packet, p.key(), true, record_mark(p), {});
        },
        ip_endpoint{ip_address::v4(192, 0, 2, 1), 9000});
    CHECK(elsewhere.empty());
    CHECK(s.fault == "");
}

TEST_CASE("a node adopts entries from its earlier session, but republishes its own writes at a higher version") {
    table s{quiet(), 1000};
    puppet& p = s.add_member(1);
    puppet earlier{table::own_seed}; // the same key
    REQUIRE(s.put("kept", "new"));
    s.say(p, entry_of(earlier, "kept", "old", 5000));
    s.say(p, entry_of(earlier, "other", "old", 5001));
    CHECK(s.value(s->id(), "kept") == "new");
    CHECK(s.machine().get(s->id(), "kept")->version() == 5001);
    CHECK(s.value(s->id(), "other") == "old");
    REQUIRE(s.events.size() >= 1);
    CHECK(s.last(event_kind::entry_changed)->subject == s->id());
    CHECK(s.last(event_kind::entry_changed)->key.view() == "other");
    // An adopted entry can be replaced by a newer one from that session, until the application writes the key.
    s.say(p, entry_of(earlier, "other", "newer", 6000));
    CHECK(s.value(s->id(), "other") == "newer");
    REQUIRE(s.put("other", "newer"));
    s.say(p, entry_of(earlier, "other", "newest", 7000));
    CHECK(s.value(s->id(), "other") == "newer");
    CHECK(s.machine().get(s->id(), "other")->version() == 7001);
    REQUIRE(s.erase("other"));
    s.say(p, entry_of(earlier, "other", "again", 8000));
    CHECK(s.value(s->id(), "other") == "nothing");
    CHECK(s.fault == "");
}

TEST_CASE("inheriting a full map from a session whose clock was ahead does not evict this session's entries") {
    table s{quiet(), 1000};
    puppet& p = s.add_member(1);
    puppet earlier{table::own_seed};
    REQUIRE(s.put("kept", "new"));
    for (std::uint64_t i = 0; i < limits::entries + 10; ++i) {
        s.say(p, entry_of(earlier, std::to_string(i), "old", 5000 + i));
        s.advance(10ms);
    }
    CHECK(s.value(s->id(), "kept") == "new");
    CHECK(s.value(s->id(), "0") == "nothing");
    CHECK(s.fault == "");
}

TEST_CASE("a member's entries are removed when its tombstone expires") {
    gossip::tunables t = quiet();
    t.tombstone_time = 100h;
    table s{t};
    puppet& p = s.add_member(1);
    s.add_member(2);
    s.say(p, entry_of(p, "a", "1", 1));
    s.deliver(p, [&](auto& packet) { packet.announce(p.record(2, true)); });
    REQUIRE(s.state_of(p) == member_state::left);
    CHECK(s.value(p.id(), "a") == "1");
    s.advance(110h);
    CHECK_FALSE(s.state_of(p));
    CHECK(s.machine().entry_count() == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a late joiner receives all entries, and every node converges on the same entries") {
    tests::cluster c{5};
    for (std::size_t i = 1; i < 4; ++i) c.join(i, 0);
    c.run_for(5s);
    auto const put = [&](std::size_t i, std::string const& key, std::string const& value) {
        c.call(i, [&](fake_engine& e, time_point now, gossip::outbox&) { REQUIRE(e.put(key, as_bytes(value), now)); });
    };
    for (std::size_t i = 0; i < 4; ++i) {
        for (int k = 0; k < 100; ++k) put(i, "k" + std::to_string(k), std::string(400, static_cast<char>('a' + i)));
    }
    c.run_for(30s);
    c.join(4, 0);
    c.run_for(10s);
    for (std::size_t owner = 0; owner < 4; ++owner) {
        for (std::size_t i = 0; i < 5; ++i) {
            std::size_t held = 0;
            c[i].for_each_entry(c[owner].id(), [&](entry_view const& e) {
                held += as_text(e.value()) == std::string(400, static_cast<char>('a' + owner)) ? 1U : 0U;
            });
            CHECK(held == 100);
        }
    }
}
