// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// This node's identity, session and lifecycle state.
#ifndef PEERKIT_GOSSIP_DETAIL_LOCAL_NODE_HPP
#define PEERKIT_GOSSIP_DETAIL_LOCAL_NODE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/stream_session.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/detection/load_factor.hpp>
#include <peerkit/gossip/detection/own_health.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/shared_records.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/record_block.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {
class flight_recorder;
} // namespace gossip

namespace gossip::detail {

/// What the components of an engine know about the node that they run on.
///
/// A *session* lasts from one start of the node to its end, and is numbered by its first incarnation. Every frame
/// carries the session and a counter, and that pair never repeats, because it is both the AEAD nonce and the key of the
/// receiver's replay window. A node that is restored from a memory snapshot would repeat it, and so renews its session
/// (engine_rollback.ipp).
class local_node : public part_names {
public:
    struct options {
        network_id network{};
        description self; ///< needs at least one address
        gossip::tunables tunables = lan();
        /// The first incarnation. It must exceed all earlier ones: use `max(stored + 1, Unix time in microseconds)`. If
        /// other members remember a higher one, the node continues above theirs.
        std::uint64_t incarnation = 1;
        /// This host's subnets, each with the host's address, excluding loopback and container bridges. They decide
        /// which of a member's addresses is tried first (`dial_rank`). If empty, the first announced address is.
        std::vector<ip_prefix> subnets{};
        /// Also announce, as the last address, the one at which several members observe this node.
        bool advertise_observed = false;
        /// Lets engines on one thread share a single copy of each record. Must outlive them.
        membership::shared_records* shared = nullptr;
        /// How to resolve two nodes with the same name.
        name_policy names = name_policy::allow;
        /// Filters the addresses that this node contacts, whether announced or observed. An empty function allows all.
        /// Incoming packets are answered regardless. Called when an address is new; must not throw.
        membership::contact_rule may_contact{};
        /// Records the policies' results, unless null. Only `node::node_logic` sets it, because the results are useless
        /// without the inputs that it records.
        flight_recorder* recorder = nullptr;
        /// Limits the traffic that this node relays while it announces `relay_capability`.
        gossip::relay_limits relay_limits{};
    };

    /// @name Identity
    /// @{
    [[nodiscard]] node_id const& id() const noexcept { return id_; }
    [[nodiscard]] short_id key() const noexcept { return key_; }
    /// This node's own row in the member table.
    [[nodiscard]] slot own_slot() const noexcept { return self_; }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return incarnation_; }
    [[nodiscard]] network_id const& network() const noexcept { return options_.network; }
    /// Includes the application's later changes.
    [[nodiscard]] options const& config() const noexcept { return options_; }
    [[nodiscard]] policy_traits const& traits() const noexcept { return traits_; }
    /// @}

    /// @name Session
    /// @{
    [[nodiscard]] std::uint64_t session() const noexcept { return session_; }
    /// The session for a new broadcast, which can be signed just before a renewal takes effect.
    [[nodiscard]] std::uint64_t newest_session() const noexcept { return std::max(session_, next_session_); }
    /// Messages that address a lower incarnation were meant for an earlier process. A renewal does not change this.
    [[nodiscard]] std::uint64_t first_incarnation() const noexcept { return first_incarnation_; }
    /// Skips ahead to a higher session, after other members turn out to remember one.
    void begin_session(std::uint64_t incarnation) noexcept {
        first_incarnation_ = session_ = incarnation;
        frames_ = 0;
    }
    [[nodiscard]] std::uint64_t sent_frames() const noexcept { return frames_; }
    /// Also for datagrams, which share the frame counter.
    [[nodiscard]] stream_owner as_stream_owner(policy_calls& policies) noexcept {
        return {policies, traits_, options_.network, id_, session_, now_, frames_};
    }
    /// The protocol versions and session key, as encoded in this node's records.
    [[nodiscard]] byte_view run_block() const noexcept { return run_; }
    /// Records that a connection or pending request relies on a network key, so that the key's removal is noticed.
    void depend_on_key(std::uint32_t key_id) {
        if (std::find(keys_in_use_.begin(), keys_in_use_.end(), key_id) == keys_in_use_.end())
            keys_in_use_.push_back(key_id);
    }
    /// @}

    /// @name Lifecycle
    /// @{
    /// From the start until a leave has finished.
    [[nodiscard]] bool running() const noexcept { return active() || leaving(); }
    [[nodiscard]] bool leaving() const noexcept { return life_ == life::leaving; }
    /// Running and not leaving.
    [[nodiscard]] bool active() const noexcept { return life_ == life::running; }
    /// From the first state exchange until no other member is alive.
    [[nodiscard]] bool joined() const noexcept { return joined_; }
    /// No datagram has arrived for three probe periods, so this node can reach no witness, and accuses without any.
    [[nodiscard]] bool is_isolated() const noexcept { return now_ - last_received_ > silence_limit(); }
    /// No TCP frame has arrived either, so this node is cut off or the last one left. It cannot tell which, and keeps
    /// its verdicts local.
    [[nodiscard]] bool hears_nobody() const noexcept { return is_isolated() && now_ - last_frame_ > silence_limit(); }
    /// When the latest authenticated datagram arrived.
    [[nodiscard]] time_point last_received() const noexcept { return last_received_; }
    /// The number of records and entries accepted so far. It shows whether an anti-entropy round helped.
    [[nodiscard]] std::uint64_t updates_accepted() const noexcept { return updates_accepted_; }
    void count_accepted_update() noexcept { ++updates_accepted_; }
    /// @}

    [[nodiscard]] own_health& health() noexcept { return health_; }
    /// What the next record will say about this node's health.
    [[nodiscard]] health_block diagnosis() const noexcept { return health_.diagnosis(now_, options_.tunables); }
    [[nodiscard]] detail::load_factor& load() noexcept { return load_; }
    [[nodiscard]] detail::load_factor const& load() const noexcept { return load_; }

protected:
    enum class life : std::uint8_t { fresh, running, leaving, left };

    local_node(options chosen, node_id const& id, policy_traits const& traits)
        : options_{std::move(chosen)}, traits_{traits}, id_{id}, key_{id.short_id()} {}

    [[nodiscard]] duration silence_limit() const noexcept { return load_.stretch(options_.tunables.probe_period * 3); }

    options options_;
    policy_traits traits_;
    std::array<std::byte, wire::run_block::whole> run_{};
    node_id id_{};
    short_id key_{};
    slot self_ = no_slot;
    std::uint64_t incarnation_ = 0;
    std::uint64_t session_ = 0;
    std::uint64_t frames_ = 0;
    std::uint64_t next_session_ = 0;
    std::uint64_t first_incarnation_ = 0;
    life life_ = life::fresh;
    bool joined_ = false;
    std::uint64_t updates_accepted_ = 0;
    time_point now_{}; ///< of the input that is being handled
    time_point last_received_{};
    time_point last_frame_{};
    own_health health_;
    detail::load_factor load_;
    membership::detail::plain_vector<std::uint32_t> keys_in_use_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
