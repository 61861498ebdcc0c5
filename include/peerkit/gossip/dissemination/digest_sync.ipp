// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Schedules anti-entropy rounds, and responds to each of their steps.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_DIGEST_SYNC_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_DIGEST_SYNC_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/digest_sync.hpp>
#include <peerkit/gossip/dissemination/push_pull.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Picks a random live member, preferably not the previous partner, and never one that `partners_` is avoiding. A node
/// that yields to a clone has no other way to learn who is alive, so it also tries the dead.
PEERKIT_DECL membership::slot digest_sync::choose_partner(context node) {
    for (int tries = node.own_record().is_yielding(node.now()) ? 16 : 0; tries > 0; --tries) {
        slot const at = node.table().any(node.rng());
        if (at != node.self().own_slot() && node.table()[at].used && node.table()[at].state != member_state::left)
            return at;
    }
    for (int tries = 0; tries < 4; ++tries) {
        slot at = node.peers().pick_alive(node, partners_.last());
        if (at == no_slot) at = node.random_alive(node.self().key());
        if (at == no_slot || !partners_.left_alone(node.table()[at].key, node.now())) return at;
    }
    return no_slot;
}

PEERKIT_DECL std::size_t digest_sync::busy_threshold(const_context node) noexcept {
    return 1 + node.table().reachable() / 100;
}

PEERKIT_DECL void digest_sync::compare_early(context node, slot at) {
    if (node.now() < next_early_) return;
    next_early_ = node.now() + node.tunables().exchange_least;
    compare_with(node, at);
}

PEERKIT_DECL void digest_sync::compare_with(context node, slot at) {
    partners_.begin(node.table()[at].key, node.self().updates_accepted(), true);
    ++node.counters().comparisons;
    node.transport().send(node, at, [&](wire::packet_writer& packet) {
        write_request(node, packet);
        node.upcalls().write_tallies(at, packet);
    });
}

PEERKIT_DECL void digest_sync::write_digest(const_context node, wire::packet_writer& packet, wire::digest_kind kind,
                                            std::uint64_t salt) noexcept {
    packet.digest(kind, static_cast<std::uint32_t>(node.table().reachable()), node.table().digest().root(), salt);
}

PEERKIT_DECL void digest_sync::collect(context node, wire::message const& m, origin const& from, packet_notes& said,
                                       reply& answer) noexcept {
    // A push-pull exchange carries no anti-entropy messages.
    if (from.in_exchange && !said.compared) return node.refuse(gossip_error::message_out_of_place);
    if (m.type == wire::message_type::digest) {
        if (said.compared) return node.refuse(gossip_error::message_out_of_place);
        slot const at = node.sender_slot(from);
        if (at == no_slot) {
            answer.want(from.sender, 0);
            return node.refuse(gossip_error::unknown_subject);
        }
        if (node.table()[at].state != member_state::alive) answer.accuse_sender = true;
        said.compared.emplace(packet_notes::comparison{m.digest()});
        return;
    }
    // The root digest must come first. Only marks and departures may repeat.
    if (!said.compared) return node.refuse(gossip_error::message_out_of_place);
    if (m.type == wire::message_type::entry_marks) {
        auto& compared = *said.compared;
        if (compared.mark_count == max_marks) return node.refuse(gossip_error::message_out_of_place);
        compared.marks[compared.mark_count++] = m.record;
        return;
    }
    if (m.type == wire::message_type::departures) {
        auto& compared = *said.compared;
        // Merging may send packets, which it could not do while the response is being written.
        if (compared.departure_count < max_departure_messages && node.departures().merge(node, m.record, from.sender))
            compared.departures[compared.departure_count++] = m.record;
        return;
    }
    byte_view& body = m.type == wire::message_type::sums      ? said.compared->sums
                      : m.type == wire::message_type::listing ? said.compared->listing
                                                              : said.compared->pull;
    if (!body.empty()) return node.refuse(gossip_error::message_out_of_place);
    body = m.record;
}

