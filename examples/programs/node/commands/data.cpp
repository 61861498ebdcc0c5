// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Publishes and subscribes, and reads, changes and watches maps, through the API of a running node.
#include "data.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <process/system.hpp>

#include <cstdio>
#include <functional>
#include <string_view>

namespace node_program {

namespace {

using simdjson::dom::element;

/// Longer than a node tries.
constexpr std::chrono::seconds timeout{15};

std::string path_of(data_request const& what) { return "/maps/" + escaped(what.map) + "/" + escaped(what.key); }

std::string target_of(data_request const& what) {
    api_parameters parameters;
    if (what.time_to_live.count() != 0) parameters.emplace_back("ttl", std::to_string(what.time_to_live.count()));
    if (what.confirmations != 0) parameters.emplace_back("confirm", std::to_string(what.confirmations));
    return with_parameters(path_of(what), parameters);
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
        put_line(what.json ? std::string{line} : in_words(one));
    });
    throw refusal{exit_failed, what.api.where + " has ended, or this command has read too slowly"};
}

} // namespace

int publish(data_request const& what) {
    change(what.api, "POST", "/topics/" + escaped(what.key), what.value, timeout);
    confirm("The message is published.");
    return exit_ok;
}

int subscribe(data_request const& what) {
    print_stream(what, "/topics", {{"prefix", what.key}}, [](element const& line) {
        std::uint64_t const lost = number_of(line, "lost");
        if (lost != 0) return std::to_string(lost) + " messages of " + text_of(line, "from") + " are lost";
        return text_of(line, "topic") + ": " + text_or_base64(line, "payload");
    });
}

int print_value(data_request const& what) {
    std::string const value = change(what.api, "GET", path_of(what), {}, timeout);
    if (process::prints_to_terminal()) {
        put_line(on_one_line(value));
        return exit_ok;
    }
    bool const is_written =
        std::fwrite(value.data(), 1, value.size(), stdout) == value.size() && std::fflush(stdout) == 0;
    if (!is_written) throw refusal{exit_failed, "the value cannot be written to the standard output"};
    return exit_ok;
}

int set_value(data_request const& what) {
    change(what.api, "PUT", target_of(what), what.value, timeout);
    confirm("The key " + what.key + " of " + what.map + " is set.");
    return exit_ok;
}

int erase_value(data_request const& what) {
    change(what.api, "DELETE", target_of(what), {}, timeout);
    confirm("The key " + what.key + " of " + what.map + " is erased.");
    return exit_ok;
}

int watch_map(data_request const& what) {
    print_stream(what, "/maps/" + escaped(what.map), {{"watch", "yes"}, {"prefix", what.key}}, [](element const& line) {
        std::int64_t count = 0;
        if (line["count"].get(count) == simdjson::SUCCESS)
            return text_or_base64(line, "key") + " counts " + std::to_string(count);
        return text_or_base64(line, "key") +
               (field_of<bool>(line, "erased") ? " is erased" : " = " + text_or_base64(line, "value"));
    });
}

} // namespace node_program
