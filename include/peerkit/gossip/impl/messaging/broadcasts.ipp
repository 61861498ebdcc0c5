// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/messaging/broadcasts.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_BROADCASTS_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_BROADCASTS_IPP

#include <peerkit/crypto/detail/signed_broadcast.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/broadcasts.hpp>
#include <peerkit/gossip/detail/messaging/sendable.hpp>
#include <peerkit/wire/detail/tally.hpp>

#include <bit>
#include <chrono>
#include <limits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL broadcasts::broadcasts(tunables const& numbers, short_id self)
    : windows_{numbers.max_origins, numbers.message_keep * 2, numbers.broadcasts_per_second * 2,
               numbers.broadcasts_per_second * 2},
      store_{numbers.max_message_bytes, self}, own_{numbers.broadcasts_per_second, numbers.broadcasts_per_second},
      verifies_{numbers.message_verifies_per_second, numbers.message_verifies_per_second * 2} {}

/// How many members each broadcast is sent to: half as many as an update, because a member that misses it gets an
/// offer.
PEERKIT_DECL unsigned broadcasts::copies(const_context node) noexcept {
    auto const others = static_cast<unsigned>(std::clamp<std::size_t>(node.table().reachable(), 1, 1000)) - 1U;
    return std::min(std::max<unsigned>(node.tunables().fan_out, (node.updates().retransmit_limit(node) + 1) / 2),
                    2 * others);
}

// ---- Sending -------------------------------------------------------------------------------------------------------

PEERKIT_DECL result<std::uint64_t> broadcasts::send(context node, std::string_view topic, byte_view payload) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "broadcast");
    if (auto const ok = check_sendable(topic, payload, limits::payload); !ok) return fail(ok.error());
    std::size_t const size = wire::broadcast_view::size_of(topic, payload.size());
    if (!has_room(node, size, payload.size() > limits::datagram_payload)) {
        // Earlier ones need more copies if the cluster has grown since their last round.
        next_send_ = std::min(next_send_, node.now() + node.tunables().message_interval);
        return fail(gossip_error::too_many_messages, 0, "broadcasts in flight");
    }
    if (!own_.take(node.now())) return fail(gossip_error::too_many_messages, 0, "broadcasts");
    room_.resize(size);
    auto const made =
        crypto::sign_broadcast(local_signer{node.policies(), node.self()}, node.self().network(), node.self().session(),
                               sequence_ + 1, topic, payload, node.signatures().buffer(), room_);
    if (!made) return fail(made.error());
    keep(node, *made, sign_timestamp(node, *made), node.now());
    tallies_.on_sent(node.self().session(), ++sequence_);
    return sequence_;
}

/// Whether a new broadcast fits beside those of this node that are still being sent. Its number must be so near to
/// theirs that a member that lacks the oldest can still tell that it does.
PEERKIT_DECL bool broadcasts::has_room(const_context node, std::size_t size, bool large) const noexcept {
    unsigned const limit = copies(node);
    std::uint64_t const next = sequence_ + 1;
    return next - store_.lowest_spreading(node.now(), limit, next) < max_sequence_span &&
           store_.admits(node.self().key(), size, large, node.now(), limit);
}

/// Keeps a broadcast, to be sent to others and offered to those that missed it.
PEERKIT_DECL void broadcasts::keep(context node, wire::broadcast_view const& what,
                                   std::optional<timestamp> const& stamp, time_point sent) {
    time_point const now = node.now();
    tunables const& numbers = node.tunables();
    store_.expire(now - numbers.message_keep);
    // A large one is held until another member has fetched it from its origin, and then for a while for the rest.
    time_point const held = what.fits_datagram()                 ? time_point{}
                            : what.origin() == node.self().key() ? sent + numbers.message_keep
                                                                 : now + numbers.offer_interval;
    store_.push(what, sent, held, now, copies(node), stamp);
    node.counters().broadcasts_dropped = store_.dropped();
    // With the next tick, so that what arrives together is forwarded together.
    next_send_ = now;
    next_offer_ = std::min(next_offer_, now + numbers.message_interval * 4);
}

