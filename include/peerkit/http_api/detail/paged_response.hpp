// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends a JSON document of any size in bounded memory.
#ifndef PEERKIT_HTTP_API_DETAIL_PAGED_RESPONSE_HPP
#define PEERKIT_HTTP_API_DETAIL_PAGED_RESPONSE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/http_api/detail/api_router.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Requests each page only once the client has accepted the previous one. A document of one page is sent as an ordinary
/// response with a Content-Length.
class paged_response : public std::enable_shared_from_this<paged_response> {
public:
    /// How much data a producer should aim to put on one page.
    static constexpr std::size_t page_bytes = std::size_t{64} << 10U;
    /// Must call `write` or `fail` on its argument exactly once, now or later.
    using producer = std::function<void(std::shared_ptr<paged_response> const&)>;

    static void start(http_responder to, producer next_page) {
        auto const response = std::make_shared<paged_response>(std::move(to), std::move(next_page));
        response->next_page_(response);
    }
    paged_response(http_responder to, producer next_page)
        : responder_{std::move(to)}, next_page_{std::move(next_page)} {}
    paged_response(paged_response const&) = delete;
    paged_response& operator=(paged_response const&) = delete;
    /// Cuts the body short unless the last page was written.
    ~paged_response() {
        if (stream_) stream_->abort();
    }

    void write(std::string text, bool is_last) {
        if (!stream_ && is_last) return responder_(api_document(200, std::move(text)));
        if (!stream_) stream_ = responder_.finite_stream({});
        if (!is_last) return stream_->write(std::move(text), [self = shared_from_this()] { self->next_page_(self); });
        stream_->write(std::move(text) + '\n', nullptr);
        stream_.reset(); // sends the last chunk
    }
    /// Responds with `refusal`, or cuts the body short if the status has already been sent.
    void fail(http_response refusal) {
        if (stream_) return stream_->abort();
        responder_(std::move(refusal));
    }

private:
    http_responder responder_;
    producer next_page_;
    std::optional<http_stream> stream_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
