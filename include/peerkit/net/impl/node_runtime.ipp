// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node_runtime.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_RUNTIME_IPP
#define PEERKIT_NET_IMPL_NODE_RUNTIME_IPP

#include <peerkit/net/detail/node_runtime.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<void> node_runtime::start() {
    if (stop_->stopped()) return fail(net_error::stopped);
    if (started_) return fail(net_error::already_started);
    auto const alive = self();
    return guarded([this] { return begin(); });
}

PEERKIT_DECL asio::awaitable<void> node_runtime::leave(std::shared_ptr<node_runtime> self) {
    if (self->started_ && !self->stop_->stopped() && (self->logic_->running() || self->left_)) {
        if (!self->left_) {
            self->left_ = std::make_shared<gate>(self->executor_);
            self->said_farewell_ = std::make_shared<gate>(self->executor_);
            self->spawn(say_farewell(self));
        }
        auto const left = self->left_, said_farewell = self->said_farewell_;
        // The engine's own patience ends in an event, too; this is for the case that it does not come.
        duration const patience =
            saturating_add(time_point{}, self->tunables_.leave_patience).time_since_epoch() + std::chrono::seconds{1};
        watchdog guard{self->executor_, self->stop_, patience, [left] { left->open(); }};
        if (self->logic_->running()) {
            self->logic_->leave(self->clock_.now(), self->out_);
            self->carry_out();
        }
        co_await left->wait();
        co_await said_farewell->wait();
        if (self->memory_) co_await memory_keeper::flush(self->memory_, store_patience);
    }
    self->stop();
}

PEERKIT_DECL void node_runtime::answer(gossip::request_id to, byte_view with) {
    if (stop_->stopped()) return;
    ask([&](logic_type& logic, time_point now, gossip::outbox& out) {
        if (logic.respond(to, with, now, out)) return;
        (void)logic.decline(to, now, out);
    });
}

/// Other members decide how often a handler fails, so not every failure is worth a notice.
PEERKIT_DECL void node_runtime::handler_failed(gossip::delivery const& what, std::string_view why) {
    if (stop_->stopped()) return;
    gossip::request_id const waits = what.request != gossip::request_id{} ? what.request : what.confirms;
    if (waits != gossip::request_id{})
        ask([&](logic_type& logic, time_point now, gossip::outbox& out) {
            (void)logic.report_failure(waits, now, out);
        });
    ++failures_;
    time_point const now = clock_.now();
    if (told_failure_ != time_point::min() && now - told_failure_ < std::chrono::seconds{10}) return;
    told_failure_ = now;
    std::string text = "the handler of messages with the topic \"" + std::string{what.topic.view()} + "\" failed";
    if (std::uint64_t const more = std::exchange(failures_, 0) - 1; more != 0)
        text += ", and " + std::to_string(more) + " times before it since the last such line";
    tell_notice({discovery::notice::severity::warning,
                 {net_error::handler_failed, 0, "handler"},
                 text.append(": ").append(why),
                 true});
}

PEERKIT_DECL result<void> node_runtime::begin() {
    if (auto ok = logic_->start(clock_.now(), out_); !ok) return ok;
    started_ = true;
    driver_->run_for(announcing());
    if (memory_) keep_memory();
    if (!access_.admits_all()) set_access(std::exchange(access_, {}));
    if (stop_->stopped()) return {}; // by a handler that was given a notice
    if (make_link_) link_ = make_link_(executor_, stop_);
    if (link_) {
        driver_->browse_with([link = link_](std::shared_ptr<stop_state> stop, discovery::browse_services wanted) {
            return link->browse(std::move(stop), std::move(wanted));
        });
    }
    if (interfaces_) {
        spawn(watch_interfaces(executor_, stop_, std::move(*interfaces_),
                               [runtime = self()](auto const& now) { runtime->interfaces_changed(now); }));
    }
    if (!access_files_.empty() || keys_.has_file()) spawn(follow_files(self()));
    spawn(timer_loop(self()));
    carry_out();
    return {};
}

PEERKIT_DECL void node_runtime::end() {
    auto const alive = self();
    for (auto const& one : std::exchange(channels_, {})) {
        if (auto const channel = one.lock()) channel->close();
    }
    if (feed_) feed_->close();
    datagrams_.stop();
    sockets_.close();
    timer_.cancel();
    links_.clear();
    for (auto const& [id, caller] : std::exchange(waiting_, {})) caller->finish({fail(net_error::stopped)});
    for (auto const& caller : std::exchange(joining_, {})) caller->finish({fail(net_error::stopped)});
}

