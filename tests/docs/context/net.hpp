// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the net layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_NET_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_NET_HPP

#include <context/host.hpp>
#include <peerkit/discovery/mdns.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/http/detail/pem_file.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>
#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/http_api/detail/node_json.hpp>
#include <peerkit/http_api/node_api.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/detail/command.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system_resolver.hpp>
#include <peerkit/io/detail/udp_transport.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/cares_resolver.hpp>
#include <peerkit/net/coroutine_strategy.hpp>
#include <peerkit/net/discovery_driver.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/http_client.hpp>
#include <peerkit/net/key_change.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/mdns_local_link.hpp>
#include <peerkit/net/node_metrics.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/read_config.hpp>
#include <peerkit/net/registry_server.hpp>
#include <peerkit/net/registry_thread.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/net/shared_state.hpp>
#include <peerkit/net/streams.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>
#include <peerkit/net/thread_shared_state.hpp>
#include <peerkit/net/thread_streams.hpp>
#include <peerkit/node/io/node_id_file.hpp>
#include <peerkit/node/node_logic.hpp>

#include <asio/co_spawn.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/read.hpp>
#include <asio/read_until.hpp>
#include <asio/steady_timer.hpp>
#include <asio/thread_pool.hpp>
#include <asio/write.hpp>

#include <fcntl.h>

#include <atomic>
#include <cerrno>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace examples {

extern asio::thread_pool pool;
extern asio::ip::tcp::socket socket;
extern asio::ip::tcp::endpoint const server;

extern char const* const argv[4];
extern bool done;
extern any_function const draw_frame;
extern net::node_thread own_thread;
extern net::key_owners owners;
extern std::map<std::string, std::string> cache;
extern net::node_api api;
extern node_id const another_member;
extern std::string const key_text, servers;
extern crypto::network_key new_key, old_key;
extern std::vector<gossip::request_id> jobs;

extern net::registry_storage storage;
extern std::vector<registry::durable_change> changes;
extern net::mdns_nic const interface;
extern std::vector<std::byte> const packet;

/// Answers an HTTP request of the program's own server.
extern any_function const answer;

} // namespace examples

#endif
