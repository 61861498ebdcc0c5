// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/http_client.hpp and http/detail/http_client_connection.hpp.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_CLIENT_IPP
#define PEERKIT_HTTP_DETAIL_HTTP_CLIENT_IPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/http/detail/http_client_connection.hpp>
#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/http/detail/tls_stream.ipp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/http_client.hpp>
#include <peerkit/sys/socket.hpp>

#include <asio/error.hpp>
#include <asio/error_code.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

// ---- One connection ------------------------------------------------------------------------------------------------

PEERKIT_DECL asio::awaitable<result<void>> http_client_connection::open(std::shared_ptr<stop_state> stop,
                                                                        any_resolver& names, http_origin to,
                                                                        [[maybe_unused]] tls_files files,
                                                                        std::chrono::steady_clock::time_point until,
                                                                        [[maybe_unused]] tls_trust& trust) {
    using discovery::discovery_error;
#ifdef PEERKIT_HTTPS
    detail::tls_context context;
    if (to.secure) {
        auto made = detail::tls_context_for(files, trust);
        if (!made) co_return fail(made.error());
        context = std::move(*made);
    }
#else
    if (to.secure) co_return fail(discovery_error::unsupported, 0, "https");
#endif
    auto const connected = co_await connect_to(socket_, std::move(stop), names, to.where, until);
    if (!connected) {
        error const why = connected.error();
        co_return fail(why == net_error::dial_failed ? error{discovery_error::unavailable, why.position(), "connect"}
                                                     : why);
    }
#ifdef PEERKIT_HTTPS
    if (to.secure) {
        asio::error_code ec;
        tls_ = std::make_shared<tls_stream>(socket_, *context);
        if (!tls_->expect_host(to.renamed(files.server_name)))
            co_return fail(discovery_error::bad_option, 0, "http url");
        co_await tls_->async_handshake(tls_stream::client, asio::redirect_error(asio::use_awaitable, ec));
        if (ec) co_return fail(tls_->failure(ec));
    }
#endif
    co_return result<void>{};
}

PEERKIT_DECL asio::awaitable<http_exchange> http_client_connection::exchange(std::string request, http_parser& parser) {
    auto const self = shared_from_this(); // as long as something is being written
#ifdef PEERKIT_HTTPS
    if (tls_) return exchange_http(std::shared_ptr<tls_stream>{self, tls_.get()}, std::move(request), parser);
#endif
    return exchange_http(std::shared_ptr<asio::ip::tcp::socket>{self, &socket_}, std::move(request), parser);
}

PEERKIT_DECL error http_client_connection::failure(http_exchange const& ended) {
#ifdef PEERKIT_HTTPS
    if (tls_ && !ended.answered) return tls_->failure(ended.broken);
    if (tls_ && ended.broken && ended.broken.category() != asio::error::get_system_category())
        return tls_stream::failure_in_answer(ended.broken);
#endif
    return ended.failure();
}

PEERKIT_DECL bool http_client_connection::idle() { return sys::peek(socket_.native_handle()) == sys::waiting::nothing; }

PEERKIT_DECL void http_client_connection::close() noexcept { detail::close_quietly(socket_); }

// ---- The client ----------------------------------------------------------------------------------------------------

struct http_client::shared {
    using clock = std::chrono::steady_clock;

    /// A connection without a request.
    struct idle_connection {
        http_origin origin;
        tls_files files;
        std::shared_ptr<http_client_connection> connection;
        clock::time_point until;
    };

    /// The place of a request: at first, maybe, among those that wait, then among those that run.
    class place {
    public:
        explicit place(shared& of) : turn{of.executor}, of_{of} {
            if (of_.full()) {
                of_.waiting.push_back(&turn);
            } else {
                ++of_.running;
                turn.open();
            }
        }
        ~place() {
            if (std::erase(of_.waiting, &turn) != 0) return; // it never ran
            if (of_.waiting.empty()) {
                --of_.running;
            } else {
                gate* const next = of_.waiting.front();
                of_.waiting.pop_front();
                next->open();
            }
        }

        gate turn; ///< open: the request may run

    private:
        shared& of_;
    };

    shared(asio::any_io_executor on, http_client_options const& how, any_resolver names)
        : executor{std::move(on)}, resolver{names ? std::move(names) : any_resolver{system_resolver{executor}}},
          options{how} {}

