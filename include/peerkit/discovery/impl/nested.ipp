// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/nested.hpp.
#ifndef PEERKIT_DISCOVERY_IMPL_NESTED_IPP
#define PEERKIT_DISCOVERY_IMPL_NESTED_IPP

#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/nested.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL void attempt::begins(time_point now) noexcept {
    state = outcome_kind::running;
    begun = now;
}

PEERKIT_DECL void attempt::ends(result<std::vector<candidate>> const& answer, time_point now) noexcept {
    took = now - begun;
    if (!answer) {
        state = outcome_kind::failed;
        why = answer.error();
        return;
    }
    state = answer->empty() ? outcome_kind::empty : outcome_kind::found;
    candidates = answer->size();
}

PEERKIT_DECL void list_view::ended(std::size_t i, result<std::vector<candidate>>& answer, time_point now,
                                   step& out) const {
    attempts[i].ends(answer, now);
    std::string_view const whose = strategies[i].name();
    if (!answer) {
        out.notices().push_back({notice::severity::warning, answer.error(), std::string{whose} + " found no nodes"});
        return;
    }
    for (candidate& c : *answer) {
        if (c.strategy.empty()) c.strategy = c.strategy.cut(whose);
    }
}

PEERKIT_DECL void any_nested_runs::clear() noexcept {
    slots_.clear();
    free_.clear();
    leaving_ = false;
}

PEERKIT_DECL std::optional<any_nested_runs::arrival> any_nested_runs::arrived(ticket outer) noexcept {
    if (outer >= slots_.size() || slots_[outer].run == no_run) return std::nullopt;
    arrival const found{slots_[outer].run, slots_[outer].inner};
    release(outer);
    return found;
}

PEERKIT_DECL step any_nested_runs::unexpected() const noexcept {
    return free_.size() == slots_.size() ? step::failed(discovery_error::unexpected_answer) : step::wait();
}

PEERKIT_DECL void any_nested_runs::ask(std::size_t run, ticket inner, effect what, step& out) {
    ticket outer = static_cast<ticket>(slots_.size());
    if (free_.empty()) {
        slots_.push_back({inner, run});
        free_.reserve(slots_.capacity()); // so that giving tickets back never allocates
    } else {
        outer = free_.back();
        free_.pop_back();
        slots_[outer] = {inner, run};
    }
    out.ask_also(outer, std::move(what));
}

PEERKIT_DECL void any_nested_runs::cancel(std::size_t run, step& out) {
    for (ticket outer = 0; outer < slots_.size(); ++outer) {
        if (slots_[outer].run != run) continue;
        release(outer);
        out.cancel(outer);
    }
}

PEERKIT_DECL std::size_t any_nested_runs::under_way(std::size_t run) const noexcept {
    std::size_t count = 0;
    for (slot const& one : slots_) count += one.run == run ? 1U : 0U;
    return count;
}

PEERKIT_DECL step any_nested_runs::end(step last, step out, std::vector<effect> watches) {
    clear();
    std::vector<notice> told = std::move(out.notices());
    for (notice& n : last.notices()) told.push_back(std::move(n));
    last.notices() = std::move(told);
    last.watches() = std::move(watches);
    return last;
}

