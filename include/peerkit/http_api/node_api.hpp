// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The HTTP API of a node: a page that shows the cluster, and routes that read and change the node.
#ifndef PEERKIT_HTTP_API_NODE_API_HPP
#define PEERKIT_HTTP_API_NODE_API_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>

#include <asio/any_io_executor.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_base;
class partitioned_map;
class pubsub;
class replicated_map;
struct node_health;

/// Which clients may read over the API.
enum class api_readers : std::uint8_t {
    /// If there is a token, only clients that send it. Otherwise, entries, map values, messages and log lines are
    /// limited to clients on this machine.
    local,
    all, ///< every client that reaches the port reads everything, without the token
};

/// The settings of a node's HTTP API.
struct api_options {
    /// The address to listen on. None: loopback, both 127.0.0.1 and ::1. `0.0.0.0` or `::`: all addresses.
    ip_address address{};
    /// The port to listen on, or 0 for any free port. None: the first free port from 8000 to 8099.
    std::optional<std::uint16_t> port{};
    /// The bearer token that every client must send, local ones included. Empty: only local clients may make changes.
    std::string token{};
    std::size_t followers = 256; ///< the number of clients that may follow the events at once
    api_readers readers = api_readers::local;
    /// Addresses of proxies, whose clients count as remote and may use any host name. A proxy on this machine, such as
    /// Tailscale with userspace networking, has the address 127.0.0.1.
    std::vector<ip_prefix> proxies{};
    /// Serve only `GET /metrics`, `/sd`, `/keys`, `/live`, `/ready` and a `/health` without details: for a second
    /// port that Prometheus and probes reach, while the whole API listens on loopback.
    bool only_metrics = false;
};

/// Returns the JSON document of an error: `{"error":"..."}`.
[[nodiscard]] PEERKIT_DECL std::string error_json(std::string_view why);

/// The answer of a route that a program has added.
struct api_answer {
    unsigned status = 200;
    std::string document{}; ///< JSON
};

/// The HTTP API of one node. It serves a page that shows the cluster at `/`, and the routes that docs/reference/http.md
/// lists, such as `/members`, `/health` and `/metrics`.
///
/// By default, it listens only on loopback. If `api_options::token` is set, a client without it gets only the empty
/// dashboard and the bare status of `/live`, `/health` and `/ready`. Without a token, local clients have full access,
/// and remote clients that reach the port may read the cluster's state, but no entries, map values, messages or log
/// lines. There is no TLS.
///
/// Call all functions on the executor. `run()` of the `io_context` does not return before `stop`.
/// @par Example
/// @code
/// auto api = net::node_api::listen(executor, {.port = 8000});
/// if (!api) return log(api.error().message());
/// auto node = net::node::create(executor, std::move(config));
/// if (!node) return log(node.error().message());
/// api->serve(*node); // before `start`, so that the page has the first events as well
/// auto started = node->start();
/// @endcode
class node_api {
public:
    /// The type of a function that answers a route. For a route whose path ends with '/', `below` is the rest of the
    /// requested path, decoded.
    using route = std::function<api_answer(std::string_view below, std::string_view body)>;
    /// The same for a route that takes parameters.
    using route_with_parameters =
        std::function<api_answer(std::string_view below, std::string_view body, request_target const& target)>;

    /// Starts listening. No request is answered before `serve`.
    /// @par Errors
    /// `net_error::port_in_use` if `api_options::port` is set, `net_error::no_free_port` if it is not (position: the
    /// number of ports tried), `net_error::bind_failed`, `net_error::listen_failed`, `net_error::socket_failed`
    [[nodiscard]] PEERKIT_DECL static result<node_api> listen(asio::any_io_executor const& executor,
                                                              api_options options);

    /// Moves an API; the node stays connected to it.
    /// @{
    PEERKIT_DECL node_api(node_api&&) noexcept;
    PEERKIT_DECL node_api& operator=(node_api&&) noexcept;
    /// @}
    /// Stops the API, as `stop` does.
    PEERKIT_DECL ~node_api();

    /// Returns the port that the API listens on.
    [[nodiscard]] PEERKIT_DECL std::uint16_t port() const;
    /// Answers requests from now on. Call it once. The node may be moved; once it is destroyed, requests get 503.
    PEERKIT_DECL void serve(node_base& of);
    /// Closes all connections at once and stops listening.
    PEERKIT_DECL void stop();

    /// Adds a route, or replaces one of this class. Requests with other methods than GET count as changes. Clients
    /// that may read `/members` may GET it.
    /// @par Example
    /// @code
    /// api.add("POST", "/backup", [&](std::string_view, std::string_view body) -> net::api_answer {
    ///     save(body);
    ///     return {.document = R"({"saved":true})"};
    /// });
    /// @endcode
    PEERKIT_DECL void add(std::string_view method, std::string_view path, route answer);
    /// Adds a route that takes the parameters with these names. The API refuses a request that has another one.
    PEERKIT_DECL void add(std::string_view method, std::string_view path, std::vector<std::string> parameters,
                          route_with_parameters answer);
    /// Serves topics at `/topics`, or a map at `/maps/NAME`, and adds it to `/metrics` and `/health`. Clients that may
    /// read messages may subscribe and read values. What you attach may be moved. Once it is destroyed, the API treats
    /// it as if its node had stopped.
    /// @{
    PEERKIT_DECL void attach(pubsub& topics);
    PEERKIT_DECL void attach(std::string_view name, replicated_map& map);
    PEERKIT_DECL void attach(std::string_view name, partitioned_map& map);
    /// @}
    /// Sets a function that can change what `/live`, `/health` and `/ready` report. It runs for each such request.
    PEERKIT_DECL void on_health(std::function<void(node_health&)> complete);
    /// @cond
    template <detail::NotPlainHandler<node_health&> Handler>
    void on_health(Handler) {
        detail::reject_handler<Handler, node_health&>();
    }
    /// @endcond
    /// Sets a function that saves an operator's request to start or cancel a map's drain, so that you can call
    /// `start_drain` after a restart. If it fails, the request gets 503 and changes nothing.
    PEERKIT_DECL void on_drain(std::function<result<void>(std::string_view map, bool is_draining)> save);
    /// Replaces `api_options::token`. A different token ends all event streams, subscriptions and watches.
    PEERKIT_DECL void set_token(std::string token);
    /// Sends an event of your own to the clients that follow `/events` and may read messages. `json` is an object on
    /// one line.
    /// @par Example
    /// @code
    /// api.publish("backup", R"({"state":"done"})");
    /// @endcode
    PEERKIT_DECL void publish(std::string_view kind, std::string_view json);

private:
    struct state;
    PEERKIT_DECL explicit node_api(std::shared_ptr<state> made) noexcept;

    std::shared_ptr<state> state_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/node_api.ipp>
#endif

#endif
