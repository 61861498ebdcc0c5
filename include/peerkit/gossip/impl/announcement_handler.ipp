// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/announcement_handler.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_ANNOUNCEMENT_HANDLER_IPP
#define PEERKIT_GOSSIP_IMPL_ANNOUNCEMENT_HANDLER_IPP

#include <peerkit/gossip/announcement_handler.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL verdict accept_announcements::on_announcement(wire::record_view const&,
                                                           announcement_context const&) noexcept {
    return verdict::accept;
}

PEERKIT_DECL bool allow_list::admits(node_id const& id) const noexcept {
    return std::binary_search(ids_.begin(), ids_.end(), id);
}

PEERKIT_DECL verdict allow_list::on_announcement(wire::record_view const&, announcement_context const&) noexcept {
    return verdict::accept;
}

PEERKIT_DECL verdict require_announced_source::on_announcement(wire::record_view const& record,
                                                               announcement_context const& context) noexcept {
    if (!context.direct) return verdict::accept;
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        if (record.gossip_endpoint(i).address == context.source.address) return verdict::accept;
    }
    return verdict::refuse;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
