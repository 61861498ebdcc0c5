// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages that read, write and replicate single keys of a partitioned map, and their batch framing.
#ifndef PEERKIT_DATA_MAPS_KEY_MESSAGES_HPP
#define PEERKIT_DATA_MAPS_KEY_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/maps/map_record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// The body of a request for single keys: length-prefixed calls of the request's kind.
struct call_batch_request {
    static constexpr std::size_t max_calls = 128;
    static constexpr std::size_t call_overhead = 3; ///< the longest length prefix

    std::size_t count = 0;
    byte_view calls{};

    static void append(byte_sink& out, byte_view encoded_call) { out.block(encoded_call); }
    /// Checks only the framing, so that a malformed call does not fail the rest of its batch.
    [[nodiscard]] PEERKIT_DECL static std::optional<call_batch_request> parse(byte_view bytes) noexcept;
    /// Calls `visit(index, std::optional<Call>)` for each call, with nullopt if it is malformed.
    template <typename Call, typename Visit>
    void for_each(Visit const& visit) const {
        byte_reader in{calls};
        for (std::size_t index = 0; index < count; ++index) visit(index, Call::parse(read_block(in)));
    }
};

/// The results of a batch in any order, each as its call's index and a length-prefixed `response_envelope`.
struct call_batch_response {
    byte_view results{};

    /// Appends a result to the payload in `out`, or omits it if it would exceed `limits::payload`.
    /// @{
    template <typename Response>
    static void append(byte_sink& out, std::size_t index, Response const& response) {
        if (!begin_result(out, index, response_envelope::header_size + response.size())) return;
        response_envelope{}.write(out);
        response.write(out);
    }
    static void append_envelope(byte_sink& out, std::size_t index, byte_view envelope) {
        if (begin_result(out, index, envelope.size())) out.raw(envelope);
    }
    /// @}

    /// Requires the indexes to be distinct and below `call_count`.
    [[nodiscard]] PEERKIT_DECL static std::optional<call_batch_response> parse(byte_view bytes,
                                                                               std::size_t call_count) noexcept;
    /// Calls `visit(index, envelope)` for each result.
    template <typename Visit>
    void for_each(Visit const& visit) const {
        for (byte_reader in{results}; in && in.remaining() != 0;) {
            std::size_t const index = in.u8();
            visit(index, read_block(in));
        }
    }

private:
    [[nodiscard]] PEERKIT_DECL static bool begin_result(byte_sink& out, std::size_t index, std::size_t size);
};

/// `read_ttl` has the same body, and returns the TTL in nanoseconds as 8 big-endian bytes.
struct read_key_request {
    static constexpr request_kind kind = request_kind::read_key;
    static constexpr std::size_t max_overhead = 3; ///< the encoded size, excluding the name

    std::string_view name{}; ///< a key, or the name of a counter
    bool is_counter = false;

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<read_key_request> parse(byte_view bytes) noexcept;
};

struct read_key_response {
    std::optional<std::string_view> value{}; ///< for a counter, its sum as 8 big-endian bytes

    [[nodiscard]] std::size_t size() const noexcept { return 1 + (value ? value->size() : 0); }
    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<read_key_response> parse(byte_view bytes) noexcept;
};

/// Identifies one write to a counter's total.
struct total_version {
    static constexpr std::size_t size = 24;

    std::uint64_t timestamp = 0, writer = 0, sequence = 0;

    [[nodiscard]] static total_version of(map_record const& total) noexcept {
        return {total.timestamp, total.writer, total.sequence};
    }
    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] static total_version read(byte_reader& in) noexcept { return {in.u64(), in.u64(), in.u64()}; }
};

/// Asks the primary to set or erase a key. `expire_key` has the same body without a value, changes only the TTL, and
/// returns a `read_key_response` with an empty value if the key exists.
struct write_key_request {
    static constexpr request_kind kind = request_kind::write_key;
    static constexpr std::size_t max_overhead =
        24 + total_version::size; ///< the encoded size, excluding the key and value

    std::uint64_t expected_arrival = 0; ///< Unix time in microseconds, by the primary's clock
    map_key key{};
    std::string_view value{}; ///< as stored, so an ephemeral value starts with a token
    duration ttl{};           ///< zero for no expiry
    bool is_erase = false;
    bool is_ephemeral = false;
    bool allow_fewer = false; ///< succeed even if there are fewer owners than the write quorum
    /// For a counter, the total that this one builds on. If that has been erased, the write is not applied.
    std::optional<total_version> base{};

    /// @param value_prefix is prepended to `value`, which saves copying an ephemeral value to add its token
    PEERKIT_DECL void write(byte_sink& out, std::string_view value_prefix = {}) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<write_key_request> parse(byte_view bytes) noexcept;
    /// Updates an encoded request in place. No other field changes between attempts.
    static void set_expected_arrival(std::span<std::byte> encoded, std::uint64_t time) noexcept {
        store_big(encoded.data(), time);
    }
};

/// The result of a `write_key` call that sets a counter's total. It has no version if the base was erased.
struct total_response {
    std::optional<total_version> stored{};
    bool is_base_erased = false;

    [[nodiscard]] std::size_t size() const noexcept { return 1 + (stored ? total_version::size : 0); }
    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static total_response parse(byte_view bytes) noexcept;
};

/// Tells a participant that a restore has replaced these counters, so that its cached totals are out of date.
struct reload_totals_request {
    static constexpr request_kind kind = request_kind::reload_totals;

    std::vector<std::string> names{};

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<reload_totals_request> parse(byte_view bytes);
};

/// Lists the totals that make up a counter, in the order of their slots.
struct list_totals_request {
    static constexpr request_kind kind = request_kind::list_totals;
    static constexpr std::uint16_t max_limit = 1'000;

    std::string_view name{};
    std::uint64_t first_slot = 0;
    std::uint16_t limit = max_limit;

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<list_totals_request> parse(byte_view bytes) noexcept;
};

struct list_totals_response {
    struct total {
        std::uint64_t slot = 0, sum = 0;
        bool expires = false;
        total_version version{};
    };

    std::vector<total> totals{};

    [[nodiscard]] std::size_t size() const noexcept { return totals.size() * (17 + total_version::size); }
    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<list_totals_response> parse(byte_view bytes);
};

/// Fetches one key of a partition that the sender is still receiving. It is not batched.
struct fetch_record_request {
    static constexpr request_kind kind = request_kind::fetch_record;

    map_key key{};

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<fetch_record_request> parse(byte_view bytes) noexcept;
};

struct fetch_record_response {
    std::optional<map_record> record{};
    version_entries versions{}; ///< the partition's version vector; sent empty if it would exceed `limits::payload`

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<fetch_record_response> parse(byte_view bytes);
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/key_messages.ipp>
#endif

#endif
