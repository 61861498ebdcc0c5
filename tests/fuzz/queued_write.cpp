// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the writes a replica keeps in its database: what is accepted is within bounds and is stored as the same bytes.
#include <peerkit/registry_server/detail/queued_write.hpp>

#include <cstddef>
#include <cstdint>
#include <variant>

namespace {

void require(bool holds) {
    if (!holds) __builtin_trap();
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    namespace registry = peerkit::registry;
    peerkit::byte_view const stored{reinterpret_cast<std::byte const*>(data), size};
    auto const write = registry::queued_write::decode(7, stored);
    if (!write) {
        require(write.error() == registry::registry_error::malformed);
        require(write.error().position() <= size && !write.error().field().empty());
        return 0;
    }
    require(write->number == 7);
    if (auto const* const made = std::get_if<registry::registration>(&write->what)) {
        require(write->id() == peerkit::wire::record_view::parse(made->record)->id());
        require(made->domain.size() <= registry::max_domain && made->registry.size() <= registry::max_registry_text);
        require(made->found_by.size() <= registry::max_found_by);
    }
    require(peerkit::equal(write->encode(), stored));
    return 0;
}
