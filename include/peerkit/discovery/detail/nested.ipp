// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/nested.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_NESTED_IPP
#define PEERKIT_DISCOVERY_DETAIL_NESTED_IPP

#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/answers.hpp>
#include <peerkit/discovery/detail/nested.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL void nested_runs::clear() noexcept {
    slots_.clear();
    free_.clear();
    pending_.clear();
    leaving_ = false;
}

PEERKIT_DECL std::optional<nested_runs::arrival> nested_runs::arrived(ticket outer) noexcept {
    if (outer >= slots_.size() || slots_[outer].run == no_run) return std::nullopt;
    arrival const found{slots_[outer].run, slots_[outer].inner};
    release(outer);
    return found;
}

PEERKIT_DECL step nested_runs::unexpected() const noexcept {
    return free_.size() == slots_.size() ? step::failed(discovery_error::unexpected_answer) : step::wait();
}

PEERKIT_DECL void nested_runs::ask(std::size_t run, ticket inner, effect what, step& out) {
    ticket outer = static_cast<ticket>(slots_.size());
    if (free_.empty()) {
        slots_.push_back({inner, run});
        free_.reserve(slots_.capacity()); // so that giving tickets back never allocates
    } else {
        outer = free_.back();
        free_.pop_back();
        slots_[outer] = {inner, run};
    }
    ++pending_[run];
    out.ask_also(outer, std::move(what));
}

PEERKIT_DECL void nested_runs::cancel(std::size_t run, step& out) {
    if (under_way(run) == 0) return;
    for (ticket outer = 0; outer < slots_.size(); ++outer) {
        if (slots_[outer].run != run) continue;
        release(outer);
        out.cancel(outer);
    }
}

PEERKIT_DECL std::size_t nested_runs::under_way(std::size_t run) const noexcept {
    auto const count = pending_.find(run);
    return count == pending_.end() ? 0 : count->second;
}

PEERKIT_DECL step nested_runs::end(step last, step out, std::vector<effect> watches) {
    clear();
    std::vector<notice> told = std::move(out.notices());
    for (notice& n : last.notices()) told.push_back(std::move(n));
    last.notices() = std::move(told);
    last.watches() = std::move(watches);
    return last;
}

PEERKIT_DECL step nested_runs::farewell_of(std::span<strategy_ref> strategies, time_point now) {
    clear();
    leaving_ = true;
    remaining_ = strategies.size();
    failed_.reset();
    step out = step::wait();
    for (std::size_t run = 0; run < strategies.size(); ++run) {
        note_farewell(strategies, run, pass_on(run, strategies[run].farewell(now), out), out);
    }
    return parted(std::move(out));
}

PEERKIT_DECL step nested_runs::resume_farewell_of(std::span<strategy_ref> strategies, ticket outer, outcome got,
                                                  time_point now) {
    auto const whose = arrived(outer);
    if (!whose || whose->run >= strategies.size()) return unexpected();
    step out = step::wait();
    auto ended = resume(*whose, strategies[whose->run], std::move(got), now, out);
    note_farewell(strategies, whose->run, std::move(ended), out);
    return parted(std::move(out));
}

PEERKIT_DECL std::optional<nested_end> nested_runs::pass_on(std::size_t run, step said, step& out) {
    for (notice& n : said.notices()) out.notices().push_back(std::move(n));
    if (said.ended()) {
        cancel(run, out);
        return nested_end{std::move(said.answer()), std::move(said.watches())};
    }
    for (ticket const inner : said.cancelled()) {
        for (ticket outer = 0; outer < slots_.size(); ++outer) {
            if (slots_[outer].run != run || slots_[outer].inner != inner) continue;
            release(outer);
            out.cancel(outer);
            break;
        }
    }
    out.requests().reserve(out.requests().size() + said.requests().size());
    for (request& r : said.requests()) ask(run, r.id, std::move(r.what), out);
    if (under_way(run) == 0) return nested_end{fail(discovery_error::stalled)};
    return std::nullopt;
}

PEERKIT_DECL void nested_runs::release(ticket outer) noexcept {
    --pending_.find(slots_[outer].run)->second;
    slots_[outer].run = no_run;
    free_.push_back(outer);
}

PEERKIT_DECL void nested_runs::note_farewell(std::span<strategy_ref> strategies, std::size_t run,
                                             std::optional<nested_end> ended, step& out) {
    if (!ended) return;
    --remaining_;
    if (ended->answer) return;
    if (!failed_) failed_ = ended->answer.error();
    if (strategies.size() > 1) {
        out.notices().push_back({notice::severity::warning, ended->answer.error(),
                                 std::string{strategies[run].name()} + " could not deregister this node"});
    }
}

