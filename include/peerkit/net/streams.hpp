// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Encrypted byte streams between members.
#ifndef PEERKIT_NET_STREAMS_HPP
#define PEERKIT_NET_STREAMS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/stream.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/buffer.hpp>
#include <asio/compose.hpp>
#include <asio/error.hpp>
#include <asio/use_awaitable.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

class data_link;
class state_replica;
struct streams_state;

/// Refers to a stream or a listener, which may have been closed.
struct stream_ref {
    std::weak_ptr<streams_state> state;
    asio::any_io_executor executor;
    node_id peer{};
    std::uint64_t id = 0;

    PEERKIT_DECL void start(byte_span into, completer<std::size_t> const& done) const;
    PEERKIT_DECL void start(byte_view from, completer<std::size_t> const& done) const;
    PEERKIT_DECL void start_finish(completer<void> const& done) const;

    /// Reads into a `byte_span`, or writes a `byte_view`.
    template <typename Bytes, typename Token>
    auto transfer(Bytes buffer, Token&& token) const {
        auto begin = [ref = *this, buffer](completer<std::size_t> const& done) { ref.start(buffer, done); };
        // A copy, because the token may own this object.
        return async_call<std::size_t>(asio::any_io_executor{executor}, std::move(begin), std::forward<Token>(token));
    }
};

/// Gives `stream_ref::transfer` the completion signature and error codes of an Asio socket.
template <typename Bytes>
struct socket_transfer {
    stream_ref ref;
    Bytes buffer;

    template <typename Self>
    void operator()(Self& self) {
        self.reset_cancellation_state(asio::enable_total_cancellation{});
        ref.transfer(buffer, std::move(self));
    }
    template <typename Self>
    void operator()(Self& self, result<std::size_t> const& size) {
        asio::error_code failure;
        if (!size && size.error() == net_error::cancelled)
            failure = asio::error::operation_aborted;
        else if (!size)
            failure = size.error().code();
        else if (*size == 0 && !buffer.empty())
            failure = asio::error::eof;
        self.complete(failure, size.value_or(0));
    }
};

/// Repeats `stream_ref::transfer` until the whole buffer is queued.
struct send_all {
    stream_ref ref;
    byte_view rest;

    template <typename Self>
    void operator()(Self& self) {
        ref.transfer(rest, std::move(self));
    }
    template <typename Self>
    void operator()(Self& self, result<std::size_t> const& size) {
        if (!size) return self.complete(fail(size.error()));
        rest = rest.subspan(*size);
        if (rest.empty()) return self.complete(result<void>{});
        if (self.get_cancellation_state().cancelled() != asio::cancellation_type::none)
            return self.complete(fail(net_error::cancelled));
        (*this)(self);
    }
};

} // namespace detail

/// A reliable, ordered, encrypted byte stream to a member, with backpressure and half-close. It is an Asio
/// `AsyncReadStream` and `AsyncWriteStream`, so it works with `asio::async_read`, `async_write` and `async_read_until`,
/// and as the next layer of an `asio::ssl::stream`.
///
/// The peer sees a clean end only after `finish`. Closing or destroying the stream earlier discards what is still
/// queued, and the peer gets `data_error::stream_reset`.
///
/// One read and one write may be pending at a time, and their buffers must stay valid until they complete. Both support
/// `terminal`, `partial` and `total` cancellation; a cancelled operation has transferred nothing.
///
/// @par Errors
/// `data_error::stream_reset`, `stream_stalled`, `stream_closed`, `operation_pending`; those of
/// `node_base::check_accepting`
/// @par Thread safety
/// Operations may be started from any thread. So may `close`, by one thread at a time.
/// @par Example
/// @code
/// auto transfers = net::or_throw(net::streams::open(node));
/// net::stream upload = net::or_throw(co_await transfers.connect(member, "files"));
/// net::or_throw(co_await upload.send("hello"));
/// net::or_throw(co_await upload.finish());
/// @endcode
class stream {
public:
    /// The type of the node's executor.
    using executor_type = asio::any_io_executor;
    /// A stream has no lower layer that the application can access.
    using lowest_layer_type = stream;