PEERKIT_DECL void broadcasts::tick(context node) {
    if (next_send_ <= node.now()) send_round(node);
    if (next_offer_ <= node.now()) offer(node);
    if (next_report_ <= node.now()) report_losses(node);
    if (tallies_.next() <= node.now()) tallies_.tick(node);
}

PEERKIT_DECL void broadcasts::arm_report(const_context node) noexcept {
    if (next_report_ == never) next_report_ = saturating_add(windows_.oldest_gap(), node.tunables().message_keep);
}

/// Reports the gaps that no member can fill any more. Losses of one second share an event.
PEERKIT_DECL void broadcasts::report_losses(context node) {
    duration const keep = node.tunables().message_keep;
    windows_.give_up(node.now() - keep, [&](short_id sender, std::uint64_t count) {
        event lost{.kind = event_kind::broadcasts_lost, .by = sender};
        if (slot const at = node.table().find(sender); at != no_slot) lost.subject = node.table()[at].record().id();
        lost.count = static_cast<std::uint32_t>(std::min<std::uint64_t>(count, ~std::uint32_t{0}));
        node.out().notify(lost);
    });
    next_report_ = std::max(saturating_add(windows_.oldest_gap(), keep), node.now() + std::chrono::seconds{1});
}

PEERKIT_DECL void broadcasts::send_round(context node) {
    unsigned const limit = copies(node);
    std::array<slot, 4> latest{};
    latest.fill(no_slot);
    unsigned const fan_out = node.tunables().fan_out;
    for (unsigned packets = 0; packets < most_packets && store_.pending(limit); ++packets) {
        // One round sends each broadcast to `fan_out` members, and more packets only while there is more than fits.
        if (packets >= fan_out && !store_.pending(std::min(limit, fan_out))) break;
        slot const to = store_.untold() ? next_in_order(node) : random_receiver(node, latest);
        if (to == no_slot) break;
        if (latest[0] == no_slot) latest[0] = to;
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            bool const news = !node.updates().empty();
            packet.hold(news ? updates::reserved_share(packet) : 0);
            fill(node, to, packet);
            if (packet.empty() && news) { // too large for all but a whole packet
                packet.release();
                fill(node, to, packet);
            }
            packet.release();
            if (!packet.empty()) node.updates().piggyback(node, packet);
        });
    }
    next_send_ = store_.pending(limit) ? node.now() + node.tunables().message_interval : never;
}

/// The member behind this node in the order of keys, around its end. Each node has a different one, so the first copies
/// together reach every member, whichever members the random copies leave out (RingCast; Voulgaris, van Steen 2007).
PEERKIT_DECL membership::slot broadcasts::next_in_order(const_context node) noexcept {
    membership::member_table const& table = node.table();
    // A member that is dropped and comes back leaves the digest as it was, but may get another row.
    auto const version = [&] { return table.digest().root() ^ static_cast<std::uint64_t>(table[next_in_order_].key); };
    if (next_in_order_ < table.end() && table[next_in_order_].used && order_version_ == version())
        return next_in_order_;
    next_in_order_ = no_slot;
    std::uint64_t nearest = ~std::uint64_t{0};
    for (slot at = 0; at < table.end(); ++at) {
        member const& row = table[at];
        if (!row.used || at == node.self().own_slot() || row.state > member_state::suspect) continue;
        std::uint64_t const ahead = static_cast<std::uint64_t>(row.key) - static_cast<std::uint64_t>(node.self().key());
        if (ahead <= nearest) {
            nearest = ahead;
            next_in_order_ = at;
        }
    }
    if (next_in_order_ != no_slot) order_version_ = version();
    return next_in_order_;
}

/// A random member that is not among the `latest` receivers, of which the oldest is replaced.
PEERKIT_DECL membership::slot broadcasts::random_receiver(context node, std::array<slot, 4>& latest) noexcept {
    membership::member_table const& table = node.table();
    for (int tries = 0; tries < 24; ++tries) {
        slot const at = table.any(node.rng());
        if (at == no_slot) break;
        member const& row = table[at];
        if (!row.used || at == node.self().own_slot() || row.state > member_state::suspect) continue;
        if (std::find(latest.begin(), latest.end(), at) != latest.end() && table.reachable() > 2) continue;
        std::rotate(latest.begin(), latest.end() - 1, latest.end());
        latest[0] = at;
        return at;
    }
    return node.random_alive(node.self().key());
}

