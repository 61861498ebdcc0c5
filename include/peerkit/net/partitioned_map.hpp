// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A sharded map, for more data than fits on one machine.
#ifndef PEERKIT_NET_PARTITIONED_MAP_HPP
#define PEERKIT_NET_PARTITIONED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/braced.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/map_change.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_api;
namespace detail {
struct attached_map;
class partitioned_feed;
class map_backup;
} // namespace detail

/// @cond
template <>
struct detail::braced<data::list_options> {
    std::size_t most = defaults<data::list_options>().most;
    std::optional<std::string> const& after = defaults<data::list_options>().after;

    operator data::list_options() const { return {most, after}; }
};
/// @endcond

/// A key-value map sharded across the members that open it under the same name. Rendezvous hashing assigns its 1,024
/// partitions to participants, and each partition uses primary-backup replication with a write quorum.
///
/// With a write quorum of 2 or more, a read sees the latest acknowledged write while the participants are connected and
/// agree on membership. Otherwise the map is eventually consistent, and reads may be stale. A key whose replicas are
/// all absent is unavailable until one returns or `accept_loss` is called; see `partition_options::fail_on_loss`.
/// Both sides of a network partition continue, and merge by
/// last-writer-wins. Concurrent calls may be applied in any order. The map is not linearizable and has no
/// compare-and-set, so do not use it for locks or elections.
///
/// `node_base::ready` waits for the rebalancing that this node's arrival causes. `node_base::leave` hands off its
/// partitions, and gives up after `tunables::leave_patience` without progress. This object and its node may be moved
/// and destroyed in any order.
///
/// @par Thread safety
/// Functions that take a completion token may be called from any thread. Call the others on the node's executor, where
/// watchers also run.
/// @par Cancellation
/// `get`, `ttl`, `count` and `list` support `terminal`, `partial` and `total` cancellation. The other calls support
/// only `terminal`, and may still take effect.
/// @par Example
/// @code
/// auto cache = net::or_throw(net::partitioned_map::open(node, "cache", {.copies = 3, .confirmations = 2}));
/// net::or_throw(co_await cache.set("user:17", "Ann"));
/// auto const name = net::or_throw(co_await cache.get("user:17"));
/// log(name.value_or("unknown"));
/// @endcode
class partitioned_map {
public:
    /// Key-value pairs, sorted by key.
    using values = std::vector<std::pair<std::string, std::string>>;
    /// The outcomes of `get_many` and `set_many`, one per key and in the same order.
    /// @{
    using read_results = std::vector<result<std::optional<std::string>>>;
    using write_results = std::vector<result<void>>;
    /// @}
    /// Handler type for watchers.
    using change_handler = plain_function<map_change const&>;

    /// Opens the map on a node, which need not have started yet. With a directory, blocks while loading the stored
    /// partitions.
    /// @par Errors
    /// those of `replicated_map::open`
    [[nodiscard]] PEERKIT_DECL static result<partitioned_map> open(node_base& local_node, std::string_view name,
                                                                   data::partition_options const& partitioning = {},
                                                                   data::map_options const& options = {});
    /// Watchers stay valid. The moved-from object may only be destroyed or assigned to.
    partitioned_map(partitioned_map&&) noexcept = default;
    /// Closes this object as the destructor does, then takes over the other's state.
    partitioned_map& operator=(partitioned_map&&) noexcept = default;
    /// Closes the map without a handoff. With a directory, blocks while pending changes are written.
    ~partitioned_map() = default;

