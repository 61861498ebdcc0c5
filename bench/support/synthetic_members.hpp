// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Members that exist only on the wire, and an engine that believes in them: what the dispatch benchmarks run on.
#ifndef PEERKIT_BENCH_SUPPORT_SYNTHETIC_MEMBERS_HPP
#define PEERKIT_BENCH_SUPPORT_SYNTHETIC_MEMBERS_HPP

#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/gossip/engine.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/wire/detail/broadcast_batch.hpp>

#include <algorithm>
#include <array>
#include <benchmark/benchmark.h>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace synthetic {

using namespace peerkit;

/// Ends the program: a benchmark that did not do its work must not report how fast it was.
inline void require(bool held, char const* what) {
    if (held) return;
    std::fprintf(stderr, "benchmark: %s\n", what);
    std::exit(1);
}
/// The value of a result that cannot be an error here.
template <typename T>
[[nodiscard]] T must(result<T>&& made, char const* what) {
    require(made.has_value(), what);
    return *std::move(made);
}

/// Leaves frames as they are: for figures that leave sealing out.
struct no_sealing {
    static constexpr std::uint8_t suite = wire::suites::xchacha20poly1305;
    [[nodiscard]] std::uint32_t key_id() const noexcept { return 1; }
    [[nodiscard]] bool knows(std::uint32_t id) const noexcept { return id == 1; }
    void seal(crypto::nonce_view, byte_view, byte_span) const noexcept {}
    [[nodiscard]] bool open(std::uint32_t, crypto::nonce_view, byte_view, byte_span) const noexcept { return true; }

    [[nodiscard]] result<crypto::plain_run> begin_run() const noexcept {
        static std::uint64_t runs = 0;
        return crypto::plain_run{{}, ++runs};
    }
    void seal(crypto::pair_key const&, crypto::nonce_view, byte_view, byte_span) const noexcept {}
    [[nodiscard]] bool open(crypto::pair_key const&, std::uint32_t, crypto::nonce_view, byte_view,
                            byte_span) const noexcept {
        return true;
    }
};
static_assert(crypto::check_frame_sealing<no_sealing>() && crypto::PairSealing<no_sealing>);

/// Signs cheaply and believes everything: for figures that leave signatures out.
class unchecked_identity {
public:
    explicit unchecked_identity(std::uint64_t seed) noexcept : of_{seed} {}
    [[nodiscard]] node_id id() const noexcept { return of_.id(); }
    [[nodiscard]] crypto::signature sign(byte_view message) const noexcept { return of_.sign(message); }
    [[nodiscard]] static bool verify(node_id const&, byte_view, byte_view) noexcept { return true; }

private:
    crypto::fake_identity of_;
};
static_assert(crypto::check_signing<unchecked_identity>());

template <typename Signing>
[[nodiscard]] Signing make_identity(std::uint64_t number) {
    if constexpr (std::is_same_v<Signing, crypto::ed25519_identity>) {
        std::array<std::byte, crypto::ed25519_identity::seed_size> seed{};
        seeded_rng words{number};
        for (std::size_t i = 0; i < seed.size(); i += 8) store_big(seed.data() + i, words());
        return must(crypto::ed25519_identity::from_seed(seed), "no identity");
    } else {
        return Signing{number};
    }
}

[[nodiscard]] inline network_id network() noexcept { return crypto::network_id_of("bench"); }

/// What a worker of some company's cluster says of itself: records of 200 to 215 bytes, every size as often.
[[nodiscard]] inline description describe(std::size_t number) {
    std::string const digits = std::to_string(1'000'000 + number).substr(1);
    auto const byte = [&](unsigned shift) { return static_cast<std::uint8_t>(number >> shift & 0xffU); };
    description d;
    d.name = "worker-" + digits;
    d.api_port = 8000;
    d.version = "2.14.3";
    d.addresses = {
        {ip_address::v4(10, byte(16), byte(8), byte(0)), 9000, address_kind::local},
        {ip_address::v4(100, static_cast<std::uint8_t>(64 + byte(16)), byte(8), byte(0)), 9000, address_kind::overlay}};
    d.roles = {"worker"};
    d.labels = {{"rack", digits}, {"zone", "eu-west-1a"}};
    d.services = {{"tasks", 7100, std::string{"build=0123456789abcdef"}.substr(0, 6 + number % 16)}};
    return d;
}

