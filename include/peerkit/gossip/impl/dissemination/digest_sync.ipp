// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/digest_sync.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_DIGEST_SYNC_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_DIGEST_SYNC_IPP

#include <peerkit/gossip/detail/dissemination/digest_sync.hpp>
#include <peerkit/gossip/detail/dissemination/push_pull.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/broadcasts.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The next partner: a random alive member, if possible not the one before, and none that `partners_` leaves alone. A
/// node whose key another one uses learns by nothing else which members are alive, so it also asks dead ones.
PEERKIT_DECL membership::slot digest_sync::choose_partner(context node) noexcept {
    for (int tries = node.own_record().is_yielding(node.now()) ? 16 : 0; tries > 0; --tries) {
        slot const at = node.table().any(node.rng());
        if (at != node.self().own_slot() && node.table()[at].used && node.table()[at].state != member_state::left)
            return at;
    }
    for (int tries = 0; tries < 4; ++tries) {
        slot at = node.random_alive(partners_.last());
        if (at == no_slot) at = node.random_alive(node.self().key());
        if (at == no_slot || !partners_.left_alone(node.table()[at].key, node.now())) return at;
    }
    return no_slot;
}

PEERKIT_DECL std::size_t digest_sync::much_news(const_context node) noexcept {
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
        write_head(node, packet, wire::digest_kind::ask, 0);
        node.broadcasts().tallies().write(node, at, packet);
    });
}

PEERKIT_DECL void digest_sync::write_head(const_context node, wire::packet_writer& packet, wire::digest_kind kind,
                                          std::uint64_t salt) noexcept {
    packet.digest(kind, static_cast<std::uint32_t>(node.table().reachable()), node.table().digest().root(), salt);
}

PEERKIT_DECL void digest_sync::collect(context node, wire::message const& m, origin const& from,
                                       reply& answer) noexcept {
    // In an exchange over a stream.
    if (from.in_exchange && !answer.compared) return node.refuse(gossip_error::message_out_of_place);
    if (m.type == wire::message_type::digest) {
        if (answer.compared) return node.refuse(gossip_error::message_out_of_place);
        slot const at = node.sender_slot(from);
        if (at == no_slot) {
            answer.want(from.sender, 0);
            return node.refuse(gossip_error::unknown_subject);
        }
        if (node.table()[at].state != member_state::alive) answer.accuse_sender = true;
        answer.compared.emplace(reply::comparison{m.digest()});
        return;
    }
    // The digest comes first, and each of the others once.
    if (!answer.compared) return node.refuse(gossip_error::message_out_of_place);
    if (m.type == wire::message_type::entry_marks) {
        auto& compared = *answer.compared;
        if (compared.mark_count == most_marks) return node.refuse(gossip_error::message_out_of_place);
        compared.marks[compared.mark_count++] = m.record;
        return;
    }
    byte_view& body = m.type == wire::message_type::sums      ? answer.compared->sums
                      : m.type == wire::message_type::listing ? answer.compared->listing
                                                              : answer.compared->pull;
    if (!body.empty()) return node.refuse(gossip_error::message_out_of_place);
    body = m.record;
}