PEERKIT_DECL void broadcasts::fill(context node, slot to, wire::packet_writer& packet) {
    store_.fill(copies(node), 1, [&](message_store::entry const& e, byte_view) {
        if (e.origin == node.table()[to].key) return true; // the origin has it
        if (!e.large) return write(node, to, e, packet);
        wire::broadcast_range const offered{e.origin, e.session, e.sequence, 1, true};
        return wire::range_list_view::write(packet, wire::message_type::offer, std::span{&offered, 1});
    });
}

PEERKIT_DECL bool broadcasts::write(const_context node, slot to, message_store::entry const& what,
                                    wire::packet_writer& packet) const {
    byte_view const bytes = store_.bytes_of(what);
    if (what.stamp) {
        std::size_t const both = 2 * wire::message_head + timestamp::size + wire::hop_size + bytes.size();
        // Only a broadcast that nearly fills a datagram may go without its timestamp; the others wait for more room.
        if (both <= packet.remaining())
            what.stamp->write(packet);
        else if (what.large || both <= limits::packet - wire::detail::relayed_frame::overhead)
            return false;
    }
    byte_span const body = packet.body(wire::message_type::broadcast, wire::hop_size + bytes.size());
    if (body.empty()) return false;
    store_big(body.data(), node.table()[to].incarnation());
    auto const age = std::chrono::duration_cast<std::chrono::milliseconds>(node.now() - what.since).count();
    store_big(body.data() + wire::life_size,
              static_cast<std::uint32_t>(std::clamp<std::int64_t>(age, 0, std::numeric_limits<std::uint32_t>::max())));
    copy_bytes(bytes, body.subspan(wire::hop_size));
    return true;
}

// ---- Receiving -----------------------------------------------------------------------------------------------------

PEERKIT_DECL void broadcasts::on_broadcast(context node, byte_view body, origin const& from, reply& answer) {
    time_point const now = node.now();
    auto const stamp = timestamp::parse(std::exchange(answer.timestamp, {}));
    auto const what = wire::broadcast_view::parse(body.subspan(wire::hop_size));
    if (!what) return node.refuse_malformed();
    if (load_big<std::uint64_t>(body.data()) < node.self().session()) return node.refuse(gossip_error::stale);
    if (what->origin() == node.self().key()) return node.refuse(gossip_error::from_self);
    // No member keeps one for so long: the age is wrong, and other members will report another one.
    duration const age = std::chrono::milliseconds{load_big<std::uint32_t>(body.data() + wire::life_size)};
    if (age > node.tunables().message_keep * 2) return node.refuse(gossip_error::stale);
    if (!windows_.fresh(what->origin(), what->session(), what->sequence())) {
        if (windows_.stale(what->origin(), what->session())) return node.refuse(gossip_error::stale);
        ++node.counters().broadcasts_repeated;
        store_.count(what->origin(), what->session(), what->sequence(), now - age);
        return;
    }
    // The signature is checked with the origin's key, so its record comes first, whatever state it is in.
    slot const at = node.table().find(what->origin());
    if (at == no_slot) {
        answer.want(what->origin(), 0);
        return node.refuse(gossip_error::unknown_subject);
    }
    if (node.table()[at].revoked()) return node.refuse(gossip_error::not_admitted);
    // An origin that has used up its budget costs no signature check.
    if (!windows_.ready(what->origin(), now)) return node.refuse(gossip_error::too_many_messages);
    // What this node cannot forward it does not accept yet: another member will offer it again.
    if (!store_.admits(what->origin(), what->bytes().size(), !what->fits_datagram(), now, copies(node)))
        return node.refuse(gossip_error::too_many_messages);
    // A command to restart must not reach the node that it has restarted.
    bool const from_before = age > now - began_;
    if (from_before && !agrees_on_age(node, *what, from.sender)) return node.refuse(gossip_error::stale);
    node_id const by = node.table()[at].record().id();
    if (!node.signatures().verify(node, from, verifies_, by, crypto::broadcast_domain, what->signed_part(),
                                  what->signature()))
        return;
    if (!from_before && !is_proven_fresh(node, *what, stamp, from.sender)) {
        ask_origin(node, *what, from);
        return node.refuse(gossip_error::stale);
    }
    if (!windows_.take(what->origin(), now)) return node.refuse(gossip_error::too_many_messages);
    windows_.mark(what->origin(), what->session(), what->sequence(), now, !from_before);
    arm_report(node);
    if (from_before) return node.refuse(gossip_error::stale);
    ++node.counters().broadcasts_delivered;
    delivery received{delivery_kind::broadcast, by, bounded_text<limits::topic>::cut(what->topic())};
    received.session = what->session();
    received.sequence = what->sequence();
    node.out().deliver(received, what->payload());
    keep(node, *what, stamp, now - age);
}

