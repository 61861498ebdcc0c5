// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of checker.hpp.
#include "checker.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "exemptions.hpp"

namespace maps {
namespace {

/// Timers fire late, and clocks drift.
constexpr duration timer_slack = 1s;
constexpr char const* next_line = "\n    ";

maybe_value value_in(contents const& listing, std::string const& key) {
    auto const found = listing.find(key);
    return found == listing.end() ? maybe_value{} : found->second;
}

class checker {
public:
    explicit checker(history const& run) : run_{run}, exempt_{run} {
        for (call const& made : run.calls) {
            if (made.is_write() && exempt_.may_take_effect(made)) writes_[made.key].push_back(&made);
            if (made.kind == method::add && exempt_.may_take_effect(made)) additions_[made.key].push_back(&made);
            if (made.kind == method::list && made.audit != 0 && made.succeeded()) audits_.emplace(made.audit, &made);
        }
    }

    findings check_all() && {
        for (call const& made : run_.calls) {
            check_completion(made);
            if (!made.succeeded()) continue;
            if (made.kind == method::get) check_read(made, made.key, made.value);
            if (made.kind == method::list) check_listing(made);
            if (made.kind == method::count) check_count(made);
            if (made.copies && *made.copies < required_copies(made)) report(anomaly::early_ack, describe(run_, made));
        }
        for (watcher_event const& event : run_.events) check_event(event);
        for (fault const& accepted : run_.faults) {
            if (accepted.kind == fault_kind::loss && !exempt_.may_lack_replicas(accepted.time))
                report(anomaly::needless_loss, accepted.machine + " did not recover by itself");
        }
        if (!audits_.contains(1)) {
            report(anomaly::failed_call, "no node could list the map after the faults");
        } else {
            for (share_report const& share : run_.shares) check_share(share);
        }
        return std::move(findings_);
    }

private:
    struct observation {
        process_id reader;
        interval time;
        std::string const& key;
    };

    void report(std::string_view kind, std::string const& evidence, call const* contradicted = nullptr) {
        finding& entry = findings_[kind];
        if (entry.count++ != 0) return;
        entry.evidence = evidence;
        if (contradicted != nullptr) entry.evidence += next_line + ("despite " + describe(run_, *contradicted));
    }

    call const* write_of(std::string const& key, maybe_value const& value) {
        auto const& writes = writes_[key];
        auto const found = std::ranges::find(writes, value, &call::value);
        return value && found != writes.end() ? *found : nullptr;
    }

    bool must_see(call const& write, observation const& read) const {
        if (!write.succeeded() || write.time.end > read.time.start) return false;
        if (run_.settings.is_replicated() && write.caller == read.reader) return true;
        if (exempt_.may_be_destroyed(write, read.time.end)) return false;
        if (exempt_.is_everywhere(write, read.reader, read.time)) return true;
        return run_.settings.is_replicated() ? !exempt_.may_not_have_arrived(write, read.reader, read.time.start)
                                             : !exempt_.may_read_stale(read.reader, read.time);
    }

    bool supersedes(call const& later, call const& earlier) {
        if (exemptions::may_apply_after(earlier, later)) return false;
        if (!exempt_.may_have_later_timestamp(earlier, later)) return true;
        call const* const seen = write_of(later.key, later.replaced);
        return seen != nullptr && seen->time.start < later.time.start &&
               (seen == &earlier || supersedes(*seen, earlier));
    }

    bool may_come_back(call const& write, instant time) {
        return std::ranges::any_of(writes_[write.key], [&](call const* removal) {
            return removal != &write && exempt_.may_outlive_tombstone(write, *removal, time) &&
                   !supersedes(write, *removal);
        });
    }

    /// Returns a write that should have hidden `write` from the reader. Null stands for the key's initial absence.
    call const* hidden_by(call const* write, observation const& read) {
        auto const& writes = writes_[read.key];
        auto const found = std::find_if(writes.rbegin(), writes.rend(), [&](call const* later) {
            return (write == nullptr || later->time.start > write->time.end) && must_see(*later, read) &&
                   (write == nullptr || supersedes(*later, *write));
        });
        return found == writes.rend() || (write != nullptr && write->value && may_come_back(*write, read.time.end))
                   ? nullptr
                   : *found;
    }

    bool may_read_as_absent(call const& write, observation const& read) const {
        if (write.time.start > read.time.end) return false;
        if (!write.value) return true;
        if (write.lifetime.with_writer && exempt_.may_consider_dead(write.caller, read.reader, read.time)) return true;
        return write.has_ttl() && read.time.end + exempt_.ttl_tolerance({write.time.start, read.time.end}) >=
                                      write.time.start + write.lifetime.time_to_live;
    }

