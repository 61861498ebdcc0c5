// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The transport that nodes use by default: datagrams over a UDP socket, received and sent in batches.
#ifndef PEERKIT_IO_DETAIL_UDP_TRANSPORT_HPP
#define PEERKIT_IO_DETAIL_UDP_TRANSPORT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/datagram_transport.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/peer_routes.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/traffic.hpp>
#include <peerkit/sys/datagrams.hpp>
#include <peerkit/sys/packet_info.hpp>
#include <peerkit/sys/socket.hpp>

#include <asio/buffer.hpp>
#include <asio/co_spawn.hpp>
#include <asio/ip/udp.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <exception>
#include <memory>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// Sends with the system. Tests use another function, which behaves like a full socket.
struct system_send {
    int operator()(sys::socket_handle socket, sys::message_header* first, unsigned count) const noexcept {
        return sys::send_messages(socket, first, count);
    }
};

/// Receives datagrams into buffers that are allocated once (43 KiB). Asio receives the first of a batch, and
/// `receive` those that wait behind it.
class datagram_receiver {
public:
    static constexpr unsigned batch = 31;

    datagram_receiver() : buffers_(std::size_t{batch} * slot + first_slot) {
        for (unsigned i = 0; i < batch; ++i) {
            parts_[i] = {buffers_.data() + std::size_t{i} * slot, slot};
            sys::message& header = sys::header_of(messages_[i]);
            header = {};
            header.msg_name = &names_[i];
            header.msg_iov = &parts_[i];
            header.msg_iovlen = 1;
        }
    }
    datagram_receiver(datagram_receiver const&) = delete;
    datagram_receiver& operator=(datagram_receiver const&) = delete;

    /// Returns the memory for the datagram that Asio receives.
    [[nodiscard]] byte_span first() noexcept { return byte_span{buffers_}.last(first_slot); }

    /// Counts a datagram. Returns false if it is larger than `limits::datagram`, and so must be dropped.
    [[nodiscard]] static bool count(std::size_t size, traffic& counted) noexcept {
        ++counted.datagrams_received;
        counted.bytes_received += size;
        if (size > limits::datagram) ++counted.oversize;
        return size <= limits::datagram;
    }

    struct outcome {
        unsigned received = 0; ///< messages taken from the socket, refused ones included
        int code = 0;          ///< why nothing was received: EAGAIN when the socket is empty
    };

    /// Receives at most one batch and calls `take(byte_span, ip_endpoint const&)` for each datagram that is not too
    /// large. The bytes may be overwritten, and are valid until the next call.
    /// @param routes if not null, learns where each datagram has arrived
    template <typename Take>
    outcome receive(sys::socket_handle socket, traffic& counted, Take&& take, peer_routes* routes = nullptr,
                    peer_routes::clock::time_point now = {}) {
        for (unsigned i = 0; i < batch; ++i) {
            sys::message& header = sys::header_of(messages_[i]);
            header.msg_namelen = sizeof(sockaddr_storage);
            if (routes != nullptr) sys::set_control(header, controls_[i], controls_[i].bytes.size());
        }
        int const got = sys::receive_messages(socket, messages_.data(), batch);
        if (got < 0) return {0, errno};
        for (unsigned i = 0; i < static_cast<unsigned>(got); ++i) {
            std::size_t const size = sys::size_of(messages_[i]);
            if (!count(size, counted)) continue;
            ip_endpoint const from = sys::from_system(names_[i], sys::header_of(messages_[i]).msg_namelen);
            if (routes != nullptr) routes->learn(from, sys::packet_info_of(sys::header_of(messages_[i])), now);
            take(byte_span{buffers_.data() + std::size_t{i} * slot, size}, from);
        }
        return {static_cast<unsigned>(got), 0};
    }

private:
    static constexpr std::size_t slot = limits::datagram + 16; // a datagram that is cut off is still too large
    static constexpr std::size_t first_slot = std::max(slot, sys::least_room_for_asio);

    std::vector<std::byte> buffers_;
    std::array<sys::message_part, batch> parts_{};
    std::array<sockaddr_storage, batch> names_{};
    std::array<sys::packet_info_buffer, batch> controls_{};
    std::array<sys::message_header, batch> messages_{};
};

/// Sends datagrams in batches. What a full socket does not take waits in a queue of fixed size; when that is full too,
/// datagrams are dropped and counted, as a network would. No error ends anything: a datagram the system refuses is
/// counted and the next one is sent. Nodes use `datagram_sender`.
/// @tparam Send `send(socket, first, count)`: as sendmmsg, the number of messages taken, or -1 and errno
template <typename Send>
class basic_datagram_sender {
public:
    static constexpr unsigned batch = 64;

