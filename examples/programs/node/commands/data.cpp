// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Publishes and subscribes, and reads, changes and watches maps, through the API of a running node.
#include "data.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <process/system.hpp>
#include <settings/command_line.hpp>

#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/explain.hpp>

#include <charconv>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

namespace node_program {

namespace {

using simdjson::dom::element;

/// Longer than a node tries.
constexpr std::chrono::seconds timeout{15};

/// Keys are taken literally, and scripts often leave these characters in by accident.
void warn_about_padding(std::string const& key) {
    if (program_settings::trimmed(key) == key && !program_settings::is_quoted(key)) return;
    program_settings::print_warnings(
        {"the surrounding whitespace or quotes are part of the key " + peerkit::in_quotes(key)});
}

std::string target_of(data_request const& what, char const* route = "/maps/") {
    if (what.key.empty()) refuse("KEY: is empty");
    warn_about_padding(what.key);
    api_parameters parameters;
    if (what.is_ephemeral) parameters.emplace_back("ephemeral", "yes");
    if (what.time_to_live.count() != 0) parameters.emplace_back("ttl", std::to_string(what.time_to_live.count()));
    if (what.confirmations != 0) parameters.emplace_back("confirm", std::to_string(what.confirmations));
    return with_parameters(route + escaped(what.map) + "/" + escaped(what.key), parameters);
}

std::int64_t parse_amount(std::string const& text) {
    std::string const digits{program_settings::trimmed(text)};
    char const* const end = digits.data() + digits.size();
    std::int64_t amount = 0;
    auto const parsed = std::from_chars(digits.data(), end, amount);
    if (parsed.ec != std::errc{} || parsed.ptr != end)
        refuse("AMOUNT " + peerkit::in_quotes(text) + ": expected a 64-bit integer such as 5 or -1");
    return amount;
}

std::string key_in(element const& entry) {
    auto const decoded = peerkit::from_base64(text_of(entry, "key_base64"));
    return decoded && !decoded->empty() ? std::string{peerkit::as_text(*decoded)} : text_of(entry, "key");
}

void print_key(std::string const& key, char terminator) {
    // A script would take it for two other keys.
    if (key.find(terminator) != key.npos && !process::prints_to_terminal())
        throw refusal{exit_failed, "the key " + peerkit::in_quotes(key) + " contains the separator; use " +
                                       (terminator == '\n' ? "--null or " : "") + "--format json"};
    put_data(key, {&terminator, 1});
}

std::string text_or_base64(element const& line, std::string const& name) {
    std::string const encoded = text_of(line, name + "_base64");
    return encoded.empty() ? on_one_line(text_of(line, name)) : "base64:" + encoded;
}

/// Prints the lines of a stream until the node ends it, which is a failure.
[[noreturn]] void print_stream(data_request const& what, std::string const& path, api_parameters const& parameters,
                               std::function<std::string(element const&)> const& in_words) {
    simdjson::dom::parser parser;
    follow(what.api, "GET", path, {}, parameters, [&](std::string_view line) {
        element one;
        if (parser.parse(std::string{line}).get(one) != simdjson::SUCCESS) return; // an empty line
        if (what.json) return put_data(line);
        put_line(in_words(one));
    });
    throw refusal{exit_failed, what.api.where + " closed the connection"};
}

} // namespace

int publish(data_request const& what) {
    change(what.api, "POST", "/topics/" + escaped(what.key), what.value.read(), timeout);
    confirm("Published the message.");
    return exit_ok;
}

int subscribe(data_request const& what) {
    print_stream(what, "/topics", {{"prefix", what.key}}, [](element const& line) {
        std::uint64_t const lost = number_of(line, "lost");
        if (lost != 0) return "lost " + count_text(lost, "message") + " from " + text_of(line, "from");
        return text_of(line, "topic") + ": " + text_or_base64(line, "payload");
    });
}

int print_value(data_request const& what) {
    auto const value = fetch_value(what.api, target_of(what), timeout);
    if (!value && what.missing_status != 0) return what.missing_status;
    if (!value)
        throw refusal{exit_failed,
                      what.api.where + ": key '" + on_one_line(what.key) + "' not found in map " + what.map};
    put_data(process::prints_to_terminal() ? on_one_line(*value) : *value, "");
    return exit_ok;
}

int set_value(data_request const& what) {
    change(what.api, "PUT", target_of(what), what.value.read(), timeout);
    confirm("Set the key " + what.key + " in " + what.map + ".");
    return exit_ok;
}

int erase_value(data_request const& what) {
    change(what.api, "DELETE", target_of(what, what.is_counter ? "/counters/" : "/maps/"), {}, timeout);
    confirm("Erased the key " + what.key + " from " + what.map + ".");
    return exit_ok;
}

int list_keys(data_request const& what) {
    if (what.json && what.ends_with_null) refuse("--null applies only to --format text");
    std::size_t const page_size = what.json ? 250 : 5'000; // values can be large
    for (std::optional<std::string> after;;) {
        api_parameters parameters{{"prefix", what.key}, {"limit", std::to_string(page_size)}};
        if (!what.json) parameters.emplace_back("keys_only", "yes");
        if (after) parameters.emplace_back("after", *after);
        std::string const target = with_parameters("/maps/" + escaped(what.map), parameters);
        node_answer const page{what.api.where, api_reply{200, change(what.api, "GET", target, {}, timeout)}};
        std::vector<element> const entries = page.list("values");
        for (element const& entry : entries) {
            if (what.json)
                put_data(simdjson::minify(entry));
            else
                print_key(key_in(entry), what.ends_with_null ? '\0' : '\n');
        }
        if (entries.size() < page_size) return exit_ok;
        after = key_in(entries.back());
    }
}

int add_to_counter(data_request const& what) {
    std::string const amount = std::to_string(parse_amount(what.amount));
    change(what.api, "POST", target_of(what, "/counters/"), amount, timeout);
    confirm("Added " + amount + " to the counter " + what.key + ".");
    return exit_ok;
}

int print_count(data_request const& what) {
    node_answer const answer{what.api.where,
                             api_reply{200, change(what.api, "GET", target_of(what, "/counters/"), {}, timeout)}};
    put_line(std::to_string(field_of<std::int64_t>(answer.root(), "count")));
    return exit_ok;
}

int watch_map(data_request const& what) {
    warn_about_padding(what.key);
    api_parameters parameters{{"watch", "yes"}, {"prefix", what.key}};
    if (what.wants_snapshot) parameters.emplace_back("snapshot", "yes");
    print_stream(what, "/maps/" + escaped(what.map), parameters, [](element const& line) -> std::string {
        if (field_of<bool>(line, "synced")) return "(synced)";
        std::int64_t count = 0;
        if (line["count"].get(count) == simdjson::SUCCESS)
            return text_or_base64(line, "key") + " counts " + std::to_string(count);
        return text_or_base64(line, "key") +
               (field_of<bool>(line, "erased") ? " is erased" : " = " + text_or_base64(line, "value"));
    });
}

} // namespace node_program
