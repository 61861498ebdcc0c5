// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles net::node and net::open_node, and the sockets, timers and processes that run them.
// g++ warns that frames of coroutines hold lambdas, which other files could not name. No other file has to.
#if defined(__GNUC__) && !defined(__clang__)
#    pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif
#include <peerkit/net/discovery_driver.hpp>
#include <peerkit/net/impl/discovery/child_process.ipp>
#include <peerkit/net/impl/http/any_http_client.ipp>
#include <peerkit/net/impl/http/http_exchange.ipp>
#include <peerkit/net/impl/http/http_message.ipp>
#include <peerkit/net/impl/io/any_resolver.ipp>
#include <peerkit/net/impl/io/convert.ipp>
#include <peerkit/net/impl/io/handler_queue.ipp>
#include <peerkit/net/impl/io/interface_monitor.ipp>
#include <peerkit/net/impl/io/interfaces.ipp>
#include <peerkit/net/impl/io/node_timer.ipp>
#include <peerkit/net/impl/io/peer_routes.ipp>
#include <peerkit/net/impl/io/tasks.ipp>
#include <peerkit/net/impl/node/access_files.ipp>
#include <peerkit/net/impl/node/address_advertiser.ipp>
#include <peerkit/net/impl/node/completion.ipp>
#include <peerkit/net/impl/node/coroutine_operation.ipp>
#include <peerkit/net/impl/node/discovery_runner.ipp>
#include <peerkit/net/impl/node/event_channel.ipp>
#include <peerkit/net/impl/node/event_dispatcher.ipp>
#include <peerkit/net/impl/node/flush_operation.ipp>
#include <peerkit/net/impl/node/group_request.ipp>
#include <peerkit/net/impl/node/inbox.ipp>
#include <peerkit/net/impl/node/key_change.ipp>
#include <peerkit/net/impl/node/key_keeper.ipp>
#include <peerkit/net/impl/node/memory_keeper.ipp>
#include <peerkit/net/impl/node/message.ipp>
#include <peerkit/net/impl/node/message_handlers.ipp>
#include <peerkit/net/impl/node/node_base.ipp>
#include <peerkit/net/impl/node/node_id_file.ipp>
#include <peerkit/net/impl/node/node_logger.ipp>
#include <peerkit/net/impl/node/node_runner.ipp>
#include <peerkit/net/impl/node/node_runtime.ipp>
#include <peerkit/net/impl/node/read_config.ipp>
#include <peerkit/net/impl/node/request_tracker.ipp>
#include <peerkit/net/impl/node/tcp_connections.ipp>
#include <peerkit/net/node.hpp>

PEERKIT_BEGIN_NAMESPACE

template class net::basic_discovery_driver<net::any_resolver>;
template class net::basic_node<net::node::policies>;
template class net::basic_node<net::open_node::policies>;

PEERKIT_END_NAMESPACE
