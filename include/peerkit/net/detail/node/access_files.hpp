// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The files of allowed and banned nodes that a running node follows.
#ifndef PEERKIT_NET_DETAIL_NODE_ACCESS_FILES_HPP
#define PEERKIT_NET_DETAIL_NODE_ACCESS_FILES_HPP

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
namespace net::detail {

/// The lists of allowed and banned nodes that are in files. Banned nodes of a file are added to those that the
/// application has banned.
class access_files {
public:
    /// @param allowed, banned paths of the files; empty: none
    access_files(std::string const& allowed, std::string const& banned)
        : allowed_{allowed, node_id_file::use::allowed}, banned_{banned, node_id_file::use::banned} {}

    [[nodiscard]] bool empty() const noexcept { return allowed_.path().empty() && banned_.path().empty(); }
    /// Reads all files and puts their ids into `lists`. @par Errors those of `node_id_file::read`
    [[nodiscard]] PEERKIT_DECL result<void> read(gossip::access_lists& lists);
    /// Call this about once a second. Returns true if a file has changed and is valid; then call `update`. Calls `tell`
    /// with a warning for each changed file that is not valid.
    [[nodiscard]] PEERKIT_DECL bool follow(discovery::notice_handler const& tell);
    /// Replaces the ids that the files had before by those that they have now.
    PEERKIT_DECL void update(gossip::access_lists& lists);

private:
    node_id_file allowed_;
    node_id_file banned_;
    gossip::access_lists applied_; ///< bans the ids that `update` used last
};

/// Returns the warning for a node that its own lists do not admit.
[[nodiscard]] PEERKIT_DECL discovery::notice refuses_itself(node_id const& self);

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/access_files.ipp>
#endif

#endif
