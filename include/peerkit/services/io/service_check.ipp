// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/service_check.hpp.
#ifndef PEERKIT_SERVICES_IO_SERVICE_CHECK_IPP
#define PEERKIT_SERVICES_IO_SERVICE_CHECK_IPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/io/detail/command.hpp>
#include <peerkit/io/detail/file_read.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/service_check.hpp>
#include <peerkit/sys/process.hpp>

#include <asio/ip/tcp.hpp>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

/// The server of a TCP or HTTP check, and what to ask it.
struct checked_server {
    endpoint where;
    std::string request{}; ///< empty: connecting is enough
};

[[nodiscard]] PEERKIT_DECL result<checked_server> server_of(tcp_check const& what) {
    auto const where = endpoint::parse(what.to, 0);
    if (!where) return fail(where.error());
    if (where->port() == 0) return fail(core_error::bad_port, what.to.size(), "port");
    return checked_server{*where};
}

/// Only the status counts, but a server that hangs within this much of the body fails its check.
inline constexpr std::size_t max_check_body = std::size_t{64} << 10U;

/// The GET request for a URL that begins with `scheme`.
[[nodiscard]] inline result<discovery::http_request> request_for(std::string_view url, std::string_view scheme) {
    if (!url.starts_with(scheme)) return fail(net_error::bad_check_url, 0, "http url");
    std::size_t const path = url.find('/', scheme.size());
    discovery::http_request asked{.url = std::string{url.substr(0, path)}};
    if (auto const origin = http_origin::parse(asked.url); !origin)
        return fail(net_error::bad_check_url, origin.error().position(), "http url");
    asked.target = path == url.npos ? "/" : url.substr(path);
    if (auto const valid = check_http_request(asked); !valid)
        return fail(net_error::bad_check_url, path + valid.error().position(), "http url");
    return asked;
}

[[nodiscard]] PEERKIT_DECL result<checked_server> server_of(http_check const& what) {
    constexpr std::string_view scheme = "http://";
    auto const asked = request_for(what.url, scheme);
    if (!asked) return fail(asked.error());
    return checked_server{http_origin::parse(asked->url)->where,
                          http_request_text(*asked, std::string_view{asked->url}.substr(scheme.size()), false)};
}

/// The HTTP status that the server answers with; 0 if connecting was enough.
[[nodiscard]] PEERKIT_DECL asio::awaitable<result<unsigned>> ask_server(asio::any_io_executor executor,
                                                                        std::shared_ptr<stop_state> stop,
                                                                        checked_server server, any_resolver& names,
                                                                        std::chrono::steady_clock::time_point until) {
    auto const socket = std::make_shared<asio::ip::tcp::socket>(executor);
    auto const connected = co_await connect_to(*socket, stop, names, server.where, until);
    if (!connected) co_return fail(connected.error());
    if (server.request.empty()) co_return 0U;
    if (stop->stopped()) co_return fail(net_error::cancelled);
    stop_state::hook const ends{stop, [socket] { detail::close_quietly(*socket); }};
    http_parser parser = http_parser::of_answer(max_check_body);
    http_exchange const ended = co_await exchange_http(socket, std::move(server.request), parser);
    if (ended.broken) co_return fail(net_error::connection_failed, system_code(ended.broken), "receive");
    if (!ended.read && ended.read.error() != error{net_error::http_body_too_large}) co_return fail(ended.read.error());
    co_return parser.message().status;
}

[[nodiscard]] PEERKIT_DECL check_result critical(error const& why) { return {service_health::critical, why, {}}; }

[[nodiscard]] inline check_result by_status(unsigned status) {
    if (status >= 200 && status < 300) return {service_health::passing, {}, {}};
    check_result refused = critical({discovery::discovery_error::http_refused, status, "server"});
    if (status == 429) refused.health = service_health::warning;
    return refused;
}

[[nodiscard]] inline result<void> check_time(std::chrono::milliseconds time, char const* name) {
    if (time >= std::chrono::milliseconds{10} && time <= std::chrono::hours{24}) return {};
    return fail(net_error::bad_check_options, 0, name);
}

[[nodiscard]] inline result<void> check_timing(check_options const& how) {
    auto const is_count = [](unsigned one) { return one >= 1 && one <= 1000; };
    if (auto const ok = check_time(how.every, "every"); !ok) return ok;
    if (auto const ok = check_time(how.timeout, "timeout"); !ok) return ok;
    if (!is_count(how.failures)) return fail(net_error::bad_check_options, 0, "failures");
    if (!is_count(how.successes)) return fail(net_error::bad_check_options, 0, "successes");
    return {};
}

[[nodiscard]] PEERKIT_DECL asio::awaitable<check_result> look_at_server(asio::any_io_executor executor,
                                                                        std::shared_ptr<stop_state> stop,
                                                                        result<checked_server> server,
                                                                        std::chrono::milliseconds timeout,
                                                                        any_resolver& names) {
    if (!server) co_return critical(server.error());
    auto const attempt = std::make_shared<stop_state>();
    watchdog const guard{executor, std::move(stop), timeout, [attempt] { attempt->stop(); }};
    auto const until = std::chrono::steady_clock::now() + timeout;
    auto const status = co_await ask_server(executor, attempt, std::move(*server), names, until);
    if (guard.timed_out()) {
        auto const allowed = static_cast<std::uint64_t>(timeout.count());
        co_return critical({discovery::discovery_error::timed_out, allowed, "server"});
    }
    if (!status) co_return critical(status.error());
    co_return *status == 0 ? check_result{service_health::passing, {}, {}} : by_status(*status);
}

