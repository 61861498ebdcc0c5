// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of a transport for a node's datagrams, and a type that can have any such transport.
#ifndef PEERKIT_IO_DATAGRAM_TRANSPORT_HPP
#define PEERKIT_IO_DATAGRAM_TRANSPORT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>

#include <concepts>
#include <functional>
#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A datagram that was received.
struct arrived_datagram {
    byte_span bytes;  ///< valid during the call; the node decrypts them in place
    ip_endpoint from; ///< the sender
};
/// The type of the function that a transport calls with received datagrams. Pass all that are available in one call,
/// because the node then sends its answers together.
using datagram_taker = std::function<void(std::span<arrived_datagram const>)>;

/// The type of the function that a transport calls with an address at which no program listens.
using unreachable_taker = std::function<void(ip_endpoint const&)>;

/// A transport can be moved without throwing.
template <typename T>
concept HasTransportMove = std::move_constructible<T> && peerkit::detail::moves_safely<T>;

/// `t.start(take)` begins to receive.
template <typename T>
concept HasTransportStart = requires(T& t, datagram_taker take) { t.start(std::move(take)); };

/// `t.send(to, bytes)` sends a datagram, at the latest with the next `flush`.
template <typename T>
concept HasTransportSend = requires(T& t, ip_endpoint const& to, byte_view bytes) { t.send(to, bytes); };

/// `t.flush()` sends what still waits. The bytes that were passed to `send` are not valid after it.
template <typename T>
concept HasTransportFlush = requires(T& t) { t.flush(); };

/// `t.stop()` ends receiving and sending.
template <typename T>
concept HasTransportStop = requires(T& t) { t.stop(); };

/// Optional: `t.report_unreachable(take)` makes the transport call `take` when the network reports that no program
/// listens at the destination of a datagram. The node calls it at most once, before `start`, and then suspects a member
/// sooner that has crashed. For `take` the same rules hold as for that of `start`.
template <typename T>
concept ReportsUnreachable = requires(T& t, unreachable_taker take) { t.report_unreachable(std::move(take)); };

/// A transport sends and receives datagrams of at most `limits::datagram` bytes. Like UDP, it may lose, repeat and
/// reorder them. Nodes use `udp_transport` by default. docs/internals/extend.md has an example.
///
/// The contract:
/// - The node calls `start` at most once, when it begins to listen.
/// - The transport calls `take` on the node's executor, but not within `send`, `flush` or `stop`, and not after `stop`.
///   `take` may call these three functions. It may throw; let the exception reach the caller of `run()`.
/// - `send` may be called before `start`, but not after `stop`. It does not block and does not throw; what cannot be
///   sent is lost.
/// - The node calls `stop` once. After it the transport destroys `take` soon.
template <typename T>
concept DatagramTransport =
    HasTransportMove<T> && HasTransportStart<T> && HasTransportSend<T> && HasTransportFlush<T> && HasTransportStop<T>;

/// Checks at compile time that `T` is a `DatagramTransport`. If not, the error of the compiler names the missing
/// member.
/// @par Example
/// @code
/// static_assert(net::check_datagram_transport<net::udp_transport>());
/// @endcode
template <typename T>
consteval bool check_datagram_transport() {
    static_assert(HasTransportMove<T>, "peerkit: a DatagramTransport must be movable without throwing; "
                                       "see docs/internals/extend.md");
    static_assert(HasTransportStart<T>, "peerkit: a DatagramTransport needs `start(datagram_taker)`; "
                                        "see docs/internals/extend.md");
    static_assert(HasTransportSend<T>, "peerkit: a DatagramTransport needs `send(ip_endpoint const&, byte_view)`; "
                                       "see docs/internals/extend.md");
    static_assert(HasTransportFlush<T>, "peerkit: a DatagramTransport needs `flush()`; "
                                        "see docs/internals/extend.md");
    static_assert(HasTransportStop<T>, "peerkit: a DatagramTransport needs `stop()`; "
                                       "see docs/internals/extend.md");
    static_assert(
        ReportsUnreachable<T> || !requires { &T::report_unreachable; },
        "peerkit: a DatagramTransport's optional `report_unreachable` takes an `unreachable_taker`; "
        "see docs/internals/extend.md");
    return DatagramTransport<T>;
}

/// A transport of any type, chosen at run time, or none. Without a transport call only `operator bool`. It is a
/// `DatagramTransport` itself.
/// @par Example
/// @code
/// struct null_transport { // loses everything
///     void start(net::datagram_taker) {}
///     void send(ip_endpoint const&, byte_view) {}
///     void flush() {}
///     void stop() {}
/// };
/// config.datagrams = null_transport{};
/// @endcode
class any_datagram_transport {
public:
    /// Makes an object without a transport.
    any_datagram_transport() noexcept = default;
    /// Takes a transport.
    // It is a transport itself: that must be ruled out before the concept is asked.
    template <typename T>
        requires(!std::same_as<T, any_datagram_transport> && DatagramTransport<T>)
    any_datagram_transport(T transport) // NOLINT: every transport is an any_datagram_transport
        : held_{new model<T>{std::move(transport)}} {}

    /// Returns false if there is no transport.
    [[nodiscard]] explicit operator bool() const noexcept { return held_ != nullptr; }

    /// Calls the function of the same name of the transport. `report_unreachable` does nothing if it has none.
    /// @{
    void report_unreachable(unreachable_taker take) { held_->report_unreachable(std::move(take)); }
    void start(datagram_taker take) { held_->start(std::move(take)); }
    void send(ip_endpoint const& to, byte_view bytes) { held_->send(to, bytes); }
    void flush() { held_->flush(); }
    void stop() { held_->stop(); }
    /// @}

private:
    struct base {
        virtual ~base() = default;
        virtual void report_unreachable(unreachable_taker take) = 0;
        virtual void start(datagram_taker take) = 0;
        virtual void send(ip_endpoint const& to, byte_view bytes) = 0;
        virtual void flush() = 0;
        virtual void stop() = 0;
    };
    template <typename T>
    struct model final : base {
        explicit model(T&& from) noexcept : transport{std::move(from)} {}
        void report_unreachable([[maybe_unused]] unreachable_taker take) override {
            if constexpr (ReportsUnreachable<T>) transport.report_unreachable(std::move(take));
        }
        void start(datagram_taker take) override { transport.start(std::move(take)); }
        void send(ip_endpoint const& to, byte_view bytes) override { transport.send(to, bytes); }
        void flush() override { transport.flush(); }
        void stop() override { transport.stop(); }
        T transport;
    };

    std::unique_ptr<base> held_;
};

static_assert(check_datagram_transport<any_datagram_transport>());

} // namespace net
PEERKIT_END_NAMESPACE

#endif
