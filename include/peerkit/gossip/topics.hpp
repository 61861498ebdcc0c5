// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Handlers of user messages, and a set of handlers whose topics are known at compile time.
#ifndef PEERKIT_GOSSIP_TOPICS_HPP
#define PEERKIT_GOSSIP_TOPICS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <array>
#include <concepts>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A message that has arrived, as its handler gets it. All views are valid during the call of the handler.
///
/// @par Example
/// @code
/// auto ok = node.on_message("chat", [](gossip::incoming const& m) {
///     log(to_string(m.what.from.short_id()), m.topic(), m.text()); // "29acbae141bccaf0" "chat" "hello"
/// });
/// @endcode
struct incoming {
    delivery const& what; ///< sender, kind and request id
    byte_view payload;

    /// Returns the topic that the sender chose.
    [[nodiscard]] std::string_view topic() const noexcept { return what.topic.view(); }
    /// Returns the payload as text.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(payload); }
    /// Returns true if the sender waits for an answer.
    [[nodiscard]] bool is_request() const noexcept { return what.kind == delivery_kind::request; }
};

/// What a handler can return to answer a request: anything that converts to `payload_view`.
template <typename T>
concept Answer = std::convertible_to<T const&, std::string_view> || std::convertible_to<T const&, byte_view> ||
                 peerkit::detail::CharRange<T>;

namespace detail {
template <typename T>
struct expected_value {};
template <typename T>
struct expected_value<result<T>> {
    using type = T;
};
template <typename T>
using expected_value_t = typename expected_value<T>::type;
} // namespace detail

/// What a handler that can fail returns: an `error`, or a `result` of an `Answer` or of nothing. A `result<void>`
/// without an error is an empty answer.
template <typename T>
concept Outcome =
    std::same_as<T, error> || std::is_void_v<detail::expected_value_t<T>> || Answer<detail::expected_value_t<T>>;

/// The handler can be called with an `incoming const&`.
template <typename H>
concept TakesIncoming = std::invocable<H&, incoming const&>;
/// The handler returns `void`, an `Answer` or an `Outcome`.
template <typename H>
concept AnswersOrNothing =
    TakesIncoming<H> && (std::is_void_v<std::invoke_result_t<H&, incoming const&>> ||
                         Answer<std::remove_cvref_t<std::invoke_result_t<H&, incoming const&>>> ||
                         Outcome<std::remove_cvref_t<std::invoke_result_t<H&, incoming const&>>>);

/// Requirements on a handler of messages, which is a function or function object that takes an `incoming const&`. It
/// runs on the thread that runs the node, and may call the node.
///
/// If the message is a request, the handler's result is the answer; otherwise the result is dropped. A handler that
/// returns `void` leaves the request open. The host answers it later with `respond(m.what.request, ...)`, or refuses it
/// with `decline`. If the result is an error, the sender gets `gossip_error::request_failed`.
///
/// @par Example
/// @code
/// auto const length = [](gossip::incoming const& m) { return std::to_string(m.payload.size()); };
/// static_assert(gossip::MessageHandler<decltype(length)>);
/// auto ok = node.on_message("length", length);
/// @endcode
template <typename H>
concept MessageHandler = TakesIncoming<H> && AnswersOrNothing<H>;

/// Returns true if `H` is a `MessageHandler`. Otherwise the program does not compile, and the compiler's message names
/// what is missing.
template <typename H>
[[nodiscard]] consteval bool check_message_handler() noexcept {
    static_assert(TakesIncoming<H>, "peerkit: a message handler is called with `gossip::incoming const&`; see "
                                    "docs/internals/extend.md");
    static_assert(!TakesIncoming<H> || AnswersOrNothing<H>,
                  "peerkit: a message handler returns void, text or bytes as an answer, an error, or a `result` of "
                  "these; see docs/internals/extend.md");
    return MessageHandler<H>;
}

/// Returns the bytes of an answer, without a copy.
/// @{
[[nodiscard]] inline byte_view answer_bytes(std::string_view answer) noexcept { return as_bytes(answer); }
[[nodiscard]] inline byte_view answer_bytes(byte_view answer) noexcept { return answer; }
template <peerkit::detail::CharRange Range>
[[nodiscard]] byte_view answer_bytes(Range const& answer) noexcept {
    return payload_view{answer};
}
/// @}

