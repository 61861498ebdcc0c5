// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Readers of services and checks that need no Asio. tests/integration/compose_network.py tests those of the program.
#ifndef PEERKIT_TESTS_EXAMPLES_NODE_PLAIN_FLAGS_HPP
#define PEERKIT_TESTS_EXAMPLES_NODE_PLAIN_FLAGS_HPP

#include <node/compose/network_file.hpp>

#include <string>

/// Take the name before the first '=', and the INFO of a service after the second.
inline constexpr node_program::flag_readers plain_flags{
    [](std::string const& text) {
        std::size_t const first = text.find('='), last = text.rfind('=');
        return peerkit::service{text.substr(0, first), 0, first == last ? "" : text.substr(last + 1)};
    },
    [](std::string const& text) { return text.substr(0, text.find('=')); }};

#endif
