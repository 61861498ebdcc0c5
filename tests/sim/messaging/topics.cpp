// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of random_topics.hpp.
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/pubsub.hpp>

#include "../random_topics.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <support/topic_promises.hpp>

#include "workload.hpp"

namespace sweep {
namespace messaging {

class topics_workload final : public workload {
public:
    topics_workload(sim::cluster& cluster, sim::app_options const& options)
        : workload{cluster, 0x64617461ULL},
          apps_{cluster.deploy(
              0, [this](net::node_base& node, node_index machine) { return start(node, machine); }, options)} {}

private:
    static constexpr std::size_t queue_bytes = std::size_t{128} << 10U;
    static constexpr std::size_t framing = 8; ///< an upper bound on the topic and lengths stored with a payload
    static constexpr std::array<std::string_view, 3> prefixes{"", "a/", "a/x"};
    static constexpr std::array<std::string_view, 3> topics{"a/x", "a/y", "b"};
    using count_by_prefix = std::array<std::size_t, prefixes.size()>;

    struct application {
        net::pubsub pubsub;
        std::vector<net::subscription> subscriptions{};
        net::event_listener deaths{};
    };
    struct publisher_log {
        peerkit::node_id id{};
        count_by_prefix published{};
        std::map<duration, std::size_t> burst_bytes{};
        duration checked_subscribers = duration::min();
        std::set<peerkit::node_id> declared_dead{};
        bool has_called_publish = false;
    };
    struct message {
        tests::node_run publisher;
        std::size_t size;
        std::string_view topic;
        tests::recorded_publish call{};
        count_by_prefix position{}; ///< once it has been accepted
    };
    struct subscription_log {
        tests::node_run subscriber;
        std::size_t prefix;
        /// By publisher. Positions are serial numbers here, because a local delivery can precede the publish's result.
        std::map<tests::node_run, tests::topic_stream> streams{};
        peerkit::data::topic_gap last_gap{};
        duration last_gap_time{};
    };

