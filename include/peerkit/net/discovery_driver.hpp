// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs discovery strategies with Asio. A node has a driver; programs need one to run strategies without a node.
#ifndef PEERKIT_NET_DISCOVERY_DRIVER_HPP
#define PEERKIT_NET_DISCOVERY_DRIVER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/detail/answers.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/command.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/file_read.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/system_resolver.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/detail/virtual_host.hpp>
#include <peerkit/io/resolver.hpp>
#include <peerkit/node/detail/own_announcement.hpp>
#include <peerkit/sys/host.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/error_code.hpp>
#include <asio/post.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <cerrno>
#include <chrono>
#include <concepts>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The result of a run of a strategy.
struct discovery_end {
    result<std::vector<discovery::candidate>> answer;
    std::vector<discovery::effect> watches; ///< for `watch`: effects that end when the answer may have changed
};

/// Receives what a run has found so far; see `discovery::partial_answer_of`.
using partial_answer_handler = std::function<void(std::vector<discovery::candidate> const&)>;

/// The type of the function that browses for services on the local link. Usually it calls an `mdns_link`.
using service_browser = std::function<asio::awaitable<result<discovery::service_instances>>(
    std::shared_ptr<stop_state>, discovery::browse_services)>;

namespace detail {
/// Work that a strategy does with Asio itself, on the executor of the driver. See `coroutine_strategy`.
class strategy_task {
public:
    virtual ~strategy_task() = default;
    /// Does the work. Ends at the latest at `end`, or when `stop` is stopped.
    [[nodiscard]] virtual asio::awaitable<void> run(std::shared_ptr<stop_state> stop, time_point end) = 0;
};
} // namespace detail

/// Runs discovery strategies: carries out the effects that they return, such as looking up a name or reading a file,
/// and resumes them with the outcomes. Most programs use `discovery_driver`.
///
/// Make it with `std::make_shared`, and call all functions on its executor. Several strategies may run at once, but
/// each of them has only one run at a time. When `stop` is called, all runs end.
/// @par Example
/// @code
/// discovery::checked strategy{discovery::static_list::create("db1, db2:9001")};
/// auto driver = std::make_shared<net::discovery_driver>(executor, std::make_shared<net::stop_state>());
/// auto end = co_await driver->run(strategy, [](discovery::notice const& n) { log(to_string(n)); });
/// if (end.answer) use(*end.answer);
/// @endcode
/// @tparam Lookup a `Resolver`, which looks up names
template <Resolver Lookup>
class basic_discovery_driver : public std::enable_shared_from_this<basic_discovery_driver<Lookup>> {
public:
    /// Makes a driver with a resolver.
    basic_discovery_driver(asio::any_io_executor executor, std::shared_ptr<stop_state> stop, Lookup lookup);
    /// Makes a driver with the system's resolver.
    basic_discovery_driver(asio::any_io_executor const& executor, std::shared_ptr<stop_state> stop)
        requires std::constructible_from<Lookup, system_resolver>;
    /// Destroys the driver. Runs keep it alive until they end.
    ~basic_discovery_driver();

    /// Sets the function that browses for services. Without it this effect is `unsupported`.
    void browse_with(service_browser browser) { browse_ = std::move(browser); }
    /// Sets the HTTP client. Without one, HTTP requests are `unsupported`.
    void request_with(any_http_client client) { http_ = std::move(client); }
    /// Sets the node whose announcement strategies can read, to send it to a registry. Without one, that is
    /// `unsupported`.
    void run_for(peerkit::node::announcing_node of) { node_ = std::move(of); }
    /// Resumes the strategies that wait for a change of the node's announcement.
    void announcement_changed() { std::exchange(announced_, std::make_shared<stop_state>())->stop(); }

