// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Thousands of cheap members for one node under test, on Linux. Each is a real `gossip::engine` with its own loopback
// address that knows only that node. They share a socket, answer pings, and run their timers only on request.
#ifndef PEERKIT_BENCH_SUPPORT_CROWD_HPP
#define PEERKIT_BENCH_SUPPORT_CROWD_HPP

#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/gossip/engine.hpp>
#include <peerkit/node.hpp>

#include <arpa/inet.h>
#include <array>
#include <cstring>
#include <functional>
#include <memory>
#include <poll.h>
#include <string>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

#include "support/process.hpp"

namespace crowd {

using namespace peerkit;
using namespace std::chrono_literals;
using live::require;
using net::or_throw;

inline crypto::network_key test_key() {
    std::array<std::byte, 32> secret{std::byte{7}};
    return or_throw(crypto::network_key::from_bytes(secret));
}

inline net::node_config on_loopback(std::string name) {
    net::node_config config;
    config.key = test_key();
    config.self.name = std::move(name);
    config.listen = {.address = ip_address::v4(127, 0, 0, 1), .port = 0};
    return config;
}

/// A node that neither probes nor gossips, so that only the measured work uses the CPU.
inline net::node_config quiet_config() {
    net::node_config config = on_loopback("tested");
    gossip::tunables& t = config.tunables;
    t.probe_period = t.exchange_period = t.exchange_least = t.contact_period = t.stream_timeout = 1000h;
    t.gossip_interval = t.eager_interval = 1000h;
    t.tombstone_time = 4000h;
    t.verifies_per_second = t.entry_verifies_per_second = 1'000'000;
    return config;
}

inline std::string name_of(std::size_t i) { return "worker-" + std::to_string(1'000'000 + i).substr(1); }

/// Every member offers `tasks`. The first three also offer `web` and have the role `db`.
inline description describe(std::size_t i) {
    description d{.name = name_of(i), .api_port = 8000, .version = "2.14.3", .roles = {"worker"}};
    d.labels = {{"rack", "r" + std::to_string(i / 40)}, {"weight", "10"}, {"zone", std::string{"eu-1"} + "abc"[i % 3]}};
    d.services = {{"tasks", 7100, "build=0123456789", service_health::passing}};
    if (i < 3) {
        d.roles.push_back("db");
        d.services.push_back({"web", 80, "", service_health::passing});
    }
    return d;
}

class members {
public:
    using engine = gossip::engine<net::node::policies>;

    /// @param port of the node under test, on 127.0.0.1
    /// @param run_tested lets that node work, if it shares this thread
    explicit members(
        std::uint16_t port, std::function<void()> run_tested = [] {})
        : tested_{ip_address::v4(127, 0, 0, 1), port}, run_tested_{std::move(run_tested)} {
        int const on = 1, buffer = 8 << 20;
        setsockopt(socket_, SOL_SOCKET, SO_RCVBUF, &buffer, sizeof buffer);
        setsockopt(socket_, IPPROTO_IP, IP_PKTINFO, &on, sizeof on);
        setsockopt(socket_, SOL_SOCKET, SO_RCVBUFFORCE, &buffer, sizeof buffer); // root may exceed rmem_max
        setsockopt(socket_, SOL_SOCKET, SO_BINDTODEVICE, "lo", 2);
        sockaddr_in local{};
        local.sin_family = AF_INET;
        socklen_t size = sizeof local;
        require(bind(socket_, reinterpret_cast<sockaddr*>(&local), size) == 0, "no socket");
        getsockname(socket_, reinterpret_cast<sockaddr*>(&local), &size);
        port_ = ntohs(local.sin_port);
    }
    members(members const&) = delete;
    members& operator=(members const&) = delete;
    ~members() { close(socket_); }

    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] node_id const& id(std::size_t i) const { return all_[i]->logic.id(); }

