// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The terms under which the member index lists a member.
#ifndef PEERKIT_GOSSIP_MEMBERS_MEMBER_TERMS_HPP
#define PEERKIT_GOSSIP_MEMBERS_MEMBER_TERMS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// How fit a member is for use, best first. The index keeps the members of each term in this order.
enum class fitness : std::uint8_t {
    stable,
    impaired,
    suspected,
    suspected_and_impaired,
    critical, ///< only under the term of a service, on a member that is alive or suspected
    dead,
    left,
};

/// A search term: a hash that ignores ASCII case. Different texts can have the same term, so whoever searches must
/// check each member that the index returns.
class term {
public:
    /// Every member.
    [[nodiscard]] static constexpr term any() noexcept { return term{0}; }

    [[nodiscard]] static constexpr term name(std::string_view text) noexcept { return hashed('n', text); }
    /// The members whose name ends with a dot and this text.
    [[nodiscard]] static constexpr term name_parent(std::string_view text) noexcept { return hashed('N', text); }
    [[nodiscard]] static constexpr term role(std::string_view text) noexcept { return hashed('r', text); }
    [[nodiscard]] static constexpr term capability(std::string_view text) noexcept { return hashed('c', text); }
    [[nodiscard]] static constexpr term service(std::string_view text) noexcept { return hashed('s', text); }
    /// The members with a service whose name ends with a dot and this text.
    [[nodiscard]] static constexpr term service_parent(std::string_view text) noexcept { return hashed('S', text); }
    [[nodiscard]] static constexpr term label(std::string_view key, std::string_view value) noexcept {
        return hashed(hashed('l', key).hash_, value).optional();
    }
    /// The members that announce this address, or are reached there.
    [[nodiscard]] static term address(ip_address const& of) noexcept {
        return hashed('a', as_text(of.bytes())).optional();
    }
    /// The members with such an address in this family, not counting link-local IPv6 addresses.
    [[nodiscard]] static constexpr term family(ip_family of) noexcept {
        return hashed('f', of == ip_family::v4 ? "4" : "6").optional();
    }

    /// Labels and addresses make up half of a typical member's terms, and only DNS searches for them.
    [[nodiscard]] constexpr bool is_optional() const noexcept { return is_optional_; }
    /// Returns the sort key of the members that have this term and this fitness.
    [[nodiscard]] constexpr std::uint32_t with(fitness level) const noexcept {
        return hash_ << 3U | static_cast<std::uint32_t>(level);
    }

private:
    constexpr explicit term(std::uint32_t hash) noexcept : hash_{hash} {}

    [[nodiscard]] constexpr term optional() const noexcept {
        term copy = *this;
        copy.is_optional_ = true;
        return copy;
    }
    /// FNV-1a, reduced to 29 bits that are never those of `any`.
    [[nodiscard]] static constexpr term hashed(std::uint64_t seed, std::string_view text) noexcept {
        std::uint64_t hash = word_hash::mixed(seed);
        for (char const c : text)
            hash = (hash ^ static_cast<unsigned char>(peerkit::detail::to_lower(c))) * 0x100000001b3ULL;
        auto const reduced = static_cast<std::uint32_t>(word_hash::mixed(hash) >> 35U);
        return term{reduced == 0 ? 1 : reduced};
    }

    std::uint32_t hash_;
    bool is_optional_ = false;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
