// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/io/node_runtime.hpp.
#ifndef PEERKIT_NODE_IO_NODE_RUNTIME_IPP
#define PEERKIT_NODE_IO_NODE_RUNTIME_IPP

#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/node/io/node_runtime.hpp>

#include <cerrno>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

/// Whether a failed search shows that the source lists no peers or does not exist, as opposed to being unreachable.
[[nodiscard]] inline bool means_no_peers(std::optional<error> const& failure) noexcept {
    using enum discovery::discovery_error;
    if (failure == unavailable) return failure->position() == ENOENT;
    return failure == unresolved || failure == nobody_found || failure == unsupported || failure == not_running;
}

} // namespace detail

PEERKIT_DECL node_runtime::node_runtime(asio::any_io_executor on, options from)
    : node_context{std::move(on), std::move(from.logic), from.tunables}, sockets_{std::move(from.sockets)},
      local_{from.local}, search_{*this, notices_, std::move(from.search)},
      store_{from.store.where ? std::make_shared<memory_keeper>(executor(), stopping(), std::move(from.store))
                              : nullptr},
      addresses_{*this, notices_, std::move(from.addresses)}, trust_{*this, notices_, std::move(from.trust)},
      requests_{*this, notices_, from.wait_for_room, from.max_waiting_bytes}, random_{std::move(from.random)},
      is_new_cluster_{from.is_new_cluster}, host_name_{std::move(from.host_name)} {
    if (!sockets_) return;
    datagram_handle_ = sockets_->datagrams().native_handle();
    datagrams_ = std::move(from.datagrams);
    if (!datagrams_)
        datagrams_ = udp_transport{std::move(sockets_->datagrams()), sockets_->system_family(), from.send_queue,
                                   counters(), addresses_.routes()};
    connections_ = std::make_unique<detail::tcp_connections>(*this, addresses_, *sockets_);
}

PEERKIT_DECL result<void> node_runtime::start() {
    if (stopped()) return fail(net_error::stopped);
    if (started()) return fail(net_error::already_started);
    auto const alive = shared_from_this();
    return guarded([this] { return begin(); });
}

PEERKIT_DECL asio::awaitable<void> node_runtime::leave(std::shared_ptr<node_runtime> self) {
    if (self->running()) {
        if (!self->left_) self->left_ = std::make_shared<gate>(self->executor());
        auto const left = self->left_;
        auto const said_farewell = self->search_.deregister();
        // The engine's own patience ends in an event, too; this is for the case that it does not come.
        duration const patience =
            saturating_add(time_point{}, self->tunables().leave_patience).time_since_epoch() + std::chrono::seconds{1};
        watchdog const guard{self->executor(), self->stopping(), patience, [left] { left->open(); }};
        if (self->logic().running()) {
            self->logic().leave(self->now(), self->outbox());
            self->carry_out();
        }
        co_await left->wait();
        co_await said_farewell->wait();
        if (self->store_) co_await memory_keeper::flush(self->store_, store_patience);
    }
    self->stop();
}

PEERKIT_DECL asio::awaitable<void> node_runtime::await_join(std::shared_ptr<node_runtime> self, duration timeout,
                                                            std::shared_ptr<pending_operation> caller) {
    if (auto const ready = self->check_running(); !ready) {
        caller->finish({fail(ready.error())});
    } else if (self->logic().engine().joined()) {
        caller->finish({});
    } else {
        std::erase_if(self->joining_, [](auto const& other) { return other->finished(); }); // cancelled ones
        std::weak_ptr const waiting = self->joining_.emplace_back(std::move(caller));
        if (timeout == duration::max()) co_return;
        co_await detail::pause_till(self->executor(), self->stopping(), saturating_add(self->now(), timeout));
        if (auto const late = waiting.lock()) late->finish({fail(net_error::not_joined)});
    }
}

PEERKIT_DECL asio::awaitable<void> node_runtime::await_settled(std::shared_ptr<node_runtime> self, duration timeout,
                                                               std::shared_ptr<pending_operation> caller) {
    time_point const deadline = saturating_add(self->now(), timeout);
    duration const period = self->tunables().probe_period;
    while (!caller->finished()) {
        if (auto const running = self->check_running(); !running) co_return caller->finish({fail(running.error())});
        bool const knows_members = self->knows_members() && !self->may_have_unseen_peers();
        bool const is_quiet = self->now() - self->last_member_change_ >= 2 * period &&
                              self->logic().engine().count(membership::member_state::suspect) == 0;
        if (knows_members && is_quiet) co_return caller->finish({});
        bool const has_joined = knows_members || self->logic().alive_count() > 1;
        if (self->now() >= deadline)
            co_return caller->finish({fail(has_joined ? net_error::not_settled : net_error::not_joined)});
        co_await detail::pause_till(self->executor(), self->stopping(), std::min(deadline, self->now() + period / 10));
    }
}

