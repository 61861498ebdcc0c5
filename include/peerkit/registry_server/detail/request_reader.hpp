// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the JSON bodies of requests to a registry.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_REQUEST_READER_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_REQUEST_READER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/registry/detail/payload.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/request.hpp>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

namespace detail {
class request_document;
} // namespace detail

/// Reads the JSON bodies of requests to a registry. The content is untrusted: each field is checked, and the first
/// invalid one refuses the request. Unknown fields are ignored. Reuse one object: it keeps its buffers. Not
/// thread-safe.
///
/// @par Errors
/// All functions return `malformed` with the name of the invalid field, `bad_proof`, `too_large` with the limit, or a
/// `discovery_error` if the body is not a JSON object.
/// @par Example
/// @code
/// registry::request_reader reader;
/// auto request = reader.read_registration(body);
/// if (!request) return refuse(request.error()); // "registry: the request is malformed (record)"
/// @endcode
class request_reader {
public:
    /// Limit for nested objects and arrays.
    static constexpr std::size_t max_depth = 16;

    /// Makes, moves and destroys the reader.
    /// @{
    PEERKIT_DECL request_reader() noexcept;
    PEERKIT_DECL request_reader(request_reader&&) noexcept;
    PEERKIT_DECL request_reader& operator=(request_reader&&) noexcept;
    PEERKIT_DECL ~request_reader();
    /// @}

    /// Reads the body of this request.
    /// @{
    [[nodiscard]] PEERKIT_DECL result<registration> read_registration(std::string_view body);
    [[nodiscard]] PEERKIT_DECL result<heartbeat> read_heartbeat(std::string_view body);
    [[nodiscard]] PEERKIT_DECL result<deregistration> read_deregistration(std::string_view body);
    [[nodiscard]] PEERKIT_DECL result<name_release> read_release(std::string_view body);
    [[nodiscard]] PEERKIT_DECL result<heartbeats_request> read_heartbeats(std::string_view body);
    /// @}

private:
    std::unique_ptr<detail::request_document> document_; // so that this header does not need simdjson
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/request_reader.ipp>
#endif

#endif
