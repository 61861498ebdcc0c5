// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/tailscale.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_TAILSCALE_IPP
#define PEERKIT_DISCOVERY_DETAIL_TAILSCALE_IPP

#include <peerkit/discovery/tailscale.hpp>
#include <peerkit/discovery/tailscale_status.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

namespace detail {

/// Returns "tag:db,tag:web" for "db, tag:web". Every tag of Tailscale begins so.
[[nodiscard]] inline std::string with_tag_prefixes(std::string_view tags) {
    std::string all;
    for (std::size_t at = 0; (at = tags.find_first_not_of(", ", at)) != tags.npos;) {
        std::string_view const one = tags.substr(at, tags.find_first_of(", ", at) - at);
        all.append(all.empty() ? "" : ",").append(one.starts_with("tag:") ? "" : "tag:").append(one);
        at += one.size();
    }
    return all.empty() ? std::string{tags} : all;
}

} // namespace detail

PEERKIT_DECL result<tailscale> tailscale::create(tailscale_options options) {
    if (options.tries == 0) return detail::refuse_option("tailscale", "tries");
    if (options.interval < duration::zero()) return detail::refuse_option("tailscale", "interval");
    if (options.socket_timeout <= duration::zero()) return detail::refuse_option("tailscale", "socket_timeout");
    if (options.command_timeout <= duration::zero()) return detail::refuse_option("tailscale", "command_timeout");
    if (options.filter.port == 0) return detail::refuse_option("tailscale.filter.port", "port");
    options.filter.required_tag = detail::with_tag_prefixes(options.filter.required_tag);
    tailscale made{std::move(options)};
    if (made.sources_.empty()) return detail::refuse_option("tailscale", "sockets, commands, file or text");
    return made;
}

PEERKIT_DECL step tailscale::begin(time_point now) {
    tried_ = 0;
    told_waiting_.clear();
    warned_about_tun_ = false;
    return start_try(now);
}

PEERKIT_DECL step tailscale::resume(ticket which, outcome got, time_point now) {
    if (which != 0) return step::failed(discovery_error::unexpected_answer);
    if (waiting_) {
        if (!std::holds_alternative<elapsed>(got)) return step::failed(why_not(got));
        return start_try(now);
    }
    std::string detail;
    if (auto* reply = std::get_if<http_reply>(&got)) {
        if (reply->status == 200) return judge(reply->body, now);
        last_error_ = error{discovery_error::http_refused, reply->status};
        detail = one_line(reply->body);
    } else if (auto* ended = std::get_if<command_exit>(&got)) {
        if (ended->status == 0) return judge(ended->output, now);
        last_error_ = error{discovery_error::command_failed, static_cast<std::uint64_t>(ended->status)};
        detail = one_line(ended->diagnostics.empty() ? ended->output : ended->diagnostics);
    } else if (auto* read = std::get_if<file_text>(&got)) {
        return judge(read->text, now);
    } else {
        last_error_ = why_not(got);
    }
    return next_source(now, detail);
}

PEERKIT_DECL tailscale::tailscale(tailscale_options options)
    : options_{std::move(options)}, parser_{std::make_unique<tailscale_status_parser>()} {
    std::size_t const limit = options_.filter.max_document;
    for (std::string const& path : options_.sockets) {
        sources_.push_back(
            {path, http_get{path, "local-tailscaled.sock", "/localapi/v0/status", options_.socket_timeout, limit}});
    }
    for (std::string const& program : options_.commands) {
        // Without this variable, the macOS app starts its GUI unless it is run from a terminal.
        sources_.push_back(
            {program,
             run_command{{program, "status", "--json"}, options_.command_timeout, limit, {"TAILSCALE_BE_CLI=1"}}});
    }
    if (!options_.file.empty()) sources_.push_back({options_.file, read_file{options_.file, limit}});
    if (!options_.text.empty()) sources_.push_back({"the given document", std::nullopt});
}
PEERKIT_DECL tailscale::tailscale(tailscale&&) noexcept = default;
PEERKIT_DECL tailscale& tailscale::operator=(tailscale&&) noexcept = default;
PEERKIT_DECL tailscale::~tailscale() = default;

