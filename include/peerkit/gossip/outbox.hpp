// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The actions that a node without I/O asks its host to carry out.
#ifndef PEERKIT_GOSSIP_OUTBOX_HPP
#define PEERKIT_GOSSIP_OUTBOX_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Identifies a TCP connection between a node and its host. The node chooses it; it is not used again within 2^32
/// connections.
enum class stream_id : std::uint32_t {};

/// What the host has to do.
enum class action_kind : std::uint8_t {
    send_datagram,   ///< send `bytes` to `to` over UDP
    open_stream,     ///< connect to `to` over TCP; then call `on_stream_opened` or `on_stream_closed` with `stream`
    send_frame,      ///< write all of `bytes` to `stream`, after those of earlier actions
    close_stream,    ///< close `stream` when everything is written; do not call `on_stream_closed`
    run_discovery,   ///< run the discovery strategies; then call `on_candidates` or `on_discovery_failed`
    resolve_address, ///< look up the host name of the address in `to` (reverse DNS); then call `on_host_name`
    persist,         ///< store `bytes`, the node's own record, for the next start; optional
    notify,          ///< an event for the program: `what`
    deliver,         ///< a user message for the program: `message` describes it, `bytes` is its payload
    listen,          ///< from now on pass incoming packets to the node; earlier ones should wait in the sockets
};

/// One action. `bytes`, `what` and `message` point into the outbox and are valid until `outbox::clear`.
struct action {
    action_kind kind;
    ip_endpoint to{};   ///< for `send_datagram`, `open_stream` and `resolve_address`
    stream_id stream{}; ///< for `open_stream`, `send_frame` and `close_stream`
    byte_span bytes{};
    event const* what = nullptr;       ///< for `notify`
    delivery const* message = nullptr; ///< for `deliver`
};

/// A list of actions. Functions of a node append to it; the host carries out the actions in order and then calls
/// `clear`. The list keeps its memory, so it soon needs no more allocations. Not thread safe.
///
/// The host may call the node while it carries out an action. New actions are appended, so use an index, and copy the
/// `action` before.
///
/// @par Example
/// @code
/// logic.on_datagram(received, from, now, out);
/// for (std::size_t i = 0; i < out.size(); ++i) {
///     gossip::action const a = out[i];
///     if (a.kind == gossip::action_kind::send_datagram) send_to(a.to, a.bytes);
/// }
/// out.clear();
/// @endcode
class outbox {
public:
    /// Makes an empty list.
    PEERKIT_DECL outbox();

    /// Returns true if there are no actions.
    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    /// Returns the number of actions.
    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
    /// Returns action number `i`, which must be less than `size()`.
    [[nodiscard]] action operator[](std::size_t i) const noexcept {
        entry const& e = entries_[i];
        if (e.kind == action_kind::notify) return {e.kind, e.to, e.stream, {}, &events_[e.offset]};
        byte_span const bytes{arena_.get() + e.offset, e.size};
        if (e.kind == action_kind::deliver)
            return {e.kind, {}, {}, bytes, nullptr, &deliveries_[static_cast<std::size_t>(e.stream)]};
        return {e.kind, e.to, e.stream, bytes};
    }
    /// Returns the events of all `notify` actions, in order.
    [[nodiscard]] std::span<event const> events() const noexcept { return {events_.begin(), events_.size()}; }
    /// Removes all actions. Everything that they point to becomes invalid.
    void clear() noexcept {
        entries_.clear();
        events_.clear();
        deliveries_.clear();
        used_ = 0;
    }

    /// Returns memory for `size` bytes, valid until the next call that is not `const`. Write a packet there, then
    /// append it with `send_datagram`, `send_frame` or `persist`. The node calls this function and those below.
    [[nodiscard]] byte_span room(std::size_t size) {
        if (capacity_ - used_ < size) grow(used_ + size);
        return {arena_.get() + used_, size};
    }
    /// Appends an action whose `bytes` are the first `size` bytes of the last `room`.
    /// @{
    void send_datagram(ip_endpoint const& to, std::size_t size) { commit(action_kind::send_datagram, to, {}, size); }
    void send_frame(stream_id stream, std::size_t size) { commit(action_kind::send_frame, {}, stream, size); }
    void persist(std::size_t size) { commit(action_kind::persist, {}, {}, size); }
    /// @}

    /// Appends the action of the same name.
    /// @{
    PEERKIT_DECL void open_stream(stream_id stream, ip_endpoint const& to);
    PEERKIT_DECL void close_stream(stream_id stream);
    PEERKIT_DECL void run_discovery();
    PEERKIT_DECL void listen();
    PEERKIT_DECL void resolve_address(ip_address const& of);
    PEERKIT_DECL void notify(event const& what);
    /// @}
    /// Appends the action `notify` and returns its event, which is empty. Fill it before the next call.
    PEERKIT_DECL event& notify();
    /// Appends the action `deliver`. The payload is copied.
    PEERKIT_DECL void deliver(delivery const& what, byte_view payload);

private:
    struct entry {
        action_kind kind{};
        ip_endpoint to{};
        stream_id stream{};
        std::size_t offset = 0;
        std::size_t size = 0;
    };

    void commit(action_kind kind, ip_endpoint const& to, stream_id stream, std::size_t size);
    [[gnu::noinline]] PEERKIT_DECL void grow(std::size_t needed);

    membership::detail::plain_vector<entry> entries_;
    membership::detail::plain_vector<event> events_;
    membership::detail::plain_vector<delivery> deliveries_;
    std::unique_ptr<std::byte[]> arena_;
    std::size_t capacity_ = 0;
    std::size_t used_ = 0;
};

inline void outbox::commit(action_kind kind, ip_endpoint const& to, stream_id stream, std::size_t size) {
    entry& made = entries_.emplace_back(); // written in place: a copy would wait for the parts it is made of
    made.kind = kind;
    made.to = to;
    made.stream = stream;
    made.offset = used_;
    made.size = size;
    used_ += size;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/outbox.ipp>
#endif

#endif