PEERKIT_DECL void broadcasts::on_tally(context node, byte_view body, origin const& from) {
    auto const tally = wire::detail::tally::parse(body);
    if (!tally) return node.refuse_malformed();
    if (!from.proven() || node.sender_slot(from) == no_slot) return node.refuse(gossip_error::unknown_subject);
    if (tally->run != broadcast_tallies::session_tag(node.table()[node.self().own_slot()]))
        return node.refuse(gossip_error::stale);
    windows_.await(from.sender, tally->session, tally->before + 1, tally->last, node.now());
    arm_report(node);
}

// ---- Offers --------------------------------------------------------------------------------------------------------

/// Offers one member what is kept here, so that it can ask for what it missed.
PEERKIT_DECL void broadcasts::offer(context node) {
    time_point const now = node.now();
    tunables const& numbers = node.tunables();
    store_.expire(now - numbers.message_keep);
    bool const lacking = fetch_from_origins(node);
    if (store_.empty()) {
        next_offer_ = lacking ? now + numbers.offer_interval : never;
        return;
    }
    std::array<slot, 4> latest{};
    latest.fill(no_slot);
    std::size_t named = store_.size(); // if there is no one to tell, there is no reason to hurry
    if (slot const to = random_receiver(node, latest); to != no_slot) {
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            named = write_offer(node, packet);
            node.updates().piggyback(node, packet);
        });
    }
    next_offer_ = now + jitter(node.rng(), offer_gap(node, named), 20);
}

PEERKIT_DECL std::size_t broadcasts::write_offer(const_context node, wire::packet_writer& packet) {
    if (store_.empty()) return 0;
    std::array<wire::broadcast_range, wire::broadcast_range::most> room;
    // Only what is written has had its turn: the next offer goes on behind it.
    std::span<wire::broadcast_range> ranges = std::span{room}.first(ranges_that_fit(packet));
    ranges = ranges.first(store_.ranges(ranges, offered_, node.now() - node.tunables().message_keep));
    if (!ranges.empty()) (void)wire::range_list_view::write(packet, wire::message_type::offer, ranges);
    std::size_t named = 0;
    for (wire::broadcast_range const& range : ranges) named += static_cast<std::size_t>(std::popcount(range.bitmap));
    return named;
}

PEERKIT_DECL std::size_t broadcasts::ranges_that_fit(wire::packet_writer const& packet) noexcept {
    std::size_t const room = packet.remaining() < wire::message_head ? 0 : packet.remaining() - wire::message_head;
    return std::min(wire::broadcast_range::most, room / wire::broadcast_range::size);
}

/// Time until the next offer. It grows with the age of the newest broadcast, and shrinks when one offer names only a
/// part of all, so that each broadcast is offered nearly as often where there are many.
PEERKIT_DECL duration broadcasts::offer_gap(const_context node, std::size_t named) const noexcept {
    duration const least = node.tunables().message_interval * 4;
    duration const age = node.now() - store_[store_.size() - 1].since;
    auto const all = static_cast<duration::rep>(store_.size() + named), part = static_cast<duration::rep>(named);
    return std::max(std::clamp(age, least, node.tunables().offer_interval) * 2 * part / all, least);
}

