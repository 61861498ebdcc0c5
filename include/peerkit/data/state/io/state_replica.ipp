// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/state/io/state_replica.hpp.
#ifndef PEERKIT_DATA_STATE_IO_STATE_REPLICA_IPP
#define PEERKIT_DATA_STATE_IO_STATE_REPLICA_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/state/io/state_replica.hpp>

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL state_replica::state_replica(node_base& node, std::string_view name,
                                          std::shared_ptr<data_link> const& link, functions state,
                                          data::shared_state_options const& options)
    : node_{node.ref()}, name_{name}, topic_{std::string{topic_prefix} + name_}, state_{std::move(state)},
      options_{options}, link_{link},
      streams_{streams::on_link(link, {.max_streams = 32, .max_streams_per_member = 8})},
      closes_with_node_{node.stopping(), [this] { close(); }}, queue_{options.max_queue_bytes} {}

PEERKIT_DECL result<void> state_replica::open() {
    auto listener = streams_.listen("state");
    if (!listener) return fail(listener.error());
    listener_ = std::move(*listener);
    link_->serves_while_leaving = true;
    if (auto const announced = node_->put_for_session(topic_, "syncing"); !announced) return announced;
    events_ = node_->add_event_handler([this](gossip::event const& event) { on_event(event); });
    backlog_ = node_->add_backlog([this](bool is_leaving) { return backlog(is_leaving); });
    link_->report_troubles([this] { return troubles(); });
    if (node_->running()) start();
    return node_->on_message(topic_, [this](gossip::incoming const& message) { on_message(message); });
}

PEERKIT_DECL void state_replica::close() {
    if (is_closed()) return;
    auto const keep_alive = shared_from_this();
    if (node_ && node_->running()) broadcast_batches();
    for (signal const& waiting : {stop_, ready_or_closed_, wakes_sender_, wakes_rounds_}) wake(waiting);
    events_.reset();
    backlog_.reset();
    link_->close();
    if (!node_ || node_->stopping()->stopped()) return;
    node_->remove_handler(topic_);
    static_cast<void>(node_->erase(topic_)); // fails only if the node is leaving
}

PEERKIT_DECL void state_replica::start() {
    is_started_ = true;
    node_->spawn(send_updates(shared_from_this()));
    node_->spawn(run_rounds(shared_from_this()));
    for (int i = 0; i < responders; ++i) node_->spawn(serve_rounds(shared_from_this()));
}

PEERKIT_DECL void state_replica::on_event(gossip::event const& event) {
    using enum gossip::event_kind;
    if (!is_started_) return start();
    bool const has_closed = event.kind == entry_erased && event.key.view() == topic_; // or restarted
    if (has_closed || event.kind == member_dead || event.kind == member_left) confirmed_.erase(event.subject);
    if (event.kind == joined) joined_at_ = link_->now();
    if (event.kind == joined || event.kind == cluster_merged) return expedite(std::nullopt);
    if (event.kind != broadcasts_lost && event.kind != member_up) return;
    // A member that comes up ready has been cut off. A new one is not ready yet, and fetches the state by itself.
    auto const status = node_->get(event.subject, topic_);
    if (status && (event.kind == broadcasts_lost || as_text(*status) == "ready")) expedite(event.subject);
}

/// A request without a payload asks whether this node has a replica. Any other message is a batch.
PEERKIT_DECL void state_replica::on_message(gossip::incoming const& message) {
    auto const keep_alive = shared_from_this();
    auto const updates = data::detail::parse_update_batch(message.payload);
    for (std::size_t i = 0; updates && i < updates->size(); ++i) {
        static_cast<void>(contain([&] { state_.merge((*updates)[i]); })); // a retry would be rejected too
        if (is_closed()) return;
    }
    if (message.what.kind != gossip::delivery_kind::request) return;
    if (updates || message.payload.empty())
        static_cast<void>(node_->respond(message.what.request, byte_view{})); // fails if the sender has given up
    else
        static_cast<void>(node_->decline(message.what.request));
}

