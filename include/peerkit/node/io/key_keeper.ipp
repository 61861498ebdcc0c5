// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/io/key_keeper.hpp.
#ifndef PEERKIT_NODE_IO_KEY_KEEPER_IPP
#define PEERKIT_NODE_IO_KEY_KEEPER_IPP

#include <peerkit/node/io/key_keeper.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL key_keeper::key_keeper(crypto::xchacha_sealing* ring, std::string path, std::vector<node_id> operators)
    : ring_{ring}, path_{std::move(path)}, operators_{std::move(operators)} {
    if (sys::file_state file; sys::state_of(path_, file) == 0 && file.is_pipe()) path_.clear();
    if (has_file()) (void)reload({});
}

PEERKIT_DECL void key_keeper::poll_file(discovery::notice_handler const& log) {
    if (!has_file() || is_writing_) return;
    auto const stamp = stamp_of(path_);
    if (stamp == synced_stamp_ || std::exchange(polled_stamp_, stamp) != stamp) return;
    if (auto const loaded = reload(log); !loaded)
        log({discovery::notice::severity::warning, loaded.error(),
             crypto::explain_key_file(path_, loaded.error()) + "; keeping the previous network keys", true});
}

PEERKIT_DECL asio::awaitable<std::vector<std::byte>> key_keeper::handle_request(asio::any_io_executor executor,
                                                                                std::shared_ptr<stop_state> stop,
                                                                                node_id from,
                                                                                std::vector<std::byte> payload,
                                                                                discovery::notice_handler log) {
    wire::key_answer response{wire::key_status::not_an_operator, false, {}, {}};
    bool const is_allowed = ring_ != nullptr && std::ranges::find(operators_, from) != operators_.end();
    if (is_allowed && !receiver_) {
        if (auto receiver = crypto::key_receiver::make()) receiver_.emplace(std::move(*receiver));
    }
    if (is_allowed && receiver_) {
        // Another node that shares the file may have written newer keys, which a late request must not undo.
        if (has_file() && !is_writing_ && stamp_of(path_) != synced_stamp_) (void)reload(log);
        auto const request = wire::key_request::parse(payload);
        response.status = request ? wire::key_status::done : wire::key_status::unreadable;
        if (request && !request->keys.empty()) // without keys, it is only a query
            response.status = co_await change_keys(std::move(executor), std::move(stop), *request, log);
        response.held = active_ids();
        response.stored = is_stored();
        response.address = receiver_->address();
    }
    auto const bytes = response.encode();
    co_return std::vector<std::byte>{bytes.begin(), bytes.end()};
}

PEERKIT_DECL discovery::notice key_keeper::describe_change(std::string cause) const {
    auto const hex = [](std::uint32_t id) {
        std::array<std::byte, 4> bytes{};
        store_big(bytes.data(), id);
        return to_hex(bytes);
    };
    wire::key_ids const keys = active_ids();
    cause += ": this node encrypts with key " + hex(keys.seals);
    cause += keys.opens == keys.seals ? " and accepts no other" : " and also accepts " + hex(keys.opens);
    return {discovery::notice::severity::info, net_error::keys_changed, std::move(cause), true};
}

PEERKIT_DECL result<void> key_keeper::reload(discovery::notice_handler const& log) {
    synced_stamp_ = polled_stamp_ = stamp_of(path_); // even on failure, so that a bad file is reported only once
    auto const keys = crypto::load_network_keys(path_);
    if (!keys) return fail(keys.error());
    wire::key_ids const before = active_ids();
    if (auto const replaced = ring_->replace(*keys); !replaced) return replaced;
    stored_ids_ = active_ids();
    if (log && before != active_ids()) log(describe_change(path_));
    return {};
}

PEERKIT_DECL asio::awaitable<wire::key_status> key_keeper::change_keys(asio::any_io_executor executor,
                                                                       std::shared_ptr<stop_state> stop,
                                                                       wire::key_request request,
                                                                       discovery::notice_handler const& log) {
    auto decrypted = receiver_->open(request.keys);
    if (!decrypted) co_return wire::key_status::unreadable;
    if (is_writing_) co_return wire::key_status::busy;
    auto const keys = std::make_shared<crypto::network_keys>(std::move(*decrypted));
    wire::key_ids const wanted{keys->first.id(), keys->other ? keys->other->id() : keys->first.id()};
    wire::key_status const verdict = wire::judge(active_ids(), request, wanted);
    if (verdict != wire::key_status::done || (wanted == active_ids() && is_stored())) co_return verdict;

    if (has_file()) {
        is_writing_ = true;
        result<void> const written = co_await write_file(executor, stop, keys);
        is_writing_ = false;
        if (stop->stopped()) co_return wire::key_status::busy;
        synced_stamp_ = polled_stamp_ = stamp_of(path_); // our own write must not trigger a reload
        if (written)
            stored_ids_ = wanted;
        else
            log({discovery::notice::severity::warning, written.error(),
                 crypto::explain_key_file(path_, written.error()) +
                     "; the new network keys could not be saved and will be lost when this node stops",
                 true});
    }
    wire::key_ids const before = active_ids();
    if (!ring_->replace(*keys)) co_return wire::key_status::unreadable;
    if (before != active_ids()) log(describe_change("a key operator has changed the network keys"));
    // Warn once per rotation: at its last step, which removes the old key.
    if (!has_file() && before != active_ids() && wanted.seals == wanted.opens)
        log({discovery::notice::severity::warning, net_error::keys_changed,
             "this node has the new network key in memory only, because it has no writable key file; configure the "
             "new key before restarting it",
             true});
    co_return verdict;
}

PEERKIT_DECL asio::awaitable<result<void>> key_keeper::write_file(asio::any_io_executor executor,
                                                                  std::shared_ptr<stop_state> stop,
                                                                  std::shared_ptr<crypto::network_keys> keys) {
    result<void> outcome = fail(net_error::stopped);
    if (stop->stopped()) co_return outcome;
    io_worker worker{executor, virtual_host::of(executor)};
    if (int const failed = worker.start())
        co_return fail(net_error::no_thread, static_cast<std::uint64_t>(failed), "key file");
    gate finished{executor};
    auto const finish = [&](result<void> const& written) {
        outcome = written;
        worker.detach();
        finished.open();
    };
    stop_state::hook const on_stop{stop, [&] { finish(fail(net_error::stopped)); }};
    worker.submit([keys, path = path_] { return crypto::replace_network_keys(path, *keys); }, finish);
    co_await finished.wait();
    co_return outcome;
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
