// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What this node announces of itself: keeps its record the newest of its key, and learns which addresses belong in it.
#ifndef PEERKIT_GOSSIP_DETAIL_OWN_RECORD_HPP
#define PEERKIT_GOSSIP_DETAIL_OWN_RECORD_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/frame.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/wire/message.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

class engine_context;

/// A record or packet of this node's own identity may be left from an earlier session, or be a recording that somebody
/// sends again. So it is a reason to ask, once, and only an answer to a fresh number proves that a node is there. One
/// that has answered is asked every `period` until it misses `patience` questions.
class rival {
public:
    static constexpr duration period = std::chrono::seconds{2};
    static constexpr unsigned patience = 4;

    /// Something with this identity may be at `where`.
    PEERKIT_DECL void suspect(ip_endpoint const& where, time_point now) noexcept;
    /// When `ask` or `lost` is to be looked at; `never` without a suspicion.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// No answer came to any of the questions there were to be. The next suspicion begins anew.
    [[nodiscard]] bool lost() const noexcept { return unanswered_ >= (proven_ ? patience : 1U); }
    /// Notes that the question `nonce`, not 0, is sent to `where()` now.
    PEERKIT_DECL void ask(std::uint64_t nonce, time_point now) noexcept;
    /// True if this answers the last question.
    [[nodiscard]] PEERKIT_DECL bool answered(std::uint64_t nonce, ip_endpoint const& from) noexcept;
    PEERKIT_DECL void forget(time_point now) noexcept;

    [[nodiscard]] bool proven() const noexcept { return proven_; }
    /// When the last one that had answered was found to be gone; zero: there was none.
    [[nodiscard]] time_point gone() const noexcept { return gone_; }
    [[nodiscard]] ip_endpoint const& where() const noexcept { return where_; }
    /// Of the question that is open; 0: none.
    [[nodiscard]] std::uint64_t nonce() const noexcept { return nonce_; }

private:
    ip_endpoint where_{};
    std::uint64_t nonce_ = 0;
    unsigned unanswered_ = 0;
    bool proven_ = false;
    time_point next_ = never;
    time_point gone_{};
    time_point rest_until_{}; ///< packets without end lead to one question per `period`
};

/// Members keep the record with the highest incarnation, and only the owner of the key can raise it.
///
/// - **An accusation** is refuted with the next incarnation.
/// - **An earlier run** may have used higher incarnations than were stored. The node continues above them.
/// - **Another node with the same key**, for example because a state directory was copied, would do the same, and the
///   two would outbid each other for ever. Both compare the two records in the same way. The node whose record sorts
///   lower yields: it reports the conflict to its host, announces nothing, and tries again after ten minutes. Meanwhile
///   it asks the other node whether it is still there, and takes its place as soon as it is gone.
class own_record : detail::part_names {
public:
    /// Members report an accusation of this node's present incarnation.
    PEERKIT_DECL void refute(engine_context& node, short_id accuser);
    /// A record with this node's key arrived.
    PEERKIT_DECL void on_record(engine_context& node, byte_view bytes, wire::record_key const& key, origin const& from,
                                reply& answer);
    /// A frame with this node's key arrived: its own, sent to one of its own addresses, or one of another node.
    PEERKIT_DECL void on_own_frame(engine_context& node, crypto::opened_frame const& frame, ip_endpoint const& from);
    /// A member pings this node, so it does not look for this key elsewhere. In the first moments that may be chance.
    PEERKIT_DECL void on_ping(time_point now) noexcept;
    /// Members have declared another holder of the key dead, with this incarnation.
    void other_died(std::uint64_t incarnation) noexcept { other_dead_ = incarnation; }
    /// A member holds the record of another holder of the key, and does not reach it.
    PEERKIT_DECL void other_unreached() noexcept;
    /// This node announces itself.
    void announced() noexcept { yield_until_ = {}; }

    /// The node is quiet because another one uses its key and has the better claim.
    [[nodiscard]] bool yields(time_point now) const noexcept { return now < yield_until_; }
    /// Reports another node with this node's key, at `where` if that is known; once in ten seconds.
    PEERKIT_DECL void notify_conflict(engine_context& node, ip_endpoint const& where = {});
    /// The other node, once it has proven that it has the key.
    [[nodiscard]] gossip::rival const& other() const noexcept { return rival_; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return rival_.next(); }
    /// Asks the other node whether it is still there.
    PEERKIT_DECL void tick(engine_context& node);

private:
    /// Another node has outbid this one only if its incarnation is at most so much higher. An earlier run is further
    /// away.
    static constexpr std::uint64_t clone_reach = 1024;
    /// After this time a node that yields tries again.
    static constexpr duration yield_time = std::chrono::minutes{10};

    /// Whether a record names none of the addresses of this node.
    [[nodiscard]] PEERKIT_DECL static bool elsewhere(engine_context const& node,
                                                     wire::record_view const& record) noexcept;
    [[nodiscard]] PEERKIT_DECL bool yields_to(engine_context& node, wire::record_view const& record);

    token_bucket adoptions_{1, 4};    ///< incarnations above those of others with this key
    token_bucket refutations_{5, 10}; ///< incarnations because of accusations
    gossip::rival rival_;
    time_point yield_until_{};
    std::uint64_t outbid_by_ = 0;  ///< the incarnation to which this node yielded
    std::uint64_t other_dead_ = 0; ///< the incarnation of another holder that members declared dead
    time_point notified_{};
};

