// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A resolver that uses c-ares: it looks up many names at once and supports SRV and TXT records.
#ifndef PEERKIT_NET_CARES_RESOLVER_HPP
#define PEERKIT_NET_CARES_RESOLVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/dns_answer.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/cares_channel.hpp>
#include <peerkit/net/detail/file_read.hpp>
#include <peerkit/net/resolver.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/wire/dns_message.hpp>
#include <peerkit/wire/dns_name.hpp>

#include <asio/any_io_executor.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Looks up names, SRV records, TXT records and the names of addresses with DNS. A `Resolver`. Needs c-ares 1.18 or
/// later.
///
/// It sends the questions itself and needs no threads, so many lookups can run at once. It does not use the hosts file
/// and adds no search domains: write names in full. "localhost" and names that end with it are this machine.
///
/// When one address family of a name has an answer, the lookup waits for the other for at most a quarter of a second.
/// @par Example
/// @code
/// net::cares_resolver names{executor, {.servers = "192.0.2.1"}};
/// discovery::resolve_name wanted{.host = "db1.example.org", .timeout = 2s};
/// auto found = co_await names.resolve(stop, std::move(wanted));
/// if (found) use(found->addresses);
/// @endcode
/// @par Errors
/// Of `discovery::discovery_error`: `unresolved` (position: the code of c-ares, 4: no such name, 1: no such record);
/// `server_failed` (3: SERVFAIL, 6: REFUSED, 11: no server could be reached); `timed_out`; `bad_reply`; `unavailable`
/// (position: errno; ECANCELED: stopped, or the resolver was destroyed); `bad_option` for wrong `servers`
/// @par Lifetime
/// It may be moved while lookups run. Destroying it ends them. Destroy it before its `io_context`.
/// @par Thread safety
/// Distinct resolvers: safe. One resolver: call all functions on its executor.
class cares_resolver {
public:
    /// Makes a resolver. Errors of the options are reported by lookups.
    PEERKIT_DECL explicit cares_resolver(asio::any_io_executor executor, cares_options options = {});
    /// Moves a resolver with its lookups. Assignment first ends the lookups of the target.
    /// @{
    cares_resolver(cares_resolver&&) noexcept = default;
    PEERKIT_DECL cares_resolver& operator=(cares_resolver&& from) noexcept;
    /// @}
    /// Ends all lookups.
    ~cares_resolver() { close(); }

