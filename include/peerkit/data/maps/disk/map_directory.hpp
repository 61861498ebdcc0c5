// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The file operations that a persistent map needs, on a real or simulated disk.
#ifndef PEERKIT_DATA_MAPS_DISK_MAP_DIRECTORY_HPP
#define PEERKIT_DATA_MAPS_DISK_MAP_DIRECTORY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Each function has the contract of its namesake in `state_directory`.
class map_directory {
public:
    virtual ~map_directory() = default;

    [[nodiscard]] virtual result<bool> exists(std::string const& name) const = 0;
    [[nodiscard]] virtual result<bool> read_parts(std::string const& name,
                                                  std::function<void(byte_view)> const& consume) const = 0;
    [[nodiscard]] virtual result<void> replace(std::string const& name, std::string_view content) = 0;
    [[nodiscard]] virtual result<bool> append(std::string const& name, std::uint64_t offset, byte_view bytes) = 0;
    [[nodiscard]] virtual result<void> rename(std::string const& from, std::string const& to) = 0;
    [[nodiscard]] virtual result<void> remove(std::string const& name) = 0;
    [[nodiscard]] virtual result<void> sync() = 0;
};

} // namespace store
PEERKIT_END_NAMESPACE

#endif
