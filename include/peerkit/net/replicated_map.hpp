// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A large map of which every holder has a copy, and which every holder can change.
#ifndef PEERKIT_NET_REPLICATED_MAP_HPP
#define PEERKIT_NET_REPLICATED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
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
#include <functional>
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

/// The members that open a map with the same name are its holders. Reads come from this node's copy, and a write
/// reaches the others within milliseconds. Holders that were apart agree again when they meet.
///
/// A write replaces the value that its node has, whatever the clocks say. Of two writes that do not know of each other,
/// the one with the later clock wins. There is no compare-and-set, so the map is not for locks or elections.
///
/// Call all functions on the node's executor, except those with a completion token. This object and its node may be
/// moved and destroyed in any order. When the node has stopped, the copy can still be read. `node_base::flush` and
/// `leave` wait until two other holders have this node's writes, or all if there are fewer.
/// @par Example
/// @code
/// auto sessions = net::or_throw(net::replicated_map::open(node, "sessions"));
/// net::or_throw(sessions.set("ann@example.com", "token", {.time_to_live = 1h}));
/// net::or_throw(co_await sessions.confirm(1, 2s)); // another holder has it
/// if (auto const token = sessions.get("ann@example.com")) log(*token);
/// @endcode
class replicated_map {
public:
    /// The type of the function of a watcher.
    using change_handler = std::function<void(map_change const&)>;

    /// Makes this node a holder, before or after its start. With a directory, this blocks while it reads the map.
    /// @param name 1 to 40 letters, digits and `-_.`
    /// @par Errors
    /// `core_error::empty`, `too_long` or `bad_character` for the name; `data_error::name_in_use`;
    /// `data_error::bad_option`; `net_error::stopped`; with a directory, those of `store::store_error`
    [[nodiscard]] PEERKIT_DECL static result<replicated_map> open(node_base& on, std::string_view name,
                                                                  data::map_options const& options = {});
    /// Moves the map. The object moved from may only be destroyed or assigned to.
    replicated_map(replicated_map&&) noexcept = default;
    /// Closes this object as the destructor does, and takes over the other one.
    replicated_map& operator=(replicated_map&&) noexcept = default;
    /// Leaves the map. With a directory, this blocks until all changes are stored, and so does the end of the node.
    ~replicated_map() = default;

    /// Sets a key. Success means that this node's copy has the value; `confirm` waits for others and for the disk.
    /// @par Errors
    /// `data_error::key_too_long`, `value_too_large`, `map_full`, `disk_behind`, `bad_option`; those of
    /// `node_base::check_accepting`. After each of them nothing has changed.
    [[nodiscard]] PEERKIT_DECL result<void> set(std::string_view key, payload_view value,
                                                data::value_options const& options = {});
    /// Sets a key with a TTL.
    template <typename Rep, typename Period>
    [[nodiscard]] result<void> set(std::string_view key, payload_view value,
                                   std::chrono::duration<Rep, Period> time_to_live) {
        return set(key, value, data::value_options{time_to_live});
    }
    /// Erases a key, also if its value has not arrived here yet.
    /// @par Errors
    /// those of `set`
    [[nodiscard]] PEERKIT_DECL result<void> erase(std::string_view key);
    /// Adds to a counter. What holders add at the same time all counts. Counters and values have separate names.
    /// @param time_to_live all that this run has added to the counter expires after it. Zero means never.
    /// @par Errors
    /// those of `set`
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string_view counter, std::int64_t amount,
                                                duration time_to_live = {});

    /// Returns the value of a key; none if it has no value.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string> get(std::string_view key) const;
    /// Returns the sum of a counter, which wraps around at 64 bits; 0 if there is no such counter.
    [[nodiscard]] PEERKIT_DECL std::int64_t count(std::string_view counter) const;
    /// Returns the keys with a prefix and their values, in the order of their bytes.
    /// @param most so many at most. For the next page, pass the last key as `after`.
    [[nodiscard]] PEERKIT_DECL std::vector<std::pair<std::string, std::string>> list(
        std::string_view prefix, std::size_t most = std::numeric_limits<std::size_t>::max(),
        std::optional<std::string_view> after = {}) const;
    /// Calls a function for each key or counter with a prefix that changes from now on, as long as the returned object
    /// exists. That includes this node's own writes, never within their call, and values that expire. Of changes in
    /// quick succession it may get only the last. If it throws, a notice has the reason.
    PEERKIT_DECL subscription watch(std::string_view prefix, change_handler on_change);
    /// Watches with a coroutine, which handles one key at a time and gets its current value. As many changed keys as
    /// fit in the map can wait for it; beyond that, the oldest are dropped with a `net_error::handler_lagged` notice.
    template <detail::NotPlainHandler<map_change const&> Handler>
    subscription watch(std::string_view prefix, Handler handler) {
        return watch_queued(prefix, detail::to_coroutine_handler<map_change>(std::move(handler)));
    }

    /// Waits until so many other holders have all writes of this node so far. Holders with a directory, this one
    /// included, must have them on their disk. Takes a completion token of the signature `void(result<void>)`.
    /// @par Errors
    /// `data_error::not_confirmed`; `data_error::disk_behind` or the error of this node's disk; `net_error::cancelled`;
    /// those of `node_base::check_accepting`. The writes stay in the map, and may still spread.
    template <typename Token = asio::use_awaitable_t<>>
    auto confirm(std::size_t holders, duration timeout, Token&& token = {}) {
        auto begin = [state = state_, holders, timeout](completer<void> const& done) {
            begin_confirming(*state, holders, timeout, done);
        };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Waits until this node has received the map from another holder, or has found that there is none. Before that,
    /// its copy may be empty or as old as its disk. Takes a completion token of the signature `void(result<void>)`.
    /// @par Errors
    /// `data_error::not_ready`; `net_error::cancelled`; those of `node_base::check_accepting`
    template <typename Token = asio::use_awaitable_t<>>
    auto async_ready(duration timeout, Token&& token = {}) {
        auto begin = [state = state_, timeout](completer<void> const& done) { begin_waiting(*state, timeout, done); };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Returns the size of this node's copy, and how far it is behind.
    [[nodiscard]] PEERKIT_DECL data::map_status status() const;

private:
    friend class node_api;
    class state;

    replicated_map(std::shared_ptr<state> made, asio::any_io_executor executor) noexcept
        : state_{std::move(made)}, executor_{std::move(executor)} {}
    /// Returns a second handle, whose destructor closes nothing.
    [[nodiscard]] std::shared_ptr<replicated_map> borrow() const {
        return std::make_shared<replicated_map>(replicated_map{state_, executor_});
    }
    PEERKIT_DECL subscription watch_queued(std::string_view prefix, detail::coroutine_handler<map_change> handler);
    PEERKIT_DECL static void begin_confirming(state& on, std::size_t holders, duration timeout,
                                              completer<void> const& done);
    PEERKIT_DECL static void begin_waiting(state& on, duration timeout, completer<void> const& done);

    std::shared_ptr<state> state_;
    asio::any_io_executor executor_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/services/replicated_map.ipp>
#endif

#endif