PEERKIT_DECL void broadcasts::on_offer(context node, byte_view body, origin const& from, reply& answer) {
    time_point const now = node.now();
    auto const offered = wire::range_list_view::parse(body);
    if (!offered) return node.refuse_malformed();
    slot const at = node.sender_slot(from);
    if (at == no_slot) return node.refuse(gossip_error::unknown_subject);
    if (!node.self().active()) return;
    std::array<wire::broadcast_range, wire::broadcast_range::most> lacking;
    std::size_t ranges = 0, messages = 0, large = 0;
    bool const other_holders = node.table().reachable() > 2;
    bool by_stream = from.over_stream; // datagrams between the two get lost
    for (std::size_t i = 0; i < offered->size(); ++i) {
        wire::broadcast_range range = (*offered)[i];
        if (range.origin == node.self().key()) continue;
        range.bitmap = windows_.missing(range);
        // What this node asked for a moment ago may be on its way. A member that did not send it is not asked again so
        // soon, or it could keep the others from being asked. The origin may not have had it at that time.
        for (missing const& other : missing_) {
            bool const in_vain = other.asked == from.sender && from.sender != range.origin && other_holders;
            time_point const again = in_vain ? other.until + node.tunables().offer_interval : other.until;
            if (again <= now || other.origin != range.origin || other.session != range.session) continue;
            if (other.sequence <= range.highest && range.highest - other.sequence < 64)
                range.bitmap &= ~(std::uint64_t{1} << (range.highest - other.sequence));
        }
        if (range.bitmap == 0) continue;
        if (node.table().find(range.origin) == no_slot) {
            answer.want(range.origin, 0);
            continue;
        }
        if (range.large) {
            note_missing(node, range, short_id{}, now);
            if (!store_.admits(range.origin, limits::payload, true, now, copies(node))) {
                node.refuse(gossip_error::too_many_messages);
                continue;
            }
            // The oldest first: members forget them first.
            while (large + static_cast<std::size_t>(std::popcount(range.bitmap)) > most_fetched)
                range.bitmap &= range.bitmap - 1;
            if (range.bitmap == 0) continue;
            large += static_cast<std::size_t>(std::popcount(range.bitmap));
        }
        int const above = std::countr_zero(range.bitmap);
        range.highest -= static_cast<std::uint64_t>(above);
        range.bitmap >>= above;
        messages += static_cast<std::size_t>(std::popcount(range.bitmap));
        by_stream = by_stream || range.large;
        lacking[ranges++] = range;
    }
    if (ranges == 0 || !node.try_spend(from, fetches_)) return;
    by_stream = by_stream || messages > most_fetched;
    if (by_stream) ranges = std::min(ranges, fetch_job{}.ranges.size());
    std::span<wire::broadcast_range const> const wanted{lacking.data(), ranges};
    if (by_stream) {
        if (!fetch_by_stream(node, at, wanted)) return;
    } else {
        ip_endpoint const back = way_back(node, at, from);
        std::size_t const size = wire::message_head + ranges * wire::broadcast_range::size;
        if (!node.transport().may_respond(node, at, back, transport::overhead + size)) return;
        node.transport().send(
            node, back, at, node.paths().max_packet_size(node, at, back), [&](wire::packet_writer& packet) {
                ranges = std::min(ranges, ranges_that_fit(packet));
                (void)wire::range_list_view::write(packet, wire::message_type::fetch, wanted.first(ranges));
            });
    }
    node.counters().broadcasts_fetched += messages;
    time_point const until = now + (by_stream ? node.tunables().offer_interval : node.tunables().probe_retry * 4) / 2;
    for (wire::broadcast_range const& range : wanted.first(ranges)) note_missing(node, range, from.sender, until);
}

// ---- Fetching ------------------------------------------------------------------------------------------------------

