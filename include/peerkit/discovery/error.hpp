// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Errors of discovery.
#ifndef PEERKIT_DISCOVERY_ERROR_HPP
#define PEERKIT_DISCOVERY_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Errors of discovery. The position of an error is 0 unless its description says something else.
enum class discovery_error : std::uint16_t {
    // I/O that a strategy asked for has failed.
    unavailable = 1,  ///< An I/O operation failed; position: the system's error code, if any; field: what failed.
    timed_out,        ///< No answer came in time; position: the time limit in milliseconds.
    command_failed,   ///< The program ended with an error; position: its exit status.
    http_refused,     ///< The server answered with an HTTP error; position: the status.
    bad_reply,        ///< The server's answer is malformed.
    unresolved,       ///< The name or the record does not exist; position: the resolver's code.
    server_failed,    ///< The name server failed (SERVFAIL, REFUSED); position: the resolver's code.
    unsupported,      ///< The driver does not support this operation.
    untrusted_server, ///< The TLS certificate of the server is not trusted or has another name.

    // Documents.
    empty_document, ///< The document is empty or has only white space.
    utf16_document, ///< Not reported by peerkit itself, which gives `invalid_utf8` for UTF-16.
    invalid_utf8,   ///< The document is not valid UTF-8; position: the offset of the first wrong byte.
    not_json,       ///< The document is not valid JSON; position: the offset.
    not_an_object,  ///< The JSON value is not an object.
    wrong_type,     ///< A field has the wrong JSON type; field: its name.
    trailing_bytes, ///< Text follows the JSON document; position: its offset.
    too_large,      ///< The document or list is larger than the limit; position: `error_detail::excess`.
    too_deep,       ///< The document is nested too deeply; position: `error_detail::excess`.

    // The content of a valid document.
    not_running, ///< The daemon is not connected: stopped, logged out or starting.
    left_out,    ///< Some peers of the list are no candidates; position: their number.

    // Strategies.
    bad_entry,         ///< An entry of the list is not an endpoint; position: its index.
    bad_option,        ///< An option has an invalid value; field: its name.
    bad_pattern,       ///< The name pattern is invalid; position: the offset.
    bad_range,         ///< The range is empty or its limits are swapped; position: its first number.
    wildcard_answer,   ///< DNS answers for names that do not exist; position: the number of names dropped.
    unknown_provider,  ///< No strategy has this name; position: its offset in the text.
    unknown_option,    ///< The provider has no such option; position: its offset in the text.
    missing_option,    ///< A required option is missing; field: its name.
    unexpected_answer, ///< The strategy was resumed with an outcome that it did not ask for.
    stalled,           ///< The strategy neither ended its run nor has a pending effect.
    nobody_found,      ///< The strategy found no peers.
    fewer_found,       ///< The strategy suddenly found far fewer peers; position: their number.
    filtered_out,      ///< A filter removed candidates; position: their number.
    all_failed,        ///< All strategies of the list failed; position: their number.
    stale_answer,      ///< The source reports that its answer is old; position: its age in seconds.
    not_permitted,     ///< The source refuses the request: the credentials do not allow it.
    other_document,    ///< The document is well-formed but not the expected one; field: what it lacks.
    coroutine_threw,   ///< The coroutine of a `net::coroutine_strategy` threw an exception.

    // TLS; field: the reason that OpenSSL gives.
    certificate_missing, ///< The server wants a certificate of the client, which has none.
    certificate_refused, ///< The server does not accept the certificate of the client.
    not_tls,             ///< The server does not speak TLS at this port.
    tls_failed,          ///< Client and server do not agree on TLS for another reason.

    // Options that cannot work together.
    token_without_server, ///< A registry client has a token or password, but no named server to send it to.
    not_shared_by_mdns,   ///< A filter needs a name or label that multicast DNS does not publish.
    no_yaml_reader,       ///< A peer list is in YAML or JSON, but the option `yaml` is not set.

    too_many, ///< Too many requests or services at once; position: `error_detail::excess`; field: which.
};

} // namespace discovery

