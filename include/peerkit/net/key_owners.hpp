// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sharding: assigns keys to a cluster's members by rendezvous hashing.
#ifndef PEERKIT_NET_KEY_OWNERS_HPP
#define PEERKIT_NET_KEY_OWNERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/rendezvous.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/executor_copies.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/async_run.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>
#include <peerkit/node/detail/owner_table.hpp>
#include <peerkit/node/owner_options.hpp>

#include <asio/awaitable.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The delivery guarantee of a request to a key's owners.
enum class handled : std::uint8_t {
    at_most_once,  ///< fail over to the next owner only if the request was certainly not handled
    at_least_once, ///< also fail over if an owner does not respond; for idempotent requests
};

/// Describes how ownership has shifted after a membership change.
class moved_keys {
public:
    /// Compares the owners before a change with those after it, where some members may have `returned`.
    moved_keys(rendezvous before, rendezvous now, std::vector<node_id> returned = {})
        : before_{std::move(before)}, now_{std::move(now)}, returned_{std::move(returned)} {
        std::ranges::sort(returned_);
    }

    /// Returns the members that are now among a key's first `count` owners but may lack its data, because they are new
    /// owners or have `returned`.
    [[nodiscard]] std::vector<node_id> came(std::string_view key, std::size_t count = 1) const {
        std::vector<node_id> kept = before_.of(key, count);
        std::erase_if(kept, [this](node_id const& id) { return std::ranges::binary_search(returned_, id); });
        return without(now_.of(key, count), std::move(kept));
    }
    /// Returns the members that kept their keys but may have missed writes, having restarted or been suspected.
    [[nodiscard]] std::vector<node_id> const& returned() const noexcept { return returned_; }
    /// Returns the members that are no longer among a key's first `count` owners.
    [[nodiscard]] std::vector<node_id> went(std::string_view key, std::size_t count = 1) const {
        return without(before_.of(key, count), now_.of(key, count));
    }

    /// Merges this change with the one that followed it.
    [[nodiscard]] moved_keys followed_by(moved_keys const& next) const {
        std::vector<node_id> returned = without(returned_, next.returned_);
        returned.insert(returned.end(), next.returned_.begin(), next.returned_.end());
        // A member that left in this change and is back after the next one looks unchanged, but has missed writes.
        for (node_id const& was_away : without(without(before_.ids(), now_.ids()), returned))
            returned.push_back(was_away);
        auto const gone = without(returned, next.now_.ids());
        return {before_, next.now_, without(std::move(returned), gone)};
    }

private:
    [[nodiscard]] static std::vector<node_id> without(std::vector<node_id> ids, std::vector<node_id> excluded) {
        std::ranges::sort(excluded);
        std::erase_if(ids, [&](node_id const& id) { return std::ranges::binary_search(excluded, id); });
        return ids;
    }

    rendezvous before_, now_;
    std::vector<node_id> returned_; ///< sorted
};

/// Maps keys to members by rendezvous hashing, a form of consistent hashing, and routes requests to a key's owners. It
/// tracks the node's member list.
///
/// Members with the same member list agree on every key's owners. During a membership change they may briefly disagree,
/// so ownership is not a lock.
///
/// Call all functions on the node's executor. This object and its node may be moved and destroyed in any order. Once
/// the node is destroyed, no key has an owner.
/// @par Example
/// @code
/// net::key_owners owners{node, {.role = "cache"}};
/// auto const value = co_await owners.request("user:17", "get", "user:17", 300ms);
/// @endcode
class key_owners {
public:
    /// The handler type of `on_moved`.
    using moved_handler = plain_function<moved_keys const&>;

