// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The transport that nodes use by default: datagrams over a UDP socket, received and sent in batches.
#ifndef PEERKIT_NET_UDP_TRANSPORT_HPP
#define PEERKIT_NET_UDP_TRANSPORT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/convert.hpp>
#include <peerkit/net/datagram_transport.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/net/traffic.hpp>
#include <peerkit/sys/datagrams.hpp>
#include <peerkit/sys/socket.hpp>

#include <asio/awaitable.hpp>
#include <asio/co_spawn.hpp>
#include <asio/ip/udp.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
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

/// Receives what is there, up to a batch at a time, into buffers that are allocated once (39 KiB).
class datagram_receiver {
public:
    static constexpr unsigned batch = 32;

    datagram_receiver() : buffers_(std::size_t{batch} * slot) {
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

    struct outcome {
        unsigned received = 0; ///< messages taken from the socket, refused ones included
        int code = 0;          ///< why nothing was received: EAGAIN when the socket is empty
    };

    /// Receives at most one batch and calls `take(byte_span, ip_endpoint const&)` for each datagram; the bytes may be
    /// overwritten and are valid during the call. Larger ones than `limits::datagram` are counted and dropped.
    template <typename Take>
    outcome receive(sys::socket_handle socket, traffic& counted, Take&& take) {
        for (unsigned i = 0; i < batch; ++i) sys::header_of(messages_[i]).msg_namelen = sizeof(sockaddr_storage);
        int const count = sys::receive_messages(socket, messages_.data(), batch);
        if (count < 0) return {0, errno};
        for (unsigned i = 0; i < static_cast<unsigned>(count); ++i) {
            sys::message const& header = sys::header_of(messages_[i]);
            std::size_t const size = sys::size_of(messages_[i]);
            ++counted.datagrams_received;
            counted.bytes_received += size;
            if (size > limits::datagram || sys::is_cut_off(header)) {
                ++counted.oversize;
                continue;
            }
            ip_endpoint const from = sys::from_system(names_[i], header.msg_namelen);
            take(byte_span{buffers_.data() + std::size_t{i} * slot, size}, from);
        }
        return {static_cast<unsigned>(count), 0};
    }

private:
    static constexpr std::size_t slot = limits::datagram + 16; // a larger datagram shows as truncated

    std::vector<std::byte> buffers_;
    std::array<sys::message_part, batch> parts_{};
    std::array<sockaddr_storage, batch> names_{};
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
    void add(sys::socket_handle socket, ip_endpoint const& to, byte_view bytes, traffic& counted) {
        socklen_t const size = to_system(to, family_, names_[pending_]);
        if (size == 0) {
            ++counted.unreachable;
            return;
        }
        sys::header_of(messages_[pending_]).msg_namelen = size;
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

private:
    struct kept {
        sockaddr_storage to;
        socklen_t to_size;
        std::size_t size;
        std::array<std::byte, limits::datagram> bytes;
    };

    /// Returns how many of the first `count` datagrams were sent, or refused and counted. The socket is full if there
    /// are fewer.
    [[nodiscard]] unsigned send(sys::socket_handle socket, unsigned count, traffic& counted) {
        unsigned done = 0;
        bool failed = false;
        while (done < count) {
            int const sent = send_(socket, messages_.data() + done, count - done);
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
                if (std::exchange(failed, !failed)) {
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
        one.size = parts_[i].iov_len;
        copy_bytes({static_cast<std::byte const*>(parts_[i].iov_base), one.size}, one.bytes);
    }

    Send send_;
    int family_;
    std::size_t limit_;
    unsigned pending_ = 0;
    std::array<sys::message_part, batch> parts_{};
    std::array<sockaddr_storage, batch> names_{};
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
        : state_{std::make_shared<state>(std::move(socket), family, queue, std::move(counted))} {}

    /// Calls `take` when the system reports that no program listens at the destination of a datagram. Call this before
    /// `start`. Only Linux reports it.
    void report_unreachable(unreachable_taker take) {
        state_->take_unreachable = std::move(take);
        sys::want_reports(state_->socket.native_handle());
    }
    /// Begins to receive, and calls `take` with the datagrams.
    void start(datagram_taker take) {
        asio::co_spawn(state_->socket.get_executor(), receive_loop(state_, std::move(take)), detail::rethrow_in_run{});
    }
    /// Sends a datagram, at the latest with the next `flush`.
    void send(ip_endpoint const& to, byte_view bytes) {
        state_->sender.add(state_->socket.native_handle(), to, bytes, *state_->counted);
    }
    /// Sends the datagrams that were passed to `send`.
    void flush() {
        state_->sender.flush(state_->socket.native_handle(), *state_->counted);
        if (state_->sender.waiting() != 0 && !state_->awaiting_room) await_room(state_);
    }
    /// Closes the socket.
    void stop() {
        state_->stop->stop();
        detail::close_quietly(state_->socket);
    }

private:
    /// Batches taken before everything else on the executor has its turn.
    static constexpr unsigned batches_per_turn = 8;

    struct state {
        state(asio::ip::udp::socket from, int family, std::size_t queue, std::shared_ptr<traffic> counter)
            : socket{std::move(from)}, sender{family, queue}, counted{std::move(counter)} {}

        asio::ip::udp::socket socket;
        detail::datagram_receiver receiver{};
        detail::datagram_sender sender;
        std::shared_ptr<traffic> counted;
        std::shared_ptr<stop_state> stop = std::make_shared<stop_state>();
        bool awaiting_room = false;
        unreachable_taker take_unreachable{}; ///< empty: no reports
    };

    [[nodiscard]] static asio::awaitable<void> receive_loop(std::shared_ptr<state> self, datagram_taker take) {
        asio::error_code ec;
        while (!self->stop->stopped()) {
            co_await sys::async_wait_for_datagram(self->socket, asio::redirect_error(asio::use_awaitable, ec));
            if (self->stop->stopped()) break;
            if (ec) ++self->counted->receive_errors;
            // An error that stays must not keep us busy.
            if (ec || !receive_some(*self, take)) {
                co_await pause_for(self->socket.get_executor(), self->stop, std::chrono::milliseconds{10});
            }
        }
        self->take_unreachable = nullptr;
    }
    /// Returns false if the socket returns only errors.
    [[nodiscard]] static bool receive_some(state& self, datagram_taker const& take) {
        std::array<arrived_datagram, detail::datagram_receiver::batch> arrived;
        unsigned errors = 0;
        for (unsigned turn = 0; turn < batches_per_turn && !self.stop->stopped(); ++turn) {
            std::size_t count = 0;
            auto const got = self.receiver.receive(
                self.socket.native_handle(), *self.counted,
                [&](byte_span bytes, ip_endpoint const& from) { arrived[count++] = {bytes, from}; });
            if (count != 0) take(std::span{arrived}.first(count));
            // A report wakes this node like a datagram, again and again until it is read.
            if (got.received == 0 && receive_reports(self)) continue;
            if (got.received == 0 && (got.code == EAGAIN || got.code == EWOULDBLOCK)) return true;
            if (got.received == 0 && got.code != EINTR) {
                ++self.counted->receive_errors;
                ++errors;
            } else if (got.received < detail::datagram_receiver::batch) {
                return true;
            }
        }
        return errors < batches_per_turn;
    }
    /// Returns false if there was no report.
    [[nodiscard]] static bool receive_reports(state& self) {
        if (!self.take_unreachable) return false;
        std::array<ip_endpoint, 16> read;
        std::size_t const count = sys::read_reports(self.socket.native_handle(), read);
        for (std::size_t i = 0; i < count && !self.stop->stopped(); ++i) {
            if (read[i]) self.take_unreachable(read[i]);
        }
        return count != 0;
    }
    static void await_room(std::shared_ptr<state> const& self) {
        self->awaiting_room = true;
        sys::when_room(self->socket, [self](asio::error_code) {
            self->awaiting_room = false;
            if (self->stop->stopped()) return;
            self->sender.resume(self->socket.native_handle(), *self->counted);
            if (self->sender.waiting() != 0) await_room(self);
        });
    }

    std::shared_ptr<state> state_;
};

static_assert(check_datagram_transport<udp_transport>());

} // namespace net
PEERKIT_END_NAMESPACE

#endif
