// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/stored_state.hpp.
#ifndef PEERKIT_STORE_DETAIL_STORED_STATE_IPP
#define PEERKIT_STORE_DETAIL_STORED_STATE_IPP

#include <peerkit/store/stored_state.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {

PEERKIT_DECL result<void> check_bounds(stored_state const& state) noexcept {
    if (state.peers.size() > max_peers)
        return fail_over_limit(store_error::too_many, state.peers.size(), max_peers, "peers");
    if (state.settings.size() > max_settings)
        return fail_over_limit(store_error::too_many, state.settings.size(), max_settings, "settings");
    if (state.registries.size() > max_registries) {
        return fail_over_limit(store_error::too_many, state.registries.size(), max_registries, "registries");
    }
    std::uint64_t index = 0;
    for (auto const& [key, value] : state.settings) {
        if (key.size() > max_setting_key || value.size() > max_setting_value) {
            return fail(store_error::too_long, index, "settings");
        }
        if (key.empty() || find_invalid_utf8(key) || find_invalid_utf8(value)) {
            return fail(store_error::bad_text, index, "settings");
        }
        ++index;
    }
    for (std::size_t i = 0; i < state.registries.size(); ++i) {
        if (state.registries[i].size() > max_registry_text) return fail(store_error::too_long, i, "registries");
        if (state.registries[i].empty() || find_invalid_utf8(state.registries[i])) {
            return fail(store_error::bad_text, i, "registries");
        }
    }
    for (std::size_t i = 0; i < state.peers.size(); ++i) {
        if (state.peers[i].record.size() > limits::record) return fail(store_error::too_long, i, "peers");
        if (!wire::record_view::parse(state.peers[i].record)) return fail(store_error::bad_record, i, "peers");
    }
    return {};
}

PEERKIT_DECL stored_state head_of(stored_state const& state) {
    return {state.owner, state.network, state.incarnation, {}, {}, {}};
}

PEERKIT_DECL result<void> check_successor(stored_state const& held, stored_state const& next) noexcept {
    if (held.owner == next.owner && held.network == next.network && next.incarnation < held.incarnation &&
        held.incarnation <= max_incarnation) {
        return fail(store_error::incarnation_back, held.incarnation, "incarnation");
    }
    return {};
}

PEERKIT_DECL std::uint32_t keep_verified(stored_state& state, record_check verify) {
    std::size_t const before = state.peers.size();
    std::map<node_id, std::size_t> seen; // id -> place in `kept`
    std::vector<stored_peer> kept;
    kept.reserve(before);
    for (stored_peer& peer : state.peers) {
        auto const record = wire::record_view::parse(peer.record);
        if (!record || record->id() == state.owner || !verify(*record, state.network)) continue;
        auto const [at, first] = seen.try_emplace(record->id(), kept.size());
        if (first) {
            kept.push_back(std::move(peer));
        } else if (record->incarnation() > wire::record_view::trusted(kept[at->second].record).incarnation()) {
            kept[at->second] = std::move(peer);
        }
    }
    state.peers = std::move(kept);
    return static_cast<std::uint32_t>(before - state.peers.size());
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
