// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The definitions of gossip/engine_core.hpp and of its components, which call each other.
#ifndef PEERKIT_GOSSIP_IMPL_ENGINE_CORE_IPP
#define PEERKIT_GOSSIP_IMPL_ENGINE_CORE_IPP

#include <peerkit/gossip/impl/connections/connection_table.ipp>
#include <peerkit/gossip/impl/connections/engine_first_contact.ipp>
#include <peerkit/gossip/impl/connections/engine_streams.ipp>
#include <peerkit/gossip/impl/connections/tcp_fallback.ipp>
#include <peerkit/gossip/impl/connections/transport.ipp>
#include <peerkit/gossip/impl/detection/accusations.ipp>
#include <peerkit/gossip/impl/detection/probe_requests.ipp>
#include <peerkit/gossip/impl/detection/probe_schedule.ipp>
#include <peerkit/gossip/impl/detection/prober.ipp>
#include <peerkit/gossip/impl/dissemination/digest_sync.ipp>
#include <peerkit/gossip/impl/dissemination/entries.ipp>
#include <peerkit/gossip/impl/dissemination/own_record.ipp>
#include <peerkit/gossip/impl/dissemination/peer_selector.ipp>
#include <peerkit/gossip/impl/dissemination/push_pull.ipp>
#include <peerkit/gossip/impl/dissemination/updates.ipp>
#include <peerkit/gossip/impl/engine_access.ipp>
#include <peerkit/gossip/impl/engine_api.ipp>
#include <peerkit/gossip/impl/engine_context.ipp>
#include <peerkit/gossip/impl/engine_members.ipp>
#include <peerkit/gossip/impl/engine_packets.ipp>
#include <peerkit/gossip/impl/engine_rollback.ipp>
#include <peerkit/gossip/impl/engine_running.ipp>
#include <peerkit/gossip/impl/engine_verdicts.ipp>
#include <peerkit/gossip/impl/messaging/broadcast_recovery.ipp>
#include <peerkit/gossip/impl/messaging/broadcasts.ipp>
#include <peerkit/gossip/impl/messaging/request_client.ipp>
#include <peerkit/gossip/impl/messaging/request_drain.ipp>
#include <peerkit/gossip/impl/messaging/request_retries.ipp>
#include <peerkit/gossip/impl/messaging/request_server.ipp>
#include <peerkit/gossip/impl/nat/dial_backs.ipp>
#include <peerkit/gossip/impl/nat/engine_addresses.ipp>
#include <peerkit/gossip/impl/nat/engine_relayed.ipp>
#include <peerkit/gossip/impl/nat/member_paths.ipp>
#include <peerkit/gossip/impl/nat/own_addresses.ipp>
#include <peerkit/gossip/impl/nat/own_relays.ipp>
#include <peerkit/gossip/impl/nat/path_selector.ipp>
#include <peerkit/gossip/impl/nat/relay_server.ipp>
#include <peerkit/gossip/impl/signature_checker.ipp>

#endif