    /// Shards all keys across the members that match a query. Its `where` predicate, if any, must depend only on
    /// members' announcements and entries, so that all members agree. With `stable`, impaired members own keys only
    /// while no stable one can.
    explicit key_owners(node_base& of, gossip::member_query among = {}) : key_owners{of, std::move(among), {}} {}
    /// As above, with weights and zones. If those are absent or all equal, the owners are the same as above.
    key_owners(node_base& of, gossip::member_query among, owner_options by)
        : members_{std::make_shared<owner_cache>(of, std::move(among), std::move(by))},
          events_{of.add_event_handler([cache = members_.get()](gossip::event const& e) { cache->on_event(e); })},
          own_changes_{of.follow_self(*events_)}, closer_{[members = members_] { members->clear_moved_handler(); }} {}
    /// Moves the object with its handler. The moved-from object may only be destroyed or assigned to.
    /// @{
    key_owners(key_owners&&) noexcept = default;
    key_owners& operator=(key_owners&&) noexcept = default;
    /// @}
    ~key_owners() = default;

    /// Returns the first `count` owners of a key. Suspected members come last, because they may not respond.
    [[nodiscard]] std::vector<node_id> of(std::string_view key, std::size_t count = 1) const {
        return members_->ranked().of(key, count);
    }
    /// Returns false until the node has joined; until then, `of` returns this node for every key.
    /// @see node_base::knows_members
    [[nodiscard]] bool ready() const noexcept { return members_->node && members_->node->knows_members(); }
    /// Returns whether this node is among the first `count` owners of a key. False as long as it is not `ready`.
    [[nodiscard]] bool has(std::string_view key, std::size_t count = 1) const {
        if (!ready()) return false;
        auto const owners = of(key, count);
        return std::ranges::find(owners, members_->node->id()) != owners.end();
    }

    /// Sets the handler that runs when members join, depart or return, so that the program can rebalance its data.
    /// The first call comes once this object is `ready`, and reports every owner as new. So a handler that follows the
    /// calls ends up with exactly the keys that `has` reports. Suspicion alone moves no keys. Replaces any previous
    /// handler. Set `node_config::wait_for_room` if the handler sends many messages.
    /// @par Example
    /// @code
    /// owners.on_moved([&](net::moved_keys const& moved) {
    ///     for (auto const& [key, value] : cache) {
    ///         for (node_id const& to : moved.came(key, 2))
    ///             node.send_reliably(to, "keep", key + '=' + value, 60s, asio::detached); // a failure is a notice
    ///     }
    /// });
    /// @endcode
    void on_moved(moved_handler handler) { members_->set_moved_handler(std::move(handler)); }
    /// Sets a coroutine. Changes that happen while it runs are merged into its next call. An exception stops the node
    /// and propagates out of `run()`.
    template <detail::NotPlainHandler<moved_keys const&> Handler>
    void on_moved(Handler handler) {
        auto const coroutine = detail::to_coroutine_handler<moved_keys>(std::move(handler));
        if (!coroutine) return on_moved(nullptr);
        auto const queue = std::make_shared<detail::handler_queue>(detail::queue_options(
            members_->node, "the handler for moved keys", detail::on_handler_exception::stop_node));
        on_moved([coroutine, queue, pending = std::make_shared<std::optional<moved_keys>>()](moved_keys const& change) {
            auto const take = [pending] { return *std::exchange(*pending, std::nullopt); };
            if (!*pending) queue->push(detail::deferred_call(coroutine, take), 0);
            *pending = *pending ? (*pending)->followed_by(change) : change;
        });
    }

    /// Sends a request to a key's owner, which may be this node, and returns the response. If the owner is busy,
    /// declines or is gone, the request fails over to the next, trying up to three owners. It first waits until this
    /// object is `ready` and the node has a free request slot.
    /// @param timeout for all attempts together; `at_least_once` divides the remaining time equally among them
    /// @par Errors
    /// `gossip_error::unknown_subject` if the key has no owner; `net_error::not_joined`; those of `node_base::request`,
    /// for the last owner that may have handled the request, or else for the last owner asked
    [[nodiscard]] asio::awaitable<result<std::vector<std::byte>>> request(std::string_view key, std::string_view topic,
                                                                          payload_view payload, duration timeout,
                                                                          handled often = handled::at_most_once) {
        return request_with_failover(members_, std::string{key}, std::string{topic}, {payload.begin(), payload.end()},
                                     timeout, often);
    }
    /// As above, for a completion token with the signature `void(result<std::vector<std::byte>>)`. May be called on
    /// any thread.
    template <typename Token>
    auto request(std::string_view key, std::string_view topic, payload_view payload, duration timeout, handled often,
                 Token&& token) {
        auto make = [members = members_, key = std::string{key}, topic = std::string{topic},
                     bytes = std::vector<std::byte>{payload.begin(), payload.end()}, timeout,
                     often] { return request_with_failover(members, key, topic, bytes, timeout, often); };
        return async_run(*members_->executor, std::move(make), std::forward<Token>(token),
                         asio::cancellation_type::terminal);
    }
    /// As above, with `handled::at_most_once`.
    template <typename Token>
        requires(!std::convertible_to<Token, handled>)
    auto request(std::string_view key, std::string_view topic, payload_view payload, duration timeout, Token&& token) {
        return request(key, topic, payload, timeout, handled::at_most_once, std::forward<Token>(token));
    }

private:
    class owner_cache;

