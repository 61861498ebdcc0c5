// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of net/pubsub.hpp.
#ifndef PEERKIT_DATA_PUBSUB_IO_PUBSUB_IPP
#define PEERKIT_DATA_PUBSUB_IO_PUBSUB_IPP

#include <peerkit/data/detail/prefix_handlers.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/pubsub/io/staged_messages.hpp>
#include <peerkit/data/pubsub/io/topic_handlers.hpp>
#include <peerkit/data/pubsub/pubsub_machine.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/net/pubsub.hpp>

#include <asio/this_coro.hpp>

#include <algorithm>
#include <array>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class pubsub::state : public std::enable_shared_from_this<state> {
public:
    state(std::shared_ptr<detail::data_link> host, data::topic_options const& options)
        : link{std::move(host)},
          machine{std::make_shared<data::detail::pubsub_machine>(
              *link, options, [this](data::detail::received_batch batch) { defer_delivery(std::move(batch)); })},
          staged{options.queue_bytes / 4} {}

    void publish_staged() {
        if (link->is_closed()) return;
        staged.drain([this](auto topic, auto payload) { static_cast<void>(machine->publish_now(topic, payload)); });
    }
    /// `publish_now` can fail once a queue holds messages of `publish`, and a staged message could not report that.
    void suspend_staging() {
        if (!std::exchange(is_staging, false)) return;
        staged.set_open(false);
        publish_staged();
    }

    /// Runs plain handlers in time slices, so that a slow one does not get the node declared dead.
    void call_handlers(std::shared_ptr<detail::topic_handlers> const& subscriber, topic_batch const& batch,
                       std::size_t first) {
        time_point const deadline = link->now() + detail::handler_queue::time_slice;
        std::size_t const next = subscriber->call_some(
            batch, first, [&] { return !link->is_closed(); }, [&] { return link->now() >= deadline; });
        if (next == 0) return;
        detail::post_task(link->executor(), [weak = weak_from_this(), subscriber, batch, next] {
            if (auto const self = weak.lock()) self->call_handlers(subscriber, batch, next);
        });
    }

    /// Publishes without a turn of the event loop, unless the caller has had its share of this one.
    [[nodiscard]] bool try_publish_inline(outgoing_message const& outgoing) {
        inline_bytes_ += outgoing.payload.size() + outgoing.topic.size();
        if (inline_bytes_ > max_inline_bytes || link->now() >= inline_until_) return false;
        suspend_staging();
        auto const publish = [&] {
            return data::detail::pubsub_machine::check(outgoing.topic, outgoing.payload).map([&] {
                return machine->try_publish(outgoing.topic, outgoing.payload);
            });
        };
        return link->change(publish).value_or(false);
    }
    void on_yielded() {
        inline_bytes_ = 0;
        inline_until_ = link->now() + max_inline_time;
    }

    /// Acknowledges this node's batches to itself if nobody runs their handlers. They stay queued for those.
    void ack_abandoned_batches() {
        if (!is_abandoned || !is_abandoned()) return;
        for (auto const& weak : std::exchange(own_batches_, {})) {
            auto const unacked = weak.lock();
            if (!unacked) continue;
            unacked->weak.reset();
            link->input([&] { machine->confirm(unacked->batch); });
        }
    }

    void report_gap(std::string_view prefix, data::topic_gap const& gap) {
        if (link->now() < next_gap_log_) return;
        next_gap_log_ = link->now() + std::chrono::seconds{10};
        link->notify({data::data_error::messages_lost, gap.count},
                     "the subscription to " + in_quotes(prefix) + " missed " + std::to_string(gap.count) +
                         " messages from " + to_string(gap.from.short_id()) + " (" +
                         std::to_string(machine->counters().lost) +
                         " across all subscriptions); handle messages faster, or raise the publisher's queue_bytes");
    }

    std::shared_ptr<detail::data_link> link;
    std::shared_ptr<data::detail::pubsub_machine> machine;
    data::detail::prefix_handlers<batch_handler> handlers;
    detail::staged_messages staged;
    std::shared_ptr<void> staging_backlog;
    std::function<bool()> is_abandoned;
    bool is_staging = false;

