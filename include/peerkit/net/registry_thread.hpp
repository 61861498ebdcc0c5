// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A registry server on a thread of its own, for a process that does other work too.
#ifndef PEERKIT_NET_REGISTRY_THREAD_HPP
#define PEERKIT_NET_REGISTRY_THREAD_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/registry_server.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/io_context.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Runs a `registry_server` on a thread of its own, so that it does not delay the program's event loop. The functions
/// in its configuration are called on this thread and must not throw. The destructor stops the registry and waits for
/// the thread.
/// @par Example
/// @code
/// auto registry = net::registry_thread::start([](asio::any_io_executor const& executor) {
///     net::registry_config config;
///     config.options.role = registry::registry_role::integrated;
///     config.http.address = ip_address::v4(127, 0, 0, 1);
///     config.root = "http://registry.example.org:8000";
///     config.client = net::http_client{executor};
///     return config;
/// });
/// @endcode
class registry_thread {
public:
    /// The type of the function that makes the configuration. It gets the executor of the registry, for HTTP clients.
    using maker = std::function<registry_config(asio::any_io_executor const&)>;

    /// Starts a registry. Calls `make` once, on the caller's thread.
    /// @par Errors
    /// those of `registry_server::start`; `net_error::no_thread`
    [[nodiscard]] static result<registry_thread> start(maker const& make) {
        auto made = std::make_unique<running>();
        auto server = registry_server::start(made->loop.get_executor(), make(made->loop.get_executor()));
        if (!server) return fail(server.error());
        made->server.emplace(std::move(*server));
        made->local = made->server->local();
        if (int const failed = start_thread(made->thread, [of = made.get()] { of->loop.run(); }); failed != 0) {
            return fail(net_error::no_thread, static_cast<std::uint64_t>(failed), "registry");
        }
        return registry_thread{std::move(made)};
    }

    /// Returns the address and port that the registry listens on.
    [[nodiscard]] ip_endpoint const& local() const noexcept { return running_->local; }

private:
    struct running {
        ~running() {
            if (!thread.joinable()) return;
            detail::post_task(loop.get_executor(), [this] { server->stop(); });
            thread.join();
        }
        asio::io_context loop{1};
        std::optional<registry_server> server;
        ip_endpoint local;
        std::thread thread;
    };

    explicit registry_thread(std::unique_ptr<running> made) noexcept : running_{std::move(made)} {}
    std::unique_ptr<running> running_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
