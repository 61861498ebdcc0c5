// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An eventually consistent map with a full replica on every participant.
#ifndef PEERKIT_NET_REPLICATED_MAP_HPP
#define PEERKIT_NET_REPLICATED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/map_change.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_api;
template <typename Node>
class basic_thread_replicated_map;
namespace detail {
struct attached_map;
class replicated_feed;
class reader_lock;
class map_backup;
} // namespace detail

/// A key-value map with a full replica on every member that opens it under the same name. Reads and writes are local.
/// Writes are pushed to the other replicas asynchronously, and anti-entropy repairs anything they miss.
///
/// The map is an eventually consistent, last-writer-wins CRDT. A node reads its own writes, and a write always replaces
/// the value that its node has seen; timestamps decide only between concurrent writes. Both sides of a network
/// partition stay writable and merge afterwards. There is no compare-and-set, so do not use it for locks or elections.
///
/// `node_base::ready` waits for the initial sync. `flush` and `leave` wait until two other replicas, or all if there
/// are fewer, have this node's own writes. This object and its node may be moved and destroyed in any order; the
/// replica stays readable after the node stops.
///
/// @par Thread safety
/// Functions that take a completion token may be called from any thread. Call the others on the node's executor, where
/// watchers also run.
/// @par Example
/// @code
/// auto sessions = net::or_throw(net::replicated_map::open(node, "sessions"));
/// net::or_throw(sessions.set("ann@example.com", "token", {.time_to_live = 1h}));
/// net::or_throw(co_await sessions.confirm(1, 2s)); // wait until another replica has it
/// if (auto const token = sessions.get("ann@example.com")) log(*token);
/// @endcode
class replicated_map {
public:
    /// Handler type for watchers.
    using change_handler = plain_function<map_change const&>;

    /// Opens the map on a node, which need not have started yet. With a directory, blocks while loading it.
    /// @param name 1 to 40 letters, digits and `-_.`
    /// @par Errors
    /// `core_error::empty`, `too_long` or `bad_character` for the name; `data_error::name_in_use`;
    /// `data_error::bad_option`; `net_error::stopped`; with a directory, `data_error::other_kind_stored` and those of
    /// `store::store_error`
    [[nodiscard]] PEERKIT_DECL static result<replicated_map> open(node_base& local_node, std::string_view name,
                                                                  data::map_options const& options = {});
    /// Watchers stay valid. The moved-from object may only be destroyed or assigned to.
    replicated_map(replicated_map&&) noexcept = default;
    /// Closes this object as the destructor does, then takes over the other's state.
    replicated_map& operator=(replicated_map&&) noexcept = default;
    /// Closes the map without waiting for replication. With a directory, blocks while pending changes are written, as
    /// does stopping the node.
    ~replicated_map() = default;

