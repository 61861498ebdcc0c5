// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes a map's log on a dedicated thread, to keep disk latency off the event loop.
#ifndef PEERKIT_NET_DETAIL_SERVICES_MAP_WRITER_HPP
#define PEERKIT_NET_DETAIL_SERVICES_MAP_WRITER_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/replica/map_machine.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/io/virtual_host.hpp>
#include <peerkit/net/detail/services/data_link.hpp>
#include <peerkit/store/detail/map_files.hpp>

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Performs one disk write at a time; changes made in the meantime share the next one (group commit). The writer thread
/// uses the files but never the map. In a simulation there is no thread, and the host schedules each write.
class map_writer : public std::enable_shared_from_this<map_writer> {
public:
    /// Loads the map from `directory` and persists its changes until the link closes. Closing flushes the remaining
    /// changes on the caller's thread. Does nothing if `directory` is empty.
    /// @par Errors
    /// those of `store::map_files`; `net_error::no_thread`
    [[nodiscard]] PEERKIT_DECL static result<void> attach(data_link& link, data::detail::map_machine& map,
                                                          std::string const& directory, std::string const& file_name);

    map_writer(data_link& link, data::detail::map_machine& map, store::map_files files)
        : link_{link.weak_from_this()}, executor_{link.executor()}, map_{map}, files_{std::move(files)} {}
    map_writer(map_writer const&) = delete;
    map_writer& operator=(map_writer const&) = delete;
    ~map_writer() { join(); }

private:
    PEERKIT_DECL void run();
    /// Performs the pending write and posts its completion. Returns false if there is none.
    PEERKIT_DECL bool write_pending();
    PEERKIT_DECL void after_input(bool is_closed);
    PEERKIT_DECL void join();
    /// Takes the result of the last write, unless it is unfinished or already taken.
    [[nodiscard]] PEERKIT_DECL std::optional<result<void>> take_outcome();

    std::weak_ptr<data_link> link_;
    asio::any_io_executor executor_;
    virtual_host* simulation_ = virtual_host::of(executor_);
    data::detail::map_machine& map_;
    store::map_files files_;
    std::mutex mutex_; ///< guards `request_`, `outcome_` and `is_stopping_`
    std::condition_variable has_work_;
    std::shared_ptr<data::detail::disk_write const> request_;
    std::optional<result<void>> outcome_;
    bool is_stopping_ = false;
    std::thread thread_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/services/map_writer.ipp>
#endif

#endif