PEERKIT_DECL void node_runtime::begin_request(outgoing_request what, std::shared_ptr<pending_operation> caller) {
    asio::post(executor_, [on = self(), what = std::move(what), caller = std::move(caller)] {
        on->guarded([&] { on->request(what, caller); });
    });
}

PEERKIT_DECL void node_runtime::request(outgoing_request const& what,
                                        std::shared_ptr<pending_operation> const& caller) {
    if (caller->finished()) return; // cancelled before it began
    if (auto const ready = check_running(); !ready) return caller->finish({fail(ready.error())});
    time_point const now = clock_.now();
    auto const id = what.confirm_only
                        ? logic_->send_reliably(what.to, what.topic, what.payload, what.timeout, now, out_)
                        : logic_->request(what.to, what.topic, what.payload, what.timeout, now, out_);
    if (!id) return caller->finish({fail(id.error())});
    waiting_[*id] = caller;
    // The operation ends before the runtime, which finishes it when it stops.
    caller->on_cancel([this, id = *id] { cancel_request(id); });
    carry_out();
}

PEERKIT_DECL asio::awaitable<void> node_runtime::join(std::shared_ptr<node_runtime> self,
                                                      std::shared_ptr<pending_operation> caller) {
    if (auto const ready = self->check_running(); !ready) {
        caller->finish({fail(ready.error())});
    } else if (self->logic_->engine().joined()) {
        caller->finish({});
    } else {
        std::erase_if(self->joining_, [](auto const& other) { return other->finished(); }); // cancelled ones
        self->joining_.push_back(std::move(caller));
    }
    co_return;
}

PEERKIT_DECL void node_runtime::carry_out() {
    if (carrying_out_) return;
    carrying_out_ = true;
    {
        detail::at_exit const cleans{[this] {
            out_.clear();
            carrying_out_ = false;
        }};
        guarded([this] { carry_out_all(); });
    }
    if (stop_->stopped()) return;
    if (time_point const due = logic_->next_deadline(); due < armed_) {
        if (due <= clock_.now()) {
            tick_soon();
        } else {
            armed_ = time_point::min(); // the timer loop looks again
            timer_.cancel();
        }
    }
    if (logic_->last_trouble() > told_troubles_) tell_troubles();
}

PEERKIT_DECL void node_runtime::tick_soon() {
    if (std::exchange(ticks_soon_, true)) return;
    asio::post(executor_, [on = self()] {
        on->ticks_soon_ = false;
        if (on->stop_->stopped()) return;
        on->guarded([&] { on->logic_->on_tick(on->clock_.now(), on->out_); });
        on->carry_out();
    });
}

PEERKIT_DECL void node_runtime::carry_out_all() {
    for (std::size_t i = 0; i < out_.size() && !stop_->stopped(); ++i) {
        gossip::action const a = out_[i];
        bool const sends = a.kind == gossip::action_kind::send_datagram;
        if (sends && (!at_home_ || a.to.address.is_loopback())) {
            datagrams_.send(a.to, a.bytes);
            continue;
        }
        // What is about to happen may grow the outbox, and with it move the bytes that are still to be sent.
        datagrams_.flush();
        if (!sends)
            carry_out(a);
        else if (!leaves_home(a.to.address))
            datagrams_.send(a.to, out_[i].bytes);
    }
    if (!stop_->stopped()) datagrams_.flush();
}

PEERKIT_DECL void node_runtime::carry_out(gossip::action const& a) {
    switch (a.kind) {
    case gossip::action_kind::send_datagram: return;
    case gossip::action_kind::open_stream: {
        auto const socket = std::make_shared<tcp::socket>(executor_);
        links_[a.stream] = {socket, nullptr};
        ++counted_->streams_dialled;
        return spawn(dial(self(), a.stream, a.to, socket));
    }
    case gossip::action_kind::send_frame: {
        // A stream that has just ended is reported by its own coroutine.
        auto const found = links_.find(a.stream);
        if (found != links_.end() && found->second.stream) found->second.stream->send(a.bytes);
        return;
    }
    case gossip::action_kind::close_stream: return close_link(a.stream);
    case gossip::action_kind::run_discovery:
        if (!left_ && !std::exchange(discovering_, true)) spawn(discover(self()));
        return;
    case gossip::action_kind::persist:
        remember(a.bytes);
        driver_->announcement_changed();
        return publish();
    case gossip::action_kind::resolve_address: return spawn(find_name(self(), a.to.address));
    case gossip::action_kind::notify: return tell(*a.what);
    case gossip::action_kind::deliver: return hand_over(a);
    case gossip::action_kind::listen: listen(); return spawn(accept_loop(self()));
    }
}

