// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The functions of one subscription, and how a batch is passed to them.
#ifndef PEERKIT_DATA_PUBSUB_IO_TOPIC_HANDLERS_HPP
#define PEERKIT_DATA_PUBSUB_IO_TOPIC_HANDLERS_HPP

#include <peerkit/core/explain.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>

#include <atomic>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// One thread at a time calls the handlers. Any thread may set `has_ended`.
struct topic_handlers {
    topic_handlers(plain_function<data::topic_message const&> message, plain_function<data::topic_gap const&> gap,
                   std::function<void()> exception)
        : on_message{std::move(message)}, on_gap{std::move(gap)}, on_exception{std::move(exception)} {}

    plain_function<data::topic_message const&> on_message;
    plain_function<data::topic_gap const&> on_gap;
    std::function<void()> on_exception; ///< is called while it is being handled
    std::atomic<bool> has_ended{false};

    /// A handler may end the subscription. None is called after that, or once `is_open` returns false.
    /// `Batch` is `topic_batch`, whose header needs this one for its bodies.
    template <typename Batch, typename IsOpen>
    void call(Batch const& batch, IsOpen const& is_open) const {
        static_cast<void>(call_some(batch, 0, is_open, [] { return false; }));
    }
    /// Handles the messages from index `first` on, until `must_yield` returns true. Returns the index at which to
    /// resume, or 0 if the batch is finished.
    template <typename Batch, typename IsOpen, typename MustYield>
    [[nodiscard]] std::size_t call_some(Batch const& batch, std::size_t first, IsOpen const& is_open,
                                        MustYield const& must_yield) const {
        auto const contained = [&](auto const& handler, auto const& what) {
            try {
                if (!has_ended && is_open()) handler(what);
            } catch (...) {
                on_exception();
            }
        };
        if (first == 0 && batch.gap().count != 0) contained(on_gap, batch.gap());
        std::size_t next = 0, resume_at = 0;
        batch.for_each([&](data::topic_message const& m) {
            std::size_t const index = next++;
            if (index < first || resume_at != 0) return;
            // Reading the clock can cost more than a handler, so do it less often once calls have proven short.
            std::size_t const handled = index - first;
            if (handled != 0 && (handled < 8 || handled % 8 == 0) && must_yield())
                resume_at = index;
            else
                contained(on_message, m);
        });
        return resume_at;
    }
};

/// Returns how notices name the handler of a prefix.
[[nodiscard]] inline std::string handler_name(std::string_view prefix) {
    return "the handler for prefix " + in_quotes(prefix);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
