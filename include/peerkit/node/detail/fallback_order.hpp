// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The order in which a node tries the addresses of a candidate.
#ifndef PEERKIT_NODE_DETAIL_FALLBACK_ORDER_HPP
#define PEERKIT_NODE_DETAIL_FALLBACK_ORDER_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/bounded_list.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
#include <peerkit/node/provenance_set.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Why a node may be found at an address. Addresses are tried in this order.
enum class whereabouts : std::uint8_t {
    proven,     ///< the node answered there last
    configured, ///< the user configured the address
    found,      ///< a discovery strategy or a member reports the address now
    remembered, ///< the address is stored from an earlier run
};

/// Chooses the address at which to try a candidate next. A round tries all its addresses, in the order of
/// `whereabouts`. With `discovery_schedule::search_ports`, each round after two without an answer also tries one
/// guessed address: first the ports of the candidate's services, then ports next to the known ones. There are guesses
/// only for candidates whose identity is known and that come from a source with more than `trust::stranger`.
///
/// @par Example
/// @code
/// if (auto const place = node::fallback_order::next_place(candidate)) {
///     log(candidate.places[*place].where.to_string());
/// }
/// @endcode
class fallback_order {
public:
    /// Rounds without an answer before an address is guessed.
    static constexpr std::uint32_t vain_rounds = 2;
    /// How many ports above and below a known one are tried.
    static constexpr std::uint16_t reach = 2;
    /// For how many IP addresses of a candidate this is done.
    static constexpr std::size_t most_machines = 2;
    using service_list = known_candidate::service_list;
    using place_list = discovery::bounded_list<ip_endpoint, service_list::max_size + most_machines * reach * 2>;

    /// Returns why the candidate may be at address number `place`.
    [[nodiscard]] PEERKIT_DECL static whereabouts of(known_candidate const& entry, std::size_t place) noexcept;
    /// Returns the number of the address to try next; nothing if this round has tried all of them.
    [[nodiscard]] PEERKIT_DECL static std::optional<std::size_t> next_place(known_candidate const& entry) noexcept;
    /// Returns the guessed address of this round; empty if there is none.
    [[nodiscard]] PEERKIT_DECL static ip_endpoint guess(known_candidate const& entry) noexcept;
    /// Returns all guessed addresses of a candidate, in the order in which they are tried.
    [[nodiscard]] PEERKIT_DECL static place_list beyond(known_candidate const& entry) noexcept;
    /// Returns the addresses of the services in an announcement: first the HTTP API, then the others in the order of
    /// their names.
    [[nodiscard]] PEERKIT_DECL static service_list services_of(wire::record_view record) noexcept;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/fallback_order.ipp>
#endif

#endif
