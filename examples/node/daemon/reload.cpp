// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads settings again, and compares old and new ones.
#include "reload.hpp"

#include <peerkit/core/json_writer.hpp>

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

settings_again::settings_again(std::vector<std::string> const& words) {
    program_settings::reader& run = all.add({.name = "run"}).settings;
    add_run(run, settings);
    all.read(words);
    settings.running = true;
    check(settings, run);
    given = &run;
}

peerkit::description changed_description(peerkit::description const& now, peerkit::description const& settings) {
    peerkit::description made = now;
    made.roles = settings.roles;
    made.capabilities = settings.capabilities;
    made.labels = settings.labels;
    made.services = settings.services;
    for (peerkit::service& s : made.services) {
        auto const had = std::find_if(now.services.begin(), now.services.end(),
                                      [&](peerkit::service const& one) { return one.name == s.name; });
        if (had != now.services.end()) s.health = had->health;
    }
    return made;
}

std::string changed_settings::json() const {
    peerkit::json_writer out;
    out.open('{').field("status", "ok").key("applied").open('[');
    for (std::string const& name : applied) out.value(name);
    out.close(']').key("need_restart").open('[');
    for (std::string const& name : need_restart) out.value(name);
    return std::move(out.close(']').close('}')).text();
}

bool changed_settings::has(std::string_view prefix) const {
    return std::any_of(applied.begin(), applied.end(),
                       [&](std::string const& name) { return name.starts_with(prefix); });
}

settings_in_use::settings_in_use(program_settings::reader const& given) {
    for (program_settings::setting const& one : given.all()) values_.push_back(texts_of(one));
}

changed_settings settings_in_use::update(program_settings::reader const& now) {
    changed_settings found;
    for (std::size_t i = 0; i < now.all().size(); ++i) {
        program_settings::setting const& fresh = now.all()[i];
        if (texts_of(fresh) == values_[i]) continue;
        (fresh.reloads ? found.applied : found.need_restart).push_back(fresh.name);
        if (fresh.reloads) values_[i] = texts_of(fresh);
    }
    std::sort(found.applied.begin(), found.applied.end());
    std::sort(found.need_restart.begin(), found.need_restart.end());
    return found;
}

} // namespace node_program
