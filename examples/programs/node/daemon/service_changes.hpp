// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What commands have changed about the services of a node, and the file for the changes that are to be kept.
#ifndef PEERKIT_NODE_SERVICE_CHANGES_HPP
#define PEERKIT_NODE_SERVICE_CHANGES_HPP

#include <peerkit/core/description.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>

namespace node_program {

/// A service of `set-service`. It replaces one of the settings with the same name.
struct added_service {
    peerkit::service is{};
    std::string check{}; ///< as in --check-service after the '='; "none"; empty: that of the settings, if any
    bool is_kept = false;
};

struct maintenance {
    std::string reason{};
    bool is_kept = false;
};

struct service_changes {
    std::map<std::string, added_service> added{};
    std::set<std::string> removed{};                 ///< services of the settings
    std::optional<maintenance> of_node{};            ///< also for services that come later
    std::set<std::string> exempt{};                  ///< from that
    std::map<std::string, maintenance> maintained{}; ///< single services

    /// Null if the service is not in maintenance.
    [[nodiscard]] maintenance const* maintenance_of(std::string const& service) const;
};

/// Returns nothing only if the file does not exist, or there is no state directory. @throws refusal
[[nodiscard]] std::optional<std::string> read_service_file(std::string const& directory, char const* name);
/// Replaces a file durably, or removes it if `text` is empty.
[[nodiscard]] peerkit::result<void> write_service_file(std::string const& directory, char const* name,
                                                       std::string const& text);

/// The file services.json in a state directory. It exists only while there are changes to keep.
class kept_services {
public:
    /// @param directory empty: nothing can be kept
    explicit kept_services(std::string directory) : directory_{std::move(directory)} {}

    /// @throws refusal if the file is damaged or of a later release. Ignoring it would end a maintenance.
    [[nodiscard]] service_changes load();
    /// Stores the changes that are to be kept, unless the file has them. @throws refusal
    void save(service_changes const& all);

private:
    std::string directory_;
    std::string text_;              ///< of the file; empty: there is none
    bool last_save_failed_ = false; ///< it may have changed the file nevertheless
};

} // namespace node_program

#endif
