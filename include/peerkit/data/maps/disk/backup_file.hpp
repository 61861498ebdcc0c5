// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and writes the file of a map's backup.
#ifndef PEERKIT_DATA_MAPS_DISK_BACKUP_FILE_HPP
#define PEERKIT_DATA_MAPS_DISK_BACKUP_FILE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/file.hpp>

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Reads a backup one frame at a time. All calls block.
class backup_reader {
public:
    /// Verifies the whole file, and stops in front of its first frame.
    /// @par Errors
    /// `data_error::bad_backup`; `store_error::newer_format`, `not_regular`, `unusable`
    [[nodiscard]] PEERKIT_DECL result<data::backup_summary> open(std::string const& path);
    /// The same for a seekable stream, which must outlive this object.
    [[nodiscard]] PEERKIT_DECL result<data::backup_summary> open(std::istream& stream);
    /// Returns nullopt after the last frame that has entries.
    [[nodiscard]] PEERKIT_DECL result<std::optional<std::string>> next_frame();
    /// Goes back to the first frame.
    [[nodiscard]] PEERKIT_DECL result<void> rewind();

private:
    [[nodiscard]] PEERKIT_DECL result<data::backup_summary> verify();
    [[nodiscard]] PEERKIT_DECL result<void> seek_to_start();
    [[nodiscard]] PEERKIT_DECL result<std::string> read_frame();
    /// Appends `size` bytes to `buffer`. Fails at the end of the file.
    [[nodiscard]] PEERKIT_DECL result<void> read(std::string& buffer, std::size_t size);

    sys::file file_;
    std::string path_;
    std::istream* stream_ = nullptr; ///< if set, it replaces the file
    std::uint16_t format_ = 0;
};

/// Writes a backup next to its destination, which it replaces only once the backup is complete. All calls block.
class backup_writer {
public:
    backup_writer() = default;
    backup_writer(backup_writer const&) = delete;
    backup_writer& operator=(backup_writer const&) = delete;
    /// Deletes an unfinished backup.
    PEERKIT_DECL ~backup_writer();

    /// @par Errors
    /// `store_error::not_regular`, also for a name of an open descriptor such as /dev/stdout; `in_use` if another
    /// backup is writing this file; `read_only`, `full`, `unusable`
    [[nodiscard]] PEERKIT_DECL result<void> open(std::string path);
    /// @param page as a map returns it
    [[nodiscard]] PEERKIT_DECL result<void> append(std::string_view page);
    /// Syncs the file, reads it back and renames it.
    /// @par Errors
    /// `data_error::backup_is_empty` if that would replace a backup that has entries; those of `open`
    [[nodiscard]] PEERKIT_DECL result<data::backup_summary> commit();

private:
    sys::file file_;
    std::string path_, draft_path_;
    data::detail::backup_tally tally_;
};

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/disk/backup_file.ipp>
#endif

#endif