    /// Creates members in advance, so that their memory does not lie between the tested node's own allocations.
    void reserve(std::size_t count) {
        for (std::size_t i = all_.size(); i < count; ++i) {
            engine::options options;
            options.network = crypto::network_id_of("peerkit");
            options.self = describe(i);
            options.self.addresses = {{address_of(i)}};
            options.self.gossip_port = port_;
            options.tunables.max_members = 2;
            options.tunables.probe_period = options.tunables.exchange_period = options.tunables.exchange_least =
                options.tunables.contact_period = options.tunables.stream_timeout = 1h;
            all_.push_back(std::make_unique<member>(std::move(options)));
            or_throw(all_[i]->logic.start(now(), out_));
            out_.clear();
        }
    }
    /// Adds members, each of which introduces itself to the node under test.
    void grow_to(std::size_t count) {
        reserve(count);
        for (; size_ < count; ++size_) {
            engine& logic = all_[size_]->logic;
            if (record_.empty()) learn_record(logic);
            or_throw(logic.introduce(record_, now(), out_));
            or_throw(logic.measure(tested_id_, now(), out_));
            logic.on_tick(now(), out_);
            send_output(size_);
            if (size_ % 16 == 15) serve(0);
        }
        serve(5);
    }
    /// Makes a member announce a new value of a label.
    void relabel(std::size_t i) {
        description changed = all_[i]->logic.self();
        or_throw(set_label(changed, "turn", std::to_string(++turns_)));
        or_throw(all_[i]->logic.update(std::move(changed), now(), out_));
        gossip_once(i);
    }
    void put(std::size_t i, std::string const& key, std::string const& value) {
        or_throw(all_[i]->logic.put(key, as_bytes(value), now()));
        gossip_once(i);
    }
    void leave(std::size_t i) {
        all_[i]->logic.leave(now(), out_);
        gossip_once(i);
    }
    /// Answers datagrams until none has arrived for this long, or for a few thousand datagrams.
    void serve(int quiet_ms) {
        for (int left = 4096; left > 0; --left) {
            run_tested_();
            pollfd readable{socket_, POLLIN, 0};
            if (poll(&readable, 1, quiet_ms) != 1) return;
            receive();
        }
    }

private:
    struct member {
        explicit member(engine::options options)
            : logic{or_throw(crypto::ed25519_identity::generate()), crypto::xchacha_sealing{test_key()},
                    or_throw(crypto::secure_rng::make()), std::move(options)} {}
        engine logic;
    };
    static constexpr std::uint32_t first_address = 0x7f010001; // 127.1.0.1

    static ip_address address_of(std::size_t i) {
        std::uint32_t const address = htonl(first_address + static_cast<std::uint32_t>(i));
        return ip_address::from_bytes(std::as_bytes(std::span{&address, 1}));
    }
    [[nodiscard]] time_point now() const { return system_steady_clock{}.now() + skipped_; }

    void learn_record(engine& first) {
        for (int tries = 0; first.alive_count() < 2; ++tries) {
            require(tries < 100, "the node does not answer");
            first.hello(tested_, now(), out_);
            send_output(0);
            serve(50);
        }
        first.for_each_member([&](gossip::member_view const& m) {
            if (m.is_self()) return;
            tested_id_ = m.id();
            record_.assign(m.record().bytes().begin(), m.record().bytes().end());
        });
    }
    void gossip_once(std::size_t i) {
        skipped_ += 250ms;
        all_[i]->logic.on_tick(now(), out_);
        send_output(i);
    }
    void send_output(std::size_t i) {
        for (std::size_t n = 0; n < out_.size(); ++n) {
            gossip::action const action = out_[n];
            if (action.kind == gossip::action_kind::send_datagram) send(i, action.to.port, action.bytes);
            if (action.kind == gossip::action_kind::open_stream)
                all_[i]->logic.on_stream_closed(action.stream, std::nullopt, now(), out_);
        }
        out_.clear();
    }
    void send(std::size_t from, std::uint16_t port, byte_view datagram) {
        sockaddr_in to{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
        iovec data{const_cast<std::byte*>(datagram.data()), datagram.size()};
        alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in_pktinfo))> control{};
        msghdr message{&to, sizeof to, &data, 1, control.data(), control.size(), 0};
        *CMSG_FIRSTHDR(&message) = {CMSG_LEN(sizeof(in_pktinfo)), IPPROTO_IP, IP_PKTINFO};
        in_pktinfo const source{0, {htonl(first_address + static_cast<std::uint32_t>(from))}, {}};
        std::memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message)), &source, sizeof source);
        sendmsg(socket_, &message, 0);
    }
    void receive() {
        std::array<std::byte, 2048> buffer{};
        sockaddr_in from{};
        iovec data{buffer.data(), buffer.size()};
        alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in_pktinfo))> control{};
        msghdr message{&from, sizeof from, &data, 1, control.data(), control.size(), 0};
        ssize_t const size = recvmsg(socket_, &message, MSG_DONTWAIT);
        if (size <= 0) return;
        in_pktinfo called{};
        std::memcpy(&called, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof called);
        std::size_t const i = ntohl(called.ipi_addr.s_addr) - first_address;
        if (i >= all_.size()) return;
        all_[i]->logic.on_datagram(byte_span{buffer}.first(static_cast<std::size_t>(size)),
                                   {ip_address::v4(127, 0, 0, 1), ntohs(from.sin_port)}, now(), out_);
        send_output(i);
    }

    ip_endpoint tested_;
    node_id tested_id_;
    std::vector<std::byte> record_;
    std::function<void()> run_tested_;
    int socket_ = socket(AF_INET, SOCK_DGRAM, 0);
    std::uint16_t port_ = 0;
    std::vector<std::unique_ptr<member>> all_;
    std::size_t size_ = 0; ///< of those that have joined
    gossip::outbox out_;
    duration skipped_{};
    unsigned turns_ = 0;
};

} // namespace crowd

#endif
