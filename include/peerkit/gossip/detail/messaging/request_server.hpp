// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages and requests that other members send to this node, and the answers.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGING_REQUEST_SERVER_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGING_REQUEST_SERVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detail/messaging/request_table.hpp>
#include <peerkit/gossip/detail/messaging/served_requests.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/user_message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Hands messages and requests of other members, and of this node to itself, to the host, and sends its answers.
///
/// The host gets each request once, however often it arrives. Every request names the run of the receiver that it is
/// for: a node that was restarted refuses it.
class request_server : component<broadcasts, connection_table, entries, path_selector, request_client, transport> {
public:
    explicit request_server(tunables const& numbers) noexcept
        : served_{numbers.max_served_requests, numbers.max_message_bytes} {}

    PEERKIT_DECL void on_message(context node, byte_view body, origin const& from, reply& answer);
    PEERKIT_DECL void on_arrived(context node, byte_view body, origin const& from, stream_id stream);
    /// True if the stream that carried it is not needed any more.
    [[nodiscard]] PEERKIT_DECL bool on_request(context node, byte_view body, origin const& from, stream_id stream,
                                               reply& answer);
    /// This node asks itself. False if there is no room for the request.
    [[nodiscard]] PEERKIT_DECL bool on_local_request(context node, wire::request_view const& what);

    /// The host answers, or refuses a request or a reliable message. @par Errors `not_running`, `no_such_request`
    [[nodiscard]] PEERKIT_DECL result<void> finish(context node, request_id which, wire::response_status status,
                                                   byte_view payload);

    /// A reliable message waits for `finish`. @par Errors `no_such_request`
    [[nodiscard]] PEERKIT_DECL result<void> defer_confirmation(request_id which);
    /// When the sender of a request that waits for the host gives up; `never` if there is no such request.
    [[nodiscard]] PEERKIT_DECL time_point deadline_of(request_id which) const noexcept;
    /// The request with this handle, while it waits for the host; otherwise null.
    [[nodiscard]] served_request const* find(request_id handle) const noexcept { return served_.find(handle); }
    /// This node did not run for so long. Requests have waited in its sockets meanwhile.
    void on_resume(time_point now, duration slept) noexcept {
        backlog_until_ = now + backlog_time;
        slept_ = slept;
    }
    /// The connection with a member may have room for answers that wait.
    PEERKIT_DECL void on_writable(context node, short_id key);

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return ready_.empty() ? served_.next_expiry() : ready_since_; }
    /// Sends the answers that wait for each other.
    PEERKIT_DECL void tick(context node);
    /// Whether requests that came over the stream are still to be answered.
    [[nodiscard]] bool uses(stream_id stream) const noexcept { return served_.awaits_answer_on(stream); }

    /// A member is not admitted any more: its requests are not answered.
    void forget(short_id key) noexcept { served_.forget(key); }
    /// A member is not known any more.
    void retire(short_id key, time_point now) { served_.retire(key, now); }
    /// A member continues from an earlier state, as a restored machine does: its numbers begin anew.
    void reset_client(short_id key) noexcept { served_.drop(key); }
    /// The same, if its requests so far came from a later run than `session`.
    void reset_client_if_after(short_id key, std::uint64_t session) noexcept {
        request_source const* const known = served_.source(key);
        if (known != nullptr && known->session > session) reset_client(key);
    }

    /// 0, or the code of `served_requests` (66, 67).
    [[nodiscard]] int check_invariants() const noexcept { return served_.check_invariants(); }

private:
    /// As long as this node has fewer requests of a member to answer, each answer is sent at once. Others wait for the
    /// next tick, which is due at once, so that those of one turn of the host's loop share datagrams.
    static constexpr std::size_t sent_at_once = 4;
    /// For so long after a pause, this node reads what has waited. Less than a sender takes to use up its refusals.
    static constexpr duration backlog_time = std::chrono::milliseconds{25};
    /// So many bytes on a stream would hold up a small answer behind them.
    static constexpr std::size_t much_unread = std::size_t{64} << 10U;

    [[nodiscard]] PEERKIT_DECL static slot sender(context node, std::uint64_t session, origin const& from,
                                                  reply& answer) noexcept;
    [[nodiscard]] PEERKIT_DECL request_source* source(context node, origin const& from, stream_id stream,
                                                      bool numbered);
    PEERKIT_DECL void deliver(context node, request_source& by, node_id const& from, wire::request_view const& what,
                              served_request& made);
    PEERKIT_DECL void answer_flush(context node, byte_view payload, served_request& made, origin const& from,
                                   reply& answer);
    [[nodiscard]] PEERKIT_DECL bool on_repetition(context node, request_source& by, served_request& known,
                                                  stream_id stream);
    PEERKIT_DECL static bool send_status(context node, short_id to, stream_id stream, std::uint64_t id,
                                         wire::response_status status);
    PEERKIT_DECL static bool send_receipt(context node, served_request& of, stream_id stream);
    PEERKIT_DECL void note_ready(context node, short_id key);
    PEERKIT_DECL void pace(context node, request_source& to);
    PEERKIT_DECL void send_ready(context node, request_source& to);
    [[nodiscard]] PEERKIT_DECL static stream_id way_of(context node, request_source const& to,
                                                       served_request const& of) noexcept;
    [[nodiscard]] PEERKIT_DECL static bool write_answer(request_source& to, served_request& of, stream_id over,
                                                        wire::packet_writer& packet);

    served_requests served_;
    membership::detail::plain_vector<short_id> ready_; ///< members with something in `request_source::ready`
    time_point ready_since_{};
    time_point backlog_until_ = time_point::min();
    duration slept_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
