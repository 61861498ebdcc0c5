// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a component of the engine declares and reaches its dependencies.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_VIEW_HPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_VIEW_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/gossip/detail/upcalls.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/contact_log.hpp>
#include <peerkit/gossip/members/ring.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/gossip/tunables.hpp>

#include <cstdint>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

class engine_context;
class local_node;

// The dependencies that a component can declare, in addition to `ring`, `suspicion_set`, `contact_log` and `upcalls`.
class accusations;
class broadcasts;
class connection_table;
class departures;
class dial_backs;
class digest_sync;
class entries;
class known_relays;
class own_addresses;
class own_record;
class own_relays;
class path_selector;
class peer_selector;
class policy_calls;
class prober;
class push_pull;
class relay_server;
class request_client;
class signature_checker;
class tcp_fallback;
class transitions;
class transport;
class updates;
struct events;    ///< permission to use the `notify` functions, which also write the journal
struct lifecycle; ///< permission to re-sign this node's record, or to retire its identity
using membership::contact_log;
using membership::suspicion_set;

template <typename Model, typename T>
using const_like = std::conditional_t<std::is_const_v<Model>, T const, T>;

/// The part of the engine that every component may use. `Engine` is `engine_context`, possibly const; see there for the
/// functions' contracts.
///
/// This includes the outbox, for deliveries and for events that need no journal entry, and the member table. Components
/// may update a row's addresses and flags, but change its state only through `transitions`.
template <typename Engine>
class common_view {
public:
    using slot = membership::slot;

    [[nodiscard]] time_point now() const noexcept { return engine_->now(); }
    [[nodiscard]] outbox& out() const noexcept { return engine_->out(); }
    [[nodiscard]] gossip::tunables const& tunables() const noexcept { return engine_->tuning(); }
    [[nodiscard]] const_like<Engine, local_node>& self() const noexcept { return *engine_; }
    /// Multiplies a membership timer by the load factor.
    [[nodiscard]] duration stretch(duration time) const noexcept { return engine_->load().stretch(time); }
    [[nodiscard]] auto& rng() const noexcept { return engine_->rng(); }
    [[nodiscard]] std::uint64_t draw() const noexcept { return engine_->rng().draw(); }

    [[nodiscard]] auto& table() const noexcept { return engine_->table_; }
    [[nodiscard]] slot slot_of(node_id const& id) const noexcept { return engine_->slot_of(id); }
    [[nodiscard]] slot sender_slot(origin const& from) const noexcept { return engine_->sender_slot(from); }
    [[nodiscard]] bool is_live(slot at) const noexcept { return engine_->is_live(at); }
    [[nodiscard]] slot random_alive(short_id except) const noexcept { return engine_->random_alive(except); }
    [[nodiscard]] duration response_timeout(slot at) const noexcept { return engine_->response_timeout(at); }
    [[nodiscard]] duration ping_timeout(slot at) const noexcept { return engine_->ping_timeout(at); }

    [[nodiscard]] auto& counters() const noexcept { return engine_->counters_; }
    void refuse(gossip_error why) const noexcept { engine_->refuse(why); }
    void refuse_malformed() const noexcept { engine_->refuse_malformed(); }
    [[nodiscard]] bool try_spend(origin const& from, shared_bucket& budget) const noexcept {
        return engine_->try_spend(from, budget);
    }

protected:
    template <typename>
    friend class common_view;

    explicit common_view(Engine& engine) noexcept : engine_{&engine} {}
    template <typename Other>
    explicit common_view(common_view<Other> const& other) noexcept : engine_{other.engine_} {}

    Engine* engine_;
};

/// A pointer to the engine that gives access to `common_view` and to `Dependencies` only.
///
/// Any view converts to any other, so a component can call a dependency without declaring that one's dependencies.
/// The conversions and checks are always inlined, since a debug build would otherwise emit about 300 copies of them.
template <typename Engine, typename... Dependencies>
class engine_view : public common_view<Engine> {
    using common_view<Engine>::engine_;

    template <typename Part>
    static constexpr bool declares = (std::is_same_v<std::remove_const_t<Part>, Dependencies> || ...);
    template <typename Part>
    [[nodiscard, gnu::always_inline]] static Part& checked(Part& part) noexcept {
        static_assert(declares<Part>, "add this dependency to the class's `component<...>` base");
        return part;
    }
    template <typename Permission>
    [[nodiscard, gnu::always_inline]] Engine& with() const noexcept {
        static_assert(declares<Permission>, "add this permission to the class's `component<...>` base");
        return *engine_;
    }

public:
    using slot = membership::slot;

    [[gnu::always_inline]] engine_view(Engine& engine) noexcept : common_view<Engine>{engine} {}
    template <typename Other>
    [[gnu::always_inline]] engine_view(common_view<Other> const& other) noexcept : common_view<Engine>{other} {}

