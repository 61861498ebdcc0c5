// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles net::node and net::open_node, and the sockets, timers and processes that run them.
// g++ warns that frames of coroutines hold lambdas, which other files could not name. No other file has to.
#if defined(__GNUC__) && !defined(__clang__)
#    pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif
#include <peerkit/net/discovery_driver.hpp>
#include <peerkit/net/impl/any_http_client.ipp>
#include <peerkit/net/impl/any_resolver.ipp>
#include <peerkit/net/impl/cancellation.ipp>
#include <peerkit/net/impl/child_process.ipp>
#include <peerkit/net/impl/completion.ipp>
#include <peerkit/net/impl/convert.ipp>
#include <peerkit/net/impl/coroutine_operation.ipp>
#include <peerkit/net/impl/entry_watch.ipp>
#include <peerkit/net/impl/event_channel.ipp>
#include <peerkit/net/impl/http_exchange.ipp>
#include <peerkit/net/impl/http_message.ipp>
#include <peerkit/net/impl/interfaces.ipp>
#include <peerkit/net/impl/key_change.ipp>
#include <peerkit/net/impl/message.ipp>
#include <peerkit/net/impl/node_base.ipp>
#include <peerkit/net/impl/node_id_file.ipp>
#include <peerkit/net/node.hpp>

PEERKIT_BEGIN_NAMESPACE

template class net::basic_discovery_driver<net::any_resolver>;
template class net::basic_node<net::node::policies>;
template class net::basic_node<net::open_node::policies>;

PEERKIT_END_NAMESPACE
