// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/health_checks.hpp.
#ifndef PEERKIT_SERVICES_IO_HEALTH_CHECKS_IPP
#define PEERKIT_SERVICES_IO_HEALTH_CHECKS_IPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system_resolver.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/net/health_checks.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <map>
#include <system_error>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// A few words for people. They do not change while the cause stays the same.
inline std::string reason_text(error const& why) {
    using discovery::discovery_error;
    if (why == discovery_error::http_refused) return "status " + std::to_string(why.position());
    if (why == discovery_error::command_failed) return "exit status " + std::to_string(why.position());
    if (why == discovery_error::timed_out) return "no answer in time";
    if (why == net_error::no_report) return "no report in time";
    if (why == discovery_error::untrusted_server && why.field().starts_with("IP address mismatch"))
        return "IP address mismatch; set server_name to a name listed in the certificate";
    if (why == discovery_error::bad_option) return "the check cannot use its " + std::string{why.field()};
    if (std::error_code const of_system = why.system_code()) return of_system.message();
    bool const field_says_more = why == discovery_error::untrusted_server || why == discovery_error::unavailable;
    return std::string{field_says_more && !why.field().empty() ? why.field() : why.sentence()};
}

inline constexpr std::string_view not_passed_yet = "no check has passed yet";
inline constexpr check_options ttl_check_options{.failures = 1, .announce_reason = true};

inline result<void> check_report(service_health health, std::string_view reason) {
    constexpr std::size_t longest_reason = 100;
    if (health == service_health::unknown) return fail(core_error::out_of_range, 0, "health");
    return check_text(reason, longest_reason, "reason");
}

} // namespace detail

PEERKIT_DECL std::string health_reason(node_base const& by, node_id const& member, service const& of) {
    constexpr std::size_t longest = 127;
    if (of.health == service_health::passing) return {};
    auto const value = by.get(member, health_reason_key(of.name));
    return value ? printable(as_text(*value).substr(0, longest)) : std::string{};
}

PEERKIT_DECL bool is_usable(node_base const& by, member_info const& member, service const& of) {
    return peerkit::node::detail::is_usable(member.state, of.health,
                                            [&] { return by.get(member.id, health_reason_key(of.name)).has_value(); });
}

/// One service that is checked.
struct health_checks::running {
    std::string service;
    std::variant<service_check, https_check, ttl_check> what;
    check_options how;
    any_http_client client{};
    detail::check_schedule schedule{how, {}};
    time_point expires{}; ///< of the last report
    std::shared_ptr<stop_state> stop = std::make_shared<stop_state>();
};

struct health_checks::shared {
    node_ref node;
    any_resolver names;
    detail::executor_clock clock = detail::executor_clock::of(node->executor());
    std::shared_ptr<handler const> tell{};
    std::map<std::string, std::shared_ptr<running>, std::less<>> all{};
    std::unique_ptr<stop_state::hook> on_node_stop{};

    void stop_all() {
        for (auto const& [service, one] : std::exchange(all, {})) one->stop->stop();
    }
    void end_all() {
        for (auto const& [service, check] : std::exchange(all, {})) end(*check);
    }
    /// Ends a check. A service without a check waits for none.
    void end(running const& one) const {
        one.stop->stop();
        if (reason_of(one) == detail::not_passed_yet) set_reason(one, {});
    }

    /// The host may have replaced the description since the last check.
    [[nodiscard]] result<void> announce(running const& one) const {
        if (!node) return fail(net_error::stopped);
        service const* const now = node->self().find_service(one.service);
        bool const same = now != nullptr && now->health == one.schedule.health();
        return same ? result<void>{} : node->set_service_health(one.service, one.schedule.health());
    }
    [[nodiscard]] std::string reason_of(running const& one) const {
        if (!node) return {};
        auto const held = node->get(node->id(), health_reason_key(one.service));
        return held ? std::string{as_text(*held)} : std::string{};
    }

