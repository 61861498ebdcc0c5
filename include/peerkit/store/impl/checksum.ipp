// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/detail/checksum.hpp.
#ifndef PEERKIT_STORE_IMPL_CHECKSUM_IPP
#define PEERKIT_STORE_IMPL_CHECKSUM_IPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/store/detail/checksum.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {

namespace detail {

PEERKIT_DECL std::string checksum_text(std::string_view covered) {
    std::array<std::byte, 8> bytes{};
    store_big(bytes.data(), checksum(covered));
    return to_hex(bytes);
}

} // namespace detail

} // namespace store
PEERKIT_END_NAMESPACE

#endif
