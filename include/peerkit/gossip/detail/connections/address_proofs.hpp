// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a member proves that it is at an address.
#ifndef PEERKIT_GOSSIP_DETAIL_CONNECTIONS_ADDRESS_PROOFS_HPP
#define PEERKIT_GOSSIP_DETAIL_CONNECTIONS_ADDRESS_PROOFS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// An announced address is a claim until its owner has answered a question that was sent there. The nonce of that
/// question is computed from the member and the address, so nothing is stored for it. It counts for one to two minutes.
class address_proofs {
public:
    /// @param key does not leave the node
    explicit constexpr address_proofs(crypto::siphash_key const& key) noexcept : key_{key} {}

    /// The nonce of a ping to a member at an address.
    [[nodiscard]] constexpr std::uint64_t nonce(short_id member, ip_endpoint const& where,
                                                time_point now) const noexcept {
        return of(member, where, minute(now));
    }
    /// Whether an answer with that nonce proves that the member is at the address.
    [[nodiscard]] constexpr bool proves(std::uint64_t nonce, short_id member, ip_endpoint const& where,
                                        time_point now) const noexcept {
        return nonce == of(member, where, minute(now)) || nonce == of(member, where, minute(now) - 1);
    }

private:
    /// 69 seconds each.
    [[nodiscard]] static constexpr std::uint64_t minute(time_point now) noexcept {
        return static_cast<std::uint64_t>(now.time_since_epoch().count()) >> 36U;
    }
    [[nodiscard]] constexpr std::uint64_t of(short_id member, ip_endpoint const& where,
                                             std::uint64_t minute) const noexcept {
        crypto::siphash hash{key_};
        hash.number(static_cast<std::uint64_t>(member));
        hash.number(minute);
        hash.number(where.port);
        hash.bytes(where.address.bytes());
        return hash.value() | 1U;
    }

    crypto::siphash_key key_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/connections/address_proofs.ipp>
#endif

#endif
