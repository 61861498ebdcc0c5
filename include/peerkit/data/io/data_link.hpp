// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a pub/sub or map state machine on a node.
#ifndef PEERKIT_DATA_IO_DATA_LINK_HPP
#define PEERKIT_DATA_IO_DATA_LINK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/waiter.hpp>
#include <peerkit/data/maps/io/reader_lock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/virtual_host.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/net/node_base.hpp>

#include <asio/any_io_executor.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The `host` for a `node_base`. Machines are not re-entrant, so anything that could run application code (responses,
/// log messages and handlers) is deferred until the machine has returned.
///
/// Use it on the node's executor. It closes itself when the node stops, and never touches the node after `close`.
class data_link final : public data::detail::host, public std::enable_shared_from_this<data_link> {
public:
    /// @par Errors
    /// `net_error::stopped`; `data_error::name_in_use`
    [[nodiscard]] PEERKIT_DECL static result<std::shared_ptr<data_link>> open(node_base& local_node, std::string topic);
    PEERKIT_DECL data_link(node_base& local_node, std::string topic, crypto::secure_rng random);
    data_link(data_link const&) = delete;
    data_link& operator=(data_link const&) = delete;
    ~data_link() = default;

    /// Starts feeding requests and events to the machine, and registers its backlog for `flush` and `leave`.
    PEERKIT_DECL void run(std::shared_ptr<data::detail::machine> machine);
    /// Adds what `source` returns to the node's `troubles` until the link closes.
    void report_troubles(trouble_source source) { troubles_ = node_->add_troubles(std::move(source)); }
    /// Lets `source` report what `leave` discards, or else what closing the link did.
    void report_loss(loss_source source) { loss_ = node_->add_loss_source(loss_source_ = std::move(source)); }
    /// Whether the node has opened another map or pub/sub with this topic.
    [[nodiscard]] bool is_open(std::string_view other_topic) const { return node_->has_handler(other_topic); }
    /// Called after each input and once on closing, so that a persistent map can write its changes.
    std::function<void(bool is_closed)> after_input;
    /// Lets calls through while the node leaves, for a class that delivers its backlog with them.
    bool serves_while_leaving = false;
    /// Returns a lock under which any thread may call the machine's `const` functions. Handlers run without it.
    [[nodiscard]] reader_lock& allow_readers() { return readers_ ? *readers_ : readers_.emplace(); }

    /// Stops the machine and discards deferred calls. Idempotent.
    PEERKIT_DECL void close();

