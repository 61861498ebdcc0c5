// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What an idle member costs in memory, bytes and processor time, with 100 to 100,000 members.
//
// One engine runs in virtual time, with real encryption. This program plays all other members, because 100,000 engines
// that know each other fit into no machine. Sockets and the waking of a thread are not counted: see bench_live.
#include <support/count_allocations.hpp>
#include <support/measure.hpp>
#include <support/synthetic_members.hpp>

#include <peerkit/crypto/key_ring.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace {

using namespace peerkit;
using namespace std::chrono_literals;
using synthetic::must;
using synthetic::peer;
using synthetic::require;

class idle_member {
public:
    explicit idle_member(std::size_t members)
        : others_{synthetic::make_peers<synthetic::unchecked_identity>(members - 1, run_.key())},
          held_before_{measure::held()},
          engine_{synthetic::unchecked_identity{0},
                  crypto::xchacha_sealing{key_},
                  must(crypto::secure_rng::make(), "no entropy"),
                  {synthetic::network(), synthetic::describe(0), gossip::for_cluster(members, 0), 1}} {
        require(engine_.start(now_, out_).has_value(), "the engine did not start");
        for (peer const& p : others_) {
            require(engine_.introduce(p.bytes(), now_, out_).has_value(), "the engine refused a member");
            out_.clear();
        }
    }

    struct cost {
        double kilobytes, bytes_per_s, microseconds_per_s;
    };
    [[nodiscard]] cost run_for(std::chrono::seconds time) {
        std::uint64_t const bytes_before = engine_.counters().bytes_sent;
        spent_ = 0;
        for (time_point const end = now_ + time; now_ < end;) step();
        require(engine_.alive_count() == others_.size() + 1 && engine_.counters().probes_failed == 0,
                "a probe has failed");
        auto const seconds = static_cast<double>(time.count());
        return {static_cast<double>(measure::held() - held_before_) / 1e3,
                static_cast<double>(engine_.counters().bytes_sent - bytes_before) / seconds, spent_ * 1e6 / seconds};
    }

private:
    void step() {
        now_ = std::max(now_, std::min(engine_.next_deadline(), next_ping_));
        if (now_ >= next_ping_) {
            next_ping_ = now_ + engine_.numbers().probe_period;
            send(others_.front(), [](wire::packet_writer& packet) { packet.ping(1, 1); });
        } else {
            spent_ += measure::seconds([this] { engine_.on_tick(now_, out_); });
        }
        while (answer_all()) {
            synthetic::frames arrived = std::exchange(answers_, {});
            spent_ += measure::seconds([&] {
                for (std::size_t i = 0; i < arrived.size(); ++i)
                    engine_.on_datagram(arrived[i], arrived.from(i), now_, out_);
            });
        }
    }
    /// Returns false if no member has anything to say.
    [[nodiscard]] bool answer_all() {
        for (std::size_t i = 0; i < out_.size(); ++i) {
            if (out_[i].kind != gossip::action_kind::send_datagram) continue;
            peer& to = met(others_[synthetic::number_at(out_[i].to.address) - 1]);
            std::vector<std::byte> frame(out_[i].bytes.begin(), out_[i].bytes.end());
            auto const opened = crypto::open_paired(sealing_, to.pair, frame);
            if (!opened) continue; // a new node also introduces itself, which these members do not need
            auto messages = must(wire::packet_view::parse(opened->plain), "no packet").messages();
            for (wire::message m; messages.next(m);) answer(to, m);
        }
        out_.clear();
        return answers_.size() != 0;
    }
    void answer(peer& by, wire::message const& m) {
        if (m.type == wire::message_type::ping)
            send(by, [&](wire::packet_writer& packet) { packet.ack(m.nonce, by.incarnation); });
        if (m.type != wire::message_type::digest || m.digest().kind != wire::digest_kind::ask) return;
        // All members hold the same, and ask as often as this one does.
        auto const same = [held = m.digest()](wire::digest_kind kind) {
            return [=](wire::packet_writer& packet) { packet.digest(kind, held.members, held.sum, 0); };
        };
        send(by, same(wire::digest_kind::answer));
        send(others_[static_cast<std::size_t>(uniform(random_, std::uint64_t{others_.size()}))],
             same(wire::digest_kind::ask));
    }
    template <typename Fill>
    void send(peer& by, Fill&& fill) {
        answers_.add(sealing_, met(by), std::forward<Fill>(fill));
    }
    [[nodiscard]] peer& met(peer& p) const {
        if (p.pair == crypto::pair_key{}) run_.meet(std::span{&p, 1}, engine_.find(engine_.id())->record());
        return p;
    }

    crypto::network_key key_ = must(crypto::network_key::generate(), "no network key");
    crypto::xchacha_sealing sealing_{key_};
    synthetic::common_run<crypto::xchacha_sealing> run_{sealing_};
    std::vector<peer> others_;
    std::size_t held_before_;
    gossip::engine<gossip::policies<synthetic::unchecked_identity, crypto::xchacha_sealing, crypto::secure_rng>>
        engine_;
    gossip::outbox out_;
    synthetic::frames answers_;
    seeded_rng random_{1};
    time_point now_{1h}, next_ping_{1h};
    double spent_ = 0;
};

} // namespace

int main() {
    for (std::size_t const members : {100U, 1'000U, 10'000U, 100'000U}) {
        idle_member one{members};
        (void)one.run_for(30min); // until it compares as seldom as it does for ever
        auto const taken = one.run_for(4h);
        std::printf("%zu members: %.0f kB of memory; each second %.0f bytes and %.1f us of processor\n", members,
                    taken.kilobytes, taken.bytes_per_s, taken.microseconds_per_s);
        std::string const key = "growth." + std::to_string(members);
        measure::report(key + ".memory_kb", taken.kilobytes);
        measure::report(key + ".bytes_per_s", taken.bytes_per_s);
        measure::report(key + ".cpu_us_per_s", taken.microseconds_per_s);
    }
}
