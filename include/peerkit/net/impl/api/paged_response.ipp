// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of net/detail/api/paged_response.hpp.
#ifndef PEERKIT_NET_IMPL_API_PAGED_RESPONSE_IPP
#define PEERKIT_NET_IMPL_API_PAGED_RESPONSE_IPP

#include <peerkit/net/detail/api/api_router.hpp>
#include <peerkit/net/detail/api/paged_response.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void paged_response::start(http_responder to, producer next_page) {
    auto const response = std::make_shared<paged_response>(std::move(to), std::move(next_page));
    response->next_page_(response);
}

PEERKIT_DECL paged_response::~paged_response() {
    if (stream_) stream_->abort();
}

PEERKIT_DECL void paged_response::write(std::string text, bool is_last) {
    if (!stream_ && is_last) return responder_(api_document(200, std::move(text)));
    if (!stream_) stream_ = responder_.finite_stream({});
    if (!is_last) return stream_->write(std::move(text), [self = shared_from_this()] { self->next_page_(self); });
    stream_->write(std::move(text) + '\n', nullptr);
    stream_.reset(); // sends the last chunk
}

PEERKIT_DECL void paged_response::fail(http_response refusal) {
    if (stream_) return stream_->abort();
    responder_(std::move(refusal));
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
