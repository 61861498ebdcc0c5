// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The loop of a node: gives its logic what arrives from sockets and the timer, and carries out the actions.
#ifndef PEERKIT_NODE_IO_NODE_RUNTIME_HPP
#define PEERKIT_NODE_IO_NODE_RUNTIME_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/datagram_transport.hpp>
#include <peerkit/io/detail/port_pair.hpp>
#include <peerkit/io/detail/udp_transport.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/leave_result.hpp>
#include <peerkit/node/io/address_advertiser.hpp>
#include <peerkit/node/io/completion.hpp>
#include <peerkit/node/io/discovery_runner.hpp>
#include <peerkit/node/io/event_dispatcher.hpp>
#include <peerkit/node/io/initial_entries.hpp>
#include <peerkit/node/io/member_publisher.hpp>
#include <peerkit/node/io/memory_keeper.hpp>
#include <peerkit/node/io/message_handlers.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>
#include <peerkit/node/io/request_tracker.hpp>
#include <peerkit/node/io/tcp_connections.hpp>
#include <peerkit/node/io/trust_watcher.hpp>
#include <peerkit/store/detail/node_memory.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/wire/detail/key_message.hpp>
#include <peerkit/wire/record.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// One running node. `node_base` is the application's handle to it. This object lives until the last of its operations
/// has ended, which is soon after `stop`. Everything happens on the executor, without locks.
///
/// Each turn of the loop is the same: a datagram, a frame, the timer or the application calls the logic, which writes
/// actions into the outbox; `carry_out` passes each action to the part that it concerns, and sets the timer.
class node_runtime final : public detail::node_context {
public:
    struct options {
        std::optional<port_pair> sockets; ///< none in a simulation
        ip_endpoint local;
        any_datagram_transport datagrams; ///< empty: the UDP socket of `sockets`
        std::size_t send_queue;           ///< of that socket
        std::unique_ptr<logic_type> logic;
        gossip::tunables tunables;
        opened_memory store;
        detail::discovery_runner::options search;
        detail::address_advertiser::options addresses;
        detail::trust_watcher::options trust; ///< its ring of keys is the sealing policy of `logic`
        bool wait_for_room;
        std::size_t max_waiting_bytes;
        crypto::secure_rng random;
        bool is_new_cluster;
        std::string host_name{}; ///< the default name of the node
    };

    PEERKIT_DECL node_runtime(asio::any_io_executor on, options from);

    [[nodiscard]] PEERKIT_DECL result<void> start();
    /// Leaves, lets discovery withdraw what it has announced, waits for both or until patience is over, and stops.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> leave(std::shared_ptr<node_runtime> self);
    /// These finish `caller` as `node_base::async_joined` and `node_base::async_settled` describe.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> await_join(std::shared_ptr<node_runtime> self,
                                                                       duration timeout,
                                                                       std::shared_ptr<pending_operation> caller);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> await_settled(std::shared_ptr<node_runtime> self,
                                                                          duration timeout,
                                                                          std::shared_ptr<pending_operation> caller);
    /// Destroys the functions of the application, and stops.
    PEERKIT_DECL void abandon() noexcept;

    PEERKIT_DECL void carry_out() override;
    void carry_out_and_complete() override {
        bool const nested = carrying_out_ || requests_.is_completing(); // a handler polls the event loop
        (void)members_.current(gossip::snapshot_scope::members);        // before any handler runs
        if (!nested) requests_.complete_after([this] { empty_outbox(); });
        carry_out();
    }
    /// As `call_if_running`, for a call that gives the node something to deliver.
    template <typename Call>
    auto call_to_send(Call const& call) -> decltype(call_if_running(call)) {
        if (auto const ready = requests_.check_accepting(); !ready) return fail(ready.error());
        return call_if_running(call);
    }

    /// Schedules a tick, which closes the connections of any network key that is removed in this turn.
    void recheck_keys() {
        if (!running()) return;
        handlers_.on_keys_exposed();
        tick_soon();
    }

    [[nodiscard]] bool running() const noexcept { return check_running() && (logic().running() || left_); }
    [[nodiscard]] bool knows_members() const noexcept { return knows_members_at_ <= now(); }
    [[nodiscard]] bool may_have_unseen_peers() const noexcept {
        if (knows_members_at_ == time_point::min()) return false;
        bool is_shut_out = false;
        logic().for_each_trouble(now(), [&](auto const& problem) { is_shut_out = is_shut_out || problem.lasting; });
        return is_shut_out || !has_search_result_ || logic().alive_count() > 1;
    }
    [[nodiscard]] PEERKIT_DECL bool expects_cluster();
    /// What `leave` reports. It is an error until a drain has finished.
    [[nodiscard]] result<void>& leave_outcome() noexcept { return leave_outcome_; }
    void on_backlog_progress() noexcept { last_backlog_progress_ = now(); }
    [[nodiscard]] time_point last_backlog_progress() const noexcept { return last_backlog_progress_; }
    [[nodiscard]] ip_endpoint const& local() const noexcept { return local_; }
    [[nodiscard]] sys::socket_handle datagram_handle() const noexcept {
        return stopped() ? sys::no_socket : datagram_handle_;
    }
    [[nodiscard]] memory_status store_status() const { return store_ ? store_->status() : memory_status{}; }

    [[nodiscard]] std::uint64_t random() { return simulation() != nullptr ? simulation()->random() : random_(); }
    [[nodiscard]] detail::member_publisher& members() noexcept { return members_; }
    [[nodiscard]] detail::node_logger& notices() noexcept { return notices_; }
    [[nodiscard]] detail::discovery_runner& search() noexcept { return search_; }
    [[nodiscard]] detail::event_dispatcher& events() noexcept { return subscribers_; }
    [[nodiscard]] detail::message_handlers& handlers() noexcept { return handlers_; }
    [[nodiscard]] detail::request_tracker& requests() noexcept { return requests_; }
    [[nodiscard]] std::vector<std::weak_ptr<backlog_source>>& backlog_sources() noexcept { return backlog_sources_; }
    [[nodiscard]] std::vector<std::weak_ptr<trouble_source>>& trouble_sources() noexcept { return trouble_sources_; }
    [[nodiscard]] std::vector<std::weak_ptr<loss_source>>& loss_sources() noexcept { return loss_sources_; }
    [[nodiscard]] std::shared_ptr<void>& past_loss() noexcept { return past_loss_; }
    /// Returns where entries go until the node starts; null once it has started or stopped.
    [[nodiscard]] detail::initial_entries* entries_before_start() noexcept {
        return started() || stopped() ? nullptr : &initial_entries_;
    }
    [[nodiscard]] detail::trust_watcher& trust() noexcept { return trust_; }
    [[nodiscard]] detail::address_advertiser const& addresses() const noexcept { return addresses_; }

