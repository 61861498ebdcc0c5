// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Turns discovery results into members.
#ifndef PEERKIT_NODE_DETAIL_JOINER_HPP
#define PEERKIT_NODE_DETAIL_JOINER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/bounded_list.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/detail/contact_notes.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/node/candidate_gate.hpp>
#include <peerkit/node/detail/address_rule.hpp>
#include <peerkit/node/detail/call_decider.hpp>
#include <peerkit/node/detail/candidate_book.hpp>
#include <peerkit/node/detail/host_name_queue.hpp>
#include <peerkit/node/detail/recollection.hpp>
#include <peerkit/node/detail/start_order.hpp>
#include <peerkit/node/discovery_report.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/node_options.hpp>
#include <peerkit/node/trouble.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// Schedules discovery runs, keeps their seeds as *candidates*, and dials each candidate, with exponential backoff,
/// until a member is there. Saved peers and former members are candidates too. It never stops, so partitions heal.
///
/// | Part | Decides |
/// |---|---|
/// | `discovery_clock` | when discovery runs |
/// | `candidate_gate` | which addresses may be dialled at all |
/// | `candidate_book` | which candidates are kept, and records the result of each dial |
/// | `call_decider` | which candidate is dialled next: backoff and rate limits |
/// | `start_order` | when a starting node may listen and dial |
class joiner {
public:
    /// One input of the node.
    struct context {
        gossip::engine_core& engine;
        time_point now;
        gossip::outbox& out;
    };

    /// Moves `may_dial`, `own` and `remembered` out of `config`.
    PEERKIT_DECL joiner(node_options& config, std::uint64_t random_seed);

    /// Returns `node_options::may_dial` in the form that the engine needs.
    [[nodiscard]] PEERKIT_DECL membership::contact_rule member_rule() const;
    /// Checks the schedule, starts the engine, and makes a discovery run due.
    [[nodiscard]] PEERKIT_DECL result<void> start(context const& node);
    [[nodiscard]] result<void> check_options(gossip::engine_core const& engine) const {
        return check(schedule_).and_then([&] { return engine.check_options(); });
    }

    /// @name From discovery and the host
    /// @{
    PEERKIT_DECL void on_seeds(context const& node, std::span<discovery::candidate const> seeds);
    PEERKIT_DECL void on_discovery_failed(context const& node, error why);
    void on_discovery_hint(time_point now) noexcept { discovery_.hint(now); }
    /// Adds a seed that later discovery runs do not remove, and dials it at once.
    PEERKIT_DECL void add_seed(context const& node, ip_endpoint const& where);
    /// The host has saved the node's new incarnation.
    PEERKIT_DECL void on_stored(context const& node);
    /// Returns false if the reverse lookup was no longer awaited.
    [[nodiscard]] PEERKIT_DECL bool on_host_name(context const& node, ip_address const& address,
                                                 result<std::string_view> name);
    void on_announced(gossip::engine_core const& engine) { gate_.advertised(engine.id(), engine.self()); }
    void on_moved(std::vector<ip_address> own) { gate_.moved(std::move(own)); }
    /// Redials the candidates that access control had rejected and now admits.
    PEERKIT_DECL void on_access_changed(gossip::engine_core const& engine, time_point now) noexcept;
    /// @}

    /// @name From the engine
    /// @{
    void on_datagram(short_id sender, ip_endpoint const& from, time_point now) {
        if (now < responses_expected_until_ && candidates_.answered(from, sender, now)) failures_.erase(from);
    }
    /// Reacts to the events that the engine has appended since `first_event`. Returns false unless the node is active.
    [[nodiscard]] PEERKIT_DECL bool after_input(context const& node, std::size_t first_event);
    /// @}

    /// @name Timers
    /// @{
    PEERKIT_DECL void dial_due_candidates(context const& node);
    PEERKIT_DECL void start_due_discovery(context const& node);
    /// Only for an active node.
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;
    /// @}

    /// @name Reports (joiner_reports.ipp)
    /// `node_core` documents them.
    /// @{
    [[nodiscard]] PEERKIT_DECL discovery::candidate_status status_of(gossip::engine_core const& engine,
                                                                     discovery::candidate const& seed) const noexcept;
    [[nodiscard]] PEERKIT_DECL discovery_report explain(gossip::engine_core const& engine, time_point now) const;
    [[nodiscard]] PEERKIT_DECL std::vector<trouble> troubles(gossip::engine_core const& engine, time_point now) const;
    [[nodiscard]] time_point last_failure_report() const noexcept { return failures_.last_report(); }
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;
    /// @}

