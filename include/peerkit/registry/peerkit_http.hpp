// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The protocol of peerkit's own registries.
#ifndef PEERKIT_REGISTRY_PEERKIT_HTTP_HPP
#define PEERKIT_REGISTRY_PEERKIT_HTTP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/registry/detail/payload.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/protocol.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// A `RegistryProtocol` for registries of peerkit, such as the program `peerkit-registry`. Not thread-safe.
///
/// @par Example
/// @code
/// config.discovery = registry::client<registry::peerkit_http>::create({.domain = "example.org", .seed = rng()});
/// @endcode
class peerkit_http {
public:
    /// Makes, moves and destroys the protocol.
    /// @{
    PEERKIT_DECL peerkit_http();
    PEERKIT_DECL peerkit_http(peerkit_http&&) noexcept;
    PEERKIT_DECL peerkit_http& operator=(peerkit_http&&) noexcept;
    PEERKIT_DECL ~peerkit_http();
    /// @}

    /// Implements `RegistryProtocol`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "registry"; }
    [[nodiscard]] std::uint16_t default_port() const noexcept { return default_api_port; }

    [[nodiscard]] PEERKIT_DECL std::optional<discovery::http_request> request(client_task task, registrant const& who);

    [[nodiscard]] PEERKIT_DECL client_answer answer(client_task task, discovery::http_reply const& reply,
                                                    registrant const& who);

    void forget() noexcept { lease_ = {}; }
    /// @}

private:
    static constexpr std::size_t rows_per_page = 1000, most_rows = 100'000;
    static constexpr std::size_t longest_tag = 128, longest_cursor = 128;
    /// A registry of another network also returns a list, so the client must not ask it again at once.
    static constexpr duration foreign_rests = std::chrono::minutes{2};

    struct decoder;

    [[nodiscard]] PEERKIT_DECL registration registration_of(registrant const& who) const;
    PEERKIT_DECL void begin_list() noexcept;
    [[nodiscard]] PEERKIT_DECL client_answer list_anew() noexcept;
    /// Where the list is, as parameters of a query.
    [[nodiscard]] PEERKIT_DECL std::string place(char const* version) const;

    [[nodiscard]] PEERKIT_DECL client_answer take_changes(registry::answer const& said);
    PEERKIT_DECL void put(node_id const& id, std::optional<discovery::candidate> now);

    [[nodiscard]] PEERKIT_DECL client_answer take_page(registry::answer const& said, discovery::http_reply const& reply,
                                                       registrant const& who);
    [[nodiscard]] PEERKIT_DECL static client_answer refusal(error_answer const& said,
                                                            discovery::http_reply const& reply);

    std::unique_ptr<decoder> state_; // so that this header does not need simdjson

    // The registration.
    node_id id_;
    lease_id lease_{};
    challenge_bytes challenge_{}; ///< the last one

    // The list.
    std::vector<discovery::candidate> found_; ///< ascending by id
    bool whole_ = false;                      ///< all are there, as in that version of the registry's state:
    std::uint64_t epoch_ = 0, version_ = 0;   ///< or, of the list under way, that of its first page
    std::string tag_, domain_;                ///< of the last whole one
    std::string cursor_, first_tag_;          ///< of the one under way
    bool follows_ = false, changed_ = false;  ///< changes are being fetched; there were any for this domain
};

static_assert(check_protocol<peerkit_http>());

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/peerkit_http.ipp>
#endif

#endif