    /// Sets a key in the local replica's memory. Use `confirm` to wait for other replicas and the disk.
    /// @par Errors
    /// `data_error::key_too_long` above `data::most_key` bytes, `value_too_large` above `data::most_value` bytes,
    /// `map_full`, `disk_behind`, `bad_option` for a negative TTL, `options_differ` if the other members have a
    /// partitioned map with this name; those of `node_base::check_accepting`. A failed call has no effect.
    [[nodiscard]] PEERKIT_DECL result<void> set(std::string_view key, payload_view value,
                                                data::value_options const& options = {});
    /// Sets a key with a TTL.
    template <typename Rep, typename Period>
    [[nodiscard]] result<void> set(std::string_view key, payload_view value,
                                   std::chrono::duration<Rep, Period> time_to_live) {
        return set(key, value, data::value_options{time_to_live});
    }
    /// Erases a key by writing a tombstone, which also overrides an older value that has not arrived yet.
    /// @par Errors
    /// those of `set`
    [[nodiscard]] PEERKIT_DECL result<void> erase(std::string_view key);
    /// Adds `amount`, which may be negative, to a CRDT counter. Concurrent additions never conflict. Counters have
    /// their own key space.
    /// @param time_to_live replaces the TTL of this node's whole contribution to the counter; zero means no expiry
    /// @par Errors
    /// those of `set`
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string_view counter, std::int64_t amount,
                                                duration time_to_live = {});

    /// Erases a counter, as far as the local replica has it. A node that adds to it concurrently may keep its whole
    /// contribution, so to reset a busy counter, add its negated value instead.
    /// @par Errors
    /// those of `set`
    [[nodiscard]] PEERKIT_DECL result<void> erase_counter(std::string_view counter);
    /// Replaces a key's TTL without changing its value; zero means no expiry. Returns false if the key has no value. It
    /// never undoes a concurrent write or deletion.
    /// @par Errors
    /// those of `set`; `data_error::not_key_owner` for another node's ephemeral key
    [[nodiscard]] PEERKIT_DECL result<bool> expire(std::string_view key, duration time_to_live);

    /// Returns the time until a key expires, zero if it has no TTL, or nullopt if it has no value.
    [[nodiscard]] PEERKIT_DECL std::optional<duration> ttl(std::string_view key) const;
    /// Returns a key's value in the local replica, or nullopt if it has none.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string> get(std::string_view key) const;
    /// Returns a counter's value, or 0 if it does not exist. Overflow wraps around.
    [[nodiscard]] PEERKIT_DECL std::int64_t count(std::string_view counter) const;
    /// Returns up to `max_keys` keys that start with `prefix`, with their values, in bytewise order. To get the next
    /// page, pass the last key as `after`.
    [[nodiscard]] PEERKIT_DECL std::vector<std::pair<std::string, std::string>> list(
        std::string_view prefix, std::size_t max_keys = std::numeric_limits<std::size_t>::max(),
        std::optional<std::string_view> after = {}) const;
    /// Calls `on_change` when a key or counter that starts with `prefix` changes or expires, until the subscription is
    /// destroyed. Existing keys are not reported. Local writes are, but never from within the writing call. Rapid
    /// changes to one key may be coalesced. If the handler throws, the exception is logged.
    PEERKIT_DECL subscription watch(std::string_view prefix, change_handler on_change);
    /// Watches with a coroutine, which handles one key at a time and receives its current value. Up to
    /// `map_options::max_bytes` of changed keys are queued; beyond that, the oldest are dropped and
    /// `net_error::handler_lagged` is logged.
    template <detail::NotPlainHandler<map_change const&> Handler>
    subscription watch(std::string_view prefix, Handler handler) {
        return watch_queued(prefix, detail::to_coroutine_handler<map_change>(std::move(handler)));
    }

    /// Waits until `replicas` other replicas have all of this object's writes so far. Those with a directory must have
    /// synced them to disk, and so must this node if it has one. With no writes, there is nothing to wait for.
    ///
    /// The completion signature is `void(result<void>)`. Supports `terminal`, `partial` and `total` cancellation.
    /// @par Errors
    /// on timeout, `data_error::not_confirmed`, `disk_behind` or the local disk's error; `net_error::cancelled`; those
    /// of `node_base::check_accepting`. The writes are not rolled back, and may still replicate.
    template <typename Token = asio::use_awaitable_t<>>
    auto confirm(std::size_t replicas, duration timeout, Token&& token = {}) {
        auto begin = [state = state_, replicas, timeout](completer<void> const& done) {
            start_confirm(*state, replicas, timeout, done);
        };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Waits for the initial sync, before which the local replica may be empty or stale. A replica without an
    /// intact file also waits for this node's seeds, and for replicas that are listed as dead; `troubles` says why.
    ///
    /// The completion signature is `void(result<void>)`. Supports `terminal`, `partial` and `total` cancellation.
    /// @par Errors
    /// `data_error::not_ready` on timeout; `net_error::cancelled`; those of `node_base::check_accepting`
    template <typename Token = asio::use_awaitable_t<>>
    auto async_ready(duration timeout, Token&& token = {}) {
        auto begin = [state = state_, timeout](completer<void> const& done) {
            start_wait_ready(*state, timeout, done);
        };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Writes all keys and counters, with their TTLs, to a file while the map stays in use. The file has every write
    /// that this replica had before the call, and may have later ones. It leaves out ephemeral keys, and replaces
    /// `path` only once it is complete. The completion signature is `void(result<data::backup_summary>)`.
    /// @par Errors
    /// `data_error::not_ready` if the initial sync takes more than a minute; those of `node_base::check_accepting`;
    /// those of `store::store_error` for the file
    template <typename Token = asio::use_awaitable_t<>>
    auto back_up(std::string_view path, Token&& token = {}) {
        return use_file(&start_backup, path, std::forward<Token>(token));
    }
    /// Writes the contents of a backup into the map, and waits until two other replicas have them, or all if there are
    /// fewer. The backup may be of either kind of map. It is verified first, and its keys then overwrite any of the
    /// same name. A restore that has failed can be repeated. The completion signature is
    /// `void(result<data::backup_summary>)`.
    /// @par Errors
    /// `data_error::bad_backup`; those of `store::store_error` for the file; those of `set`, `confirm` and
    /// `async_ready`
    template <typename Token = asio::use_awaitable_t<>>
    auto restore(std::string_view path, Token&& token = {}) {
        return use_file(&start_restore, path, std::forward<Token>(token));
    }

    /// Lets a replica become ready with what it has, if its file is damaged or all other replicas are gone. The missing
    /// keys come back if a replica with them returns. Does nothing if the replica is ready.
    /// @par Errors
    /// `data_error::not_ready` while it is still looking for replicas or syncing with them; `options_differ`; those of
    /// `node_base::check_accepting`
    [[nodiscard]] PEERKIT_DECL result<void> accept_loss();
    /// Starts or cancels a drain. Other replicas do not rely on a draining one when they stop. It is safe to remove
    /// once `overview` reports no `stop_risk`.
    /// @par Errors
    /// those of `node_base::check_accepting`
    /// @{
    [[nodiscard]] PEERKIT_DECL result<void> start_drain();
    [[nodiscard]] PEERKIT_DECL result<void> cancel_drain();
    /// @}

    /// Returns the local replica's size, readiness, replication lag and disk error.
    [[nodiscard]] PEERKIT_DECL data::map_status status() const;
    /// Returns the nodes that store the map, and whether this one is safe to stop.
    [[nodiscard]] PEERKIT_DECL data::map_overview overview() const;
    /// Returns this map's part of `node_base::troubles`.
    [[nodiscard]] PEERKIT_DECL std::vector<peerkit::node::trouble> troubles() const;

private:
    friend class node_api;
    template <typename>
    friend class basic_thread_replicated_map;
    friend struct detail::attached_map;
    friend class detail::replicated_feed;
    class state;

    replicated_map(std::shared_ptr<state> shared, asio::any_io_executor executor) noexcept
        : state_{std::move(shared)}, executor_{std::move(executor)} {}
    /// Returns a handle that shares the state but does not close it when destroyed.
    [[nodiscard]] std::shared_ptr<replicated_map> borrow() const {
        return std::make_shared<replicated_map>(replicated_map{state_, executor_});
    }
    /// Returns the lock under which other threads may call `get`, `count`, `ttl` and `list`.
    [[nodiscard]] PEERKIT_DECL detail::reader_lock& allow_readers();
    [[nodiscard]] PEERKIT_DECL std::optional<std::string> next_counter(std::string_view prefix,
                                                                       std::optional<std::string> const& after) const;
    PEERKIT_DECL subscription watch_queued(std::string_view prefix, detail::coroutine_handler<map_change> handler);
    PEERKIT_DECL static void start_confirm(state& self, std::size_t replicas, duration timeout,
                                           completer<void> const& done);
    PEERKIT_DECL static void start_wait_ready(state& self, duration timeout, completer<void> const& done);

    template <typename Start, typename Token>
    auto use_file(Start start, std::string_view path, Token&& token) {
        auto begin = [start, state = state_, path = std::string{path}](completer<data::backup_summary> const& done) {
            start(*state, path, done);
        };
        return async_call<data::backup_summary>(executor_, std::move(begin), std::forward<Token>(token),
                                                asio::cancellation_type::terminal);
    }
    [[nodiscard]] PEERKIT_DECL detail::map_backup backup_access() const;
    PEERKIT_DECL static void start_backup(state& self, std::string const& path,
                                          completer<data::backup_summary> const& done);
    PEERKIT_DECL static void start_restore(state& self, std::string const& path,
                                           completer<data::backup_summary> const& done);

    std::shared_ptr<state> state_;
    asio::any_io_executor executor_;
    subscription closer_; ///< closes the state, which pending operations may keep alive
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/io/replicated_map.ipp>
#endif

#endif
