// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The server side of requests and direct messages.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_SERVER_HPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_SERVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/frame_scheduler.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/messaging/request_table.hpp>
#include <peerkit/gossip/messaging/served_requests.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Delivers incoming messages and requests to the application, and sends its responses. See also `request_client`.
///
/// Invariant: a request is handled at most once. Each client session has a sliding window of ids (`served_requests`).
/// A duplicate gets a *receipt* while the handler runs, and the cached response afterwards, until the client reports
/// the id as completed. Each request names the server's incarnation, so a restarted node rejects it.
///
/// A client fails its requests once it learns that the server has left, so a *drain* comes before the leave message. It
/// refuses new requests, and makes sure that the responses to earlier ones have arrived. Clients acknowledge a response
/// only with their next request, so the drain relies on TCP progress reports, or resends it together with a ping.
class request_server
    : component<broadcasts, connection_table, entries, path_selector, request_client, ring, transport> {
public:
    explicit request_server(tunables const& config) noexcept
        : served_{config.max_served_requests, config.max_message_bytes} {}

    /// A best-effort message, which is neither deduplicated by id nor acknowledged.
    PEERKIT_DECL void on_message(context node, byte_view body, origin const& from, reply& answer);
    /// A client reports which of its requests have completed. `stream` is zero for UDP, here and below.
    PEERKIT_DECL void on_arrived(context node, byte_view body, origin const& from, stream_id stream);
    PEERKIT_DECL void on_request(context node, byte_view body, origin const& from, stream_id stream, reply& answer);
    /// A request from this node to itself. Returns false if the server is at capacity.
    [[nodiscard]] PEERKIT_DECL bool on_local_request(context node, wire::request_view const& request);

    /// Sends the application's result for a request or reliable message. @par Errors `not_running`, `no_such_request`
    [[nodiscard]] PEERKIT_DECL result<void> finish(context node, request_id handle, wire::response_status status,
                                                   byte_view payload);
    /// Withholds a reliable message's confirmation until `finish`. @par Errors `no_such_request`
    [[nodiscard]] PEERKIT_DECL result<void> defer_confirmation(request_id handle);
    /// When the client gives up, or `never` if the request is not awaiting the application.
    [[nodiscard]] PEERKIT_DECL time_point deadline_of(request_id handle) const noexcept;
    /// Returns null unless the request is awaiting the application.
    [[nodiscard]] served_request const* find(request_id handle) const noexcept { return served_.find(handle); }
    /// The process was paused, so the requests in its socket buffers may have expired.
    void on_resume(time_point now, duration pause) noexcept {
        backlog_until_ = now + backlog_time;
        pause_ = pause;
    }
    /// The connection to the member may have space for queued responses.
    PEERKIT_DECL void on_writable(context node, short_id key);

    /// @see engine_core::drain
    PEERKIT_DECL void begin_drain(context node);
    /// @see engine_core::undrained
    [[nodiscard]] PEERKIT_DECL drain_status undrained() const noexcept;
    /// Returns true if the ack confirms a response that the drain has resent.
    [[nodiscard]] PEERKIT_DECL bool on_ack(std::uint64_t nonce, short_id sender) noexcept;
    /// The member's UDP port is unreachable (ICMP), so the drain stops resending datagrams to it.
    PEERKIT_DECL void on_unreachable(short_id key) noexcept;

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept {
        return ready_.empty() ? std::min(served_.next_expiry(), next_drain_) : ready_since_;
    }
    /// Sends the batched responses and drops expired requests.
    PEERKIT_DECL void tick(context node);
    /// Whether a request from the connection is awaiting the application.
    [[nodiscard]] bool uses(stream_id stream) const noexcept { return served_.awaits_answer_on(stream); }

    /// Abandons the requests of a member that is no longer admitted. They still count as handled.
    void forget(short_id key) noexcept { served_.forget(key); }
    /// The same for a removed member, whose state is discarded once it can no longer retransmit.
    void retire(short_id key, time_point now) { served_.retire(key, now); }
    /// The member was rolled back, like a restored VM snapshot, and will reuse request ids.
    void reset_client(short_id key) noexcept { served_.drop(key); }
    /// The same, if its requests so far came from a session later than `session`.
    void reset_client_if_after(short_id key, std::uint64_t session) noexcept {
        request_source const* const client = served_.source(key);
        if (client != nullptr && client->session > session) reset_client(key);
    }

    /// 0, or the code of `served_requests` (66, 67).
    [[nodiscard]] int check_invariants() const noexcept { return served_.check_invariants(); }

private:
    /// With up to this many of a client's requests open, a response is sent immediately. Further ones wait for the next
    /// tick, which is due at once, so that those from one event loop iteration share datagrams.
    static constexpr std::size_t max_unbatched = 4;
    /// The time allowed for draining the sockets after a pause. Shorter than a client's retries after `overloaded`.
    static constexpr duration backlog_time = std::chrono::milliseconds{25};
    /// With more unread bytes than this on a connection, a small response is faster over UDP.
    static constexpr std::size_t max_unread_ahead = std::size_t{64} << 10U;
    static constexpr duration drain_interval = std::chrono::milliseconds{5};
    /// A client that acks none of this many copies of a response is presumably gone.
    static constexpr std::uint8_t max_resends = 5;
    /// Per `drain_interval`. A longer burst could overrun the receiver's replay window.
    static constexpr std::size_t max_resend_burst = 32;

    /// Maps, pub/sub, streams and `flush` need their own requests in order to hand over, so a drain ignores those.
    [[nodiscard]] static bool is_internal(std::string_view topic) noexcept { return topic.starts_with("peerkit/"); }
    [[nodiscard]] static lane lane_of(served_request const& served) noexcept {
        return served.is_bulk ? lane::bulk_responses : lane::responses;
    }
    [[nodiscard]] bool is_draining() const noexcept { return drain_nonce_ != 0; }
    [[nodiscard]] std::uint64_t nonce_of(served_request const& served) const noexcept {
        return drain_nonce_ ^ static_cast<std::uint64_t>(served.handle);
    }
    PEERKIT_DECL void tick_drain(context node);
    [[nodiscard]] PEERKIT_DECL bool pursue_response(context node, served_request& served, std::size_t& burst);

    [[nodiscard]] PEERKIT_DECL static slot check_sender(context node, std::uint64_t session, origin const& from,
                                                        reply& answer, bool even_if_leaving = false) noexcept;
    [[nodiscard]] PEERKIT_DECL request_source* client_of(context node, origin const& from, stream_id stream);
    PEERKIT_DECL void deliver(context node, request_source& client, node_id const& from,
                              wire::request_view const& request, served_request& served);
    PEERKIT_DECL void on_duplicate(context node, request_source& client, served_request& served, stream_id stream);
    PEERKIT_DECL void serve_flush(context node, byte_view payload, served_request& served, origin const& from,
                                  reply& answer);
    PEERKIT_DECL static void send_status(context node, short_id to, stream_id stream, std::uint64_t id,
                                         wire::response_status status);
    PEERKIT_DECL static void send_receipt(context node, served_request& served, stream_id stream);
    PEERKIT_DECL void schedule_send(context node, short_id key);
    [[nodiscard]] PEERKIT_DECL stream_id apply_backpressure(context node, request_source& client);
    PEERKIT_DECL void send_ready(context node, request_source& client);
    [[nodiscard]] PEERKIT_DECL static stream_id response_connection(context node, request_source const& client,
                                                                    served_request const& served) noexcept;
    [[nodiscard]] PEERKIT_DECL static bool write_response(request_source& client, served_request& served,
                                                          stream_id stream, wire::packet_writer& packet);

    served_requests served_;
    membership::detail::plain_vector<short_id> ready_; ///< members to send to at the next tick
    time_point ready_since_{};
    time_point backlog_until_ = time_point::min();
    duration pause_{};
    std::uint64_t drain_nonce_ = 0; ///< zero until the drain begins
    time_point next_drain_ = never;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