    /// Applies an application's `call` to the machine, unless the node no longer accepts calls. Handlers run later.
    template <typename Call>
    std::invoke_result_t<Call> change(Call&& call) {
        if (!node_) return fail(net_error::stopped);
        if (auto const ready = serves_while_leaving ? node_->check_running() : node_->check_accepting(); !ready)
            return fail(ready.error());
        auto outcome = exclusively(std::forward<Call>(call));
        flush_outputs();
        return outcome;
    }
    /// Like `change`, for a call that returns nothing.
    template <typename Call>
    [[nodiscard]] result<void> apply(Call&& call) {
        return change([&] {
            std::forward<Call>(call)();
            return result<void>{};
        });
    }
    /// Like `apply`, for an asynchronous operation. If the node rejects it, `done` receives the error.
    template <typename Done, typename Call>
    void begin(Done const& done, Call&& call) {
        if (auto const accepted = apply(std::forward<Call>(call)); !accepted) done(fail(accepted.error()));
    }
    /// Hands over a call that consumes or sends something, and must do neither once it is cancelled. See `host::post`.
    template <typename T>
    [[nodiscard]] data::detail::waiter<T> make_waiter(completer<T> const& done) {
        auto complete_call = [this, call = done.state_](result<T> outcome) {
            complete(call, to_completion(std::move(outcome)));
        };
        return {std::move(complete_call), [operation = done.state_->caller.get()] { return operation->is_wanted(); }};
    }
    /// Feeds the machine an input through `call`, then runs the deferred calls. Does nothing after `close`.
    PEERKIT_DECL void input(std::function<void()> const& call);
    /// Defers a call into application code until the machine has returned.
    PEERKIT_DECL void later(std::function<void()> call);
    /// Logs the current exception as thrown by the handler called `name`. Call it from a catch block.
    PEERKIT_DECL void report_exception(std::string const& name);
    /// Returns a queue for the coroutine handler called `name`. It starts no calls after `close`.
    [[nodiscard]] PEERKIT_DECL std::shared_ptr<handler_queue> make_queue(
        std::string const& name, std::size_t capacity = handler_queue::default_capacity);
    [[nodiscard]] std::shared_ptr<stop_state> const& stopping() const noexcept { return stop_; }
    [[nodiscard]] bool is_closed() const noexcept { return !node_; }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }

    [[nodiscard]] std::string const& topic() const override { return topic_; }
    [[nodiscard]] node_id const& id() const override { return id_; }
    [[nodiscard]] time_point now() const override { return clock_.now(); }
    [[nodiscard]] PEERKIT_DECL std::uint64_t wall_clock() const override;
    [[nodiscard]] std::uint64_t random() override { return simulation_ != nullptr ? simulation_->random() : random_(); }
    [[nodiscard]] PEERKIT_DECL data::detail::digest hash(byte_view content) const override;
    [[nodiscard]] PEERKIT_DECL std::size_t cluster_size() const override;
    [[nodiscard]] PEERKIT_DECL bool has_failed_to_join() const override;
    [[nodiscard]] PEERKIT_DECL bool expects_cluster() const override;
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> live_peers() const override;
    [[nodiscard]] PEERKIT_DECL std::size_t missing_peers() const override;
    [[nodiscard]] PEERKIT_DECL std::uint64_t renewals() const override;
    [[nodiscard]] PEERKIT_DECL std::uint64_t incarnation() const override;
    [[nodiscard]] PEERKIT_DECL std::optional<member> find(node_id const& id) const override;
    [[nodiscard]] PEERKIT_DECL std::string display_name(node_id const& id) const override;
    [[nodiscard]] PEERKIT_DECL std::vector<entry> entries(std::string_view prefix,
                                                          std::optional<node_id> owner) const override;
    [[nodiscard]] PEERKIT_DECL result<void> put(std::string_view key, byte_view value) override;
    PEERKIT_DECL void erase(std::string_view key) override;
    PEERKIT_DECL void request(node_id const& to, data::detail::bytes payload, data::detail::time_limit limit,
                              response_handler on_response) override;
    [[nodiscard]] PEERKIT_DECL std::size_t spare_requests(bool for_bulk) const override;
    PEERKIT_DECL void respond(gossip::request_id to, data::detail::bytes response) override;
    PEERKIT_DECL void wake_at(time_point when) override;
    PEERKIT_DECL void post(std::weak_ptr<continuation> resume) override;
    PEERKIT_DECL void compare_with(node_id const& peer) override;
    PEERKIT_DECL void postpone_leave() override;
    PEERKIT_DECL void notify(error code, std::string text) override;

private:
    template <typename Call>
    auto exclusively(Call&& call) {
        auto const locked = readers_ ? std::unique_lock{*readers_} : std::unique_lock<reader_lock>{};
        return std::forward<Call>(call)();
    }
    PEERKIT_DECL void flush_outputs();
    PEERKIT_DECL void run_continuation(continuation const& resume);
    PEERKIT_DECL void complete(std::shared_ptr<completer_state> const& call, completion outcome);

    node_ref node_;
    std::shared_ptr<stop_state> stop_;
    asio::any_io_executor executor_;
    executor_clock clock_ = executor_clock::of(executor_);
    virtual_host* simulation_ = virtual_host::of(executor_);
    node_id id_;
    std::string topic_;
    crypto::secure_rng random_;
    std::shared_ptr<data::detail::machine> machine_;
    std::optional<reader_lock> readers_;
    stop_state::hook stop_hook_;
    event_listener events_;
    std::shared_ptr<void> backlog_, troubles_, loss_;
    loss_source loss_source_;
    node_timer timer_;
    time_point timer_deadline_ = never;
    bool is_tick_posted_ = false;
    bool is_in_input_ = false;
    bool is_in_continuation_ = false;
    std::deque<std::pair<std::shared_ptr<completer_state>, completion>> completed_; ///< by the running continuation
    std::deque<std::pair<gossip::request_id, data::detail::bytes>> responses_;
    std::deque<std::function<void()>> deferred_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/io/data_link.ipp>
#endif

#endif
