// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lazy push: offering broadcasts, fetching missed ones, and reporting those that are lost for good.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCAST_RECOVERY_IPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCAST_RECOVERY_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/broadcasts.hpp>
#include <peerkit/wire/detail/tally.hpp>

#include <bit>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Offers ---------------------------------------------------------------------------------------------------------

/// Retries a failed fetch, and offers the stored broadcasts to one random member.
PEERKIT_DECL void broadcasts::offer_round(context node) {
    time_point const now = node.now();
    tunables const& config = node.tunables();
    store_.expire(now - config.message_keep);
    bool const has_gaps = last_eviction_ > now - config.message_keep && fetch_gaps(node);
    bool const is_missing_any = fetch_from_origins(node);
    if (store_.empty()) {
        next_offer_ = is_missing_any ? now + config.offer_interval : never;
        return;
    }
    std::array<slot, 4> recent{};
    recent.fill(no_slot);
    std::size_t offered = store_.size(); // without a target, there is no reason to hurry
    if (slot const to = random_target(node, recent); to != no_slot) {
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            offered = write_offer(node, to, packet);
            node.updates().piggyback(node, packet);
        });
    }
    if (offer_own_batches(node) || has_gaps) offered = 0; // there is more to do, so hurry
    next_offer_ = now + jitter(node.rng(), offer_delay(node, offered), 20);
}

/// A member that cannot read batches may join or return after some were sent. Only their origin can sign those
/// broadcasts singly, so it offers them directly. Returns whether the offer was full.
PEERKIT_DECL bool broadcasts::offer_own_batches(context node) {
    unbatched_members::entry* const to =
        node.now() < batches_kept_until_ ? unbatched_.next_live(node.table()) : nullptr;
    if (to == nullptr) return false;
    time_point const oldest = std::max(to->started, node.now() - node.tunables().message_keep);
    auto buffer = fetch_job{}.ranges; // one fetch asks for no more
    std::size_t const count = store_.ranges(buffer, to->offer_cursor, [&](message_store::entry const& entry) {
        return entry.is_batch && entry.origin == node.self().key() && entry.since >= oldest;
    });
    if (count == 0) return false;
    node.transport().send(node, to->at, [&](wire::packet_writer& packet) {
        (void)wire::range_list_view::write(packet, wire::message_type::offer, std::span{buffer}.first(count));
    });
    return count == buffer.size();
}

PEERKIT_DECL std::size_t broadcasts::write_offer(const_context node, slot to, wire::packet_writer& packet) {
    if (store_.empty()) return 0;
    std::array<wire::broadcast_range, wire::broadcast_range::most> buffer;
    // Take only what fits, because the cursor advances past every range taken.
    std::span<wire::broadcast_range> ranges = std::span{buffer}.first(ranges_that_fit(packet));
    time_point const expired = node.now() - node.tunables().message_keep;
    unbatched_members::entry const* const unbatched = unbatched_.find(to);
    std::size_t offered = 0;
    ranges = ranges.first(store_.ranges(ranges, offer_cursor_, [&](message_store::entry const& entry) {
        if (entry.since <= expired) return false;
        ++offered;
        return !entry.is_batch || unbatched == nullptr ||
               (entry.origin == node.self().key() && entry.since >= unbatched->started);
    }));
    if (!ranges.empty()) (void)wire::range_list_view::write(packet, wire::message_type::offer, ranges);
    return offered;
}

PEERKIT_DECL std::size_t broadcasts::ranges_that_fit(wire::packet_writer const& packet) noexcept {
    std::size_t const space = packet.remaining() < wire::message_head ? 0 : packet.remaining() - wire::message_head;
    return std::min(wire::broadcast_range::most, space / wire::broadcast_range::size);
}

/// Offers back off as the newest broadcast ages. They speed up when one offer covers only part of the store, so that
/// each broadcast is still offered nearly as often.
PEERKIT_DECL duration broadcasts::offer_delay(const_context node, std::size_t offered) const noexcept {
    duration const min_delay = node.tunables().message_interval * 4;
    duration const age = node.now() - store_[store_.size() - 1].since;
    auto const all = static_cast<duration::rep>(store_.size() + offered), part = static_cast<duration::rep>(offered);
    return std::max(std::clamp(age, min_delay, node.tunables().offer_interval) * 2 * part / all, min_delay);
}