PEERKIT_DECL step tailscale::start_try(time_point now) {
    ++tried_;
    source_ = 0;
    waiting_ = false;
    last_error_.reset();
    missing_.clear();
    refusal_.reset();
    return ask(now);
}

PEERKIT_DECL step tailscale::next_source(time_point now, std::string_view detail) {
    tell_why_not(detail);
    // Another path of the same program would say the same.
    bool const ran = asks_by<run_command>() && *last_error_ != discovery_error::unavailable;
    do {
        ++source_;
    } while (ran && source_ < sources_.size() && asks_by<run_command>());
    return ask(now);
}

PEERKIT_DECL step tailscale::ask(time_point now) {
    if (source_ == sources_.size()) return end_try(now);
    auto const& how = sources_[source_].ask;
    return how ? tell(step::ask(*how)) : judge(options_.text, now);
}

PEERKIT_DECL step tailscale::end_try(time_point now) {
    error why = last_error_.value_or(error{discovery_error::not_running});
    // A node's report shows this error without the notices, and the last source is rarely the one that matters.
    if (why == discovery_error::unavailable && !options_.sockets.empty())
        why = {discovery_error::unavailable, why.position(), "check that Tailscale is installed and running"};
    bool const knows_state = why == discovery_error::not_running;
    // A refusal is only a warning if no other source has made up for it.
    if (refusal_ && !knows_state) {
        std::erase_if(told_, [this](notice const& earlier) { return earlier.text == refusal_->text; });
        told_.push_back(*refusal_);
    }
    tell_missing(why == discovery_error::unavailable);
    // A daemon may be ready later; a wrong document stays wrong.
    bool const asks_daemon = !options_.sockets.empty() || !options_.commands.empty();
    bool const is_hopeless = !knows_state && !asks_daemon && why != discovery_error::unavailable;
    bool const was_last = tried_ >= options_.tries || is_hopeless;
    // Without a state the error of the run says it all.
    if (!was_last || knows_state) {
        std::string text = "tailscale is not ready";
        bool const unreported = status_.state == backend_state::unreported;
        if (knows_state)
            text.append(": BackendState ").append(unreported ? "not reported" : one_line(status_.state_text));
        // `unavailable` was reported with the source that it is about.
        notice waiting{notice::severity::warning, why, std::move(text), why == discovery_error::unavailable};
        std::string const line = to_string(waiting);
        if (std::exchange(told_waiting_, line) != line) told_.push_back(std::move(waiting));
    }
    if (was_last) return tell(step::failed(why));
    waiting_ = true;
    return tell(step::ask(wait_until{saturating_add(now, options_.interval)}));
}

PEERKIT_DECL step tailscale::judge(std::string_view document, time_point now) {
    if (auto const done = parser_->parse(document, options_.filter, read_); !done) {
        last_error_ = done.error();
        return next_source(now, excerpt(document, done.error()));
    }
    bool const says_nothing = read_.state == backend_state::unreported && read_.version.empty() && !read_.self;
    if (!read_.ready() && says_nothing && asks_by<read_file>()) {
        last_error_ = error{discovery_error::other_document, 0, "Self, Peer or BackendState"};
        return next_source(now, {});
    }
    std::swap(status_, read_);
    if (!status_.ready()) {
        last_error_ = error{discovery_error::not_running, static_cast<std::uint64_t>(status_.state), "BackendState"};
        return end_try(now);
    }
    tell_missing(false);
    std::vector<candidate> found = status_.candidates;
    tell_about_peers(drop_self(found, options_.self));
    for (candidate& c : found) c.strategy = c.strategy.cut(name());
    return tell(step::found(std::move(found)));
}

PEERKIT_DECL step tailscale::tell(step next) { return std::move(next).with(std::exchange(told_, {})); }