PEERKIT_DECL std::vector<peerkit::node::trouble> state_replica::troubles() const {
    std::string const subject = "the shared state " + in_quotes(name_);
    std::vector<peerkit::node::trouble> found;
    if (is_too_large_)
        found.push_back({.why = error{data::data_error::state_too_large, options_.max_state_bytes},
                         .text = subject + " exceeds " + std::to_string(options_.max_state_bytes) +
                                 " bytes, so replicas cannot sync it; raise max_state_bytes on every node"});
    if (!is_ready_) {
        bool const is_alone = link_->has_failed_to_join();
        found.push_back({.why = data::data_error::not_ready,
                         .text = subject + (is_alone ? " is waiting for this node to join its cluster; to start one "
                                                       "from this node alone, set new_cluster"
                                                     : " has not finished its initial sync"),
                         .lasting = true});
    }
    return found;
}

PEERKIT_DECL result<void> state_replica::contain(std::function<void()> const& call) {
    if (is_closed()) return fail(net_error::stopped);
    try {
        call();
    } catch (...) {
        link_->report_exception("the shared state " + in_quotes(name_));
        return fail(net_error::handler_failed);
    }
    if (is_closed()) return fail(net_error::stopped);
    return {};
}

PEERKIT_DECL std::optional<node_id> state_replica::random_replica(bool must_be_ready) {
    auto const replicas =
        node_->ids({.others = true, .unsuspected = true, .entry = must_be_ready ? topic_ + "=ready" : topic_});
    if (replicas.empty()) return std::nullopt;
    return replicas[static_cast<std::size_t>(node_->random() % replicas.size())];
}

PEERKIT_DECL asio::awaitable<void> state_replica::pause(signal& until_woken, time_point deadline) const {
    until_woken = is_closed() ? stop_ : std::make_shared<stop_state>();
    return pause_till(link_->executor(), until_woken, deadline);
}

// ---- Updates --------------------------------------------------------------------------------------------------------

PEERKIT_DECL result<void> state_replica::publish(std::string_view key, byte_view update) {
    if (is_closed()) return fail(net_error::stopped);
    if (auto const accepting = node_->check_accepting(); !accepting && accepting.error() != net_error::not_started)
        return accepting;
    if (auto const room = queue_.check_room(key, update.size()); !room) return room;
    auto const keep_alive = shared_from_this();
    state_.merge(update);
    queue_.push(key, update);
    wake(wakes_sender_);
    return {};
}

PEERKIT_DECL asio::awaitable<void> state_replica::send_updates(pointer self) {
    while (!self->is_closed()) {
        if (self->queue_.has_unsent()) {
            self->broadcast_batches();
            co_await pause_for(self->link_->executor(), self->stop_, linger);
        } else {
            co_await self->pause(self->wakes_sender_, never);
        }
    }
}

PEERKIT_DECL void state_replica::broadcast_batches() {
    // A broadcast carries out the node's pending actions, whose handlers may close this replica or flush.
    if (std::exchange(is_broadcasting_, true)) return;
    at_exit const done{[this] { is_broadcasting_ = false; }};
    while (!is_closed() && queue_.has_unsent() && node_->knows_members()) {
        std::string const& batch = queue_.next_unsent();
        // Whoever a lone node meets later gets its updates by anti-entropy.
        if (node_->alive_count() > 1 && !node_->broadcast(topic_, batch)) return;
        queue_.mark_sent();
    }
}

// ---- Flushing -------------------------------------------------------------------------------------------------------

PEERKIT_DECL backlog_count state_replica::backlog(bool is_leaving) {
    auto const self = shared_from_this();
    broadcast_batches();
    queue_.pack_all();
    awaited_ = queue_.packed();
    std::shared_ptr<void> waiting = flushes_.lock();
    if (!waiting) flushes_ = waiting = std::make_shared<bool>();
    if (!is_closed() && !std::exchange(is_delivering_, true)) node_->spawn(deliver_awaited(self));
    return [weak = weak_from_this(), waiting, end = awaited_, is_leaving] {
        auto const replica = weak.lock();
        return replica && !replica->is_closed() ? replica->count_undelivered(end, is_leaving) : 0;
    };
}

PEERKIT_DECL std::size_t state_replica::count_undelivered(std::uint64_t end, bool is_leaving) const {
    if (end == 0) return 0;
    std::vector<node_id> const replicas = quorum_members();
    if (replicas.empty() && is_leaving) {
        // The last replica has nobody to deliver to. But dead ones may only be cut off, and a join is followed by news.
        auto const is_dead = [](gossip::member_view const& m) { return m.state() == membership::member_state::dead; };
        bool const may_exist = link_->now() < joined_at_ + 2 * min_gap ||
                               !node_->ids({.departed = true, .entry = topic_, .where = is_dead}).empty();
        if (!may_exist) return 0;
    }
    // A leaving node cannot broadcast, so the replicas outside the quorum get the rest by anti-entropy.
    std::uint64_t delivered = replicas.empty() ? 0 : is_leaving ? end : std::min(end, queue_.sent());
    for (node_id const& replica : replicas) delivered = std::min(delivered, confirmed_by(replica));
    return static_cast<std::size_t>(end - delivered);
}

