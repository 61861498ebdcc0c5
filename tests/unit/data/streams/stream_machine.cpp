// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of byte streams through the public API, in a simulated cluster.
#include <peerkit/data/streams/stream_machine.hpp>

#include <peerkit/net/streams.hpp>

#include <asio/bind_cancellation_slot.hpp>
#include <asio/read.hpp>
#include <asio/write.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "support/data_clusters.hpp"

using namespace std::chrono_literals;
using peerkit::data::data_error;
using peerkit::net::or_throw;
using tests::node_index;

namespace {

struct stream_app {
    using handler = std::function<void(asio::error_code, std::size_t)>;

    stream_app(peerkit::net::node_base& self, peerkit::data::stream_options const& options)
        : transfers{or_throw(peerkit::net::streams::open(self, options))} {}

    void read_all() {
        asio::async_read(stream, asio::dynamic_buffer(received), handler{[this](auto end, auto) { read_end = end; }});
    }
    void send_and_finish(std::size_t size) {
        for (std::size_t i = 0; sent.size() < size; ++i) sent += std::to_string(i) + std::string(997, '.');
        asio::async_write(
            stream, asio::buffer(sent), handler{[this](asio::error_code failure, auto) {
                if (failure)
                    write_end = failure;
                else
                    stream.finish([this](auto done) { write_end = done ? asio::error_code{} : done.error().code(); });
            }});
    }

    std::optional<peerkit::net::streams> transfers;
    peerkit::net::stream_listener listener = or_throw(transfers->listen("files"));
    peerkit::net::stream stream;
    std::string sent, received;
    std::optional<asio::error_code> read_end, write_end;
};

/// Nodes 1 and 2 are the ends of a stream. Node 0 is a relay if they are behind NAT.
struct stream_cluster : tests::data_cluster<stream_app> {
    explicit stream_cluster(peerkit::data::stream_options const& options = {}, bool is_relayed = false)
        : data_cluster{0, [options](auto& self, node_index) { return std::make_unique<stream_app>(self, options); }} {
        if (is_relayed) {
            make_relay(0);
            for (node_index const i : {1U, 2U}) put_behind(i, add_router({.ports = peerkit::sim::port_choice::random}));
        }
        spawn_many(3);
        run_for(15s);
        apps[1].stream = or_throw(connect(1, 2));
        apps[2].stream = or_throw(run(2, apps[2].listener.accept()));
    }
    [[nodiscard]] peerkit::result<peerkit::net::stream> connect(node_index from, node_index to,
                                                                char const* name = "files") {
        return run(from, apps[from].transfers->connect(id_of(to), name));
    }
    void begin_transfer(std::size_t size) {
        apps[1].send_and_finish(size);
        apps[2].read_all();
        REQUIRE(eventually([&] { return apps[2].received.size() > size / 4; }));
    }
    [[nodiscard]] bool arrives(node_index from, node_index to, peerkit::duration timeout = 1min) {
        return eventually([&] { return apps[from].write_end && apps[to].read_end; }, timeout) &&
               !*apps[from].write_end && *apps[to].read_end == asio::error::eof && apps[to].received == apps[from].sent;
    }
};

} // namespace

TEST_CASE("a stream fills a distant link, and carries a reply after a half-close") {
    stream_cluster c;
    c.net().set_profile(peerkit::sim::link_profile::intercontinental);
    CHECK(c.apps[2].stream.peer() == c.id_of(1));
    c.apps[1].send_and_finish(12'000'000);
    c.apps[2].read_all();
    CHECK(c.arrives(1, 2, 3200ms));
    CHECK(c.run(1, c.apps[1].stream.send_some(peerkit::as_bytes("late"))).error() == data_error::stream_closed);
    c.apps[2].send_and_finish(10);
    c.apps[1].read_all();
    CHECK(c.arrives(2, 1));
}