    /// Constructs a stream that, like a moved-from one, may only be destroyed or assigned to.
    stream() = default;
    /// Used by `streams` and `stream_listener`.
    PEERKIT_DECL explicit stream(detail::stream_ref ref);

    /// Returns the node's executor.
    [[nodiscard]] executor_type get_executor() const noexcept { return ref_.executor; }
    /// Returns this stream, for layered streams such as `asio::ssl::stream`.
    /// @{
    [[nodiscard]] lowest_layer_type& lowest_layer() noexcept { return *this; }
    [[nodiscard]] lowest_layer_type const& lowest_layer() const noexcept { return *this; }
    /// @}
    /// Returns the member at the other end, which is authenticated.
    [[nodiscard]] node_id const& peer() const noexcept { return ref_.peer; }

    /// Reads at least one byte. The completion signature is `void(result<std::size_t>)`, with 0 at the end of the
    /// stream or for an empty buffer.
    template <typename Token = asio::use_awaitable_t<>>
    auto receive_some(byte_span buffer, Token&& token = {}) {
        return ref_.transfer(buffer, std::forward<Token>(token));
    }
    /// Queues at least one byte, waiting while the peer or the network is behind. The completion signature is
    /// `void(result<std::size_t>)`, with the number of bytes taken.
    template <typename Token = asio::use_awaitable_t<>>
    auto send_some(byte_view buffer, Token&& token = {}) {
        return ref_.transfer(buffer, std::forward<Token>(token));
    }

    /// Queues the whole buffer, as a series of writes. The completion signature is `void(result<void>)`. Supports
    /// `terminal` cancellation. After an error or a cancellation, some of the bytes may have been sent.
    template <typename Token = asio::use_awaitable_t<>>
    auto send(payload_view bytes, Token&& token = {}) {
        return asio::async_compose<Token, void(result<void>)>(detail::send_all{ref_, bytes}, token, ref_.executor);
    }

    /// `receive_some` and `send_some` with Asio's signature, `void(asio::error_code, std::size_t)`. The end of the
    /// stream is `asio::error::eof`, and cancellation is `asio::error::operation_aborted`.
    /// @{
    template <typename Buffers, typename Token = asio::use_awaitable_t<>>
    auto async_read_some(Buffers const& buffers, Token&& token = {}) {
        return transfer_first<byte_span, asio::mutable_buffer>(buffers, std::forward<Token>(token));
    }
    template <typename Buffers, typename Token = asio::use_awaitable_t<>>
    auto async_write_some(Buffers const& buffers, Token&& token = {}) {
        return transfer_first<byte_view, asio::const_buffer>(buffers, std::forward<Token>(token));
    }
    /// @}

    /// Ends the outgoing half and waits until the peer's node, though not necessarily its application, has received all
    /// of it. Reading can continue. The completion signature is `void(result<void>)`. Supports `terminal` cancellation.
    template <typename Token = asio::use_awaitable_t<>>
    auto finish(Token&& token = {}) {
        auto begin = [ref = ref_](completer<void> const& done) { ref.start_finish(done); };
        return async_call<void>(ref_.executor, std::move(begin), std::forward<Token>(token),
                                asio::cancellation_type::terminal);
    }
    /// Closes both halves, as the destructor does. Pending and later operations fail with `data_error::stream_closed`.
    void close() { closer_.reset(); }

private:
    template <typename Bytes, typename Buffer, typename Buffers, typename Token>
    auto transfer_first(Buffers const& buffers, Token&& token) {
        Buffer first;
        auto const end = asio::buffer_sequence_end(buffers);
        for (auto it = asio::buffer_sequence_begin(buffers); it != end && first.size() == 0; ++it) first = Buffer{*it};
        Bytes const bytes{static_cast<typename Bytes::pointer>(first.data()), first.size()};
        return asio::async_compose<Token, void(asio::error_code, std::size_t)>(
            detail::socket_transfer<Bytes>{ref_, bytes}, token, ref_.executor);
    }

