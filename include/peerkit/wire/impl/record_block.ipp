// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/record_block.hpp.
#ifndef PEERKIT_WIRE_IMPL_RECORD_BLOCK_IPP
#define PEERKIT_WIRE_IMPL_RECORD_BLOCK_IPP

#include <peerkit/wire/record_block.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

namespace detail {

PEERKIT_DECL result<void> check_blocks(byte_reader& in, std::size_t least) noexcept {
    if (in.remaining() == 0) return fail(wire_error::not_canonical, in.position(), "blocks"); // not needed then
    for (unsigned before = 0; in.remaining() != 0;) {
        std::size_t const start = in.position();
        unsigned const type = in.u8();
        byte_view const block = in.bytes(in.u16());
        if (!in) return fail(wire_error::truncated, start, "block");
        if (type <= before) return fail(wire_error::not_canonical, start, "blocks");
        if (type == 1 && block.size() < least) return fail(wire_error::bad_length, start, "block");
        before = type;
    }
    return {};
}

} // namespace detail

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