/// Takes the next step of a comparison. No state is kept between steps: a lost packet is made up for by the next
/// comparison.
PEERKIT_DECL void digest_sync::take_step(context node, recipient& to, bool awaited) {
    reply::comparison const& theirs = *to.answer.compared;
    origin const& from = to.from;
    if (to.who == no_slot || !node.self().active()) return;
    bool const equal = theirs.sum == node.table().digest().root() && theirs.members == node.table().reachable();
    std::size_t const members = std::max<std::size_t>(node.table().reachable(), theirs.members);
    if (is_behind(node, theirs.members)) {
        node.updates().count_newcomers(node, theirs.members - node.table().reachable());
        expedite(node);
    }
    // Records that a stream brings are not forwarded while this node has not joined.
    if (!node.self().joined() && node.table().reachable() > 1 && !push_pull::any_connected(node)) {
        expedite(node);
        node.notify_joined(cause::contacted, from.sender, from.source);
    }

    if (theirs.kind == wire::digest_kind::answer) {
        if (!awaited) return node.refuse(gossip_error::unexpected_ack);
        if (to.frame == nullptr)
            partners_.answered(equal);
        else
            by_stream_ = node.now();
        if (catch_up(node, theirs.members, to)) return;
        if (!equal && theirs.sums.empty()) return void(send_all_sums(node, wire::digest_kind::repair, members, to));
    } else if (theirs.kind == wire::digest_kind::ask) {
        ++node.counters().comparisons;
        if (equal && to.salt % salted == 0) {
            // Two records that their signer made to count the same do not under this salt.
            compare_.choose(members, to.salt);
            return send_listing(node, wire::digest_kind::answer, to);
        }
        if (!equal && !too_different(node, theirs.members) &&
            send_all_sums(node, wire::digest_kind::answer, members, to))
            return;
        send(node, wire::digest_kind::answer, to, [](wire::packet_writer&) {});
        return;
    }
    // From here on the whole table is read.
    if (theirs.sums.empty() && theirs.listing.empty() && theirs.pull.empty() && theirs.mark_count == 0) return;
    if (!node.try_spend(from, to.budget)) return node.refuse(gossip_error::comparison_over_budget);
    if (!theirs.sums.empty()) {
        auto const sums = wire::sums_view::parse(theirs.sums);
        if (!sums) return node.refuse_malformed();
        compare_.find_differing(node.table(), *sums);
        if (compare_.ranges().empty()) return;
        if (!membership::table_comparison::listable(members, sums->bits())) return send_parts(node, to);
        std::size_t const parts = sums->size() * sums->parts();
        bool const most_differ = compare_.ranges().size() > whole_above && compare_.ranges().size() * 4 > parts * 3;
        if (most_differ && need_whole(node, to)) return;
        return send_listing(node, wire::digest_kind::repair, to);
    }
    if (!theirs.listing.empty()) {
        auto const listing = wire::listing_view::parse(theirs.listing);
        if (!listing) return node.refuse_malformed();
        compare_.sort_out(node.table(), node.entries().store(), *listing, theirs.salt);
        send_records(node, to);
    } else if (!theirs.pull.empty()) {
        auto const pull = wire::pull_view::parse(theirs.pull);
        if (!pull) return node.refuse_malformed();
        compare_.look_up(node.table(), *pull);
        send_records(node, to);
    }
    for (std::size_t i = 0; i < theirs.mark_count; ++i) send_entries(node, theirs.marks[i], theirs.salt, to);
}

/// Sends one packet of a comparison. False if the recipient has got enough packets or bytes, or the budget is used up.
template <typename Fill>
bool digest_sync::send(context node, wire::digest_kind kind, recipient& to, Fill&& fill) {
    if (to.frame != nullptr) {
        std::size_t const before = to.frame->size();
        if (!std::exchange(to.begun, true)) write_head(node, *to.frame, kind, to.salt);
        fill(*to.frame);
        return to.frame->size() != before;
    }
    constexpr std::size_t around = transport::overhead;
    if (to.left == 0 || to.allowed < around + digest_size) return false;
    --to.left;
    if (!node.try_spend(to.from, to.budget)) {
        node.refuse(gossip_error::comparison_over_budget);
        return false;
    }
    std::uint64_t const before = node.counters().bytes_sent;
    node.transport().send(node, to.where, to.who, std::min(to.allowed - around, limits::packet),
                          [&](wire::packet_writer& packet) {
                              node.transport().write_acks(node, to.answer, to.who, to.where, packet);
                              write_head(node, packet, kind, to.salt);
                              fill(packet);
                              if (kind == wire::digest_kind::answer)
                                  node.broadcasts().tallies().write(node, to.who, packet);
                          });
    to.allowed -= static_cast<std::size_t>(node.counters().bytes_sent - before);
    return true;
}

/// Sends the sums of all ranges of keys; false if they do not fit.
PEERKIT_DECL bool digest_sync::send_all_sums(context node, wire::digest_kind kind, std::size_t members, recipient& to) {
    unsigned const bits = membership::table_comparison::opening_bits(members);
    constexpr std::size_t around = transport::overhead + wire::message_head + digest_size;
    if (to.allowed < around + wire::sums_view::head + 4 + (std::size_t{4} << bits)) return false;
    auto const sums = compare_.all(node.table(), bits);
    return send(node, kind, to, [&](wire::packet_writer& packet) {
        packet.composed(wire::message_type::sums, [&](byte_span room) {
            wire::sums_writer body{room, bits, bits};
            (void)body.add(0, sums);
            return body.size();
        });
    });
}