/// Fetches the offered broadcasts that this node lacks.
PEERKIT_DECL void broadcasts::on_offer(context node, byte_view body, origin const& from, reply& answer) {
    time_point const now = node.now();
    auto const offered = wire::range_list_view::parse(body);
    if (!offered) return node.refuse_malformed();
    slot const at = node.sender_slot(from);
    if (at == no_slot) return node.refuse(gossip_error::unknown_subject);
    if (!node.self().active()) return;
    std::array<wire::broadcast_range, wire::broadcast_range::most> lacking;
    std::size_t ranges = 0, count = 0, large_count = 0;
    bool const has_other_sources = node.table().reachable() > 2;
    bool use_tcp = from.over_stream; // an offer over TCP suggests that UDP is blocked
    for (std::size_t i = 0; i < offered->size(); ++i) {
        wire::broadcast_range range = (*offered)[i];
        if (range.origin == node.self().key()) continue;
        range.bitmap = windows_.missing(range);
        // Skip fetches in flight. A member that failed to deliver must wait longer, or it could withhold a broadcast by
        // always offering first. The origin is exempt: it may not have had the broadcast when asked.
        for (missing_broadcast const& pending : missing_) {
            bool const failed_us = pending.asked == from.sender && from.sender != range.origin && has_other_sources;
            time_point const retry_at = failed_us ? pending.until + node.tunables().offer_interval : pending.until;
            if (retry_at <= now || pending.origin != range.origin || pending.session != range.session) continue;
            if (pending.sequence <= range.highest && range.highest - pending.sequence < 64)
                range.bitmap &= ~(std::uint64_t{1} << (range.highest - pending.sequence));
        }
        if (range.bitmap == 0) continue;
        if (node.table().find(range.origin) == no_slot) {
            answer.want(range.origin, 0); // without the origin's record, they could not be verified
            continue;
        }
        if (range.large) {
            // Track them even if they cannot be fetched now, so that `fetch_from_origins` catches up.
            track_missing(node, range, short_id{}, now);
            if (!store_.admits(range.origin, limits::payload, true, now, transmit_limit(node))) {
                node.refuse(gossip_error::too_many_messages);
                continue;
            }
            // Drop the newest from the batch, because the oldest expire first.
            while (large_count + static_cast<std::size_t>(std::popcount(range.bitmap)) > large_per_fetch())
                range.bitmap &= range.bitmap - 1;
            if (range.bitmap == 0) continue;
            large_count += static_cast<std::size_t>(std::popcount(range.bitmap));
        }
        // The wire format requires bit 0 to be set.
        int const shift = std::countr_zero(range.bitmap);
        range.highest -= static_cast<std::uint64_t>(shift);
        range.bitmap >>= shift;
        count += static_cast<std::size_t>(std::popcount(range.bitmap));
        use_tcp = use_tcp || range.large;
        lacking[ranges++] = range;
    }
    use_tcp = use_tcp || count > max_fetch_batch;
    if (ranges == 0 || (use_tcp && is_fetch_blocked(node, at)) || !node.try_spend(from, fetch_limit_)) return;
    if (use_tcp) ranges = std::min(ranges, fetch_job{}.ranges.size());
    std::span<wire::broadcast_range const> const wanted{lacking.data(), ranges};
    if (use_tcp) {
        if (!fetch_over_tcp(node, at, wanted)) return;
    } else {
        ip_endpoint const address = reply_address(node, at, from);
        std::size_t const size = wire::message_head + ranges * wire::broadcast_range::size;
        if (!node.transport().may_respond(node, at, address, transport::overhead + size)) return;
        node.transport().send(
            node, address, at, node.paths().max_packet_size(node, at, address), [&](wire::packet_writer& packet) {
                ranges = std::min(ranges, ranges_that_fit(packet));
                (void)wire::range_list_view::write(packet, wire::message_type::fetch, wanted.first(ranges));
            });
    }
    node.counters().broadcasts_fetched += count;
    time_point const until = now + (use_tcp ? node.tunables().offer_interval : node.tunables().probe_retry * 4) / 2;
    for (wire::broadcast_range const& range : wanted.first(ranges)) track_missing(node, range, from.sender, until);
}

