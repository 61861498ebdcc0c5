// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http/detail/http_message.hpp.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_MESSAGE_IPP
#define PEERKIT_HTTP_DETAIL_HTTP_MESSAGE_IPP

#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/http/detail/http_syntax.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL std::string_view http_message::header(std::string_view lower_name) const noexcept {
    for (auto const& [name, value] : headers) {
        if (name == lower_name) return value;
    }
    return {};
}

PEERKIT_DECL result<std::size_t> http_parser::feed(std::string_view bytes) {
    std::string_view rest = bytes;
    while (!rest.empty() && at_ != where::done && at_ != where::failed) {
        if (at_ == where::body)
            take_body(rest);
        else
            take_line(rest);
    }
    if (at_ == where::failed) return fail(failure_);
    return bytes.size() - rest.size();
}

PEERKIT_DECL result<void> http_parser::finish() {
    if (at_ == where::body && to_end_)
        at_ = where::done;
    else if (at_ != where::done && at_ != where::failed)
        refuse(net_error::http_truncated, consumed_, at_ <= where::header ? "http head" : "http body");
    if (at_ == where::failed) return fail(failure_);
    return {};
}

PEERKIT_DECL bool http_parser::awaits_continue() const noexcept {
    return expects_continue_ && (at_ == where::body || at_ == where::chunk_size) && made_.body.empty() && line_.empty();
}

PEERKIT_DECL http_message http_parser::take() {
    http_message whole = std::move(made_);
    *this = http_parser{requests_, limits_, enough_lines_, truncates_};
    return whole;
}

PEERKIT_DECL unsigned http_parser::status_of(error const& why) noexcept {
    if (why == net_error::http_body_too_large) return 413;
    if (why == net_error::http_head_too_large) return why.field() == "URL" ? 414 : 431;
    if (why == net_error::http_unknown_encoding) return 501;
    return 400;
}

PEERKIT_DECL void http_parser::refuse(error const& why) noexcept {
    failure_ = why;
    at_ = where::failed;
}

PEERKIT_DECL void http_parser::take_body(std::string_view& rest) {
    std::string_view part = rest.substr(0, static_cast<std::size_t>(std::min<std::uint64_t>(left_, rest.size())));
    bool enough = false;
    for (std::size_t at = 0; lines_left_ != 0 && (at = part.find('\n', at)) != part.npos;) {
        ++at;
        if (--lines_left_ == 0) part = part.substr(0, at), enough = true;
    }
    std::string& body = made_.body;
    if (std::size_t const room = limits_.body - body.size(); part.size() > room) {
        if (!truncates_) return refuse(net_error::http_body_too_large, bytes_over(limits_.body), "http body");
        part = part.substr(0, room);
        enough = true;
    }
    constexpr std::size_t spare = 64;
    if (std::size_t const needed = body.size() + part.size() + spare; !requests_ && body.capacity() < needed)
        body.reserve(std::max(needed, 2 * body.size()));
    body.append(part);
    rest.remove_prefix(part.size());
    consumed_ += part.size();
    left_ -= part.size();
    // Small chunks need many lines: eight bytes of them are allowed for each byte of the body.
    line_bytes_ -= std::min(line_bytes_, 8 * part.size());
    if (enough) {
        made_.keep_alive = false;
        at_ = where::done;
    } else if (left_ == 0) {
        at_ = chunked_ ? where::chunk_end : where::done;
    }
}

PEERKIT_DECL void http_parser::take_line(std::string_view& rest) {
    std::size_t const end = rest.find('\n');
    std::string_view line = rest.substr(0, end);
    std::size_t const taken = line.size() + (end != rest.npos ? 1 : 0);
    if (taken > limits_.head - line_bytes_)
        return refuse(net_error::http_head_too_large, bytes_over(limits_.head),
                      requests_ && at_ == where::start ? "URL" : "head");
    line_bytes_ += taken;
    consumed_ += taken;
    rest.remove_prefix(taken);
    if (end == rest.npos || !line_.empty()) line = line_.append(line);
    if (end == rest.npos) return;
    on_line(line, consumed_ - 1 - line.size());
    line_.clear();
}