/// Notes what is missing, and until when it may be on its way.
PEERKIT_DECL void broadcasts::note_missing(const_context node, wire::broadcast_range const& what, short_id asked,
                                           time_point until) {
    for (std::uint64_t bit = 0; bit < 64; ++bit) {
        if ((what.bitmap >> bit & 1U) == 0) continue;
        name const id{what.origin, what.session, what.highest - bit};
        missing const made{id, until, asked, node.now() + node.tunables().message_keep};
        if (missing* const held = missing_.find_if([&](name const& m) { return m == id; })) {
            if (asked == short_id{}) continue;
            held->until = until;
            held->asked = asked;
        } else if (missing_.size() < most_missing) {
            missing_.push_back(made);
        } else {
            missing_[missing_at_++ % most_missing] = made;
        }
    }
    next_offer_ = std::min(next_offer_, node.now() + node.tunables().offer_interval);
}

/// Fetches what was offered and did not come from its origin, which keeps it longest: one at a time. True if anything
/// is still missing.
PEERKIT_DECL bool broadcasts::fetch_from_origins(context node) {
    time_point const now = node.now();
    missing_.erase_if(
        [&](missing const& m) { return m.given_up <= now || !windows_.fresh(m.origin, m.session, m.sequence); });
    wire::broadcast_range wanted{};
    for (missing& m : missing_) {
        if (m.until > now) continue;
        slot const at = node.table().find(m.origin);
        if (!node.is_live(at)) continue;
        if (!store_.admits(m.origin, limits::payload, true, now, copies(node))) continue;
        wanted = {m.origin, m.session, m.sequence, 1, true};
        if (!fetch_by_stream(node, at, std::span{&wanted, 1})) continue;
        m.until = now + node.tunables().offer_interval / 2;
        m.asked = m.origin;
        std::swap(m, missing_.back()); // the others have their turn first
        break;
    }
    return !missing_.empty();
}

/// Fetches what a member has offered: over the connection with it, or over a new stream. False if enough fetches are
/// under way.
PEERKIT_DECL bool broadcasts::fetch_by_stream(context node, slot from, std::span<wire::broadcast_range const> wanted) {
    short_id const key = node.table()[from].key;
    // Members of earlier releases close a stream after a fetch.
    if (stream_state* const open = node.connections().shared_with(key);
        open != nullptr && (open->arranged || node.paths().is_behind_nat(from))) {
        ask(node, *open, wanted);
        return true;
    }
    fetching_.erase_if([&](fetch_job const& job) {
        return node.connections().find(job.stream) == nullptr && job.until <= node.now();
    });
    // A dial that has failed does not keep the next one waiting.
    auto const is_under_way = [&](fetch_job const& job) {
        return node.connections().find(job.stream) != nullptr || job.only_asks;
    };
    if (fetching_.find_if([&](fetch_job const& job) { return job.from == key && is_under_way(job); }) != nullptr)
        return false;
    if (static_cast<std::size_t>(std::count_if(fetching_.begin(), fetching_.end(), is_under_way)) >= most_fetch_streams)
        return false;
    fetch_job job{.from = key, .until = node.now() + 2 * node.tunables().probe_period};
    job.only_asks =
        node.paths().is_behind_nat(from) && node.paths().current_path(node, from) != node.table()[from].endpoint();
    if (!job.only_asks) job.stream = node.connections().dial_member(node, from, purpose::fetch, 0);
    if (!job.only_asks && job.stream == stream_id{}) return false;
    job.count = std::min(wanted.size(), job.ranges.size());
    std::copy_n(wanted.begin(), job.count, job.ranges.begin());
    fetching_.erase_if([&](fetch_job const& other) { return other.from == key; });
    fetching_.push_back(job);
    node.dial_backs().request_connection(node, from);
    return true;
}

PEERKIT_DECL void broadcasts::ask(context node, stream_state& s, std::span<wire::broadcast_range const> wanted) {
    node.transport().send_frame(node, s, [&](wire::packet_writer& packet) {
        (void)wire::range_list_view::write(packet, wire::message_type::fetch, wanted);
    });
}

