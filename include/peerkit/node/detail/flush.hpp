// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds out whether other members have a node's entries and broadcasts, and sends them the entries that they lack.
#ifndef PEERKIT_NODE_DETAIL_FLUSH_HPP
#define PEERKIT_NODE_DETAIL_FLUSH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Covers what the node has when this object is made. The host calls `step` now and then, sends the questions that it
/// returns as requests with `wire::flush_topic`, and passes their results to `on_answer`.
///
/// Three members must confirm everything, or all if there are fewer; they pass it on to the others. The members behind
/// this node in the order of ids are asked, and one more with each second, so that none can hold up the flush.
class flush {
public:
    static constexpr std::size_t holders = 3;
    static constexpr duration question_timeout = std::chrono::seconds{2};

    enum class state : std::uint8_t {
        waiting,
        confirmed,
        alone, ///< there is no member that could confirm anything
    };
    struct question {
        node_id to{};
        std::vector<std::byte> payload{};
    };

    PEERKIT_DECL flush(gossip::engine_core const& engine, time_point now);

    /// As of the latest `step`.
    [[nodiscard]] state current() const noexcept { return state_; }
    /// How many entries, and how many broadcasts, the member that is furthest behind has not confirmed.
    /// @{
    [[nodiscard]] std::size_t entries_left() const noexcept { return entries_.size() - least_.entries; }
    [[nodiscard]] std::size_t broadcasts_left() const noexcept {
        return broadcasts_.size() - least_.broadcasts + of_earlier_sessions_;
    }
    /// @}

    /// Looks at the members again, and returns the questions to send now.
    [[nodiscard]] PEERKIT_DECL std::vector<question> step(gossip::engine_core const& engine, time_point now);

    PEERKIT_DECL void on_answer(node_id const& from, result<std::vector<std::byte>> const& outcome, time_point now);

private:
    static constexpr duration pause = std::chrono::milliseconds{100}; ///< after an answer without progress
    static constexpr std::size_t most_question = std::size_t{32} << 10U;

    struct progress {
        std::size_t entries = 0;
        std::size_t broadcasts = 0;

        friend auto operator<=>(progress const&, progress const&) = default;
    };
    struct asked_member {
        progress reached{};
        progress sent{};                     ///< with the latest question
        time_point next = time_point::min(); ///< of the next question; `never` while one is under way
        std::size_t room = 0;       ///< of a question with entries. The first has none: most members lack none.
        bool second_pass = false;   ///< it has confirmed each entry once
        bool knows_question = true; ///< false for a node of an earlier release
    };

    [[nodiscard]] progress all() const noexcept { return {entries_.size(), broadcasts_.size()}; }

    /// The members that may confirm something. Suspected ones come last, and do not count in `alive`.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> members_in_turn(gossip::engine_core const& engine,
                                                                    std::size_t& alive) const;

    /// Members confirm only the version that they have, so the questions carry the latest one of each key.
    PEERKIT_DECL void follow_changes(gossip::engine_core const& engine);
    [[nodiscard]] PEERKIT_DECL std::vector<std::byte> make_question(asked_member& member, time_point now) const;

    time_point began_;
    wire::flush_question head_{.lowest_version = ~std::uint64_t{0}};
    std::vector<std::vector<std::byte>> entries_;
    membership::plain_vector<std::pair<std::uint64_t, time_point>> broadcasts_; ///< sequence, and when it was sent
    /// Broadcasts from before the node learnt that its clock is behind its earlier run. No member can confirm them.
    std::size_t of_earlier_sessions_ = 0;
    std::map<node_id, asked_member> asked_;
    progress least_{};
    state state_ = state::waiting;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/flush.ipp>
#endif

#endif
