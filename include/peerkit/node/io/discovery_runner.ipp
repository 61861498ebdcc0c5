// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Discovery runs, announcements and deregistration.
#ifndef PEERKIT_NODE_IO_DISCOVERY_RUNNER_IPP
#define PEERKIT_NODE_IO_DISCOVERY_RUNNER_IPP

#include <peerkit/discovery/detail/answers.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/node/io/discovery_runner.hpp>
#include <peerkit/sys/file.hpp>

#include <algorithm>
#include <cstdlib>
#include <span>

#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Returns the start of a regular file, or nothing. Reading a pipe would take its text away from the strategy.
[[nodiscard]] inline std::string peek_at_file(std::string const& path) {
    constexpr std::uint64_t max_bytes = 1U << 20U;
    sys::file file;
    sys::file_state state;
    if (sys::state_of(path, state) != 0 || !state.is_regular() || file.open(path, sys::open_for::reading) != 0)
        return {};
    std::string text(static_cast<std::size_t>(std::min(state.size(), max_bytes)), '\0');
    std::size_t size = 0;
    text.resize(file.read(std::as_writable_bytes(std::span{text}), size) == 0 ? size : 0);
    return text;
}

PEERKIT_DECL store::detail::discovery_scope scope_of(discovery::any_strategy const& strategy) {
    constexpr std::string_view variable = "environment ", file = "file ";
    std::vector<std::string> listed, sources;
    auto const add_seeds = [&sources](std::string_view text) {
        auto const parsed = discovery::parse_peers(text);
        for (std::size_t i = 0; parsed && i < parsed->entries.size(); ++i)
            sources.push_back("seed " + parsed->entries[i].there.to_string());
    };
    strategy.append_sources(listed);
    for (std::string& source : listed) {
        if (source.starts_with(file)) add_seeds(peek_at_file(source.substr(file.size())));
        if (!source.starts_with(variable))
            sources.push_back(std::move(source));
        else if (char const* const seeds = std::getenv(source.substr(variable.size()).c_str()))
            add_seeds(seeds);
    }
    return store::detail::discovery_scope{sources};
}

PEERKIT_DECL discovery_runner::discovery_runner(node_context& context, node_logger& logger, options settings)
    : context_{context}, logger_{logger}, strategy_{std::move(settings.strategy)},
      make_local_link_{std::move(settings.local_link)} {
    driver_ = settings.resolver ? std::make_shared<discovery_driver>(context.executor(), context.stopping(),
                                                                     std::move(settings.resolver))
                                : std::make_shared<discovery_driver>(context.executor(), context.stopping());
    driver_->request_with(std::move(settings.http));
}

PEERKIT_DECL void discovery_runner::start(std::shared_ptr<memory_keeper> store) {
    store_ = std::move(store);
    std::weak_ptr<discovery_runner> const weak = context_.share(*this);
    auto const unavailable = [] { return fail(discovery::discovery_error::unavailable, 0, "announcement"); };
    auto read = [weak, unavailable](discovery::read_announcement const& request) -> result<discovery::announcement> {
        auto const self = weak.lock();
        if (!self || self->context_.stopped()) return unavailable();
        auto announcement = peerkit::node::read_own_announcement(self->context_.logic(), request);
        if (announcement && self->store_) self->store_->add_registries(announcement->registries);
        return announcement;
    };
    auto name_registry = [weak, unavailable](std::string_view registry) -> result<void> {
        auto const self = weak.lock();
        if (!self || self->context_.stopped()) return unavailable();
        return self->context_.call_logic([&](auto& logic, time_point now, gossip::outbox& out) {
            return peerkit::node::announce_registry(logic, registry, now, out);
        });
    };
    auto incarnation = [weak]() -> std::uint64_t {
        auto const self = weak.lock();
        return self ? self->context_.logic().incarnation() : 0;
    };
    driver_->run_for(peerkit::node::announcing_node{std::move(read), std::move(name_registry), std::move(incarnation)});
}

PEERKIT_DECL void discovery_runner::open_local_link(ip_address const& listening) {
    listening_ = listening;
    local_link_ = make_local_link_ ? make_local_link_(context_.executor(), link_stop_) : nullptr;
    if (!local_link_) return driver_->browse_with({});
    local_link_->restrict_to(listening);
    driver_->browse_with([link = local_link_](std::shared_ptr<stop_state> stop, discovery::browse_services wanted) {
        return link->browse(std::move(stop), std::move(wanted));
    });
}

PEERKIT_DECL void discovery_runner::replace(discovery::any_strategy strategy, std::optional<local_link_maker> link) {
    bool const is_handing_over = std::exchange(next_strategy_, std::move(strategy)).has_value();
    if (link) next_link_ = std::move(link);
    if (!context_.started())
        adopt_replacement();
    else if (!is_handing_over)
        context_.spawn(hand_over(context_.share(*this)));
}

PEERKIT_DECL asio::awaitable<void> discovery_runner::hand_over(pointer self) {
    node_context& context = self->context_;
    auto const is_ending = [&] { return context.stopped() || self->deregistered_; };
    co_await asio::post(context.executor(), asio::use_awaitable); // the caller may be a handler of the current run
    if (is_ending()) co_return;
    ++self->hand_overs_;
    self->searching_ = true;
    bool const has_deregistered =
        co_await self->driver_->say_farewell(self->strategy_, self->logger_.as_handler(), deregister_timeout);
    if (!has_deregistered && !is_ending())
        self->logger_.warn({discovery::discovery_error::unavailable,
                            "cannot deregister from the previous registry, so the registration will expire"});
    if (is_ending()) co_return;
    self->last_result_.clear();
    self->has_stale_candidates_ = true;
    self->searching_ = false;
    self->adopt_replacement();
    if (!is_ending()) self->search();
}