/// Returns the number of the member to which `describe` has given this address.
[[nodiscard]] inline std::size_t number_at(ip_address const& where) {
    return load_big<std::uint32_t>(where.bytes().data()) & 0x3fffffU;
}

/// One member: its record, its endpoint, and what it needs to speak.
struct peer {
    std::vector<std::byte> record;
    node_id id;
    short_id key{};
    ip_endpoint from;
    std::uint64_t incarnation = 0;
    std::uint64_t frames = 0;
    crypto::run_key run{};   ///< none: it only exists in what others say of it
    crypto::pair_key pair{}; ///< what it shares with the engine

    [[nodiscard]] byte_view bytes() const noexcept { return record; }
};

/// The run of all members of a benchmark. One will do: their ids make the keys that they share with the engine differ.
template <typename Sealing>
class common_run {
public:
    explicit common_run(Sealing const& sealing) : key_{must(run_.begin(sealing, {}, 1), "no run")} {}

    [[nodiscard]] crypto::run_key const& key() const noexcept { return key_; }
    /// The members get to know the node with that record.
    void meet(std::span<peer> members, wire::record_view const& node) const {
        for (peer& p : members)
            require(run_.agree(network(), p.id, {node.id(), node.run_key()}, p.pair), "no key for a pair");
    }

private:
    crypto::detail::pairing<Sealing> run_;
    crypto::run_key key_;
};

/// @param only the one address of a member that nodes with sockets learn of
template <typename Signing>
void announce(peer& p, std::size_t number, std::uint64_t incarnation, ip_endpoint const& only = {}) {
    Signing const identity = make_identity<Signing>(number);
    description d = describe(number);
    if (only) {
        d.gossip_port = only.port;
        d.addresses = {{only.address, 0, address_kind::local}};
    }
    require(normalize(d).has_value(), "the description is not valid");
    std::array<std::byte, limits::record> room;
    auto const run = wire::run_block{2, 2, p.run}.encode();
    // Without this block, a node would keep the state that members of release 0.4 need.
    constexpr auto batches = wire::detail::batch_layout::block;
    std::array<std::byte, wire::run_block::whole + batches.size()> blocks{};
    std::ranges::copy(batches, std::ranges::copy(run, blocks.begin()).out);
    auto const record = must(crypto::sign_record(identity, network(), d, incarnation, false, room,
                                                 p.run == crypto::run_key{} ? byte_view{} : byte_view{blocks}),
                             "no record");
    p.record.assign(record.bytes().begin(), record.bytes().end());
    p.id = record.id();
    p.key = record.short_id();
    p.from = record.first_endpoint();
    p.incarnation = incarnation;
}

template <typename Signing>
[[nodiscard]] std::vector<peer> make_peers(std::size_t count, crypto::run_key const& run = {}) {
    std::vector<peer> made(count);
    for (std::size_t i = 0; i < count; ++i) {
        made[i].run = run;
        announce<Signing>(made[i], i + 1, 1);
    }
    return made;
}

/// Frames as they arrive, one behind the other.
class frames {
public:
    struct one {
        std::size_t offset, size;
        ip_endpoint from;
        crypto::pair_key key;
    };

    void clear() {
        bytes_.clear();
        frames_.clear();
    }
    [[nodiscard]] std::size_t size() const noexcept { return frames_.size(); }
    [[nodiscard]] byte_span operator[](std::size_t i) noexcept {
        return byte_span{bytes_}.subspan(frames_[i].offset, frames_[i].size);
    }
    [[nodiscard]] ip_endpoint const& from(std::size_t i) const noexcept { return frames_[i].from; }

