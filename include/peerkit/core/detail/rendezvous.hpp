// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides which nodes a key belongs to, by rendezvous hashing.
#ifndef PEERKIT_CORE_DETAIL_RENDEZVOUS_HPP
#define PEERKIT_CORE_DETAIL_RENDEZVOUS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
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
/// A look-up compares all nodes: about a microsecond for 1,000 of them.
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
        std::uint64_t const identity =
            name.empty() ? static_cast<std::uint64_t>(id.short_id()) : word_hash::mixed(hash_of(name));
        if (weight != 0) (last ? last_ : first_).push_back({id, identity, weight, std::string{zone}});
        has_zones_ = has_zones_ || !zone.empty();
    }
    /// Returns the number of nodes.
    [[nodiscard]] std::size_t size() const noexcept { return first_.size() + last_.size(); }

    /// Returns the first `count` nodes in the order of a key; fewer if there are not so many.
    [[nodiscard]] std::vector<node_id> of(std::string_view key, std::size_t count = 1) const {
        std::uint64_t const hash = hash_of(key);
        std::vector<node_id> found;
        append(found, first_, hash, count);
        append(found, last_, hash, count - std::min(count, found.size()));
        return found;
    }

    /// Compares the nodes, in the order in which they were added.
    [[nodiscard]] friend bool operator==(rendezvous const&, rendezvous const&) = default;

private:
    struct known_node {
        node_id id;
        std::uint64_t identity; ///< the short id, or the hash of the name
        std::uint32_t weight;
        std::string zone;

        /// The best of `weight` draws, so that its chance to be first follows its weight.
        [[nodiscard]] std::uint64_t score(std::uint64_t key) const noexcept {
            std::uint64_t const seed = key ^ identity;
            std::uint64_t best = word_hash::mixed(seed);
            for (std::uint32_t i = 1; i < weight; ++i)
                best = std::max(best, word_hash::mixed(seed ^ word_hash::mixed(i)));
            return best;
        }
        friend bool operator==(known_node const&, known_node const&) = default;
    };
    struct place {
        std::uint64_t score;
        known_node const* node;
    };

    [[nodiscard]] static std::uint64_t hash_of(std::string_view text) noexcept {
        word_hash hash{0};
        hash.part(as_bytes(text));
        return hash.value();
    }
    void append(std::vector<node_id>& to, std::vector<known_node> const& from, std::uint64_t key,
                std::size_t count) const {
        count = std::min(count, from.size());
        if (count == 0) return;
        std::vector<place> best = highest(from, key, has_zones_ ? from.size() : count);
        if (has_zones_) take_zones_in_turn(best, count);
        for (std::size_t i = 0; i < count; ++i) to.push_back(best[i].node->id);
    }
    /// The highest scores, in descending order.
    [[nodiscard]] static std::vector<place> highest(std::vector<known_node> const& from, std::uint64_t key,
                                                    std::size_t count) {
        std::vector<place> best;
        best.reserve(count + 1);
        for (known_node const& one : from) {
            std::uint64_t const score = one.score(key);
            if (best.size() == count && score < best.back().score) continue;
            auto const at = std::ranges::partition_point(best, [&](place const& p) { return p.score >= score; });
            best.insert(at, {score, &one});
            if (best.size() > count) best.pop_back();
        }
        return best;
    }
    /// Gives each of the first `count` places to the best node of the zones that have the fewest places so far.
    static void take_zones_in_turn(std::vector<place>& best, std::size_t count) {
        for (auto next = best.begin(); count != 0; ++next, --count) {
            auto const places_of_zone = [&](place const& of) {
                std::string const& zone = of.node->zone;
                return std::count_if(best.begin(), next,
                                     [&](place const& p) { return !zone.empty() && p.node->zone == zone; });
            };
            auto const chosen = std::ranges::min_element(next, best.end(), {}, places_of_zone);
            std::rotate(next, chosen, chosen + 1);
        }
    }

    std::vector<known_node> first_, last_;
    bool has_zones_ = false;
};

PEERKIT_END_NAMESPACE

#endif
