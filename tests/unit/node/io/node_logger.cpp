// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of turning connection errors into log messages.
#include <peerkit/node/io/node_logger.hpp>

#include <doctest/doctest.h>

#include <cerrno>

using namespace peerkit;
using gossip::contact_error;

namespace {

node::trouble caused_by(error const& cause) { return {.why = cause, .where = {ip_address::v4(192, 0, 2, 7), 9000}}; }

} // namespace

TEST_CASE("refused and timed-out connections are classified as contact errors") {
    CHECK(net::detail::classify_cause(caused_by({net::net_error::dial_failed, ECONNREFUSED})).why ==
          contact_error::refused);
    CHECK(net::detail::classify_cause(caused_by({net::net_error::dial_timed_out, 5000})).why ==
          contact_error::timed_out);
    CHECK(net::detail::classify_cause(caused_by(gossip::gossip_error::stream_timed_out)).why ==
          contact_error::timed_out);
    CHECK(net::detail::classify_cause(caused_by({net::net_error::dial_failed, EHOSTUNREACH})).why ==
          net::net_error::dial_failed);
    CHECK(net::detail::classify_cause(caused_by(gossip::gossip_error::stream_refused)).why ==
          contact_error::closed_unanswered);
    CHECK(net::detail::classify_cause(caused_by(contact_error::other_network_key)).why ==
          contact_error::other_network_key);
}

TEST_CASE("a problem's warning has the full message as its text and a contact error as its code") {
    auto const warning = net::detail::to_warning(caused_by(contact_error::other_network_key));
    CHECK(warning.text == "192.0.2.7:9000 uses another network key");
    CHECK(warning.what == contact_error::other_network_key);
    CHECK(net::detail::to_warning(caused_by({net::net_error::dial_failed, EHOSTUNREACH})).what ==
          contact_error::not_connected);
}

TEST_CASE("a problem without a peer keeps its code and text in the warning") {
    node::trouble const problem{net::net_error::no_address, "add an address"};
    CHECK_FALSE(problem.has_peer());
    CHECK(problem.message() == "add an address");
    CHECK(net::detail::to_warning(problem).what == net::net_error::no_address);
    CHECK(to_string(net::detail::to_warning(problem)) == "add an address");
}
