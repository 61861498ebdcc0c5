// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// This node's own requests and reliable messages, and what it knows of the way to each member that it asks.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_TABLE_HPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_TABLE_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/messaging/number_window.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// One request that waits for its answer.
struct pending_request {
    /// After this many datagrams without an answer the request takes a stream.
    static constexpr unsigned datagrams = 3;
    static constexpr duration longest_wait = std::chrono::seconds{2};
    /// A receiver with too much to do is asked again so often, each time after a longer pause.
    static constexpr std::uint8_t most_refusals = 4;
    static constexpr duration pause = std::chrono::milliseconds{10};

    request_id id{};          ///< zero: the place is free
    std::uint64_t number = 0; ///< its id on the wire: the same, unless it was renumbered
    node_id to{};
    std::uint64_t life = 0; ///< of `to`, by its incarnation then: no later life is asked the same
    bounded_text<limits::topic> topic{};
    std::vector<std::byte> payload{};
    bool confirm_only = false;
    bool is_bulk = false;               ///< see `engine_core::bulk_request`
    bool is_read = false;               ///< a bulk request has left its connection at the other end
    bool unconfirmed = false;           ///< a message that is sent once, when the receiver's address is proven
    bool by_stream = false;             ///< too large for a datagram, or datagrams went unanswered
    bool running = false;               ///< the receiver said that it has the request
    bool ready = false;                 ///< stands in `request_route::ready`
    bool queued = false;                ///< stands in `request_route::queued`
    std::optional<gossip_error> over{}; ///< it ends with this error at the next tick
    stream_id stream{};                 ///< under way on this one; zero: none
    bool repeated = false;              ///< its answer does not tell how long one takes
    std::uint8_t tries = 0;
    std::uint32_t copies = 0;           ///< sent so far
    std::uint32_t refusals = 0;         ///< copies that the receiver had no room for
    std::uint64_t responses_before = 0; ///< `request_route::responses` when it began
    std::uint64_t datagram = 0;         ///< number of the datagram that carried it last
    time_point began{};
    duration wait{}; ///< until the next repetition
    time_point next{};
    time_point deadline{};
    duration timeout{};
    std::uint64_t stream_end = 0; ///< it has been read once the server has read this much of `stream`; zero: not set

    /// The receiver has not handled it, and no copy can still arrive there.
    [[nodiscard]] bool surely_unhandled() const noexcept { return refusals >= copies; }
    /// Arms the next repetition: each wait is twice the one before.
    PEERKIT_DECL void tried(time_point now) noexcept;
};

/// What this node knows of its requests to one member.
struct request_route {
    explicit request_route(short_id to, std::uint64_t first) noexcept : key{to}, next{first}, places{first} {}

    short_id key;
    std::uint64_t next;                  ///< id of the next request: they count up
    detail::number_window places;        ///< of the requests that have not ended; one more than their index
    std::vector<std::uint16_t> ready{};  ///< places of those to be sent next
    std::vector<std::uint16_t> queued{}; ///< places of those that wait for room on a connection
    std::vector<std::uint64_t> late{};   ///< ended requests that the bitmap may not cover, to be told one by one
    std::uint32_t under_way = 0;         ///< sent, and not known to be handled
    std::uint64_t datagrams = 0;         ///< with requests, sent so far
    std::uint64_t responses = 0;         ///< received so far
    std::uint64_t answered = 0;          ///< the latest of them that was answered
    duration trip{};                     ///< until an answer comes; smoothed, as its variation
    duration variation{};
    /// A retransmitted request that has been answered. If every copy gets a response, none was lost, so `took` is a
    /// valid RTT sample after all. Without this, a timeout below the RTT would never be corrected.
    struct ambiguous_sample {
        std::uint64_t number = 0;
        std::uint32_t missing_responses = 0;
        duration took{};
        time_point expires = time_point::min();
    } ambiguous{};
    time_point second{};           ///< when the count of `this_second` began
    std::uint32_t this_second = 0; ///< datagrams with requests
    std::uint32_t crowded = 0;     ///< requests sent lately while many were under way
    std::uint32_t lost = 0;        ///< grows with each repetition, falls with each datagram
    std::uint32_t large = 0;       ///< requests under way whose payloads need a stream
    std::uint8_t dials = 0;
    time_point closed_until{};         ///< its machine reported that nothing listens for datagrams: none is sent before
    std::uint8_t failed_dials = 0;     ///< since its latest answer
    time_point dial_again{};           ///< not before without need
    std::uint8_t lost_connections = 0; ///< dials and connections that have failed since the last progress
    time_point backoff_until{};        ///< no dial before then
    time_point last_progress = time_point::min();      ///< the member last reported reading from a connection
    time_point last_bulk_received = time_point::min(); ///< part of a large bulk response last arrived

    static constexpr std::size_t most_late = 1024;  ///< the receiver forgets the others in time
    static constexpr std::uint32_t many = 16;       ///< small requests in flight that make a pair of members busy
    static constexpr std::uint32_t busy = 256;      ///< requests sent while busy before TCP takes over
    static constexpr std::uint32_t repetition = 32; ///< datagrams without a loss that make up for one
    static constexpr duration shortest_wait = std::chrono::milliseconds{10};

