// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Divides keys among the members of a cluster.
#ifndef PEERKIT_NET_KEY_OWNERS_HPP
#define PEERKIT_NET_KEY_OWNERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rendezvous.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/net/async_run.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/io/executor_copies.hpp>
#include <peerkit/net/detail/io/tasks.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>

#include <asio/awaitable.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// How often the owners of a key may handle one request.
enum class handled : std::uint8_t {
    at_most_once,  ///< the next owner is asked only if the one before has certainly not handled the request
    at_least_once, ///< and also if the one before does not answer; for requests that may be repeated
};

/// The keys that have other owners because members came or went.
class moved_keys {
public:
    /// Compares the owners before a change with those after it.
    moved_keys(rendezvous before, rendezvous now) : before_{std::move(before)}, now_{std::move(now)} {}
    /// The same if some members have `returned`.
    moved_keys(rendezvous before, rendezvous now, std::vector<node_id> returned)
        : before_{std::move(before)}, now_{std::move(now)}, returned_{std::move(returned)} {}

    /// Returns the members that are among the first `count` owners of a key now, and may lack what belongs to it: they
    /// were not among them before, or have `returned`.
    [[nodiscard]] std::vector<node_id> came(std::string_view key, std::size_t count = 1) const {
        return only_in(now_.of(key, count), only_in(before_.of(key, count), returned_));
    }
    /// Returns the members that have kept their keys, but were restarted, or were suspected and passed over.
    [[nodiscard]] std::vector<node_id> const& returned() const noexcept { return returned_; }
    /// Returns the members that were among the first `count` owners of a key, and are not any more.
    [[nodiscard]] std::vector<node_id> went(std::string_view key, std::size_t count = 1) const {
        return only_in(before_.of(key, count), now_.of(key, count));
    }

    /// Returns this change and the one after it as one change.
    [[nodiscard]] moved_keys followed_by(moved_keys const& next) const {
        std::vector<node_id> returned = only_in(returned_, next.returned_);
        returned.insert(returned.end(), next.returned_.begin(), next.returned_.end());
        auto const all = [](rendezvous const& of) { return of.of({}, of.size()); };
        for (node_id const& was_away : only_in(only_in(all(before_), all(now_)), returned))
            returned.push_back(was_away);
        auto const gone = only_in(returned, all(next.now_));
        return {before_, next.now_, only_in(std::move(returned), gone)};
    }

private:
    [[nodiscard]] static std::vector<node_id> only_in(std::vector<node_id> these, std::vector<node_id> const& others) {
        std::erase_if(these, [&](node_id const& id) { return std::ranges::find(others, id) != others.end(); });
        return these;
    }

    rendezvous before_, now_;
    std::vector<node_id> returned_;
};

/// The labels by which `key_owners` places keys. All members must name the same ones.
struct owner_options {
    /// A member with the value 3 gets three times the keys of one with 1, and one with 0 gets none. A member whose
    /// label is missing, or is not a number up to 100, has the weight 1.
    std::string weight_label{};
    /// The first owners of a key have different values as far as possible.
    std::string zone_label{};
};