    /// @param family AF_INET or AF_INET6, as the socket
    /// @param queue datagrams that may wait; their memory is taken when a socket is full for the first time
    explicit basic_datagram_sender(int family, std::size_t queue, Send send = Send{})
        : send_{std::move(send)}, family_{family}, limit_{queue} {
        for (unsigned i = 0; i < batch; ++i) {
            sys::message& header = sys::header_of(messages_[i]);
            header = {};
            header.msg_name = &names_[i];
            header.msg_iov = &parts_[i];
            header.msg_iovlen = 1;
        }
    }
    basic_datagram_sender(basic_datagram_sender const&) = delete;
    basic_datagram_sender& operator=(basic_datagram_sender const&) = delete;

    /// Puts a datagram into the batch; sends the batch when it is full. `bytes` must stay until `flush`.
    void add(sys::socket_handle socket, ip_endpoint const& to, byte_view bytes, traffic& counted,
             sys::packet_info const& route = {}) {
        std::uint32_t const zone = peer_routes::needs_zone(to.address) ? route.nic : 0;
        socklen_t const size = sys::to_system(to, family_, names_[pending_], zone);
        if (size == 0) {
            ++counted.unreachable;
            return;
        }
        sys::header_of(messages_[pending_]).msg_namelen = size;
        set_control(pending_, sys::write_packet_info(route, controls_[pending_]));
        // The interface of the system is not const, but does not write.
        parts_[pending_] = {const_cast<std::byte*>(bytes.data()), bytes.size()};
        if (++pending_ == batch) flush(socket, counted);
    }

    /// Sends the batch, or lets it wait behind what waits already.
    void flush(sys::socket_handle socket, traffic& counted) {
        unsigned const count = std::exchange(pending_, 0U);
        unsigned sent = waiting() != 0 ? 0 : send(socket, count, counted);
        for (; sent < count; ++sent) keep(sent, counted);
    }

    /// Call this when the socket can be written to again.
    void resume(sys::socket_handle socket, traffic& counted) {
        while (waiting() != 0) {
            unsigned count = 0;
            for (; count < batch && count < waiting(); ++count) {
                kept& one = queue_[(first_ + count) % queue_.size()];
                names_[count] = one.to;
                sys::header_of(messages_[count]).msg_namelen = one.to_size;
                controls_[count] = one.control;
                set_control(count, one.control_size);
                parts_[count] = {one.bytes.data(), one.size};
            }
            unsigned const sent = send(socket, count, counted);
            first_ = (first_ + sent) % queue_.size();
            waiting_ -= sent;
            if (sent < count) return;
        }
    }

    /// Returns the number of datagrams in the queue. While there are any, wait for the socket and call `resume`.
    [[nodiscard]] std::size_t waiting() const noexcept { return waiting_; }
    /// Returns whether the system has ended a call early since this function was last called.
    [[nodiscard]] bool take_failure() noexcept { return std::exchange(ended_early_, false); }

private:
    struct kept {
        sockaddr_storage to;
        socklen_t to_size;
        sys::packet_info_buffer control;
        std::size_t control_size;
        std::size_t size;
        std::array<std::byte, limits::datagram> bytes;
    };

    void set_control(unsigned i, std::size_t size) noexcept {
        sys::set_control(sys::header_of(messages_[i]), controls_[i], size);
    }
    /// Returns how many of the first `count` datagrams were sent, or refused and counted. The socket is full if there
    /// are fewer.
    [[nodiscard]] unsigned send(sys::socket_handle socket, unsigned count, traffic& counted) {
        unsigned done = 0;
        bool failed = false;
        while (done < count) {
            int const sent = send_(socket, messages_.data() + done, count - done);
            if (sent != static_cast<int>(count - done)) ended_early_ = true;
            if (sent > 0) {
                failed = false;
                for (unsigned i = done; i < done + static_cast<unsigned>(sent); ++i) {
                    ++counted.datagrams_sent;
                    counted.bytes_sent += parts_[i].iov_len;
                }
                done += static_cast<unsigned>(sent);
            } else if (sent < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
                break;
            } else if (sent == 0 || errno != EINTR) {
                // The first error may be that of an earlier datagram: see `sys::want_reports`.
                if (!std::exchange(failed, !failed)) continue;
                if (sys::header_of(messages_[done]).msg_controllen != 0) {
                    set_control(done, 0); // the source address may have been removed, so let the system choose
                } else {
                    ++counted.send_errors;
                    ++done;
                }
            }
        }
        return done;
    }
    void keep(unsigned i, traffic& counted) {
        if (waiting_ >= limit_ || parts_[i].iov_len > limits::datagram) {
            ++counted.queue_overflows;
            return;
        }
        if (queue_.empty()) queue_.resize(limit_);
        kept& one = queue_[(first_ + waiting_++) % queue_.size()];
        one.to = names_[i];
        one.to_size = sys::header_of(messages_[i]).msg_namelen;
        one.control = controls_[i];
        one.control_size = sys::header_of(messages_[i]).msg_controllen;
        one.size = parts_[i].iov_len;
        copy_bytes({static_cast<std::byte const*>(parts_[i].iov_base), one.size}, one.bytes);
    }