TEST_CASE("a stream survives packet loss and a dead connection, directly and through a relay") {
    for (bool const is_relayed : {false, true}) {
        stream_cluster c{{}, is_relayed};
        c.net().set_default({.latency_min = 20ms, .latency_max = 40ms, .loss = 20'000});
        c.begin_transfer(3'000'000);
        c.silence_streams(1);
        CHECK_FALSE(c.arrives(1, 2, 1500ms)); // the stall takes two seconds to detect
        std::size_t const before = c.apps[2].received.size();
        CHECK(c.eventually([&] { return c.apps[2].received.size() > before; }, 4s));
        CHECK(c.arrives(1, 2));
        CHECK((c[0].counters().bytes_relayed > 3'000'000) == is_relayed);
    }
}

TEST_CASE("a reader that pauses holds the writer at the window, without a timeout") {
    stream_cluster c{{.receive_window = 100'000}};
    c.apps[1].send_and_finish(1'000'000);
    c.run_for(122s); // between two keepalives, which would also carry credit
    CHECK_FALSE(c.apps[1].write_end);
    CHECK(c.bytes_received[2] < 105'000);
    c.apps[2].read_all();
    CHECK(c.arrives(1, 2, 1s));
}

TEST_CASE("a broken stream is an error, never a clean end") {
    stream_cluster c;
    c.net().set_profile(peerkit::sim::link_profile::home);
    c.begin_transfer(3'000'000);
    SUBCASE("closed") { c.apps[1].stream.close(); }
    SUBCASE("streams destroyed") { c.apps[1].transfers.reset(); }
    SUBCASE("power loss") { c.power_off(1); }
    SUBCASE("left") { c.leave(1); }
    SUBCASE("restarted") {
        c.crash(1);
        c.restart(1);
    }
    REQUIRE(c.eventually([&] { return c.apps[2].read_end.has_value(); }, 10s));
    CHECK(*c.apps[2].read_end == peerkit::error{data_error::stream_reset}.code());
}

TEST_CASE("a stream times out if only its keepalives get through") {
    stream_cluster c;
    for (node_index const i : {1U, 2U}) c.net().refuse_streams(i);
    c.apps[1].send_and_finish(100'000);
    REQUIRE(c.eventually([&] { return c.apps[1].write_end.has_value(); }, 31s));
    CHECK(*c.apps[1].write_end == peerkit::error{data_error::stream_stalled}.code());
}

TEST_CASE("a finished stream stays readable after its writer is gone") {
    stream_cluster c;
    c.apps[1].send_and_finish(200'000);
    c.run_for(1s);
    c.apps[1].stream.close();
    c.run_for(1min);
    c.apps[2].read_all();
    CHECK(c.arrives(1, 2));
}

TEST_CASE("a stream is refused within a round trip, with the reason") {
    stream_cluster c{{.max_streams = 1}};
    auto const start = c.elapsed();
    CHECK(c.connect(0, 2, "other").error() == data_error::no_listener);
    CHECK(c.connect(0, 2).error() == data_error::stream_limit);
    CHECK(c.connect(1, 0).error() == data_error::stream_limit);
    c.apps[2].transfers.reset();
    CHECK(c.connect(0, 2).error() == data_error::streams_unsupported);
    CHECK(c.elapsed() - start < 100ms);
    CHECK(c.apps[0].transfers->listen("files").error() == data_error::name_in_use);
}

TEST_CASE("a cancelled read consumes nothing, and a second read is refused") {
    stream_cluster c;
    std::array<std::byte, 8> buffer{};
    asio::cancellation_signal signal;
    asio::error_code outcome;
    c.apps[2].stream.async_read_some(
        asio::buffer(buffer),
        asio::bind_cancellation_slot(signal.slot(), [&](asio::error_code failure, std::size_t) { outcome = failure; }));
    CHECK(c.run(2, c.apps[2].stream.receive_some(buffer)).error() == data_error::operation_pending);
    CHECK(c.run(2, c.apps[2].stream.receive_some(peerkit::byte_span{})) == 0U); // as Asio's TLS stream does
    signal.emit(asio::cancellation_type::total);
    c.apps[1].send_and_finish(10);
    c.run_for(1s);
    CHECK(outcome == asio::error::operation_aborted);
    c.apps[2].read_all();
    CHECK(c.arrives(1, 2));
}

TEST_CASE("a read loses nothing if its data and its timeout are both due when a pause ends") {
    stream_cluster c;
    std::array<std::byte, 8> buffer{};
    asio::cancellation_signal signal;
    std::optional<peerkit::result<std::size_t>> outcome;
    c.apps[2].stream.receive_some(buffer,
                                  asio::bind_cancellation_slot(signal.slot(), [&](auto size) { outcome = size; }));
    peerkit::net::node_timer timer{c[2].executor(), 10ms};
    timer.async_wait([&](asio::error_code) { signal.emit(asio::cancellation_type::total); });
    c.run_for(1ms);
    c.pause(2);
    c.apps[1].send_and_finish(10);
    c.run_for(50ms);
    c.resume(2);
    c.run_for(1s);
    CHECK(outcome.value().error() == peerkit::net::net_error::cancelled);
    c.apps[2].read_all();
    CHECK(c.arrives(1, 2));
}

TEST_CASE("send queues a whole buffer, unless it is cancelled") {
    stream_cluster c{{.receive_window = 100'000}};
    std::string const text(1'000'000, 'x');
    asio::cancellation_signal signal;
    std::optional<peerkit::result<void>> outcome;
    c.apps[1].stream.send(text, asio::bind_cancellation_slot(signal.slot(), [&](auto sent) { outcome = sent; }));
    c.run_for(1s);
    signal.emit(asio::cancellation_type::total); // some bytes have been sent
    c.run_for(1s);
    CHECK_FALSE(outcome);
    SUBCASE("cancelled") {
        signal.emit(asio::cancellation_type::terminal);
        c.run_for(1s);
        CHECK(outcome.value().error() == peerkit::net::net_error::cancelled);
    }
    SUBCASE("read") {
        c.apps[2].read_all();
        c.run_for(1s);
        CHECK(outcome.value());
        CHECK(c.run(1, c.apps[1].stream.finish()));
        CHECK((c.apps[2].received == text));
    }
}

TEST_CASE("finish succeeds after the peer has closed, if and only if every byte had arrived") {
    for (bool const is_late : {false, true}) {
        stream_cluster c;
        if (is_late) c.apps[2].stream.close();
        static_cast<void>(c.run(1, c.apps[1].stream.send_some(peerkit::as_bytes("all"))));
        c.run_for(1s);
        c.apps[2].stream.close();
        CHECK(c.run(1, c.apps[1].stream.finish()).has_value() != is_late);
    }
}

TEST_CASE("a listener that never accepts leaves room for other listeners") {
    stream_cluster c{{.max_streams = 4}};
    auto const ignored = or_throw(c.apps[2].transfers->listen("ignored"));
    for (int i = 0; i < 4; ++i) CHECK(c.connect(0, 2, "ignored").has_value() == (i < 2));
    CHECK(c.connect(0, 2));
}
