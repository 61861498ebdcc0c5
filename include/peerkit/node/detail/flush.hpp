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

    flush(gossip::engine_core const& engine, time_point now) : began_{now} {
        engine.for_each_own_entry([&](wire::entry_view const& e, bool of_this_run) {
            if (of_this_run) head_.lowest_version = std::min(head_.lowest_version, e.version());
        });
        engine.for_each_own_entry([&](wire::entry_view const& e, bool) {
            if (e.version() < head_.lowest_version) return;
            head_.sum += e.signature_word();
            entries_.emplace_back(e.bytes().begin(), e.bytes().end());
        });
        // Erasures come first, or a member that holds a full map would have no room for the entries that replace them.
        std::ranges::sort(entries_, {}, [](std::vector<std::byte> const& bytes) {
            auto const entry = wire::entry_view::trusted(bytes);
            return std::pair{!entry.erased(), entry.version()};
        });
        engine.for_each_own_broadcast([&](std::uint64_t session, std::uint64_t sequence, time_point sent) {
            if (now - sent >= engine.numbers().message_keep) return;
            if (std::exchange(head_.session, session) != session) broadcasts_.clear();
            broadcasts_.emplace_back(sequence, sent);
        });
        if (entries_.empty() && broadcasts_.empty()) state_ = state::confirmed;
    }

    /// As of the latest `step`.
    [[nodiscard]] state current() const noexcept { return state_; }
    /// How many entries, and how many broadcasts, the member that is furthest behind has not confirmed.
    /// @{
    [[nodiscard]] std::size_t entries_left() const noexcept { return entries_.size() - least_.entries; }
    [[nodiscard]] std::size_t broadcasts_left() const noexcept { return broadcasts_.size() - least_.broadcasts; }
    /// @}

    /// Looks at the members again, and returns the questions to send now.
    [[nodiscard]] std::vector<question> step(gossip::engine_core const& engine, time_point now) {
        if (state_ == state::confirmed) return {};
        std::size_t alive = 0;
        std::vector<node_id> const members = members_in_turn(engine, alive);
        std::size_t const needed = std::clamp<std::size_t>(alive, 1, holders);
        auto const seconds = static_cast<std::size_t>((now - began_) / std::chrono::seconds{1});
        std::vector<question> questions;
        std::vector<progress> reached;
        for (std::size_t i = 0; i < members.size() && i < holders + seconds; ++i) {
            asked_member& member = asked_[members[i]];
            reached.push_back(member.reached);
            if (member.reached == all() || member.next > now) continue;
            if (questions.empty()) follow_changes(engine);
            questions.push_back({members[i], make_question(member, now)});
        }
        std::ranges::sort(reached, std::greater{});
        least_ = reached.size() < needed ? progress{} : reached[needed - 1];
        state_ = least_ == all() ? state::confirmed : members.empty() ? state::alone : state::waiting;
        return state_ == state::waiting ? questions : std::vector<question>{};
    }

    void on_answer(node_id const& from, result<std::vector<std::byte>> const& outcome, time_point now) {
        asked_member& member = asked_[from];
        member.next = now + pause;
        if (!outcome) {
            member.knows_question = outcome.error() != gossip::gossip_error::request_refused;
            member.room = std::min(member.room, limits::datagram_payload); // it may accept no connection
            return;
        }
        auto const answer = wire::flush_answer::parse(*outcome, head_.session);
        member.knows_question = answer.has_value();
        if (!answer) return;
        progress const before = member.reached;
        member.reached.entries += std::min<std::size_t>(answer->entries, member.sent.entries);
        member.reached.broadcasts += std::min<std::size_t>(answer->broadcasts, member.sent.broadcasts);
        if (answer->same_sum) member.reached.entries = entries_.size();
        bool const first_answer = member.room == 0;
        if (first_answer) member.room = most_question;
        if (first_answer || member.reached != before) member.next = now;
    }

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
        bool knows_question = true; ///< false for a node of an earlier release
    };

    [[nodiscard]] progress all() const noexcept { return {entries_.size(), broadcasts_.size()}; }

    /// The members that may confirm something. Suspected ones come last, and do not count in `alive`.
    [[nodiscard]] std::vector<node_id> members_in_turn(gossip::engine_core const& engine, std::size_t& alive) const {
        auto const own = static_cast<std::uint64_t>(engine.id().short_id());
        std::map<std::pair<bool, std::uint64_t>, node_id> by_turn;
        engine.for_each_member([&](gossip::member_view const& m) {
            if (m.is_self() || !m.reachable()) return;
            auto const known = asked_.find(m.id());
            if (known != asked_.end() && !known->second.knows_question) return;
            bool const suspected = m.state() != membership::member_state::alive;
            alive += suspected ? 0U : 1U;
            by_turn.emplace(std::pair{suspected, static_cast<std::uint64_t>(m.short_id()) - own}, m.id());
        });
        std::vector<node_id> members;
        members.reserve(by_turn.size());
        for (auto const& [turn, id] : by_turn) members.push_back(id);
        return members;
    }

    /// Members confirm only the version that they have, so the questions carry the latest one of each key.
    void follow_changes(gossip::engine_core const& engine) {
        std::map<std::string_view, byte_view> latest;
        engine.for_each_own_entry([&](wire::entry_view const& e, bool) { latest.emplace(e.key(), e.bytes()); });
        for (std::vector<std::byte>& bytes : entries_) {
            auto const found = latest.find(wire::entry_view::trusted(bytes).key());
            if (found != latest.end()) bytes.assign(found->second.begin(), found->second.end());
        }
    }
    [[nodiscard]] std::vector<std::byte> make_question(asked_member& member, time_point now) const {
        using layout = wire::flush_question;
        wire::flush_question made = head_;
        for (std::size_t i = member.reached.broadcasts; i < broadcasts_.size(); ++i) {
            if (made.broadcasts.size() == layout::most_broadcasts) break;
            auto const& [sequence, sent] = broadcasts_[i];
            made.broadcasts.push_back(
                {sequence, static_cast<std::uint32_t>((now - sent) / std::chrono::milliseconds{1})});
        }
        std::size_t size = layout::head + made.broadcasts.size() * layout::broadcast_size;
        for (std::size_t i = member.reached.entries; i < entries_.size(); ++i) {
            size += layout::entry_prefix + entries_[i].size();
            if (size > member.room || made.entries.size() == layout::most_entries) break;
            made.entries.emplace_back(entries_[i]);
        }
        member.sent = {made.entries.size(), made.broadcasts.size()};
        member.next = never;
        return made.encode();
    }

    time_point began_;
    wire::flush_question head_{.lowest_version = ~std::uint64_t{0}};
    std::vector<std::vector<std::byte>> entries_;
    std::vector<std::pair<std::uint64_t, time_point>> broadcasts_; ///< sequence, and when it was sent
    std::map<node_id, asked_member> asked_;
    progress least_{};
    state state_ = state::waiting;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