    [[nodiscard]] static asio::awaitable<result<std::vector<std::byte>>> request_with_failover(
        std::shared_ptr<owner_cache> members, std::string key, std::string topic, std::vector<std::byte> payload,
        duration timeout, handled guarantee) {
        constexpr std::size_t max_attempts = 3;
        detail::executor_clock const clock = members->clock;
        time_point const deadline = saturating_add(clock.now(), timeout);
        if (auto const known = co_await wait_until_ready(members, deadline); !known) co_return fail(known.error());
        result<std::vector<std::byte>> response = fail(gossip::gossip_error::unknown_subject, 0, "key");
        asio::cancellation_state const cancellation = co_await asio::this_coro::cancellation_state;
        for (std::vector<node_id> tried; tried.size() < max_attempts;) {
            if (members->stop->stopped()) co_return fail(net_error::stopped); // the node may be destroyed
            auto owners = members->ranked().of(key, max_attempts);            // again, because members may have joined
            std::erase_if(owners, [&](node_id const& id) { return std::ranges::find(tried, id) != tried.end(); });
            if (owners.empty()) break;
            duration attempt_timeout = deadline - clock.now();
            if (guarantee == handled::at_least_once)
                attempt_timeout /= static_cast<int>(std::min(owners.size(), max_attempts - tried.size()));
            tried.push_back(owners.front());
            outgoing_request next{tried.back(), topic, payload, attempt_timeout};
            next.waits = true;
            auto outcome = co_await members->node->request(std::move(next));
            if (outcome) co_return outcome;
            detail::ignore_weak_cancellation(cancellation);
            // A later refusal must not hide that an earlier owner may have handled the request.
            if (is_unhandled(response.error()) || !is_unhandled(outcome.error())) response = outcome;
            if (!may_fail_over(outcome.error(), guarantee) || clock.now() >= deadline) break;
        }
        co_return response;
    }
    [[nodiscard]] static asio::awaitable<result<void>> wait_until_ready(std::shared_ptr<owner_cache> members,
                                                                        time_point deadline) {
        try {
            while (!members->stop->stopped() && members->node->running() && !members->node->knows_members()) {
                if (members->clock.now() >= deadline) co_return fail(net_error::not_joined);
                co_await pause_for(members->node->executor(), members->stop, std::chrono::milliseconds{5});
            }
        } catch (std::system_error const&) { // Asio throws this into a cancelled coroutine
            co_return fail(net_error::cancelled);
        }
        co_return result<void>{};
    }
    [[nodiscard]] static bool is_unhandled(error const& why) noexcept {
        using enum gossip::gossip_error;
        return why == request_busy || why == request_refused || why == unknown_subject || why == too_many_requests;
    }
    [[nodiscard]] static bool may_fail_over(error const& why, handled guarantee) noexcept {
        using enum gossip::gossip_error;
        if (is_unhandled(why)) return true;
        return guarantee == handled::at_least_once &&
               (why == not_reachable || why == no_path || why == request_timed_out || why == request_answer_lost ||
                why == not_admitted);
    }

