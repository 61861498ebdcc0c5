// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/key_change.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_KEY_CHANGE_IPP
#define PEERKIT_NET_IMPL_NODE_KEY_CHANGE_IPP

#include <peerkit/crypto/sealed_keys.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/callback_operation.hpp>
#include <peerkit/net/detail/node/node_runtime.hpp>
#include <peerkit/net/key_change.hpp>
#include <peerkit/wire/key_message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// One change. Requests under way may outlast the coroutine.
class key_changer : public std::enable_shared_from_this<key_changer> {
public:
    using rotation = peerkit::node::key_rotation;
    using runtime_pointer = std::shared_ptr<node_runtime>;

    key_changer(runtime_pointer on, crypto::network_keys keys, key_change_options const& options)
        : on_{std::move(on)}, keys_{std::move(keys)}, new_id_{keys_.first.id()}, may_return_{options.may_return},
          change_{{on_->logic().id(), keys_.other ? keys_.other->id() : new_id_, new_id_, options.patience},
                  on_->now()} {}

    [[nodiscard]] static runtime_pointer runtime_of(node_base const& of) noexcept { return of.runtime_; }
    [[nodiscard]] rotation const& change() const noexcept { return change_; }

    void look() {
        members_.clear();
        addresses_.clear();
        on_->logic().for_each_member([&](gossip::member_view const& m) {
            if (m.reachable()) addresses_.push_back(m.endpoint());
        });
        std::sort(addresses_.begin(), addresses_.end());
        on_->logic().for_each_member([&](gossip::member_view const& m) {
            if (!m.reachable() && !returns(m)) return;
            byte_view const run = m.record().run_key();
            members_.push_back({m.id(), run.empty() ? 0 : load_big<std::uint64_t>(run.data()),
                                m.state() <= membership::member_state::suspect,
                                m.state() == membership::member_state::left});
        });
        change_.see(members_, on_->now());
        requests_.clear();
        change_.next(on_->now(), requests_);
        for (rotation::request const& one : requests_) send(one);
    }

private:
    using answer = result<std::vector<std::byte>>;

    /// Whether a member may return. It does not if it was revoked or forced to leave, or runs with another identity.
    [[nodiscard]] bool returns(gossip::member_view const& m) const {
        bool const replaced = std::binary_search(addresses_.begin(), addresses_.end(), m.endpoint());
        return !replaced && !m.record().revoked() && !m.forced_out() && (!may_return_ || may_return_(m));
    }
    [[nodiscard]] crypto::network_key const& key(std::uint32_t id) const noexcept {
        return id == new_id_ || !keys_.other ? keys_.first : *keys_.other;
    }
    [[nodiscard]] result<std::vector<std::byte>> encode(rotation::request const& one) const {
        std::vector<std::byte> sealed;
        if (one.wanted) {
            bool const single = one.wanted->seals == one.wanted->opens;
            auto made =
                crypto::seal_keys(one.address, key(one.wanted->seals), single ? nullptr : &key(one.wanted->opens));
            if (!made) return made;
            sealed = std::move(*made);
        }
        std::array<std::byte, wire::key_request::most> room{};
        byte_writer to{room};
        wire::key_request{sealed, one.held}.write(to);
        return std::vector<std::byte>{to.written().begin(), to.written().end()};
    }
    void send(rotation::request const& one) {
        auto payload = encode(one);
        if (!payload) return hear(one.to, fail(payload.error()));
        if (one.to == on_->logic().id()) return on_->spawn(ask_itself(shared_from_this(), std::move(*payload)));
        outgoing_request what{one.to, std::string{wire::keys_topic}, std::move(*payload), std::chrono::seconds{5},
                              false};
        auto const take = [self = shared_from_this()](member_answer const& got) { self->hear(got.from, got.answer); };
        on_->requests().begin(std::move(what), std::make_shared<callback_operation>(one.to, take));
    }
    static asio::awaitable<void> ask_itself(std::shared_ptr<key_changer> self, std::vector<std::byte> payload) {
        node_id const id = self->on_->logic().id();
        self->hear(id, co_await self->on_->trust().answer_key_request(id, std::move(payload)));
    }
    void hear(node_id const& from, answer const& got) {
        change_.on_answer(from, got ? wire::key_answer::parse(*got) : fail(got.error()), on_->now());
    }

    runtime_pointer on_;
    crypto::network_keys keys_;
    std::uint32_t new_id_;
    std::function<bool(gossip::member_view const&)> may_return_;
    rotation change_;
    std::vector<rotation::member> members_;
    std::vector<ip_endpoint> addresses_; ///< of the members that are there
    std::vector<rotation::request> requests_;
};

PEERKIT_NODE_DECL asio::awaitable<result<peerkit::node::key_rotation>> rotate_keys(node_ref by,
                                                                                   crypto::network_keys keys,
                                                                                   key_change_options options) {
    if (!by) co_return fail(net_error::stopped);
    asio::cancellation_state const cancellation = co_await asio::this_coro::cancellation_state;
    auto const on = key_changer::runtime_of(*by);
    auto const ends = std::make_shared<stop_state>();
    auto const changer = std::make_shared<key_changer>(on, std::move(keys), options);
    while (!changer->change().ended()) {
        if (auto const ready = on->check_running(); !ready) co_return fail(ready.error());
        changer->look();
        if (options.on_progress) options.on_progress(changer->change());
        co_await pause_for(on->executor(), ends, std::chrono::milliseconds{100});
        ignore_weak_cancellation(cancellation);
    }
    co_return changer->change();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
