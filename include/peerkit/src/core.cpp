// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the sans-I/O parts of the registry server and the DNS server, and state directories.
#include <peerkit/core/detail/parameter_reader.ipp>
#include <peerkit/registry_server/detail/admission.ipp>
#include <peerkit/registry_server/detail/api_format.ipp>
#include <peerkit/registry_server/detail/authority.ipp>
#include <peerkit/registry_server/detail/heartbeat_watch.ipp>
#include <peerkit/registry_server/detail/pending_writes.ipp>
#include <peerkit/registry_server/detail/replica.ipp>
#include <peerkit/services/detail/dns_names.ipp>
#include <peerkit/services/detail/dns_picker.ipp>
#include <peerkit/services/detail/dns_zone.ipp>
#include <peerkit/store/detail/state_directory.ipp>