    /// Exponential backoff, once `free_attempts` have failed.
    PEERKIT_DECL void on_connection_failed(time_point now, std::size_t free_attempts) noexcept;
    void reset_backoff() noexcept {
        lost_connections = 0;
        backoff_until = {};
    }
    /// Whether the load is high and lasting enough to need TCP's congestion control.
    [[nodiscard]] bool prefers_stream() const noexcept { return crowded >= busy; }
    [[nodiscard]] bool is_lossy() const noexcept { return lost >= 4 * repetition; }
    /// An RTT below CoDel's target (RFC 8289) rules out a standing queue, though not a policer.
    [[nodiscard]] bool may_be_congested() const noexcept {
        return trip == duration{} || trip >= std::chrono::milliseconds{5};
    }
    /// @param node_total the requests in flight to all members, which may share an uplink
    PEERKIT_DECL void note_load(std::size_t node_total) noexcept;
    PEERKIT_DECL void note_datagram(time_point now) noexcept;
    void note_loss() noexcept { lost = std::min(lost + repetition, 32 * repetition); }
    /// How long an answer takes at most, as a rule. @param usual as long as none has come
    [[nodiscard]] PEERKIT_DECL duration patience(duration usual) const noexcept;
    PEERKIT_DECL void measured(duration took) noexcept;
    /// Updates the RTT from a response to a datagram.
    PEERKIT_DECL void on_response(pending_request const& r, bool is_final, time_point now) noexcept;
    PEERKIT_DECL void on_duplicate_response(std::uint64_t number) noexcept;
};

/// Holds up to `capacity` requests in flight, plus `max_bulk` bulk requests. A request keeps its index until it is
/// erased, and small payload buffers are reused.
class request_table {
public:
    static constexpr std::size_t max_bulk = 4'096;

    explicit request_table(std::size_t capacity) noexcept : capacity_{capacity} {}

    [[nodiscard]] std::size_t size() const noexcept { return count_; }
    [[nodiscard]] bool full(bool for_bulk = false) const noexcept {
        return count_ >= max_places || (for_bulk ? bulk_count_ >= max_bulk : count_ - bulk_count_ >= capacity_);
    }
    /// When the next repetition or deadline is due; `never` if there is none.
    [[nodiscard]] time_point next() const noexcept { return next_; }

    /// What is known of the requests to a member; null if there were none.
    [[nodiscard]] PEERKIT_DECL request_route* route(short_id to) noexcept;
    /// The same; begins with the id `first` if there were none.
    [[nodiscard]] PEERKIT_DECL request_route& route(short_id to, std::uint64_t first);
    /// Forgets what is known of the way to a member. It has no requests under way.
    PEERKIT_DECL void drop_route(short_id to) noexcept;

    /// Adds a request with the next id of its route. To be called only if the table is not `full`; `update_next` after
    /// its times were set.
    [[nodiscard]] PEERKIT_DECL pending_request& add(request_route& by, node_id const& to, std::string_view topic,
                                                    byte_view payload, bool is_bulk = false);
    [[nodiscard]] PEERKIT_DECL pending_request* find(request_route const& by, std::uint64_t id) noexcept;
    [[nodiscard]] PEERKIT_DECL pending_request* find(request_id id) noexcept;
    [[nodiscard]] pending_request& at(std::uint16_t place) noexcept { return entries_[place]; }
    /// Calls `f(pending_request&)` for each one. `f` may erase it.
    template <typename F>
    void for_each(F&& f) {
        for (std::size_t i = 0; i < entries_.size() && count_ != 0; ++i) {
            if (entries_[i].id != request_id{}) f(entries_[i]);
        }
    }
    /// The same for those to one member.
    template <typename F>
    void for_each_to(short_id member, F&& f) {
        for_each([&](pending_request& r) {
            if (r.to.short_id() == member) f(r);
        });
    }
    PEERKIT_DECL void erase(pending_request& gone) noexcept;

    /// To be sent with the next datagram or frame to its receiver.
    PEERKIT_DECL void make_ready(request_route& by, pending_request& r);
    /// It is not under way on its stream any more, and does not wait for room there.
    PEERKIT_DECL void take_off_stream(request_route& by, pending_request& r) noexcept;
    /// Gives a request that is `surely_unhandled` the next number, so that the window can pass its present one.
    PEERKIT_DECL void renumber(request_route& by, pending_request& r);
    /// The receiver has it: later requests need not wait for it.
    PEERKIT_DECL void running(request_route& by, pending_request& r) noexcept;
    /// Writes which requests have ended, for `wire::arrived_view`. Returns the size of the bitmap.
    [[nodiscard]] PEERKIT_DECL static std::size_t ended(
        request_route const& by, std::array<std::byte, wire::arrived_view::most_bytes>& bitmap) noexcept;

    /// A repetition or deadline has changed; it may now be the earliest.
    void sooner(pending_request const& r) noexcept { next_ = std::min({next_, r.next, r.deadline}); }
    PEERKIT_DECL void update_next() noexcept;

private:
    static constexpr std::size_t kept_bytes = 1024;
    static constexpr std::size_t max_places = 0xfff0;

    [[nodiscard]] PEERKIT_DECL std::uint16_t place_of(pending_request const& r) const noexcept;
    PEERKIT_DECL void advance(request_route& by) noexcept;

    std::size_t capacity_;
    std::size_t count_ = 0;
    std::size_t bulk_count_ = 0; ///< a part of `count_`
    membership::detail::plain_vector<pending_request> entries_;
    std::vector<std::uint16_t> free_;
    std::unordered_map<short_id, request_route> routes_;
    time_point next_ = never;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/messaging/request_table.ipp>
#endif

#endif