PEERKIT_DECL void node_runtime::tell(gossip::event what) {
    ++events_[static_cast<std::size_t>(what.kind)];
    std::erase_if(channels_, [&](std::weak_ptr<event_channel> const& one) {
        auto const channel = one.lock();
        if (channel) channel->push(what);
        return !channel;
    });
    if (feed_) feed_->push(what);
    if (memory_ && what.kind <= gossip::event_kind::member_removed) memory_->touch();
    if (what.kind == gossip::event_kind::joined) {
        for (auto const& caller : std::exchange(joining_, {})) caller->finish({});
    }
    if (what.kind == gossip::event_kind::address_observed && advertise_interfaces_)
        interfaces_changed(list_interfaces());
    bool unused = false;
    for (std::size_t i = 0; i < listeners_.size() && !stop_->stopped(); ++i) { // a handler may add others
        auto const handler = listeners_[i].lock();
        if (handler) (*handler)(what);
        unused = unused || !handler;
    }
    if (unused) std::erase_if(listeners_, is_unused);
    if (auto const handler = on_event_; handler && !stop_->stopped()) (*handler)(what);
    if (!stop_->stopped()) tell_entry(what);
    if (what.kind == gossip::event_kind::self_left && left_) left_->open();
}

PEERKIT_DECL void node_runtime::hand_over(gossip::action const& a) {
    gossip::delivery const what = *a.message; // copies: the handler may grow the outbox
    using enum gossip::delivery_kind;
    if (what.kind == response || what.kind == confirmed || what.kind == failed) return finish(what, a.bytes);
    payload_.assign(a.bytes.begin(), a.bytes.end());
    gossip::incoming const m{what, payload_};
    if (what.kind == request && m.topic() == wire::keys_topic) {
        auto const reply = [](std::shared_ptr<node_runtime> runtime, gossip::delivery asked,
                              std::vector<std::byte> bytes) -> asio::awaitable<void> {
            auto const answer = co_await answer_about_keys(runtime, asked.from, std::move(bytes));
            runtime->answer(asked.request, answer);
        };
        return spawn(reply(self(), what, payload_));
    }
    if (auto const all = on_topics_; all && (*all)(self(), m)) return;
    auto found = handlers_.find(m.topic());
    if (found == handlers_.end() || !found->second) found = handlers_.find(std::string_view{});
    if (found != handlers_.end() && found->second) {
        auto const handler = found->second;
        (*handler)(self(), m);
    } else if (gossip::request_id const waits = m.is_request() ? what.request : what.confirms;
               waits != gossip::request_id{}) {
        (void)logic_->decline(waits, clock_.now(), out_);
    }
}

PEERKIT_DECL void node_runtime::finish(gossip::delivery const& what, byte_view answer) {
    auto const found = waiting_.find(what.request);
    if (found == waiting_.end()) return;
    auto const caller = found->second;
    waiting_.erase(found);
    if (what.why)
        caller->finish({fail(*what.why)});
    else
        caller->finish({std::vector<std::byte>{answer.begin(), answer.end()}});
}

PEERKIT_DECL void node_runtime::tell_entry(gossip::event const& what) {
    bool const erased = what.kind == gossip::event_kind::entry_erased;
    if (watch_.empty() || (!erased && what.kind != gossip::event_kind::entry_changed)) return;
    auto const held = logic_->get(what.subject, what.key.view());
    if (erased ? held.has_value() : !held || held->version() != what.version) return;
    std::vector<std::byte> value; // a copy: the handler may change what is held
    if (held) value.assign(held->value().begin(), held->value().end());
    watch_.tell({what.subject, what.key.view(), value, what.version, erased}, stop_.get());
}

