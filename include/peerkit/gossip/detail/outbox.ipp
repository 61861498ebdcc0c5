// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/outbox.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_OUTBOX_IPP
#define PEERKIT_GOSSIP_DETAIL_OUTBOX_IPP

#include <peerkit/gossip/outbox.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL outbox::outbox() {
    entries_.reserve(64);
    events_.reserve(16);
}

PEERKIT_DECL void outbox::open_stream(stream_id stream, ip_endpoint const& to) {
    entries_.push_back({action_kind::open_stream, to, stream, 0, 0});
}

PEERKIT_DECL void outbox::close_stream(stream_id stream) {
    entries_.push_back({action_kind::close_stream, {}, stream, 0, 0});
}

PEERKIT_DECL void outbox::run_discovery() { entries_.push_back({action_kind::run_discovery, {}, {}, 0, 0}); }

PEERKIT_DECL void outbox::listen() { entries_.push_back({action_kind::listen, {}, {}, 0, 0}); }

PEERKIT_DECL void outbox::resolve_address(ip_address const& of) {
    entries_.push_back({action_kind::resolve_address, {of, 0}, {}, 0, 0});
}

PEERKIT_DECL void outbox::notify(event const& what) { notify() = what; }

PEERKIT_DECL event& outbox::notify() {
    event& made = events_.emplace_back(); // first: an action whose event is missing could not be read
    entry& action = entries_.emplace_back();
    action.kind = action_kind::notify;
    action.offset = events_.size() - 1;
    return made;
}

PEERKIT_DECL void outbox::deliver(delivery const& what, byte_view payload) {
    copy_bytes(payload, room(payload.size()));
    // The stream's place says which of the deliveries it is.
    commit(action_kind::deliver, {}, static_cast<stream_id>(deliveries_.size()), payload.size());
    deliveries_.push_back(what);
}

/// `needed` includes room for the largest frame. Twice as much, because the next frame asks for that room again.
// Inline by its declaration: g++ warns if a definition repeats that after `noinline`.
void outbox::grow(std::size_t needed) {
    std::size_t const larger = std::max<std::size_t>(needed * 2, 4096);
    std::unique_ptr<std::byte[]> moved{new std::byte[larger]};
    copy_bytes({arena_.get(), used_}, {moved.get(), larger});
    arena_ = std::move(moved);
    capacity_ = larger;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
