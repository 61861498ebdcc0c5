// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the sans-I/O parts of the registry server, the DNS server and metrics, and state directories.
#include <peerkit/core/impl/metrics_writer.ipp>
#include <peerkit/core/impl/parameter_reader.ipp>
#include <peerkit/node/impl/dns_names.ipp>
#include <peerkit/node/impl/dns_zone.ipp>
#include <peerkit/registry/impl/admission.ipp>
#include <peerkit/registry/impl/api_format.ipp>
#include <peerkit/registry/impl/authority.ipp>
#include <peerkit/registry/impl/heartbeat_watch.ipp>
#include <peerkit/registry/impl/pending_writes.ipp>
#include <peerkit/registry/impl/replica.ipp>
#include <peerkit/store/impl/state_directory.ipp>
