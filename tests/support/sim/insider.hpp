// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Dishonest members: real nodes with the network key that send false messages, or withhold true ones.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_INSIDER_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_INSIDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/default_world.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What the functions of `insider_deeds` use to send messages. A dishonest member can put any name on a message, but it
/// has only its own keys.
///
/// @par Example
/// @code
/// sim::insider_deeds deeds;
/// deeds.every_period = [](sim::insider_hands& hands) { // claims an incarnation that it does not have
///     for (auto const& to : hands.members)
///         hands.say(to, [&](wire::packet_writer& packet) { packet.heartbeat(to.incarnation + 1); });
/// };
/// @endcode
class insider_hands {
public:
    /// A member that the node knows.
    struct acquaintance {
        node_id id{};
        ip_endpoint where{};
        crypto::run_key run{}; ///< the public key of its present run
        std::uint64_t incarnation = 0;
        membership::member_state state{};
        bool is_self = false;
    };
    /// All members that the node knows, itself included.
    std::vector<acquaintance> members;
    time_point now{};  ///< on the clock of the node
    seeded_rng rng{0}; ///< random numbers for the dishonest part

    /// Sends a datagram in its own name. `fill(wire::packet_writer&)` writes the messages; if it writes none, nothing
    /// is sent.
    template <typename Fill>
    void say(acquaintance const& to, Fill&& fill) {
        say_as(self_.short_id(), session_, ++counter_, to, std::forward<Fill>(fill));
    }
    /// Sends a datagram that has the name of `sender` on it.
    template <typename Fill>
    void say_as(short_id sender, std::uint64_t session, std::uint64_t counter, acquaintance const& to, Fill&& fill) {
        say_with(run_, sender, session, counter, to, std::forward<Fill>(fill));
    }
    /// Sends a datagram in the name of an invented member whose run has the key `run`.
    template <typename Fill>
    void say_with(crypto::run_key const& run, short_id sender, std::uint64_t session, std::uint64_t counter,
                  acquaintance const& to, Fill&& fill) {
        byte_span const buffer = out_->room(limits::datagram);
        wire::packet_writer packet{buffer.subspan(wire::envelope::head, limits::packet)};
        std::forward<Fill>(fill)(packet);
        if (packet.empty()) return;
        byte_span const frame = crypto::seal_paired(sealing_, shared(run, to.run), head_of(sender, session, counter),
                                                    buffer, packet.size());
        out_->send_datagram(to.where, frame.size());
    }
    /// Returns the member with that short id; null if the node does not know it.
    [[nodiscard]] acquaintance const* find(short_id key) const noexcept {
        auto const at =
            std::find_if(members.begin(), members.end(), [&](auto const& m) { return m.id.short_id() == key; });
        return at == members.end() ? nullptr : &*at;
    }

private:
    template <typename Policies>
    friend class insider;

    [[nodiscard]] crypto::pair_key shared(crypto::run_key const& one, crypto::run_key const& other) const noexcept {
        crypto::pair_key made{};
        for (std::size_t i = 0; i < made.size(); ++i)
            made[i] = one[i] ^ other[i] ^ network_.bytes[i % network_.bytes.size()];
        return made;
    }
    [[nodiscard]] wire::envelope head_of(short_id sender, std::uint64_t session, std::uint64_t counter) {
        wire::envelope head;
        head.suite = crypto::fake_sealing::suite;
        head.key_id = sealing_.key_id();
        head.sender = sender;
        head.session = session;
        head.counter = counter;
        head.random = rng();
        return head;
    }
    /// Opens a datagram between this node and another one, whichever of them sent it.
    [[nodiscard]] result<crypto::opened_frame> open(crypto::run_key const& own, crypto::run_key const& other,
                                                    node_id const& receiver, byte_span frame) const {
        auto const head = wire::envelope::decode(frame);
        if (!head) return tl::unexpected{head.error()};
        if (!head->paired) return crypto::open_frame(sealing_, network_, receiver, nullptr, frame);
        return crypto::open_paired(sealing_, shared(own, other), frame);
    }

