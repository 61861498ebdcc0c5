// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes the folder of a network of containers.
#include "compose.hpp"

#include "node_folder.hpp"

#include <node/common/settings.hpp>
#include <node/common/values.hpp>

#include <peerkit/core/command_words.hpp>

#include <settings/command_line.hpp>
#include <settings/file.hpp>
#include <settings/text.hpp>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

namespace node_program {
namespace {

constexpr char const* name_of_compose_file = "compose.yaml";

/// Every fault on a line of its own, up to a number that people still read.
[[noreturn]] void refuse_file(std::string const& file, std::vector<network_fault> const& faults) {
    constexpr std::size_t most = 50;
    std::string text;
    for (std::size_t i = 0; i < std::min(faults.size(), most); ++i) {
        text += (i == 0 ? "" : "\n") + file + ": ";
        if (!faults[i].path.empty()) text += faults[i].path + ": ";
        text += faults[i].sentence;
    }
    if (faults.size() > most) text += "\nand " + std::to_string(faults.size() - most) + " more faults";
    refuse(text);
}

/// @throws refusal if there is a Compose file that this program has not written
void check_compose_file(std::string const& path) {
    if (!program_settings::is_there(path)) return;
    if (program_settings::read_file(path, "--out").find(compose_marker) == std::string::npos)
        refuse("--out: " + program_settings::shown(path) +
               " is not from `peerkit-node compose`; name another directory");
}

peerkit::service service_in_file(std::string const& text) { return read_service({text, ""}); }

std::string checked_service_in_file(std::string const& text) {
    using namespace program_settings;
    constexpr std::string_view command = "command:";
    std::size_t const equals = text.find('=');
    std::string const check = equals == text.npos ? "" : unquoted(trimmed(text.substr(equals + 1)), "");
    if (lower(check).starts_with("https:")) // its files are in the container
        return read_service_check({text.substr(0, equals + 1) + check.substr(0, check.find(' ')), ""}).service;
    if (!lower(check).starts_with(command)) return read_service_check({text, ""}).service;
    // The reader of the flag would look for the program on this machine, but the program is in the image.
    auto const words = peerkit::command_words(check.substr(command.size()));
    if (!words) refuse(shown(text) + ": a quote is not closed");
    if (words->empty() || words->front().empty()) refuse(shown(text) + ": names no program");
    return std::string{trimmed(text.substr(0, equals))};
}

/// A node without an address announces that of its container, which only its own machine reaches.
std::vector<std::string> address_warnings(network_file const& network, std::string const& file) {
    std::vector<std::string> without;
    for (network_node const& node : network.nodes) {
        if (!node.address) without.push_back(node.name);
    }
    if (without.empty() || without.size() == network.nodes.size()) return {};
    return {file + ": other machines cannot reach " + program_settings::joined(without, ", ", " and ") +
            "; give every node the \"address\" of its machine"};
}

} // namespace

int make_network(compose_settings const& settings, program_settings::reader const& given) {
    program_settings::print_warnings(given.warnings);
    std::string const text = program_settings::read_file(settings.file, "compose");
    auto const network =
        read_network(program_settings::as_utf8(text, settings.file), {service_in_file, checked_service_in_file});
    if (!network) refuse_file(settings.file, network.error());
    std::string const folder = settings.folder.empty() ? project_name(*network, settings.mode) : settings.folder;
    std::string const file = folder + "/" + name_of_compose_file;
    check_compose_file(file);

    std::vector<std::string> const warnings = address_warnings(*network, settings.file);
    given.refuse_if_strict(warnings);
    program_settings::print_warnings(warnings);
    char const* const strict = given.is_strict() ? "strict = yes\n" : "";

    file_owner const owner = file_owner::of_containers();
    std::error_code ec;
    std::filesystem::create_directories(folder, ec);
    if (ec) throw refusal{code_of(ec.value()), "--out " + program_settings::shown(folder) + ": " + ec.message()};
    std::vector<std::string> folders;
    for (network_node const& node : network->nodes) folders.push_back(folder + "/" + node.name);
    auto const keys = common_keys(folders);
    for (std::size_t i = 0; i < folders.size(); ++i) {
        make_private_folder(folders[i], owner);
        if (settings.mode == compose_mode::production) make_private_folder(folders[i] + "/state", owner);
        if (network->discovery == network_discovery::tailscale) make_private_folder(folders[i] + "/tailscale", owner);
        write_file(folders[i] + "/node.conf", settings_file(*network, network->nodes[i], settings.mode) + strict,
                   owner);
        write_file(folders[i] + "/.gitignore", "*\n", owner); // keys
        make_keys(folders[i], keys, owner);
    }
    write_file(file, compose_file(*network, settings.mode, owner.to_string()), file_owner::current());
    std::printf("%s: %zu node%s. Start there: docker compose up --detach --wait\n", folder.c_str(), folders.size(),
                folders.size() == 1 ? "" : "s");
    return exit_ok;
}

} // namespace node_program