PEERKIT_DECL bool node_runtime::expects_cluster() {
    if (is_new_cluster_) return false;
    using peerkit::node::drop_reason;
    peerkit::node::discovery_report const report = search_.explain();
    // Only a list that the user wrote can show that there is nobody else. Any other source may be missing the cluster.
    auto const is_complete_list = [](peerkit::node::source_report const& source) {
        bool const is_list = source.name == "static" || source.name == "file" || source.name == "environment";
        return is_list && (!source.why || source.why == discovery::discovery_error::nobody_found);
    };
    auto const is_self = [](peerkit::node::candidate_report const& seed) {
        return seed.dropped == drop_reason::own_id || seed.dropped == drop_reason::own_address;
    };
    return !report.warnings.empty() || !std::ranges::all_of(report.sources, is_complete_list) ||
           !std::ranges::all_of(report.candidates, is_self);
}

PEERKIT_DECL void node_runtime::abandon() noexcept {
    subscribers_.clear();
    notices_.set_handler(nullptr);
    handlers_.clear();
    stop();
}

PEERKIT_DECL void node_runtime::carry_out() {
    members_.on_input();
    if (carrying_out_) return;
    empty_outbox();
    while (requests_.has_queued() && requests_.send_queued()) empty_outbox();
    if (stopped()) return;
    set_timer();
    if (std::uint64_t const accepted = logic().engine().revocations().accepted;
        store_ && accepted != store_->revocations())
        store_->on_revocations(accepted, now());
    notices_.emit_new_problems();
}

PEERKIT_DECL result<void> node_runtime::begin() {
    if (auto const done = logic().start(now(), outbox()); !done) return done;
    set_started();
    initial_entries_.apply(logic(), now());
    last_member_change_ = now();
    search_.start(store_);
    if (store_) begin_storing();
    trust_.apply_initial_access();
    if (stopped()) return {}; // by a handler that was given a notice
    search_.open_local_link(sockets_ && sockets_->dual() ? ip_address{} : local_.address);
    addresses_.start();
    trust_.watch_files();
    wait_until(next_deadline());
    carry_out();
    return {};
}

PEERKIT_DECL void node_runtime::begin_storing() {
    // The keeper forgets all three functions when the node stops.
    auto state = [this] {
        store::stored_state saved =
            store::write_down(logic(), store_->registries(), now(),
                              wall_time().time_since_epoch() / std::chrono::milliseconds{1}, search_.scope());
        if (logic().engine().self().name == host_name_) saved.settings.erase("name"); // so that it follows the host
        return saved;
    };
    auto on_written = [this] {
        call_logic([](logic_type& kept, time_point at, gossip::outbox& out) { kept.on_kept(at, out); });
    };
    store_->begin(std::move(state), notices_.as_handler(), std::move(on_written));
}

PEERKIT_DECL void node_runtime::end() {
    auto const alive = shared_from_this();
    subscribers_.close();
    timer_.cancel();
    members_.stop();
    if (sockets_) {
        datagrams_.stop();
        sockets_->close();
        connections_->stop();
    }
    requests_.stop();
    for (auto const& caller : std::exchange(joining_, {})) caller->finish({fail(net_error::stopped)});
}

PEERKIT_DECL void node_runtime::listen() {
    std::weak_ptr<node_runtime> const weak = share(*this);
    datagrams_.report_unreachable([weak](ip_endpoint const& where) {
        auto const self = weak.lock();
        if (!self || self->stopped()) return;
        self->call_logic(
            [&](logic_type& logic, time_point now, gossip::outbox& out) { logic.on_unreachable(where, now, out); });
    });
    datagrams_.start([weak](std::span<arrived_datagram const> arrived) {
        auto const self = weak.lock();
        if (self && !self->stopped()) self->guarded([&] { self->on_datagrams(arrived); });
    });
    connections_->listen();
}

PEERKIT_DECL void node_runtime::on_datagrams(std::span<arrived_datagram const> arrived) {
    for (arrived_datagram const& one : arrived) addresses_.refresh_addresses_for(one.from.address);
    time_point const at = now();
    auto const bytes_at = [&](std::size_t i) { return i < arrived.size() ? arrived[i].bytes : byte_span{}; };
    for (std::size_t i = 0; i < arrived.size(); ++i) {
        logic().expect_following(bytes_at(i + 1), bytes_at(i + 2));
        logic().on_datagram(arrived[i].bytes, arrived[i].from, at, outbox());
    }
    carry_out_and_complete();
}

PEERKIT_DECL void node_runtime::set_timer() {
    time_point const due = next_deadline();
    if (due < armed_ && due <= now()) {
        tick_soon();
    } else if (due < armed_ || (armed_ != time_point::min() && due - armed_ > most_early)) {
        armed_ = time_point::min(); // `on_timer` looks again
        timer_.cancel();
    }
}

