// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The functions of one subscription, and how a batch is passed to them.
#ifndef PEERKIT_NET_DETAIL_SERVICES_TOPIC_HANDLERS_HPP
#define PEERKIT_NET_DETAIL_SERVICES_TOPIC_HANDLERS_HPP

#include <peerkit/core/explain.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>

#include <atomic>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// One thread at a time calls the handlers. Any thread may set `has_ended`.
struct topic_handlers {
    topic_handlers(std::function<void(data::topic_message const&)> message,
                   std::function<void(data::topic_gap const&)> gap, std::function<void()> exception)
        : on_message{std::move(message)}, on_gap{std::move(gap)}, on_exception{std::move(exception)} {}

    std::function<void(data::topic_message const&)> on_message;
    std::function<void(data::topic_gap const&)> on_gap;
    std::function<void()> on_exception; ///< is called while it is being handled
    std::atomic<bool> has_ended{false};

    /// A handler may end the subscription. None is called after that, or once `is_open` returns false.
    /// `Batch` is `topic_batch`, whose header needs this one for its bodies.
    template <typename Batch, typename IsOpen>
    void call(Batch const& batch, IsOpen const& is_open) const {
        auto const contained = [&](auto const& handler, auto const& what) {
            try {
                if (!has_ended && is_open()) handler(what);
            } catch (...) {
                on_exception();
            }
        };
        if (batch.gap().count != 0) contained(on_gap, batch.gap());
        batch.for_each([&](data::topic_message const& m) { contained(on_message, m); });
    }
};

/// Returns how notices name the handler of a prefix.
[[nodiscard]] inline std::string handler_name(std::string_view prefix) {
    return "the handler for prefix " + in_quotes(prefix);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
