// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/replicated_machine.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_REPLICATED_MACHINE_IPP
#define PEERKIT_DATA_MAPS_REPLICA_REPLICATED_MACHINE_IPP

#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/data/maps/replica/replicated_machine.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL replicated_machine::replicated_machine(host& node, map_options const& options)
    : map_machine{node, options, 1}, local_{store_.get_or_create(0, group_.token())},
      publisher_{group_, {.queue_bytes = std::size_t{16} << 20U, .stall_timeout = std::chrono::seconds{2}}, counters_},
      subscriber_{group_, counters_, [this](received_batch const& batch) { on_batch(batch); }},
      repair_{group_, store_, problems_},
      acks_{group_, store_, [this](node_id const& peer) { repair_.request_sync(peer); }} {}

PEERKIT_DECL void replicated_machine::begin() {
    repair_.load();
    has_stored_totals_ = store_.size() != 0 && repair_.status().origin == msg::lineage::whole;
    store_.on_change = [this](record const* before, record const* after) { on_record_changed(before, after); };
    presence_.on_change = [this](std::string_view key) {
        if (on_change) on_change(key, false);
    };
    sync_server_.status = [this] {
        msg::sync_status status = repair_.status();
        // What this replica cannot store would end with its process, so a peer that stops must not rely on it.
        status.is_draining = status.is_draining || store_.disk_error();
        return status;
    };
    repair_.on_synced = [this](bool has_succeeded) { on_synced(has_succeeded); };
    repair_.on_ephemeral_dropped = [this](record const& version) {
        // Peers collected this value while we were unreachable. They cover it, so only a new write can restore it. That
        // write frees the record which `version` points into, hence the copy.
        stored_record::pointer const copy = stored_record::copy_of(version);
        if (auto const written = write(copy->view()); !written) store_.report_rejected_write(written.error());
    };
    static_cast<void>(subscriber_.add("")); // the first prefix always fits
    for (auto const& [member, participant] : group_.members()) on_member_changed(member);
}

PEERKIT_DECL result<void> replicated_machine::set(std::string_view key, byte_view value, value_options const& options) {
    if (auto const checked = map_store::check(key, value, options); !checked) return checked;
    recover_from_revert();
    return write(store_.make_record({key}, as_text(value), options));
}

PEERKIT_DECL result<void> replicated_machine::erase(std::string_view key) {
    if (auto const checked = map_store::check(key, {}, {}); !checked) return checked;
    recover_from_revert();
    return write(store_.make_record({key}, std::nullopt, {}));
}

PEERKIT_DECL result<void> replicated_machine::add(std::string_view counter, std::int64_t amount,
                                                  duration time_to_live) {
    if (auto const checked = map_store::check(counter, {}, {time_to_live}); !checked) return checked;
    recover_from_revert();
    // Unsigned arithmetic wraps, which handles both negative amounts and overflow.
    return add_to_total(counter, static_cast<std::uint64_t>(amount), time_to_live);
}

PEERKIT_DECL result<void> replicated_machine::add_to_total(std::string_view counter, std::uint64_t amount,
                                                           duration time_to_live) {
    std::string const key = counter_key(counter, slot_for(counter, time_to_live != duration::zero()));
    std::uint64_t const before = decode_u64(presence_.read(&local_, {key, true}).value_or(""));
    std::string const total = encode_u64(before + amount);
    auto const written = write(store_.make_record({key, true}, total, {time_to_live}));
    if (written && group_.members().size() > 1) doubtful_totals_.on_added(key, amount);
    return written;
}

PEERKIT_DECL result<void> replicated_machine::erase_counter(std::string_view counter) {
    if (auto const checked = map_store::check(counter, {}, {}); !checked) return checked;
    recover_from_revert();
    std::vector<std::string> keys;
    local_.for_each_total(counter, 0, [&](record const& total) {
        keys.emplace_back(total.key.text);
        return true;
    });
    for (std::string const& key : keys) {
        if (auto const erased = write(store_.make_record({key, true}, std::nullopt, {})); !erased) return erased;
        doubtful_totals_.on_erased(key);
    }
    return {};
}

