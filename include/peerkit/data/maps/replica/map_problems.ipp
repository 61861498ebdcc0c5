// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/map_problems.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_PROBLEMS_IPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_PROBLEMS_IPP

#include <peerkit/data/maps/replica/map_problems.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL std::string map_problems::subject() const {
    std::string const& topic = group_.node().topic();
    return "the map " + topic.substr(topic.rfind('/') + 1);
}

PEERKIT_DECL std::vector<node::trouble> map_problems::current() const {
    std::vector<node::trouble> problems;
    if (store_.is_full()) {
        problems.push_back({{data_error::map_full, store_.max_size()},
                            subject() + " is full on this node, at its limit of " + std::to_string(store_.max_size()) +
                                " bytes; " +
                                (store_.evicts_values() ? "raise the limit, since nothing can be evicted"
                                                        : "erase keys, raise the limit or enable eviction")});
    }
    if (store_.disk_error()) {
        problems.push_back(
            {data_error::disk_behind, "this node cannot store " + subject() + ": " + store_.disk_error()->message()});
    }
    if (auto const member = member_with_other_kind()) {
        bool const is_replicated = store_.partitions() == 1;
        problems.push_back({data_error::options_differ,
                            subject() + " is " + (is_replicated ? "replicated" : "partitioned") + " here but " +
                                (is_replicated ? "partitioned" : "replicated") + " on node " +
                                group_.node().display_name(*member) +
                                ", so they share no data; use one kind everywhere; see upgrade step \"Map files\""});
    }
    return problems;
}

PEERKIT_DECL void map_problems::log(std::vector<node::trouble> const& problems) {
    time_point const now = group_.node().now();
    next_log_ = now + std::chrono::seconds{1};
    auto const earlier = std::exchange(log_at_, {});
    for (node::trouble const& problem : problems) {
        error const& code = problem.why;
        // These are logged when they happen.
        if (code == data_error::disk_behind || code == data_error::partitions_lost) continue;
        auto const known = earlier.find(code.value());
        time_point& due = log_at_[code.value()] = known != earlier.end() ? known->second : now + log_delay;
        if (now < due) continue;
        due = never;
        group_.node().notify(code, problem.text);
    }
}

PEERKIT_DECL void map_problems::on_event(gossip::event const& event) {
    if (!event.key.view().empty() && event.key.view().starts_with(other_kind_prefix())) other_kind_members_.reset();
}

PEERKIT_DECL std::string map_problems::other_kind_prefix() const {
    std::string const& topic = group_.node().topic();
    return std::string{store_.partitions() == 1 ? partitioned_topic_prefix : replicated_topic_prefix} +
           topic.substr(topic.rfind('/') + 1) + '/';
}

PEERKIT_DECL std::optional<node_id> map_problems::member_with_other_kind() const {
    host const& node = group_.node();
    if (!other_kind_members_) {
        other_kind_members_.emplace();
        for (host::entry const& entry : node.entries(other_kind_prefix(), std::nullopt))
            other_kind_members_->insert(entry.owner);
    }
    for (node_id const& id : *other_kind_members_) {
        auto const member = node.find(id);
        if (!member || member->state != membership::member_state::alive || group_.find(id) != nullptr) continue;
        // A node that has opened both kinds uses the name twice on purpose.
        return node.entries(other_kind_prefix(), node.id()).empty() ? std::optional{id} : std::nullopt;
    }
    return std::nullopt;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
