// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of keys and identities.
#define PEERKIT_KEYS_BODIES
#include <peerkit/crypto/impl/key_file.ipp>
#include <peerkit/crypto/impl/key_ring.ipp>
#include <peerkit/crypto/impl/noise.ipp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/open_network.hpp>
#include <peerkit/crypto/secure_rng.hpp>
