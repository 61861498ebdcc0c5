// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/network_keys.hpp.
#ifndef PEERKIT_CRYPTO_DETAIL_NETWORK_KEYS_IPP
#define PEERKIT_CRYPTO_DETAIL_NETWORK_KEYS_IPP

#include <peerkit/crypto/network_keys.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

PEERKIT_DECL result<network_keys> network_keys::parse(std::string_view text) noexcept {
    std::string_view rest = detail::trim_key_text(text);
    std::array<std::string_view, 2> words;
    std::size_t count = 0;
    bool whole = true; // each of them is as long as a key
    for (rest = detail::trim_key_text(rest); !rest.empty(); rest = detail::trim_key_text(rest)) {
        rest.remove_prefix(byte_order_mark(rest));
        if (rest.starts_with(detail::network_key_header)) { // each key has one if the text is two concatenated files
            rest.remove_prefix(detail::network_key_header.size());
            continue;
        }
        std::string_view const word =
            rest.substr(0, std::min(rest.find_first_of(" \t\r\n"), rest.find(detail::network_key_header)));
        rest.remove_prefix(word.size());
        if (count < words.size()) words[count] = word;
        ++count;
        whole = whole && word.size() == 2 * network_key::size;
    }
    // What is no list of keys is a bad key.
    if (count < 2 || !whole) {
        auto one = network_key::parse(text);
        if (!one) return fail(one.error());
        return network_keys{std::move(*one), std::nullopt};
    }
    if (count > 2) return fail_over_limit(crypto_error::key_ring_full, count, 2, "network keys");
    auto first = network_key::parse(words[0]);
    if (!first) return fail(first.error());
    auto other = network_key::parse(words[1]);
    if (!other) return fail(other.error());
    return network_keys{std::move(*first), std::move(*other)};
}

PEERKIT_DECL std::string_view network_keys::write(network_key const& first, network_key const* other,
                                                  text& room) noexcept {
    constexpr std::size_t digits = 2 * network_key::size;
    std::span<char, 2 * digits + 1> const out{reinterpret_cast<char*>(room.data()), 2 * digits + 1};
    first.to_hex(out.first<digits>());
    if (other == nullptr) return {out.data(), digits};
    out[digits] = '\n';
    other->to_hex(out.last<digits>());
    return {out.data(), out.size()};
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
