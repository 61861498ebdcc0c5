// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes the network keys of a running node, when their file changes or a member asks for it.
#ifndef PEERKIT_NET_DETAIL_NODE_KEY_KEEPER_HPP
#define PEERKIT_NET_DETAIL_NODE_KEY_KEEPER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/key_file.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/crypto/network_keys.hpp>
#include <peerkit/crypto/sealed_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/io/file_read.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/sys/file.hpp>
#include <peerkit/wire/key_message.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

[[nodiscard]] inline wire::key_ids ids_of(crypto::network_keys const& keys) noexcept {
    std::uint32_t const first = keys.first.id();
    return {first, keys.other ? keys.other->id() : first};
}

/// "net.key: this node encrypts with key 0a1b2c3d and also accepts 4e5f6071"
[[nodiscard]] PEERKIT_DECL discovery::notice now_has(std::string cause, wire::key_ids keys);

/// The thread that writes a key file shares this with the coroutine that waits for it, which may end first.
struct key_writing {
    key_writing(crypto::network_keys what, std::string where) : keys{std::move(what)}, file{std::move(where)} {}

    crypto::network_keys keys;
    std::string file;
    std::optional<error> trouble;
    std::atomic<bool> done{false};
};

} // namespace detail

/// The network keys of one node. They change when the key file changes, and when a key operator asks for it. Call all
/// functions on the node's executor; only the file is written on another thread.
class key_keeper {
public:
    using teller = discovery::notice_handler;

    /// @param ring encrypts the packets of the node; null: it has no keys that can be changed
    /// @param file the key file; empty: none. A pipe counts as none, because the node has read it already.
    /// @param operators the members that may change the keys
    PEERKIT_DECL key_keeper(crypto::xchacha_sealing* ring, std::string file, std::vector<node_id> operators);

    [[nodiscard]] crypto::xchacha_sealing const* ring() const noexcept { return ring_; }
    void set_operators(std::vector<node_id> operators) noexcept { operators_ = std::move(operators); }
    [[nodiscard]] bool has_file() const noexcept { return ring_ != nullptr && !file_.empty(); }
    /// Call this about once a second. Takes the keys of the file if it has changed and was the same in two calls,
    /// because it may still be written before. A file that is not valid changes nothing.
    PEERKIT_DECL void follow(teller const& tell);

    /// Answers a request under `wire::keys_topic`. New keys are on disk before they are used and confirmed.
    /// The keeper must outlive the coroutine.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<std::vector<std::byte>> answer(asio::any_io_executor executor,
                                                                              std::shared_ptr<stop_state> stop,
                                                                              node_id from,
                                                                              std::vector<std::byte> request,
                                                                              teller tell);

private:
    [[nodiscard]] wire::key_ids held() const noexcept { return {ring_->key_id(), ring_->other_key_id()}; }
    [[nodiscard]] bool stored() const noexcept { return in_file_ == held(); }
    PEERKIT_DECL result<void> read(teller const& tell);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<wire::key_status> change(asio::any_io_executor executor,
                                                                        std::shared_ptr<stop_state> stop,
                                                                        wire::key_request asked, teller const& tell);

    crypto::xchacha_sealing* ring_;
    std::string file_;
    std::vector<node_id> operators_;
    std::optional<crypto::key_receiver> receiver_; ///< from the first request on
    std::optional<wire::key_ids> in_file_;         ///< what was read or written last
    std::optional<discovery::file_stamp> read_;    ///< state of the file then
    std::optional<discovery::file_stamp> seen_;    ///< and when `follow` looked last
    bool writing_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/key_keeper.ipp>
#endif

#endif
