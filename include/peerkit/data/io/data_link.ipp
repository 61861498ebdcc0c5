// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/io/data_link.hpp.
#ifndef PEERKIT_DATA_IO_DATA_LINK_IPP
#define PEERKIT_DATA_IO_DATA_LINK_IPP

#include <peerkit/crypto/detail/content_hash.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>

#include <algorithm>
#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL result<std::shared_ptr<data_link>> data_link::open(node_base& local_node, std::string topic) {
    if (local_node.stopping()->stopped()) return fail(net_error::stopped);
    if (local_node.has_handler(topic)) return fail(data::data_error::name_in_use);
    auto random = crypto::secure_rng::make();
    if (!random) return fail(random.error());
    return std::make_shared<data_link>(local_node, std::move(topic), std::move(*random));
}

PEERKIT_DECL data_link::data_link(node_base& local_node, std::string topic, crypto::secure_rng random)
    : node_{local_node.ref()}, stop_{local_node.stopping()}, executor_{local_node.executor()}, id_{local_node.id()},
      topic_{std::move(topic)}, random_{std::move(random)},
      stop_hook_{local_node.stopping(),
                 [this] {
                     node_ = {}; // the node may already be in its destructor
                     close();
                 }},
      timer_{executor_} {}

PEERKIT_DECL void data_link::run(std::shared_ptr<data::detail::machine> machine) {
    machine_ = std::move(machine);
    if (simulation_ != nullptr) simulation_->audit(topic_, machine_);
    events_ =
        node_->add_event_handler([this](gossip::event const& event) { input([&] { machine_->on_event(event); }); });
    auto const on_request = [this](gossip::incoming const& incoming) {
        if (incoming.what.kind != gossip::delivery_kind::request) return;
        input([&] { machine_->on_request(incoming.what.from, incoming.what.request, incoming.payload); });
    };
    static_cast<void>(node_->on_message(topic_, on_request)); // the name was checked
    backlog_ = node_->add_backlog([weak = weak_from_this(), &target = *machine_](bool is_leaving) -> backlog_count {
        return [weak, count = target.backlog(is_leaving)]() -> std::size_t {
            auto const self = weak.lock();
            return self && self->machine_ ? count() : 0;
        };
    });
}

PEERKIT_DECL void data_link::close() {
    auto const keep_alive = shared_from_this();
    if (auto const source = std::exchange(loss_source_, nullptr); source && node_ && node_->running()) {
        if (auto loss = source()) node_->add_past_loss(std::move(*loss));
    }
    if (machine_) machine_->on_stop();
    if (machine_ && simulation_ != nullptr) simulation_->audit(topic_, {});
    if (node_ && machine_) node_->remove_handler(topic_);
    node_ = {};
    events_.reset();
    backlog_.reset();
    troubles_.reset();
    loss_.reset();
    timer_.cancel();
    deferred_.clear();
    if (auto const callback = std::exchange(after_input, nullptr)) callback(true);
    machine_.reset();
}

PEERKIT_DECL void data_link::input(std::function<void()> const& call) {
    if (!node_) return;
    auto const keep_alive = shared_from_this();
    auto const machine = machine_; // a handler may close the link
    bool const is_nested = std::exchange(is_in_input_, true);
    at_exit const restore{[&] { is_in_input_ = is_nested; }};
    exclusively(call);
    flush_outputs();
    // Only the outermost input runs deferred calls, so handlers never nest.
    while (!is_nested && !deferred_.empty()) {
        auto const next = std::move(deferred_.front());
        deferred_.pop_front();
        next();
        flush_outputs();
    }
}

PEERKIT_DECL void data_link::later(std::function<void()> call) {
    if (!node_) return;
    deferred_.push_back(std::move(call));
    if (!is_in_input_) wake_at(time_point::min());
}

PEERKIT_DECL void data_link::report_exception(std::string const& name) {
    if (node_) node_->contain(name, [thrown = std::current_exception()] { std::rethrow_exception(thrown); });
}