/// Connects `discovery_error` to `error`.
template <>
struct domain_of<discovery::discovery_error> {
    using enum discovery::discovery_error;
    using enum error_detail;
    static constexpr detail::error_row<discovery::discovery_error> rows[]{
        {{}, "unknown discovery error"},
        {unavailable, "an I/O operation failed", system_code},
        {timed_out, "the operation timed out", milliseconds},
        {command_failed, "the program exited with an error", exit_status},
        {http_refused, "the server returned an error", http_status},
        {bad_reply, "the server's response is malformed"},
        {unresolved, "the name does not exist, or has no such record", resolver},
        {server_failed, "the name server failed to answer the query", resolver},
        {unsupported, "this program lacks a feature that the strategy needs"},
        {untrusted_server, "the server's certificate is not trusted, or is for another name"},
        {empty_document, "the document is empty"},
        {utf16_document, "the document is UTF-16; write it in UTF-8"},
        {invalid_utf8, "the document contains bytes that are not UTF-8"},
        {not_json, "the document is not valid JSON"},
        {not_an_object, "the JSON value is not an object"},
        {wrong_type, "a field of the JSON document has the wrong type"},
        {trailing_bytes, "text follows the JSON document"},
        {too_large, "the input is too large", excess},
        {too_deep, "the input is nested too deeply", excess},
        {not_running, "the daemon is not connected", internal},
        {left_out, "some of the listed peers cannot be contacted", count},
        {bad_entry, "an entry of the list is not an endpoint", index},
        {bad_option, "the value of an option is not allowed"},
        {bad_pattern, "the name pattern is not valid"},
        {bad_range, "the start of the range is greater than its end", count},
        {wildcard_answer, "the name server also answers for names that cannot exist", count},
        {unknown_provider, "there is no strategy with this name"},
        {unknown_option, "the strategy has no such option"},
        {missing_option, "a required option of the strategy is missing"},
        {unexpected_answer, "the strategy received a result that it did not request"},
        {stalled, "the strategy stalled without finishing or requesting anything"},
        {nobody_found, "the strategy found no peer"},
        {fewer_found, "the strategy found far fewer peers than before", count},
        {filtered_out, "some of the peers were filtered out", count},
        {all_failed, "all strategies in the list failed", count},
        {stale_answer, "the source reports that its data is stale", age},
        {not_permitted, "the source denied access to this token or user"},
        {other_document, "the document is well-formed, but not of the expected kind"},
        {coroutine_threw, "the strategy's coroutine threw an exception"},
        {certificate_missing, "the server requires a client certificate; set cert_file and key_file"},
        {certificate_refused,
         "the server rejected the client certificate; use a valid one from a CA that the server trusts"},
        {not_tls, "the server does not speak TLS on this port; use http://, or the HTTPS port"},
        {tls_failed, "the TLS connection failed; the server needs TLS 1.2 or later, and a certificate for this name"},
        {token_without_server, "a token or password is sent only to the servers that you name, and none is named; "
                               "see upgrade step \"Token recipients\""},
        {not_shared_by_mdns, "mdns publishes a node's name and labels only if its option share lists them; "
                             "see upgrade step \"Multicast DNS\""},
        {no_yaml_reader, "YAML and JSON peer lists need libyaml: build with peerkit::yaml, and set the option yaml to "
                         "discovery::libyaml; see upgrade step \"Peer list formats\""},
        {too_many, "too many at once", excess},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("discovery");
    static constexpr error_domain const& get() noexcept { return domain; }
};

namespace discovery::detail {

/// Returns the error of a strategy's `create`; see `error::within` for `scope`.
[[nodiscard]] constexpr tl::unexpected<error> refuse(char const* scope, error const& why) noexcept {
    // A scoped error has no room for both a size and its limit.
    if (why == discovery_error::too_large) return fail(discovery_error::too_large, why.position(), scope);
    return fail(why.within(scope));
}
/// Returns `bad_option` from a strategy's `create`.
[[nodiscard]] constexpr tl::unexpected<error> refuse_option(char const* scope, char const* field) noexcept {
    return refuse(scope, {discovery_error::bad_option, 0, field});
}

/// Returns the message of an error for a status report, without the domain. The sentence of `unavailable` gives way to
/// the cause: "Connection refused (connect)".
[[nodiscard]] inline std::string cause_of(error const& why) {
    std::string const field{why.field()};
    if (why != discovery_error::unavailable || (!why.system_code() && field.empty()))
        return why.message().substr(why.domain().size() + 2);
    if (!why.system_code()) return field;
    return why.system_code().message() + (field.empty() ? "" : " (" + field + ")");
}

} // namespace discovery::detail

PEERKIT_END_NAMESPACE

#endif
