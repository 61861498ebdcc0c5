// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// basic_node: what depends on its policies.
#ifndef PEERKIT_NODE_IO_NODE_HPP
#define PEERKIT_NODE_IO_NODE_HPP

#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/node/node_logic.hpp>

#include <concepts>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

template <typename Policies>
result<basic_node<Policies>> basic_node<Policies>::assemble(asio::any_io_executor executor, node_config config,
                                                            seats with, typename Policies::anti_entropy anti_entropy,
                                                            typename Policies::detector detector,
                                                            typename Policies::compression compression,
                                                            gossip::detail::selection_of<Policies> selection) {
    network_id const network = crypto::network_id_of(config.network);
    node_id const self = with.identity.id();
    auto const make = [&](peerkit::node::node_options options) -> made_logic {
        auto logic =
            std::make_unique<logic_type>(std::move(with.identity), std::move(with.seal), std::move(with.random),
                                         std::move(options), std::move(with.handler), std::move(anti_entropy),
                                         std::move(detector), std::move(compression), std::move(selection));
        crypto::xchacha_sealing* keys = nullptr;
        if constexpr (std::derived_from<typename Policies::sealing, crypto::xchacha_sealing>) keys = &logic->keys();
        return {std::move(logic), keys};
    };
    basic_node made;
    auto const opened = made.open(std::move(executor), std::move(config), network, self,
                                  &crypto::verify_record<typename Policies::signing>, make);
    if (!opened) return fail(opened.error());
    return made;
}

template <typename Policies>
typename basic_node<Policies>::logic_type const& basic_node<Policies>::logic() const noexcept {
    return static_cast<logic_type const&>(logic_core());
}

template <typename Policies>
typename Policies::sealing& basic_node<Policies>::keys() noexcept {
    recheck_keys();
    return static_cast<logic_type&>(logic_core()).keys();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