    Send send_;
    int family_;
    std::size_t limit_;
    unsigned pending_ = 0;
    bool ended_early_ = false;
    std::array<sys::message_part, batch> parts_{};
    std::array<sockaddr_storage, batch> names_{};
    std::array<sys::packet_info_buffer, batch> controls_{};
    std::array<sys::message_header, batch> messages_{};
    std::vector<kept> queue_;
    std::size_t first_ = 0;
    std::size_t waiting_ = 0;
};

using datagram_sender = basic_datagram_sender<system_send>;

} // namespace detail

/// A `DatagramTransport` that uses a UDP socket. On Linux it receives up to 32 and sends up to 64 datagrams with one
/// system call. Call all functions on the executor of the socket. To change datagrams on their way, write a transport
/// that passes them on to this one.
///
/// If the socket is bound to a wildcard address, datagrams to a peer leave from the address that the peer last sent to.
/// @par Example
/// @code
/// asio::ip::udp::socket socket{executor, {asio::ip::udp::v4(), 9000}};
/// socket.non_blocking(true);
/// net::udp_transport transport{std::move(socket), AF_INET, 512};
/// transport.start([](std::span<net::arrived_datagram const> arrived) { log(arrived.size()); });
/// transport.send({ip_address::v4(192, 0, 2, 7), 9000}, as_bytes("hello"));
/// transport.flush();
/// @endcode
class udp_transport {
public:
    /// Takes a socket, which must be bound and non-blocking.
    /// @param socket the socket
    /// @param family AF_INET or AF_INET6, as that of the socket
    /// @param queue how many datagrams may wait while the socket is full; others are dropped
    /// @param counted counts datagrams and errors
    udp_transport(asio::ip::udp::socket socket, int family, std::size_t queue,
                  std::shared_ptr<traffic> counted = std::make_shared<traffic>())
        : udp_transport{std::move(socket), family, queue, std::move(counted), std::make_shared<detail::peer_routes>()} {
        asio::error_code unbound;
        if (state_->socket.local_endpoint(unbound).address().is_unspecified()) state_->routes->start_learning();
        enable_packet_info(*state_);
    }
    /// Used by a node, which shares `routes` with its TCP connections and updates them when interfaces change.
    udp_transport(asio::ip::udp::socket socket, int family, std::size_t queue, std::shared_ptr<traffic> counted,
                  std::shared_ptr<detail::peer_routes> routes)
        : state_{std::make_shared<state>(std::move(socket), family, queue, std::move(counted), std::move(routes))} {
        enable_packet_info(*state_);
    }

    /// Calls `take` when the system reports that no program listens at the destination of a datagram. Call this before
    /// `start`. Only Linux reports it.
    void report_unreachable(unreachable_taker take) {
        state_->take_unreachable = std::move(take);
        sys::want_reports(state_->socket.native_handle());
    }
    /// Begins to receive, and calls `take` with the datagrams.
    void start(datagram_taker take) {
        state_->take = std::move(take);
        receive(state_);
    }
    /// Sends a datagram, at the latest with the next `flush`.
    void send(ip_endpoint const& to, byte_view bytes) {
        state& s = *state_;
        s.routes->for_each_route(to, [&](sys::packet_info const& route) {
            s.sender.add(s.socket.native_handle(), to, bytes, *s.counted, route);
        });
    }
    /// Sends the datagrams that were passed to `send`.
    void flush() {
        state_->sender.flush(state_->socket.native_handle(), *state_->counted);
        after_sending(state_);
    }
    /// Closes the socket.
    void stop() {
        state_->stop->stop();
        detail::close_quietly(state_->socket);
    }

private:
    using clock = std::chrono::steady_clock;

    /// Batches taken before everything else on the executor has its turn.
    static constexpr unsigned batches_per_turn = 8;
    /// After a datagram that came alone, the next ones are taken one by one for this time, which saves a system call
    /// for each. A loop that was held up for longer reads all that waits before its timers fire.
    static constexpr clock::duration one_by_one = std::chrono::milliseconds{1};
    /// After so many errors in a row the transport pauses, so that an error that stays does not keep it busy.
    static constexpr unsigned errors_before_pause = 8;

    struct state {
        state(asio::ip::udp::socket from, int socket_family, std::size_t queue, std::shared_ptr<traffic> counter,
              std::shared_ptr<detail::peer_routes> shared_routes)
            : socket{std::move(from)}, sender{socket_family, queue}, counted{std::move(counter)},
              routes{std::move(shared_routes)}, family{socket_family} {}

