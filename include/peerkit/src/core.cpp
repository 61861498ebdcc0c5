// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the discovery strategies that engine.cpp leaves out, and registries without their sockets.
#include <peerkit/core/impl/metrics_writer.ipp>
#include <peerkit/core/impl/parameter_reader.ipp>
#include <peerkit/discovery/impl/dns_pattern.ipp>
#include <peerkit/discovery/impl/dns_service.ipp>
#include <peerkit/discovery/impl/mdns.ipp>
#include <peerkit/discovery/impl/mdns_cache.ipp>
#include <peerkit/discovery/impl/mdns_records.ipp>
#include <peerkit/discovery/impl/name_sequence.ipp>
#include <peerkit/discovery/impl/provider.ipp>
#include <peerkit/discovery/impl/provider_schema.ipp>
#include <peerkit/discovery/impl/provider_table.ipp>
#include <peerkit/registry/impl/admission.ipp>
#include <peerkit/registry/impl/api_format.ipp>
#include <peerkit/registry/impl/authority.ipp>
#include <peerkit/registry/impl/listed_nodes.ipp>
#include <peerkit/registry/impl/node_table.ipp>
#include <peerkit/registry/impl/payload.ipp>
#include <peerkit/registry/impl/replica.ipp>
#include <peerkit/registry/impl/server_search.ipp>
#include <peerkit/store/impl/state_directory.ipp>
#include <peerkit/wire/impl/dns_message.ipp>
#include <peerkit/wire/impl/dns_name.ipp>
#include <peerkit/wire/impl/dns_writer.ipp>
