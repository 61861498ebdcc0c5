// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads tables of peers, as spreadsheets save them.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_TABLE_HPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_TABLE_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/peer_words.hpp>
#include <peerkit/discovery/detail/peers_found.hpp>
#include <peerkit/discovery/peer_entry.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {
namespace detail {

/// What the names of columns are compared with, in the order in which they are preferred.
inline constexpr std::array<std::string_view, 20> host_names{
    "address",     "ip",       "ipaddress", "ipaddr", "ipv4",    "ipv4address", "ipv6",
    "ipv6address", "host",     "hostname",  "fqdn",   "dnsname", "endpoint",    "machine",
    "servername",  "nodename", "server",    "node",   "peer",    "name"};

/// Those that hosts have as well.
inline constexpr std::array<std::string_view, 3> names_of_hosts{"server", "node", "peer"};

/// Letters in lower case and digits; nothing else.
[[nodiscard]] PEERKIT_DECL std::string bare_name(std::string_view name);

[[nodiscard]] inline bool has_capital(std::string_view text) noexcept {
    return std::any_of(text.begin(), text.end(), [](char c) { return c >= 'A' && c <= 'Z'; });
}

/// How surely a name stands above hosts.
enum class host_heading : std::uint8_t {
    no,
    maybe, ///< "server": a host may have this name, too
    yes,   ///< "address", "Hostname", "IP Address", "Server"
};

/// Case, blanks and signs do not matter.
[[nodiscard]] PEERKIT_DECL host_heading heading_kind(std::string_view name);

/// The names of values, and which of them are the host and the port.
class peer_row {
public:
    peer_row() = default;
    /// An empty name is that of no value.
    PEERKIT_DECL explicit peer_row(std::vector<std::string> names);

    [[nodiscard]] std::vector<std::string> const& names() const noexcept { return names_; }
    [[nodiscard]] host_heading has_host() const noexcept { return host_; }
    [[nodiscard]] bool has_port() const noexcept { return port_ != names_.size(); }

    /// Returns true if there is a host among the values, and a name for each of them.
    [[nodiscard]] bool fits(std::vector<std::string> const& values) const noexcept {
        return values.size() <= names_.size() && std::any_of(hosts_.begin(), hosts_.end(), [&values](std::size_t i) {
                   return i < values.size() && !values[i].empty();
               });
    }
    /// Adds the peer that has these values, or refuses it. The host is the first value in the order address, host name,
    /// other name. All others are labels, as far as labels can have their names.
    PEERKIT_DECL void read(std::vector<std::string> values, std::uint16_t default_port, entry_place const& at,
                           peers_found& into) const;

private:
    /// The position of an error in a value says nothing about the row.
    [[nodiscard]] static error of_row(error const& why) noexcept { return why.at(0, why.field().data()); }

    std::vector<std::string> names_;
    std::vector<std::size_t> hosts_; ///< indexes of what may be the host, the best first
    std::size_t port_ = 0;
    host_heading host_ = host_heading::no;
};

/// What a table of peers has in its columns.
struct table_columns {
    peer_row row{};
    char separator = ','; ///< ' ': any number of blanks
    std::size_t line = 1; ///< of the names
};

/// Moves from the end of a line, or of the text, to the next line. Lines end with LF, CRLF or CR.
constexpr void pass_line_end(std::string_view text, std::size_t& at) noexcept {
    if (at < text.size() && text[at++] == '\r' && at < text.size() && text[at] == '\n') ++at;
}

/// One row of a table: its cells, without quotes.
class table_line {
public:
    /// Reads the row at `at` and moves behind it. A cell in quotes may have line ends, which become blanks.
    PEERKIT_DECL table_line(std::string_view text, std::size_t& at, char separator);
    [[nodiscard]] std::vector<std::string>& cells() noexcept { return cells_; }
    /// Returns the row as written.
    [[nodiscard]] std::string_view text() const noexcept { return text_; }
    /// Returns the number of lines that the row takes.
    [[nodiscard]] std::size_t lines() const noexcept { return lines_; }
    /// Returns true if a cell without quotes contains " # ". Spreadsheets mean that as text, and people as a comment.
    [[nodiscard]] bool may_have_comment() const noexcept { return may_have_comment_; }
    /// Returns true if the row has no text, or only a line that is drawn with signs.
    [[nodiscard]] bool is_blank() const noexcept {
        return std::all_of(cells_.begin(), cells_.end(),
                           [](std::string const& cell) { return cell.find_first_not_of("-=+:") == std::string::npos; });
    }

private:
    /// True if a '#' is the next thing from `at` on. After a closing quote, that can only be a comment.
    [[nodiscard]] PEERKIT_DECL static bool has_comment_at(std::string_view text, std::size_t at,
                                                          char separator) noexcept;
    /// The end of a cell that begins with the quote at `at`; none if no quote closes it.
    [[nodiscard]] PEERKIT_DECL static std::size_t find_closing(std::string_view text, std::size_t at,
                                                               char separator) noexcept;
    PEERKIT_DECL void take_quoted(std::string_view quoted);

    std::vector<std::string> cells_;
    std::string_view text_;
    std::size_t lines_ = 1;
    bool may_have_comment_ = false;
};

/// The columns of a table, if the text is one: one of its first lines consists of names, that of a host among them.
[[nodiscard]] PEERKIT_DECL std::optional<table_columns> find_columns(std::string_view text);

/// Reads the rows of a table of peers.
[[nodiscard]] PEERKIT_DECL result<parsed_peers> read_table(std::string_view text, peers_text_options const& options,
                                                           table_columns const& columns);

} // namespace detail
} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peers_table.ipp>
#endif

#endif
