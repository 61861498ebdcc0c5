// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and writes services.json; docs/reference/storage.md has its format.
#include "service_changes.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/values.hpp>
#include <process/system.hpp>
#include <settings/file.hpp>

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/store/detail/state_directory.hpp>

#include <simdjson.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string_view>
#include <utility>

namespace node_program {

namespace {

using namespace peerkit;

constexpr char const* file_name = "services.json";
constexpr std::uint64_t file_format = 1;

std::string base_of(service const* configured) {
    return configured == nullptr ? "" : std::to_string(configured->port) + "=" + configured->info;
}

/// Sets `base` to the present value of its setting, and returns whether that has changed.
bool rebase(std::optional<std::string>& base, std::string const& present) {
    return std::exchange(base, present).value_or(present) != present;
}

/// Erases the items for which `is_over(name, item)` returns true. Unlike with `std::erase_if`, it may modify them.
template <typename Item, typename Predicate>
void sift(std::map<std::string, Item>& items, Predicate const& is_over) {
    for (auto at = items.begin(); at != items.end();) at = is_over(at->first, at->second) ? items.erase(at) : ++at;
}

void write_optional(json_writer& out, char const* key, std::optional<std::string> const& text) {
    if (text) out.field(key, *text);
}

std::optional<std::string> read_optional(simdjson::dom::element const& object, char const* key) {
    if (object[key].error() == simdjson::NO_SUCH_FIELD) return std::nullopt;
    return std::string{std::string_view{object[key]}};
}

/// Calls `take(name, element)` for each member of an object that the file may lack.
template <typename Take>
void read_members(simdjson::dom::element const& root, char const* key, Take const& take) {
    if (root[key].error() == simdjson::NO_SUCH_FIELD) return;
    for (auto const [name, element] : root[key].get_object()) take(std::string{name}, element);
}

/// Empty if there is nothing to keep.
std::string kept_text(service_changes const& all) {
    bool const keeps_node = all.of_node && all.of_node->is_kept;
    bool any = keeps_node || !all.removed.empty() || !all.labels.empty();
    json_writer out;
    out.open('{').field("format", file_format).key("services").open('[');
    for (auto const& [name, one] : all.added) {
        if (!one.is_kept) continue;
        any = true;
        out.open('{').field("name", name).field("port", one.is.port).field("info", one.is.info);
        out.field("check", one.check);
        write_optional(out, "base", one.base);
        write_optional(out, "check_base", one.check_base);
        out.close('}');
    }
    out.close(']').key("maintenance").open('{');
    if (keeps_node) out.field("*", all.of_node->reason);
    for (auto const& [name, one] : all.maintained) {
        if (!one.is_kept) continue;
        any = true;
        out.field(name, one.reason);
    }
    out.close('}').key("exempt").open('[');
    for (std::string const& name : keeps_node ? all.exempt : std::set<std::string>{}) out.value(name);
    out.close(']').key("removed").open('{');
    for (auto const& [name, base] : all.removed) {
        write_optional(out.key(name).open('{'), "base", base);
        out.close('}');
    }
    out.close('}').key("labels").open('{');
    for (auto const& [key, one] : all.labels) {
        write_optional(out.key(key).open('{'), "value", one.value);
        write_optional(out, "base", one.base);
        out.close('}');
    }
    return any ? std::move(out.close('}').close('}')).text() + "\n" : "";
}

/// @throws simdjson::simdjson_error, refusal
service_changes read_kept(simdjson::dom::element const& root) {
    if (std::uint64_t const format = root["format"]; format != file_format)
        refuse("it has format " + std::to_string(format) + ", and this release reads format 1");
    service_changes all;
    for (simdjson::dom::element const one : root["services"].get_array()) {
        std::string const name{std::string_view{one["name"]}}, check{std::string_view{one["check"]}};
        std::uint64_t const port = one["port"];
        std::string const text = name + "=" + std::to_string(port) + "=" + std::string{std::string_view{one["info"]}};
        all.added[name] = {read_service({text, "the service"}), check, true, read_optional(one, "base"),
                           read_optional(one, "check_base")};
        (void)read_added_check(name, check);
    }
    for (auto const [name, reason] : root["maintenance"].get_object()) {
        maintenance const one{std::string{std::string_view{reason}}, true};
        if (name == "*")
            all.of_node = one;
        else
            all.maintained[std::string{name}] = one;
    }
    for (std::string_view const name : root["exempt"].get_array()) all.exempt.emplace(name);
    read_members(root, "removed", [&](std::string const& name, simdjson::dom::element const& one) {
        all.removed[name] = read_optional(one, "base");
    });
    read_members(root, "labels", [&](std::string const& key, simdjson::dom::element const& one) {
        all.labels[key] = {read_optional(one, "value"), read_optional(one, "base")};
    });
    return all;
}

} // namespace

maintenance const* service_changes::maintenance_of(std::string const& service) const {
    if (auto const own = maintained.find(service); own != maintained.end()) return &own->second;
    return of_node && !exempt.contains(service) ? &*of_node : nullptr;
}

std::vector<std::string> service_changes::yield_to(description const& configured, check_settings const& checks) {
    std::vector<std::string> overruled;
    sift(labels, [&](std::string const& key, changed_label& one) {
        auto const value = configured.label_value(key);
        bool const is_edited = rebase(one.base, value ? "=" + std::string{*value} : "");
        if (is_edited && value != one.value) overruled.push_back("the label " + key);
        return is_edited || value == one.value;
    });
    sift(removed, [&](std::string const& name, std::optional<std::string>& base) {
        service const* const present = configured.find_service(name);
        bool const is_edited = rebase(base, base_of(present));
        if (is_edited && present != nullptr) overruled.push_back("the service " + name);
        return is_edited || present == nullptr;
    });
    sift(added, [&](std::string const& name, added_service& one) {
        service const* const present = configured.find_service(name);
        auto const check = std::ranges::find(checks.services, name, &check_setting::service);
        std::string const check_text = check == checks.services.end() ? "" : check->text;
        bool const is_edited = rebase(one.base, base_of(present));
        bool const is_check_edited = rebase(one.check_base, check_text);
        if ((is_edited && base_of(&one.is) != one.base) ||
            (is_check_edited && !one.check.empty() && one.check != check_text))
            overruled.push_back("the service " + name);
        // The two yield separately, so that a new port does not leave the service without its check.
        if (is_edited && present == nullptr) return true;
        if (is_edited) one.is = *present;
        if (is_check_edited) one.check.clear();
        return one.check.empty() && base_of(&one.is) == one.base;
    });
    return overruled;
}

std::optional<std::string> read_service_file(std::string const& directory, char const* name) {
    std::string const path = directory + "/" + name;
    std::error_code failure;
    if (directory.empty() || (!std::filesystem::exists(process::path_of(path), failure) && !failure))
        return std::nullopt;
    return program_settings::read_file(path, "--state-dir");
}

result<void> write_service_file(std::string const& directory, char const* name, std::string const& text) {
    static std::mutex one_at_a_time; // health reports have a thread, and the lock file admits one writer
    std::lock_guard const locked{one_at_a_time};
    auto const place = store::state_directory::open(directory, "services.lock");
    if (!place) return fail(place.error());
    if (!text.empty()) return place->replace(name, name, text);
    return place->remove(name).and_then([&] { return place->sync(); });
}

service_changes kept_services::load() {
    auto const text = read_service_file(directory_, file_name);
    if (!text) return {};
    try {
        simdjson::dom::parser parser;
        service_changes all = read_kept(parser.parse(std::string{program_settings::as_utf8(*text, "the file")}));
        text_ = kept_text(all);
        return all;
    } catch (std::exception const& why) {
        throw refusal{exit_failed,
                      directory_ + "/" + file_name + " cannot be used: " + why.what() +
                          "; correct it, or delete it to discard all runtime changes to services and labels"};
    }
}

void kept_services::save(service_changes const& all) {
    if (directory_.empty()) return;
    std::string text = kept_text(all);
    if (text == text_ && (!last_save_failed_ || read_service_file(directory_, file_name).value_or("") == text)) return;
    if (find_invalid_utf8(text)) refuse("the text must be valid UTF-8");
    result<void> const done = write_service_file(directory_, file_name, text);
    last_save_failed_ = !done;
    if (!done)
        throw refusal{exit_failed, directory_ + "/" + file_name + ": " + done.error().message() +
                                       "; a service or maintenance with --keep=no needs no disk"};
    text_ = std::move(text);
}

} // namespace node_program
