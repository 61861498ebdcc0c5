// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of simnet/detail/process.hpp.
#ifndef PEERKIT_SIMNET_DETAIL_PROCESS_IPP
#define PEERKIT_SIMNET_DETAIL_PROCESS_IPP

#include <peerkit/net/or_throw.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/detail/process.hpp>
#include <peerkit/simnet/detail/process_host.hpp>

#include <exception>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

PEERKIT_DECL process::process(cluster& owner, process_host& host, std::shared_ptr<application const> deployed,
                              birth const& boot)
    : cluster_{owner}, host_{host}, deployed_{std::move(deployed)}, index_{boot.index}, node_{make_node(boot)},
      logic_{host.context()->logic()} {}

PEERKIT_DECL process::~process() {
    host_.power_down();
    node_->stop();
    host_.discard_handlers(); // first, because coroutines refer to the application
    app_.reset();
    node_.reset();
    host_.discard_handlers();
}

PEERKIT_DECL std::unique_ptr<net::node_base> process::make_node(birth const& boot) {
    node_parts parts = host_.prepare_node(boot);
    auto const& create = deployed_->options.create;
    auto created = create ? create(std::move(parts)) : create_node(std::move(parts));
    if (!created) cluster_.check(false, boot.name + " cannot create its node: " + created.error().message());
    cluster_.check(host_.context() != nullptr, "app_options::create must use the executor of its node_parts");
    return std::make_unique<net::node_base>(std::move(*created));
}

template <typename Input>
void process::turn(time_point now, gossip::outbox& out, Input const& input, std::optional<gossip::stream_id> closed) {
    cluster_.begin_turn(index_);
    try {
        host_.run(now, input);
        host_.check_data_invariants();
        has_exited_ = host_.context()->stopped();
    } catch (std::exception const& problem) {
        has_exited_ = true;
        cluster_.record_failure(problem.what());
    } catch (...) {
        has_exited_ = true;
        cluster_.record_failure("unknown exception");
    }
    cluster_.end_turn();
    std::size_t const first_action = out.size();
    host_.take_actions(out, closed);
    for (std::size_t i = first_action; i < out.size(); ++i) {
        gossip::action const action = out[i];
        if (action.kind == gossip::action_kind::open_stream) dials_[action.stream] = {action.to};
        if (action.kind == gossip::action_kind::close_stream) dials_.erase(action.stream);
    }
}

template <typename Input>
void process::receive(time_point now, gossip::outbox& out, Input const& input,
                      std::optional<gossip::stream_id> closed) {
    net::detail::node_context& context = *host_.context();
    auto const handle = [&] {
        if (context.stopped()) return;
        input(context.outbox());
        context.carry_out_and_complete();
    };
    turn(now, out, handle, closed);
}

PEERKIT_DECL bool process::is_ready() const {
    return !is_shutting_down_ && node_->check_accepting() && node_->ready() &&
           (deployed_->ready == nullptr || deployed_->ready(app_.get()));
}

PEERKIT_DECL time_point process::next_deadline() const noexcept { return host_.next_deadline(); }

PEERKIT_DECL result<void> process::start(time_point now, gossip::outbox& out) {
    turn(now, out, [this] {
        app_ = deployed_->create(*node_, index_);
        if (!app_) throw std::logic_error{"the application's factory returned null"};
        if (!host_.context()->started()) net::or_throw(node_->start());
    });
    return {};
}

PEERKIT_DECL void process::leave(time_point now, gossip::outbox& out) {
    turn(now, out, [this] {
        if (!std::exchange(is_shutting_down_, true)) node_->spawn(shut_down());
    });
}

PEERKIT_DECL asio::awaitable<void> process::shut_down() {
    if (deployed_->shutdown != nullptr) co_await deployed_->shutdown(app_.get());
    co_await node_->leave();
}

PEERKIT_DECL result<void> process::update(description changed, time_point now, gossip::outbox& out) {
    // After an address swap, a real node learns from its interfaces that the old address is no longer its own.
    logic_.moved({}, {cluster_.endpoint_of(index_).address});
    result<void> outcome;
    turn(now, out, [&] { outcome = node_->update(std::move(changed)); });
    return outcome;
}

PEERKIT_DECL result<void> process::introduce(byte_view record, time_point now, gossip::outbox& out) {
    result<void> outcome = fail(net::net_error::stopped);
    receive(now, out, [&](gossip::outbox& actions) { outcome = logic_.introduce(record, now, actions); });
    return outcome;
}

PEERKIT_DECL void process::on_tick(time_point now, gossip::outbox& out) {
    turn(now, out, [] {});
}

PEERKIT_DECL void process::on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, gossip::outbox& out) {
    receive(now, out, [&](gossip::outbox& actions) { logic_.on_datagram(bytes, from, now, actions); });
}

PEERKIT_DECL void process::on_unreachable(ip_endpoint const& where, time_point now, gossip::outbox& out) {
    receive(now, out, [&](gossip::outbox& actions) { logic_.on_unreachable(where, now, actions); });
}

PEERKIT_DECL result<gossip::stream_id> process::on_stream_accepted(ip_endpoint const& from, time_point now,
                                                                   gossip::outbox& out) {
    result<gossip::stream_id> stream = fail(net::net_error::stopped);
    receive(now, out, [&](gossip::outbox& actions) { stream = logic_.on_stream_accepted(from, now, actions); });
    return stream;
}

PEERKIT_DECL void process::on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out) {
    dials_[stream].opened_at = now;
    receive(now, out, [&](gossip::outbox& actions) { logic_.on_stream_opened(stream, now, actions); });
}

PEERKIT_DECL void process::on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now,
                                           gossip::outbox& out) {
    if (auto const answered = dials_.extract(stream)) unanswered_.answered(answered.mapped().peer);
    receive(now, out, [&](gossip::outbox& actions) { logic_.on_stream_frame(stream, frame, now, actions); });
}

PEERKIT_DECL void process::on_stream_closed(gossip::stream_id stream, std::optional<error> why, time_point now,
                                            gossip::outbox& out) {
    if (auto const silent = dials_.extract(stream); silent && silent.mapped().opened_at != never) {
        if (auto const cause = unanswered_.closed(silent.mapped().peer, now - silent.mapped().opened_at)) why = cause;
    }
    receive(now, out, [&](gossip::outbox& actions) { logic_.on_stream_closed(stream, why, now, actions); }, stream);
}

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