/// Says which members own a key, as `rendezvous` decides, and sends them requests. It follows the members of a node.
///
/// All members agree on the owners of a key as soon as they know the same members. While members come and go, two of
/// them may name different owners for a moment, so the owner of a key has no lock on it.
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
    /// The type of the function that is called when keys have moved.
    using moved_handler = std::function<void(moved_keys const&)>;

    /// Divides all keys among the members that match a query. Its function `where`, if any, must decide by what
    /// members announce and by their entries, so that all members decide alike.
    explicit key_owners(node_base& of, gossip::member_query among = {}) : key_owners{of, std::move(among), {}} {}
    /// Does the same with weights and zones. Without them, or if they are all equal, the owners are the same as above.
    key_owners(node_base& of, gossip::member_query among, owner_options by)
        : members_{std::make_shared<followed>(of, std::move(among), std::move(by))},
          events_{of.add_event_handler([to = members_.get()](gossip::event const& e) { to->on_event(e); })},
          own_changes_{of.follow_self(*events_)}, closer_{[members = members_] { members->end_reports(); }} {}
    /// Moves the object with its handler. The object moved from may only be destroyed or assigned to.
    /// @{
    key_owners(key_owners&&) noexcept = default;
    key_owners& operator=(key_owners&&) noexcept = default;
    /// @}
    ~key_owners() = default;

    /// Returns the first `count` owners of a key. Suspected members come last, because they may not answer.
    [[nodiscard]] std::vector<node_id> of(std::string_view key, std::size_t count = 1) const {
        return members_->ranked().of(key, count);
    }
    /// Returns false while the node has not joined: `of` names this node for every key then.
    /// @see node_base::knows_members
    [[nodiscard]] bool ready() const noexcept { return members_->node && members_->node->knows_members(); }
    /// Returns whether this node is among the first `count` owners of a key. False as long as it is not `ready`.
    [[nodiscard]] bool has(std::string_view key, std::size_t count = 1) const {
        if (!ready()) return false;
        auto const owners = of(key, count);
        return std::ranges::find(owners, members_->node->id()) != owners.end();
    }

    /// Sets the function that is called when members have come, gone or returned, so that the program can hand over
    /// what belongs to the keys that moved. A member that is only suspected keeps its keys. Replaces the function set
    /// before. Set `node_config::wait_for_room` if the function sends many messages.
    /// @par Example
    /// @code
    /// owners.on_moved([&](net::moved_keys const& moved) {
    ///     for (auto const& [key, value] : cache) {
    ///         for (node_id const& to : moved.came(key, 2))
    ///             node.send_reliably(to, "keep", key + '=' + value, 60s, asio::detached); // a failure is a notice
    ///     }
    /// });
    /// @endcode
    void on_moved(moved_handler handler) { members_->report_to(std::move(handler)); }
    /// Sets a coroutine. Changes that happen while it runs are merged into its next call. An exception stops the node
    /// and leaves `run()`.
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

    /// Sends a request to the owner of a key, which may be this node, and returns its answer. If the owner does not
    /// handle the request, because it is too busy, declines, or has gone, the next owner gets it, and so on for three
    /// owners. The request waits until this object is `ready`, and until the node has room for it.
    /// @param timeout for all of them together; with `at_least_once` each one gets an equal part of the time that is
    /// left
    /// @par Errors
    /// `gossip_error::unknown_subject` if the key has no owner; `net_error::not_joined`; those of `node_base::request`,
    /// for the last owner that may have handled the request, or else for the last owner asked
    [[nodiscard]] asio::awaitable<result<std::vector<std::byte>>> request(std::string_view key, std::string_view topic,
                                                                          payload_view payload, duration timeout,
                                                                          handled often = handled::at_most_once) {
        return ask(members_, std::string{key}, std::string{topic}, {payload.begin(), payload.end()}, timeout, often);
    }
    /// Does the same for a completion token of the signature `void(result<std::vector<std::byte>>)`. May be called on
    /// any thread.
    template <typename Token>
    auto request(std::string_view key, std::string_view topic, payload_view payload, duration timeout, handled often,
                 Token&& token) {
        auto make = [members = members_, key = std::string{key}, topic = std::string{topic},
                     bytes = std::vector<std::byte>{payload.begin(), payload.end()}, timeout,
                     often] { return ask(members, key, topic, bytes, timeout, often); };
        return async_run(*members_->executor, std::move(make), std::forward<Token>(token),
                         asio::cancellation_type::terminal);
    }
    /// Does the same with `handled::at_most_once`.
    template <typename Token>
        requires(!std::convertible_to<Token, handled>)
    auto request(std::string_view key, std::string_view topic, payload_view payload, duration timeout, Token&& token) {
        return request(key, topic, payload, timeout, handled::at_most_once, std::forward<Token>(token));
    }

