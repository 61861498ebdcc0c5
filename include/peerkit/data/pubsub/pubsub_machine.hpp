// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The state machine behind net::pubsub.
#ifndef PEERKIT_DATA_PUBSUB_PUBSUB_MACHINE_HPP
#define PEERKIT_DATA_PUBSUB_PUBSUB_MACHINE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/waiter.hpp>
#include <peerkit/data/pubsub/publisher.hpp>
#include <peerkit/data/pubsub/subscriber.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Combines a publisher and a subscriber, and adds backpressure: `publish` calls that find the queue full wait in a
/// FIFO per topic. Each waiting call has one entry in the deadline index, and together they fit in `total_bytes`.
class pubsub_machine final : public machine {
public:
    [[nodiscard]] PEERKIT_DECL static result<void> check(topic_options const& options);
    [[nodiscard]] PEERKIT_DECL static result<void> check(std::string_view topic, byte_view payload);
    /// @param deliver receives each batch. Call `confirm` once it is handled, but not from within `deliver`.
    PEERKIT_DECL pubsub_machine(host& node, topic_options const& options, std::function<void(received_batch)> deliver);

    [[nodiscard]] PEERKIT_DECL result<void> subscribe(std::string const& prefix);
    PEERKIT_DECL void unsubscribe(std::string const& prefix);
    void confirm(received_batch const& batch) { subscriber_.confirm(batch); }

    /// Never waits; evicts the oldest messages if the queue is full.
    [[nodiscard]] PEERKIT_DECL result<void> publish_now(std::string_view topic, byte_view payload);
    /// Publishes a valid message if that needs no waiting.
    [[nodiscard]] PEERKIT_DECL bool try_publish(std::string_view topic, byte_view payload);
    /// Waits for queue space. The call may complete before this returns. A waiting message is discarded if its caller
    /// cancels.
    PEERKIT_DECL void publish(std::string topic, bytes payload, duration timeout, waiter<void> caller);

    [[nodiscard]] std::vector<node_id> subscribers(std::string_view topic) const {
        return publisher_.subscribers(topic);
    }
    [[nodiscard]] topic_counters const& counters() const noexcept { return counters_; }
    [[nodiscard]] std::map<std::string, prefix_stats> stats() const {
        auto all = subscriber_.stats();
        publisher_.add_stats(all);
        return all;
    }
    /// Whether `publish_now` can fail, because a queue may hold messages that `publish` accepted.
    [[nodiscard]] bool has_reliable_messages() const noexcept {
        return publisher_.holds_reliable() || !waiting_.empty();
    }
    [[nodiscard]] PEERKIT_DECL std::function<std::size_t()> backlog(bool is_leaving) override;

    PEERKIT_DECL void on_request(node_id const& from, gossip::request_id id, byte_view payload) override;
    PEERKIT_DECL void on_event(gossip::event const& event) override;
    PEERKIT_DECL void on_tick() override;
    PEERKIT_DECL void on_stop() override;
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const override;

private:
    /// Holds two full batches, so evicting always makes enough space for one message.
    static constexpr std::size_t min_queue_bytes = std::size_t{128} << 10U;
    /// Charged per waiting call, so that empty payloads are bounded too.
    static constexpr std::size_t call_overhead = 512;

    struct waiting_call {
        bytes payload;
        time_point deadline;
        waiter<void> caller;
    };
    using call_id = std::uint64_t;
    using call_queue = std::map<call_id, waiting_call>;

    PEERKIT_DECL void resume_soon();
    PEERKIT_DECL void publish_waiting();
    /// Takes `topic` by value because callers pass a string that this erases.
    PEERKIT_DECL void complete(std::string topic, call_id id, result<void> outcome);

    group group_;
    topic_counters counters_;
    publisher publisher_;
    subscriber subscriber_;
    std::size_t max_waiting_bytes_;
    std::map<std::string, call_queue, std::less<>> waiting_; ///< per topic, to avoid head-of-line blocking
    std::map<std::pair<time_point, call_id>, std::string> deadlines_;
    std::size_t waiting_bytes_ = 0;
    call_id last_call_id_ = 0;
    std::shared_ptr<host::continuation> resume_ = std::make_shared<host::continuation>([this] { publish_waiting(); });
    bool is_resuming_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/pubsub/pubsub_machine.ipp>
#endif

#endif