private:
    static constexpr std::size_t max_inline_bytes = std::size_t{256} << 10U;
    static constexpr duration max_inline_time = std::chrono::microseconds{200};
    static constexpr duration max_batch_time = std::chrono::milliseconds{1};

    /// Acknowledges its batch when destroyed, which may happen on any thread.
    struct unacked_batch {
        unacked_batch(data::detail::received_batch received, state& self)
            : batch{std::move(received)}, executor{self.link->executor()}, weak{self.weak_from_this()} {}
        unacked_batch(unacked_batch const&) = delete;
        unacked_batch& operator=(unacked_batch const&) = delete;
        ~unacked_batch() {
            if (weak.expired()) return;
            detail::dispatch_task(executor, [weak = std::move(weak), batch = std::move(batch)] {
                if (auto const self = weak.lock()) self->link->input([&] { self->machine->confirm(batch); });
            });
        }

        data::detail::received_batch batch;
        asio::any_io_executor executor;
        std::weak_ptr<state> weak;
    };

    void defer_delivery(data::detail::received_batch batch) {
        link->later(
            [self = shared_from_this(), batch = std::move(batch)]() mutable { self->deliver(std::move(batch)); });
    }
    void deliver(data::detail::received_batch received) {
        auto const unacked = std::make_shared<unacked_batch>(std::move(received), *this);
        if (is_abandoned && unacked->batch.from == link->id()) {
            std::erase_if(own_batches_, [](auto const& weak) { return weak.expired(); });
            own_batches_.push_back(unacked);
        }
        topic_batch const batch{
            unacked, {unacked->batch.from, unacked->batch.lost}, unacked->batch.prefix, unacked->batch.messages};
        time_point const began = link->now();
        for (auto const& ticket : handlers.exact(unacked->batch.prefix)) {
            auto const handler = ticket.lock();
            try {
                if (handler && !link->is_closed()) (*handler)(batch);
            } catch (...) {
                link->report_exception(detail::handler_name(unacked->batch.prefix));
            }
        }
        // The acknowledgement delivers the next batch, so let the event loop run first.
        if (link->now() - began >= max_batch_time) detail::post_task(link->executor(), [unacked] {});
    }

    time_point next_gap_log_ = time_point::min(), inline_until_ = time_point::min();
    std::size_t inline_bytes_ = 0;
    std::vector<std::weak_ptr<unacked_batch>> own_batches_; ///< only with `is_abandoned`
};

PEERKIT_DECL void topic_batch::for_each(std::function<void(data::topic_message const&)> const& visit) const {
    // Messages carry only the part of the topic after the prefix.
    std::array<char, limits::topic> topic{};
    char* const after_prefix = std::ranges::copy(prefix_, topic.data()).out;
    static_cast<void>(wire::detail::for_each_message(messages_, [&](std::string_view suffix, byte_view payload) {
        std::ranges::copy(suffix, after_prefix);
        visit({gap_.from, {topic.data(), prefix_.size() + suffix.size()}, payload});
        return true;
    })); // the batch was checked when it arrived
}

PEERKIT_DECL result<pubsub> pubsub::open(node_base& local_node, data::topic_options const& options) {
    if (auto const checked = data::detail::pubsub_machine::check(options); !checked) return fail(checked.error());
    auto link = detail::data_link::open(local_node, "peerkit/topics");
    if (!link) return fail(link.error());
    auto shared = std::make_shared<state>(std::move(*link), options);
    // Registered before the machine's backlog, which then includes the staged messages.
    shared->staging_backlog = local_node.add_backlog([&self = *shared](bool is_leaving) -> backlog_count {
        if (is_leaving) self.staged.set_open(false);
        self.publish_staged();
        return [weak = self.weak_from_this(), is_leaving] {
            if (auto const alive = weak.lock(); alive && is_leaving) alive->ack_abandoned_batches();
            return std::size_t{0};
        };
    });
    shared->link->run(shared->machine);
    pubsub topics{shared, local_node.executor()};
    topics.closer_ = subscription{[shared] { shared->link->close(); }};
    return topics;
}

PEERKIT_DECL result<subscription> pubsub::subscribe(std::string_view prefix, message_handler on_message,
                                                    gap_handler on_gap) {
    if (!on_gap)
        on_gap = [&self = *state_, prefix = std::string{prefix}](data::topic_gap const& gap) {
            self.report_gap(prefix, gap);
        };
    auto const handlers = std::make_shared<detail::topic_handlers>(
        std::move(on_message), std::move(on_gap),
        [&link = *state_->link, name = detail::handler_name(prefix)] { link.report_exception(name); });
    auto batches = subscribe_batches(
        prefix, [handlers, &self = *state_](topic_batch const& batch) { self.call_handlers(handlers, batch, 0); });
    if (!batches) return batches;
    return subscription{[handlers, inner = std::make_shared<subscription>(std::move(*batches))] {
        // Stops delivery even in the middle of a batch.
        handlers->has_ended = true;
        inner->reset();
    }};
}

