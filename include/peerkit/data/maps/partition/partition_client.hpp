// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Routes this node's reads and writes to the owners of their keys, with retries.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PARTITION_CLIENT_HPP
#define PEERKIT_DATA_MAPS_PARTITION_PARTITION_CLIENT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/data/maps/partition/call_batcher.hpp>
#include <peerkit/data/maps/partition/call_window.hpp>
#include <peerkit/data/maps/partition/pending_calls.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Sends each call to an owner, and retries with exponential backoff until its deadline.
///
/// An unfinished call is queued, in flight or waiting to retry, so it has one attempt at a time. Each owner has a
/// *lane* for reads and another for writes, so a slow owner or disk does not delay the other calls. An overloaded lane
/// sheds load: it skips the calls that would expire in flight, and leaves them to expire in its queue.
class partition_client {
public:
    using value_handler = std::function<void(result<std::optional<std::string>>)>;

    partition_client(group& participants, call_batcher& batcher, placement const& layout, bool allow_fewer) noexcept
        : group_{participants}, batcher_{batcher}, placement_{layout}, allow_fewer_{allow_fewer} {}

    /// `done` receives the value of the `read_key_response`.
    /// @param kind `read_key` or `read_ttl`
    PEERKIT_DECL void read(request_kind kind, msg::read_key_request const& request, duration timeout,
                           value_handler done, map_machine::interest is_wanted);
    /// `done` receives the body of the response.
    PEERKIT_DECL void list_totals(msg::list_totals_request const& request, duration timeout, value_handler done,
                                  map_machine::interest is_wanted);
    /// Fills in `allow_fewer`, and the token of an ephemeral value. `done` receives the body of the response, or for
    /// `expire_key` its value.
    /// @param kind `write_key` or `expire_key`
    PEERKIT_DECL void write(request_kind kind, msg::write_key_request request, duration timeout, value_handler done,
                            map_machine::interest is_wanted);

    /// Excludes increments, which `counter_totals` tracks. @see pending_calls::backlog
    [[nodiscard]] std::function<std::size_t()> backlog() const { return pending_writes_.backlog(); }
    PEERKIT_DECL void on_tick();
    void stop() {
        retries_.clear();
        for (auto& [key, route] : lanes_) route.queue.clear();
    }
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_queued_bytes = std::size_t{256} << 20U;
    static constexpr std::size_t queued_call_overhead = 512;

    struct call_state {
        request_kind kind;
        std::size_t partition;
        time_point deadline;
        value_handler done;
        map_machine::interest is_wanted;
        bytes encoded{};
        std::uint64_t pending_id = 0; ///< in `pending_writes_`, or 0
        unsigned retries = 0;
        bool has_large_result = false; ///< it did not fit in a shared response
        error last_error = data_error::not_ready;

        [[nodiscard]] bool is_write() const noexcept {
            return kind == request_kind::write_key || kind == request_kind::expire_key;
        }
        [[nodiscard]] bool is_cancelled() const { return is_wanted && !is_wanted(); }
    };
    using call_pointer = std::shared_ptr<call_state>;
    using call_queue = std::multimap<time_point, call_pointer>; ///< by deadline
    struct lane {
        std::shared_ptr<pipeline> pipe{}; ///< limits the requests in flight, each a batch of calls
        call_window window{};             ///< limits the bytes
        call_queue queue{};
        std::size_t calls_in_flight = 0;
        std::size_t bytes_in_flight = 0, bytes_queued = 0; ///< of the encoded calls
        std::size_t expected_result = 0;                   ///< the size of the largest recent result
        /// The owner's clock offset plus the one-way latency, in microseconds modulo 2^64.
        std::uint64_t arrival_offset = 0;

        [[nodiscard]] std::size_t load() const noexcept { return bytes_in_flight + calls_in_flight * expected_result; }
        [[nodiscard]] std::size_t backlog() const noexcept { return bytes_queued + queue.size() * expected_result; }
        [[nodiscard]] bool has_room(call_state const& call) const {
            return window.has_room(load(), call.encoded.size() + expected_result) && pipe->has_room();
        }
    };

    [[nodiscard]] PEERKIT_DECL lane& lane_for(call_state const& call, storage_node const& owner);
    [[nodiscard]] PEERKIT_DECL call_pointer dequeue(lane& route, call_queue::iterator position);
    /// The oldest queued call that has time to complete, or else the newest. The queue must not be empty.
    [[nodiscard]] PEERKIT_DECL static call_queue::iterator next_to_send(lane& route, time_point now);
    /// Returns null if the partition has no owner.
    [[nodiscard]] PEERKIT_DECL storage_node const* choose_owner(call_state const& call) const noexcept;
    PEERKIT_DECL void start(call_state call, duration timeout);
    /// Sends the call if its lane has room, and otherwise queues it.
    PEERKIT_DECL void submit(call_pointer const& call, time_point now);
    PEERKIT_DECL void send_queued(lane& route, time_point now);
    PEERKIT_DECL void send(call_pointer const& call, storage_node const& owner, lane& route, time_point now);
    PEERKIT_DECL void on_success(call_state& call, byte_view body);
    PEERKIT_DECL void on_failure(call_pointer const& call, error const& reason);
    PEERKIT_DECL void wait_for_owner(call_pointer const& call);
    PEERKIT_DECL void schedule_retry(call_pointer const& call);
    PEERKIT_DECL void complete(call_state& call, result<std::optional<std::string>> outcome);

    group& group_;
    call_batcher& batcher_;
    placement const& placement_;
    bool allow_fewer_;
    std::map<std::pair<short_id, bool>, lane> lanes_; ///< by owner and `is_write`
    std::size_t in_flight_ = 0, queued_bytes_ = 0;
    duration mean_delay_{}; ///< of recent responses in all lanes
    std::multimap<time_point, call_pointer> retries_;
    pending_calls pending_writes_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/partition_client.ipp>
#endif

#endif
