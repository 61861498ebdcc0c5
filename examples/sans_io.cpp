// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node without Asio: a loop around poll() carries out the actions of the node's logic.
// Its network has no key, so it listens only on loopback.
//
//   sans_io 9100
//   sans_io 9101 9100    # in a second terminal
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/open_network.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/node/node_logic.hpp>
#include <peerkit/wire/stream.hpp>

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <map>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

using namespace peerkit;

namespace {

using policies = gossip::policies<crypto::ed25519_identity, crypto::open_sealing, crypto::secure_rng>;
using logic_type = node::node_logic<policies>;

volatile std::sig_atomic_t interrupted = 0;

void note_interrupt(int) { interrupted = 1; }

time_point now() { return system_steady_clock{}.now(); }

[[noreturn]] void throw_errno(char const* call) { throw std::system_error{errno, std::generic_category(), call}; }

ip_endpoint on_loopback(std::string const& port_text) {
    auto const port = parse_port(port_text);
    if (!port || *port == 0) {
        throw std::runtime_error{'"' + port_text + "\" is not a port: write a number from 1 to 65535"};
    }
    return {ip_address::v4(127, 0, 0, 1), *port};
}

/// An IPv4 endpoint in the form of the socket API.
struct socket_address {
    sockaddr_in value{};
    socklen_t size = sizeof(sockaddr_in);

    socket_address() = default;
    explicit socket_address(ip_endpoint const& endpoint) {
        value.sin_family = AF_INET;
        value.sin_port = htons(endpoint.port);
        copy_bytes(endpoint.address.bytes(), std::as_writable_bytes(std::span{&value.sin_addr, 1}));
    }

    sockaddr* data() { return reinterpret_cast<sockaddr*>(&value); }

    ip_endpoint endpoint() const {
        auto const address = ip_address::from_bytes(std::as_bytes(std::span{&value.sin_addr, 1}));
        return {address, ntohs(value.sin_port)};
    }
};

void make_non_blocking(int socket) {
    if (::fcntl(socket, F_SETFL, O_NONBLOCK) != 0) throw_errno("fcntl");
}

/// @param type SOCK_DGRAM or SOCK_STREAM
int bound_socket(int type, ip_endpoint const& local) {
    int const socket = ::socket(AF_INET, type, 0);
    if (socket < 0) throw_errno("socket");
    make_non_blocking(socket);
    socket_address address{local};
    if (::bind(socket, address.data(), address.size) != 0) throw_errno("bind");
    return socket;
}

/// Returns a socket that has begun to connect, or nothing. poll() reports later whether it has succeeded.
std::optional<int> begin_connecting(ip_endpoint const& remote) {
    int const socket = ::socket(AF_INET, SOCK_STREAM, 0);
    if (socket < 0) return std::nullopt;
    make_non_blocking(socket);
    socket_address address{remote};
    if (::connect(socket, address.data(), address.size) != 0 && errno != EINPROGRESS) {
        ::close(socket);
        return std::nullopt;
    }
    return socket;
}

/// A TCP connection, which the logic calls a stream.
struct connection {
    int socket = -1;
    bool connecting = false;
    bool closing = false; ///< the logic has closed the stream; the socket stays until `unsent` is empty
    std::vector<std::byte> unsent{};
    wire::frame_splitter received{};
    std::optional<error> problem{}; ///< why `received` has refused a frame
};

/// Owns the sockets. Gives what arrives to the logic, and carries out the actions that the logic puts into the outbox.
class event_loop {
public:
    event_loop(logic_type& logic, ip_endpoint const& local, std::vector<discovery::candidate> peers)
        : logic_{logic}, peers_{std::move(peers)}, udp_{bound_socket(SOCK_DGRAM, local)},
          listener_{bound_socket(SOCK_STREAM, local)} {
        if (::listen(listener_, 16) != 0) throw_errno("listen");
    }

    /// Runs the node until it has left.
    void run() {
        net::or_throw(logic_.start(now(), outbox_));
        bool leaving = false;
        while (logic_.running()) {
            if (interrupted != 0 && !leaving) {
                leaving = true;
                logic_.leave(now(), outbox_);
            }
            if (logic_.next_deadline() <= now()) logic_.on_tick(now(), outbox_);
            carry_out_actions();
            poll_once();
        }
    }

private:
    // ---- From the logic to the sockets ----