/// Responds to one packet of a round. No state is kept between steps, so each packet is self-contained.
PEERKIT_DECL void digest_sync::advance(context node, response_state& to, bool is_initiator) {
    if (to.peer == no_slot || !node.self().active()) return;
    compare_live(node, to, is_initiator);
    packet_notes::comparison const& theirs = *to.said.compared;
    for (std::size_t i = 0; i < theirs.departure_count; ++i) compare_departures(node, theirs.departures[i], to);
}

PEERKIT_DECL void digest_sync::compare_live(context node, response_state& to, bool is_initiator) {
    packet_notes::comparison const& theirs = *to.said.compared;
    origin const& from = to.from;
    bool const equal = theirs.sum == node.table().digest().root() && theirs.members == node.table().reachable();
    std::size_t const members = std::max<std::size_t>(node.table().reachable(), theirs.members);
    if (is_behind(node, theirs.members)) {
        // Count the missing members now, so that they are not gossiped when they arrive.
        node.updates().count_newcomers(node, theirs.members - node.table().reachable());
        expedite(node);
    }
    // A comparison counts as joining, except during a push-pull exchange, whose records we would then start to gossip.
    if (!node.self().joined() && node.table().reachable() > 1 && !push_pull::any_connected(node)) {
        expedite(node);
        node.notify_joined(cause::contacted, from.sender, from.source);
    }

    if (theirs.kind == wire::digest_kind::answer) {
        if (!is_initiator) return node.refuse(gossip_error::unexpected_ack);
        if (equal) node.departures().confirm_local_verdicts(node, node.sender_slot(from));
        // A lossy node is unlikely to get through the remaining steps at the first attempt.
        if (equal || node.self().diagnosis().reason != impairment::lossy) next_retry_ = never;
        if (to.frame == nullptr)
            partners_.answered(equal);
        else
            last_tcp_response_ = node.now();
        if (catch_up(node, theirs.members, to)) return;
        // The responder sent no range digests, for example because of its amplification limit, so we go first.
        if (!equal && theirs.sums.empty()) return void(send_top_level(node, wire::digest_kind::repair, members, to));
    } else if (theirs.kind == wire::digest_kind::ask) {
        ++node.counters().comparisons;
        if (equal && to.salt % spot_check_ratio == 0) {
            // A signer can craft two records with the same unsalted digest, but cannot predict this salt.
            diff_.choose(members, to.salt);
            return send_listing(node, wire::digest_kind::answer, to);
        }
        if (!equal && !sizes_diverge(node, theirs.members) &&
            send_top_level(node, wire::digest_kind::answer, members, to))
            return;
        send(node, wire::digest_kind::answer, to, [](wire::packet_writer&) {});
        return;
    }
    // The remaining steps scan the whole table, so they are rate limited.
    if (theirs.sums.empty() && theirs.listing.empty() && theirs.pull.empty() && theirs.mark_count == 0) return;
    if (!node.try_spend(from, to.budget)) return node.refuse(gossip_error::comparison_over_budget);
    if (!theirs.sums.empty()) {
        auto const sums = wire::sums_view::parse(theirs.sums);
        if (!sums) return node.refuse_malformed();
        diff_.find_differing(node.table(), *sums);
        if (diff_.ranges().empty()) return;
        if (!membership::table_comparison::listable(members, sums->bits())) return send_subranges(node, to);
        std::size_t const parts = sums->size() * sums->parts();
        bool const mostly_differs =
            diff_.ranges().size() > push_pull_threshold && diff_.ranges().size() * 4 > parts * 3;
        if (mostly_differs && escalate(node, to)) return;
        return send_listing(node, wire::digest_kind::repair, to);
    }
    if (!theirs.listing.empty()) {
        auto const listing = wire::listing_view::parse(theirs.listing);
        if (!listing) return node.refuse_malformed();
        diff_.sort_out(node.table(), node.entries().store(), *listing, theirs.salt);
        send_records(node, diff_.to_tell(), diff_.to_pull(), diff_.differing(), to);
    } else if (!theirs.pull.empty()) {
        auto const pull = wire::pull_view::parse(theirs.pull);
        if (!pull) return node.refuse_malformed();
        diff_.look_up(node.table(), *pull);
        send_records(node, diff_.to_tell(), diff_.to_pull(), diff_.differing(), to);
    }
    for (std::size_t i = 0; i < theirs.mark_count; ++i) send_entries(node, theirs.marks[i], theirs.salt, to);
}

