// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/partitioned_machine.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PARTITIONED_MACHINE_IPP
#define PEERKIT_DATA_MAPS_PARTITION_PARTITIONED_MACHINE_IPP

#include <peerkit/data/maps/partition/partitioned_machine.hpp>
#include <peerkit/data/maps/partition/when_all.hpp>

#include <algorithm>
#include <initializer_list>
#include <limits>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL partitioned_machine::partitioned_machine(host& node, map_options const& options,
                                                      partition_options const& partitioning)
    : map_machine{node, options, partition_count},
      announcement_{partitioning.copies,
                    partitioning.confirmations,
                    partitioning.weight,
                    partitioning.weight != 0,
                    partitioning.zone,
                    0,
                    partitioning.fail_on_loss.value_or(!options.evict_when_full)},
      weight_{partitioning.weight}, roster_{group_, store_, partitioning.wait_for_return},
      server_{group_, batcher_, store_, presence_, placement_, handoff_},
      client_{group_, batcher_, placement_, partitioning.allow_fewer},
      totals_{group_, roster_, client_, options.max_bytes}, watch_client_{group_, placement_, options.max_bytes} {}

PEERKIT_DECL void partitioned_machine::begin() {
    roster_.load();
    completeness_.load();
    announcement_.storage_id = roster_.storage_id();
    if (!completeness_.report().has_history)
        group_.set_lone_start(group::lone_start::without_seeds);
    else if (!roster_.is_guessed())
        group_.set_lone_start(group::lone_start::always);
    // Even with weight 0, what was loaded from disk has to reach its owners.
    announcement_.may_have_data = announcement_.may_have_data || source_.outgoing() != 0;
    store_.on_change = [this](record const* before, record const* after) {
        record_key const key = (after != nullptr ? after : before)->key;
        if (!key.is_counter) watch_server_.on_changed(key.text);
    };
    presence_.on_change = [this](std::string_view key) { watch_server_.on_changed(key); };
    for (auto const& [member, participant] : group_.members()) presence_.on_member_changed(member);
}

PEERKIT_DECL void partitioned_machine::get(std::string_view key, duration timeout, value_handler done,
                                           interest is_wanted) {
    if (auto const checked = map_store::check(key, {}, {}); !checked) return done(fail(checked.error()));
    refresh_placement();
    std::size_t const partition = partition_of(key);
    if (!server_.can_read(partition))
        return client_.read(request_kind::read_key, {key}, timeout, std::move(done), std::move(is_wanted));
    auto const value = presence_.read(store_.find(partition), {key});
    done(value ? std::optional{std::string{*value}} : std::nullopt);
}

