// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Drives a cluster-wide key rotation from one node.
#ifndef PEERKIT_NODE_IO_KEY_CHANGE_IPP
#define PEERKIT_NODE_IO_KEY_CHANGE_IPP

#include <peerkit/crypto/detail/sealed_keys.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/key_change.hpp>
#include <peerkit/node/io/callback_operation.hpp>
#include <peerkit/node/io/node_runtime.hpp>
#include <peerkit/node/io/recipient_check.hpp>
#include <peerkit/wire/detail/key_message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The I/O side of a `node::key_rotation`: feeds it the member list, sends its requests and returns the responses. It
/// is shared with the requests in flight, which may outlive `rotate_keys`.
class key_changer : public std::enable_shared_from_this<key_changer> {
public:
    using rotation = peerkit::node::key_rotation;
    using runtime_pointer = std::shared_ptr<node_runtime>;

    key_changer(runtime_pointer runtime, crypto::network_keys keys, key_change_options const& options)
        : runtime_{std::move(runtime)}, keys_{std::move(keys)}, new_id_{keys_.first.id()},
          may_return_{options.may_return},
          rotation_{{runtime_->logic().id(), keys_.other ? keys_.other->id() : new_id_, new_id_, options.patience},
                    runtime_->now()} {}

    [[nodiscard]] static runtime_pointer runtime_of(node_base const& host) noexcept { return host.runtime_; }
    [[nodiscard]] rotation const& state() const noexcept { return rotation_; }
    /// Returns a warning that names both nodes if a member excludes a recipient of the key.
    [[nodiscard]] std::optional<discovery::notice> objection() const {
        auto const& found = recipients_.first_objection();
        if (!found) return std::nullopt;
        return discovery::notice{discovery::notice::severity::warning,
                                 error{gossip::gossip_error::not_admitted, 0, "key recipient"},
                                 "the key rotation has stopped, because " + describe(found->member) + " excludes " +
                                     describe(found->excluded) + ", which would get the new key",
                                 true};
    }