/// Behind address translation a node does not know the address that others have to use; they do, because its packets
/// come from there. One member may err or lie, so an endpoint is believed when several members name the same one within
/// a window, address and port: where every destination sees another port, nothing can be announced.
///
/// The latest vote of each member and family counts, and of all votes the latest `most`. Not thread safe.
class observed_addresses {
public:
    static constexpr std::size_t needed = 3;                     ///< members that have to agree
    static constexpr std::size_t most = 16;                      ///< votes kept
    static constexpr duration window = std::chrono::minutes{10}; ///< a vote counts this long
    static constexpr duration pause = std::chrono::minutes{1};   ///< between changes of what is believed

    /// Whether a member whose packet came from `witness` can have seen this node at `seen`: a unicast address that is
    /// not bound to one machine or link, and none of a private network if the witness itself is outside.
    [[nodiscard]] static constexpr bool plausible(ip_address const& seen, ip_address const& witness) noexcept {
        switch (classify(seen)) {
        case address_class::global_v6:
        case address_class::global_v4: return true;
        case address_class::private_use:
        case address_class::overlay: {
            address_class const from = classify(witness);
            return from != address_class::global_v6 && from != address_class::global_v4;
        }
        default: return false;
        }
    }

    /// `by` sees this node at `where`. True if something else is believed now; ask `changed` then.
    [[nodiscard]] PEERKIT_DECL bool note(ip_endpoint const& where, short_id by, time_point now) noexcept;
    /// The vote of this member does not count any more; `expire` tells what follows from that.
    PEERKIT_DECL void forget(short_id by) noexcept;
    /// Lets old votes go. True if something else is believed now.
    [[nodiscard]] PEERKIT_DECL bool expire(time_point now) noexcept;

    /// None if nothing is.
    [[nodiscard]] PEERKIT_DECL ip_endpoint believed(ip_family family) const noexcept;
    /// Whether the last call that returned true changed what is believed of this family.
    [[nodiscard]] bool changed(ip_family family) const noexcept { return of(family).changed; }
    /// How many members say so.
    [[nodiscard]] PEERKIT_DECL std::size_t observers(ip_family family) const noexcept;
    [[nodiscard]] bool any() const noexcept { return beliefs_[0].where || beliefs_[1].where; }

private:
    struct vote {
        ip_endpoint where{};
        short_id by{};
        time_point when = time_point::min();
    };
    struct belief {
        ip_endpoint where{};
        bool changed = false;
    };

    [[nodiscard]] PEERKIT_DECL belief const& of(ip_family family) const noexcept;
    [[nodiscard]] PEERKIT_DECL ip_family family_of(belief const& b) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::size_t count(ip_endpoint const& where) const noexcept;

    std::array<vote, most> votes_{};
    std::array<belief, 2> beliefs_{};
    time_point next_change_ = time_point::min();
};

/// Behind address translation, a node does not know the address that others have to use. Members tell it the address
/// that its packets come from. If several members name the same one, an event reports it, and the node announces that
/// address if its options say so.
///
/// Members also tell when they reach this node at none of the addresses that it announces.
class own_addresses : detail::part_names {
public:
    /// A member reports where it sees this node. `answer` is what the packet has led to so far.
    PEERKIT_DECL void on_observed(engine_context& node, wire::message const& m, origin const& from,
                                  reply const& answer);
    /// Forgets old reports.
    PEERKIT_DECL void expire(engine_context& node);
    /// A member is not admitted any more: what it reported does not count.
    void forget(short_id by) noexcept { seen_.forget(by); }
    /// This node announces other addresses than before.
    PEERKIT_DECL void moved() noexcept;

    /// Where several members see this node. None if they do not agree.
    [[nodiscard]] ip_endpoint observed(ip_family family) const noexcept { return seen_.believed(family); }
    /// Addresses of this host at which members see this node, and which it left out because it can announce no more.
    [[nodiscard]] std::vector<ip_address> const& left_out() const noexcept { return left_out_; }
    /// A member reported lately that it reaches this node at none of the addresses that it announces.
    [[nodiscard]] PEERKIT_DECL bool unreached(time_point now) const noexcept;
    /// Signs the description of this node, with the address where others see it if that is wanted and there is room.
    [[nodiscard]] PEERKIT_DECL result<wire::record_view> sign(engine_context const& node, std::uint64_t incarnation,
                                                              bool left, byte_span room) const;

private:
    static constexpr std::size_t most_left_out = 16;

    /// Whether members use an address of this host that it had to leave out.
    PEERKIT_DECL bool on_left_out(engine_context& node, ip_endpoint const& where, origin const& from);
    PEERKIT_DECL void on_unreached(engine_context& node, ip_endpoint const& where, origin const& from);
    PEERKIT_DECL void adopt(engine_context& node);

    observed_addresses seen_;
    std::vector<ip_address> left_out_;
    short_id unreached_by_{};     ///< the first member that reported it
    time_point unreached_at_{};   ///< the latest report
    bool unreached_told_ = false; ///< the host knows it
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
