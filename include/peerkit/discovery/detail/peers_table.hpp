// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads peers whose values have names: the rows of a table, as spreadsheets save it, and the mappings of YAML and JSON.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_TABLE_HPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_TABLE_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/utf8.hpp>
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

// ---- Peers with named values: rows of a table, and mappings of YAML ------------------------------------------------

/// What the names of columns are compared with, in the order in which they are preferred.
inline constexpr std::array<std::string_view, 20> host_names{
    "address",     "ip",       "ipaddress", "ipaddr", "ipv4",    "ipv4address", "ipv6",
    "ipv6address", "host",     "hostname",  "fqdn",   "dnsname", "endpoint",    "machine",
    "servername",  "nodename", "server",    "node",   "peer",    "name"};

/// Those that hosts have as well.
inline constexpr std::array<std::string_view, 3> names_of_hosts{"server", "node", "peer"};

/// Letters in lower case and digits; nothing else.
[[nodiscard]] inline std::string bare_name(std::string_view name) {
    std::string bare;
    for (char const c : name) {
        if (peerkit::detail::is_alphanumeric(c)) bare += peerkit::detail::to_lower(c);
    }
    return bare;
}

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
[[nodiscard]] inline host_heading heading_kind(std::string_view name) {
    std::string const bare = bare_name(name);
    if (std::find(host_names.begin(), host_names.end(), bare) == host_names.end()) return host_heading::no;
    // Hosts are rarely written in capitals, and headings often.
    bool const may_be_host = std::find(names_of_hosts.begin(), names_of_hosts.end(), bare) != names_of_hosts.end();
    return may_be_host && !has_capital(name) ? host_heading::maybe : host_heading::yes;
}
/// Returns true for names that stand above several hosts, such as "peers".
[[nodiscard]] inline bool heads_a_list(std::string_view name) {
    std::string const bare = bare_name(name);
    constexpr std::array<std::string_view, 8> all{"peers",   "hosts",   "nodes",     "servers",
                                                  "members", "targets", "addresses", "machines"};
    return std::find(all.begin(), all.end(), bare) != all.end();
}

/// The names of values, and which of them are the host and the port.
class peer_row {
public:
    peer_row() = default;
    /// An empty name is that of no value.
    explicit peer_row(std::vector<std::string> names) : names_{std::move(names)}, port_{names_.size()} {
        std::vector<std::string> bare;
        for (std::string const& name : names_) bare.push_back(bare_name(name));
        for (std::string_view const wanted : host_names) {
            for (std::size_t i = 0; i < bare.size(); ++i) {
                if (bare[i] != wanted) continue;
                hosts_.push_back(i);
                host_ = std::max(host_, heading_kind(names_[i]));
            }
        }
        for (std::string_view const wanted : {"port", "gossipport", "portnumber"}) {
            auto const found = std::find(bare.begin(), bare.end(), wanted);
            if (!has_port()) port_ = static_cast<std::size_t>(found - bare.begin());
        }
    }

    [[nodiscard]] std::vector<std::string> const& names() const noexcept { return names_; }
    [[nodiscard]] host_heading has_host() const noexcept { return host_; }
    [[nodiscard]] bool has_port() const noexcept { return port_ != names_.size(); }
    /// Returns true if there is a host, and not only a "name", which other things have as well.
    [[nodiscard]] bool is_surely_peer() const noexcept {
        return host_ == host_heading::yes && names_[hosts_.front()] != "name";
    }

