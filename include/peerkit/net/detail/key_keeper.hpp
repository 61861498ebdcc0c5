// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes the network keys of a running node, when their file changes or a member asks for it.
#ifndef PEERKIT_NET_DETAIL_KEY_KEEPER_HPP
#define PEERKIT_NET_DETAIL_KEY_KEEPER_HPP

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
#include <peerkit/net/detail/file_read.hpp>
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

/// "net.key: this node seals with key 0a1b2c3d and opens with 4e5f6071 as well"
[[nodiscard]] inline discovery::notice now_has(std::string cause, wire::key_ids keys) {
    auto const hex = [](std::uint32_t id) {
        std::array<std::byte, 4> bytes{};
        store_big(bytes.data(), id);
        return to_hex(bytes);
    };
    cause += ": this node seals with key " + hex(keys.seals);
    cause += keys.opens == keys.seals ? " alone" : " and opens with " + hex(keys.opens) + " as well";
    return {discovery::notice::severity::info, net_error::keys_changed, std::move(cause), true};
}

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
    key_keeper(crypto::xchacha_sealing* ring, std::string file, std::vector<node_id> operators)
        : ring_{ring}, file_{std::move(file)}, operators_{std::move(operators)} {
        sys::file_state about;
        // The node has read the file before, and a pipe can be read only once.
        if (sys::state_of(file_, about) == 0 && about.is_pipe()) file_.clear();
        if (has_file()) (void)read({});
    }

    [[nodiscard]] crypto::xchacha_sealing const* ring() const noexcept { return ring_; }
    void set_operators(std::vector<node_id> operators) noexcept { operators_ = std::move(operators); }
    [[nodiscard]] bool has_file() const noexcept { return ring_ != nullptr && !file_.empty(); }
    /// Call this about once a second. Takes the keys of the file if it has changed and was the same in two calls,
    /// because it may still be written before. A file that is not valid changes nothing.
    void follow(teller const& tell) {
        if (!has_file() || writing_) return;
        auto const now = stamp_of(file_);
        if (now == read_ || std::exchange(seen_, now) != now) return;
        if (auto const done = read(tell); !done)
            tell({discovery::notice::severity::warning, done.error(),
                  crypto::explain_key_file(file_, done.error()) + "; the network keys of before stay in use", true});
    }

    /// Answers a request under `wire::keys_topic`. New keys are on disk before they are used and confirmed.
    /// The keeper must outlive the coroutine.
    [[nodiscard]] asio::awaitable<std::vector<std::byte>> answer(asio::any_io_executor executor,
                                                                 std::shared_ptr<stop_state> stop, node_id from,
                                                                 std::vector<std::byte> request, teller tell) {
        wire::key_answer said{wire::key_status::not_an_operator, false, {}, {}};
        bool const may = ring_ != nullptr && std::find(operators_.begin(), operators_.end(), from) != operators_.end();
        if (may && !receiver_) {
            if (auto made = crypto::key_receiver::make()) receiver_.emplace(std::move(*made));
        }
        if (may && receiver_) {
            // Other nodes may have the same file, and have written later keys to it.
            if (has_file() && !writing_ && stamp_of(file_) != read_) (void)read(tell);
            auto const asked = wire::key_request::parse(request);
            said.status = !asked                ? wire::key_status::unreadable
                          : asked->keys.empty() ? wire::key_status::done
                                                : co_await change(std::move(executor), std::move(stop), *asked, tell);
            said.held = held();
            said.stored = stored();
            said.address = receiver_->address();
        }
        auto const bytes = said.encode();
        co_return std::vector<std::byte>{bytes.begin(), bytes.end()};
    }

private:
    [[nodiscard]] wire::key_ids held() const noexcept { return {ring_->key_id(), ring_->other_key_id()}; }
    [[nodiscard]] bool stored() const noexcept { return in_file_ == held(); }
    result<void> read(teller const& tell) {
        read_ = seen_ = stamp_of(file_);
        auto const keys = crypto::load_network_keys(file_);
        if (!keys) return fail(keys.error());
        wire::key_ids const before = held();
        if (auto const taken = ring_->replace(*keys); !taken) return taken;
        in_file_ = held();
        if (tell && before != held()) tell(detail::now_has(file_, held()));
        return {};
    }
    [[nodiscard]] asio::awaitable<wire::key_status> change(asio::any_io_executor executor,
                                                           std::shared_ptr<stop_state> stop, wire::key_request asked,
                                                           teller const& tell) {
        auto keys = receiver_->open(asked.keys);
        if (!keys) co_return wire::key_status::unreadable;
        wire::key_ids const wanted = detail::ids_of(*keys);
        if (writing_) co_return wire::key_status::busy;
        wire::key_status const verdict = wire::judge(held(), asked, wanted);
        if (verdict != wire::key_status::done || (wanted == held() && stored())) co_return verdict;

        auto const work = std::make_shared<detail::key_writing>(std::move(*keys), file_);
        if (has_file()) {
            writing_ = true;
            int const failed = run_detached([work] {
                if (auto const put = crypto::replace_network_keys(work->file, work->keys); !put)
                    work->trouble = put.error();
                work->done = true;
            });
            if (failed != 0) {
                work->trouble = error{net_error::no_thread, static_cast<std::uint64_t>(failed), "key file"};
                work->done = true;
            }
            while (!work->done && !stop->stopped()) co_await pause_for(executor, stop, std::chrono::milliseconds{2});
            writing_ = false;
            if (stop->stopped()) co_return wire::key_status::busy;
            read_ = seen_ = stamp_of(file_);
            if (!work->trouble) in_file_ = wanted;
            if (work->trouble)
                tell({discovery::notice::severity::warning, *work->trouble,
                      crypto::explain_key_file(file_, *work->trouble) +
                          "; this node has new network keys until it stops, and could not store them",
                      true});
        }
        wire::key_ids const before = held();
        if (!ring_->replace(work->keys)) co_return wire::key_status::unreadable;
        if (before != held()) tell(detail::now_has("a key operator has changed the network keys", held()));
        if (!has_file() && before != held() && wanted.seals == wanted.opens) // the last step
            tell({discovery::notice::severity::warning, net_error::keys_changed,
                  "this node has the new network key in memory only, because it has no key file that it could write: "
                  "give it the new key before it starts again",
                  true});
        co_return verdict;
    }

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

#endif