// ---- Fetching -------------------------------------------------------------------------------------------------------

/// Records that `asked` should deliver these broadcasts by `until`. An empty `asked` means that no fetch was sent.
PEERKIT_DECL void broadcasts::track_missing(const_context node, wire::broadcast_range const& range, short_id asked,
                                            time_point until) {
    for (std::uint64_t bit = 0; bit < 64; ++bit) {
        if ((range.bitmap >> bit & 1U) == 0) continue;
        broadcast_id const id{range.origin, range.session, range.highest - bit};
        missing_broadcast const entry{id, until, asked, node.now() + node.tunables().message_keep};
        if (missing_broadcast* const known = missing_.find_if([&](broadcast_id const& m) { return m == id; })) {
            if (asked == short_id{}) continue;
            known->until = until;
            known->asked = asked;
        } else if (missing_.size() < max_missing) {
            missing_.push_back(entry);
        } else {
            missing_[missing_cursor_++ % max_missing] = entry;
        }
    }
    next_offer_ = std::min(next_offer_, node.now() + node.tunables().offer_interval);
}

/// Fetches at most one overdue broadcast from its origin, which retains it longest. Returns whether any is missing.
PEERKIT_DECL bool broadcasts::fetch_from_origins(context node) {
    time_point const now = node.now();
    missing_.erase_if([&](missing_broadcast const& m) {
        return m.expires <= now || !windows_.fresh(m.origin, m.session, m.sequence);
    });
    wire::broadcast_range wanted{};
    for (missing_broadcast& m : missing_) {
        if (m.until > now) continue;
        slot const at = node.table().find(m.origin);
        if (!node.is_live(at)) continue;
        if (!store_.admits(m.origin, limits::payload, true, now, transmit_limit(node))) continue;
        wanted = {m.origin, m.session, m.sequence, 1, true};
        if (!fetch_over_tcp(node, at, std::span{&wanted, 1})) continue;
        m.until = now + node.tunables().offer_interval / 2;
        m.asked = m.origin;
        std::swap(m, missing_.back()); // round robin
        break;
    }
    return !missing_.empty();
}

/// While stores overflow, a missed broadcast may be evicted before a member offers it. Its origin keeps it longest, so
/// ask one origin per round for the gaps in its sequence. Returns false after the last origin.
PEERKIT_DECL bool broadcasts::fetch_gaps(context node) {
    auto buffer = fetch_job{}.ranges;
    time_point const overdue = node.now() - node.tunables().offer_interval / 2;
    std::span const wanted = std::span{buffer}.first(windows_.next_gaps(gap_cursor_, overdue, buffer));
    if (wanted.empty()) return false;
    if (slot const at = node.table().find(wanted[0].origin); node.is_live(at)) (void)fetch_over_tcp(node, at, wanted);
    return true;
}

/// An offer does not give sizes, so recent ones are used to keep the bytes per fetch about constant.
PEERKIT_DECL std::size_t broadcasts::large_per_fetch() const noexcept {
    return std::max(max_fetch_batch, max_fetch_batch * limits::payload / large_size_);
}

/// Fetched broadcasts bypass flow control, so on a slow link they would hold up the requests of a shared connection,
/// and be fetched again meanwhile. This returns that connection only if a dial may not get through.
PEERKIT_DECL stream_state* broadcasts::shared_connection(context node, slot with) {
    stream_state* const conn = node.connections().shared_with(node.table()[with].key);
    return conn != nullptr && (conn->arranged || node.paths().is_behind_nat(with)) ? conn : nullptr;
}