/// Divides the ranges that differ, and sends the sums of their parts.
PEERKIT_DECL void digest_sync::send_parts(context node, recipient& to) {
    constexpr unsigned step = membership::table_comparison::step;
    auto const sums = compare_.divide(node.table());
    membership::key_ranges const& ranges = compare_.ranges();
    for (std::size_t at = 0, begun = 0; at < ranges.size(); begun = at) {
        bool const sent = send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            packet.composed(wire::message_type::sums, [&](byte_span room) {
                wire::sums_writer body{room, ranges.bits() + step, step};
                while (at < ranges.size() && body.add(ranges[at], sums.subspan(at << step, std::size_t{1} << step)))
                    ++at;
                return body.size();
            });
        });
        if (!sent || at == begun) return;
    }
}

/// Lists the members in the ranges that differ.
PEERKIT_DECL void digest_sync::send_listing(context node, wire::digest_kind kind, recipient& to) {
    auto const found = compare_.list(node.table());
    membership::key_ranges const& ranges = compare_.ranges();
    std::size_t row = 0;
    for (std::size_t at = 0, begun = 0; at < ranges.size(); begun = at) {
        bool const sent = send(node, kind, to, [&](wire::packet_writer& packet) {
            packet.composed(wire::message_type::listing, [&](byte_span room) {
                wire::listing_writer body{room, ranges.bits()};
                for (; at < ranges.size(); ++at) {
                    // One more than fits, so that the writer sees that there is more.
                    std::array<wire::listed, wire::listing_view::most + 1> entries;
                    std::size_t count = 0, next = row;
                    for (; next < found.size() && found[next].place == at; ++next) {
                        if (count < entries.size())
                            entries[count++] = membership::table_comparison::entry_of(
                                node.table(), node.entries().store(), found[next].at, to.salt);
                    }
                    if (!body.add(ranges[at], std::span{entries}.first(count))) break;
                    row = next;
                }
                return body.size();
            });
        });
        if (!sent || at == begun) return;
    }
}

/// Sends the records that the partner lacks, asks for those that it has newer, and tells which entries are held of
/// members whose records are the same.
PEERKIT_DECL void digest_sync::send_records(context node, recipient& to) {
    entries& maps = node.entries();
    auto const tell = compare_.to_tell();
    auto const pull = compare_.to_pull();
    auto const differ = compare_.differing();
    std::size_t told = 0, pulled = 0, marked = 0;
    while (told < tell.size() || pulled < pull.size() || marked < differ.size()) {
        std::size_t const before = told + pulled + marked;
        bool const sent = send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            if (pulled < pull.size()) {
                packet.composed(wire::message_type::pull, [&](byte_span room) {
                    byte_writer body{room};
                    for (; pulled < pull.size() && body.remaining() >= wire::pull_view::entry_size; ++pulled) {
                        body.u64(static_cast<std::uint64_t>(pull[pulled].key));
                        body.u64(pull[pulled].known);
                    }
                    return body.position();
                });
            }
            std::size_t marks = 0;
            for (; marked < differ.size() && marks < most_marks; ++marked, ++marks) {
                if (packet.remaining() < maps.marks_size(differ[marked])) break;
                maps.write_marks(node, differ[marked], true, to.salt, packet);
            }
            for (; told < tell.size() && packet.remaining() >= node.updates().member_size(node, tell[told]); ++told) {
                slot const at = tell[told];
                bool const has_entries = maps.store().count(at) != 0;
                if (has_entries && (marks == most_marks ||
                                    packet.remaining() < node.updates().member_size(node, at) + maps.marks_size(at))) {
                    // Too large for one packet together: the entries are found missing the next time.
                    if (packet.size() > digest_size) break;
                }
                node.updates().write_member(node, at, packet);
                ++node.counters().records_repaired;
                if (!has_entries || packet.remaining() < maps.marks_size(at)) continue;
                maps.write_marks(node, at, true, to.salt, packet);
                ++marks;
            }
        });
        if (!sent || told + pulled + marked == before) return;
    }
}