    /// A reason that does not fit into the node's entries is left out; the health is announced all the same.
    void set_reason(running const& one, std::string_view reason) const {
        if (!node || reason == reason_of(one)) return;
        std::string const key = health_reason_key(one.service);
        (void)(reason.empty() ? node->erase(key) : node->put(key, as_bytes(reason)));
    }

    void announce_reason(running const& one, check_result const& found) const {
        service_health const health = one.schedule.health();
        if (!one.how.announce_reason) {
            if (health != service_health::unknown && reason_of(one) == detail::not_passed_yet) set_reason(one, {});
        } else if (health == service_health::passing) {
            set_reason(one, {});
        } else if (found.why) {
            set_reason(one, detail::reason_text(*found.why));
        } else if (std::holds_alternative<ttl_check>(one.what)) {
            set_reason(one, found.text);
        }
    }

    /// Announces what a check has found. The handler may destroy the `health_checks`, so the caller owns both objects.
    result<void> take(running& one, check_result found) const {
        health_change change{one.service, one.schedule.health(), std::move(found)};
        bool const changed = one.schedule.end(change.now.health, clock.now());
        announce_reason(one, change.now);
        if (one.schedule.health() != service_health::unknown) change.announced = announce(one);
        // A handler of the node may have stopped the checks.
        if (auto const kept = tell; changed && kept && !one.stop->stopped()) (*kept)(change);
        return change.announced;
    }
};

PEERKIT_DECL health_checks::health_checks(node_base& of, any_resolver names)
    : shared_{std::make_shared<shared>(
          shared{of.ref(), names ? std::move(names) : any_resolver{system_resolver{of.executor()}}})} {
    if (of.stopping()->stopped()) return;
    shared_->on_node_stop = std::make_unique<stop_state::hook>(of.stopping(), [on = shared_.get()] { on->stop_all(); });
    closer_ = subscription{[self = shared_] {
        self->tell.reset();
        self->end_all();
    }};
}

PEERKIT_DECL detail::handler_queue::options health_checks::queue_options() const {
    return detail::queue_options(shared_->node, "the health change handler", detail::on_handler_exception::stop_node);
}

PEERKIT_DECL void health_checks::on_change(handler tell) {
    shared_->tell = tell ? std::make_shared<handler const>(std::move(tell)) : nullptr;
}

PEERKIT_DECL result<void> health_checks::add(std::string_view service, service_check what, check_options const& how) {
    return begin({std::string{service}, std::move(what), how});
}

PEERKIT_DECL result<void> health_checks::add(std::string_view service, https_check what, any_http_client client,
                                             check_options const& how) {
    if (!client) return fail(core_error::empty, 0, "HTTP client");
    return begin({std::string{service}, std::move(what), how, std::move(client)});
}

PEERKIT_DECL result<void> health_checks::add(std::string_view service, ttl_check what) {
    return begin({std::string{service}, what, detail::ttl_check_options});
}

PEERKIT_DECL result<void> health_checks::resume(std::string_view service, ttl_check what, ttl_report const& last) {
    if (auto const valid = check(what); !valid) return valid;
    if (auto const valid = detail::check_report(last.health, last.reason); !valid) return valid;
    auto const self = shared_;
    auto const age = std::clamp(last.age, {}, what.time_to_live);
    auto const added = begin({std::string{service}, what, detail::ttl_check_options}, age);
    auto const found = self->all.find(service);
    if (!added || age == what.time_to_live || found == self->all.end()) return added;
    auto const resumed = found->second;
    return self->take(*resumed, {last.health, {}, last.reason});
}

