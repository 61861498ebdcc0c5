// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles net::node and net::open_node, and the sockets, timers and processes that run them.
// g++ warns that frames of coroutines hold lambdas, which other files could not name. No other file has to.
#if defined(__GNUC__) && !defined(__clang__)
#    pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif
#include <peerkit/http/detail/any_http_client.ipp>
#include <peerkit/http/detail/http_exchange.ipp>
#include <peerkit/http/detail/http_message.ipp>
#include <peerkit/io/detail/any_resolver.ipp>
#include <peerkit/io/detail/child_process.ipp>
#include <peerkit/io/detail/convert.ipp>
#include <peerkit/io/detail/handler_queue.ipp>
#include <peerkit/io/detail/interface_monitor.ipp>
#include <peerkit/io/detail/interfaces.ipp>
#include <peerkit/io/detail/node_timer.ipp>
#include <peerkit/io/detail/peer_routes.ipp>
#include <peerkit/io/detail/tasks.ipp>
#include <peerkit/net/discovery_driver.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/node/io/access_files.ipp>
#include <peerkit/node/io/address_advertiser.ipp>
#include <peerkit/node/io/completion.ipp>
#include <peerkit/node/io/coroutine_operation.ipp>
#include <peerkit/node/io/discovery_runner.ipp>
#include <peerkit/node/io/event_channel.ipp>
#include <peerkit/node/io/event_dispatcher.ipp>
#include <peerkit/node/io/flush_operation.ipp>
#include <peerkit/node/io/group_request.ipp>
#include <peerkit/node/io/inbox.ipp>
#include <peerkit/node/io/key_change.ipp>
#include <peerkit/node/io/key_keeper.ipp>
#include <peerkit/node/io/memory_keeper.ipp>
#include <peerkit/node/io/message.ipp>
#include <peerkit/node/io/message_handlers.ipp>
#include <peerkit/node/io/node_base.ipp>
#include <peerkit/node/io/node_id_file.ipp>
#include <peerkit/node/io/node_logger.ipp>
#include <peerkit/node/io/node_metrics.ipp>
#include <peerkit/node/io/node_runner.ipp>
#include <peerkit/node/io/node_runtime.ipp>
#include <peerkit/node/io/read_config.ipp>
#include <peerkit/node/io/request_tracker.ipp>
#include <peerkit/node/io/tcp_connections.ipp>

PEERKIT_BEGIN_NAMESPACE

template class net::basic_discovery_driver<net::any_resolver>;
template class net::basic_node<net::node::policies>;
template class net::basic_node<net::open_node::policies>;

PEERKIT_END_NAMESPACE
