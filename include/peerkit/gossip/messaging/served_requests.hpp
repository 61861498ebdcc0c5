// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The requests of other members that a node handles, and the answers that it keeps for them.
#ifndef PEERKIT_GOSSIP_MESSAGING_SERVED_REQUESTS_HPP
#define PEERKIT_GOSSIP_MESSAGING_SERVED_REQUESTS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/messaging/number_window.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// One request of another member.
struct served_request {
    short_id from{};
    std::uint64_t id = 0;  ///< by the sender's count
    request_id handle{};   ///< by this node's; zero: the place is free
    bool waiting = false;  ///< for the host's answer, so it must be remembered
    bool confirms = false; ///< a reliable message: confirmed unless the host refuses it
    bool is_bulk = false;  ///< the sender waits for as long as bytes keep arriving
    bool told = false;     ///< the sender knows that this node has it
    bool ready = false;    ///< the answer stands in `request_source::ready`
    bool queued = false;   ///< it stands in `request_source::queued`
    bool unsent = false;   ///< its large answer waits for a connection, or for room on it
    bool sent = false;     ///< the whole answer was sent, and not only that it needs a stream
    wire::response_status status{};
    stream_id stream{};   ///< where the sender waits for the answer; zero: for a datagram
    time_point until{};   ///< by then the sender has given up
    std::size_t size = 0; ///< of the answer, if that went over a stream or is queued for one
    std::vector<std::byte> answer{};
    std::uint32_t key_id = 0;     ///< the network key that authenticated its latest copy
    bool owed = false;            ///< a drain waits until the sender has the response
    std::uint8_t resends = 0;     ///< of the response, by a drain
    time_point sent_at{};         ///< when the response was last sent
    std::uint64_t stream_end = 0; ///< a drain waits until the sender has read this much of `stream`; zero: not set
};

/// A member that sends requests.
struct request_source {
    short_id key{};
    std::uint64_t session = 0;           ///< the run of the member that the numbers are of
    detail::number_window places{};      ///< of its requests; 1: handled and forgotten, else two more than their index
    std::size_t held = 0;                ///< its requests that must be remembered
    std::size_t kept = 0;                ///< bytes of its answers that are kept
    std::size_t unread = 0;              ///< bytes of answers on streams that it may not have read yet
    std::vector<std::uint16_t> ready{};  ///< places of answers to be sent
    std::vector<std::uint16_t> queued{}; ///< places of large answers that wait for room on a connection
    std::size_t unsent_bytes = 0;        ///< the part of `kept` that waits for a connection, or for room on it
    time_point retired = never;          ///< since then it is not a member
};

/// Requests are forgotten as soon as their sender says that they have ended. An id that is below the window, or was
/// used in it, is not handled again, however late it comes.
///
/// Requests that wait for the host must be remembered: at most `capacity`, and a quarter of that for each member if
/// more than half are taken. Answered ones yield only when there are eight times as many in all, because their sender
/// may have lost the answer. Answers are kept up to `max_bytes`, and a quarter of that for each member. Those that wait
/// for a connection, or for room on it, are always kept and do not count there. No further request is taken while they
/// exceed `most_unread` for its member, or `limits::stream_total` in all.
class served_requests {
public:
    /// Answers that one member may leave unread on its streams.
    static constexpr std::size_t most_unread = limits::stream_total / 3;

    /// A request is remembered so much longer than its sender waits, which may have a slower clock.
    static constexpr duration grace = std::chrono::seconds{2};

