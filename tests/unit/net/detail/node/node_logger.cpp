// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of net/trouble.hpp: what an error of a connection means.
#include <peerkit/net/detail/node/node_logger.hpp>

#include <doctest/doctest.h>

#include <cerrno>

using namespace peerkit;
using gossip::contact_error;

namespace {

node::trouble caused_by(error const& why) { return {{ip_address::v4(192, 0, 2, 7), 9000}, why}; }

} // namespace

TEST_CASE("a connection that the system reports as refused or as too slow gets that cause") {
    CHECK(net::detail::with_cause(caused_by({net::net_error::dial_failed, ECONNREFUSED})).why ==
          contact_error::refused);
    CHECK(net::detail::with_cause(caused_by({net::net_error::dial_timed_out, 5000})).why == contact_error::timed_out);
    CHECK(net::detail::with_cause(caused_by(gossip::gossip_error::stream_timed_out)).why == contact_error::timed_out);
    CHECK(net::detail::with_cause(caused_by({net::net_error::dial_failed, EHOSTUNREACH})).why ==
          net::net_error::dial_failed);
    CHECK(net::detail::with_cause(caused_by(gossip::gossip_error::stream_refused)).why ==
          contact_error::closed_unanswered);
    CHECK(net::detail::with_cause(caused_by(contact_error::other_network_key)).why == contact_error::other_network_key);
}

TEST_CASE("a notice of a trouble has the whole sentence as its text and a contact error as its reason") {
    auto const told = net::detail::notice_of(caused_by(contact_error::other_network_key));
    CHECK(told.text == "192.0.2.7:9000 uses another network key");
    CHECK(told.what == contact_error::other_network_key);
    CHECK(net::detail::notice_of(caused_by({net::net_error::dial_failed, EHOSTUNREACH})).what ==
          contact_error::not_connected);
}
