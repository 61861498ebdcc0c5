// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints events, members and log lines, as text or JSON.
#include "report.hpp"

#include <peerkit/core/detail/json_writer.hpp>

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
                                                    (detail == output_detail::usual && format == output_format::text)} {
}

state_counts count_states(std::vector<net::member_info> const& members) {
    state_counts counts{};
    for (net::member_info const& m : members) ++counts[static_cast<std::size_t>(m.state)];
    return counts;
}

std::string reporter::event_line(gossip::event const& what) const {
    json_writer out;
    events_.fields(out.open('{').field("time", net::wall_time()), what);
    return std::move(out.close('}')).text();
}

void reporter::event(net::node_base const& of, gossip::event const& what) {
    events_.follow(of, what);
    if (only_changes_ && !news_.is_news(what)) return;
    say(format_ == output_format::json ? event_line(what) : net::wall_time() + "  " + events_.text(what));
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
    if (only_changes_ && of.ids({.departed = true}).size() > most_names) return;
    std::vector<net::member_info> const all = of.members();
    if (only_changes_) {
        auto const before = std::exchange(listed_, {});
        for (net::member_info const& m : all) listed_.emplace_back(m.name, m.state);
        if (listed_ == before) return;
    }
    state_counts const counts = count_states(all);
    if (format_ == output_format::json) {
        json_writer out;
        out.open('{').key("time").value(net::wall_time()).key("event").value("members");
        for (std::size_t i = 0; i < counts.size(); ++i) {
            out.key(membership::to_string(static_cast<membership::member_state>(i))).value(counts[i]);
        }
        out.key("members").open('[');
        for (net::member_info const& m : all) {
            out.open('{').key("name").value(m.name).key("state").value(membership::to_string(m.state)).close('}');
        }
        say(std::move(out.close(']').close('}')).text());
        return;
    }
    std::string line = net::wall_time() + "  members ";
    for (std::size_t i = 0; i < counts.size(); ++i) {
        if (i != 0 && counts[i] == 0) continue;
        line.append(i == 0 ? " " : ", ").append(std::to_string(counts[i])).append(" ");
        line.append(membership::to_string(static_cast<membership::member_state>(i)));
    }
    line += ':';
    for (net::member_info const& m : all) {
        line.append(" ").append(m.name);
        if (m.state != membership::member_state::alive)
            line.append("(").append(membership::to_string(m.state)).append(")");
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
