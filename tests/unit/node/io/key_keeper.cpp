// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A running node reloads its key file, and lets key operators rotate its keys.
#include <peerkit/node/io/key_keeper.hpp>

#include <peerkit/crypto/detail/sealed_keys.hpp>
#include <peerkit/crypto/key_file.hpp>
#include <peerkit/crypto/key_ring.hpp>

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
node_id id_of(char digit) { return *node_id::parse(std::string(64, digit)); }

struct keeper_fixture {
    explicit keeper_fixture(std::string const& file = {}) : keeper{&ring, file, {id_of('1')}} {}

    /// A changed file is reloaded only by the second poll.
    void poll_twice() {
        auto const log = [this](discovery::notice const& line) { logged.push_back(to_string(line)); };
        keeper.poll_file(log);
        keeper.poll_file(log);
    }
    wire::key_answer request(node_id const& from, byte_view sealed = {}, wire::key_ids held = {}) {
        std::array<std::byte, wire::key_request::most> buffer{};
        byte_writer to{buffer};
        wire::key_request{sealed, held}.write(to);
        asio::io_context loop;
        auto const log = [this](discovery::notice const& line) { logged.push_back(to_string(line)); };
        auto const bytes = finish(loop, keeper.handle_request(loop.get_executor(), std::make_shared<net::stop_state>(),
                                                              from, {to.written().begin(), to.written().end()}, log));
        return wire::key_answer::parse(bytes).value();
    }
    /// Queries the current keys first, as an operator does.
    wire::key_answer set_keys(network_key const& first, network_key const* other) {
        auto const current = request(id_of('1'));
        return request(id_of('1'), crypto::seal_keys(current.address, first, other).value(), current.held);
    }

    crypto::xchacha_sealing ring{old_key()};
    std::vector<std::string> logged;
    net::detail::key_keeper keeper;
};

std::string key_file(scratch_directory const& scratch, std::string const& text) {
    std::string path = scratch.write("psk", text);
    REQUIRE(::chmod(path.c_str(), 0600) == 0);
    return path;
}

} // namespace

TEST_CASE("a node reloads a changed key file, and keeps its keys while the file is invalid") {
    scratch_directory const scratch;
    keeper_fixture f{key_file(scratch, old_text + "a\n")};
    f.poll_twice();
    CHECK(f.logged.empty());
    key_file(scratch, new_text + "b\n" + old_text + "a\n");
    f.poll_twice();
    CHECK(f.ring.key_id() == new_key().id());
    CHECK(f.ring.knows(old_key().id()));
    REQUIRE(f.logged.size() == 1);
    CHECK(f.logged[0].find("psk: this node encrypts with key ") != std::string::npos);

    key_file(scratch, new_text + "\n");
    f.poll_twice();
    f.poll_twice();
    CHECK(f.ring.key_count() == 2);
    REQUIRE(f.logged.size() == 2);
    CHECK(f.logged[1].ends_with("found 63 characters; keeping the previous network keys"));
    key_file(scratch, new_text + "b\n");
    f.poll_twice();
    CHECK(f.ring.key_count() == 1);
}

TEST_CASE("an operator changes the keys in the ring and in the file") {
    scratch_directory const scratch;
    keeper_fixture f{key_file(scratch, old_text + "a\n")};
    network_key const from = old_key(), to = new_key();
    auto const response = f.set_keys(from, &to);
    CHECK(response.status == key_status::done);
    CHECK(response.stored);
    CHECK(response.held == wire::key_ids{from.id(), to.id()});
    CHECK(f.ring.knows(to.id()));
    auto const stored = crypto::load_network_keys(scratch.file("psk"));
    REQUIRE((stored && stored->other));
    CHECK(*stored->other == to);
    f.logged.clear();
    f.poll_twice(); // the node's own write is not logged as a reload
    CHECK(f.logged.empty());
    CHECK(f.set_keys(to, nullptr).held == wire::key_ids{to.id(), to.id()});
    CHECK(f.ring.key_count() == 1);
}

