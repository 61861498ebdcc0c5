// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http/detail/http_server.hpp.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_SERVER_IPP
#define PEERKIT_HTTP_DETAIL_HTTP_SERVER_IPP

#include <peerkit/http/detail/forwarded_for.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/io/detail/port_pair.hpp>

#include <charconv>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

PEERKIT_DECL ip_address source_of(ip_address const& address) noexcept {
    if (address.family() != ip_family::v6) return address;
    std::array<std::byte, 16> bytes{};
    std::copy_n(address.bytes().begin(), 8, bytes.begin());
    return ip_address::from_bytes(bytes);
}

[[nodiscard]] constexpr std::string_view http_reason(unsigned status) noexcept {
    switch (status) {
    case 200: return "OK";
    case 204: return "No Content";
    case 304: return "Not Modified";
    case 400: return "Bad Request";
    case 401: return "Unauthorized";
    case 403: return "Forbidden";
    case 404: return "Not Found";
    case 405: return "Method Not Allowed";
    case 406: return "Not Acceptable";
    case 408: return "Request Timeout";
    case 409: return "Conflict";
    case 410: return "Gone";
    case 413: return "Content Too Large";
    case 414: return "URI Too Long";
    case 415: return "Unsupported Media Type";
    case 429: return "Too Many Requests";
    case 431: return "Request Header Fields Too Large";
    case 500: return "Internal Server Error";
    case 501: return "Not Implemented";
    case 502: return "Bad Gateway";
    case 503: return "Service Unavailable";
    case 504: return "Gateway Timeout";
    case 507: return "Insufficient Storage";
    default: return status < 400 ? "OK" : "Error";
    }
}

/// What all connections of a server share.
struct http_server_state {
    using connection_list = std::list<std::shared_ptr<http_connection>>;

    http_server_state(asio::any_io_executor const& executor, http_server_options wanted)
        : options{std::move(wanted)}, listener{executor}, sweeper{executor}, pause{executor} {}

    http_server_options options;
    std::shared_ptr<http_handler const> handle; ///< callers hold a copy, because it may stop the server
    asio::ip::tcp::acceptor listener;
    asio::steady_timer sweeper;
    asio::steady_timer pause;
    connection_list open;
    std::map<ip_address, std::size_t> per_source;
    std::size_t refusing = 0; ///< connections in `open` that are only refused
    std::size_t answer_bytes = 0;
    http_server_counters counted;
    bool stopped = false;
    bool sweeping = false;
};

/// One client. Reads a request, has it answered, writes the answer, and so on. Deadlines are looked at by the server's
/// one timer, so a request costs no timer of its own.
class http_connection : public std::enable_shared_from_this<http_connection> {
public:
    using clock = std::chrono::steady_clock;

    http_connection(std::shared_ptr<http_server_state> server, asio::ip::tcp::socket socket, ip_endpoint const& from)
        : server_{std::move(server)}, socket_{std::move(socket)}, from_{from}, source_{source_of(from.address)},
          parser_{http_parser::of_requests(server_->options.request)} {}

    void start(http_server_state::connection_list::iterator place) {
        place_ = place;
        ++server_->per_source[source_];
        asio::error_code ignored;
        socket_.set_option(asio::ip::tcp::no_delay{true}, ignored);
        begin_reading(server_->options.request_time);
        read();
    }
    /// Answers with status 503 and closes the connection.
    void refuse(http_server_state::connection_list::iterator place) {
        place_ = place;
        ++server_->per_source[source_];
        ++server_->refusing;
        refusing_ = true;
        write(server_->options.refusal(503, "too many connections"), false);
    }