/// Sends one packet, or appends to the TCP frame. Returns false once a limit is reached, or if nothing was appended.
template <typename Fill>
bool digest_sync::send(context node, wire::digest_kind kind, response_state& to, Fill&& fill) {
    if (to.frame != nullptr) {
        std::size_t const before = to.frame->size();
        if (!std::exchange(to.has_digest, true)) write_digest(node, *to.frame, kind, to.salt);
        fill(*to.frame);
        return to.frame->size() != before;
    }
    constexpr std::size_t overhead = transport::overhead;
    if (to.packets_left == 0 || to.bytes_left < overhead + digest_size) return false;
    --to.packets_left;
    if (!node.try_spend(to.from, to.budget)) {
        node.refuse(gossip_error::comparison_over_budget);
        return false;
    }
    std::uint64_t const before = node.counters().bytes_sent;
    node.transport().send(node, to.where, to.peer, std::min(to.bytes_left - overhead, limits::packet),
                          [&](wire::packet_writer& packet) {
                              node.transport().write_acks(node, to.answer, to.peer, to.where, packet);
                              write_digest(node, packet, kind, to.salt);
                              fill(packet);
                              if (kind == wire::digest_kind::answer) node.upcalls().write_tallies(to.peer, packet);
                          });
    to.bytes_left -= static_cast<std::size_t>(node.counters().bytes_sent - before);
    return true;
}

/// Sends the digests of the top-level ranges. Returns false if the limits do not allow it.
PEERKIT_DECL bool digest_sync::send_top_level(context node, wire::digest_kind kind, std::size_t members,
                                              response_state& to) {
    unsigned const bits = membership::table_comparison::opening_bits(members);
    constexpr std::size_t overhead = transport::overhead + wire::message_head + digest_size;
    if (to.bytes_left < overhead + wire::sums_view::head + 4 + (std::size_t{4} << bits)) return false;
    auto const sums = diff_.all(node.table(), bits);
    return send(node, kind, to, [&](wire::packet_writer& packet) {
        packet.composed(wire::message_type::sums, [&](byte_span buffer) {
            wire::sums_writer body{buffer, bits, bits};
            (void)body.add(0, sums);
            return body.size();
        });
    });
}

/// Splits each differing range, and sends the digests of its parts.
PEERKIT_DECL void digest_sync::send_subranges(context node, response_state& to) {
    constexpr unsigned step = membership::table_comparison::step;
    auto const sums = diff_.divide(node.table());
    membership::key_ranges const& ranges = diff_.ranges();
    for (std::size_t at = 0, first = 0; at < ranges.size(); first = at) {
        bool const sent = send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            packet.composed(wire::message_type::sums, [&](byte_span buffer) {
                wire::sums_writer body{buffer, ranges.bits() + step, step};
                while (at < ranges.size() && body.add(ranges[at], sums.subspan(at << step, std::size_t{1} << step)))
                    ++at;
                return body.size();
            });
        });
        if (!sent || at == first) return;
    }
}

/// Lists our members in the ranges that `diff_` has selected.
PEERKIT_DECL void digest_sync::send_listing(context node, wire::digest_kind kind, response_state& to) {
    auto const rows = diff_.list(node.table());
    membership::key_ranges const& ranges = diff_.ranges();
    std::size_t row = 0;
    for (std::size_t at = 0, first = 0; at < ranges.size(); first = at) {
        bool const sent = send(node, kind, to, [&](wire::packet_writer& packet) {
            packet.composed(wire::message_type::listing, [&](byte_span buffer) {
                wire::listing_writer body{buffer, ranges.bits()};
                for (; at < ranges.size(); ++at) {
                    // One extra element lets the writer see that the range is truncated.
                    std::array<wire::listed, wire::listing_view::most + 1> entries;
                    std::size_t count = 0, next = row;
                    for (; next < rows.size() && rows[next].place == at; ++next) {
                        if (count < entries.size())
                            entries[count++] = membership::table_comparison::entry_of(
                                node.table(), node.entries().store(), rows[next].at, to.salt);
                    }
                    if (!body.add(ranges[at], std::span{entries}.first(count))) break;
                    row = next;
                }
                return body.size();
            });
        });
        if (!sent || at == first) return;
    }
}

