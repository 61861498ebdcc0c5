// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A registry without I/O, for any storage and HTTP server.
#ifndef PEERKIT_REGISTRY_SERVER_REGISTRY_LOGIC_HPP
#define PEERKIT_REGISTRY_SERVER_REGISTRY_LOGIC_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/detail/node_table.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_query.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/admission.hpp>
#include <peerkit/registry_server/detail/authority.hpp>
#include <peerkit/registry_server/detail/counters.hpp>
#include <peerkit/registry_server/detail/replica.hpp>
#include <peerkit/registry_server/detail/source_limits.hpp>
#include <peerkit/registry_server/outbox.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// The condition of a registry.
struct registry_condition {
    registry_role role = registry_role::root;
    bool stale = false;        ///< this replica does not reach its root, so its data may be old
    std::int64_t behind_s = 0; ///< seconds since the last answer of the root, if `stale`
    bool preserving = false;   ///< most nodes stopped sending heartbeats at once, so none is set offline
};

/// Identifies the content of a registry. It changes when a node changes, except for heartbeat figures.
struct registry_state {
    std::uint64_t epoch = 0;
    std::uint64_t version = 0;
    std::uint64_t edits = 0; ///< number of changes that the root has not confirmed
    [[nodiscard]] friend constexpr bool operator==(registry_state const&, registry_state const&) noexcept = default;
};

/// Where the stored state of a registry comes from.
enum class beginning : std::uint8_t {
    continued, ///< this registry stored it last
    restored,  ///< an old copy; replicas may know a later state
    promoted,  ///< a replica, which now becomes the root
};

/// A registry in any role. It does no I/O: each function gets the time, and writes what to do into a `registry_outbox`.
/// Call `poll` after each function that has an outbox, and when `next_deadline` has come. `net::registry_server` does
/// all this with sockets and files. Not thread-safe.
///
/// `Signing` checks signatures. `Random` makes secrets, so use `crypto::secure_rng` except in tests.
///
/// @par Example
/// @code
/// registry::registry_logic<crypto::ed25519_identity, crypto::secure_rng> own{options, std::move(random_source), now};
/// auto started = own.start({}, registry::beginning::continued, at, outbox);
/// auto answer = own.register_node(std::move(request), {.source = from}, at, outbox);
/// if (!answer && answer.error() == registry::registry_error::challenge) send(own.challenge_for(id, now));
/// @endcode
template <crypto::SigningVerifies Signing, Rng Random>
class registry_logic {
public:
    /// Makes a registry. `check` must accept the options. Call `start` next.
    registry_logic(registry_options options, Random random, time_point now)
        : options_{std::move(options)}, random_{std::move(random)}, challenges_{key()},
          requests_{options_.requests, key()}, writes_{options_.writes, key()}, source_key_{key()},
          table_{options_.table, 0}, authority_{options_, now}, replica_{options_, now}, life_{draw()} {}

    /// Returns the options.
    [[nodiscard]] registry_options const& options() const noexcept { return options_; }
    /// Returns true if this registry is the root.
    [[nodiscard]] bool is_root() const noexcept { return options_.role == registry_role::root; }
    /// Returns all nodes as the root has confirmed them.
    [[nodiscard]] node_table const& table() const noexcept { return table_; }
    /// Returns what the registry has done and refused. The host may count its own refusals there.
    /// @{
    [[nodiscard]] registry_counters const& counters() const noexcept { return counters_; }
    [[nodiscard]] registry_counters& counters() noexcept { return counters_; }
    /// @}
    /// Returns the number of writes queued for the root.
    [[nodiscard]] std::size_t queued() const noexcept { return replica_.queue().size(); }
    /// Returns the number of nodes that are online. Only for the root.
    [[nodiscard]] std::size_t online() const noexcept { return authority_.watch().online(); }