PEERKIT_DECL void node_runtime::tick_soon() {
    if (std::exchange(ticks_soon_, true)) return;
    detail::post_task(executor(), [self = share(*this)] {
        self->ticks_soon_ = false;
        if (self->stopped()) return;
        self->guarded([&] { self->logic().on_tick(self->now(), self->outbox()); });
        self->handlers_.on_keys_checked();
        self->carry_out();
    });
}

PEERKIT_DECL void node_runtime::wait_until(time_point deadline) {
    if (stopped()) return;
    timer_.expires_at(armed_ = deadline);
    timer_.async_wait([self = share(*this)](asio::error_code) { self->guarded([&] { self->on_timer(); }); });
}

PEERKIT_DECL void node_runtime::on_timer() {
    armed_ = time_point::min();
    if (stopped()) return;
    if (time_point const at = now(); next_deadline() <= at) {
        logic().on_tick(at, outbox());
        carry_out();
    }
    wait_until(next_deadline());
}

PEERKIT_DECL void node_runtime::empty_outbox() {
    if (outbox().empty()) return handlers_.on_outbox_empty();
    carrying_out_ = true;
    detail::at_exit const cleans{[this] {
        outbox().clear();
        carrying_out_ = false;
        handlers_.on_outbox_empty();
    }};
    guarded([this] {
        for (std::size_t i = 0; i < outbox().size() && !stopped(); ++i) carry_out_action(i);
        if (datagrams_ && !stopped()) datagrams_.flush();
    });
}

PEERKIT_DECL void node_runtime::carry_out_action(std::size_t index) {
    using enum gossip::action_kind;
    gossip::outbox const& all = outbox();
    gossip::action const action = all[index];
    if (simulation() != nullptr && simulation()->intercept(action)) return;
    bool const only_sends = action.kind == send_datagram && !addresses_.needs_refresh_for(action.to.address);
    if (only_sends) return datagrams_.send(action.to, action.bytes);
    // What is about to happen may grow the outbox, and with it move the bytes that are still to be sent.
    if (datagrams_) datagrams_.flush();
    switch (action.kind) {
    case send_datagram: // to others, loopback is not this machine
        if (!addresses_.refresh_addresses_for(action.to.address)) datagrams_.send(action.to, all[index].bytes);
        return;
    case send_frame: {
        bool const more =
            index + 1 < all.size() && all[index + 1].kind == send_frame && all[index + 1].stream == action.stream;
        return connections_->send(action.stream, action.bytes, more);
    }
    case open_stream: return connections_->open(action.stream, action.to);
    case close_stream: return connections_->close(action.stream);
    case gossip::action_kind::listen: return this->listen();
    case run_discovery: return search_.search();
    case resolve_address: return search_.reverse_lookup(action.to.address);
    case persist: return on_own_record(action.bytes);
    case notify: return emit_event(*action.what);
    case deliver: return dispatch_message(*action.message, action.bytes);
    }
}

PEERKIT_DECL void node_runtime::emit_event(gossip::event const& in_outbox) {
    using enum gossip::event_kind;
    gossip::event const event = in_outbox; // a copy, because a handler may grow the outbox
    subscribers_.enqueue(event);
    if (store_ && event.kind <= member_removed) store_->touch();
    if (event.kind == member_up || event.kind == member_dead || event.kind == member_left ||
        event.kind == member_restarted)
        last_member_change_ = now();
    if (event.kind == announced) {
        bool const may_get_answers = event.count != 0 || search_.is_searching();
        duration const patience = may_get_answers ? 3 * tunables().probe_period : duration{};
        knows_members_at_ = std::min(knows_members_at_, now() + patience);
    }
    if (event.kind == discovery_found || (event.kind == discovery_failed && detail::means_no_peers(event.what)))
        has_search_result_ = true;
    if (event.kind == joined) {
        knows_members_at_ = time_point::min();
        for (auto const& caller : std::exchange(joining_, {})) caller->finish({});
    }
    if (event.kind == discovery_started || event.kind == discovery_found || event.kind == discovery_failed ||
        event.kind == join_failed || event.kind == member_up)
        search_.log_if_alone();
    if (event.kind == address_observed) addresses_.on_address_observed();
    subscribers_.call_handlers(event);
    if (event.kind == self_left && left_) left_->open();
}

PEERKIT_DECL void node_runtime::dispatch_message(gossip::delivery const& delivery, byte_view payload) {
    using enum gossip::delivery_kind;
    if (delivery.kind == response || delivery.kind == confirmed || delivery.kind == failed)
        requests_.finish(delivery, payload);
    else if (delivery.kind == request && delivery.topic.view() == wire::keys_topic)
        spawn(answer_key_request(share(*this), delivery, {payload.begin(), payload.end()}));
    else
        handlers_.dispatch(delivery, payload);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
