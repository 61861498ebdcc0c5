// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and writes services.json; docs/reference/storage.md has its format.
#include "service_changes.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/values.hpp>
#include <process/system.hpp>
#include <settings/file.hpp>

#include <peerkit/core/json_writer.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/store/detail/state_directory.hpp>

#include <simdjson.h>

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <utility>

namespace node_program {

namespace {

using namespace peerkit;

constexpr char const* file_name = "services.json";
constexpr std::uint64_t file_format = 1;

/// Empty if there is nothing to keep.
std::string kept_text(service_changes const& all) {
    bool const keeps_node = all.of_node && all.of_node->is_kept;
    bool any = keeps_node;
    json_writer out;
    out.open('{').field("format", file_format).key("services").open('[');
    for (auto const& [name, one] : all.added) {
        if (!one.is_kept) continue;
        any = true;
        out.open('{').field("name", name).field("port", one.is.port).field("info", one.is.info);
        out.field("check", one.check).close('}');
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
    return any ? std::move(out.close(']').close('}')).text() + "\n" : "";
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
        all.added[name] = {read_service({text, "the service"}), check, true};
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
    return all;
}

} // namespace

maintenance const* service_changes::maintenance_of(std::string const& service) const {
    if (auto const own = maintained.find(service); own != maintained.end()) return &own->second;
    return of_node && !exempt.contains(service) ? &*of_node : nullptr;
}

std::optional<std::string> read_service_file(std::string const& directory, char const* name) {
    std::string const path = directory + "/" + name;
    std::error_code failure;
    if (directory.empty() || (!std::filesystem::exists(process::path_of(path), failure) && !failure))
        return std::nullopt;
    return program_settings::read_file(path, "--state-dir");
}

result<void> write_service_file(std::string const& directory, char const* name, std::string const& text) {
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
        throw refusal{exit_failed, directory_ + "/" + file_name + " cannot be used: " + why.what() +
                                       "; correct it, or delete it to discard all changes saved by --keep"};
    }
}

void kept_services::save(service_changes const& all) {
    std::string text = kept_text(all);
    if (text == text_ && (!last_save_failed_ || read_service_file(directory_, file_name).value_or("") == text)) return;
    if (directory_.empty()) refuse("the node has no --state-dir, so it cannot keep this change");
    if (find_invalid_utf8(text)) refuse("text saved by --keep must be valid UTF-8");
    result<void> const done = write_service_file(directory_, file_name, text);
    last_save_failed_ = !done;
    if (!done) throw refusal{exit_failed, directory_ + "/" + file_name + ": " + done.error().message()};
    text_ = std::move(text);
}

} // namespace node_program