PEERKIT_DECL void http_parser::on_line(std::string_view line, std::uint64_t begin) {
    bool const whole = line.ends_with('\r');
    if (whole) line.remove_suffix(1);
    bool const between_chunks = at_ == where::chunk_size || at_ == where::chunk_end;
    if (!std::all_of(line.begin(), line.end(), http_syntax::is_text)) {
        net_error const why = between_chunks        ? net_error::http_bad_chunk
                              : at_ != where::start ? net_error::http_bad_header
                              : requests_           ? net_error::http_bad_request
                                                    : net_error::http_bad_status;
        return refuse(why, begin, "control character");
    }
    if (between_chunks && (!whole || (at_ == where::chunk_end && !line.empty())))
        return refuse(net_error::http_bad_chunk, begin, "http body");
    switch (at_) {
    case where::start:
        if (!requests_) return on_status_line(line, begin);
        if (!line.empty()) on_request_line(line, begin); // an empty line before a request is passed over
        return;
    case where::header: return line.empty() ? on_head_end(begin) : on_header(line, begin);
    case where::chunk_size: return on_chunk_size(line, begin);
    case where::chunk_end: at_ = where::chunk_size; return;
    default: // the trailer
        if (!line.empty()) return on_header(line, begin);
        at_ = where::done;
    }
}

PEERKIT_DECL void http_parser::on_request_line(std::string_view line, std::uint64_t begin) {
    std::size_t const first = line.find(' ');
    std::size_t const second = line.find(' ', first == line.npos ? first : first + 1);
    if (second == line.npos) return refuse(net_error::http_bad_request, begin, "request line");
    std::string_view const method = line.substr(0, first);
    std::string_view const target = line.substr(first + 1, second - first - 1);
    std::string_view const version = line.substr(second + 1);
    if (!http_syntax::is_token(method) || method.size() > 16)
        return refuse(net_error::http_bad_request, begin, "method");
    if (!take_target(target)) return refuse(net_error::http_bad_request, begin, "target");
    if (version != "HTTP/1.1" && version != "HTTP/1.0") return refuse(net_error::http_bad_request, begin, "version");
    made_.method = method;
    made_.is_http_1_1 = made_.keep_alive = modern_ = version == "HTTP/1.1";
    at_ = where::header;
}

PEERKIT_DECL bool http_parser::take_target(std::string_view target) {
    if (std::size_t const scheme = target.find("://"); scheme != target.npos && target.front() != '/') {
        std::string_view const name = target.substr(0, scheme);
        if (!peerkit::detail::equals_folded(name, "http") && !peerkit::detail::equals_folded(name, "https"))
            return false;
        target.remove_prefix(scheme + 3);
        host_ = target.substr(0, target.find_first_of("/?#"));
        target.remove_prefix(host_.size());
        if (host_.empty() || host_.find('@') != std::string::npos) return false;
        if (target.empty() || target.front() == '?') made_.target = "/";
    }
    made_.target += target;
    return made_.target.starts_with('/');
}

PEERKIT_DECL void http_parser::on_status_line(std::string_view line, std::uint64_t begin) {
    bool const good = line.size() >= 12 && line.starts_with("HTTP/1.") && http_syntax::is_digit(line[7]) &&
                      line[8] == ' ' && line[9] >= '1' && http_syntax::is_digit(line[9]) &&
                      http_syntax::is_digit(line[10]) && http_syntax::is_digit(line[11]) &&
                      (line.size() == 12 || line[12] == ' ');
    if (!good) return refuse(net_error::http_bad_status, begin, "http head");
    std::from_chars(line.data() + 9, line.data() + 12, made_.status);
    made_.keep_alive = modern_ = line[7] != '0';
    at_ = where::header;
}

