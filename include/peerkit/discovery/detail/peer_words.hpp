// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the peers on one line of a list, word by word: for all forms of lists.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEER_WORDS_HPP
#define PEERKIT_DISCOVERY_DETAIL_PEER_WORDS_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/endpoint_hint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/peers_found.hpp>
#include <peerkit/discovery/peer_entry.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

namespace detail {

/// What to say of an entry that was refused for `why`, which is about `word`.
[[nodiscard]] inline std::string peer_advice(std::string_view word, error const& why) {
    std::string_view const field = why.field();
    bool const is_long = why == core_error::too_long;
    auto const most = [](char const* what, std::size_t limit) {
        return std::string{what} + " has at most " + std::to_string(limit) + " bytes";
    };
    if (field == "label key") {
        if (is_long) return most("the key of a label", limits::label_key);
        if (why == core_error::duplicate_key) return "this label is there twice";
        return "a label is written key=value, its key in letters, digits, '-', '_', '.', '/' and ':'";
    }
    if (field == "label value" && is_long) return most("the value of a label", limits::label_value);
    if (field == "label value") return "a control character cannot be in a label";
    if (field == "quotes") return "write key=\"value\" in double quotes, and a blank between labels";
    if (field == "UTF-8") return "the text is not UTF-8: save it as UTF-8";
    if (field == "labels") return "a peer has at most " + std::to_string(limits::labels) + " labels";
    if (field == "entry") return most("an entry", max_peer_entry);
    if (field == "not a unicast address") return "no peer can have this address: write that of the host";
    return advice_for(word, why);
}

/// Reads where a peer is.
/// @par Errors those of `endpoint::parse`, and `bad_address` for an address that no host can have
[[nodiscard]] inline result<endpoint> read_place(std::string_view text, std::uint16_t default_port) noexcept {
    auto there = endpoint::parse(text, default_port);
    if (there && !there->is_host_name() && !is_unicast(there->address()))
        return fail(core_error::bad_address, 0, "not a unicast address");
    return there;
}

/// Adds a label to a peer, unless the node could not announce it.
/// @par Errors `too_long` (the value, or one label too many), `bad_character` (position: in the value), `duplicate_key`
[[nodiscard]] inline result<void> add_label(peer_entry& to, label one) {
    if (to.labels.size() == limits::labels) return fail(core_error::too_long, limits::labels + 1, "labels");
    if (auto const ok = check_text(one.value, limits::label_value, "label value"); !ok) return ok;
    if (auto const bad = find_invalid_utf8(one.value)) return fail(core_error::bad_character, *bad, "UTF-8");
    if (std::any_of(to.labels.begin(), to.labels.end(), [&one](label const& l) { return l.key == one.key; }))
        return fail(core_error::duplicate_key, 0, "label key");
    to.labels.push_back(std::move(one));
    return {};
}

/// Returns the size of the character at `at` if it cannot be seen; 0 for any other.
[[nodiscard]] constexpr std::size_t unseen_at(std::string_view text, std::size_t at) noexcept {
    if (static_cast<unsigned char>(text[at]) < 0x80) return 0;
    utf8_character const c = utf8_at(text, at);
    return c.valid && is_unseen(c.code) ? c.size : 0;
}

/// Reads entries word by word. Linear in the text, whatever it holds.
class peer_words {
public:
    /// @param text the whole list
    peer_words(std::string_view text, std::uint16_t default_port, peers_found& into) noexcept
        : whole_{text}, default_port_{default_port}, found_{into} {}

    /// Reads the entries from `begin` to `end`, which are on line `line`.
    void read(std::size_t begin, std::size_t end, std::size_t line) {
        text_ = whole_.substr(0, end);
        at_ = begin;
        line_ = line;
        last_ = {};
        closing_ = std::string_view::npos;
        while (at_ < text_.size()) {
            char const c = text_[at_];
            if (at_ == closing_) {
                closing_ = std::string_view::npos;
                ++at_;
            } else if (c == ',') {
                close();
                ++at_;
            } else if (is_blank(c)) {
                ++at_;
            } else if (c == '#') {
                break; // a comment
            } else if (std::size_t const unseen = unseen_at(text_, at_); unseen != 0) {
                at_ += unseen;
            } else if ((c == '"' || c == '\'') && closing_ == std::string_view::npos) {
                open_quote();
            } else {
                read_word();
            }
        }
        close();
    }

private:
    /// A peer that was read on this line, as long as a number behind it could be its port.
    struct portless {
        std::size_t begin = std::string_view::npos;
        std::size_t host_end = 0;
    };

