// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The files of one map in a directory.
#ifndef PEERKIT_DATA_MAPS_DISK_MAP_FILES_HPP
#define PEERKIT_DATA_MAPS_DISK_MAP_FILES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/maps/disk/map_directory.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/storage/map_log.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/detail/state_directory.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Performs the file I/O for `map_loader` and `map_journal`. All calls block. Use it from one thread at a time.
class map_files {
public:
    /// Locks the map's files against other processes.
    /// @par Errors
    /// those of `state_directory::open`
    [[nodiscard]] PEERKIT_DECL static result<map_files> open(std::string const& path, std::string const& name);
    map_files(std::unique_ptr<map_directory> directory, std::string const& name)
        : directory_{std::move(directory)}, current_name_{name}, snapshot_name_{name + "-tmp"},
          continuation_name_{name + "-next"}, end_name_{name + "-end"} {}

    /// Whether the directory has this other file, but none of this map.
    /// @par Errors
    /// those of `state_directory::exists`
    [[nodiscard]] PEERKIT_DECL result<bool> has_only(std::string const& other_name) const;
    /// Replays the files into `target` and starts its log. Returns true if they were damaged.
    /// @par Errors
    /// `bad_checksum` if a header is damaged; `newer_format`; `not_ours`; those of `state_directory::read_parts`
    [[nodiscard]] PEERKIT_DECL result<bool> load(data::detail::map_store& target);
    /// Writes and syncs. Any error also discards the snapshot file.
    [[nodiscard]] PEERKIT_DECL result<void> write(data::detail::disk_write const& request);
    /// Deletes an unfinished snapshot. One that cannot be deleted is harmless, because it is never loaded.
    void discard_snapshot() const { static_cast<void>(directory_->remove(snapshot_name_)); }
    /// Records where the file ends, so that `load` can tell a damaged end from a write that a crash has torn. The
    /// record stays true, because a file only grows until it is replaced by one with another salt.
    PEERKIT_DECL void record_end();

private:
    [[nodiscard]] PEERKIT_DECL result<void> append(data::detail::disk_write const& request);
    [[nodiscard]] PEERKIT_DECL result<void> install_snapshot();

    std::unique_ptr<map_directory> directory_;
    std::string current_name_, snapshot_name_, continuation_name_, end_name_;
    std::uint64_t salt_ = 0, snapshot_salt_ = 0;
    std::uint64_t synced_size_ = 0; ///< of the current file; 0 until the first write
};

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/disk/map_files.ipp>
#endif

#endif