    /// Returns true if there is a host among the values, and a name for each of them.
    [[nodiscard]] bool fits(std::vector<std::string> const& values) const noexcept {
        return values.size() <= names_.size() && std::any_of(hosts_.begin(), hosts_.end(), [&values](std::size_t i) {
                   return i < values.size() && !values[i].empty();
               });
    }
    /// Adds the peer that has these values, or refuses it. The host is the first value in the order address, host name,
    /// other name. All others are labels, as far as labels can have their names.
    void read(std::vector<std::string> values, std::uint16_t default_port, entry_place const& at,
              peers_found& into) const {
        if (values.size() > names_.size()) {
            return into.refuse(at, {core_error::too_long, values.size(), "cells"},
                               "there are more cells than the first line has names");
        }
        values.resize(names_.size());
        auto const filled =
            std::find_if(hosts_.begin(), hosts_.end(), [&](std::size_t i) { return !values[i].empty(); });
        if (filled == hosts_.end()) {
            return into.refuse(at, {core_error::empty, 0, "host"},
                               "write a host: \"" + names_[hosts_.front()] + "\" is empty");
        }
        std::string const& host = values[*filled];
        std::string port = has_port() ? values[port_] : std::string{};
        auto there = read_place(host, port.empty() ? default_port : std::uint16_t{0});
        if (!there) return into.refuse(at, of_row(there.error()), peer_advice(host, there.error()));
        if (!port.empty()) {
            // Programs may take a column for numbers with fractions.
            if (port.ends_with(".0")) port.resize(port.size() - 2);
            auto const number = parse_port(port);
            bool const is_another = number && there->port() != 0 && there->port() != *number;
            if (!number || *number == 0 || is_another) {
                return into.refuse(at, {core_error::bad_port, 0, "port"},
                                   is_another ? "there are two ports" : "the port has to be a number from 1 to 65535");
            }
            there = endpoint::parse(host, *number);
        }
        peer_entry made{*there, {}};
        std::string left_out;
        for (std::size_t i = 0; i < values.size(); ++i) {
            bool const can_be_label = check_name(names_[i], limits::label_key, "label key").has_value();
            if (i == *filled || i == port_ || values[i].empty() || !can_be_label) continue;
            std::replace(values[i].begin(), values[i].end(), '\t', ' ');
            auto const ok = add_label(made, {names_[i], std::move(values[i])});
            if (ok) continue;
            std::string advice = peer_advice({}, ok.error());
            if (ok.error() != core_error::too_long) return into.refuse(at, of_row(ok.error()), std::move(advice));
            if (left_out.empty()) left_out = "read without \"" + names_[i] + "\": " + advice;
        }
        if (!left_out.empty()) into.doubt(at, {core_error::too_long, 0, "labels"}, std::move(left_out));
        into.add(std::move(made));
    }

private:
    /// The position of an error in a value says nothing about the row.
    [[nodiscard]] static error of_row(error const& why) noexcept { return why.at(0, why.field().data()); }

    std::vector<std::string> names_;
    std::vector<std::size_t> hosts_; ///< indexes of what may be the host, the best first
    std::size_t port_ = 0;
    host_heading host_ = host_heading::no;
};

// ---- Tables ---------------------------------------------------------------------------------------------------------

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
    table_line(std::string_view text, std::size_t& at, char separator) {
        auto const separates = [separator](char c) { return c == separator || (separator == ' ' && c == '\t'); };
        cells_.emplace_back();
        std::size_t const begin = at;
        while (at < text.size() && text[at] != '\n' && text[at] != '\r') {
            char const c = text[at];
            bool const begins_cell = cells_.back().find_first_not_of(" \t") == std::string::npos;
            if (std::size_t end = 0;
                c == '"' && begins_cell && (end = find_closing(text, at, separator)) != text.npos) {
                take_quoted(text.substr(at + 1, end - at - 1));
                at = end + 1;
            } else {
                if (!separates(c))
                    cells_.back() += c;
                else if (separator != ' ' || !cells_.back().empty())
                    cells_.emplace_back();
                ++at;
            }
        }
        text_ = text.substr(begin, at - begin);
        pass_line_end(text, at);
        for (std::string& cell : cells_) {
            cell.erase(0, std::min(cell.find_first_not_of(" \t"), cell.size()));
            cell.erase(cell.find_last_not_of(" \t") + 1);
        }
        while (cells_.size() > 1 && cells_.back().empty()) cells_.pop_back();
    }
    [[nodiscard]] std::vector<std::string>& cells() noexcept { return cells_; }
    /// Returns the row as written.
    [[nodiscard]] std::string_view text() const noexcept { return text_; }
    /// Returns the number of lines that the row takes.
    [[nodiscard]] std::size_t lines() const noexcept { return lines_; }
    /// Returns true if the row has no text, or only a line that is drawn with signs.
    [[nodiscard]] bool is_blank() const noexcept {
        return std::all_of(cells_.begin(), cells_.end(),
                           [](std::string const& cell) { return cell.find_first_not_of("-=+:") == std::string::npos; });
    }

