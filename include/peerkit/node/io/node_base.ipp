// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Assembles a node from its configuration, and forwards the public interface to `node_runtime`.
#ifndef PEERKIT_NODE_IO_NODE_BASE_IPP
#define PEERKIT_NODE_IO_NODE_BASE_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/io/detail/port_pair.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/io/bounded_queue.hpp>
#include <peerkit/node/io/coroutine_operation.hpp>
#include <peerkit/node/io/event_queue.hpp>
#include <peerkit/node/io/flush_operation.hpp>
#include <peerkit/node/io/group_request.hpp>
#include <peerkit/node/io/measure_members.hpp>
#include <peerkit/node/io/member_copies.hpp>
#include <peerkit/node/io/memory_keeper.hpp>
#include <peerkit/node/io/node_runtime.hpp>
#include <peerkit/node/node_core.hpp>
#include <peerkit/store/stored_state.hpp>
#include <peerkit/sys/host.hpp>

#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <iterator>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_NODE_DECL std::string host_label() {
    std::string name = sys::machine_name();
    name = name.substr(0, name.find('.'));
    for (char& c : name) {
        if (!check_name({&c, 1}, 1, "name")) c = '-';
    }
    name.resize(std::min(name.size(), limits::name));
    return name.empty() ? "node" : name;
}

namespace detail {

/// With port 0, reuses the port from before the restart if it is free, because peers that remember this node try it.
inline result<port_pair> open_sockets(asio::any_io_executor const& executor, listen_options listen,
                                      std::uint16_t previous_port) {
    if (listen.port != 0 || previous_port == 0) return port_pair::open(executor, listen);
    listen.port = previous_port;
    if (auto reopened = port_pair::open(executor, listen)) return reopened;
    listen.port = 0;
    return port_pair::open(executor, listen);
}
inline void fill_defaults(description& self, std::uint16_t gossip_port, std::vector<typed_address> const& advertised) {
    if (self.name.empty()) self.name = host_label();
    self.gossip_port = gossip_port;
    if (self.addresses.empty()) self.addresses = advertised;
}
[[nodiscard]] inline entry_info to_info(wire::entry_view const& e, node_id const& owner) {
    return {owner, std::string{e.key()}, {e.value().begin(), e.value().end()}, e.version()};
}
[[nodiscard]] inline member_info to_info(gossip::member_view const& m, gossip::engine_core const& engine,
                                         time_point now) {
    return copy_member(m, *engine.path_to(m.short_id()), now);
}

inline asio::awaitable<result<void>> sleep_for(asio::any_io_executor executor, std::shared_ptr<stop_state> stop,
                                               duration delay) {
    if (stop->stopped()) {
        co_await asio::post(executor, asio::use_awaitable); // a loop that ignores the error must not block the executor
        co_return fail(net_error::stopped);
    }
    node_timer timer{std::move(executor), delay};
    stop_state::hook const on_stop{stop, [&timer] { timer.cancel(); }};
    asio::error_code aborted;
    co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, aborted));
    if (stop->stopped()) co_return fail(net_error::stopped);
    if (aborted) co_return fail(net_error::cancelled);
    co_return result<void>{};
}

PEERKIT_NODE_DECL handler_queue::options queue_options(node_ref const& host, std::string const& name,
                                                       on_handler_exception reaction) {
    handler_queue::options options;
    options.spawn = [host](asio::awaitable<void> work) {
        detail::post_task(host->executor(), [host, work = std::move(work)]() mutable {
            if (host) host->spawn(std::move(work));
        });
    };
    options.is_open = [host] { return host && !host->stopping()->stopped(); };
    options.on_overflow = [host, name](std::size_t dropped) -> handler_queue::call {
        host->notify(slow_handler_warning(name, dropped));
        return [] { return asio::awaitable<void>{}; };
    };
    if (reaction == on_handler_exception::notify) {
        options.on_exception = [host, name] {
            if (host) host->contain(name, [] { throw; });
        };
    }
    return options;
}

/// Keeps one call waiting in `calls` for as long as `events` is not empty.
inline void schedule_next_event(coroutine_handler<gossip::event> const& handler,
                                std::weak_ptr<handler_queue> const& calls, std::shared_ptr<event_queue> const& events) {
    auto take_next = [handler, calls, events] {
        gossip::event const next = *events->pop();
        schedule_next_event(handler, calls, events);
        return next;
    };
    if (auto const queue = calls.lock(); queue && !events->empty())
        queue->push(deferred_call(handler, std::move(take_next)), 0, "next");
}

/// Keeps `source` on the list for as long as the returned object exists.
template <typename Source>
[[nodiscard]] std::shared_ptr<void> add_source(std::vector<std::weak_ptr<Source>>& sources, Source source) {
    auto shared = std::make_shared<Source>(std::move(source));
    std::erase_if(sources, [](auto const& weak) { return weak.expired(); });
    sources.push_back(shared);
    return shared;
}

} // namespace detail

