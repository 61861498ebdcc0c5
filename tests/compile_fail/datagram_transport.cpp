// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// check_datagram_transport names the member of DatagramTransport a type does not have, and the page that explains it.
// expect: peerkit: a DatagramTransport must be movable without throwing; see docs/internals/extend\.md
// expect: peerkit: a DatagramTransport needs `start\(datagram_taker\)`; see docs/internals/extend\.md
// expect: a DatagramTransport needs `send\(ip_endpoint const&, byte_view\)`; see docs/internals/extend\.md
// expect: peerkit: a DatagramTransport needs `flush\(\)`; see docs/internals/extend\.md
// expect: peerkit: a DatagramTransport needs `stop\(\)`; see docs/internals/extend\.md
// expect: peerkit: a DatagramTransport's optional `report_unreachable` takes an `unreachable_taker`
#include <peerkit/io/datagram_transport.hpp>

using namespace peerkit;

struct has_nothing {
    has_nothing(has_nothing const&) = delete;
    void report_unreachable(int);
};

#if PEERKIT_COMPILE_FAIL
static_assert(net::check_datagram_transport<has_nothing>());
#else
static_assert(net::check_datagram_transport<net::any_datagram_transport>());
static_assert(!net::DatagramTransport<has_nothing>);
#endif
