// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints the answers of /members and /services as tables.
#include "lists.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>

#include <settings/command_line.hpp>
#include <settings/text.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {
namespace {

using simdjson::dom::element;

/// "zone=a,rack=\"1,2\"": values with blanks, commas or quotes stand in quotes.
std::string labels_of(element const& member) {
    std::string text;
    for (auto const& [key, is] : labels_in(member)) {
        if (!text.empty()) text += ',';
        (text += key) += '=';
        bool const quoted = is.find_first_of(", \"") != is.npos;
        text += quoted ? '"' + is + '"' : is;
    }
    return text;
}

api_parameters parameters_of(member_request const& which) {
    api_parameters all{{"filter", which.filter},
                       {"name", which.name},
                       {"role", which.role},
                       {"service", which.service},
                       {"state", which.states},
                       {"nearest", which.nearest != 0 ? std::to_string(which.nearest) : ""},
                       {"passing", which.passing ? "yes" : ""},
                       {"stable", which.stable ? "yes" : ""},
                       {"departed", which.departed ? "yes" : ""}};
    std::erase_if(all, [](auto const& one) { return one.second.empty(); });
    return all;
}

/// "Not shown: 2 dead (db1, db2), 1 left. ..."; empty if the table has all members that fit.
std::string not_shown(member_request which) {
    constexpr std::size_t most_names = 5;
    which.states = "dead,left";
    node_answer const all{which.api, "/members", parameters_of(which)};
    std::vector<std::string> dead, parts;
    std::size_t left = 0, replaced = 0;
    for (element const& one : all.list("members")) {
        known_member const member = member_of(one);
        if (member.replaced)
            ++replaced;
        else if (member.state == "dead")
            dead.push_back(member.name);
        else
            ++left;
    }
    if (std::size_t const count = dead.size(); count != 0) {
        std::sort(dead.begin(), dead.end());
        if (count > most_names) {
            dead.resize(most_names);
            dead.emplace_back("...");
        }
        parts.push_back(std::to_string(count) + " dead (" + program_settings::joined(dead, ", ", ", ") + ")");
    }
    if (left != 0) parts.push_back(std::to_string(left) + " left");
    if (replaced != 0) parts.push_back(std::to_string(replaced) + " replaced");
    return parts.empty() ? ""
                         : "Not shown: " + program_settings::joined(parts, ", ", ", ") + ". --departed lists them.";
}

/// The keys that a filter needs a member to have.
std::vector<std::string> keys_of_filter(std::string_view filter) {
    std::vector<std::string> keys;
    for (std::size_t at = 0, end = 0; at < filter.size() && filter.find_first_of("\"'") >= at; at = end + 1) {
        end = std::min(filter.find(',', at), filter.size());
        std::string_view const condition = filter.substr(at, end - at), key = condition.substr(0, condition.find('='));
        if (key.find('!') == key.npos) keys.emplace_back(program_settings::trimmed(key));
    }
    return keys;
}

/// "192.0.2.7:8080", or the address alone.
std::string address_of(element const& service) {
    auto const address = peerkit::ip_address::parse(text_of(service, "address"));
    auto const port = static_cast<std::uint16_t>(number_of(service, "port"));
    return address && port != 0 ? peerkit::ip_endpoint{*address, port}.to_string() : text_of(service, "address");
}

} // namespace

void explain_empty_choice(member_request const& which) {
    std::map<std::string, std::set<std::string>> known; // by the kind of name
    node_answer const all{which.api, "/members", {{"departed", "yes"}}};
    for (element const& one : all.list("members")) {
        known["name"].insert(text_of(one, "name"));
        for (std::string const& role : texts_in(one, "roles")) known["role"].insert(role);
        for (element const& service : list_in(one, "services")) known["service"].insert(text_of(service, "name"));
        for (peerkit::label const& label : labels_in(one)) known["label"].insert(label.key);
    }
    auto const explain = [&](std::string const& kind, std::string const& wanted, std::string const& advice) {
        std::vector<std::string> const names{known[kind].begin(), known[kind].end()};
        auto const fits = [&](std::string const& name) { return peerkit::in_name_list(wanted, name); };
        if (wanted.empty() || std::any_of(names.begin(), names.end(), fits)) return;
        auto const meant = program_settings::nearest(wanted, names);
        std::string const line = "No member has the " + kind + " " + program_settings::shown(wanted) + advice +
                                 (meant.empty() ? "" : "; did you mean " + program_settings::joined(meant) + "?");
        std::fprintf(stderr, "%s.\n", peerkit::printable(line).c_str());
    };
    explain("name", which.name, "");
    explain("role", which.role, "");
    explain("service", which.service, "");
    for (std::string const& key : keys_of_filter(which.filter)) {
        bool const has_flag = key == "role" || key == "name" || key == "service" || key == "state";
        explain("label", key, has_flag ? "; --filter matches only labels, so try --" + key : "");
    }
}

int print_members(member_request const& which) {
    node_answer const said{which.api, "/members", parameters_of(which)};
    if (said.list("members").empty()) explain_empty_choice(which);
    if (which.json) return program_settings::print(peerkit::printable(said.document(), "\n"));
    std::vector<std::vector<std::string>> rows{{"NAME", "ID", "STATE", "ADDRESS", "ROUND TRIP", "LABELS"}};
    for (element const& one : said.list("members")) {
        known_member const m = member_of(one);
        rows.push_back({m.name, m.id.substr(0, 16), m.replaced ? "replaced" : m.state,
                        m.revoked ? "(revoked)" : text_of(one, "endpoint"), round_trip_text(m.round_trip_us),
                        labels_of(one)});
    }
    if (which.nearest == 0) {
        std::sort(rows.begin() + 1, rows.end());
        std::stable_partition(rows.begin() + 1, rows.end(), [](auto const& row) { return row[2] == "dead"; });
    }
    print_table(rows);
    // Scripts that read the table take every line for a live member, so notes go to standard error.
    std::fflush(stdout);
    for (element const& one : said.list("members")) {
        if (std::string const impairment = text_of(one, "impairment"); !impairment.empty())
            std::fprintf(stderr, "%s\n", peerkit::printable(text_of(one, "name") + " is " + impairment + ".").c_str());
    }
    if (which.departed || !which.states.empty() || which.nearest != 0) return exit_ok;
    if (std::string const line = not_shown(which); !line.empty())
        std::fprintf(stderr, "%s\n", peerkit::printable(line).c_str());
    return exit_ok;
}

int print_services(member_request const& which) {
    node_answer const said{which.api, "/services", parameters_of(which)};
    if (said.list("services").empty()) explain_empty_choice(which);
    if (which.json) return program_settings::print(peerkit::printable(said.document(), "\n"));
    std::vector<std::vector<std::string>> rows{{"SERVICE", "MEMBER", "ADDRESS", "HEALTH", "FOR", "REASON"}};
    for (element const& one : said.list("services")) {
        std::string health = text_of(one, "health");
        if (health == "unknown") health = field_of<bool>(one, "usable") ? "unchecked" : "failing";
        rows.push_back({text_of(one, "name"), text_of(one, "member"), address_of(one), health, age_of(one, "since_s"),
                        text_of(one, "reason")});
    }
    if (which.nearest == 0) {
        std::sort(rows.begin() + 1, rows.end());
        std::stable_partition(rows.begin() + 1, rows.end(),
                              [](auto const& row) { return row[3] != "passing" && row[3] != "unchecked"; });
    }
    print_table(rows);
    return exit_ok;
}

} // namespace node_program
