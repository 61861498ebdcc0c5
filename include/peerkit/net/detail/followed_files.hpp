// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The files of allowed and banned nodes that a running node follows.
#ifndef PEERKIT_NET_DETAIL_FOLLOWED_FILES_HPP
#define PEERKIT_NET_DETAIL_FOLLOWED_FILES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/net/node_id_file.hpp>

#include <iterator>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The lists of allowed and banned nodes that are in files. Banned nodes of a file are added to those that the
/// application has banned.
class access_files {
public:
    /// @param allowed, banned paths of the files; empty: none
    access_files(std::string const& allowed, std::string const& banned)
        : allowed_{allowed, node_id_file::use::allowed}, banned_{banned, node_id_file::use::banned} {}

    [[nodiscard]] bool empty() const noexcept { return allowed_.path().empty() && banned_.path().empty(); }
    /// Reads all files and puts their ids into `lists`. @par Errors those of `node_id_file::read`
    [[nodiscard]] result<void> read(gossip::access_lists& lists) {
        for (node_id_file* const file : {&allowed_, &banned_}) {
            if (file->path().empty()) continue;
            if (auto const done = file->read(); !done) return done;
        }
        update(lists);
        return {};
    }
    /// Call this about once a second. Returns true if a file has changed and is valid; then call `update`. Calls `tell`
    /// with a warning for each changed file that is not valid.
    [[nodiscard]] bool follow(discovery::notice_handler const& tell) {
        bool changed = false;
        for (node_id_file* const file : {&allowed_, &banned_}) {
            if (file->path().empty() || !file->follow()) continue;
            if (auto const& why = file->trouble())
                tell({discovery::notice::severity::warning, *why, file->fault() + "; the list of before stays in use",
                      true});
            else
                changed = true;
        }
        return changed;
    }
    /// Replaces the ids that the files had before by those that they have now.
    void update(gossip::access_lists& lists) {
        if (!allowed_.path().empty()) lists.allow_only(allowed_.ids());
        if (banned_.path().empty()) return;
        std::vector<node_id> ids = banned_.ids();
        for (node_id const& id : lists.banned()) {
            if (applied_.admits(id)) ids.push_back(id); // the application has banned it
        }
        lists.set_banned(std::move(ids));
        applied_.set_banned(banned_.ids());
    }

private:
    node_id_file allowed_;
    node_id_file banned_;
    gossip::access_lists applied_; ///< bans the ids that `update` used last
};

/// Returns the warning for a node that its own lists do not admit.
[[nodiscard]] inline discovery::notice refuses_itself(node_id const& self) {
    return {discovery::notice::severity::warning, gossip::gossip_error::not_admitted,
            "the lists of this node do not admit the node itself, " + self.to_string() +
                ": members that have the same lists ignore it",
            true};
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
