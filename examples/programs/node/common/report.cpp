// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints events, members and log lines, as text or JSON.
#include "report.hpp"

#include <peerkit/core/detail/json_writer.hpp>

#include <array>
#include <cstddef>
#include <utility>

namespace node_program {

using namespace peerkit;

namespace {

std::string_view to_string(log_level level) {
    switch (level) {
    case log_level::error: return "error";
    case log_level::warning: return "warning";
    case log_level::info: return "info";
    case log_level::debug: return "debug";
    }
    return "unknown";
}

std::string log_line(output_format format, log_level level, std::string_view text, std::string const& now) {
    if (format == output_format::text) return now + "  " + std::string{to_string(level)} + "  " + std::string{text};
    json_writer out;
    out.open('{').field("time", now).field("level", to_string(level)).field("message", text);
    return std::move(out.close('}')).text();
}

/// What is said about the output itself, as a line of the events or of the log.
std::string note_line(output_format format, process::stream to, std::string const& sentence) {
    std::string const now = net::wall_time();
    if (to == process::stream::error) return log_line(format, log_level::warning, sentence, now);
    if (format == output_format::text) return now + "  output  " + sentence;
    json_writer out;
    out.open('{').field("time", now).field("event", "output").field("message", sentence);
    return std::move(out.close('}')).text();
}

} // namespace

reporter::reporter(output_format format, log_level level, output_detail detail)
    : output_{[format](process::stream to, std::string const& sentence) { return note_line(format, to, sentence); }},
      format_{format}, level_{level}, only_changes_{detail == output_detail::changes ||
                                                    (detail == output_detail::usual && format == output_format::text)},
      names_all_members_{detail == output_detail::all} {}

std::string reporter::event_line(gossip::event const& what) const {
    json_writer out;
    events_.fields(out.open('{').field("time", net::wall_time()), what);
    return std::move(out.close('}')).text();
}

void reporter::event(net::node_base const& of, gossip::event const& what) {
    events_.follow(of, what);
    if (only_changes_ && !news_.is_news(what)) return;
    output_.put(process::stream::out,
                format_ == output_format::json ? event_line(what) : net::wall_time() + "  " + events_.text(what),
                gossip::is_membership_change(what.kind) ? process::lane::membership : process::lane::ordinary);
}

std::string message_line(message_text const& what) {
    json_writer out;
    out.open('{').field("time", net::wall_time()).field("event", "message").field("topic", what.topic);
    return std::move(out.field("from", what.from).field("payload", what.payload).close('}')).text();
}

void reporter::message(message_text const& what) const {
    if (format_ == output_format::json) return say(message_line(what));
    json_writer payload; // as a JSON string, so that no payload writes lines of its own
    say(net::wall_time() + "  message  " + std::string{what.topic} + " from " + std::string{what.from} + ": " +
        std::move(payload.value(what.payload)).text());
}

void reporter::members(net::node_base const& of) {
    constexpr std::size_t most_names = 10;
    using enum membership::member_state;
    constexpr std::array states{alive, suspect, dead, left};
    gossip::member_snapshot const cluster = of.current_snapshot(gossip::snapshot_scope::members);
    bool const has_names = names_all_members_ || cluster.size() <= most_names;
    if (only_changes_ && !has_names) return;
    decltype(listed_) named;
    if (has_names) {
        cluster.for_each({.departed = true},
                         [&](gossip::member_view const& m) { named.emplace_back(m.record().name(), m.state()); });
    }
    if (only_changes_ && std::exchange(listed_, named) == named) return;
    if (format_ == output_format::json) {
        json_writer out;
        out.open('{').field("time", net::wall_time()).field("event", "members");
        for (auto const state : states) out.field(membership::to_string(state), cluster.count(state));
        if (has_names) {
            out.key("members").open('[');
            for (auto const& [name, state] : named)
                out.open('{').field("name", name).field("state", membership::to_string(state)).close('}');
            out.close(']');
        }
        return say(std::move(out.close('}')).text());
    }
    std::string line = net::wall_time() + "  members ";
    for (auto const state : states) {
        if (state != alive && cluster.count(state) == 0) continue;
        line.append(state == alive ? " " : ", ").append(std::to_string(cluster.count(state))).append(" ");
        line.append(membership::to_string(state));
    }
    line += ':';
    for (auto const& [name, state] : named) {
        line.append(" ").append(name);
        if (state != alive) line.append("(").append(membership::to_string(state)).append(")");
    }
    say(line);
}

void reporter::notice(discovery::notice const& told) {
    bool const warns = told.level == discovery::notice::severity::warning;
    log(warns ? log_level::warning : log_level::info, to_string(told));
}

void reporter::log(log_level level, std::string_view text) const {
    if (level > level_) return;
    std::string const now = net::wall_time();
    output_.put(process::stream::error, log_line(format_, level, text, now));
    if (forward_) forward_(log_line(output_format::json, level, text, now));
}

void reporter::counted(gossip::counters const& now) {
    if (level_ < log_level::debug) return;
    gossip::counters const before = std::exchange(counters_, now);
    std::string refused;
    for (std::size_t i = 0; i < now.refusals.size(); ++i) {
        std::uint64_t const times = now.refusals[i] - before.refusals[i];
        if (times == 0) continue;
        error const why{static_cast<gossip::gossip_error>(i)};
        refused.append(refused.empty() ? "; refused " : ", ").append(std::to_string(times));
        refused.append(" (").append(why.sentence()).append(")");
    }
    auto const grown = [&](std::uint64_t gossip::counters::* which) {
        return std::to_string(now.*which - before.*which);
    };
    log(log_level::debug, "datagrams received " + grown(&gossip::counters::datagrams_received) + ", sent " +
                              grown(&gossip::counters::datagrams_sent) + ", malformed or undecryptable " +
                              grown(&gossip::counters::malformed) + "; probes " + grown(&gossip::counters::probes) +
                              ", failed " + grown(&gossip::counters::probes_failed) + "; state exchanges " +
                              grown(&gossip::counters::exchanges) + refused);
}

} // namespace node_program
