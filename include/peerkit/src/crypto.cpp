// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of keys and identities.
#include <peerkit/crypto/impl/identity.ipp>
#include <peerkit/crypto/impl/key_file.ipp>
#include <peerkit/crypto/impl/key_ring.ipp>
#include <peerkit/crypto/impl/network_key.ipp>
#include <peerkit/crypto/impl/network_keys.ipp>
#include <peerkit/crypto/impl/noise.ipp>