    /// Reads a key from one of its replicas. The completion signature is `void(result<std::optional<std::string>>)`,
    /// with nullopt for a missing key.
    /// @par Errors
    /// `data_error::key_too_long` above `data::most_key` bytes; `gossip_error::too_many_requests` if too many calls are
    /// queued; `net_error::cancelled`; those of `node_base::check_accepting`. Transient failures are retried until
    /// `partition_options::timeout`, and then the last is returned, such as `data_error::unavailable`,
    /// `owners_changing`, `too_few_owners`, `not_ready` or an error of `node_base::request`.
    template <typename Token = asio::use_awaitable_t<>>
    auto get(std::string_view key, Token&& token = {}) {
        return call<std::optional<std::string>, start_get>(asio::cancellation_type::all, std::forward<Token>(token),
                                                           std::string{key});
    }
    /// Sets a key and waits for the write quorum, `partition_options::confirmations`. Replicas with a directory
    /// acknowledge only after syncing to disk. The completion signature is `void(result<void>)`.
    /// @par Errors
    /// those of `get`; `data_error::value_too_large` above `data::most_value` bytes, `bad_option` for a negative TTL,
    /// `map_full`, `disk_behind`. A write that fails after it was sent may still take effect.
    template <typename Token = asio::use_awaitable_t<>>
    auto set(std::string_view key, payload_view value, data::value_options const& options, Token&& token = {}) {
        return call<void, start_write>(asio::cancellation_type::terminal, std::forward<Token>(token), std::string{key},
                                       std::optional<std::string>{as_text(value)}, options);
    }
    /// Sets a key with a TTL.
    template <typename Token = asio::use_awaitable_t<>, typename Rep, typename Period>
    auto set(std::string_view key, payload_view value, std::chrono::duration<Rep, Period> time_to_live,
             Token&& token = {}) {
        return set(key, value, data::value_options{time_to_live}, std::forward<Token>(token));
    }
    /// Sets a key that never expires.
    template <typename Token = asio::use_awaitable_t<>>
        requires(!std::convertible_to<Token, data::value_options> && !std::convertible_to<Token, duration>)
    auto set(std::string_view key, payload_view value, Token&& token = {}) {
        return set(key, value, data::value_options{}, std::forward<Token>(token));
    }
    /// Erases a key by writing a tombstone. Completion and errors are as for `set`.
    template <typename Token = asio::use_awaitable_t<>>
    auto erase(std::string_view key, Token&& token = {}) {
        return call<void, start_write>(asio::cancellation_type::terminal, std::forward<Token>(token), std::string{key},
                                       std::nullopt, data::value_options{});
    }

    /// Reads several keys concurrently, which is not a snapshot. Each succeeds or fails as `get` does, within the same
    /// timeout. The completion signature is `void(result<read_results>)`.
    /// @par Errors
    /// `net_error::cancelled`; those of `node_base::check_accepting`
    template <typename Token = asio::use_awaitable_t<>>
    auto get_many(std::span<std::string const> keys, Token&& token = {}) {
        return call<read_results, start_get_many>(asio::cancellation_type::all, std::forward<Token>(token),
                                                  std::vector(keys.begin(), keys.end()));
    }
    /// Sets several keys concurrently, in no particular order and not atomically. Each succeeds or fails as `set` does.
    /// The completion signature is `void(result<write_results>)`.
    /// @par Errors
    /// those of `get_many`
    template <typename Token = asio::use_awaitable_t<>>
    auto set_many(std::span<values::value_type const> pairs, data::value_options const& options = {},
                  Token&& token = {}) {
        return call<write_results, start_set_many>(asio::cancellation_type::terminal, std::forward<Token>(token),
                                                   values(pairs.begin(), pairs.end()), options);
    }

    /// Reads the time until a key expires. The completion signature is `void(result<std::optional<duration>>)`, with
    /// zero for a key without a TTL, and nullopt for a missing key.
    /// @par Errors
    /// those of `get`
    template <typename Token = asio::use_awaitable_t<>>
    auto ttl(std::string_view key, Token&& token = {}) {
        return call<std::optional<duration>, start_ttl>(asio::cancellation_type::all, std::forward<Token>(token),
                                                        std::string{key});
    }
    /// Replaces a key's TTL without changing its value; zero means no expiry. The completion signature is
    /// `void(result<bool>)`, with false for a missing key.
    /// @par Errors
    /// those of `set`
    template <typename Token = asio::use_awaitable_t<>>
    auto expire(std::string_view key, duration time_to_live, Token&& token = {}) {
        return call<bool, start_expire>(asio::cancellation_type::terminal, std::forward<Token>(token), std::string{key},
                                        time_to_live);
    }

