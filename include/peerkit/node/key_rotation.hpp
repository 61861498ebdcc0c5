// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Rotates the network key of a running cluster.
#ifndef PEERKIT_NODE_KEY_ROTATION_HPP
#define PEERKIT_NODE_KEY_ROTATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/key_message.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Coordinates a three-phase key rotation from one member, the key operator. Most programs call
/// `net::change_network_key`, which returns this object as its result; hosts without Asio drive it directly.
///
/// After querying everyone's keys, it makes all members accept both keys, then encrypt with the new key, then remove
/// the old key. Each step waits for every member to confirm the previous one, so members can always decrypt each
/// other's packets. A member that is down, silent or refusing is left behind after `options::patience` (the timeout).
/// To resume an interrupted rotation, start again with the same keys.
///
/// The object sees only key ids, never key material. Not thread safe.
///
/// @par Example
/// @code
/// node::key_rotation change{{.self = id, .old_key = old_key.id(), .new_key = new_key.id()}, now};
/// std::vector<node::key_rotation::request> requests;
/// while (!change.ended()) { // every 100 ms
///     change.see(members, now);
///     change.next(now, requests); // send them, and pass each answer to on_answer
/// }
/// @endcode
class key_rotation {
public:
    /// The current step, or how the rotation ended.
    enum class step : std::uint8_t {
        asking,         ///< querying the members' keys
        opening,        ///< making the members accept both keys
        sealing,        ///< switching them to encrypt with the new key
        removing,       ///< removing the old key
        done,           ///< finished; `for_each` shows which members have the new key
        other_change,   ///< failed: a member has a third key; see `third_key`
        nobody_follows, ///< failed: no other member accepts this node as a key operator
    };
    /// The result for one member.
    enum class outcome : std::uint8_t {
        followed,   ///< it has only the new key
        not_stored, ///< it has only the new key, but could not store it: after a restart it has the old one
        refused,    ///< it does not accept this node as a key operator
        unanswered, ///< it has not responded
        away,       ///< it is dead, or has left
    };

    /// The parameters of a rotation.
    struct options {
        node_id self{};                              ///< this node
        std::uint32_t old_key = 0;                   ///< id of the old key; equal to `new_key` if it is not known
        std::uint32_t new_key = 0;                   ///< id of the new key
        duration patience = std::chrono::minutes{5}; ///< how long each step waits for lagging members
    };
    /// A member, as passed to `see`.
    struct member {
        node_id id;
        std::uint64_t run = 0; ///< any number that changes when the member restarts
        bool alive = false;
        bool left = false; ///< it left gracefully; the rotation still waits for it, as for a dead member
    };
    /// A request to one member.
    struct request {
        node_id to;
        wire::key_ids held;                  ///< the keys that it has
        wire::key_address address;           ///< the recipient to encrypt the new keys for
        std::optional<wire::key_ids> wanted; ///< the keys that it should have; empty to query them only
    };

    /// Starts a rotation.
    PEERKIT_DECL key_rotation(options const& config, time_point now);
    /// Constructs a placeholder, which coroutines that return a `key_rotation` require.
    key_rotation() : key_rotation{options{}, time_point{}} {}

    /// Sets the current member list, including this node. Members that are not listed do not get the key.
    PEERKIT_DECL void see(std::span<member const> members, time_point now);
    /// Handles the response to a request, or its failure. Call it once per request.
    PEERKIT_DECL void on_answer(node_id const& from, result<wire::key_answer> const& answer, time_point now);
    /// Moves to the next step if the current one is complete, and appends the requests that are due to `out`.
    PEERKIT_DECL void next(time_point now, std::vector<request>& out);

    /// Returns the current step.
    [[nodiscard]] step at() const noexcept { return step_; }
    /// Returns true once the rotation has finished or failed.
    [[nodiscard]] bool ended() const noexcept { return step_ >= step::done; }
    /// A key that is neither the old nor the new one.
    struct third {
        node_id holder; ///< the member that has it
        std::uint32_t key = 0;
    };
    /// Returns the key that led to `step::other_change`.
    [[nodiscard]] third const& third_key() const noexcept { return third_; }

    /// Calls `f(node_id const&, outcome)` for every member.
    template <typename F>
    void for_each(F&& f) const {
        for (auto const& [id, status] : members_) f(id, outcome_of(status));
    }
    /// Calls `f(node_id const&, outcome)` for every member that the current step is waiting for.
    template <typename F>
    void for_each_awaited(F&& f) const {
        for (auto const& [id, status] : members_) {
            if (is_awaited(status)) f(id, outcome_of(status));
        }
    }

private:
    struct member_status {
        std::uint64_t run = 0;
        bool alive = false;
        bool is_listed = false; ///< in the latest `see`
        bool is_in_flight = false;
        bool refused = false;
        bool is_skipped = false; ///< it timed out once, so later steps do not wait for it
        time_point retry_at{};
        std::optional<wire::key_answer> keys; ///< its last response; cleared when it restarts
    };

    static constexpr std::size_t max_in_flight = 64;
    /// The first step lasts until no member has appeared for this long, because a new member may bring others.
    static constexpr duration settle_time = std::chrono::seconds{2};
    /// How long `step::asking` waits for unresponsive members.
    static constexpr duration query_timeout = std::chrono::seconds{10};

    [[nodiscard]] PEERKIT_DECL bool has_reached(wire::key_ids held, step target) const noexcept;
    [[nodiscard]] PEERKIT_DECL wire::key_ids next_keys(wire::key_ids held) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_awaited(member_status const& status) const noexcept;
    [[nodiscard]] PEERKIT_DECL outcome outcome_of(member_status const& status) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool has_no_followers() const noexcept;
    PEERKIT_DECL void advance(time_point now);

    options options_;
    step step_ = step::asking;
    time_point step_started_;
    time_point last_member_added_;
    std::map<node_id, member_status> members_;
    third third_;
};

/// Returns the outcome in words.
[[nodiscard]] PEERKIT_DECL std::string_view to_string(key_rotation::outcome value) noexcept;

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/key_rotation.ipp>
#endif

#endif
