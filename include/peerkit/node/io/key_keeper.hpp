// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Rotates a running node's network keys when its key file changes or a key operator requests it.
#ifndef PEERKIT_NODE_IO_KEY_KEEPER_HPP
#define PEERKIT_NODE_IO_KEY_KEEPER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/sealed_keys.hpp>
#include <peerkit/crypto/key_file.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/crypto/network_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/file_read.hpp>
#include <peerkit/io/detail/io_worker.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/sys/file.hpp>
#include <peerkit/wire/detail/key_message.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The node's side of key rotation: keeps the key ring and the key file in step. A change is a compare-and-swap on the
/// key IDs, and is written to the file before it is used or confirmed. If the write fails, the keys still take effect,
/// and the response says that they are not stored. Use it on the node's executor.
class key_keeper {
public:
    /// @param ring encrypts the node's packets; null if the node has no keys to rotate
    /// @param path the key file, or empty. A pipe is ignored, because the node has already drained it.
    /// @param operators the members that may query and change the keys
    PEERKIT_DECL key_keeper(crypto::xchacha_sealing* ring, std::string path, std::vector<node_id> operators);

    [[nodiscard]] crypto::xchacha_sealing const* ring() const noexcept { return ring_; }
    void set_operators(std::vector<node_id> operators) noexcept { operators_ = std::move(operators); }
    [[nodiscard]] bool has_file() const noexcept { return ring_ != nullptr && !path_.empty(); }
    /// Call this about once a second. Reloads a changed file once two polls in a row find it the same, so as not to
    /// read it half-written. An invalid file leaves the keys as they are.
    PEERKIT_DECL void poll_file(discovery::notice_handler const& log);

    /// Returns the response to a request on `wire::keys_topic`. The keeper must outlive the coroutine.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<std::vector<std::byte>> handle_request(asio::any_io_executor executor,
                                                                                      std::shared_ptr<stop_state> stop,
                                                                                      node_id from,
                                                                                      std::vector<std::byte> payload,
                                                                                      discovery::notice_handler log);

private:
    [[nodiscard]] wire::key_ids active_ids() const noexcept { return {ring_->key_id(), ring_->other_key_id()}; }
    [[nodiscard]] bool is_stored() const noexcept { return stored_ids_ == active_ids(); }
    /// "net.key: this node encrypts with key 0a1b2c3d and also accepts 4e5f6071"
    [[nodiscard]] PEERKIT_DECL discovery::notice describe_change(std::string cause) const;
    PEERKIT_DECL result<void> reload(discovery::notice_handler const& log);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<wire::key_status> change_keys(asio::any_io_executor executor,
                                                                             std::shared_ptr<stop_state> stop,
                                                                             wire::key_request request,
                                                                             discovery::notice_handler const& log);
    /// Ends early if the node stops, and leaves the write to finish in the background.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<void>> write_file(asio::any_io_executor executor,
                                                                        std::shared_ptr<stop_state> stop,
                                                                        std::shared_ptr<crypto::network_keys> keys);

    crypto::xchacha_sealing* ring_;
    std::string path_;
    std::vector<node_id> operators_;
    std::optional<crypto::key_receiver> receiver_;      ///< decrypts new keys; created by the first request
    std::optional<wire::key_ids> stored_ids_;           ///< the keys last read from or written to the file
    std::optional<discovery::file_stamp> synced_stamp_; ///< the file at the last attempt to read or write it
    std::optional<discovery::file_stamp> polled_stamp_; ///< the file at the last poll
    bool is_writing_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/key_keeper.ipp>
#endif

#endif
