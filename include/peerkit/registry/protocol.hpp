// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of registry protocols: which requests to send to a registry, and what its answers mean.
#ifndef PEERKIT_REGISTRY_PROTOCOL_HPP
#define PEERKIT_REGISTRY_PROTOCOL_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// What the client wants to do at a registry.
enum class client_task : std::uint8_t {
    enroll, ///< register this node, or update its registration
    renew,  ///< renew the registration
    list,   ///< read the list of nodes
    watch,  ///< wait until the list changes
    leave,  ///< remove this node
};

/// What the client knows about this node and the registry. The views are valid during the call.
struct registrant {
    byte_view record{}; ///< signed announcement of this node; see `wire::record_view`
    network_id network{};
    std::optional<crypto::signature> proof{}; ///< answer to the last `challenged`
    std::string_view token{};                 ///< secret for the registry; empty: none
    std::string_view domain{};   ///< lower case, without the final dot; nodes of one domain find each other
    std::string_view registry{}; ///< "host:port" of the registry
    std::string_view found_by{}; ///< how this node finds peers
    duration time_to_live = std::chrono::seconds{45}; ///< wanted time until a registration that is not renewed ends
    bool begins = true; ///< this is the first request of the task, not one after `more` or `challenged`
    bool anew = false;  ///< for `list`: read the whole list, not only changes
    /// False for a registry that the user did not name. `token` is then empty, and a protocol that has credentials of
    /// its own must not send them.
    bool is_trusted = true;
};

// ---- What an answer means ------------------------------------------------------------------------------------------

/// Answer to `enroll` and `renew`: the node is registered.
struct known {
    duration time_to_live{};                    ///< zero: as wanted
    duration interval{};                        ///< time between renewals; zero: a third of the time to live
    std::vector<discovery::candidate> others{}; ///< other nodes that the answer names
};
/// Answer to `list`: the nodes of the registry. It may include this node, which the client removes.
struct listed {
    /// A node that is registered with a host name, which the client looks up.
    struct by_name {
        discovery::candidate node{};
        std::string host{};
        std::uint16_t port = 0;
    };
    std::vector<discovery::candidate> found{};
    duration behind{}; ///< age of the list if the registry reports that it is old
    std::vector<by_name> names{};
    std::string missing{}; ///< which nodes the list lacks and why, for logs; empty: none
    error why_missing = discovery::discovery_error::left_out; ///< the error of the notice about `missing`
};
/// Answer to `list`: nothing has changed since the last one.
struct unchanged {};
/// The task needs another request, for example for the next page.
struct more {};
/// The registry wants a signature. The client signs and requests the same task again.
struct challenged {
    std::vector<std::byte> challenge{}; ///< from the registry
    /// What the proof is about; see `crypto::sign_challenge`. It must contain the address of the registry, so that the
    /// proof cannot be used at another one.
    std::vector<std::byte> subject{};
};
/// Answer to `enroll`, `renew` and `leave`: the registry does not know the registration.
struct lost {};
/// Answer to `leave`: the node is removed.
struct gone {};
/// The registry refuses the request. Whatever the reason, the client tries the next one.
struct refused {
    error why = discovery::discovery_error::bad_reply;
    std::string said{};                            ///< the registry's explanation; the client escapes and shortens it
    duration retry_after{};                        ///< how long to wait before the next request; zero: not given
    static constexpr std::size_t most_words = 200; ///< limit for `said`
};

namespace detail {
/// Returns whether a text of a registry can be part of a later request: it has only visible ASCII characters.
[[nodiscard]] inline bool is_one_word(std::string_view text) noexcept {
    return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < '\x7f'; });
}
} // namespace detail

/// Returns the first line of an error message in plain text: printable ASCII, at most `refused::most_words` bytes.
[[nodiscard]] inline std::string first_words(std::string_view text) {
    std::string found;
    for (char const c : text) {
        if (found.size() == refused::most_words || (c == '\n' && !found.empty())) break;
        if (c >= ' ' && c < '\x7f' && (c != ' ' || !found.empty())) found += c;
    }
    return found;
}

/// Returns the node that an announcement describes: its addresses, name, identity and labels. None if the bytes are no
/// announcement, the node has left, or it announces no address that can be contacted. Does not check the signature:
/// a node that answers there has to prove its identity.
[[nodiscard]] inline std::optional<discovery::candidate> candidate_of(byte_view announcement) {
    auto const record = wire::record_view::parse(announcement);
    if (!record || record->left()) return std::nullopt;
    discovery::candidate found;
    found.name = found.name.cut(record->name());
    found.id = record->id();
    found.source = discovery::provenance::registry;
    for (typed_address const& a : record->addresses()) {
        std::uint16_t const port = a.port != 0 ? a.port : record->gossip_port();
        if (port == 0 || !discovery::is_unicast(a.address)) continue;
        static_cast<void>(found.addresses.push_back({a.address, port}));
    }
    if (found.addresses.empty()) return std::nullopt;
    auto const labels = record->labels();
    found.labels.reserve(labels.size());
    for (wire::label_view const& l : labels) found.labels.push_back({std::string{l.key}, std::string{l.value}});
    return found;
}