    /// Runs a strategy until it returns its answer. The strategy must outlive the run. Effects that still run at the
    /// end are cancelled. An exception of the strategy leaves this coroutine.
    /// @par Errors
    /// in `discovery_end::answer`: those of the strategy; `discovery_error::stalled` if it waits for nothing;
    /// `discovery_error::unavailable` (ECANCELED) after `stop`
    template <discovery::DiscoveryStrategy S>
    [[nodiscard]] asio::awaitable<discovery_end> run(S& strategy, discovery::notice_handler tell) {
        return run(strategy, std::move(tell), nullptr);
    }
    /// Runs a strategy, and passes its partial answers to `on_partial` while a slow source delays the final one.
    template <discovery::DiscoveryStrategy S>
    [[nodiscard]] asio::awaitable<discovery_end> run(S& strategy, discovery::notice_handler tell,
                                                     partial_answer_handler on_partial) {
        return run_from(discovery::strategy_ref{&strategy}, strategy.begin(clock_.now()), std::move(tell),
                        std::move(on_partial));
    }
    /// Lets a strategy do what it does when a node leaves, such as removing the node from a registry, for at most
    /// `limit`. All other runs of this driver are abandoned: their strategies are not resumed any more.
    /// @returns whether the strategy succeeded in time
    template <discovery::DiscoveryStrategy S>
    [[nodiscard]] asio::awaitable<bool> say_farewell(S& strategy, discovery::notice_handler tell, duration limit) {
        return end_with(discovery::strategy_ref{&strategy}, std::move(tell), limit);
    }

    /// Calls `changed` once, when the first of these effects has succeeded. Pass it `discovery_end::watches`, to run
    /// the strategy again as soon as its answer may have changed. Replaces the effects of an earlier call.
    void watch(std::vector<discovery::effect> effects, std::function<void()> changed);
    /// Ends what `watch` began.
    void unwatch();

    /// Returns the resolver.
    [[nodiscard]] Lookup& resolver() noexcept { return lookup_; }

private:
    struct running;

    using stopping = std::shared_ptr<stop_state>;
    using outcome_handler = std::function<void(discovery::outcome&&)>;

    [[nodiscard]] asio::awaitable<discovery_end> run_from(discovery::strategy_ref strategy, discovery::step next,
                                                          discovery::notice_handler tell,
                                                          partial_answer_handler on_partial);
    [[nodiscard]] asio::awaitable<bool> end_with(discovery::strategy_ref strategy, discovery::notice_handler tell,
                                                 duration limit);
    void abandon_all() { std::exchange(abandoned_, std::make_shared<stop_state>())->stop(); }
    /// False if the ticket is in use.
    [[nodiscard]] bool begin(std::shared_ptr<running> const& round, discovery::request& wanted);
    /// Calls `done` with what became of the effect, which ends with its own stop or with the node's.
    void spawn(stopping own, discovery::effect what, outcome_handler done);
    [[nodiscard]] static asio::awaitable<void> report(std::shared_ptr<basic_discovery_driver> self, stopping own,
                                                      discovery::effect what, outcome_handler done);
    [[nodiscard]] asio::awaitable<discovery::outcome> carry_out(stopping stop, discovery::effect what);

    asio::any_io_executor executor_;
    std::shared_ptr<stop_state> stop_;
    Lookup lookup_;
    service_browser browse_;
    any_http_client http_;
    peerkit::node::announcing_node node_;
    std::shared_ptr<stop_state> announced_ = std::make_shared<stop_state>(); ///< comes with another announcement
    std::shared_ptr<stop_state> abandoned_ = std::make_shared<stop_state>(); ///< ends the runs that have begun
    std::shared_ptr<stop_state> watching_;
    detail::executor_clock clock_ = detail::executor_clock::of(executor_);
};

/// The driver that nodes use.
using discovery_driver = basic_discovery_driver<any_resolver>;

