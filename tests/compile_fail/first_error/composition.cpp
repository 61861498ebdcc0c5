// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Common mistakes in composing a node. first_error.py compiles each one alone.
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/node_thread.hpp>

#include <asio/io_context.hpp>

#include <string>
#include <utility>

using namespace peerkit;

struct same_site {
    explicit same_site(std::string site);
    gossip::verdict on_announcement(wire::record_view const&, gossip::announcement_context const&) noexcept;
};
struct patient : gossip::corroborated {
    explicit patient(int seconds);
    [[nodiscard]] duration period(gossip::tunables const& t) const noexcept;
};
using policies = net::node::policies::with_announcements<same_site>::with_detector<patient>;

void compose(asio::io_context& loop, net::node_config config) {
#if MISTAKE == 1 // first error: a failure detector needs .*period.* const noexcept
    struct may_throw : gossip::corroborated {
        [[nodiscard]] duration period(gossip::tunables const& t) const { return t.probe_period; }
    };
    using mistaken = net::node::policies::with_detector<may_throw>;
#elif MISTAKE == 2  // first error: `admits` must be public and declared as
    struct not_const : gossip::accept_announcements {
        bool admits(node_id const&) noexcept { return false; }
    };
    using mistaken = net::node::policies::with_announcements<not_const>;
#elif MISTAKE == 3  // first error: the announcement handler has no default constructor
    (void)net::basic_node<policies>::create(loop.get_executor(), std::move(config), patient{6});
#elif MISTAKE == 4  // first error: the failure detector has no default constructor
    (void)net::basic_node<policies>::create(loop.get_executor(), std::move(config), same_site{"a"});
#elif MISTAKE == 5  // first error: not one of this node's policies
    struct derived : gossip::accept_announcements {};
    (void)net::node::create(loop.get_executor(), std::move(config), derived{});
#elif MISTAKE == 6  // first error: pass each one once
    (void)net::basic_node<policies>::create(loop, std::move(config), patient{6}, same_site{"a"}, patient{7});
#elif MISTAKE == 7  // first error: pass `std::move\(config\)`
    (void)net::node::create(asio::any_io_executor{loop.get_executor()}, config);
#elif MISTAKE == 8  // first error: pass `std::move\(config\)`
    (void)net::basic_node<policies>::create(loop, config, same_site{"a"}, patient{6});
#elif MISTAKE == 9  // first error: its `compress` would never be called
    struct never_active : wire::no_compression {
        std::size_t compress(byte_view, byte_span) noexcept { return 1; }
    };
    using mistaken = net::node::policies::with_compression<never_active>;
#elif MISTAKE == 20 // first error: pass `std::move\(config\)`
    (void)net::node_thread::start(config);
#elif MISTAKE == 21 // first error: pass `std::move\(config\)`
    (void)net::node_thread::start(config, [](net::node&) {});
#elif MISTAKE == 22 // first error: pass `std::move\(config\)`
    (void)net::basic_node_thread<net::basic_node<policies>>::start(config, same_site{"a"}, patient{6});
#elif MISTAKE == 23 // first error: pass `std::move\(config\)`
    (void)net::node_thread::create(config);
#elif MISTAKE == 24 // first error: not one of this node's policies
    (void)net::node_thread::start(std::move(config), patient{6});
#elif MISTAKE == 25 // first error: the handler has the wrong parameters
    (void)net::node_thread::start(std::move(config), [](int) {});
#elif MISTAKE == 26 // first error: basic_node_thread takes a node type
    (void)net::basic_node_thread<policies>::start(std::move(config), same_site{"a"}, patient{6});
#elif MISTAKE == 27 // first error: expected a discovery strategy or the result of its `create`
    config.discovery = discovery::first_of{discovery::static_list::create("db1"), "db2"};
#else
    (void)net::basic_node<policies>::create(loop, std::move(config), patient{6}, same_site{"a"});
#endif
}