/// Pushes the records that the partner lacks and pulls those that we lack. Sends entry marks with pushed records, and
/// for members that differ at the same incarnation.
PEERKIT_DECL void digest_sync::send_records(context node, std::span<slot const> to_push,
                                            std::span<wire::pulled const> to_pull, std::span<slot const> to_compare,
                                            response_state& to) {
    std::size_t pushed = 0, pulled = 0, marked = 0;
    while (pushed < to_push.size() || pulled < to_pull.size() || marked < to_compare.size()) {
        std::size_t const before = pushed + pulled + marked;
        bool const sent = send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            if (pulled < to_pull.size()) {
                packet.composed(wire::message_type::pull, [&](byte_span buffer) {
                    byte_writer body{buffer};
                    for (; pulled < to_pull.size() && body.remaining() >= wire::pull_view::entry_size; ++pulled) {
                        body.u64(static_cast<std::uint64_t>(to_pull[pulled].key));
                        body.u64(to_pull[pulled].known);
                    }
                    return body.position();
                });
            }
            std::size_t marks = 0;
            for (; marked < to_compare.size() && marks < max_marks; ++marked, ++marks) {
                if (packet.remaining() < node.entries().marks_size(to_compare[marked])) break;
                node.entries().write_marks(node, to_compare[marked], true, to.salt, packet);
            }
            for (; pushed < to_push.size() && packet.remaining() >= updates::member_size(node, to_push[pushed]);
                 ++pushed) {
                slot const at = to_push[pushed];
                bool const has_entries = node.entries().store().count(at) != 0;
                if (has_entries && (marks == max_marks || packet.remaining() < updates::member_size(node, at) +
                                                                                   node.entries().marks_size(at))) {
                    // Defer both, unless the packet is empty: then a later round repairs the entries.
                    if (packet.size() > digest_size) break;
                }
                node.updates().write_member(node, at, packet);
                ++node.counters().records_repaired;
                if (!has_entries || packet.remaining() < node.entries().marks_size(at)) continue;
                node.entries().write_marks(node, at, true, to.salt, packet);
                ++marks;
            }
        });
        if (!sent || pushed + pulled + marked == before) return;
    }
}

/// Responds to the partner's marks for one member: sends our record if it differs, and the entries that the partner
/// lacks. On request, adds our own marks if the partner has something that we lack.
PEERKIT_DECL void digest_sync::send_entries(context node, byte_view body, std::uint64_t salt, response_state& to) {
    using store_type = membership::entry_store;
    store_type const& store = node.entries().store();
    auto const marks = wire::entry_marks_view::parse(body);
    if (!marks) return node.refuse_malformed();
    slot const at = node.table().find(marks->owner());
    if (at == no_slot) {
        send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            packet.composed(wire::message_type::pull, [&](byte_span buffer) {
                byte_writer pull{buffer};
                pull.u64(static_cast<std::uint64_t>(marks->owner()));
                pull.u64(0);
                return pull ? pull.position() : 0;
            });
        });
        return;
    }
    member const& row = node.table()[at];
    bool const record_differs = marks->record() != entries::record_mark(node, at, salt);
    bool const sends_record = record_differs && !row.hearsay();
    std::size_t in_common = 0;
    store.for_each(at, {},
                   [&](wire::entry_view const& e) { in_common += marks->holds(store_type::mark(e, salt)) ? 1U : 0U; });
    bool const sends_marks = marks->answer() && (record_differs || in_common < marks->size());
    auto next = store_type::none;
    auto const next_missing = [&] {
        do next = store.next(at, next);
        while (next != store_type::none && (store[next].erased() || marks->holds(store_type::mark(store[next], salt))));
        return next != store_type::none;
    };
    bool more = next_missing();
    for (bool first = true; more || (first && (sends_record || sends_marks)); first = false) {
        std::size_t const min_size = first && (sends_record || sends_marks) ? 0 : store[next].bytes().size();
        constexpr std::size_t overhead = transport::overhead + wire::message_head + digest_size;
        if (to.bytes_left < overhead + min_size) return;
        bool const sent = send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            if (first && sends_record && packet.remaining() >= updates::member_size(node, at))
                node.updates().write_member(node, at, packet);
            if (first && sends_marks) node.entries().write_marks(node, at, false, to.salt, packet);
            for (; more && packet.copy(wire::message_type::entry, store[next].bytes()); more = next_missing())
                ++node.counters().entries_repaired;
        });
        if (!sent) return;
    }
}