PEERKIT_DECL void discovery_runner::adopt_replacement() {
    if (auto strategy = std::exchange(next_strategy_, std::nullopt)) strategy_ = std::move(*strategy);
    auto link = std::exchange(next_link_, std::nullopt);
    if (!link) return;
    make_local_link_ = std::move(*link);
    if (!context_.started()) return;
    std::exchange(link_stop_, std::make_shared<stop_state>())->stop();
    open_local_link(listening_);
    on_announcement_changed();
}

PEERKIT_DECL void discovery_runner::on_announcement_changed() {
    driver_->announcement_changed();
    if (!local_link_) return;
    if (auto const sent = local_link_->publish(context_.logic().id(), context_.logic().engine().self()); !sent)
        logger_.emit({discovery::notice::severity::warning, sent.error(), "cannot advertise this node over mDNS"});
}

PEERKIT_DECL std::shared_ptr<gate> discovery_runner::deregister() {
    if (deregistered_) return deregistered_;
    deregistered_ = std::make_shared<gate>(context_.executor());
    context_.spawn(run_deregistration(context_.share(*this)));
    return deregistered_;
}

PEERKIT_DECL asio::awaitable<void> discovery_runner::run(pointer self, std::uint64_t hand_overs) {
    if (hand_overs != self->hand_overs_) co_return;
    node_context& context = self->context_;
    ++context.counters()->discovery_runs;
    self->driver_->unwatch();
    partial_answer_handler const on_partial = [self](auto const& found) { self->on_partial_result(found); };
    discovery::notice_handler const on_notice = [self](discovery::notice const& notice) {
        if (self->log_.add(notice)) self->logger_.emit(notice);
    };
    self->strategy_.set_candidate_check(
        [&context](discovery::candidate const& found) { return context.logic().status_of(found); });
    self->log_.begin_run(context.now());
    discovery_end outcome = co_await self->driver_->run(self->strategy_, on_notice, on_partial);
    if (hand_overs != self->hand_overs_) co_return;
    self->searching_ = false;
    if (context.stopped() || self->deregistered_) co_return;
    self->log_.end_run(self->strategy_, outcome.answer, context.now());
    // After a failed run the core keeps its candidates.
    if (std::exchange(self->has_stale_candidates_, false) && !outcome.answer)
        context.logic().on_candidates({}, context.now(), context.outbox());
    self->driver_->watch(std::move(outcome.watches), [self] {
        self->context_.call_logic(
            [](auto& logic, time_point now, gossip::outbox& out) { logic.on_discovery_hint(now, out); });
    });
    if (outcome.answer) {
        std::uint64_t const before = context.logic().candidates_dropped();
        context.logic().on_candidates(*outcome.answer, context.now(), context.outbox());
        self->warn_of_dropped(context.logic().candidates_dropped() - before, outcome.answer->size());
        self->last_result_ = std::move(*outcome.answer);
    } else {
        context.logic().on_discovery_failed(outcome.answer.error(), context.now(), context.outbox());
    }
    if (self->search_again_) context.logic().on_discovery_hint(context.now(), context.outbox());
    context.carry_out();
}

PEERKIT_DECL peerkit::node::discovery_report discovery_runner::explain() {
    peerkit::node::discovery_report report = context_.logic().explain_discovery(context_.now());
    for (peerkit::node::candidate_report& candidate : report.candidates) {
        if (candidate.why) candidate.why = classify_cause({*candidate.why}).why;
    }
    log_.complete(report, strategy_);
    return report;
}

PEERKIT_DECL void discovery_runner::log_if_alone() {
    if (deregistered_ || !log_.is_explanation_due(context_.logic().alive_count() < 2, context_.now())) return;
    for (discovery::notice const& notice : log_.new_findings(explain())) logger_.emit(notice);
}

PEERKIT_DECL void discovery_runner::on_partial_result(std::vector<discovery::candidate> const& found) {
    if (context_.stopped() || deregistered_) return;
    // The core takes each result as the full list, so keep the candidates of the last complete run.
    auto const extended = discovery::detail::extend_answer(last_result_, found);
    if (extended.empty()) return;
    context_.logic().on_candidates(extended, context_.now(), context_.outbox());
    context_.carry_out();
}

PEERKIT_DECL void discovery_runner::warn_of_dropped(std::uint64_t dropped, std::size_t found) {
    bool const was_overflowing = std::exchange(is_overflowing_, dropped != 0);
    if (dropped == 0 || was_overflowing) return;
    logger_.warn({{discovery::discovery_error::left_out, dropped, "candidates"},
                  "discovery found " + std::to_string(found) + " machines and dropped " + std::to_string(dropped) +
                      "; the limit is " + std::to_string(context_.logic().candidates().bounds().candidates) +
                      " (max_candidates), so narrow the search or raise it"});
}

PEERKIT_DECL asio::awaitable<void> discovery_runner::resolve(pointer self, ip_address address) {
    node_context& context = self->context_;
    auto const found =
        co_await self->driver_->resolver().resolve(context.stopping(), discovery::resolve_address{address});
    if (context.stopped()) co_return;
    auto const name = found ? result<std::string_view>{found->host} : fail(found.error());
    context.logic().on_host_name(address, name, context.now(), context.outbox());
    context.carry_out();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
