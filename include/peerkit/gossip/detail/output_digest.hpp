// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A checksum of everything that a node does because of one input.
#ifndef PEERKIT_GOSSIP_DETAIL_OUTPUT_DIGEST_HPP
#define PEERKIT_GOSSIP_DETAIL_OUTPUT_DIGEST_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/outbox.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A checksum of the actions of a node. The recorder stores one for each input, and a replay compares them with its
/// own. Packets count with their plaintext, so a replay needs no key. Not a cryptographic hash.
///
/// @par Example
/// @code
/// gossip::output_digest digest;
/// digest.actions(out, 0);
/// std::uint32_t const number = digest.finish(0, logic.next_deadline());
/// @endcode
class output_digest {
public:
    /// Begins again.
    PEERKIT_DECL void clear() noexcept;
    /// Adds a frame that is about to be encrypted.
    PEERKIT_DECL void sealed(byte_view nonce, byte_view ad, byte_view text) noexcept;
    /// Adds the actions of `out` from number `first` on.
    PEERKIT_DECL void actions(outbox const& out, std::size_t first);
    /// Converts the result of a function to a number for `finish`: 0 for an error.
    /// @{
    [[nodiscard]] static std::uint64_t returned(result<void> const& from) noexcept { return from ? 1 : 0; }
    template <typename T>
    [[nodiscard]] static std::uint64_t returned(result<T> const& from) noexcept {
        return from ? static_cast<std::uint64_t>(*from) << 1U | 1U : 0;
    }
    /// @}
    /// Adds the result of the function and the node's next deadline. Returns the checksum and begins again.
    [[nodiscard]] PEERKIT_DECL std::uint32_t finish(std::uint64_t returned, time_point deadline);

private:
    static constexpr std::uint64_t seed = 0x6f757470757473ULL;

    PEERKIT_DECL void place(ip_endpoint const& where);
    PEERKIT_DECL void told(event const& e);
    PEERKIT_DECL void delivered(delivery const& d);

    word_hash hash_{seed};
    byte_sink room_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/output_digest.ipp>
#endif

#endif