    /// The handler's answer.
    void answer(http_response what) {
        if (state_ != state::answering) return;
        bool const more = keep_alive_ && !gone_ && requests_ < server_->options.requests_per_connection;
        write(std::move(what), more);
    }
    void unanswered() {
        if (state_ == state::answering) answer(server_->options.refusal(500, "the request was not answered"));
    }
    void begin_stream(http_response what, std::vector<http_stream::piece> earlier, bool is_finite) {
        if (state_ != state::answering) return;
        if (gone_ && !is_finite) return close();
        if (without_body_) return write(std::move(what), false, body_length::unknown);
        state_ = state::streaming;
        stream_ = std::make_unique<stream_queue>();
        what.headers.emplace_back("X-Accel-Buffering", "no");
        if (accepts_chunks_) what.headers.emplace_back("Transfer-Encoding", "chunked");
        head_ = head_of(what, std::nullopt, false);
        earlier.insert(earlier.begin(), std::make_shared<std::string const>(std::move(what.body)));
        stream_->waiting = std::move(earlier);
        write_pieces();
        if (!reading_on_ && !is_finite) read(); // a client that closes the connection is noticed at once
    }
    bool send(http_stream::piece what) {
        if (state_ != state::streaming) return false;
        if (what->size() > server_->options.stream_bytes - std::min(stream_->bytes, server_->options.stream_bytes)) {
            ++server_->counted.timed_out;
            close();
            return false;
        }
        stream_->bytes += what->size();
        stream_->waiting.push_back(std::move(what));
        if (!stream_->writing) write_pieces();
        return true;
    }
    void write_paced(std::string bytes, std::function<void()> on_drained, duration stall_timeout) {
        if (state_ != state::streaming) return;
        stream_->on_drained = std::move(on_drained);
        stream_->stall_timeout = stall_timeout;
        stream_->waiting.push_back(std::make_shared<std::string const>(std::move(bytes)));
        if (!stream_->writing) write_pieces();
    }
    void limit_send_buffer(int bytes) {
        asio::error_code ignored;
        socket_.set_option(asio::socket_base::send_buffer_size{bytes}, ignored);
    }
    void end_stream() {
        if (state_ != state::streaming) return;
        stream_->ending = true;
        if (!stream_->writing) write_pieces();
    }
    [[nodiscard]] bool streams() const noexcept { return state_ == state::streaming; }
    [[nodiscard]] bool wanted() const noexcept { return state_ == state::answering && !gone_; }
    [[nodiscard]] ip_endpoint called() const {
        asio::error_code ec;
        auto const own = socket_.local_endpoint(ec);
        return ec ? ip_endpoint{} : from_asio(own);
    }

    [[nodiscard]] bool evictable(clock::time_point now) const noexcept {
        return state_ == state::reading && now - since_ > std::chrono::milliseconds{100};
    }
    [[nodiscard]] clock::time_point since() const noexcept { return since_; }
    [[nodiscard]] ip_address const& source() const noexcept { return source_; }

    void check(clock::time_point now) {
        if (now < deadline_) return;
        bool const idle = state_ == state::reading && !parser_.started();
        if (!idle && state_ != state::draining) ++server_->counted.timed_out;
        if (state_ == state::reading && !idle) {
            write(server_->options.refusal(408, "the request did not arrive in time"), false);
        } else {
            close();
        }
    }

    void close() {
        if (state_ == state::closed) return;
        state_ = state::closed;
        // The handler may own the stream, and with it this connection.
        auto const abandoned = stream_ ? std::exchange(stream_->on_drained, nullptr) : nullptr;
        detail::close_quietly(socket_);
        server_->answer_bytes -= body_.size(); // a write may use the body until its handler runs
        if (refusing_) --server_->refusing;
        auto const counted = server_->per_source.find(source_);
        if (--counted->second == 0) server_->per_source.erase(counted);
        server_->open.erase(place_);
    }

private:
    enum class state : std::uint8_t { reading, answering, writing, streaming, draining, closed };
    enum class body_length : bool { unknown, known };
    struct stream_queue {
        std::vector<http_stream::piece> waiting;
        std::size_t bytes = 0; ///< of the pieces of `send` that wait or are being written
        std::function<void()> on_drained;
        std::optional<duration> stall_timeout;
        bool writing = false;
        bool ending = false;
    };
    static constexpr std::size_t most_drained = std::size_t{1} << 20U;

    void begin_reading(duration patience) {
        state_ = state::reading;
        without_body_ = false;
        since_ = clock::now();
        deadline_ = since_ + patience;
    }

