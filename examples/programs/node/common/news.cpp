// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compares each search and each attempt to join with the one before.
#include "news.hpp"

#include <utility>

namespace node_program {

bool news_filter::is_news(peerkit::gossip::event const& what) {
    using enum peerkit::gossip::event_kind;
    switch (what.kind) {
    case discovery_started: return !outcome_;
    case discovery_found:
    case discovery_failed: {
        std::string const latest = what.what ? what.what->message() : std::to_string(what.count);
        return std::exchange(outcome_, latest) != latest;
    }
    case join_failed: {
        if (failures_.size() == most) failures_.clear();
        std::string const why{what.what ? what.what->sentence() : "unknown"};
        return std::exchange(failures_[what.where], why) != why;
    }
    case member_up: failures_.erase(what.where); return true;
    // The lines "up" and "updated" have all that these say.
    case peer_found:
    case peer_named: return false;
    // The library's own entries, such as those of maps and health checks, mean nothing to an operator.
    case entry_changed:
    case entry_erased: return !what.key.view().starts_with("peerkit/");
    default: return true;
    }
}

} // namespace node_program
