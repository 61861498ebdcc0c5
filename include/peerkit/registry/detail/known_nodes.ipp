// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/known_nodes.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_KNOWN_NODES_IPP
#define PEERKIT_REGISTRY_DETAIL_KNOWN_NODES_IPP

#include <peerkit/registry/detail/known_nodes.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL known_nodes::known_nodes(client_options const& o)
    : self_{o.self}, most_{o.max_candidates}, keep_{o.keep}, second_look_{o.second_look} {}

PEERKIT_DECL std::optional<error> known_nodes::take(std::vector<discovery::candidate> found, node_id const& me,
                                                    time_point now) {
    using discovery::candidate;
    std::erase_if(found, [&](candidate const& c) { return me && c.id == me; });
    static_cast<void>(discovery::drop_self(found, self_));
    if (found.size() > most_) found.erase(found.begin() + static_cast<std::ptrdiff_t>(most_), found.end());
    for (candidate& c : found) c.source = discovery::provenance::registry;

    watch_ended(!doubted_ && told_ && found == all_, now);
    if (!doubted_ && good(now) && all_.size() >= doubt_from && found.size() < all_.size() / 2) {
        std::size_t const count = found.size();
        doubted_ = found;
        // In this order, because for a node in both lists the first entry counts.
        for (candidate& c : all_) found.push_back(std::move(c));
        static_cast<void>(discovery::merge_duplicates(found));
        all_ = std::move(found);
        look_again_ = saturating_add(now, second_look_);
        return error{discovery::discovery_error::fewer_found, count};
    }
    all_ = std::move(found);
    believe(now);
    return std::nullopt;
}

PEERKIT_DECL void known_nodes::confirmed(time_point now) {
    watch_ended(!doubted_ && told_, now);
    if (doubted_) all_ = std::move(*doubted_);
    believe(now);
}

PEERKIT_DECL bool known_nodes::good(time_point now) const noexcept { return told_ && now - *told_ <= keep_; }

PEERKIT_DECL duration known_nodes::anew_after() const noexcept {
    return whole_again * static_cast<int>(1 + all_.size() / 1000);
}

PEERKIT_DECL time_point known_nodes::watch_from(time_point now) noexcept {
    if (now < watch_at_) return watch_at_;
    if (!watched_since_) watched_since_ = now;
    return now;
}

PEERKIT_DECL void known_nodes::watch_ended(bool same, time_point now) noexcept {
    list_at_.reset();
    bool const early = same && watched_since_ && now - *watched_since_ < churn_within;
    if (early) {
        quiet_ = std::clamp(quiet_ * 2, least_quiet, longest_quiet);
        watch_at_ = saturating_add(now, quiet_);
    } else if (!same || watched_since_) {
        quiet_ = {};
        watch_at_ = now;
    }
    watched_since_.reset();
}

PEERKIT_DECL void known_nodes::believe(time_point now) noexcept {
    doubted_.reset();
    told_ = now;
    look_again_ = never;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