    /// Adds to a CRDT counter and waits for the write quorum. Concurrent additions never conflict. Counters have their
    /// own key space.
    ///
    /// A failed call is safe to retry on the same object: its amount may be counted for now, but this object's next
    /// successful addition to the counter replaces it.
    /// @param counter the counter's name
    /// @param amount may be negative
    /// @param time_to_live replaces the TTL of this node's whole contribution to the counter; zero means no expiry
    /// @param token a completion token for `void(result<void>)`
    /// @par Errors
    /// those of `set`
    template <typename Token = asio::use_awaitable_t<>>
    auto add(std::string_view counter, std::int64_t amount, duration time_to_live, Token&& token = {}) {
        return call<void, start_add>(asio::cancellation_type::terminal, std::forward<Token>(token),
                                     std::string{counter}, amount, time_to_live);
    }
    /// Adds to a counter, and clears any TTL on this node's contribution.
    template <typename Token = asio::use_awaitable_t<>>
        requires(!std::convertible_to<Token, duration>)
    auto add(std::string_view counter, std::int64_t amount, Token&& token = {}) {
        return add(counter, amount, duration{}, std::forward<Token>(token));
    }
    /// Erases every participant's contribution to a counter, one at a time. Additions that run concurrently may be
    /// erased too. The completion signature is `void(result<void>)`.
    /// @par Errors
    /// those of `set`
    template <typename Token = asio::use_awaitable_t<>>
    auto erase_counter(std::string_view counter, Token&& token = {}) {
        return call<void, start_erase_counter>(asio::cancellation_type::terminal, std::forward<Token>(token),
                                               std::string{counter});
    }
    /// Reads a counter's value, or 0 if it does not exist. Overflow wraps around. The completion signature is
    /// `void(result<std::int64_t>)`.
    /// @par Errors
    /// those of `get`
    template <typename Token = asio::use_awaitable_t<>>
    auto count(std::string_view counter, Token&& token = {}) {
        return call<std::int64_t, start_count>(asio::cancellation_type::all, std::forward<Token>(token),
                                               std::string{counter});
    }

    /// Lists the keys that start with `prefix`, with their values, in bytewise order. It queries every primary and
    /// waits for partitions that are being transferred. The result is not a snapshot. `partition_options::timeout`
    /// restarts whenever keys arrive. The completion signature is `void(result<values>)`.
    /// @par Errors
    /// those of `get`
    template <typename Token = asio::use_awaitable_t<>,
              std::convertible_to<data::list_options> Options = detail::braced<data::list_options>>
    auto list(std::string_view prefix, Options page = {}, Token&& token = {}) {
        return list_up_to(SIZE_MAX, prefix, std::move(page), std::forward<Token>(token));
    }
    /// @cond
    template <typename Token = asio::use_awaitable_t<>>
    auto list(std::string_view prefix, detail::enclosed<data::list_options> page, Token&& token = {}) {
        return list(prefix, std::move(page.value), std::forward<Token>(token));
    }
    /// @endcond
    /// Lists all keys that start with `prefix`, without paging.
    template <typename Token>
        requires(!std::convertible_to<Token, data::list_options>)
    auto list(std::string_view prefix, Token&& token) {
        return list(prefix, data::list_options{}, std::forward<Token>(token));
    }
    /// Calls `on_change` for each existing key that starts with `prefix`, and then for each change, until the
    /// subscription is destroyed. Rapid changes to one key may be coalesced, and rebalancing delays them. The keys of a
    /// lost partition are reported as erased. Counters are not reported. If the handler throws, the exception
    /// is logged.
    /// @par Errors
    /// `data_error::key_too_long`; `data_error::too_many_watchers` above 256; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL result<subscription> watch(std::string_view prefix, change_handler on_change);
    /// Watches with a coroutine, which handles one change at a time. While it is busy, the watcher fetches no further
    /// changes from the primaries.
    template <detail::NotPlainHandler<map_change const&> Handler>
    [[nodiscard]] result<subscription> watch(std::string_view prefix, Handler handler) {
        return watch_queued(prefix, detail::to_coroutine_handler<map_change>(std::move(handler)));
    }