/// The first line of a text, fit for a log.
[[nodiscard]] PEERKIT_DECL std::string first_line(std::string_view text) {
    constexpr std::size_t longest = 200;
    std::string line{text.substr(0, std::min(text.find('\n'), longest))};
    std::erase_if(line, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
    return line;
}

[[nodiscard]] PEERKIT_DECL asio::awaitable<check_result> look_with_command(asio::any_io_executor executor,
                                                                           std::shared_ptr<stop_state> stop,
                                                                           command_check what,
                                                                           std::chrono::milliseconds timeout) {
    discovery::run_command command;
    command.argv = std::move(what.argv);
    command.timeout = timeout;
    command.max_bytes = 4096;
    output_handling handling;
    handling.truncates = true;
    child_input no_input;
    auto const ended =
        co_await run_command(executor, std::move(stop), std::move(command), std::move(no_input), std::move(handling));
    if (!ended) co_return critical(ended.error());
    check_result found;
    found.text = first_line(ended->output.empty() ? ended->diagnostics : ended->output);
    found.health = ended->status == 0   ? service_health::passing
                   : ended->status == 1 ? service_health::warning
                                        : service_health::critical;
    if (ended->status != 0) {
        auto const status = static_cast<std::uint64_t>(ended->status);
        found.why = error{discovery::discovery_error::command_failed, status, "command"};
    }
    co_return found;
}

[[nodiscard]] PEERKIT_DECL asio::awaitable<check_result> look_at_pid_file(asio::any_io_executor executor,
                                                                          std::shared_ptr<stop_state> stop,
                                                                          pid_file_check what) {
    discovery::read_file wanted;
    wanted.path = std::move(what.path);
    wanted.max_bytes = 256;
    auto const read = co_await read_file(executor, std::move(stop), std::move(wanted));
    if (!read) co_return critical(read.error());
    std::string_view const text = read->text;
    std::size_t const first = std::min(text.find_first_not_of(" \t"), text.size());
    sys::process_id id = 0;
    auto const [end, ec] = std::from_chars(text.data() + first, text.data() + text.size(), id);
    bool const whole = end == text.data() + text.size() || *end == '\n' || *end == '\r' || *end == ' ';
    if (ec != std::errc{} || !whole || id <= 0)
        co_return critical({discovery::discovery_error::other_document, first, "process id"});
    if (!sys::process_runs(id)) co_return critical({discovery::discovery_error::unavailable, ESRCH, "process"});
    co_return check_result{service_health::passing, {}, {}};
}

} // namespace detail

PEERKIT_DECL result<void> check(service_check const& what, check_options const& how) {
    if (auto const ok = detail::check_timing(how); !ok) return ok;
    auto const of_server = [](auto const& one) -> result<void> {
        auto const server = detail::server_of(one);
        if (!server) return fail(server.error());
        return {};
    };
    if (auto const* const tcp = std::get_if<tcp_check>(&what)) return of_server(*tcp);
    if (auto const* const http = std::get_if<http_check>(&what)) return of_server(*http);
    auto const* const command = std::get_if<command_check>(&what);
    if (command != nullptr && (command->argv.empty() || command->argv.front().empty()))
        return fail(core_error::empty, 0, "command");
    auto const* const file = std::get_if<pid_file_check>(&what);
    if (file != nullptr && file->path.empty()) return fail(core_error::empty, 0, "pid file");
    return {};
}

PEERKIT_DECL result<void> check(https_check const& what, check_options const& how) {
    auto asked = detail::request_for(what.url, "https://");
    if (!asked) return fail(asked.error());
    asked->server_name = what.server_name;
    if (auto const valid = check_http_request(*asked); !valid) return valid;
    if (what.cert_file.empty() != what.key_file.empty())
        return fail(core_error::empty, 0, what.key_file.empty() ? "key_file" : "cert_file");
    return detail::check_timing(how);
}

PEERKIT_DECL result<void> check(ttl_check const& what) { return detail::check_time(what.time_to_live, "time_to_live"); }

PEERKIT_DECL asio::awaitable<check_result> detail::run_https_check(std::shared_ptr<stop_state> stop, https_check what,
                                                                   std::chrono::milliseconds timeout,
                                                                   any_http_client& client) {
    auto asked = detail::request_for(what.url, "https://");
    if (!asked) co_return detail::critical(asked.error());
    asked->timeout = timeout;
    asked->ca_file = std::move(what.ca_file);
    asked->cert_file = std::move(what.cert_file);
    asked->key_file = std::move(what.key_file);
    asked->server_name = std::move(what.server_name);
    asked->max_bytes = max_check_body;
    asked->truncate_body = true;
    auto const reply = co_await client.request(std::move(stop), std::move(*asked));
    co_return reply ? detail::by_status(reply->status) : detail::critical(reply.error());
}

PEERKIT_DECL asio::awaitable<check_result> run_check(asio::any_io_executor executor, std::shared_ptr<stop_state> stop,
                                                     service_check what, std::chrono::milliseconds timeout,
                                                     any_resolver& names) {
    if (stop->stopped()) co_return detail::critical(net_error::cancelled);
    if (auto* const command = std::get_if<command_check>(&what))
        co_return co_await detail::look_with_command(executor, stop, std::move(*command), timeout);
    if (auto* const file = std::get_if<pid_file_check>(&what))
        co_return co_await detail::look_at_pid_file(executor, stop, std::move(*file));
    auto const* const tcp = std::get_if<tcp_check>(&what);
    auto server = tcp != nullptr ? detail::server_of(*tcp) : detail::server_of(std::get<http_check>(what));
    co_return co_await detail::look_at_server(executor, stop, std::move(server), timeout, names);
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
