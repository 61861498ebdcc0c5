// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps the engine's member snapshot in step with its member table.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_SNAPSHOT_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_SNAPSHOT_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL member_snapshot const& engine_core::snapshot(snapshot_scope scope) {
    membership::member_index const* current = &snapshot_.index();
    std::shared_ptr<membership::member_index> next;
    auto const begin_batch = [&] {
        if (!next) {
            current = (next = std::make_shared<membership::member_index>(*current)).get();
            ++snapshots_;
        }
        return membership::detail::edition{snapshots_};
    };
    auto const copy_row = [&](slot at) {
        auto const batch = begin_batch();
        next->set(at, table_[at].used ? snapshot_row_of(at) : membership::snapshot_row{}, batch);
    };
    table_.for_each_changed(copy_row);
    if (scope != snapshot_scope::members) {
        table_.for_each([&](slot at, member const&) {
            if (is_outdated((*current)[at], at, scope)) copy_row(at);
        });
    }
    if (scope == snapshot_scope::dns && !current->has_optional_terms()) {
        auto const batch = begin_batch();
        next->add_optional_terms(batch);
    }
    if (next) snapshot_ = member_snapshot{std::move(next)};
    table_.clear_changes(); // last, so that a failed allocation loses none
    return snapshot_;
}

PEERKIT_DECL membership::snapshot_row engine_core::snapshot_row_of(slot at) const {
    member_view const seen = view(at, table_[at]);
    std::vector<membership::shared_bytes> entries;
    membership::entry_store const& store = entries_.store();
    constexpr auto none = membership::entry_store::none;
    entries.reserve(store.count(at));
    for (auto held = store.next(at, none); held != none; held = store.next(at, held)) {
        if (!store[held].erased() && store[held].applies_to(seen.record().session()))
            entries.push_back(store.share(held));
    }
    membership::snapshot_row row{.record_bytes = table_.share_record(at),
                                 .since = seen.since(),
                                 .link = link_of(at),
                                 .state = seen.state(),
                                 .forced_out = seen.forced_out(),
                                 .is_self = seen.is_self()};
    row.complete(std::move(entries), {seen.endpoint(), path_to(seen.short_id()).value_or(member_path{})});
    return row;
}

PEERKIT_DECL membership::member_link engine_core::link_of(slot at) const noexcept {
    member const& row = table_[at];
    return {contacts_.trips.code(at), contacts_.heard.code(at), static_cast<std::uint8_t>(row.address), row.answered};
}

PEERKIT_DECL bool engine_core::is_outdated(membership::snapshot_row const& copy, slot at,
                                           snapshot_scope scope) const noexcept {
    member const& row = table_[at];
    bool const with_links = scope != snapshot_scope::endpoints;
    if (with_links ? copy.link != link_of(at) : copy.link.address != row.address) return true;
    // The path to an announced address follows from the link. Any other depends on much more, and must be computed.
    bool const was_announced = !copy.has_own_route() && (copy.path_kind != path_kind::none || !is_live(at));
    if (was_announced && !row.elsewhere && row.usable() && !paths_.is_tracked(at)) return false;
    return copy.endpoint() != view(at, row).endpoint() || (with_links && copy.path() != path_to(row.key));
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
