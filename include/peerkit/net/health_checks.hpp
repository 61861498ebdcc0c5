// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Periodic checks of a node's services, whose health the node announces to all members.
#ifndef PEERKIT_NET_HEALTH_CHECKS_HPP
#define PEERKIT_NET_HEALTH_CHECKS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/service_check.hpp>
#include <peerkit/net/subscription.hpp>
#include <peerkit/services/detail/usable_service.hpp>
#include <peerkit/services/io/check_schedule.hpp>

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A change of the health of a service.
struct health_change {
    std::string service{};
    service_health before = service_health::unknown;
    check_result now{};
    result<void> announced{}; ///< whether the node could announce it; if not, it tries again after the next check
};

/// A report that a `ttl_check` accepted earlier, for example before a restart.
struct ttl_report {
    service_health health = service_health::passing;
    std::string reason{};
    std::chrono::milliseconds age{};
};

/// Begins the key of the entry in which a node announces why a service is not passing. The name of the service follows.
inline constexpr std::string_view health_reason_prefix = peerkit::node::detail::health_reason_prefix;
/// Returns the key of that entry for one service.
[[nodiscard]] inline std::string health_reason_key(std::string_view service) {
    return std::string{health_reason_prefix}.append(service);
}

/// Returns why a service of a member is not passing, such as "status 500", as printable text. Empty if it passes, or if
/// the member announces no reason (`check_options::announce_reason`). A service whose health is `unknown` has a reason
/// if it has a check that has not passed yet.
/// @par Example
/// @code
/// for (net::member_info const& m : node.members()) {
///     for (service const& s : m.about.services) log(s.name, net::health_reason(node, m.id, s));
/// }
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string health_reason(node_base const& by, node_id const& member, service const& of);
/// Returns whether clients should use a service: its member is alive or suspected, and it is neither critical nor
/// waits for its first check to pass. Services without a check are usable.
[[nodiscard]] PEERKIT_DECL bool is_usable(node_base const& by, member_info const& member, service const& of);

/// Checks services of a node periodically and announces their health. Other members see it in the node's description,
/// and can choose members whose service passes (`gossip::member_query::passing`).
///
/// From `add` until its first check passes, a service is not usable (`is_usable`). Give it the health `critical` in the
/// node's configuration, so that it gets no traffic before `add` either.
///
/// The first check of a service begins within moments after `add`. Checks of one service never overlap. Call all
/// functions on the node's executor. This object and its node may be moved and destroyed in any order. When the node
/// stops, the checks end.
/// @par Example
/// @code
/// config.self.services = {{.name = "sql", .port = 5432, .health = service_health::critical}};
/// // ...
/// net::health_checks checks{node};
/// checks.on_change([](net::health_change const& c) { log(c.service, to_string(c.now.health)); });
/// auto ok = checks.add("sql", net::tcp_check{"127.0.0.1:5432"}, {.every = 10s});
/// @endcode
class health_checks {
public:
    /// The type of the function that is called for changes.
    using handler = plain_function<health_change const&>;

    /// Makes an object without checks for a node.
    /// @param names looks up the host names in checks; empty: the system's resolver
    PEERKIT_DECL explicit health_checks(node_base& of, any_resolver names = {});
    /// Moves the checks, which keep running. The object moved from may only be destroyed or assigned to.
    /// @{
    health_checks(health_checks&&) noexcept = default;
    health_checks& operator=(health_checks&&) noexcept = default;
    /// @}
    /// Ends all checks, as `stop` does.
    ~health_checks() = default;

    /// Sets the function that is called for every change of health. It replaces the one set before, and may destroy
    /// this object. If it throws, all checks end, and the exception reaches the caller of `run()`.
    PEERKIT_DECL void on_change(handler tell);
    /// Sets a coroutine, which handles one change at a time. Up to 1,024 changes wait for it; beyond that, the oldest
    /// are dropped with a `net_error::handler_lagged` notice. An exception stops the node and leaves `run()`.
    template <detail::NotPlainHandler<health_change const&> Handler>
    void on_change(Handler tell) {
        on_change(
            detail::queued_handler(detail::to_coroutine_handler<health_change>(std::move(tell)), queue_options()));
    }

    /// Begins to check a service. The node must be started, and its description must have a service with this name.
    /// @par Errors
    /// those of `net::check`; `core_error::not_found` if the node has no such service; `core_error::duplicate_key` if
    /// it is checked already; `net_error::not_started`, `net_error::stopped`
    /// @{
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string_view service, service_check what,
                                                check_options const& how = {});
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string_view service, https_check what, any_http_client client,
                                                check_options const& how = {});
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string_view service, ttl_check what);
    /// @}
    /// Adds a `ttl_check` whose last report holds for the rest of its TTL. Calls the `on_change` handler as `report`
    /// does.
    /// @par Errors
    /// those of `add` and `report`
    [[nodiscard]] PEERKIT_DECL result<void> resume(std::string_view service, ttl_check what, ttl_report const& last);

    /// Sets the health of a service that has a `ttl_check`, for the time to live. Calls the function of `on_change`
    /// before it returns; an exception of that function reaches the caller.
    /// @param reason why the service is not passing, up to 100 bytes; all members see it
    /// @par Example
    /// @code
    /// net::health_checks checks{node};
    /// auto ok = checks.add("job", net::ttl_check{30s});
    /// ok = checks.report("job", service_health::passing); // after each piece of work
    /// @endcode
    /// @par Errors
    /// `core_error::not_found` if the service has no such check; `core_error::out_of_range` for the health `unknown`;
    /// those of `check_text`; those of announcing the health
    [[nodiscard]] PEERKIT_DECL result<void> report(std::string_view service, service_health health,
                                                   std::string_view reason = {});
    /// Ends the checks of a service. The node continues to announce the latest result.
    /// @par Errors
    /// `core_error::not_found`
    [[nodiscard]] PEERKIT_DECL result<void> remove(std::string_view service);

    /// Ends all checks at once, also those that run now.
    PEERKIT_DECL void stop();

private:
    struct shared; ///< by this object and its coroutines
    struct running;

    [[nodiscard]] PEERKIT_DECL detail::handler_queue::options queue_options() const;
    [[nodiscard]] PEERKIT_DECL result<void> begin(running wanted, duration report_age = {});
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> await_reports(std::shared_ptr<shared> self,
                                                                          std::shared_ptr<running> one);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> follow(std::shared_ptr<shared> self,
                                                                   std::shared_ptr<running> one);

    std::shared_ptr<shared> shared_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/services/io/health_checks.ipp>
#endif

#endif
