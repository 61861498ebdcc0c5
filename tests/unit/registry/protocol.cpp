// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the registry protocol concept: what is one, and what lacks something.
#include <peerkit/registry/protocol.hpp>

#include <peerkit/discovery/detail/http_headers.hpp>

#include "support/plain_registry.hpp"

#include <doctest/doctest.h>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

static_assert(registry::check_protocol<peerkit_test::plain_protocol>());
static_assert(!registry::RegistryProtocol<int>);

struct without_forget : peerkit_test::plain_protocol {
    void forget() = delete;
};
static_assert(!registry::RegistryProtocol<without_forget> && !registry::HasProtocolForget<without_forget>);
static_assert(registry::HasProtocolAnswer<without_forget>);

} // namespace

TEST_CASE("a refusal is by default a bad reply") {
    registry::refused const no;
    CHECK(no.why == discovery::discovery_error::bad_reply);
    CHECK(registry::registrant{}.begins);
}

TEST_CASE("a reply says in seconds or by a date how long to wait; the date is measured by its own") {
    auto const wait = [](char const* text, char const* date) {
        return discovery::detail::retry_after({429, {}, {{"date", date}, {"retry-after", text}}});
    };
    char const* const now = "Thu, 31 Dec 2026 23:59:30 GMT";
    CHECK(wait("7", now) == 7s);
    CHECK(wait("Fri, 01 Jan 2027 00:01:00 GMT", now) == 90s);
    CHECK(wait("Sat, 01 Jan 2028 00:00:00 GMT", now) == 24h);
    CHECK(wait("Thu, 31 Dec 2026 23:59:29 GMT", now) == 0s);
    CHECK(wait("Fri, 01 Jan 2027 00:01:00 GMT", "") == 0s);
    for (char const* const text :
         {"soon", "", "-7", "7s", "Fri, 32 Jan 2027 00:01:00 GMT", "Fri, 01 anF 2027 00:01:00 GMT",
          "Friday, 01-Jan-27 00:01:00 GMT", "Fri, 01 Jan 2027 00:01:00 CET"}) {
        CAPTURE(text);
        CHECK(wait(text, now) == 0s);
    }
}
