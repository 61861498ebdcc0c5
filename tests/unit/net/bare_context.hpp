// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The context of a node without sockets, for tests of its parts.
#ifndef PEERKIT_TESTS_UNIT_NET_BARE_CONTEXT_HPP
#define PEERKIT_TESTS_UNIT_NET_BARE_CONTEXT_HPP

#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/node_logic.hpp>

#include "unit/net/nodes.hpp"

#include <asio/io_context.hpp>

#include <memory>
#include <utility>
#include <vector>

namespace net_test {

/// Drops the actions of its logic, and counts how often it was to carry them out.
class bare_context final : public peerkit::net::detail::node_context {
public:
    bare_context(asio::io_context& loop, std::vector<peerkit::typed_address> addresses)
        : node_context{loop.get_executor(), make_logic(std::move(addresses)), {}} {}

    void start() {
        REQUIRE(logic().start(now(), outbox()));
        set_started();
    }
    void carry_out() override {
        outbox().clear();
        ++turns;
    }
    void carry_out_and_complete() override { carry_out(); }

    int turns = 0;

private:
    static std::unique_ptr<logic_type> make_logic(std::vector<peerkit::typed_address> addresses) {
        namespace crypto = peerkit::crypto;
        REQUIRE(crypto::ensure_sodium());
        peerkit::node::node_options options;
        options.self.name = "bare";
        options.self.gossip_port = 7946;
        options.self.addresses = std::move(addresses);
        return std::make_unique<peerkit::node::node_logic<node::policies>>(
            crypto::ed25519_identity::generate().value(), crypto::xchacha_sealing{test_key()},
            crypto::secure_rng::make().value(), std::move(options));
    }
};

} // namespace net_test

#endif
