// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides which nodes a key belongs to, by rendezvous hashing.
#ifndef PEERKIT_CORE_DETAIL_RENDEZVOUS_HPP
#define PEERKIT_CORE_DETAIL_RENDEZVOUS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

/// Gives each key an order of nodes, by rendezvous hashing. The first node in the order owns the key, the next ones
/// take over if it fails.
///
/// The order depends only on the key and on the ids, weights and zones of the nodes. So all members that know the same
/// nodes agree, on every platform and in every later release. When a node comes, it takes over its share of the keys,
/// the same part from each other node; when it goes, its keys are spread evenly. No other key moves. Of 100,000 keys on
/// 10 nodes, each node owns 10,000, and rarely 300 more or less.
///
/// A look-up compares all nodes: about a microsecond for 1,000 of them, with or without zones.
///
/// @par Example
/// @code
/// rendezvous owners;
/// for (node_id const& id : servers) owners.add(id);
/// for (node_id const& id : owners.of("user:17", 2)) send_copy(id);
/// @endcode
class rendezvous {
public:
    /// Adds a node, which must not be there yet.
    /// @param last the node comes after all those that were added without this, as one does that may have failed
    void add(node_id const& id, bool last = false) { add(id, 1, {}, last); }
    /// Adds a node that gets `weight` times the keys of one with weight 1, and none with 0. Each unit of weight costs
    /// a look-up as much as a node does.
    /// @param zone the order of a key takes the zones in turn, so that its first nodes are in different ones. A node
    /// without a zone is a zone by itself.
    /// @param name is hashed instead of the id, unless it is empty
    void add(node_id const& id, std::uint32_t weight, std::string_view zone, bool last = false,
             std::string_view name = {}) {
        if (weight == 0) return;
        tier& to = tiers_[last ? 1 : 0];
        auto group = std::ranges::lower_bound(to.zones, zone, {}, &zone_nodes::name);
        if (group == to.zones.end() || group->name != zone) group = to.zones.insert(group, {std::string{zone}});
        std::uint64_t const identity =
            name.empty() ? static_cast<std::uint64_t>(id.short_id()) : word_hash::mixed(hash_of(name));
        auto const position = std::ranges::lower_bound(group->ids, id) - group->ids.begin();
        group->ids.insert(group->ids.begin() + position, id);
        group->lots.insert(group->lots.begin() + position, {identity, weight});
        ++to.size;
    }
    /// Removes a node that was added with this zone, if there is one.
    void remove(node_id const& id, std::string_view zone = {}) {
        for (tier& from : tiers_) {
            auto const group = std::ranges::lower_bound(from.zones, zone, {}, &zone_nodes::name);
            if (group == from.zones.end()) continue;
            auto const found = std::ranges::lower_bound(group->ids, id);
            if (found == group->ids.end() || *found != id) continue;
            group->lots.erase(group->lots.begin() + (found - group->ids.begin()));
            group->ids.erase(found);
            if (group->ids.empty()) from.zones.erase(group);
            --from.size;
        }
    }
    /// Returns the number of nodes.
    [[nodiscard]] std::size_t size() const noexcept { return tiers_[0].size + tiers_[1].size; }
    /// Returns all nodes, in no particular order.
    [[nodiscard]] std::vector<node_id> ids() const {
        std::vector<node_id> all;
        for (tier const& from : tiers_) {
            for (zone_nodes const& zone : from.zones) all.insert(all.end(), zone.ids.begin(), zone.ids.end());
        }
        return all;
    }

    /// Returns the first `count` nodes in the order of a key; fewer if there are not so many.
    [[nodiscard]] std::vector<node_id> of(std::string_view key, std::size_t count = 1) const {
        std::uint64_t const hash = hash_of(key);
        std::vector<node_id> found;
        found.reserve(std::min(count, size()));
        for (tier const& from : tiers_) append(found, from, hash, std::min(count - found.size(), from.size));
        return found;
    }

