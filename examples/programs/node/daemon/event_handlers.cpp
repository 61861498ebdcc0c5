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

event_handlers::event_handlers(asio::any_io_executor const& executor, event_settings const& settings,
                               reporter const& log)
    : log_{log}, runner_{std::make_shared<program_runner>(executor, settings.timeout, "--on-event", log)},
      ending_{executor} {
    for (event_program const& one : settings.programs) handlers_.push_back(std::make_shared<handler>(handler{one}));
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
        auto const& [kinds, messages, argv] = one->program;
        bool const everything = kinds.empty() && !messages;
        if (everything || std::find(kinds.begin(), kinds.end(), what.kind) != kinds.end()) add(one, input_for(what));
    }
}

void event_handlers::take(message_text const& what) {
    for (auto const& one : handlers_) {
        if (!one->program.messages && !one->program.kinds.empty()) continue;
        net::child_input input{message_line(what) + "\n", {}};
        set_variable(input, "PEERKIT_EVENT", "message");
        set_variable(input, "PEERKIT_TOPIC", what.topic);
        set_variable(input, "PEERKIT_NAME", what.from);
        add(one, std::move(input));
    }
}

void event_handlers::add(std::shared_ptr<handler> const& one, net::child_input input) {
    if (runner_->stopped()) return;
    one->waiting.push_back(std::move(input));
    if (one->waiting.size() > most_waiting) {
        one->waiting.pop_front();
        ++one->dropped;
    }
    if (std::exchange(one->busy, true)) return;
    ++busy_;
    asio::co_spawn(runner_->executor(), work(one), [](std::exception_ptr e) {
        if (e) std::rethrow_exception(e);
    });
}

void event_handlers::finish(std::chrono::milliseconds patience) {
    if (busy_ == 0) return;
    ending_.expires_after(patience);
    ending_.async_wait([runner = runner_](asio::error_code ec) {
        if (!ec) runner->stop();
    });
}

asio::awaitable<void> event_handlers::work(std::shared_ptr<handler> one) {
    while (!one->waiting.empty() && !runner_->stopped()) {
        if (std::size_t const dropped = std::exchange(one->dropped, 0); dropped != 0)
            log_.log(log_level::warning, "--on-event: " + one->program.argv.front() +
                                             " is too slow: dropped the oldest " + std::to_string(dropped) +
                                             " queued events");
        net::child_input next = std::move(one->waiting.front());
        one->waiting.pop_front();
        (void)co_await runner_->run(one->program.argv, std::move(next));
    }
    one->busy = false;
    if (--busy_ == 0) ending_.cancel();
}

} // namespace node_program
