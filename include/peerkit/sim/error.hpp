// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Errors of the simulated network, and of recordings of nodes.
#ifndef PEERKIT_SIM_ERROR_HPP
#define PEERKIT_SIM_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Errors that the simulated network reports to nodes, and errors of recordings.
enum class sim_error : std::uint16_t {
    connection_refused = 1, ///< The machine is up, but no process listens there.
    connection_timed_out,   ///< No answer came, or nothing got through for too long.
    connection_reset,       ///< The other side has ended, or closed with unread data.
    discovery_unavailable,  ///< The scripted discovery has no answer.
    not_a_recording,        ///< The bytes are not a recording of a node.
    recording_version,      ///< This version cannot read the format of the recording. Position: number of the format.
    recording_damaged,      ///< The checksum at the end of the recording is wrong.
    bad_recording,          ///< The recording has impossible content. Position: where.
    recording_truncated,    ///< The first inputs are missing, so the recording cannot be replayed. Position: how many.
    recorded_elsewhere,     ///< In a replay: an error of a layer that is not there. Position: its value.
    other_suite,            ///< The recorded node had another sealing suite. Position: its number.
    other_protocol,         ///< The recorded node spoke another version of the protocol. Position: that version.
};

} // namespace sim

template <>
struct domain_of<sim::sim_error> {
    using enum sim::sim_error;
    using enum error_detail;
    static constexpr detail::error_row<sim::sim_error, error_detail::unspecified> rows[]{
        {{}, "unknown simulation error"},
        {connection_refused, "nothing listens there"},
        {connection_timed_out, "there was no answer, or nothing arrived for too long"},
        {connection_reset, "the other side has stopped, or closed the connection with data unread"},
        {discovery_unavailable, "the scripted discovery has no answer"},
        {not_a_recording, "the file is not a recording"},
        {recording_version, "this release does not know the format of the recording", version},
        {recording_damaged, "the recording is damaged: its checksum is wrong"},
        {bad_recording, "the recording contains invalid data", offset},
        {recording_truncated, "the recording lacks its beginning, so it cannot be replayed", count},
        {recorded_elsewhere, "the recorded node received an external error"},
        {other_suite, "the recorded node used a different cipher suite", version},
        {other_protocol, "the recorded node spoke another version of the protocol; replay it with its own release",
         version},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("sim");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
