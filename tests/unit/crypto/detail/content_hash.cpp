// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the hash of batches.
#include <peerkit/crypto/detail/content_hash.hpp>

#include <doctest/doctest.h>

TEST_CASE("the hash of content is BLAKE2b with 256 bits") {
    CHECK(peerkit::to_hex(peerkit::crypto::content_hash(peerkit::as_bytes("abc"))) ==
          "bddd813c634239723171ef3fee98579b94964e3bb1cb3e427262c8c068d52319");
}
