// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes entries and their marks: what is accepted is written again as the same bytes.
#include <peerkit/wire/detail/entry.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

namespace {

using namespace peerkit;

void require(bool holds) {
    if (!holds) __builtin_trap();
}

void try_entry(byte_view body) {
    auto const read = wire::entry_view::parse(body);
    if (!read) return;
    bool const has_blocks = (body[16] & std::byte{2}) != std::byte{0};
    std::vector<std::byte> again(wire::entry_view::size_of(read->key(), read->value().size()));
    copy_bytes(read->signature(), byte_span{again}.last(wire::entry_view::signature_size));
    byte_view const part =
        wire::entry_view::write(again, read->owner(), read->version(), read->key(), read->value(), read->erased());
    require(!part.empty() && equal(again, body) != has_blocks);
    require(body.size() <= limits::entry);
    require(read->applies_to(read->session()) && (has_blocks || read->session() == 0));
}

void try_marks(byte_view body) {
    auto const read = wire::entry_marks_view::parse(body);
    if (!read) return;
    std::vector<std::uint32_t> marks;
    for (std::size_t i = 0; i < read->size(); ++i) {
        marks.push_back((*read)[i]);
        require(read->holds(marks.back()));
    }
    std::vector<std::byte> room(body.size() + wire::message_head);
    wire::packet_writer packet{room};
    require(wire::entry_marks_view::write(packet, read->owner(), read->answer(), read->record(), marks));
    std::vector<std::byte> known(body.begin(), body.end());
    known[8] &= std::byte{wire::entry_marks_view::answer_wanted};
    require(equal(packet.written().subspan(wire::message_head), known));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    if (size == 0) return 0;
    byte_view const body{reinterpret_cast<std::byte const*>(data + 1), size - 1};
    data[0] % 2U == 0 ? try_entry(body) : try_marks(body);
    return 0;
}
