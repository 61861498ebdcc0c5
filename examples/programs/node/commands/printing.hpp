// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints lines, tables and times for people.
#ifndef PEERKIT_NODE_PRINTING_HPP
#define PEERKIT_NODE_PRINTING_HPP

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace node_program {

/// Prints a line at once, without characters that a terminal obeys.
void put_line(std::string const& line);
/// Prints data byte for byte, except on a terminal, where it is escaped like a line.
/// @throws refusal if the output cannot be written, as does `put_line`
void put_data(std::string_view bytes, std::string_view terminator = "\n");
/// Tells a person what a command has done. Prints nothing into a pipe, because scripts call these commands in loops.
void confirm(std::string const& line);
/// Prints columns as wide as their longest text. The texts may be those of other members.
void print_table(std::vector<std::vector<std::string>> rows);
/// "12.3 ms", or "-".
std::string round_trip_text(std::optional<std::uint64_t> microseconds);
/// "42 s", "5 min", "3 h" or "2 d".
std::string age_text(std::uint64_t seconds);
/// Payloads often end in a line end, and have others.
std::string on_one_line(std::string text);
/// "1 key", "2 keys"
std::string count_text(std::uint64_t count, std::string const& noun);

} // namespace node_program

#endif
