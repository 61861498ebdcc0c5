// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that is written as a coroutine.
#ifndef PEERKIT_NET_COROUTINE_STRATEGY_HPP
#define PEERKIT_NET_COROUTINE_STRATEGY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/detail/entry_source.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/net/discovery_driver.hpp>

#include <asio/awaitable.hpp>
#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/co_spawn.hpp>
#include <asio/this_coro.hpp>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// Calls the coroutine of a strategy, one call at a time.
class finding : public strategy_task, public std::enable_shared_from_this<finding> {
public:
    struct thrown {
        std::string what;
    };
    using answer = std::variant<std::string, std::vector<discovery::candidate>, error, thrown>;

    explicit finding(std::string called) noexcept : name{std::move(called)} {}

    [[nodiscard]] asio::awaitable<void> run(std::shared_ptr<stop_state> stop, time_point end) override {
        auto const self = shared_from_this();
        auto const executor = co_await asio::this_coro::executor;
        if (auto const earlier = latest_) { // it was cancelled, but may need time to end
            co_await pause_until_either(executor, stop, earlier->ended, to_steady(end));
            if (stop->stopped() || !earlier->ended->stopped()) co_return;
        }
        auto const mine = latest_ = std::make_shared<call>();
        stop_state::hook const cancels{stop, [&mine] { mine->cancel(); }};
        asio::co_spawn(
            executor, find(),
            asio::bind_cancellation_slot(mine->signal.slot(), [self, mine](std::exception_ptr const& e, answer got) {
                mine->got = e ? answer{thrown{text_of(e)}} : std::move(got);
                mine->ended->stop();
            }));
        co_await pause_until_either(executor, stop, mine->ended, to_steady(end));
        if (stop->stopped()) co_return;
        mine->cancel();
        found = std::exchange(mine->got, std::nullopt);
    }

    std::string name;
    std::optional<answer> found; ///< by the latest run; none if its time was over

private:
    struct call {
        void cancel() {
            if (!ended->stopped()) signal.emit(asio::cancellation_type::terminal);
        }
        asio::cancellation_signal signal;
        std::shared_ptr<stop_state> ended = std::make_shared<stop_state>();
        std::optional<answer> got;
    };

    [[nodiscard]] virtual asio::awaitable<answer> find() = 0;

    [[nodiscard]] static std::string text_of(std::exception_ptr const& e) {
        try {
            std::rethrow_exception(e);
        } catch (std::exception const& known) {
            return known.what();
        } catch (...) {
            return "an exception that is no std::exception";
        }
    }

    std::shared_ptr<call> latest_;
};

template <typename Find, typename Peers>
concept Returns = std::same_as<std::invoke_result_t<Find&>, asio::awaitable<Peers>> ||
                  std::same_as<std::invoke_result_t<Find&>, asio::awaitable<result<Peers>>>;

template <typename Find>
class finding_by final : public finding {
public:
    finding_by(std::string called, Find how) : finding{std::move(called)}, find_{std::move(how)} {}

private:
    [[nodiscard]] asio::awaitable<answer> find() override {
        auto got = co_await find_();
        if constexpr (requires { got.error(); }) {
            if (!got) co_return answer{got.error()};
            co_return answer{std::move(*got)};
        } else {
            co_return answer{std::move(got)};
        }
    }

    Find find_;
};

} // namespace detail

/// Options of `coroutine_strategy`.
struct coroutine_strategy_options {
    duration timeout = std::chrono::seconds{10};      ///< after this time the coroutine is cancelled
    std::uint16_t default_port = default_gossip_port; ///< for entries of a text that have no port
};