PEERKIT_DECL void partitioned_machine::set(std::string_view key, std::optional<byte_view> value,
                                           value_options const& options, duration timeout, value_handler done,
                                           interest is_wanted) {
    if (auto const checked = map_store::check(key, value.value_or(byte_view{}), options); !checked)
        return done(fail(checked.error()));
    refresh_placement();
    msg::write_key_request const request{.key = {key},
                                         .value = as_text(value.value_or(byte_view{})),
                                         .ttl = options.time_to_live,
                                         .is_erase = !value,
                                         .is_ephemeral = value && options.with_writer};
    client_.write(request_kind::write_key, request, timeout, std::move(done), std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::add(std::string_view counter, std::int64_t amount, duration ttl,
                                           duration timeout, value_handler done, interest is_wanted) {
    if (auto const checked = map_store::check(counter, {}, {ttl}); !checked) return done(fail(checked.error()));
    refresh_placement();
    totals_.add(counter, amount, ttl, timeout, std::move(done), std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::count(std::string_view counter, duration timeout,
                                             std::function<void(result<std::int64_t>)> done, interest is_wanted) {
    if (auto const checked = map_store::check(counter, {}, {}); !checked) return done(fail(checked.error()));
    refresh_placement();
    std::size_t const partition = partition_of(counter);
    if (server_.can_read(partition))
        return done(static_cast<std::int64_t>(presence_.count(store_.find(partition), counter)));
    auto on_sum = [done = std::move(done)](result<std::optional<std::string>> const& sum) {
        if (!sum) return done(fail(sum.error()));
        done(static_cast<std::int64_t>(decode_u64(sum->value_or(""))));
    };
    client_.read(request_kind::read_key, {.name = counter, .is_counter = true}, timeout, std::move(on_sum),
                 std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::erase_counter(std::string_view counter, duration timeout, completion done) {
    if (auto const checked = map_store::check(counter, {}, {}); !checked) return done(checked);
    refresh_placement();
    totals_.erase(std::string{counter}, timeout, std::move(done));
}

PEERKIT_DECL void partitioned_machine::ttl(std::string_view key, duration timeout,
                                           std::function<void(result<std::optional<duration>>)> done,
                                           interest is_wanted) {
    if (auto const checked = map_store::check(key, {}, {}); !checked) return done(fail(checked.error()));
    refresh_placement();
    std::size_t const partition = partition_of(key);
    if (server_.can_read(partition)) return done(presence_.ttl(store_.find(partition), key));
    auto on_read = [done = std::move(done)](result<std::optional<std::string>> const& encoded) {
        if (!encoded) return done(fail(encoded.error()));
        if (!*encoded) return done(std::nullopt);
        done(duration{static_cast<duration::rep>(decode_u64(**encoded))});
    };
    client_.read(request_kind::read_ttl, {key}, timeout, std::move(on_read), std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::expire(std::string_view key, duration time_to_live, duration timeout,
                                              std::function<void(result<bool>)> done, interest is_wanted) {
    if (auto const checked = map_store::check(key, {}, {time_to_live}); !checked) return done(fail(checked.error()));
    refresh_placement();
    auto on_written = [done = std::move(done)](result<std::optional<std::string>> const& found) {
        done(found.map([](auto const& value) { return value.has_value(); }));
    };
    client_.write(request_kind::expire_key, {.key = {key}, .ttl = time_to_live}, timeout, std::move(on_written),
                  std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::list(list_client::range keys, duration timeout, list_client::handler done,
                                            interest is_wanted) {
    // The cursor may be the `key_after` a key of the maximum size.
    if (keys.prefix.size() > most_key || keys.first.size() > most_key + 1)
        return done(
            fail(data_error::key_too_long, bytes_over(most_key, std::max(keys.prefix.size(), keys.first.size()))));
    refresh_placement();
    list_client_.list(std::move(keys), timeout, std::move(done), std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::read_backup_page(std::string cursor, page_handler done) {
    refresh_placement();
    list_client::range keys{.first = cursor, .limit = std::numeric_limits<std::size_t>::max(), .is_export = true};
    auto on_listed = [cursor = std::move(cursor), done = std::move(done)](result<list_client::values> const& entries) {
        done(entries.map([&](auto const& listed) { return backup_page::encode(cursor, listed); }));
    };
    list_client_.list(std::move(keys), backup_step_timeout, std::move(on_listed), {});
}

PEERKIT_DECL void partitioned_machine::restore_frame(std::string frame, completion done) {
    auto entries = parse_backup_frame(as_bytes(frame));
    if (!entries) return done(fail(data_error::bad_backup));
    std::erase_if(*entries, [now = store_.clock().now()](backup_entry const& entry) {
        return entry.deadline != 0 && entry.deadline <= now;
    });
    if (entries->empty()) return done({});
    refresh_placement();
    msg::reload_totals_request counters;
    for (backup_entry const& entry : *entries) {
        if (entry.key.is_counter) counters.names.emplace_back(name_of(entry.key));
    }
    auto const on_written = when_all(entries->size(), [this, counters, done = std::move(done)](result<void> stored) {
        if (!stored) return done(stored);
        totals_.reload_everywhere(counters, done);
    });
    for (auto const& [key, value, deadline] : *entries) {
        client_.write(request_kind::write_key, {.key = key, .value = value, .ttl = store_.ttl_until(deadline)},
                      backup_step_timeout, on_written, {});
    }
}

PEERKIT_DECL void partitioned_machine::count_missing(std::string const& frame, count_handler done) {
    auto entries = parse_backup_frame(as_bytes(frame));
    if (!entries) return done(fail(data_error::bad_backup));
    std::erase_if(*entries, [](backup_entry const& entry) { return entry.key.is_counter; });
    if (entries->empty()) return done(0);
    auto const missing = std::make_shared<std::uint64_t>();
    auto const on_read = when_all(entries->size(), [missing, done = std::move(done)](result<void> const& outcome) {
        done(outcome.map([&] { return *missing; }));
    });
    for (backup_entry const& entry : *entries) {
        ttl(entry.key.text, backup_step_timeout, [missing, on_read](result<std::optional<duration>> const& left) {
            if (left && !*left) ++*missing;
            on_read(left);
        });
    }
}

PEERKIT_DECL void partitioned_machine::start_drain() {
    is_draining_ = true;
    bool const was_restarting = std::exchange(announcement_.is_restarting, false);
    bool const was_standby = std::exchange(announcement_.is_standby, false);
    if (std::exchange(announcement_.weight, 0) != 0 || was_restarting || was_standby) announce();
}

PEERKIT_DECL void partitioned_machine::cancel_drain() {
    if (!std::exchange(is_draining_, false)) return;
    for (auto& [deadline, done] : std::exchange(handoff_waiters_, {}))
        done(fail(data_error::not_handed_over, source_.outgoing()));
    announcement_.weight = weight_;
    if (weight_ != 0) announce();
}

PEERKIT_DECL void partitioned_machine::hand_over(duration timeout, completion done) {
    start_drain();
    handoff_waiters_.emplace(saturating_add(node_.now(), timeout), std::move(done));
    node_.wake_at(node_.now());
}

PEERKIT_DECL std::vector<node_id> partitioned_machine::owners(std::string_view key) {
    refresh_placement();
    std::vector<node_id> ids;
    for (storage_node const& owner : placement_.owners(partition_of(key))) ids.push_back(owner.id);
    return ids;
}

PEERKIT_DECL result<void> partitioned_machine::prepare_restart() {
    if (!store_.has_log()) return fail(data_error::bad_option, 0, "directory");
    if (!std::exchange(announcement_.is_restarting, true)) announce();
    return {};
}

PEERKIT_DECL void partitioned_machine::forget(std::optional<node_id> const& node, duration timeout, completion done) {
    refresh_placement();
    if (!has_announced_) return done(fail(data_error::not_ready));
    std::vector<storage_node> peers = placement_.storage_nodes();
    if (node && std::ranges::find(peers, *node, &storage_node::id) != peers.end())
        return done(fail(data_error::replica_is_present));
    if (!announcement_.may_have_data) peers.push_back({node_.id(), group_.token()});

    auto const on_response = when_all(peers.size(), std::move(done));
    for (storage_node const& peer : peers)
        group_.send(peer.id, peer.token, msg::forget_replica_request{node}, timeout, on_response);
}

PEERKIT_DECL void partitioned_machine::handle(group::request const& request,
                                              msg::forget_replica_request const& message) {
    roster_.forget(message.node);
    if (!message.node) {
        handoff_.accept_loss();
        monitor_.acknowledge_loss();
    }
    members_changed_ = true;
    node_.wake_at(node_.now());
    group_.respond(request.id, msg::empty_response{});
}

PEERKIT_DECL replication_status partitioned_machine::replication() const {
    replication_status now = monitor_.status();
    now.outgoing = source_.outgoing();
    now.sole_copies = source_.sole_copies();
    now.is_draining = is_draining_;
    return now;
}

PEERKIT_DECL std::vector<node::trouble> partitioned_machine::problems() const { return monitor_.problems(); }

PEERKIT_DECL map_overview partitioned_machine::overview() const {
    map_overview now{store_.max_size()};
    for (storage_node const& holder : placement_.storage_nodes()) now.nodes.push_back(holder.id);
    replication_status const state = replication();
    now.successors = state.successors;
    now.absent = state.absent;
    bool const has_only_replica = state.replicas == 0 || (state.replicas == 1 && announcement_.weight != 0);
    now.has_sole_copy =
        !announcement_.is_restarting && (state.sole_copies != 0 || (has_only_replica && store_.has_values()));
    if (state.outgoing != 0)
        now.stop_risk = "this node still has partitions to hand off";
    else if (announcement_.weight == 0) // drained, or only a client
        return now;
    else if (!state.is_synced)
        now.stop_risk = "some partitions are not fully replicated";
    else if (state.successors < placement_.write_quorum())
        now.stop_risk = "too few nodes would be left for a write quorum";
    else if (state.replicas == 1)
        now.stop_risk = "this node has the only copy of its partitions; drain it first";
    return now;
}

PEERKIT_DECL map_status partitioned_machine::status() const {
    return {.keys = store_.values() - presence_.hidden_values(),
            .bytes = store_.size(),
            .holders = placement_.storage_nodes().size(),
            .lag = handoff_.incoming() + source_.outgoing(),
            .is_ready = handoff_.knows_sources(),
            .disk = store_.disk_error(),
            .evictions = store_.evictions(),
            .is_draining = is_draining_};
}

PEERKIT_DECL std::function<std::size_t()> partitioned_machine::backlog(bool is_leaving) {
    if (is_leaving && store_.has_log()) source_.keep_replicas();
    if (is_leaving && !announcement_.is_restarting) start_drain();
    is_leaving_ = is_leaving_ || is_leaving;
    return [this, is_leaving, writes = client_.backlog(), increments = totals_.backlog()] {
        // Without a successor, this node stops with its data.
        bool const hands_off =
            is_leaving && is_draining_ && (placement_.owner_count() != 0 || placement_.has_standby());
        return writes() + increments() + (hands_off ? source_.outgoing() : 0);
    };
}

PEERKIT_DECL void partitioned_machine::on_request(node_id const& from, gossip::request_id id, byte_view payload) {
    auto request = group_.accept(from, id, payload);
    if (!request) return;
    refresh_placement();
    // The sender's entry may reveal another history, whose keys this node cannot vouch for.
    if (group_.find(request->from) == nullptr && node_.now() < entries_complete_at_)
        return group_.reject(id, data_error::owners_changing);
    switch (request->kind) {
    case request_kind::read_key:
    case request_kind::read_ttl:
    case request_kind::write_key:
    case request_kind::expire_key:
    case request_kind::list_totals:
    case request_kind::replicate_record: return group_.dispatch<msg::call_batch_request>(*request, server_);
    case request_kind::reload_totals: return group_.dispatch<msg::reload_totals_request>(*request, totals_);
    case request_kind::export_keys:
        // The backup would be incomplete, and might replace the one that has the lost keys.
        if (auto const lost = monitor_.recently_lost()) return group_.reject(id, {data_error::partitions_lost, lost});
        [[fallthrough]];
    case request_kind::list_keys: return group_.dispatch<msg::list_keys_request>(*request, server_);
    case request_kind::poll_changes: return group_.dispatch<msg::poll_changes_request>(*request, watch_server_);
    case request_kind::wake_watcher: return group_.dispatch<msg::wake_watcher_request>(*request, watch_client_);
    case request_kind::fetch_record: return group_.dispatch<msg::fetch_record_request>(*request, server_);
    case request_kind::survey: return group_.dispatch<msg::survey_request>(*request, source_);
    case request_kind::forget_replica: return group_.dispatch<msg::forget_replica_request>(*request, *this);
    case request_kind::open_sync: return group_.dispatch<msg::open_sync_request>(*request, sync_server_);
    case request_kind::sync_ranges: return group_.dispatch<msg::sync_ranges_request>(*request, sync_server_);
    default: return group_.reject(id, data_error::malformed);
    }
}

PEERKIT_DECL void partitioned_machine::on_event(gossip::event const& event) {
    problems_.on_event(event);
    if (event.kind == gossip::event_kind::member_up) entries_complete_at_ = node_.now() + entry_delay;
    if (group_.on_event(event)) {
        members_changed_ = true;
        on_participant_changed(event.subject);
    }
    // A refutation means that others suspected this node, and dropped it from their views in the meantime.
    was_refuted_ = was_refuted_ || event.kind == gossip::event_kind::self_refuted;
    // Recomputing the placement is expensive, so a burst of events shares one update.
    if (members_changed_ || was_refuted_) node_.wake_at(node_.now());
}

PEERKIT_DECL void partitioned_machine::on_tick() {
    time_point const now = node_.now();
    group_.on_tick();
    handoff_.set_creation_blocked(problems_.has_other_kind() && !completeness_.report().has_history);
    // Before the others' entries arrive, this node would consider itself the sole owner of an empty map.
    if (!has_announced_ && group_.is_settled()) join();
    members_changed_ = members_changed_ || now >= roster_.next_deadline();
    refresh_placement();
    follow_disk_state();
    store_.on_tick();
    sync_server_.on_tick();
    handoff_.on_tick();
    monitor_.on_tick();
    if (problems_.is_log_due()) problems_.log(problems());
    // A node that owns nothing surveys nobody.
    if (handoff_.knows_sources() && announcement_.weight != 0 && placement_.storage_nodes().size() > 1)
        completeness_.unite_histories();
    if (update_announcement()) announce();
    if (handoff_.knows_sources() && handoff_.incoming() == 0) roster_.on_repaired();
    msg::node_report const view = handoff_.view_report();
    protect_erasures(view.is_receiving || view.has_unavailable || !roster_.absent().empty());
    if (!view.is_receiving && !view.has_unavailable && placement_.owner_count() != 0) {
        // A node that owns nothing surveys nobody, so the others' rosters decide.
        if (announcement_.weight != 0) completeness_.on_synced();
        roster_.retire_absent(placement_.has_enough_nodes());
    }
    if (std::exchange(reported_acks_, source_.acks()) != source_.acks() && is_draining_) node_.postpone_leave();
    presence_.on_tick();
    client_.on_tick();
    batcher_.on_tick();
    totals_.on_tick();
    list_client_.on_tick();
    watch_server_.on_tick();
    watch_client_.on_tick();
    std::size_t const remaining = handoff_waiters_.empty() ? 0 : source_.outgoing();
    while (!handoff_waiters_.empty() && (remaining == 0 || handoff_waiters_.begin()->first <= now)) {
        result<void> const outcome = remaining == 0 ? result<void>{} : fail(data_error::not_handed_over, remaining);
        handoff_waiters_.extract(handoff_waiters_.begin()).mapped()(outcome);
    }
    node_.wake_at(now + tick_interval);
}

PEERKIT_DECL void partitioned_machine::on_stop() {
    group_.stop();
    batcher_.stop();
    client_.stop();
    totals_.stop();
    list_client_.stop();
    watch_client_.stop();
    handoff_waiters_.clear();
}

PEERKIT_DECL std::string_view partitioned_machine::check_invariants() const {
    for (std::string_view const violation :
         {map_machine::check_invariants(), placement_.check_invariants(), handoff_.check_invariants(),
          source_.check_invariants(), batcher_.check_invariants(), server_.check_invariants(),
          client_.check_invariants(), totals_.check_invariants(), list_client_.check_invariants(),
          watch_server_.check_invariants(), watch_client_.check_invariants()}) {
        if (!violation.empty()) return violation;
    }
    return {};
}

PEERKIT_DECL void partitioned_machine::on_durable() {
    server_.on_durable();
    node_.wake_at(node_.now() + handoff_ack_delay); // the handoff may have been waiting to acknowledge this data
}

PEERKIT_DECL void partitioned_machine::refresh_placement() {
    time_point const now = node_.now();
    time_point const previous_input = std::exchange(last_input_, now);
    if (!has_announced_) return;
    duration const idle = previous_input != never ? now - previous_input : duration{};
    bool const was_reverted = recover_from_revert(idle);
    // Any new member record ends a suspicion, even one that this node never heard of.
    std::uint64_t const incarnation = node_.incarnation();
    bool const has_new_record = std::exchange(incarnation_, incarnation) != incarnation && !is_leaving_;
    bool const was_refuted = std::exchange(was_refuted_, false) || has_new_record;
    if (was_refuted) completeness_.on_refuted();
    // A node that was alone has joined, and has yet to learn who else has the map.
    bool const is_unsettled = !group_.is_settled();
    bool may_be_stale =
        idle > pause_threshold || was_reverted || was_refuted || is_unsettled != handoff_.is_suspended();
    handoff_.set_suspended(is_unsettled);
    bool view_changed = false;
    if (std::exchange(members_changed_, false)) {
        std::vector<storage_node> const before = placement_.storage_nodes();
        roster_.update();
        view_changed = placement_.update();
        auto const is_gone = [&nodes = placement_.storage_nodes()](storage_node const& node) {
            return std::ranges::find(nodes, node) == nodes.end();
        };
        if (view_changed) completeness_.on_view_changed(std::ranges::any_of(before, is_gone));
        if (view_changed && completeness_.compare_histories()) may_be_stale = true;
    }
    if (!may_be_stale && !view_changed) return;
    source_.restart();
    handoff_.restart(may_be_stale);
    watch_server_.restart();
    watch_client_.restart();
}

PEERKIT_DECL bool partitioned_machine::recover_from_revert(duration idle) {
    bool const is_suspected = may_be_reverted(idle);
    // The peers have later writes under this node's writer ids, so its own are in doubt.
    bool const is_proven = store_.drop_reused_writers();
    if (is_proven) was_refuted_ = true;
    if (is_suspected || is_proven) totals_.on_revert();
    return is_suspected || is_proven;
}

PEERKIT_DECL void partitioned_machine::join() {
    roster_.update();
    monitor_.resume_loss_report(/*has_data=*/completeness_.report().has_history);
    completeness_.compare_histories();
    update_announcement();
    incarnation_ = node_.incarnation();
    has_announced_ = true;
    announce();
}

PEERKIT_DECL bool partitioned_machine::update_announcement() {
    auto announced = std::tie(announcement_.history, announcement_.lost_partitions, announcement_.lost_until);
    std::tuple current{std::optional{roster_.history()}, roster_.loss().partitions, roster_.loss().until};
    // A new view restarts the syncs that follow a loss, which would then be declared again.
    if (has_announced_ && handoff_.report().is_receiving)
        current = {roster_.history(), announcement_.lost_partitions, announcement_.lost_until};
    // The view includes this node's entry, so it must not change unless the peers see that.
    if (is_leaving_ || !announcement_.may_have_data || announced == current) return false;
    announced = current;
    return true;
}

PEERKIT_DECL void partitioned_machine::announce() {
    if (!has_announced_) return;
    byte_sink part;
    announcement_.write(part);
    group_.announce(0, part.take());
    group_.put_entries(); // by the next tick, a node that is leaving no longer accepts entries
    members_changed_ = true;
    refresh_placement();
}

PEERKIT_DECL void partitioned_machine::follow_disk_state() {
    if (is_draining_ || (!store_.disk_error() && announcement_.weight == weight_)) return;
    bool const is_dispensable = placement_.successors() >= placement_.write_quorum();
    bool const steps_down = store_.disk_error() && is_dispensable;
    std::uint32_t const weight = steps_down ? 0 : weight_;
    if (weight == announcement_.weight || (!steps_down && is_dispensable && node_.now() < stepped_down_until_)) return;
    announcement_.weight = weight;
    announcement_.is_standby = steps_down;
    stepped_down_until_ = node_.now() + disk_hold_time;
    announce();
    if (steps_down) server_.abandon_disk_waits();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