    /// Looks up a name, SRV records, TXT records or an address.
    /// @{
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop,
                                                                          discovery::resolve_name request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_service> resolve(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_service request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_text> resolve(std::shared_ptr<stop_state> stop,
                                                                          discovery::resolve_text request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_address> resolve(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_address request);

    /// @}

    /// Returns the number of queries that were sent and not answered yet.
    [[nodiscard]] std::size_t under_way() const noexcept { return engine_->under_way(); }
    /// Returns the number of queries that wait because of `cares_options::max_queries`.
    [[nodiscard]] std::size_t in_line() const noexcept { return engine_->line.size(); }

private:
    /// How long the other family may take once one has answered.
    static constexpr std::chrono::milliseconds second_family{250};

    struct engine;

    /// One lookup: its questions, and the gates at which its coroutine waits.
    struct lookup : std::enable_shared_from_this<lookup> {
        /// One of its questions, to which a server has answered, or not yet.
        struct question {
            discovery::dns_asking asked;
            std::optional<error> failed{};
            bool answered = false;
            std::optional<std::list<std::pair<std::shared_ptr<lookup>, std::size_t>>::iterator> place{}; ///< in line
            /// Returns true if nothing more is expected.
            [[nodiscard]] bool over() const noexcept { return answered || failed; }
        };

        PEERKIT_DECL lookup(std::shared_ptr<engine> of, std::vector<discovery::dns_asking> ask);
        virtual ~lookup() = default;

        /// Adds what a reply says to the outcome; see `discovery::read_dns_reply`.
        [[nodiscard]] virtual result<bool> read(byte_view reply, discovery::dns_asking& asked) = 0;

        /// On a reply, inside of c-ares, to what a question was after so many aliases.
        PEERKIT_DECL void take(std::size_t index, unsigned aliases, int status, byte_view reply) noexcept;
        PEERKIT_DECL void settle();
        /// Asks once more for what is open.
        PEERKIT_DECL void insist();
        /// Ends the lookup; late replies are dropped.
        PEERKIT_DECL void leave();
        /// The error of a lookup without an answer: the most informative one of its questions.
        [[nodiscard]] PEERKIT_DECL std::optional<error> worst() const noexcept;

        std::shared_ptr<engine> with;
        std::vector<question> questions;
        gate decisive; ///< there is an answer worth having
        gate complete;
        bool gone = false;
    };
    template <typename Outcome>
    struct lookup_for final : lookup {
        using lookup::lookup;
        [[nodiscard]] result<bool> read(byte_view reply, discovery::dns_asking& asked) override {
            return discovery::read_dns_reply(reply, asked, outcome);
        }
        Outcome outcome{};
    };

    /// The channel and the line before it, shared by all lookups.
    struct engine : std::enable_shared_from_this<engine> {
        PEERKIT_DECL engine(asio::any_io_executor on, cares_options with);

        /// Before a lookup begins. Servers of the system are read again when they changed and nothing is under way.
        [[nodiscard]] PEERKIT_DECL result<void> ready();
        PEERKIT_DECL void submit(std::shared_ptr<lookup> by, std::size_t index);
        PEERKIT_DECL void ask(std::shared_ptr<lookup> by, std::size_t index);
        /// Sends the next question that waits.
        PEERKIT_DECL void next() noexcept;
        /// Called when a lookup has ended. After the last one it closes sockets and timers.
        PEERKIT_DECL void left();
        [[nodiscard]] PEERKIT_DECL std::size_t under_way() const noexcept;

        asio::any_io_executor executor;
        cares_options options;
        std::shared_ptr<stop_state> closing = std::make_shared<stop_state>();
        std::list<std::pair<std::shared_ptr<lookup>, std::size_t>> line;
        std::size_t lookups = 0;
        std::optional<discovery::file_stamp> read_from;
        std::shared_ptr<cares_group> channel;
    };

    [[nodiscard]] PEERKIT_DECL static error why(int status) noexcept;

    [[nodiscard]] PEERKIT_DECL static bool no_such_name(error const& e) noexcept;

    /// The name as a question asks for it: only what every server and library takes for plain text.
    [[nodiscard]] PEERKIT_DECL static std::optional<wire::dns_name> plain_name(std::string_view text) noexcept;
    [[nodiscard]] PEERKIT_DECL static bool is_this_machine(wire::dns_name const& name) noexcept;

    [[nodiscard]] PEERKIT_DECL static lookup_of<discovery::resolve_name> addresses_of(std::shared_ptr<engine> self,
                                                                                      std::shared_ptr<stop_state> stop,
                                                                                      discovery::resolve_name request);
    template <typename Outcome>
    [[nodiscard]] static asio::awaitable<result<Outcome>> records_of(std::shared_ptr<engine> self,
                                                                     std::shared_ptr<stop_state> stop, std::string text,
                                                                     wire::dns_type type, duration bound) {
        auto const name = plain_name(text);
        if (!name) co_return fail(discovery::discovery_error::unresolved, ARES_EBADNAME, "name");
        std::vector<discovery::dns_asking> questions;
        questions.push_back({.name = *name, .type = type});
        co_return co_await look_up<Outcome>(std::move(self), std::move(stop), std::move(questions), bound);
    }

    template <typename Outcome>
    [[nodiscard]] static asio::awaitable<result<Outcome>> look_up(std::shared_ptr<engine> self,
                                                                  std::shared_ptr<stop_state> stop,
                                                                  std::vector<discovery::dns_asking> questions,
                                                                  duration bound) {
        using discovery::discovery_error;
        auto const cancelled = fail(discovery_error::unavailable, ECANCELED, "lookup");
        if (stop->stopped() || self->closing->stopped()) co_return cancelled;
        if (auto const ready = self->ready(); !ready) co_return fail(ready.error());

        auto const begun = std::chrono::steady_clock::now();
        auto const all = std::make_shared<lookup_for<Outcome>>(self, std::move(questions));
        // Whichever way this ends, even by destruction, the lookup must not stay in line.
        detail::at_exit const leaves{[&] { all->leave(); }};
        watchdog guard{self->executor, stop, bound, [all] { all->leave(); }};
        stop_state::hook const closes{self->closing, [all] { all->leave(); }};

        for (std::size_t i = 0; i < all->questions.size(); ++i) self->submit(all, i);
        co_await all->decisive.wait();
        if (!all->gone && !all->complete.is_open()) {
            duration const left = bound - (std::chrono::steady_clock::now() - begun);
            guard.extend(std::min<duration>(left, second_family));
            // c-ares 1.18 does not always notice that a server's port is closed, and packets do get lost.
            watchdog const again{self->executor, stop, second_family / 5, [all] { all->insist(); }};
            co_await all->complete.wait();
        }

        if (guard.stopped() || self->closing->stopped()) co_return cancelled;
        bool const answered =
            std::any_of(all->questions.begin(), all->questions.end(), [](auto const& one) { return one.answered; });
        if (answered) {
            if constexpr (std::same_as<Outcome, discovery::resolved>) {
                // Not in the order in which the families happened to arrive.
                auto& found = all->outcome.addresses;
                std::stable_partition(found.begin(), found.end(),
                                      [](ip_address const& one) { return one.family() == ip_family::v4; });
            }
            co_return std::move(all->outcome);
        }
        if (auto const why_not = all->worst()) co_return fail(*why_not);
        co_return fail(lookup_timed_out(bound));
    }

    PEERKIT_DECL void close() noexcept;

    std::shared_ptr<engine> engine_;
};

static_assert(check_resolver<cares_resolver>());

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/cares_resolver.ipp>
#endif

#endif