    bool must_have_expired(call const& write, observation const& read) const {
        if (write.lifetime.with_writer && !exempt_.may_consider_alive(write.caller, read.reader, read.time))
            return true;
        return write.has_ttl() && write.succeeded() &&
               read.time.start - exempt_.ttl_tolerance({write.time.start, read.time.end}) >
                   write.time.end + write.lifetime.time_to_live;
    }

    /// Returns the anomaly, which is empty for a valid read, and the write that the read contradicts.
    std::pair<std::string_view, call const*> judge(observation const& read, maybe_value const& value,
                                                   std::string_view if_absent, std::string_view if_old) {
        if (!value) {
            auto const& writes = writes_[read.key];
            bool const is_explained = std::any_of(writes.rbegin(), writes.rend(), [&](call const* write) {
                return may_read_as_absent(*write, read) && hidden_by(write, read) == nullptr;
            });
            call const* const missed = is_explained ? nullptr : hidden_by(nullptr, read);
            return {missed != nullptr ? if_absent : "", missed};
        }
        call const* const write = write_of(read.key, value);
        if (write == nullptr || write->time.start > read.time.end) return {anomaly::phantom_value, write};
        if (must_have_expired(*write, read)) return {anomaly::late_expiry, write};
        call const* const missed = hidden_by(write, read);
        return {missed != nullptr ? if_old : "", missed};
    }

    std::string describe_read(call const& read, std::string const& key, maybe_value const& value) {
        std::string text = describe(run_, read);
        if (read.kind == method::list) text += ", with " + key + " -> " + value.value_or("nothing");
        if (call const* const write = write_of(key, value)) text += next_line + ("from " + describe(run_, *write));
        return text;
    }

    void check_read(call const& read, std::string const& key, maybe_value const& value) {
        bool const is_final = read.audit != 0;
        auto const [kind, contradicted] =
            judge({read.caller, read.time, key}, value, is_final ? anomaly::lost_write : anomaly::missing_read,
                  is_final ? anomaly::reverted_write : anomaly::stale_read);
        if (!kind.empty()) report(kind, describe_read(read, key, value), contradicted);
        if (!audits_.contains(read.audit)) return;
        check_agreement(read, key, value, *audits_.at(read.audit));
        // A node crashes between the audits, which exposes the backups of its partitions.
        if (read.audit > 1 && audits_.contains(1) && run_.settings.partitioning.copies > 1)
            check_agreement(read, key, value, *audits_.at(1));
    }

    /// Returns true if two final reads differ by more than a value that may be expiring.
    bool differ(observation const& read, maybe_value const& first, maybe_value const& second) {
        if (first == second) return false;
        call const* const write = write_of(read.key, first ? first : second);
        return (first && second) || write == nullptr || !may_read_as_absent(*write, read) ||
               must_have_expired(*write, read);
    }

    void check_agreement(call const& read, std::string const& key, maybe_value const& value, call const& reference) {
        maybe_value const expected = value_in(reference.listing, key);
        if (differ({read.caller, {reference.time.start, std::max(read.time.end, reference.time.end)}, key}, value,
                   expected))
            report(anomaly::divergence,
                   describe_read(read, key, value) + next_line + describe_read(reference, key, expected));
    }

    void check_listing(call const& list) {
        for (auto const& [key, value] : list.listing) {
            if (!key.starts_with(list.key) || !writes_.contains(key))
                report(anomaly::phantom_value, describe_read(list, key, value));
        }
        for (auto const& [key, writes] : writes_) {
            if (key.starts_with(list.key)) check_read(list, key, value_in(list.listing, key));
        }
        if (list.audit != 0) check_watcher_caught_up(list);
    }

    void check_watcher_caught_up(call const& list) {
        std::map<std::string_view, maybe_value> reported;
        for (watcher_event const& event : run_.events) {
            if (event.watcher == list.caller && event.time <= list.time.end) reported[event.key] = event.value;
        }
        for (auto const& [key, writes] : writes_) {
            maybe_value const listed = value_in(list.listing, key);
            if (!differ({list.caller, list.time, key}, listed, reported[key])) continue;
            report(anomaly::watcher_behind, describe_read(list, key, listed) + next_line + "but its watcher has " +
                                                reported[key].value_or("nothing"));
        }
    }