    crypto::fake_sealing sealing_{1};
    network_id network_{};
    node_id self_{};
    crypto::run_key run_{};
    std::uint64_t session_ = 0;
    std::uint64_t counter_ = 0;
    gossip::outbox* out_ = nullptr;
};

/// What a dishonest member does. Each function may be empty.
///
/// @par Example
/// @code
/// sim::insider_deeds deeds;
/// deeds.passes_on = [](ip_endpoint const& to) { return to.address != ip_address::v4(10, 0, 0, 2); };
/// @endcode
struct insider_deeds {
    duration period = std::chrono::seconds{1}; ///< between two calls of `every_period`
    /// Is called every `period` to send messages.
    std::function<void(insider_hands&)> every_period{};
    /// Is called for every message that arrives in a datagram. Return true to hide the whole datagram from the honest
    /// part of the node.
    std::function<bool(insider_hands&, wire::message const&, short_id sender, ip_endpoint const& from)> hears{};
    /// Decides whether a datagram of the honest part is sent. If empty, all are sent.
    std::function<bool(ip_endpoint const& to)> passes_on{};
    /// Ids of invented members. The node answers pings to them at its own address.
    std::vector<node_id> aliases{};

    /// Returns true if the member is honest.
    [[nodiscard]] bool none() const noexcept { return !every_period && !hears && !passes_on && aliases.empty(); }
};

/// A `node::node_logic` that can be dishonest. It is honest until it gets `insider_deeds`. Use it in an
/// `insider_world`.
///
/// @par Example
/// @code
/// sim::default_nodes nodes;
/// sim::insider_world world{sim::options_for(nodes, 7), sim::with_insiders{nodes, [](sim::birth const& b) {
///     return b.index == 3 ? sim::accuses_everyone() : sim::insider_deeds{};
/// }}};
/// @endcode
template <typename Policies>
class insider : public node::node_logic<Policies> {
    using honest = node::node_logic<Policies>;

public:
    /// Constructors as those of `node::node_logic`.
    using honest::honest;

    /// Makes a running node dishonest. It can be honest again only after a restart. If the cluster does not have the
    /// network and network key of a default `basic_nodes`, call the other overload before `start`.
    void turn(insider_deeds deeds, time_point now) {
        deeds_ = std::move(deeds);
        hands_.rng = seeded_rng{this->incarnation()};
        next_ = deeds_.every_period ? now + deeds_.period : never;
    }
    /// Makes a node dishonest, or names its network, before `start`. `network_key` and `network` are those of
    /// `basic_nodes`.
    void turn(insider_deeds deeds, std::uint64_t network_key, network_id const& network, std::uint64_t seed) {
        deeds_ = std::move(deeds);
        hands_.sealing_ = crypto::fake_sealing{network_key};
        hands_.network_ = network;
        hands_.rng = seeded_rng{seed};
    }

    /// Returns true if the node is dishonest now.
    [[nodiscard]] bool dishonest() const noexcept { return !deeds_.none(); }