    [[nodiscard]] bool full() const noexcept { return running >= std::max<std::size_t>(options.workers, 1); }
    /// Ends soon after `stop`, and then with any error.
    [[nodiscard]] http_answer fetch(std::shared_ptr<stop_state> stop, http_origin origin, discovery::http_request what,
                                    clock::time_point until) {
        using discovery::discovery_error;
        error const cancelled{discovery_error::unavailable, ECANCELED, "http"};
        place mine{*this};
        std::shared_ptr<http_client_connection> connection;
        stop_state::hook const ends{stop, [&] {
                                        mine.turn.open();
                                        if (connection) connection->close();
                                    }};
        co_await mine.turn.wait();
        if (stop->stopped()) co_return fail(cancelled);

        tls_files const files{what.ca_file, what.cert_file, what.key_file, what.server_name};
        std::string const text =
            http_request_text(what, origin.renamed(what.server_name).authority(), options.keep_alive.count() > 0);
        // Whether a lost request was carried out cannot be known. So only those that change nothing are sent on a
        // connection that the server may be closing.
        if (what.method == discovery::http_method::get) connection = take(origin, files);
        bool again = connection != nullptr;
        for (;;) {
            if (!connection) {
                connection = std::make_shared<http_client_connection>(executor);
                auto const opened = co_await connection->open(stop, resolver, origin, files, until, trust);
                if (!opened) co_return fail(opened.error());
            }
            http_parser parser = http_parser::of_answer(what.max_bytes, what.enough_lines, what.truncate_body);
            http_exchange const ended = co_await connection->exchange(text, parser);
            if (std::exchange(again, false) && !ended.answered) {
                if (stop->stopped()) co_return fail(cancelled);
                connection = nullptr;
                continue;
            }
            // Whoever accepts a part of the body does not need close_notify to prove that it is whole.
            if (ended.broken && what.truncate_body && !stop->stopped()) (void)parser.finish();
            if (!parser.complete()) co_return fail(connection->failure(ended));
            http_message got = parser.take();
            std::string_view const encoding = got.header("content-encoding");
            if (!encoding.empty() && !peerkit::detail::equals_folded(encoding, "identity"))
                co_return fail(discovery_error::bad_reply, 0, "content-encoding");
            if (ended.reusable) keep({origin, files, std::move(connection), clock::now() + options.keep_alive});
            discovery::http_reply reply{got.status, std::move(got.body)};
            for (auto& [name, value] : got.headers) reply.headers.push_back({std::move(name), std::move(value)});
            co_return reply;
        }
    }
    [[nodiscard]] std::shared_ptr<http_client_connection> take(http_origin const& origin, tls_files const& files) {
        std::erase_if(kept, [now = clock::now()](idle_connection const& one) {
            return one.until <= now || !one.connection->idle();
        });
        auto const found = std::find_if(kept.rbegin(), kept.rend(), [&](idle_connection const& one) {
            return one.origin == origin && one.files == files;
        });
        if (found == kept.rend()) return nullptr;
        auto const connection = found->connection;
        kept.erase(std::next(found).base());
        return connection;
    }
    void keep(idle_connection one) {
        if (options.keep_alive.count() <= 0) return;
        if (kept.size() >= std::max<std::size_t>(options.workers, 1)) kept.pop_front();
        kept.push_back(std::move(one));
    }

    asio::any_io_executor executor;
    any_resolver resolver;
    http_client_options options;
    std::size_t running = 0;
    std::deque<gate*> waiting;        ///< the longest first
    std::deque<idle_connection> kept; ///< the oldest first
    tls_trust trust;
};

PEERKIT_DECL http_client::http_client(asio::any_io_executor executor, http_client_options const& how,
                                      any_resolver resolver)
    : shared_{std::make_shared<shared>(std::move(executor), how, std::move(resolver))} {}

PEERKIT_DECL std::size_t http_client::under_way() const noexcept { return shared_->running + shared_->waiting.size(); }

PEERKIT_DECL std::size_t http_client::kept_connections() const {
    auto const now = shared::clock::now();
    return static_cast<std::size_t>(
        std::count_if(shared_->kept.begin(), shared_->kept.end(), [now](auto const& one) { return one.until > now; }));
}

PEERKIT_DECL http_answer http_client::ask(std::shared_ptr<shared> self, std::shared_ptr<stop_state> stop,
                                          discovery::http_request what) {
    using discovery::discovery_error;
    auto const origin = http_origin::parse(what.url);
    if (!origin) co_return fail(origin.error());
    if (auto const ok = check_http_request(what); !ok) co_return fail(ok.error());
    if (stop->stopped()) co_return fail(discovery_error::unavailable, ECANCELED, "http");
    if (self->full() && self->waiting.size() >= self->options.most_waiting)
        co_return fail(discovery_error::too_many, count_over(self->options.most_waiting), "waiting HTTP requests");

    duration const limit = std::clamp<duration>(what.timeout, duration::zero(), std::chrono::hours{24});
    auto const attempt = std::make_shared<stop_state>();
    watchdog const guard{self->executor, stop, limit, [attempt] { attempt->stop(); }};
    auto got = co_await self->fetch(attempt, *origin, std::move(what), shared::clock::now() + limit);
    if (!got) co_return fail(why_ended(guard, limit, got.error()));
    co_return got;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