PEERKIT_DECL result<bool> replicated_machine::expire(std::string_view key, duration time_to_live) {
    if (auto const checked = map_store::check(key, {}, {time_to_live}); !checked) return fail(checked.error());
    recover_from_revert();
    auto const current = presence_.find(&local_, {key});
    if (!current) return false;
    // An ephemeral value belongs to whoever wrote its record.
    if (current->is_ephemeral && current->writer != local_.writer()) return fail(data_error::not_key_owner);
    std::string const value{current->value};
    record const proposal = store_.make_record({key}, value, {time_to_live, current->is_ephemeral});
    return write(proposal, /*clock=*/0).map([] { return true; });
}

PEERKIT_DECL std::vector<std::pair<std::string, std::string>> replicated_machine::list(
    std::string_view prefix, std::size_t max_keys, std::optional<std::string_view> after) const {
    std::vector<std::pair<std::string, std::string>> page;
    local_.index().for_each({std::max(prefix, after.value_or(""))}, [&](record const& version) {
        if (page.size() == max_keys || version.key.is_counter || !version.key.text.starts_with(prefix)) return false;
        auto const value = presence_.value_of(local_, version);
        if (value && version.key.text != after) page.emplace_back(version.key.text, *value);
        return true;
    });
    return page;
}

PEERKIT_DECL std::optional<std::string> replicated_machine::next_counter(
    std::string_view prefix, std::optional<std::string> const& after) const {
    std::string const first = after ? counter_prefix(*after) : std::string{};
    std::optional<std::string> found;
    local_.index().for_each({first, true}, [&](record const& total) {
        std::string_view const name = name_of(total.key);
        if (name != after && name.starts_with(prefix) && count(name) != 0) found.emplace(name);
        return !found;
    });
    return found;
}

PEERKIT_DECL void replicated_machine::confirm(std::size_t acks, duration timeout, completion done, interest is_wanted) {
    acks_.wait({acks, acks, saturating_add(node_.now(), timeout), std::move(done), std::move(is_wanted)});
}

PEERKIT_DECL void replicated_machine::wait_until_ready(duration timeout, completion done) {
    ready_waiters_.emplace(saturating_add(node_.now(), timeout), std::move(done));
    node_.wake_at(node_.now());
}

PEERKIT_DECL void replicated_machine::read_backup_page(std::string cursor, page_handler done) {
    wait_until_ready(backup_step_timeout,
                     [this, cursor = std::move(cursor), done = std::move(done)](auto const& ready) {
                         if (!ready) return done(fail(ready.error()));
                         constexpr std::size_t target_page_size = std::size_t{256} << 10U;
                         std::vector<backup_entry::encoded> entries;
                         std::size_t size = 0;
                         local_.index().for_each(backup_entry::decode_key(cursor),
                                                 [&, now = store_.clock().now()](record const& version) {
                                                     if (!backup_entry::includes(version, now)) return true;
                                                     entries.push_back(backup_entry::encode(version));
                                                     return (size += memory_cost(version)) < target_page_size;
                                                 });
                         done(backup_page::encode(cursor, entries));
                     });
}

PEERKIT_DECL void replicated_machine::restore_frame(std::string frame, completion done) {
    wait_until_ready(backup_step_timeout, [this, frame = std::move(frame), done = std::move(done)](auto const& ready) {
        if (!ready) return done(ready);
        auto const entries = parse_backup_frame(as_bytes(frame));
        if (!entries) return done(fail(data_error::bad_backup));
        for (auto const& [key, value, deadline] : *entries) {
            if (deadline != 0 && deadline <= store_.clock().now()) continue;
            if (auto const written = write(store_.make_record(key, value, {store_.ttl_until(deadline)})); !written)
                return done(written);
        }
        acks_.wait({.acks = 2, .deadline = node_.now() + backup_step_timeout, .done = done});
    });
}