PEERKIT_DECL asio::awaitable<void> state_replica::deliver_awaited(pointer self) {
    while (!self->is_closed() && !self->flushes_.expired()) {
        bool has_progressed = false;
        for (node_id const& replica : self->quorum_members()) {
            if (self->is_closed() || self->confirmed_by(replica) >= self->awaited_) continue;
            bool const is_delivered = co_await self->deliver_to(replica);
            has_progressed = has_progressed || is_delivered;
        }
        if (has_progressed)
            self->link_->postpone_leave();
        else
            co_await pause_for(self->link_->executor(), self->stop_, linger);
    }
    self->is_delivering_ = false;
}

PEERKIT_DECL asio::awaitable<bool> state_replica::deliver_to(node_id replica) {
    constexpr std::uint64_t few = 16;
    std::uint64_t const next = confirmed_by(replica);
    if (next < queue_.first() || awaited_ - next > few + state_size_ / limits::payload) {
        auto const exchanged = co_await exchange_with(replica);
        co_return exchanged.has_value();
    }
    auto const session = node_->run_of(replica);
    byte_view const batch = as_bytes(queue_.batch(next));
    outgoing_request request{.to = replica,
                             .topic = topic_,
                             .payload = {batch.begin(), batch.end()},
                             .timeout = std::chrono::seconds{2},
                             .waits = true,
                             .while_leaving = true};
    auto const response = co_await node_->request(std::move(request));
    if (response && confirmed_by(replica) >= next) confirm(replica, session, next + 1);
    co_return response.has_value();
}

PEERKIT_DECL std::vector<node_id> state_replica::quorum_members() const {
    std::vector<std::tuple<bool, std::uint64_t, node_id>> ranked;
    static_cast<void>(node_->ids({.others = true, .entry = topic_, .where = [&](gossip::member_view const& m) {
                                      ranked.emplace_back(m.state() == membership::member_state::alive,
                                                          confirmed_by(m.id()), m.id());
                                      return false;
                                  }}));
    std::ranges::sort(ranked, std::greater{});
    std::vector<node_id> members;
    for (std::size_t i = 0; i < std::min(quorum, ranked.size()); ++i) members.push_back(std::get<node_id>(ranked[i]));
    return members;
}

PEERKIT_DECL std::uint64_t state_replica::confirmed_by(node_id const& replica) const {
    auto const found = confirmed_.find(replica);
    return found == confirmed_.end() ? 0 : found->second;
}

/// @param session the replica's when the delivery began
PEERKIT_DECL void state_replica::confirm(node_id const& replica, std::optional<std::uint64_t> session,
                                         std::uint64_t end) {
    if (is_closed() || end <= confirmed_by(replica) || node_->run_of(replica) != session) return;
    confirmed_[replica] = end;
    std::vector<node_id> const replicas = quorum_members();
    for (node_id const& member : replicas) end = std::min(end, confirmed_by(member));
    queue_.release(end);
}

// ---- Anti-entropy ---------------------------------------------------------------------------------------------------

PEERKIT_DECL asio::awaitable<void> state_replica::run_rounds(pointer self) {
    data_link& link = *self->link_;
    for (duration backoff = std::chrono::milliseconds{20};; backoff = std::min<duration>(2 * backoff, min_gap)) {
        bool const is_synced = co_await self->sync_initially();
        if (self->is_closed()) co_return;
        if (is_synced) break;
        co_await self->pause(self->wakes_rounds_,
                             saturating_add(link.now(), self->is_too_large_ ? self->options_.sync_period : backoff));
    }
    self->is_ready_ = true;
    wake(self->ready_or_closed_);
    static_cast<void>(self->node_->put_for_session(self->topic_, "ready")); // fails only if the node is leaving

    // The first round comes early, for the updates of members that did not know this node yet.
    for (duration gap = 2 * min_gap; !self->is_closed();) {
        duration const for_size = std::chrono::microseconds{self->state_size_};
        gap = std::max(gap, for_size);
        duration const jitter{static_cast<duration::rep>(link.random() % static_cast<std::uint64_t>(gap.count() / 4))};
        self->next_round_ = std::min(self->next_round_, saturating_add(link.now(), gap - jitter));
        co_await pause_for(link.executor(), self->stop_, min_gap);
        while (!self->is_closed() && link.now() < self->next_round_)
            co_await self->pause(self->wakes_rounds_, self->next_round_);
        if (self->is_closed()) co_return;

        self->next_round_ = never;
        auto partner = std::exchange(self->next_partner_, std::nullopt);
        if (!partner) partner = self->random_replica(true);
        bool has_failed = false;
        if (partner) {
            auto const outcome = co_await self->exchange_with(*partner);
            has_failed = !outcome && !self->is_too_large_;
        }
        gap = has_failed ? std::min<duration>(2 * min_gap, self->options_.sync_period) : self->options_.sync_period;
    }
}