namespace detail {

/// Carries out `discovery::read_environment`. As getenv: nobody may change the environment at the same time.
[[nodiscard]] inline discovery::environment_value read_environment(discovery::read_environment const& wanted) {
    discovery::environment_value found;
    if (auto text = sys::environment_variable(wanted.variable)) found.text = std::move(*text);
    return found;
}

/// Carries out `discovery::watch_file` by asking for the file's state once a second, which sees changes on every file
/// system, also those made by another machine.
/// @par Errors `unavailable` (ECANCELED: stopped)
template <std::convertible_to<asio::any_io_executor> Executor>
[[nodiscard]] asio::awaitable<result<discovery::file_changed>> watch_file(
    Executor executor, std::shared_ptr<stop_state> stop, discovery::watch_file request,
    std::chrono::milliseconds period = std::chrono::seconds{1}) {
    while (stamp_of(request.path) == request.seen) {
        co_await pause_for(executor, stop, period);
        if (stop->stopped()) co_return fail(discovery::discovery_error::unavailable, ECANCELED, "file");
    }
    co_return discovery::file_changed{};
}

[[nodiscard]] inline discovery_end ended(tl::unexpected<error> const& why) { return {why, {}}; }

template <typename T>
[[nodiscard]] discovery::outcome outcome_of(result<T>&& got) {
    if (!got) return got.error();
    return std::move(*got);
}

} // namespace detail

/// What one run has under way, and which outcomes wait for the strategy.
template <Resolver Lookup>
struct basic_discovery_driver<Lookup>::running {
    /// The outcome of an effect that the strategy has asked for.
    struct completion {
        discovery::ticket id;
        discovery::outcome got;
    };

    /// Nothing is under way yet.
    explicit running(asio::any_io_executor const& executor) : wake{executor} {}

    /// Ends an effect. Its outcome does not count any more.
    void cancel(discovery::ticket id) {
        if (auto const ending = under_way.extract(id)) ending.mapped()->stop();
        done.remove_if([id](completion const& one) { return one.id == id; });
    }
    /// Ends all effects.
    void cancel_all() {
        done.clear();
        while (!under_way.empty()) cancel(under_way.begin()->first);
    }

    std::map<discovery::ticket, stopping> under_way;
    std::list<completion> done;
    node_timer wake;
};

template <Resolver Lookup>
basic_discovery_driver<Lookup>::basic_discovery_driver(asio::any_io_executor executor, std::shared_ptr<stop_state> stop,
                                                       Lookup lookup)
    : executor_{std::move(executor)}, stop_{std::move(stop)}, lookup_{std::move(lookup)} {}

template <Resolver Lookup>
basic_discovery_driver<Lookup>::basic_discovery_driver(asio::any_io_executor const& executor,
                                                       std::shared_ptr<stop_state> stop)
    requires std::constructible_from<Lookup, system_resolver>
    : basic_discovery_driver{executor, std::move(stop), Lookup{system_resolver{executor}}} {}

template <Resolver Lookup>
basic_discovery_driver<Lookup>::~basic_discovery_driver() = default;

// ---- Runs ----------------------------------------------------------------------------------------------------------

template <Resolver Lookup>
asio::awaitable<discovery_end> basic_discovery_driver<Lookup>::run_from(discovery::strategy_ref strategy,
                                                                        discovery::step next,
                                                                        discovery::notice_handler tell,
                                                                        partial_answer_handler on_partial) {
    using discovery::discovery_error;
    auto const alive = this->shared_from_this();
    auto const round = std::make_shared<running>(executor_);
    auto const abandoned = abandoned_;
    detail::at_exit const ends{[&] { round->cancel_all(); }};
    auto const wake = [round] { round->wake.cancel(); };
    stop_state::hook const at_abandoning{abandoned, wake};
    // What is under way ends by itself at the stop; this is for the case that nothing is.
    stop_state::hook const at_stop{stop_, wake};

    for (;;) {
        for (discovery::notice const& told : next.notices()) tell(told);
        if (next.ended()) break;
        for (discovery::ticket const id : next.cancelled()) round->cancel(id);
        for (discovery::request& wanted : next.requests()) {
            if (!begin(round, wanted))
                co_return detail::ended(fail(discovery_error::unexpected_answer, wanted.id, "ticket"));
        }
        if (round->under_way.empty() && round->done.empty()) co_return detail::ended(fail(discovery_error::stalled));
        if (on_partial) {
            auto found = strategy.take_partial_answer();
            discovery::detail::attribute_to(strategy.name(), found);
            if (!found.empty()) on_partial(found);
        }
        while (round->done.empty() && !abandoned->stopped() && !stop_->stopped()) {
            asio::error_code ignored;
            co_await round->wake.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        }
        if (abandoned->stopped() || stop_->stopped())
            co_return detail::ended(fail(discovery_error::unavailable, ECANCELED, "discovery"));
        auto first = std::move(round->done.front());
        round->done.pop_front();
        next = strategy.resume(first.id, std::move(first.got), clock_.now());
    }
    if (next.answer()) discovery::detail::attribute_to(strategy.name(), *next.answer());
    co_return discovery_end{std::move(next.answer()), std::move(next.watches())};
}