/// Calls `reply` with what a handler has returned: `reply(error const&)` if that is an error, and `reply(byte_view)` if
/// it answers a request.
template <typename Returned, std::invocable<byte_view> Reply>
    requires Answer<Returned> || Outcome<Returned>
void reply_with(Returned const& returned, bool is_request, Reply&& reply) {
    if constexpr (Answer<Returned>) {
        if (is_request) reply(answer_bytes(returned));
    } else {
        static_assert(std::invocable<Reply&, error const&>,
                      "peerkit: the handler can return an error, so `reply` has to take an `error const&` as well");
        if constexpr (std::same_as<Returned, error>) {
            reply(returned);
        } else if (!returned) {
            reply(returned.error());
        } else if (is_request) {
            if constexpr (std::is_void_v<detail::expected_value_t<Returned>>)
                reply(byte_view{});
            else
                reply(answer_bytes(*returned));
        }
    }
}

/// Calls a handler, and then `reply` as `reply_with` does.
template <MessageHandler Handler, std::invocable<byte_view> Reply>
void call_handler(Handler& handler, incoming const& m, Reply&& reply) {
    if constexpr (std::is_void_v<std::invoke_result_t<Handler&, incoming const&>>) {
        handler(m);
    } else {
        auto const& returned = handler(m);
        reply_with(returned, m.is_request(), reply);
    }
}

/// A topic as a template argument. A string literal converts to it.
template <std::size_t N>
struct topic_name {
    /// Copies a string literal.
    consteval topic_name(char const (&text)[N]) { std::copy_n(text, N, chars.begin()); }
    /// Returns the topic.
    [[nodiscard]] constexpr std::string_view view() const noexcept { return {chars.data(), N - 1}; }
    std::array<char, N> chars{};
};

/// A topic with its handler, for `topics`. A topic has 1 to 63 characters: letters, digits and `-_./:`.
template <topic_name Topic, MessageHandler Handler>
struct on {
    static_assert(wire::check_topic(Topic.view()).has_value(),
                  "peerkit: a topic is 1 to 63 letters, digits and -_./: characters; see docs/messages.md");
    static constexpr std::string_view topic = Topic.view();
    PEERKIT_NO_UNIQUE_ADDRESS Handler handler{};
};

/// A fixed set of message handlers, each with its topic. Needs no memory allocation and no virtual calls.
///
/// @par Example
/// @code
/// struct echo {
///     std::string operator()(gossip::incoming const& m) const { return std::string{m.text()}; }
/// };
/// struct print {
///     void operator()(gossip::incoming const& m) const { log(m.text()); }
/// };
/// node.on_topics(gossip::topics<gossip::on<"echo", echo>, gossip::on<"log", print>>{});
/// @endcode
template <typename... On>
class topics {
    static consteval bool unique() {
        std::array<std::string_view, sizeof...(On)> all{On::topic...};
        std::sort(all.begin(), all.end());
        return std::adjacent_find(all.begin(), all.end()) == all.end();
    }
    static_assert(unique(), "peerkit: a topic has one handler; see docs/messages.md");

public:
    /// Makes all handlers with their default constructors.
    constexpr topics() = default;
    /// Takes handlers that have a state.
    constexpr explicit topics(On... each)
        requires(sizeof...(On) != 0)
        : all_{std::move(each)...} {}

    /// Calls the handler for the topic of `m`, and then `reply` as `reply_with` does. Returns false if there is no
    /// handler for this topic. A `net::node` calls this itself.
    template <std::invocable<byte_view> Reply>
    bool dispatch(incoming const& m, Reply&& reply) {
        return std::apply([&](On&... each) { return (try_one(each, m, reply) || ...); }, all_);
    }

private:
    template <typename One, typename Reply>
    static bool try_one(One& one, incoming const& m, Reply& reply) {
        if (m.topic() != One::topic) return false;
        call_handler(one.handler, m, reply);
        return true;
    }

    std::tuple<On...> all_{};
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