/// Whether a TCP fetch from this member has to wait for those in flight.
PEERKIT_DECL bool broadcasts::is_fetch_blocked(context node, slot from) {
    if (shared_connection(node, from) != nullptr) return false;
    fetch_jobs_.erase_if([&](fetch_job const& job) {
        return node.connections().find(job.stream) == nullptr && job.until <= node.now();
    });
    // A failed dial does not block the next fetch.
    auto const is_active = [&](fetch_job const& job) {
        return node.connections().find(job.stream) != nullptr || job.awaits_dial_back;
    };
    short_id const key = node.table()[from].key;
    return fetch_jobs_.find_if([&](fetch_job const& job) { return job.from == key && is_active(job); }) != nullptr ||
           static_cast<std::size_t>(std::count_if(fetch_jobs_.begin(), fetch_jobs_.end(), is_active)) >= max_fetch_jobs;
}

/// Fetches over the existing connection or a new one. Returns false if the fetch cannot start yet.
PEERKIT_DECL bool broadcasts::fetch_over_tcp(context node, slot from, std::span<wire::broadcast_range const> wanted) {
    if (stream_state* const conn = shared_connection(node, from)) {
        send_fetch(node, *conn, wanted);
        return true;
    }
    if (is_fetch_blocked(node, from)) return false;
    short_id const key = node.table()[from].key;
    fetch_job job{.from = key, .until = node.now() + 2 * node.tunables().probe_period};
    job.awaits_dial_back =
        node.paths().is_behind_nat(from) && node.paths().current_path(node, from) != node.table()[from].endpoint();
    if (!job.awaits_dial_back) job.stream = node.connections().dial_member(node, from, purpose::fetch, 0);
    if (!job.awaits_dial_back && job.stream == stream_id{}) return false;
    job.count = std::min(wanted.size(), job.ranges.size());
    std::copy_n(wanted.begin(), job.count, job.ranges.begin());
    fetch_jobs_.erase_if([&](fetch_job const& other) { return other.from == key; });
    fetch_jobs_.push_back(job);
    node.dial_backs().request_connection(node, from); // in case the member cannot be dialled
    return true;
}

PEERKIT_DECL void broadcasts::send_fetch(context node, stream_state& conn,
                                         std::span<wire::broadcast_range const> wanted) {
    node.transport().send_frame(node, conn, [&](wire::packet_writer& packet) {
        (void)wire::range_list_view::write(packet, wire::message_type::fetch, wanted);
    });
}

PEERKIT_DECL bool broadcasts::on_stream_opened(context node, stream_state& conn) {
    fetch_job* const job = fetch_jobs_.find_if([&](fetch_job const& j) { return j.stream == conn.id; });
    if (job == nullptr) return false;
    node.dial_backs().on_connected(conn.partner);
    send_fetch(node, conn, std::span{job->ranges}.first(std::exchange(job->count, 0)));
    return true;
}

PEERKIT_DECL void broadcasts::on_connection(context node, stream_state& conn) {
    fetch_job* const job =
        fetch_jobs_.find_if([&](fetch_job const& j) { return j.from == conn.partner && j.count != 0; });
    if (job == nullptr) return;
    send_fetch(node, conn, std::span{job->ranges}.first(job->count));
    fetch_jobs_.erase(job);
}

PEERKIT_DECL void broadcasts::on_redial(stream_id failed, stream_id next) noexcept {
    for (fetch_job& job : fetch_jobs_) {
        if (job.stream == failed) job.stream = next;
    }
}

PEERKIT_DECL void broadcasts::on_stream_ended(short_id partner, time_point now) noexcept {
    for (missing_broadcast& m : missing_) {
        if (m.asked == partner) m.until = std::min(m.until, now);
    }
}

/// The packet's source if the member announces it, since it may be the only address that works. Any other source could
/// be spoofed, and must not get a response larger than the request.
PEERKIT_DECL ip_endpoint broadcasts::reply_address(const_context node, slot to, origin const& from) noexcept {
    bool const is_announced = node.paths().announced(node, to, from.source).as == announced_as::endpoint;
    return is_announced ? from.source : node.paths().current_path(node, to);
}