    void step() {
        members_.clear();
        addresses_.clear();
        std::vector<node_id> others;
        runtime_->logic().for_each_member([&](gossip::member_view const& member) {
            if (member.reachable()) addresses_.push_back(member.endpoint());
            if (member.reachable() && !member.is_self()) others.push_back(member.id());
        });
        std::sort(addresses_.begin(), addresses_.end());
        runtime_->logic().for_each_member([&](gossip::member_view const& member) {
            if (!member.reachable() && !may_come_back(member)) return;
            // The session id lets the rotation notice a member that has restarted.
            byte_view const session_key = member.record().run_key();
            members_.push_back({member.id(), session_key.empty() ? 0 : load_big<std::uint64_t>(session_key.data()),
                                member.state() <= membership::member_state::suspect,
                                member.state() == membership::member_state::left});
        });
        rotation_.see(members_, runtime_->now());
        recipients_.see(others);
        for (recipient_check::query& query : recipients_.next()) {
            submit(query.to, std::move(query.payload), [self = shared_from_this()](member_answer const& response) {
                self->recipients_.on_response(response.from, response.answer);
            });
        }
        rotation_.next(runtime_->now(), unsent_);
        bool const may_send_keys = recipients_.is_clear();
        for (rotation::request const& request : std::exchange(unsent_, {})) {
            if (request.wanted && !may_send_keys)
                unsent_.push_back(request);
            else
                send(request);
        }
    }

private:
    [[nodiscard]] std::string describe(node_id const& id) const {
        auto const member = runtime_->logic().find(id);
        return member ? std::string{member->record().name()} + " " + id.to_string() : id.to_string();
    }
    /// Returns whether an absent member may come back. It will not if it was revoked or forced out, or if another
    /// identity has taken over its address.
    [[nodiscard]] bool may_come_back(gossip::member_view const& member) const {
        bool const replaced = std::binary_search(addresses_.begin(), addresses_.end(), member.endpoint());
        return !replaced && !member.record().revoked() && !member.forced_out() && (!may_return_ || may_return_(member));
    }
    [[nodiscard]] crypto::network_key const& key(std::uint32_t id) const noexcept {
        return id == new_id_ || !keys_.other ? keys_.first : *keys_.other;
    }
    [[nodiscard]] result<std::vector<std::byte>> encode(rotation::request const& request) const {
        std::vector<std::byte> sealed;
        if (request.wanted) {
            bool const is_single_key = request.wanted->seals == request.wanted->opens;
            auto encrypted = crypto::seal_keys(request.address, key(request.wanted->seals),
                                               is_single_key ? nullptr : &key(request.wanted->opens));
            if (!encrypted) return encrypted;
            sealed = std::move(*encrypted);
        }
        std::array<std::byte, wire::key_request::most> buffer{};
        byte_writer writer{buffer};
        wire::key_request{sealed, request.held}.write(writer);
        return std::vector<std::byte>{writer.written().begin(), writer.written().end()};
    }
    void send(rotation::request const& request) {
        auto payload = encode(request);
        if (!payload) return record_response(request.to, fail(payload.error()));
        if (request.to == runtime_->logic().id())
            return runtime_->spawn(apply_locally(shared_from_this(), std::move(*payload)));
        submit(request.to, std::move(*payload), [self = shared_from_this()](member_answer const& response) {
            self->record_response(response.from, response.answer);
        });
    }
    void submit(node_id const& to, std::vector<std::byte> payload,
                std::function<void(member_answer const&)> const& on_response) {
        outgoing_request outgoing{to, std::string{wire::keys_topic}, std::move(payload), std::chrono::seconds{5},
                                  false};
        runtime_->requests().submit(std::move(outgoing), std::make_shared<callback_operation>(to, on_response));
    }
    static asio::awaitable<void> apply_locally(std::shared_ptr<key_changer> self, std::vector<std::byte> payload) {
        node_id const id = self->runtime_->logic().id();
        self->record_response(id, co_await self->runtime_->trust().answer_key_request(id, std::move(payload)));
    }
    void record_response(node_id const& from, result<std::vector<std::byte>> const& response) {
        if (response) recipients_.on_sign_of_life(from);
        rotation_.on_answer(from, response ? wire::key_answer::parse(*response) : fail(response.error()),
                            runtime_->now());
    }

    runtime_pointer runtime_;
    crypto::network_keys keys_;
    std::uint32_t new_id_;
    std::function<bool(gossip::member_view const&)> may_return_;
    rotation rotation_;
    std::vector<rotation::member> members_;
    std::vector<ip_endpoint> addresses_; ///< of the reachable members, sorted
    recipient_check recipients_;
    std::vector<rotation::request> unsent_; ///< keys wait here until `recipients_` is clear
};

PEERKIT_NODE_DECL asio::awaitable<result<peerkit::node::key_rotation>> rotate_keys(node_ref by,
                                                                                   crypto::network_keys keys,
                                                                                   key_change_options options) {
    if (!by) co_return fail(net_error::stopped);
    asio::cancellation_state const cancellation = co_await asio::this_coro::cancellation_state;
    auto const runtime = key_changer::runtime_of(*by);
    auto const never_stopped = std::make_shared<stop_state>();
    auto const changer = std::make_shared<key_changer>(runtime, std::move(keys), options);
    while (!changer->state().ended()) {
        if (auto const ready = runtime->check_running(); !ready) co_return fail(ready.error());
        if (auto const objection = changer->objection()) {
            by->notify(*objection);
            co_return fail(objection->what);
        }
        changer->step();
        if (options.on_progress) options.on_progress(changer->state());
        co_await pause_for(runtime->executor(), never_stopped, std::chrono::milliseconds{100});
        ignore_weak_cancellation(cancellation);
    }
    co_return changer->state();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
