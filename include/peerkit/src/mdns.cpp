// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the sockets of multicast DNS.
#include <peerkit/discovery/io/mdns_local_link.ipp>
#include <peerkit/discovery/io/mdns_sockets.ipp>
