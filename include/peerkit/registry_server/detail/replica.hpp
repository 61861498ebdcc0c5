// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A registry that follows a root: it fetches changes, and forwards writes and heartbeats, now or later.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_REPLICA_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_REPLICA_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/detail/node_table.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/counters.hpp>
#include <peerkit/registry_server/detail/pending_writes.hpp>
#include <peerkit/registry_server/detail/queued_write.hpp>
#include <peerkit/registry_server/detail/root_contact.hpp>
#include <peerkit/registry_server/detail/write_queue.hpp>
#include <peerkit/registry_server/outbox.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iterator>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// A registry that follows a root:
/// - It fetches the changes of the root page by page, with long polls or every `refresh_interval`. If the epoch, the
///   version or the hash of the root does not fit, it fetches everything into a second table, and answers from the
///   first one until the second is complete. It leaves out rows that are not signed by their nodes.
/// - It forwards writes one at a time and in order, so that the writes of a node never overtake each other. While the
///   root answers, the writer waits for the result, at most `answer_wait`. After that, the writer gets the answer that
///   its write is queued. A write stays in the queue until the root has accepted or refused it. To forward it twice
///   does no harm.
/// - It checks heartbeats itself and forwards them together. While the root does not answer, it only remembers which
///   nodes sent some.
///
/// Not thread-safe.
class replica {
public:
    PEERKIT_DECL replica(registry_options const& o, time_point now);

    [[nodiscard]] root_contact const& contact() const noexcept { return contact_; }
    [[nodiscard]] write_queue const& queue() const noexcept { return queue_; }
    [[nodiscard]] pending_writes const& pending() const noexcept { return pending_; }

    /// Loads the queue of an earlier run. `whole`: the stored table was complete.
    PEERKIT_DECL void restore(std::vector<queued_write> writes, bool whole, node_table const& table, moment const& at);

    /// Takes a registration whose signatures were checked.
    /// @param source a number for the source address, to limit its share of the queue; 0: no limit
    /// @par Errors
    /// `queue_full`; `stale_record`, `conflicting_record` and `name_taken` as far as the replica knows.
    template <Rng R>
    result<submitted> register_node(registration&& asked, std::uint64_t source, node_table const& table,
                                    moment const& at, registry_outbox& out, R& rng, registry_counters& count) {
        wire::record_view const record = wire::record_view::trusted(asked.record);
        node_id const id = record.id();
        if (node_row const* const known = pending_.find_row(id, table)) {
            if (record.incarnation() < known->incarnation()) {
                return fail(registry_error::stale_record, known->incarnation(), "record");
            }
            if (record.incarnation() == known->incarnation()) {
                if (!equal(record.bytes(), known->record)) return fail(registry_error::conflicting_record, 0, "record");
                asked.lease = known->lease;
            }
        }
        // The same registration is already in the queue.
        if (auto const* const last = queue_.last_of(id); last != nullptr && !contact_.there()) {
            auto const* const before = std::get_if<registration>(&last->what);
            if (before != nullptr && equal(before->record, asked.record) && before->domain == asked.domain &&
                before->registry == asked.registry && before->found_by == asked.found_by) {
                beats_.insert(id);
                return queued_answer(*last);
            }
        }
        if (!contact_.there() && pending_.taken(asked.domain, record.name(), id, table)) {
            return fail(registry_error::name_taken, 0, "node_name");
        }
        if (!asked.lease) {
            for (std::size_t half = 0; half < 2; ++half) store_big(asked.lease.bytes.data() + 8 * half, rng());
        }
        asked.proof.clear();
        tombstone const* const gone = table.find_removed(id);
        asked.removal = gone != nullptr ? gone->version : 0;
        return submit(std::move(asked), source, table, at, out, count);
    }
    /// @par Errors `unknown_node`, `queue_full`.
    PEERKIT_DECL result<submitted> deregister(deregistration const& asked, std::uint64_t source,
                                              node_table const& table, moment const& at, registry_outbox& out,
                                              registry_counters& count);
    /// @par Errors `unknown_node`.
    PEERKIT_DECL result<write_answer> beat(heartbeat const& asked, node_table const& table, registry_counters& count);

    /// Sends the requests that are due, and answers writers that have waited long enough.
    PEERKIT_DECL void poll(node_table const& table, moment const& at, registry_outbox& out);
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;