PEERKIT_DECL step any_nested_runs::farewell_of(std::span<strategy_ref> strategies, time_point now) {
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

PEERKIT_DECL step any_nested_runs::resume_farewell_of(std::span<strategy_ref> strategies, ticket outer, outcome got,
                                                      time_point now) {
    auto const whose = arrived(outer);
    if (!whose || whose->run >= strategies.size()) return unexpected();
    step out = step::wait();
    auto ended = resume(*whose, strategies[whose->run], std::move(got), now, out);
    note_farewell(strategies, whose->run, std::move(ended), out);
    return parted(std::move(out));
}

PEERKIT_DECL std::optional<nested_end> any_nested_runs::pass_on(std::size_t run, step said, step& out) {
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
    for (request& r : said.requests()) ask(run, r.id, std::move(r.what), out);
    if (under_way(run) == 0) return nested_end{fail(discovery_error::stalled)};
    return std::nullopt;
}

PEERKIT_DECL void any_nested_runs::release(ticket outer) noexcept {
    slots_[outer].run = no_run;
    free_.push_back(outer);
}

PEERKIT_DECL void any_nested_runs::note_farewell(std::span<strategy_ref> strategies, std::size_t run,
                                                 std::optional<nested_end> ended, step& out) {
    if (!ended) return;
    --remaining_;
    if (ended->answer) return;
    if (!failed_) failed_ = ended->answer.error();
    if (strategies.size() > 1) {
        out.notices().push_back({notice::severity::warning, ended->answer.error(),
                                 std::string{strategies[run].name()} + " could not take back its registration"});
    }
}

PEERKIT_DECL step any_nested_runs::parted(step out) {
    if (remaining_ != 0) return out;
    return end(failed_ ? step::failed(*failed_) : step::found({}), std::move(out));
}

namespace detail {

PEERKIT_DECL strategy_vector::strategy_vector(std::vector<any_strategy> strategies)
    : strategies_{std::move(strategies)}, attempts_(strategies_.size()) {}

PEERKIT_DECL std::vector<strategy_ref> strategy_vector::refs() {
    std::vector<strategy_ref> all;
    for (any_strategy& one : strategies_) all.emplace_back(&one);
    return all;
}

PEERKIT_DECL list_run::list_run(list_order order) noexcept : order_{order} {}

PEERKIT_DECL std::string_view list_run::name() const noexcept {
    return order_ == list_order::first_of ? "first_of" : "all_of";
}

PEERKIT_DECL step list_run::begin(list_view all, time_point now) {
    runs_.clear();
    std::fill(all.attempts.begin(), all.attempts.end(), attempt{});
    ends_.clear();
    ends_.resize(all.strategies.size());
    next_ = running_ = 0;
    return go_on(all, now, step::wait());
}

PEERKIT_DECL step list_run::resume(list_view all, ticket which, outcome got, time_point now) {
    if (runs_.leaving()) return runs_.resume_farewell_of(all.strategies, which, std::move(got), now);
    auto const whose = runs_.arrived(which);
    if (!whose) return runs_.unexpected();
    step out = step::wait();
    auto ended = runs_.resume(*whose, all.strategies[whose->run], std::move(got), now, out);
    note(all, whose->run, std::move(ended), now, out);
    return go_on(all, now, std::move(out));
}

PEERKIT_DECL step list_run::farewell(list_view all, time_point now) { return runs_.farewell_of(all.strategies, now); }

PEERKIT_DECL step list_run::go_on(list_view all, time_point now, step out) {
    while (next_ < all.strategies.size() && (running_ == 0 || order_ == list_order::all_of)) {
        std::size_t const i = next_++;
        ++running_;
        all.attempts[i].begins(now);
        note(all, i, runs_.begin(i, all.strategies[i], now, out), now, out);
    }
    return running_ == 0 ? finish(std::move(out)) : std::move(out);
}

PEERKIT_DECL void list_run::note(list_view all, std::size_t i, std::optional<nested_end> ended, time_point now,
                                 step& out) {
    if (!ended) return;
    --running_;
    all.ended(i, ended->answer, now, out);
    bool const enough = order_ == list_order::first_of && ended->answer && !ended->answer->empty();
    if (enough) next_ = all.strategies.size();
    ends_[i] = std::move(ended);
}

PEERKIT_DECL step list_run::finish(step out) {
    bool answered = false;
    std::vector<candidate> found;
    std::vector<effect> watches;
    for (std::optional<nested_end>& end : ends_) {
        if (!end) continue;
        for (effect& change : end->watches) watches.push_back(std::move(change));
        if (!end->answer) continue;
        answered = true;
        for (candidate& one : *end->answer) found.push_back(std::move(one));
    }
    if (order_ == list_order::all_of) static_cast<void>(merge_duplicates(found));
    step last =
        answered ? step::found(std::move(found)) : step::failed(error{discovery_error::all_failed, ends_.size()});
    return runs_.end(std::move(last), std::move(out), std::move(watches));
}

} // namespace detail
} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
