// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The state machine behind net::streams.
#ifndef PEERKIT_DATA_STREAMS_STREAM_MACHINE_HPP
#define PEERKIT_DATA_STREAMS_STREAM_MACHINE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/stream.hpp>
#include <peerkit/data/streams/stream_end.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A node's listeners and streams. A stream counts towards the limits until it is closed, even if it has failed,
/// because it may still hold unread data.
class stream_machine final : public machine {
public:
    [[nodiscard]] PEERKIT_DECL static result<void> check(stream_options const& options);
    stream_machine(host& node, stream_options const& options) noexcept : node_{node}, options_{options} {}

    /// Returns the listener's id, which is never reused.
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> listen(std::string_view name);
    /// Also resets the streams that have not been accepted.
    PEERKIT_DECL void close_listener(std::uint64_t id);
    PEERKIT_DECL void accept(std::uint64_t listener_id, waiter<stream_key> caller);
    PEERKIT_DECL void connect(node_id const& member, std::string_view name, waiter<stream_key> caller);
    /// Returns null once the stream is closed.
    [[nodiscard]] stream_end* find(stream_key const& key) const {
        auto const found = streams_.find(key);
        return found == streams_.end() ? nullptr : found->second.get();
    }
    PEERKIT_DECL void close(stream_key key);
    [[nodiscard]] PEERKIT_DECL std::function<std::size_t()> backlog(bool is_leaving) override;

    PEERKIT_DECL void on_request(node_id const& from, gossip::request_id id, byte_view payload) override;
    PEERKIT_DECL void on_event(gossip::event const& event) override;
    PEERKIT_DECL void on_tick() override;
    PEERKIT_DECL void on_stop() override;
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const override;

private:
    static constexpr duration control_timeout = std::chrono::seconds{5};

    struct listener {
        std::string name;
        std::shared_ptr<host::continuation> resume; ///< posted once per stream that finds an acceptor waiting
        std::deque<stream_key> backlog{};
        std::deque<waiter<stream_key>> acceptors{};
    };

    [[nodiscard]] PEERKIT_DECL listener* find_listener(std::string_view name);
    [[nodiscard]] PEERKIT_DECL result<stream_end*> add(stream_key const& key);
    [[nodiscard]] PEERKIT_DECL result<msg::stream_credit_response> handle(stream_key const& key,
                                                                          msg::request_envelope const& request);
    [[nodiscard]] PEERKIT_DECL result<msg::stream_credit_response> on_open(stream_key const& key,
                                                                           msg::open_stream_request const& request);
    PEERKIT_DECL void on_connected(stream_key const& key, result<std::uint64_t> const& credit);
    PEERKIT_DECL void send_reset(stream_key const& key, stream_end const& stream);
    PEERKIT_DECL static void drop_cancelled(listener& queues);
    PEERKIT_DECL static void match(listener& queues);

    host& node_;
    stream_options options_;
    std::map<std::uint64_t, listener> listeners_;
    std::uint64_t last_listener_id_ = 0;
    std::map<stream_key, std::shared_ptr<stream_end>> streams_;
    std::map<stream_key, waiter<stream_key>> connecting_;
    /// The bytes that each closed stream had received, until the peer knows. Its `finish` depends on them.
    std::map<stream_key, std::uint64_t> lingering_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/streams/stream_machine.ipp>
#endif

#endif