    /// Takes the answer to `fetch_changes`. `verify(row)` returns whether an announcement is signed for this network.
    template <Rng R, typename Verify>
    result<void> on_page(std::uint64_t number, result<change_page>&& answer, node_table& table, moment const& at,
                         registry_outbox& out, R& rng, registry_counters& count, Verify const& verify) {
        if (!fetching_ || number != fetch_number_) return fail(registry_error::unexpected_answer, number, "page");
        fetching_ = false;
        if (!answer) {
            if (answer.error() == registry_error::snapshot_needed && !(everything_ && !staging_)) {
                contact_.answered(at.now);
                begin_again(at.now);
                return {};
            }
            if (answer.error() == registry_error::busy && fetch_wait_ != duration::zero()) {
                // The root answers, but does not accept another long poll.
                contact_.answered(at.now);
                fetch_at_ = saturating_add(at.now, options_.refresh_interval);
                return {};
            }
            return failed(answer.error(), at.now, rng, count);
        }
        if (auto const ok = take(std::move(*answer), table, at, out, count, verify); !ok) {
            if (ok.error() == registry_error::wrong_content || ok.error() == registry_error::snapshot_needed) {
                // The root answers, but its state does not fit to the table.
                bool const twice = everything_;
                contact_.answered(at.now);
                begin_again(at.now);
                if (twice) return failed(ok.error(), at.now, rng, count);
                return ok;
            }
            staging_.reset();
            return failed(ok.error(), at.now, rng, count);
        }
        contact_.answered(at.now);
        return {};
    }
    /// Takes the answer to `forward_write`.
    template <Rng R>
    result<void> on_forwarded(std::uint64_t number, result<write_answer> const& answer, node_table const& table,
                              moment const& at, registry_outbox& out, R& rng, registry_counters& count) {
        if (!forwarding_ || queue_.empty() || queue_.front().number != number) {
            return fail(registry_error::unexpected_answer, number, "write");
        }
        forwarding_ = false;
        if (!answer) {
            auto const why = as_registry_error(answer.error());
            // If the table of the root is full, the write counts as refused: it may take long until there is room, and
            // other writes wait behind this one.
            bool const no_room = why == registry_error::table_full;
            if (why && !no_room && has_wait(*why) && *why != registry_error::shutting_down) {
                std::uint64_t const seconds = std::clamp<std::uint64_t>(answer.error().position(), 1, 60);
                forward_at_ = saturating_add(at.now, std::chrono::seconds{seconds});
                contact_.answered(at.now);
                return {};
            }
            if (!why || (!no_room && is_transient(*why)) || *why == registry_error::unauthorized) {
                return failed(answer.error(), at.now, rng, count);
            }
        }
        contact_.answered(at.now);
        queued_write const write = queue_.front();
        queue_.pop();
        out.changes.push_back(write_done{number});
        if (answer) {
            ++count.replayed;
            pending_.confirm(write, answer->lease, answer->version, table);
            queue_.exchange_lease(write.id(), write.lease(), answer->lease, [&](queued_write const& changed) {
                out.changes.push_back(write_queued{changed.number, changed.encode()});
            });
        } else {
            ++count.replay_refused;
            pending_.drop(write);
        }
        for (auto at_ticket = waiting_.begin(); at_ticket != waiting_.end(); ++at_ticket) {
            if (at_ticket->number != number) continue;
            out.answers.push_back({write_ticket{number}, answer});
            waiting_.erase(at_ticket);
            break;
        }
        return {};
    }
    /// Takes the answer to `forward_beats`.
    template <Rng R>
    result<void> on_beats_forwarded(std::uint64_t number, result<void> const& answer, moment const& at, R& rng,
                                    registry_counters& count) {
        if (!beating_ || number != beat_number_) return fail(registry_error::unexpected_answer, number, "heartbeats");
        beating_ = false;
        if (answer) {
            beaten_.clear();
            contact_.answered(at.now);
            return {};
        }
        auto const why = as_registry_error(answer.error());
        if (why && !is_transient(*why) && *why != registry_error::unauthorized) {
            // The root would refuse the same heartbeats again, and all later ones with them.
            count.beats_refused += beaten_.size();
            beaten_.clear();
            contact_.answered(at.now);
            return fail(answer.error());
        }
        beats_.insert(beaten_.begin(), beaten_.end());
        beaten_.clear();
        return failed(answer.error(), at.now, rng, count);
    }

private:
    /// A writer that waits for the root.
    struct waiting {
        std::uint64_t number = 0; ///< of the write
        write_answer queued{};    ///< the answer if the root takes too long; the write itself may no longer exist then
        time_point until{};
    };

