// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in README.md and docs/ use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_PAGES_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_PAGES_HPP

#include <context/host.hpp>
#include <context/simnet.hpp>
#include <peerkit/discovery.hpp>
#include <peerkit/discovery/make_strategy.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/gossip/lifeguard.hpp>
#include <peerkit/http_api/node_api.hpp>
#include <peerkit/net/coroutine_strategy.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_metrics.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/net/shared_map.hpp>
#include <peerkit/net/thread_shared_state.hpp>
#include <peerkit/net/thread_streams.hpp>
#include <peerkit/node.hpp>
#include <peerkit/registry/make_strategy.hpp>
#include <peerkit/sim/default_world.hpp>
#include <peerkit/sim/replay.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <peerkit/store/file_store.hpp>
#include <peerkit/store/memory_store.hpp>
#include <peerkit/store/sqlite_store.hpp>
#include <support/sim/cpu.hpp>

#include <asio/experimental/awaitable_operators.hpp>
#include <asio/steady_timer.hpp>
#include <asio/write.hpp>

#include <iostream>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace examples {

extern asio::steady_timer timer;
extern any_function const write_file, send_to;
extern description about;
extern ip_endpoint const from;
extern byte_span const received;
extern std::uint64_t const seed;
extern node_id const db1, db2, db3, stolen, suspect;

asio::awaitable<std::string> ask_my_database(std::string query);
struct shout {
    std::string operator()(gossip::incoming const&) const;
};
struct print {
    void operator()(gossip::incoming const&) const;
};

extern discovery::strategy_context const context;
struct office_peers : discovery::static_list {
    office_peers(unsigned floor, std::uint16_t port);
};

extern std::shared_ptr<store::memory_shelf> const shelf;
extern sim::default_world world;

} // namespace examples

#endif