TEST_CASE("a member that is not an operator can neither query nor change the keys") {
    keeper_fixture f;
    auto const current = f.request(id_of('1'));
    network_key const to = new_key();
    auto const response =
        f.request(id_of('2'), crypto::seal_keys(current.address, old_key(), &to).value(), current.held);
    CHECK(response.status == key_status::not_an_operator);
    CHECK(response.held == wire::key_ids{});
    CHECK(f.ring.key_count() == 1);
}

TEST_CASE("keys that would isolate the node, or were encrypted for another session, are rejected") {
    keeper_fixture f, other_session;
    CHECK(f.set_keys(new_key(), nullptr).status == key_status::nothing_in_common);
    auto const current = f.request(id_of('1'));
    auto const elsewhere = other_session.request(id_of('1'));
    auto const sealed = crypto::seal_keys(elsewhere.address, old_key(), nullptr).value();
    CHECK(f.request(id_of('1'), sealed, current.held).status == key_status::unreadable);
    CHECK(f.ring.key_id() == old_key().id());
}

TEST_CASE("a node whose key file is unset or deleted reports that its keys are not stored") {
    network_key const to = new_key();
    keeper_fixture without;
    CHECK_FALSE(without.set_keys(old_key(), &to).stored);
    CHECK(without.ring.knows(to.id()));

    scratch_directory const scratch;
    keeper_fixture gone{key_file(scratch, old_text + "a\n")};
    std::filesystem::remove(scratch.file("psk"));
    auto const response = gone.set_keys(old_key(), &to);
    CHECK(response.status == key_status::done);
    CHECK_FALSE(response.stored);
    CHECK(gone.ring.knows(to.id()));
    REQUIRE_FALSE(gone.logged.empty());
    CHECK(gone.logged[0].find("could not be saved") != std::string::npos);
}

TEST_CASE("a key pipe is never reread, and a rotation warns once that the key cannot be stored") {
    scratch_directory const scratch;
    REQUIRE(::mkfifo(scratch.file("psk").c_str(), 0600) == 0);
    keeper_fixture f{scratch.file("psk")};
    CHECK_FALSE(f.keeper.has_file());
    network_key const from = old_key(), to = new_key();
    CHECK_FALSE(f.set_keys(from, &to).stored);
    CHECK_FALSE(f.set_keys(to, &from).stored);
    CHECK_FALSE(f.set_keys(to, nullptr).stored);
    CHECK(f.ring.key_id() == to.id());
    CHECK(std::count_if(f.logged.begin(), f.logged.end(),
                        [](std::string const& line) { return line.find("in memory only") != line.npos; }) == 1);
}

TEST_CASE("a late request does not overwrite newer keys that another node wrote to a shared file") {
    scratch_directory const scratch;
    keeper_fixture f{key_file(scratch, old_text + "a\n")};
    network_key const to = new_key();
    auto const current = f.request(id_of('1'));
    auto const late = crypto::seal_keys(current.address, old_key(), &to).value();
    key_file(scratch, new_text + "b\n");
    auto const response = f.request(id_of('1'), late, current.held);
    CHECK(response.status == key_status::changed_since);
    CHECK(response.held == wire::key_ids{to.id(), to.id()});
    CHECK(crypto::load_network_keys(scratch.file("psk"))->first == to);
}

TEST_CASE("a node in an open network rejects key requests") {
    net::detail::key_keeper keeper{nullptr, "psk", {id_of('1')}};
    CHECK_FALSE(keeper.has_file());
    asio::io_context loop;
    auto const bytes = finish(loop, keeper.handle_request(loop.get_executor(), std::make_shared<net::stop_state>(),
                                                          id_of('1'), {}, [](discovery::notice const&) {}));
    CHECK(wire::key_answer::parse(bytes)->status == key_status::not_an_operator);
}
