// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of call batching.
#include <peerkit/data/maps/partition/call_batcher.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include <support/lone_host.hpp>

using namespace std::chrono_literals;
using namespace peerkit::data::detail;
using peerkit::data::data_error;

namespace {

/// A node that sends batches to itself.
struct loopback_batcher {
    tests::lone_host host;
    group participants{host, {}};
    call_batcher batcher{participants};
    std::map<std::string, peerkit::result<std::string>> outcomes;
    std::vector<call_batcher::ticket> tickets;

    void read(std::string const& key, peerkit::duration timeout = 10s) {
        peerkit::byte_sink encoded;
        msg::read_key_request{key}.write(encoded);
        batcher.enqueue({host.self, participants.token()}, request_kind::read_key, encoded.bytes(), host.time + timeout,
                        [this, key](peerkit::result<peerkit::byte_view> const& outcome) {
                            outcomes[key] = outcome.map([](peerkit::byte_view body) {
                                return std::string{msg::read_key_response::parse(body).value().value.value()};
                            });
                        });
    }
    /// Receives the first request and fills `tickets`.
    void receive() {
        batcher.flush();
        auto request = participants.accept(host.self, {}, host.requests.at(0).payload).value();
        participants.dispatch<msg::call_batch_request>(request, *this);
    }
    void handle(group::request const& request, msg::call_batch_request const& batch) {
        batcher.unpack<msg::read_key_request>(request.id, batch,
                                              [&](auto const& ticket, auto const&) { tickets.push_back(ticket); });
    }
    void deliver() { host.requests.at(0).then(host.answers.at(0)); }
};

} // namespace

TEST_CASE("each call in a batch gets its own result, in any order") {
    loopback_batcher s;
    s.read("first");
    s.read("second");
    s.receive();
    s.batcher.reject(s.tickets.at(1), data_error::map_full);
    CHECK(s.host.answers.empty());
    s.batcher.respond(s.tickets.at(0), msg::read_key_response{"value"});
    s.deliver();
    CHECK(s.outcomes.at("first").value() == "value");
    CHECK(s.outcomes.at("second").error() == data_error::map_full);
}

TEST_CASE("a call fails with busy if its result does not fit in the response") {
    loopback_batcher s;
    s.read("first");
    s.read("second");
    std::string const value(40'000, 'v');
    s.receive();
    for (auto const& ticket : s.tickets) s.batcher.respond(ticket, msg::read_key_response{value});
    s.deliver();
    CHECK(s.outcomes.at("first").value() == value);
    CHECK(s.outcomes.at("second").error() == data_error::busy);
}

TEST_CASE("calls with distant deadlines do not share a batch") {
    loopback_batcher s;
    s.read("patient", 10s);
    s.read("hasty", 1s);
    s.batcher.flush();
    CHECK(s.host.requests.size() == 2);
}

TEST_CASE("a result with an unknown index fails the batch") {
    loopback_batcher s;
    s.read("only");
    s.batcher.flush();
    s.host.requests.at(0).then(bytes{std::byte{0}, std::byte{1}, std::byte{1}, std::byte{0}});
    CHECK(s.outcomes.at("only").error() == data_error::malformed);
}
