// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a message struct against its encoding, given in hex with spaces between the fields.
#ifndef PEERKIT_TESTS_SUPPORT_GOLDEN_MESSAGE_HPP
#define PEERKIT_TESTS_SUPPORT_GOLDEN_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <set>
#include <string>
#include <vector>

namespace tests::golden {

inline std::vector<std::byte> unhex(std::string hex) {
    std::erase(hex, ' ');
    std::vector<std::byte> bytes(hex.size() / 2);
    REQUIRE(peerkit::from_hex(hex, bytes));
    return bytes;
}

template <typename Message>
std::vector<std::byte> encode(Message const& message) {
    peerkit::byte_sink out;
    message.write(out);
    return out.take();
}

/// Checks that `Message::parse` rejects every proper prefix of `bytes`, except those with a size in `valid_sizes`.
template <typename Message, typename... Context>
void check_truncation(peerkit::byte_view bytes, std::set<std::size_t> const& valid_sizes, Context const&... context) {
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        CAPTURE(size);
        CHECK(Message::parse(bytes.first(size), context...).has_value() == valid_sizes.contains(size));
    }
}

/// Checks the encoding, the round trip and truncation.
template <typename Message>
void check_message(Message const& message, std::string const& hex, std::set<std::size_t> const& valid_sizes = {}) {
    CAPTURE(hex);
    auto const bytes = unhex(hex);
    CHECK(encode(message) == bytes);
    CHECK(encode(Message::parse(bytes).value()) == bytes);
    check_truncation<Message>(bytes, valid_sizes);
}

template <typename Message>
bool parses(Message const& message) {
    return Message::parse(encode(message)).has_value();
}

} // namespace tests::golden

#endif