PEERKIT_DECL void broadcasts::on_fetch(context node, byte_view body, origin const& from, stream_state* conn) {
    auto const wanted = wire::range_list_view::parse(body);
    if (!wanted) return node.refuse_malformed();
    slot const to = node.sender_slot(from);
    if (to == no_slot) return node.refuse(gossip_error::unknown_subject);
    if (!node.try_spend(from, serve_limit_)) return node.refuse(gossip_error::too_many_messages);
    find_fetched(*wanted, conn != nullptr);
    bool const reads_batches = unbatched_.find(to) == nullptr;
    std::size_t next = 0;
    auto const write_wanted = [&](wire::packet_writer& packet) {
        for (; next < fetched_.size(); ++next) {
            message_store::entry const& entry = store_[fetched_[next].index];
            bool const is_done = entry.is_batch && !reads_batches
                                     ? write_singly(node, from, to, fetched_[next], packet)
                                     : write_broadcast(node, to, entry, store_.bytes_of(entry), packet);
            if (!is_done) return;
            // Another member now has it, so a large broadcast stays pinned for at most one more offer interval.
            store_.release(fetched_[next].index, node.now() + node.tunables().offer_interval);
        }
    };
    if (conn != nullptr) {
        for (unsigned frames = 0; frames < max_fetch_frames && next < fetched_.size(); ++frames)
            node.transport().send_frame(node, *conn, write_wanted);
        return;
    }
    ip_endpoint const address = reply_address(node, to, from);
    if (!node.paths().is_proven(node, to, address)) {
        // Anti-amplification: send at most three times the smallest fetch. The member will ask again for the rest.
        constexpr std::size_t overhead = transport::overhead;
        constexpr std::size_t max_size = 3 * (overhead + wire::message_head + wire::broadcast_range::size);
        if (!node.transport().may_respond(node, to, address, max_size)) return;
        return node.transport().send(node, address, to, max_size - overhead, [&](wire::packet_writer& packet) {
            node.transport().write_challenge(node, to, address, packet);
            write_wanted(packet);
        });
    }
    for (std::size_t packets = 0; packets < max_fetch_batch && next < fetched_.size(); ++packets)
        node.transport().send(node, address, to, limits::packet, write_wanted);
}

/// Fills `fetched_` with the stored entries that a fetch asks for, oldest first.
PEERKIT_DECL void broadcasts::find_fetched(wire::range_list_view const& wanted, bool includes_large) {
    fetched_.clear();
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        wire::broadcast_range const range = wanted[i];
        store_.for_each_in(range, [&](std::size_t index, std::uint64_t bits) {
            if (store_[index].large && !includes_large) return;
            auto const is_before = [&](fetched_entry const& other) { return other.index < index; };
            auto const at = static_cast<std::size_t>(std::partition_point(fetched_.begin(), fetched_.end(), is_before) -
                                                     fetched_.begin());
            if (at == fetched_.size() || fetched_[at].index != index) fetched_.insert(at, {index, 0});
            std::uint64_t const last = store_[index].last();
            fetched_[at].bits |=
                last <= range.highest ? bits >> (range.highest - last) : bits << (last - range.highest);
        });
    }
}

/// Signs the fetched broadcasts of one of this node's batches singly, for a member that cannot read batches. Returns
/// false if the rest needs another packet.
PEERKIT_DECL bool broadcasts::write_singly(context node, origin const& from, slot to, fetched_entry& fetched,
                                           wire::packet_writer& packet) {
    message_store::entry single = store_[fetched.index];
    auto const batch = signed_broadcasts::parse_batch(store_.bytes_of(single));
    if (single.origin != node.self().key() || !batch) return true;
    single.is_batch = false;
    bool is_full = false;
    batch->for_each([&](std::uint64_t sequence, std::string_view topic, byte_view payload) {
        std::uint64_t const bit = std::uint64_t{1} << (single.last() - sequence);
        if (is_full || (fetched.bits & bit) == 0) return;
        if (!node.try_spend(from, resign_limit_)) {
            fetched.bits = 0; // the member will ask again
            return node.refuse(gossip_error::too_many_messages);
        }
        if (auto const broadcast = sign_single(node, single.session, sequence, topic, payload)) {
            single.stamp = sign_timestamp(node, *broadcast, batch->sent_at());
            is_full = !write_broadcast(node, to, single, broadcast->bytes(), packet);
        }
        if (!is_full) fetched.bits &= ~bit;
    });
    return !is_full;
}