PEERKIT_DECL std::shared_ptr<handler_queue> data_link::make_queue(std::string const& name, std::size_t capacity) {
    auto options = queue_options(node_, name, on_handler_exception::notify);
    options.is_open = [weak = weak_from_this()] {
        auto const self = weak.lock();
        return self && !self->is_closed();
    };
    options.capacity = capacity;
    return std::make_shared<handler_queue>(std::move(options));
}

PEERKIT_DECL void data_link::flush_outputs() {
    if (after_input) after_input(false);
    if (responses_.empty()) return;
    auto const keep_alive = shared_from_this();
    while (node_ && !responses_.empty()) {
        auto const [to, response] = std::move(responses_.front());
        responses_.pop_front();
        static_cast<void>(node_->respond(to, response)); // fails only if the sender has given up
    }
}

PEERKIT_DECL std::uint64_t data_link::wall_clock() const {
    auto const unix_time = clock_.wall_time().time_since_epoch() / std::chrono::microseconds{1};
    return unix_time > 0 ? static_cast<std::uint64_t>(unix_time) : 0;
}

PEERKIT_DECL data::detail::digest data_link::hash(byte_view content) const { return crypto::content_hash(content); }

PEERKIT_DECL std::size_t data_link::cluster_size() const {
    return node_ && node_->knows_members() && !node_->may_have_unseen_peers() ? node_->alive_count() : 0;
}

PEERKIT_DECL bool data_link::has_failed_to_join() const {
    return node_ && node_->knows_members() && node_->alive_count() == 1;
}

PEERKIT_DECL bool data_link::expects_cluster() const { return node_ && node_->expects_cluster(); }

PEERKIT_DECL std::vector<node_id> data_link::live_peers() const {
    return node_ ? node_->ids({.others = true, .unsuspected = true}) : std::vector<node_id>{};
}

PEERKIT_DECL std::size_t data_link::missing_peers() const {
    if (!node_) return 0;
    std::vector<ip_endpoint> accounted_for;
    for (peerkit::node::candidate_report const& row : node_->explain_discovery().candidates) {
        if (row.dropped || row.last == peerkit::node::call_result::answered) accounted_for.push_back(row.address);
    }
    return static_cast<std::size_t>(std::ranges::count_if(node_->candidates(), [&](candidate_info const& peer) {
        bool const is_expected =
            peerkit::node::names_members(peer.sources) || peer.sources.contains(discovery::provenance::stored);
        return is_expected && std::ranges::find_first_of(peer.addresses, accounted_for) == peer.addresses.end();
    }));
}

PEERKIT_DECL std::uint64_t data_link::renewals() const { return node_ ? node_->counters().sessions_renewed : 0; }

PEERKIT_DECL std::uint64_t data_link::incarnation() const { return node_ ? node_->own_incarnation() : 0; }

PEERKIT_DECL std::optional<data_link::member> data_link::find(node_id const& id) const {
    auto const found = node_ && node_->check_running() ? node_->find(id) : std::nullopt;
    if (!found) return std::nullopt;
    return member{found->state, node_->run_of(id), found->endpoint};
}

PEERKIT_DECL std::string data_link::display_name(node_id const& id) const {
    auto const found = node_ && node_->check_running() ? node_->find(id) : std::nullopt;
    return found ? found->name + " (" + host::display_name(id) + ')' : host::display_name(id);
}

PEERKIT_DECL std::vector<data_link::entry> data_link::entries(std::string_view prefix,
                                                              std::optional<node_id> owner) const {
    std::vector<entry> found;
    if (!node_) return found;
    for (entry_info& info : owner ? node_->entries(*owner) : node_->entries_with(prefix, {.departed = true})) {
        if (info.key.starts_with(prefix))
            found.push_back({info.owner, std::move(info.key), std::move(info.value), info.version});
    }
    return found;
}

PEERKIT_DECL result<void> data_link::put(std::string_view key, byte_view value) {
    if (!node_) return fail(net_error::stopped);
    if (auto const running = node_->check_running(); !running) return running;
    return node_->put(key, value);
}

