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

template <typename Sealing>
void construct_engine(crypto::fake_identity identity, Sealing seal) {
    using policies = gossip::policies<crypto::fake_identity, Sealing, seeded_rng>;
    gossip::engine<policies> const engine{identity, std::move(seal), seeded_rng{1}, {}};
}
template void construct_engine(crypto::fake_identity, bad_begin_run);
template void construct_engine(crypto::fake_identity, bad_key_stream);
