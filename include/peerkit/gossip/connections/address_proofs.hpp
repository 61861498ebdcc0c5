// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stateless challenges that prove a member is at an address.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_ADDRESS_PROOFS_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_ADDRESS_PROOFS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// An announced address is only a claim until its owner acknowledges a ping that was sent there. As with SYN cookies,
/// that ping's nonce is a keyed hash of the member, the address and the time, so nothing is stored per challenge. A
/// nonce is valid for the current and the next epoch of about a minute.
class address_proofs {
public:
    /// @param key a secret of this node
    explicit constexpr address_proofs(crypto::siphash_key const& key) noexcept : key_{key} {}

    /// Never zero.
    [[nodiscard]] constexpr std::uint64_t nonce(short_id member, ip_endpoint const& where,
                                                time_point now) const noexcept {
        return hash_of(member, where, epoch(now));
    }
    /// Whether an ack with this nonce answers a recent challenge.
    [[nodiscard]] constexpr bool proves(std::uint64_t nonce, short_id member, ip_endpoint const& where,
                                        time_point now) const noexcept {
        return nonce == hash_of(member, where, epoch(now)) || nonce == hash_of(member, where, epoch(now) - 1);
    }

private:
    /// An epoch lasts 2^36 ns, or 69 seconds.
    [[nodiscard]] static constexpr std::uint64_t epoch(time_point now) noexcept {
        return static_cast<std::uint64_t>(now.time_since_epoch().count()) >> 36U;
    }
    [[nodiscard]] constexpr std::uint64_t hash_of(short_id member, ip_endpoint const& where,
                                                  std::uint64_t epoch) const noexcept {
        crypto::siphash hash{key_};
        hash.number(static_cast<std::uint64_t>(member));
        hash.number(epoch);
        hash.number(where.port);
        hash.bytes(where.address.bytes());
        return hash.value() | 1U;
    }

    crypto::siphash_key key_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