    void carry_out_actions() {
        // An action may call the logic, which adds more actions. So this loop uses an index, and copies each action.
        for (std::size_t i = 0; i < outbox_.size(); ++i) {
            carry_out(outbox_[i]);
        }
        outbox_.clear();
    }

    void carry_out(gossip::action action) {
        using enum gossip::action_kind;
        switch (action.kind) {
        case send_datagram: return send(action.to, action.bytes);
        case open_stream: return open(action.stream, action.to);
        case send_frame: return enqueue(action.stream, action.bytes);
        case close_stream: return close_when_sent(action.stream);
        case run_discovery: return logic_.on_candidates(peers_, now(), outbox_);
        case notify: return print(*action.what);
        default: return; // this program stores nothing, looks up no names and handles no messages
        }
    }

    void send(ip_endpoint const& to, byte_view datagram) {
        socket_address address{to};
        ssize_t const sent = ::sendto(udp_, datagram.data(), datagram.size(), 0, address.data(), address.size);
        if (sent < 0) std::perror("sendto"); // the protocol tolerates a lost datagram
    }

    void open(gossip::stream_id id, ip_endpoint const& to) {
        auto const socket = begin_connecting(to);
        if (socket) {
            connections_[id] = {.socket = *socket, .connecting = true};
        } else {
            logic_.on_stream_closed(id, std::nullopt, now(), outbox_);
        }
    }

    void enqueue(gossip::stream_id id, byte_view frame) {
        auto const found = connections_.find(id);
        if (found == connections_.end()) return;
        auto& unsent = found->second.unsent;
        unsent.insert(unsent.end(), frame.begin(), frame.end());
    }

    void close_when_sent(gossip::stream_id id) {
        auto const found = connections_.find(id);
        if (found == connections_.end()) return;
        found->second.closing = true;
    }

    void print(gossip::event const& event) const {
        std::string const kind{to_string(event.kind)};
        std::string const subject = to_string(event.subject.short_id());
        std::printf("%s %s: %zu alive\n", kind.c_str(), subject.c_str(), logic_.alive_count());
        std::fflush(stdout);
    }

    // ---- From the sockets to the logic ----

    /// Waits for a socket or for the next deadline of the logic, and serves the sockets that are ready.
    void poll_once() {
        std::vector<pollfd> watched{{udp_, POLLIN, 0}, {listener_, POLLIN, 0}};
        std::size_t const first_connection = watched.size();
        std::vector<gossip::stream_id> ids;
        for (auto const& [id, stream] : connections_) {
            bool const writes = stream.connecting || stream.closing || !stream.unsent.empty();
            auto const events = static_cast<short>(writes ? POLLIN | POLLOUT : POLLIN);
            watched.push_back({stream.socket, events, 0});
            ids.push_back(id);
        }

        auto const until_deadline = std::chrono::ceil<std::chrono::milliseconds>(logic_.next_deadline() - now());
        auto const timeout_ms = static_cast<int>(std::clamp<long>(until_deadline.count(), 0, 1000));
        if (::poll(watched.data(), watched.size(), timeout_ms) < 0) {
            if (errno == EINTR) return;
            throw_errno("poll");
        }

        for (std::size_t i = 0; i < ids.size(); ++i) {
            short const ready = watched[first_connection + i].revents;
            if (ready != 0) serve(ids[i], ready);
        }
        if (watched[0].revents != 0) receive_datagrams();
        if (watched[1].revents != 0) accept_connections();
    }

    void receive_datagrams() {
        while (true) {
            socket_address from;
            ssize_t const size = ::recvfrom(udp_, buffer_.data(), buffer_.size(), 0, from.data(), &from.size);
            if (size < 0) return; // no more datagrams wait
            auto const datagram = byte_span{buffer_}.first(static_cast<std::size_t>(size));
            logic_.on_datagram(datagram, from.endpoint(), now(), outbox_);
            carry_out_actions();
        }
    }

