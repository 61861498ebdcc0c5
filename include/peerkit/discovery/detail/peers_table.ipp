// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/peers_table.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_TABLE_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_TABLE_IPP

#include <peerkit/discovery/detail/peers_table.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

namespace detail {

PEERKIT_DECL std::string bare_name(std::string_view name) {
    std::string bare;
    for (char const c : name) {
        if (peerkit::detail::is_alphanumeric(c)) bare += peerkit::detail::to_lower(c);
    }
    return bare;
}

PEERKIT_DECL host_heading heading_kind(std::string_view name) {
    std::string const bare = bare_name(name);
    if (std::find(host_names.begin(), host_names.end(), bare) == host_names.end()) return host_heading::no;
    // Hosts are rarely written in capitals, and headings often.
    bool const may_be_host = std::find(names_of_hosts.begin(), names_of_hosts.end(), bare) != names_of_hosts.end();
    return may_be_host && !has_capital(name) ? host_heading::maybe : host_heading::yes;
}

PEERKIT_DECL peer_row::peer_row(std::vector<std::string> names) : names_{std::move(names)}, port_{names_.size()} {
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

PEERKIT_DECL void peer_row::read(std::vector<std::string> values, std::uint16_t default_port, entry_place const& at,
                                 peers_found& into) const {
    if (values.size() > names_.size()) {
        return into.refuse(at, {core_error::too_long, values.size(), "cells"},
                           "the row has more cells than the header");
    }
    values.resize(names_.size());
    auto const filled = std::find_if(hosts_.begin(), hosts_.end(), [&](std::size_t i) { return !values[i].empty(); });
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
                               is_another ? "there are two ports" : "the port must be a number from 1 to 65535");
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
        if (left_out.empty()) left_out = "ignoring column \"" + names_[i] + "\": " + advice;
    }
    if (!left_out.empty()) into.doubt(at, {core_error::too_long, 0, "labels"}, std::move(left_out));
    into.add(std::move(made));
}

PEERKIT_DECL table_line::table_line(std::string_view text, std::size_t& at, char separator) {
    auto const separates = [separator](char c) { return c == separator || (separator == ' ' && c == '\t'); };
    cells_.emplace_back();
    std::size_t const begin = at;
    while (at < text.size() && text[at] != '\n' && text[at] != '\r') {
        char const c = text[at];
        bool const begins_cell = cells_.back().find_first_not_of(" \t") == std::string::npos;
        if (std::size_t end = 0; c == '"' && begins_cell && (end = find_closing(text, at, separator)) != text.npos) {
            take_quoted(text.substr(at + 1, end - at - 1));
            at = end + 1;
            if (has_comment_at(text, at, separator)) at = std::min(text.find_first_of("\r\n", at), text.size());
        } else if (separator == ' ' && begins_cell && text.substr(at, 2) == "# ") {
            at = std::min(text.find_first_of("\r\n", at), text.size());
        } else {
            if (c == '#' && at != begin && text.substr(at - 1, 3) == " # ") may_have_comment_ = true;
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

PEERKIT_DECL bool table_line::has_comment_at(std::string_view text, std::size_t at, char separator) noexcept {
    std::size_t const next = text.find_first_not_of(separator == '\t' ? " " : " \t", at);
    return next != text.npos && text[next] == '#';
}

PEERKIT_DECL std::size_t table_line::find_closing(std::string_view text, std::size_t at, char separator) noexcept {
    while ((at = text.find('"', at + 1)) != text.npos) {
        if (at + 1 < text.size() && text[at + 1] == '"') {
            ++at; // two stand for one
            continue;
        }
        std::size_t const next = std::min(text.find_first_not_of(separator == '\t' ? " " : " \t", at + 1), text.size());
        bool const closes = next == text.size() || text[next] == separator || text[next] == '\n' ||
                            text[next] == '\r' || (separator == ' ' && next != at + 1) ||
                            has_comment_at(text, at + 1, separator);
        return closes ? at : text.npos;
    }
    return text.npos;
}

PEERKIT_DECL void table_line::take_quoted(std::string_view quoted) {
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

PEERKIT_DECL std::optional<table_columns> find_columns(std::string_view text) {
    constexpr std::size_t most_lines = 8;
    std::size_t at = 0;
    for (std::size_t line = 1; line <= most_lines && at < text.size(); ++line) {
        std::string_view const whole = text.substr(at, text.find_first_of("\r\n", at) - at);
        if (whole.size() == text.size() - at) return std::nullopt; // nothing follows: hosts called "host" and "port"
        std::string_view const names = whole.substr(0, std::min(whole.find(" # "), whole.find("\t# ")));
        std::size_t const separator = names.find_first_of(",;\t|");
        bool const is_content =
            names.find_first_not_of(" \t") != names.npos && !names.starts_with('#') && !names.starts_with("sep=");
        // Most lists are no tables, and pay for no more than this.
        if (is_content && names.find_first_of(":=#") == names.npos) {
            std::size_t behind = at;
            char const with = separator != names.npos ? names[separator] : ' ';
            std::string_view const header = names.size() == whole.size() ? text : text.substr(0, at + names.size());
            peer_row row{std::move(table_line{header, behind, with}.cells())};
            // Words with blanks between are names of columns only if nothing else can be meant.
            bool const is_shown =
                with != ' ' || std::none_of(names.begin(), names.end(), [](char c) { return c >= 'a' && c <= 'z'; });
            bool const is_table = row.has_port()
                                      ? row.has_host() != host_heading::no
                                      : is_shown && row.names().size() > 1 && row.has_host() == host_heading::yes;
            if (is_table) return table_columns{std::move(row), with, line};
        }
        at += whole.size();
        pass_line_end(text, at);
    }
    return std::nullopt;
}

PEERKIT_DECL result<parsed_peers> read_table(std::string_view text, peers_text_options const& options,
                                             table_columns const& columns) {
    peers_found found{options.max_entries};
    found.reserve_for(text);
    std::size_t at = 0;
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
            found.refuse(place, {core_error::bad_character, 0, "title"}, "remove the text above the header row");
        } else {
            std::size_t const before = found.entries().size();
            columns.row.read(std::move(cells), options.default_port, place, found);
            if (row.may_have_comment() && found.entries().size() != before) {
                found.doubt_last(place, {core_error::bad_character, 0, "labels"},
                                 "the '#' is read as part of the cell: put the value in double quotes");
            }
        }
    }
    return found.take();
}

} // namespace detail

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