PEERKIT_DECL void replicated_machine::count_missing(std::string const& frame, count_handler done) {
    auto const entries = parse_backup_frame(as_bytes(frame));
    if (!entries) return done(fail(data_error::bad_backup));
    done(static_cast<std::uint64_t>(std::ranges::count_if(
        *entries, [this](backup_entry const& entry) { return !entry.key.is_counter && !get(entry.key.text); })));
}

PEERKIT_DECL map_status replicated_machine::status() const {
    return {.keys = store_.values() - presence_.hidden_values(),
            .bytes = store_.size(),
            .holders = presence_.live_participants(),
            .lag = repair_.lag(),
            .is_ready = repair_.status().is_ready,
            .disk = store_.disk_error(),
            .evictions = store_.evictions(),
            .is_draining = repair_.status().is_draining};
}

PEERKIT_DECL map_overview replicated_machine::overview() const {
    map_overview now{store_.max_size()};
    for (auto const& [id, token] : presence_.participant_tokens()) now.nodes.push_back(id);
    for (auto const& [id, participant] : group_.members()) {
        if (!participant.may_be_alive()) now.absent.push_back(id);
    }
    now.successors = now.nodes.size() - 1;
    // A successor that stops while this node leaves has to find one of its own.
    now.has_sole_copy =
        store_.has_values() && (now.successors == 0 || !(has_handed_off_ || repair_.successors().has_successor()));
    if (now.has_sole_copy && now.successors == 0) {
        now.stop_risk = "this node has the only replica";
    } else if (now.has_sole_copy) {
        std::uint64_t const best = repair_.successors().best_record_count(), own = local_.records().summary().count;
        now.stop_risk = "no other replica has caught up yet";
        now.stop_risk += best < own
                             ? "; the best has " + std::to_string(best) + " of " + std::to_string(own) + " records"
                             : ", or the others are draining or cannot write to disk";
    }
    return now;
}

PEERKIT_DECL std::vector<node::trouble> replicated_machine::problems() const {
    std::vector<node::trouble> all = problems_.current();
    if (repair_.status().is_ready) return all;
    std::string reason = group_.is_settled() ? " has not finished its initial sync" : map_problems::waiting_for_peers();
    if (repair_.blocked_by() == repair_schedule::obstacle::damage) {
        reason = " has a damaged file and no intact replica within reach; start one, or accept the loss; "
                 "see upgrade step \"Map files\"";
    } else if (repair_.blocked_by() == repair_schedule::obstacle::absent_peers) {
        reason = " exists only on members that are dead or unreachable; start one of them, or accept the loss; "
                 "see upgrade step \"Lost partitions\"";
    }
    all.push_back({.why = data_error::not_ready, .text = problems_.subject() + reason, .lasting = true});
    return all;
}

PEERKIT_DECL std::function<std::size_t()> replicated_machine::backlog(bool leaves) {
    auto const is_done = std::make_shared<bool>(false);
    std::weak_ptr<bool> const weak = is_done;
    if (leaves) {
        is_leaving_ = true;
        // Two replicas without files that leave together must not rely on each other.
        store_.has_log() ? repair_.find_successor() : repair_.drain();
        has_handed_off_ = repair_.successors().has_successor();
    }
    // Without a log at least one peer must have the local writes, unless the node is leaving and no peer is left.
    acks_.wait({.acks = 2,
                .min_acks = leaves || store_.has_log() ? 0U : 1U,
                .done = [weak](result<void> const&) { *weak.lock() = true; },
                .is_wanted = [weak] { return !weak.expired(); }});
    return [this, is_done, leaves]() -> std::size_t {
        if (!*is_done) return std::max<std::size_t>(static_cast<std::size_t>(acks_.unacknowledged()), 1);
        if (!leaves) return 0;
        map_overview const now = overview();
        return now.has_sole_copy && now.successors > repair_.successors().draining_peers() ? 1 : 0;
    };
}