PEERKIT_NODE_DECL result<void> node_base::open(asio::any_io_executor executor, node_config config,
                                               std::unique_ptr<gossip::detail::policy_calls> policies,
                                               crypto::xchacha_sealing* key_ring, store::record_check verify) {
    network_id const network = crypto::network_id_of(config.network);
    node_id const self = policies->id();
    if (auto const invalid = config.discovery.configuration_error()) return fail(*invalid);
    auto generator = crypto::secure_rng::make();
    if (!generator) return fail(generator.error());
    detail::access_files access{config.allow_file, config.deny_file};
    if (auto const read = access.read(config.access); !read) return read;
    // The store is read before the sockets are opened, because it supplies the previous port.
    auto memory = open_memory(std::move(config.store), self, network, verify, detail::scope_of(config.discovery));
    if (!memory) return fail(memory.error());
    config.listen.streams_only = static_cast<bool>(config.datagrams);
    detail::virtual_host* const simulation = detail::virtual_host::of(executor);
    std::optional<port_pair> sockets;
    if (simulation == nullptr) {
        auto opened = detail::open_sockets(executor, config.listen, memory->earlier.gossip_port);
        if (!opened) return fail(opened.error());
        sockets = std::move(*opened);
    }
    ip_endpoint const listening = sockets ? sockets->local() : ip_endpoint{config.listen.address, config.listen.port};
    // Release 0.4 also saved names that came from the host, such as that of a machine on its first boot.
    if (config.self.name.empty() && memory->earlier.name != "localhost") config.self.name = memory->earlier.name;

    ip_address const& bound = listening.address;
    ip_family const family = sockets && sockets->dual() ? ip_family::none : bound.family();
    std::vector<interface_address> interfaces;
    bool const auto_addresses = config.self.addresses.empty();
    if (bound.is_unspecified()) {
        if (auto listed = list_interfaces()) {
            interfaces = std::move(*listed);
        } else if (auto_addresses) {
            return fail(net_error::interfaces_unknown, listed.error().position(),
                        "name this machine's address with --advertise or self.addresses, or allow AF_NETLINK sockets");
        } else {
            config.follow_interfaces = false; // a sandbox may forbid netlink, and the addresses are known anyway
        }
    }
    std::vector<typed_address> advertised = config.self.addresses;
    if (auto_addresses) {
        advertised = bound.is_unspecified()
                         ? choose_addresses(detail::advertisable(interfaces, config.may_advertise), family)
                         : *advertised_addresses(bound);
        if (advertised.empty()) return fail(net_error::no_address, 0, "addresses");
    }
    gossip_port_ = listening.port;
    detail::fill_defaults(config.self, gossip_port_, advertised);
    if (config.relay) config.self.capabilities.emplace_back(gossip::relay_capability);

    peerkit::node::node_options options;
    options.network = network;
    options.self = std::move(config.self);
    options.tunables = config.tunables;
    options.discovery = config.schedule;
    options.incarnation =
        next_incarnation(memory->earlier.incarnation, detail::executor_clock::of(executor).wall_time());
    options.most_remembered = std::min(config.remembered_peers, store::max_peers);
    options.remembered = memory->earlier.peers;
    options.has_store = static_cast<bool>(memory->where);
    options.advertise_observed = config.advertise_observed;
    options.relay_limits = config.relay_limits;
    options.names = config.names;
    options.may_dial = std::move(config.may_dial);
    options.own.port = gossip_port_;
    if (!bound.is_unspecified()) options.own.addresses = {bound};
    options.own.any_loopback = bound.is_unspecified() && family != ip_family::v6;
    for (interface_address const& nic : interfaces) options.own.addresses.push_back(nic.address);
    options.subnets = own_subnets(interfaces, family);
    bool const watch = bound.is_unspecified() && config.follow_interfaces;
    options.recorder = config.recorder;
    auto core = std::make_unique<peerkit::node::node_core>(std::move(policies), std::move(options));
    config.key_operators.push_back(self); // so that `change_network_key` can treat this node like any member
    detail::key_keeper keys{key_ring, std::move(config.key_file), std::move(config.key_operators)};
    detail::address_advertiser::options addresses{.advertised = std::move(advertised), .family = family};
    *addresses.routes = detail::peer_routes::for_socket(
        bound, interfaces, auto_addresses ? std::span<typed_address const>{} : addresses.advertised);
    if (watch) addresses.interfaces = std::move(interfaces);
    addresses.advertises_interfaces = watch && auto_addresses;
    addresses.may_advertise = std::move(config.may_advertise);
    node_runtime::options parts{
        .sockets = std::move(sockets),
        .local = listening,
        .datagrams = std::move(config.datagrams),
        .send_queue = config.send_queue,
        .logic = std::move(core),
        .tunables = config.tunables,
        .store = std::move(*memory),
        .search = {std::move(config.discovery), std::move(config.resolver), std::move(config.http),
                   std::move(config.link)},
        .addresses = std::move(addresses),
        .trust = {std::move(config.access), std::move(access), std::move(keys)},
        .wait_for_room = config.wait_for_room,
        .max_waiting_bytes = config.max_waiting_bytes,
        .random = std::move(*generator),
        .is_new_cluster = config.new_cluster,
        .host_name = host_label(),
    };
    location_ = std::make_shared<node_base*>(this);
    runtime_ = std::make_shared<node_runtime>(std::move(executor), std::move(parts));
    if (simulation != nullptr && !simulation->attach(runtime_))
        return fail(net_error::port_in_use, gossip_port_, "udp");
    return {};
}

