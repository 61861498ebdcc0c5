// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A DNS server that lets every program find the members and healthy services of a node's cluster.
#ifndef PEERKIT_NET_DNS_SERVER_HPP
#define PEERKIT_NET_DNS_SERVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/interface_monitor.hpp>
#include <peerkit/io/detail/port_pair.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/dns_zone.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/buffer.hpp>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/read.hpp>
#include <asio/steady_timer.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The settings of a `dns_server`.
struct dns_options {
    /// The address to listen on. None, 0.0.0.0 or `::`: each one that this machine has or gets later, with 0.0.0.0
    /// only those of IPv4. Every client that reaches the server can list services and members.
    ip_address address = ip_address::v4(127, 0, 0, 1);
    std::uint16_t port = 8600;              ///< for UDP and TCP; 0: any free port
    peerkit::node::dns_zone_options zone{}; ///< domain, time to live and order
    std::size_t connections = 64;           ///< over TCP at a time; a further one closes the one that was idle longest
    std::chrono::milliseconds idle{10'000}; ///< a connection closes if a question and its answer take longer
    /// Datagrams a second to other machines that are larger than their question; one counts once for each 1,232 bytes.
    /// Further clients have to ask over TCP, so that forged sender addresses cannot turn the server into an amplifier.
    std::size_t large_answers = 1000;
};

/// Answers DNS questions about a node's cluster over UDP and TCP, such as `web.service.peerkit` and `db1.node.peerkit`.
/// `node::dns_zone` lists the names. Answers have only services for which `is_usable` holds. Each query reads the
/// node's current snapshot, so it reflects every change that an event has reported.
///
/// Call all functions on the executor. `run()` of the `io_context` does not return before `stop`.
/// @par Example
/// @code
/// auto dns = net::dns_server::listen(executor, {.port = 8600});
/// if (!dns) return log(dns.error().message());
/// dns->serve(node); // try: dig @127.0.0.1 -p 8600 web.service.peerkit
/// @endcode
class dns_server {
public:
    /// Takes the port. No question is answered before `serve`.
    /// @par Errors
    /// those of `node::dns_zone::make`; `core_error::out_of_range` without `connections`; `net_error::port_in_use`,
    /// `net_error::bind_failed`, `net_error::listen_failed`, `net_error::socket_failed`; without an address those of
    /// `list_interfaces`
    [[nodiscard]] static result<dns_server> listen(asio::any_io_executor const& executor, dns_options options) {
        if (options.connections == 0) return fail(core_error::out_of_range, 0, "connections");
        auto const seed = static_cast<std::uint64_t>(clock::now().time_since_epoch().count());
        auto zone = peerkit::node::dns_zone::make(options.zone, seed);
        if (!zone) return fail(zone.error());
        auto const made = std::make_shared<state>(executor, std::move(options), std::move(*zone));
        if (auto const opened = made->open(); !opened) return fail(opened.error());
        return dns_server{made};
    }

    /// Moves a server; the node stays connected to it.
    /// @{
    dns_server(dns_server&&) noexcept = default;
    dns_server& operator=(dns_server&& from) noexcept {
        std::swap(state_, from.state_);
        return *this;
    }
    /// @}
    /// Stops the server, as `stop` does.
    ~dns_server() {
        if (state_) stop();
    }

    /// Returns the address and port that the server listens on. The port is the real one if 0 was configured.
    [[nodiscard]] ip_endpoint local() const noexcept { return {state_->options.address, state_->options.port}; }
    /// Returns the addresses of this machine at which the server should listen but cannot, each with the reason. It
    /// tries them again every two seconds.
    [[nodiscard]] std::map<ip_address, error> const& missing_addresses() const noexcept { return state_->missing; }

    /// Answers questions from now on. Call it once. The node may be moved. Once it is destroyed, the server has no
    /// members.
    void serve(node_base& of) {
        state_->node = of.ref();
        state_->began = clock::now();
        for (auto const& [address, one] : state_->listeners) state_->begin(one);
        state_->follow_interfaces();
    }

    /// Closes all connections immediately and stops listening.
    void stop() noexcept {
        state_->node.reset();
        state_->stopping->stop();
        state_->retry.cancel();
        for (auto const& [address, one] : state_->listeners) one->close();
        for (auto const& one : std::exchange(state_->connections, {})) one->close();
    }

private:
    using clock = std::chrono::steady_clock;

    struct connection {
        explicit connection(asio::ip::tcp::socket accepted)
            : socket{std::move(accepted)}, deadline{socket.get_executor()} {}
        void close() noexcept { detail::close_quietly(socket); }

