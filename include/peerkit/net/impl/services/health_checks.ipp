// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/health_checks.hpp.
#ifndef PEERKIT_NET_IMPL_SERVICES_HEALTH_CHECKS_IPP
#define PEERKIT_NET_IMPL_SERVICES_HEALTH_CHECKS_IPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/net/convert.hpp>
#include <peerkit/net/detail/io/file_read.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/system_resolver.hpp>

#include <asio/co_spawn.hpp>

#include <chrono>
#include <exception>
#include <map>
#include <system_error>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// A few words for people. They do not change while the cause stays the same.
inline std::string reason_text(error const& why) {
    using discovery::discovery_error;
    if (why == discovery_error::http_refused) return "status " + std::to_string(why.position());
    if (why == discovery_error::command_failed) return "exit status " + std::to_string(why.position());
    if (why == discovery_error::timed_out) return "no answer in time";
    std::error_code const of_system = why.system_code();
    return of_system ? of_system.message() : std::string{why.sentence()};
}

} // namespace detail

PEERKIT_DECL std::string health_reason(node_base const& by, node_id const& member, service const& of) {
    constexpr std::size_t longest = 127;
    if (of.health == service_health::passing) return {};
    auto const value = by.get(member, health_reason_key(of.name));
    return value ? printable(as_text(*value).substr(0, longest)) : std::string{};
}

PEERKIT_DECL bool is_usable(node_base const& by, member_info const& member, service const& of) {
    if (member.state > membership::member_state::suspect || of.health == service_health::critical) return false;
    return of.health != service_health::unknown || !by.get(member.id, health_reason_key(of.name));
}

/// One service that is checked.
struct health_checks::running {
    std::string service;
    service_check what;
    check_options how;
    detail::check_schedule schedule;
    std::shared_ptr<stop_state> stop = std::make_shared<stop_state>();
};

struct health_checks::shared {
    node_base& node; ///< not touched after the stop
    any_resolver names;
    std::shared_ptr<handler const> tell{};
    std::map<std::string, std::shared_ptr<running>, std::less<>> all{};

    void stop_all() {
        for (auto const& [service, one] : std::exchange(all, {})) one->stop->stop();
    }
    /// The host may have replaced the description since the last check.
    [[nodiscard]] result<void> announce(running const& one) const {
        service const* const now = node.self().find_service(one.service);
        bool const same = now != nullptr && now->health == one.schedule.health();
        return same ? result<void>{} : node.set_service_health(one.service, one.schedule.health());
    }
    /// A reason that does not fit into the node's entries is left out; the health is announced all the same.
    void announce_reason(running const& one, check_result const& found) const {
        std::string const key = health_reason_key(one.service);
        auto const held = node.get(node.id(), key);
        if (one.schedule.health() == service_health::passing) {
            if (held) (void)node.erase(key);
        } else if (found.why) {
            std::string const reason = detail::reason_text(*found.why);
            if (!held || as_text(*held) != reason) (void)node.put(key, as_bytes(reason));
        }
    }
};

PEERKIT_DECL health_checks::health_checks(node_base& of, any_resolver names)
    : shared_{std::make_shared<shared>(
          shared{of, names ? std::move(names) : any_resolver{system_resolver{of.executor()}}})} {
    if (!of.stopping()->stopped()) ends_.emplace(of.stopping(), [on = shared_.get()] { on->stop_all(); });
}

PEERKIT_DECL void health_checks::on_change(handler tell) {
    shared_->tell = tell ? std::make_shared<handler const>(std::move(tell)) : nullptr;
}

PEERKIT_DECL result<void> health_checks::add(std::string_view service, service_check what, check_options const& how) {
    constexpr std::chrono::milliseconds apart{100};
    if (auto const ready = shared_->node.check_running(); !ready) return ready;
    if (auto const valid = check(what, how); !valid) return valid;
    if (shared_->node.self().find_service(service) == nullptr) return fail(core_error::not_found, 0, "service name");
    if (shared_->all.contains(service)) return fail(core_error::duplicate_key, 0, "service name");
    time_point const first = system_steady_clock{}.now() + apart * shared_->all.size();
    auto const one = std::make_shared<running>(
        running{std::string{service}, std::move(what), how, detail::check_schedule{how, first}});
    shared_->all.emplace(service, one);
    asio::co_spawn(shared_->node.executor(), follow(shared_, one), [on = shared_](std::exception_ptr e) {
        if (!e) return;
        on->stop_all();
        std::rethrow_exception(e);
    });
    return {};
}

PEERKIT_DECL result<void> health_checks::remove(std::string_view service) {
    auto const found = shared_->all.find(service);
    if (found == shared_->all.end()) return fail(core_error::not_found, 0, "service name");
    auto const one = found->second;
    shared_->all.erase(found);
    one->stop->stop();
    return {};
}

PEERKIT_DECL void health_checks::stop() { shared_->stop_all(); }

PEERKIT_DECL asio::awaitable<void> health_checks::follow(std::shared_ptr<shared> self, std::shared_ptr<running> one) {
    system_steady_clock const clock;
    asio::any_io_executor const executor = self->node.executor();
    for (;;) {
        co_await pause_until(executor, one->stop, to_steady(one->schedule.due()));
        if (one->stop->stopped()) co_return;
        one->schedule.begin(clock.now());
        health_change change;
        change.now = co_await run_check(executor, one->stop, one->what, one->how.timeout, self->names);
        if (one->stop->stopped()) co_return;
        change.before = one->schedule.health();
        bool const changed = one->schedule.end(change.now.health, clock.now());
        if (one->how.announce_reason) self->announce_reason(*one, change.now);
        if (one->schedule.health() != service_health::unknown) change.announced = self->announce(*one);
        // A handler of the node may have stopped the checks.
        if (!changed || !self->tell || one->stop->stopped()) continue;
        change.service = one->service;
        auto const tell = self->tell;
        (*tell)(change);
    }
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