    [[nodiscard]] static constexpr bool is_blank(char c) noexcept {
        return c == ' ' || c == '\t' || c == '\r' || c == ';';
    }
    [[nodiscard]] constexpr bool ends_word(std::size_t at) const noexcept {
        char const c = text_[at];
        if (is_blank(c) || c == ',' || at == closing_) return true;
        if (static_cast<unsigned char>(c) < 0x80) return false;
        utf8_character const wide = utf8_at(text_, at);
        return wide.valid && is_wide_blank(wide.code);
    }
    [[nodiscard]] constexpr bool ends_value(std::size_t at) const noexcept {
        char const c = text_[at];
        return c == ' ' || c == '\t' || c == '\r' || c == ',' || at == closing_;
    }
    /// Of a word that is an endpoint.
    [[nodiscard]] static constexpr bool has_port(std::string_view word) noexcept {
        if (word.front() == '[') return word.back() != ']';
        std::size_t const colon = word.find(':');
        return colon != std::string_view::npos && word.find(':', colon + 1) == std::string_view::npos;
    }
    /// Quotes around one entry, or around several, as `docker run --env-file` leaves them.
    void open_quote() {
        std::size_t end = at_ + 1;
        while (end < text_.size() && text_[end] != text_[at_]) ++end;
        if (end < text_.size() && (end + 1 == text_.size() || ends_word(end + 1))) {
            closing_ = end;
            ++at_;
            return;
        }
        close();
        open(at_);
        at_ = text_.size();
        refuse({core_error::bad_character, 0, "quote"}, "the quotes do not match: write it without them");
        end_ = at_;
    }

    /// A word with '=' is a label of the entry it follows; any other word begins an entry.
    void read_word() {
        std::size_t const begin = at_;
        while (at_ < text_.size() && !ends_word(at_) && text_[at_] != '=') ++at_;
        std::string_view const word = text_.substr(begin, at_ - begin);
        if (at_ < text_.size() && text_[at_] == '=' && at_ != closing_) return read_label(begin, word);
        if (last_.begin != std::string_view::npos && peerkit::detail::is_number(word)) return refuse_port(word);
        close();
        open(begin);
        end_ = at_;
        auto const there = read_place(word, default_port_);
        bool const is_heading = word.front() == '[' && word.find(':') == std::string_view::npos;
        if (!there)
            return refuse(there.error(), is_heading ? "write a host without brackets, and a heading behind a '#'" : "",
                          word);
        entry_.there = *there;
        if (has_port(word)) return;
        last_ = {begin, at_};
        std::string const other = peerkit::detail::with_brackets(word);
        if (!other.empty() && word.size() - word.rfind(':') == 5 && word.find("ff:fe") == std::string_view::npos) {
            doubt_ = "read as an address without a port: write " + other + " if the last number is the port";
        }
    }
    /// "192.0.2.7 9100" and "192.0.2.7,9100": the number would be lost, or be taken for a host.
    void refuse_port(std::string_view port) {
        if (!open_) found_.take_back();
        std::string_view const host = text_.substr(last_.begin, last_.host_end - last_.begin);
        bool const bare_v6 = host.front() != '[' && host.find(':') != std::string_view::npos;
        std::string const right = (bare_v6 ? "[" + std::string{host} + "]" : std::string{host}) + ":";
        std::string const advice = peerkit::detail::as_in(right + std::string{port});
        std::size_t const begin = last_.begin;
        open(begin);
        end_ = at_;
        refuse({core_error::bad_port, at_ - port.size() - begin, "port"},
               advice.empty() ? "write host:port, with a port from 1 to 65535" : advice);
    }

