// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A file with the ids of allowed or banned nodes, which is read again when it changes.
#ifndef PEERKIT_NET_NODE_ID_FILE_HPP
#define PEERKIT_NET_NODE_ID_FILE_HPP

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

/// A file with one node id on each line; `#` begins a comment. While the file is missing or has a wrong line, the ids
/// that were read before stay in use. To replace the whole file at once, write another file and rename it. A pipe is
/// read once. Nodes read such files themselves if `node_config::allow_file` or `deny_file` is set.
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
    /// The largest file that is read.
    static constexpr std::size_t max_bytes = std::size_t{16} << 20U;
    /// How long the writer of a pipe may be silent. Until then `read` blocks.
    static constexpr int pipe_patience_ms = 10'000;

    /// Makes an object for a file, without reading it.
    node_id_file(std::string path, use what) : path_{std::move(path)}, use_{what} {}

    /// Reads the file now. After an error `ids()` is unchanged, and `fault()` describes the error.
    /// @par Errors
    /// those of `parse_node_ids`; `core_error::empty` for a file of allowed nodes without an id;
    /// `discovery_error::unavailable` (position: errno); `discovery_error::too_large`
    [[nodiscard]] PEERKIT_DECL result<void> read();
    /// Reads the file again if it has changed, and returns true if it did. Call it about once a second. A change is
    /// read when the file was the same in two calls, because it may still be written before.
    [[nodiscard]] PEERKIT_DECL bool follow();

    /// Returns the path of the file.
    [[nodiscard]] std::string const& path() const noexcept { return path_; }
    /// Returns what the ids are used for.
    [[nodiscard]] use used_for() const noexcept { return use_; }
    /// Returns the ids that were read last without an error.
    [[nodiscard]] std::vector<node_id> const& ids() const noexcept { return ids_; }
    /// Returns the error of the latest `read`; none if it succeeded.
    [[nodiscard]] std::optional<error> const& trouble() const noexcept { return trouble_; }
    /// Returns this error as a sentence that names the file and the line, and says what to write.
    [[nodiscard]] std::string const& fault() const noexcept { return fault_; }

private:
    [[nodiscard]] PEERKIT_DECL result<std::string> text() const;
    [[nodiscard]] PEERKIT_DECL result<void> failed(error const& why, std::string sentence);

    std::string path_;
    use use_;
    std::vector<node_id> ids_;
    std::optional<error> trouble_;
    std::string fault_;
    std::optional<discovery::file_stamp> read_; ///< state of the file when it was read; none: it was not there
    std::optional<discovery::file_stamp> seen_; ///< and when `follow` looked last
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/node_id_file.ipp>
#endif

#endif
