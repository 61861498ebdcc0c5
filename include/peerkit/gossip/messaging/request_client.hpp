// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The client side of requests and direct messages.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_CLIENT_HPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_CLIENT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/frame_scheduler.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/messaging/request_table.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Sends requests, reliable messages and best-effort messages to individual members. See also `request_server`.
///
/// `start` gives a request the member's next sequential id, and `send_ready` sends it. `retransmit` repeats it with
/// exponential backoff until `on_outcome` gets a final response or the deadline passes. The server deduplicates by id.
///
/// Requests are batched into datagrams. They fall back to one persistent TCP connection if they are large, if their
/// datagrams go unanswered, or if the load needs congestion control. Backpressure has three levels: the connection's
/// window (`stream_flow`), the server's `overloaded` responses, and `tunables::max_requests`.
///
/// Invariant: every request that is not cancelled has exactly one outcome, and keeps its id while a copy may still be
/// handled.
class request_client
    : component<connection_table, dial_backs, known_relays, own_relays, path_selector, tcp_fallback, transport> {
public:
    explicit request_client(tunables const& config) noexcept : pending_{config.max_requests} {}

    enum class kind : std::uint8_t {
        reliable_message, ///< the server confirms that its application has received it
        request,          ///< the server's application responds
        bulk_request,     ///< the same; see `engine_core::bulk_request`
    };

    // The application's calls. For their errors, see `engine_core::send_message` and `engine_core::request`.
    [[nodiscard]] PEERKIT_DECL result<void> send_message(context node, node_id const& to, std::string_view topic,
                                                         byte_view payload);
    [[nodiscard]] PEERKIT_DECL result<request_id> start(context node, kind type, node_id const& to,
                                                        std::string_view topic, byte_view payload, duration timeout);
    PEERKIT_DECL void cancel(context node, request_id id);

    PEERKIT_DECL void on_response(context node, byte_view body, origin const& from);
    /// Handles a parsed response. `request_server` calls it directly for this node's requests to itself.
    PEERKIT_DECL void on_outcome(context node, short_id from, wire::response_view const& response,
                                 bool over_tcp = false);

    /// Sends the requests that waited for this dial. Returns false if the connection is no longer needed.
    [[nodiscard]] PEERKIT_DECL bool on_stream_opened(context node, stream_state& conn);
    /// Moves waiting requests to a connection that was established some other way, such as a dial-back.
    PEERKIT_DECL void on_connection(context node, short_id key);
    /// Retransmits the requests that were in flight on the connection.
    PEERKIT_DECL void on_stream_lost(context node, stream_state const& conn, bool failed);
    /// Like `on_stream_lost`, and also retransmits the requests whose responses may be stuck there.
    PEERKIT_DECL void on_stream_stalled(context node, stream_state const& conn);
    /// The connection to the member may have space for queued requests.
    PEERKIT_DECL void on_writable(context node, short_id key);
    /// The member has read more from a connection.
    PEERKIT_DECL void on_progress(context node, short_id key) noexcept;
    /// A fragment of a bulk response has arrived.
    PEERKIT_DECL void on_bulk_received(context node, short_id key) noexcept;
    /// `next`, a dial to another of the member's addresses, replaces `failed`.
    PEERKIT_DECL void on_redial(stream_id failed, stream_id next) noexcept;
    /// Whether any request awaits its response on the connection.
    [[nodiscard]] PEERKIT_DECL bool uses(stream_id stream) noexcept;

    /// The member's UDP port is unreachable (ICMP). Requests move to TCP, and fail if that cannot connect either.
    PEERKIT_DECL void on_unreachable(context node, short_id key);
    /// The member died, left or restarted. Its requests fail at the next tick, or after one last try if it left.
    PEERKIT_DECL void on_member_gone(context node, short_id key);
    /// The member was removed. Its requests fail now.
    PEERKIT_DECL void forget(context node, short_id key, gossip_error why);
    /// Fails every request, because this node has left or renewed its session.
    PEERKIT_DECL void fail_all(context node, gossip_error why);

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return ready_.empty() ? pending_.next() : ready_since_; }
    PEERKIT_DECL void tick(context node);

private:
    /// With up to this many in flight to a member, a request is sent immediately. Further ones wait for the next tick,
    /// which is due at once, so that those from one event loop iteration share datagrams.
    static constexpr std::uint32_t max_unbatched = 4;

    [[nodiscard]] static lane lane_of(pending_request const& req) noexcept {
        return req.is_bulk ? lane::bulk_requests : lane::requests;
    }
    [[nodiscard]] PEERKIT_DECL static result<slot> check_message(const_context node, node_id const& to,
                                                                 std::string_view topic, byte_view payload,
                                                                 std::size_t max_size) noexcept;
    [[nodiscard]] PEERKIT_DECL request_route& route_to(context node, short_id key);
    PEERKIT_DECL void make_ready(context node, request_route& route, pending_request& req);
    PEERKIT_DECL void schedule_send(context node, short_id key);
    PEERKIT_DECL void send_ready(context node);
    PEERKIT_DECL void send_ready(context node, request_route& route);
    [[nodiscard]] PEERKIT_DECL static bool is_tcp_relayed(context node, slot to, stream_state const* conn) noexcept;
    PEERKIT_DECL void send_datagrams(context node, request_route& route, slot to);
    PEERKIT_DECL void send_frames(context node, request_route& route, stream_state& conn);
    [[nodiscard]] PEERKIT_DECL static bool write_request(request_route const& route, pending_request& req,
                                                         time_point now, wire::packet_writer& packet);
    PEERKIT_DECL static void write_completed_ids(request_route& route, wire::packet_writer& packet);
    PEERKIT_DECL void complete(context node, pending_request& req, delivery_kind outcome_kind, std::optional<error> why,
                               byte_view payload);
    PEERKIT_DECL void fail_request(context node, pending_request& req, gossip_error why);
    PEERKIT_DECL void erase(context node, pending_request& req);
    [[nodiscard]] PEERKIT_DECL stream_id dial(context node, request_route& route, slot to);

    // request_retries.ipp
    [[nodiscard]] PEERKIT_DECL static bool needs_relay(context node, pending_request const& req) noexcept;
    PEERKIT_DECL void extend_deadline(context node, pending_request& req) noexcept;
    PEERKIT_DECL void send_deferred_message(context node, pending_request& req);
    PEERKIT_DECL void retransmit(context node, pending_request& req);
    PEERKIT_DECL void probe_connection(context node, request_route& route, pending_request& req);
    PEERKIT_DECL void send_udp_copy(context node, request_route& route, pending_request& req);
    PEERKIT_DECL void unblock_window(context node, request_route& route);
    PEERKIT_DECL void fast_retransmit(context node, request_route& route);

    request_table pending_;
    std::uint64_t id_prefix_ = 0;                      ///< the high bits of the newest route's first id
    membership::detail::plain_vector<short_id> ready_; ///< members to send to at the next tick
    time_point ready_since_{};
    std::vector<std::uint16_t> tcp_batch_; ///< scratch space for `send_ready`
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