template <Resolver Lookup>
asio::awaitable<bool> basic_discovery_driver<Lookup>::end_with(discovery::strategy_ref strategy,
                                                               discovery::notice_handler tell, duration limit) {
    abandon_all();
    unwatch();
    auto const alive = this->shared_from_this();
    watchdog const guard{executor_, stop_, limit, [alive] { alive->abandon_all(); }};
    discovery_end const end = co_await run_from(strategy, strategy.farewell(clock_.now()), std::move(tell), nullptr);
    co_return end.answer.has_value();
}

template <Resolver Lookup>
void basic_discovery_driver<Lookup>::watch(std::vector<discovery::effect> effects, std::function<void()> changed) {
    unwatch();
    if (effects.empty() || stop_->stopped()) return;
    auto const watching = watching_ = std::make_shared<stop_state>();
    auto const call = std::make_shared<std::function<void()>>(std::move(changed));
    for (discovery::effect& one : effects) {
        spawn(watching, std::move(one), [watching, call](discovery::outcome const& what) {
            if (watching->stopped() || std::holds_alternative<error>(what)) return;
            watching->stop();
            (*call)();
        });
    }
}

template <Resolver Lookup>
void basic_discovery_driver<Lookup>::unwatch() {
    if (auto const before = std::exchange(watching_, nullptr)) before->stop();
}

template <Resolver Lookup>
bool basic_discovery_driver<Lookup>::begin(std::shared_ptr<running> const& round, discovery::request& wanted) {
    auto const own = std::make_shared<stop_state>();
    if (!round->under_way.emplace(wanted.id, own).second) return false;
    spawn(own, std::move(wanted.what), [round, own, id = wanted.id](discovery::outcome&& what) {
        auto const found = round->under_way.find(id);
        if (found == round->under_way.end() || found->second != own) return; // cancelled meanwhile
        round->under_way.erase(found);
        round->done.push_back({id, std::move(what)});
        round->wake.cancel();
    });
    return true;
}

// ---- Effects -------------------------------------------------------------------------------------------------------

template <Resolver Lookup>
void basic_discovery_driver<Lookup>::spawn(stopping own, discovery::effect what, outcome_handler done) {
    // An exception comes from lack of memory, or from a handler that was told of a changed announcement.
    detail::spawn_task(executor_, report(this->shared_from_this(), std::move(own), std::move(what), std::move(done)),
                       detail::rethrow_in_run{stop_});
}

template <Resolver Lookup>
asio::awaitable<void> basic_discovery_driver<Lookup>::report(std::shared_ptr<basic_discovery_driver> self, stopping own,
                                                             discovery::effect what, outcome_handler done) {
    discovery::outcome got = co_await self->carry_out(std::move(own), std::move(what));
    co_await asio::post(self->executor_, asio::use_awaitable); // `done` is never called within `spawn`
    done(std::move(got));
}

