// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of data/detail/partitioned_machine.hpp.
#ifndef PEERKIT_DATA_IMPL_PARTITIONED_MACHINE_IPP
#define PEERKIT_DATA_IMPL_PARTITIONED_MACHINE_IPP

#include <peerkit/data/detail/partitioned_machine.hpp>

#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL partitioned_machine::partitioned_machine(host& node, map_options const& options,
                                                      partition_options const& division)
    : map_machine{node, options, partition_count},
      role_{division.copies, division.confirmations, division.weight, division.weight != 0, division.zone},
      placement_{group_, division.wait_for_return}, handover_{group_, held_, placement_},
      server_{group_, held_, placement_, handover_}, client_{group_, placement_, division.allow_fewer} {}

PEERKIT_DECL void partitioned_machine::begin() { role_.may_hold = role_.may_hold || held_.size() != 0; }

PEERKIT_DECL void partitioned_machine::get(std::string_view key, duration timeout, value_handler done,
                                           interest is_wanted) {
    if (auto const checked = holdings::check(key, {}, {}); !checked) return done(fail(checked.error()));
    catch_up();
    std::size_t const partition = partition_of(key);
    if (!server_.can_read(partition)) return client_.read(key, timeout, std::move(done), std::move(is_wanted));
    auto const value = server_.read(partition, key);
    done(value ? std::optional{std::string{*value}} : std::nullopt);
}

PEERKIT_DECL void partitioned_machine::set(std::string_view key, std::optional<byte_view> value,
                                           value_options const& options, duration timeout, value_handler done,
                                           interest is_wanted) {
    if (auto const checked = holdings::check(key, value.value_or(byte_view{}), options); !checked)
        return done(fail(checked.error()));
    if (options.with_writer) return done(fail(data_error::bad_option, 0, "with_writer"));
    catch_up();
    client_.write(key, value, options.time_to_live, timeout, std::move(done), std::move(is_wanted));
}

PEERKIT_DECL void partitioned_machine::hand_over(duration timeout, completion done) {
    give_up_share();
    handing_over_.emplace(saturating_add(node_.now(), timeout), std::move(done));
    node_.wake_at(node_.now());
}

PEERKIT_DECL std::vector<node_id> partitioned_machine::owners(std::string_view key) {
    catch_up();
    std::vector<node_id> found;
    for (placement::holder const& one : placement_.owners(partition_of(key))) found.push_back(one.id);
    return found;
}

PEERKIT_DECL map_status partitioned_machine::status() const {
    return {held_.values(),
            held_.size(),
            placement_.holders().size(),
            handover_.incoming() + handover_.outgoing(),
            handover_.knows_sources(),
            held_.disk_error()};
}

PEERKIT_DECL std::function<std::size_t()> partitioned_machine::backlog(bool leaves) {
    if (leaves) give_up_share();
    return [this, leaves, writes = client_.backlog()] {
        bool const has_successor = !placement_.owners(0).empty();
        return writes() + (leaves && has_successor ? handover_.outgoing() : 0);
    };
}

PEERKIT_DECL void partitioned_machine::on_request(node_id const& from, gossip::request_id id, byte_view payload) {
    auto request = group_.open(from, id, payload);
    if (!request) return;
    catch_up();
    switch (request->kind) {
    case request_kind::read_key: return server_.on_read(*request);
    case request_kind::write_key: return server_.on_write(*request);
    case request_kind::copy_record: return server_.on_copy(*request);
    case request_kind::look_up_record: return server_.on_look_up(*request);
    case request_kind::list_partitions: return handover_.on_list_request(*request);
    case request_kind::open_comparison: return comparison::answer_opening(group_, held_, *request, {});
    case request_kind::compare_ranges: return comparison::answer_ranges(group_, held_, *request);
    default: return group_.refuse(id, data_error::malformed);
    }
}

PEERKIT_DECL void partitioned_machine::on_event(gossip::event const& e) {
    if (group_.on_event(e)) {
        members_changed_ = true;
        if (group_.find(e.subject) == nullptr) held_.clock().forget(e.subject);
    }
    was_away_ = was_away_ || e.kind == gossip::event_kind::self_refuted;
    if (members_changed_ || was_away_) node_.wake_at(node_.now());
}

PEERKIT_DECL void partitioned_machine::on_tick() {
    time_point const now = node_.now();
    group_.on_tick();
    if (!has_joined_ && group_.is_settled()) { // not before, or it would take itself for the only holder
        has_joined_ = members_changed_ = true;
        group_.announce(0, role_.encode());
    }
    members_changed_ = members_changed_ || now >= placement_.next_deadline();
    catch_up();
    held_.on_tick();
    handover_.on_tick();
    client_.on_tick();
    std::size_t const left = handing_over_.empty() ? 0 : handover_.outgoing();
    while (!handing_over_.empty() && (left == 0 || handing_over_.begin()->first <= now)) {
        result<void> const outcome = left == 0 ? result<void>{} : fail(data_error::not_handed_over, left);
        handing_over_.extract(handing_over_.begin()).mapped()(outcome);
    }
    node_.wake_at(now + tick_period);
}

PEERKIT_DECL void partitioned_machine::on_stop() {
    group_.erase_entries();
    client_.stop();
    handing_over_.clear();
}

PEERKIT_DECL void partitioned_machine::on_stored() {
    server_.on_stored();
    node_.wake_at(node_.now() + std::chrono::milliseconds{10}); // for the reports of the handover
}

PEERKIT_DECL void partitioned_machine::catch_up() {
    time_point const now = node_.now();
    time_point const before = std::exchange(last_input_, now);
    if (!has_joined_) return;
    bool const was_away = std::exchange(was_away_, false) || (before != never && now - before > long_pause);
    bool const view_changed = std::exchange(members_changed_, false) && placement_.update();
    if (was_away || view_changed) handover_.restart(was_away);
}

PEERKIT_DECL void partitioned_machine::give_up_share() {
    if (std::exchange(role_.weight, 0) == 0 || !has_joined_) return;
    group_.announce(0, role_.encode());
    group_.put_entries(); // a node that leaves takes no entries later
    members_changed_ = true;
    catch_up();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
