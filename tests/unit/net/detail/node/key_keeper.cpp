// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of network keys that follow a file, and that operators change.
#include <peerkit/net/detail/node/key_keeper.hpp>

#include <peerkit/crypto/key_file.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/sealed_keys.hpp>

#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;
using namespace net_test;
using crypto::network_key;
using wire::key_status;

namespace {

std::string const old_text(63, '0'), new_text(63, '1');
network_key old_key() { return network_key::parse(old_text + "a").value(); }
network_key new_key() { return network_key::parse(new_text + "b").value(); }
node_id number(char digit) { return *node_id::parse(std::string(64, digit)); }

struct desk {
    explicit desk(std::string const& file = {}) : keeper{&ring, file, {number('1')}} {}

    /// Looks until a change counts.
    void follow() {
        auto const tell = [this](discovery::notice const& one) { told.push_back(to_string(one)); };
        keeper.follow(tell);
        keeper.follow(tell);
    }
    wire::key_answer ask(node_id const& from, byte_view sealed = {}, wire::key_ids held = {}) {
        std::array<std::byte, wire::key_request::most> room{};
        byte_writer to{room};
        wire::key_request{sealed, held}.write(to);
        asio::io_context loop;
        auto const tell = [this](discovery::notice const& one) { told.push_back(to_string(one)); };
        auto const bytes = finish(loop, keeper.answer(loop.get_executor(), std::make_shared<net::stop_state>(), from,
                                                      {to.written().begin(), to.written().end()}, tell));
        return wire::key_answer::parse(bytes).value();
    }
    /// Asks first, as an operator does.
    wire::key_answer set(network_key const& first, network_key const* other) {
        auto const has = ask(number('1'));
        return ask(number('1'), crypto::seal_keys(has.address, first, other).value(), has.held);
    }

    crypto::xchacha_sealing ring{old_key()};
    std::vector<std::string> told;
    net::key_keeper keeper;
};

std::string key_file(scratch_directory const& scratch, std::string const& text) {
    std::string path = scratch.write("psk", text);
    REQUIRE(::chmod(path.c_str(), 0600) == 0);
    return path;
}

} // namespace

TEST_CASE("a node takes the keys that its file has now, and keeps its keys while the file is wrong") {
    scratch_directory const scratch;
    desk d{key_file(scratch, old_text + "a\n")};
    d.follow();
    CHECK(d.told.empty());
    key_file(scratch, new_text + "b\n" + old_text + "a\n");
    d.follow();
    CHECK(d.ring.key_id() == new_key().id());
    CHECK(d.ring.knows(old_key().id()));
    REQUIRE(d.told.size() == 1);
    CHECK(d.told[0].find("psk: this node encrypts with key ") != std::string::npos);

    key_file(scratch, new_text + "\n");
    d.follow();
    d.follow();
    CHECK(d.ring.key_count() == 2);
    REQUIRE(d.told.size() == 2);
    CHECK(d.told[1].ends_with("found 63 characters; keeping the previous network keys"));
    key_file(scratch, new_text + "b\n");
    d.follow();
    CHECK(d.ring.key_count() == 1);
}

TEST_CASE("an operator changes the keys in the ring and in the file") {
    scratch_directory const scratch;
    desk d{key_file(scratch, old_text + "a\n")};
    network_key const from = old_key(), to = new_key();
    auto const answer = d.set(from, &to);
    CHECK(answer.status == key_status::done);
    CHECK(answer.stored);
    CHECK(answer.held == wire::key_ids{from.id(), to.id()});
    CHECK(d.ring.knows(to.id()));
    auto const stored = crypto::load_network_keys(scratch.file("psk"));
    REQUIRE((stored && stored->other));
    CHECK(*stored->other == to);
    d.told.clear();
    d.follow(); // the node's own change is no news
    CHECK(d.told.empty());
    CHECK(d.set(to, nullptr).held == wire::key_ids{to.id(), to.id()});
    CHECK(d.ring.key_count() == 1);
}

TEST_CASE("members that are no operators neither learn nor change keys") {
    desk d;
    auto const has = d.ask(number('1'));
    network_key const to = new_key();
    auto const answer = d.ask(number('2'), crypto::seal_keys(has.address, old_key(), &to).value(), has.held);
    CHECK(answer.status == key_status::not_an_operator);
    CHECK(answer.held == wire::key_ids{});
    CHECK(d.ring.key_count() == 1);
}

TEST_CASE("keys that would cut the node off, and keys for another run, are refused") {
    desk d, other_run;
    CHECK(d.set(new_key(), nullptr).status == key_status::nothing_in_common);
    auto const has = d.ask(number('1'));
    auto const elsewhere = other_run.ask(number('1'));
    auto const sealed = crypto::seal_keys(elsewhere.address, old_key(), nullptr).value();
    CHECK(d.ask(number('1'), sealed, has.held).status == key_status::unreadable);
    CHECK(d.ring.key_id() == old_key().id());
}

TEST_CASE("a node without a key file, or with one that is gone, says that it has not stored its keys") {
    network_key const to = new_key();
    desk without;
    CHECK_FALSE(without.set(old_key(), &to).stored);
    CHECK(without.ring.knows(to.id()));

    scratch_directory const scratch;
    desk gone{key_file(scratch, old_text + "a\n")};
    std::filesystem::remove(scratch.file("psk"));
    auto const answer = gone.set(old_key(), &to);
    CHECK(answer.status == key_status::done);
    CHECK_FALSE(answer.stored);
    CHECK(gone.ring.knows(to.id()));
    REQUIRE_FALSE(gone.told.empty());
    CHECK(gone.told[0].find("could not be saved") != std::string::npos);
}

TEST_CASE(
    "a node that read its keys from a pipe does not read them again, and says once that it cannot store new ones") {
    scratch_directory const scratch;
    REQUIRE(::mkfifo(scratch.file("psk").c_str(), 0600) == 0);
    desk d{scratch.file("psk")};
    CHECK_FALSE(d.keeper.has_file());
    network_key const from = old_key(), to = new_key();
    CHECK_FALSE(d.set(from, &to).stored);
    CHECK_FALSE(d.set(to, &from).stored);
    CHECK_FALSE(d.set(to, nullptr).stored);
    CHECK(d.ring.key_id() == to.id());
    CHECK(std::count_if(d.told.begin(), d.told.end(),
                        [](std::string const& one) { return one.find("in memory only") != one.npos; }) == 1);
}

TEST_CASE("a late request does not undo what another node has written to the shared file since") {
    scratch_directory const scratch;
    desk d{key_file(scratch, old_text + "a\n")};
    network_key const to = new_key();
    auto const has = d.ask(number('1'));
    auto const late = crypto::seal_keys(has.address, old_key(), &to).value();
    key_file(scratch, new_text + "b\n");
    auto const answer = d.ask(number('1'), late, has.held);
    CHECK(answer.status == key_status::changed_since);
    CHECK(answer.held == wire::key_ids{to.id(), to.id()});
    CHECK(crypto::load_network_keys(scratch.file("psk"))->first == to);
}

TEST_CASE("a node of an open network has no keys to change") {
    net::key_keeper keeper{nullptr, "psk", {number('1')}};
    CHECK_FALSE(keeper.has_file());
    asio::io_context loop;
    auto const bytes = finish(loop, keeper.answer(loop.get_executor(), std::make_shared<net::stop_state>(), number('1'),
                                                  {}, [](discovery::notice const&) {}));
    CHECK(wire::key_answer::parse(bytes)->status == key_status::not_an_operator);
}
