// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Detects packets that were received before.
#ifndef PEERKIT_CRYPTO_DETAIL_REPLAY_WINDOW_HPP
#define PEERKIT_CRYPTO_DETAIL_REPLAY_WINDOW_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Whether a packet is new.
enum class replay_verdict : std::uint8_t {
    fresh,    ///< not received before
    replayed, ///< received before
    too_old,  ///< of an earlier session of the sender, or more than 63 packets behind the newest
};

/// Remembers which packets of one sender have arrived: the newest counter of its newest session, and the 63 counters
/// before it (RFC 6479). A new window has received nothing.
///
/// Ask it only about packets that were decrypted.
///
/// @par Example
/// @code
/// crypto::replay_window window;
/// log(window.accept(1, 10)); // fresh
/// log(window.accept(1, 10)); // replayed
/// log(window.accept(2, 1));  // fresh: the sender has started again
/// @endcode
struct replay_window {
    /// The number of counters that it remembers.
    static constexpr std::uint64_t width = 64;
    /// The largest distance by which one packet is expected to overtake another.
    static constexpr std::uint64_t farthest_overtaking = 4096;

    std::uint64_t session = 0;
    std::uint64_t highest = 0;
    std::uint64_t bitmap = 0; ///< bit i: counter `highest - i` was received

    /// Returns whether the window is ahead of the sender. `true_session` and `counter` are of a packet that is known to
    /// be new. This happens if another node with the network key has sent packets in the name of the sender.
    [[nodiscard]] constexpr bool is_astray(std::uint64_t true_session, std::uint64_t counter) const noexcept {
        return true_session != session || (highest > counter && highest - counter > farthest_overtaking);
    }
    /// Refuses all packets until `restart` is called.
    constexpr void close() noexcept { *this = {~std::uint64_t{0}, ~std::uint64_t{0}, 0}; }
    /// Forgets everything, and accepts packets after this one.
    constexpr void restart(std::uint64_t with_session, std::uint64_t counter) noexcept {
        *this = {with_session, counter, ~std::uint64_t{0}};
    }
    /// Returns whether a packet is new, and remembers it. A packet that is refused changes nothing.
    [[nodiscard]] constexpr replay_verdict accept(std::uint64_t from_session, std::uint64_t counter) noexcept {
        if (from_session > session) {
            *this = {from_session, counter, 1};
            return replay_verdict::fresh;
        }
        if (from_session < session) return replay_verdict::too_old;
        if (counter > highest) {
            std::uint64_t const ahead = counter - highest;
            bitmap = ahead < width ? bitmap << ahead | 1U : 1U;
            highest = counter;
            return replay_verdict::fresh;
        }
        std::uint64_t const behind = highest - counter;
        if (behind >= width) return replay_verdict::too_old;
        std::uint64_t const bit = std::uint64_t{1} << behind;
        if ((bitmap & bit) != 0) return replay_verdict::replayed;
        bitmap |= bit;
        return replay_verdict::fresh;
    }
};

static_assert(sizeof(replay_window) == 24);

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