private:
    /// The end of a cell that begins with the quote at `at`; none if no quote closes it.
    [[nodiscard]] static std::size_t find_closing(std::string_view text, std::size_t at, char separator) noexcept {
        while ((at = text.find('"', at + 1)) != text.npos) {
            if (at + 1 < text.size() && text[at + 1] == '"') {
                ++at; // two stand for one
                continue;
            }
            std::size_t const next =
                std::min(text.find_first_not_of(separator == '\t' ? " " : " \t", at + 1), text.size());
            bool const closes = next == text.size() || text[next] == separator || text[next] == '\n' ||
                                text[next] == '\r' || (separator == ' ' && next != at + 1);
            return closes ? at : text.npos;
        }
        return text.npos;
    }
    void take_quoted(std::string_view quoted) {
        std::string& cell = cells_.back();
        cell.clear();
        for (std::size_t i = 0; i < quoted.size();) {
            if (quoted[i] == '\n' || quoted[i] == '\r') {
                pass_line_end(quoted, i);
                ++lines_;
                cell += ' ';
            } else {
                cell += quoted[i];
                i += quoted[i] == '"' ? 2 : 1;
            }
        }
    }

    std::vector<std::string> cells_;
    std::string_view text_;
    std::size_t lines_ = 1;
};

/// The columns of a table, if the text is one: one of its first lines consists of names, that of a host among them.
[[nodiscard]] inline std::optional<table_columns> find_columns(std::string_view text) {
    constexpr std::size_t most_lines = 8;
    std::size_t at = byte_order_mark(text);
    for (std::size_t line = 1; line <= most_lines && at < text.size(); ++line) {
        std::string_view const names = text.substr(at, text.find_first_of("\r\n", at) - at);
        if (names.size() == text.size() - at) return std::nullopt; // nothing follows: hosts called "host" and "port"
        std::size_t const separator = names.find_first_of(",;\t|");
        bool const is_content =
            names.find_first_not_of(" \t") != names.npos && !names.starts_with('#') && !names.starts_with("sep=");
        // Most lists are no tables, and pay for no more than this.
        if (is_content && names.find_first_of(":=#") == names.npos) {
            std::size_t behind = at;
            char const with = separator != names.npos ? names[separator] : ' ';
            peer_row row{std::move(table_line{text, behind, with}.cells())};
            // Words with blanks between are names of columns only if nothing else can be meant.
            bool const is_shown =
                with != ' ' || std::none_of(names.begin(), names.end(), [](char c) { return c >= 'a' && c <= 'z'; });
            bool const is_table = row.has_port()
                                      ? row.has_host() != host_heading::no
                                      : is_shown && row.names().size() > 1 && row.has_host() == host_heading::yes;
            if (is_table) return table_columns{std::move(row), with, line};
        }
        at += names.size();
        pass_line_end(text, at);
    }
    return std::nullopt;
}

/// Reads the rows of a table of peers.
[[nodiscard]] inline result<parsed_peers> read_table(std::string_view text, peers_text_options const& options,
                                                     table_columns const& columns) {
    peers_found found{options.max_entries};
    std::size_t at = byte_order_mark(text);
    for (std::size_t line = 1; at < text.size();) {
        std::size_t const begin = at;
        table_line row{text, at, columns.separator};
        entry_place const place{begin, line, row.text()};
        bool const is_title = line < columns.line;
        bool const is_names = line == columns.line;
        line += row.lines();
        std::vector<std::string>& cells = row.cells();
        // With ';' between the cells, it begins a comment unless the row makes sense with an empty first cell.
        bool const is_remark = row.text().starts_with('#') ||
                               (row.text().starts_with(';') && (columns.separator != ';' || !columns.row.fits(cells)));
        if (is_names || is_remark || row.is_blank() || (is_title && row.text().starts_with("sep="))) continue;
        if (is_title) {
            found.refuse(place, {core_error::bad_character, 0, "title"},
                         "leave out what stands above the names of the columns");
        } else {
            columns.row.read(std::move(cells), options.default_port, place, found);
        }
    }
    return found.take();
}

} // namespace detail
} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
