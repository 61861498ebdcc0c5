// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The I/O operations that a discovery strategy can ask for, and their outcomes.
#ifndef PEERKIT_DISCOVERY_EFFECT_HPP
#define PEERKIT_DISCOVERY_EFFECT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace net::detail {
class strategy_task;
} // namespace net::detail

namespace discovery {

/// Default limit for the size of replies, files and program output: 32 MiB.
inline constexpr std::size_t default_document_limit = std::size_t{32} << 20U;

// ---- Outcomes ------------------------------------------------------------------------------------------------------

/// Outcome of `wait_until` and `use_registry`: done.
struct elapsed {};
/// One header of an HTTP request or reply.
struct http_header {
    std::string name{};
    std::string value{};
    [[nodiscard]] friend bool operator==(http_header const&, http_header const&) = default;
};
/// Outcome of `http_get` and `http_request`: the reply, whatever its status.
///
/// @par Example
/// @code
/// if (auto const* reply = std::get_if<discovery::http_reply>(&got)) log(reply->header("content-type"));
/// @endcode
struct http_reply {
    unsigned status = 0;
    std::string body{};
    std::vector<http_header> headers{}; ///< names in lower case; empty if the driver does not report them

    /// Returns the value of the first header with this name, or an empty text. Write the name in lower case.
    [[nodiscard]] std::string_view header(std::string_view name) const noexcept {
        for (http_header const& one : headers) {
            if (one.name == name) return one.value;
        }
        return {};
    }
};

/// Outcome of `run_command`: how the program ended and what it printed.
struct command_exit {
    int status = 0;            ///< exit status; 128 + n if signal n ended the program
    std::string output{};      ///< standard output
    std::string diagnostics{}; ///< the first 4 KiB of standard error
};
/// Identifies the state of a file. Equal stamps mean that the file has not changed.
struct file_stamp {
    std::int64_t modified_ns = 0; ///< time of the last change by the system clock
    std::uint64_t size = 0;
    std::uint64_t inode = 0; ///< changes when another file is renamed to this name
    [[nodiscard]] friend bool operator==(file_stamp const&, file_stamp const&) = default;
};
/// Outcome of `read_file`: the whole file.
struct file_text {
    std::string text{};
    file_stamp stamp{};
};
/// Outcome of `watch_file`: the file has changed.
struct file_changed {};
/// Outcome of `read_environment`.
struct environment_value {
    std::optional<std::string> text{}; ///< none if the variable is not set
};
/// Outcome of `resolve_name`: the addresses of a host name.
struct resolved {
    std::vector<ip_address> addresses{};    ///< at least one
    std::optional<duration> time_to_live{}; ///< the shortest of all records; none if the resolver does not report it
    std::optional<error> dns_failure{}; ///< why DNS gave no answer, if the addresses are only those of the hosts file
};
/// One SRV record (RFC 2782).
struct service_record {
    std::uint16_t priority = 0; ///< records with a lower number are tried first
    std::uint16_t weight = 0;   ///< share of the requests among records of one priority
    std::uint16_t port = 0;
    std::string target{}; ///< absolute host name without the final dot; empty if the service does not exist
    duration time_to_live{};
    [[nodiscard]] friend bool operator==(service_record const&, service_record const&) = default;
};
/// Outcome of `resolve_service`.
struct service_records {
    std::vector<service_record> records{}; ///< at least one, in the order of the answer
};
/// Outcome of `resolve_text`.
struct text_records {
    std::vector<std::string> strings{}; ///< the strings of all TXT records, at least one
    duration time_to_live{};
};
/// Outcome of `resolve_address`: the name of a host.
struct named {
    std::string host{}; ///< without the final dot
};
/// One instance of a service on the local network (RFC 6763).
struct service_instance {
    std::string instance{}; ///< its name, such as "peerkit-7f3a"
    std::string host{};     ///< such as "name.local", without the final dot
    std::uint16_t port = 0;
    std::vector<ip_address> addresses{};
    std::vector<std::string> text{}; ///< each "key=value" or "key", as announced
    duration time_to_live{};         ///< remaining time
    [[nodiscard]] friend bool operator==(service_instance const&, service_instance const&) = default;
};
/// Outcome of `browse_services`.
struct service_instances {
    std::vector<service_instance> instances{}; ///< empty if no node has answered
};

/// Outcome of `read_announcement`: what this node currently announces about itself.
struct announcement {
    std::vector<std::byte> record{};          ///< the signed record; see `wire::record_view`
    network_id network{};                     ///< the network that the record is signed for
    std::optional<crypto::signature> proof{}; ///< the signed challenge; none if the effect had no challenge
    std::vector<std::string> registries{}; ///< "host:port" of up to 8 registries that members use, most frequent first
};
/// Outcome of `watch_announcement`: this node announces something new.
struct announcement_changed {};

// ---- Effects -------------------------------------------------------------------------------------------------------

/// Waits until `at`, or completes at once if that time has passed.
struct wait_until {
    using outcome_type = elapsed;
    time_point at = never;
    /// Set by `net::coroutine_strategy`: a node's driver runs this task, and the wait also ends with it.
    std::shared_ptr<net::detail::strategy_task> task{};
    [[nodiscard]] friend bool operator==(wait_until const&, wait_until const&) = default;
};

/// Sends a GET request over a Unix domain socket.
///
/// @par Errors
/// `unavailable`, `timed_out`, `too_large`, `bad_reply`. An HTTP error status is not an error but an `http_reply`.
struct http_get {
    using outcome_type = http_reply;
    std::string socket_path{};
    std::string host{};   ///< value of the Host header
    std::string target{}; ///< path and query, such as "/path?query"
    duration timeout = std::chrono::seconds{5};
    std::size_t max_bytes = default_document_limit; ///< limit for the body
    [[nodiscard]] friend bool operator==(http_get const&, http_get const&) = default;
};

/// The HTTP methods that strategies can use. `remove` is DELETE.
enum class http_method : std::uint8_t { get, put, post, remove };

/// Sends an HTTP request over TCP or TLS.
///
/// @par Errors
/// `unavailable`, `timed_out`, `too_large`, `bad_reply`; `bad_option` for a wrong URL, header or TLS file;
/// `unsupported` if the driver has no HTTP client. An HTTP error status is not an error but an `http_reply`.
/// @par Example
/// @code
/// auto next = discovery::step::ask(
///     discovery::http_request{.url = "http://[2001:db8::7]:8000", .target = "/api/nodes?limit=100"});
/// @endcode
struct http_request {
    using outcome_type = http_reply;
    http_method method = http_method::get;
    std::string url{};    ///< "http://host:port" or "https://host:port"; an IPv6 address is in brackets
    std::string target{}; ///< path and query, such as "/path?query"
    std::vector<http_header> headers{};
    std::string body{}; ///< only for put and post
    duration timeout = std::chrono::seconds{5};
    std::size_t max_bytes = default_document_limit; ///< limit for the body of the reply
    std::string ca_file{};   ///< PEM file of trusted certificates for https; empty: those of the system
    std::string cert_file{}; ///< PEM file of a client certificate for https; empty: none
    std::string key_file{};  ///< PEM file with the key of the client certificate
    /// If not 0, the request completes after this many complete lines of the body, and the reply has only these. For
    /// replies that never end, such as event streams. If `max_bytes` is 0 as well, it completes with the head.
    std::size_t enough_lines = 0;
    /// The host name for SNI, certificate verification and the Host header; empty: the host of `url`.
    std::string server_name{};
    bool truncate_body = false; ///< a body beyond `max_bytes` is cut off there instead of failing the request
    [[nodiscard]] friend bool operator==(http_request const&, http_request const&) = default;
};

/// Reads what this node announces about itself. If `challenge` is set, the node signs it, too.
///
/// @par Errors
/// `unsupported` if the driver does not belong to a node, `unavailable` if the node has not started, `bad_option` for a
/// challenge that `crypto::sign_challenge` refuses.
struct read_announcement {
    using outcome_type = announcement;
    std::vector<std::byte> challenge{}; ///< from the server that wants a proof; empty: none
    std::vector<std::byte> subject{};   ///< what the proof is about; see `crypto::sign_challenge`
    [[nodiscard]] friend bool operator==(read_announcement const&, read_announcement const&) = default;
};

/// Completes when this node's announcement has another incarnation than `incarnation`.
///
/// @par Errors
/// Those of `read_announcement`.
struct watch_announcement {
    using outcome_type = announcement_changed;
    std::uint64_t incarnation = 0;
    [[nodiscard]] friend bool operator==(watch_announcement const&, watch_announcement const&) = default;
};

/// Announces to the other members, by the label `registry`, which registry this node uses. Completes at once.
///
/// @par Errors
/// Those of `read_announcement`.
struct use_registry {
    using outcome_type = elapsed;
    std::string text{}; ///< "host:port"; empty: no registry
    [[nodiscard]] friend bool operator==(use_registry const&, use_registry const&) = default;
};

/// Runs a program without a shell and with standard input closed. The program is searched in PATH.
///
/// @par Errors
/// `unavailable` if the program cannot be started, `timed_out`, `too_large`. An exit status other than 0 is not an
/// error but a `command_exit`.
struct run_command {
    using outcome_type = command_exit;
    std::vector<std::string> argv{};                ///< the program and its arguments
    duration timeout = std::chrono::seconds{8};     ///< after this time the program is killed
    std::size_t max_bytes = default_document_limit; ///< limit for standard output
    std::vector<std::string> variables{};           ///< each "NAME=value"; set in the environment that it inherits
    [[nodiscard]] friend bool operator==(run_command const&, run_command const&) = default;
};

/// Reads a whole file.
///
/// @par Errors
/// `unavailable`, `too_large`.
struct read_file {
    using outcome_type = file_text;
    std::string path{};
    std::size_t max_bytes = default_document_limit;
    [[nodiscard]] friend bool operator==(read_file const&, read_file const&) = default;
};

/// Completes within about a second after the file was changed, replaced, removed or created.
struct watch_file {
    using outcome_type = file_changed;
    std::string path{};
    std::optional<file_stamp> seen{}; ///< state to compare with; none: the file did not exist
    [[nodiscard]] friend bool operator==(watch_file const&, watch_file const&) = default;
};

/// Reads an environment variable of this process.
struct read_environment {
    using outcome_type = environment_value;
    std::string variable{};
    [[nodiscard]] friend bool operator==(read_environment const&, read_environment const&) = default;
};

/// The address families to look up.
enum class address_families : std::uint8_t { both, v4, v6 };

/// Looks up the addresses of a host name. A name with a final dot is not combined with the resolver's search domains,
/// and matches the same name without the dot in the hosts file.
///
/// @par Errors
/// `unresolved` if the name has no addresses; `server_failed` if the name server cannot tell; `timed_out`; `bad_reply`;
/// `unavailable`. Only `unresolved` means that there are no peers.
struct resolve_name {
    using outcome_type = resolved;
    std::string host{};
    duration timeout = std::chrono::seconds{5}; ///< for one try
    address_families families = address_families::both;
    unsigned tries = 1;    ///< the lookup takes at most `tries` times `timeout`
    bool needs_all = true; ///< false: any address will do, so a name in the hosts file waits only briefly for DNS
    [[nodiscard]] friend bool operator==(resolve_name const&, resolve_name const&) = default;
};

/// Looks up the SRV records of a name.
///
/// @par Errors
/// Those of `resolve_name`; `unsupported` if the resolver cannot look up SRV records.
struct resolve_service {
    using outcome_type = service_records;
    std::string name{}; ///< such as "_peerkit._udp.example.org"
    duration timeout = std::chrono::seconds{5};
    unsigned tries = 1;
    [[nodiscard]] friend bool operator==(resolve_service const&, resolve_service const&) = default;
};

/// Looks up the TXT records of a name.
///
/// @par Errors
/// Those of `resolve_service`.
struct resolve_text {
    using outcome_type = text_records;
    std::string name{};
    duration timeout = std::chrono::seconds{5};
    unsigned tries = 1;
    [[nodiscard]] friend bool operator==(resolve_text const&, resolve_text const&) = default;
};

/// Looks up the host name of an address.
///
/// @par Errors
/// Those of `resolve_name`.
struct resolve_address {
    using outcome_type = named;
    ip_address address{};
    duration timeout = std::chrono::seconds{5};
    [[nodiscard]] friend bool operator==(resolve_address const&, resolve_address const&) = default;
};

/// Searches the local network for instances of a service by multicast DNS (RFC 6762, 6763). Completes after `listen`,
/// or earlier if no more answers arrive.
///
/// @par Errors
/// `unavailable`, `unsupported`.
struct browse_services {
    using outcome_type = service_instances;
    std::string service{}; ///< such as "_peerkit._udp"; the domain is always "local"
    duration listen = std::chrono::seconds{1};
    std::size_t max_instances = 1024;
    [[nodiscard]] friend bool operator==(browse_services const&, browse_services const&) = default;
};

/// An I/O operation that a driver carries out. A driver that does not support it answers with the error `unsupported`.
using effect = std::variant<wait_until, http_get, run_command, read_file, watch_file, read_environment, resolve_name,
                            resolve_service, resolve_text, resolve_address, browse_services, http_request,
                            read_announcement, watch_announcement, use_registry>;

/// The result of an effect: the type that its `outcome_type` names, or an error.
using outcome =
    std::variant<elapsed, http_reply, command_exit, file_text, file_changed, environment_value, resolved,
                 service_records, text_records, named, service_instances, announcement, announcement_changed, error>;

/// Returns the error in `got`, or `unexpected_answer` if `got` is no error. For the case that `got` is not the outcome
/// that the strategy needs.
///
/// @par Example
/// @code
/// auto const* file = std::get_if<discovery::file_text>(&got);
/// auto next = file ? discovery::step::found({}) : discovery::step::failed(discovery::why_not(got));
/// @endcode
[[nodiscard]] inline error why_not(outcome const& got) noexcept {
    if (auto const* failed = std::get_if<error>(&got)) return *failed;
    return discovery_error::unexpected_answer;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
