// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Recognises acks that arrive after their probe has failed.
#ifndef PEERKIT_GOSSIP_DETECTION_LATE_ACKS_HPP
#define PEERKIT_GOSSIP_DETECTION_LATE_ACKS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detection/probe.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Remembers the latest failed probes. A late ack shows either that a node was slow, or that the path is long.
class late_acks {
public:
    struct diagnosis {
        duration delay{};          ///< since the ping was sent
        bool is_long_path = false; ///< the member's previous late ack took as long; after a pause they come in a burst
    };

    void on_failure(probe const& failed, time_point now) noexcept {
        if (auto const age = failed.under_way(failed.nonce(), now))
            probes_[next_++ % probes_.size()] = {failed.subject_key(), failed.nonce(), now - *age, failed.plan().retry};
    }

    /// Returns nothing unless `nonce` belongs to a direct ping of a remembered probe of `sender`. Each counts once.
    [[nodiscard]] std::optional<diagnosis> on_ack(short_id sender, std::uint64_t nonce, time_point now) noexcept {
        for (sent_probe& sent : probes_) {
            std::uint64_t const ping = probe::ping_number(sent.nonce, nonce);
            if (sent.subject != sender || ping >= max_pings || (sent.acked >> ping & 1U) != 0) continue;
            sent.acked |= 1U << ping;
            duration const delay = now - sent.start - sent.retry * static_cast<duration::rep>(ping);
            bool const is_long_path = sender == last_sender_ && std::chrono::abs(delay - last_delay_) < sent.retry / 2;
            last_sender_ = sender;
            last_delay_ = delay;
            return diagnosis{delay, is_long_path};
        }
        return std::nullopt;
    }

private:
    static constexpr std::uint64_t max_pings = 8;

    struct sent_probe {
        short_id subject{};
        std::uint64_t nonce = 0;
        time_point start{};
        duration retry{};
        unsigned acked = 0; ///< one bit per ping
    };

    std::array<sent_probe, 8> probes_{};
    std::size_t next_ = 0;
    short_id last_sender_{};
    duration last_delay_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
