// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of keys and identities.
#include <peerkit/crypto/detail/identity.ipp>
#include <peerkit/crypto/detail/key_file.ipp>
#include <peerkit/crypto/detail/key_ring.ipp>
#include <peerkit/crypto/detail/network_key.ipp>
#include <peerkit/crypto/detail/network_keys.ipp>
#include <peerkit/crypto/detail/noise.ipp>
