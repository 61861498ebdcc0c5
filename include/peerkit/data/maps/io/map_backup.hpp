// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Backs up a live map to a file, and restores it.
#ifndef PEERKIT_DATA_MAPS_IO_MAP_BACKUP_HPP
#define PEERKIT_DATA_MAPS_IO_MAP_BACKUP_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/async_call.hpp>

#include <memory>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Access to the backup pages of either kind of map. Use it on the node's executor. If the map closes, a handler is
/// destroyed without being called.
class map_backup {
public:
    using page_handler = data::detail::map_machine::page_handler;
    using completion = data::detail::map_machine::completion;
    using count_handler = data::detail::map_machine::count_handler;

    map_backup(std::shared_ptr<data_link> link, std::shared_ptr<data::detail::map_machine> machine) noexcept
        : link_{std::move(link)}, machine_{std::move(machine)} {}

    /// The first page has an empty cursor.
    PEERKIT_DECL void read_page(std::string cursor, page_handler done) const;
    PEERKIT_DECL void restore_frame(std::string frame, completion done) const;
    /// Counts the keys of a frame that the map does not have.
    PEERKIT_DECL void count_missing(std::string const& frame, count_handler done) const;

    /// Each holds one page or frame in memory, and does its file I/O on another thread.
    /// @{
    PEERKIT_DECL void to_file(std::string path, completer<data::backup_summary> done) const;
    PEERKIT_DECL void from_file(std::string path, completer<data::backup_summary> done) const;
    /// @}

private:
    class file_job;

    std::shared_ptr<data_link> link_;
    std::shared_ptr<data::detail::map_machine> machine_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/io/map_backup.ipp>
#endif

#endif