    /// The inputs of a `SimulatedNode`, see there.
    /// @{
    [[nodiscard]] result<void> start(time_point now, gossip::outbox& out) {
        result<void> started;
        through(out, [&](gossip::outbox& o) { started = honest::start(now, o); });
        hands_.self_ = this->id();
        hands_.session_ = this->incarnation();
        if (deeds_.every_period) next_ = now + deeds_.period;
        return started;
    }
    void on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, gossip::outbox& out) {
        if (deeds_.hears && overhear(bytes, from, now, out)) return;
        if (!deeds_.aliases.empty() && answer_as_alias(bytes, from, now, out)) return;
        through(out, [&](gossip::outbox& o) { honest::on_datagram(bytes, from, now, o); });
    }
    void on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out) {
        through(out, [&](gossip::outbox& o) { honest::on_stream_opened(stream, now, o); });
    }
    void on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now, gossip::outbox& out) {
        through(out, [&](gossip::outbox& o) { honest::on_stream_frame(stream, frame, now, o); });
    }
    void on_stream_closed(gossip::stream_id stream, std::optional<error> why, time_point now, gossip::outbox& out) {
        through(out, [&](gossip::outbox& o) { honest::on_stream_closed(stream, why, now, o); });
    }
    void on_tick(time_point now, gossip::outbox& out) {
        if (honest::next_deadline() <= now) through(out, [&](gossip::outbox& o) { honest::on_tick(now, o); });
        if (next_ > now) return;
        next_ = now + deeds_.period;
        look(now, out);
        deeds_.every_period(hands_);
    }
    [[nodiscard]] time_point next_deadline() const noexcept { return std::min(next_, honest::next_deadline()); }
    void on_candidates(std::span<discovery::candidate const> found, time_point now, gossip::outbox& out) {
        through(out, [&](gossip::outbox& o) { honest::on_candidates(found, now, o); });
    }
    void leave(time_point now, gossip::outbox& out) {
        next_ = never;
        through(out, [&](gossip::outbox& o) { honest::leave(now, o); });
    }
    /// @}

