// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Batches a partitioned map's calls to the same node into one request.
#ifndef PEERKIT_DATA_MAPS_PARTITION_CALL_BATCHER_HPP
#define PEERKIT_DATA_MAPS_PARTITION_CALL_BATCHER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/maps/key_messages.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Amortises the cost of a request, which exceeds that of most calls, over a batch.
///
/// There is at most one open batch per destination and request kind. A response waits for the slowest call in its
/// batch, so keeping the kinds apart stops reads from waiting for a disk.
class call_batcher {
    struct pending_response {
        gossip::request_id id;
        std::size_t remaining_calls;
        byte_sink payload;
    };

public:
    /// Identifies an incoming call. It needs exactly one `respond` or `reject`.
    struct ticket {
        std::shared_ptr<pending_response> response;
        std::size_t index;
    };

    explicit call_batcher(group& participants) noexcept : group_{participants} {}

    /// @name Client side
    /// @{
    /// Adds an encoded call to a batch. It fails with `data_error::busy` if its result does not fit in the response.
    /// @param pipe is charged for the batch, unless it is null
    PEERKIT_DECL void enqueue(storage_node const& to, request_kind kind, byte_view call, time_point deadline,
                              group::response_handler on_response, std::shared_ptr<pipeline> const& pipe = nullptr,
                              std::size_t expected_result = 0);
    /// Sends all open batches.
    PEERKIT_DECL void flush();
    /// Sends a batch once a tick passes without a new call and its pipeline is idle, or after `max_linger`.
    PEERKIT_DECL void on_tick();
    void stop() { batches_.clear(); }
    /// @}

    /// @name Server side
    /// @{
    /// Calls `serve(ticket, Call)` for each well-formed call, and rejects the others.
    template <typename Call, typename Serve>
    void unpack(gossip::request_id id, msg::call_batch_request const& calls, Serve const& serve) {
        byte_sink payload = group::begin_response(typical_result_size * calls.count);
        ticket current{std::make_shared<pending_response>(pending_response{id, calls.count, std::move(payload)}), 0};
        calls.for_each<Call>([&](std::size_t index, std::optional<Call> const& call) {
            current.index = index;
            if (!call) return reject(current, data_error::malformed);
            serve(current, *call);
        });
    }
    template <typename Response>
    void respond(ticket const& call, Response const& message) {
        msg::call_batch_response::append(call.response->payload, call.index, message);
        finish_call(*call.response);
    }
    PEERKIT_DECL void reject(ticket const& call, error const& reason);
    /// @}

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_batch_size = std::size_t{32} << 10U; ///< a single call may exceed it
    static constexpr std::size_t typical_result_size = 16;
    static constexpr duration max_linger = std::chrono::milliseconds{1};
    /// A batch times out at its latest deadline, so this bounds how far a call can overrun its own.
    static constexpr duration max_deadline_spread = std::chrono::milliseconds{10};

    struct open_batch {
        storage_node to;
        byte_sink payload;
        time_point earliest_deadline, latest_deadline;
        std::shared_ptr<pipeline> pipe;
        std::vector<group::response_handler> handlers{};
    };

    PEERKIT_DECL void send(open_batch batch);
    PEERKIT_DECL static void deliver_results(std::vector<group::response_handler>& handlers,
                                             result<byte_view> const& body);
    PEERKIT_DECL void finish_call(pending_response& response);

    group& group_;
    std::map<std::pair<short_id, request_kind>, open_batch> batches_;
    bool has_new_calls_ = false;
    time_point linger_until_ = never;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/call_batcher.ipp>
#endif

#endif
