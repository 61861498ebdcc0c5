// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/presence.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_PRESENCE_IPP
#define PEERKIT_DATA_MAPS_REPLICA_PRESENCE_IPP

#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/data/maps/replica/presence.hpp>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL std::size_t presence::hidden_values() const {
    std::size_t hidden = 0;
    for_each_owner([&](replica const&, std::uint64_t token, auto const& keys) {
        if (!is_live(token)) hidden += keys.size();
    });
    return hidden;
}

PEERKIT_DECL std::optional<duration> presence::ttl(replica const* local, std::string_view key) const {
    auto const version = find(local, {key});
    if (!version) return std::nullopt;
    return store_.ttl_until(version->deadline);
}

PEERKIT_DECL std::uint64_t presence::count(replica const* local, std::string_view counter) const {
    if (local == nullptr) return 0;
    std::uint64_t sum = 0;
    local->for_each_total(counter, 0, [&](record const& total) {
        if (auto const value = value_of(*local, total)) sum += decode_u64(*value);
        return true;
    });
    return sum;
}

PEERKIT_DECL void presence::on_member_changed(node_id const& member) {
    group::participant const* const participant = group_.find(member);
    bool const is_present = participant != nullptr && participant->may_be_alive();
    auto const known = token_of_.find(member);
    if (known != token_of_.end()) {
        if (is_present && known->second == participant->token) return;
        live_tokens_.erase(live_tokens_.find(known->second));
        absent_[known->second] = {group_.node().now(), participant != nullptr && participant->token == known->second};
        notify_keys_of(token_of_.extract(known).mapped());
    }
    if (!is_present) return;
    live_tokens_.insert(token_of_[member] = participant->token);
    absent_.erase(participant->token);
    notify_keys_of(participant->token);
}

PEERKIT_DECL void presence::on_tick() {
    time_point const now = group_.node().now();
    if (now < next_scan_) return;
    next_scan_ = now + std::chrono::seconds{1};

    // Rebuilding the table forgets owners that have no keys left.
    auto const previously_absent = std::exchange(absent_, {});
    std::vector<std::pair<replica*, std::string>> orphans;
    for_each_owner([&](replica& local, std::uint64_t token, auto const& keys) {
        if (is_live(token)) return;
        auto const known = previously_absent.find(token);
        absence& absent = absent_[token] = known != previously_absent.end() ? known->second : absence{now};
        // A node that sees nobody else may be the one that is cut off. If it collected these values, anti-entropy would
        // later delete them on the healthy side too.
        if (absent.has_failed && live_participants() == 1) absent.since = now;
        if (now - absent.since < store_.tombstone_retention()) return;
        for (auto key = keys.begin(); key != keys.end() && orphans.size() < max_collected_per_scan; ++key)
            orphans.emplace_back(&local, *key);
    });
    // Collecting changes the key sets, so it has to wait until the scan is over.
    for (auto const& [local, key] : orphans) local->collect(*local->find({key}));
}

PEERKIT_DECL void presence::notify_keys_of(std::uint64_t token) const {
    for_each_owner([&](replica const&, std::uint64_t owner_token, auto const& keys) {
        if (owner_token != token || !on_change) return;
        for (std::string const& key : keys) on_change(key);
    });
}

PEERKIT_DECL std::string_view presence::check_invariants() const {
    std::size_t live_count = 0;
    for (auto const& [member, participant] : group_.members()) {
        if (!participant.may_be_alive()) continue;
        ++live_count;
        auto const known = token_of_.find(member);
        if (known == token_of_.end() || known->second != participant.token || !is_live(participant.token))
            return "a live participant is treated as absent";
    }
    if (token_of_.size() != live_count || live_tokens_.size() != live_count)
        return "an absent participant is treated as live";
    return {};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
