// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the list of seeds that are known to fail.
#ifndef PEERKIT_TESTS_SIM_SWEEP_EXPECTED_FAILURES_HPP
#define PEERKIT_TESTS_SIM_SWEEP_EXPECTED_FAILURES_HPP

#include <cstdint>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <utility>

namespace sweep {

/// Comma-separated anomalies by mode and seed.
using expected_failures = std::map<std::pair<std::string, std::uint64_t>, std::string>;

/// Each line is empty, a # comment, or "MODE SEED ANOMALIES CAUSE...". Returns nothing if the file cannot be read, a
/// line is incomplete, or a seed is listed twice.
[[nodiscard]] inline std::optional<expected_failures> read_expected_failures(std::string const& path) {
    std::ifstream file{path};
    expected_failures listed;
    for (std::string line; std::getline(file, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        std::istringstream words{line};
        std::string mode, anomalies, cause;
        std::uint64_t seed = 0;
        if (!(words >> mode >> seed >> anomalies >> cause) || !listed.try_emplace({mode, seed}, anomalies).second)
            return std::nullopt;
    }
    return file.eof() ? std::optional{listed} : std::nullopt;
}

} // namespace sweep

#endif
