// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/engine_context.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_CONTEXT_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_CONTEXT_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/flight_recorder.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

[[nodiscard]] inline std::array<std::uint64_t, 2> draw_hash_seeds(policy_calls& policies, flight_recorder* recorder) {
    policies.record_to(recorder);
    return {policies.draw(), policies.draw()};
}

PEERKIT_DECL engine_context::engine_context(std::unique_ptr<policy_calls> policies, options chosen)
    : local_node{std::move(chosen), policies->id(), policies->traits()}, policies_{std::move(policies)},
      hash_seeds_{draw_hash_seeds(*policies_, options_.recorder)},
      table_{tuning().max_members, hash_seeds_[0], options_.shared}, suspicions_{tuning().max_suspicions},
      source_cache_{hash_seeds_[1]}, paths_{std::move(options_.subnets), std::move(options_.may_contact)},
      transport_{{hash_seeds_[1], hash_seeds_[0]}}, signatures_{tuning(), hash_seeds_[1]}, prober_{tuning()},
      accusations_{tuning()}, entries_{tuning()}, departures_{tuning()}, digest_sync_{tuning()},
      broadcasts_{tuning(), key_}, request_client_{tuning()}, request_server_{tuning()},
      relay_server_{options_.relay_limits} {}

PEERKIT_DECL engine_context::~engine_context() = default;

PEERKIT_DECL bool engine_context::inherits(node_id const& id) const noexcept {
    node_id at = id;
    // Revocations may name each other, so the walk is bounded.
    for (std::size_t steps = 0; steps <= successors_.size(); ++steps) {
        std::span<node_id const> const banned = access().banned();
        if (std::binary_search(banned.begin(), banned.end(), at)) return false;
        successor const* const found = successors_.find_if([&](successor const& h) { return h.id == at; });
        if (found == nullptr) return false;
        at = found->former;
        if (access().admits(at) && (!traits_.selective || policies_->admits(at))) return true;
    }
    return false;
}

PEERKIT_DECL bool engine_context::inherits(short_id key) const noexcept {
    return successors_.find_if([&](successor const& h) { return h.id.short_id() == key && inherits(h.id); }) != nullptr;
}

PEERKIT_DECL void engine_context::find_successors() {
    successors_.clear();
    if (revocations_.accepted == 0) return;
    membership::detail::plain_vector<successor> named;
    table_.for_each([&](slot, member const& row) {
        if (!row.revoked()) return;
        if (node_id const next = row.record().successor()) named.push_back({next, row.record().id()});
    });
    // Only an admitted identity has a successor, or an excluded one could claim that of another. Each pass follows the
    // chains one step further.
    for (std::size_t before = named.size() + 1; named.size() < before;) {
        before = named.size();
        named.erase_if([&](successor const& link) {
            if (!admitted(link.former)) return false;
            successors_.push_back(link);
            return true;
        });
    }
}

PEERKIT_DECL void engine_context::refuse(gossip_error why) noexcept {
    counters_.refuse(why);
    last_refusal_ = why;
}

PEERKIT_DECL membership::slot engine_context::slot_of(node_id const& id) const noexcept {
    slot const at = table_.find(id.short_id());
    return at != no_slot && table_[at].record().id() == id ? at : no_slot;
}

PEERKIT_DECL membership::slot engine_context::random_alive(short_id except) noexcept {
    if (table_.reachable() == 0) return no_slot;
    bool const any_other = except == key_ && table_.count(member_state::suspect) == 0;
    auto const fits = [&](slot at) {
        if (any_other) return at != self_; // no need to fetch a row that may be in no cache
        member const& row = table_[at];
        return at != self_ && row.state == member_state::alive && row.key != except;
    };
    for (int tries = 0; tries < 8; ++tries) {
        if (slot const at = table_.any_live(rng()); fits(at)) return at;
    }
    // Few members qualify, if any. Reservoir sampling is just as uniform, and cannot miss them.
    slot chosen = no_slot;
    std::uint64_t candidates = 0;
    table_.for_each_live([&](slot at, member const&) {
        if (fits(at) && uniform(rng(), ++candidates) == 0) chosen = at;
    });
    return chosen;
}

PEERKIT_DECL event engine_context::make_event(slot at, event_kind kind, cause why, short_id by,
                                              ip_endpoint const& where, std::size_t count) const noexcept {
    event e{kind, why, table_[at].record().id(), table_[at].incarnation(), by, where};
    e.count = static_cast<std::uint32_t>(count);
    return e;
}

PEERKIT_DECL void engine_context::notify(event const& e) {
    journal_.note(now(), e.subject.short_id(), e.by, e.kind, e.why);
    out().notify(e);
}

PEERKIT_DECL void engine_context::notify_joined(cause why, short_id by, ip_endpoint const& where) {
    joined_ = true;
    out().notify(make_event(self_, event_kind::joined, why, by, paths_.first_hop(*this, where), table_.reachable()));
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