/// Finds peers with a coroutine of the application, for any source that has an Asio client: a database, a message
/// broker, the API of a cloud. It is a `discovery::DiscoveryStrategy`, so it combines with all others.
///
/// The coroutine takes no arguments and runs on the node's executor, once in each run of discovery. It returns a list
/// of peers as `discovery::parse_peers` reads it, a `std::vector<discovery::candidate>`, or a `result` of either. The
/// node looks up host names in the list. If the source announces changes, call `node_base::look_for_peers`.
///
/// If the coroutine returns an error or throws, the run fails, the peers of the run before stay in use, and the node
/// goes on. When its time is over or the node stops, the coroutine is cancelled as Asio does it: its next `co_await`
/// throws. The next call begins only after that call has ended. It runs in a `sim::cluster`, but times out in a plain
/// `sim::world`, which has no Asio.
/// @par Example
/// @code
/// config.discovery = net::coroutine_strategy::create("inventory", []() -> asio::awaitable<std::string> {
///     asio::ip::tcp::socket server{co_await asio::this_coro::executor};
///     co_await server.async_connect({asio::ip::make_address("192.0.2.7"), 7000}, asio::use_awaitable);
///     std::string line; // "db1, db2:9100"
///     co_await asio::async_read_until(server, asio::dynamic_buffer(line, 65536), '\n', asio::use_awaitable);
///     co_return line;
/// });
/// @endcode
/// @par Errors
/// of a run: those that the coroutine returns; `discovery_error::timed_out`; `discovery_error::coroutine_threw`, with a
/// notice that has the text of the exception; those of `discovery::parse_peers`
class coroutine_strategy {
public:
    /// Makes the strategy. It keeps `find`, so a lambda may use what it has captured.
    /// @param name for logs and candidates
    /// @par Errors
    /// `discovery_error::bad_option` for a timeout that is not positive, or a default port of 0
    template <typename Find>
    [[nodiscard]] static result<coroutine_strategy> create(std::string name, Find find,
                                                           coroutine_strategy_options const& options = {}) {
        using discovery::detail::refuse_option;
        if (options.timeout <= duration::zero()) return refuse_option("coroutine_strategy", "timeout");
        if (options.default_port == 0) return refuse_option("coroutine_strategy", "default_port");
        return coroutine_strategy{std::move(name), std::move(find), options};
    }
    /// Makes the strategy like `create`, but does not check the options.
    template <typename Find>
    coroutine_strategy(std::string name, Find find, coroutine_strategy_options const& options = {})
        : task_{task_of(std::move(name), std::move(find))}, timeout_{options.timeout},
          source_{{.source = discovery::provenance::host, .strategy = task_->name},
                  {.default_port = options.default_port}} {}
    /// Moves and destroys the strategy.
    /// @{
    coroutine_strategy(coroutine_strategy&&) noexcept = default;
    coroutine_strategy& operator=(coroutine_strategy&&) noexcept = default;
    ~coroutine_strategy() = default;
    /// @}

    /// Implements `discovery::DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return task_->name; }

    [[nodiscard]] discovery::step begin(time_point now) {
        task_->found.reset();
        return source_.ask(discovery::wait_until{saturating_add(now, timeout_), task_});
    }

    [[nodiscard]] discovery::step resume(discovery::ticket which, discovery::outcome got, time_point now) {
        using discovery::discovery_error, discovery::step;
        if (!source_.takes(which)) return source_.resume(which, std::move(got));
        if (auto const* const why = std::get_if<error>(&got)) return step::failed(*why);
        auto found = std::exchange(task_->found, std::nullopt);
        if (!found) {
            return step::failed({discovery_error::timed_out, detail::in_milliseconds(timeout_)});
        }
        if (auto const* const text = std::get_if<std::string>(&*found)) return source_.read(*text, name(), now);
        if (auto* const list = std::get_if<std::vector<discovery::candidate>>(&*found))
            return step::found(std::move(*list));
        if (auto const* const why = std::get_if<error>(&*found)) return step::failed(*why);
        std::string text = task_->name + ": " + printable(std::get<detail::finding::thrown>(*found).what);
        return step::failed(discovery_error::coroutine_threw)
            .with({discovery::notice::severity::warning, discovery_error::coroutine_threw, std::move(text), true});
    }
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(discovery::candidate_check const& check) { source_.set_candidate_check(check); }

private:
    template <typename Find>
    [[nodiscard]] static std::shared_ptr<detail::finding> task_of(std::string name, Find find) {
        constexpr bool fits =
            detail::Returns<Find, std::string> || detail::Returns<Find, std::vector<discovery::candidate>>;
        static_assert(fits, "peerkit: the coroutine of a strategy takes no arguments and returns an asio::awaitable of "
                            "std::string, of std::vector<discovery::candidate>, or of a result with one of them");
        if constexpr (fits) return std::make_shared<detail::finding_by<Find>>(std::move(name), std::move(find));
        return nullptr;
    }

    std::shared_ptr<detail::finding> task_;
    duration timeout_;
    discovery::entry_source source_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
