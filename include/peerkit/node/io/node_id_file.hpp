// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An allow list or deny list in a file, reloaded when it changes.
#ifndef PEERKIT_NODE_IO_NODE_ID_FILE_HPP
#define PEERKIT_NODE_IO_NODE_ID_FILE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A file with one node id per line, in which `#` starts a comment. A faulty file never admits a node by mistake:
/// an allow list shrinks to its valid lines, or to none if it is unreadable, and a deny list can only grow. To replace
/// it atomically, write another file and rename it. A pipe is read only once. A node manages such files itself if
/// `node_config::allow_file` or `deny_file` is set.
/// @par Example
/// @code
/// net::node_id_file banned{"/etc/db/banned", net::node_id_file::use::banned};
/// if (auto ok = banned.read(); !ok) log(banned.fault());
/// gossip::access_lists lists = node.access();
/// lists.set_banned(banned.ids());
/// auto done = node.set_access(std::move(lists));
/// @endcode
class node_id_file {
public:
    /// What the ids are used for.
    enum class use : std::uint8_t {
        allowed, ///< only these nodes are admitted; a file without an id is an error
        banned,  ///< these nodes are not admitted
    };
    /// The maximum file size.
    static constexpr std::size_t max_bytes = std::size_t{16} << 20U;
    /// How long `read` blocks on a pipe whose writer is silent.
    static constexpr int pipe_patience_ms = 10'000;

    /// Stores the path without reading the file.
    node_id_file(std::string path, use what) : path_{std::move(path)}, use_{what} {}

    /// Reads the file now. After an error, `ids()` is the safe reading of the file, and `fault()` describes the error.
    /// @par Errors
    /// those of `parse_node_ids`; `core_error::empty` for a file of allowed nodes without an id;
    /// `discovery_error::unavailable` (position: errno); `discovery_error::too_large`
    [[nodiscard]] PEERKIT_DECL result<void> read();
    /// Rereads the file if it has changed, and returns true if so. Call it about once a second. To avoid half-written
    /// files, a change is read only after two consecutive calls have seen the same file state. An unreadable file is
    /// retried on every call.
    [[nodiscard]] PEERKIT_DECL bool follow();

    /// Returns the path of the file.
    [[nodiscard]] std::string const& path() const noexcept { return path_; }
    /// Returns what the ids are used for.
    [[nodiscard]] use used_for() const noexcept { return use_; }
    /// Returns the ids that are in force.
    [[nodiscard]] std::vector<node_id> const& ids() const noexcept { return ids_; }
    /// Returns the error of the latest `read`; none if it succeeded.
    [[nodiscard]] std::optional<error> const& trouble() const noexcept { return trouble_; }
    /// Returns that error as a message that names the file and line, and says how to fix it.
    [[nodiscard]] std::string const& fault() const noexcept { return fault_; }

private:
    [[nodiscard]] PEERKIT_DECL result<std::string> read_contents();
    PEERKIT_DECL void salvage(std::string contents);
    [[nodiscard]] PEERKIT_DECL result<void> reject(error const& failure, std::string message);

    std::string path_;
    use use_;
    std::vector<node_id> ids_;
    std::optional<error> trouble_;
    std::string fault_;
    std::optional<discovery::file_stamp> read_stamp_; ///< at the last read; none if the file was missing
    std::optional<discovery::file_stamp> seen_stamp_; ///< at the last call of `follow`
    bool is_unreadable_ = false;
    bool is_pipe_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/node_id_file.ipp>
#endif

#endif
