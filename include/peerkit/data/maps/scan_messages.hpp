// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages that list and watch the keys of a partitioned map by prefix.
#ifndef PEERKIT_DATA_MAPS_SCAN_MESSAGES_HPP
#define PEERKIT_DATA_MAPS_SCAN_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/maps/map_record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// Returns the smallest key greater than `key`, which is where a scan resumes.
[[nodiscard]] inline std::string key_after(std::string_view key) { return std::string{key} + '\0'; }

/// Asks for a `key_page` from the partitions whose primary is the receiver. `export_keys` has the same body without a
/// prefix, and returns the keys and values of backup entries.
struct list_keys_request {
    static constexpr request_kind kind = request_kind::list_keys;

    std::uint64_t view = 0;
    std::string_view prefix{};
    std::string_view first{}; ///< inclusive
    std::uint64_t limit = 0;  ///< the maximum number of keys, at least 1

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<list_keys_request> parse(byte_view bytes) noexcept;
};

enum class watch_step : std::uint8_t { poll, open, close };

/// One step of a watch session. The response is a `key_page` of the changes since the last step, or empty for `close`.
struct poll_changes_request {
    static constexpr request_kind kind = request_kind::poll_changes;

    watch_step step{};
    std::uint64_t watcher_id = 0;
    std::uint64_t session_id = 0;
    /// @name Only for `watch_step::open`
    /// @{
    std::uint64_t view = 0;
    std::uint64_t token = 0; ///< the sender's, for addressing a `wake_watcher_request`
    std::string_view prefix{};
    /// @}

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<poll_changes_request> parse(byte_view bytes) noexcept;
};

/// Tells an idle watcher to poll. The response is empty.
struct wake_watcher_request {
    static constexpr request_kind kind = request_kind::wake_watcher;

    std::uint64_t watcher_id = 0;

    void write(byte_sink& out) const { out.varint(watcher_id); }
    [[nodiscard]] PEERKIT_DECL static std::optional<wake_watcher_request> parse(byte_view bytes) noexcept;
};

/// Keys in ascending order. A page owns its strings, because a listing keeps it until every primary has responded.
struct key_page {
    struct entry {
        std::string key;
        std::optional<std::string> value; ///< nullopt if a watched key has disappeared
    };

    std::vector<entry> entries{};
    bool has_more = false; ///< implies that `entries` is not empty

    /// Requires the keys to start with `prefix` and to ascend strictly from `first`, so that the scan advances.
    [[nodiscard]] PEERKIT_DECL static std::optional<key_page> parse(byte_view bytes, std::string_view prefix,
                                                                    std::string_view first,
                                                                    std::size_t max_key_size = map_key::max_size);
};

/// Encodes a `key_page` of up to `limits::payload` bytes, including its envelope.
class key_page_builder {
public:
    explicit key_page_builder(byte_sink envelope) noexcept : payload_{std::move(envelope)} {}

    /// Returns false if the entry does not fit. The first one always does.
    [[nodiscard]] PEERKIT_DECL bool add(std::string_view key, std::optional<std::string_view> value);
    [[nodiscard]] PEERKIT_DECL std::vector<std::byte> finish(bool has_more);

private:
    byte_sink payload_;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/scan_messages.ipp>
#endif

#endif
