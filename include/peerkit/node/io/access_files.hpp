// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Loads a node's allow list and deny list from files, and reloads them when they change.
#ifndef PEERKIT_NODE_IO_ACCESS_FILES_HPP
#define PEERKIT_NODE_IO_ACCESS_FILES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/node/io/node_id_file.hpp>
#include <peerkit/node/trouble.hpp>

#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Mirrors the allow file and the deny file into `gossip::access_lists`. The allow file replaces the allow list, while
/// the deny file adds to the application's own bans. See `node_id_file` for what a faulty file means.
class access_files {
public:
    /// @param allowed, banned file paths; empty if there is no such file
    access_files(std::string const& allowed, std::string const& banned)
        : allowed_{allowed, node_id_file::use::allowed}, banned_{banned, node_id_file::use::banned} {}

    [[nodiscard]] bool empty() const noexcept { return allowed_.path().empty() && banned_.path().empty(); }
    /// Loads both files and applies them to `lists`. Fails as `node_id_file::read` does.
    [[nodiscard]] PEERKIT_DECL result<void> read(gossip::access_lists& lists);
    /// Checks the files for changes; call it about once a second. Returns true if one has changed, which `update`
    /// then applies. Calls `warn` for each change that made a file invalid.
    [[nodiscard]] PEERKIT_DECL bool poll(discovery::notice_handler const& warn);
    /// Applies the files' current contents to `lists`, in place of their previous contents.
    PEERKIT_DECL void update(gossip::access_lists& lists);
    /// Returns a problem for each faulty file.
    [[nodiscard]] PEERKIT_DECL std::vector<peerkit::node::trouble> troubles() const;

private:
    node_id_file allowed_;
    node_id_file banned_;
    gossip::access_lists file_bans_; ///< the deny file as of the last `update`
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/access_files.ipp>
#endif

#endif