PEERKIT_DECL result<subscription> pubsub::subscribe_batches(std::string_view prefix, batch_handler on_batch) {
    if (state_->link->is_closed()) return fail(net_error::stopped);
    std::string owned_prefix{prefix};
    if (auto const added = state_->machine->subscribe(owned_prefix); !added) return fail(added.error());
    auto ticket = state_->handlers.add(owned_prefix, std::move(on_batch));
    return subscription{
        [weak = std::weak_ptr{state_}, owned_prefix = std::move(owned_prefix), ticket = std::move(ticket)] {
            auto const self = weak.lock();
            if (self && self->handlers.remove(owned_prefix, ticket)) self->machine->unsubscribe(owned_prefix);
        }};
}

PEERKIT_DECL pubsub::batch_handler pubsub::queue_messages(std::string_view prefix,
                                                          detail::coroutine_handler<data::topic_message> on_message,
                                                          detail::coroutine_handler<data::topic_gap> on_gap) {
    if (!on_gap) {
        on_gap = [&self = *state_, prefix = std::string{prefix}](data::topic_gap const& gap) {
            self.report_gap(prefix, gap);
            return asio::awaitable<void>{};
        };
    }
    auto const queue = state_->link->make_queue(detail::handler_name(prefix));
    // Every call holds the batch, which delays its acknowledgement and so bounds the queue.
    return [queue, on_message = std::move(on_message), on_gap = std::move(on_gap)](topic_batch const& batch) {
        if (batch.gap().count != 0) queue->push([on_gap, batch] { return on_gap(batch.gap()); }, 0);
        batch.for_each([&](data::topic_message const& received) {
            auto view = [batch, topic = std::string{received.topic}, payload = received.payload] {
                return data::topic_message{batch.gap().from, topic, payload};
            };
            queue->push(detail::deferred_call(on_message, std::move(view)), 0);
        });
    };
}

PEERKIT_DECL pubsub::batch_handler pubsub::queue_batches(std::string_view prefix,
                                                         detail::coroutine_handler<topic_batch> handler) {
    auto const queue = state_->link->make_queue(detail::handler_name(prefix));
    return [queue, handler = std::move(handler)](topic_batch const& batch) {
        queue->push([handler, batch] { return handler(batch); }, 0);
    };
}

PEERKIT_DECL result<void> pubsub::publish_now(std::string_view topic, payload_view payload) {
    return state_->link->change([&] { return state_->machine->publish_now(topic, payload); });
}

PEERKIT_DECL std::vector<node_id> pubsub::subscribers(std::string_view topic) const {
    return state_->machine->subscribers(topic);
}

PEERKIT_DECL data::topic_counters const& pubsub::counters() const noexcept { return state_->machine->counters(); }

PEERKIT_DECL std::map<std::string, data::prefix_stats> pubsub::stats() const { return state_->machine->stats(); }

PEERKIT_DECL void pubsub::report_gap(std::string_view prefix, data::topic_gap const& gap) {
    state_->report_gap(prefix, gap);
}

PEERKIT_DECL void pubsub::start_publish(state& self, outgoing_message outgoing, completer<void> const& done) {
    self.suspend_staging();
    self.link->begin(done, [&] {
        self.machine->publish(std::move(outgoing.topic), std::move(outgoing.payload), outgoing.timeout,
                              self.link->make_waiter(done));
    });
}

PEERKIT_DECL asio::awaitable<result<void>> pubsub::publish_from_coroutine(std::shared_ptr<state> self,
                                                                          outgoing_message outgoing) {
    auto const executor = co_await asio::this_coro::executor;
    bool const is_on_node = executor == self->link->executor();
    if (is_on_node && self->try_publish_inline(outgoing)) co_return result<void>{};
    auto const outcome = co_await async_publish(self, self->link->executor(), std::move(outgoing), asio::use_awaitable);
    if (is_on_node) self->on_yielded();
    co_return outcome;
}

PEERKIT_DECL void pubsub::set_abandoned_check(std::function<bool()> is_abandoned) {
    state_->is_abandoned = std::move(is_abandoned);
}

PEERKIT_DECL void pubsub::enable_staging() {
    state_->is_staging = true;
    state_->staged.set_open(true);
    state_->link->after_input = [&self = *state_](bool is_closed) {
        if (is_closed) self.staged.set_open(false);
    };
}

PEERKIT_DECL bool pubsub::try_stage(std::string_view topic, byte_view payload) {
    if (!data::detail::pubsub_machine::check(topic, payload)) return false;
    return state_->staged.try_push(topic, payload, [this] {
        detail::post_task(executor_, [weak = std::weak_ptr{state_}] {
            if (auto const self = weak.lock()) self->publish_staged();
        });
    });
}

PEERKIT_DECL result<void> pubsub::publish_after_staged(std::string_view topic, byte_view payload) {
    state_->publish_staged();
    auto const outcome = publish_now(topic, payload);
    if (outcome && !state_->machine->has_reliable_messages()) enable_staging();
    return outcome;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