    void accept_connections() {
        while (true) {
            socket_address from;
            int const socket = ::accept(listener_, from.data(), &from.size);
            if (socket < 0) return; // no more connections wait
            auto const id = logic_.on_stream_accepted(from.endpoint(), now(), outbox_);
            if (id) {
                make_non_blocking(socket);
                connections_[*id] = {.socket = socket};
            } else {
                ::close(socket);
            }
        }
    }

    /// @param ready what poll() has reported for the socket
    void serve(gossip::stream_id id, short ready) {
        connection& stream = connections_.at(id);
        bool works = true;
        if (stream.connecting) {
            works = finish_connecting(id, stream);
        } else if ((ready & ~POLLOUT) != 0) {
            works = receive_frames(id, stream);
        }
        if (works) works = send_unsent(stream);

        bool const finished = stream.closing && stream.unsent.empty();
        if (works && !finished) return;
        if (!stream.closing) logic_.on_stream_closed(id, stream.problem, now(), outbox_);
        ::close(stream.socket);
        connections_.erase(id);
    }

    // These three return false if the connection has failed or ended.

    bool finish_connecting(gossip::stream_id id, connection& stream) {
        int socket_error = 0;
        socklen_t size = sizeof socket_error;
        if (::getsockopt(stream.socket, SOL_SOCKET, SO_ERROR, &socket_error, &size) != 0) return false;
        if (socket_error != 0) return false;

        stream.connecting = false;
        logic_.on_stream_opened(id, now(), outbox_);
        carry_out_actions();
        return true;
    }

    bool receive_frames(gossip::stream_id id, connection& stream) {
        ssize_t const size = ::read(stream.socket, buffer_.data(), buffer_.size());
        if (size <= 0) return false;
        stream.received.feed(byte_view{buffer_}.first(static_cast<std::size_t>(size)));

        while (!stream.closing) {
            auto const frame = stream.received.next();
            if (!frame) {
                stream.problem = frame.error();
                return false;
            }
            if (frame->empty()) break; // the rest of the frame has not arrived yet
            logic_.on_stream_frame(id, *frame, now(), outbox_);
            carry_out_actions();
        }
        return true;
    }

    static bool send_unsent(connection& stream) {
        if (stream.unsent.empty()) return true;
        ssize_t const sent = ::send(stream.socket, stream.unsent.data(), stream.unsent.size(), MSG_NOSIGNAL);
        if (sent < 0) return errno == EAGAIN || errno == EINTR;
        stream.unsent.erase(stream.unsent.begin(), stream.unsent.begin() + sent);
        return true;
    }

    logic_type& logic_;
    std::vector<discovery::candidate> peers_;
    int udp_;
    int listener_;
    gossip::outbox outbox_{};
    std::map<gossip::stream_id, connection> connections_;
    std::array<std::byte, 65536> buffer_{};
};

} // namespace

int main(int argc, char** argv) try {
    if (argc < 2) {
        std::fputs("usage: sans_io <port> [port of a peer ...]\n", stderr);
        return 2;
    }
    ip_endpoint const local = on_loopback(argv[1]);
    std::vector<discovery::candidate> peers;
    for (int i = 2; i < argc; ++i) {
        discovery::candidate& peer = peers.emplace_back();
        peer.addresses = {on_loopback(argv[i])};
    }

    logic_type::options options;
    options.network = crypto::network_id_of("sans-io");
    options.self.name = std::string{"port-"} + argv[1];
    options.self.gossip_port = local.port;
    options.self.addresses = {{local.address}};
    options.tunables = gossip::local();
    auto identity = net::or_throw(crypto::ed25519_identity::generate());
    auto random = net::or_throw(crypto::secure_rng::make());
    logic_type logic{std::move(identity), crypto::open_sealing{options.network}, std::move(random), options};

    for (int const signal : {SIGINT, SIGTERM}) {
        if (std::signal(signal, note_interrupt) == SIG_ERR) throw_errno("signal");
    }
    event_loop loop{logic, local, std::move(peers)};
    loop.run();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::fprintf(stderr, "%s\n", problem.what());
    return EXIT_FAILURE;
}
