// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the handler of a message by its topic, and sends its answer.
#ifndef PEERKIT_NET_DETAIL_NODE_MESSAGE_HANDLERS_HPP
#define PEERKIT_NET_DETAIL_NODE_MESSAGE_HANDLERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/detail/node/node_logger.hpp>
#include <peerkit/net/message.hpp>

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

/// The handlers that the application has set for messages, broadcasts and requests, and the node as they see it.
class message_handlers final : public handler_host {
public:
    message_handlers(node_context& context, node_logger& notices) noexcept : context_{context}, notices_{notices} {}

    /// @param topic empty: all topics that have no handler of their own
    void set(std::string_view topic, message_handler handler) {
        by_topic_.insert_or_assign(std::string{topic}, shared_handler(std::move(handler)));
    }
    void set(topics_handler handler) { compiled_ = shared_handler(std::move(handler)); }
    [[nodiscard]] bool has(std::string_view topic) const { return by_topic_.contains(topic); }
    void remove(std::string_view topic) { by_topic_.erase(std::string{topic}); }
    void clear() noexcept {
        by_topic_.clear();
        compiled_.reset();
    }

    /// Calls the handler of a message, or declines it. The caller carries out the outbox afterwards.
    PEERKIT_DECL void dispatch(gossip::delivery const& in_outbox, byte_view payload);
    /// All messages that have arrived so far were dispatched.
    void on_outbox_empty() noexcept {
        ran_handler_ = false;
        if (!are_keys_unchecked_ && has_new_removals()) *removals_ = context_.logic().engine().removals();
    }
    /// The application may be removing a network key, which the engine notices only on its next tick. Until then, every
    /// waiting message has its sender's access checked again.
    void on_keys_exposed() noexcept {
        are_keys_unchecked_ = true;
        *removals_ = access_ticket::unknown_removals;
    }
    void on_keys_checked() noexcept { are_keys_unchecked_ = false; }

    PEERKIT_DECL void answer(gossip::request_id to, byte_view with) override;
    void spawn(asio::awaitable<void> what) override { context_.spawn(std::move(what)); }
    PEERKIT_DECL void handler_failed(gossip::delivery const& what, std::string_view why) override;
    void handler_deferred(gossip::delivery const& what) override {
        deferred_ = true;
        if (what.confirms != gossip::request_id{})
            (void)context_.logic().defer_confirmation(what.confirms, context_.now());
    }
    void handler_ended(gossip::delivery const& what) override {
        if (what.confirms != gossip::request_id{}) answer(what.confirms, {});
    }
    [[nodiscard]] time_point deadline_of(gossip::delivery const& what) const noexcept override {
        return context_.logic().engine().deadline_of(what.awaited());
    }
    [[nodiscard]] bool takes_messages() const noexcept override { return !context_.stopped(); }
    [[nodiscard]] std::shared_ptr<std::atomic<std::uint64_t> const> removals() const noexcept override {
        return removals_;
    }
    void redeliver(message const& waiting) override { spawn(await_access(context_.share(*this), waiting)); }

private:
    [[nodiscard]] bool has_new_removals() const noexcept { return context_.logic().engine().removals() != *removals_; }
    PEERKIT_DECL void call_handler(gossip::incoming const& message);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> await_access(std::shared_ptr<message_handlers> self,
                                                                         message waiting);
    void decline(gossip::delivery const& delivery) {
        if (delivery.awaited() == gossip::request_id{}) return;
        (void)context_.logic().decline(delivery.awaited(), context_.now(), context_.outbox());
    }

    node_context& context_;
    node_logger& notices_;
    std::map<std::string, std::shared_ptr<message_handler const>, std::less<>> by_topic_;
    std::shared_ptr<topics_handler const> compiled_; ///< of `node_base::on_topics`
    std::vector<std::byte> payload_;                 ///< of the message that is being handled
    bool ran_handler_ = false;                       ///< since the outbox was empty
    bool deferred_ = false;                          ///< the handler that was just called will finish later
    bool are_keys_unchecked_ = false;
    /// The engine's count when the outbox was last empty.
    std::shared_ptr<std::atomic<std::uint64_t>> removals_ = std::make_shared<std::atomic<std::uint64_t>>(0);
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/message_handlers.ipp>
#endif

#endif
