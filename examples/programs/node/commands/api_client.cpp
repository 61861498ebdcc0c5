// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends requests to the API of a running node.
#include "api_client.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system_resolver.hpp>
#include <peerkit/io/error.hpp>

#include <settings/file.hpp>

#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <simdjson.h>

#include <chrono>
#include <cstddef>
#include <cstdio>
#include <exception>
#include <memory>

namespace node_program {

using namespace std::chrono_literals;
using peerkit::discovery::http_request;

namespace {

using peerkit::net::http_message;

/// Sends requests to a node.
class connection {
public:
    /// Is given the next part of a body.
    using part_handler = std::function<void(std::string part)>;

    /// @param patience for the next part of an answer
    connection(std::string const& api, std::chrono::seconds patience) : there_{parse(api)}, patience_{patience} {}

    /// @param take gets the body of a successful response; empty: it is in the result
    http_message send(http_request const& request, part_handler const& take = {}) {
        asio::io_context loop;
        peerkit::result<http_message> got = peerkit::fail(peerkit::net::net_error::cancelled);
        asio::co_spawn(loop, exchange(loop, request, take),
                       [&got](std::exception_ptr thrown, peerkit::result<http_message> answer) {
                           if (thrown) std::rethrow_exception(thrown);
                           got = std::move(answer);
                       });
        loop.run();
        if (got) return std::move(*got);
        throw refusal{exit_failed, explain(got.error())};
    }

private:
    [[nodiscard]] std::string explain(peerkit::error const& why) const {
        using enum peerkit::discovery::discovery_error;
        std::string const where = there_.to_string();
        bool const is_unknown = why == unresolved || why == server_failed;
        if (!is_unknown && why != peerkit::net::net_error::dial_failed) {
            if (there_.port() == peerkit::default_gossip_port)
                return where + " is the default gossip port; use the API port, usually 8000";
            return where + " is not the API of a peerkit node: " + plain_text(why) + "; use the node's --api-port";
        }
        std::string const advice = there_.is_host_name() ? ". To select a member by name, use --name" : "";
        if (is_unknown) return "cannot reach the API at " + where + ": unknown host" + advice;
        bool const is_local = where.starts_with("127.0.0.1:") || where.starts_with("localhost:");
        return "no node is listening at " + where +
               "; start one with `peerkit-node --network-key-file FILE`, or select another with --api" + advice +
               (is_local ? ""
                         : ". Without --api-bind, a node listens only on loopback; see upgrade step \"API address\"");
    }

    static peerkit::endpoint parse(std::string const& api) {
        auto const there = peerkit::endpoint::parse(api, peerkit::default_api_port);
        if (!there) refuse("API '" + api + "'", there.error());
        return *there;
    }
    asio::awaitable<peerkit::result<http_message>> exchange(asio::io_context& loop, http_request const& request,
                                                            part_handler const& take) {
        using namespace peerkit;
        auto const socket = std::make_shared<asio::ip::tcp::socket>(loop);
        auto const stop = std::make_shared<net::stop_state>();
        net::any_resolver names = net::system_resolver{loop.get_executor()};
        auto const connected =
            co_await net::connect_to(*socket, stop, names, there_, std::chrono::steady_clock::now() + 5s);
        if (!connected) co_return fail(connected.error());
        net::watchdog guard{loop.get_executor(), stop, patience_, [socket] { socket->close(); }};
        constexpr std::size_t longest = std::size_t{256} << 20U;
        net::http_parser parser = net::http_parser::of_answer(longest);
        auto const on_part = [&] {
            if (take && parser.message().status == 200) take(parser.take_body());
            guard.extend(patience_); // afterwards, because a full pipe can block `take` for any time
        };
        std::string text = net::http_request_text(request, there_.to_string(), false);
        net::http_exchange const ended = co_await net::exchange_http(socket, std::move(text), parser, on_part);
        if (!parser.complete() && parser.message().status == 200 && !guard.timed_out())
            throw refusal{exit_failed,
                          there_.to_string() + " closed the connection mid-response; the output is incomplete"};
        if (!parser.complete()) co_return fail(net::why_ended(guard, patience_, ended.failure()));
        co_return parser.take();
    }

