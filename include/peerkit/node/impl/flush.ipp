// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/flush.hpp.
#ifndef PEERKIT_NODE_IMPL_FLUSH_IPP
#define PEERKIT_NODE_IMPL_FLUSH_IPP

#include <peerkit/node/detail/flush.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL flush::flush(gossip::engine_core const& engine, time_point now) : began_{now} {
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
        if (std::exchange(head_.session, session) != session)
            of_earlier_sessions_ += std::exchange(broadcasts_, {}).size();
        broadcasts_.push_back({sequence, sent});
    });
    if (entries_.empty() && broadcasts_.empty()) state_ = state::confirmed;
}

PEERKIT_DECL std::vector<flush::question> flush::step(gossip::engine_core const& engine, time_point now) {
    if (state_ == state::confirmed) return {};
    std::size_t alive = 0;
    std::vector<node_id> const members = members_in_turn(engine, alive);
    std::size_t const needed = std::clamp<std::size_t>(alive, 1, holders);
    auto const seconds = static_cast<std::size_t>((now - began_) / std::chrono::seconds{1});
    std::vector<question> questions;
    membership::plain_vector<progress> reached; // the furthest first
    for (std::size_t i = 0; i < members.size() && i < holders + seconds; ++i) {
        asked_member& member = asked_[members[i]];
        std::size_t rank = 0;
        while (rank < reached.size() && reached[rank] > member.reached) ++rank;
        reached.insert(rank, member.reached);
        if (member.reached == all() || member.next > now) continue;
        if (questions.empty()) follow_changes(engine);
        questions.push_back({members[i], make_question(member, now)});
    }
    least_ = reached.size() < needed ? progress{} : reached[needed - 1];
    state_ = least_ == all() ? state::confirmed : members.empty() ? state::alone : state::waiting;
    return state_ == state::waiting ? questions : std::vector<question>{};
}

PEERKIT_DECL void flush::on_answer(node_id const& from, result<std::vector<std::byte>> const& outcome, time_point now) {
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
    // A member that holds outdated entries too may have evicted one that it had confirmed, to take a later one.
    bool const ends_pass = member.reached.entries == entries_.size() && before.entries != entries_.size();
    if (ends_pass && !answer->same_sum && !std::exchange(member.second_pass, true)) member.reached.entries = 0;
    bool const first_answer = member.room == 0;
    if (first_answer) member.room = most_question;
    if (first_answer || ends_pass || member.reached != before) member.next = now;
}

PEERKIT_DECL std::vector<node_id> flush::members_in_turn(gossip::engine_core const& engine, std::size_t& alive) const {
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

PEERKIT_DECL void flush::follow_changes(gossip::engine_core const& engine) {
    std::map<std::string_view, byte_view> latest;
    engine.for_each_own_entry([&](wire::entry_view const& e, bool) { latest.emplace(e.key(), e.bytes()); });
    for (std::vector<std::byte>& bytes : entries_) {
        auto const found = latest.find(wire::entry_view::trusted(bytes).key());
        if (found != latest.end()) bytes.assign(found->second.begin(), found->second.end());
    }
}

PEERKIT_DECL std::vector<std::byte> flush::make_question(asked_member& member, time_point now) const {
    using layout = wire::flush_question;
    wire::flush_question made = head_;
    for (std::size_t i = member.reached.broadcasts; i < broadcasts_.size(); ++i) {
        if (made.broadcasts.size() == layout::most_broadcasts) break;
        auto const& [sequence, sent] = broadcasts_[i];
        made.broadcasts.push_back({sequence, static_cast<std::uint32_t>((now - sent) / std::chrono::milliseconds{1})});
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

} // namespace node
PEERKIT_END_NAMESPACE

#endif