/// Sends what the partner lacks of one member: its record, if the partner has another one, and its entries. If asked
/// for, also tells which entries are held here, so that the partner can send the rest.
PEERKIT_DECL void digest_sync::send_entries(context node, byte_view body, std::uint64_t salt, recipient& to) {
    entries& maps = node.entries();
    using store = membership::entry_store;
    auto const marks = wire::entry_marks_view::parse(body);
    if (!marks) return node.refuse_malformed();
    slot const at = node.table().find(marks->owner());
    if (at == no_slot) {
        send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            packet.composed(wire::message_type::pull, [&](byte_span room) {
                byte_writer pull{room};
                pull.u64(static_cast<std::uint64_t>(marks->owner()));
                pull.u64(0);
                return pull ? pull.position() : 0;
            });
        });
        return;
    }
    member const& row = node.table()[at];
    bool const other_record = marks->record() != maps.record_mark(node, at, salt);
    bool const tells = other_record && !row.hearsay();
    std::size_t shared = 0;
    maps.store().for_each(at, {},
                          [&](wire::entry_view const& e) { shared += marks->holds(store::mark(e, salt)) ? 1U : 0U; });
    bool const answers = marks->answer() && (other_record || shared < marks->size());
    auto next = store::none;
    auto const skip = [&] { // to the next one that the partner lacks
        do next = maps.store().next(at, next);
        while (next != store::none &&
               (maps.store()[next].erased() || marks->holds(store::mark(maps.store()[next], salt))));
        return next != store::none;
    };
    bool more = skip();
    for (bool first = true; more || (first && (tells || answers)); first = false) {
        std::size_t const least = first && (tells || answers) ? 0 : maps.store()[next].bytes().size();
        constexpr std::size_t around = transport::overhead + wire::message_head + digest_size;
        if (to.allowed < around + least) return;
        bool const sent = send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            if (first && tells && packet.remaining() >= node.updates().member_size(node, at))
                node.updates().write_member(node, at, packet);
            if (first && answers) maps.write_marks(node, at, false, to.salt, packet);
            for (; more && maps.write(maps.store()[next].bytes(), packet); more = skip())
                ++node.counters().entries_repaired;
        });
        if (!sent) return;
    }
}

/// Whether so many members differ that both sides had better send everything.
PEERKIT_DECL bool digest_sync::too_different(const_context node, std::size_t theirs) noexcept {
    std::size_t const mine = node.table().reachable();
    std::size_t const apart = mine > theirs ? mine - theirs : theirs - mine;
    return apart > whole_above && apart * 2 > std::max(mine, theirs);
}

PEERKIT_DECL bool digest_sync::is_behind(const_context node, std::size_t theirs) noexcept {
    return theirs > node.table().reachable() + whole_above;
}

/// Handles an answer that shows a very different number of members. False if sums can find the difference.
PEERKIT_DECL bool digest_sync::catch_up(context node, std::size_t theirs, recipient& to) {
    if (!is_behind(node, theirs)) {
        // A partner that is far behind asks soon by itself: it may be receiving everything from another member right
        // now. More members may be like it, and know no other member that they could ask.
        if (!too_different(node, theirs)) return false;
        expedite(node);
        return true;
    }
    if (too_different(node, theirs) && need_whole(node, to)) return true;
    if (connects_) return false;
    // Without a stream, each comparison fetches as many members as fit its answers.
    compare_.choose_in_turn(theirs, turn_++);
    send_listing(node, wire::digest_kind::repair, to);
    return true;
}

/// Too much differs. False if the stream may not connect, so that the comparison should go on.
PEERKIT_DECL bool digest_sync::need_whole(context node, recipient& to) {
    // While a frame is being written no stream can be dialled, so that waits for its end.
    if (to.frame != nullptr) {
        to.answer.compared->whole = true;
        return true;
    }
    bool const connected = connects_;
    start_push_pull(node, to.who);
    return connected;
}

PEERKIT_DECL void digest_sync::start_push_pull(context node, slot who) {
    time_point const now = node.now();
    if (now < next_whole_ || partners_.left_alone(node.table()[who].key, now)) return;
    if (push_pull::is_redundant(node, node.table()[who].endpoint())) return;
    next_whole_ = now + node.tunables().exchange_least;
    (void)node.connections().dial_member(node, who, purpose::exchange, 0);
}