PEERKIT_NODE_DECL peerkit::node::node_core const& node_base::logic() const noexcept { return runtime_->logic(); }
PEERKIT_NODE_DECL gossip::detail::policy_calls& node_base::policy_objects() noexcept {
    return runtime_->logic().engine().policy_objects();
}
PEERKIT_NODE_DECL void node_base::recheck_keys() { runtime_->recheck_keys(); }

PEERKIT_NODE_DECL result<void> node_base::start() { return runtime_->start(); }

PEERKIT_NODE_DECL result<void> node_base::check_config() const { return logic().check_options(); }

PEERKIT_NODE_DECL void node_base::stop() { runtime_->stop(); }

PEERKIT_NODE_DECL asio::awaitable<leave_result> node_base::leave() { return leave(asio::use_awaitable); }

PEERKIT_NODE_DECL asio::awaitable<result<void>> node_base::async_joined() { return async_joined(asio::use_awaitable); }

PEERKIT_NODE_DECL void node_base::on_event(event_handler handler) {
    runtime_->events().set_event_handler(std::move(handler));
}

PEERKIT_NODE_DECL event_listener node_base::add_event_handler(event_handler handler) {
    return runtime_->events().add_listener(std::move(handler));
}

PEERKIT_NODE_DECL event_listener node_base::follow_self(event_handler handler) {
    return runtime_->events().add_self_listener(std::move(handler));
}

PEERKIT_NODE_DECL event_subscription node_base::events(std::size_t most) { return runtime_->events().subscribe(most); }

PEERKIT_NODE_DECL void node_base::on_changes(changes_handler handler, gossip::member_changes::options const& chosen) {
    runtime_->events().set_changes_handler(std::move(handler), chosen);
}

PEERKIT_NODE_DECL subscription node_base::watch(gossip::member_query which, members_handler handler) {
    if (!handler) return {};
    auto const alive = runtime_; // the first call may destroy the node
    auto report = [node = ref(), which, handler = std::move(handler)] {
        std::vector<member_info> matching = node->members(which);
        std::ranges::sort(matching, {}, &member_info::id);
        handler(matching);
    };
    return alive->events().watch(std::move(which), std::move(report),
                                 {.quiet = std::chrono::milliseconds{20}, .longest = std::chrono::milliseconds{100}});
}

PEERKIT_NODE_DECL members_handler
node_base::queue_members(detail::coroutine_handler<std::vector<member_info>> handler) {
    if (!handler) return {};
    auto const queue = std::make_shared<detail::handler_queue>(
        detail::queue_options(ref(), "the watch handler", detail::on_handler_exception::stop_node));
    return [handler = std::move(handler), queue](std::vector<member_info> const& matching) {
        queue->push([handler, matching] { return handler(matching); }, 1, "latest");
    };
}

PEERKIT_NODE_DECL void node_base::on_notice(discovery::notice_handler handler) {
    runtime_->notices().set_handler(std::move(handler));
}

PEERKIT_NODE_DECL void node_base::on_entry(std::string_view prefix, entry_handler handler) {
    runtime_->events().set_entry_handler(prefix, std::move(handler));
}

PEERKIT_NODE_DECL event_handler node_base::queue_events(detail::coroutine_handler<gossip::event> handler) {
    if (!handler) return {};
    auto const calls = std::make_shared<detail::handler_queue>(
        detail::queue_options(ref(), "the event handler", detail::on_handler_exception::stop_node));
    auto const events =
        std::make_shared<detail::event_queue>(detail::event_capacity::for_members(runtime_->tunables().max_members));
    return [handler = std::move(handler), calls, events](gossip::event const& event) {
        events->push(event);
        detail::schedule_next_event(handler, calls, events);
    };
}

PEERKIT_NODE_DECL changes_handler
node_base::queue_changes(detail::coroutine_handler<std::span<gossip::member_change const>> handler) {
    if (!handler) return {};
    auto const queue = std::make_shared<detail::handler_queue>(
        detail::queue_options(ref(), "the member change handler", detail::on_handler_exception::stop_node));
    return [handler = std::move(handler), queue](std::span<gossip::member_change const> batch) {
        auto view = [copy = std::vector(batch.begin(), batch.end())] { return std::span{copy}; };
        queue->push(detail::deferred_call(handler, std::move(view)),
                    batch.size_bytes() + detail::handler_queue::overhead);
    };
}

