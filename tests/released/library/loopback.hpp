// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Nodes on 127.0.0.1 that share a key, and a loop that runs until something has happened.
#pragma once

#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/node.hpp>

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <string>

/// Checks a condition, and says what it means if it does not hold.
inline void need(bool holds, std::string const& meaning) { CHECK_MESSAGE(holds, meaning); }

/// The configuration of the node "n<number>", whose id depends only on the number.
inline peerkit::net::node_config configure(int number, std::string const& peers = "") {
    std::array<std::byte, 32> seed{};
    for (std::byte& one : seed) one = static_cast<std::byte>(number + (&one - seed.data()));
    peerkit::net::node_config config;
    config.identity = peerkit::crypto::ed25519_identity::from_seed(seed).value();
    config.self.name = "n" + std::to_string(number);
    config.key = peerkit::crypto::network_key::parse(std::string(60, '7') + "beef").value();
    config.listen.address = peerkit::ip_address::v4(127, 0, 0, 1);
    config.listen.port = 0;
    config.tunables = peerkit::gossip::local();
    config.discovery = peerkit::discovery::static_list::create(peers).value();
    return config;
}

/// Runs the loop until `done()` is true, for 60 seconds at most.
template <typename Condition>
bool until(asio::io_context& loop, Condition&& done) {
    auto const end = std::chrono::steady_clock::now() + std::chrono::seconds{60};
    while (!done()) {
        if (std::chrono::steady_clock::now() > end) return false;
        loop.restart();
        loop.run_for(std::chrono::milliseconds{10});
    }
    return true;
}

/// Whether each of these nodes has all of them as members, and suspects none.
template <typename... Nodes>
bool together(Nodes const&... nodes) {
    return ((nodes.ids({.unsuspected = true}).size() == sizeof...(Nodes)) && ...);
}
