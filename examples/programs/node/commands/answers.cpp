// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Members, and who has answered, as a node reports them.
#include "answers.hpp"

#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>

#include <settings/text.hpp>

#include <algorithm>
#include <utility>

namespace node_program {
namespace {

using simdjson::dom::element;

constexpr std::size_t min_id_digits = 4;

bool is_hexadecimal(std::string const& text) {
    return text.size() <= 2 * peerkit::node_id::size && text.find_first_not_of("0123456789abcdefABCDEF") == text.npos;
}

/// Where the API of a member is: its own address, with the port that it announces.
std::string api_of(element const& member) {
    auto const port = number_of(member, "api_port");
    auto const there = peerkit::endpoint::parse(text_of(member, "endpoint"));
    if (!there || port == 0) return {};
    return peerkit::ip_endpoint{there->address(), static_cast<std::uint16_t>(port)}.to_string();
}

} // namespace

std::vector<element> list_in(element const& object, std::string_view key) {
    std::vector<element> all;
    simdjson::dom::array found;
    if (object[key].get(found) == simdjson::SUCCESS) all.assign(found.begin(), found.end());
    return all;
}

std::string age_of(element const& object, std::string_view key) {
    return (field_of<bool>(object, "at_least") ? "at least " : "") + age_text(number_of(object, key));
}

std::vector<std::string> texts_in(element const& object, std::string_view key) {
    std::vector<std::string> all;
    for (element const& one : list_in(object, key)) {
        if (std::string_view text; one.get(text) == simdjson::SUCCESS) all.emplace_back(text);
    }
    return all;
}

std::vector<peerkit::label> labels_in(element const& member) {
    std::vector<peerkit::label> all;
    simdjson::dom::object labels;
    if (member["labels"].get(labels) != simdjson::SUCCESS) return all;
    for (auto const [key, value] : labels) {
        if (std::string_view is; value.get(is) == simdjson::SUCCESS) all.push_back({std::string{key}, std::string{is}});
    }
    return all;
}

node_answer::node_answer(std::string const& api, api_reply reply) : reply_{std::move(reply)} {
    if (parser_.parse(reply_.document).get(root_) != simdjson::SUCCESS)
        throw refusal{exit_failed, api + " is not the API of a peerkit node"};
    if (reply_.status == 200 || reply_.status == 503) return;
    std::string const reason = reason_in(reply_.document);
    if (reply_.status == 404) refuse_unsupported(api, reason);
    throw refusal{reply_.status == 400 ? exit_bad_usage : exit_failed, reason};
}

known_member member_of(element const& member) {
    known_member made{
        text_of(member, "id"),          text_of(member, "name"),          text_of(member, "state"), api_of(member), {},
        field_of<bool>(member, "self"), field_of<bool>(member, "revoked")};
    made.replaced = !text_of(member, "replaced_by").empty();
    std::uint64_t microseconds = 0;
    if (member["round_trip_us"].get(microseconds) == simdjson::SUCCESS) made.round_trip_us = microseconds;
    return made;
}

peerkit::description own_description(api_target const& api) {
    node_answer const said{api, "/members", {{"name", text_of(health_summary(api).root(), "name")}}};
    peerkit::description self;
    for (element const& member : said.list("members")) {
        if (!field_of<bool>(member, "self")) continue;
        self.name = text_of(member, "name");
        self.version = text_of(member, "version");
        self.roles = texts_in(member, "roles");
        self.capabilities = texts_in(member, "capabilities");
        self.labels = labels_in(member);
        for (std::string const& text : texts_in(member, "addresses")) {
            if (auto const there = peerkit::endpoint::parse(text))
                self.addresses.push_back({there->address(), there->port()});
        }
        for (element const& one : list_in(member, "services")) {
            self.services.push_back(
                {text_of(one, "name"), static_cast<std::uint16_t>(number_of(one, "port")), text_of(one, "info")});
        }
    }
    return self;
}

std::vector<known_member> known_members(api_target const& api, api_parameters const& filter) {
    node_answer const said{api, "/members", filter};
    std::vector<known_member> all;
    for (element const& member : said.list("members")) all.push_back(member_of(member));
    return all;
}

std::vector<known_member> members_called(api_target const& api, std::string const& text) {
    std::vector<known_member> found;
    if (peerkit::check_name(text, peerkit::limits::name, "name"))
        found = known_members(api, {{"name", text}, {"departed", "yes"}});
    if (found.empty() && is_hexadecimal(text) && text.size() >= min_id_digits)
        found = known_members(api, {{"id", text}, {"departed", "yes"}});
    if (!found.empty()) return found;
    // The filter `name` does not know the name that a revoked member had before its revocation.
    found = known_members(api, {{"state", "left"}});
    std::erase_if(found, [&](known_member const& m) { return m.name != text; });
    return found;
}

known_member find_member(std::vector<known_member> const& among, std::string const& text) {
    std::vector<known_member> found;
    for (known_member const& m : among) {
        if (m.name == text || (text.size() >= min_id_digits && m.id.starts_with(program_settings::lower(text))))
            found.push_back(m);
    }
    if (found.empty() && is_hexadecimal(text) && text.size() < min_id_digits)
        refuse("no member is called '" + text + "', and an id prefix needs at least four digits");
    if (found.empty()) refuse("no member name or id prefix matches '" + text + "'");
    // A node without an identity file leaves a member of its name behind at each restart, as does a revocation.
    for (auto const is_former : {+[](known_member const& m) { return m.revoked || m.replaced; },
                                 +[](known_member const& m) { return m.state == "left"; }}) {
        if (!std::ranges::all_of(found, is_former)) std::erase_if(found, is_former);
    }
    if (found.size() == 1) return found.front();
    std::string ids;
    for (known_member const& m : found) ids += ' ' + m.id + " (" + m.state + ")";
    refuse("'" + text + "' matches several members; use one of these ids:" + ids);
}

std::string keys_at(api_target const& api) {
    return program_settings::joined(texts_in(node_answer{api, "/keys"}.root(), "keys"), " ", " ");
}

std::map<std::string, std::string> collect_responses(api_target const& api, std::string const& topic,
                                                     std::string const& payload, api_parameters const& filter) {
    std::map<std::string, std::string> responses;
    simdjson::dom::parser parser;
    try {
        follow(api, "POST", "/queries/" + escaped(topic), payload, filter, [&](std::string_view line) {
            element response;
            if (parser.parse(std::string{line}).get(response) != simdjson::SUCCESS) return;
            if (std::string_view answer; response["answer"].get(answer) == simdjson::SUCCESS)
                responses.emplace(text_of(response, "id"), answer);
        });
    } catch (refusal const&) {
        return {};
    }
    return responses;
}

tally::tally(api_target const& api) {
    simdjson::dom::parser parser;
    element health;
    if (parser.parse(ask_minimal(api, "/health").document).get(health) == simdjson::SUCCESS)
        own_id_ = text_of(health, "id");
}

void tally::add(element const& line, bool has_answered) {
    if (is_self(line)) {
        self_answered_ = has_answered;
    } else {
        ++others_;
        answered_ += has_answered ? 1U : 0U;
    }
}

std::string tally::text() const {
    return std::to_string(answered_) + " of " + std::to_string(others_) + " other members";
}

} // namespace node_program