    void read() {
        socket_.async_read_some(asio::buffer(block_),
                                [self = shared_from_this()](asio::error_code ec, std::size_t got) {
                                    self->reading_on_ = false;
                                    if (self->state_ == state::reading) {
                                        if (ec) return self->close();
                                        self->rest_ = {self->block_.data(), got};
                                        self->consume();
                                    } else if (self->state_ == state::draining || self->state_ == state::streaming) {
                                        self->drained_ += got;
                                        if (ec || self->drained_ > most_drained) return self->close();
                                        self->read();
                                    }
                                });
        reading_on_ = true;
    }

    /// Goes on with what was received.
    void consume() {
        bool const fresh = !parser_.started();
        auto const used = parser_.feed(rest_);
        if (!used) {
            ++server_->counted.malformed;
            unsigned const status = http_parser::status_of(used.error());
            return write(server_->options.refusal(status, used.error().message()), false);
        }
        rest_.remove_prefix(*used);
        if (parser_.complete()) return hand_over();
        if (fresh && parser_.started()) deadline_ = clock::now() + server_->options.request_time;
        if (parser_.awaits_continue() && !continued_) {
            continued_ = true;
            static constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";
            // What does not fit into an empty send buffer would not be read, either.
            sys::send_what_fits(socket_.native_handle(), as_bytes(go_on));
        }
        read();
    }

    void hand_over() {
        http_request request = parser_.take();
        ++server_->counted.requests;
        ++requests_;
        keep_alive_ = request.keep_alive;
        accepts_chunks_ = request.is_http_1_1;
        confirms_keep_alive_ = !request.header("connection").empty();
        continued_ = false;
        without_body_ = request.method == "HEAD";
        state_ = state::answering;
        deadline_ = clock::time_point::max(); // a handler that delays its answer sets its own timeout
        auto const handle = server_->handle;
        ip_endpoint const from = asker(request);
        (*handle)(std::move(request), from, http_responder{shared_from_this()});
        // A client that has sent further requests waits for their answers, also if it has closed its side.
        if (state_ == state::answering && rest_.empty()) watch_for_end();
    }

    [[nodiscard]] ip_endpoint asker(http_request const& request) const noexcept {
        ip_address const who = forwarded_for(from_.address, request.headers, server_->options.proxies);
        return who == from_.address ? from_ : ip_endpoint{who, 0};
    }

    /// Notices that the client closes the connection before its request is answered.
    void watch_for_end() {
        socket_.async_wait(asio::socket_base::wait_read,
                           [self = shared_from_this(), number = requests_](asio::error_code ec) {
                               if (self->state_ != state::answering || self->requests_ != number) return;
                               if (ec || sys::peek(self->socket_.native_handle()) != sys::waiting::bytes)
                                   self->gone_ = true;
                           });
    }

