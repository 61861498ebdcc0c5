// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the lines and documents of the API, and prints them for people.
#include "watch.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/status_queries.hpp>

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/explain.hpp>

#include <settings/command_line.hpp>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>

namespace node_program {

namespace {

using simdjson::dom::element;

/// @param name of the server-sent event
std::string line_of(std::string_view name, element const& what) {
    if (name == "log") return text_of(what, "level") + "  " + text_of(what, "message");
    if (name != "message") return text_of(what, "text");
    return "message  " + text_of(what, "topic") + " from " + text_of(what, "from") + ": " + text_of(what, "payload");
}

/// The API that a member announces. It gets no token, because the user has not named it. Embedded nodes and earlier
/// releases answer no status queries, so they are asked there.
api_target announced_api(known_member const& member) {
    if (member.api.empty()) refuse("it advertises no API");
    return {.where = member.api};
}

/// Returns `to` with the RTT that `from` has measured. @throws refusal
known_member as_seen_by(api_target const& api, known_member const& from, known_member to) {
    auto const responses = collect_responses(api, round_trip_query, to.id, {{"name", from.name}});
    if (auto const found = responses.find(from.id); found != responses.end()) {
        to.round_trip_us = peerkit::detail::parse_decimal(found->second);
        return to;
    }
    try {
        return find_member(members_called(announced_api(from), to.name), to.id);
    } catch (refusal const&) {
        throw refusal{exit_failed, "only " + from.name + " knows its round-trip times, and it did not respond; run " +
                                       "`peerkit-node rtt " + to.name + "` on its machine"};
    }
}

known_member look_up_member(api_target const& api, std::string const& text) {
    return find_member(members_called(api, text), text);
}

} // namespace

int print_explanation(member_choice const& which) {
    api_target const& api = which.api;
    known_member const member = look_up_member(api, which.member);
    node_answer const why{api, "/members", {{"explain", member.id}}};
    char const* const note = member.replaced ? "  replaced by a later member with the same name and address\n" : "";
    return program_settings::print(peerkit::printable(text_of(why.root(), "text") + note, "\n"));
}

int monitor_events(monitor_request const& which) {
    simdjson::dom::parser parser;
    std::string name;     // of the event whose data comes next
    bool is_first = true; // a gap before the first event is only the end of the node's history
    follow(which.api, "GET", "/events", {}, {}, [&](std::string_view line) {
        constexpr std::string_view event = "event: ", data = "data: ";
        if (line.starts_with(event)) name = line.substr(event.size());
        if (!line.starts_with(data) || name == "sample") return;
        std::string const text{line.substr(data.size())};
        element what;
        if (parser.parse(text).get(what) != simdjson::SUCCESS) return;
        std::string const kind = name == "event" ? text_of(what, "event") : name;
        bool const is_gap = name == "event" && !std::exchange(is_first, false) && kind == "lagged";
        if (!which.kinds.empty() && std::find(which.kinds.begin(), which.kinds.end(), kind) == which.kinds.end()) {
            if (is_gap) std::fprintf(stderr, "%s\n", on_one_line(line_of(name, what)).c_str());
            return;
        }
        if (which.json) return put_data(text);
        put_line(text_of(what, "time") + "  " + on_one_line(line_of(name, what)));
    });
    throw refusal{exit_failed, which.api.where + " closed the connection"};
}

int print_round_trips(trip_request const& which) {
    auto const& [api, from, to] = which;
    std::vector<known_member> members;
    std::string const wanted = to.empty() ? from : to;
    if (!wanted.empty()) {
        known_member target = look_up_member(api, wanted);
        if (std::string const& state = target.state; state == "dead" || state == "left")
            throw refusal{exit_failed,
                          wanted + (state == "dead" ? " is dead" : " has left") + ", so it has no round-trip time"};
        if (!from.empty() && !to.empty()) {
            if (known_member const first = look_up_member(api, from); !first.self)
                target = as_seen_by(api, first, target);
        }
        members = {std::move(target)};
    } else {
        members = known_members(api, {{"state", "alive"}});
        std::erase_if(members, [](known_member const& m) { return m.self; });
    }
    std::sort(members.begin(), members.end(), [](known_member const& a, known_member const& b) {
        return a.round_trip_us.value_or(UINT64_MAX) < b.round_trip_us.value_or(UINT64_MAX);
    });
    std::vector<std::vector<std::string>> rows{{"NAME", "ROUND TRIP"}};
    for (known_member const& m : members) rows.push_back({m.name, round_trip_text(m.round_trip_us)});
    print_table(rows);
    return exit_ok;
}

int print_keys(api_target const& api) {
    std::vector<known_member> const members = known_members(api, {{"state", "alive"}});
    auto responses = collect_responses(api, keys_query);
    std::vector<std::vector<std::string>> rows{{"NAME", "KEYS"}};
    std::set<std::string> different;
    bool complete = true;
    for (known_member const& m : members) {
        std::string keys = peerkit::printable(responses[m.id]);
        try {
            if (keys.empty()) keys = keys_at(m.self ? api : announced_api(m));
        } catch (refusal const&) { // reported below
        }
        complete = complete && !keys.empty();
        rows.push_back({m.name, keys.empty() ? "did not respond" : keys});
        if (!keys.empty()) different.insert(keys);
    }
    print_table(rows);
    if (!complete) put_line("run `peerkit-node info` on the machines of the members that did not respond");
    if (different.size() > 1)
        put_line("the members have different keys; finish the rotation with `peerkit-node rotate-key`, or in their key "
                 "files if you began it there");
    return complete && different.size() == 1 ? exit_ok : exit_failed;
}

int check_reachability(api_target const& api) {
    simdjson::dom::parser parser;
    auto const path_of = [](element const& line) {
        std::string const relay = text_of(line, "relay");
        return relay.empty() ? relay : " through " + relay;
    };
    tally all{api};
    follow(api, "POST", "/queries/reachability", {}, {}, [&](std::string_view line) {
        element one;
        if (parser.parse(std::string{line}).get(one) != simdjson::SUCCESS) return;
        std::string const name = text_of(one, "name");
        if (name.empty() || all.is_self(one)) return;
        auto const reached = field_of<bool>(one, "reached");
        put_line(name +
                 (reached ? "  responded" + path_of(one) : "  did not respond: " + plain_text(text_of(one, "error"))));
        all.add(one, reached);
    });
    std::size_t dead = 0;
    for (known_member const& m : known_members(api, {{"state", "dead"}})) {
        put_line(m.name + "  is dead");
        ++dead;
    }
    put_line(all.text() + " responded" +
             (dead == 0 ? "" : "; " + std::to_string(dead) + (dead == 1 ? " more is dead" : " more are dead")));
    return all.all() ? exit_ok : exit_failed;
}

} // namespace node_program
