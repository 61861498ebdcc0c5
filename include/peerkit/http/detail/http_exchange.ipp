// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http/detail/http_exchange.hpp.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_EXCHANGE_IPP
#define PEERKIT_HTTP_DETAIL_HTTP_EXCHANGE_IPP

#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/http/detail/http_syntax.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/sys/async.hpp>

#include <asio/error_code.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<http_origin> http_origin::parse(std::string_view url) {
    using discovery::discovery_error;
    http_origin made;
    made.secure = url.starts_with("https://");
    if (!made.secure && !url.starts_with("http://")) return fail(discovery_error::bad_option, 0, "http url");
    std::size_t const scheme = made.secure ? 8 : 7;
    std::string_view host = url.substr(scheme);
    if (host.ends_with('/')) host.remove_suffix(1);
    auto const where = endpoint::parse(host, made.secure ? std::uint16_t{443} : std::uint16_t{80});
    if (!where) {
        std::size_t const inside = std::min<std::size_t>(where.error().position(), host.size());
        return fail(discovery_error::bad_option, scheme + inside, "http url");
    }
    made.where = *where;
    return made;
}

PEERKIT_DECL std::string http_origin::host() const {
    return where.is_host_name() ? std::string{where.host_name()} : where.address().to_string();
}

PEERKIT_DECL std::string http_origin::authority() const {
    std::string text = where.to_string();
    std::string_view const usual = secure ? ":443" : ":80";
    if (text.ends_with(usual)) text.resize(text.size() - usual.size());
    return text;
}

PEERKIT_DECL http_origin http_origin::renamed(std::string_view name) const {
    http_origin copy = *this;
    copy.where = endpoint::parse(name, where.port()).value_or(where);
    return copy;
}

PEERKIT_DECL result<void> check_http_request(discovery::http_request const& request) {
    using discovery::discovery_error;
    constexpr std::size_t most_headers = 64, longest = 8 * 1024;
    if (request.target.empty() || request.target.front() != '/' || request.target.size() > longest) {
        return fail(discovery_error::bad_option, 0, "http target");
    }
    for (std::size_t i = 0; i < request.target.size(); ++i) {
        auto const c = static_cast<unsigned char>(request.target[i]);
        if (c <= 0x20 || c >= 0x7f || c == '#') return fail(discovery_error::bad_option, i, "http target");
    }
    if (std::string const& name = request.server_name; !name.empty()) {
        auto const host = endpoint::parse(name);
        if (!host || !host->is_host_name() || name.find_first_of(": \t\r\n") != name.npos)
            return fail(discovery_error::bad_option, 0, "server_name: write a host name without a port");
    }
    if (request.headers.size() > most_headers) {
        return fail(discovery_error::bad_option, most_headers, "http header");
    }
    for (std::size_t i = 0; i < request.headers.size(); ++i) {
        auto const& [name, value] = request.headers[i];
        std::string const lower = http_syntax::lowered(name);
        bool const framing = lower == "host" || lower == "connection" || lower == "content-length" ||
                             lower == "transfer-encoding" || lower == "expect" || lower == "upgrade";
        if (!http_syntax::is_token(std::string_view{name}) || framing || name.size() + value.size() > longest ||
            !std::all_of(value.begin(), value.end(), http_syntax::is_text)) {
            return fail(discovery_error::bad_option, i, "http header");
        }
    }
    return {};
}

PEERKIT_DECL std::string http_request_text(discovery::http_request const& request, std::string_view host,
                                           bool keep_alive) {
    using enum discovery::http_method;
    std::string text = request.method == put      ? "PUT "
                       : request.method == post   ? "POST "
                       : request.method == remove ? "DELETE "
                                                  : "GET ";
    text.append(request.target).append(" HTTP/1.1\r\nHost: ").append(host);
    if (!keep_alive) text += "\r\nConnection: close";
    auto const given = [&request](std::string_view lower_name) {
        return std::any_of(request.headers.begin(), request.headers.end(),
                           [&](auto const& one) { return peerkit::detail::equals_folded(one.name, lower_name); });
    };
    if (!given("user-agent")) text += "\r\nUser-Agent: peerkit";
    if (!given("accept")) text += "\r\nAccept: */*";
    if (!given("accept-encoding")) text += "\r\nAccept-Encoding: identity";
    for (auto const& [name, value] : request.headers) text.append("\r\n").append(name).append(": ").append(value);
    if (request.method != put && request.method != post) return text += "\r\n\r\n";
    text.append("\r\nContent-Length: ").append(std::to_string(request.body.size()));
    return text.append("\r\n\r\n").append(request.body);
}