PEERKIT_DECL asio::awaitable<void> state_replica::serve_rounds(pointer self) {
    while (!self->is_closed()) {
        auto incoming = co_await self->listener_->accept(); // NOLINT(bugprone-unchecked-optional-access): set by `open`
        if (!incoming || self->is_closed()) co_return;
        node_id const partner = incoming->peer();
        auto const session = self->node_->run_of(partner);
        std::uint64_t const included = self->queue_.packed();
        state_exchange exchange{std::move(*incoming), self->as_participant()};
        auto const outcome = co_await exchange.respond();
        if (outcome) self->confirm(partner, session, included);
        self->note_outcome(outcome ? std::nullopt : std::optional{outcome.error()});
    }
}

/// Returns whether this replica now has the cluster's state.
PEERKIT_DECL asio::awaitable<bool> state_replica::sync_initially() {
    if (is_closed() || link_->cluster_size() == 0) co_return false;
    if (link_->cluster_size() == 1) {
        using enum membership::member_state;
        co_return !link_->expects_cluster() || (node_->count(left) != 0 && node_->count(dead) == 0);
    }
    if (auto const known = random_replica(true)) {
        auto const was_ready = co_await exchange_with(*known);
        co_return was_ready.value_or(false);
    }
    gossip::member_query const everyone{.others = true};
    auto const answers = co_await node_->request_all(everyone, topic_, byte_view{}, std::chrono::seconds{2});
    if (!answers) co_return false;
    bool is_complete = true;
    for (member_answer const& member : *answers) {
        if (!member.answer) {
            is_complete = is_complete && member.answer.error() == gossip::gossip_error::request_refused;
            continue;
        }
        auto const was_ready = co_await exchange_with(member.from);
        if (was_ready.value_or(false)) co_return true;
        is_complete = is_complete && was_ready;
    }
    co_return is_complete;
}

PEERKIT_DECL asio::awaitable<result<bool>> state_replica::exchange_with(node_id partner) {
    if (is_closed()) co_return fail(net_error::stopped);
    auto connection = co_await streams_.connect(partner, "state");
    if (!connection) co_return fail(connection.error());
    if (is_closed()) co_return fail(net_error::stopped);
    auto const session = node_->run_of(partner);
    std::uint64_t const included = queue_.packed();
    state_exchange exchange{std::move(*connection), as_participant()};
    auto const was_ready = co_await exchange.initiate();
    if (was_ready) confirm(partner, session, included);
    note_outcome(was_ready ? std::nullopt : std::optional{was_ready.error()});
    co_return was_ready;
}

PEERKIT_DECL state_exchange::replica state_replica::as_participant() {
    auto const snapshot = [this]() -> result<std::string> {
        std::string bytes;
        if (auto const taken = contain([&] { bytes = state_.local_state(); }); !taken) return fail(taken.error());
        state_size_ = bytes.size();
        return bytes;
    };
    auto const merge = [this](byte_view bytes) {
        state_size_ = std::max(state_size_, bytes.size());
        return contain([&] { state_.merge(bytes); });
    };
    return {snapshot, merge, stop_, options_.max_state_bytes, is_ready_};
}

PEERKIT_DECL void state_replica::note_outcome(std::optional<error> const& failure) {
    if (failure && *failure != data::data_error::state_too_large) return;
    if (!std::exchange(is_too_large_, failure.has_value()) && failure) link_->notify(*failure, troubles().front().text);
}

PEERKIT_DECL void state_replica::expedite(std::optional<node_id> partner) {
    next_partner_ = partner;
    next_round_ = link_->now();
    wake(wakes_rounds_);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
