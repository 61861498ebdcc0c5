// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Streams of JSON lines to the HTTP clients that follow topics or a map.
#ifndef PEERKIT_HTTP_API_DETAIL_DATA_STREAMS_HPP
#define PEERKIT_HTTP_API_DETAIL_DATA_STREAMS_HPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_server.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Writes a field of text, or NAME_base64 for bytes that are not UTF-8.
PEERKIT_DECL void write_text_or_base64(json_writer& out, std::string const& name, std::string_view bytes);

/// One client's stream, as NDJSON or server-sent events. It is double-buffered: one write is in flight, and the
/// subclass is asked for more lines only when that has completed.
class json_feed : public std::enable_shared_from_this<json_feed> {
public:
    json_feed() = default;
    json_feed(json_feed const&) = delete;
    json_feed& operator=(json_feed const&) = delete;
    virtual ~json_feed() = default;

    /// Responds with the stream, or with the error of `subscribe`.
    PEERKIT_DECL void start(http_responder to, bool as_events);
    PEERKIT_DECL void keep_alive();
    [[nodiscard]] bool is_open() const noexcept { return stream_ && stream_->open(); }

protected:
    static constexpr std::size_t write_bytes = std::size_t{64} << 10U;

    /// Must not call `flush`.
    [[nodiscard]] virtual result<void> subscribe() = 0;
    /// Adds the next lines, up to about `write_bytes`.
    virtual void produce() = 0;

    PEERKIT_DECL void add_line(json_writer line);
    /// Calls `produce` and writes the buffer, unless a write is in flight.
    PEERKIT_DECL void flush();
    [[nodiscard]] std::size_t buffered() const noexcept { return buffer_.size(); }
    PEERKIT_DECL void disconnect();

private:
    /// A stalled client costs little, so it may take its time.
    static constexpr duration stall_timeout = std::chrono::hours{1};
    static constexpr int send_buffer_bytes = 256 << 10;

    std::optional<http_stream> stream_;
    std::string buffer_;
    bool as_events_ = false, is_writing_ = false;
};

/// Owns the open feeds and limits their number.
class data_streams {
public:
    explicit data_streams(std::size_t max_feeds) noexcept : max_feeds_{max_feeds} {}

    PEERKIT_DECL void add(std::shared_ptr<json_feed> feed, http_request const& request, http_responder to);
    /// Keeps proxies from closing idle streams, and ends the subscriptions of clients that have gone.
    PEERKIT_DECL void keep_alive();
    void clear() noexcept { feeds_.clear(); }

private:
    std::size_t max_feeds_;
    std::vector<std::shared_ptr<json_feed>> feeds_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/data_streams.ipp>
#endif

#endif