PEERKIT_DECL result<void> health_checks::begin(running wanted, duration report_age) {
    constexpr std::chrono::milliseconds apart{100};
    if (!shared_->node) return fail(net_error::stopped);
    if (auto const ready = shared_->node->check_running(); !ready) return ready;
    auto const* const reported = std::get_if<ttl_check>(&wanted.what);
    auto const* const https = std::get_if<https_check>(&wanted.what);
    auto const valid = reported != nullptr ? check(*reported)
                       : https != nullptr  ? check(*https, wanted.how)
                                           : check(std::get<service_check>(wanted.what), wanted.how);
    if (!valid) return valid;
    service const* const offered = shared_->node->self().find_service(wanted.service);
    if (offered == nullptr) return fail(core_error::not_found, 0, "service name");
    if (shared_->all.contains(wanted.service)) return fail(core_error::duplicate_key, 0, "service name");

    bool const has_passed = offered->health == service_health::passing || offered->health == service_health::warning;
    bool const takes_reports = reported != nullptr;
    time_point const now = shared_->clock.now();
    wanted.schedule = {wanted.how, now + apart * shared_->all.size()};
    if (takes_reports) wanted.expires = now + reported->time_to_live - report_age;
    auto const one = std::make_shared<running>(std::move(wanted));
    shared_->all.emplace(one->service, one);
    detail::spawn_task(shared_->node->executor(), takes_reports ? await_reports(shared_, one) : follow(shared_, one),
                       [on = shared_](std::exception_ptr e) {
                           if (!e) return;
                           on->stop_all();
                           std::rethrow_exception(e);
                       });
    if (!has_passed) shared_->set_reason(*one, detail::not_passed_yet);
    return {};
}

PEERKIT_DECL result<void> health_checks::report(std::string_view service, service_health health,
                                                std::string_view reason) {
    auto const self = shared_;
    auto const found = self->all.find(service);
    if (found == self->all.end() || !std::holds_alternative<ttl_check>(found->second->what))
        return fail(core_error::not_found, 0, "service with a ttl_check");
    if (auto const valid = detail::check_report(health, reason); !valid) return valid;
    auto const one = found->second;
    one->expires = self->clock.now() + std::get<ttl_check>(one->what).time_to_live;
    return self->take(*one, {health, {}, std::string{reason}});
}

PEERKIT_DECL result<void> health_checks::remove(std::string_view service) {
    auto const found = shared_->all.find(service);
    if (found == shared_->all.end()) return fail(core_error::not_found, 0, "service name");
    auto const one = found->second;
    shared_->all.erase(found);
    shared_->end(*one);
    return {};
}

PEERKIT_DECL void health_checks::stop() { shared_->end_all(); }

PEERKIT_DECL asio::awaitable<void> health_checks::await_reports(std::shared_ptr<shared> self,
                                                                std::shared_ptr<running> one) {
    if (!self->node) co_return;
    asio::any_io_executor const executor = self->node->executor();
    std::chrono::milliseconds const time_to_live = std::get<ttl_check>(one->what).time_to_live;
    for (;;) {
        co_await pause_until(executor, one->stop, to_steady(one->expires));
        if (one->stop->stopped()) co_return;
        time_point const now = self->clock.now();
        if (now < one->expires) continue;
        one->expires = now + time_to_live;
        error const why{net_error::no_report, static_cast<std::uint64_t>(time_to_live.count())};
        (void)self->take(*one, {service_health::critical, why, {}}); // the handler gets the result
    }
}

PEERKIT_DECL asio::awaitable<void> health_checks::follow(std::shared_ptr<shared> self, std::shared_ptr<running> one) {
    if (!self->node) co_return;
    asio::any_io_executor const executor = self->node->executor();
    for (;;) {
        co_await pause_until(executor, one->stop, to_steady(one->schedule.due()));
        if (one->stop->stopped()) co_return;
        one->schedule.begin(self->clock.now());
        check_result found;
        if (auto const* const https = std::get_if<https_check>(&one->what))
            found = co_await detail::run_https_check(one->stop, *https, one->how.timeout, one->client);
        else
            found = co_await run_check(executor, one->stop, std::get<service_check>(one->what), one->how.timeout,
                                       self->names);
        if (one->stop->stopped()) co_return;
        (void)self->take(*one, std::move(found)); // the handler gets the result
    }
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
