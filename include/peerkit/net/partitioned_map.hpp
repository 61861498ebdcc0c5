// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A map that is divided among its holders, for more data than one machine can hold.
#ifndef PEERKIT_NET_PARTITIONED_MAP_HPP
#define PEERKIT_NET_PARTITIONED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/detail/io/braced.hpp>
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
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_api;

/// @cond
template <>
struct detail::braced<data::list_options> {
    std::size_t most = defaults<data::list_options>().most;
    std::optional<std::string> const& after = defaults<data::list_options>().after;

    operator data::list_options() const { return {most, after}; }
};
/// @endcond

/// The members that open a partitioned map with the same name are its holders, and a few of them own each key. When
/// holders come, leave, fail, pause or restart, one at a time, a read gets the latest write that has succeeded.
///
/// While the network is split, each side goes on with the keys that it has, so a read may be old or find nothing. Of
/// two writes that do not know of each other, the one with the later clock wins. There is no compare-and-set, so the
/// map is not for locks or elections. Calls that are under way together may take effect in any order.
///
/// Functions with a completion token may be called on any thread, the others on the node's executor. This object and
/// its node may be moved and destroyed in any order. `node_base::leave` hands this node's keys over, as far as its time
/// allows. Reads support every cancellation type. Writes and `hand_over` support only `terminal`, and may still take
/// effect.
/// @par Example
/// @code
/// auto cache = net::or_throw(net::partitioned_map::open(node, "cache", {.copies = 3, .confirmations = 2}));
/// net::or_throw(co_await cache.set("user:17", "Ann"));
/// auto const name = net::or_throw(co_await cache.get("user:17"));
/// log(name.value_or("unknown"));
/// @endcode
class partitioned_map {
public:
    /// Keys and their values.
    using values = std::vector<std::pair<std::string, std::string>>;
    /// The type of the function of a watcher.
    using change_handler = std::function<void(map_change const&)>;

    /// Makes this node a holder, before or after its start. With a directory, this blocks while it reads its part.
    /// @par Errors
    /// those of `replicated_map::open`
    [[nodiscard]] PEERKIT_DECL static result<partitioned_map> open(node_base& on, std::string_view name,
                                                                   data::partition_options const& division = {},
                                                                   data::map_options const& options = {});
    /// Moves the map. The object moved from may only be destroyed or assigned to.
    partitioned_map(partitioned_map&&) noexcept = default;
    /// Closes this object as the destructor does, and takes over the other one.
    partitioned_map& operator=(partitioned_map&&) noexcept = default;
    /// Leaves the map without handing over. With a directory, this blocks until all changes are stored.
    ~partitioned_map() = default;

