// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An attacker without the network key: sends random, truncated, altered, padded and replayed packets.
#ifndef PEERKIT_SIM_DETAIL_INTRUDER_HPP
#define PEERKIT_SIM_DETAIL_INTRUDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/trace.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What an attacker without the network key does. It sees packets, but cannot open or make them. Its random numbers do
/// not affect the cluster, so `world::trace_hash` is the same with and without it as long as nodes ignore its packets.
/// Compare the two hashes to test that.
///
/// @par Example
/// @code
/// auto options = sim::options_for(nodes, 42);
/// options.intruder.packets_per_second = 100;
/// sim::default_world attacked{options, nodes};
/// @endcode
struct intruder_options {
    std::uint32_t packets_per_second = 0; ///< to the whole cluster; 0 switches it off
    bool replays = true;                  ///< also sends packets again that were delivered before
    std::size_t remembered = 256;         ///< packets that it can change or replay
    bool replays_to_all = false;          ///< replays also to other nodes, and to later runs of the receiver
    std::size_t streams = 0;              ///< recorded streams that it replays; 0: none
};

/// What an attacker made of a packet.
enum class noise_kind : std::uint8_t { random, random_body, truncated, altered, padded, replayed };

/// Returns a description such as "a truncated packet".
[[nodiscard]] constexpr std::string_view to_string(noise_kind kind) noexcept {
    switch (kind) {
    case noise_kind::random: return "random bytes";
    case noise_kind::random_body: return "random bytes after a valid header";
    case noise_kind::truncated: return "a truncated packet";
    case noise_kind::altered: return "a packet with flipped bits";
    case noise_kind::padded: return "a packet with bytes added";
    case noise_kind::replayed: return "a replayed packet";
    }
    return "unknown";
}

/// Makes the packets of the attacker; `world` delivers them. Tests set `intruder_options`.
///
/// @par Example
/// @code
/// sim::intruder attacker{{.packets_per_second = 10}, 42};
/// std::array<std::byte, limits::datagram> packet{};
/// auto const made = attacker.forge(20, packet, [](sim::node_index, std::uint32_t) { return true; });
/// if (made.to != sim::nobody) send(made.from, made.to, byte_view{packet}.first(made.size));
/// @endcode
class intruder {
public:
    /// A packet to deliver; `to` is `nobody` if there is none.
    struct shot {
        noise_kind kind{};
        node_index to = nobody;
        ip_endpoint from;
        std::size_t size = 0;
    };

    /// Creates an attacker with random numbers of its own.
    intruder(intruder_options const& options, std::uint64_t seed) : options_{options}, rng_{seed} {}

