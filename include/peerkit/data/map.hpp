// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The limits, options and status of replicated and partitioned maps.
#ifndef PEERKIT_DATA_MAP_HPP
#define PEERKIT_DATA_MAP_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// The greatest size of a key.
inline constexpr std::size_t most_key = 1'024;
/// The greatest size of a value.
inline constexpr std::size_t most_value = 60'000;

/// Checks the name of a map: 1 to 40 letters, digits, '.', '_' and '-'.
/// @par Errors
/// As `check_name`.
[[nodiscard]] inline result<void> check_map_name(std::string_view name) noexcept {
    if (std::size_t const at = name.find_first_of("/:"); at != name.npos)
        return fail(core_error::bad_character, at, "name");
    return check_name(name, 40, "name");
}

/// What all maps can be given.
struct map_options {
    /// The most memory that this node uses for the map. A key counts with its value and 96 bytes.
    std::size_t max_bytes = std::size_t{512} << 20U;
    /// Where this node stores the map. Several maps may share a directory. If it is empty, the map is only in memory.
    std::string directory{};
    /// The members that may hold the map, and so read, write and erase. If it is empty, all may. Give all holders the
    /// same list.
    std::vector<node_id> holders{};
    /// How long an erased key takes memory, unless the map is full.
    duration keep_erasures = std::chrono::hours{1};
};

/// How a partitioned map is divided. All holders must have the same `copies` and `confirmations`.
struct partition_options {
    /// So many holders own each key: 1 to 8.
    std::size_t copies = 2;
    /// The write quorum, from 1 to `copies`. The default is 2, or 1 with `{.copies = 1}`.
    std::size_t confirmations = copies == 1 ? 1 : 2;
    /// With fewer live holders than `confirmations`, a write succeeds when all of them have it. Otherwise it fails.
    bool allow_fewer = false;
    /// This node's share of the keys, compared with those of the others: up to 100. With 0 it only uses the map.
    std::uint32_t weight = 1;
    /// The copies of a key go to different zones as far as possible. A holder without a zone is a zone by itself.
    std::string zone{};
    /// How long the holders wait for one that has failed, before they copy its keys to another one.
    duration wait_for_return = std::chrono::minutes{1};
    /// How long a read or write tries. It should be longer than it takes to find that a member has failed.
    duration timeout = std::chrono::seconds{10};
};

/// How long a value lives.
struct value_options {
    /// The value is erased after this time. Zero means never.
    duration time_to_live{};
    /// The value exists only while this node is a live holder, in this run.
    bool with_writer = false;
};

/// Which of the keys with a prefix a partitioned map lists.
struct list_options {
    /// So many at most.
    std::size_t most = std::numeric_limits<std::size_t>::max();
    /// Only greater keys. For the next page, pass the last key.
    std::optional<std::string> after{};
};

/// The state of a map on one node.
struct map_status {
    std::size_t keys = 0;    ///< with a value on this node
    std::size_t bytes = 0;   ///< as `map_options::max_bytes` counts them
    std::size_t holders = 0; ///< live ones, this node included
    /// For a replicated map: writes that another holder had at the latest comparison, and that this one may still lack.
    /// For a partitioned map: partitions that this node still has to receive or to hand over.
    std::uint64_t lag = 0;
    bool is_ready = false;       ///< this node has received the map, or knows the other holders
    std::optional<error> disk{}; ///< why the latest write to the disk has failed
};

} // namespace data
PEERKIT_END_NAMESPACE

#endif