    /// Loads the stored state; an empty one starts a new registry. Call it before all other functions. Rows that are
    /// damaged or wrongly signed are left out and counted in `registry_counters::left_out`.
    ///
    /// @par Errors
    /// `wrong_network` if all rows belong to another network; `needs_promotion` if a root gets the state of a replica
    /// without `beginning::promoted`; an error for a state that contradicts itself. The registry is empty then.
    result<void> start(saved_state&& saved, beginning how, moment const& at, registry_outbox& out) {
        if (is_root() && how != beginning::promoted && (saved.follows || !saved.queue.empty())) {
            return fail(registry_error::needs_promotion, saved.queue.size(), "storage");
        }
        bool const empty = saved.epoch == 0;
        std::vector<write_queued> const queue = std::exchange(saved.queue, {});
        saved.version = last_version(saved);
        std::uint64_t const damaged = saved.unreadable + std::erase_if(saved.rows, [this](node_row const& row) {
                                          return !is_signed(row.id, row.record);
                                      });
        if (damaged != 0 && saved.rows.empty()) return fail(registry_error::wrong_network, damaged, "storage");
        if (!empty) {
            if (auto const ok = table_.restore(std::move(saved), at); !ok) return ok;
        }
        counters_.left_out += damaged;
        std::vector<queued_write> writes = read_queue(queue, out);
        if (!is_root()) {
            replica_.restore(std::move(writes), damaged == 0, table_, at);
            return {};
        }
        authority_.restore(table_, at.now);
        replay(std::move(writes), at, out);
        if (empty || damaged != 0 || how != beginning::continued) {
            table_.begin_epoch(draw());
            if (empty || damaged != 0) {
                table_.write_all(false, out.changes);
            } else {
                out.changes.push_back(table_at{table_.epoch(), table_.version(), table_.floor()});
            }
        }
        return {};
    }