    void read_label(std::size_t begin, std::string_view word) {
        if (!open_) {
            open(begin);
            refuse({core_error::empty, 0, "peer in front of the label"},
                   "a label stands behind its peer, without a comma between: host:port key=value");
        }
        ++at_;
        std::string value;
        auto const read = read_value(value);
        end_ = at_;
        if (why_) return;
        if (auto const ok = check_name(word, limits::label_key, "label key"); !ok)
            return refuse(inside(ok.error(), begin));
        if (!read) return refuse(read.error());
        if (auto const ok = add_label(entry_, {std::string{word}, std::move(value)}); !ok) {
            bool const is_about_key = ok.error() == core_error::duplicate_key;
            return refuse(inside(ok.error(), is_about_key ? begin : begin + word.size() + 1));
        }
        if (word == "port") take_port(entry_.labels.back().value);
    }
    /// "192.0.2.7 port=9100" means the port, unless there is one already or the value is no number.
    void take_port(std::string const& value) {
        if (last_.begin != begin_ || !peerkit::detail::is_number(value)) return;
        auto const port = parse_port(value);
        if (!port || *port == 0) return refuse({core_error::bad_port, end_ - value.size() - begin_, "port"});
        entry_.there = *endpoint::parse(text_.substr(last_.begin, last_.host_end - last_.begin), *port);
        last_ = {};
        doubt_.clear();
    }
    /// Goes to the end of the word in any case.
    [[nodiscard]] result<void> read_value(std::string& value) {
        bool const quoted = at_ < text_.size() && text_[at_] == '"' && at_ != closing_;
        if (!quoted) return read_plain_value(value);
        std::optional<error> wrong;
        std::size_t const begin = at_++;
        for (; at_ < text_.size() && at_ != closing_; ++at_) {
            char c = text_[at_];
            if (c == '"') {
                ++at_;
                std::size_t const after = at_;
                while (at_ < text_.size() && !ends_word(at_)) ++at_;
                if (at_ != after && !wrong) wrong = error{core_error::bad_character, after - begin_, "quotes"};
                if (wrong) return fail(*wrong);
                return {};
            }
            if (c == '\\' && at_ + 1 < text_.size()) {
                c = text_[++at_];
                if (c != '"' && c != '\\' && !wrong) wrong = error{core_error::bad_character, at_ - begin_, "quotes"};
            }
            value.push_back(c);
        }
        return fail(core_error::bad_character, begin - begin_, "quote that is not closed");
    }
    /// A ';' or a no-break space after the value separates, as a space does. Within the value it is refused, because
    /// "a;role=db" may be one value or two labels.
    [[nodiscard]] result<void> read_plain_value(std::string& value) {
        std::size_t const begin = at_;
        while (at_ < text_.size() && !ends_value(at_)) ++at_;
        value = text_.substr(begin, at_ - begin);
        while (value.ends_with(';') || value.ends_with("\xc2\xa0"))
            value.resize(value.size() - (value.back() == ';' ? 1 : 2));
        for (std::size_t i = begin; i < begin + value.size(); ++i) {
            bool const first_quote = i == begin && text_[i] == '\'';
            if (text_[i] == '"' || text_[i] == ';' || first_quote || unseen_at(text_, i) != 0)
                return fail(core_error::bad_character, i - begin_, "quotes");
        }
        return {};
    }
    /// The position of a check of one word, said of the entry.
    [[nodiscard]] error inside(error const& what, std::size_t begin) const noexcept {
        if (what == core_error::too_long) return what;
        return what.at(begin - begin_ + what.position(), what.field().data());
    }

    void refuse(error const& why, std::string advice = {}, std::string_view word = {}) {
        why_ = why;
        advice_ = advice.empty() ? peer_advice(word, why) : std::move(advice);
    }
    void open(std::size_t begin) {
        open_ = true;
        begin_ = begin;
        entry_ = {};
        last_ = {};
        doubt_.clear();
        why_.reset();
    }
    void close() {
        if (!open_) return;
        open_ = false;
        if (end_ - begin_ > max_peer_entry) refuse({core_error::too_long, end_ - begin_, "entry"});
        if (why_) last_ = {};
        entry_place const at{begin_, line_, text_.substr(begin_, end_ - begin_)};
        if (why_) return found_.refuse(at, *why_, std::move(advice_));
        if (!doubt_.empty()) found_.doubt(at, {core_error::bad_port, 0, "port"}, std::move(doubt_));
        found_.add(std::move(entry_));
    }

    std::string_view whole_;
    std::uint16_t default_port_;
    peers_found& found_;
    std::string_view text_; ///< `whole_`, up to the end of what is read
    std::size_t at_ = 0;
    std::size_t line_ = 1;
    std::size_t closing_ = std::string_view::npos; // the quote that closes the one around these entries
    bool open_ = false; // an entry has begun: begin_, end_, entry_, why_, advice_ and doubt_ are about it
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
    peer_entry entry_;
    portless last_;
    std::optional<error> why_;
    std::string advice_;
    std::string doubt_;
};

} // namespace detail

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
