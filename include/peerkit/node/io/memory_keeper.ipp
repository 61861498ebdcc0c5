// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/io/memory_keeper.hpp.
#ifndef PEERKIT_NODE_IO_MEMORY_KEEPER_IPP
#define PEERKIT_NODE_IO_MEMORY_KEEPER_IPP

#include <peerkit/node/io/memory_keeper.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<opened_memory> open_memory(store::any_store where, node_id const& self, network_id const& network,
                                               store::record_check verify, store::detail::discovery_scope scope) {
    opened_memory made{std::move(where), {}, std::nullopt, verify, std::move(scope)};
    auto found = made.where.load();
    if (found) {
        auto earlier = store::recall(std::move(*found), self, network, verify, made.scope);
        if (!earlier) return fail(earlier.error());
        made.earlier = std::move(*earlier);
    } else if (found.error() == store::store_error::in_use) {
        return fail(found.error());
    } else {
        made.trouble = found.error();
    }
    return made;
}

PEERKIT_DECL memory_keeper::memory_keeper(asio::any_io_executor executor, std::shared_ptr<stop_state> stop,
                                          opened_memory from)
    : executor_{std::move(executor)}, stop_{std::move(stop)},
      store_{std::make_shared<writer>(std::move(from.where), from.verify, std::move(from.scope),
                                      from.trouble.has_value())},
      registries_{std::move(from.earlier.registries)}, timer_{executor_}, hook_{stop_, [this] { end(); }} {
    status_.store = std::string{store_->where.name()};
    status_.recalled = from.earlier.peers.size();
    ignored_peers_ = from.earlier.ignored_peers;
    has_new_identity_ = from.earlier.has_new_identity;
    status_.left_out = from.earlier.left_out;
    status_.trouble = from.trouble;
    damage_ = from.earlier.damage;
}

PEERKIT_DECL void memory_keeper::begin(state_maker make, notice_teller tell, std::function<void()> kept) {
    make_ = std::move(make);
    tell_ = std::move(tell);
    kept_ = std::move(kept);
    if (status_.trouble) warn(*status_.trouble, "cannot use the store, so this node runs without saved state");
    if (damage_) warn(*damage_, "ignoring the damaged part of the saved state");
    if (std::size_t const count = status_.left_out; count != 0)
        warn({store::store_error::bad_field, count, "peers"}, std::to_string(count) + " saved peers were skipped");
    if (auto const call = tell_; call && ignored_peers_ != 0) {
        call({discovery::notice::severity::warning,
              {store::store_error::not_ours, ignored_peers_, "peers"},
              "discarding " + std::to_string(ignored_peers_) + (ignored_peers_ == 1 ? " saved peer" : " saved peers") +
                  ", because " +
                  (has_new_identity_ ? "the node has a new identity" : "the discovery settings have changed") +
                  "; see upgrade step \"Saved peers\"",
              true});
    }
}

PEERKIT_DECL void memory_keeper::announced(std::uint64_t incarnation) {
    if (incarnation > covered_)
        save_now();
    else
        touch();
}

PEERKIT_DECL void memory_keeper::save_now() {
    dirty_ = true;
    if (!make_ || stop_->stopped()) return;
    if (writing_) {
        hurried_ = true;
        return;
    }
    write();
}

PEERKIT_DECL asio::awaitable<void> memory_keeper::flush(std::shared_ptr<memory_keeper> self, duration patience) {
    if (!self->make_ || self->stop_->stopped()) co_return;
    auto const done = std::make_shared<gate>(self->executor_);
    watchdog guard{self->executor_, self->stop_, patience, [done] { done->open(); }};
    self->flushed_ = done;
    self->save_now();
    co_await done->wait();
}

PEERKIT_DECL void memory_keeper::add_registries(std::vector<std::string>& behind) const {
    for (std::string const& text : registries_) {
        bool const room = behind.size() < peerkit::node::most_registries;
        if (room && std::find(behind.begin(), behind.end(), text) == behind.end()) behind.push_back(text);
    }
}

PEERKIT_DECL result<void> memory_keeper::writer::save(store::stored_state& state) {
    if (unread) {
        auto found = where.load();
        if (!found) return fail(found.error());
        auto memory = store::recall(std::move(*found), state.owner, state.network, verify, scope);
        if (!memory) return fail(memory.error());
        late = std::move(*memory);
        unread = false;
    }
    if (late) store::add_earlier(state, *late);
    return where.save(state);
}

PEERKIT_DECL void memory_keeper::end() {
    worker_.detach();
    store_.reset();
    timer_.cancel();
    make_ = nullptr;
    tell_ = nullptr;
    kept_ = nullptr;
    if (auto const waiting = std::exchange(flushed_, nullptr)) waiting->open();
}

PEERKIT_DECL void memory_keeper::arm(duration in) {
    timer_.expires_after(in);
    timer_.async_wait([weak = weak_from_this()](asio::error_code ec) {
        auto const self = weak.lock();
        if (!ec && self && self->dirty_ && !self->writing_) stop_on_exception(self->stop_, [&] { self->save_now(); });
    });
}

PEERKIT_DECL void memory_keeper::write() {
    writing_ = true;
    dirty_ = hurried_ = false;
    store::stored_state state = make_();
    // An incarnation that begins during this write may need another one.
    auto const report = [weak = weak_from_this(), covers = state.incarnation](std::pair<result<void>, duration> saved) {
        if (auto const self = weak.lock())
            stop_on_exception(self->stop_, [&] { self->written(saved.first, covers, saved.second); });
    };
    if (auto const failed = static_cast<std::uint64_t>(worker_.start()))
        return worker_.post([report, failed] { report({fail(store::store_error::unusable, failed, "thread"), {}}); });
    auto const clock = detail::executor_clock::of(executor_);
    // The job releases the store before the report: a program that then stops the node may open the store again.
    auto save = [to = store_, state = std::move(state), clock, begun = clock.now()]() mutable {
        auto const kept = to->save(state);
        return std::pair{kept, clock.now() - begun};
    };
    worker_.submit(std::move(save), report);
}

PEERKIT_DECL void memory_keeper::written(result<void> kept, std::uint64_t covers, duration took) {
    if (stop_->stopped()) return;
    writing_ = false;
    if (kept) {
        ++status_.saves;
        covered_ = covers;
        status_.trouble.reset();
        wait_ = std::clamp(took * writing_share, gap, most_gap);
    } else {
        bool const news = !status_.trouble || *status_.trouble != kept.error();
        status_.trouble = kept.error();
        dirty_ = true;
        wait_ = std::min(std::max(wait_, gap) * 2, most_gap);
        if (news) warn(kept.error(), "cannot save the node's state");
    }
    if (auto const first = std::exchange(kept_, nullptr)) first();
    if (stop_->stopped()) return; // by a handler
    if (hurried_ && kept) return write();
    hurried_ = false;
    if (auto const waiting = std::exchange(flushed_, nullptr)) waiting->open();
    if (dirty_) arm(wait_);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