    /// What the sender shares with the receiver.
    [[nodiscard]] crypto::pair_key const& key(std::size_t i) const noexcept { return frames_[i].key; }

    /// A datagram of `by` to the engine, whose messages `fill` writes.
    template <typename Sealing, typename Fill>
    void add(Sealing const& sealing, peer& by, Fill&& fill) {
        std::array<std::byte, limits::datagram> room;
        wire::packet_writer packet{byte_span{room}.subspan(wire::envelope::head, limits::packet)};
        fill(packet);
        keep(crypto::seal_paired(sealing, by.pair, next_head(by), room, packet.size()), by);
    }
    /// The answers of `by` to the pings in a datagram that the engine has sent to it.
    template <typename Sealing>
    void add_acks(Sealing const& sealing, peer& by, byte_view datagram) {
        std::vector<std::byte> frame(datagram.begin(), datagram.end());
        auto const opened = must(crypto::open_paired(sealing, by.pair, frame), "an answer does not open");
        auto messages = must(wire::packet_view::parse(opened.plain), "no packet").messages();
        for (wire::message m; messages.next(m);) {
            if (m.type != wire::message_type::ping) continue;
            add(sealing, by, [&](wire::packet_writer& packet) { packet.ack(m.nonce, by.incarnation); });
        }
    }
    /// The first datagram of `by` to a node that does not know it yet (docs/internals/wire.md, "Call").
    template <typename Sealing>
    void add_call(Sealing const& sealing, peer& by, node_id const& to) {
        std::array<std::byte, limits::datagram> room;
        wire::packet_writer packet{byte_span{room}.subspan(wire::envelope::head, limits::packet)};
        packet.announce(by.bytes());
        packet.hello(1, by.incarnation);
        byte_span const proof = packet.body(wire::message_type::proof, 400);
        proof.front() = std::byte{1}; // `no_sealing` leaves it, and engines take no proof of zeros
        wire::envelope head = next_head(by);
        head.suite = Sealing::suite;
        head.key_id = sealing.key_id();
        head.encode(byte_span{room}.template first<wire::envelope::head>());
        wire::additional_data const ad{room, network(), to, true, nullptr};
        crypto::detail::pairing<Sealing>::seal(sealing, by.pair, wire::nonce_of(room), ad.bytes(),
                                               proof.first(wire::envelope::tail));
        keep(crypto::seal_frame(sealing, head, network(), {}, nullptr, room, packet.size()), by);
    }

private:
    [[nodiscard]] static wire::envelope next_head(peer& by) noexcept {
        wire::envelope head;
        head.sender = by.key;
        head.session = 1;
        head.counter = ++by.frames;
        head.random = head.counter * 0x9e3779b97f4a7c15ULL;
        return head;
    }
    void keep(byte_view frame, peer const& by) {
        frames_.push_back({bytes_.size(), frame.size(), by.from, by.pair});
        bytes_.insert(bytes_.end(), frame.begin(), frame.end());
    }

    std::vector<std::byte> bytes_;
    std::vector<one> frames_;
};

