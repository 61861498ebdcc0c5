// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One end of a stream whose handshake and frames the test carries itself.
#ifndef PEERKIT_TESTS_SUPPORT_STREAM_END_HPP
#define PEERKIT_TESTS_SUPPORT_STREAM_END_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/gossip/connections/stream_session.hpp>
#include <peerkit/gossip/engine.hpp>
#include <peerkit/gossip/policies.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "puppet.hpp"

namespace tests {

inline peerkit::crypto::network_key key_of(unsigned char seed) {
    std::array<std::byte, 32> const raw{std::byte{seed}, std::byte{1}};
    return peerkit::crypto::network_key::from_bytes(raw).value();
}

template <typename Sealing>
Sealing sealing_of(unsigned char seed) {
    if constexpr (std::is_same_v<Sealing, peerkit::crypto::fake_sealing>)
        return Sealing{seed};
    else
        return Sealing{key_of(seed)};
}

/// Numbers its objects, so that no two of them draw the same random numbers.
template <typename Sealing, typename Identity = peerkit::crypto::fake_identity, typename Random = peerkit::seeded_rng>
struct stream_end : peerkit::gossip::engine<peerkit::gossip::policies<Identity, Sealing, Random>> {
    using engine = peerkit::gossip::engine<peerkit::gossip::policies<Identity, Sealing, Random>>;
    using session = peerkit::gossip::detail::stream_session;

    explicit stream_end(Identity who, unsigned char key = 1, peerkit::network_id network = {})
        : stream_end{std::move(who), sealing_of<Sealing>(key), Random{++made}, network} {}
    stream_end(Identity who, Sealing seal_with, Random words, peerkit::network_id const& network)
        : engine{std::move(who), std::move(seal_with), std::move(words), options_for(network)} {}

    static typename engine::options options_for(peerkit::network_id const& network) {
        typename engine::options chosen;
        chosen.network = network;
        return chosen;
    }
    [[nodiscard]] Sealing& keys() { return engine::seal(); }

    /// The next message; empty if there is none.
    [[nodiscard]] bytes write() {
        bytes room(session::max_message_size);
        room.resize(stream.write(this->as_stream_owner(this->policy_objects()), room).value_or(0));
        return room;
    }
    [[nodiscard]] auto read(bytes message) {
        return stream.read(this->as_stream_owner(this->policy_objects()), message);
    }
    [[nodiscard]] bytes say(unsigned char value) {
        constexpr std::size_t size = peerkit::wire::message_head; // the shortest packet
        bytes frame(stream.head() + size + peerkit::crypto::stream_keys::tag);
        frame[stream.head()] = std::byte{value};
        frame.resize(stream.seal(this->as_stream_owner(this->policy_objects()), frame, size));
        return frame;
    }
    /// What `say` was given, or 0 if the frame does not open.
    [[nodiscard]] unsigned hear(bytes frame) {
        auto const text = stream.open(this->as_stream_owner(this->policy_objects()), frame);
        return text ? std::to_integer<unsigned>(text->front()) : 0;
    }

    static inline std::uint64_t made = 0;
    session stream{};
};

} // namespace tests

#endif