PEERKIT_DECL void http_parser::on_header(std::string_view line, std::uint64_t begin) {
    std::size_t const colon = line.find(':');
    if (colon == line.npos || !http_syntax::is_token(line.substr(0, colon)))
        return refuse(net_error::http_bad_header, begin, "header");
    if (at_ == where::trailer) return; // trailers may be dropped (RFC 9110, 6.5.1)
    if (made_.headers.size() == limits_.headers)
        return refuse(net_error::http_head_too_large, count_over(limits_.headers), "headers");
    std::string name = http_syntax::lowered(line.substr(0, colon));
    std::string_view const value = http_syntax::trimmed(line.substr(colon + 1));
    if (name == "content-length") {
        auto const length = peerkit::detail::parse_decimal(value);
        if (!length || (has_length_ && *length != left_))
            return refuse(net_error::http_bad_length, begin, "content-length");
        has_length_ = true;
        left_ = *length;
    } else if (name == "transfer-encoding") {
        if (chunked_ || !peerkit::detail::equals_folded(value, "chunked") || (requests_ && !modern_))
            return refuse(net_error::http_unknown_encoding, begin, "transfer-encoding");
        chunked_ = true;
    } else if (name == "host" && requests_) {
        if (has_host_) return refuse(net_error::http_bad_header, begin, "host");
        has_host_ = true;
    } else if (name == "connection") {
        if (has_word(value, "close")) made_.keep_alive = false;
        if (has_word(value, "keep-alive") && !modern_) made_.keep_alive = true;
    } else if (name == "expect") {
        expects_continue_ = modern_ && peerkit::detail::equals_folded(value, "100-continue");
    }
    bool const replaced = name == "host" && !host_.empty();
    made_.headers.emplace_back(std::move(name), replaced ? std::string_view{host_} : value);
}

PEERKIT_DECL void http_parser::on_head_end(std::uint64_t begin) {
    if (requests_ && modern_ && !has_host_) return refuse(net_error::http_bad_header, begin, "host");
    if (!requests_ && made_.status < 200) { // an interim answer; the real one follows
        if (made_.status == 101 || chunked_ || has_length_)
            return refuse(net_error::http_bad_status, begin, "interim response");
        made_ = {};
        at_ = where::start;
        return;
    }
    if (chunked_ && has_length_) return refuse(net_error::http_bad_length, begin, "content-length");
    if (!requests_ && (made_.status == 204 || made_.status == 304)) {
        at_ = where::done;
        return;
    }
    if (enough_lines_ != 0 && limits_.body == 0) { // the head is enough
        made_.keep_alive = made_.keep_alive && has_length_ && left_ == 0;
        at_ = where::done;
        return;
    }
    if (!truncates_ && lines_left_ == 0 && left_ > limits_.body)
        return refuse(net_error::http_body_too_large, bytes_over(limits_.body, left_), "http body");
    if (!requests_ && !chunked_ && !has_length_) {
        to_end_ = true;
        made_.keep_alive = false;
        left_ = ~std::uint64_t{0};
    }
    at_ = chunked_ ? where::chunk_size : left_ == 0 ? where::done : where::body;
}

PEERKIT_DECL void http_parser::on_chunk_size(std::string_view line, std::uint64_t begin) {
    auto const [end, wrong] = std::from_chars(line.data(), line.data() + line.size(), left_, 16);
    std::string_view const extension = http_syntax::trimmed(line.substr(static_cast<std::size_t>(end - line.data())));
    if (wrong != std::errc{} || (!extension.empty() && extension.front() != ';'))
        return refuse(net_error::http_bad_chunk, begin, "http body");
    if (!truncates_ && lines_left_ == 0 && left_ > limits_.body - made_.body.size())
        return refuse(net_error::http_body_too_large, bytes_over(limits_.body), "http body");
    at_ = left_ == 0 ? where::trailer : where::body;
}

PEERKIT_DECL bool http_parser::has_word(std::string_view list, std::string_view word) noexcept {
    while (!list.empty()) {
        if (peerkit::detail::equals_folded(peerkit::detail::take_part(list, ','), word)) return true;
    }
    return false;
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
