// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Adapts a node and its application to `sim::world`.
#ifndef PEERKIT_SIMNET_DETAIL_PROCESS_HPP
#define PEERKIT_SIMNET_DETAIL_PROCESS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/unanswered_dials.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/node_core.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/simulated_node.hpp>
#include <peerkit/simnet/detail/machine.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

class cluster;

namespace detail {

class process_host;

/// One run of an application. Each input from the world is a turn, which takes no virtual time: the node handles the
/// input, and then the event loop runs until it is idle. The process exits once its node has stopped. Destroying it any
/// earlier is a crash.
class process {
public:
    PEERKIT_DECL process(cluster& owner, process_host& host, std::shared_ptr<application const> deployed,
                         birth const& boot);
    process(process const&) = delete;
    process& operator=(process const&) = delete;
    PEERKIT_DECL ~process();

    [[nodiscard]] net::node_base& local_node() const noexcept { return *node_; }
    [[nodiscard]] process_host& host() const noexcept { return host_; }
    /// Returns the application object, or null if the process runs another application.
    [[nodiscard]] void* instance_of(application const& type) const noexcept {
        return deployed_.get() == &type ? app_.get() : nullptr;
    }
    [[nodiscard]] PEERKIT_DECL bool is_ready() const;

    // `SimulatedNode` and its optional parts.
    [[nodiscard]] PEERKIT_DECL result<void> start(time_point now, gossip::outbox& out);
    PEERKIT_DECL void leave(time_point now, gossip::outbox& out);
    [[nodiscard]] PEERKIT_DECL result<void> update(description changed, time_point now, gossip::outbox& out);
    [[nodiscard]] PEERKIT_DECL result<void> introduce(byte_view record, time_point now, gossip::outbox& out);
    PEERKIT_DECL void on_tick(time_point now, gossip::outbox& out);
    PEERKIT_DECL void on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, gossip::outbox& out);
    PEERKIT_DECL void on_unreachable(ip_endpoint const& where, time_point now, gossip::outbox& out);
    [[nodiscard]] PEERKIT_DECL result<gossip::stream_id> on_stream_accepted(ip_endpoint const& from, time_point now,
                                                                            gossip::outbox& out);
    PEERKIT_DECL void on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out);
    PEERKIT_DECL void on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now, gossip::outbox& out);
    PEERKIT_DECL void on_stream_closed(gossip::stream_id stream, std::optional<error> why, time_point now,
                                       gossip::outbox& out);
    // The node's own strategy replaces the world's discovery.
    void on_candidates(std::span<discovery::candidate const>, time_point now, gossip::outbox& out) {
        on_tick(now, out);
    }
    void on_discovery_failed(error const&, time_point now, gossip::outbox& out) { on_tick(now, out); }

    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;
    [[nodiscard]] bool is_leaving() const noexcept { return engine().leaving(); }
    [[nodiscard]] bool has_exited() const noexcept { return has_exited_; }
    [[nodiscard]] bool listening() const noexcept { return logic_.listening(); }
    [[nodiscard]] bool running() const noexcept { return logic_.running(); }
    [[nodiscard]] node_id const& id() const noexcept { return logic_.id(); }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return logic_.incarnation(); }
    [[nodiscard]] gossip::engine_core const& engine() const noexcept { return logic_.engine(); }
    [[nodiscard]] gossip::counters const& counters() const noexcept { return logic_.counters(); }
    [[nodiscard]] gossip::access_lists const& access() const noexcept { return logic_.access(); }
    [[nodiscard]] std::optional<gossip::member_view> find(node_id const& member) const { return logic_.find(member); }
    [[nodiscard]] int check_invariants() const noexcept { return logic_.check_invariants(); }
    template <typename Visitor>
    void for_each_member(Visitor&& visitor) const {
        logic_.for_each_member(std::forward<Visitor>(visitor));
    }

private:
    /// An outgoing connection on which nothing has arrived yet.
    struct dial {
        ip_endpoint peer;
        time_point opened_at = never;
    };

    template <typename Input>
    void turn(time_point now, gossip::outbox& out, Input const& input, std::optional<gossip::stream_id> closed = {});
    /// A turn in which `input(outbox)` passes something from the network to the node's logic.
    template <typename Input>
    void receive(time_point now, gossip::outbox& out, Input const& input, std::optional<gossip::stream_id> closed = {});
    [[nodiscard]] PEERKIT_DECL std::unique_ptr<net::node_base> make_node(birth const& boot);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<void> shut_down();

    cluster& cluster_;
    process_host& host_;
    std::shared_ptr<application const> deployed_;
    node_index index_;
    std::unique_ptr<net::node_base> node_;
    peerkit::node::node_core& logic_;
    std::shared_ptr<void> app_;
    std::map<gossip::stream_id, dial> dials_;
    net::unanswered_dials unanswered_; ///< detects a wrong network key, as on real sockets
    bool is_shutting_down_ = false;
    bool has_exited_ = false;
};

static_assert(check_simulated_node<process>());

} // namespace detail

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
