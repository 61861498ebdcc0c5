// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Blocking wrappers around streams.
#ifndef PEERKIT_NET_THREAD_STREAMS_HPP
#define PEERKIT_NET_THREAD_STREAMS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/streams.hpp>

#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A `stream` with blocking calls, and the same guarantees and errors. It may outlive the node.
///
/// @par Thread safety
/// One thread may receive while another sends. Any thread may call `close`, which interrupts them.
/// @par Example
/// @code
/// auto transfers = net::or_throw(net::thread_streams::open(own_thread));
/// net::thread_stream upload = net::or_throw(transfers.connect(member, "files"));
/// net::or_throw(upload.send("hello"));
/// net::or_throw(upload.finish());
/// @endcode
template <typename Node>
class basic_thread_stream {
public:
    /// Sends all the bytes. After an error, some of them may have been sent.
    [[nodiscard]] result<void> send(payload_view bytes) {
        return stream_->call([&](stream& inner) { return inner.send(bytes); });
    }
    /// Blocking version of the `stream` function.
    /// @{
    [[nodiscard]] result<std::size_t> receive_some(byte_span buffer) {
        return stream_->call([&](stream& inner) { return inner.receive_some(buffer); });
    }
    [[nodiscard]] result<void> finish() {
        return stream_->call([](stream& inner) { return inner.finish(); });
    }
    void close() {
        stream_->call([](stream& inner) { inner.close(); });
    }
    [[nodiscard]] node_id const& peer() const noexcept { return stream_->unsynchronised().peer(); }
    /// @}

private:
    template <typename>
    friend class basic_thread_listener;
    template <typename>
    friend class basic_thread_streams;
    using proxy = detail::on_node_thread<Node, stream>;

    explicit basic_thread_stream(std::shared_ptr<proxy> opened) noexcept : stream_{std::move(opened)} {}
    template <typename Parent, typename Open>
    [[nodiscard]] static result<basic_thread_stream> open_with(Parent& parent, Open const& open) {
        auto opened = proxy::adopt(parent.thread(), parent.call(open));
        if (!opened) return fail(opened.error());
        return basic_thread_stream{std::move(*opened)};
    }

    std::shared_ptr<proxy> stream_;
};

/// A `stream_listener` with blocking calls. It may outlive the node.
///
/// @par Thread safety
/// Several threads may wait in `accept`. Any thread may call `close`, which interrupts them.
/// @par Example
/// @code
/// auto transfers = net::or_throw(net::thread_streams::open(own_thread));
/// net::thread_listener listener = net::or_throw(transfers.listen("files"));
/// while (auto incoming = listener.accept()) log(incoming->peer().to_string());
/// @endcode
template <typename Node>
class basic_thread_listener {
public:
    /// Blocking version of the `stream_listener` function.
    /// @{
    [[nodiscard]] result<basic_thread_stream<Node>> accept() {
        return basic_thread_stream<Node>::open_with(*listener_, [](stream_listener& inner) { return inner.accept(); });
    }
    void close() {
        listener_->call([](stream_listener& inner) { inner.close(); });
    }
    /// @}

private:
    template <typename>
    friend class basic_thread_streams;
    using proxy = detail::on_node_thread<Node, stream_listener>;

    explicit basic_thread_listener(std::shared_ptr<proxy> opened) noexcept : listener_{std::move(opened)} {}

    std::shared_ptr<proxy> listener_;
};

/// Runs `streams` on the thread of a `basic_node_thread`. It needs no `poll`, and may outlive the node.
///
/// @par Thread safety
/// All functions may be called from any thread.
/// @par Example
/// @code
/// auto transfers = net::or_throw(net::thread_streams::open(own_thread));
/// if (auto upload = transfers.connect(member, "files"); !upload) log(upload.error().message());
/// @endcode
template <typename Node>
class basic_thread_streams {
public:
    /// Blocking version of the `streams` function, with the same limits and errors.
    /// @{
    [[nodiscard]] static result<basic_thread_streams> open(basic_node_thread<Node>& thread,
                                                           data::stream_options const& options = {}) {
        auto opened = proxy::make(thread, [&](Node& local_node) { return streams::open(local_node, options); });
        if (!opened) return fail(opened.error());
        return basic_thread_streams{std::move(*opened)};
    }
    [[nodiscard]] result<basic_thread_listener<Node>> listen(std::string_view name) {
        auto listener = streams_->call([&](streams& inner) { return inner.listen(name); });
        auto opened = basic_thread_listener<Node>::proxy::adopt(streams_->thread(), std::move(listener));
        if (!opened) return fail(opened.error());
        return basic_thread_listener<Node>{std::move(*opened)};
    }
    [[nodiscard]] result<basic_thread_stream<Node>> connect(node_id const& member, std::string_view name) {
        return basic_thread_stream<Node>::open_with(*streams_,
                                                    [&](streams& inner) { return inner.connect(member, name); });
    }
    /// @}

private:
    using proxy = detail::on_node_thread<Node, streams>;

    explicit basic_thread_streams(std::shared_ptr<proxy> opened) noexcept : streams_{std::move(opened)} {}

    std::shared_ptr<proxy> streams_;
};

/// The wrappers for a `net::node_thread`.
/// @{
using thread_stream = basic_thread_stream<node>;
using thread_listener = basic_thread_listener<node>;
using thread_streams = basic_thread_streams<node>;
/// @}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
