// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/peers_text.hpp, and the reader of lists that are no tables: plain ones, YAML and JSON.
#ifndef PEERKIT_DISCOVERY_IMPL_PEERS_TEXT_IPP
#define PEERKIT_DISCOVERY_IMPL_PEERS_TEXT_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/endpoint_hint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/discovery/detail/peer_words.hpp>
#include <peerkit/discovery/detail/peers_table.hpp>
#include <peerkit/discovery/detail/quoted_text.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/peers_text.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {
namespace detail {

/// Reads a list that is no table. Linear in the text, whatever it holds.
///
/// Comments, bullets and the marks of documents are passed over. A mapping (`host: db1`, `port: 9100`) is a peer,
/// unless a list of peers is one of its values (`peers: [db1, db2]`). Its `labels` are then those of these peers, as in
/// the target files of Prometheus. `peer_words` reads everything else.
class peers_reader {
public:
    peers_reader(std::string_view text, peers_text_options const& options)
        : text_{text}, options_{options}, found_{options.max_entries}, words_{text, options.default_port, found_},
          first_{text.find_first_not_of(" \t\r\n", byte_order_mark(text))}, last_bracket_{text.rfind(']')} {}
    peers_reader(peers_reader const&) = delete;
    peers_reader& operator=(peers_reader const&) = delete;

    [[nodiscard]] result<parsed_peers> read() {
        at_ = byte_order_mark(text_);
        while (at_ < text_.size()) read_line();
        close_mapping();
        close_group();
        return found_.take();
    }

private:
    static constexpr std::size_t most_keys = 64; ///< of one mapping; the others are passed over

    struct key {
        std::string_view name;
        std::size_t behind; ///< offset behind the colon
    };
    /// A label for all peers of a list.
    struct shared_label {
        label value;
        entry_place place;
    };

    /// The value of a key `labels`, while it is read.
    struct labels_value {
        std::size_t column = 0; ///< of the key
        std::size_t depth = 0;  ///< of its braces; 0: it has lines
        bool follows_list = false;
    };

    /// What was read of one mapping.
    struct mapping {
        std::vector<std::string> names{}, values{};
        entry_place place{};
        std::size_t column = 0;             ///< of its keys
        bool in_list = false;               ///< it is an entry of a list, so lists in it are no lists of peers
        bool is_outer = false;              ///< it has a list of peers, and is none itself if it names no host
        std::vector<shared_label> labels{}; ///< its values below the key `labels`
        std::string problem{};              ///< with its first value that cannot be read
    };
    /// What stands below a key without a value.
    enum class below : std::uint8_t { nothing, lines, list };

    // ---- Where something begins and ends -------------------------------------------------------------------------