    /// Returns true if it sends packets.
    [[nodiscard]] bool active() const noexcept { return options_.packets_per_second != 0; }
    /// Returns the time between two packets.
    [[nodiscard]] duration interval() const noexcept {
        return duration{1'000'000'000 / std::max<duration::rep>(1, options_.packets_per_second)};
    }

    /// Shows the attacker a packet that is delivered to run `life` of node `to`. Returns true if it records the packet,
    /// which it does with one of eight.
    bool overhear(node_index to, std::uint32_t life, ip_endpoint const& from, byte_view bytes) {
        if (options_.remembered == 0 || uniform(rng_, std::uint64_t{8}) != 0) return false;
        if (heard_.size() < options_.remembered) {
            heard_.emplace_back();
            next_ = heard_.size() - 1;
        } else {
            next_ = (next_ + 1) % heard_.size();
        }
        packet& kept = heard_[next_];
        kept.to = to;
        kept.life = life;
        kept.from = from;
        kept.size = std::min(bytes.size(), kept.bytes.size());
        copy_bytes(bytes.first(kept.size), kept.bytes);
        return true;
    }

    /// Discards the packet that was recorded last.
    void forget_last() noexcept { heard_[next_].size = 0; }

    /// What one node sent to another over a stream.
    struct recorded_stream {
        node_index to = nobody;
        std::uint32_t life = 0;
        gossip::stream_id id{};
        std::vector<std::vector<std::byte>> frames;
    };
    /// Shows the attacker a stream that a node accepted.
    void overhear_stream(node_index to, std::uint32_t life, gossip::stream_id id) {
        if (options_.streams == 0) return;
        if (streams_.size() < options_.streams) streams_.emplace_back();
        streams_[next_stream_++ % options_.streams] = {to, life, id, {}};
    }
    /// Shows the attacker a frame of a stream. It records the first eight.
    void overhear_frame(node_index to, std::uint32_t life, gossip::stream_id id, byte_view frame) {
        for (recorded_stream& one : streams_) {
            if (one.to == to && one.life == life && one.id == id && one.frames.size() < 8)
                one.frames.emplace_back(frame.begin(), frame.end());
        }
    }
    /// Draws a stream to replay and the node that receives it. Returns null if a packet is to be sent instead.
    [[nodiscard]] recorded_stream const* draw_stream(std::size_t nodes, node_index& to) noexcept {
        if (streams_.empty() || uniform(rng_, std::uint64_t{8}) != 0) return nullptr;
        recorded_stream const& drawn =
            streams_[static_cast<std::size_t>(uniform(rng_, std::uint64_t{streams_.size()}))];
        bool const elsewhere = uniform(rng_, std::uint64_t{4}) == 0;
        to = elsewhere ? static_cast<node_index>(uniform(rng_, std::uint64_t{nodes})) : drawn.to;
        return &drawn;
    }
    /// Returns an address that no member has.
    [[nodiscard]] ip_endpoint stranger() noexcept {
        std::uint64_t const word = rng_();
        return {ip_address::v4(203, 0, 113, static_cast<std::uint8_t>(word & 0xffU)),
                static_cast<std::uint16_t>(1024 + (word >> 8U) % 60000)};
    }

    /// Writes the next packet to the front of `out`, which must have at least `limits::datagram` bytes. `alive(node,
    /// life)` returns whether that run has not ended. The result has no receiver if no suitable packet was recorded.
    template <typename Alive>
    [[nodiscard]] shot forge(std::size_t nodes, byte_span out, Alive&& alive) {
        shot made;
        made.kind = static_cast<noise_kind>(uniform(rng_, std::uint64_t{options_.replays ? 6U : 5U}));
        made.from = stranger();
        if (made.kind == noise_kind::random) {
            made.to = static_cast<node_index>(uniform(rng_, std::uint64_t{nodes}));
            made.size = static_cast<std::size_t>(uniform(rng_, std::uint64_t{limits::datagram + 1}));
            scramble(out.first(made.size));
            return made;
        }
        if (heard_.empty()) return made;
        packet const& model = heard_[static_cast<std::size_t>(uniform(rng_, std::uint64_t{heard_.size()}))];
        bool const spoofed = happens(rng_, 500'000);
        if (model.size == 0) return made;
        bool const to_all = options_.replays_to_all && made.kind == noise_kind::replayed;
        if (!to_all && !alive(model.to, model.life)) return made;
        made.to = model.to;
        if (to_all && uniform(rng_, std::uint64_t{4}) == 0)
            made.to = static_cast<node_index>(uniform(rng_, std::uint64_t{nodes}));
        made.size = model.size;
        if (spoofed || made.kind == noise_kind::replayed) made.from = model.from;
        copy_bytes({model.bytes.data(), model.size}, out);
        switch (made.kind) {
        case noise_kind::random_body:
            scramble(out.first(made.size).subspan(std::min<std::size_t>(14, made.size - 1)));
            break;
        case noise_kind::truncated:
            made.size = static_cast<std::size_t>(uniform(rng_, std::uint64_t{model.size}));
            break;
        case noise_kind::altered: {
            // Distinct bits, so that they cannot undo each other.
            std::uint64_t const flips = 1 + uniform(rng_, std::uint64_t{4}), bits = model.size * 8;
            std::uint64_t const first = uniform(rng_, bits);
            for (std::uint64_t i = 0; i < flips; ++i) {
                std::uint64_t const bit = (first + i * 37) % bits;
                if (i != 0 && bit == first) break;
                out[static_cast<std::size_t>(bit / 8)] ^= static_cast<std::byte>(1U << bit % 8);
            }
            break;
        }
        case noise_kind::padded: {
            std::uint64_t const room = limits::datagram - model.size;
            if (room == 0) return shot{};
            std::uint64_t const more = 1 + uniform(rng_, room);
            scramble(out.subspan(made.size, static_cast<std::size_t>(more)));
            made.size += static_cast<std::size_t>(more);
            break;
        }
        case noise_kind::random:
        case noise_kind::replayed: break;
        }
        return made;
    }

private:
    struct packet {
        node_index to = nobody;
        std::uint32_t life = 0;
        ip_endpoint from;
        std::size_t size = 0;
        std::array<std::byte, limits::datagram> bytes{};
    };

    void scramble(byte_span bytes) noexcept {
        for (std::byte& b : bytes) b = static_cast<std::byte>(rng_() & 0xffU);
    }

    intruder_options options_;
    seeded_rng rng_;
    std::vector<packet> heard_;
    std::size_t next_ = 0;
    std::vector<recorded_stream> streams_;
    std::size_t next_stream_ = 0;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
