// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Aligns columns, and removes characters that a terminal obeys.
#include "printing.hpp"

#include <node/common/exit_codes.hpp>
#include <process/system.hpp>

#include <peerkit/core/explain.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstring>

namespace node_program {

namespace {

void write_output(std::string const& bytes) {
    if (std::fwrite(bytes.data(), 1, bytes.size(), stdout) != bytes.size() || std::fflush(stdout) != 0)
        throw refusal{exit_failed, std::string{"cannot write to standard output: "} + std::strerror(errno)};
}

} // namespace

void put_line(std::string const& line) { write_output(peerkit::printable(line) + '\n'); }

void put_data(std::string_view bytes, std::string_view terminator) {
    if (process::prints_to_terminal()) return put_line(std::string{bytes});
    write_output(std::string{bytes}.append(terminator));
}

void confirm(std::string const& line) {
    if (process::prints_to_terminal()) put_line(line);
}

void print_table(std::vector<std::vector<std::string>> rows) {
    auto const width = [](std::string const& text) { // in characters, not in bytes
        return static_cast<std::size_t>(
            std::count_if(text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) >> 6U) != 2; }));
    };
    std::vector<std::size_t> widths(rows.front().size());
    for (auto& row : rows) {
        for (std::string& cell : row) cell = peerkit::printable(cell);
        for (std::size_t i = 0; i + 1 < row.size(); ++i) widths[i] = std::max(widths[i], width(row[i]));
    }
    for (auto const& row : rows) {
        std::string line;
        for (std::size_t i = 0; i < row.size(); ++i) {
            line += row[i];
            if (i + 1 < row.size()) line.append(widths[i] - width(row[i]) + 2, ' ');
        }
        line.erase(line.find_last_not_of(' ') + 1);
        std::puts(line.c_str());
    }
}

std::string round_trip_text(std::optional<std::uint64_t> microseconds) {
    if (!microseconds) return "-";
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.1f ms", static_cast<double>(*microseconds) / 1000);
    return text.data();
}

std::string age_text(std::uint64_t seconds) {
    constexpr std::uint64_t minute = 60, hour = 60 * minute, day = 24 * hour;
    if (seconds < 2 * minute) return std::to_string(seconds) + " s";
    if (seconds < 2 * hour) return std::to_string(seconds / minute) + " min";
    return seconds < 2 * day ? std::to_string(seconds / hour) + " h" : std::to_string(seconds / day) + " d";
}

std::string on_one_line(std::string text) {
    std::replace_if(text.begin(), text.end(), [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
    return text;
}

std::string count_text(std::uint64_t count, std::string const& noun) {
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

} // namespace node_program
