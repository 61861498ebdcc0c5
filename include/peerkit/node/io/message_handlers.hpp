// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Routes incoming messages to the application's handlers by topic, and sends their responses.
#ifndef PEERKIT_NODE_IO_MESSAGE_HANDLERS_HPP
#define PEERKIT_NODE_IO_MESSAGE_HANDLERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>

#include <asio/awaitable.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The dispatch table for messages, broadcasts and requests, and the `handler_host` through which handlers respond.
///
/// A message must not reach its handler once its sender has lost access, even if it was already queued. To keep that
/// check cheap, senders are looked up only when the engine's removal count has changed.
class message_handlers final : public handler_host {
public:
    message_handlers(node_context& context, node_logger& logger) noexcept : context_{context}, logger_{logger} {}

    /// @param topic empty for the fallback handler, which gets all topics that have no handler
    void set(std::string_view topic, message_handler handler) {
        by_topic_.insert_or_assign(std::string{topic}, shared_handler(std::move(handler)));
    }
    void set(topics_handler handler) { static_topics_ = shared_handler(std::move(handler)); }
    [[nodiscard]] bool has(std::string_view topic) const { return by_topic_.contains(topic); }
    void remove(std::string_view topic) { by_topic_.erase(std::string{topic}); }
    void clear() noexcept {
        by_topic_.clear();
        static_topics_.reset();
    }

    /// @see node_base::on_drain
    void on_drain(std::function<std::vector<gossip::request_id>()> hook) { on_drain_ = std::move(hook); }
    /// During a drain, returns the number of requests and reliable messages whose handlers are worth waiting for.
    [[nodiscard]] PEERKIT_DECL std::size_t count_unfinished();

    /// Calls a message's handler, or declines the message if it has none. The caller must then carry out the outbox.
    PEERKIT_DECL void dispatch(gossip::delivery const& in_outbox, byte_view payload);
    /// Called once every message received so far has been dispatched.
    void on_outbox_empty() noexcept {
        ran_handler_ = false;
        if (!are_keys_unchecked_ && has_new_removals()) *removals_ = context_.logic().engine().removals();
    }
    /// The application may be removing a network key, which the engine notices only on its next tick. Until
    /// `on_keys_checked`, every queued message has its sender's access checked again.
    void on_keys_exposed() noexcept {
        are_keys_unchecked_ = true;
        *removals_ = access_ticket::unknown_removals;
    }
    void on_keys_checked() noexcept { are_keys_unchecked_ = false; }

    PEERKIT_DECL void answer(gossip::request_id id, byte_view response) override;
    void spawn(asio::awaitable<void> work) override { context_.spawn(std::move(work)); }
    PEERKIT_DECL void handler_failed(gossip::delivery const& delivery, std::string_view reason) override;
    void handler_deferred(gossip::delivery const& delivery) override {
        deferred_ = true;
        if (delivery.confirms != gossip::request_id{})
            (void)context_.logic().defer_confirmation(delivery.confirms, context_.now());
    }
    void handler_ended(gossip::delivery const& delivery) override {
        if (delivery.confirms != gossip::request_id{}) answer(delivery.confirms, {});
    }
    [[nodiscard]] time_point deadline_of(gossip::delivery const& delivery) const noexcept override {
        return context_.logic().engine().deadline_of(delivery.awaited());
    }
    [[nodiscard]] bool takes_messages() const noexcept override { return !context_.stopped(); }
    [[nodiscard]] std::shared_ptr<std::atomic<std::uint64_t> const> removals() const noexcept override {
        return removals_;
    }
    void redeliver(message const& queued) override { spawn(await_access(context_.share(*this), queued)); }

private:
    [[nodiscard]] bool has_new_removals() const noexcept { return context_.logic().engine().removals() != *removals_; }
    PEERKIT_DECL void call_handler(gossip::incoming const& message);
    /// Dispatches a message once its sender's access is confirmed, or drops it on denial or at its deadline. A request
    /// under a removed key stays undecided until the sender retransmits it under a current one.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> await_access(std::shared_ptr<message_handlers> self,
                                                                         message queued);
    void decline(gossip::delivery const& delivery) {
        if (delivery.awaited() == gossip::request_id{}) return;
        (void)context_.logic().decline(delivery.awaited(), context_.now(), context_.outbox());
    }

    node_context& context_;
    node_logger& logger_;
    std::map<std::string, std::shared_ptr<message_handler const>, std::less<>> by_topic_;
    std::shared_ptr<topics_handler const> static_topics_; ///< from `node_base::on_topics`; tried first
    std::function<std::vector<gossip::request_id>()> on_drain_;
    std::vector<std::byte> payload_; ///< copy of the current message's payload
    bool ran_handler_ = false;       ///< since the outbox was last empty
    bool deferred_ = false;          ///< the handler that was just called will finish later
    bool are_keys_unchecked_ = false;
    /// The engine's removal count when the outbox was last empty. Shared with each `access_ticket`.
    std::shared_ptr<std::atomic<std::uint64_t>> removals_ = std::make_shared<std::atomic<std::uint64_t>>(0);
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/message_handlers.ipp>
#endif

#endif