    /// Reads a key from one of its owners. Takes a completion token of the signature
    /// `void(result<std::optional<std::string>>)`, which gets no string if the key has no value.
    /// @par Errors
    /// `data_error::key_too_long`; `net_error::cancelled`; those of `node_base::check_accepting`. After
    /// `partition_options::timeout`, the reason of the last attempt: `data_error::owners_changing`, `too_few_owners`,
    /// `not_ready`, or one of `node_base::request`.
    template <typename Token = asio::use_awaitable_t<>>
    auto get(std::string_view key, Token&& token = {}) {
        auto begin = [state = state_, key = std::string{key}](completer<std::optional<std::string>> const& done) {
            begin_reading(*state, key, done);
        };
        return async_call<std::optional<std::string>>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Sets a key, and waits until `partition_options::confirmations` owners have the value. Owners with a directory
    /// must have it on their disk. Takes a completion token of the signature `void(result<void>)`.
    /// @par Errors
    /// those of `get`; `data_error::value_too_large`, `bad_option`, `map_full`, `disk_behind`. A write that was sent
    /// may take effect although it has failed.
    template <typename Token = asio::use_awaitable_t<>>
    auto set(std::string_view key, payload_view value, data::value_options const& options, Token&& token = {}) {
        return write(key, std::string{as_text(value)}, options, std::forward<Token>(token));
    }
    /// Sets a key with a TTL.
    template <typename Token = asio::use_awaitable_t<>, typename Rep, typename Period>
    auto set(std::string_view key, payload_view value, std::chrono::duration<Rep, Period> time_to_live,
             Token&& token = {}) {
        return set(key, value, data::value_options{time_to_live}, std::forward<Token>(token));
    }
    /// Does the same for a value that never expires.
    template <typename Token = asio::use_awaitable_t<>>
        requires(!std::convertible_to<Token, data::value_options> && !std::convertible_to<Token, duration>)
    auto set(std::string_view key, payload_view value, Token&& token = {}) {
        return set(key, value, data::value_options{}, std::forward<Token>(token));
    }
    /// Erases a key, and waits as `set` does.
    template <typename Token = asio::use_awaitable_t<>>
    auto erase(std::string_view key, Token&& token = {}) {
        return write(key, std::nullopt, {}, std::forward<Token>(token));
    }

    /// Adds to a counter, and waits as `set` does. What holders add at the same time all counts. Counters and values
    /// have separate names. A call that has failed may count until this node next adds to that counter, and not after
    /// that. So it can be repeated.
    /// @param counter its name
    /// @param amount may be negative
    /// @param time_to_live all that this run has added to the counter expires after it. Zero means never.
    /// @param token of the signature `void(result<void>)`
    /// @par Errors
    /// those of `set`
    template <typename Token = asio::use_awaitable_t<>>
    auto add(std::string_view counter, std::int64_t amount, duration time_to_live, Token&& token = {}) {
        auto begin = [state = state_, counter = std::string{counter}, amount, time_to_live](
                         completer<void> const& done) { begin_adding(*state, counter, amount, time_to_live, done); };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token),
                                asio::cancellation_type::terminal);
    }
    /// Does the same for a sum that never expires.
    template <typename Token = asio::use_awaitable_t<>>
        requires(!std::convertible_to<Token, duration>)
    auto add(std::string_view counter, std::int64_t amount, Token&& token = {}) {
        return add(counter, amount, duration{}, std::forward<Token>(token));
    }
    /// Reads the sum of a counter, which wraps around at 64 bits; 0 if there is no such counter. Takes a completion
    /// token of the signature `void(result<std::int64_t>)`.
    /// @par Errors
    /// those of `get`
    template <typename Token = asio::use_awaitable_t<>>
    auto count(std::string_view counter, Token&& token = {}) {
        auto begin = [state = state_, counter = std::string{counter}](completer<std::int64_t> const& done) {
            begin_counting(*state, counter, done);
        };
        return async_call<std::int64_t>(executor_, std::move(begin), std::forward<Token>(token));
    }

    /// Asks all owners for the keys with a prefix and their values, in the order of their bytes. It is no snapshot:
    /// each value is read as by `get`. While partitions move, it waits for them. `partition_options::timeout` begins
    /// anew whenever keys have arrived. Takes a completion token of the signature `void(result<values>)`.
    /// @par Errors
    /// those of `get`
    template <typename Token = asio::use_awaitable_t<>,
              std::convertible_to<data::list_options> Options = detail::braced<data::list_options>>
    auto list(std::string_view prefix, Options page = {}, Token&& token = {}) {
        data::list_options options = std::move(page);
        auto begin = [state = state_, prefix = std::string{prefix}, options = std::move(options)](
                         completer<values> const& done) { begin_listing(*state, prefix, options, done); };
        return async_call<values>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Does the same for all keys with the prefix.
    template <typename Token>
        requires(!std::convertible_to<Token, data::list_options>)
    auto list(std::string_view prefix, Token&& token) {
        return list(prefix, data::list_options{}, std::forward<Token>(token));
    }
    /// Calls a function for each key with a prefix that has a value, and then whenever such a key gets another value
    /// or loses it, as long as the returned object exists. Of changes in quick succession it may get only the last.
    /// While partitions move, their changes wait. Counters are not watched. If it throws, a notice has the reason.
    /// @par Errors
    /// `data_error::key_too_long`, `too_many_watchers`; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL result<subscription> watch(std::string_view prefix, change_handler on_change);
    /// Watches with a coroutine, which handles one change at a time. While it is busy, the watcher fetches no further
    /// changes from the owners.
    template <detail::NotPlainHandler<map_change const&> Handler>
    [[nodiscard]] result<subscription> watch(std::string_view prefix, Handler handler) {
        return watch_queued(prefix, detail::to_coroutine_handler<map_change>(std::move(handler)));
    }

    /// Gives up this node's share for good, and waits until the new owners have it. The node can still use the map.
    /// Call it before `node_base::leave` if that may need more than `tunables::leave_patience`. Takes a completion
    /// token of the signature `void(result<void>)`.
    /// @par Errors
    /// `data_error::not_handed_over`; `net_error::cancelled`; those of `node_base::check_accepting`
    template <typename Token = asio::use_awaitable_t<>>
    auto hand_over(duration timeout, Token&& token = {}) {
        auto begin = [state = state_, timeout](completer<void> const& done) {
            begin_handing_over(*state, timeout, done);
        };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token),
                                asio::cancellation_type::terminal);
    }
    /// Returns the owners of a key as this node knows them, first the one that makes its writes.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> owners(std::string_view key) const;
    /// Returns the size of this node's part, and how much of it is moving.
    [[nodiscard]] PEERKIT_DECL data::map_status status() const;

private:
    friend class node_api;
    struct state;

    partitioned_map(std::shared_ptr<state> made, asio::any_io_executor executor) noexcept
        : state_{std::move(made)}, executor_{std::move(executor)} {}
    /// Returns a second handle, whose destructor closes nothing.
    [[nodiscard]] std::shared_ptr<partitioned_map> borrow() const {
        return std::make_shared<partitioned_map>(partitioned_map{state_, executor_});
    }
    template <typename Token>
    auto write(std::string_view key, std::optional<std::string> value, data::value_options const& options,
               Token&& token) {
        auto begin = [state = state_, key = std::string{key}, value = std::move(value),
                      options](completer<void> const& done) { begin_writing(*state, key, value, options, done); };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token),
                                asio::cancellation_type::terminal);
    }
    [[nodiscard]] PEERKIT_DECL result<subscription> watch_queued(std::string_view prefix,
                                                                 detail::coroutine_handler<map_change> handler);
    [[nodiscard]] PEERKIT_DECL result<subscription> add_watcher(std::string_view prefix, change_handler on_change,
                                                                std::uint64_t& id);
    PEERKIT_DECL static void begin_reading(state& on, std::string_view key,
                                           completer<std::optional<std::string>> const& done);
    PEERKIT_DECL static void begin_writing(state& on, std::string_view key, std::optional<std::string> const& value,
                                           data::value_options const& options, completer<void> const& done);
    PEERKIT_DECL static void begin_adding(state& on, std::string_view counter, std::int64_t amount,
                                          duration time_to_live, completer<void> const& done);
    PEERKIT_DECL static void begin_counting(state& on, std::string_view counter, completer<std::int64_t> const& done);
    PEERKIT_DECL static void begin_listing(state& on, std::string const& prefix, data::list_options const& options,
                                           completer<values> const& done);
    PEERKIT_DECL static void begin_handing_over(state& on, duration timeout, completer<void> const& done);

    std::shared_ptr<state> state_;
    asio::any_io_executor executor_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/services/partitioned_map.ipp>
#endif

#endif
