// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The storage of a registry, and the thread that writes changes to it.
#ifndef PEERKIT_REGISTRY_SERVER_IO_REGISTRY_JOURNAL_HPP
#define PEERKIT_REGISTRY_SERVER_IO_REGISTRY_JOURNAL_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry_server/detail/change_backlog.hpp>

#include <asio/any_io_executor.hpp>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The functions with which a registry stores its changes. Without functions nothing is stored. Each function is called
/// on a thread of its own, so both may run at once. They may block and must not throw.
struct registry_storage {
    /// Stores all of these changes or none, in one transaction. They must be durable when it returns.
    std::function<result<void>(std::span<registry::durable_change const>)> apply{};
    /// Writes a copy of all that is stored, and deletes copies that are too old. Returns the path of the copy.
    std::function<result<std::string>()> write_snapshot{};

    /// Returns true if changes are stored.
    [[nodiscard]] explicit operator bool() const noexcept { return static_cast<bool>(apply); }
};

/// Stores the changes of a registry in their order, on a thread of its own. A `registry_server` has one.
///
/// Changes that arrive while the storage is busy are stored together in the next transaction. Changes that cannot be
/// stored are tried again every second. Counters of heartbeats are stored at most once a second. Call `submit` and
/// `snapshot` from one thread.
/// @par Example
/// @code
/// net::registry_journal journal{executor, std::move(storage), {
///     .on_stored = [](std::uint64_t number, result<void> const& ok) { log(number, ok ? "stored" : "not stored"); },
///     .on_snapshot = [](result<std::string> const& path) { log(path ? *path : path.error().message()); }}};
/// std::uint64_t const number = journal.submit(std::move(changes));
/// @endcode
class registry_journal {
public:
    /// The functions that are called with results, on the executor.
    struct handlers {
        /// Called after each transaction. On success all changes up to `number` are durable.
        std::function<void(std::uint64_t number, result<void> const& stored)> on_stored;
        /// Called after each snapshot.
        std::function<void(result<std::string> const& path)> on_snapshot;
    };

    /// Starts the threads. Ask `started` whether that succeeded.
    PEERKIT_DECL registry_journal(asio::any_io_executor executor, registry_storage storage, handlers tell);
    registry_journal(registry_journal const&) = delete;
    registry_journal& operator=(registry_journal const&) = delete;
    /// Returns an error if the journal has no threads and cannot be used.
    /// @par Errors
    /// `net_error::no_thread`
    [[nodiscard]] PEERKIT_DECL result<void> started() const;
    /// Stores the remaining changes, and waits for that and for a snapshot that has begun.
    PEERKIT_DECL ~registry_journal();

    /// Stores changes in one transaction, later and on another thread.
    /// @returns the number that `on_stored` reports when they are durable; 0 if they are only counters of heartbeats,
    /// which need not be waited for
    PEERKIT_DECL std::uint64_t submit(std::vector<registry::durable_change> changes);

    /// Writes a snapshot that includes all changes submitted before. Calls made while a snapshot is being written lead
    /// to one further snapshot.
    PEERKIT_DECL void snapshot();

private:
    struct shared; ///< by this object and its threads

    std::shared_ptr<shared> shared_;
    int no_thread_ = 0;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/io/registry_journal.ipp>
#endif

#endif