    std::unique_ptr<application> start(net::node_base& node, node_index machine) {
        tests::node_run const run = current_run(cluster_, machine);
        publishers_[run].id = node.id();
        latest_runs_[node.id()] = run;
        auto app = std::make_unique<application>(
            application{net::or_throw(net::pubsub::open(node, {.queue_bytes = queue_bytes}))});
        app->deaths = node.add_event_handler([&dead = publishers_[run].declared_dead](peerkit::gossip::event const& e) {
            if (e.kind == peerkit::gossip::event_kind::member_dead) dead.insert(e.subject);
        });
        duration const work = draw(6) == 0 ? std::chrono::milliseconds{draw(3'000)} : duration{};
        for (std::size_t prefix = 0; prefix < prefixes.size(); ++prefix) {
            if (draw(prefixes[prefix] == "a/" ? 10 : 2) == 0) continue;
            subscription_log& log = subscriptions_.emplace_back(subscription_log{run, prefix});
            app->subscriptions.push_back(net::or_throw(app->pubsub.subscribe(
                prefixes[prefix],
                [this, &log](peerkit::data::topic_message const& received) { on_message(log, received); },
                [this, &log](peerkit::data::topic_gap const& gap) { on_gap(log, gap); })));
            if (work == duration{}) continue;
            // A slow consumer, which applies backpressure by holding each batch.
            auto const hold = [&node, work](net::topic_batch const& batch) {
                auto const timer = std::make_shared<net::node_timer>(node.executor(), work);
                timer->async_wait([timer, batch](asio::error_code) {});
            };
            app->subscriptions.push_back(net::or_throw(app->pubsub.subscribe_batches(prefixes[prefix], hold)));
        }
        return app;
    }

    void schedule_faults() override { cluster_.net().set_stream_rate(one_of<std::uint64_t>({0, 0, 2'500'000})); }
    void schedule_load() override {
        for (int i = 0; i < 10; ++i) {
            auto const size = one_of<std::size_t>({20, 1'000, 20'000});
            std::uint64_t const count =
                1 + draw(draw(3) == 0 ? std::min<std::size_t>(10 * queue_bytes / size, 2'000) : 20);
            at_random_time({}, [=, this] {
                node_index const machine = any_machine();
                burst(machine, count, size);
                // A second burst makes `publish_now` compete with messages that `publish` has accepted.
                if (draw(3) == 0) cluster_.after(1ms, [=, this] { burst(machine, count, size); });
            });
        }
    }
    void probe(node_index machine) override { burst(machine, 4, one_of<std::size_t>({20, 1'000})); }

    void burst(node_index machine, std::uint64_t count, std::size_t size) {
        post_to(cluster_, machine, [=, this](net::node_base&) {
            bool const waits = draw(2) == 0;
            for (std::uint64_t i = 0; i < count; ++i) publish(machine, size, waits);
        });
    }
    void publish(node_index machine, std::size_t size, bool waits) {
        std::string const payload = tests::payload_of(messages_.size(), size);
        message& sent =
            messages_.emplace_back(message{current_run(cluster_, machine), size, topics[draw(topics.size())]});
        publishers_[sent.publisher].burst_bytes[cluster_.elapsed()] += size + framing;
        note_known_subscriptions(sent.publisher);
        sent.call.node = machine;
        if (waits) sent.call.timeout = one_of({1s, 20s});
        sent.call.follows_publish = publishers_[sent.publisher].has_called_publish |= waits;
        for (subscription_log const& log : subscriptions_) {
            if (is_running(cluster_, log.subscriber) && sent.topic.starts_with(prefixes[log.prefix]))
                ++sent.call.recipients;
        }
        call_recorder const recorder{cluster_, machine, sent.call, sent.call.timeout};
        auto const on_result = [this, recorder, &sent](peerkit::result<void> const& outcome) {
            recorder.finish(error_of(outcome));
            for (std::size_t prefix = 0; outcome && prefix < prefixes.size(); ++prefix) {
                if (sent.topic.starts_with(prefixes[prefix]))
                    sent.position[prefix] = publishers_[sent.publisher].published[prefix]++;
            }
            note_known_subscriptions(sent.publisher);
        };
        if (waits)
            apps_[machine].pubsub.publish(sent.topic, payload, *sent.call.timeout, on_result);
        else
            on_result(apps_[machine].pubsub.publish_now(sent.topic, payload));
    }
    /// From now on, the subscriptions that the publisher lists are owed each of its messages.
    void note_known_subscriptions(tests::node_run run) {
        publisher_log& publisher = publishers_[run];
        if (std::exchange(publisher.checked_subscribers, cluster_.elapsed()) == cluster_.elapsed()) return;
        // This topic matches every prefix, and a run announces all its prefixes together.
        auto const known = apps_[run.node].pubsub.subscribers("a/x");
        for (subscription_log& log : subscriptions_) {
            if (!is_running(cluster_, log.subscriber) || log.streams[run].first_owed) continue;
            if (std::ranges::binary_search(known, cluster_.id_of(log.subscriber.node)) &&
                has_current_entries(run.node, log.subscriber))
                log.streams[run].first_owed = publisher.published[log.prefix];
        }
    }
    /// `subscribers` lists ids, which may still stand for the subscriptions of an earlier run.
    [[nodiscard]] bool has_current_entries(node_index observer, tests::node_run owner) const {
        if (owner.number == 1) return true;
        peerkit::node_id const& id = cluster_.id_of(owner.node);
        return knows_current_run(cluster_, observer, owner.node) &&
               std::ranges::equal(cluster_[observer].entries(id), cluster_[owner.node].entries(id), {},
                                  &net::entry_info::value, &net::entry_info::value);
    }

    void on_gap(subscription_log& log, peerkit::data::topic_gap const& gap) {
        log.streams[latest_runs_[gap.from]].lost_after += gap.count;
        log.last_gap = gap;
        log.last_gap_time = cluster_.elapsed();
    }
    void on_message(subscription_log& log, peerkit::data::topic_message const& received) {
        std::size_t const serial = std::min(tests::serial_of(received.text()), messages_.size() - 1);
        message& sent = messages_.at(serial);
        tests::topic_stream& stream = log.streams[sent.publisher];
        if (received.from != publishers_[sent.publisher].id || received.topic != sent.topic ||
            !sent.topic.starts_with(prefixes[log.prefix]) || received.text() != tests::payload_of(serial, sent.size)) {
            stream.has_foreign_message = true;
            return;
        }
        // A gap does not name the publisher's run, but it is that of the message that comes with it.
        if (auto const gap = std::exchange(log.last_gap, {});
            gap.from == received.from && log.last_gap_time == cluster_.elapsed()) {
            log.streams[latest_runs_[gap.from]].lost_after -= gap.count;
            stream.lost_after += gap.count;
        }
        stream.arrivals.push_back({serial, std::exchange(stream.lost_after, 0)});
        if (cluster_.elapsed() <= sent.call.began + tests::stable_periods::delivery_time) ++sent.call.timely_deliveries;
    }

    std::string violations() override {
        tests::topic_history history;
        history.stable = stable();
        for (message const& sent : messages_) history.publishes.emplace_back(sent.call).fits_queue = fits_queue(sent);
        for (subscription_log const& log : subscriptions_) {
            for (auto const& [publisher, stream] : log.streams) history.streams.push_back(resolve(log, publisher));
        }
        return tests::describe_broken_promises(history);
    }
    [[nodiscard]] bool fits_queue(message const& sent) const {
        // Manual (docs/pubsub.md): "Its messages are retained for up to 60 seconds, or until the queue overflows."
        duration const earliest = sent.call.began - 60s,
                       latest = sent.call.began + tests::stable_periods::delivery_time;
        std::size_t total = 0;
        for (auto const& [time, bytes] : publishers_.at(sent.publisher).burst_bytes)
            total += earliest <= time && time <= latest ? bytes : 0;
        return total <= queue_bytes;
    }
    [[nodiscard]] tests::topic_stream resolve(subscription_log const& log, tests::node_run publisher) {
        tests::topic_stream stream = log.streams.at(publisher);
        stream.name = "node " + std::to_string(log.subscriber.node) + ", prefix \"" +
                      std::string{prefixes[log.prefix]} + "\", from node " + std::to_string(publisher.node);
        stream.published = publishers_[publisher].published[log.prefix];
        stream.both_running = is_running(cluster_, log.subscriber) && is_running(cluster_, publisher);
        stream.was_declared_dead = publishers_[publisher].declared_dead.contains(publishers_[log.subscriber].id);
        for (message const& sent : messages_) {
            if (sent.publisher == publisher && sent.call.timeout && sent.call.succeeded() &&
                sent.topic.starts_with(prefixes[log.prefix]))
                stream.reliable.push_back(sent.position[log.prefix]);
        }
        for (tests::topic_stream::arrival& arrival : stream.arrivals) {
            message const& sent = messages_[arrival.position];
            if (!sent.call.succeeded()) stream.has_foreign_message = true;
            arrival.position = sent.position[log.prefix];
        }
        return stream;
    }

    sim::deployment<application> apps_;
    std::map<tests::node_run, publisher_log> publishers_;
    std::map<peerkit::node_id, tests::node_run> latest_runs_;
    std::deque<subscription_log> subscriptions_;
    std::deque<message> messages_;
};

} // namespace messaging

peerkit::sim::verdict run_with_topics(peerkit::sim::plan const& plan) {
    return messaging::run_faults<messaging::topics_workload>(plan, peerkit::sim::property::broadcasts_arrive);
}

std::string run_operations_with_topics(std::uint64_t seed) {
    return messaging::run_operations<messaging::topics_workload>(seed);
}

} // namespace sweep
