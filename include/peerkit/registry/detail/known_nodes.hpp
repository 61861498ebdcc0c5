// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The last good list of nodes that a client has from a registry.
#ifndef PEERKIT_REGISTRY_DETAIL_KNOWN_NODES_HPP
#define PEERKIT_REGISTRY_DETAIL_KNOWN_NODES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/registry/client_options.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Keeps the last good list of a registry. A list that lacks more than half of the known nodes may come from a registry
/// that was just restarted. So the missing nodes stay until a second list confirms it. Not thread-safe.
class known_nodes {
public:
    static constexpr std::size_t doubt_from = 4;                      ///< a shorter list may lose all of its nodes
    static constexpr duration churn_within = std::chrono::seconds{5}; ///< if a watch ends so soon without a change ...
    static constexpr duration least_quiet =
        std::chrono::seconds{1}; ///< ... there is no watch for this time; it doubles ...
    static constexpr duration longest_quiet = std::chrono::seconds{30}; ///< ... up to this
    /// The largest random delay before a list is requested again, for each of its nodes.
    static constexpr duration spread = std::chrono::milliseconds{5};
    static constexpr std::size_t spread_from = 100;
    static constexpr duration whole_again = std::chrono::minutes{10}; ///< for each 1,000 nodes

    PEERKIT_DECL explicit known_nodes(client_options const& o);

    /// Takes a new list. Returns `fewer_found` with its length if a second one has to confirm it.
    [[nodiscard]] PEERKIT_DECL std::optional<error> take(std::vector<discovery::candidate> found, node_id const& me,
                                                         time_point now);
    /// Records that the last list has not changed.
    PEERKIT_DECL void confirmed(time_point now);

    [[nodiscard]] std::vector<discovery::candidate> const& all() const noexcept { return all_; }
    /// Returns whether there is a list that is not too old.
    [[nodiscard]] PEERKIT_DECL bool good(time_point now) const noexcept;
    /// Returns when to request a list that has to be confirmed; otherwise `never`.
    [[nodiscard]] time_point look_again_at() const noexcept { return look_again_; }
    /// Returns when to request the next list. All nodes learn of a change at the same time. Random delays keep the rate
    /// at about 200 lists per second, however many nodes there are.
    template <Rng R>
    [[nodiscard]] time_point list_from(time_point now, R& rng) noexcept {
        if (all_.size() < spread_from || !good(now) || look_again_ != never) return now;
        if (!list_at_) list_at_ = saturating_add(now, uniform(rng, spread * static_cast<int>(all_.size())));
        return *list_at_;
    }
    /// Returns after which time to request the whole list instead of its changes. The time grows with the list, because
    /// all nodes do this.
    [[nodiscard]] PEERKIT_DECL duration anew_after() const noexcept;
    /// Returns when to begin a watch: later than `now` if the last ones have ended early without a change. If it
    /// returns `now`, it assumes that the watch begins.
    [[nodiscard]] PEERKIT_DECL time_point watch_from(time_point now) noexcept;

private:
    /// A refused watch looks like one that has ended early without a change (`same`). A list that was requested without
    /// a watch says nothing about watches.
    PEERKIT_DECL void watch_ended(bool same, time_point now) noexcept;
    PEERKIT_DECL void believe(time_point now) noexcept;

    discovery::own_identity self_;
    std::size_t most_;
    duration keep_, second_look_;
    std::vector<discovery::candidate> all_;
    std::optional<std::vector<discovery::candidate>> doubted_; ///< the list that has to be confirmed
    std::optional<time_point> told_;                           ///< when the last good list came
    std::optional<time_point> list_at_; ///< when to request the next list, if there is a reason to
    time_point look_again_ = never;
    duration quiet_{};                          ///< the last pause between two watches
    time_point watch_at_ = time_point::min();   ///< earliest time of the next watch
    std::optional<time_point> watched_since_{}; ///< none: there is no watch
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/known_nodes.ipp>
#endif

#endif
