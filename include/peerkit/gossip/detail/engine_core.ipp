// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The definitions of gossip/engine_core.hpp and of its components, which call each other.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_CORE_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_CORE_IPP

#include <peerkit/gossip/connections/connection_table.ipp>
#include <peerkit/gossip/connections/engine_first_contact.ipp>
#include <peerkit/gossip/connections/engine_streams.ipp>
#include <peerkit/gossip/connections/tcp_fallback.ipp>
#include <peerkit/gossip/connections/transport.ipp>
#include <peerkit/gossip/detail/engine_access.ipp>
#include <peerkit/gossip/detail/engine_api.ipp>
#include <peerkit/gossip/detail/engine_context.ipp>
#include <peerkit/gossip/detail/engine_members.ipp>
#include <peerkit/gossip/detail/engine_packets.ipp>
#include <peerkit/gossip/detail/engine_rollback.ipp>
#include <peerkit/gossip/detail/engine_running.ipp>
#include <peerkit/gossip/detail/engine_snapshot.ipp>
#include <peerkit/gossip/detail/signature_checker.ipp>
#include <peerkit/gossip/detail/upcalls.ipp>
#include <peerkit/gossip/detection/accusations.ipp>
#include <peerkit/gossip/detection/probe_requests.ipp>
#include <peerkit/gossip/detection/probe_schedule.ipp>
#include <peerkit/gossip/detection/prober.ipp>
#include <peerkit/gossip/detection/transitions.ipp>
#include <peerkit/gossip/dissemination/departure_sync.ipp>
#include <peerkit/gossip/dissemination/departures.ipp>
#include <peerkit/gossip/dissemination/digest_sync.ipp>
#include <peerkit/gossip/dissemination/entries.ipp>
#include <peerkit/gossip/dissemination/own_record.ipp>
#include <peerkit/gossip/dissemination/peer_selector.ipp>
#include <peerkit/gossip/dissemination/push_pull.ipp>
#include <peerkit/gossip/dissemination/updates.ipp>
#include <peerkit/gossip/messaging/broadcast_recovery.ipp>
#include <peerkit/gossip/messaging/broadcast_sending.ipp>
#include <peerkit/gossip/messaging/broadcasts.ipp>
#include <peerkit/gossip/messaging/request_client.ipp>
#include <peerkit/gossip/messaging/request_drain.ipp>
#include <peerkit/gossip/messaging/request_retries.ipp>
#include <peerkit/gossip/messaging/request_server.ipp>
#include <peerkit/gossip/nat/dial_backs.ipp>
#include <peerkit/gossip/nat/engine_addresses.ipp>
#include <peerkit/gossip/nat/engine_relayed.ipp>
#include <peerkit/gossip/nat/member_paths.ipp>
#include <peerkit/gossip/nat/own_addresses.ipp>
#include <peerkit/gossip/nat/own_relays.ipp>
#include <peerkit/gossip/nat/path_selector.ipp>
#include <peerkit/gossip/nat/relay_server.ipp>

#endif
