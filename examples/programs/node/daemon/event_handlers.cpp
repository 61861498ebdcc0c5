// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Feeds programs with events.
#include "event_handlers.hpp"

#include <asio/co_spawn.hpp>

#include <algorithm>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

namespace node_program {

using namespace peerkit;

event_handlers::event_handlers(asio::any_io_executor const& executor, run_settings const& settings, reporter const& log)
    : log_{log}, timeout_{settings.events.timeout},
      runner_{std::make_shared<program_runner>(executor, timeout_, "--on-event", log)} {
    auto const capacity = net::detail::event_capacity::for_members(settings.timing.tunables.max_members, most_waiting);
    for (event_program const& one : settings.events.programs)
        handlers_.push_back(std::make_shared<handler>(handler{one, decltype(handler::waiting){capacity}}));
}

bool event_handlers::handler::takes(gossip::event_kind kind) const {
    return (program.kinds.empty() && !program.messages) || std::ranges::count(program.kinds, kind) != 0;
}

net::child_input event_handlers::input_for(gossip::event const& what) const {
    net::child_input made{log_.event_line(what) + "\n", {}};
    set_variable(made, "PEERKIT_EVENT", gossip::to_string(what.kind));
    if (what.subject) {
        set_variable(made, "PEERKIT_NAME", log_.name_of(what.subject.short_id()));
        set_variable(made, "PEERKIT_ID", what.subject.to_string());
    }
    if (what.where) set_variable(made, "PEERKIT_ENDPOINT", what.where.to_string());
    if (what.why != gossip::cause::none) set_variable(made, "PEERKIT_CAUSE", gossip::to_string(what.why));
    if (!what.key.empty()) set_variable(made, "PEERKIT_KEY", what.key.view());
    return made;
}

void event_handlers::take(gossip::event const& what) {
    for (auto const& one : handlers_) {
        if (one->takes(what.kind)) add(one, input_for(what), gossip::is_membership_change(what.kind));
    }
}

void event_handlers::take(message_text const& what) {
    for (auto const& one : handlers_) {
        if (!one->program.messages && !one->program.kinds.empty()) continue;
        net::child_input input{message_line(what) + "\n", {}};
        set_variable(input, "PEERKIT_EVENT", "message");
        set_variable(input, "PEERKIT_TOPIC", what.topic);
        set_variable(input, "PEERKIT_NAME", what.from);
        add(one, std::move(input), false);
    }
}

void event_handlers::add(std::shared_ptr<handler> const& one, net::child_input input, bool is_membership) {
    if (runner_->stopped()) return;
    one->waiting.push({std::move(input), is_membership}, is_membership);
    if (std::exchange(one->busy, true)) return;
    ++busy_;
    asio::co_spawn(runner_->executor(), work(one), [](std::exception_ptr e) {
        if (e) std::rethrow_exception(e);
    });
}

void event_handlers::finish(std::function<void()> on_finished) {
    if (busy_ == 0) return on_finished();
    last_start_ = clock::now() + timeout_;
    on_finished_ = std::move(on_finished);
    for (auto const& one : handlers_) {
        std::vector<queued_event> events;
        while (!one->waiting.empty()) events.push_back(one->waiting.pop());
        std::ranges::stable_partition(events, &queued_event::is_membership);
        for (queued_event& event : events) {
            bool const is_membership = event.is_membership;
            one->waiting.push(std::move(event), is_membership);
        }
    }
}

std::vector<std::string> event_handlers::troubles() const {
    std::vector<std::string> all;
    for (auto const& one : handlers_) {
        if (std::size_t const dropped = one->reported_drops + one->waiting.dropped(); dropped != 0)
            all.push_back("--on-event: " + one->program.argv.front() +
                          " is too slow; events dropped so far: " + std::to_string(dropped));
    }
    return all;
}

net::child_input event_handlers::next_input(handler& one) const {
    std::size_t const dropped = one.waiting.take_dropped();
    if (dropped == 0) return one.waiting.pop().input;
    one.reported_drops += dropped;
    log_.log(log_level::warning, "--on-event: " + one.program.argv.front() + " is too slow: dropped the oldest " +
                                     std::to_string(dropped) + " queued events");
    // A program that lists other kinds could act on any run as if it were for one of those.
    net::child_input input =
        one.takes(gossip::event_kind::lagged) ? input_for(net::detail::lagged_event(dropped)) : one.waiting.pop().input;
    set_variable(input, "PEERKIT_DROPPED", std::to_string(dropped));
    return input;
}

asio::awaitable<void> event_handlers::work(std::shared_ptr<handler> one) {
    while (!one->waiting.empty() && !runner_->stopped() && clock::now() < last_start_)
        (void)co_await runner_->run(one->program.argv, next_input(*one));
    if (!one->waiting.empty()) {
        log_.log(log_level::warning,
                 "--on-event: the node has stopped before " + one->program.argv.front() + " could handle " +
                     std::to_string(one->waiting.size() + one->waiting.dropped()) + " queued events");
    }
    one->busy = false;
    one->reported_drops = 0;
    if (--busy_ == 0 && on_finished_) std::exchange(on_finished_, nullptr)();
}

} // namespace node_program
