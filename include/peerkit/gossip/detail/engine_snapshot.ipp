// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps the engine's member snapshot in step with its member table.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_SNAPSHOT_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_SNAPSHOT_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL member_snapshot const& engine_core::snapshot(snapshot_scope scope) {
    std::shared_ptr<membership::member_index> next;
    auto const store = [&](slot at, membership::snapshot_row row) {
        if (!next) {
            next = std::make_shared<membership::member_index>(snapshot_.index());
            ++snapshots_;
        }
        next->set(at, std::move(row), membership::detail::edition{snapshots_});
    };
    table_.for_each_changed([&](slot at) {
        store(at, table_[at].used ? snapshot_row_of(at) : membership::snapshot_row{});
        link_marks_.set(at, link_mark(at));
    });
    auto const refresh_link = [&](slot at, member const&) {
        std::uint64_t const mark = link_mark(at);
        std::uint64_t const relevant = scope == snapshot_scope::links ? ~std::uint64_t{0} : endpoint_bits;
        if ((((mark ^ link_marks_[at]) & relevant) | (mark & indirect_bit)) == 0) return;
        membership::snapshot_row const& stored = (next ? *next : snapshot_.index())[at];
        membership::member_link const link = link_of(at);
        if (scope == snapshot_scope::endpoints && link.endpoint == stored.link.endpoint) return;
        link_marks_.set(at, mark);
        if (link == stored.link) return;
        membership::snapshot_row row = stored;
        row.link = link;
        store(at, std::move(row));
    };
    if (scope != snapshot_scope::members) table_.for_each(refresh_link);
    if (next) snapshot_ = member_snapshot{std::move(next)};
    table_.clear_changes(); // last, so that a failed allocation loses none
    return snapshot_;
}

PEERKIT_DECL membership::snapshot_row engine_core::snapshot_row_of(slot at) const {
    member_view const seen = view(at, table_[at]);
    std::vector<membership::shared_bytes> entries;
    membership::entry_store const& store = entries_.store();
    for (auto held = store.next(at, store.none); held != store.none; held = store.next(at, held)) {
        if (!store[held].erased() && store[held].applies_to(seen.record().session()))
            entries.push_back(store.share(held));
    }
    return {.record_bytes = table_.share_record(at),
            .entry_bytes = entries.empty() ? nullptr : std::make_shared<decltype(entries) const>(std::move(entries)),
            .since = seen.since(),
            .link = link_of(at),
            .state = seen.state(),
            .forced_out = seen.forced_out(),
            .is_self = seen.is_self()};
}

PEERKIT_DECL membership::member_link engine_core::link_of(slot at) const noexcept {
    auto const microseconds = [](duration time) {
        return static_cast<std::uint32_t>(time / std::chrono::microseconds{1});
    };
    member_view const seen = view(at, table_[at]);
    membership::round_trip const trip = seen.round_trip().value_or(membership::round_trip{});
    return {seen.endpoint(), microseconds(trip.smoothed), microseconds(trip.variation),
            seen.last_heard(now()).value_or(never), path_to(seen.short_id()).value_or(member_path{})};
}

PEERKIT_DECL std::uint64_t engine_core::link_mark(slot at) const noexcept {
    member const& row = table_[at];
    bool const is_indirect = row.elsewhere || !row.usable() || paths_.is_tracked(at);
    std::uint64_t mark = std::uint64_t{contacts_.trips.code(at)} << 16U | contacts_.heard.code(at);
    mark = mark << 8U | row.answered;
    return mark << 4U | (is_indirect ? indirect_bit : 0) | row.address;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