PEERKIT_DECL step nested_runs::parted(step out) {
    if (remaining_ != 0) return out;
    return end(failed_ ? step::failed(*failed_) : step::found({}), std::move(out));
}

namespace detail {

PEERKIT_DECL strategy_vector::strategy_vector(std::vector<any_strategy> strategies)
    : strategies_{std::move(strategies)}, attempts_(strategies_.size()) {}

PEERKIT_DECL std::optional<error> strategy_vector::configuration_error() const {
    for (any_strategy const& strategy : strategies_) {
        if (auto const invalid = strategy.configuration_error()) return invalid;
    }
    return std::nullopt;
}

PEERKIT_DECL std::vector<strategy_ref> strategy_vector::refs() {
    std::vector<strategy_ref> all;
    for (any_strategy& one : strategies_) all.emplace_back(&one);
    return all;
}

PEERKIT_DECL void append_sources(strategy_ref strategy, attempt const& own, std::vector<attempt>& out) {
    using enum attempt::outcome_kind;
    std::size_t const first = out.size();
    strategy.append_attempts(out);
    if (out.size() == first) {
        out.emplace_back(own).strategy = strategy.name();
        return;
    }
    for (attempt& source : std::span{out}.subspan(first)) {
        if (own.state == not_tried) {
            source.state = not_tried; // what it holds is from an earlier run
        } else if (own.state != running && source.state == running) {
            source.state = failed; // a wrapper has cut the list short
            source.why = own.why.value_or(error{discovery_error::timed_out});
        }
    }
}

PEERKIT_DECL list_run::list_run(list_order order) noexcept : order_{order} {}

PEERKIT_DECL std::string_view list_run::name() const noexcept {
    return order_ == list_order::first_of ? "first_of" : "all_of";
}

PEERKIT_DECL step list_run::begin(list_view all, time_point now) {
    constexpr duration max_head_start = std::chrono::seconds{5};
    runs_.clear();
    parts_.clear();
    parts_.resize(all.strategies.size());
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        // A source that is slow but works should not trigger its fallback in every run.
        attempt const previous = std::exchange(all.attempts[i], {});
        if (previous.state == attempt::outcome_kind::found)
            parts_[i].head_start = std::min(hedge_delay + 2 * previous.took, max_head_start);
    }
    timer_at_ = never;
    overdue_at_ = saturating_add(now, hedge_delay);
    grace_until_ = std::min(grace_until_, saturating_add(now, join_grace));
    changed_ = false;
    return go_on(all, now, step::wait());
}

PEERKIT_DECL step list_run::resume(list_view all, ticket which, outcome got, time_point now) {
    if (runs_.leaving()) return runs_.resume_farewell_of(all.strategies, which, std::move(got), now);
    auto const whose = runs_.arrived(which);
    if (!whose) return runs_.unexpected();
    step out = step::wait();
    if (whose->run < parts_.size()) {
        auto ended = runs_.resume(*whose, all.strategies[whose->run], std::move(got), now, out);
        note(all, whose->run, std::move(ended), now, out);
    } else if (std::holds_alternative<error>(got)) {
        return out; // a failed watch is not a change, and retrying an unsupported timer would spin
    } else if (whose->run == timer_run()) {
        timer_at_ = never;
        refresh_finished(all, now, out);
    } else {
        start(all, whose->run - watch_run(0), now, out);
    }
    return go_on(all, now, std::move(out));
}

PEERKIT_DECL step list_run::farewell(list_view all, time_point now) {
    changed_ = false;
    return runs_.farewell_of(all.strategies, now);
}

PEERKIT_DECL std::vector<candidate> list_run::take_partial_answer() {
    return overdue_ && std::exchange(changed_, false) ? candidates() : std::vector<candidate>{};
}