PEERKIT_DECL void node_runtime::tell_troubles() {
    time_point const before = std::exchange(told_troubles_, logic_->last_trouble());
    std::vector<peerkit::node::trouble> fresh;
    logic_->for_each_trouble(clock_.now(), [&](peerkit::node::trouble const& t) {
        if (t.reported > before) fresh.push_back(with_cause(t));
    });
    for (peerkit::node::trouble const& t : fresh) {
        if (!stop_->stopped()) tell_notice(notice_of(t));
    }
}

PEERKIT_DECL void node_runtime::keep_memory() {
    // The keeper forgets all three when the node stops.
    memory_->begin(
        [this] { return store::write_down(*logic_, memory_->registries(), clock_.now(), detail::wall_clock_ms()); },
        teller(),
        [this] { ask([](logic_type& logic, time_point now, gossip::outbox& out) { logic.on_kept(now, out); }); });
}

PEERKIT_DECL asio::awaitable<void> node_runtime::follow_files(std::shared_ptr<node_runtime> self) {
    auto const tell = self->teller();
    for (;;) {
        co_await pause_for(self->executor_, self->stop_, std::chrono::seconds{1});
        if (self->stop_->stopped()) co_return;
        self->keys_.follow(tell);
        if (self->stop_->stopped()) co_return;
        bool const changed = self->access_files_.follow(tell);
        if (!changed || self->stop_->stopped()) continue;
        gossip::access_lists lists = self->logic_->engine().access();
        self->access_files_.update(lists);
        self->set_access(std::move(lists));
        self->carry_out();
    }
}

PEERKIT_DECL void node_runtime::interfaces_changed(result<std::vector<interface_address>> const& now) {
    using severity = discovery::notice::severity;
    if (!now) return tell_notice({severity::warning, now.error(), "interfaces"});
    std::vector<ip_address> own;
    for (interface_address const& one : *now) own.push_back(one.address);
    auto subnets = own_subnets(*now, family());
    bool const outside = !subnets.empty();
    logic_->moved(std::move(subnets), std::move(own));
    if (!advertise_interfaces_) return;
    auto chosen = choose(*now);
    // While other machines do not reach this one, they have nothing better than its old addresses.
    bool const worse = (outside_ && !outside) || (!at_home_ && only_loopback(chosen));
    if (chosen.empty() || worse || chosen == advertised_) return;
    outside_ = outside;
    description changed = logic_->engine().self();
    bool const as_chosen = changed.addresses == advertised_; // the host may have said something else since
    advertised_ = std::move(chosen);
    at_home_ = only_loopback(advertised_);
    if (!as_chosen) return;
    changed.addresses = advertised_;
    if (auto const ok = logic_->update(std::move(changed), clock_.now(), out_); !ok) {
        tell_notice({severity::warning, ok.error(), "addresses after a change of interfaces"});
    }
    carry_out();
}

PEERKIT_DECL std::vector<typed_address> node_runtime::choose(std::vector<interface_address> from) const {
    auto chosen = choose_addresses(from, family());
    if (chosen.size() < limits::addresses) return chosen;
    std::vector<ip_address> const used = logic_->engine().used_addresses();
    for (interface_address& one : from)
        one.outgoing = one.outgoing || std::find(used.begin(), used.end(), one.address) != used.end();
    return choose_addresses(from, family());
}

PEERKIT_DECL asio::awaitable<void> node_runtime::timer_loop(std::shared_ptr<node_runtime> self) {
    asio::error_code ignored;
    while (!self->stop_->stopped()) {
        time_point const now = self->clock_.now();
        if (self->logic_->next_deadline() <= now) {
            self->logic_->on_tick(now, self->out_);
            self->carry_out();
            if (self->stop_->stopped()) break;
        }
        self->armed_ = self->logic_->next_deadline();
        self->timer_.expires_at(to_steady(self->armed_));
        co_await self->timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        self->armed_ = time_point::min();
    }
}

PEERKIT_DECL void node_runtime::listen() {
    datagrams_.report_unreachable([weak = weak_from_this()](ip_endpoint const& where) {
        auto const runtime = weak.lock();
        if (!runtime || runtime->stop_->stopped()) return;
        runtime->ask(
            [&](logic_type& logic, time_point now, gossip::outbox& out) { logic.on_unreachable(where, now, out); });
    });
    datagrams_.start([weak = weak_from_this()](std::span<arrived_datagram const> arrived) {
        auto const runtime = weak.lock();
        if (!runtime || runtime->stop_->stopped()) return;
        runtime->guarded([&] { runtime->take(arrived); });
    });
}