PEERKIT_DECL void tailscale::tell_why_not(std::string_view detail) {
    if (tried_ != 1) return;
    constexpr std::uint64_t no_such_file = 2; // ENOENT, and Windows' ERROR_FILE_NOT_FOUND
    if (*last_error_ == discovery_error::unavailable && last_error_->position() == no_such_file) {
        char const* const kind = asks_by<http_get>() ? "socket " : asks_by<run_command>() ? "program " : "file ";
        missing_.append(missing_.empty() ? "" : ", ").append(kind).append(sources_[source_].name);
        return;
    }
    std::string text = sources_[source_].name;
    if (!detail.empty()) text.append(": ").append(detail);
    bool const is_wrong_file = asks_by<read_file>() && *last_error_ != discovery_error::unavailable;
    if (is_wrong_file) text.append(": not what `tailscale status --json` prints");
    bool const is_refusal =
        *last_error_ == discovery_error::http_refused || *last_error_ == discovery_error::command_failed;
    if (is_refusal && !refusal_) refusal_ = notice{notice::severity::warning, *last_error_, text};
    told_.push_back(
        {is_wrong_file ? notice::severity::warning : notice::severity::info, *last_error_, std::move(text)});
}

PEERKIT_DECL void tailscale::tell_missing(bool is_failure) {
    if (missing_.empty()) return;
    std::string text = "tailscale: not found: " + missing_;
    if (is_failure) text.append("; start Tailscale, or correct the path in `sockets`, `commands` or `file`");
    told_.push_back({is_failure ? notice::severity::warning : notice::severity::info,
                     error{discovery_error::unavailable, 2}, std::move(text), true});
    missing_.clear();
}

PEERKIT_DECL void tailscale::tell_about_peers(std::size_t own) {
    if (status_.tun == false && !warned_about_tun_) {
        warned_about_tun_ = true;
        told_.push_back(
            {notice::severity::warning, error{discovery_error::unsupported, 0, "TUN"},
             "the daemon uses userspace networking: tailnet addresses cannot be dialled without its proxy"});
    }
    if (status_.first_malformed) {
        told_.push_back({notice::severity::warning, *status_.first_malformed,
                         "malformed peers skipped: " + std::to_string(status_.dropped_for(peer_drop::malformed))});
    }
    auto dropped = status_.dropped;
    dropped[static_cast<std::size_t>(peer_drop::self)] += static_cast<std::uint32_t>(own);
    if (dropped == told_dropped_) return;
    told_dropped_ = dropped;
    std::size_t const out = status_.peers - status_.candidates.size() + own;
    if (out == 0) return;
    std::string text = "of " + std::to_string(status_.peers) + " peers";
    char const* separator = ": ";
    for (std::size_t i = 0; i < peer_drop_count; ++i) {
        if (dropped[i] == 0) continue;
        text.append(std::exchange(separator, ", ")).append(to_string(static_cast<peer_drop>(i)));
        text.append(" ").append(std::to_string(dropped[i]));
    }
    told_.push_back({notice::severity::info, error{discovery_error::left_out, out}, std::move(text)});
}

PEERKIT_DECL std::string tailscale::one_line(std::string_view text) {
    std::string line;
    for (char const c : text.substr(0, 120)) line.push_back(c >= ' ' && c < '\x7f' ? c : ' ');
    std::size_t const link = text.substr(0, 123).find("://");
    if (link != std::string_view::npos) line.erase(line.find_last_of(" \"'<(", link) + 1).append("(a link)");
    while (line.ends_with(' ')) line.pop_back();
    return line;
}

PEERKIT_DECL std::string tailscale::excerpt(std::string_view document, error const& why) {
    bool const outside = why == discovery_error::trailing_bytes || why == discovery_error::not_an_object ||
                         (why == discovery_error::not_json && why.field() == "start");
    return outside && why.position() < document.size()
               ? one_line(document.substr(static_cast<std::size_t>(why.position()), 40))
               : std::string{};
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