    [[nodiscard]] bool is_line_end(std::size_t at) const noexcept {
        return at >= text_.size() || text_[at] == '\n' || text_[at] == '\r';
    }
    [[nodiscard]] std::size_t line_end(std::size_t at) const noexcept {
        // Minified JSON is one line, whose end every item asks for.
        if (at < known_from_ || at > known_end_) {
            known_from_ = known_end_ = at;
            while (known_end_ < text_.size() && !is_line_end(known_end_)) ++known_end_;
        }
        return known_end_;
    }
    [[nodiscard]] std::size_t line_end() const noexcept { return line_end(at_); }
    [[nodiscard]] std::size_t past_blanks(std::size_t at) const noexcept {
        while (at < text_.size()) {
            std::size_t const size = text_[at] == ' ' || text_[at] == '\t' ? 1 : unseen_at(text_, at);
            if (size == 0) break;
            at += size;
        }
        return at;
    }
    [[nodiscard]] bool is_bullet(std::size_t at) const noexcept {
        if (at >= text_.size() || (text_[at] != '-' && text_[at] != '*')) return false;
        return at + 1 == text_.size() || text_[at + 1] == '\n' || text_[at + 1] == '\r' ||
               past_blanks(at + 1) != at + 1;
    }
    [[nodiscard]] bool is_json_comment(std::size_t at) const noexcept {
        if (text_[at] != '/' || at + 1 == text_.size()) return false;
        if (!flow_.empty()) return text_[at + 1] == '/' || text_[at + 1] == '*';
        return text_[at + 1] == '/' && (is_line_end(at + 2) || past_blanks(at + 2) != at + 2); // "//db1" is a mistake
    }
    /// '#', ';' and "//" begin comments. ";db1;db2" alone is a list: scripts that add one peer after the other make it.
    [[nodiscard]] bool is_comment(std::size_t at) const noexcept {
        if (text_[at] == '#' || (is_json_comment(at) && text_[at + 1] == '/')) return true;
        if (text_[at] != ';') return false;
        if (at != first_) return true;
        std::size_t const end = line_end(at);
        bool const is_list = past_blanks(at + 1) == at + 1 && text_.find(';', at + 1) < end;
        return !is_list || text_.find_first_not_of(" \t\r\n", end) != text_.npos;
    }
    /// True for "[db1, db2]", false for "[2001:db8::7]".
    [[nodiscard]] bool opens_list(std::size_t at) const noexcept {
        if (text_[at] != '[' || last_bracket_ == text_.npos || last_bracket_ < at) return false;
        int colons = 0;
        for (++at; at < text_.size() && colons < 2; ++at) {
            char const c = text_[at];
            bool const is_digit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
            if (!is_digit && c != ':' && c != '.') break;
            colons += c == ':' ? 1 : 0;
        }
        return colons < 2;
    }
    /// True for "[databases]" on a line of its own, in a text that has other lines.
    [[nodiscard]] bool is_section(std::size_t end) const noexcept {
        std::string_view const line = text_.substr(at_, end - at_);
        std::size_t const close = line.find_first_of("],;{\"' \t", 1);
        if (open_.in_list || close == line.npos || line[close] != ']') return false;
        std::size_t const behind = past_blanks(at_ + close + 1);
        if (behind < end && text_[behind] != '#') return false;
        return !found_.empty() || text_.find_first_not_of(" \t\r\n", end) != text_.npos;
    }
    /// The key that begins at `at`, if one does: "host: db1", "\"host\":\"db1\"".
    [[nodiscard]] std::optional<key> key_at(std::size_t at) const noexcept {
        std::size_t const begin = at, end = line_end(at);
        if (text_[at] == '"' || text_[at] == '\'') {
            std::size_t const close = closing_quote(text_.substr(0, end), at);
            if (close >= end) return std::nullopt;
            at = past_blanks(close + 1);
            if (at >= end || text_[at] != ':') return std::nullopt;
            return key{text_.substr(begin + 1, close - begin - 1), at + 1};
        }
        if (text_.substr(at, 3) == "<<:") at += 2;
        for (; at < end && text_[at] != ':'; ++at) {
            char const c = text_[at];
            bool const is_inner = peerkit::detail::is_in_label(c) || c == '.' || c == ' ' || c == '/';
            if (at == begin ? !peerkit::detail::is_letter(c) && c != '_' : !is_inner) return std::nullopt;
        }
        if (at == end || (at + 1 < end && past_blanks(at + 1) == at + 1)) return std::nullopt;
        std::string_view const name = text_.substr(begin, at - begin);
        return key{name.substr(0, name.find_last_not_of(' ') + 1), at + 1};
    }
    /// @param column of the key
    [[nodiscard]] below what_follows(std::size_t column) const noexcept {
        for (std::size_t at = line_end(); at < text_.size();) {
            pass_line_end(text_, at);
            std::size_t const content = past_blanks(at);
            if (content == text_.size()) break;
            std::size_t const its_column = content - at;
            at = line_end(content);
            if (at == content || is_comment(content)) continue;
            if (is_bullet(content) && its_column >= column) return below::list;
            return its_column > column ? below::lines : below::nothing;
        }
        return below::nothing;
    }
    void skip_below(std::size_t column) noexcept {
        for (std::size_t at = line_end(); at < text_.size(); at = line_end()) {
            pass_line_end(text_, at);
            std::size_t const content = past_blanks(at);
            bool const is_blank = content == text_.size() || text_[content] == '\n' || text_[content] == '\r';
            bool const is_below = content - at > column || (content - at == column && is_bullet(content));
            if (!is_blank && !is_below) return;
            at_ = content;
            ++line_;
        }
    }