    void write(http_response what, bool more, body_length length = body_length::known) {
        std::size_t const cap = server_->options.answer_bytes, used = server_->answer_bytes;
        if (used >= cap || what.body.size() > cap - used) // refusals are written beyond the cap
            what = server_->options.refusal(503, "too many responses are in progress");
        state_ = state::writing;
        head_ = head_of(what, length == body_length::known ? std::optional{what.body.size()} : std::nullopt, more);
        body_ = std::move(what.body);
        if (what.status == 304 || what.status == 204 || without_body_) body_.clear();
        server_->answer_bytes += body_.size();
        deadline_ = write_deadline(body_.size());
        std::array<asio::const_buffer, 2> const buffers{asio::buffer(head_), asio::buffer(body_)};
        // Asio's default of 64 KiB per system call makes a long list cost many turns of the event loop.
        auto const in_large_pieces = [](asio::error_code const& ec, std::size_t) {
            return ec ? 0 : std::size_t{1} << 20U;
        };
        asio::async_write(socket_, buffers, in_large_pieces,
                          [self = shared_from_this(), more](asio::error_code ec, std::size_t) {
                              if (self->state_ != state::writing) return;
                              self->release_answer();
                              if (ec) return self->close();
                              if (!more) return self->drain();
                              self->begin_reading(self->rest_.empty() ? self->server_->options.idle_time
                                                                      : self->server_->options.request_time);
                              if (self->rest_.empty()) return self->read();
                              self->consume();
                          });
    }
    void release_answer() {
        server_->answer_bytes -= body_.size();
        std::string{}.swap(body_); // an assignment would keep the capacity
    }
    /// Status line and headers. @param length of the body; none: it ends with the connection
    [[nodiscard]] std::string head_of(http_response const& what, std::optional<std::size_t> length, bool more) const {
        std::string head = "HTTP/1.1 " + std::to_string(what.status) + " ";
        head += http_reason(what.status);
        auto const now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
        head += "\r\nDate: " + http_syntax::date_text(now);
        if (what.status != 304 && what.status != 204) {
            head += "\r\nContent-Type: " + what.content_type;
            if (length) head += "\r\nContent-Length: " + std::to_string(*length);
        }
        for (auto const& [name, value] : what.headers) head += "\r\n" + name + ": " + value;
        if (!more) return head += "\r\nConnection: close\r\n\r\n";
        return head += confirms_keep_alive_ ? "\r\nConnection: keep-alive\r\n\r\n" : "\r\n\r\n";
    }
    [[nodiscard]] clock::time_point write_deadline(std::size_t bytes) const noexcept {
        return clock::now() + server_->options.write_time +
               std::chrono::seconds{bytes / std::max<std::size_t>(1, server_->options.slowest)};
    }
    /// Writes all waiting pieces as one chunk, after whatever is left in `head_`.
    void write_pieces() {
        auto pieces = std::exchange(stream_->waiting, {});
        std::vector<asio::const_buffer> buffers(1);
        for (auto const& one : pieces) buffers.push_back(asio::buffer(*one));
        std::size_t const bytes = stream_->bytes, size = asio::buffer_size(buffers);
        bool const is_last = stream_->ending;
        if (accepts_chunks_ && size != 0) {
            std::array<char, 2 * sizeof size> digits{};
            head_.append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), size, 16).ptr) +=
                "\r\n";
            buffers.push_back(asio::buffer(std::string_view{"\r\n"}));
        }
        if (accepts_chunks_ && is_last) buffers.push_back(asio::buffer(std::string_view{"0\r\n\r\n"}));
        buffers.front() = asio::buffer(head_);
        stream_->writing = true;
        deadline_ = stream_->stall_timeout ? clock::now() + *stream_->stall_timeout : write_deadline(size);
        asio::async_write(
            socket_, buffers,
            [self = shared_from_this(), pieces = std::move(pieces), bytes, is_last](asio::error_code ec, std::size_t) {
                if (self->state_ != state::streaming) return;
                if (ec) return self->close();
                if (is_last) return self->drain();
                stream_queue& queue = *self->stream_;
                queue.bytes -= bytes;
                queue.writing = false;
                self->head_.clear();
                self->deadline_ = clock::time_point::max();
                if (!queue.waiting.empty() || queue.ending) return self->write_pieces();
                if (queue.on_drained) std::exchange(queue.on_drained, nullptr)();
            });
    }

    /// Closing while the client still sends would destroy the answer on its way: what comes is read and dropped.
    void drain() {
        state_ = state::draining;
        deadline_ = clock::now() + std::chrono::seconds{2};
        asio::error_code ec;
        socket_.shutdown(asio::socket_base::shutdown_send, ec);
        if (ec) return close();
        if (!reading_on_) read();
    }

    std::shared_ptr<http_server_state> server_;
    asio::ip::tcp::socket socket_;
    ip_endpoint from_;
    ip_address source_;
    http_server_state::connection_list::iterator place_;
    http_parser parser_;
    std::array<char, std::size_t{8} << 10U> block_;
    std::string_view rest_; ///< of what was received
    std::string head_, body_;
    std::unique_ptr<stream_queue> stream_;
    clock::time_point since_{}, deadline_{};
    std::size_t requests_ = 0;
    std::size_t drained_ = 0;
    state state_ = state::reading;
    bool reading_on_ = false; ///< a read is under way
    bool refusing_ = false;
    bool keep_alive_ = false;
    bool accepts_chunks_ = false;
    bool confirms_keep_alive_ = false; ///< a client of HTTP/1.0 otherwise waits for the end of the connection
    bool without_body_ = false;
    bool continued_ = false;
    bool gone_ = false;
};