PEERKIT_DECL void node_runtime::take(std::span<arrived_datagram const> arrived) {
    if (at_home_)
        for (arrived_datagram const& one : arrived) (void)leaves_home(one.from.address);
    time_point const now = clock_.now();
    for (std::size_t i = 0; i < arrived.size(); ++i) {
        logic_->expect_following(i + 1 < arrived.size() ? arrived[i + 1].bytes : byte_view{});
        logic_->on_datagram(arrived[i].bytes, arrived[i].from, now, out_);
    }
    carry_out();
}

PEERKIT_DECL void node_runtime::close_link(gossip::stream_id id) {
    auto const found = links_.find(id);
    if (found == links_.end()) return;
    link const closing = std::move(found->second);
    links_.erase(found);
    if (closing.stream)
        closing.stream->finish();
    else
        detail::close_quietly(*closing.dialling);
}

PEERKIT_DECL asio::awaitable<void> node_runtime::dial(std::shared_ptr<node_runtime> self, gossip::stream_id id,
                                                      ip_endpoint to, std::shared_ptr<tcp::socket> socket) {
    asio::error_code ec;
    bool timed_out = false;
    {
        watchdog guard{self->executor_, self->stop_, self->tunables_.stream_timeout,
                       [socket] { detail::close_quietly(*socket); }};
        auto const where = to_asio<tcp>(to);
        socket->open(where.protocol(), ec);
        if (!ec) {
            close_on_exec(socket->native_handle());
            // Others see the address this node was bound to, not another one of the machine.
            ip_address const& own = self->sockets_.local().address;
            if (!own.is_unspecified() && own.family() == to.address.family()) {
                socket->bind({to_asio(own), 0}, ec);
            }
        }
        if (!ec) co_await socket->async_connect(where, asio::redirect_error(asio::use_awaitable, ec));
        timed_out = guard.timed_out();
    }
    bool unasked = false;
    if (!ec && self->unanswered_.contains(to)) unasked = co_await ends_unasked(self->stop_, socket);
    auto const found = self->links_.find(id);
    if (found == self->links_.end()) co_return; // closed by the logic meanwhile, or stopped
    if (ec || unasked || !socket->is_open()) {
        self->links_.erase(found);
        ++self->counted_->streams_dial_failed;
        error const why = unasked     ? error{gossip::contact_error::closed_unasked}
                          : timed_out ? error{net_error::dial_timed_out,
                                              detail::in_milliseconds(self->tunables_.stream_timeout), "dial"}
                                      : error{net_error::dial_failed, system_code(ec), "dial"};
        self->logic_->on_stream_closed(id, why, self->clock_.now(), self->out_);
        self->carry_out();
        co_return;
    }
    auto const stream =
        std::make_shared<framed_stream>(std::move(*socket), self->stop_, self->counted_, self->bounds());
    found->second = {nullptr, stream};
    (void)self->leaves_home(to.address);
    self->logic_->on_stream_opened(id, self->clock_.now(), self->out_);
    self->carry_out();
    co_await serve(self, id, stream, to);
}

PEERKIT_DECL asio::awaitable<void> node_runtime::serve(std::shared_ptr<node_runtime> self, gossip::stream_id id,
                                                       std::shared_ptr<framed_stream> stream, ip_endpoint dialled) {
    ++self->counted_->streams_open;
    detail::at_exit const counts{[&] { --self->counted_->streams_open; }};
    bool answered = !dialled;
    time_point const begun = self->clock_.now();
    auto why = co_await stream->run([&self, id, &answered, &dialled](byte_span frame) {
        if (!std::exchange(answered, true)) self->unanswered_.answered(dialled);
        self->logic_->on_stream_frame(id, frame, self->clock_.now(), self->out_);
        self->carry_out();
    });
    if (why) ++self->counted_->streams_broken;
    if (self->stop_->stopped() || stream->finishing()) co_return;
    if (!answered) {
        if (auto const cause = self->unanswered_.closed(dialled, self->clock_.now() - begun)) why = cause;
    }
    self->links_.erase(id);
    self->logic_->on_stream_closed(id, why, self->clock_.now(), self->out_);
    self->carry_out();
}