PEERKIT_DECL step list_run::go_on(list_view all, time_point now, step out) {
    bool complete = true;
    time_point wake_at = never;
    for (relevant_ = 0; relevant_ < parts_.size();) {
        std::size_t const i = relevant_++;
        part const& current = parts_[i];
        if (current.started_at == never) start(all, i, now, out);
        complete = complete && current.finished;
        wake_at = std::min({wake_at, current.watch_at, current.rerun_at});
        if (order_ == list_order::all_of) continue;
        candidate_status const status = status_of(current);
        if (status == candidate_status::member || relevant_ == parts_.size()) break;
        if (status == candidate_status::unconfirmed && now < grace_until_) {
            wake_at = std::min(wake_at, grace_until_);
            break;
        }
        if (auto const hedge_at = saturating_add(current.started_at, current.head_start);
            !current.finished && now < hedge_at) {
            wake_at = std::min(wake_at, hedge_at);
            break;
        }
    }
    if (complete) return finish(all, std::move(out));

    overdue_ = now >= overdue_at_;
    if (changed_ && !overdue_) wake_at = std::min(wake_at, overdue_at_);
    if (wake_at < timer_at_) {
        timer_at_ = wake_at;
        runs_.cancel(timer_run(), out);
        runs_.ask(timer_run(), 0, wait_until{wake_at}, out);
    }
    return out;
}

PEERKIT_DECL candidate_status list_run::status_of(part const& source) const {
    auto best = candidate_status::dropped;
    for (candidate const& peer : source.found) {
        best = std::max(best, check_ ? check_(peer) : candidate_status::member);
        if (best == candidate_status::member) break;
    }
    return best;
}

PEERKIT_DECL void list_run::start(list_view all, std::size_t i, time_point now, step& out) {
    part& current = parts_[i];
    runs_.cancel(watch_run(i), out);
    current.started_at = now;
    current.watch_at = current.rerun_at = never;
    if (!current.finished) all.attempts[i].begins(now);
    note(all, i, runs_.begin(i, all.strategies[i], now, out), now, out);
}

PEERKIT_DECL void list_run::note(list_view all, std::size_t i, std::optional<nested_end> ended, time_point now,
                                 step& out) {
    constexpr duration min_rerun_gap = std::chrono::seconds{1}; // a watch may fire immediately every time
    part& current = parts_[i];
    std::string_view const source = all.strategies[i].name();
    std::vector<candidate> found;
    if (ended) {
        all.attempts[i] = {};
        all.attempts[i].begins(current.started_at);
        all.attempts[i].ends(ended->answer, now);
        if (ended->answer) {
            found = std::move(*ended->answer);
        } else {
            out.notices().push_back(
                {notice::severity::warning, ended->answer.error(), std::string{source} + " found no nodes"});
        }
        current.finished = true;
        current.watches = std::move(ended->watches);
        if (!current.watches.empty()) current.watch_at = saturating_add(now, min_rerun_gap);
        current.rerun_at = saturating_add(now, rerun_interval);
    } else {
        found = all.strategies[i].take_partial_answer();
        if (found.empty()) return;
    }
    attribute_to(source, found);
    current.succeeded = !ended || ended->answer.has_value();
    changed_ = changed_ || found != current.found;
    current.found = std::move(found);
}

PEERKIT_DECL void list_run::refresh_finished(list_view all, time_point now, step& out) {
    for (std::size_t i = 0; i < relevant_; ++i) {
        part& current = parts_[i];
        if (now >= current.rerun_at) {
            start(all, i, now, out);
        } else if (now >= current.watch_at) {
            current.watch_at = never;
            for (effect const& watch : current.watches) runs_.ask(watch_run(i), 0, watch, out);
        }
    }
}

PEERKIT_DECL std::vector<candidate> list_run::candidates() const {
    std::size_t count = 0;
    for (std::size_t i = 0; i < relevant_; ++i) count += parts_[i].found.size();
    std::vector<candidate> found;
    found.reserve(count);
    for (std::size_t i = 0; i < relevant_; ++i)
        found.insert(found.end(), parts_[i].found.begin(), parts_[i].found.end());
    if (order_ == list_order::all_of) static_cast<void>(merge_duplicates(found));
    return found;
}

PEERKIT_DECL step list_run::finish(list_view all, step out) {
    bool answered = false;
    std::vector<effect> watches;
    for (std::size_t i = 0; i < relevant_; ++i) {
        for (effect& change : parts_[i].watches) watches.push_back(std::move(change));
        answered = answered || parts_[i].succeeded;
    }
    for (attempt& fallback : all.attempts) {
        if (fallback.state == attempt::outcome_kind::running) fallback = {}; // not needed after all
    }
    step last = answered ? step::found(candidates()) : step::failed(error{discovery_error::all_failed, parts_.size()});
    parts_.clear();
    changed_ = false;
    return runs_.end(std::move(last), std::move(out), std::move(watches));
}

} // namespace detail
} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
