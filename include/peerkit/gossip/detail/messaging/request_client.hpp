// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages and requests of this node to one other member.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGING_REQUEST_CLIENT_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGING_REQUEST_CLIENT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detail/messaging/request_table.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_table.hpp>
#include <peerkit/wire/message.hpp>
#include <peerkit/wire/user_message.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// What this node sends to one other member: messages that may get lost, messages that are confirmed, and requests.
///
/// A request is repeated until an answer comes or its time is over. Requests to one member share datagrams. Large ones,
/// those whose datagrams go unanswered, and those of busy pairs of members go over one connection, which stays open.
/// They wait here until it has room (`stream_flow`).
/// `request_server` describes the other side.
class request_client
    : component<connection_table, dial_backs, known_relays, own_relays, path_selector, tcp_fallback, transport> {
public:
    explicit request_client(tunables const& numbers) noexcept : pending_{numbers.max_requests} {}

    /// How a request is sent and answered.
    enum class kind : std::uint8_t {
        reliable_message, ///< a message: the receiver confirms that its host has it
        request, ///< a request: the receiver's host answers
    };

    // Of this node's host. Errors are those of the functions of `engine_core` with the same names.
    [[nodiscard]] PEERKIT_DECL result<void> send_message(context node, node_id const& to, std::string_view topic,
                                                         byte_view payload);
    [[nodiscard]] PEERKIT_DECL result<request_id> start(context node, kind what, node_id const& to,
                                                        std::string_view topic, byte_view payload, duration timeout);
    PEERKIT_DECL void cancel(context node, request_id which);

    PEERKIT_DECL void on_response(context node, byte_view body, origin const& from);
    /// What became of a request, at the member that it was sent to.
    PEERKIT_DECL void on_outcome(context node, short_id from, wire::response_view const& what,
                                 bool over_stream = false);

    // Streams that were dialled for requests.
    /// Sends what waits for the stream. False if the stream is not needed any more.
    [[nodiscard]] PEERKIT_DECL bool on_stream_opened(context node, stream_state& s);
    /// There is a connection with a member that these requests have not dialled: those that wait for one take it.
    PEERKIT_DECL void on_connection(context node, short_id key);
    /// What was under way on the stream is sent again.
    PEERKIT_DECL void on_stream_lost(context node, stream_state const& s, bool failed);
    /// The same for a stream that carries nothing any more, and for answers that may be on it.
    PEERKIT_DECL void on_stream_stalled(context node, stream_state const& s);
    /// The connection with a member may have room for requests that wait.
    PEERKIT_DECL void on_writable(context node, short_id key);
    /// The requests go over another stream instead.
    PEERKIT_DECL void on_redial(stream_id failed, stream_id next) noexcept;
    /// Whether requests of this node wait for answers on the stream.
    [[nodiscard]] PEERKIT_DECL bool uses(stream_id stream) noexcept;

    // What becomes of the member that was asked.
    /// Its machine reports that nothing receives datagrams there: requests take a connection, and fail if none can be
    /// made.
    PEERKIT_DECL void on_unreachable(context node, short_id key);
    /// It is declared dead, has left, or was started again: requests to it fail at the next tick.
    PEERKIT_DECL void on_member_gone(context node, short_id key);
    /// It is not a member any more: requests to it fail.
    PEERKIT_DECL void forget(context node, short_id key, gossip_error why);

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return ready_.empty() ? pending_.next() : ready_since_; }
    PEERKIT_DECL void tick(context node);
    /// This node has left: all its requests fail.
    PEERKIT_DECL void fail_all(context node);

private:
    /// As long as a member has fewer requests to answer, each one is sent at once. Others wait for the next tick, which
    /// is due at once, so that those of one turn of the host's loop share datagrams.
    static constexpr std::uint32_t sent_at_once = 4;

    [[nodiscard]] PEERKIT_DECL static result<slot> receiver(const_context node, node_id const& to,
                                                            std::string_view topic, byte_view payload,
                                                            std::size_t most) noexcept;
    [[nodiscard]] PEERKIT_DECL request_route& route_to(context node, short_id key);
    PEERKIT_DECL void make_ready(context node, request_route& by, pending_request& r);
    [[nodiscard]] PEERKIT_DECL static bool lacks_path(context node, pending_request const& r) noexcept;
    PEERKIT_DECL void send_held(context node, pending_request& r);
    PEERKIT_DECL void repeat(context node, pending_request& r);
    PEERKIT_DECL void check_connection(context node, request_route& by, pending_request& r);
    PEERKIT_DECL void send_copy(context node, request_route& by, pending_request& r);
    PEERKIT_DECL void pass_stuck(context node, request_route& by);
    PEERKIT_DECL void note_ready(context node, short_id key);
    PEERKIT_DECL void repeat_overtaken(context node, request_route& by);
    PEERKIT_DECL void send_ready(context node);
    PEERKIT_DECL void send_ready(context node, request_route& by);
    [[nodiscard]] PEERKIT_DECL static bool is_detour(context node, slot to, stream_state const* open) noexcept;
    PEERKIT_DECL void send_datagrams(context node, request_route& by, slot to);
    PEERKIT_DECL void send_frames(context node, request_route& by, stream_state& over);
    [[nodiscard]] PEERKIT_DECL static bool write(request_route const& by, pending_request& r, time_point now,
                                                 wire::packet_writer& packet);
    PEERKIT_DECL static void write_ended(request_route& by, wire::packet_writer& packet);
    [[nodiscard]] PEERKIT_DECL stream_id dial(context node, request_route& by, slot to);
    PEERKIT_DECL void give_up(context node, pending_request& r, gossip_error why);
    PEERKIT_DECL void erase(context node, pending_request& r);
    PEERKIT_DECL void end(context node, pending_request& r, delivery_kind how, std::optional<error> why,
                          byte_view payload);

    request_table pending_;
    std::uint64_t first_ids_ = 0;                      ///< counts members that were sent requests
    membership::detail::plain_vector<short_id> ready_; ///< members with something in `request_route::ready`
    time_point ready_since_{};
    std::vector<std::uint16_t> over_stream_; ///< while `send_ready` runs
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
