// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Errors of registries, with a code and an HTTP status for each.
#ifndef PEERKIT_REGISTRY_ERROR_HPP
#define PEERKIT_REGISTRY_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Errors of registries. The position of an error is 0 unless its description says something else.
enum class registry_error : std::uint16_t {
    // Invalid requests.
    malformed = 1,      ///< The request is invalid; field: the wrong part.
    bad_query,          ///< A parameter in the URL is invalid; field: its name.
    not_found,          ///< This path does not exist.
    method_not_allowed, ///< This path does not support the method.
    too_large,          ///< The request is too large; position: the limit.
    timed_out,          ///< The request did not arrive in time.

    // Registrations.
    bad_record,         ///< The announcement is malformed, final (the node has left) or wrongly signed.
    bad_proof,          ///< The proof is not a signature.
    wrong_network,      ///< This registry serves another network.
    wrong_registry,     ///< The node used an address that this registry does not know as its own.
    mismatch,           ///< A field contradicts the announcement; field: its name.
    challenge,          ///< The node must sign the challenge in the answer and try again.
    unauthorized,       ///< The request needs a token.
    name_taken,         ///< Another node has this name.
    stale_record,       ///< The registry has a newer announcement of the node; position: its incarnation.
    conflicting_record, ///< The registry has another announcement with the same incarnation.
    unknown_node,       ///< The registry does not know the node or its lease; the node must register again.

    // Temporary refusals. "Wait": the position is the number of seconds to wait.
    rate_limited,    ///< Too many requests from this source. Wait.
    table_full,      ///< The registry has the largest permitted number of nodes. Wait.
    too_many,        ///< This source has registered the largest permitted number of nodes; position: that number.
    queue_full,      ///< The root does not answer and the queue for it is full. Wait.
    not_root,        ///< Only the root accepts this request.
    busy,            ///< Too many requests at the same time. Wait.
    not_durable,     ///< The change could not be stored. Wait.
    shutting_down,   ///< The registry is stopping. Wait.
    snapshot_needed, ///< The registry no longer has these changes; fetch everything.

    // Between registries.
    wrong_content,     ///< The copy does not have the hash of the root.
    root_unavailable,  ///< The root does not answer.
    unexpected_answer, ///< The answer belongs to no request.

    // Options.
    needs_promotion, ///< A replica's data can be used by a root only after a promotion.
    bad_option,      ///< An option has an invalid value; field: its name.
};

namespace detail {
struct error_row {
    registry_error value;
    std::uint16_t status; ///< of HTTP
    std::string_view code;
    std::string_view sentence;
    error_detail position = error_detail::offset;
};
} // namespace detail

} // namespace registry

template <>
struct domain_of<registry::registry_error> {
    using enum registry::registry_error;
    using enum error_detail;
    static constexpr registry::detail::error_row rows[]{
        {{}, 500, "unknown", "unknown registry error"},
        {malformed, 400, "malformed", "the request is malformed"},
        {bad_query, 400, "bad_query", "a query parameter is unknown or has an invalid value"},
        {not_found, 404, "not_found", "the registry has nothing at this path"},
        {method_not_allowed, 405, "method_not_allowed", "the method is not allowed for this path"},
        {too_large, 413, "too_large", "the request is larger than the limit", limit},
        {timed_out, 408, "timed_out", "the request did not arrive in time"},
        {bad_record, 400, "bad_record",
         "the announcement is malformed, is a leave message, or is not signed by its node"},
        {bad_proof, 400, "bad_proof", "the proof is not a valid signature of the node"},
        {wrong_network, 400, "wrong_network", "this registry serves another network"},
        {wrong_registry, 400, "wrong_registry",
         "the registry does not know the name or address by which it was contacted; its operator can add it"},
        {mismatch, 400, "mismatch", "a field contradicts the announcement"},
        {challenge, 401, "challenge", "sign the challenge with the node's key and retry the request"},
        {unauthorized, 403, "unauthorized", "the request needs a token"},
        {name_taken, 409, "name_taken", "the name belongs to another key"},
        {stale_record, 409, "stale_record", "the registry has a newer announcement of the node", version},
        {conflicting_record, 409, "conflicting_record",
         "the registry has another announcement with the same incarnation"},
        {unknown_node, 404, "unknown_node", "the registry does not know the node or its lease"},
        {rate_limited, 429, "rate_limited", "too many requests from this source", wait},
        {table_full, 503, "table_full", "the registry has reached its node limit", wait},
        {too_many, 403, "too_many", "this source has reached its limit of registered nodes", limit},
        {queue_full, 503, "queue_full", "the root is unreachable, and the replica's write queue is full", wait},
        {not_root, 503, "not_root", "this registry does not accept writes"},
        {busy, 503, "busy", "the registry has too many concurrent requests", wait},
        {not_durable, 503, "not_durable", "the registry could not store the change", wait},
        {shutting_down, 503, "shutting_down", "the registry is stopping", wait},
        {snapshot_needed, 410, "snapshot_needed",
         "the registry does not have all changes since that version; fetch a snapshot"},
        {wrong_content, 502, "wrong_content", "the replicated data does not match the root's hash"},
        {root_unavailable, 502, "root_unavailable", "the root does not answer", http_status},
        {unexpected_answer, 502, "unexpected_answer", "a response does not match any request"},
        {needs_promotion, 500, "needs_promotion", "the database belongs to a replica; --promote makes it a root"},
        {bad_option, 400, "bad_option", "the value of an option is not allowed"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("registry");
    static constexpr error_domain const& get() noexcept { return domain; }
};

namespace registry {
namespace detail {
/// The rows of all errors, without the one for values that do not exist.
inline constexpr auto error_rows = std::span{domain_of<registry_error>::rows}.subspan(1);

[[nodiscard]] constexpr error_row const& row_of(registry_error value) noexcept {
    return peerkit::detail::row_of<domain_of<registry_error>::rows>(value);
}
} // namespace detail

/// Returns the code of an error in HTTP answers, such as "name_taken". Codes never change.
///
/// @par Example
/// @code
/// log(registry::code_of(registry::registry_error::name_taken));   // "name_taken"
/// log(registry::status_of(registry::registry_error::name_taken)); // 409
/// @endcode
[[nodiscard]] constexpr std::string_view code_of(registry_error value) noexcept { return detail::row_of(value).code; }
/// Returns the HTTP status of an error.
[[nodiscard]] constexpr std::uint16_t status_of(registry_error value) noexcept { return detail::row_of(value).status; }
/// Returns the error with this code, or none.
[[nodiscard]] constexpr std::optional<registry_error> error_of(std::string_view code) noexcept {
    for (auto const& row : detail::error_rows) {
        if (row.code == code) return row.value;
    }
    return std::nullopt;
}
/// Returns true if the position of this error is the number of seconds to wait before the next try.
[[nodiscard]] constexpr bool has_wait(registry_error value) noexcept {
    return detail::row_of(value).position == error_detail::wait;
}
/// Returns true if the same request may succeed later.
[[nodiscard]] constexpr bool is_transient(registry_error value) noexcept {
    using enum registry_error;
    return has_wait(value) || value == root_unavailable || value == timed_out || value == not_root ||
           value == unexpected_answer;
}

/// Returns the `registry_error` in `what`, or none if it is another error.
[[nodiscard]] inline std::optional<registry_error> as_registry_error(error const& what) noexcept {
    registry_error const known = detail::row_of(static_cast<registry_error>(what.value())).value;
    return known != registry_error{} && what == known ? std::optional{known} : std::nullopt;
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
