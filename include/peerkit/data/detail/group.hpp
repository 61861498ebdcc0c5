// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that have opened the same map or pub/sub, and the requests between them.
#ifndef PEERKIT_DATA_DETAIL_GROUP_HPP
#define PEERKIT_DATA_DETAIL_GROUP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/map_inquiry.hpp>
#include <peerkit/data/detail/request_router.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_state.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

namespace msg = wire::detail;
using msg::request_kind;

/// Tracks the participants through their gossiped entries, and carries typed requests between them.
///
/// A participant draws a new token each time it opens the map or pub/sub. Every request carries the token that the
/// sender expects, so a delayed request never reaches a later instance that lacks the state it refers to.
class group {
public:
    /// The capacity of one announced part.
    static constexpr std::size_t max_part_size = limits::entry_value - msg::participant_entry::header_size;

    struct participant {
        std::uint64_t token = 0;
        membership::member_state state{};
        std::vector<bytes> parts{}; ///< its announcement, one part per entry

        [[nodiscard]] bool is_alive() const noexcept { return state == membership::member_state::alive; }
        [[nodiscard]] bool may_be_alive() const noexcept { return state <= membership::member_state::suspect; }
        friend bool operator==(participant const&, participant const&) = default;
    };
    /// When a node that has not found any other may settle.
    enum class lone_start : std::uint8_t {
        without_seeds,   ///< only if it expects no cluster, because it knows nothing about the data
        after_discovery, ///< once its seeds have had time to respond
        always,          ///< even if discovery fails, because its files say whom to wait for
    };
    /// An incoming request. It needs exactly one `respond` or `reject`.
    struct request {
        node_id from;
        gossip::request_id id;
        request_kind kind;
        byte_view body;
    };
    /// Receives the response body, or the reason why the request failed or was rejected.
    using response_handler = std::function<void(result<byte_view> const&)>;

    /// @param allowed the members that may participate; empty allows all
    PEERKIT_DECL group(host& node, std::vector<node_id> allowed);

    /// Routes requests around broken links, and forwards those of others. This lets a participant make requests in
    /// another's name, so it suits only maps, whose participants may all change every key anyway.
    PEERKIT_DECL void enable_detours();

    [[nodiscard]] host& node() const noexcept { return node_; }
    [[nodiscard]] std::uint64_t token() const noexcept { return token_; }
    /// All participants, including this node and those believed dead.
    [[nodiscard]] std::map<node_id, participant> const& members() const noexcept { return members_; }
    [[nodiscard]] participant const* find(node_id const& id) const {
        auto const found = members_.find(id);
        return found == members_.end() ? nullptr : &found->second;
    }
    /// Whether the node joined long enough ago that the other participants' entries have probably arrived. A node
    /// that has settled alone becomes unsettled when it joins after all, or learns that it cannot. A blank node that
    /// expects a cluster must also have found a participant, or have completed a `map_inquiry`.
    [[nodiscard]] bool is_settled() const { return settled_at_ <= node_.now() && !is_inquiring_; }
    void set_lone_start(lone_start rule) noexcept { lone_start_ = rule; }
    /// Draws a new token, so that the peers treat this participant as reopened.
    PEERKIT_DECL void renew_token();

    /// Sets one part of this node's announcement. It takes effect locally at once and is gossiped on a later tick.
    PEERKIT_DECL void announce(std::size_t index, bytes part);
    /// Returns true if the event changed its subject's record in `members`.
    [[nodiscard]] PEERKIT_DECL bool on_event(gossip::event const& event);
    PEERKIT_DECL void on_tick();
    /// Gossips the changed parts without waiting for a tick.
    PEERKIT_DECL void put_entries();
    /// Withdraws this node's announcement, and discards the handlers of its requests.
    PEERKIT_DECL void stop();