    // ---- Scalars -------------------------------------------------------------------------------------------------

    /// Skips blanks and line ends.
    [[nodiscard]] std::size_t past_space(std::size_t at) const noexcept {
        for (at = past_blanks(at); at < text_.size() && is_line_end(at);) at = past_blanks(at + 1);
        return at;
    }
    /// Skips blanks, line ends and comments.
    [[nodiscard]] std::size_t next_content(std::size_t at) const noexcept {
        for (at = past_space(at); at < text_.size() && text_[at] == '#';) at = past_space(line_end(at));
        return at;
    }
    /// Skips blanks, anchors (`&name`) and standard tags (`!!str`), none of which change a value.
    [[nodiscard]] std::size_t past_properties(std::size_t at) const noexcept {
        for (at = past_blanks(at); text_.substr(at, 1) == "&" || text_.substr(at, 2) == "!!";) {
            std::size_t const name = at + (text_[at] == '&' ? 1 : 2);
            std::size_t end = name;
            while (end < text_.size() && peerkit::detail::is_in_label(text_[end])) ++end;
            if (end == name || (!is_line_end(end) && past_blanks(end) == end)) break;
            at = past_blanks(end);
        }
        return at;
    }
    /// @param at the first content of a line
    [[nodiscard]] std::size_t indentation(std::size_t at) const noexcept {
        return at - (text_.find_last_of("\r\n", at) + 1);
    }
    [[nodiscard]] bool follows_blank(std::size_t at) const noexcept {
        return text_[at - 1] == ' ' || text_[at - 1] == '\t';
    }
    /// True if a scalar begins at `at`, and no key, list, mapping or comment.
    [[nodiscard]] bool is_scalar(std::size_t at) const noexcept {
        if (at == text_.size() || is_comment(at) || is_bullet(at) || text_[at] == '{' || opens_list(at)) return false;
        bool const is_in_flow = !flow_.empty();
        if (is_in_flow && (text_[at] == ',' || text_[at] == ']' || text_[at] == '}' || is_json_comment(at)))
            return false;
        return !key_at(at);
    }
    /// Returns the end of the value that begins at `at`, without its comment. Lines that are indented further than the
    /// key continue it.
    [[nodiscard]] std::size_t block_value_end(std::size_t at, std::size_t column) const noexcept {
        bool const is_quoted = text_[at] == '"' || text_[at] == '\'';
        if (std::size_t const close = is_quoted ? closing_quote(text_, at) : text_.npos; close != text_.npos) {
            std::size_t const next = past_blanks(close + 1);
            bool const is_inside = close < line_end(at) || close < indented_end(at, column);
            if (is_inside && (is_line_end(next) || text_[next] == '#')) return close + 1;
        }
        if (is_quoted || is_block_scalar(text_.substr(at))) return indented_end(at, column);
        for (;;) {
            std::size_t const end = line_end(at);
            for (++at; at < end; ++at) {
                if (text_[at] == '#' && follows_blank(at)) return at;
            }
            at = past_space(end);
            if (at == text_.size() || indentation(at) <= column) return end;
            if (text_[at] == '#' || is_bullet(at) || key_at(at)) return end;
        }
    }
    /// Returns the end of the last line, from that of `at` on, that is indented further than `column`.
    [[nodiscard]] std::size_t indented_end(std::size_t at, std::size_t column) const noexcept {
        for (;;) {
            std::size_t const end = line_end(at);
            at = past_space(end);
            if (at == text_.size() || indentation(at) <= column) return end;
        }
    }
    /// Returns the end of the value that begins at `at` in braces. It may continue on the following lines.
    /// @param is_json a value without quotes is then a number or keyword, which a comment may follow
    [[nodiscard]] std::size_t flow_value_end(std::size_t at, bool is_json) const noexcept {
        if (text_[at] == '"' || text_[at] == '\'') {
            std::size_t const close = closing_quote(text_, at);
            bool const ends = close != text_.npos && !is_scalar(past_space(close + 1));
            return ends ? close + 1 : flow_item_end(at);
        }
        for (bool is_first = true;; is_first = false) {
            std::size_t const end = flow_item_end(at, is_first);
            for (++at; is_json && at < end; ++at) {
                if (is_json_comment(at) && follows_blank(at)) return at;
            }
            if (!is_line_end(end)) return end;
            at = past_space(end);
            if (at == text_.size() || std::string_view{",]}#{["}.find(text_[at]) != text_.npos) return end;
            if (key_at(at) || (is_json && is_json_comment(at))) return end;
        }
    }
    /// Moves forward, counting lines.
    void move_to(std::size_t end) noexcept {
        while (line_end() < end) {
            at_ = line_end();
            pass_line_end(text_, at_);
            ++line_;
        }
        at_ = end;
    }

