// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes a map's log on a dedicated thread, to keep disk latency off the event loop.
#ifndef PEERKIT_DATA_MAPS_IO_MAP_WRITER_HPP
#define PEERKIT_DATA_MAPS_IO_MAP_WRITER_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/maps/disk/map_files.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/io_worker.hpp>
#include <peerkit/store/error.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Performs one disk write at a time; changes made in the meantime share the next one (group commit). The worker thread
/// uses the files but never the map.
class map_writer {
public:
    /// Loads the map from `directory` and persists its changes until the link closes. Closing flushes the remaining
    /// changes on the caller's thread. Does nothing if `directory` is empty.
    /// @par Errors
    /// those of `store::map_files`; `data_error::other_kind_stored`; `net_error::no_thread`
    [[nodiscard]] static result<void> attach(data_link& link, data::detail::map_machine& map,
                                             std::string const& directory, std::string const& name) {
        if (directory.empty()) return {};
        bool const is_replicated = map.store().partitions() == 1;
        std::string const file_name = name + (is_replicated ? ".map" : ".shards");
        virtual_host* const simulation = virtual_host::of(link.executor());
        auto files = simulation != nullptr ? store::map_files{simulation->open_directory(directory), file_name}
                                           : store::map_files::open(directory, file_name);
        if (!files) return fail(files.error());
        auto const has_other_kind = files->has_only(name + (is_replicated ? ".shards" : ".map"));
        if (!has_other_kind) return fail(has_other_kind.error());
        // A node that has opened both kinds uses the name twice on purpose.
        std::string const other_topic{is_replicated ? data::detail::partitioned_topic_prefix
                                                    : data::detail::replicated_topic_prefix};
        if (*has_other_kind && !link.is_open(other_topic + name)) return fail(data::data_error::other_kind_stored);
        auto const is_damaged = files->load(map.store());
        if (!is_damaged) return fail(is_damaged.error());
        if (*is_damaged) {
            link.notify(store::store_error::bad_checksum,
                        "the file " + file_name + " in " + directory +
                            " is damaged; the missing records will be restored if another replica has them");
        }
        auto const writer = std::make_shared<map_writer>(link, map, std::move(*files));
        if (int const failed = writer->worker_.start())
            return fail(net_error::no_thread, static_cast<std::uint64_t>(failed), "map");
        link.after_input = [writer](bool is_closed) { is_closed ? writer->flush_and_close() : writer->start_write(); };
        return {};
    }

    map_writer(data_link& link, data::detail::map_machine& map, store::map_files files)
        : link_{link.weak_from_this()}, map_{map}, files_{std::move(files)},
          worker_{link.executor(), virtual_host::of(link.executor())} {}
    ~map_writer() { worker_.join(); }

private:
    void start_write() {
        auto request = map_.store().next_write();
        if (!request) return;
        auto const report = [this](result<void> const& outcome) {
            unreported_.reset();
            if (auto const link = link_.lock()) link->input([&] { map_.on_written(outcome); });
        };
        worker_.submit([this, request = std::move(request)] { return unreported_.emplace(files_.write(*request)); },
                       report);
    }
    void flush_and_close() {
        worker_.join(); // cancels the handler of a write in flight, so its outcome is reported here
        if (unreported_) map_.store().on_written(*unreported_);
        while (auto const request = map_.store().next_write(/*is_closing=*/true)) {
            result<void> const outcome = files_.write(*request);
            map_.store().on_written(outcome);
            if (!outcome && map_.store().disk_error()) break;
        }
        files_.discard_snapshot();
        files_.record_end();
    }

    std::weak_ptr<data_link> link_;
    data::detail::map_machine& map_;
    store::map_files files_;
    std::optional<result<void>> unreported_; ///< the last write's outcome; the worker's while a write is in flight
    io_worker worker_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
