// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a batch reaches the functions of a subscription.
#include <peerkit/data/pubsub/io/topic_handlers.hpp>

#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/net/pubsub.hpp>

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>

namespace {

/// A gap of two messages, and then the messages "a", "b" and "c".
struct handled_batch {
    handled_batch() {
        for (char const* text : {"a", "b", "c"})
            peerkit::wire::detail::write_message(messages, "", peerkit::as_bytes(text));
    }
    void call() {
        handlers.call(peerkit::net::topic_batch{nullptr, {{}, 2}, "t", messages.bytes()}, [] { return true; });
    }

    peerkit::byte_sink messages;
    std::string calls;
    peerkit::net::detail::topic_handlers handlers{
        {}, [this](auto const& gap) { calls += std::to_string(gap.count); }, [this] { calls += '!'; }};
};

} // namespace

TEST_CASE("a gap comes before the messages, and an exception costs only its own message") {
    handled_batch s;
    s.handlers.on_message = [&](auto const& m) {
        if (m.text() == "b") throw std::runtime_error{"no"};
        s.calls += m.text();
    };
    s.call();
    CHECK(s.calls == "2a!c");
}

TEST_CASE("a handler that ends its subscription gets no more of the batch") {
    handled_batch s;
    s.handlers.on_message = [&](auto const& m) {
        s.calls += m.text();
        s.handlers.has_ended = true;
    };
    s.call();
    CHECK(s.calls == "2a");
}
