// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/peer_words.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEER_WORDS_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEER_WORDS_IPP

#include <peerkit/discovery/detail/peer_words.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

namespace detail {

PEERKIT_DECL std::string peer_advice(std::string_view word, error const& why) {
    std::string_view const field = why.field();
    bool const is_long = why == core_error::too_long;
    auto const most = [&why](char const* what, std::size_t limit) {
        return std::string{what} + " is limited to " + std::to_string(limit) + " bytes, and this one has " +
               std::to_string(why.position());
    };
    if (field == "label key") {
        if (is_long) return most("a label key", limits::label_key);
        if (why == core_error::duplicate_key) return "this label appears twice";
        return "write a label as key=value; the key may contain letters, digits, '-', '_', '.', '/' and ':'";
    }
    if (field == "label value" && is_long) return most("a label value", limits::label_value);
    if (field == "label value") return "a label cannot contain control characters";
    if (field == "quotes") return "write key=\"value\" with double quotes, and separate labels with spaces";
    if (field == "UTF-8") return "the text is not UTF-8: save it as UTF-8";
    if (field == "labels") return "a peer can have at most " + std::to_string(limits::labels) + " labels";
    if (field == "entry") return most("an entry", max_peer_entry);
    if (field == "not a unicast address") return "this is not a unicast address: use the host's own address";
    return advice_for(word, why);
}

PEERKIT_DECL result<endpoint> read_place(std::string_view text, std::uint16_t default_port) noexcept {
    auto there = endpoint::parse(text, default_port);
    if (there && !there->is_host_name() && !is_unicast(there->address()))
        return fail(core_error::bad_address, 0, "not a unicast address");
    return there;
}

PEERKIT_DECL result<void> add_label(peer_entry& to, label one) {
    if (to.labels.size() == limits::labels) return fail(core_error::too_long, limits::labels + 1, "labels");
    if (auto const ok = check_text(one.value, limits::label_value, "label value"); !ok) return ok;
    if (auto const bad = find_invalid_utf8(one.value)) return fail(core_error::bad_character, *bad, "UTF-8");
    if (std::any_of(to.labels.begin(), to.labels.end(), [&one](label const& l) { return l.key == one.key; }))
        return fail(core_error::duplicate_key, 0, "label key");
    to.labels.push_back(std::move(one));
    return {};
}

PEERKIT_DECL void peer_words::read(std::size_t begin, std::size_t end, std::size_t line) {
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
        } else if (c == '#' || (c == '/' && text_.substr(at_, 3) == "// ")) {
            break; // a comment
        } else if ((c == '"' || c == '\'') && closing_ == std::string_view::npos) {
            open_quote();
        } else {
            read_word();
        }
    }
    close();
}

PEERKIT_DECL void peer_words::open_quote() {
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
    refuse({core_error::bad_character, 0, "quote"}, "the quotes do not match: remove them");
    end_ = at_;
}

PEERKIT_DECL void peer_words::read_word() {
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
        return refuse(there.error(), is_heading ? "write a host without brackets, or start a heading with '#'" : "",
                      word);
    entry_.there = *there;
    if (has_port(word)) return;
    last_ = {begin, at_};
    doubt_ = peerkit::detail::doubt_about_port(word);
}

PEERKIT_DECL void peer_words::refuse_port(std::string_view port) {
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

PEERKIT_DECL void peer_words::read_label(std::size_t begin, std::string_view word) {
    if (!open_) {
        open(begin);
        refuse({core_error::empty, 0, "peer in front of the label"},
               "a label goes after its peer, with no comma in between: host:port key=value");
    }
    ++at_;
    std::string value;
    auto const read = read_value(value);
    end_ = at_;
    if (why_) return;
    if (auto const ok = check_name(word, limits::label_key, "label key"); !ok) return refuse(inside(ok.error(), begin));
    if (!read) return refuse(read.error());
    if (auto const ok = add_label(entry_, {std::string{word}, std::move(value)}); !ok) {
        bool const is_about_key = ok.error() == core_error::duplicate_key;
        return refuse(inside(ok.error(), is_about_key ? begin : begin + word.size() + 1));
    }
    if (word == "port") take_port(entry_.labels.back().value);
}

PEERKIT_DECL void peer_words::take_port(std::string const& value) {
    if (last_.begin != begin_ || !peerkit::detail::is_number(value)) return;
    auto const port = parse_port(value);
    if (!port || *port == 0) return refuse({core_error::bad_port, end_ - value.size() - begin_, "port"});
    entry_.there = *endpoint::parse(text_.substr(last_.begin, last_.host_end - last_.begin), *port);
    last_ = {};
    doubt_.clear();
}

PEERKIT_DECL result<void> peer_words::read_value(std::string& value) {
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

PEERKIT_DECL result<void> peer_words::read_plain_value(std::string& value) {
    std::size_t const begin = at_;
    while (at_ < text_.size() && !ends_value(at_)) ++at_;
    value = text_.substr(begin, at_ - begin);
    while (value.ends_with(';')) value.pop_back();
    for (std::size_t i = begin; i < begin + value.size(); ++i) {
        bool const first_quote = i == begin && text_[i] == '\'';
        if (text_[i] == '"' || text_[i] == ';' || first_quote)
            return fail(core_error::bad_character, i - begin_, "quotes");
    }
    // A no-break space would silently join two labels. `add_label` names control characters and other encodings.
    if (!find_invalid_utf8(value) && check_text(value, value.size(), "") && needs_escapes(value))
        return fail(core_error::bad_character, begin - begin_, "quotes");
    return {};
}

PEERKIT_DECL void peer_words::open(std::size_t begin) {
    open_ = true;
    begin_ = begin;
    entry_ = {};
    last_ = {};
    doubt_.clear();
    why_.reset();
}

PEERKIT_DECL void peer_words::close() {
    if (!open_) return;
    open_ = false;
    if (end_ - begin_ > max_peer_entry) refuse({core_error::too_long, end_ - begin_, "entry"});
    if (why_) last_ = {};
    entry_place const at{begin_, line_, text_.substr(begin_, end_ - begin_)};
    if (why_) return found_.refuse(at, *why_, std::move(advice_));
    if (!doubt_.empty()) found_.doubt(at, {core_error::bad_port, 0, "port"}, std::move(doubt_));
    found_.add(std::move(entry_));
}

} // namespace detail

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
