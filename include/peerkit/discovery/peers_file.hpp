// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for a file with a list of peers.
#ifndef PEERKIT_DISCOVERY_PEERS_FILE_HPP
#define PEERKIT_DISCOVERY_PEERS_FILE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `peers_file`.
struct peers_file_options {
    std::string path{};
    std::uint16_t default_port = default_gossip_port;   ///< for entries without a port
    own_identity self{};                                ///< this node, which is left out
    duration resolve_timeout = std::chrono::seconds{5}; ///< for each host name
    std::size_t max_entries = 1024;
    std::size_t max_bytes = std::size_t{1} << 20U; ///< limit for the size of the file
};

/// Finds the peers of a file, written as `parse_peers` reads it. The file may change while the node runs; the strategy
/// notices that within about a second.
///
/// The last valid list stays in use while the file is missing, unreadable, blank, too large or has an invalid entry.
/// Before there was a valid list, the valid entries are used, and a file that cannot be read makes the run fail. Host
/// names are looked up as in `static_list`. To replace the whole list at once, write another file and rename it.
///
/// @par Example
/// @code
/// config.discovery = *discovery::peers_file::make({.path = "/etc/peerkit/peers.txt"});
/// @endcode
class peers_file {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_option` for an empty path or a default port of 0.
    [[nodiscard]] static result<peers_file> make(peers_file_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "file"; }

    [[nodiscard]] step begin(time_point);

    [[nodiscard]] step resume(ticket which, outcome got, time_point now);
    /// @}

    /// Returns the number of entries in use, including this node.
    [[nodiscard]] std::size_t size() const noexcept { return source_.size(); }

private:
    explicit peers_file(peers_file_options&& options);

    [[nodiscard]] step take(outcome const& got, time_point now);

    std::string path_;
    std::size_t max_bytes_;
    entry_source source_;
    std::optional<file_stamp> stamp_; ///< of what was read in this run; none: the file was not there
    bool watched_ = false;
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE result<peers_file> peers_file::make(peers_file_options options) {
    if (options.path.empty()) return fail(discovery_error::bad_option, 0, "path");
    if (options.default_port == 0) return fail(discovery_error::bad_option, 0, "default port");
    return peers_file{std::move(options)};
}

PEERKIT_INLINE step peers_file::begin(time_point) {
    watched_ = false;
    return source_.ask(read_file{path_, max_bytes_});
}

PEERKIT_INLINE step peers_file::resume(ticket which, outcome got, time_point now) {
    step next = source_.takes(which) ? take(got, now) : source_.resume(which, std::move(got));
    if (!next.ended() || !watched_) return next;
    return std::move(next).watching(watch_file{path_, stamp_});
}

PEERKIT_INLINE peers_file::peers_file(peers_file_options&& options)
    : path_{std::move(options.path)}, max_bytes_{options.max_bytes},
      source_{lookup_options_of(options, provenance::file),
              {options.default_port, options.max_entries, options.max_bytes}} {}

PEERKIT_INLINE step peers_file::take(outcome const& got, time_point now) {
    if (auto const* const file = std::get_if<file_text>(&got)) {
        watched_ = true;
        stamp_ = file->stamp;
        bool const is_blank = file->text.find_first_not_of(" \t\r\n") == std::string::npos;
        return is_blank && source_.size() != 0 ? source_.keep(discovery_error::empty_document, path_, now)
                                               : source_.read(file->text, path_, now);
    }
    error const why = why_not(got);
    // A file that is there but cannot be read has no known state whose change could be watched for.
    watched_ = why == discovery_error::unavailable &&
               (why.position() == static_cast<std::uint64_t>(std::errc::no_such_file_or_directory) ||
                why.position() == static_cast<std::uint64_t>(std::errc::not_a_directory));
    stamp_.reset();
    return source_.keep(why, path_, now);
}
#endif

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