/// Whether the member counts differ so much that a push-pull exchange is cheaper than narrowing down ranges.
PEERKIT_DECL bool digest_sync::sizes_diverge(const_context node, std::size_t theirs) noexcept {
    std::size_t const ours = node.table().reachable();
    std::size_t const difference = ours > theirs ? ours - theirs : theirs - ours;
    return difference > push_pull_threshold && difference * 2 > std::max(ours, theirs);
}

PEERKIT_DECL bool digest_sync::is_behind(const_context node, std::size_t theirs) noexcept {
    return theirs > node.table().reachable() + push_pull_threshold;
}

/// Handles a response with a very different member count. Returns false if the round should continue with digests.
PEERKIT_DECL bool digest_sync::catch_up(context node, std::size_t theirs, response_state& to) {
    if (!is_behind(node, theirs)) {
        // Leave it to the lagging partner to pull: it may already be receiving another member's state. But start our
        // next round soon, since other members may lag too and know nobody to ask.
        if (!sizes_diverge(node, theirs)) return false;
        expedite(node);
        return true;
    }
    if (sizes_diverge(node, theirs) && escalate(node, to)) return true;
    if (tcp_works_) return false;
    // Without TCP, each round fetches the next batch of members over UDP.
    diff_.choose_in_turn(theirs, next_batch_++);
    send_listing(node, wire::digest_kind::repair, to);
    return true;
}

/// Falls back to a push-pull exchange. Returns false if TCP may not work, in which case the round should continue.
PEERKIT_DECL bool digest_sync::escalate(context node, response_state& to) {
    // We cannot dial while writing a frame, so the caller does it afterwards.
    if (to.frame != nullptr) {
        to.said.compared->whole = true;
        return true;
    }
    bool const tcp_worked = tcp_works_;
    start_push_pull(node, to.peer);
    return tcp_worked;
}

PEERKIT_DECL void digest_sync::start_push_pull(context node, slot peer) {
    time_point const now = node.now();
    if (now < next_push_pull_ || partners_.left_alone(node.table()[peer].key, now)) return;
    if (push_pull::is_redundant(node, node.table()[peer].endpoint())) return;
    next_push_pull_ = now + node.stretch(node.tunables().exchange_least);
    (void)node.connections().dial_member(node, peer, purpose::exchange, 0);
}

PEERKIT_DECL void digest_sync::adapt_interval(context node, std::uint64_t learned, bool only_if_many) noexcept {
    if (!node.self().active()) return;
    bool const is_many = learned > busy_threshold(node);
    if (!is_many && (only_if_many || learned == 0 || is_expedited_)) return;
    interval_ = is_many ? node.tunables().exchange_least : std::max(node.tunables().exchange_least, interval_ / 2);
    is_expedited_ = true;
    next_ = std::min(next_, node.now() + jitter(node.rng(), node.stretch(interval_), 40));
}

PEERKIT_DECL void digest_sync::expedite(context node) noexcept { adapt_interval(node, ~std::uint64_t{0}, true); }

PEERKIT_DECL void digest_sync::on_death(context node) noexcept {
    ++deaths_;
    if (node.table().count(member_state::suspect) == 0) adapt_interval(node, std::exchange(deaths_, 0U), true);
}

