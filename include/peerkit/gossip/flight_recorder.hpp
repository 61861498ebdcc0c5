// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Records the inputs of a node in a limited amount of memory, so that a simulator can replay them.
#ifndef PEERKIT_GOSSIP_FLIGHT_RECORDER_HPP
#define PEERKIT_GOSSIP_FLIGHT_RECORDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/output_digest.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Constants of the file format of recordings. `sim::recording_view` reads such files.
///
/// @par Example
/// @code
/// std::vector<std::byte> const dump = recorder.dump(); // begins with "peerkitR"
/// auto const sum = gossip::recording_layout::checksum(byte_view{dump}.first(dump.size() - 8)); // its last 8 bytes
/// @endcode
struct recording_layout {
    static constexpr std::string_view magic = "peerkitR";
    static constexpr std::uint8_t format = 1;
    static constexpr std::uint64_t checksum_seed = 0x7265636f72646572ULL;
    /// Size of the head of an entry: its kind, nanoseconds since the start, and `output_digest`.
    static constexpr std::size_t entry_head = 1 + 8 + 4;

    /// Returns the checksum at the end of a recording, for all bytes before it.
    [[nodiscard]] PEERKIT_DECL static std::uint64_t checksum(byte_view bytes) noexcept;
};

/// Records every input of a node, from its start on. `sim::replay` runs the node again from such a recording, step by
/// step. Create the recorder before the node, and destroy it after the node.
///
/// If the memory is full, the oldest inputs are dropped. The rest is a log that can be read, but not replayed. A quiet
/// node takes about 1 MB per hour.
///
/// A recording contains neither private keys nor network keys, but the plaintext of all packets. Protect it like the
/// traffic itself. Not thread safe: use it on the thread that runs the node.
///
/// @par Example
/// @code
/// gossip::flight_recorder recorder{std::size_t{64} << 20U}; // 64 MiB
/// config.recorder = &recorder; // a net::node_config
/// auto recorded = net::node::create(loop.get_executor(), std::move(config));
/// // start and run the node, and then
/// write_file("node.rec", recorder.dump());
/// @endcode
class flight_recorder {
public:
    /// Allocates the memory for inputs.
    explicit flight_recorder(std::size_t bytes) : ring_(bytes) {}
    flight_recorder(flight_recorder const&) = delete;
    flight_recorder& operator=(flight_recorder const&) = delete;

    /// Returns true if no input was dropped, so that the recording can be replayed.
    [[nodiscard]] bool complete() const noexcept { return dropped_ == 0; }
    /// Returns the number of inputs since the start, dropped ones included.
    [[nodiscard]] std::uint64_t inputs() const noexcept { return inputs_; }
    /// Returns the number of dropped inputs.
    [[nodiscard]] std::uint64_t dropped() const noexcept { return dropped_; }
    /// Returns how many bytes of the memory are in use.
    [[nodiscard]] std::size_t used() const noexcept { return used_; }

    /// Returns the recording as the content of a file, which `sim::recording_view` and `examples/replay.cpp` read.
    /// Empty before the node was started.
    [[nodiscard]] PEERKIT_DECL std::vector<std::byte> dump() const;

    /// Records what a policy of the node returned. The node's policies call this; it has an effect only during an input
    /// and while the node is made.
    /// @{
    PEERKIT_DECL void answered(answer_kind what);
    PEERKIT_DECL void drew(std::uint64_t word);
    PEERKIT_DECL void used_key(std::uint32_t id);
    PEERKIT_DECL void made_signature(byte_view signature);
    PEERKIT_DECL void opened(byte_view plain);
    /// @}
    /// Adds a frame to the checksum of the input, before it is encrypted.
    PEERKIT_DECL void sealing(byte_view nonce, byte_view ad, byte_view text) noexcept;

    // `node::node_core` calls the functions below.

    /// Deletes everything and begins the recording of another node.
    PEERKIT_DECL void renew() noexcept;
    /// The node is made. From now on the answers of its policies are recorded during inputs only.
    void made() noexcept { phase_ = phase::between; }
    /// Returns where to write the options of the node, before its first input.
    [[nodiscard]] byte_sink& birth() noexcept { return birth_; }
    /// Returns true if the node was started.
    [[nodiscard]] bool started() const noexcept { return start_.size() != 0; }
    /// Begins an input. Returns where to write its arguments.
    [[nodiscard]] PEERKIT_DECL byte_sink& begin(input_kind what, time_point now) noexcept;
    /// Returns the time of the last input.
    [[nodiscard]] time_point now() const noexcept { return now_; }
    /// Ends an input.
    /// @param out      the outbox to which the node has appended
    /// @param sent     number of actions in it before the input
    /// @param told     number of events in it before the input
    /// @param returned result of the function, from `output_digest::returned`
    /// @param deadline the node's next deadline
    PEERKIT_DECL void end(outbox const& out, std::size_t sent, std::size_t told, std::uint64_t returned,
                          time_point deadline);
    /// Ends an input of a function that has no outbox.
    PEERKIT_DECL void end(std::uint64_t returned, time_point deadline);

private:
    enum class phase : std::uint8_t { making, during_input, between };

    [[nodiscard]] bool listening() const noexcept { return phase_ != phase::between; }

    PEERKIT_DECL void count_sent(outbox const& out, std::size_t sent);
    PEERKIT_DECL void note_events(outbox const& out, std::size_t told);
    PEERKIT_DECL void keep(std::uint32_t digest);
    PEERKIT_DECL void store();
    PEERKIT_DECL void put(byte_view from) noexcept;
    // There is no checkpoint from which a replay could go on: it would be a second format for the whole state of a
    // node, which each change of the engine could break unnoticed.
    PEERKIT_DECL void drop_oldest() noexcept;

    std::vector<std::byte> ring_;
    std::size_t oldest_ = 0;
    std::size_t used_ = 0;
    std::uint64_t inputs_ = 0;
    std::uint64_t dropped_ = 0;
    std::uint64_t dropped_until_ = 0; ///< nanoseconds since the start
    phase phase_ = phase::making;
    input_kind kind_{};
    std::optional<std::uint32_t> key_; ///< with which the node seals
    time_point began_{};
    time_point now_{};
    byte_sink birth_;
    byte_sink start_; ///< the first entry, which is never dropped
    byte_sink body_;
    byte_sink answers_;
    byte_sink outputs_;
    byte_sink entry_;
    output_digest digest_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/flight_recorder.ipp>
#endif

#endif