    /// @name Client side
    /// @{
    template <typename Request>
    void send(node_id const& to, std::uint64_t token, Request const& message, time_limit timeout,
              response_handler on_response) {
        byte_sink payload = begin_request(Request::kind, token);
        message.write(payload);
        send(to, std::move(payload), timeout, std::move(on_response));
    }
    /// Parses what a `response_handler` received. `context` is passed on to `Response::parse`.
    template <typename Response, typename... Context>
    [[nodiscard]] static result<Response> parse(result<byte_view> const& body, Context const&... context) {
        if (!body) return fail(body.error());
        auto response = Response::parse(*body, context...);
        if (!response) return fail(data_error::malformed);
        return std::move(*response);
    }
    /// @}

    /// @name Server side
    /// @{
    /// Checks the sender and the token. Returns nullopt if it has rejected, forwarded or answered the request.
    [[nodiscard]] PEERKIT_DECL std::optional<request> accept(node_id const& from, gossip::request_id id,
                                                             byte_view payload);
    /// Calls `server.handle(incoming, Request)` with the parsed body, or rejects a malformed request.
    template <typename Request, typename Server>
    void dispatch(request const& incoming, Server& server) {
        auto message = Request::parse(incoming.body);
        if (!message) return reject(incoming.id, data_error::malformed);
        server.handle(incoming, std::move(*message));
    }
    template <typename Response>
    void respond(gossip::request_id id, Response const& message) {
        byte_sink payload = begin_response();
        message.write(payload);
        node_.respond(id, payload.take());
    }
    void reject(gossip::request_id id, error const& reason) { node_.respond(id, rejection(reason).take()); }
    /// @}

    /// @name Envelopes, for messages that are built incrementally
    /// `capacity` is the expected size of the body, which the caller appends.
    /// @{
    [[nodiscard]] PEERKIT_DECL static byte_sink begin_request(request_kind kind, std::uint64_t token,
                                                              std::size_t capacity = 64);
    PEERKIT_DECL void send(node_id const& to, byte_sink payload, time_limit timeout, response_handler on_response);
    [[nodiscard]] PEERKIT_DECL static byte_sink begin_response(std::size_t capacity = 15);
    [[nodiscard]] PEERKIT_DECL static byte_sink rejection(error const& reason);
    /// Returns the body of a response, or the reason for a rejection.
    [[nodiscard]] PEERKIT_DECL static result<byte_view> read_response(byte_view payload) noexcept;
    /// @}

    /// Returns a nonzero random token. The high bits hold the current hour, so that a full version vector can tell
    /// which writers are oldest.
    [[nodiscard]] PEERKIT_DECL static std::uint64_t new_token(host& node);

private:
    static constexpr duration settle_time = std::chrono::seconds{1};
    static constexpr duration put_interval = std::chrono::milliseconds{100};
    /// `unavailable` travels as this detail of `owners_changing`, the only form in which release 0.4 reads it.
    static constexpr std::uint64_t unavailable_detail = 1;

    [[nodiscard]] PEERKIT_DECL bool allows(node_id const& member) const;
    [[nodiscard]] PEERKIT_DECL std::optional<request> on_forward(request const& incoming);
    [[nodiscard]] bool has_announced() const { return !members_.at(node_.id()).parts.empty(); }
    [[nodiscard]] std::string entry_prefix() const { return node_.topic() + '/'; }
    [[nodiscard]] PEERKIT_DECL std::optional<participant> read_participant(node_id const& member) const;
    /// Returns true if the participant changed.
    PEERKIT_DECL bool refresh(node_id const& member);
    PEERKIT_DECL void erase_stale_entries();
    PEERKIT_DECL void update_settled();

    host& node_;
    std::vector<node_id> allowed_; ///< sorted
    std::uint64_t token_;
    std::map<node_id, participant> members_;
    std::optional<request_router> router_;
    map_inquiry inquiry_{node_, [this](node_id const& member) { return allows(member); }};
    std::set<std::size_t> dirty_parts_; ///< announced but not yet gossiped
    time_point next_put_ = time_point::min();
    time_point settled_at_ = never;
    lone_start lone_start_ = lone_start::after_discovery;
    bool has_joined_ = false, is_inquiring_ = false, has_logged_put_failure_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/detail/group.ipp>
#endif

#endif
