// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of mixed.cpp that is compiled without PEERKIT_COMPILED.
#include <peerkit/core/endpoint.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/node/node_logic.hpp> // some warnings appear only where the bodies are inline

#include <string>

#ifdef PEERKIT_COMPILED
#    error "this file is to see the bodies"
#endif

std::string read_by_headers_alone(std::string const& text);

std::string read_by_headers_alone(std::string const& text) {
    auto const read = peerkit::endpoint::parse(text);
    return read && peerkit::crypto::ed25519_identity::generate() ? read->to_string() : std::string{};
}
