// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reloads the access files and merges them with the application's bans.
#ifndef PEERKIT_NODE_IO_ACCESS_FILES_IPP
#define PEERKIT_NODE_IO_ACCESS_FILES_IPP

#include <peerkit/node/io/access_files.hpp>
#include <peerkit/node/io/node_logger.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Says what is wrong with a list, and what is in force meanwhile.
[[nodiscard]] inline peerkit::node::trouble describe_fault(node_id_file const& file, error const& why) {
    bool const allows = file.used_for() == node_id_file::use::allowed;
    std::string text = file.fault() + "; until it is fixed, the list " + (allows ? "admits " : "denies ") +
                       std::to_string(file.ids().size()) + (file.ids().size() == 1 ? " id" : " ids") +
                       "; see upgrade step \"Faulty access lists\"";
    return {.why = why, .text = std::move(text), .times = 1};
}

PEERKIT_DECL result<void> access_files::read(gossip::access_lists& lists) {
    for (node_id_file* const file : {&allowed_, &banned_}) {
        if (file->path().empty()) continue;
        if (auto const loaded = file->read(); !loaded) return loaded;
    }
    update(lists);
    return {};
}

PEERKIT_DECL bool access_files::poll(discovery::notice_handler const& warn) {
    bool changed = false;
    for (node_id_file* const file : {&allowed_, &banned_}) {
        if (file->path().empty() || !file->follow()) continue;
        changed = true;
        if (auto const& failure = file->trouble()) warn(to_warning(describe_fault(*file, *failure)));
    }
    return changed;
}

PEERKIT_DECL void access_files::update(gossip::access_lists& lists) {
    if (!allowed_.path().empty()) lists.allow_only(allowed_.ids());
    if (banned_.path().empty()) return;
    std::vector<node_id> ids = banned_.ids();
    for (node_id const& id : lists.banned()) {
        if (file_bans_.admits(id)) ids.push_back(id); // not from the file, so banned by the application
    }
    lists.set_banned(std::move(ids));
    file_bans_.set_banned(banned_.ids());
}

PEERKIT_DECL std::vector<peerkit::node::trouble> access_files::troubles() const {
    std::vector<peerkit::node::trouble> found;
    for (node_id_file const* const file : {&allowed_, &banned_}) {
        if (file->trouble()) found.push_back(describe_fault(*file, *file->trouble()));
    }
    return found;
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
