// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The clients of the API that follow topics or a map, each with a line of JSON for each message or change.
#ifndef PEERKIT_NET_DETAIL_API_DATA_STREAMS_HPP
#define PEERKIT_NET_DETAIL_API_DATA_STREAMS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/json_writer.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/http/http_server.hpp>
#include <peerkit/net/subscription.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Writes a field of text, or NAME_base64 for bytes that are not UTF-8.
PEERKIT_DECL void write_text_or_base64(json_writer& out, std::string const& name, std::string_view bytes);

/// A client that reads too slowly is disconnected, so it knows that it has missed something.
class data_streams {
public:
    using line_sink = std::function<void(json_writer line)>;
    using subscriber = std::function<result<subscription>(line_sink const&)>;

    explicit data_streams(std::size_t most) noexcept : most_{most} {}

    /// Answers with a stream of the lines that `subscribe` sends. An empty line says that it has begun.
    PEERKIT_DECL void add(http_responder to, subscriber const& subscribe);
    /// Sends each client an empty line, and ends the subscriptions of those that have gone.
    PEERKIT_DECL void keep_alive();
    void clear() noexcept { clients_.clear(); }

private:
    struct client {
        std::optional<http_stream> stream;
        subscription subscribed;
    };

    std::size_t most_;
    std::vector<std::unique_ptr<client>> clients_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/api/data_streams.ipp>
#endif

#endif
