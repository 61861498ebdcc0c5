// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/key_keeper.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_KEY_KEEPER_IPP
#define PEERKIT_NET_IMPL_NODE_KEY_KEEPER_IPP

#include <peerkit/net/detail/node/key_keeper.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

PEERKIT_DECL discovery::notice now_has(std::string cause, wire::key_ids keys) {
    auto const hex = [](std::uint32_t id) {
        std::array<std::byte, 4> bytes{};
        store_big(bytes.data(), id);
        return to_hex(bytes);
    };
    cause += ": this node encrypts with key " + hex(keys.seals);
    cause += keys.opens == keys.seals ? " and accepts no other" : " and also accepts " + hex(keys.opens);
    return {discovery::notice::severity::info, net_error::keys_changed, std::move(cause), true};
}

} // namespace detail

PEERKIT_DECL key_keeper::key_keeper(crypto::xchacha_sealing* ring, std::string file, std::vector<node_id> operators)
    : ring_{ring}, file_{std::move(file)}, operators_{std::move(operators)} {
    sys::file_state about;
    // The node has read the file before, and a pipe can be read only once.
    if (sys::state_of(file_, about) == 0 && about.is_pipe()) file_.clear();
    if (has_file()) (void)read({});
}

PEERKIT_DECL void key_keeper::follow(teller const& tell) {
    if (!has_file() || writing_) return;
    auto const now = stamp_of(file_);
    if (now == read_ || std::exchange(seen_, now) != now) return;
    if (auto const done = read(tell); !done)
        tell({discovery::notice::severity::warning, done.error(),
              crypto::explain_key_file(file_, done.error()) + "; keeping the previous network keys", true});
}

PEERKIT_DECL asio::awaitable<std::vector<std::byte>> key_keeper::answer(asio::any_io_executor executor,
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

PEERKIT_DECL result<void> key_keeper::read(teller const& tell) {
    read_ = seen_ = stamp_of(file_);
    auto const keys = crypto::load_network_keys(file_);
    if (!keys) return fail(keys.error());
    wire::key_ids const before = held();
    if (auto const taken = ring_->replace(*keys); !taken) return taken;
    in_file_ = held();
    if (tell && before != held()) tell(detail::now_has(file_, held()));
    return {};
}

PEERKIT_DECL asio::awaitable<wire::key_status> key_keeper::change(asio::any_io_executor executor,
                                                                  std::shared_ptr<stop_state> stop,
                                                                  wire::key_request asked, teller const& tell) {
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
                      "; the new network keys could not be saved and will be lost when this node stops",
                  true});
    }
    wire::key_ids const before = held();
    if (!ring_->replace(work->keys)) co_return wire::key_status::unreadable;
    if (before != held()) tell(detail::now_has("a key operator has changed the network keys", held()));
    if (!has_file() && before != held() && wanted.seals == wanted.opens) // the last step
        tell({discovery::notice::severity::warning, net_error::keys_changed,
              "this node has the new network key in memory only, because it has no writable key file; configure the "
              "new key before restarting it",
              true});
    co_return verdict;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
