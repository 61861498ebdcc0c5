// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks of a service: by a TCP connection, an HTTP request, a command or a process id.
#ifndef PEERKIT_NET_SERVICE_CHECK_HPP
#define PEERKIT_NET_SERVICE_CHECK_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A check that opens a TCP connection. The service is passing if that succeeds, else critical.
struct tcp_check {
    std::string to{}; ///< "127.0.0.1:5432", "[::1]:5432" or "db1:5432"
};
/// A check that sends a GET request. The service is passing if the status is from 200 to 299, has a warning at 429 (too
/// many requests), and is critical otherwise. Redirects are not followed.
struct http_check {
    std::string url{}; ///< "http://127.0.0.1:8080/health"; for https there is `https_check`
};
/// A check that runs a program. The service is passing if the program exits with 0, has a warning at 1, and is critical
/// otherwise. Programs for Consul and Nagios work here.
struct command_check {
    std::vector<std::string> argv{}; ///< the program, found through PATH, and its arguments; run without a shell
};
/// A check that reads a process id from the first line of a file. The service is passing if this process runs, else
/// critical.
struct pid_file_check {
    std::string path{};
};
/// Any of the checks above.
using service_check = std::variant<tcp_check, http_check, command_check, pid_file_check>;

/// A check like `http_check`, over TLS. It needs an HTTP client, such as `http_client` of the component `http`. Set its
/// `keep_alive` to zero, so that each check also tests whether the server accepts connections.
struct https_check {
    std::string url{};     ///< "https://localhost:8443/health"
    std::string ca_file{}; ///< PEM file with the server's authority or its own certificate; empty: those of the system
    std::string cert_file{}; ///< PEM file of a client certificate; empty: none
    std::string key_file{};  ///< PEM file with the key of the client certificate
    /// The name that the certificate must be valid for, also sent as SNI and Host; empty: the host of the URL.
    std::string server_name{};
};

/// A check that the application feeds with `health_checks::report`. The service is critical if no report comes in time.
struct ttl_check {
    std::chrono::milliseconds time_to_live{30'000}; ///< of a report; 10 ms to 1 day
};

/// How often a service is checked, and how many results change its health.
struct check_options {
    std::chrono::milliseconds every{30'000};  ///< 10 ms to 1 day
    std::chrono::milliseconds timeout{5'000}; ///< a check that takes longer has failed; 10 ms to 1 day
    unsigned failures = 3;                    ///< so many failures in a row make a service critical; 1 to 1000
    unsigned successes = 1; ///< so many successes or warnings in a row end the critical state; 1 to 1000
    /// Also announce why the service is not passing, such as "status 500"; see `health_reason`. The output of commands
    /// is never announced.
    bool announce_reason = false;
};

/// Returns an error if a check or its options are not valid. Does not carry out the check.
/// @par Example
/// @code
/// auto ok = net::check(net::http_check{"http://127.0.0.1:8080/health"}, {.every = 10s});
/// @endcode
/// @par Errors
/// those of `endpoint::parse`; `core_error::bad_port` for a TCP check without a port; `net_error::bad_check_url`;
/// `core_error::empty` for a missing program or path; `net_error::bad_check_options` (the field names the option)
/// @{
[[nodiscard]] PEERKIT_DECL result<void> check(service_check const& what, check_options const& how = {});
[[nodiscard]] PEERKIT_DECL result<void> check(https_check const& what, check_options const& how = {});
[[nodiscard]] PEERKIT_DECL result<void> check(ttl_check const& what);
/// @}

/// The result of one check.
struct check_result {
    service_health health = service_health::unknown;
    std::optional<error> why{}; ///< why the service is not passing
    std::string text{};         ///< the first line that a command printed, or the reason in a report
};

/// Carries out a check once. Ends after the timeout at the latest, and at once when `stop` is called.
/// @param names looks up host names; must outlive the coroutine
[[nodiscard]] PEERKIT_DECL asio::awaitable<check_result> run_check(asio::any_io_executor executor,
                                                                   std::shared_ptr<stop_state> stop, service_check what,
                                                                   std::chrono::milliseconds timeout,
                                                                   any_resolver& names);

namespace detail {
/// Carries out a check over https once, in the same way.
/// @param client must outlive the coroutine
[[nodiscard]] PEERKIT_DECL asio::awaitable<check_result> run_https_check(std::shared_ptr<stop_state> stop,
                                                                         https_check what,
                                                                         std::chrono::milliseconds timeout,
                                                                         any_http_client& client);
} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/services/io/service_check.ipp>
#endif

#endif