private:
    /// How long leaving waits for the last write to the store.
    static constexpr duration store_patience = std::chrono::seconds{2};
    /// How much too early the timer may fire. Without this margin a busy node would set it again with every packet.
    /// Without a limit an idle node would wake up to repeat a ping that was answered.
    static constexpr duration most_early = std::chrono::milliseconds{100};

    [[nodiscard]] PEERKIT_DECL result<void> begin();
    PEERKIT_DECL void begin_storing();
    /// Called when the node stops, for whatever reason.
    PEERKIT_DECL void end();

    PEERKIT_DECL void listen();
    PEERKIT_DECL void on_datagrams(std::span<arrived_datagram const> arrived);

    [[nodiscard]] time_point next_deadline() const noexcept {
        return std::min(logic().next_deadline(), requests_.next_deadline());
    }
    /// The timer is set again if it would fire too late, or more than `most_early` too early.
    PEERKIT_DECL void set_timer();
    /// Lets the logic tick at the end of this turn of the event loop: requests and answers that the application makes
    /// until then share datagrams.
    PEERKIT_DECL void tick_soon();
    PEERKIT_DECL void wait_until(time_point deadline);
    PEERKIT_DECL void on_timer();

    PEERKIT_DECL void empty_outbox();
    PEERKIT_DECL void carry_out_action(std::size_t index);
    void on_own_record(byte_view record) {
        auto const key = wire::record_view::peek(record);
        if (store_ && key) store_->announced(key->incarnation);
        auto const impairment = gossip::detail::impairment_of(wire::record_view::trusted(record));
        search_.on_announcement_changed();
        subscribers_.tell_watches(gossip::event_kind::member_updated);
        // The engine changes this by itself, and emits events only about other members.
        if (std::exchange(own_impairment_, impairment) != impairment)
            subscribers_.before_own_change(gossip::event_kind::member_updated);
    }
    PEERKIT_DECL void emit_event(gossip::event const& in_outbox);
    PEERKIT_DECL void dispatch_message(gossip::delivery const& delivery, byte_view payload);
    [[nodiscard]] static asio::awaitable<void> answer_key_request(std::shared_ptr<node_runtime> self,
                                                                  gossip::delivery delivery,
                                                                  std::vector<std::byte> request) {
        auto const answer = co_await self->trust_.answer_key_request(delivery.from, std::move(request));
        self->handlers_.answer(delivery.request, answer);
    }

    stop_state::hook ends_{stopping(), [this] { end(); }}; ///< the first, and so the last to be called
    gossip::impairment own_impairment_{};
    std::optional<port_pair> sockets_; ///< empty in a simulation, like `datagrams_` and `connections_`
    ip_endpoint local_;
    node_timer timer_{executor()};
    time_point armed_ = time_point::min(); ///< when the timer fires; the first moment while it does not run
    sys::socket_handle datagram_handle_ = sys::no_socket;
    any_datagram_transport datagrams_;
    bool carrying_out_ = false;
    bool ticks_soon_ = false;

    detail::member_publisher members_{*this};
    detail::node_logger notices_{*this};
    detail::discovery_runner search_;
    std::shared_ptr<memory_keeper> store_; ///< null without a store
    detail::address_advertiser addresses_;
    std::unique_ptr<detail::tcp_connections> connections_;
    detail::trust_watcher trust_;
    detail::message_handlers handlers_{*this, notices_};
    detail::request_tracker requests_;
    detail::event_dispatcher subscribers_{*this, notices_};
    std::vector<std::weak_ptr<backlog_source>> backlog_sources_;
    std::vector<std::weak_ptr<trouble_source>> trouble_sources_;
    std::vector<std::weak_ptr<loss_source>> loss_sources_;
    std::shared_ptr<void> past_loss_; ///< keeps the source for a map that has closed
    detail::initial_entries initial_entries_;
    crypto::secure_rng random_;
    bool is_new_cluster_;
    std::string host_name_;
    result<void> leave_outcome_ = fail(net_error::stopped);

    time_point knows_members_at_ = never;
    time_point last_backlog_progress_{};
    time_point last_member_change_{};
    bool has_search_result_ = false;
    std::vector<std::shared_ptr<pending_operation>> joining_;
    std::shared_ptr<gate> left_; ///< exists once the node leaves; opened when it has left
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/node_runtime.ipp>
#endif

#endif
