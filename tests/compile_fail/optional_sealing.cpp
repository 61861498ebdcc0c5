// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A mistake in an optional part of a sealing policy is an error, rather than weaker encryption.
// expect: peerkit: a sealing policy with `begin_run` must satisfy `crypto::PairSealing`
// expect: peerkit: a sealing policy with `key_stream` must satisfy `crypto::StreamSealing`
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/gossip/engine.hpp>

using namespace peerkit;

// One mistake per type, because clang stops instantiating a class at its first failed assertion.
struct bad_begin_run : crypto::xchacha_sealing {
#if PEERKIT_COMPILE_FAIL
    [[nodiscard]] result<crypto::x25519_run> begin_run() const; // not noexcept
#endif
};

struct bad_key_stream : crypto::xchacha_sealing {
#if PEERKIT_COMPILE_FAIL
    result<std::unique_ptr<crypto::stream_keys>> key_stream(crypto::stream_side side);
#endif
};

gossip::engine<gossip::policies<crypto::fake_identity, bad_begin_run, seeded_rng>>::options const first;
gossip::engine<gossip::policies<crypto::fake_identity, bad_key_stream, seeded_rng>>::options const second;
