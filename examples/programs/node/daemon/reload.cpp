// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads settings again, and compares old and new ones.
#include "reload.hpp"

#include <peerkit/core/detail/json_writer.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

namespace node_program {
namespace {

std::vector<std::string> texts_of(program_settings::setting const& one) {
    std::vector<std::string> all;
    all.reserve(one.values.size());
    for (program_settings::value const& v : one.values) all.push_back(v.text);
    return all;
}

} // namespace

settings_again::settings_again(program_settings::reader const& initial) {
    program_settings::reader& run = all.add({.name = "run"}).settings;
    add_run(run, settings);
    all.other_variables = initial.known_variables;
    all.read(initial.words);
    settings.warnings = run.warnings;
    settings.running = true;
    check(settings, run);
    given = &run;
}

std::vector<std::string> defer_to_restart(run_settings const& running, run_settings& fresh,
                                          program_settings::reader const& given) {
    std::vector<std::string> names;
    if (fresh.number != 0 && given.find("--name")->values.empty() && fresh.self.name != running.self.name)
        names.emplace_back("prefix");
    if (!running.registry.root.empty()) names.emplace_back("registry-ca-file");
    bool const changes_token = running.registry.role && fresh.registry.client_token != running.registry.client_token;
    // Without --discover, an embedded registry selects the mode, and is what the node registers at.
    bool const changes_mode = fresh.registry.role.has_value() != running.registry.role.has_value() &&
                              fresh.discovery.modes.empty() && fresh.discovery.text.empty();
    if (changes_token || changes_mode) {
        for (program_settings::setting const& one : given.all()) {
            if (one.group == given.find("--discover")->group) names.push_back(one.name);
        }
        fresh.discovery = running.discovery;
    }
    return names;
}

std::string changed_settings::json() const {
    peerkit::json_writer out;
    auto const add = [&](char const* key, std::vector<std::string> const& texts) {
        out.key(key).open('[');
        for (std::string const& text : texts) out.value(text);
        out.close(']');
    };
    out.open('{').field("status", "ok");
    add("applied", applied);
    add("need_restart", need_restart);
    add("undone", undone);
    add("warnings", warnings);
    return std::move(out.close('}')).text();
}

settings_in_use::settings_in_use(program_settings::reader const& given) {
    for (program_settings::setting const& one : given.all()) values_.push_back(texts_of(one));
}

changed_settings settings_in_use::update(program_settings::reader const& now,
                                         std::vector<std::string> const& deferred) {
    changed_settings found;
    for (std::size_t i = 0; i < now.all().size(); ++i) {
        program_settings::setting const& fresh = now.all()[i];
        if (texts_of(fresh) == values_[i]) continue;
        bool const applies = fresh.reloads && std::ranges::count(deferred, fresh.name) == 0;
        (applies ? found.applied : found.need_restart).push_back(fresh.name);
        if (applies) values_[i] = texts_of(fresh);
    }
    std::sort(found.applied.begin(), found.applied.end());
    std::sort(found.need_restart.begin(), found.need_restart.end());
    return found;
}

} // namespace node_program