    /// Counts a request of a source and checks its limit.
    ///
    /// @par Errors
    /// `rate_limited` with the seconds to wait.
    result<void> admit(caller const& from, time_point now) { return take(requests_, from, now); }
    /// Counts a long answer as several requests: one for each 1,000 nodes checked and each 250 nodes sent.
    void charge(caller const& from, std::size_t looked, std::size_t sent, time_point now) {
        if (!from.is_replica() && !options_.exempt(from.source))
            requests_.charge(from.source, looked / 1'000 + sent / 250, now);
    }
    /// Returns true if this is the secret that registries share. False if there is none.
    [[nodiscard]] bool is_token(std::string_view given) const noexcept {
        return !options_.token.empty() && same_secret(given, options_.token);
    }
    /// Returns true if a client with this token may use the registry: it is the client token or the secret that
    /// registries share, or there is no client token.
    [[nodiscard]] bool accepts(std::string_view given) const noexcept {
        return options_.client_token.empty() || same_secret(given, options_.client_token) || is_token(given);
    }

    /// Returns a challenge for a node that registers. It can be used once, within 30 seconds.
    [[nodiscard]] challenge_bytes challenge_for(node_id const& id, time_point now) { return challenges_.make(id, now); }
    /// Registers a node.
    ///
    /// @par Errors
    /// `challenge` if the proof is missing, wrong or too old: send `challenge_for` the node. Others: `rate_limited`,
    /// `unauthorized`, `wrong_registry`, `wrong_network`, `bad_record`, `mismatch`, `name_taken`, `stale_record`,
    /// `conflicting_record`, `table_full`, `too_many`, `queue_full`.
    result<submitted> register_node(registration&& asked, caller const& from, moment const& at, registry_outbox& out) {
        if (auto const ok = take(writes_, from, at.now); !ok) return fail(ok.error());
        if (!from.is_replica() && !options_.client_token.empty() && !same_secret(from.token, options_.client_token))
            return refuse(error{registry_error::unauthorized, 0, "authorization"});
        auto const subject = subject_of(asked); // in the words of the node
        auto const record = check_registration(asked, options_.network);
        if (!record) return refuse(record.error());
        if (!from.is_replica()) {
            if (!is_called(asked.registry, from.called, options_.names))
                return refuse(error{registry_error::wrong_registry, 0, "registry_address"});
            if (!asked.challenge ||
                !challenges_.template answer<Signing>(*asked.challenge, record->id(), options_.network, asked.proof,
                                                      subject, at.now)) {
                return refuse(error{registry_error::challenge, 0, "proof"});
            }
            asked.lease = {};
            asked.source = options_.exempt(from.source) ? ip_address{} : from.source;
        }
        std::uint64_t const source = number_of(asked.source);
        node_row const* const known = find(record->id());
        if ((known == nullptr || !equal(known->record, record->bytes())) &&
            !crypto::verify_record<Signing>(*record, options_.network)) {
            return refuse(error{registry_error::bad_record, 0, "signature"});
        }
        if (!is_root())
            return counted(replica_.register_node(std::move(asked), source, table_, at, out, random_, counters_));
        auto answer = authority_.register_node(std::move(asked), from, source, lease(), turn(at, out));
        if (!answer) return refuse(answer.error());
        return submitted{*answer};
    }
    /// Renews the registration of a node.
    ///
    /// @par Errors
    /// `unknown_node`.
    result<write_answer> beat(heartbeat const& asked, moment const& at, registry_outbox& out) {
        return counted(is_root() ? authority_.beat(asked, turn(at, out)) : replica_.beat(asked, table_, counters_));
    }
    /// Renews the registrations of nodes that have sent heartbeats to a replica.
    ///
    /// @par Errors
    /// `unauthorized` if the sender is no replica; `not_root`.
    result<void> beats(std::span<node_id const> ids, caller const& from, moment const& at, registry_outbox& out) {
        if (!from.is_replica()) return refuse(error{registry_error::unauthorized, 0, "token"});
        if (!is_root()) return refuse(error{registry_error::not_root});
        authority_.beats(ids, from, turn(at, out));
        return {};
    }
    /// Removes a node.
    ///
    /// @par Errors
    /// `rate_limited`, `unknown_node`, `queue_full`.
    result<submitted> deregister(deregistration const& asked, caller const& from, moment const& at,
                                 registry_outbox& out) {
        if (auto const ok = take(writes_, from, at.now); !ok) return fail(ok.error());
        if (!is_root()) {
            bool const free = from.is_replica() || options_.exempt(from.source);
            return counted(replica_.deregister(asked, free ? 0 : number_of(from.source), table_, at, out, counters_));
        }
        authority_.heard_replica(from, at.now);
        auto answer = authority_.deregister(asked, turn(at, out));
        if (!answer) return refuse(answer.error());
        return submitted{*answer};
    }

    /// Frees the name of a node, so that another node can use it at once. The caller must have checked `is_token`.
    /// @returns the node that had the name
    ///
    /// @par Errors
    /// `not_root`; `unknown_node` if no node has or had the name.
    result<node_id> release(name_release const& asked, moment const& at, registry_outbox& out) {
        if (!is_root()) return refuse(error{registry_error::not_root});
        return counted(authority_.release(asked, turn(at, out)));
    }

    /// Returns a node, or null. Valid until the registry changes.
    [[nodiscard]] node_row const* find(node_id const& id) const noexcept {
        return is_root() ? table_.find(id) : replica_.pending().find_row(id, table_);
    }
    /// Returns the nodes that match a query, one page at a time.
    [[nodiscard]] node_listing list(node_query const& query) const {
        return is_root() ? table_.list(query) : replica_.pending().list(query, table_);
    }
    /// Returns the version of the whole state.
    [[nodiscard]] registry_state state() const noexcept {
        return {table_.epoch(), table_.version(), is_root() ? 0 : replica_.pending().edits()};
    }
    /// Returns a version that changes when a node of this domain changes. It can also change without a reason.
    [[nodiscard]] registry_state state(std::optional<std::string> const& domain) const noexcept {
        registry_state made = state();
        if (domain) made.version = table_.changed(*domain);
        return made;
    }
    /// Returns a random number that differs for each start and each replica.
    [[nodiscard]] std::uint64_t life() const noexcept { return life_; }
    /// Returns a page of the changes since `cursor`.
    ///
    /// @par Errors
    /// `snapshot_needed`.
    result<change_view> changes(change_cursor const& cursor, caller const& from, time_point now) {
        authority_.heard_replica(from, now);
        return counted(table_.read(cursor, options_.page_rows, options_.page_bytes));
    }
    /// Returns the condition of the registry.
    [[nodiscard]] registry_condition condition(time_point now) const noexcept {
        registry_condition c{.role = options_.role};
        if (is_root()) {
            c.preserving = authority_.watch().preserving();
        } else if (!replica_.contact().there()) {
            c.stale = true;
            c.behind_s = std::max<std::int64_t>((now - replica_.contact().last()) / std::chrono::seconds{1}, 0);
        }
        return c;
    }

    /// Sets no node offline for missing heartbeats before `now`. Call it when the registry itself could not accept
    /// requests.
    void excuse_silence(time_point now) noexcept { authority_.excuse_silence(now); }
    /// Does what is due.
    void poll(moment const& at, registry_outbox& out) {
        if (is_root()) {
            authority_.tick(turn(at, out));
        } else {
            replica_.poll(table_, at, out);
        }
    }
    /// Returns when to call `poll` next, or `never`.
    [[nodiscard]] time_point next_deadline() const noexcept {
        return is_root() ? authority_.next_deadline() : replica_.next_deadline();
    }

    /// Handles the answer to a request of the outbox, or its failure. The registry tries again by itself.
    ///
    /// @par Errors
    /// The reason why the answer was not used, for logs.
    /// @{
    result<void> on_page(std::uint64_t number, result<change_page>&& answer, moment const& at, registry_outbox& out) {
        return replica_.on_page(number, std::move(answer), table_, at, out, random_, counters_,
                                [this](node_row const& row) { return is_signed(row.id, row.record); });
    }
    result<void> on_forwarded(std::uint64_t number, result<write_answer> const& answer, moment const& at,
                              registry_outbox& out) {
        return replica_.on_forwarded(number, answer, table_, at, out, random_, counters_);
    }
    result<void> on_beats_forwarded(std::uint64_t number, result<void> const& answer, moment const& at) {
        return replica_.on_beats_forwarded(number, answer, at, random_, counters_);
    }
    /// @}

private:
    /// Takes the same time for all texts of the same length.
    [[nodiscard]] static bool same_secret(std::string_view given, std::string_view secret) noexcept {
        return constant_time_equal(as_bytes(given), as_bytes(secret));
    }
    [[nodiscard]] authority::turn turn(moment const& at, registry_outbox& out) noexcept {
        return {table_, at, out.changes, counters_};
    }

    [[nodiscard]] bool is_signed(node_id const& id, byte_view bytes) const {
        auto const record = wire::record_view::parse(bytes);
        return record && record->id() == id && crypto::verify_record<Signing>(*record, options_.network);
    }
    /// 0 for none.
    [[nodiscard]] std::uint64_t number_of(ip_address const& source) const noexcept {
        return source ? source_number(source, source_key_) | 1U : 0;
    }
    /// What cannot be read is left out, here and in the storage.
    [[nodiscard]] std::vector<queued_write> read_queue(std::vector<write_queued> const& stored, registry_outbox& out) {
        std::vector<queued_write> writes;
        for (write_queued const& one : stored) {
            auto write = queued_write::decode(one.number, one.bytes);
            auto const* const asked = write ? std::get_if<registration>(&write->what) : nullptr;
            if (write && (asked == nullptr || is_signed(write->id(), asked->record))) {
                writes.push_back(std::move(*write));
            } else {
                out.changes.push_back(write_done{one.number});
                ++counters_.left_out;
            }
        }
        return writes;
    }
    /// Carries out the writes that a replica has queued for its root.
    void replay(std::vector<queued_write> writes, moment const& at, registry_outbox& out) {
        caller const replica{.replica = "queue", .role = registry_role::integrated}; // no node waits for the answer
        write_queue queue{writes.size()};
        for (queued_write& write : writes) queue.restore(std::move(write));
        for (; !queue.empty(); queue.pop()) {
            queued_write const write = queue.front();
            auto const* const gone = std::get_if<deregistration>(&write.what);
            auto const answer = gone != nullptr
                                    ? authority_.deregister(*gone, turn(at, out))
                                    : authority_.register_node(registration{std::get<registration>(write.what)},
                                                               replica, 0, lease(), turn(at, out));
            ++(answer ? counters_.replayed : counters_.replay_refused);
            if (answer) queue.exchange_lease(write.id(), write.lease(), answer->lease, [](queued_write const&) {});
            out.changes.push_back(write_done{write.number});
        }
    }
    /// Single changes do not store the version of the state: it is the highest one among them.
    [[nodiscard]] static std::uint64_t last_version(saved_state const& saved) noexcept {
        std::uint64_t last = saved.version;
        for (node_row const& row : saved.rows) last = std::max(last, row.version);
        for (tombstone const& gone : saved.removed) last = std::max(last, gone.version);
        return last;
    }
    [[nodiscard]] crypto::siphash_key key() noexcept {
        std::uint64_t const first = random_();
        return {first, random_()};
    }
    /// Never 0.
    [[nodiscard]] std::uint64_t draw() noexcept {
        std::uint64_t const drawn = random_();
        return drawn != 0 ? drawn : 1;
    }
    [[nodiscard]] lease_id lease() noexcept {
        lease_id made;
        store_big(made.bytes.data(), draw());
        store_big(made.bytes.data() + 8, random_());
        return made;
    }
    [[nodiscard]] tl::unexpected<error> refuse(error const& why) noexcept { return fail(counters_.refuse(why)); }
    template <typename T>
    [[nodiscard]] result<T> counted(result<T>&& answer) noexcept {
        if (!answer) (void)counters_.refuse(answer.error());
        return std::move(answer);
    }
    result<void> take(source_limits& limits, caller const& from, time_point now) {
        if (from.is_replica() || options_.exempt(from.source)) return {};
        duration const wait = limits.take(from.source, now);
        if (wait <= duration::zero()) return {};
        return refuse(error{registry_error::rate_limited,
                            static_cast<std::uint64_t>(wait / std::chrono::seconds{1}) + 1, "source"});
    }

    registry_options options_;
    Random random_;
    challenge_book challenges_;
    source_limits requests_, writes_;
    crypto::siphash_key source_key_;
    node_table table_;
    authority authority_; ///< of a root
    replica replica_;     ///< of the others
    registry_counters counters_;
    std::uint64_t life_;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
