// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sources from which a node knows an address, and how far it trusts each of them.
#ifndef PEERKIT_NODE_PROVENANCE_SET_HPP
#define PEERKIT_NODE_PROVENANCE_SET_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>

#include <cstdint>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A set of sources. A `discovery::provenance` converts to a set with one element.
///
/// @par Example
/// @code
/// node::provenance_set sources = discovery::provenance::static_list;
/// sources.insert(discovery::provenance::dns);
/// log(sources.to_string()); // "static+dns"
/// @endcode
class provenance_set {
public:
    /// Makes an empty set.
    constexpr provenance_set() noexcept = default;
    /// Makes a set with one element.
    // NOLINTNEXTLINE(google-explicit-constructor): one provenance is a set of one
    constexpr provenance_set(discovery::provenance one) noexcept : bits_{bit(one)} {}

    /// Returns true if there are no elements.
    [[nodiscard]] constexpr bool empty() const noexcept { return bits_ == 0; }
    /// Returns true if the set has the element.
    [[nodiscard]] constexpr bool contains(discovery::provenance one) const noexcept { return (bits_ & bit(one)) != 0; }
    /// Adds all elements of another set.
    constexpr void insert(provenance_set others) noexcept { bits_ |= others.bits_; }
    /// Removes all elements of another set.
    constexpr void erase(provenance_set others) noexcept { bits_ &= ~others.bits_; }
    /// Returns the elements of both sets.
    [[nodiscard]] friend constexpr provenance_set operator|(provenance_set left, provenance_set right) noexcept {
        left.insert(right);
        return left;
    }
    /// Returns the set as a number for storage. Bit n stands for the `provenance` with the number n.
    [[nodiscard]] constexpr std::uint32_t bits() const noexcept { return bits_; }
    /// Returns the set for such a number. Unknown bits are ignored.
    [[nodiscard]] static constexpr provenance_set from_bits(std::uint32_t bits) noexcept {
        std::uint32_t const known = (bit(discovery::provenance::command) << 1U) - 1U;
        provenance_set made;
        made.bits_ = bits & known;
        return made;
    }

    /// Calls `f(provenance)` for every element, in ascending order.
    template <typename F>
    constexpr void for_each(F&& f) const {
        for (unsigned i = 0; i < 32; ++i) {
            if ((bits_ >> i & 1U) != 0) f(static_cast<discovery::provenance>(i));
        }
    }
    /// Returns the names of all elements, such as "static+dns".
    [[nodiscard]] std::string to_string() const {
        std::string text;
        for_each([&](discovery::provenance one) {
            if (!text.empty()) text += '+';
            text += discovery::to_string(one);
        });
        return text;
    }
    [[nodiscard]] friend constexpr bool operator==(provenance_set, provenance_set) noexcept = default;

private:
    [[nodiscard]] static constexpr std::uint32_t bit(discovery::provenance one) noexcept {
        return std::uint32_t{1} << (static_cast<unsigned>(one) & 31U);
    }
    std::uint32_t bits_ = 0;
};

/// The sources of nodes that are known only from members.
inline constexpr provenance_set learnt_from_members =
    provenance_set{discovery::provenance::gossip} | discovery::provenance::inbound;

/// The sources whose reports a node replaces when it announces itself or leaves.
inline constexpr provenance_set superseded_by_members = learnt_from_members | discovery::provenance::stored;

/// How far a node trusts a source. It decides which candidates are kept if there are too many, and whether the source
/// may report loopback and link-local addresses.
enum class trust : std::uint8_t {
    stranger, ///< any node can be the source: the local link, other members
    service,  ///< a service that the user has chosen: DNS, a tailnet, a registry
    user,     ///< the user of this machine: the program, its files, its environment
};

/// Returns the trust in a source.
[[nodiscard]] constexpr trust trust_of(discovery::provenance from) noexcept {
    using enum discovery::provenance;
    switch (from) {
    case static_list:
    case host:
    case file:
    case environment:
    case command: return trust::user;
    case tailscale:
    case dns:
    case registry:
    case stored: return trust::service;
    case unknown:
    case mdns:
    case gossip:
    case inbound: return trust::stranger;
    }
    return trust::stranger;
}

/// Returns the trust in the most trusted source of the set; `trust::stranger` if it is empty.
[[nodiscard]] constexpr trust trust_of(provenance_set set) noexcept {
    trust most = trust::stranger;
    set.for_each([&](discovery::provenance one) {
        if (trust_of(one) > most) most = trust_of(one);
    });
    return most;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
