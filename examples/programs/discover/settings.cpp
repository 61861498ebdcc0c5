// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The flags, and the list of providers.
#include "settings.hpp"

#include <peerkit/registry/make_strategy.hpp>

#include <settings/strategy.hpp>

#include <string_view>
#include <utility>

namespace discover_program {
namespace {

using namespace peerkit;

constexpr char const* notes =
    R"(A strategy is a provider with its options, or a list of strategies (--providers lists them all):
  peerkit-discover "static peers=db1.example.org,192.0.2.7:9100"
  peerkit-discover "first_of(tailscale tag=tag:db timeout=5s, dns_pattern prefix=node domain=example.org) keep=1h"
  peerkit-discover --watch "file path=/etc/peers"

Exit status: 0 at least one peer was found; 1 no peer was found, or discovery failed; 2 invalid flag, variable,
settings file or strategy.)";

std::string kind_of(discovery::provider_key const& key) {
    using enum discovery::option_kind;
    switch (key.kind) {
    case text: return "TEXT";
    case list: return "NAME,...";
    case words: return "WORD ...";
    case port: return "PORT";
    case number: return "NUMBER";
    case time: return "TIME";
    case flag: return "yes|no";
    case choice: return key.choices;
    }
    return {};
}
void print_key(discovery::provider_key const& key, std::string& into) {
    std::string const left = "    " + std::string{key.name} + "=" + kind_of(key);
    into += left + std::string(left.size() < 44 ? 44 - left.size() : 1, ' ') + key.help +
            (key.required ? " (required)\n" : "\n");
}
} // namespace

std::string list_providers() {
    std::string text;
    discovery::provider_table const table = registry::standard_providers();
    for (auto const& one : table.providers()) {
        std::string const name = one.schema.name + std::string{one.schema.is_list ? "(..., ...)" : ""};
        text += name + std::string(name.size() < 22 ? 22 - name.size() : 1, ' ') + one.schema.help +
                (one.schema.unsupported != nullptr ? " (not in this version)\n" : "\n");
        for (auto const& key : one.schema.keys) print_key(key, text);
    }
    text += "all providers\n";
    for (auto const& key : discovery::provider_modifiers) print_key(key, text);
    return text +
           "A TIME is a number followed by ms, s, m or h. Put a value in double quotes if it contains spaces or\n"
           "parentheses, or if it contains commas and appears inside parentheses.\n";
}

program_settings::command_line declare_settings(settings& s) {
    using program_settings::unit;
    program_settings::command_line made{"peerkit-discover",
                                        "Runs a peerkit discovery strategy as a node would, and prints the peers "
                                        "found, their sources, the time taken, and why any were excluded"};
    program_settings::command& whole = made.add({.notes = notes});
    program_settings::reader& all = whole.settings;
    all.variables("PEERKIT_DISCOVER_");
    program_settings::setting& strategy =
        all.free_text("--strategy", s.text, "TEXT", "Discovery strategy; may also be given as a positional argument");
    strategy.variable = "PEERKIT_STRATEGY";
    strategy.is_word = true;
    all.yes_no("--watch", s.watch, "Run periodically, and immediately when a watched source changes");
    all.time("--interval", s.interval, "Maximum interval between runs with --watch", 0.01, 86400, false);
    all.yes_no("--json", s.json, "Print one line of JSON per run");
    all.time("--timeout", s.timeout, "Timeout per run; 0 disables it", 0, 86400, false);
    all.number("--port", s.port, unit::port, "Port for peers listed or discovered without one", 1);
    all.number("--as", s.own_port, unit::port, "Exclude the local node on this port, as that node itself would", 1);
    all.list("--server", s.servers, program_settings::list_of::words, "HOST[:PORT],...",
             "DNS servers to use instead of the system resolver");
    all.yes_no("--providers", s.providers, "Print all providers with their options and exit");
    all.config_and_check(s.check_only);
    return made;
}

void check(settings& s, program_settings::reader const& given) {
    if (s.providers) return;
    if (s.text.empty()) throw refusal{"--strategy: is missing; try `peerkit-discover 'static peers=db1'`"};
    s.strategy = program_settings::read_strategy(s.text, given.where("--strategy"));
}

} // namespace discover_program
