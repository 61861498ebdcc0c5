// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages for handlers that are coroutines, the check of handlers at compile time, and how nodes store handlers.
#ifndef PEERKIT_NET_MESSAGE_HPP
#define PEERKIT_NET_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/io/detail/braced.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>
#include <peerkit/node/trouble.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <asio/awaitable.hpp>

#include <atomic>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A message that was received. It owns its payload, so a coroutine can keep it; handlers that are functions get a
/// `gossip::incoming`, which is valid during the call only.
/// @par Example
/// @code
/// auto const answer_later = [](net::message m) -> asio::awaitable<std::string> {
///     net::node_timer timer{co_await asio::this_coro::executor, 1s};
///     co_await timer.async_wait(asio::use_awaitable);
///     co_return "you sent " + std::string{m.text()};
/// };
/// auto ok = node.on_message("echo", answer_later);
/// @endcode
struct message {
    gossip::delivery what{}; ///< sender, topic and kind
    std::vector<std::byte> payload{};

    /// Returns a copy of a message that a function was called with.
    [[nodiscard]] PEERKIT_DECL static message copy_of(gossip::incoming const& from);
    /// Returns the topic.
    [[nodiscard]] std::string_view topic() const noexcept { return what.topic.view(); }
    /// Returns the payload as text, without checking it.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(payload); }
    /// Returns true if the sender waits for an answer.
    [[nodiscard]] bool is_request() const noexcept { return what.kind == gossip::delivery_kind::request; }
};

/// The type of the value that a coroutine handler returns with `co_return`.
template <typename H>
using handled_t = typename detail::awaited<std::invoke_result_t<H&, message>>::type;

/// A coroutine that handles messages: called as `handler(message)` and spawned on the node's executor. What it returns
/// (text, bytes or nothing) is the answer to a request; an error tells the sender that the request has failed. It must
/// take the message by value, because a reference would dangle at the first `co_await`.
template <typename H>
concept MessageCoroutine = std::invocable<H&, message> && requires {
    typename handled_t<H>;
} && (std::is_void_v<handled_t<H>> || gossip::Answer<handled_t<H>> || gossip::Outcome<handled_t<H>>);

/// Checks at compile time that `H` can be passed to `on_message`. If not, the error of the compiler says in one
/// sentence what is wrong.
/// @par Example
/// @code
/// struct print {
///     void operator()(gossip::incoming const& m) const { log(m.text()); }
/// };
/// static_assert(net::check_handler<print>());
/// @endcode
template <typename H>
[[nodiscard]] consteval bool check_handler() noexcept {
    // In this order: the body of a generic lambda may compile with `gossip::incoming` only.
    if constexpr (gossip::MessageHandler<H>) {
        return true;
    } else if constexpr (MessageCoroutine<H>) {
        return true;
    } else if constexpr (gossip::TakesIncoming<H>) {
        constexpr bool coroutine = detail::ReturnsAwaitable<H, gossip::incoming const&>;
        static_assert(!coroutine, "peerkit: a coroutine that handles messages takes `net::message` by value, because a "
                                  "`gossip::incoming` ends with the call; see docs/internals/extend.md");
        static_assert(coroutine, "peerkit: a message handler returns void, text or bytes as an answer, an error, or a "
                                 "`result` of these; see docs/internals/extend.md");
        return false;
    } else {
        constexpr bool called = std::invocable<H&, message>;
        static_assert(called, "peerkit: a message handler is called with `gossip::incoming const&`, or with "
                              "`net::message` if it is a coroutine; see docs/internals/extend.md");
        static_assert(!called, "peerkit: a message handler that takes `net::message` returns an `asio::awaitable` of "
                               "void, text, bytes, an error or a `result`; see docs/internals/extend.md");
        return false;
    }
}

/// A topic that the compiler has checked, as `wire::check_topic` does.
/// @par Example
/// @code
/// constexpr net::literal_topic chat{"chat"};
/// node.on_topic(chat, [](gossip::incoming const& m) { log(m.text()); });
/// @endcode
class literal_topic {
public:
    /// Does not compile for a text that is not a topic.
    consteval literal_topic(char const* text) : text_{text} {
        if (!wire::check_topic(text_).has_value())
            a_topic_has_1_to_63_letters_digits_or_one_of_minus_underscore_dot_slash_colon();
    }
    /// Returns the topic.
    [[nodiscard]] constexpr std::string_view text() const noexcept { return text_; }

private:
    /// Not `constexpr`, so that the compiler's error shows its name.
    static void a_topic_has_1_to_63_letters_digits_or_one_of_minus_underscore_dot_slash_colon() noexcept {}