/// What the answer of a registry means.
using client_answer = std::variant<known, listed, unchanged, more, challenged, lost, gone, refused>;

// ---- The concept -----------------------------------------------------------------------------------------------

/// A protocol can be moved without throwing.
template <typename P>
concept HasProtocolMove = std::move_constructible<P> && peerkit::detail::moves_safely<P>;

/// `p.name()` returns the name of the protocol, such as "etcd": letters, digits and '_'. The text is valid as long as
/// the protocol.
template <typename P>
concept HasProtocolName = requires(P const& protocol) {
    { protocol.name() } noexcept -> std::same_as<std::string_view>;
};

/// `p.default_port()` returns the port for registries without one.
template <typename P>
concept HasProtocolPort = requires(P const& protocol) {
    { protocol.default_port() } noexcept -> std::same_as<std::uint16_t>;
};

/// `p.default_tls_port()`, which is optional, returns the port for registries with TLS and without a port.
template <typename P>
concept HasProtocolTlsPort = requires(P const& protocol) {
    { protocol.default_tls_port() } noexcept -> std::same_as<std::uint16_t>;
};

/// `p.has_credentials()`, which is optional, returns whether the protocol has credentials besides the client's token.
template <typename P>
concept HasProtocolCredentials = requires(P const& protocol) {
    { protocol.has_credentials() } -> std::same_as<bool>;
};

/// `p.request(task, who)` returns the next request of a task, without URL and TLS files, which the client adds. None if
/// there is nothing to send.
template <typename P>
concept HasProtocolRequest = requires(P& protocol, client_task task, registrant const& who) {
    { protocol.request(task, who) } -> std::same_as<std::optional<discovery::http_request>>;
};

/// `p.answer(task, reply, who)` returns what the reply to the last request of a task means. The reply is untrusted.
template <typename P>
concept HasProtocolAnswer =
    requires(P& protocol, client_task task, discovery::http_reply reply, registrant const& who) {
        { protocol.answer(task, std::move(reply), who) } -> std::same_as<client_answer>;
    };

/// `p.forget()` forgets the registration, such as a lease. The next `enroll` begins from the start.
template <typename P>
concept HasProtocolForget = requires(P& protocol) { protocol.forget(); };

/// Translates between `client` and one kind of registry. A protocol does no I/O: it makes requests and reads replies.
/// The client decides which registry to ask, when, and what to do if it does not answer.
///
/// @par Example
/// @code
/// struct plain_list {                                                 // GET /peers returns one address per line
///     std::string_view name() const noexcept { return "plain_list"; }
///     std::uint16_t default_port() const noexcept { return 80; }
///     std::optional<discovery::http_request> request(registry::client_task task, registry::registrant const&) {
///         if (task != registry::client_task::list) return std::nullopt;
///         return discovery::http_request{.target = "/peers"};
///     }
///     registry::client_answer answer(registry::client_task, discovery::http_reply reply, registry::registrant const&)
///     {
///         if (reply.status != 200) return registry::refused{.said = registry::first_words(reply.body)};
///         return registry::listed{.found = candidates_in(reply.body)};
///     }
///     void forget() {}
/// };
/// static_assert(registry::check_protocol<plain_list>());
/// @endcode
template <typename P>
concept RegistryProtocol = HasProtocolMove<P> && HasProtocolName<P> && HasProtocolPort<P> && HasProtocolRequest<P> &&
                           HasProtocolAnswer<P> && HasProtocolForget<P>;

/// Checks that `P` is a `RegistryProtocol`. For each member that is missing, the compiler reports one sentence.
///
/// @par Example
/// @code
/// static_assert(registry::check_protocol<registry::etcd>());
/// @endcode
template <typename P>
consteval bool check_protocol() {
    static_assert(HasProtocolMove<P>, "peerkit: a registry protocol must be movable without throwing; "
                                      "see docs/internals/extend.md");
    static_assert(HasProtocolName<P>, "peerkit: a registry protocol needs `std::string_view name() const noexcept`; "
                                      "see docs/internals/extend.md");
    static_assert(HasProtocolPort<P>, "peerkit: a registry protocol needs `std::uint16_t default_port() const "
                                      "noexcept`; see docs/internals/extend.md");
    static_assert(HasProtocolRequest<P>,
                  "peerkit: a registry protocol needs "
                  "`std::optional<discovery::http_request> request(registry::client_task, registry::registrant "
                  "const&)`; see docs/internals/extend.md");
    static_assert(HasProtocolAnswer<P>,
                  "peerkit: a registry protocol needs `registry::client_answer answer(registry::client_task, "
                  "discovery::http_reply, registry::registrant const&)`; see docs/internals/extend.md");
    static_assert(HasProtocolForget<P>, "peerkit: a registry protocol needs `void forget()`; "
                                        "see docs/internals/extend.md");
    static_assert(
        HasProtocolTlsPort<P> || !requires { &P::default_tls_port; },
        "peerkit: a registry protocol's optional `default_tls_port` is declared as `std::uint16_t "
        "default_tls_port() const noexcept`; see docs/internals/extend.md");
    return RegistryProtocol<P>;
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