    [[nodiscard]] PEERKIT_DECL write_answer queued_answer(queued_write const& write) const;

    PEERKIT_DECL void lay_over(queued_write const& write, node_table const& table, moment const& at);
    PEERKIT_DECL result<submitted> submit(std::variant<registration, deregistration>&& what, std::uint64_t source,
                                          node_table const& table, moment const& at, registry_outbox& out,
                                          registry_counters& count);
    [[nodiscard]] PEERKIT_DECL std::uint64_t wait_for_room(time_point now) const noexcept;

    /// Returns whether a long poll is pending. It may have begun before the root stopped answering.
    [[nodiscard]] bool waits_long() const noexcept { return fetching_ && fetch_wait_ != duration::zero(); }

    template <Rng R>
    result<void> failed(error const& why, time_point now, R& rng, registry_counters& count) {
        ++count.root_failures;
        contact_.failed(now, rng);
        return fail(why);
    }
    PEERKIT_DECL void begin_again(time_point now);
    template <typename Verify>
    result<void> take(change_page&& page, node_table& table, moment const& at, registry_outbox& out,
                      registry_counters& count, Verify const& verify) {
        auto const refused = std::stable_partition(page.rows.begin(), page.rows.end(), [&](node_row const& row) {
            node_row const* const known = table.find(row.id);
            return (known != nullptr && equal(known->record, row.record)) || verify(row);
        });
        page.refused.assign(std::make_move_iterator(refused), std::make_move_iterator(page.rows.end()));
        page.rows.erase(refused, page.rows.end());
        count.left_out += page.refused.size();
        ++count.pages;
        bool const more = page.more, nothing = page.rows.empty() && page.removed.empty() && page.refused.empty();
        if (!everything_) {
            std::vector<durable_change> changes;
            for (auto const& gone : page.removed) changes.emplace_back(row_removed{gone});
            for (auto const& row : page.rows) changes.emplace_back(row_put{row});
            std::uint64_t const before = table.version();
            if (auto const ok = table.apply(std::move(page), at.now); !ok) {
                if (ok.error() == registry_error::wrong_content) ++count.divergences;
                return ok;
            }
            table.forget_removals(at.now, options_.remember_removals);
            if (table.version() != before)
                changes.emplace_back(table_at{table.epoch(), table.version(), table.floor(), true});
            for (durable_change& one : changes) out.changes.push_back(std::move(one));
            pending_.arrived(table.version(), false);
        } else {
            if (!staging_) {
                staging_.emplace(options_.table, page.epoch);
                base_ = page.base;
            }
            if (auto const ok = staging_->apply(std::move(page), at.now); !ok) return ok;
            if (!more && staging_->size() == 0 && staging_->refused() != 0) {
                // This is the root of another network.
                return fail(registry_error::bad_record, staging_->refused(), "record");
            }
            if (!more) take_over(table, out, count);
        }
        schedule(more, nothing, at.now);
        return {};
    }
    /// All rows have arrived, so the second table becomes the table.
    PEERKIT_DECL void take_over(node_table& table, registry_outbox& out, registry_counters& count);
    /// Sets when to fetch next. If the root answers long polls at once and without changes, the replica asks less and
    /// less often.
    PEERKIT_DECL void schedule(bool more, bool nothing, time_point now);

    registry_options options_;
    root_contact contact_;
    write_queue queue_;
    pending_writes pending_;
    std::deque<waiting> waiting_; ///< ascending by `until`

    bool everything_ = true;            ///< a snapshot is needed or being fetched
    std::optional<node_table> staging_; ///< its rows so far
    std::uint64_t base_ = 0;
    bool more_ = false;
    bool fetching_ = false, forwarding_ = false, beating_ = false;
    std::uint64_t fetch_number_ = 0, beat_number_ = 0;
    duration fetch_wait_{}, early_{};
    time_point fetched_at_{}, fetch_at_, beat_at_, forward_at_;
    std::set<node_id> beats_;     ///< nodes whose heartbeats wait for the next request
    std::vector<node_id> beaten_; ///< nodes in the present request
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/replica.ipp>
#endif

#endif