    detail::stream_ref ref_;
    subscription closer_;
};

/// Accepts the streams that members open to one name. Any member may connect, so check `stream::peer` if that matters.
///
/// @par Thread safety
/// As for `stream`.
/// @par Example
/// @code
/// auto transfers = net::or_throw(net::streams::open(node));
/// net::stream_listener listener = net::or_throw(transfers.listen("files"));
/// while (auto incoming = co_await listener.accept()) log(incoming->peer().to_string());
/// @endcode
class stream_listener {
public:
    /// Used by `streams`.
    PEERKIT_DECL explicit stream_listener(detail::stream_ref ref);

    /// Waits for the next stream. The completion signature is `void(result<stream>)`. Supports `terminal`, `partial`
    /// and `total` cancellation.
    /// @par Errors
    /// `data_error::stream_closed`; `net_error::stopped`, `cancelled`
    template <typename Token = asio::use_awaitable_t<>>
    auto accept(Token&& token = {}) {
        auto begin = [ref = ref_](completer<stream> const& done) { start_accept(ref, done); };
        return async_call<stream>(ref_.executor, std::move(begin), std::forward<Token>(token));
    }
    /// Stops listening, as the destructor does. Accepted streams stay open; waiting ones are reset.
    void close() { closer_.reset(); }

private:
    PEERKIT_DECL static void start_accept(detail::stream_ref const& ref, completer<stream> const& done);

    detail::stream_ref ref_;
    subscription closer_;
};

/// Opens and accepts byte streams, for data that is too large for a message. They share the node's connections, work
/// through relays, and survive a lost connection.
///
/// Destroying this object or stopping the node breaks all its streams and listeners, whose operations then fail with
/// `net_error::stopped`. They may be destroyed in any order.
///
/// @par Thread safety
/// `connect` may be called from any thread. Call everything else on the node's executor.
/// @par Example
/// @code
/// auto transfers = net::or_throw(net::streams::open(node, {.max_streams = 16}));
/// if (auto upload = co_await transfers.connect(member, "files"); !upload) log(upload.error().message());
/// @endcode
class streams {
public:
    /// Enables streams on a node, which need not have started yet.
    /// @par Errors
    /// `data_error::name_in_use` if they are already enabled; `data_error::bad_option`; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL static result<streams> open(node_base& local_node,
                                                           data::stream_options const& options = {});

    /// Listens under a name, which has the syntax of a message topic.
    /// @par Errors
    /// those of `wire::check_topic`; `data_error::name_in_use`; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL result<stream_listener> listen(std::string_view name);

    /// Opens a stream to a member's listener, in one round trip and within five seconds. The member may be this node.
    /// The completion signature is `void(result<stream>)`. Supports `terminal` cancellation.
    /// @par Errors
    /// `data_error::streams_unsupported`, `no_listener`, `stream_limit`; those of `node_base::request`
    template <typename Token = asio::use_awaitable_t<>>
    auto connect(node_id const& member, std::string_view name, Token&& token = {}) {
        auto begin = [ref = ref_, member, name = std::string{name}](completer<stream> const& done) {
            start_connect(ref, member, name, done);
        };
        return async_call<stream>(ref_.executor, std::move(begin), std::forward<Token>(token),
                                  asio::cancellation_type::terminal);
    }

private:
    friend class detail::state_replica;

    /// Runs streams of their own on a link, beside those of the application.
    [[nodiscard]] PEERKIT_DECL static streams on_link(std::shared_ptr<detail::data_link> const& link,
                                                      data::stream_options const& options);
    streams(detail::stream_ref ref, subscription closer) noexcept : ref_{std::move(ref)}, closer_{std::move(closer)} {}
    PEERKIT_DECL static void start_connect(detail::stream_ref const& ref, node_id const& member, std::string_view name,
                                           completer<stream> const& done);

    detail::stream_ref ref_;
    subscription closer_; ///< owns the state
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/streams/io/streams.ipp>
#endif

#endif