PEERKIT_NODE_DECL discovery::notice_handler node_base::queue_notices(
    detail::coroutine_handler<discovery::notice> handler) {
    auto options = detail::queue_options(ref(), "the notice handler", detail::on_handler_exception::stop_node);
    options.on_overflow = [handler](std::size_t dropped) -> detail::handler_queue::call {
        return [handler, lagged = detail::lagged_notice(dropped)] { return handler(lagged); };
    };
    return detail::queued_handler(std::move(handler), std::move(options));
}

PEERKIT_NODE_DECL entry_handler node_base::queue_entries(std::string_view prefix,
                                                         detail::coroutine_handler<entry_change> handler) {
    if (!handler) return {};
    auto const queue = std::make_shared<detail::handler_queue>(detail::queue_options(
        ref(), "the entry handler for prefix " + in_quotes(prefix), detail::on_handler_exception::notify));
    return [handler = std::move(handler), queue](entry_change const& change) {
        auto view = [change, key = std::string{change.key}, value = std::string{change.text()}] {
            return entry_change{change.owner, key, peerkit::as_bytes(value), change.version, change.erased};
        };
        queue->push(detail::deferred_call(handler, std::move(view)),
                    change.value.size() + detail::handler_queue::overhead, change.owner.to_string().append(change.key));
    };
}