    // ---- Lines ---------------------------------------------------------------------------------------------------

    void read_line() {
        std::size_t const begin = at_;
        at_ = past_blanks(at_);
        std::string_view const rest = text_.substr(at_, line_end() - at_);
        bool const is_mark = rest.starts_with("---") || rest.starts_with("...");
        if (is_mark && (rest.size() == 3 || rest[3] == ' ')) {
            close_mapping();
            at_ = past_blanks(at_ + 3);
        }
        while (is_bullet(at_)) {
            close_mapping();
            open_.column = ++at_ - begin;
            open_.in_list = true;
            at_ = past_properties(at_);
            if (is_block_scalar(text_.substr(at_))) at_ = line_end(); // its lines are read as if they stood here
        }
        bool const is_directive = rest.starts_with("%YAML") || rest.starts_with("%TAG");
        if (at_ != line_end() && !is_comment(at_) && !is_directive) read_content(at_ - begin);
        at_ = line_end();
        pass_line_end(text_, at_);
        ++line_;
    }
    void read_content(std::size_t column) {
        std::size_t const end = line_end();
        if (labels_ && column <= labels_->column) labels_.reset();
        // A table with one column.
        if (at_ == first_ && heading_kind(text_.substr(at_, end - at_)) == host_heading::yes &&
            text_.find_first_not_of(" \t\r\n", end) != text_.npos)
            return;
        if (auto const one = key_at(at_)) return read_key(*one, column);
        if (text_[at_] == '{' || (opens_list(at_) && !is_section(end))) {
            close_mapping();
            read_flow({});
        }
        read_words(line_end());
    }
    void read_words(std::size_t end) {
        bool const in_list = open_.in_list || !flow_.empty();
        close_mapping();
        std::string_view const rest = text_.substr(at_, end - at_);
        std::size_t const close = in_list && rest.starts_with('"') ? closing_quote(rest, 0) : rest.npos;
        if (close != rest.npos && rest.find('\\') < close) {
            read_escaped_words(rest.substr(0, close + 1));
            at_ += close + 1;
        }
        words_.read(at_, end, line_);
        at_ = end;
    }