PEERKIT_DECL asio::awaitable<void> node_runtime::accept_loop(std::shared_ptr<node_runtime> self) {
    asio::error_code ec;
    while (!self->stop_->stopped()) {
        tcp::socket socket =
            co_await self->sockets_.listener().async_accept(asio::redirect_error(asio::use_awaitable, ec));
        if (self->stop_->stopped()) break;
        if (ec) {
            ++self->counted_->accept_errors;
            // Without descriptors the connection stays in the queue and would wake us again at once.
            if (ec != asio::error::connection_aborted)
                co_await pause_for(self->executor_, self->stop_, std::chrono::milliseconds{50});
            continue;
        }
        self->accept(std::move(socket));
    }
}

PEERKIT_DECL void node_runtime::accept(tcp::socket socket) {
    asio::error_code ec;
    ip_endpoint const from = from_asio(socket.remote_endpoint(ec));
    if (ec) return; // gone already
    (void)leaves_home(from.address);
    // Streams that the logic has closed may still linger; there is an end to that.
    bool const crowded = counted_->streams_open >= tunables_.max_streams * 2 + gossip::engine_core::unproven_streams;
    auto const id = crowded ? result<gossip::stream_id>{fail(gossip::gossip_error::too_many_streams)}
                            : logic_->on_stream_accepted(from, clock_.now(), out_);
    if (id) {
        ++counted_->streams_accepted;
        auto const stream = std::make_shared<framed_stream>(std::move(socket), stop_, counted_, bounds());
        links_[*id] = {nullptr, stream};
        spawn(serve(self(), *id, stream));
    } else {
        ++counted_->streams_refused;
    }
    carry_out();
}

PEERKIT_DECL asio::awaitable<void> node_runtime::discover(std::shared_ptr<node_runtime> self) {
    ++self->counted_->discovery_runs;
    self->driver_->unwatch();
    discovery_end end = co_await self->driver_->run(self->strategy_, self->teller());
    self->discovering_ = false;
    if (self->stop_->stopped() || self->left_) co_return;
    self->driver_->watch(std::move(end.watches), [self] {
        self->ask([](logic_type& logic, time_point now, gossip::outbox& out) { logic.on_discovery_hint(now, out); });
    });
    if (end.answer) {
        std::uint64_t const before = self->logic_->candidates_dropped();
        self->logic_->on_candidates(*end.answer, self->clock_.now(), self->out_);
        self->tell_left_out(self->logic_->candidates_dropped() - before, end.answer->size());
    } else {
        self->logic_->on_discovery_failed(end.answer.error(), self->clock_.now(), self->out_);
    }
    self->carry_out();
}

PEERKIT_DECL void node_runtime::tell_left_out(std::uint64_t left_out, std::size_t found) {
    bool const is_news = left_out != 0 && !tells_left_out_;
    tells_left_out_ = left_out != 0;
    if (!is_news) return;
    tell_notice({discovery::notice::severity::warning,
                 {discovery::discovery_error::left_out, left_out, "candidates"},
                 "discovery found " + std::to_string(found) + " machines and " + std::to_string(left_out) +
                     " have no room: a node keeps " + std::to_string(logic_->candidates().bounds().candidates) +
                     " (max_candidates); narrow the search",
                 true});
}

PEERKIT_DECL asio::awaitable<void> node_runtime::say_farewell(std::shared_ptr<node_runtime> self) {
    detail::at_exit const opens{[&] { self->said_farewell_->open(); }};
    co_await self->driver_->say_farewell(self->strategy_, self->teller(), farewell_time);
}

PEERKIT_DECL peerkit::node::announcing_node node_runtime::announcing() {
    auto const weak = weak_from_this();
    auto const gone = [] { return fail(discovery::discovery_error::unavailable, 0, "announcement"); };
    return {[weak, gone](discovery::read_announcement const& what) -> result<discovery::announcement> {
                auto const runtime = weak.lock();
                if (!runtime || runtime->stop_->stopped()) return gone();
                auto made = peerkit::node::read_own_announcement(*runtime->logic_, what);
                if (made && runtime->memory_) runtime->memory_->add_registries(made->registries);
                return made;
            },
            [weak, gone](std::string_view registry) -> result<void> {
                auto const runtime = weak.lock();
                if (!runtime || runtime->stop_->stopped()) return gone();
                return runtime->ask([&](logic_type& logic, time_point now, gossip::outbox& out) {
                    return peerkit::node::announce_registry(logic, registry, now, out);
                });
            },
            [weak]() -> std::uint64_t {
                auto const runtime = weak.lock();
                return runtime ? runtime->logic_->incarnation() : 0;
            }};
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
