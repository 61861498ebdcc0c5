// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entries of members: copies of them, changes, and the functions that are called for changes.
#ifndef PEERKIT_NET_ENTRY_WATCH_HPP
#define PEERKIT_NET_ENTRY_WATCH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A change of one entry. The key and the value are valid during the call only.
struct entry_change {
    node_id owner{}; ///< the member whose entry it is
    std::string_view key;
    byte_view value;           ///< empty if the entry was erased
    std::uint64_t version = 0; ///< higher with each change that the owner makes
    bool erased = false;

    /// Returns the value as text, without checking it.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(value); }
};

/// A copy of one entry.
struct entry_info {
    node_id owner{}; ///< the member whose entry it is
    std::string key;
    std::vector<std::byte> value;
    std::uint64_t version = 0; ///< higher with each change that the owner makes

    /// Returns the value as text, without checking it.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(value); }
};

/// The type of the function that is called for changes of entries; see `node_base::on_entry`.
using entry_handler = plain_function<entry_change const&>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