    [[nodiscard]] candidate_book const& candidates() const noexcept { return candidates_; }
    [[nodiscard]] start_order const& startup() const noexcept { return startup_; }
    [[nodiscard]] recollection const& saved_peers() const noexcept { return saved_peers_; }
    void refresh_saved_peers(gossip::engine_core const& engine, time_point now, std::int64_t clock_ms) {
        saved_peers_.refresh(engine, candidates_, now, clock_ms);
    }

private:
    using address_list = discovery::bounded_list<ip_endpoint, limits::addresses>;
    enum class dial_mode : std::uint8_t {
        hello, ///< one datagram
        join,  ///< also a TCP connection, which exchanges the full state
    };

    /// How long after dialling to check incoming datagrams against the candidates.
    static constexpr duration response_timeout = std::chrono::seconds{10};
    /// How long a member that responded at an address that it does not announce is assumed to be there. The address is
    /// then dialled again, because the member may have moved and another node may have taken it over.
    static constexpr duration response_ttl = std::chrono::seconds{90};

    [[nodiscard]] static bool is_active(gossip::engine_core const& engine) noexcept {
        return engine.running() && !engine.leaving();
    }
    PEERKIT_DECL void advance_startup(context const& node);
    PEERKIT_DECL void load_saved_peers(context const& node);
    PEERKIT_DECL void finish_startup(context const& node);
    /// Emits a startup or discovery event about this node.
    PEERKIT_DECL static void notify(context const& node, gossip::event_kind kind, std::size_t count,
                                    std::optional<error> why = std::nullopt);

    PEERKIT_DECL void dial(context const& node, ip_endpoint const& where, dial_mode mode);
    /// Dials the listed addresses that no member announces, as another node may be there. Returns true if any.
    PEERKIT_DECL bool dial_unannounced(context const& node, known_candidate const& candidate);

    PEERKIT_DECL void on_event(context const& node, gossip::event const& event);
    PEERKIT_DECL void on_join_failed(context const& node, ip_endpoint const& where, error why);
    /// Once a candidate is a member, it is no problem that some of its addresses failed, such as one in IPv6.
    PEERKIT_DECL void forget_failures_of(known_candidate const* member);
    /// Keeps a new or updated member as a candidate, so that it can be found again after the engine has forgotten it.
    PEERKIT_DECL void keep_member(context const& node, gossip::event const& event);
    /// Erases the failed joins of addresses that are no longer candidates. No later dial would clear them.
    PEERKIT_DECL void forget_failed_joins(time_point now);

    /// A candidate needs no dial if the expected member is live, or if a live member is at one of its addresses. In the
    /// worst case this scans the member list.
    [[nodiscard]] PEERKIT_DECL candidate_standing standing_of(context const& node,
                                                              known_candidate& candidate) const noexcept;
    /// Returns the member last found at a candidate, if it is live and is not this node.
    [[nodiscard]] PEERKIT_DECL static std::optional<gossip::member_view> member_of(
        gossip::engine_core const& engine, known_candidate const& candidate) noexcept;
    /// Whether an address is this node's own and, unless that is certain, a handshake there has reached this node.
    [[nodiscard]] PEERKIT_DECL bool is_self(ip_endpoint const& where) const noexcept;
    /// Whether another live member announces this address.
    [[nodiscard]] PEERKIT_DECL bool is_announced(gossip::engine_core const& engine,
                                                 ip_endpoint const& where) const noexcept;
    /// Whether access control is known to reject the node at a candidate's addresses.
    [[nodiscard]] PEERKIT_DECL static bool is_refused(gossip::engine_core const& engine,
                                                      known_candidate const& candidate) noexcept;
    /// Whether the peer closed the connection without giving a reason.
    [[nodiscard]] PEERKIT_DECL static bool is_closed_by_peer(error const& why) noexcept;
    [[nodiscard]] PEERKIT_DECL static address_list addresses_of(gossip::member_view const& member) noexcept;

    std::shared_ptr<address_rule> rule_; ///< null if every address is allowed
    seeded_rng rng_;
    discovery_schedule schedule_;
    discovery_clock discovery_;
    call_decider dial_schedule_;
    candidate_book candidates_;
    candidate_gate gate_;
    start_order startup_;
    recollection saved_peers_;
    bool has_store_;
    bool was_joined_ = false;
    std::size_t joins_in_flight_ = 0;
    time_point responses_expected_until_{};
    host_name_queue reverse_lookups_;
    gossip::contact_notes failures_; ///< this node's failed dials
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/joiner.ipp>
#    include <peerkit/node/detail/joiner_reports.ipp>
#endif

#endif
