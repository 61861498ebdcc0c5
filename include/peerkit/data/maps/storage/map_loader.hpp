// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Recovers a map from its files, tolerating torn writes and corruption.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_LOADER_HPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_LOADER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/storage/log_change.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>
#include <peerkit/data/maps/storage/map_journal.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Replays every intact frame. Version vector entries are applied only while nothing is missing since the start of a
/// complete snapshot, because a replica that covers a record but lacks it makes all the others drop that record.
class map_loader {
public:
    /// Why a file cannot be used at all. Such a file is left untouched.
    enum class load_error : std::uint8_t { none, bad_header, newer_format, wrong_map_kind };

    explicit map_loader(map_store& store) noexcept : store_{store} {}

    /// Starts on the current file, or then on its continuation, which an earlier release leaves behind if it stops
    /// during a compaction.
    PEERKIT_DECL void begin_file(bool is_continuation);
    /// Replays the next bytes of the file, and buffers at most one frame. After an error the rest is ignored.
    PEERKIT_DECL void feed(byte_view part);
    [[nodiscard]] PEERKIT_DECL load_error end_file();
    /// The format of the latest file.
    [[nodiscard]] std::uint16_t format() const noexcept { return header_ ? header_->format : 0; }

    /// The salt of the current file, or 0 if there is none.
    [[nodiscard]] std::uint64_t salt() const noexcept { return current_file_.header.salt; }
    /// Counts it as damage if the current file has no intact frames up to an offset that it is known to have reached.
    void expect_size(std::uint64_t size) noexcept {
        if (current_file_.size < size) on_damage();
    }

    /// Starts the store's log. Returns true if damage was found; a torn final write does not count.
    PEERKIT_DECL bool finish();

private:
    PEERKIT_DECL void read_header();
    PEERKIT_DECL void replay_buffer(bool is_at_end);
    /// Stops and returns false at a malformed change.
    [[nodiscard]] PEERKIT_DECL bool replay_frame(byte_view changes);
    PEERKIT_DECL void apply(log_change const& change, std::uint64_t key_hash);
    void on_damage() noexcept {
        is_damaged_ = true;
        is_complete_ = is_snapshot_intact_ = false;
    }

    map_store& store_;
    map_journal::file_state current_file_;
    bool has_continuation_ = false;

    // The file being read.
    std::optional<map_file_header> header_;
    load_error error_ = load_error::none;
    bool is_skipped_ = false;
    bytes buffer_;
    std::vector<std::pair<log_change, std::uint64_t>> frame_; ///< the changes and their key hashes
    std::uint64_t buffer_offset_ = 0, intact_end_ = 0;

    bool is_damaged_ = false, is_complete_ = false, is_snapshot_intact_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/storage/map_loader.ipp>
#endif

#endif
