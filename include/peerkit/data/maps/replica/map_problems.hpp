// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Describes a map's problems for operators, and logs those that persist.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_PROBLEMS_HPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_PROBLEMS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/node/trouble.hpp>

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Detects the problems that both kinds of map can have.
class map_problems {
public:
    map_problems(group const& participants, map_store const& store) noexcept : group_{participants}, store_{store} {}

    /// "the map NAME"
    [[nodiscard]] PEERKIT_DECL std::string subject() const;
    [[nodiscard]] PEERKIT_DECL std::vector<node::trouble> current() const;
    /// Explains why the group has not settled, as the rest of a sentence about the map.
    [[nodiscard]] static std::string waiting_for_peers() {
        return " is waiting for this node to find its peers; if it is the first node of a new cluster, start a second "
               "one or set new_cluster (--new-cluster); see upgrade step \"New clusters\"";
    }
    /// Whether a live member has opened only the other kind of map with this name.
    [[nodiscard]] bool has_other_kind() const { return member_with_other_kind().has_value(); }
    /// Whether `log` is due. It limits how often a map has to compute its problems.
    [[nodiscard]] bool is_log_due() const { return group_.node().now() >= next_log_; }
    /// Logs each kind of problem once it has lasted for `log_delay`, and again only after it has ended.
    PEERKIT_DECL void log(std::vector<node::trouble> const& problems);
    PEERKIT_DECL void on_event(gossip::event const& event);

private:
    /// Longer than a cluster needs to form, or a suspect to refute.
    static constexpr duration log_delay = std::chrono::seconds{5};

    /// The entry prefix of the other kind of map with this name.
    [[nodiscard]] PEERKIT_DECL std::string other_kind_prefix() const;
    /// A live member that has opened only that other kind.
    [[nodiscard]] PEERKIT_DECL std::optional<node_id> member_with_other_kind() const;

    group const& group_;
    map_store const& store_;
    mutable std::optional<std::set<node_id>> other_kind_members_; ///< a cache, because the lookup scans all entries
    std::map<unsigned, time_point> log_at_;                       ///< by error value; `never` once logged
    time_point next_log_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/map_problems.ipp>
#endif

#endif