    /// Writes all keys and counters, with their TTLs, to a file while the map stays in use. The file has every write
    /// that was acknowledged before the call, and may have later ones. It leaves out ephemeral keys, and replaces
    /// `path` only once it is complete. The completion signature is `void(result<data::backup_summary>)`.
    /// @par Errors
    /// those of `get`, if a step makes no progress for a minute; those of `store::store_error` for the file
    template <typename Token = asio::use_awaitable_t<>>
    auto back_up(std::string_view path, Token&& token = {}) {
        return call<data::backup_summary, start_backup>(asio::cancellation_type::terminal, std::forward<Token>(token),
                                                        std::string{path});
    }
    /// Writes the contents of a backup into the map, each with a write quorum. The backup may be of either kind of map.
    /// It is verified first, and its keys then overwrite any of the same name. A restore that has failed can be
    /// repeated. The completion signature is `void(result<data::backup_summary>)`.
    /// @par Errors
    /// `data_error::bad_backup`; those of `store::store_error` for the file; those of `set`
    template <typename Token = asio::use_awaitable_t<>>
    auto restore(std::string_view path, Token&& token = {}) {
        return call<data::backup_summary, start_restore>(asio::cancellation_type::terminal, std::forward<Token>(token),
                                                         std::string{path});
    }

    /// Drains this node: sets its weight to 0 and waits until the new replicas have its partitions. The node remains a
    /// client until `cancel_drain` or until the map is reopened, even if the call fails. The completion signature is
    /// `void(result<void>)`.
    /// @par Errors
    /// `data_error::not_handed_over` on timeout or `cancel_drain`; `net_error::cancelled`; those of
    /// `node_base::check_accepting`
    template <typename Token = asio::use_awaitable_t<>>
    auto hand_over(duration timeout, Token&& token = {}) {
        return call<void, start_handoff>(asio::cancellation_type::terminal, std::forward<Token>(token), timeout);
    }
    /// Starts a drain without waiting for it, or cancels one, so that the node takes its share of partitions again.
    /// @par Errors
    /// those of `node_base::check_accepting`
    /// @{
    [[nodiscard]] PEERKIT_DECL result<void> start_drain();
    [[nodiscard]] PEERKIT_DECL result<void> cancel_drain();
    /// @}
    /// Announces that this node will stop and return with its directory. `node_base::leave` then hands off nothing, and
    /// the others wait `partition_options::wait_for_return` before re-replicating. `hand_over` overrides it.
    /// @par Errors
    /// `data_error::bad_option` without a directory; those of `node_base::check_accepting`
    [[nodiscard]] PEERKIT_DECL result<void> prepare_restart();
    /// Makes all live replicas stop waiting for a node in `replication_status::absent`, and re-replicate its keys. An
    /// unknown node is not an error. The completion signature is `void(result<void>)`.
    /// @par Errors
    /// `data_error::replica_is_present`, `not_ready`; those of `node_base::request`, in which case it is safe to retry
    template <typename Token = asio::use_awaitable_t<>>
    auto forget(node_id const& absent_node, Token&& token = {}) {
        return call<void, start_forget>(asio::cancellation_type::terminal, std::forward<Token>(token), absent_node);
    }
    /// Forgets all absent nodes, lets the unavailable partitions continue without their keys, and clears earlier losses
    /// from `node_base::troubles`. Completion and errors are as for `forget`.
    template <typename Token = asio::use_awaitable_t<>>
    auto accept_loss(Token&& token = {}) {
        return call<void, start_forget>(asio::cancellation_type::terminal, std::forward<Token>(token), std::nullopt);
    }