PEERKIT_DECL void replicated_machine::on_request(node_id const& from, gossip::request_id id, byte_view payload) {
    auto request = group_.accept(from, id, payload);
    if (!request) return;
    switch (request->kind) {
    case request_kind::batch: return group_.dispatch<msg::batch_request>(*request, subscriber_);
    case request_kind::fetch_batch: return group_.dispatch<msg::fetch_batch_request>(*request, subscriber_);
    case request_kind::open_sync: return group_.dispatch<msg::open_sync_request>(*request, sync_server_);
    case request_kind::sync_ranges: return group_.dispatch<msg::sync_ranges_request>(*request, sync_server_);
    case request_kind::ack_writes: return group_.dispatch<msg::ack_writes_request>(*request, acks_);
    default: return group_.reject(id, data_error::malformed);
    }
}

PEERKIT_DECL void replicated_machine::on_event(gossip::event const& event) {
    problems_.on_event(event);
    if (group_.on_event(event)) on_member_changed(event.subject);
}

PEERKIT_DECL void replicated_machine::on_tick() {
    recover_from_revert();
    node_.wake_at(last_input_ + max_tick_interval);
    group_.on_tick();
    protect_erasures(repair_.has_unmerged_peers());
    store_.on_tick();
    sync_server_.on_tick();
    subscriber_.on_tick();
    doubtful_totals_.on_tick(presence_.live_participants() > 1, [this] { return publisher_.backlog(); });
    publisher_.on_tick();
    acks_.poll();
    repair_.on_tick();
    presence_.on_tick();
    if (problems_.is_log_due()) problems_.log(problems());
    bool const is_ready = repair_.status().is_ready;
    while (!ready_waiters_.empty() && (is_ready || ready_waiters_.begin()->first <= node_.now())) {
        completion const done = std::move(ready_waiters_.extract(ready_waiters_.begin()).mapped());
        done(is_ready ? result<void>{} : fail(data_error::not_ready));
    }
    if (!ready_waiters_.empty()) node_.wake_at(ready_waiters_.begin()->first);
}

PEERKIT_DECL void replicated_machine::on_stop() {
    group_.stop();
    acks_.stop();
    ready_waiters_.clear();
}

PEERKIT_DECL std::string_view replicated_machine::check_invariants() const {
    if (store_.find(0) != &local_ || local_.writer() != group_.token())
        return "the replica's writer id is not the participant's token";
    for (std::string_view const broken :
         {map_machine::check_invariants(), repair_.check_invariants(), acks_.check_invariants(),
          publisher_.check_invariants(), subscriber_.check_invariants()}) {
        if (!broken.empty()) return broken;
    }
    return {};
}

PEERKIT_DECL result<void> replicated_machine::write(record const& proposal, std::uint64_t clock) {
    // Nobody would ever see the write.
    if (repair_.blocked_by() == repair_schedule::obstacle::other_kind) return fail(data_error::options_differ);
    auto const written = local_.write(proposal, clock);
    if (!written) return fail(written.error());
    encoded_.clear();
    written->write(encoded_);
    publisher_.publish("", encoded_.bytes());
    return {};
}

PEERKIT_DECL void replicated_machine::recover_from_revert() {
    time_point const now = node_.now();
    duration const idle = last_input_ != never ? now - last_input_ : duration{};
    last_input_ = now;
    bool const is_suspected = may_be_reverted(idle);
    bool const is_proven = store_.take_reused_writer();
    // A node that is leaving cannot announce a new token.
    if (!(is_proven || (is_suspected && group_.members().size() > 1)) || is_leaving_) return;
    if (idle > long_pause) trusted_ = local_.last_sequence();
    if (is_proven) {
        node_.notify(data_error::was_reverted,
                     "this node was reverted to a snapshot, and is syncing " + problems_.subject() + " again");
    }

    msg::ack_writes_request const previous{local_.writer(), trusted_};
    group_.renew_token();
    presence_.on_member_changed(node_.id());
    std::vector<stored_record::pointer> repeats = local_.change_writer(group_.token(), previous.sequence);
    doubtful_totals_.hold_back(repeats);
    // An ephemeral value is visible only while its writer is.
    if (auto const owned = local_.ephemeral_keys().find(previous.writer); owned != local_.ephemeral_keys().end()) {
        for (std::string const& key : owned->second) repeats.push_back(stored_record::copy_of(*local_.find({key})));
    }
    for (stored_record::pointer const& repeat : repeats) {
        if (auto const written = write(repeat->view(), /*clock=*/0); !written)
            store_.report_rejected_write(written.error());
    }
    trusted_ = next_trusted_ = 0;
    has_stored_totals_ = false;
    acks_.on_writer_changed(previous);
    if (doubtful_totals_.is_holding_back()) acks_.suspend();
    repair_.restart();
}

