// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A single-engine test fixture with relays and members behind NAT.
#ifndef PEERKIT_TESTS_SUPPORT_RELAY_STAGE_HPP
#define PEERKIT_TESTS_SUPPORT_RELAY_STAGE_HPP

#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <support/compiled_stage.hpp>

namespace tests {

inline peerkit::ip_endpoint public_address(std::uint8_t router) {
    return {peerkit::ip_address::v4(198, 51, 100, router), 4000};
}

/// Makes the puppet's next record announce that it is behind NAT.
inline void put_behind_nat(puppet& p, peerkit::wire::detail::hidden_block const& block = {}) {
    p.more_blocks.resize(peerkit::wire::detail::hidden_block::most_bytes);
    p.more_blocks.resize(block.write(p.more_blocks));
}

/// Wraps a frame in a `relayed` message, which is the same on both hops.
inline bytes wrapped(peerkit::short_id receiver, peerkit::byte_view frame, bool is_probe = false) {
    using peerkit::wire::detail::relayed_frame;
    bytes packet(relayed_frame::head);
    packet.insert(packet.end(), frame.begin(), frame.end());
    relayed_frame{receiver, is_probe}.write_head(packet);
    return packet;
}

/// Probes and anti-entropy are rare here, so a test sees only the packets that it causes.
struct relay_stage : basic_stage<fake_engine> {
    explicit relay_stage(bool is_relay = false, peerkit::gossip::relay_limits const& rate_limits = {})
        : basic_stage<fake_engine>{options_of(is_relay, rate_limits)} {
        polite = false;
        REQUIRE(start());
    }

    puppet& add_relay(std::uint64_t seed) {
        puppet& p = add(seed);
        p.self.capabilities = {std::string{peerkit::gossip::relay_capability}};
        announce(p);
        prove(p);
        return p;
    }
    /// Adds a member that has never contacted the engine. Its record arrives from `introducer`.
    puppet& add_behind_nat(std::uint64_t seed, puppet& introducer, peerkit::wire::detail::hidden_block const& block) {
        puppet& p = add(seed);
        put_behind_nat(p, block);
        deliver(introducer, [&](auto& packet) { packet.announce(p.record()); });
        return p;
    }
    /// Delivers a packet from `from` as forwarded by `relay`.
    template <typename Fill>
    std::vector<sent_datagram> deliver_through(puppet& relay, puppet& from, Fill&& fill) {
        peerkit::node_id const& self = machine().id();
        bytes const packet = wrapped(self.short_id(), from.datagram(self, std::forward<Fill>(fill)));
        return deliver_raw(relay.datagram_of(self, packet), relay.where);
    }
    /// The decrypted messages that the engine has sent to `receiver` through `relay`.
    [[nodiscard]] std::vector<heard> sent_through(puppet const& relay, puppet const& receiver) const {
        std::vector<heard> all;
        for (sent_datagram const& datagram : sent_to(relay)) {
            heard const* const outer = datagram.find(message_type::relayed);
            if (outer == nullptr) continue;
            bytes frame(outer->record.begin() + 9, outer->record.end());
            auto const opened =
                peerkit::crypto::open_paired(receiver.keys.sealing, receiver.pair_with(machine().id()), frame);
            if (!opened) continue;
            for (heard& message : read_messages(opened->plain)) all.push_back(std::move(message));
        }
        return all;
    }
    void send_message_to(puppet const& p) {
        REQUIRE(call([&](auto& engine, auto, auto& out) {
            return engine.send_message(p.id(), "t", peerkit::as_bytes("x"), out);
        }));
    }
    [[nodiscard]] peerkit::gossip::member_path path(puppet const& p) const {
        return machine().path_to(p.key()).value();
    }

private:
    static options options_of(bool is_relay, peerkit::gossip::relay_limits const& rate_limits) {
        peerkit::gossip::tunables t = quiet();
        t.stream_timeout = t.probe_period;
        options settings = with(t);
        settings.relay_limits = rate_limits;
        settings.self = description_of(own_seed);
        if (is_relay) settings.self.capabilities = {std::string{peerkit::gossip::relay_capability}};
        return settings;
    }
};

[[nodiscard]] inline heard const* first_of(std::vector<heard> const& all, message_type type) {
    auto const found = std::find_if(all.begin(), all.end(), [&](heard const& message) { return message.type == type; });
    return found == all.end() ? nullptr : &*found;
}

} // namespace tests

#endif