    peerkit::endpoint there_;
    std::chrono::seconds patience_;
};

http_request make_request(std::string const& method, std::string const& path, api_parameters const& parameters) {
    using enum peerkit::discovery::http_method;
    http_request request;
    request.method = method == "PUT" ? put : method == "POST" ? post : method == "DELETE" ? remove : get;
    request.target = with_parameters(path, parameters);
    return request;
}

bool asks_for_token(http_message const& response) {
    return response.header("www-authenticate") == R"(Bearer realm="peerkit")";
}

/// Returns the token, which is read only once because its file may be a pipe.
std::string const& token_of(api_target const& api) {
    static std::string const token = program_settings::read_secret(api.token_file, "--token-file");
    return token;
}

/// Any program may be listening at the default address, which the user has not named, so it gets the token only after
/// it has asked for it as a node does.
http_message send(api_target const& api, http_request request, std::chrono::seconds patience,
                  connection::part_handler const& take = {}) {
    connection node{api.where, patience};
    if (api.token_file.empty()) return node.send(request, take);
    std::string const credentials = "Bearer " + token_of(api);
    if (api.where == api_target::default_address) {
        if (http_message response = node.send(request, take); !asks_for_token(response)) return response;
    }
    request.headers.push_back({"Authorization", credentials});
    return node.send(request, take);
}

/// Registries have the same port as nodes, and their state in every answer.
void refuse_registry(std::string const& api, std::string const& document) {
    simdjson::dom::parser parser;
    std::string_view epoch;
    if (parser.parse(document)["epoch"].get(epoch) == simdjson::SUCCESS)
        throw refusal{exit_failed, api + " is a registry, not a node; point --api at a node"};
}

/// The document itself if it is none of a node.
[[noreturn]] void refuse_answer(std::string const& api, std::string const& document) {
    refuse_registry(api, document);
    std::string const reason = reason_in(document);
    refuse_unsupported(api, reason);
    throw refusal{exit_failed, api + ": " + (reason.empty() ? peerkit::printable(document) : reason)};
}

http_message send_or_refuse(api_target const& api, std::string const& method, std::string const& path,
                            std::string const& body, std::chrono::seconds patience, bool allows_missing = false) {
    http_request request = make_request(method, path, {});
    request.body = body;
    http_message got = send(api, std::move(request), patience);
    if (allows_missing && got.status == 404 && got.body.find(R"("code":"no_such_key")") != std::string::npos)
        return got;
    if (got.status != 200) refuse_answer(api.where, got.body);
    if (got.header("content-type") != "application/octet-stream") refuse_registry(api.where, got.body);
    return got;
}

api_reply read_document(api_target const& api, http_request request) {
    http_message const got = send(api, std::move(request), 5s);
    // A probe's response does not say why it has no details, but the refusal of any other route does.
    if (got.body == "{\"status\":\"ok\"}\n" || got.body == "{\"status\":\"leaving\"}\n")
        refuse_answer(api.where, send(api, make_request("GET", "/members", {}), 5s).body);
    refuse_registry(api.where, got.body);
    return {static_cast<int>(got.status), got.body};
}

} // namespace

void refuse_unsupported(std::string const& api, std::string_view reason) {
    // These responses have no error code, so they are recognised by their wording in this release and in 0.4.
    bool const lacks_route = reason.starts_with("there is no \"/");
    if (!lacks_route && !reason.starts_with("unknown parameter ")) return;
    if (lacks_route) {
        std::string_view const path = reason.substr(reason.find('/')), routes = reason.substr(reason.rfind('"'));
        if (routes.find(" /members") == routes.npos)
            throw refusal{exit_failed, api + " is a --metrics-port; use the node's --api-port"};
        // A node has these routes only if it has a map.
        for (char const* const route : {"/maps/", "/counters/", "/backup/", "/restore/", "/accept-loss/"}) {
            if (path.starts_with(route) && routes.find(" /maps/") == routes.npos)
                throw refusal{exit_failed, api + " has no maps; start the node with --map NAME"};
        }
    }
    throw refusal{exit_failed, api + " runs a release without this command; upgrade it first"};
}

std::string reason_in(std::string const& document) {
    simdjson::dom::parser parser;
    std::string_view why;
    return parser.parse(document)["error"].get(why) == simdjson::SUCCESS ? peerkit::printable(plain_text(why)) : "";
}

std::string escaped(std::string_view text) {
    std::string made;
    peerkit::detail::append_escaped(text, made);
    return made;
}

std::string with_parameters(std::string path, api_parameters const& parameters) {
    char before = '?';
    for (auto const& [name, value] : parameters) {
        (((path += before) += name) += '=') += escaped(value);
        before = '&';
    }
    return path;
}

api_reply ask(api_target const& api, std::string const& path, api_parameters const& parameters) {
    return read_document(api, make_request("GET", path, parameters));
}

api_reply ask_minimal(api_target const& api, std::string const& path) {
    http_request request = make_request("GET", path, {});
    request.headers.push_back({"Prefer", "return=minimal"});
    return read_document(api, std::move(request));
}

std::string change(api_target const& api, std::string const& method, std::string const& path, std::string const& body,
                   std::chrono::seconds patience) {
    return send_or_refuse(api, method, path, body, patience).body;
}

std::optional<std::string> fetch_value(api_target const& api, std::string const& path, std::chrono::seconds patience) {
    http_message const got = send_or_refuse(api, "GET", path, {}, patience, /*allows_missing=*/true);
    return got.status == 200 ? std::optional{got.body} : std::nullopt;
}

api_page fetch_page(api_target const& api, std::string const& path, std::chrono::seconds patience) {
    http_message const got = send_or_refuse(api, "GET", path, {}, patience);
    return {got.body, std::string{got.header("peerkit-cursor")}};
}

void follow(api_target const& api, std::string const& method, std::string const& path, std::string const& body,
            api_parameters const& parameters, std::function<void(std::string_view line)> const& take) {
    http_request request = make_request(method, path, parameters);
    request.body = body;
    std::string rest;
    auto const take_part = [&](std::string const& part) {
        rest += part;
        std::size_t begin = 0;
        for (std::size_t end = 0; (end = rest.find('\n', begin)) != rest.npos; begin = end + 1)
            take(std::string_view{rest}.substr(begin, end - begin));
        rest.erase(0, begin);
    };
    http_message const got = send(api, std::move(request), 70s, take_part);
    if (got.status != 200) refuse_answer(api.where, got.body);
}

} // namespace node_program
