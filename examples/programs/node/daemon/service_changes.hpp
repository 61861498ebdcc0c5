// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What commands have changed about the services and labels of a node, and the file that keeps the changes.
#ifndef PEERKIT_NODE_SERVICE_CHANGES_HPP
#define PEERKIT_NODE_SERVICE_CHANGES_HPP

#include <node/common/settings.hpp>

#include <peerkit/core/description.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace node_program {

// A change that overrides a setting records that setting's value as its `base`, and lasts only while the setting has
// that value. Without a base, as in a new change or a file of release 0.4, it adopts the present value.

/// A service of `set-service`. It replaces one of the settings with the same name.
struct added_service {
    peerkit::service is{};
    std::string check{}; ///< as in --check-service after the '='; "none"; empty: that of the settings, if any
    bool is_kept = true; ///< false: it ends with the next reload or restart
    std::optional<std::string> base{};       ///< "PORT=INFO"; empty: the settings have no such service
    std::optional<std::string> check_base{}; ///< empty: the settings have no check for it
};

struct changed_label {
    std::optional<std::string> value{}; ///< none: the label is removed
    std::optional<std::string> base{};  ///< "=VALUE"; empty: the settings have no such label
};

struct maintenance {
    std::string reason{};
    bool is_kept = true; ///< false: it ends with the next restart
};

struct service_changes {
    std::map<std::string, added_service> added{};
    std::map<std::string, std::optional<std::string>> removed{}; ///< services of the settings, with their bases
    std::optional<maintenance> of_node{};                        ///< also for services that come later
    std::set<std::string> exempt{};                              ///< from that
    std::map<std::string, maintenance> maintained{};             ///< single services
    std::map<std::string, changed_label> labels{};

    /// Null if the service is not in maintenance.
    [[nodiscard]] maintenance const* maintenance_of(std::string const& service) const;
    /// Drops the changes whose settings have been edited since, and those that change nothing.
    /// @returns what the settings have overruled, such as "the label zone"
    std::vector<std::string> yield_to(peerkit::description const& configured, check_settings const& checks);
};

/// Returns nothing only if the file does not exist, or there is no state directory. @throws refusal
[[nodiscard]] std::optional<std::string> read_service_file(std::string const& directory, char const* name);
/// Replaces a file durably, or removes it if `text` is empty.
[[nodiscard]] peerkit::result<void> write_service_file(std::string const& directory, char const* name,
                                                       std::string const& text);

/// The file services.json in a state directory. It exists only while there are changes to keep.
class kept_services {
public:
    /// @param directory empty: `save` does nothing
    explicit kept_services(std::string directory) : directory_{std::move(directory)} {}

    /// @throws refusal if the file is damaged or of a later release. Ignoring it would end a maintenance.
    [[nodiscard]] service_changes load();
    /// Stores the changes that are to be kept, unless the file has them. @throws refusal
    void save(service_changes const& all);
    [[nodiscard]] bool has_directory() const noexcept { return !directory_.empty(); }

private:
    std::string directory_;
    std::string text_;              ///< of the file; empty: there is none
    bool last_save_failed_ = false; ///< it may have changed the file nevertheless
};

} // namespace node_program

#endif
