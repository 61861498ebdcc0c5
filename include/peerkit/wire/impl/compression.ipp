// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/compression.hpp.
#ifndef PEERKIT_WIRE_IMPL_COMPRESSION_IPP
#define PEERKIT_WIRE_IMPL_COMPRESSION_IPP

#include <peerkit/wire/compression.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL result<compressed_packet> compressed_packet::parse(byte_view plain, std::size_t most) noexcept {
    if (!is(plain) || plain.size() <= head) return fail(wire_error::truncated, plain.size(), "compressed packet");
    compressed_packet read;
    read.algorithm = std::to_integer<std::uint8_t>(plain[1]);
    read.expanded = load_big<std::uint32_t>(plain.data() + 2);
    read.block = plain.subspan(head);
    if (read.expanded == 0 || read.expanded > most || read.expanded > read.block.size() * most_ratio)
        return fail(wire_error::bad_expansion, read.expanded, "expanded size");
    return read;
}

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