    /// Reports only the first error, at the whole text in quotes, because offsets differ without its escapes.
    void read_escaped_words(std::string_view quoted) {
        std::string const plain = yaml_value(quoted);
        peers_found inner{plain.size()};
        peer_words{plain, options_.default_port, inner}.read(0, plain.size(), line_);
        parsed_peers all = inner.take().value_or(parsed_peers{});
        for (peer_entry& one : all.entries) found_.add(std::move(one));
        if (all.refused.empty()) return;
        refused_entry& first = all.refused.front();
        found_.refuse({at_, line_, quoted}, first.why.at(0, first.why.field().data()), std::move(first.advice));
    }
    void read_key(key const& one, std::size_t column) {
        bool const is_known = std::find(open_.names.begin(), open_.names.end(), one.name) != open_.names.end();
        if (column < open_.column || is_known) close_mapping();
        std::size_t const value = past_properties(one.behind), end = line_end();
        if (one.name == "labels" && !labels_)
            labels_ = labels_value{column, 0, column == outer_column_ && !open_.in_list && open_.names.empty()};
        if (value == end || text_[value] == '#') return read_key_alone(one, column);
        if (text_[value] == '{') {
            at_ = value;
            return read_flow(open_.names.empty() && !labels_ ? "" : "{");
        }
        if (labels_ && labels_->column == column) labels_.reset(); // its value is no mapping
        if (opens_list(value)) {
            bool const of_peers = has_peers(one.name);
            if (of_peers) {
                outer_column_ = column;
                open_group();
            } else {
                add_value(one, {}, column);
            }
            at_ = value;
            return read_flow(of_peers ? "" : "-");
        }
        if (!is_block_scalar(text_.substr(value)) || !heads_a_list(one.name)) return read_value(one, value, column);
        outer_column_ = column;
        open_group(); // the lines of "peers: |" are a plain list
    }
    void read_value(key const& one, std::size_t begin, std::size_t column) {
        std::size_t const end = block_value_end(begin, column);
        add_value(one, text_.substr(begin, end - begin), column);
        move_to(end);
    }
    void read_key_alone(key const& one, std::size_t column) {
        below const next = what_follows(column);
        if (next == below::lines) {
            bool const takes_value = labels_ ? labels_->column != column : !has_peers(one.name);
            std::size_t const value = next_content(line_end());
            if (takes_value && is_scalar(value)) read_value(one, value, column);
            return; // other lines are read as if they stood here
        }
        if (labels_ && labels_->column == column) {
            bool const has_no_labels = std::exchange(labels_, std::nullopt)->follows_list && next == below::nothing;
            if (has_no_labels) return;
        }
        if (next == below::list) {
            if (!has_peers(one.name)) {
                add_value(one, {}, column);
                return skip_below(column);
            }
            outer_column_ = column;
            return open_group();
        }
        if (!open_.names.empty() || (labels_ && labels_->follows_list)) return add_value(one, {}, column);
        if (has_capital(one.name)) return; // "Our peers:"
        std::string_view const text = text_.substr(at_, line_end() - at_);
        found_.refuse({at_, line_, text}, {core_error::bad_port, one.name.size(), "port"},
                      "write the port after the ':', or start a heading with '#'");
    }

    // ---- Mappings ------------------------------------------------------------------------------------------------

    /// Whether a list that is the value of this key is one of peers, and not of tags.
    [[nodiscard]] bool has_peers(std::string_view name) const {
        return name != "<<" && (!open_.in_list || heads_a_list(name)) && !peer_row{open_.names}.is_surely_peer();
    }
    void add_value(key const& one, std::string_view value, std::size_t column) {
        char const* const problem =
            one.name == "<<" ? "YAML merge keys are not supported: write out the values" : yaml_problem(value);
        if (problem != nullptr) {
            if (open_.problem.empty()) open_.problem = explain({}, one.name, problem);
        } else if (labels_ && open_.labels.size() < most_keys) {
            auto const offset = static_cast<std::size_t>(one.name.data() - text_.data());
            shared_label made{{without_escapes(one.name), yaml_value(value)}, {offset, line_, one.name}};
            if (labels_->follows_list) return share(made);
            open_.labels.push_back(std::move(made));
        }
        if (open_.names.empty()) {
            auto const begin = static_cast<std::size_t>(one.name.data() - text_.data());
            std::string_view const rest = text_.substr(begin);
            std::size_t const size =
                value.empty() ? rest.size() : static_cast<std::size_t>(value.data() - rest.data()) + value.size();
            open_.place = {begin, line_, rest.substr(0, size)};
            if (!open_.in_list) open_.column = column;
            open_.is_outer = flow_.empty() ? column == outer_column_ : flow_.back() == 'o';
        }
        if (open_.names.size() == most_keys) return;
        open_.names.push_back(without_escapes(one.name));
        open_.values.push_back(yaml_value(value));
    }
    void close_mapping() {
        mapping one = std::exchange(open_, {});
        if (one.names.empty()) return;
        if (!one.problem.empty())
            return found_.refuse(one.place, {core_error::bad_character, 0, "value"}, std::move(one.problem));
        peer_row const row{one.names};
        bool const is_peer = one.is_outer ? row.is_surely_peer() : row.has_host() != host_heading::no;
        if (is_peer) return row.read(std::move(one.values), options_.default_port, one.place, found_);
        if (one.is_outer) return;
        std::string const& port = one.values.front();
        std::string const advice =
            peerkit::detail::is_number(port) ? peerkit::detail::as_in(one.names.front() + ":" + port) : std::string{};
        found_.refuse(one.place, {core_error::empty, 0, "host"},
                      advice.empty() ? "the peer has no host: add \"host:\" with its name or address" : advice);
    }