/// Listens on one port. Without an address: on IPv6 and IPv4, or on IPv4 alone if the system has no IPv6.
[[nodiscard]] inline result<void> open_listener(http_server_state& s, std::uint16_t port) {
    auto const open_at = [&](asio::ip::address const& address) {
        auto const listens = listen_at(s.listener, {address, port}, address.is_unspecified());
        if (!listens) close_quietly(s.listener); // the next port is tried
        return listens;
    };
    ip_address const& wanted = s.options.address;
    if (wanted && !wanted.is_unspecified()) return open_at(with_zone(wanted));
    auto const both = open_at(asio::ip::address_v6::any());
    return both || both.error() != net_error::socket_failed ? both : open_at(asio::ip::address_v4::any());
}

/// Returns true if one more connection from this address is allowed. If necessary, closes the one that has waited
/// longest for a request.
[[nodiscard]] inline bool make_room(http_server_state& s, ip_address const& from) {
    ip_address const source = source_of(from);
    auto const counted = s.per_source.find(source);
    bool const many = counted != s.per_source.end() && counted->second >= s.options.connections_per_source &&
                      !is_in(s.options.proxies, from);
    if (!many && s.open.size() - s.refusing < s.options.connections) return true;
    auto const now = http_connection::clock::now();
    std::shared_ptr<http_connection> longest;
    for (auto const& one : s.open) {
        if (!one->evictable(now) || (many && one->source() != source)) continue;
        if (!longest || one->since() < longest->since()) longest = one;
    }
    if (!longest) return false;
    ++s.counted.evicted;
    longest->close();
    return true;
}

/// Looks at all deadlines four times a second while there are connections.
inline void sweep(std::shared_ptr<http_server_state> const& s) {
    if (s->sweeping) return;
    s->sweeping = true;
    s->sweeper.expires_after(std::chrono::milliseconds{250});
    s->sweeper.async_wait([s](asio::error_code) {
        s->sweeping = false;
        if (s->stopped) return;
        auto const now = http_connection::clock::now();
        for (auto at = s->open.begin(); at != s->open.end();) {
            auto const one = *at++; // it may take itself off the list
            one->check(now);
        }
        if (!s->open.empty()) sweep(s);
    });
}

inline void take_in(std::shared_ptr<http_server_state> const& s, asio::ip::tcp::socket socket) {
    constexpr std::size_t most_refusing = 64;
    close_on_exec(socket.native_handle());
    asio::error_code ec;
    ip_endpoint const from = from_asio(socket.remote_endpoint(ec));
    if (ec) return; // gone already
    bool const room = make_room(*s, from.address);
    if (!room) {
        ++s->counted.refused;
        if (s->refusing == most_refusing) return;
    }
    auto const one = std::make_shared<http_connection>(s, std::move(socket), from);
    auto const place = s->open.insert(s->open.end(), one);
    if (room)
        one->start(place);
    else
        one->refuse(place);
    sweep(s);
}

inline void accept_clients(std::shared_ptr<http_server_state> const& s) {
    s->listener.async_accept([s](asio::error_code ec, asio::ip::tcp::socket socket) {
        if (s->stopped) return;
        if (!ec) {
            take_in(s, std::move(socket));
        } else if (ec != asio::error::connection_aborted) {
            // Without descriptors the connection stays in the queue and would wake us again at once.
            s->pause.expires_after(std::chrono::milliseconds{50});
            s->pause.async_wait([s](asio::error_code) {
                if (!s->stopped) accept_clients(s);
            });
            return;
        }
        accept_clients(s);
    });
}

} // namespace detail

PEERKIT_DECL http_responder::http_responder(std::shared_ptr<detail::http_connection> to) noexcept
    : to_{std::move(to)} {}

