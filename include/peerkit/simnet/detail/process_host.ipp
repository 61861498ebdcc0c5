// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of simnet/detail/process_host.hpp.
#ifndef PEERKIT_SIMNET_DETAIL_PROCESS_HOST_IPP
#define PEERKIT_SIMNET_DETAIL_PROCESS_HOST_IPP

#include <peerkit/data/detail/host.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/detail/process_host.hpp>
#include <peerkit/simnet/detail/simulated_services.ipp>

#include <stdexcept>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

inline void copy_action(gossip::action const& action, gossip::outbox& out) {
    using kind = gossip::action_kind;
    auto const copy_payload = [&] {
        copy_bytes(action.bytes, out.room(action.bytes.size()));
        return action.bytes.size();
    };
    switch (action.kind) {
    case kind::send_datagram: return out.send_datagram(action.to, copy_payload());
    case kind::open_stream: return out.open_stream(action.stream, action.to);
    case kind::send_frame: return out.send_frame(action.stream, copy_payload());
    case kind::close_stream: return out.close_stream(action.stream);
    case kind::listen: return out.listen();
    // The node handles the rest itself. The world needs these for its trace and audit.
    case kind::persist: return out.persist(copy_payload());
    case kind::notify: return out.notify(*action.what);
    case kind::deliver: return out.deliver(*action.message, action.bytes);
    case kind::run_discovery: return out.run_discovery();
    case kind::resolve_address: return;
    }
}

PEERKIT_DECL process_host::process_host(cluster& owner, machine& hardware, birth const& boot)
    : cluster_{owner}, machine_{hardware}, index_{boot.index}, rng_{boot.rng_seed},
      wall_clock_base_{cluster::start_time.time_since_epoch() + owner.elapsed() -
                       owner.clock_of(index_).time_since_epoch()},
      boots_in_1970_{boot.incarnation == 1} {
    asio::use_service<net::detail::simulation_service>(*this).host = this;
}

PEERKIT_DECL node_parts process_host::prepare_node(birth const& boot) {
    if (boot.life > 1 && boot.stored.empty()) machine_.storage.node_state.reset(); // `memory::lost`
    net::node_config config;
    config.relay = boot.relay;
    config.self.name = boot.name;
    config.discovery = seed_strategy{&cluster_, cluster_.discovery_delay};
    if (auto const& configure = machine_.deployed->options.configure) configure(config, index_);

    if (config.self.name.empty()) config.self.name = boot.name;
    if (config.store.name() == "file" || config.store.name() == "sqlite") config.store = simulated_store{mount_};
    config.listen = {boot.where.address, boot.where.port};
    config.key_file.clear();
    config.resolver = null_resolver{};
    config.link = nullptr;

    crypto::fake_identity const identity{identity_seed(config, boot)};
    std::uint64_t const key = config.key ? config.key->id() : 1;
    crypto::fake_sealing const sealing{key, config.other_key ? config.other_key->id() : key};
    return {get_executor(), std::move(config), identity, sealing, rng_.split()};
}

PEERKIT_DECL std::uint64_t process_host::identity_seed(net::node_config const& config, birth const& boot) {
    if (config.identity) return hash_bytes(config.identity->id().bytes);
    std::string secret = std::to_string(boot.life == 1 ? boot.identity_seed : rng_());
    if (!config.identity_file.empty())
        secret = machine_.storage.files.try_emplace(config.identity_file, secret).first->second;
    return hash_bytes(as_bytes(secret));
}

PEERKIT_DECL void process_host::take_actions(gossip::outbox& out, std::optional<gossip::stream_id> closed) {
    using kind = gossip::action_kind;
    for (std::size_t i = 0; i < actions_->size(); ++i) {
        gossip::action const action = (*actions_)[i];
        bool const needs_stream = action.kind == kind::send_frame || action.kind == kind::close_stream;
        if (!needs_stream || action.stream != closed) copy_action(action, out);
    }
    actions_->clear();
    woken_at_.reset();
}

PEERKIT_DECL void process_host::check_data_invariants() {
    // An audit scans the whole state, so it runs after each membership change and otherwise at growing intervals.
    if (++turns_ < next_audit_) return;
    next_audit_ = turns_ + turns_ / 8;
    for (auto const& [topic, weak] : audited_) {
        auto const target = weak.lock();
        std::string_view const broken = target ? target->check_invariants() : std::string_view{};
        if (!broken.empty()) throw std::logic_error{"invariant violated in " + topic + ": " + std::string{broken}};
    }
}

PEERKIT_DECL void process_host::power_down() {
    ended_at_ = now();
    mount_.begin_crash();
    for (auto const& [completion, write] : std::exchange(writes_, {})) write();
    mount_.unmount();
    actions_.reset();
    context_.reset();
}

PEERKIT_DECL data::detail::machine* process_host::data_machine(std::string const& topic) const {
    auto const found = audited_.find(topic);
    return found != audited_.end() ? found->second.lock().get() : nullptr;
}

PEERKIT_DECL time_point process_host::now() const noexcept {
    return ended_at_ ? *ended_at_ : cluster_.clock_of(index_);
}

PEERKIT_DECL std::chrono::system_clock::time_point process_host::wall_time() const noexcept {
    if (boots_in_1970_ && !context_) return {};
    // Microseconds are the finest unit that every standard library's system clock can hold.
    return std::chrono::system_clock::time_point{std::chrono::floor<std::chrono::microseconds>(
        now().time_since_epoch() + wall_clock_base_ + machine_.wall_clock_offset)};
}

PEERKIT_DECL bool process_host::attach(std::shared_ptr<net::detail::node_context> context) {
    if (context_ || ended_at_) return false;
    context_ = std::move(context);
    return true;
}

PEERKIT_DECL bool process_host::intercept(gossip::action const& action) {
    using kind = gossip::action_kind;
    if (ended_at_) return true;
    copy_action(action, *actions_);
    if (!is_running()) on_work_added();
    if (action.kind == kind::notify && action.what->kind <= gossip::event_kind::member_removed) next_audit_ = 0;
    return action.kind <= kind::close_stream || action.kind == kind::listen;
}

PEERKIT_DECL std::optional<std::pair<discovery::outcome, duration>> process_host::perform(
    discovery::effect const& effect) {
    if (is_any_of<discovery::wait_until, discovery::read_announcement, discovery::watch_announcement,
                  discovery::use_registry>(effect))
        return std::nullopt;
    auto const& services = machine_.deployed->options.services;
    auto reply = services ? services(effect, index_) : std::nullopt;
    if (!reply) reply = default_reply(effect, cluster_, machine_.storage);
    return std::pair{std::move(reply->what), reply->after};
}

PEERKIT_DECL void process_host::schedule_write(std::function<void()> write) {
    if (ended_at_) return;
    auto const entry =
        writes_.emplace(writes_.end(), net::node_timer{get_executor(), machine_.storage.latency}, std::move(write));
    entry->first.async_wait([this, entry](asio::error_code) {
        auto const due = std::move(entry->second);
        writes_.erase(entry);
        due();
    });
}

PEERKIT_DECL void process_host::on_work_added() {
    if (ended_at_ || woken_at_) return;
    woken_at_ = now();
    // If the process is paused, `next_deadline` gets it a turn when it resumes.
    cluster_.after({}, [this] {
        if (ended_at_ || !woken_at_) return;
        cluster_.call(index_, [](process& target, time_point time, gossip::outbox& out) { target.on_tick(time, out); });
    });
}

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
