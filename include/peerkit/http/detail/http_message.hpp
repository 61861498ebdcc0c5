// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// HTTP/1.x messages, and the parser that reads them for server and clients. Without I/O.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_MESSAGE_HPP
#define PEERKIT_HTTP_DETAIL_HTTP_MESSAGE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/http_server_options.hpp>
#include <peerkit/io/error.hpp>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A request or an answer as it was received.
struct http_message {
    std::string method;  ///< of a request: "GET"
    std::string target;  ///< of a request: "/path?query", as sent; of an absolute URL without scheme and host
    unsigned status = 0; ///< of an answer
    std::vector<std::pair<std::string, std::string>> headers; ///< in the order received; names in lower case
    std::string body;         ///< of an answer with spare memory behind it, where a JSON parser can work in place
    bool keep_alive = false;  ///< the sender wants to use the connection for another message
    bool is_http_1_1 = false; ///< of a request; an HTTP/1.0 client cannot read chunks

    /// The first header of that name (in lower case), or empty.
    [[nodiscard]] PEERKIT_DECL std::string_view header(std::string_view lower_name) const noexcept;
};
using http_request = http_message;

/// Reads messages one after the other (RFC 9112). A body has a Content-Length or comes in chunks; that of an answer may
/// also end with the connection. The parser skips interim answers (1xx), extensions of chunks, and trailers.
///
/// It refuses what two readers could understand differently: a length stated twice in different ways, a length together
/// with chunks, folded lines, control characters, lines between chunks that end in a bare line feed. The same input has
/// the same outcome however it is cut. A target may be an absolute URL, whose host then replaces the Host header.
///
/// Uses no exceptions. Not thread safe.
/// @code{.unparsed}
/// http_parser parser = http_parser::of_requests({});
/// auto const used = parser.feed(received);           // stops behind the end of a request
/// if (!used) answer(http_parser::status_of(used.error()));
/// else if (parser.complete()) handle(parser.take());
/// received.remove_prefix(*used);                     // the rest belongs to the next request
/// @endcode
class http_parser {
public:
    /// For a server.
    [[nodiscard]] static http_parser of_requests(http_request_limits const& limits) noexcept {
        return http_parser{true, limits, 0, false};
    }
    /// For a client.
    /// @param enough_lines if not 0, the answer is complete after so many lines of its body, wherever that ends;
    /// if `max_body` is 0 as well, after its head
    /// @param truncates the answer is also complete after `max_body` bytes of a longer body
    [[nodiscard]] static http_parser of_answer(std::size_t max_body, std::size_t enough_lines = 0,
                                               bool truncates = false) noexcept {
        return http_parser{false, {std::size_t{64} << 10U, 128, max_body}, enough_lines, truncates};
    }

    /// Takes bytes up to the end of the message. @returns how many were used: fewer than given once it is complete.
    /// @par Errors the `http_...` values of `net_error` (position: offset in the message, or the limit); the first is
    /// final
    [[nodiscard]] PEERKIT_DECL result<std::size_t> feed(std::string_view bytes);
    /// The connection has ended. That completes a body without a length, and is an error in any other place.
    [[nodiscard]] PEERKIT_DECL result<void> finish();

    [[nodiscard]] bool complete() const noexcept { return at_ == where::done; }
    /// Some of a message has come.
    [[nodiscard]] bool started() const noexcept { return at_ != where::start || !line_.empty(); }
    /// The sender waits for "100 Continue" before it sends the body (RFC 9110, 10.1.1).
    [[nodiscard]] PEERKIT_DECL bool awaits_continue() const noexcept;
    /// The message as far as it has come: an answer has its status although its body was refused.
    [[nodiscard]] http_message const& message() const noexcept { return made_; }
    /// Gives away what has come of the body, which may so be longer than its limit.
    [[nodiscard]] std::string take_body() noexcept { return std::exchange(made_.body, {}); }
    /// Gives the complete message away; the next `feed` begins another one.
    [[nodiscard]] PEERKIT_DECL http_message take();

    /// The HTTP status a refused request is answered with.
    [[nodiscard]] PEERKIT_DECL static unsigned status_of(error const& why) noexcept;

private:
    enum class where : std::uint8_t { start, header, body, chunk_size, chunk_end, trailer, done, failed };

    http_parser(bool requests, http_request_limits const& limits, std::size_t enough_lines, bool truncates) noexcept
        : limits_{limits}, enough_lines_{enough_lines}, lines_left_{enough_lines}, truncates_{truncates},
          requests_{requests} {}

    /// @param detail a position, or a `limit_excess`
    template <typename Detail>
    void refuse(net_error why, Detail const& detail, char const* field) noexcept {
        refuse(error{why, detail, field});
    }
    PEERKIT_DECL void refuse(error const& why) noexcept;
    PEERKIT_DECL void take_body(std::string_view& rest);
    PEERKIT_DECL void take_line(std::string_view& rest);
    PEERKIT_DECL void on_line(std::string_view line, std::uint64_t begin);
    PEERKIT_DECL void on_request_line(std::string_view line, std::uint64_t begin);
    /// "/path?query", or a URL, which the server of that host has to accept, too (RFC 9112, 3.2.2).
    [[nodiscard]] PEERKIT_DECL bool take_target(std::string_view target);
    PEERKIT_DECL void on_status_line(std::string_view line, std::uint64_t begin);
    PEERKIT_DECL void on_header(std::string_view line, std::uint64_t begin);
    PEERKIT_DECL void on_head_end(std::uint64_t begin);
    PEERKIT_DECL void on_chunk_size(std::string_view line, std::uint64_t begin);
    /// Whether a word stands in a list with commas.
    [[nodiscard]] PEERKIT_DECL static bool has_word(std::string_view list, std::string_view word) noexcept;

    http_request_limits limits_;
    std::size_t enough_lines_, lines_left_; ///< of the body; 0: all
    bool truncates_;
    http_message made_;
    std::string line_;           ///< as much as has come of it
    std::string host_;           ///< of a target that is a URL
    std::size_t line_bytes_ = 0; ///< of lines so far; see `take_body`
    std::uint64_t consumed_ = 0; ///< bytes so far
    std::uint64_t left_ = 0;     ///< of the body or the chunk
    error failure_{net_error::http_bad_request};
    where at_ = where::start;
    bool requests_;
    bool modern_ = true; ///< HTTP/1.1
    bool has_length_ = false;
    bool chunked_ = false;
    bool to_end_ = false; ///< the body ends with the connection
    bool has_host_ = false;
    bool expects_continue_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http/detail/http_message.ipp>
#endif

#endif