        asio::ip::tcp::socket socket;
        asio::steady_timer deadline;
        peerkit::node::dns_client client{};
        std::array<std::byte, 2> length{};
        std::vector<std::byte> message; ///< the question, then the answer with its length
    };

    static constexpr std::size_t longest_question = 4096;

    /// The sockets at one address.
    struct listener {
        [[nodiscard]] bool is_open() noexcept { return ports.datagrams().is_open(); }
        void close() noexcept { ports.close(); }

        port_pair ports;
        asio::steady_timer pause;
        asio::ip::udp::endpoint sender{};
        std::array<std::byte, longest_question> question{};
    };
    using listener_ptr = std::shared_ptr<listener>;

    struct state : std::enable_shared_from_this<state> {
        state(asio::any_io_executor on, dns_options chosen, peerkit::node::dns_zone made)
            : executor{std::move(on)}, options{std::move(chosen)}, zone{std::move(made)}, retry{executor} {}

        // ---- Addresses ----

        result<void> open() {
            auto const listed = list_interfaces();
            if (listed) take_interfaces(*listed);
            if (!options.address.is_unspecified()) return open_at(options.address);
            if (!listed) return fail(listed.error());
            listen_everywhere();
            for (auto const& [address, why] : missing) {
                // An IPv6 address cannot be used until the system has found it unique.
                bool const comes_later = why.system_code() == std::errc::address_not_available;
                if (!comes_later && !address.is_link_local()) return fail(why);
            }
            return listeners.empty() ? fail(net_error::no_address) : result<void>{};
        }

        result<void> open_at(ip_address const& address) {
            auto ports = port_pair::open(executor, {.address = address, .port = options.port});
            if (!ports) return fail(ports.error());
            options.port = ports->local().port;
            asio::error_code ignored;
            ports->datagrams().non_blocking(true, ignored);
            auto const made = std::make_shared<listener>(listener{std::move(*ports), asio::steady_timer{executor}});
            listeners.emplace(address, made);
            if (node) begin(made);
            return {};
        }

        void begin(listener_ptr const& at) {
            receive(at);
            accept(at);
        }

        void take_interfaces(std::vector<interface_address> const& all) {
            interfaces = all;
            zone.set_subnets(own_subnets(all));
        }

        /// One socket for all addresses would answer from the address that the system prefers, which clients ignore.
        void listen_everywhere() {
            std::set<ip_address> wanted;
            for (interface_address const& one : interfaces) {
                bool const is_v4 = one.address.family() == ip_family::v4;
                if (is_v4 || (options.address.family() != ip_family::v4 && !one.address.is_link_local()))
                    wanted.insert(one.address);
            }
            std::erase_if(listeners, [&](auto const& one) {
                if (!wanted.contains(one.first)) one.second->close();
                return !one.second->is_open();
            });
            missing.clear();
            for (ip_address const& address : wanted) {
                if (listeners.contains(address)) continue;
                if (auto const opened = open_at(address); !opened) missing.emplace(address, opened.error());
            }
            retry_missing();
        }

        void retry_missing() {
            if (missing.empty() || !node) return;
            retry.expires_after(std::chrono::seconds{2});
            retry.async_wait([self = shared_from_this()](asio::error_code ec) {
                if (!ec && self->node) self->listen_everywhere();
            });
        }

        void follow_interfaces() {
            retry_missing();
            auto const on_change = [self = shared_from_this()](result<std::vector<interface_address>> const& now) {
                if (!now || !self->node) return;
                self->take_interfaces(*now);
                if (self->options.address.is_unspecified()) self->listen_everywhere();
            };
            detail::spawn_task(executor, watch_interfaces(executor, stopping, interfaces, on_change),
                               [](std::exception_ptr const&) {});
        }

        byte_view answer(byte_view question, peerkit::node::dns_transport transport, byte_span out,
                         peerkit::node::dns_client const& client) {
            bool const has_node = node && *node;
            auto snapshot =
                has_node ? (*node)->current_snapshot(gossip::snapshot_scope::dns) : gossip::member_snapshot{};
            // A node that has never reached its cluster does not know which names exist.
            bool const complete =
                has_node && (snapshot.size() > 1 ||
                             (clock::now() - began > std::chrono::seconds{10} && !(*node)->expects_cluster()));
            zone.set_members(std::move(snapshot), complete);
            return zone.answer(question, transport, out, client);
        }

        // ---- UDP ----

        void receive(listener_ptr const& at) {
            auto const received = [self = shared_from_this(), at](asio::error_code ec, std::size_t size) {
                if (!at->is_open()) return;
                if (!ec) self->answer_datagram(*at, size);
                self->receive(at);
            };
            at->ports.datagrams().async_receive_from(asio::buffer(at->question), at->sender, received);
        }