PEERKIT_DECL http_responder& http_responder::operator=(http_responder&& from) noexcept {
    std::swap(to_, from.to_);
    return *this;
}

PEERKIT_DECL http_responder::~http_responder() {
    if (to_) to_->unanswered();
}

PEERKIT_DECL void http_responder::operator()(http_response answer) {
    if (auto const to = std::exchange(to_, nullptr)) to->answer(std::move(answer));
}

PEERKIT_DECL http_stream http_responder::stream(http_response what, std::vector<http_stream::piece> earlier) {
    auto to = std::exchange(to_, nullptr);
    if (to) to->begin_stream(std::move(what), std::move(earlier), /*is_finite=*/false);
    return http_stream{std::move(to)};
}

PEERKIT_DECL http_stream http_responder::finite_stream(http_response what) {
    auto to = std::exchange(to_, nullptr);
    if (to) to->begin_stream(std::move(what), {}, /*is_finite=*/true);
    return http_stream{std::move(to)};
}

PEERKIT_DECL http_stream& http_stream::operator=(http_stream&& from) noexcept {
    std::swap(to_, from.to_);
    return *this;
}

PEERKIT_DECL http_stream::~http_stream() {
    if (to_) to_->end_stream();
}

PEERKIT_DECL bool http_stream::send(piece what) { return to_ && to_->send(std::move(what)); }

PEERKIT_DECL void http_stream::write(std::string bytes, std::function<void()> on_drained, duration stall_timeout) {
    if (to_) to_->write_paced(std::move(bytes), std::move(on_drained), stall_timeout);
}

PEERKIT_DECL void http_stream::limit_send_buffer(int bytes) {
    if (to_) to_->limit_send_buffer(bytes);
}

PEERKIT_DECL void http_stream::abort() {
    if (auto const to = std::exchange(to_, nullptr)) to->close();
}

PEERKIT_DECL bool http_stream::open() const noexcept { return to_ && to_->streams(); }

PEERKIT_DECL bool http_responder::wanted() const noexcept { return to_ && to_->wanted(); }

PEERKIT_DECL ip_endpoint http_responder::called() const { return to_ ? to_->called() : ip_endpoint{}; }

PEERKIT_DECL result<http_server> http_server::listen(asio::any_io_executor const& executor,
                                                     http_server_options options) {
    auto made = std::make_shared<detail::http_server_state>(executor, std::move(options));
    http_server_options const& o = made->options;
    unsigned const count = o.port == 0 ? 1 : std::max(1U, std::min(o.ports, 65536U - o.port));
    for (unsigned i = 0; i < count; ++i) {
        auto const port = static_cast<std::uint16_t>(o.port + i);
        auto const opened = detail::open_listener(*made, port);
        if (opened) {
            asio::error_code ignored;
            made->listener.non_blocking(true, ignored);
            return http_server{std::move(made)};
        }
        if (opened.error() != net_error::port_in_use) return fail(opened.error());
    }
    return fail(net_error::no_free_port, count, "tcp");
}

PEERKIT_DECL http_server& http_server::operator=(http_server&& from) noexcept {
    std::swap(state_, from.state_);
    return *this;
}

PEERKIT_DECL void http_server::serve(http_handler handle) {
    state_->handle = std::make_shared<http_handler const>(std::move(handle));
    detail::accept_clients(state_);
}

PEERKIT_DECL void http_server::stop() {
    if (!state_ || std::exchange(state_->stopped, true)) return;
    detail::close_quietly(state_->listener);
    state_->sweeper.cancel();
    state_->pause.cancel();
    state_->handle = nullptr;
    while (!state_->open.empty()) {
        auto const one = state_->open.front();
        one->close();
    }
}

PEERKIT_DECL ip_endpoint http_server::local() const {
    asio::error_code ignored;
    return from_asio(state_->listener.local_endpoint(ignored));
}

PEERKIT_DECL http_server_counters http_server::counters() const {
    auto all = state_->counted;
    all.open = state_->open.size();
    return all;
}

PEERKIT_DECL http_server::http_server(std::shared_ptr<detail::http_server_state> state) noexcept
    : state_{std::move(state)} {}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
