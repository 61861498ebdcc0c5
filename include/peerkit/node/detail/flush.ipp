// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/detail/flush.hpp.
#ifndef PEERKIT_NODE_DETAIL_FLUSH_IPP
#define PEERKIT_NODE_DETAIL_FLUSH_IPP

#include <peerkit/node/detail/flush.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

PEERKIT_DECL flush::flush(gossip::engine_core const& engine, time_point now) : started_{now} {
    // The flush covers every entry from this session's first write onwards.
    engine.for_each_own_entry([&](wire::entry_view const& entry, bool is_of_this_session) {
        if (is_of_this_session) header_.lowest_version = std::min(header_.lowest_version, entry.version());
    });
    engine.for_each_own_entry([&](wire::entry_view const& entry, bool) {
        if (entry.version() < header_.lowest_version) return;
        header_.sum += entry.signature_word();
        entries_.emplace_back(entry.bytes().begin(), entry.bytes().end());
    });
    // Tombstones go first, or a member at its entry limit would reject the entries that replace the erased ones.
    std::ranges::sort(entries_, {}, [](std::vector<std::byte> const& bytes) {
        auto const entry = wire::entry_view::trusted(bytes);
        return std::pair{!entry.erased(), entry.version()};
    });
    engine.for_each_own_broadcast([&](std::uint64_t session, std::uint64_t sequence, time_point sent) {
        if (now - sent >= engine.numbers().message_keep) return;
        if (std::exchange(header_.session, session) != session)
            stale_broadcasts_ += std::exchange(broadcasts_, {}).size();
        broadcasts_.push_back({sequence, sent});
    });
    if (entries_.empty() && broadcasts_.empty()) state_ = state::confirmed;
}

PEERKIT_DECL std::vector<flush::request> flush::step(gossip::engine_core const& engine, time_point now) {
    if (state_ == state::confirmed) return {};
    std::size_t alive = 0;
    std::vector<node_id> const members = successors(engine, alive);
    std::size_t const needed = std::clamp<std::size_t>(alive, 1, quorum);
    auto const elapsed_seconds = static_cast<std::size_t>((now - started_) / std::chrono::seconds{1});
    std::vector<request> requests;
    membership::detail::plain_vector<progress> confirmed; // best first
    for (std::size_t i = 0; i < members.size() && i < quorum + elapsed_seconds; ++i) {
        peer_state& member = peers_[members[i]];
        std::size_t rank = 0;
        while (rank < confirmed.size() && confirmed[rank] > member.confirmed) ++rank;
        confirmed.insert(rank, member.confirmed);
        if (member.confirmed == total() || member.next_request > now) continue;
        if (requests.empty()) refresh_entries(engine);
        requests.push_back({members[i], encode_request(member, now)});
    }
    quorum_progress_ = confirmed.size() < needed ? progress{} : confirmed[needed - 1];
    state_ = quorum_progress_ == total() ? state::confirmed : members.empty() ? state::alone : state::waiting;
    return state_ == state::waiting ? requests : std::vector<request>{};
}

PEERKIT_DECL void flush::on_response(node_id const& from, result<std::vector<std::byte>> const& outcome,
                                     time_point now) {
    peer_state& member = peers_[from];
    member.next_request = now + retry_delay;
    if (!outcome) {
        member.supports_flush = outcome.error() != gossip::gossip_error::request_refused;
        member.size_limit = std::min(member.size_limit, limits::datagram_payload); // TCP may be blocked
        return;
    }
    auto const response = wire::flush_answer::parse(*outcome, header_.session);
    member.supports_flush = response.has_value();
    if (!response) return;
    progress const before = member.confirmed;
    member.confirmed.entries += std::min<std::size_t>(response->entries, member.sent.entries);
    member.confirmed.broadcasts += std::min<std::size_t>(response->broadcasts, member.sent.broadcasts);
    if (response->same_sum) member.confirmed.entries = entries_.size();
    // A member that also holds outdated entries may have evicted a confirmed one to store a later one, so a pass that
    // ends with different checksums is repeated once.
    bool const ends_pass = member.confirmed.entries == entries_.size() && before.entries != entries_.size();
    if (ends_pass && !response->same_sum && !std::exchange(member.is_second_pass, true)) member.confirmed.entries = 0;
    bool const is_first_response = member.size_limit == 0;
    if (is_first_response) member.size_limit = max_request_size;
    if (is_first_response || ends_pass || member.confirmed != before) member.next_request = now;
}

PEERKIT_DECL std::vector<node_id> flush::successors(gossip::engine_core const& engine, std::size_t& alive) const {
    auto const own = static_cast<std::uint64_t>(engine.id().short_id());
    // The key is (suspected, distance from this node); unsigned wraparound closes the ring.
    std::map<std::pair<bool, std::uint64_t>, node_id> ring;
    engine.for_each_member([&](gossip::member_view const& m) {
        if (m.is_self() || !m.reachable()) return;
        auto const known = peers_.find(m.id());
        if (known != peers_.end() && !known->second.supports_flush) return;
        bool const suspected = m.state() != membership::member_state::alive;
        alive += suspected ? 0U : 1U;
        ring.emplace(std::pair{suspected, static_cast<std::uint64_t>(m.short_id()) - own}, m.id());
    });
    std::vector<node_id> members;
    members.reserve(ring.size());
    for (auto const& [position, id] : ring) members.push_back(id);
    return members;
}

PEERKIT_DECL void flush::refresh_entries(gossip::engine_core const& engine) {
    std::map<std::string_view, byte_view> latest;
    engine.for_each_own_entry([&](wire::entry_view const& entry, bool) { latest.emplace(entry.key(), entry.bytes()); });
    for (std::vector<std::byte>& bytes : entries_) {
        auto const found = latest.find(wire::entry_view::trusted(bytes).key());
        if (found != latest.end()) bytes.assign(found->second.begin(), found->second.end());
    }
}

PEERKIT_DECL std::vector<std::byte> flush::encode_request(peer_state& member, time_point now) const {
    using layout = wire::flush_question;
    wire::flush_question message = header_;
    for (std::size_t i = member.confirmed.broadcasts; i < broadcasts_.size(); ++i) {
        if (message.broadcasts.size() == layout::most_broadcasts) break;
        auto const& [sequence, sent] = broadcasts_[i];
        message.broadcasts.push_back(
            {sequence, static_cast<std::uint32_t>((now - sent) / std::chrono::milliseconds{1})});
    }
    std::size_t size = layout::head + message.broadcasts.size() * layout::broadcast_size;
    for (std::size_t i = member.confirmed.entries; i < entries_.size(); ++i) {
        size += layout::entry_prefix + entries_[i].size();
        if (size > member.size_limit || message.entries.size() == layout::most_entries) break;
        message.entries.emplace_back(entries_[i]);
    }
    member.sent = {message.entries.size(), message.broadcasts.size()};
    member.next_request = never;
    return message.encode();
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