// ---- Loss detection -------------------------------------------------------------------------------------------------

/// Opens a gap for each broadcast that the sender counts and this node has not seen.
PEERKIT_DECL void broadcasts::on_tally(context node, byte_view body, origin const& from) {
    auto const tally = wire::detail::tally::parse(body);
    if (!tally) return node.refuse_malformed();
    if (!from.proven() || node.sender_slot(from) == no_slot) return node.refuse(gossip_error::unknown_subject);
    if (tally->run != broadcast_tallies::session_tag(node.table()[node.self().own_slot()]))
        return node.refuse(gossip_error::stale);
    windows_.await(from.sender, tally->session, tally->before + 1, tally->last, node.now());
    schedule_loss_report(node);
}

PEERKIT_DECL void broadcasts::schedule_loss_report(const_context node) noexcept {
    if (next_report_ == never) next_report_ = saturating_add(windows_.oldest_gap(), node.tunables().message_keep);
}

/// Reports the gaps that outlasted the retention time. Runs at most once per second, which batches the events.
PEERKIT_DECL void broadcasts::report_losses(context node) {
    duration const retention = node.tunables().message_keep;
    windows_.give_up(node.now() - retention, [&](short_id sender, std::uint64_t count) {
        event lost{.kind = event_kind::broadcasts_lost, .by = sender};
        if (slot const at = node.table().find(sender); at != no_slot) lost.subject = node.table()[at].record().id();
        lost.count = static_cast<std::uint32_t>(std::min<std::uint64_t>(count, ~std::uint32_t{0}));
        node.out().notify(lost);
    });
    next_report_ = std::max(saturating_add(windows_.oldest_gap(), retention), node.now() + std::chrono::seconds{1});
}

PEERKIT_DECL std::uint64_t broadcast_tallies::session_tag(member const& row) noexcept {
    byte_view const key = row.record().run_key();
    return key.size() < sizeof(std::uint64_t) ? 0 : load_big<std::uint64_t>(key.data());
}

PEERKIT_DECL void broadcast_tallies::on_sent(std::uint64_t session, std::uint64_t sequence) {
    if (sessions_.empty() || sessions_.back().session != session) {
        if (sessions_.size() == message_windows::max_sessions) sessions_.erase(sessions_.begin());
        sessions_.push_back({session, last_});
    }
    sessions_.back().last = last_ = sequence;
}

PEERKIT_DECL void broadcast_tallies::on_recovery(const_context node, slot at) {
    if (last_ == 0 || receiver_at(at).base == last_) return;
    receiver_at(at).has_recovered = true;
    next_ = std::min(next_, node.now() + node.tunables().offer_interval); // by then it has this node's record
}

PEERKIT_DECL void broadcast_tallies::write(const_context node, slot to, wire::packet_writer& packet) const noexcept {
    if (to == no_slot) return;
    std::uint64_t const member_base = to < receivers_.size() ? receivers_[to].base : 0;
    for (session_range const& sent : sessions_) {
        if (sent.last <= member_base && sent.last != last_) continue;
        wire::detail::tally{session_tag(node.table()[to]), sent.session, std::max(sent.before, member_base), sent.last}
            .write(packet);
    }
}

PEERKIT_DECL void broadcast_tallies::tick(context node) {
    std::size_t sent = 0;
    for (slot at = 0; at < receivers_.size() && sent < datagrams_per_tick; ++at) {
        if (!std::exchange(receivers_[at].has_recovered, false) || !node.table()[at].used) continue;
        node.transport().send(node, at, [&](wire::packet_writer& packet) { write(node, at, packet); });
        ++sent;
    }
    next_ = sent == datagrams_per_tick ? node.now() + node.tunables().gossip_interval : never;
}

PEERKIT_DECL broadcast_tallies::receiver& broadcast_tallies::receiver_at(slot at) {
    while (at >= receivers_.size()) receivers_.emplace_back();
    return receivers_[at];
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