/// The `lan` numbers, but with nothing scheduled: what is measured is dispatch, without a timer in between.
[[nodiscard]] inline gossip::tunables without_timers(std::size_t max_members) {
    gossip::tunables t = gossip::lan();
    t.probe_period = t.exchange_period = t.contact_period = t.stream_timeout = std::chrono::hours{10'000};
    t.tombstone_time = std::chrono::hours{40'000};
    t.retransmit_factor = 1; // the queue is empty sooner after loading
    t.max_members = max_members;
    return t;
}

/// An engine with its outbox and its clock.
template <typename Signing, typename Sealing>
class node {
public:
    using engine_type = gossip::engine<gossip::policies<Signing, Sealing, crypto::secure_rng>>;

    node(Sealing sealing, std::size_t max_members)
        : engine_{make_identity<Signing>(0),
                  std::move(sealing),
                  must(crypto::secure_rng::make(), "no entropy"),
                  {network(), describe(0), without_timers(max_members), 1}} {
        require(engine_.start(now_, out_).has_value(), "the engine did not start");
        out_.clear();
    }

    [[nodiscard]] engine_type& engine() noexcept { return engine_; }
    [[nodiscard]] gossip::counters const& counters() const noexcept { return engine_.counters(); }
    [[nodiscard]] node_id const& id() const noexcept { return engine_.id(); }
    [[nodiscard]] wire::record_view record() const { return engine_.find(id())->record(); }

    /// Takes in every frame, `gap` apart, as `net::node` does with those that it receives at once.
    void receive(frames& arrived, duration gap = std::chrono::microseconds{10}) {
        std::size_t const count = arrived.size();
        auto const bytes_at = [&](std::size_t i) { return i < count ? arrived[i] : byte_span{}; };
        for (std::size_t i = 0; i < count; ++i) {
            now_ += gap;
            engine_.expect_following(bytes_at(i + 1), bytes_at(i + 2));
            engine_.on_datagram(arrived[i], arrived.from(i), now_, out_);
            out_.clear();
        }
    }
    /// Lets gossip run until no update is left to spread.
    void settle() {
        while (engine_.queued() != 0) {
            now_ = std::max(now_, engine_.next_deadline());
            engine_.on_tick(now_, out_);
            out_.clear();
        }
    }
    /// Brings what is held of the members back into the caches, as in a node that has just been at work.
    void warm() const {
        unsigned sum = 0;
        engine_.for_each_member([&](gossip::member_view const& m) {
            for (std::byte const b : m.record().bytes()) sum += std::to_integer<unsigned>(b);
        });
        benchmark::DoNotOptimize(sum);
    }
    /// Tells the engine of all members and lets the news die down.
    void learn(Sealing const& sealing, std::span<peer> members) {
        tell(sealing, members);
        for (peer& p : members) prove(sealing, p);
        settle();
    }
    /// The member answers the question that the engine asks at its address.
    void prove(Sealing const& sealing, peer& p) {
        frames asking, answering;
        asking.add(sealing, p, [&](wire::packet_writer& packet) { packet.ping(1, p.incarnation); });
        now_ += std::chrono::microseconds{100};
        engine_.on_datagram(asking[0], p.from, now_, out_);
        for (std::size_t i = 0; i < out_.size(); ++i) {
            if (out_[i].kind != gossip::action_kind::send_datagram) continue;
            answering.add_acks(sealing, p, out_[i].bytes);
        }
        out_.clear();
        require(answering.size() == 1, "the engine did not ask at a member's address");
        receive(answering);
    }
    void tell(Sealing const& sealing, std::span<peer> members) {
        frames arrived;
        arrived.add_call(sealing, members[0], id());
        announce_all(arrived, sealing, members);
        // Signature checks are rationed: at this pace none is refused.
        receive(arrived, std::chrono::milliseconds{1});
        require(engine_.known_count() >= members.size() + 1, "members are missing");
    }
    /// Datagrams with as many announcements each as fit. The first member sends the first one, a member that was
    /// announced in the one before each of the others.
    static void announce_all(frames& to, Sealing const& sealing, std::span<peer> members) {
        for (std::size_t at = 0; at < members.size();) {
            to.add(sealing, members[at == 0 ? 0 : at - 1], [&](wire::packet_writer& packet) {
                while (at < members.size() && packet.announce(members[at].bytes())) ++at;
            });
        }
    }

private:
    engine_type engine_;
    gossip::outbox out_;
    time_point now_{std::chrono::hours{1}};
};

} // namespace synthetic

#endif