    // ---- Lists of peers with the same labels ---------------------------------------------------------------------

    /// The mapping that was begun has a list of peers, which follows.
    void open_group() {
        close_group();
        group_labels_ = std::move(open_.labels);
        open_.is_outer = true;
        close_mapping();
        group_begin_ = found_.entries().size();
        shared_count_ = 0;
    }

    void close_group() {
        for (shared_label const& one : std::exchange(group_labels_, {})) share(one);
    }

    /// A peer keeps its own label with the same key.
    void share(shared_label const& one) {
        if (++shared_count_ > most_keys) return;
        std::optional<error> wrong;
        if (auto const ok = check_name(one.value.key, limits::label_key, "label key"); !ok) wrong = ok.error();
        for (peer_entry& peer : found_.entries().subspan(std::min(group_begin_, found_.entries().size()))) {
            auto const ok = wrong ? result<void>{} : add_label(peer, one.value);
            if (!ok && ok.error() != core_error::duplicate_key) wrong = ok.error();
        }
        if (wrong)
            found_.doubt_last(one.place, wrong->at(0, "labels"), "this label is ignored: " + peer_advice({}, *wrong));
    }

    // ---- Brackets and braces, over as many lines as they take -----------------------------------------------------

    /// @param around what they are in: nothing, '{' for a value of the mapping that was begun, '-' if they do not count
    void read_flow(std::string_view around) {
        flow_ = around;
        flow_key_ = {};
        do {
            char const c = text_[at_];
            if (c == '\n' || c == '\r') {
                pass_line_end(text_, at_);
                ++line_;
            } else if (std::size_t const next = past_blanks(at_); next != at_) {
                at_ = next;
            } else if (c == ',') {
                ++at_;
            } else if (c == '#' || is_json_comment(at_)) {
                bool const is_block = text_.substr(at_, 2) == "/*";
                move_to(is_block ? std::min(text_.find("*/", at_ + 2), text_.size() - 2) + 2 : line_end());
            } else if (c == ']' || c == '}') {
                ++at_;
                if (labels_ && labels_->depth == flow_.size()) labels_.reset();
                flow_.pop_back();
                if (c == '}' && (flow_.empty() || flow_.back() == '[')) close_mapping();
            } else if (c == '{' || opens_list(at_)) {
                open_flow();
            } else {
                read_flow_item();
            }
        } while (flow_.size() > around.size() && at_ < text_.size());
        flow_.clear();
    }
    void open_flow() {
        char const in = flow_.empty() ? '[' : flow_.back();
        std::string_view const name = std::exchange(flow_key_, {});
        char kind = text_[at_++];
        if (in == '-') {
            kind = '-';
        } else if (in == '[') {
            close_mapping();
            open_.in_list = !flow_.empty();
        } else if (kind == '[' && !has_peers(name)) {
            kind = '-';
            add_value({text_.substr(at_ - 1, 0), 0}, {}, open_.column);
        } else if (kind == '[') {
            flow_.back() = 'o';
            open_group();
        } else if (name == "labels" && !labels_) {
            labels_ = labels_value{0, flow_.size() + 1, in == 'o'};
        }
        flow_ += kind;
    }
    void read_flow_item() {
        char const in = flow_.back();
        auto const one = in == '[' ? std::nullopt : key_at(at_);
        if (one) return read_flow_value(*one, in != '-');
        std::size_t const begin = past_properties(at_);
        if (begin != at_) return move_to(begin);
        std::size_t const end = flow_item_end(at_);
        if (in != '-') read_words(end);
        at_ = end;
    }
    void read_flow_value(key const& one, bool counts) {
        bool const is_json = text_[at_] == '"';
        flow_key_ = one.name;
        std::size_t const behind = past_properties(one.behind), value = next_content(behind);
        bool const has_value = value == behind ? value < text_.size() && !opens_list(value) &&
                                                     std::string_view{",}]{"}.find(text_[value]) == text_.npos
                                               : is_scalar(value);
        if (!has_value) return move_to(behind);
        std::size_t const end = flow_value_end(value, is_json);
        if (counts) {
            if (std::find(open_.names.begin(), open_.names.end(), one.name) != open_.names.end()) close_mapping();
            add_value(one, text_.substr(value, end - value), open_.column);
        }
        move_to(end);
    }
    [[nodiscard]] std::size_t flow_item_end(std::size_t at, bool may_be_quoted = true) const noexcept {
        std::size_t const begin = at, line = line_end(at);
        std::string_view const row = text_.substr(0, line);
        for (; at < line; ++at) {
            char const c = row[at];
            bool const quotes = (c == '"' || c == '\'') && (at == begin ? may_be_quoted : row[at - 1] == '=');
            std::size_t const close = quotes ? closing_quote(row, at) : c == '[' ? row.find(']', at + 1) : row.npos;
            if (close < line) {
                at = close;
                // What follows a quoted item may be a comment in JSON.
                std::size_t const next = past_blanks(close + 1);
                if (quotes && next < line && is_json_comment(next)) return close + 1;
            } else if (c == ',' || c == ']' || c == '}' || (c == '#' && at != begin && follows_blank(at))) {
                break;
            }
        }
        return std::max(at, begin + 1);
    }

