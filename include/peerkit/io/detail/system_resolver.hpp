// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A resolver that uses the system's functions (getaddrinfo and getnameinfo).
#ifndef PEERKIT_IO_DETAIL_SYSTEM_RESOLVER_HPP
#define PEERKIT_IO_DETAIL_SYSTEM_RESOLVER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/hosts_file.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/resolver.hpp>
#include <peerkit/sys/names.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The result of a call of the system's resolver.
struct looked_up {
    int code = 0;                      ///< 0, or an error such as EAI_NONAME
    int system_error = 0;              ///< errno if the code is EAI_SYSTEM
    std::vector<ip_address> addresses; ///< the addresses of a name, without duplicates
    std::string host;                  ///< the name of an address
};

/// Calls getaddrinfo or getnameinfo, which block. A `basic_system_resolver` does that on a thread.
/// @par Example
/// @code
/// net::looked_up const found = net::ask_system{}(discovery::resolve_name{.host = "localhost"});
/// @endcode
struct ask_system {
    /// Looks up a name or an address.
    /// @{
    [[nodiscard]] looked_up operator()(discovery::resolve_name const& wanted) const {
        looked_up answer;
        ip_family const family = wanted.families == discovery::address_families::v4   ? ip_family::v4
                                 : wanted.families == discovery::address_families::v6 ? ip_family::v6
                                                                                      : ip_family::none;
        answer.code = sys::look_up_addresses(wanted.host, family, answer.addresses);
        answer.system_error = errno;
        return answer;
    }
    [[nodiscard]] looked_up operator()(discovery::resolve_address const& wanted) const {
        looked_up answer;
        answer.code = sys::look_up_name(wanted.address, answer.host);
        answer.system_error = errno;
        return answer;
    }
    /// @}
};

/// Looks up names with the system's resolver, which also knows the hosts file, multicast DNS and the names of a VPN if
/// the system is configured so. A `Resolver`, and the default one of a node. SRV and TXT records are `unsupported`: use
/// a `cares_resolver` for them, or if you look up many names at once.
///
/// The system's resolver blocks and cannot be cancelled, so each lookup runs on a thread of its own. When the lookup is
/// cancelled or takes too long, the thread ends later by itself; neither `run()` nor a destructor waits for it. At most
/// `max_threads` threads run at once. Further lookups wait for a free thread, which counts towards their timeout.
///
/// An answer that comes too late is used by later lookups of the same name, for up to 90 seconds. Otherwise a name
/// would never be found if the system needs longer than the timeout each time, as it does when its first name server is
/// dead.
/// @par Example
/// @code
/// net::system_resolver names{executor};
/// discovery::resolve_name wanted{.host = "db1", .timeout = 2s};
/// auto found = co_await names.resolve(stop, std::move(wanted));
/// if (found) use(found->addresses);
/// @endcode
/// @par Errors
/// Of `discovery::discovery_error`: `unresolved` and `server_failed` (position: the EAI code); `timed_out`;
/// `unavailable` (position: errno; ECANCELED: stopped); `unsupported`
/// @par Lifetime
/// It may be moved or destroyed while lookups run; they continue.
/// @tparam Ask a copyable function object that returns a `looked_up` for a `resolve_name` and for a `resolve_address`.
/// It is called on other threads.
template <typename Ask>
class basic_system_resolver {
public:
    /// Makes a resolver whose lookups are started and end on `executor`.
    explicit basic_system_resolver(asio::any_io_executor executor, std::size_t max_threads = 16, Ask ask = {})
        : shared_{std::make_shared<shared>(std::move(executor), max_threads, std::move(ask))} {}

    /// Looks up the addresses of a host name. The text of an address returns this address.
    template <std::convertible_to<discovery::resolve_name> Request = detail::braced<discovery::resolve_name>>
    [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop, Request request) {
        return addresses_of(shared_, std::move(stop), std::move(request));
    }
    /// @cond
    [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop,
                                                             detail::enclosed<discovery::resolve_name> request) {
        return resolve(std::move(stop), std::move(request.value));
    }
    /// @endcond
    /// Looks up the host name of an address.
    [[nodiscard]] lookup_of<discovery::resolve_address> resolve(std::shared_ptr<stop_state> stop,
                                                                discovery::resolve_address request) {
        return name_of(shared_, std::move(stop), request);
    }
    /// Fails with `unsupported`.
    /// @{
    [[nodiscard]] lookup_of<discovery::resolve_service> resolve(std::shared_ptr<stop_state>,
                                                                discovery::resolve_service request) {
        return unsupported_lookup(std::move(request));
    }
    [[nodiscard]] lookup_of<discovery::resolve_text> resolve(std::shared_ptr<stop_state>,
                                                             discovery::resolve_text request) {
        return unsupported_lookup(std::move(request));
    }

