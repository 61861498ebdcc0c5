// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/counter_totals.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_COUNTER_TOTALS_IPP
#define PEERKIT_DATA_MAPS_PARTITION_COUNTER_TOTALS_IPP

#include <peerkit/data/maps/partition/counter_totals.hpp>
#include <peerkit/data/maps/partition/when_all.hpp>
#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void counter_totals::add(std::string_view name, std::int64_t amount, duration ttl, duration timeout,
                                      value_handler done, map_machine::interest is_wanted) {
    if (pending_.size() >= max_pending) return done(fail(gossip::gossip_error::too_many_requests));
    auto found = totals_.find(name);
    if (found == totals_.end()) {
        if (used_bytes_ + cost_of(name) > max_bytes_) evict();
        if (used_bytes_ + cost_of(name) > max_bytes_)
            return done(fail_over_limit(data_error::map_full, used_bytes_ + cost_of(name), max_bytes_));
        used_bytes_ += cost_of(name);
        found = totals_.emplace(name, running_total{}).first;
    }
    time_point const deadline = saturating_add(group_.node().now(), timeout);
    found->second.queued.push_back(
        {static_cast<std::uint64_t>(amount), ttl, deadline, std::move(done), std::move(is_wanted), pending_.add()});
    if (!writing_.contains(name)) write(*found);
}

PEERKIT_DECL void counter_totals::erase(std::string name, duration timeout, map_machine::completion done) {
    auto on_listed = [this, name, timeout, done = std::move(done)](result<std::optional<std::string>> const& body) {
        auto const page =
            group::parse<msg::list_totals_response>(body.map([](auto const& text) { return as_bytes(*text); }));
        if (!page) return done(fail(page.error()));
        if (page->totals.empty()) return done({});
        bool const is_last = page->totals.size() < msg::list_totals_request::max_limit;
        auto const on_erased = when_all(page->totals.size(), [this, name, timeout, done, is_last](result<void> erased) {
            if (!erased || is_last) return done(erased);
            erase(name, timeout, done);
        });
        std::string const no_sum = encode_u64(0); // a counter's request needs a value even to erase it
        for (auto const& total : page->totals) {
            std::string const key = counter_key(name, total.slot);
            client_.write(request_kind::write_key, {.key = {key, true}, .value = no_sum, .is_erase = true}, timeout,
                          on_erased, {});
        }
    };
    client_.list_totals({name}, timeout, std::move(on_listed), {});
}

PEERKIT_DECL void counter_totals::reload_everywhere(msg::reload_totals_request const& counters,
                                                    map_machine::completion done) {
    if (counters.names.empty()) return done({});
    auto const on_reloaded = when_all(group_.members().size(), std::move(done));
    for (auto const& member : group_.members()) {
        auto on_response = [this, on_reloaded, id = member.first,
                            token = member.second.token](result<byte_view> const& body) {
            using gossip::gossip_error;
            bool const is_unreachable =
                !body && (body.error() == gossip_error::request_timed_out || body.error() == gossip_error::no_path ||
                          body.error() == gossip_error::not_reachable);
            // A participant that has stopped or restarted has no cache left.
            group::participant const* const current = group_.find(id);
            bool const has_cache = current != nullptr && current->token == token && current->may_be_alive();
            on_reloaded(is_unreachable && has_cache ? body : byte_view{});
        };
        group_.send(member.first, member.second.token, counters, reload_timeout, std::move(on_response));
    }
}

PEERKIT_DECL void counter_totals::handle(group::request const& request, msg::reload_totals_request const& counters) {
    ++session_; // as in `evict`
    for (std::string const& name : counters.names) {
        if (!writing_.contains(name) && totals_.erase(name) != 0) used_bytes_ -= cost_of(name);
    }
    group_.respond(request.id, msg::empty_response{});
}

PEERKIT_DECL void counter_totals::on_revert() {
    session_ = group::new_token(group_.node());
    for (std::string_view const name : writing_) totals_.find(name)->second.may_be_stale = true;
    std::erase_if(totals_, [this](auto const& counter) {
        if (writing_.contains(counter.first)) return false;
        used_bytes_ -= cost_of(counter.first);
        return true;
    });
}

