// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tracks which participants are live, and therefore which ephemeral values are visible.
#ifndef PEERKIT_DATA_MAPS_REPLICA_PRESENCE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_PRESENCE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Decides what a read sees. An ephemeral value is hidden while its owner is absent, and reappears if the owner returns
/// with the same token. After an absence of `keep_erasures`, each replica collects the value independently. Suspects
/// count as live.
class presence {
public:
    presence(group const& participants, map_store& store) noexcept : group_{participants}, store_{store} {}

    /// Called for each ephemeral key whose owner has appeared or disappeared.
    std::function<void(std::string_view key)> on_change;

    [[nodiscard]] std::size_t live_participants() const noexcept { return token_of_.size(); }
    [[nodiscard]] std::map<node_id, std::uint64_t> const& participant_tokens() const noexcept { return token_of_; }
    [[nodiscard]] bool is_live(std::uint64_t token) const { return live_tokens_.contains(token); }
    [[nodiscard]] bool is_hidden(replica const& local, record const& version) const {
        return version.is_ephemeral && !is_live(local.owner_token_of(version));
    }
    [[nodiscard]] PEERKIT_DECL std::size_t hidden_values() const;

    /// The value that the application sees, or nullopt if it is deleted, expired or hidden.
    [[nodiscard]] std::optional<std::string_view> value_of(replica const& local, record const& version) const {
        if (version.is_tombstone || is_hidden(local, version)) return std::nullopt;
        if (version.deadline != 0 && version.has_expired(store_.clock().now())) return std::nullopt;
        return local.value_of(version);
    }
    /// @param local null counts as an empty replica
    [[nodiscard]] std::optional<std::string_view> read(replica const* local, record_key key) const {
        auto const version = local != nullptr ? local->find(key) : std::nullopt;
        return version ? value_of(*local, *version) : std::nullopt;
    }
    /// The record behind the value that `read` returns.
    [[nodiscard]] std::optional<record> find(replica const* local, record_key key) const {
        auto const version = local != nullptr ? local->find(key) : std::nullopt;
        return version && value_of(*local, *version) ? version : std::nullopt;
    }
    /// Returns nullopt if the key has no value, and zero if it does not expire.
    [[nodiscard]] PEERKIT_DECL std::optional<duration> ttl(replica const* local, std::string_view key) const;
    /// Sums a counter's unexpired totals over all writers.
    /// @param local null counts as an empty replica
    [[nodiscard]] PEERKIT_DECL std::uint64_t count(replica const* local, std::string_view counter) const;

    PEERKIT_DECL void on_member_changed(node_id const& member);
    PEERKIT_DECL void on_tick();

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_collected_per_scan = 1'000;

    /// Calls `visit(replica, token, keys)` for each owner of ephemeral keys in each partition.
    template <typename Visit>
    void for_each_owner(Visit const& visit) const {
        for (std::size_t i = 0; i < store_.partitions(); ++i) {
            replica* const local = store_.find(i);
            if (local == nullptr) continue;
            for (auto const& [token, keys] : local->ephemeral_keys()) visit(*local, token, keys);
        }
    }
    PEERKIT_DECL void notify_keys_of(std::uint64_t token) const;

    group const& group_;
    map_store& store_;
    std::map<node_id, std::uint64_t> token_of_; ///< live participants only
    std::multiset<std::uint64_t> live_tokens_;
    struct absence {
        time_point since;
        bool has_failed = false; ///< declared dead, as opposed to having left or restarted
    };
    std::map<std::uint64_t, absence> absent_; ///< by owner token
    time_point next_scan_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/presence.ipp>
#endif

#endif