    [[nodiscard]] auto& accusations() const noexcept { return checked(engine_->accusations_); }
    [[nodiscard]] auto& broadcasts() const noexcept { return checked(engine_->broadcasts_); }
    [[nodiscard]] auto& connections() const noexcept { return checked(engine_->connections_); }
    [[nodiscard]] auto& contacts() const noexcept { return checked(engine_->contacts_); }
    [[nodiscard]] auto& departures() const noexcept { return checked(engine_->departures_); }
    [[nodiscard]] auto& dial_backs() const noexcept { return checked(engine_->dial_backs_); }
    [[nodiscard]] auto& digest_sync() const noexcept { return checked(engine_->digest_sync_); }
    [[nodiscard]] auto& entries() const noexcept { return checked(engine_->entries_); }
    [[nodiscard]] auto& own_addresses() const noexcept { return checked(engine_->own_addresses_); }
    [[nodiscard]] auto& own_record() const noexcept { return checked(engine_->own_record_); }
    [[nodiscard]] auto& own_relays() const noexcept { return checked(engine_->own_relays_); }
    [[nodiscard]] auto& paths() const noexcept { return checked(engine_->paths_); }
    [[nodiscard]] auto& peers() const noexcept { return checked(engine_->peers_); }
    [[nodiscard]] auto& prober() const noexcept { return checked(engine_->prober_); }
    [[nodiscard]] auto& relay_server() const noexcept { return checked(engine_->relay_server_); }
    [[nodiscard]] auto& relays() const noexcept { return checked(engine_->relays_); }
    [[nodiscard]] auto& request_client() const noexcept { return checked(engine_->request_client_); }
    [[nodiscard]] auto& ring() const noexcept { return checked(engine_->ring_); }
    [[nodiscard]] auto& signatures() const noexcept { return checked(engine_->signatures_); }
    [[nodiscard]] auto& suspicions() const noexcept { return checked(engine_->suspicions_); }
    [[nodiscard]] auto& tcp_fallback() const noexcept { return checked(engine_->tcp_fallback_); }
    [[nodiscard]] auto& transitions() const noexcept { return checked(engine_->transitions_); }
    [[nodiscard]] auto& transport() const noexcept { return checked(engine_->transport_); }
    [[nodiscard]] auto& updates() const noexcept { return checked(engine_->updates_); }
    [[nodiscard]] auto& policies() const noexcept { return checked(engine_->policy_objects()); }
    [[nodiscard]] detail::upcalls upcalls() const noexcept { return detail::upcalls{with<detail::upcalls>()}; }

    [[nodiscard]] event make_event(slot at, event_kind kind, cause why, short_id by, ip_endpoint const& where,
                                   std::size_t count = 0) const noexcept {
        return with<events>().make_event(at, kind, why, by, where, count);
    }
    void notify(event const& e) const { with<events>().notify(e); }
    void notify(event_kind kind, cause why, slot at, short_id by) const { with<events>().notify(kind, why, at, by); }
    void notify_joined(cause why, short_id by, ip_endpoint const& where) const {
        with<events>().notify_joined(why, by, where);
    }
    void notify_if_alone() const { with<events>().notify_if_alone(); }
    void save_evidence(slot at) const noexcept { with<events>().save_evidence(at); }
    [[nodiscard]] auto const& journal() const noexcept { return with<events>().journal_; }
    void notify_udp_blocked(slot at) const { with<events>().notify_udp_blocked(at); }
    [[nodiscard]] bool first_conflict(short_id subject, std::uint64_t version) const noexcept {
        return with<events>().first_conflict(subject, version);
    }

    [[nodiscard]] result<void> announce_self(std::uint64_t incarnation, bool left) const {
        return with<lifecycle>().announce_self(incarnation, left);
    }
    void retire(wire::record_view const& revocation) const { with<lifecycle>().retire(revocation); }
};

/// The base class of a component. `Dependencies` lists everything beyond `common_view` that it may touch.
///
/// Components store no pointers to each other, which keeps the engine movable. Instead, each call receives the engine
/// as a parameter named `node`.
///
/// The folders are ordered: connections/ and nat/, then dissemination/, messaging/ and detection/. A component depends
/// only on its own level and lower ones, and reaches the others through `upcalls`.
template <typename... Dependencies>
struct component : part_names {
    using context = engine_view<engine_context, Dependencies...>;
    using const_context = engine_view<engine_context const, Dependencies...>;
};

/// The cause to report for an update about `subject`, given how it arrived.
[[nodiscard]] constexpr cause cause_of_update(origin const& from, short_id subject) noexcept {
    if (from.introduced) return cause::requested;
    return from.in_exchange ? cause::state_exchange : from.sender == subject ? cause::contacted : cause::announced;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