PEERKIT_NODE_DECL result<void> node_base::update(description changed) {
    detail::fill_defaults(changed, gossip_port_, advertised());
    auto const alive = runtime_; // a listener may destroy the node
    alive->events().before_own_change(gossip::event_kind::member_updated);
    return alive->call_if_running(
        [&](auto& logic, auto now, auto& out) { return logic.update(std::move(changed), now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::set_service_health(std::string_view name, service_health health) {
    return edit([&](description& self) { return peerkit::set_service_health(self, name, health); });
}

PEERKIT_NODE_DECL result<std::uint64_t> node_base::broadcast(std::string_view topic, payload_view payload) {
    return runtime_->call_to_send([&](auto& logic, auto now, auto&) { return logic.broadcast(topic, payload, now); });
}

PEERKIT_NODE_DECL result<void> node_base::send_message(node_id const& to, std::string_view topic,
                                                       payload_view payload) {
    return runtime_->call_to_send(
        [&](auto& logic, auto, auto& out) { return logic.send_message(to, topic, payload, out); });
}

PEERKIT_NODE_DECL asio::awaitable<result<void>> node_base::send_reliably(node_id to, std::string topic,
                                                                         std::vector<std::byte> payload,
                                                                         duration timeout) {
    return async_request<result<void>>({to, std::move(topic), std::move(payload), timeout, true}, asio::use_awaitable);
}

PEERKIT_NODE_DECL asio::awaitable<result<std::vector<std::byte>>> node_base::request(node_id to, std::string topic,
                                                                                     std::vector<std::byte> payload,
                                                                                     duration timeout) {
    return async_request<result<std::vector<std::byte>>>({to, std::move(topic), std::move(payload), timeout, false},
                                                         asio::use_awaitable);
}

PEERKIT_NODE_DECL asio::awaitable<result<std::vector<member_answer>>> node_base::request_all(
    gossip::query_argument which, std::string_view topic, payload_view payload, duration timeout) {
    return detail::group_request::collect(runtime_, which.copy(), make_request({}, topic, payload, timeout, false));
}

PEERKIT_NODE_DECL asio::awaitable<result<void>> node_base::request_each(gossip::query_argument which,
                                                                        std::string_view topic, payload_view payload,
                                                                        duration timeout, answer_handler take) {
    return detail::group_request::run(runtime_, which.copy(), make_request({}, topic, payload, timeout, false),
                                      std::move(take));
}

PEERKIT_NODE_DECL result<void> node_base::respond(gossip::request_id to, payload_view answer) {
    return runtime_->call_if_running(
        [&](auto& logic, auto now, auto& out) { return logic.respond(to, answer, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::decline(gossip::request_id which) {
    return runtime_->call_if_running([&](auto& logic, auto now, auto& out) { return logic.decline(which, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::report_failure(gossip::request_id which) {
    return runtime_->call_if_running(
        [&](auto& logic, auto now, auto& out) { return logic.report_failure(which, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::put(std::string_view key, payload_view value) {
    if (auto* const initial = runtime_->entries_before_start()) return initial->put(key, value, false);
    auto const alive = runtime_; // a listener may destroy the node
    alive->events().before_own_change(gossip::event_kind::entry_changed);
    return alive->call_to_send([&](auto& logic, auto now, auto&) { return logic.put(key, value, now); });
}

PEERKIT_NODE_DECL result<void> node_base::put_for_session(std::string_view key, payload_view value) {
    if (auto* const initial = runtime_->entries_before_start()) return initial->put(key, value, true);
    auto const alive = runtime_; // a listener may destroy the node
    alive->events().before_own_change(gossip::event_kind::entry_changed);
    return alive->call_to_send([&](auto& logic, auto now, auto&) { return logic.put_for_session(key, value, now); });
}

PEERKIT_NODE_DECL result<void> node_base::erase(std::string_view key) {
    if (auto* const initial = runtime_->entries_before_start()) return initial->erase(key);
    auto const alive = runtime_; // a listener may destroy the node
    alive->events().before_own_change(gossip::event_kind::entry_erased);
    return alive->call_to_send([&](auto& logic, auto now, auto&) { return logic.erase(key, now); });
}

PEERKIT_NODE_DECL result<void> node_base::contact(ip_endpoint const& where) {
    return runtime_->call_if_running([&](auto& logic, auto now, auto& out) { logic.contact(where, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::look_for_peers() {
    return runtime_->call_if_running([](auto& logic, auto now, auto& out) { logic.on_discovery_hint(now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::set_discovery(discovery::any_strategy strategy,
                                                        std::optional<local_link_maker> link) {
    if (runtime_->stopped()) return fail(net_error::stopped);
    if (auto const invalid = strategy.configuration_error()) return fail(*invalid);
    runtime_->search().replace(std::move(strategy), std::move(link));
    return {};
}

PEERKIT_NODE_DECL gossip::access_lists const& node_base::access() const noexcept {
    return runtime_->logic().engine().access();
}

PEERKIT_NODE_DECL result<void> node_base::set_access(gossip::access_lists lists) {
    return runtime_->call_if_running(
        [&](auto& logic, auto now, auto& out) { logic.set_access(std::move(lists), now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::recheck_access() {
    return runtime_->call_if_running([](auto& logic, auto now, auto& out) { logic.recheck_access(now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::ban(node_id const& id) {
    return runtime_->call_if_running([&](auto& logic, auto now, auto& out) { return logic.ban(id, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::unban(node_id const& id) {
    return runtime_->call_if_running([&](auto& logic, auto now, auto& out) { return logic.unban(id, now, out); });
}

PEERKIT_NODE_DECL void node_base::compare_with(node_id const& member) {
    (void)runtime_->call_if_running([&](auto& logic, auto now, auto& out) { logic.compare_with(member, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::force_leave(node_id const& id) {
    return runtime_->call_if_running([&](auto& logic, auto now, auto& out) { return logic.force_leave(id, now, out); });
}

PEERKIT_NODE_DECL result<void> node_base::prune(node_id const& id) {
    return runtime_->call_if_running([&](auto& logic, auto now, auto& out) { return logic.prune(id, now, out); });
}

PEERKIT_NODE_DECL void node_base::set_key_operators(std::vector<node_id> operators) {
    operators.push_back(id());
    runtime_->trust().keys().set_operators(std::move(operators));
}

PEERKIT_NODE_DECL result<void> node_base::revoke(byte_view revocation) {
    auto const record = wire::record_view::parse(revocation);
    if (!record) return fail(record.error());
    if (!record->revoked()) return fail(gossip::gossip_error::stale, 0, "revocation");
    return runtime_->call_if_running(
        [&](auto& logic, auto now, auto& out) { return logic.introduce(revocation, now, out); });
}

PEERKIT_NODE_DECL gossip::member_snapshot node_base::snapshot() const noexcept {
    return runtime_->members().published()->read();
}

PEERKIT_NODE_DECL gossip::member_snapshot node_base::current_snapshot(gossip::snapshot_scope scope) const {
    return runtime_->members().current(scope);
}

PEERKIT_NODE_DECL std::shared_ptr<detail::published_members> node_base::published_members() const noexcept {
    return runtime_->members().published();
}

PEERKIT_NODE_DECL std::vector<member_info> node_base::members() const { return members({.departed = true}); }

PEERKIT_NODE_DECL std::vector<member_info> node_base::members(gossip::member_query const& which) const {
    std::vector<member_info> copies;
    time_point const now = runtime_->now();
    runtime_->logic().for_each_member(which, [&](gossip::member_view const& m) {
        copies.push_back(detail::to_info(m, runtime_->logic().engine(), now));
    });
    return copies;
}

PEERKIT_NODE_DECL std::vector<node_id> node_base::ids(gossip::member_query const& which) const {
    std::vector<node_id> found;
    runtime_->logic().for_each_member(which, [&](gossip::member_view const& m) { found.push_back(m.id()); });
    return found;
}

PEERKIT_NODE_DECL std::vector<member_info> node_base::nearest(std::size_t count,
                                                              gossip::member_query const& which) const {
    std::vector<member_info> copies;
    time_point const now = runtime_->now();
    runtime_->logic().for_each_nearest(count, which, [&](gossip::member_view const& m) {
        copies.push_back(detail::to_info(m, runtime_->logic().engine(), now));
    });
    return copies;
}

PEERKIT_NODE_DECL asio::awaitable<result<std::size_t>> node_base::measure(gossip::query_argument which,
                                                                          duration timeout) {
    return detail::measure_members(runtime_, which.copy(), timeout);
}

PEERKIT_NODE_DECL std::optional<member_info> node_base::find(node_id const& id) const {
    auto const found = runtime_->logic().find(id);
    if (!found) return std::nullopt;
    return detail::to_info(*found, runtime_->logic().engine(), runtime_->now());
}

PEERKIT_NODE_DECL std::optional<std::vector<std::byte>> node_base::get(node_id const& owner,
                                                                       std::string_view key) const {
    auto const entry = runtime_->logic().get(owner, key);
    if (!entry) return std::nullopt;
    return std::vector<std::byte>{entry->value().begin(), entry->value().end()};
}

PEERKIT_NODE_DECL std::vector<entry_info> node_base::entries(node_id const& owner) const {
    std::vector<entry_info> copies;
    runtime_->logic().for_each_entry(owner,
                                     [&](wire::entry_view const& e) { copies.push_back(detail::to_info(e, owner)); });
    return copies;
}

PEERKIT_NODE_DECL std::vector<entry_info> node_base::entries_with(std::string_view prefix,
                                                                  gossip::member_query const& owners) const {
    std::vector<entry_info> copies;
    runtime_->logic().engine().for_each_entry_with(prefix,
                                                   [&](gossip::member_view const& m, wire::entry_view const& e) {
                                                       if (owners.matches(m))
                                                           copies.push_back(detail::to_info(e, m.id()));
                                                   });
    return copies;
}

PEERKIT_NODE_DECL std::optional<gossip::explanation> node_base::explain(node_id const& id) const {
    return runtime_->logic().explain(id, runtime_->now());
}

PEERKIT_NODE_DECL std::vector<node_id> node_base::probing_order() const {
    return runtime_->logic().engine().probing_order();
}

PEERKIT_NODE_DECL std::vector<std::uint32_t> node_base::key_ids() const {
    crypto::xchacha_sealing const* const ring = runtime_->trust().keys().ring();
    if (ring == nullptr) return {};
    if (ring->key_count() == 1) return {ring->key_id()};
    return {ring->key_id(), ring->other_key_id()};
}

PEERKIT_NODE_DECL std::vector<candidate_info> node_base::candidates() const {
    std::vector<candidate_info> copies;
    runtime_->logic().for_each_candidate([&](peerkit::node::known_candidate const& c) {
        candidate_info copy{c.display_name(), c.id, {}, c.sources, c.last.what, c.last.why};
        for (auto const& address : c.places) copy.addresses.push_back(address.where);
        copies.push_back(std::move(copy));
    });
    return copies;
}

PEERKIT_NODE_DECL void node_base::for_each_candidate_result(
    std::function<void(peerkit::node::provenance_set, peerkit::node::call_result)> const& visit) const {
    runtime_->logic().for_each_candidate(
        [&](peerkit::node::known_candidate const& c) { visit(c.sources, c.last.what); });
}

PEERKIT_NODE_DECL std::vector<peerkit::node::trouble> node_base::troubles() const {
    std::vector<peerkit::node::trouble> copies;
    runtime_->logic().for_each_trouble(runtime_->now(), [&](peerkit::node::trouble const& problem) {
        copies.push_back(detail::classify_cause(problem));
    });
    std::ranges::move(runtime_->trust().troubles(), std::back_inserter(copies));
    for (auto const& weak : runtime_->trouble_sources()) {
        if (auto const source = weak.lock()) std::ranges::move((*source)(), std::back_inserter(copies));
    }
    return copies;
}

PEERKIT_NODE_DECL peerkit::node::discovery_report node_base::explain_discovery() const {
    return runtime_->search().explain();
}

PEERKIT_NODE_DECL bool node_base::ready() const {
    return std::ranges::none_of(troubles(), &peerkit::node::trouble::lasting);
}

PEERKIT_NODE_DECL std::size_t node_base::alive_count() const noexcept { return runtime_->logic().alive_count(); }

PEERKIT_NODE_DECL std::size_t node_base::count(membership::member_state state) const noexcept {
    return runtime_->logic().engine().count(state);
}

PEERKIT_NODE_DECL std::size_t node_base::queued() const noexcept { return runtime_->logic().engine().queued(); }

PEERKIT_NODE_DECL unsigned node_base::load_factor() const noexcept { return runtime_->logic().engine().load_factor(); }

PEERKIT_NODE_DECL std::uint64_t node_base::count(gossip::event_kind kind) const noexcept {
    return runtime_->events().count(kind);
}

PEERKIT_NODE_DECL time_point node_base::now() const noexcept { return runtime_->now(); }

PEERKIT_NODE_DECL std::chrono::system_clock::time_point node_base::wall_time() const noexcept {
    return runtime_->wall_time();
}

PEERKIT_NODE_DECL asio::awaitable<result<void>> node_base::sleep(duration delay) {
    return detail::sleep_for(executor(), stopping(), delay);
}

PEERKIT_NODE_DECL std::uint64_t node_base::random() { return runtime_->random(); }

PEERKIT_NODE_DECL node_id const& node_base::id() const noexcept { return runtime_->logic().id(); }

PEERKIT_NODE_DECL description const& node_base::self() const noexcept { return runtime_->logic().engine().self(); }

PEERKIT_NODE_DECL memory_status node_base::memory() const { return runtime_->store_status(); }

PEERKIT_NODE_DECL ip_endpoint const& node_base::local() const noexcept { return runtime_->local(); }

PEERKIT_NODE_DECL std::vector<typed_address> const& node_base::advertised() const noexcept {
    return runtime_->addresses().advertised();
}

PEERKIT_NODE_DECL bool node_base::running() const noexcept { return runtime_->running(); }

PEERKIT_NODE_DECL bool node_base::knows_members() const noexcept { return runtime_->knows_members(); }

PEERKIT_NODE_DECL gossip::counters const& node_base::counters() const noexcept { return runtime_->logic().counters(); }

PEERKIT_NODE_DECL traffic const& node_base::sockets() const noexcept { return *runtime_->counters(); }

PEERKIT_NODE_DECL asio::any_io_executor const& node_base::executor() const noexcept { return runtime_->executor(); }

PEERKIT_NODE_DECL node_base::executor_type const& node_base::get_executor() const noexcept {
    return runtime_->executor();
}

PEERKIT_NODE_DECL sys::socket_handle node_base::datagram_handle() { return runtime_->datagram_handle(); }

PEERKIT_NODE_DECL outgoing_request node_base::make_request(node_id const& to, std::string_view topic, byte_view payload,
                                                           duration timeout, bool confirm_only) {
    return {to, std::string{topic}, {payload.begin(), payload.end()}, timeout, confirm_only};
}

PEERKIT_NODE_DECL void node_base::release() noexcept {
    if (auto const location = std::move(location_)) *location = nullptr;
    if (auto const alive = std::move(runtime_)) alive->abandon();
}

PEERKIT_NODE_DECL void node_base::start_request(runtime_pointer const& runtime, outgoing_request outgoing,
                                                std::shared_ptr<pending_operation> operation) {
    runtime->requests().submit(std::move(outgoing), std::move(operation));
}

PEERKIT_NODE_DECL std::size_t node_base::spare_requests() const noexcept {
    std::size_t const limit = runtime_->tunables().max_requests / 2;
    return limit - std::min(limit, runtime_->requests().in_flight());
}

PEERKIT_NODE_DECL std::size_t node_base::spare_bulk_requests() const noexcept {
    std::size_t const limit = runtime_->tunables().max_requests;
    return limit - std::min(limit, runtime_->requests().bulk_in_flight());
}

PEERKIT_NODE_DECL void node_base::request_bulk(outgoing_request request,
                                               std::function<void(result<std::vector<std::byte>>)> on_response) {
    auto start = [runtime = runtime_, request = std::move(request)](auto operation) mutable {
        operation->is_bulk = true;
        start_request(runtime, std::move(request), std::move(operation));
    };
    start_operation<result<std::vector<std::byte>>>(executor(), std::move(start), std::move(on_response),
                                                    asio::cancellation_type::terminal);
}

PEERKIT_NODE_DECL void node_base::request_nested(outgoing_request request,
                                                 std::function<void(result<std::vector<std::byte>>)> on_response) {
    request.waits = true;
    auto start = [runtime = runtime_, request = std::move(request),
                  reserve = logic().engine().numbers().max_requests / 4](auto operation) mutable {
        operation->reserved_slots = reserve;
        start_request(runtime, std::move(request), std::move(operation));
    };
    start_operation<result<std::vector<std::byte>>>(executor(), std::move(start), std::move(on_response),
                                                    asio::cancellation_type::terminal);
}

PEERKIT_NODE_DECL void node_base::send_detached(outgoing_request outgoing) {
    runtime_->requests().submit_detached(std::move(outgoing));
}

PEERKIT_NODE_DECL void node_base::start_request_all(runtime_pointer const& runtime, gossip::member_query query,
                                                    outgoing_request outgoing,
                                                    std::shared_ptr<pending_operation> const& operation) {
    detail::run_as_operation(runtime->executor(),
                             detail::group_request::collect(runtime, std::move(query), std::move(outgoing)), operation);
}

PEERKIT_NODE_DECL void node_base::start_request_each(runtime_pointer const& runtime, gossip::member_query query,
                                                     outgoing_request outgoing, answer_handler on_response,
                                                     std::shared_ptr<pending_operation> const& operation) {
    // A cancelled operation completes before its coroutine exits, and the handler must not run in between.
    answer_handler until_cancelled = [operation, on_response = std::move(on_response)](member_answer response) {
        return !operation->finished() && on_response(std::move(response));
    };
    detail::run_as_operation(
        runtime->executor(),
        detail::group_request::run(runtime, std::move(query), std::move(outgoing), std::move(until_cancelled)),
        operation);
}

PEERKIT_NODE_DECL void node_base::start_measure(runtime_pointer const& runtime, gossip::member_query query,
                                                duration timeout, std::shared_ptr<pending_operation> const& operation) {
    detail::run_as_operation(runtime->executor(), detail::measure_members(runtime, std::move(query), timeout),
                             operation);
}

PEERKIT_NODE_DECL void node_base::start_flush(runtime_pointer const& runtime, duration timeout,
                                              std::shared_ptr<pending_operation> const& operation) {
    detail::spawn_for(runtime->executor(), detail::flush_operation::flush(runtime, timeout, operation), operation);
}

PEERKIT_NODE_DECL void node_base::spawn(asio::awaitable<void> what) { runtime_->spawn(std::move(what)); }

PEERKIT_NODE_DECL void node_base::notify(discovery::notice const& what) { runtime_->notices().emit(what); }

PEERKIT_NODE_DECL void node_base::contain(std::string const& name, std::function<void()> const& call) {
    auto const alive = runtime_; // the call may destroy the node
    alive->notices().call_and_log_exception([&] { return name; }, call);
}

PEERKIT_NODE_DECL void node_base::start_join_wait(runtime_pointer const& runtime, duration timeout,
                                                  std::shared_ptr<pending_operation> operation) {
    runtime->spawn(node_runtime::await_join(runtime, timeout, std::move(operation)));
}

PEERKIT_NODE_DECL void node_base::start_settle_wait(runtime_pointer const& runtime, duration timeout,
                                                    std::shared_ptr<pending_operation> operation) {
    runtime->spawn(node_runtime::await_settled(runtime, timeout, std::move(operation)));
}

PEERKIT_NODE_DECL void node_base::start_leave(runtime_pointer const& runtime,
                                              std::shared_ptr<pending_operation> operation) {
    runtime->spawn(detail::flush_operation::leave(runtime, std::move(operation)));
}

PEERKIT_NODE_DECL void node_base::set_handler(std::string_view topic, detail::message_handler handler) {
    runtime_->handlers().set(topic, std::move(handler));
}

PEERKIT_NODE_DECL void node_base::set_handler(detail::topics_handler handler) {
    runtime_->handlers().set(std::move(handler));
}

PEERKIT_NODE_DECL result<void> node_base::check_running() const noexcept { return runtime_->check_running(); }

PEERKIT_NODE_DECL result<void> node_base::check_accepting() const noexcept {
    return runtime_->requests().check_accepting();
}

PEERKIT_NODE_DECL std::optional<std::uint64_t> node_base::run_of(node_id const& member) const {
    auto const found = runtime_->logic().find(member);
    if (!found || found->record().run_key().empty()) return std::nullopt;
    return found->record().session();
}

PEERKIT_NODE_DECL bool node_base::has_handler(std::string_view topic) const { return runtime_->handlers().has(topic); }

PEERKIT_NODE_DECL void node_base::remove_handler(std::string_view topic) { runtime_->handlers().remove(topic); }

PEERKIT_NODE_DECL std::shared_ptr<void> node_base::add_backlog(backlog_source source) {
    return detail::add_source(runtime_->backlog_sources(), std::move(source));
}

PEERKIT_NODE_DECL void node_base::on_drain(std::function<std::vector<gossip::request_id>()> hook) {
    runtime_->handlers().on_drain(std::move(hook));
}

PEERKIT_NODE_DECL void node_base::postpone_leave() noexcept { runtime_->on_backlog_progress(); }

PEERKIT_NODE_DECL std::shared_ptr<void> node_base::add_troubles(trouble_source source) {
    return detail::add_source(runtime_->trouble_sources(), std::move(source));
}

PEERKIT_NODE_DECL std::shared_ptr<void> node_base::add_loss_source(loss_source source) {
    return detail::add_source(runtime_->loss_sources(), std::move(source));
}

PEERKIT_NODE_DECL void node_base::add_past_loss(peerkit::node::trouble loss) {
    runtime_->past_loss() = add_loss_source([loss = std::move(loss)] { return loss; });
}

PEERKIT_NODE_DECL bool node_base::expects_cluster() const { return runtime_->expects_cluster(); }

PEERKIT_NODE_DECL bool node_base::may_have_unseen_peers() const noexcept { return runtime_->may_have_unseen_peers(); }

PEERKIT_NODE_DECL std::uint64_t node_base::own_incarnation() const noexcept { return logic().incarnation(); }

PEERKIT_NODE_DECL std::shared_ptr<stop_state> const& node_base::stopping() const noexcept {
    return runtime_->stopping();
}

PEERKIT_NODE_DECL node_base& node_base::operator=(node_base&& from) noexcept {
    if (this != &from) {
        release();
        runtime_ = std::move(from.runtime_);
        gossip_port_ = from.gossip_port_;
        location_ = std::move(from.location_);
        if (location_) *location_ = this;
    }
    return *this;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