    std::string_view text_;
};

/// The answer of one member to a request that was sent to many; see `node_base::request_all`.
struct member_answer {
    node_id from{};
    result<std::vector<std::byte>> answer{}; ///< the errors are those of `node_base::request`

    /// Returns the answer as text, without checking it; empty after an error.
    [[nodiscard]] std::string_view text() const noexcept { return answer ? as_text(*answer) : std::string_view{}; }
};
/// The type of the function that gets these answers as they arrive. False ends the wait for the others.
using answer_handler = std::function<bool(member_answer)>;

/// What a node sends to one member and waits for: a request, or a message that the member confirms.
struct outgoing_request {
    node_id to{};
    std::string topic{};
    std::vector<std::byte> payload{};
    duration timeout{};
    bool confirm_only = false;  ///< no answer is wanted, only the confirmation that it arrived
    bool waits = false;         ///< for room, whatever `node_config::wait_for_room` says
    bool while_leaving = false; ///< the node also sends it while it delivers its backlog before it leaves
};

/// @cond
template <>
struct detail::braced<outgoing_request> {
    node_id to = defaults<outgoing_request>().to;
    std::string const& topic = defaults<outgoing_request>().topic;
    std::vector<std::byte> const& payload = defaults<outgoing_request>().payload;
    duration timeout = defaults<outgoing_request>().timeout;
    bool confirm_only = defaults<outgoing_request>().confirm_only;
    bool waits = defaults<outgoing_request>().waits;
    bool while_leaving = defaults<outgoing_request>().while_leaving;

    operator outgoing_request() const { return {to, topic, payload, timeout, confirm_only, waits, while_leaving}; }
};
/// @endcond

/// Returns how many items are not delivered yet, of those that a class had accepted when this function was made.
using backlog_count = std::function<std::size_t()>;
/// Makes such a function when a flush begins, or when the node begins to leave; see `node_base::add_backlog`.
using backlog_source = std::function<backlog_count(bool leaves)>;
/// Returns the current problems of a class; see `node_base::add_troubles`.
using trouble_source = std::function<std::vector<peerkit::node::trouble>()>;
/// Describes the data that a class would discard if its node stopped now. It must not throw.
using loss_source = std::function<std::optional<peerkit::node::trouble>()>;

namespace detail {

/// What a message handler can ask of the node that calls it. Nodes implement it; tests can do so as well.
class handler_host {
public:
    /// Answers a request, unless the node has stopped. If the answer is too large, the sender gets `request_failed`.
    virtual void answer(gossip::request_id to, byte_view with) = 0;
    /// Runs a coroutine on the node's executor. An exception in it stops the node and leaves `run()`.
    virtual void spawn(asio::awaitable<void> what) = 0;
    /// A handler has thrown an exception or returned an error, which `why` describes. If `what` is a request or a
    /// reliable message, its sender gets `gossip_error::request_failed`.
    virtual void handler_failed(gossip::delivery const& /*what*/, std::string_view /*why*/) {}
    /// The handler of a message will run later. A reliable message is not confirmed before `handler_ended`.
    virtual void handler_deferred(gossip::delivery const& /*what*/) {}
    /// Such a handler has ended. If it has not failed, this confirms a reliable message.
    virtual void handler_ended(gossip::delivery const& /*what*/) {}
    /// Returns when the sender of a message gives up. A handler that has not begun by then must not begin.
    [[nodiscard]] virtual time_point deadline_of(gossip::delivery const& /*what*/) const noexcept { return never; }
    /// Returns false once the node has stopped: no handler may begin any more.
    [[nodiscard]] virtual bool takes_messages() const noexcept { return true; }
    /// Returns a counter that grows whenever a sender loses access, and that any thread may read; null if there is
    /// none. If it changes while a message waits for its handler, the message must go to `redeliver` instead.
    [[nodiscard]] virtual std::shared_ptr<std::atomic<std::uint64_t> const> removals() const noexcept { return {}; }
    /// Dispatches a message again, provided that its sender still has access.
    virtual void redeliver(message const& /*waiting*/) {}

protected:
    ~handler_host() = default;
};
/// A handler of any kind, in the form in which a node stores it.
using message_handler = std::function<void(std::shared_ptr<handler_host> const&, gossip::incoming const&)>;
/// Handlers of several topics. Returns false if none of them has the topic of the message.
using topics_handler = std::function<bool(std::shared_ptr<handler_host> const&, gossip::incoming const&)>;

/// Passes on what a handler returns.
struct handler_reply {
    handler_host& on;
    gossip::delivery const& what;