    void check_event(watcher_event const& event) {
        observation read{event.watcher, {event.time - exempt_.watcher_delay(), event.time}, event.key};
        // However late it is, an event cannot predate a write that the watcher has already reported.
        call const* const previous = last_reported_[{event.watcher, event.key}];
        if (previous != nullptr && read.time.contains(previous->time.end) &&
            !exempt_.may_read_stale(event.watcher, read.time))
            read.time.start = previous->time.end;
        auto const [kind, contradicted] = judge(read, event.value, anomaly::false_deletion, anomaly::watcher_order);
        if (!kind.empty()) report(kind, describe(run_, event), contradicted);

        call const* const write = write_of(event.key, event.value);
        if (write == nullptr) return;
        last_reported_[{event.watcher, event.key}] = write;
        if (previous == nullptr || !supersedes(*previous, *write) || may_come_back(*write, event.time)) return;
        instant const acknowledged = std::max(event.time, previous->time.end);
        bool const must_persist = run_.settings.is_replicated() ||
                                  (must_see(*previous, {event.watcher, {acknowledged, acknowledged}, event.key}) &&
                                   !exempt_.may_read_stale(event.watcher, read.time));
        if (must_persist) report(anomaly::watcher_order, describe(run_, event), previous);
    }

    /// All amounts are positive.
    void check_count(call const& count) {
        std::int64_t least = 0, most = 0;
        std::map<process_id, instant> last_visible;
        auto const& additions = additions_[count.key];
        std::for_each(additions.rbegin(), additions.rend(), [&](call const* add) {
            if (must_see(*add, {count.caller, count.time, count.key})) {
                least += add->number;
                last_visible[add->caller] = std::max(last_visible[add->caller], add->time.start);
            }
            bool const was_withdrawn = !add->succeeded() && add->time.end < last_visible[add->caller];
            if (add->time.start < count.time.end && !was_withdrawn) most += add->number;
        });
        if (count.number < least || count.number > most) {
            report(anomaly::wrong_count,
                   describe(run_, count) + ", expected " + std::to_string(least) + " to " + std::to_string(most));
        }
        if (count.audit == 0) return;
        call const* const first = final_counts_.emplace(count.audit, &count).first->second;
        if (first->number != count.number) report(anomaly::divergence, describe(run_, count), first);
    }

    void check_completion(call const& made) {
        if (!made.error.empty() && !exempt_.may_fail(made)) report(anomaly::failed_call, describe(run_, made));

        process const& caller = run_.processes[made.caller];
        interval const waiting{made.time.start, std::min({made.time.end, caller.life.end, run_.end})};
        duration elapsed = waiting.end - waiting.start;
        for (fault const& pause : run_.faults) {
            if (pause.kind == fault_kind::pause && pause.machine == caller.machine && pause.time.overlaps(waiting))
                elapsed -= std::min(waiting.end, pause.time.end) - std::max(waiting.start, pause.time.start);
        }
        bool const is_overdue =
            elapsed > made.timeout + timer_slack && (waiting.end == run_.end || !exempt_.may_wait_for_transfer(made));
        bool const is_slow = made.succeeded() && elapsed > made.timeout / 2 && !exempt_.may_retry(made);
        if (is_overdue || is_slow) report(anomaly::stalled_call, describe(run_, made));
    }

    std::size_t required_copies(call const& made) const {
        return made.kind == method::confirm ? static_cast<std::size_t>(made.number) + 1
                                            : run_.settings.partitioning.confirmations;
    }

    void check_share(share_report const& share) {
        // A value that has expired or lost its writer may still be stored.
        auto const is_temporary = [](call const* write) { return write->has_ttl() || write->lifetime.with_writer; };
        std::size_t least = 0, most = 0;
        for (std::string const& key : share.owned_keys) {
            bool const is_listed = audits_.at(1)->listing.contains(key);
            if (is_listed && std::ranges::none_of(writes_[key], &call::has_ttl)) ++least;
            if (is_listed || std::ranges::any_of(writes_[key], is_temporary)) ++most;
        }
        if (share.lag == 0 && least <= share.stored_keys && share.stored_keys <= most) return;
        report(anomaly::misplaced_keys, run_.processes[share.reporter].machine + " stores " +
                                            std::to_string(share.stored_keys) + " keys with a lag of " +
                                            std::to_string(share.lag) + ", but owns " + std::to_string(least) + " to " +
                                            std::to_string(most));
    }

    history const& run_;
    exemptions exempt_;
    std::map<std::string, std::vector<call const*>> writes_, additions_;
    std::map<std::size_t, call const*> audits_, final_counts_; ///< the first listing and count of each audit
    std::map<std::pair<process_id, std::string_view>, call const*> last_reported_;
    findings findings_;
};

} // namespace

findings check(history const& run) { return checker{run}.check_all(); }

} // namespace maps