    served_requests(std::size_t capacity, std::size_t max_bytes) noexcept
        : capacity_{std::min(capacity, most_places)}, max_bytes_{max_bytes} {}

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size() - free_.size(); }
    [[nodiscard]] std::size_t answer_bytes() const noexcept { return bytes_; }

    /// The requests of one run of a member; null if it is not its latest. Forgets those of an earlier one.
    [[nodiscard]] PEERKIT_DECL request_source* source(short_id from, std::uint64_t session);
    [[nodiscard]] PEERKIT_DECL request_source* source(short_id from) noexcept;

    /// Null if it is new, or was handled and forgotten.
    [[nodiscard]] PEERKIT_DECL served_request* find(request_source const& by, std::uint64_t id) noexcept;
    /// It was handled, or its sender has given it up.
    [[nodiscard]] PEERKIT_DECL bool is_over(request_source const& by, std::uint64_t id) const noexcept;
    /// A request that waits for the host's answer; null if it does not, or is forgotten.
    [[nodiscard]] PEERKIT_DECL served_request* find(request_id handle) noexcept;
    [[nodiscard]] PEERKIT_DECL served_request const* find(request_id handle) const noexcept;
    [[nodiscard]] served_request& at(std::uint16_t place) noexcept { return entries_[place]; }
    /// Calls `f(served_request&)` for each request that is `owed`.
    /// @{
    template <typename F>
    void for_each_owed(F const& f) {
        for (served_request& request : entries_) {
            if (request.owed) f(request);
        }
    }
    template <typename F>
    void for_each_owed(F const& f) const {
        for (served_request const& request : entries_) {
            if (request.owed) f(request);
        }
    }
    /// @}
    /// Remembers a request that is neither found nor over. Null: there is no room.
    [[nodiscard]] PEERKIT_DECL served_request* add(request_source& by, std::uint64_t id, time_point until,
                                                   time_point now);
    /// The host's answer is known. It is to be sent next.
    PEERKIT_DECL void answered(served_request& of, wire::response_status status, byte_view answer);
    /// The answer is to be sent again.
    PEERKIT_DECL void make_ready(request_source& by, served_request& of);
    /// A reliable message is not to be confirmed yet.
    PEERKIT_DECL void withhold(served_request& of);
    /// A large answer begins or ends its wait for room on a connection. The caller changes `request_source::queued`.
    PEERKIT_DECL void set_queued(request_source& by, served_request& of, bool queued) noexcept;
    /// A large answer begins or ends its wait for a connection.
    PEERKIT_DECL void set_unsent(request_source& by, served_request& of, bool unsent) noexcept;
    /// When unsent answers may expire; `never` if there are none.
    [[nodiscard]] time_point next_expiry() const noexcept { return unsent_bytes_ == 0 ? never : first_until_; }
    PEERKIT_DECL void let_go_expired(time_point now) noexcept;
    /// What is ready was sent: answers that are too many or too large are not kept.
    PEERKIT_DECL void trim(request_source& by);
    /// The sender says which of its requests have ended.
    PEERKIT_DECL void arrived(request_source& by, wire::arrived_view const& told);
    /// Forgets a request, but not that it was handled.
    PEERKIT_DECL void let_go(request_source& by, served_request& of) noexcept;
    [[nodiscard]] PEERKIT_DECL bool awaits_answer_on(stream_id stream) const noexcept;
    /// The requests of this member are not answered any more. They still count as handled.
    PEERKIT_DECL void forget(short_id from) noexcept;
    /// The same, for a node that is not a member any more. It may come back and repeat its requests, so they count as
    /// handled until it has given up. That holds for the latest `capacity` of such nodes.
    PEERKIT_DECL void retire(short_id from, time_point now);
    /// Forgets everything about the requests of a member.
    PEERKIT_DECL void drop(short_id from) noexcept;

    /// 0, or: 66 over a cap, 67 something is miscounted.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    static constexpr std::size_t most_places = 0xfff0;

    [[nodiscard]] std::size_t most_remembered() const noexcept { return std::min(8 * capacity_, most_places); }
    [[nodiscard]] PEERKIT_DECL std::uint16_t place_of(served_request const& of) const noexcept;
    /// Its sender may ask for the answer again, but not have the request handled again.
    [[nodiscard]] PEERKIT_DECL static bool yields(served_request const& of) noexcept;
    PEERKIT_DECL void set_waiting(request_source& by, served_request& of, bool waiting) noexcept;
    PEERKIT_DECL void keep(request_source& by, served_request& of, byte_view answer);
    PEERKIT_DECL void release(request_source& by, served_request& of) noexcept;
    PEERKIT_DECL void release_all(request_source& by) noexcept;
    template <typename Fits>
    [[nodiscard]] served_request* next_of(Fits&& fits) noexcept;

    std::size_t capacity_;
    std::size_t max_bytes_;
    membership::detail::plain_vector<served_request> entries_;
    std::vector<std::uint16_t> free_;
    std::unordered_map<short_id, request_source> sources_;
    std::size_t held_ = 0;                                 ///< requests that must be remembered
    std::vector<std::pair<short_id, time_point>> retired_; ///< the oldest first
    std::size_t bytes_ = 0;
    std::size_t unsent_bytes_ = 0; ///< a part of `bytes_`
    std::uint64_t last_ = 0;
    std::size_t hand_ = 0;           ///< where the search for something that yields goes on
    time_point first_until_ = never; ///< none expires earlier
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/messaging/served_requests.ipp>
#endif

#endif