PEERKIT_DECL void digest_sync::adapt_interval(context node, std::uint64_t learnt, bool whole) noexcept {
    bool const much = learnt > much_news(node);
    if (!much && (whole || learnt == 0 || hastened_)) return;
    gap_ = much ? node.tunables().exchange_least : std::max(node.tunables().exchange_least, gap_ / 2);
    hastened_ = true;
    next_ = std::min(next_, node.now() + jitter(node.rng(), gap_, 40));
}

PEERKIT_DECL void digest_sync::expedite(context node) noexcept {
    if (node.self().active()) adapt_interval(node, ~std::uint64_t{0}, true);
}

PEERKIT_DECL void digest_sync::on_death(context node) noexcept {
    ++deaths_;
    if (node.self().active() && node.table().count(member_state::suspect) == 0)
        adapt_interval(node, std::exchange(deaths_, 0U), true);
}

PEERKIT_DECL void digest_sync::tick(context node) {
    time_point const now = node.now();
    if (push_pull::furthest_stage(node) >= push_pull::stage::connected) { // a comparison would only find what is coming
        next_ = now + node.tunables().exchange_least;
        return;
    }
    duration const period = node.policies().exchange_period(node.tunables().exchange_period, node.table().reachable());
    // The more news came since the last one, from whatever source, the more may have been missed.
    bool const busy = partners_.learnt(node.self().updates_accepted()) > much_news(node);
    gap_ = std::min(gap_ * 2, busy ? std::clamp(node.tunables().exchange_least, period / 6, period) : period);
    hastened_ = false;
    next_ = now + jitter(node.rng(), gap_, 20);
    short_id const last = partners_.last();
    if (partners_.end(node.self().updates_accepted(), now, period * 16)) {
        // The digests stay different. Exchange everything once, then leave this partner alone for a while.
        node.refuse(gossip_error::never_agrees);
        if (slot const who = node.table().find(last); node.is_live(who))
            (void)node.connections().dial_member(node, who, purpose::exchange, 0);
    }
    slot const at = choose_partner(node);
    if (at == no_slot) return;
    // A partner that answers no datagram may answer a stream. No member answers datagrams of a node whose key another
    // one uses.
    // Members that are probed over streams compare over them as well.
    bool const by_stream = (partners_.unanswered() >= 3 && (by_stream_ == time_point{} || now - by_stream_ > period)) ||
                           node.own_record().is_yielding(node.now());
    if (node.policies().exchange_opens(exchange_reason::periodic) == exchange_opening::compare && !by_stream)
        return compare_with(node, at);
    partners_.begin(node.table()[at].key, node.self().updates_accepted(), false);
    (void)node.connections().dial_member(node, at, purpose::exchange, 0);
}

PEERKIT_DECL void digest_sync::on_comparison(context node, reply& answer, origin const& from, std::size_t& allowed) {
    bool const awaited = partners_.awaits(from.sender);
    recipient to{from.source, node.sender_slot(from), allowed, answer, from, awaited ? own_ : others_, node.draw()};
    take_step(node, to, awaited);
    if (partners_.awaits(from.sender)) adapt_interval(node, partners_.learnt(node.self().updates_accepted()), false);
}

PEERKIT_DECL void digest_sync::write_tcp_response(context node, reply& answer, origin const& from, bool own,
                                                  wire::packet_writer& packet) {
    std::size_t allowed = packet.remaining();
    recipient to{from.source, node.sender_slot(from), allowed, answer, from, own ? own_ : others_, node.draw()};
    if (!node.try_spend(from, to.budget)) return node.refuse(gossip_error::comparison_over_budget);
    to.frame = &packet;
    take_step(node, to, own);
}

PEERKIT_DECL void digest_sync::start(context node) noexcept {
    gap_ = node.tunables().exchange_least;
    next_ = node.now() + uniform(node.rng(), node.policies().exchange_period(node.tunables().exchange_period, 1));
}

PEERKIT_DECL void digest_sync::write_request(const_context node, wire::packet_writer& packet) noexcept {
    write_head(node, packet, wire::digest_kind::ask, 0);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