    std::string_view text_;
    peers_text_options const& options_;
    peers_found found_;
    peer_words words_;
    std::size_t first_;        ///< offset of the first character that is no blank
    std::size_t last_bracket_; ///< offset of the last ']'
    /// From here on, the next line end is `known_end_`.
    mutable std::size_t known_from_ = std::string_view::npos;
    mutable std::size_t known_end_ = 0;
    std::size_t at_ = 0;
    std::size_t line_ = 1;
    mapping open_;
    std::size_t outer_column_ = std::string_view::npos; ///< of the last mapping that had a list of peers
    std::string_view flow_key_;                         ///< whose value comes next
    std::string flow_; ///< what is open: '[', '{', 'o' for a mapping with a list of peers, '-' for what does not count
    std::optional<labels_value> labels_;
    std::size_t group_begin_ = 0;            ///< index of the first peer of the last list
    std::vector<shared_label> group_labels_; ///< that stood in front of that list
    std::size_t shared_count_ = 0;           ///< labels of that list
};

} // namespace detail

PEERKIT_DECL result<parsed_peers> parse_peers(std::string_view text, peers_text_options const& options) {
    if (options.default_port == 0) return fail(discovery_error::bad_option, 0, "default port");
    if (text.size() > options.max_bytes) return fail(discovery_error::too_large, text.size(), "text");
    if (looks_like_utf16(text)) return fail(discovery_error::utf16_document);
    if (auto const columns = detail::find_columns(text)) return detail::read_table(text, options, *columns);
    return detail::peers_reader{text, options}.read();
}

PEERKIT_DECL std::string explain_peers(error const& why, peers_text_options const& options) {
    if (why == discovery_error::utf16_document) return "it is UTF-16: save it as UTF-8";
    if (why != discovery_error::too_large) return why.message();
    bool const is_text = why.field() == "text";
    return std::to_string(why.position()) + (is_text ? " bytes" : " entries") + "; the limit is " +
           std::to_string(is_text ? options.max_bytes : options.max_entries);
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
