// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/engine_core.hpp, a file for each concern, and those of its parts, which call one another.
#ifndef PEERKIT_GOSSIP_IMPL_ENGINE_CORE_IPP
#define PEERKIT_GOSSIP_IMPL_ENGINE_CORE_IPP

#include <peerkit/gossip/impl/accusations.ipp>
#include <peerkit/gossip/impl/broadcast_freshness.ipp>
#include <peerkit/gossip/impl/broadcast_tallies.ipp>
#include <peerkit/gossip/impl/broadcasts.ipp>
#include <peerkit/gossip/impl/connection_table.ipp>
#include <peerkit/gossip/impl/dial_backs.ipp>
#include <peerkit/gossip/impl/engine_access.ipp>
#include <peerkit/gossip/impl/engine_api.ipp>
#include <peerkit/gossip/impl/engine_context.ipp>
#include <peerkit/gossip/impl/engine_first_contact.ipp>
#include <peerkit/gossip/impl/engine_locating.ipp>
#include <peerkit/gossip/impl/engine_members.ipp>
#include <peerkit/gossip/impl/engine_packets.ipp>
#include <peerkit/gossip/impl/engine_relayed.ipp>
#include <peerkit/gossip/impl/engine_running.ipp>
#include <peerkit/gossip/impl/engine_streams.ipp>
#include <peerkit/gossip/impl/entries.ipp>
#include <peerkit/gossip/impl/exchanges.ipp>
#include <peerkit/gossip/impl/member_paths.ipp>
#include <peerkit/gossip/impl/own_addresses.ipp>
#include <peerkit/gossip/impl/own_record.ipp>
#include <peerkit/gossip/impl/own_relays.ipp>
#include <peerkit/gossip/impl/path_selector.ipp>
#include <peerkit/gossip/impl/probing.ipp>
#include <peerkit/gossip/impl/relaying.ipp>
#include <peerkit/gossip/impl/repair.ipp>
#include <peerkit/gossip/impl/request_retries.ipp>
#include <peerkit/gossip/impl/requests.ipp>
#include <peerkit/gossip/impl/serving.ipp>
#include <peerkit/gossip/impl/tcp_fallback.ipp>
#include <peerkit/gossip/impl/updates.ipp>

#endif