    /// @}

    /// Returns the number of calls of the system's resolver that have not returned, abandoned ones included.
    [[nodiscard]] std::size_t running() const noexcept { return shared_->running->load(); }

private:
    using clock = std::chrono::steady_clock;
    /// How long an answer stays that came too late for a lookup.
    static constexpr std::chrono::seconds late_answers_stay{90};

    /// Calls the system's resolver, and blocks.
    using question = std::function<looked_up()>;

    /// One call of the system's resolver: shared by its thread and by all lookups that wait for it.
    class call {
    public:
        /// On the thread. The lock is held while posting, so that `leave` returns only when it is safe to end.
        void answer(looked_up what) {
            std::lock_guard const lock{mutex_};
            found_ = std::move(what);
            ended_ = clock::now();
            if (executor_) detail::post_task(std::exchange(executor_, {}), [signal = answered] { signal->stop(); });
        }

        // On the executor.

        /// A lookup begins to wait for `answered`.
        void join(asio::any_io_executor const& executor) {
            std::lock_guard const lock{mutex_};
            if (found_) return;
            ++askers_;
            executor_ = executor;
        }
        /// After the last lookup has left, the thread does not touch the executor any more.
        void leave() noexcept {
            std::lock_guard const lock{mutex_};
            if (found_) return;
            is_late_ = true;
            if (--askers_ == 0) executor_ = asio::any_io_executor{};
        }
        [[nodiscard]] std::optional<looked_up> found() const {
            std::lock_guard const lock{mutex_};
            return found_;
        }
        /// Returns true if other lookups have no use for it.
        [[nodiscard]] bool is_over() const {
            std::lock_guard const lock{mutex_};
            return found_ && (found_->code != 0 || !is_late_ || clock::now() - ended_ > late_answers_stay);
        }

        std::shared_ptr<stop_state> const answered = std::make_shared<stop_state>();

    private:
        std::mutex mutable mutex_;
        asio::any_io_executor executor_; ///< empty unless lookups wait
        std::size_t askers_ = 0;
        std::optional<looked_up> found_;
        clock::time_point ended_{};
        bool is_late_ = false; ///< a lookup has ended without the answer
    };

    struct shared {
        shared(asio::any_io_executor on, std::size_t most, Ask how)
            : executor{std::move(on)}, max_threads{most}, ask{std::move(how)} {}

        /// Returns the call that has the answer or will have it; null if there is none.
        [[nodiscard]] std::shared_ptr<call> find(std::string const& key) {
            std::erase_if(calls, [](auto const& one) { return one.second->is_over(); });
            auto const found = calls.find(key);
            return found == calls.end() ? nullptr : found->second;
        }
        /// Begins a call on a thread of its own.
        /// @par Errors `unavailable` (errno)
        [[nodiscard]] result<void> begin(std::string const& key, std::shared_ptr<call> const& made,
                                         question const& asked) {
            ++*running;
            int const failed = run_detached([made, asked, running = running] {
                looked_up answer;
                try {
                    answer = asked();
                } catch (std::bad_alloc const&) {
                    answer.code = EAI_MEMORY;
                }
                --*running;
                made->answer(std::move(answer));
            });
            if (failed != 0) {
                --*running;
                return fail(discovery::discovery_error::unavailable, static_cast<std::uint64_t>(failed), "thread");
            }
            calls[key] = made;
            return {};
        }

        asio::any_io_executor executor;
        std::size_t max_threads;
        Ask ask;
        detail::hosts_file hosts;
        std::map<std::string, std::shared_ptr<call>> calls; ///< those that later lookups can use
        std::shared_ptr<stop_state> last_turn; ///< stops when the last lookup in the queue for a thread leaves it
        std::shared_ptr<std::atomic<std::size_t>> running = std::make_shared<std::atomic<std::size_t>>(0);
    };

