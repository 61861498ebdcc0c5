// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes a running node as its settings say now.
#ifndef PEERKIT_NODE_RELOAD_HPP
#define PEERKIT_NODE_RELOAD_HPP

#include <node/common/settings.hpp>

#include <settings/command_line.hpp>

#include <string>
#include <vector>

namespace node_program {

/// The settings of a running node, read again from the same command line, the variables and the files.
struct settings_again {
    run_settings settings{};
    program_settings::command_line all{"peerkit-node", {}};
    program_settings::reader const* given = nullptr; ///< what has read them, in `all`

    /// Makes no files. @param initial what read the settings at startup @throws refusal
    explicit settings_again(program_settings::reader const& initial);
    settings_again(settings_again const&) = delete;
    settings_again& operator=(settings_again const&) = delete;
};

/// Returns the names of settings that usually reload, but also affect something that only a restart changes: the node's
/// name or its embedded registry. If the strategy has to wait for the restart, `fresh` gets the running one back.
/// @param given what has read `fresh`
std::vector<std::string> defer_to_restart(run_settings const& running, run_settings& fresh,
                                          program_settings::reader const& given);

/// What a reload has found.
struct changed_settings {
    std::vector<std::string> applied{};      ///< names of settings
    std::vector<std::string> need_restart{}; ///< the same
    std::vector<std::string> undone{};       ///< what commands had changed, such as "the service web"
    std::vector<std::string> warnings{};     ///< that are new

    /// The answer to `POST /reload`.
    [[nodiscard]] std::string json() const;
};

/// The values that a running node uses, to compare with those that it reads again.
class settings_in_use {
public:
    explicit settings_in_use(program_settings::reader const& given);
    /// Takes the values of the settings that reload, except for the `deferred` ones.
    changed_settings update(program_settings::reader const& now, std::vector<std::string> const& deferred);

private:
    std::vector<std::vector<std::string>> values_; ///< of each setting
};

} // namespace node_program

#endif