private:
    /// Sends the datagrams of the honest part with counters from the same sequence as those of the dishonest part.
    template <typename F>
    void through(gossip::outbox& out, F&& f) {
        if (deeds_.none()) return f(out);
        f(inner_);
        pass_on(out);
    }
    void pass_on(gossip::outbox& out) {
        using enum gossip::action_kind;
        for (std::size_t i = 0; i < inner_.size(); ++i) {
            gossip::action const a = inner_[i];
            switch (a.kind) {
            case send_datagram:
                if (!deeds_.passes_on || deeds_.passes_on(a.to)) seal_again(a, out);
                break;
            case send_frame:
                copy_bytes(a.bytes, out.room(a.bytes.size()));
                out.send_frame(a.stream, a.bytes.size());
                break;
            case persist:
                copy_bytes(a.bytes, out.room(a.bytes.size()));
                out.persist(a.bytes.size());
                break;
            case open_stream: out.open_stream(a.stream, a.to); break;
            case close_stream: out.close_stream(a.stream); break;
            case run_discovery: out.run_discovery(); break;
            case resolve_address: out.resolve_address(a.to.address); break;
            case notify: out.notify(*a.what); break;
            case deliver: out.deliver(*a.message, a.bytes); break;
            case listen: out.listen(); break;
            }
        }
        inner_.clear();
    }
    /// Seals a datagram of the honest part again under a counter of its own.
    void seal_again(gossip::action const& a, gossip::outbox& out) {
        look(hands_.now, out);
        insider_hands::acquaintance to;
        honest::for_each_member([&](gossip::member_view const& m) {
            if (m.endpoint() == a.to || m.record().index_of(a.to)) to = known(m);
        });
        byte_span const buffer = out.room(limits::datagram);
        copy_bytes(a.bytes, buffer);
        auto const opened = hands_.open(hands_.run_, to.run, to.id, buffer.first(a.bytes.size()));
        if (!opened) return; // of a member forgotten meanwhile
        wire::envelope head = opened->envelope;
        hands_.session_ = head.session;
        hands_.counter_ = std::max(hands_.counter_, head.counter) + 1;
        head.counter = hands_.counter_;
        std::size_t const size = opened->plain.size();
        if (head.paired) {
            byte_span const frame =
                crypto::seal_paired(hands_.sealing_, hands_.shared(hands_.run_, to.run), head, buffer, size);
            return out.send_datagram(a.to, frame.size());
        }
        if (to.id) prove(opened->plain, head, to, buffer);
        out.send_datagram(
            a.to, crypto::seal_frame(hands_.sealing_, head, hands_.network_, node_id{}, nullptr, buffer, size).size());
    }
    template <typename F>
    static void for_each_message(byte_view plain, F&& f) {
        auto const packet = wire::packet_view::parse(plain);
        if (!packet) return;
        auto messages = packet->messages();
        for (wire::message m; messages.next(m);) f(m);
    }
    /// Makes the proof in a call again, because it belongs to the head of its frame.
    void prove(byte_span plain, wire::envelope const& head, insider_hands::acquaintance const& to, byte_span buffer) {
        for_each_message(plain, [&](wire::message const& m) {
            if (m.type != wire::message_type::proof) return;
            head.encode(buffer.template first<wire::envelope::head>());
            wire::additional_data const ad{buffer, hands_.network_, to.id, true, nullptr};
            byte_span const tag =
                plain.subspan(static_cast<std::size_t>(m.record.data() - plain.data()), wire::envelope::tail);
            crypto::detail::pairing<crypto::fake_sealing>::seal(hands_.sealing_, hands_.shared(hands_.run_, to.run),
                                                                wire::nonce_of(buffer), ad.bytes(), tag);
        });
    }
    [[nodiscard]] bool overhear(byte_view bytes, ip_endpoint const& from, time_point now, gossip::outbox& out) {
        look(now, out);
        auto const* const sender =
            bytes.size() < wire::envelope::head ? nullptr : hands_.find(wire::envelope::sender_of(bytes));
        if (sender == nullptr) return false;
        copy_.assign(bytes.begin(), bytes.end());
        auto const opened = hands_.open(hands_.run_, sender->run, this->id(), copy_);
        if (!opened) return false;
        bool kept = false;
        for_each_message(opened->plain,
                         [&](auto const& m) { kept |= deeds_.hears(hands_, m, opened->envelope.sender, from); });
        return kept;
    }
    /// Returns true if a datagram was for an invented member.
    [[nodiscard]] bool answer_as_alias(byte_view bytes, ip_endpoint const& from, time_point now, gossip::outbox& out) {
        look(now, out);
        auto const head = wire::envelope::decode(bytes);
        auto const* const asker = head && head->paired ? hands_.find(head->sender) : nullptr;
        if (asker == nullptr) return false;
        for (node_id const& alias : deeds_.aliases) {
            crypto::run_key const run = crypto::plain_run{alias, 1}.key();
            copy_.assign(bytes.begin(), bytes.end());
            auto const opened = hands_.open(run, asker->run, alias, copy_);
            if (!opened) continue;
            insider_hands::acquaintance back = *asker;
            back.where = from;
            for_each_message(opened->plain, [&](wire::message const& m) {
                if (m.type != wire::message_type::ping) return;
                hands_.say_with(run, alias.short_id(), 1, ++hands_.counter_, back,
                                [&](wire::packet_writer& answer) { answer.ack(m.nonce, 1); });
            });
            return true;
        }
        return false;
    }
    [[nodiscard]] static insider_hands::acquaintance known(gossip::member_view const& m) {
        insider_hands::acquaintance made{m.id(), m.endpoint(), {}, m.incarnation(), m.state(), m.is_self()};
        copy_bytes(m.record().run_key(), made.run);
        return made;
    }
    void look(time_point now, gossip::outbox& out) {
        hands_.now = now;
        hands_.out_ = &out;
        hands_.members.clear();
        honest::for_each_member([&](gossip::member_view const& m) {
            hands_.members.push_back(known(m));
            if (m.is_self()) hands_.run_ = hands_.members.back().run;
        });
    }

    insider_deeds deeds_;
    insider_hands hands_;
    gossip::outbox inner_;
    std::vector<std::byte> copy_;
    time_point next_ = never;
};

/// A simulated cluster in which some nodes may be dishonest.
template <typename Policies>
using basic_insider_world = world<insider<Policies>>;
/// The same with peerkit's usual policies.
using insider_world = basic_insider_world<default_policies>;

/// Makes the nodes of an `insider_world`: from `nodes`, and dishonest if `deeds(birth)` returns deeds. See `insider`.
template <typename Policies>
struct with_insiders {
    basic_nodes<Policies> nodes{};                      ///< how all nodes are made
    std::function<insider_deeds(birth const&)> deeds{}; ///< what each does; may be empty