template <Resolver Lookup>
asio::awaitable<discovery::outcome> basic_discovery_driver<Lookup>::carry_out(stopping stop, discovery::effect what) {
    static_assert(std::variant_size_v<discovery::effect> == 15, "each effect needs a case here");
    using detail::outcome_of, discovery::discovery_error;
    if (stop_->stopped() || stop->stopped()) co_return error{discovery_error::unavailable, ECANCELED, "discovery"};
    stop_state::hook const both{stop_, [stop] { stop->stop(); }};

    if (auto* const simulation = detail::virtual_host::of(executor_)) {
        if (auto reply = simulation->perform(what)) {
            co_await pause_until(executor_, stop, to_steady(saturating_add(clock_.now(), reply->second)));
            if (stop->stopped()) co_return error{discovery_error::unavailable, ECANCELED, "discovery"};
            co_return std::move(reply->first);
        }
    }
    if (auto const* const wait = std::get_if<discovery::wait_until>(&what)) {
        if (wait->task)
            co_await wait->task->run(stop, wait->at);
        else
            co_await pause_until(executor_, stop, to_steady(wait->at));
        co_return discovery::elapsed{};
    }
    if (auto* const get = std::get_if<discovery::http_get>(&what))
        co_return outcome_of(co_await http_get(executor_, stop, std::move(*get)));
    if (auto* const request = std::get_if<discovery::http_request>(&what))
        co_return outcome_of(co_await http_.request(stop, std::move(*request)));
    if (auto* const command = std::get_if<discovery::run_command>(&what))
        co_return outcome_of(co_await run_command(executor_, stop, std::move(*command)));
    if (auto* const file = std::get_if<discovery::read_file>(&what))
        co_return outcome_of(co_await read_file(executor_, stop, std::move(*file)));
    if (auto* const file = std::get_if<discovery::watch_file>(&what))
        co_return outcome_of(co_await detail::watch_file(executor_, stop, std::move(*file)));
    if (auto* const name = std::get_if<discovery::resolve_name>(&what))
        co_return outcome_of(co_await lookup_.resolve(stop, std::move(*name)));
    if (auto* const name = std::get_if<discovery::resolve_service>(&what))
        co_return outcome_of(co_await lookup_.resolve(stop, std::move(*name)));
    if (auto* const name = std::get_if<discovery::resolve_text>(&what))
        co_return outcome_of(co_await lookup_.resolve(stop, std::move(*name)));
    if (auto* const address = std::get_if<discovery::resolve_address>(&what))
        co_return outcome_of(co_await lookup_.resolve(stop, std::move(*address)));
    if (auto const* const variable = std::get_if<discovery::read_environment>(&what))
        co_return detail::read_environment(*variable);
    if (auto* const wanted = std::get_if<discovery::browse_services>(&what)) {
        if (!browse_)
            co_return error{discovery_error::unsupported, 0, "no multicast DNS; set config.link = net::mdns_on_link()"};
        co_return outcome_of(co_await browse_(stop, std::move(*wanted)));
    }

    // The remaining effects concern the node's announcement.
    if (!node_) co_return error{discovery_error::unsupported, 0, "announcement"};
    if (auto const* const read = std::get_if<discovery::read_announcement>(&what))
        co_return outcome_of(node_.read(*read));
    if (auto const* const registry = std::get_if<discovery::use_registry>(&what)) {
        if (auto const used = node_.use_registry(registry->text); !used) co_return used.error();
        co_return discovery::elapsed{};
    }
    while (node_.incarnation() == std::get<discovery::watch_announcement>(what).incarnation) {
        co_await detail::pause_until_either(executor_, stop, announced_, to_steady(never));
        if (stop->stopped()) co_return error{discovery_error::unavailable, ECANCELED, "announcement"};
    }
    co_return discovery::announcement_changed{};
}

} // namespace net
PEERKIT_END_NAMESPACE

#ifdef PEERKIT_COMPILED
PEERKIT_BEGIN_NAMESPACE
extern template class net::basic_discovery_driver<net::any_resolver>;
PEERKIT_END_NAMESPACE
#endif

#endif