        asio::ip::udp::socket socket;
        asio::ip::udp::endpoint source{}; ///< of the datagram that Asio receives
        std::array<arrived_datagram, 1 + detail::datagram_receiver::batch> arrived{};
        detail::datagram_receiver receiver{};
        detail::datagram_sender sender;
        std::shared_ptr<traffic> counted;
        std::shared_ptr<detail::peer_routes> routes;
        int family;
        bool has_packet_info = false; ///< Asio cannot return it, so it only peeks and `receiver` takes every datagram
        std::shared_ptr<stop_state> stop = std::make_shared<stop_state>();
        clock::time_point batches_from{};
        unsigned errors = 0; ///< in a row
        bool awaiting_room = false;
        datagram_taker take{};
        unreachable_taker take_unreachable{}; ///< empty: no reports
    };

    static void enable_packet_info(state& self) noexcept {
        if (self.has_packet_info || !self.routes->is_learning()) return;
        self.has_packet_info = true;
        (void)sys::want_packet_info(self.socket.native_handle(), self.family); // without it the system chooses
    }
    /// Receives datagrams until the transport stops.
    static void receive(std::shared_ptr<state> self) {
        state& s = *self;
        if (s.stop->stopped()) {
            s.take = nullptr;
            s.take_unreachable = nullptr;
        } else if (s.errors >= errors_before_pause) {
            s.errors = 0;
            detail::spawn_task(s.socket.get_executor(),
                               pause_for(s.socket.get_executor(), s.stop, std::chrono::milliseconds{10}),
                               [self](std::exception_ptr const&) { receive(self); });
        } else {
            byte_span const room = s.receiver.first();
            enable_packet_info(s);
            int const flags = s.has_packet_info ? asio::socket_base::message_peek : 0;
            s.socket.async_receive_from(asio::buffer(room.data(), room.size()), s.source, flags,
                                        [self = std::move(self)](asio::error_code ec, std::size_t size) mutable {
                                            if (ec)
                                                on_error(*self);
                                            else
                                                on_first(*self, size);
                                            receive(std::move(self));
                                        });
        }
    }
    static void on_first(state& self, std::size_t size) {
        self.errors = 0;
        std::size_t count = 0;
        auto const add = [&](byte_span bytes, ip_endpoint const& from) { self.arrived[count++] = {bytes, from}; };
        detail::peer_routes* const routes = self.has_packet_info ? self.routes.get() : nullptr;
        if (routes == nullptr && detail::datagram_receiver::count(size, *self.counted))
            add(self.receiver.first().first(size), sys::from_system(self.source.data(), self.source.size()));
        clock::time_point const now = clock::now();
        for (unsigned turn = 0; turn < batches_per_turn && !self.stop->stopped(); ++turn) {
            detail::datagram_receiver::outcome more;
            if (routes != nullptr || now >= self.batches_from)
                more = self.receiver.receive(self.socket.native_handle(), *self.counted, add, routes, now);
            bool const empty = more.code == EAGAIN || more.code == EWOULDBLOCK;
            if (empty && turn == 0) self.batches_from = now + one_by_one;
            if (count != 0) self.take(std::span{self.arrived}.first(std::exchange(count, 0)));
            if (more.code != 0 && !empty) on_error(self);
            if (more.received < detail::datagram_receiver::batch) return;
        }
    }
    /// Most errors are those of datagrams that were sent earlier: see `sys::want_reports`.
    static void on_error(state& self) {
        if (self.stop->stopped() || receive_reports(self)) return;
        ++self.counted->receive_errors;
        ++self.errors;
    }
    /// Returns false if there was no report.
    static bool receive_reports(state& self) {
        if (!self.take_unreachable || self.stop->stopped()) return false;
        std::array<ip_endpoint, 16> read;
        std::size_t const count = sys::read_reports(self.socket.native_handle(), read);
        for (std::size_t i = 0; i < count && !self.stop->stopped(); ++i) {
            if (read[i]) self.take_unreachable(read[i]);
        }
        return count != 0;
    }
    static void after_sending(std::shared_ptr<state> const& self) {
        // A report ends only one call with an error. If that was a call to send, receiving will not notice it.
        if (self->sender.take_failure())
            detail::post_task(self->socket.get_executor(), [self] { receive_reports(*self); });
        if (self->sender.waiting() != 0 && !self->awaiting_room) await_room(self);
    }
    static void await_room(std::shared_ptr<state> const& self) {
        self->awaiting_room = true;
        sys::when_room(self->socket, [self](asio::error_code) {
            self->awaiting_room = false;
            if (self->stop->stopped()) return;
            self->sender.resume(self->socket.native_handle(), *self->counted);
            after_sending(self);
        });
    }

    std::shared_ptr<state> state_;
};

static_assert(check_datagram_transport<udp_transport>());

} // namespace net
PEERKIT_END_NAMESPACE

#endif