PEERKIT_DECL void counter_totals::on_tick() {
    time_point const now = group_.node().now();
    if (now < next_sweep_) return;
    next_sweep_ = now + sweep_interval;
    sweep([now](running_total const& total) { return total.expires <= now; });
    // Collect first, because a completion handler may call `add` and change these containers.
    std::vector<increment> abandoned;
    for (std::string_view const name : writing_) {
        running_total& total = totals_.find(name)->second;
        take_abandoned(total.in_flight, now - timeout_grace, abandoned);
        take_abandoned(total.queued, now, abandoned);
    }
    complete(abandoned, fail(gossip::gossip_error::request_timed_out));
}

PEERKIT_DECL void counter_totals::stop() {
    writing_.clear();
    totals_.clear();
}

PEERKIT_DECL std::string_view counter_totals::check_invariants() const {
    std::size_t cost = 0, increments = 0;
    for (auto const& [name, total] : totals_) {
        std::size_t const count = total.in_flight.size() + total.queued.size();
        if (count != 0 && !writing_.contains(name)) return "a counter has pending increments but no write in flight";
        cost += cost_of(name);
        increments += count;
    }
    if (cost != used_bytes_ || cost > max_bytes_) return "the memory accounting of counter totals is wrong";
    if (increments != pending_.size()) return "the counter backlog differs from the pending increments";
    return {};
}

PEERKIT_DECL void counter_totals::write(total_map::value_type& counter) {
    auto& [name, total] = counter;
    writing_.insert(name);
    if (!total.slot && total.queued.back().ttl == duration::zero()) return find_slot(counter);
    if (!total.slot) total.slot = make_slot(group_.node().id(), session_);
    if (total.may_be_stale) return reload(counter);
    total.in_flight = std::exchange(total.queued, {});
    time_point const now = group_.node().now();
    // The sweep may not have reached an expired total yet, and this write must not revive it.
    if (total.expires <= now) {
        total.sum = 0;
        total.base.reset();
    }

    // The write runs until the latest deadline; `on_tick` enforces the earlier ones.
    std::uint64_t sum = total.sum;
    time_point deadline = now;
    for (increment const& call : total.in_flight) {
        sum += call.amount;
        deadline = std::max(deadline, call.deadline);
    }
    std::string const key = counter_key(name, *total.slot);
    std::string const value = encode_u64(total.attempted = sum);
    duration const ttl = total.in_flight.back().ttl;
    client_.write(
        request_kind::write_key, {.key = {key, true}, .value = value, .ttl = ttl, .base = total.base}, deadline - now,
        [this, &counter, ttl](auto const& outcome) { on_written(counter, ttl, outcome); },
        [&counter] { return !counter.second.may_be_stale; });
}

PEERKIT_DECL void counter_totals::find_slot(total_map::value_type& counter) {
    auto on_listed = [this, &counter](result<std::optional<std::string>> const& body) {
        auto& [name, total] = counter;
        node_id const& self = group_.node().id();
        total.slot = make_slot(self, session_);
        total.may_be_stale = false;
        // Keep the total even if its first write fails, or the next lookup would find the failed increment.
        total.expires = never;
        auto const page = body ? msg::list_totals_response::parse(as_bytes(**body)) : std::nullopt;
        for (auto const& stored : page.value_or(msg::list_totals_response{}).totals) {
            if (!is_slot_of(self, stored.slot) || stored.expires || may_be_split()) continue;
            total.slot = stored.slot;
            total.sum = stored.sum;
            total.base = stored.version;
        }
        writing_.erase(name);
        if (!total.queued.empty()) write(counter);
    };
    constexpr std::uint16_t slots_examined = 8;
    duration const time_left = counter.second.queued.back().deadline - group_.node().now();
    client_.list_totals({counter.first, make_slot(group_.node().id(), 0), slots_examined},
                        std::min(time_left / 4, max_lookup_time), std::move(on_listed), {});
}

