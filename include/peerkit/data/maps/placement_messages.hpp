// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages that assign the partitions of a map to nodes and coordinate their handoff.
#ifndef PEERKIT_DATA_MAPS_PLACEMENT_MESSAGES_HPP
#define PEERKIT_DATA_MAPS_PLACEMENT_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

inline constexpr std::size_t partition_count = 1'024;

/// The `participant_entry::part` of a partitioned map.
struct placement_entry {
    static constexpr std::size_t max_replication_factor = 8;
    static constexpr std::uint32_t max_weight = 100;

    std::size_t replication_factor = 0;
    std::size_t write_quorum = 0;
    std::uint32_t weight = 0;
    bool may_have_data = false; ///< a node with weight 0 can still have partitions to hand off
    std::string zone{};
    /// Identifies the node's files, whichever identity opens them; 0 if it has none. The encoding ends before this
    /// field in the stored roster entry of a node that ran release 0.2.
    std::optional<std::uint64_t> storage_id{};
    bool fails_on_loss = false;
    bool is_restarting = false; ///< the node is about to stop, and will return with its files
    bool is_standby = false;    ///< its weight is 0 only while its disk fails and the others can do without it
    /// Identifies the creation of the map that the node's evidence stems from; 0 until it has shared that with a peer.
    /// The encoding ends before this field in the stored roster entry of a node that ran release 0.3.
    std::optional<std::uint64_t> history{};
    std::uint64_t lost_partitions = 0; ///< in a loss that nobody has accepted
    std::uint64_t lost_until = 0;      ///< when that loss ceases to block backups, as Unix time in microseconds

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<placement_entry> parse(byte_view bytes);
};

struct partition_fingerprint {
    std::size_t partition = 0;
    std::uint64_t fingerprint = 0;
};

/// How much of a partition's history a replica is known to contain.
enum class evidence : std::uint8_t {
    none,    ///< it does not descend from a complete replica
    stored,  ///< it was complete at some time before its node restarted
    behind,  ///< it was complete, but may have missed writes whose replicas are no longer in the view
    current, ///< any acknowledged write that it lacks is on another node in the view
};

/// Asks about the receiver's replicas of the sender's partitions, and acknowledges those already merged from it.
struct survey_request {
    static constexpr request_kind kind = request_kind::survey;

    std::uint64_t view = 0;
    std::uint64_t known_digest = 0; ///< of the previous response, whose list the receiver need not repeat
    std::vector<partition_fingerprint> merged{};

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<survey_request> parse(byte_view bytes);
};

/// What a storage node knows about the map as a whole.
struct node_report {
    bool has_history = false;     ///< the map is not new
    bool is_waiting = false;      ///< an absent node may still return with data
    bool is_receiving = false;    ///< it has yet to receive a partition that the view can supply
    bool has_unavailable = false; ///< it owns a partition that the view cannot supply
    bool is_established = false;  ///< it has seen the whole map complete since it started, so its roster is up to date
    std::uint8_t absent = 0;      ///< the number of absent nodes on its roster, awaited or not
};

struct survey_response {
    struct replica_summary {
        std::size_t partition = 0;
        std::uint64_t fingerprint = 0; ///< 0 for an empty replica
        evidence basis = evidence::none;
    };

    std::uint64_t clock = 0; ///< Unix time in microseconds
    node_report report{};
    std::uint64_t digest = 0; ///< of the list, which is omitted if this equals `known_digest`
    std::vector<replica_summary> replicas{};

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<survey_response> parse(byte_view bytes);
};

/// An operator's decision to stop waiting for an absent node.
struct forget_replica_request {
    static constexpr request_kind kind = request_kind::forget_replica;

    std::optional<node_id> node{}; ///< nullopt forgets all absent nodes, and accepts the loss of their partitions

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<forget_replica_request> parse(byte_view bytes) noexcept;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/placement_messages.ipp>
#endif

#endif
