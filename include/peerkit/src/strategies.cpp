// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the discovery strategies that engine.cpp leaves out and that need neither JSON nor sockets.
#include <peerkit/discovery/detail/dns_pattern.ipp>
#include <peerkit/discovery/detail/dns_service.ipp>
#include <peerkit/discovery/detail/mdns.ipp>
#include <peerkit/discovery/detail/name_sequence.ipp>
#include <peerkit/discovery/detail/provider.ipp>
#include <peerkit/discovery/detail/provider_schema.ipp>
#include <peerkit/discovery/detail/provider_table.ipp>
#include <peerkit/discovery/io/cares_options.ipp>
#include <peerkit/discovery/mdns/mdns_cache.ipp>
#include <peerkit/discovery/mdns/mdns_records.ipp>
#include <peerkit/registry/detail/known_nodes.ipp>
#include <peerkit/registry/detail/listed_names.ipp>
#include <peerkit/registry/detail/node_table.ipp>
#include <peerkit/registry/detail/payload.ipp>
#include <peerkit/registry/detail/server_list.ipp>
#include <peerkit/registry/detail/server_search.ipp>
#include <peerkit/wire/detail/dns_message.ipp>
#include <peerkit/wire/detail/dns_name.ipp>
#include <peerkit/wire/detail/dns_writer.ipp>
