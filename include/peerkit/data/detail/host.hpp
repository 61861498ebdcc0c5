// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The interface between a node and the pub/sub and map state machines.
#ifndef PEERKIT_DATA_DETAIL_HOST_HPP
#define PEERKIT_DATA_DETAIL_HOST_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_state.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

using bytes = std::vector<std::byte>;
using digest = std::array<std::byte, 32>;

/// The message topics of the two kinds of map, each followed by the map's name.
inline constexpr std::string_view replicated_topic_prefix = "peerkit/map/";
inline constexpr std::string_view partitioned_topic_prefix = "peerkit/shards/";

/// How long a request may take, or for how long a bulk request may make no progress.
/// @see gossip::engine_core::bulk_request
struct time_limit {
    template <typename Rep, typename Period>
    constexpr time_limit(std::chrono::duration<Rep, Period> limit,
                         bool for_bulk = false) noexcept // NOLINT(*-explicit-*)
        : timeout{limit}, is_bulk{for_bulk} {}

    duration timeout;
    bool is_bulk;
};

/// The services that a real or simulated node provides to a `machine`. They never re-enter the machine: responses and
/// ticks arrive later, as separate inputs.
class host {
public:
    struct member {
        membership::member_state state{};
        std::optional<std::uint64_t> session{}; ///< changes when the member restarts
        ip_endpoint endpoint{};
    };
    struct entry {
        node_id owner{};
        std::string key{};
        bytes value{};
        std::uint64_t version = 0;
    };
    using response_handler = std::function<void(result<bytes> const&)>;
    using continuation = std::function<void()>;

    /// The message topic of this machine's requests, and the prefix of its entry keys.
    [[nodiscard]] virtual std::string const& topic() const = 0;
    [[nodiscard]] virtual node_id const& id() const = 0;
    [[nodiscard]] virtual time_point now() const = 0;
    /// Unix time in microseconds.
    [[nodiscard]] virtual std::uint64_t wall_clock() const = 0;
    [[nodiscard]] virtual std::uint64_t random() = 0;
    /// A cryptographic hash.
    [[nodiscard]] virtual digest hash(byte_view input) const = 0;

    /// The number of live members including this node, or 0 until it has joined or concluded that it is alone.
    [[nodiscard]] virtual std::size_t cluster_size() const = 0;
    /// Whether the node is alone and has waited long enough for peers, even if it has reason to think that they exist.
    [[nodiscard]] virtual bool has_failed_to_join() const { return false; }
    /// Whether the node has been told where to look for a cluster, and not that the cluster is new.
    [[nodiscard]] virtual bool expects_cluster() const { return false; }
    /// The other members that are alive and not suspected.
    [[nodiscard]] virtual std::vector<node_id> live_peers() const { return {}; }
    /// How many of the configured or stored peers are not members.
    [[nodiscard]] virtual std::size_t missing_peers() const { return 0; }
    /// How often the node has started a new session because it may have been reverted to a snapshot.
    [[nodiscard]] virtual std::uint64_t renewals() const { return 0; }
    /// The version of this node's member record.
    [[nodiscard]] virtual std::uint64_t incarnation() const { return 0; }
    [[nodiscard]] virtual std::optional<member> find(node_id const& id) const = 0;
    /// A member in log messages: "n3 (be953a8f23974c00)", or the short id if the name is unknown.
    [[nodiscard]] virtual std::string display_name(node_id const& id) const { return to_string(id.short_id()); }
    /// The gossiped entries whose keys start with `prefix`, from `owner` or else from all members.
    [[nodiscard]] virtual std::vector<entry> entries(std::string_view prefix, std::optional<node_id> owner) const = 0;
    [[nodiscard]] virtual result<void> put(std::string_view key, byte_view value) = 0;
    virtual void erase(std::string_view key) = 0;

    /// Sends a request, queueing it while too many are in flight. `on_response` is not called once the machine stops.
    virtual void request(node_id const& to, bytes payload, time_limit limit, response_handler on_response) = 0;
    /// How many more requests the node's pipelines may have in flight together. Bulk requests are counted apart.
    [[nodiscard]] virtual std::size_t spare_requests(bool for_bulk) const = 0;
    virtual void respond(gossip::request_id to, bytes response) = 0;
    /// Schedules `machine::on_tick` for `when` or earlier. A tick cancels all pending wake-ups, so each component must
    /// renew its own on every tick.
    virtual void wake_at(time_point when) = 0;
    /// Runs `resume` soon, as a separate input, unless it has been destroyed. The handlers of the calls that it
    /// completes follow at once, so no timer can cancel a call between its effect and its result. A call that has had
    /// to wait must therefore take effect only in a continuation.
    virtual void post(std::weak_ptr<continuation> resume) = 0;
    /// Asks the membership layer to reconcile with a peer that keeps seeing other participants than this node does.
    /// Gossip can miss a node, and periodic anti-entropy takes longer than a call may wait.
    virtual void compare_with(node_id const&) {}
    /// Restarts the time limit of a `leave` that is in progress, because a handoff has advanced.
    virtual void postpone_leave() {}
    /// Logs a problem for the operator.
    virtual void notify(error code, std::string message) = 0;

protected:
    ~host() = default;
};

/// Pub/sub or a map as a deterministic state machine. All I/O, time and randomness come from its `host`.
class machine {
public:
    machine() = default;
    machine(machine const&) = delete;
    machine& operator=(machine const&) = delete;
    virtual ~machine() = default;

    virtual void on_request(node_id const& from, gossip::request_id id, byte_view payload) = 0;
    virtual void on_event(gossip::event const& event) = 0;
    virtual void on_tick() = 0;
    /// @see net::node_base::add_backlog
    [[nodiscard]] virtual std::function<std::size_t()> backlog(bool is_leaving) = 0;
    /// The final input. Pending completion handlers are destroyed without being called; the data remains readable.
    virtual void on_stop() = 0;

    /// Describes the first violated invariant, or returns an empty string. Tests call it between inputs, before
    /// `on_stop`. It takes time proportional to the machine's state.
    [[nodiscard]] virtual std::string_view check_invariants() const = 0;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
