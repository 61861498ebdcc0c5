// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An attacker without the network key: sends random, truncated, altered, padded and replayed packets.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_INTRUDER_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_INTRUDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/sim/world.hpp>
#include <peerkit/wire/stream.hpp>
#include <support/sim/snapshots.hpp>
#include <support/sim/world_extension.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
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
/// sim::default_world attacked{sim::options_for(nodes, 42), nodes};
/// sim::intrude(attacked, {.packets_per_second = 100});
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

/// Makes the packets of the attacker; `intrusion` delivers them. Tests call `intrude`.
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

namespace detail {

/// Datagrams that a node has read, if it counts them, without those whose answers it refused.
template <typename Node>
[[nodiscard]] std::optional<std::int64_t> datagrams_taken(Node const& node) noexcept {
    if constexpr (requires { node.counters().refused(gossip::gossip_error::unexpected_ack); }) {
        gossip::counters const& c = node.counters();
        return static_cast<std::int64_t>(c.datagrams_accepted - c.refused(gossip::gossip_error::unexpected_ack));
    }
    return std::nullopt;
}

} // namespace detail

/// Shows the traffic of a world to an `intruder`, delivers its packets, and checks that they have no effect.
template <SimulatedNode Node>
class intrusion final : public detail::world_extension<Node> {
public:
    intrusion(world<Node>& extended, intruder_options const& options)
        : detail::world_extension<Node>{extended}, intruder_{options, this->extension_seed()} {
        if (!intruder_.active()) return;
        this->mark_intruded();
        schedule_noise();
    }

    /// Returns how many packets and streams of the intruder have reached a node.
    [[nodiscard]] std::uint64_t delivered() const noexcept { return delivered_; }

private:
    void before_datagram(node_index to, node_index from, ip_endpoint const& source, byte_view bytes,
                         bool is_damaged) override {
        resident<Node> const& r = this->resident_of(to);
        bool const overheard = intruder_.active() && !is_damaged && this->resident_of(from).honest() &&
                               intruder_.overhear(to, r.self.life, source, bytes);
        taken_before_ = overheard ? detail::datagrams_taken(*r.node) : std::nullopt;
    }
    void after_datagram(node_index to) override {
        // What its receiver could not read yet may count when it comes again, and so may the answer of a member whose
        // record it did not have.
        if (taken_before_ && this->owner().up(to) && detail::datagrams_taken(this->owner().node(to)) <= taken_before_)
            intruder_.forget_last();
    }
    void on_handshake(node_index i, gossip::stream_id stream, bool is_inbound) override {
        if (is_inbound && intruder_.active()) intruder_.overhear_stream(i, this->owner().life(i), stream);
    }
    void before_frame(node_index i, gossip::stream_id stream, byte_view bytes) override {
        intruder_.overhear_frame(i, this->owner().life(i), stream, bytes);
    }

    [[nodiscard]] bool is_listening(node_index i) const noexcept {
        return this->owner().up(i) && !this->resident_of(i).suspended() && !this->is_deaf(i);
    }
    [[nodiscard]] bool has_twin(node_index i) const noexcept {
        auto const* const images = detail::world_extension<Node>::template find<snapshots<Node>>(this->owner());
        return images != nullptr && images->twin_of(i) != nullptr;
    }
    void schedule_noise() {
        this->owner().after(intruder_.interval(), [this] { make_noise(); });
    }
    void make_noise() {
        schedule_noise();
        world<Node> const& target = this->owner();
        if (target.size() == 0) return;
        node_index dialled = nobody;
        if (auto const* const recorded = intruder_.draw_stream(target.size(), dialled))
            return replay_stream(*recorded, dialled);
        auto const same_life = [&](node_index i, std::uint32_t life) { return target.up(i) && target.life(i) == life; };
        intruder::shot const shot = intruder_.forge(target.size(), noise_, same_life);
        if (shot.to == nobody || !is_listening(shot.to)) return;
        // A node that gets a packet of an earlier run of its own asks once whether there is a copy of it.
        if (shot.kind == noise_kind::replayed && shot.from == target.endpoint_of(shot.to)) return;
        ++delivered_;
        this->deliver_unauthentic(shot.to, shot.from, byte_span{noise_}.first(shot.size), to_string(shot.kind),
                                  shot.kind == noise_kind::replayed);
    }
    /// Replays a recorded stream to node `to`. It must change nothing, and receive no more bytes than it sends.
    void replay_stream(intruder::recorded_stream const& recorded, node_index to) {
        if (!is_listening(to) || has_twin(to)) return;
        Node& receiver = *this->resident_of(to).node;
        time_point const local_now = this->owner().clock_of(to);
        if (receiver.next_deadline() <= local_now) return; // it may do on any input what its timer is due for
        ++delivered_;
        audit<Node>& checks = this->world_audit();
        gossip::outbox& out = this->actions();
        std::uint64_t const state = checks.digest(receiver, false);
        auto const id = receiver.on_stream_accepted(intruder_.stranger(), local_now, out);
        std::size_t sent = 0, answered = 0;
        bool closed = !id, other = false;
        for (std::size_t k = 0; !closed && k < recorded.frames.size(); ++k) {
            std::vector<std::byte> frame = recorded.frames[k];
            sent += frame.size();
            receiver.on_stream_frame(*id, frame, local_now, out);
            for (std::size_t i = 0; i < out.size(); ++i)
                closed = closed || out[i].kind == gossip::action_kind::close_stream;
        }
        if (!closed) receiver.on_stream_closed(*id, std::nullopt, local_now, out);
        for (std::size_t i = 0; i < out.size(); ++i) {
            gossip::action const a = out[i];
            if (a.kind == gossip::action_kind::send_frame && a.stream == *id)
                answered += a.bytes.size() - wire::stream_prefix;
            else
                other = other || a.kind != gossip::action_kind::close_stream || a.stream != *id;
        }
        out.clear();
        if (other || checks.digest(receiver, false) != state)
            checks.violate(to, property::replay_is_nothing, "a replayed stream changed something");
        if (answered > sent) checks.violate(to, property::replay_is_nothing, "a replayed stream got more than it sent");
        this->settle(to);
    }

    intruder intruder_;
    std::optional<std::int64_t> taken_before_; ///< set while a datagram that the intruder has recorded is delivered
    std::array<std::byte, limits::datagram> noise_{};
    std::uint64_t delivered_ = 0;
};

/// Adds an intruder to a world. A world has only one, so a second call returns the first.
template <SimulatedNode Node>
intrusion<Node> const& intrude(world<Node>& target, intruder_options options) {
    return detail::world_extension<Node>::template attach<intrusion<Node>>(target, options);
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
