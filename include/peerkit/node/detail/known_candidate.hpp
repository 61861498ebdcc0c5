// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node that this one may contact: its addresses, their sources, and the result of the last attempt.
#ifndef PEERKIT_NODE_DETAIL_KNOWN_CANDIDATE_HPP
#define PEERKIT_NODE_DETAIL_KNOWN_CANDIDATE_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/bounded_list.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/node/provenance_set.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The result of the latest attempt to contact a candidate.
enum class call_result : std::uint8_t {
    untried,  ///< it was not contacted yet
    called,   ///< it was contacted and has not answered yet
    answered, ///< a member of the network answered
    refused,  ///< the attempt failed; `last_call::why` is the reason
};

/// Returns the name of the enumerator.
[[nodiscard]] constexpr std::string_view to_string(call_result what) noexcept {
    switch (what) {
    case call_result::untried: return "untried";
    case call_result::called: return "called";
    case call_result::answered: return "answered";
    case call_result::refused: return "refused";
    }
    return "unknown";
}

/// The latest attempt to contact a candidate.
struct last_call {
    call_result what = call_result::untried;
    time_point when{};        ///< time of the attempt, or of its result
    ip_endpoint where{};      ///< the address that was contacted
    short_id by{};            ///< the member that answered
    std::optional<error> why; ///< for `refused`
};

/// One address of a candidate.
struct known_place {
    ip_endpoint where;
    provenance_set kept;      ///< sources that report an address only once: the host, other members
    provenance_set named;     ///< discovery strategies that report the address
    provenance_set renewed;   ///< of these, those that reported it in their result number `answer`
    std::uint32_t answer = 0; ///< the latest result of the strategies that had the address
    time_point good_until{};  ///< until then the address stays even if the strategies do not report it any more
    call_result last = call_result::untried; ///< `refused` lasts through further attempts, until one is answered
    std::optional<error> why{};              ///< for `refused`

    /// Returns all sources of the address.
    [[nodiscard]] provenance_set sources() const noexcept { return kept | named; }
};

/// A candidate: a node that this one may contact. Programs only read it; `candidate_book` changes it.
///
/// @par Example
/// @code
/// logic.for_each_candidate([](node::known_candidate const& c) {
///     log(c.display_name(), c.places.front().where.to_string(), to_string(c.last.what));
///     if (c.last.why) log(c.last.why->message());
/// });
/// @endcode
struct known_candidate {
    static constexpr std::uint8_t no_place = 0xff;
    using service_list = discovery::bounded_list<ip_endpoint, 4>;

    node_id id;                        ///< zero if it is not known
    std::string name;                  ///< from a source or from reverse DNS; may be empty, see `display_name`
    std::vector<known_place> places;   ///< at least one, at most `limits::addresses`
    provenance_set sources;            ///< of all its addresses
    trust standing = trust::stranger;  ///< trust in its most trusted source
    trust name_from = trust::stranger; ///< trust in the source of its name
    discovery::presence state = discovery::presence::unknown; ///< according to the strategies
    bounded_text<31> strategy;                                ///< the last strategy that reported it; may be empty
    last_call last;

    // State of the node that contacts it.
    std::uint32_t unanswered = 0;         ///< rounds over all its addresses without an answer, since the last answer
    std::uint8_t proven_place = no_place; ///< number of the address where it answered last
    std::uint8_t tried = 0;               ///< one bit for each address that this round has tried
    service_list services;                ///< addresses of its services in an earlier run; see `fallback_order`
    short_id member{};                    ///< the member that was found there last
    std::uint32_t answer = 0;             ///< the latest result of the strategies that had it
    discovery::presence state_before = discovery::presence::unknown; ///< according to the result before that
    bool used = false;                                               ///< false for an empty row of the book

    /// Returns true if the host or a strategy reported it, and false if it is known only from members.
    [[nodiscard]] bool sought() const noexcept {
        provenance_set others = sources;
        others.erase(learnt_from_members);
        return !others.empty();
    }
    /// Returns true if `where` is one of its addresses.
    [[nodiscard]] bool has(ip_endpoint const& where) const noexcept {
        for (known_place const& p : places) {
            if (p.where == where) return true;
        }
        return false;
    }
    /// Returns its name, or its first IP address if it has none.
    [[nodiscard]] std::string display_name() const {
        if (!name.empty() || places.empty()) return name;
        return places.front().where.address.to_string();
    }
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