PEERKIT_DECL bool broadcasts::on_stream_opened(context node, stream_state& s) {
    fetch_job* const job = fetching_.find_if([&](fetch_job const& j) { return j.stream == s.id; });
    if (job == nullptr) return false;
    node.dial_backs().on_connected(s.partner);
    ask(node, s, std::span{job->ranges}.first(std::exchange(job->count, 0)));
    return true;
}

PEERKIT_DECL void broadcasts::on_connection(context node, stream_state& s) {
    fetch_job* const job = fetching_.find_if([&](fetch_job const& j) { return j.from == s.partner && j.count != 0; });
    if (job == nullptr) return;
    ask(node, s, std::span{job->ranges}.first(job->count));
    fetching_.erase(job);
}

PEERKIT_DECL void broadcasts::on_redial(stream_id failed, stream_id next) noexcept {
    for (fetch_job& job : fetching_) {
        if (job.stream == failed) job.stream = next;
    }
}

PEERKIT_DECL void broadcasts::on_stream_ended(short_id partner, time_point now) noexcept {
    for (missing& m : missing_) {
        if (m.asked == partner) m.until = std::min(m.until, now);
    }
}

/// Where a member gets more bytes than it sent: the address it wrote from, if it announces that one. It may be the only
/// one of its addresses that works.
PEERKIT_DECL ip_endpoint broadcasts::way_back(const_context node, slot to, origin const& from) noexcept {
    bool const its_own = node.paths().announced(node, to, from.source).as == announced_as::endpoint;
    return its_own ? from.source : node.paths().current_path(node, to);
}

PEERKIT_DECL void broadcasts::on_fetch(context node, byte_view body, origin const& from, stream_state* stream) {
    auto const wanted = wire::range_list_view::parse(body);
    if (!wanted) return node.refuse_malformed();
    slot const to = node.sender_slot(from);
    if (to == no_slot) return node.refuse(gossip_error::unknown_subject);
    if (!node.try_spend(from, fetches_)) return node.refuse(gossip_error::too_many_messages);
    std::size_t next = 0;
    auto const is_wanted = [&](message_store::entry const& e) {
        if (e.large && stream == nullptr) return false;
        for (std::size_t i = 0; i < wanted->size(); ++i) {
            wire::broadcast_range const range = (*wanted)[i];
            if (range.origin == e.origin && range.session == e.session && e.sequence <= range.highest &&
                range.highest - e.sequence < 64 && (range.bitmap >> (range.highest - e.sequence) & 1U) != 0)
                return true;
        }
        return false;
    };
    auto const write_wanted = [&](wire::packet_writer& packet) {
        for (; next < store_.size(); ++next) {
            if (!is_wanted(store_[next])) continue;
            if (!write(node, to, store_[next], packet)) return;
            store_.release(next, node.now() + node.tunables().offer_interval);
        }
    };
    if (stream != nullptr) {
        for (unsigned frames = 0; frames < most_fetched_frames && next < store_.size(); ++frames)
            node.transport().send_frame(node, *stream, write_wanted);
        return;
    }
    ip_endpoint const back = way_back(node, to, from);
    if (!node.paths().is_proven(node, to, back)) {
        // Three times the smallest fetch. What does not fit is asked for again.
        constexpr std::size_t around = transport::overhead;
        constexpr std::size_t most = 3 * (around + wire::message_head + wire::broadcast_range::size);
        if (!node.transport().may_respond(node, to, back, most)) return;
        return node.transport().send(node, back, to, most - around, [&](wire::packet_writer& packet) {
            node.transport().write_challenge(node, to, back, packet);
            write_wanted(packet);
        });
    }
    for (std::size_t packets = 0; packets < most_fetched && next < store_.size(); ++packets)
        node.transport().send(node, back, to, limits::packet, write_wanted);
}

PEERKIT_DECL int broadcasts::check_invariants() const noexcept {
    int const code = windows_.check_invariants();
    return code != 0 ? code : store_.check_invariants();
}

PEERKIT_DECL void broadcasts::forget(short_id key) noexcept {
    store_.forget(key);
    missing_.erase_if([&](missing const& m) { return m.origin == key; });
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
