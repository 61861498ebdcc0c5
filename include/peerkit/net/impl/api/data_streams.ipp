// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/api/data_streams.hpp.
#ifndef PEERKIT_NET_IMPL_API_DATA_STREAMS_IPP
#define PEERKIT_NET_IMPL_API_DATA_STREAMS_IPP

#include <peerkit/core/utf8.hpp>
#include <peerkit/net/detail/api/api_router.hpp>
#include <peerkit/net/detail/api/data_streams.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void write_text_or_base64(json_writer& out, std::string const& name, std::string_view bytes) {
    if (!find_invalid_utf8(bytes))
        out.field(name, bytes);
    else
        out.key(name + "_base64").base64(as_bytes(bytes));
}

PEERKIT_DECL void data_streams::add(http_responder to, subscriber const& subscribe) {
    std::erase_if(clients_, [](auto const& one) { return !one->stream->open(); });
    if (clients_.size() >= most_)
        return to(api_error(503, std::to_string(most_) + " clients follow topics and maps already; close one of them"));
    auto made = std::make_unique<client>();
    auto subscribed = subscribe([&stream = made->stream](json_writer line) {
        stream->send(std::make_shared<std::string const>(std::move(line).text() + '\n'));
    });
    if (!subscribed) return to(api_error(400, subscribed.error().message()));
    made->subscribed = std::move(*subscribed);
    made->stream = to.stream({200, "application/x-ndjson", {{"Cache-Control", "no-store"}}, "\n"});
    clients_.push_back(std::move(made));
}

PEERKIT_DECL void data_streams::keep_alive() {
    auto const empty_line = std::make_shared<std::string const>("\n");
    std::erase_if(clients_, [&](auto const& one) { return !one->stream->send(empty_line); });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