    /// Makes a node. This is what `world` calls.
    [[nodiscard]] std::unique_ptr<insider<Policies>> operator()(birth const& b) const {
        auto made = nodes.template make<insider<Policies>>(b);
        if (deeds) made->turn(deeds(b), nodes.network_key, nodes.network, ~b.rng_seed);
        return made;
    }
};
/// Deduces the policies from those of the nodes.
template <typename Policies, typename Deeds>
with_insiders(basic_nodes<Policies>, Deeds) -> with_insiders<Policies>;

namespace detail {
/// Up to `limits::accusers` names out of `all`, ascending, distinct.
[[nodiscard]] inline std::vector<short_id> forged_accusers(insider_hands& hands, short_id subject) {
    std::vector<short_id> names;
    for (int tries = 0; tries < 32 && names.size() < limits::accusers; ++tries) {
        short_id const one = hands.members[uniform(hands.rng, std::uint64_t{hands.members.size()})].id.short_id();
        if (one != subject && std::find(names.begin(), names.end(), one) == names.end()) names.push_back(one);
    }
    std::sort(names.begin(), names.end());
    return names;
}
} // namespace detail

/// Returns the deeds of a member that accuses all others of being suspect and dead, every `period`, to everyone. Each
/// accusation has as many forged accusers as it can hold.
[[nodiscard]] inline insider_deeds accuses_everyone(duration period = std::chrono::seconds{1}) {
    insider_deeds d;
    d.period = period;
    d.every_period = [](insider_hands& hands) {
        struct accusation {
            insider_hands::acquaintance const* whom;
            wire::message_type how;
            std::vector<short_id> names;
        };
        std::vector<accusation> all;
        for (auto const& m : hands.members) {
            if (m.is_self || m.state > membership::member_state::suspect) continue;
            all.push_back({&m, wire::message_type::suspect, detail::forged_accusers(hands, m.id.short_id())});
            all.push_back({&m, wire::message_type::dead, detail::forged_accusers(hands, m.id.short_id())});
        }
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            std::size_t next = 0;
            while (next < all.size()) {
                hands.say(to, [&](wire::packet_writer& packet) {
                    for (; next < all.size(); ++next) {
                        accusation const& a = all[next];
                        if (a.names.empty() || a.whom->id == to.id) continue;
                        if (!packet.accuse(a.how, a.whom->id.short_id(), a.whom->incarnation, a.names)) return;
                    }
                });
            }
        }
    };
    return d;
}

/// Returns the deeds of a member that answers indirect pings without pinging. It confirms members that may be dead if
/// `everybody_lives` is true, and otherwise denies members that may be alive.
[[nodiscard]] inline insider_deeds lies_as_helper(bool everybody_lives) {
    insider_deeds d;
    d.hears = [everybody_lives](insider_hands& hands, wire::message const& m, short_id sender, ip_endpoint const&) {
        if (m.type != wire::message_type::indirect_ping) return false;
        auto const* const asker = hands.find(sender);
        auto const* const subject = hands.find(m.subject);
        if (asker == nullptr) return true;
        hands.say(*asker, [&](wire::packet_writer& packet) {
            if (everybody_lives)
                packet.ack(m.nonce, subject != nullptr ? subject->incarnation : 1);
            else
                packet.nack(m.nonce);
        });
        return true;
    };
    return d;
}

/// Returns the deeds of a member that lies about whether it can reach others: it claims to reach all of them if
/// `everybody_lives` is true, and none otherwise.
[[nodiscard]] inline insider_deeds lies_as_witness(bool everybody_lives) {
    insider_deeds d;
    d.hears = [everybody_lives](insider_hands& hands, wire::message const& m, short_id sender, ip_endpoint const&) {
        if (m.type != wire::message_type::check) return false;
        if (auto const* const asker = hands.find(sender); asker != nullptr) {
            hands.say(*asker, [&](wire::packet_writer& packet) {
                if (everybody_lives)
                    packet.heard(m.nonce);
                else
                    packet.unheard(m.nonce);
            });
        }
        return true;
    };
    return d;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