    /// Compares the nodes, whatever the order in which they were added.
    [[nodiscard]] friend bool operator==(rendezvous const&, rendezvous const&) = default;

private:
    struct lot {
        std::uint64_t identity; ///< the short id, or the hash of the name
        std::uint32_t weight;

        /// The best of `weight` draws, so that its chance to be first follows its weight.
        [[nodiscard]] std::uint64_t score(std::uint64_t key) const noexcept {
            std::uint64_t const seed = key ^ identity;
            std::uint64_t best = word_hash::mixed(seed);
            for (std::uint32_t i = 1; i < weight; ++i)
                best = std::max(best, word_hash::mixed(seed ^ word_hash::mixed(i)));
            return best;
        }
        friend bool operator==(lot const&, lot const&) = default;
    };
    struct zone_nodes {
        std::string name;           ///< empty: each node is a zone by itself
        std::vector<node_id> ids{}; ///< sorted
        std::vector<lot> lots{};    ///< of `ids`; kept apart so that a look-up reads less memory
        friend bool operator==(zone_nodes const&, zone_nodes const&) = default;
    };
    struct tier {
        std::vector<zone_nodes> zones; ///< sorted by name
        std::size_t size = 0;
        friend bool operator==(tier const&, tier const&) = default;
    };
    /// Taking the zones in turn is the same as sorting by the rank within the zone, and then by score.
    struct place {
        std::size_t rank_in_zone;
        std::uint64_t score;
        node_id const* id;

        [[nodiscard]] friend bool operator<(place const& left, place const& right) noexcept {
            if (left.rank_in_zone != right.rank_in_zone) return left.rank_in_zone < right.rank_in_zone;
            return left.score != right.score ? left.score > right.score : *left.id < *right.id;
        }
    };

    [[nodiscard]] static std::uint64_t hash_of(std::string_view text) noexcept {
        word_hash hash{0};
        hash.part(as_bytes(text));
        return hash.value();
    }
    static void append(std::vector<node_id>& to, tier const& from, std::uint64_t key, std::size_t count) {
        if (count == 0) return;
        std::vector<place> best;
        best.reserve(2 * count + 1);
        // Every zone gets a place before any gets a second one.
        std::size_t const max_per_zone = count - std::min(count, from.zones.size()) + 1;
        std::uint64_t floor = 0;
        for (zone_nodes const& zone : from.zones) {
            std::size_t const first = best.size();
            append_highest(best, zone, key, zone.name.empty() ? count : max_per_zone, floor);
            for (std::size_t i = first; i < best.size() && !zone.name.empty(); ++i) best[i].rank_in_zone = i - first;
            if (first == best.size() || best.size() < count) continue;
            if (first != 0) std::ranges::sort(best, std::less{});
            best.resize(count);
            if (best.back().rank_in_zone == 0) floor = best.back().score;
        }
        for (place const& owner : best) to.push_back(*owner.id);
    }
    /// Appends the `count` highest scores that reach `floor`, in descending order.
    static void append_highest(std::vector<place>& to, zone_nodes const& from, std::uint64_t key, std::size_t count,
                               std::uint64_t floor) {
        auto const first = std::ssize(to);
        std::size_t const full = to.size() + count;
        std::span<lot const> const lots = from.lots;
        for (std::size_t i = 0; i < lots.size(); ++i) {
            std::uint64_t const score = lots[i].score(key);
            if (score < floor) [[likely]]
                continue;
            to.push_back({0, score, &from.ids[i]});
            std::push_heap(to.begin() + first, to.end());
            if (to.size() > full) {
                std::pop_heap(to.begin() + first, to.end());
                to.pop_back();
            }
            if (to.size() == full) floor = to.begin()[first].score;
        }
        std::sort_heap(to.begin() + first, to.end());
    }

    std::array<tier, 2> tiers_; ///< the second holds the nodes that come last
};

PEERKIT_END_NAMESPACE

#endif