PEERKIT_DECL void digest_sync::tick(context node) {
    time_point const now = node.now();
    if (now < next_) return retry(node);
    next_retry_ = never;
    if (push_pull::furthest_stage(node) >= push_pull::stage::connected) { // the full state is on its way
        next_ = now + node.stretch(node.tunables().exchange_least);
        return;
    }
    duration const period = node.policies().exchange_period(node.tunables().exchange_period, node.table().reachable());
    // The more updates have arrived since the last round, from any source, the more we may have missed.
    bool const busy = partners_.learnt(node.self().updates_accepted()) > busy_threshold(node);
    interval_ = std::min(interval_ * 2, busy ? std::clamp(node.tunables().exchange_least, period / 6, period) : period);
    is_expedited_ = false;
    returns_ = 0;
    next_ = now + jitter(node.rng(), node.stretch(interval_), 20);
    short_id const last = partners_.last();
    if (partners_.end(node.self().updates_accepted(), now, period * 16)) {
        // Repeated rounds have not converged. Try one full exchange; `partners_` now avoids this member for a while.
        node.refuse(gossip_error::never_agrees);
        if (slot const peer = node.table().find(last); node.is_live(peer))
            (void)node.connections().dial_member(node, peer, purpose::exchange, 0);
    }
    slot const at = choose_partner(node);
    if (at == no_slot) return;
    // After three unanswered rounds UDP may be blocked, so use push-pull, unless TCP probes already carry our digests.
    // A node that yields to a clone must use it too, because no member answers its datagrams.
    bool const use_tcp =
        (partners_.unanswered() >= 3 && (last_tcp_response_ == time_point{} || now - last_tcp_response_ > period)) ||
        node.own_record().is_yielding(node.now());
    if (node.policies().exchange_opens(exchange_reason::periodic) == exchange_opening::compare && !use_tcp) {
        next_retry_ = now + node.stretch(node.tunables().probe_period);
        return compare_with(node, at);
    }
    partners_.begin(node.table()[at].key, node.self().updates_accepted(), false);
    (void)node.connections().dial_member(node, at, purpose::exchange, 0);
}

/// A node that loses packets, or reaches only a few members, misses gossip and depends on these rounds. So it repeats
/// an unanswered request every period, preferably to a member that it has just heard.
PEERKIT_DECL void digest_sync::retry(context node) {
    next_retry_ = node.now() + node.stretch(node.tunables().probe_period);
    slot at = node.contacts().pick_responsive(node.table(), node.now(), node.rng());
    if (at == no_slot || partners_.left_alone(node.table()[at].key, node.now())) at = choose_partner(node);
    if (at != no_slot) compare_with(node, at);
}

PEERKIT_DECL void digest_sync::on_comparison(context node, packet_notes& said, reply& answer, origin const& from,
                                             std::size_t& bytes_left) {
    bool const is_initiator = partners_.awaits(from.sender);
    shared_bucket& budget = is_initiator ? initiator_budget_ : responder_budget_;
    response_state to{from.source, node.sender_slot(from), bytes_left, said, answer, from, budget, node.draw()};
    advance(node, to, is_initiator);
    if (partners_.awaits(from.sender)) adapt_interval(node, partners_.learnt(node.self().updates_accepted()), false);
}

PEERKIT_DECL void digest_sync::write_tcp_response(context node, packet_notes& said, reply& answer, origin const& from,
                                                  bool is_initiator, wire::packet_writer& packet) {
    std::size_t bytes_left = packet.remaining();
    shared_bucket& budget = is_initiator ? initiator_budget_ : responder_budget_;
    response_state to{from.source, node.sender_slot(from), bytes_left, said, answer, from, budget, node.draw()};
    if (!node.try_spend(from, to.budget)) return node.refuse(gossip_error::comparison_over_budget);
    to.frame = &packet;
    advance(node, to, is_initiator);
}

PEERKIT_DECL void digest_sync::start(context node) noexcept {
    interval_ = node.tunables().exchange_least;
    next_ = node.now() + uniform(node.rng(), node.policies().exchange_period(node.tunables().exchange_period, 1));
}

PEERKIT_DECL void digest_sync::write_request(const_context node, wire::packet_writer& packet) noexcept {
    write_digest(node, packet, wire::digest_kind::ask, 0);
    write_departure_sums(node, packet);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