PEERKIT_DECL void replicated_machine::repair_totals() {
    for (auto const& [total, amount, is_replaced] : doubtful_totals_.release(local_)) {
        record const held = total->view();
        auto const written = is_replaced ? add_to_total(name_of(held.key), amount, store_.ttl_until(held.deadline))
                                         : write(held, held.timestamp + 1);
        if (!written) store_.report_rejected_write(written.error());
    }
    acks_.resume();
}

PEERKIT_DECL void replicated_machine::on_synced(bool has_succeeded) {
    if (has_succeeded && doubtful_totals_.is_holding_back()) repair_totals();
    if (has_succeeded && node_.now() >= advance_trusted_at_) {
        trusted_ = std::exchange(next_trusted_, local_.last_sequence());
        advance_trusted_at_ = node_.now() + revert_detection_time;
    }
    has_handed_off_ = has_handed_off_ || (is_leaving_ && repair_.successors().has_successor());
    acks_.poll();
}

PEERKIT_DECL std::uint64_t replicated_machine::slot_for(std::string_view counter, bool has_ttl) const {
    // Continuing a stale total would lose the increments that it lacks. A total with a TTL frees itself.
    bool const can_continue =
        !has_ttl && repair_.status().is_ready && (has_stored_totals_ || repair_.has_synced_with_all());
    std::uint64_t chosen = make_slot(node_.id(), local_.writer());
    local_.for_each_total(counter, make_slot(node_.id(), 0), [&](record const& total) {
        if (!is_slot_of(node_.id(), slot_of(total.key))) return false;
        bool const is_in_use = total.writer == local_.writer();
        if (is_in_use || (can_continue && total.deadline == 0)) chosen = slot_of(total.key);
        return !is_in_use;
    });
    return chosen;
}

PEERKIT_DECL void replicated_machine::on_batch(received_batch const& batch) {
    bool const is_valid = msg::for_each_message(batch.messages, [&](std::string_view, byte_view payload) {
        auto const remote = record::parse(payload);
        // A peer pushes only its own writes. Any other record could advance the wrong version vector entry.
        bool const is_from_publisher = remote && remote->writer == batch.publisher && remote->writer != local_.writer();
        if (!is_from_publisher || !store_.is_plausible(remote->timestamp)) return false;
        if (auto const merged = local_.merge_in_order(*remote); !merged) store_.report_rejected_write(merged.error());
        return true;
    });
    subscriber_.confirm(batch);
    if (batch.lost != 0 || !is_valid) repair_.request_sync(batch.from);
    acks_.poll();
}

PEERKIT_DECL void replicated_machine::on_record_changed(record const* before, record const* after) {
    auto const is_visible = [this](record const* version) {
        return version != nullptr && !version->is_tombstone && !presence_.is_hidden(local_, *version);
    };
    if (!on_change || (!is_visible(before) && !is_visible(after))) return;
    record_key const key = (after != nullptr ? after : before)->key;
    on_change(name_of(key), key.is_counter);
}

PEERKIT_DECL void replicated_machine::on_member_changed(node_id const& member) {
    if (member != node_.id()) {
        publisher_.on_member_changed(member);
        repair_.on_member_changed(member);
    }

    on_participant_changed(member);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