PEERKIT_DECL void counter_totals::reload(total_map::value_type& counter) {
    auto on_listed = [this, &counter](result<std::optional<std::string>> const& body) {
        auto& [name, total] = counter;
        writing_.erase(name);
        auto const page =
            group::parse<msg::list_totals_response>(body.map([](auto const& text) { return as_bytes(*text); }));
        if (!page) return complete(std::exchange(total.queued, {}), fail(page.error()));
        for (auto const& stored : page->totals) {
            bool const is_later = !total.base || stored.version.timestamp > total.base->timestamp;
            if (stored.slot != total.slot || !is_later || stored.sum == total.attempted || total.has_failed_write)
                continue;
            total.sum = stored.sum;
            total.base = stored.version;
        }
        total.may_be_stale = false;
        if (!total.queued.empty()) write(counter);
    };
    time_point const now = group_.node().now();
    client_.list_totals({counter.first, counter.second.slot.value_or(0), 1},
                        std::max(counter.second.queued.back().deadline, now) - now, std::move(on_listed), {});
}

PEERKIT_DECL bool counter_totals::may_be_split() const {
    auto const has_failed = [](auto const& member) {
        return !member.second.is_alive() && member.second.state != membership::member_state::left;
    };
    auto const reports_loss = [](auto const& holder) { return holder.second.entry.lost_partitions != 0; };
    return roster_.absent_count() != 0 || roster_.loss().partitions != 0 ||
           std::ranges::any_of(roster_.holders(), reports_loss) || std::ranges::any_of(group_.members(), has_failed) ||
           (group_.node().cluster_size() <= 1 && group_.node().missing_peers() != 0);
}

PEERKIT_DECL void counter_totals::evict() {
    ++session_; // a lookup can fail, and the new slot must then differ from the evicted one
    sweep([](running_total const& total) { return total.expires == never; });
}

PEERKIT_DECL void counter_totals::on_written(total_map::value_type& counter, duration ttl,
                                             result<std::optional<std::string>> const& outcome) {
    auto& [name, total] = counter;
    std::vector<increment> finished = std::exchange(total.in_flight, {});
    writing_.erase(name);
    auto const response = outcome ? msg::total_response::parse(as_bytes(**outcome)) : msg::total_response{};
    if (response.is_base_erased) {
        total.sum = 0;
        total.base.reset();
    }
    if (response.is_base_erased || (!outcome && total.may_be_stale)) {
        total.queued.insert(total.queued.begin(), std::move_iterator{finished.begin()},
                            std::move_iterator{finished.end()});
        finished.clear();
    } else if (!outcome) {
        total.has_failed_write = true;
    } else {
        total.has_failed_write = false;
        total.base = response.stored;
        // The application saw a cancelled increment fail, so the next write takes it back out.
        for (increment const& call : finished) total.sum += call.is_cancelled() ? 0 : call.amount;
        total.expires = ttl == duration::zero() ? never : saturating_add(group_.node().now(), ttl);
    }
    if (!total.queued.empty()) write(counter);
    complete(finished, outcome.map([](auto const&) { return std::optional<std::string>{}; }));
}

PEERKIT_DECL void counter_totals::take_abandoned(std::vector<increment>& calls, time_point now,
                                                 std::vector<increment>& abandoned) {
    for (increment& call : std::exchange(calls, {})) {
        auto& destination = call.deadline <= now || call.is_cancelled() ? abandoned : calls;
        destination.push_back(std::move(call));
    }
}

PEERKIT_DECL void counter_totals::complete(std::vector<increment> const& calls,
                                           result<std::optional<std::string>> const& outcome) {
    for (increment const& call : calls) {
        pending_.remove(call.pending_id);
        call.done(outcome);
    }
}

PEERKIT_DECL void counter_totals::sweep(std::function<bool(running_total const&)> const& is_disposable) {
    auto it = totals_.lower_bound(sweep_cursor_);
    for (std::size_t visited = 0; visited < max_totals_per_sweep && it != totals_.end(); ++visited) {
        // A write in flight holds a reference to its total.
        bool const can_free = is_disposable(it->second) && !writing_.contains(it->first);
        if (can_free) used_bytes_ -= cost_of(it->first);
        it = can_free ? totals_.erase(it) : std::next(it);
    }
    sweep_cursor_ = it != totals_.end() ? it->first : std::string{};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