PEERKIT_DECL void data_link::erase(std::string_view key) {
    if (node_ && node_->check_running()) static_cast<void>(node_->erase(key)); // fails only if the node leaves
}

PEERKIT_DECL void data_link::request(node_id const& to, data::detail::bytes payload, data::detail::time_limit limit,
                                     response_handler on_response) {
    if (!node_) return;
    bool const is_nested = wire::detail::is_nested_request(payload);
    outgoing_request outgoing{.to = to,
                              .topic = topic_,
                              .payload = std::move(payload),
                              .timeout = limit.timeout,
                              .waits = true,
                              .while_leaving = true};
    auto deliver = [weak = weak_from_this(),
                    on_response = std::move(on_response)](result<data::detail::bytes> const& outcome) {
        if (auto const self = weak.lock()) self->input([&] { on_response(outcome); });
    };
    if (limit.is_bulk) return node_->request_bulk(std::move(outgoing), std::move(deliver));
    if (is_nested) return node_->request_nested(std::move(outgoing), std::move(deliver));
    node_->request(std::move(outgoing), std::move(deliver));
}

PEERKIT_DECL std::size_t data_link::spare_requests(bool for_bulk) const {
    if (!node_) return 0;
    return for_bulk ? node_->spare_bulk_requests() : node_->spare_requests();
}

PEERKIT_DECL void data_link::respond(gossip::request_id to, data::detail::bytes response) {
    responses_.emplace_back(to, std::move(response));
}

PEERKIT_DECL void data_link::wake_at(time_point when) {
    if (!node_ || is_tick_posted_) return; // the machine renews its wake-ups on that tick
    auto const tick = [](data_link& self) { self.input([&] { self.machine_->on_tick(); }); };
    if (when <= now()) {
        is_tick_posted_ = true;
        detail::post_task(executor_, [weak = weak_from_this(), tick] {
            auto const self = weak.lock();
            if (!self) return;
            self->is_tick_posted_ = false;
            tick(*self);
        });
    } else if (when < timer_deadline_) {
        timer_.expires_at(timer_deadline_ = when);
        timer_.async_wait([weak = weak_from_this(), tick](asio::error_code cancelled) {
            auto const self = weak.lock();
            if (!self || cancelled) return;
            self->timer_deadline_ = never;
            tick(*self);
        });
    }
}

PEERKIT_DECL void data_link::post(std::weak_ptr<continuation> resume) {
    detail::post_task(executor_, [weak = weak_from_this(), weak_resume = std::move(resume)] {
        auto const self = weak.lock();
        auto const function = weak_resume.lock();
        if (self && self->node_ && function) self->run_continuation(*function);
    });
}

PEERKIT_DECL void data_link::run_continuation(continuation const& resume) {
    // If a handler throws, the remaining ones are posted.
    at_exit const post_rest{[this] {
        is_in_continuation_ = false;
        for (; !completed_.empty(); completed_.pop_front())
            completed_.front().first->caller->finish(std::move(completed_.front().second));
    }};
    is_in_continuation_ = true;
    exclusively(resume);
    is_in_continuation_ = false;
    flush_outputs();
    while (!completed_.empty()) {
        auto [call, outcome] = std::move(completed_.front());
        completed_.pop_front();
        call->caller->finish_now(std::move(outcome));
    }
}

PEERKIT_DECL void data_link::complete(std::shared_ptr<completer_state> const& call, completion outcome) {
    if (!outcome.answer && !call->caller->is_wanted())
        call->caller->cancel();
    else if (is_in_continuation_)
        completed_.emplace_back(call, std::move(outcome));
    else
        call->caller->finish(std::move(outcome));
}

PEERKIT_DECL void data_link::compare_with(node_id const& peer) {
    later([this, peer] { node_->compare_with(peer); });
}

PEERKIT_DECL void data_link::postpone_leave() {
    if (node_) node_->postpone_leave();
}

PEERKIT_DECL void data_link::notify(error code, std::string text) {
    later([this, notice = discovery::notice{discovery::notice::severity::warning, code, std::move(text), true}] {
        node_->notify(notice);
    });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