    /// Follows the node's member snapshot at each lookup, and its events for `on_moved`.
    class owner_cache : public std::enable_shared_from_this<owner_cache> {
    public:
        owner_cache(node_base& of, gossip::member_query query, owner_options options)
            : node{of.ref()}, executor{detail::copy_until_shutdown(of.executor())}, stop{of.stopping()},
              clock{detail::executor_clock::of(of.executor())}, query_{std::move(query)}, options_{std::move(options)} {
            query_.departed = query_.unsuspected = false;
        }

        void on_event(gossip::event const& e) {
            bool const entry =
                e.kind == gossip::event_kind::entry_changed || e.kind == gossip::event_kind::entry_erased;
            if (entry && query_.entry.empty() && !query_.where) return;
            if (on_moved_ && may_have_missed_keys(e.kind)) returned_.insert(e.subject);
            schedule_report();
        }
        void set_moved_handler(moved_handler handler) {
            if (!on_moved_) reported_ = {};
            may_have_moved_ = true;
            on_moved_ = std::move(handler);
            schedule_report();
        }
        /// Needed because requests in flight keep this object alive after its `key_owners` is gone.
        void clear_moved_handler() noexcept { on_moved_ = nullptr; }
        /// Returns the ranking for requests, in which suspected members come last.
        [[nodiscard]] rendezvous const& ranked() { return refresh().ranked(); }

        node_ref node;
        std::shared_ptr<asio::any_io_executor const> executor; ///< completes requests even after the node is gone
        std::shared_ptr<stop_state> stop;                      ///< of the node
        detail::executor_clock clock;

    private:
        /// Departures count too: the member may be back before the next report, which would then see no change.
        [[nodiscard]] static bool may_have_missed_keys(gossip::event_kind kind) noexcept {
            using enum gossip::event_kind;
            return kind == member_restarted || kind == member_refuted || kind == member_dead || kind == member_left ||
                   kind == member_removed;
        }
        void schedule_report() {
            if (!on_moved_ || !node || !node->running() || std::exchange(is_report_posted_, true)) return;
            // Posted, so that a burst of events yields one report.
            detail::post_task(node->executor(), [weak = weak_from_this()] {
                auto const self = weak.lock();
                if (!self || self->stop->stopped()) return;
                if (self->node->knows_members()) return self->report();
                self->node->spawn(report_when_ready(self));
            });
        }
        /// A node that finds nobody becomes ready without an event.
        [[nodiscard]] static asio::awaitable<void> report_when_ready(std::shared_ptr<owner_cache> self) {
            auto const known = co_await wait_until_ready(self, never);
            if (known && !self->stop->stopped()) self->report();
        }
        [[nodiscard]] detail::owner_table const& refresh() {
            auto const members =
                node ? node->current_snapshot(gossip::snapshot_scope::members) : gossip::member_snapshot{};
            may_have_moved_ |= preferred_.follow(members, query_, options_);
            if (!query_.stable || preferred_.placement().size() != 0) {
                fallback_.reset();
                return preferred_;
            }
            gossip::member_query all = query_;
            all.stable = false;
            if (!fallback_) fallback_.emplace();
            may_have_moved_ |= fallback_->follow(members, all, options_);
            return *fallback_;
        }
        void report() {
            is_report_posted_ = false;
            rendezvous const& placement = refresh().placement();
            std::vector<node_id> returned;
            if (!returned_.empty()) {
                for (node_id const& id : placement.ids()) {
                    if (returned_.contains(id)) returned.push_back(id);
                }
                returned_.clear();
            }
            bool const has_moved = std::exchange(may_have_moved_, false) && placement != reported_;
            if (!has_moved && returned.empty()) return;
            moved_keys const moved{std::exchange(reported_, placement), placement, std::move(returned)};
            auto const handler = on_moved_; // a copy, because the handler may replace itself
            if (handler) handler(moved);
        }

        gossip::member_query query_;
        owner_options options_;
        detail::owner_table preferred_;
        std::optional<detail::owner_table> fallback_; ///< includes impaired members, while no stable one owns keys
        std::set<node_id> returned_;                  ///< since the last report
        rendezvous reported_;
        moved_handler on_moved_;
        bool may_have_moved_ = false; ///< since the last report
        bool is_report_posted_ = false;
    };

    std::shared_ptr<owner_cache> members_;
    event_listener events_, own_changes_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