    /// Returns a key's replicas in this node's current view, primary first.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> owners(std::string_view key) const;
    /// Returns the size of this node's share, its rebalancing progress and its disk error.
    [[nodiscard]] PEERKIT_DECL data::map_status status() const;
    /// Returns the nodes that store the map, and whether this one is safe to stop.
    [[nodiscard]] PEERKIT_DECL data::map_overview overview() const;
    /// Returns this map's part of `node_base::troubles`.
    [[nodiscard]] PEERKIT_DECL std::vector<peerkit::node::trouble> troubles() const;
    /// Returns the progress of a drain, and the unavailable, lost and under-replicated partitions.
    [[nodiscard]] PEERKIT_DECL data::replication_status replication() const;

private:
    friend class node_api;
    friend struct detail::attached_map;
    friend class detail::partitioned_feed;
    struct state;

    partitioned_map(std::shared_ptr<state> shared, asio::any_io_executor executor) noexcept
        : state_{std::move(shared)}, executor_{std::move(executor)} {}
    /// Returns a handle that shares the state but does not close it when destroyed.
    [[nodiscard]] std::shared_ptr<partitioned_map> borrow() const {
        return std::make_shared<partitioned_map>(partitioned_map{state_, executor_});
    }
    /// Calls `Start(state&, arguments..., completer<T>)` on the node's executor. A lazy token defers that, so the
    /// arguments must own their data.
    template <typename T, auto Start, typename Token, typename... Arguments>
    auto call(asio::cancellation_type supported, Token&& token, Arguments... arguments) {
        auto begin = [state = state_, ... owned = std::move(arguments)](completer<T> const& done) {
            Start(*state, owned..., done);
        };
        return async_call<T>(executor_, std::move(begin), std::forward<Token>(token), supported);
    }
    /// Ends the listing early once its keys and values have reached `max_bytes`.
    template <typename Token>
    auto list_up_to(std::size_t max_bytes, std::string_view prefix, data::list_options options, Token&& token) {
        return call<values, start_list>(asio::cancellation_type::all, std::forward<Token>(token), std::string{prefix},
                                        std::move(options), max_bytes);
    }
    [[nodiscard]] PEERKIT_DECL result<subscription> watch_queued(std::string_view prefix,
                                                                 detail::coroutine_handler<map_change> handler);
    [[nodiscard]] PEERKIT_DECL result<subscription> add_watcher(std::string_view prefix, change_handler on_change,
                                                                std::uint64_t& id,
                                                                std::function<void()> on_listed = {});
    /// The watcher fetches no changes until the returned object is destroyed.
    PEERKIT_DECL static subscription pause_watcher(std::weak_ptr<state> const& weak, std::uint64_t id);
    PEERKIT_DECL static void start_get(state& self, std::string_view key,
                                       completer<std::optional<std::string>> const& done);
    PEERKIT_DECL static void start_write(state& self, std::string_view key, std::optional<std::string> const& value,
                                         data::value_options const& options, completer<void> const& done);
    PEERKIT_DECL static void start_get_many(state& self, std::vector<std::string> const& keys,
                                            completer<read_results> const& done);
    PEERKIT_DECL static void start_set_many(state& self, values const& pairs, data::value_options const& options,
                                            completer<write_results> const& done);
    PEERKIT_DECL static void start_add(state& self, std::string_view counter, std::int64_t amount,
                                       duration time_to_live, completer<void> const& done);
    PEERKIT_DECL static void start_ttl(state& self, std::string_view key,
                                       completer<std::optional<duration>> const& done);
    PEERKIT_DECL static void start_expire(state& self, std::string_view key, duration time_to_live,
                                          completer<bool> const& done);
    PEERKIT_DECL static void start_erase_counter(state& self, std::string_view counter, completer<void> const& done);
    PEERKIT_DECL static void start_count(state& self, std::string_view counter, completer<std::int64_t> const& done);
    PEERKIT_DECL static void start_list(state& self, std::string const& prefix, data::list_options const& options,
                                        std::size_t max_bytes, completer<values> const& done);
    PEERKIT_DECL static void start_handoff(state& self, duration timeout, completer<void> const& done);
    PEERKIT_DECL static void start_forget(state& self, std::optional<node_id> const& node, completer<void> const& done);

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
#    include <peerkit/data/maps/io/partitioned_map.ipp>
#endif

#endif