    [[nodiscard]] static lookup_of<discovery::resolve_name> addresses_of(std::shared_ptr<shared> self,
                                                                         std::shared_ptr<stop_state> stop,
                                                                         discovery::resolve_name request) {
        discovery::resolved answer;
        if (auto const address = ip_address::parse(request.host)) {
            answer.addresses.push_back(*address);
            co_return answer;
        }
        // The system takes a text that ends at the first zero.
        if (request.host.empty() || request.host.find('\0') != std::string::npos) {
            co_return fail(discovery::discovery_error::unresolved, 0, "host name");
        }
        std::string const key = std::to_string(static_cast<int>(request.families)) + " " + request.host;
        question const asked = [how = self->ask, request] { return how(request); };
        // glibc finds no name with a final dot in the hosts file, and without the dot it would try the search domains.
        detail::hosts_entry listed;
        if (std::same_as<Ask, ask_system> && request.host.ends_with('.'))
            listed = self->hosts.find(request.host, request.families);
        auto got = co_await ask(std::move(self), std::move(stop), key, asked, listed.limit(request));
        if (!got) co_return listed.add_to(fail(got.error()));
        answer.addresses = std::move(got->addresses);
        co_return listed.add_to(std::move(answer));
    }
    [[nodiscard]] static lookup_of<discovery::resolve_address> name_of(std::shared_ptr<shared> self,
                                                                       std::shared_ptr<stop_state> stop,
                                                                       discovery::resolve_address request) {
        if (!request.address) co_return fail(discovery::discovery_error::unresolved, 0, "address");
        std::string const key = request.address.to_string();
        question const asked = [how = self->ask, request] { return how(request); };
        auto got = co_await ask(std::move(self), std::move(stop), key, asked, request.timeout);
        if (!got) co_return fail(got.error());
        co_return discovery::named{std::move(got->host)};
    }

    /// @param key equal for lookups that have the same answer
    [[nodiscard]] static asio::awaitable<result<looked_up>> ask(std::shared_ptr<shared> self,
                                                                std::shared_ptr<stop_state> stop, std::string key,
                                                                question asked, duration limit) {
        using discovery::discovery_error;
        if (stop->stopped()) co_return fail(discovery_error::unavailable, ECANCELED, "lookup");

        system_steady_clock const steady;
        time_point const end = saturating_add(steady.now(), limit);
        auto const may_wait = [&] { return !stop->stopped() && steady.now() < end; };
        std::shared_ptr<call> doing;
        auto const is_blocked = [&] {
            return !(doing = self->find(key)) && self->running->load() >= self->max_threads;
        };
        bool may_begin = true;
        if (is_blocked()) {
            // Lookups queue for a free thread, and only the first of them polls.
            auto const turn = std::make_shared<stop_state>();
            auto const previous = std::exchange(self->last_turn, turn);
            detail::at_exit const passes_on{[&] { turn->stop(); }};
            if (previous) co_await detail::pause_until_either(self->executor, stop, previous, to_steady(end));
            while ((may_begin = may_wait()) && is_blocked())
                co_await pause_for(self->executor, stop, std::chrono::milliseconds{5});
        }
        if (!doing && may_begin) {
            doing = std::make_shared<call>();
            if (auto const begun = self->begin(key, doing, asked); !begun) co_return fail(begun.error());
        }
        if (doing) {
            doing->join(self->executor);
            // Whichever way this ends, even by destruction, the thread must not touch an executor that may be gone.
            detail::at_exit const leaves{[&] { doing->leave(); }};
            while (!doing->found() && may_wait())
                co_await detail::pause_until_either(self->executor, stop, doing->answered, to_steady(end));
            if (auto found = doing->found()) {
                if (found->code != 0) co_return fail(why(*found));
                co_return std::move(*found);
            }
        }
        if (stop->stopped()) co_return fail(discovery_error::unavailable, ECANCELED, "lookup");
        co_return fail(lookup_timed_out(limit));
    }

    [[nodiscard]] static error why(looked_up const& found) noexcept {
        using enum discovery::discovery_error;
        auto const code = static_cast<std::uint64_t>(std::abs(found.code));
        switch (sys::failure_of_lookup(found.code)) {
        case sys::lookup_failure::unknown_name: return {unresolved, code, "host name"};
        case sys::lookup_failure::no_memory: return {unavailable, ENOMEM, "lookup"};
        case sys::lookup_failure::of_system:
            return {unavailable, static_cast<std::uint64_t>(found.system_error), "lookup"};
        case sys::lookup_failure::of_server: break;
        }
        return {server_failed, code, "the system's name servers failed or did not respond; check its DNS settings"};
    }

    std::shared_ptr<shared> shared_;
};

/// The resolver that nodes use by default.
using system_resolver = basic_system_resolver<ask_system>;
static_assert(check_resolver<system_resolver>());

} // namespace net
PEERKIT_END_NAMESPACE

#endif