private:
    class followed;

    [[nodiscard]] static asio::awaitable<result<std::vector<std::byte>>> ask(std::shared_ptr<followed> members,
                                                                             std::string key, std::string topic,
                                                                             std::vector<std::byte> payload,
                                                                             duration timeout, handled often) {
        constexpr std::size_t most_owners = 3;
        detail::executor_clock const clock = members->clock;
        time_point const end = saturating_add(clock.now(), timeout);
        if (auto const known = co_await until_ready(members, end); !known) co_return fail(known.error());
        result<std::vector<std::byte>> answer = fail(gossip::gossip_error::unknown_subject, 0, "key");
        asio::cancellation_state const cancellation = co_await asio::this_coro::cancellation_state;
        for (std::vector<node_id> asked; asked.size() < most_owners;) {
            if (members->stop->stopped()) co_return fail(net_error::stopped); // the node may be destroyed
            auto owners = members->ranked().of(key, most_owners); // anew, because members may have come meanwhile
            std::erase_if(owners, [&](node_id const& id) { return std::ranges::find(asked, id) != asked.end(); });
            if (owners.empty()) break;
            duration time = end - clock.now();
            if (often == handled::at_least_once)
                time /= static_cast<int>(std::min(owners.size(), most_owners - asked.size()));
            asked.push_back(owners.front());
            outgoing_request next{asked.back(), topic, payload, time};
            next.waits = true;
            auto outcome = co_await members->node->request(std::move(next));
            if (outcome) co_return outcome;
            detail::ignore_weak_cancellation(cancellation);
            // A later refusal must not hide that an earlier owner may have handled the request.
            if (is_unhandled(answer.error()) || !is_unhandled(outcome.error())) answer = outcome;
            if (!may_go_on(outcome.error(), often) || clock.now() >= end) break;
        }
        co_return answer;
    }
    [[nodiscard]] static asio::awaitable<result<void>> until_ready(std::shared_ptr<followed> members, time_point end) {
        try {
            while (!members->stop->stopped() && members->node->running() && !members->node->knows_members()) {
                if (members->clock.now() >= end) co_return fail(net_error::not_joined);
                co_await pause_for(members->node->executor(), members->stop, std::chrono::milliseconds{5});
            }
        } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
            co_return fail(net_error::cancelled);
        }
        co_return result<void>{};
    }
    [[nodiscard]] static bool is_unhandled(error const& why) noexcept {
        using enum gossip::gossip_error;
        return why == request_busy || why == request_refused || why == unknown_subject || why == too_many_requests;
    }
    [[nodiscard]] static bool may_go_on(error const& why, handled often) noexcept {
        using enum gossip::gossip_error;
        if (is_unhandled(why)) return true;
        return often == handled::at_least_once && (why == not_reachable || why == no_path || why == request_timed_out ||
                                                   why == request_answer_lost || why == not_admitted);
    }

    /// The members among which the keys are divided. They are read again only after events that may have changed them.
    class followed : public std::enable_shared_from_this<followed> {
    public:
        followed(node_base& of, gossip::member_query which, owner_options by)
            : node{of.ref()}, executor{detail::copy_until_shutdown(of.executor())}, stop{of.stopping()},
              clock{detail::executor_clock::of(of.executor())}, which_{std::move(which)}, by_{std::move(by)} {}

        void on_event(gossip::event const& e) {
            bool const entry =
                e.kind == gossip::event_kind::entry_changed || e.kind == gossip::event_kind::entry_erased;
            if (entry && which_.entry.empty() && !which_.where) return;
            stale_ = true;
            if (on_moved_ && may_have_missed_keys(e.kind) && std::ranges::find(returned_, e.subject) == returned_.end())
                returned_.push_back(e.subject);
            if (!on_moved_ || std::exchange(reports_soon_, true)) return;
            detail::post_task(node->executor(), [weak = weak_from_this()] {
                if (auto const self = weak.lock(); self && !self->stop->stopped()) self->report();
            });
        }
        void report_to(moved_handler handler) {
            look();
            reported_ = all_;
            on_moved_ = std::move(handler);
        }
        /// Requests that are under way keep this object.
        void end_reports() noexcept { on_moved_ = nullptr; }
        /// The suspected members are the last ones.
        [[nodiscard]] rendezvous const& ranked() {
            look();
            return now_;
        }

        node_ref node;
        std::shared_ptr<asio::any_io_executor const> executor; ///< completes requests even after the node is gone
        std::shared_ptr<stop_state> stop;                      ///< of the node
        detail::executor_clock clock;

    private:
        /// A member that has gone may be back before the next report, which then finds the same members.
        [[nodiscard]] static bool may_have_missed_keys(gossip::event_kind kind) noexcept {
            using enum gossip::event_kind;
            return kind == member_restarted || kind == member_refuted || kind == member_dead || kind == member_left ||
                   kind == member_removed;
        }
        void look() {
            if (!node) {
                now_ = all_ = {};
                return;
            }
            if (!std::exchange(stale_, !node->running())) return;
            which_.departed = false;
            which_.unsuspected = false;
            ids_ = node->ids(which_);
            which_.unsuspected = true;
            auto sure = node->ids(which_);
            std::ranges::sort(ids_);
            std::ranges::sort(sure);
            now_ = all_ = {};
            for (node_id const& id : ids_) {
                bool const has_labels = !by_.weight_label.empty() || !by_.zone_label.empty();
                description const about = has_labels ? node->find(id)->about : description{};
                std::uint32_t const weight = weight_in(about.label_value(by_.weight_label).value_or(""));
                std::string_view const zone = about.label_value(by_.zone_label).value_or("");
                all_.add(id, weight, zone);
                now_.add(id, weight, zone, !std::ranges::binary_search(sure, id));
            }
        }
        [[nodiscard]] static std::uint32_t weight_in(std::string_view label) noexcept {
            std::uint32_t weight = 0;
            auto const [end, failed] = std::from_chars(label.data(), label.data() + label.size(), weight);
            return failed == std::errc{} && end == label.data() + label.size() && weight <= 100 ? weight : 1;
        }
        void report() {
            reports_soon_ = false;
            look();
            std::erase_if(returned_, [&](node_id const& id) { return !std::ranges::binary_search(ids_, id); });
            if (all_ == reported_ && returned_.empty()) return;
            moved_keys const moved{std::exchange(reported_, all_), all_, std::exchange(returned_, {})};
            auto const handler = on_moved_; // it may replace itself
            if (handler) handler(moved);
        }

        gossip::member_query which_;
        owner_options by_;
        std::vector<node_id> ids_;      ///< sorted
        std::vector<node_id> returned_; ///< since the last report
        rendezvous now_, all_, reported_;
        moved_handler on_moved_;
        bool stale_ = true;
        bool reports_soon_ = false;
    };

    std::shared_ptr<followed> members_;
    event_listener events_, own_changes_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
