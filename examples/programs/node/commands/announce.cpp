// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tries all changes on a copy of the node's description before it sends the first one.
#include "announce.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/values.hpp>

#include <peerkit/core/description_edit.hpp>
#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/wire/record.hpp>

#include <optional>
#include <set>
#include <string_view>

namespace node_program {

namespace {

using program_settings::shown;

[[noreturn]] void refuse_all(std::string const& why) { throw refusal{exit_failed, why + ". Nothing was changed"}; }

void require(peerkit::result<void> const& ok, std::string const& text) {
    if (!ok) refuse_all(shown(text) + ": " + plain_text(ok.error()));
}

void require_fit(peerkit::description const& self) {
    if (auto const size = peerkit::wire::detail::measure_record(self); !size) refuse_all(plain_text(size.error()));
}

void require_once(std::set<std::string>& seen, std::string const& name) {
    if (!seen.insert(name).second) refuse_all(shown(name) + " is listed twice");
}

struct label_change {
    std::string key;
    std::optional<std::string> value; ///< none: it is removed
};

std::vector<label_change> checked_labels(std::vector<std::string> const& texts, peerkit::description self) {
    std::vector<label_change> all;
    std::set<std::string> keys;
    for (std::string const& text : texts) {
        std::size_t const equals = text.find('=');
        label_change& one = all.emplace_back(label_change{text.substr(0, equals), std::nullopt});
        require_once(keys, one.key);
        if (equals != text.npos) {
            one.value = text.substr(equals + 1);
            require(set_label(self, one.key, *one.value), text);
        } else if (!erase_label(self, one.key)) {
            bool const follows_key = all.size() > 1 && !all[all.size() - 2].value;
            refuse_all("the node has no label " + shown(text) + " to remove; to set a label, use " +
                       (follows_key ? shown(all[all.size() - 2].key + "=" + text) : "KEY=VALUE"));
        }
    }
    require_fit(self);
    return all;
}

node_answer send(api_target const& api, std::string const& method, std::string const& path, std::string const& body) {
    return {api.where, api_reply{200, change(api, method, path, body)}};
}

} // namespace

int set_labels(change_request const& what) {
    peerkit::description const before = own_description(what.api);
    for (auto const& [key, value] : checked_labels(what.texts, before)) {
        change(what.api, value ? "PUT" : "DELETE", "/labels/" + escaped(key), value.value_or(""));
        auto const was = before.label_value(key);
        put_line((value ? "Set the label " + key + " to " + shown(*value) : "Removed the label " + key) +
                 (was && was != value ? "; it was " + shown(*was) : "") + ".");
    }
    return exit_ok;
}

int set_services(service_request const& what) {
    if (!what.check.empty() && what.texts.size() > 1)
        refuse("--check: applies to a single service; set each one separately");
    peerkit::description const before = own_description(what.api);
    peerkit::description self = before;
    std::vector<peerkit::service> all;
    std::set<std::string> names;
    for (std::string const& text : what.texts) {
        try {
            all.push_back(read_service({text, "the service"}));
        } catch (refusal const& why) {
            refuse_all(why.what());
        }
        require_once(names, all.back().name);
        require(upsert_service(self, all.back()), text);
    }
    require_fit(self);
    api_parameters parameters;
    if (!what.check.empty()) parameters.emplace_back("check", what.check);
    if (what.keeps) parameters.emplace_back("keep", *what.keeps ? "yes" : "no");
    for (peerkit::service const& one : all) {
        std::string const path = with_parameters("/services/" + escaped(one.name), parameters);
        node_answer const done = send(what.api, "PUT", path, std::to_string(one.port) + "=" + one.info);
        // Release 0.4 omits the field for a change that is not kept, and undoes such a change when it reloads.
        bool const ends_at_reload = what.keeps == false || done.root()["kept"].error() != simdjson::SUCCESS;
        put_line((before.find_service(one.name) != nullptr ? "Updated" : "Added") + (" the service " + one.name) +
                 (one.port == 0 ? " without a port" : " on port " + std::to_string(one.port)) +
                 (field_of<bool>(done.root(), "kept") ? ", until `peerkit-node remove-service`."
                  : ends_at_reload                    ? ", until the node reloads or restarts."
                                                      : ", until the node restarts, because it has no --state-dir."));
    }
    return exit_ok;
}

int remove_services(change_request const& what) {
    peerkit::description const self = own_description(what.api);
    std::set<std::string> names;
    for (std::string const& pattern : what.texts) {
        bool found = false;
        for (peerkit::service const& one : self.services) {
            if (!peerkit::in_name_list(pattern, one.name)) continue;
            names.insert(one.name);
            found = true;
        }
        if (!found) refuse_all("the node has no service " + peerkit::in_quotes(pattern));
    }
    for (std::string const& name : names) {
        change(what.api, "DELETE", "/services/" + escaped(name));
        put_line("Removed the service " + name + ".");
    }
    return exit_ok;
}

int maintain(maintenance_request const& what) {
    if (!what.begins && !what.reason.empty()) refuse("--reason: applies only to `maintenance on`");
    if (!what.begins && what.keeps == true) refuse("--keep: applies only to `maintenance on`");
    api_parameters parameters;
    if (what.keeps && what.begins) parameters.emplace_back("keep", *what.keeps ? "yes" : "no");
    std::string const path = with_parameters("/maintenance/" + escaped(what.service), parameters);
    node_answer const done = send(what.api, what.begins ? "PUT" : "DELETE", path, what.reason);
    std::string names = program_settings::joined(texts_in(done.root(), "services"), ", ", " and ");
    if (names.empty()) names = "the node, which has no services yet";
    std::string const until = field_of<bool>(done.root(), "kept") ? "" : " or a restart";
    put_line(what.begins ? "In maintenance until `peerkit-node maintenance off`" + until + ": " + names
                         : "No longer in maintenance: " + names);
    return exit_ok;
}

int set_health(health_request const& what) {
    if (what.health == "passing" && !what.reason.empty()) refuse("--reason: applies only to warning and critical");
    constexpr std::size_t max_sent = 4096; // the node keeps only the beginning
    change(what.api, "PUT", "/checks/" + escaped(what.service), what.health + " " + what.reason.substr(0, max_sent));
    put_line("Reported the service " + what.service + " as " + what.health + ".");
    return exit_ok;
}

} // namespace node_program