PEERKIT_DECL asio::awaitable<result<void>> connect_to(asio::ip::tcp::socket& socket, std::shared_ptr<stop_state> stop,
                                                      any_resolver& names, endpoint where,
                                                      std::chrono::steady_clock::time_point until) {
    using clock = std::chrono::steady_clock;
    std::vector<ip_address> addresses{where.address()};
    if (where.is_host_name()) {
        discovery::resolve_name wanted;
        wanted.host = where.host_name();
        wanted.timeout = until - clock::now();
        wanted.needs_all = false;
        auto found = co_await names.resolve(stop, std::move(wanted));
        if (!found) co_return fail(found.error());
        constexpr std::size_t most_addresses = 16;
        addresses = std::move(found->addresses);
        if (addresses.size() > most_addresses) addresses.resize(most_addresses);
    }
    asio::error_code ec = asio::error::host_unreachable, ignored;
    for (std::size_t i = 0; i < addresses.size(); ++i) {
        if (stop->stopped()) co_return fail(net_error::cancelled);
        auto const to = to_asio<asio::ip::tcp>(ip_endpoint{addresses[i], where.port()});
        socket.close(ignored);
        socket.open(to.protocol(), ec);
        if (ec) continue;
        close_on_exec(socket.native_handle());
        socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
        duration const share = (until - clock::now()) / static_cast<int>(addresses.size() - i);
        watchdog const guard{socket.get_executor(), stop, share, [&socket, &ignored] { socket.close(ignored); }};
        co_await socket.async_connect(to, asio::redirect_error(asio::use_awaitable, ec));
        if (guard.timed_out()) ec = asio::error::timed_out;
        if (!ec && !guard.stopped()) co_return result<void>{};
    }
    co_return fail(net_error::dial_failed, system_code(ec), "tcp");
}

PEERKIT_DECL error http_exchange::failure() const noexcept {
    using enum discovery::discovery_error;
    bool const of_system = broken.category() == asio::error::get_system_category();
    std::uint64_t const code = of_system ? system_code(broken) : 0;
    if (is_tls) return {bad_reply, 0, "the server speaks TLS; write https://"};
    if (!answered) return {unavailable, code, "the server closed the connection; if it speaks TLS, write https://"};
    if (broken) return {unavailable, code, "receive"};
    error const why = read ? error{bad_reply} : read.error();
    return {why.detail() == error_detail::excess ? too_large : bad_reply, why.position(), why.field().data()};
}

PEERKIT_DECL error why_ended(watchdog const& guard, duration limit, error const& otherwise) noexcept {
    using enum discovery::discovery_error;
    if (guard.stopped()) return {unavailable, ECANCELED, "http"};
    if (!guard.timed_out() && otherwise != timed_out) return otherwise;
    return {timed_out, detail::in_milliseconds(limit), "http"};
}

PEERKIT_DECL asio::awaitable<result<discovery::http_reply>> http_get(asio::any_io_executor executor,
                                                                     std::shared_ptr<stop_state> stop,
                                                                     discovery::http_get request) {
    using discovery::discovery_error;
    auto const clean = [](std::string_view text) {
        return !text.empty() &&
               std::none_of(text.begin(), text.end(), [](unsigned char c) { return c <= 0x20 || c == 0x7f; });
    };
    if (!clean(request.host)) co_return fail(discovery_error::bad_option, 0, "http host");
    if (!clean(request.target) || request.target.front() != '/')
        co_return fail(discovery_error::bad_option, 0, "http target");
    if (request.socket_path.empty() || request.socket_path.size() > sys::longest_local_path)
        co_return fail(discovery_error::unavailable, ENAMETOOLONG, "socket path");
    if (stop->stopped()) co_return fail(discovery_error::unavailable, ECANCELED, "http");

    auto const socket = std::make_shared<sys::local_stream>(executor);
    watchdog const guard{executor, stop, request.timeout, [socket] { detail::close_quietly(*socket); }};
    asio::error_code const ec = co_await sys::connect_local(*socket, std::move(request.socket_path));
    if (ec)
        co_return fail(why_ended(guard, request.timeout, {discovery_error::unavailable, system_code(ec), "connect"}));
    discovery::http_request asked;
    asked.target = std::move(request.target);
    std::string text = http_request_text(asked, request.host, false);
    http_parser parser = http_parser::of_answer(request.max_bytes);
    http_exchange const ended = co_await exchange_http(socket, std::move(text), parser);
    if (!parser.complete()) co_return fail(why_ended(guard, request.timeout, ended.failure()));
    http_message got = parser.take();
    co_return discovery::http_reply{got.status, std::move(got.body)};
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
