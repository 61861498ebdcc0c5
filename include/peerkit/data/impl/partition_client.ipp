// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of data/detail/partition_client.hpp.
#ifndef PEERKIT_DATA_IMPL_PARTITION_CLIENT_IPP
#define PEERKIT_DATA_IMPL_PARTITION_CLIENT_IPP

#include <peerkit/data/detail/partition_client.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void partition_client::read(std::string_view key, duration timeout, value_handler done,
                                         map_machine::interest is_wanted) {
    byte_sink body;
    body.reserve(key.size() + 2);
    body.text(key);
    send(std::make_shared<call>(call{request_kind::read_key, partition_of(key),
                                     saturating_add(group_.node().now(), timeout), std::move(done),
                                     std::move(is_wanted), body.take()}));
}

PEERKIT_DECL void partition_client::write(std::string_view key, std::optional<byte_view> value, duration time_to_live,
                                          duration timeout, value_handler done, map_machine::interest is_wanted) {
    byte_sink body;
    body.reserve(key.size() + value.value_or(byte_view{}).size() + 16);
    body.u8(static_cast<std::uint8_t>((value ? 0U : 1U) | (allows_fewer_ ? 2U : 0U)));
    body.varint(static_cast<std::uint64_t>(time_to_live.count()));
    body.text(key);
    body.block(value.value_or(byte_view{}));
    open_writes_.insert(open_writes_.end(), ++writes_);
    send(std::make_shared<call>(call{request_kind::write_key, partition_of(key),
                                     saturating_add(group_.node().now(), timeout), std::move(done),
                                     std::move(is_wanted), body.take(), writes_}));
}

PEERKIT_DECL std::function<std::size_t()> partition_client::backlog() const {
    return [this, last = writes_] {
        return static_cast<std::size_t>(std::distance(open_writes_.begin(), open_writes_.upper_bound(last)));
    };
}

PEERKIT_DECL void partition_client::on_tick() {
    time_point const now = group_.node().now();
    if (ahead_.size() > 2 * placement_.holders().size()) ahead_.clear(); // most of them have gone
    while (!waiting_.empty() && waiting_.begin()->first <= now) {
        call_pointer const next = std::move(waiting_.extract(waiting_.begin()).mapped());
        if (now >= next->deadline || (next->is_wanted && !next->is_wanted()))
            end(*next, fail(next->why));
        else
            send(next);
    }
    while (auto const expired = queue_.expired(now)) {
        call_pointer const late = queue_.take(*expired);
        end(*late, late->attempts == 0 ? fail(gossip::gossip_error::too_many_requests) : fail(late->why));
    }
    if (!waiting_.empty()) group_.node().wake_at(waiting_.begin()->first);
    group_.node().wake_at(queue_.next_deadline());
}

PEERKIT_DECL placement::holder const* partition_client::owner_for(call const& what) const noexcept {
    std::vector<placement::holder> const& owners = placement_.owners(what.partition);
    if (owners.empty()) return nullptr;
    bool const any_owner_will_do = what.kind == request_kind::read_key && placement_.all_confirm();
    return &owners[any_owner_will_do ? what.attempts % owners.size() : 0];
}

PEERKIT_DECL void partition_client::send(call_pointer const& what, bool has_waited) {
    placement::holder const* const to = owner_for(*what);
    if (to == nullptr || (has_waited && what->is_wanted && !what->is_wanted())) {
        if (group_.is_settled()) what->why = data_error::too_few_owners;
        return try_later(what);
    }
    short_id const lane = to->id.short_id();
    if (!has_waited && !queue_.may_begin(lane, places - under_way_)) {
        std::size_t const size = what->body.size() + bytes_of_a_call;
        if (!queue_.fits(size)) return end(*what, fail(gossip::gossip_error::too_many_requests));
        queue_.push(lane, size, what->deadline, what);
        return group_.node().wake_at(what->deadline);
    }
    ++under_way_;
    queue_.on_begun(lane);
    byte_sink question = group::question(what->kind, to->token, what->body.size() + 8);
    std::uint64_t const sent_at = what->kind == request_kind::write_key ? group_.node().wall_clock() : 0;
    if (what->kind == request_kind::write_key) question.u64(sent_at + ahead_[lane]);
    question.raw(what->body);
    group_.ask(to->id, std::move(question), what->deadline - group_.node().now(),
               [this, what, lane, sent_at](result<byte_view> const& outcome) {
                   --under_way_;
                   queue_.on_ended(lane);
                   if (!outcome && outcome.error() == data_error::write_is_late)
                       ahead_[lane] = outcome.error().position() - sent_at;
                   on_answer(what, outcome);
                   while (auto const next = queue_.next(places - under_way_)) send(queue_.take(*next), true);
               });
}

PEERKIT_DECL void partition_client::on_answer(call_pointer const& to, result<byte_view> const& outcome) {
    if (outcome && to->kind == request_kind::write_key) return end(*to, std::nullopt);
    if (outcome && outcome->empty()) return end(*to, fail(data_error::malformed));
    if (outcome && outcome->front() == std::byte{0}) return end(*to, std::nullopt);
    if (outcome) return end(*to, std::string{as_text(outcome->subspan(1))});

    using enum data_error;
    error const& why = outcome.error();
    if (why == map_full || why == disk_behind || why == not_allowed || why == malformed) return end(*to, fail(why));
    // The last attempt may have had too little time to say anything.
    if (to->attempts == 0 || group_.node().now() < to->deadline) to->why = why;
    try_later(to);
}

PEERKIT_DECL void partition_client::try_later(call_pointer const& what) {
    time_point const at = group_.node().now() + std::chrono::milliseconds{5U << std::min(what->attempts++, 5U)};
    group_.node().wake_at(waiting_.emplace(std::min(at, what->deadline), what)->first);
}

PEERKIT_DECL void partition_client::end(call& what, result<std::optional<std::string>> outcome) {
    if (what.number != 0) open_writes_.erase(what.number);
    what.done(std::move(outcome));
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
