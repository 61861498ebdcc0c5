// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The encoding of the changes in a map's log.
#ifndef PEERKIT_DATA_MAPS_STORAGE_LOG_CHANGE_HPP
#define PEERKIT_DATA_MAPS_STORAGE_LOG_CHANGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Each kind lists the parts of `log_change::fields` that it uses.
enum class change_kind : std::uint8_t {
    store = 1,     ///< the whole record
    drop,          ///< `key`
    raise_version, ///< `writer` and `sequence`
    raise_floor,   ///< `timestamp`
    release_partition,
    begin_snapshot,
    end_snapshot,
    mark_complete, ///< this and the following kinds are new in format 2
    unmark_complete,
    set_roster, ///< `value`
};

/// One entry in a frame of the log. docs/reference/storage.md specifies the layout.
struct log_change {
    change_kind kind{};
    std::uint16_t partition = 0;
    record fields{};

    PEERKIT_DECL void write(byte_sink& out) const;
    /// Consumes one change. Returns nullopt if it is malformed.
    [[nodiscard]] PEERKIT_DECL static std::optional<log_change> read(byte_reader& in) noexcept;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/storage/log_change.ipp>
#endif

#endif