        void answer_datagram(listener& at, std::size_t size) {
            constexpr std::size_t counted_size = 1232;
            if (auto const now = clock::now(); now - second >= std::chrono::seconds{1}) {
                second = now;
                large_sent = 0;
            }
            peerkit::node::dns_client const client{from_asio(at.sender).address, at.ports.local().address};
            bool const counts = !client.from.is_loopback();
            bool const limited = counts && large_sent >= options.large_answers;
            byte_view const made = answer(byte_view{at.question}.first(size), peerkit::node::dns_transport::datagram,
                                          byte_span{room}.first(limited ? size : room.size()), client);
            if (counts && made.size() > size) large_sent += (made.size() + counted_size - 1) / counted_size;
            asio::error_code ignored; // the client asks again
            if (!made.empty())
                at.ports.datagrams().send_to(asio::buffer(made.data(), made.size()), at.sender, 0, ignored);
        }

        // ---- TCP ----

        void accept(listener_ptr const& at) {
            auto const accepted = [self = shared_from_this(), at](asio::error_code ec, asio::ip::tcp::socket socket) {
                if (!at->is_open()) return;
                if (!ec) {
                    self->add(std::move(socket), at->ports.local().address);
                    return self->accept(at);
                }
                // Without free descriptors the next attempt would fail immediately as well.
                at->pause.expires_after(std::chrono::milliseconds{100});
                at->pause.async_wait([self, at](asio::error_code) {
                    if (at->is_open()) self->accept(at);
                });
            };
            at->ports.listener().async_accept(accepted);
        }

        void add(asio::ip::tcp::socket socket, ip_address const& called) {
            close_on_exec(socket.native_handle());
            asio::error_code ignored;
            socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
            if (connections.size() == options.connections) {
                end(*std::min_element(connections.begin(), connections.end(), [](auto const& a, auto const& b) {
                    return a->deadline.expiry() < b->deadline.expiry();
                }));
            }
            auto const made = std::make_shared<connection>(std::move(socket));
            made->client = {from_asio(made->socket.remote_endpoint(ignored)).address, called};
            read_length(connections.emplace_back(made));
        }
        void end(std::shared_ptr<connection> const& which) {
            // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): `which` may be an element of the list
            auto const one = which;
            one->close();
            one->deadline.cancel();
            std::erase(connections, one);
        }
        /// Returns a completion handler that ends the connection after an error, and goes on with `next` otherwise.
        auto then(std::shared_ptr<connection> const& one, void (state::*next)(std::shared_ptr<connection> const&)) {
            return [self = shared_from_this(), one, next](asio::error_code ec, std::size_t) {
                ec || !self->node ? self->end(one) : ((*self).*next)(one);
            };
        }
        void read_length(std::shared_ptr<connection> const& one) {
            one->deadline.expires_after(options.idle);
            one->deadline.async_wait([one](asio::error_code ec) {
                if (!ec) one->close();
            });
            asio::async_read(one->socket, asio::buffer(one->length), then(one, &state::read_question));
        }
        void read_question(std::shared_ptr<connection> const& one) {
            std::size_t const size = load_big<std::uint16_t>(one->length.data());
            if (size > longest_question) return end(one);
            one->message.resize(size);
            asio::async_read(one->socket, asio::buffer(one->message), then(one, &state::write_answer));
        }
        void write_answer(std::shared_ptr<connection> const& one) {
            byte_view const made = answer(one->message, peerkit::node::dns_transport::stream, room, one->client);
            if (made.empty()) return end(one);
            one->message.resize(2 + made.size());
            store_big(one->message.data(), static_cast<std::uint16_t>(made.size()));
            std::copy(made.begin(), made.end(), one->message.begin() + 2);
            asio::async_write(one->socket, asio::buffer(one->message), then(one, &state::read_length));
        }

        asio::any_io_executor executor;
        dns_options options;
        peerkit::node::dns_zone zone;
        std::vector<interface_address> interfaces;
        std::map<ip_address, listener_ptr> listeners;
        std::map<ip_address, error> missing;
        asio::steady_timer retry; ///< for those
        std::shared_ptr<stop_state> stopping = std::make_shared<stop_state>();
        clock::time_point began{};
        std::optional<node_ref> node; ///< none before `serve` and after `stop`
        std::array<std::byte, wire::dns_message_limit> room{};
        clock::time_point second{}; ///< since when `large_sent` counts
        std::size_t large_sent = 0;
        std::vector<std::shared_ptr<connection>> connections;
    };

    explicit dns_server(std::shared_ptr<state> made) noexcept : state_{std::move(made)} {}

    std::shared_ptr<state> state_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