    void operator()(byte_view answer) const {
        if (answer.size() <= limits::payload) return on.answer(what.request, answer);
        (*this)(error::over_limit(gossip::gossip_error::message_too_large, answer.size(), limits::payload, "answer"));
    }
    void operator()(error const& why) const { on.handler_failed(what, why.message()); }
};
/// The text of the exception that is being handled.
[[nodiscard]] PEERKIT_DECL std::string caught_exception();

/// Accompanies a message that waits for its handler, and expires when any sender loses access. Thread safe.
class access_ticket {
public:
    /// A count that expires every ticket for as long as it is set.
    static constexpr std::uint64_t unknown_removals = ~std::uint64_t{0};

    explicit access_ticket(handler_host const& host) noexcept
        : removals_{host.removals()}, issued_at_{removals_ ? removals_->load() : 0} {}

    [[nodiscard]] bool expired() const noexcept {
        return removals_ && (issued_at_ == unknown_removals || removals_->load() != issued_at_);
    }

private:
    std::shared_ptr<std::atomic<std::uint64_t> const> removals_;
    std::uint64_t issued_at_;
};

template <MessageCoroutine Handler>
asio::awaitable<void> run_handler(std::shared_ptr<handler_host> on, std::shared_ptr<Handler> handler, message m,
                                  access_ticket ticket) {
    gossip::delivery const what = m.what;
    bool const is_request = m.is_request();
    if (!on->takes_messages()) co_return;
    if (ticket.expired()) co_return on->redeliver(m);
    try {
        if constexpr (std::is_void_v<handled_t<Handler>>) {
            co_await (*handler)(std::move(m));
        } else {
            auto const returned = co_await (*handler)(std::move(m));
            gossip::reply_with(returned, is_request, handler_reply{*on, what});
        }
    } catch (...) {
        on->handler_failed(what, caught_exception());
    }
    on->handler_ended(what);
}

/// Calls a handler that is a function. Its failures stay here.
template <typename Call>
void contain(handler_host& on, gossip::incoming const& m, Call&& call) {
    gossip::delivery const what = m.what; // the message may not outlive the call
    try {
        std::forward<Call>(call)(handler_reply{on, what});
    } catch (...) {
        on.handler_failed(what, caught_exception());
    }
}

/// Converts a handler to the form in which a node stores it.
template <typename Handler>
    requires gossip::MessageHandler<Handler> || MessageCoroutine<Handler>
[[nodiscard]] message_handler handler_of(Handler from) {
    return [shared = std::make_shared<Handler>(std::move(from))](std::shared_ptr<handler_host> const& on,
                                                                 gossip::incoming const& m) {
        if constexpr (gossip::MessageHandler<Handler>) {
            detail::contain(*on, m, [&](auto const& reply) { gossip::call_handler(*shared, m, reply); });
        } else {
            on->handler_deferred(m.what);
            on->spawn(detail::run_handler(on, shared, message::copy_of(m), access_ticket{*on}));
        }
    };
}
/// Converts handlers whose topics are known at compile time.
template <typename... On>
[[nodiscard]] topics_handler handler_of(gossip::topics<On...> from) {
    return [shared = std::make_shared<gossip::topics<On...>>(std::move(from))](std::shared_ptr<handler_host> const& on,
                                                                               gossip::incoming const& m) {
        bool handled = true; // also if the handler throws
        detail::contain(*on, m, [&](auto const& reply) { handled = shared->dispatch(m, reply); });
        return handled;
    };
}

} // namespace detail
} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/message.ipp>
#endif

#endif
