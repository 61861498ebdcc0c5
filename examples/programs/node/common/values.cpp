// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Labels, services, ids and programs, as people write them.
#include "values.hpp"

#include "interpreters.hpp"

#include <peerkit/core/detail/command_words.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <settings/file.hpp>
#include <settings/list.hpp>
#include <settings/text.hpp>

#include <process/system.hpp>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <vector>

namespace node_program {
namespace {

using namespace peerkit;
using program_settings::trimmed;
using program_settings::value;

std::pair<std::string, std::string> split(std::string const& text) {
    std::size_t const found = text.find('=');
    if (found == std::string::npos) return {text, {}};
    return {text.substr(0, found), text.substr(found + 1)};
}

// ---- Programs ----

/// The '=' behind a list of events. One in a command stands behind a blank, a slash or a quote.
std::size_t end_of_events(std::string_view text) {
    std::size_t const at = text.find('=');
    if (at == text.npos) return at;
    std::string_view const list = trimmed(text.substr(0, at));
    bool const command = list.find_first_of("/\"'") != list.npos ||
                         (list.find(' ') != list.npos && list.find_first_of(",;") == list.npos);
    return command ? text.npos : at;
}

std::vector<std::string> event_names() {
    std::vector<std::string> all;
    for (std::size_t i = 0; i < gossip::event_kind_count; ++i)
        all.emplace_back(gossip::to_string(static_cast<gossip::event_kind>(i)));
    return all;
}

/// A program that receives other members' text on standard input.
std::vector<std::string> read_handler(std::string_view text, std::string const& named) {
    std::vector<std::string> argv = read_program(text, named);
    if (executes_stdin(argv))
        refuse(named + ": this shell or interpreter would execute its standard input, which other members control; "
                       "give it a script, and quote the whole command: '/bin/sh ./handler.sh'");
    return argv;
}

} // namespace

label read_label(value const& v) {
    if (v.text.find('=') == v.text.npos)
        refuse(v.named() + ": expected KEY=VALUE; quote a value that contains a comma or space: KEY=\"a b\"");
    auto [key, text] = split(v.text);
    return {std::move(key), std::move(text)};
}

service read_service(value const& v) {
    auto [name, rest] = split(v.text);
    auto [number, info] = split(rest);
    auto const port = parse_port(number.empty() ? "0" : number);
    if (!port) refuse(v.named() + ": " + program_settings::guarded(number) + " is not a port; expected NAME=PORT");
    return {std::move(name), *port, std::move(info)};
}

std::vector<std::string> read_program(std::string_view text, std::string const& named, std::string* file_fault) {
    auto words = command_words(text);
    if (!words) {
        refuse(named + ": unterminated quote; put a word with an apostrophe in double quotes, and within those write "
                       "\\\" and \\\\ for \" and \\; see upgrade step \"Unclosed quotes and filters\"");
    }
    if (words->empty() || words->front().empty()) refuse(named + ": missing program name");
    words->front() = program_settings::at_home(words->front());
    int const why = process::try_program(words->front());
    if (why == 0) return std::move(*words);
    // Quotes around a program with its arguments, or none around a path with blanks.
    auto inner = command_words(words->front());
    if (words->size() == 1 && inner && inner->size() > 1 && process::try_program(inner->front()) == 0)
        return std::move(*inner);
    if (std::string whole{trimmed(text)}; words->size() > 1 && process::try_program(whole) == 0) return {whole};
    std::string fault = named + ": cannot run " + program_settings::shown(words->front()) + ": " + std::strerror(why) +
                        "; give a path or a name in PATH, and quote the program together with its arguments";
    if (file_fault == nullptr) refuse(fault);
    *file_fault = std::move(fault);
    return std::move(*words);
}

std::string doubt_about_program(std::vector<std::string> const& argv) {
    auto const has = [&](std::string_view word) { return std::find(argv.begin(), argv.end(), word) != argv.end(); };
    auto const is_for_shell = [&](std::string_view word) {
        if (word.find(' ') != word.npos) return false; // it was in quotes
        if (word.ends_with(';')) return !has("-exec");
        for (std::string_view const start : {"|", "&", ">", "<", "1>", "2>", "`", "$(", "${"}) {
            if (word.starts_with(start)) return true;
        }
        return word.size() > 1 && word[0] == '$' && word[1] >= 'A' && word[1] <= 'Z';
    };
    auto const script = std::find(argv.begin(), argv.end(), "-c");
    auto const found = std::find_if(argv.begin(), argv.end(), [&](std::string const& word) {
        return is_for_shell(word) && (script == argv.end() || &word != &*script + 1);
    });
    if (found == argv.end()) return {};
    return "this command is not run by a shell, so " + program_settings::shown(*found) + " is an argument of " +
           program_settings::shown(argv.front()) + "; for shell syntax, use sh -c 'LINE'";
}

ip_prefix read_subnet(value const& v) {
    return program_settings::read_subnet(v, "; expected a subnet such as 10.0.0.0/8");
}

typed_address read_own_address(value const& v) {
    endpoint const there = program_settings::read_endpoint(v, v.text, 0);
    if (there.is_host_name()) refuse(v.named() + ": must be an IP address, not a host name");
    if (!can_be_reached(there.address()))
        refuse(v.named() + ": other nodes cannot reach this address; give the one they use for this machine");
    return {there.address(), there.port(), kind_of(there.address())};
}

std::pair<ip_address, ip_endpoint> read_translation(value const& v, std::uint16_t port) {
    auto const [from, to] = split(v.text);
    if (to.empty()) refuse(v.named() + ": expected ADDRESS=ADDRESS[:PORT]");
    endpoint const there = program_settings::read_endpoint(v, to, port);
    if (there.is_host_name()) refuse(v.named() + ": must map to an IP address, not a host name");
    auto const address = ip_address::parse(from);
    if (!address) refuse(v.named() + ": " + advice_for(from, address.error()));
    return {*address, there.ip()};
}

node_id read_node_id(value const& v) {
    auto const id = node_id::parse(v.text);
    if (!id || !*id)
        refuse(v.named() + ": is not a node id; expected the 64 hexadecimal digits that `peerkit-node keygen` prints");
    return *id;
}

event_program read_event_program(value const& v) {
    event_program made;
    std::string const named = v.named();
    std::string_view const text = v.text;
    std::size_t const end = end_of_events(text);
    if (end != text.npos) {
        std::vector<std::string> const all = event_names();
        for (std::string const& word :
             program_settings::read_list(text.substr(0, end), program_settings::list_of::words, named)) {
            std::string const name = read_event_name(word, named);
            if (name == "message")
                made.messages = true;
            else
                made.kinds.push_back(
                    static_cast<gossip::event_kind>(std::find(all.begin(), all.end(), name) - all.begin()));
        }
        if (made.kinds.empty() && !made.messages) refuse(named + ": missing event kind before the '='");
    }
    made.argv = read_handler(text.substr(end == text.npos ? 0 : end + 1), named);
    return made;
}

query_program read_query_program(value const& v) {
    auto const [name, program] = split(v.text);
    if (name.size() == v.text.size()) refuse(v.named() + ": expected TOPIC=PROGRAM");
    std::string topic{trimmed(name)};
    if (auto const ok = wire::check_topic(topic); !ok) refuse(v.named() + ": " + plain_text(ok.error()));
    return {std::move(topic), read_handler(program, v.named())};
}

held_map read_map(value const& v) {
    auto const [name, copies] = split(v.text);
    std::string const expected = v.named() + ": expected NAME or NAME=COPIES";
    if (name.empty()) refuse(expected + ", without spaces around the '='");
    if (auto const checked = data::check_map_name(name); !checked) {
        refuse(expected + "; a name has up to 40 letters, digits, '-', '_' and '.'" +
               (checked.error().excess() ? ", and this one has " + std::to_string(name.size()) : ""));
    }
    if (name.size() == v.text.size()) return {name};
    if (copies.size() != 1 || copies[0] < '1' || copies[0] > '8') refuse(expected + ", with 1 to 8 copies");
    return {name, static_cast<std::size_t>(copies[0] - '0')};
}

std::string doubt_about_filter(std::string_view filter) {
    if (filter.find_first_of("\"'") != filter.npos) return {};
    std::vector<std::string> keys;
    for (std::size_t at = 0, end = 0; at < filter.size(); at = end + 1) {
        end = std::min(filter.find(',', at), filter.size());
        auto const [name, rest] = split(std::string{filter.substr(at, end - at)});
        std::string const key{trimmed(name)};
        std::string_view const wanted = trimmed(std::string_view{rest}.substr(rest.starts_with('=') ? 1 : 0));
        bool const again = !wanted.empty() && !key.ends_with('!') && std::count(keys.begin(), keys.end(), key) != 0;
        if (again) return "a label has only one value; use " + key + "=a|b to match any of several";
        if (wanted.starts_with('~') || wanted.find_first_of("=!&", wanted.find_first_of(" |")) != wanted.npos)
            return program_settings::shown(wanted) + " would be read as values of " + key +
                   ", so quote it if you mean that; " + label_filter_words;
        if (!wanted.empty()) keys.push_back(key);
    }
    return {};
}

std::string read_event_name(std::string_view word, std::string const& named) {
    std::string printed = program_settings::lower(word);
    std::replace(printed.begin(), printed.end(), '_', '-');
    if (printed.starts_with("member-")) printed.erase(0, 7);
    std::vector<std::string> all = event_names();
    all.insert(all.begin(), "message");
    if (std::find(all.begin(), all.end(), printed) != all.end()) return printed;
    refuse(named + ": " + program_settings::shown(word) + " is not an event kind; expected one of " +
           program_settings::joined(all, ", ", ", "));
}

} // namespace node_program
