// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/cares_resolver.hpp.
#ifndef PEERKIT_DISCOVERY_IO_CARES_RESOLVER_IPP
#define PEERKIT_DISCOVERY_IO_CARES_RESOLVER_IPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/discovery/io/cares_channel.hpp>
#include <peerkit/io/detail/hosts_file.hpp>
#include <peerkit/net/cares_resolver.hpp>
#include <peerkit/sys/interfaces.hpp>

#include <filesystem>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The channels and the line before them, shared by all lookups.
struct cares_resolver::engine {
    /// How long the other family may take once one has answered.
    static constexpr std::chrono::milliseconds second_family{250};
    /// The status after a truncated reply without records, if TCP fails.
    static constexpr int needs_tcp = -1;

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

        lookup(std::shared_ptr<engine> of, std::vector<discovery::dns_asking> ask)
            : with{std::move(of)}, decisive{with->executor}, complete{with->executor} {
            for (discovery::dns_asking& one : ask) questions.push_back({.asked = std::move(one)});
            ++with->lookups;
        }
        virtual ~lookup() = default;

        /// Adds what a reply says to the outcome; see `discovery::read_dns_reply`.
        [[nodiscard]] virtual result<bool> read(byte_view reply, discovery::dns_asking& asked) = 0;

        /// On a reply, inside of c-ares, to what a question was after so many aliases.
        void take(std::size_t index, unsigned aliases, int status, byte_view reply) noexcept {
            question& one = questions[index];
            if (gone || status == ARES_EDESTRUCTION) return;
            if (one.over() || one.asked.aliases != aliases) return; // asked twice
            try {
                if (status == ARES_ETIMEOUT) return with->submit(this->shared_from_this(), index); // there is time left
                if (status != ARES_SUCCESS) {
                    one.failed = with->why(status);
                } else if (auto const done = read(reply, one.asked); !done) {
                    bool const none = done.error() == discovery::discovery_error::unresolved;
                    one.failed = none ? with->why(ARES_ENODATA) : done.error();
                } else if (*done) {
                    one.answered = true;
                } else {
                    return with->submit(this->shared_from_this(), index);
                }
            } catch (...) {
                one.failed = error{discovery::discovery_error::unavailable, ENOMEM, "lookup"};
            }
            settle();
        }
        void settle() {
            bool all = true, enough = false;
            for (question const& one : questions) {
                all = all && one.over();
                // No such name: that holds for every type. Some servers say so of one type and mean the type.
                enough = enough || one.answered || (one.failed && no_such_name(*one.failed));
            }
            if (all) complete.open();
            if (all || enough) decisive.open();
        }
        /// Asks once more for what is open.
        void insist() {
            for (std::size_t i = 0; i < questions.size(); ++i) {
                if (!gone && !questions[i].over() && !questions[i].place) with->submit(this->shared_from_this(), i);
            }
        }
        /// Ends the lookup; late replies are dropped.
        void leave() {
            if (std::exchange(gone, true)) return;
            for (question& one : questions) {
                if (one.place) with->line.erase(*std::exchange(one.place, std::nullopt));
            }
            decisive.open();
            complete.open();
            with->left();
        }
        /// The error of a lookup without an answer: the most informative one of its questions.
        [[nodiscard]] std::optional<error> worst() const noexcept {
            using enum discovery::discovery_error;
            auto const rank = [](error const& e) {
                if (e == unresolved) return no_such_name(e) ? 0 : 4; // another family may have records
                return e == bad_reply ? 1 : e == server_failed ? 2 : 3;
            };
            std::optional<error> found;
            bool open = false;
            for (question const& one : questions) {
                open = open || !one.over();
                if (one.failed && (!found || rank(*one.failed) < rank(*found))) found = one.failed;
            }
            return open && found && rank(*found) > 3 ? std::nullopt : found;
        }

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

    engine(asio::any_io_executor on, cares_options with) : executor{std::move(on)}, options{std::move(with)} {
        options.max_queries = std::max<std::size_t>(options.max_queries, 1);
    }

    /// Opens the channels, unless other lookups are using them.
    [[nodiscard]] result<void> ready() {
        if (udp) return {};
        auto servers = detail::parse_name_servers(options.servers, options.port);
        if (!servers) return fail(servers.error());
        if (servers->empty()) *servers = detail::name_servers_of(read_resolv_conf(options.resolv_conf), options.port);
        auto const over_udp = cares_channel::open(executor, options, *servers);
        if (!over_udp) return fail(over_udp.error());
        auto const over_tcp = cares_channel::open(executor, options, *servers, true);
        if (!over_tcp) return fail(over_tcp.error());
        udp = *over_udp;
        tcp = *over_tcp;
        has_several_servers = servers->size() > 1;
        return {};
    }
    [[nodiscard]] static std::string read_resolv_conf(std::string const& path) {
        std::string text = path.empty() ? sys::name_servers_of_interfaces() : "";
        if (!text.empty()) return text;
        std::ifstream in{std::filesystem::path{as_u8string(path.empty() ? "/etc/resolv.conf" : path)},
                         std::ios::binary};
        text.resize(std::size_t{64} << 10U);
        in.read(text.data(), static_cast<std::streamsize>(text.size()));
        text.resize(static_cast<std::size_t>(std::max<std::streamsize>(in.gcount(), 0)));
        return text;
    }
    void submit(std::shared_ptr<lookup> by, std::size_t index) {
        if (line.empty() && under_way() < options.max_queries) return ask(std::move(by), index);
        auto& place = by->questions[index].place;
        place = line.emplace(line.end(), std::move(by), index);
    }
    void ask(std::shared_ptr<lookup> by, std::size_t index) {
        discovery::dns_asking const& asked = by->questions[index].asked;
        std::string const name = asked.name.to_string();
        auto const then = [by, index, aliases = asked.aliases](int status, byte_view reply) {
            by->take(index, aliases, status, reply);
            if (status != ARES_EDESTRUCTION) by->with->next();
        };
        // `then` keeps the lookup alive, and the lookup keeps the engine alive.
        udp->ask(name.c_str(), asked.type, [this, name, type = asked.type, then](int status, byte_view reply) {
            bool const is_truncated = reply.size() >= wire::dns_header_size &&
                                      wire::dns_header{0, load_big<std::uint16_t>(reply.data() + 2)}.is_truncated();
            if (!is_truncated) return then(status, reply);
            ask_over_tcp(name, type, status == ARES_SUCCESS ? reply : byte_view{}, then);
        });
    }
    /// Falls back on the `truncated` reply if TCP fails. c-ares' own switch to TCP would discard its records.
    void ask_over_tcp(std::string const& name, wire::dns_type type, byte_view truncated,
                      cares_channel::done then) const {
        std::vector<std::byte> part{truncated.begin(), truncated.end()};
        tcp->ask(name.c_str(), type, [part = std::move(part), then = std::move(then)](int status, byte_view reply) {
            bool const answered = status == ARES_SUCCESS || status == ARES_ENOTFOUND || status == ARES_ENODATA;
            if (answered || status == ARES_EDESTRUCTION) return then(status, reply);
            then(part.empty() ? needs_tcp : int{ARES_SUCCESS}, part);
        });
    }
    /// Sends the next question that waits.
    void next() noexcept {
        while (!line.empty() && under_way() < options.max_queries) {
            auto [by, index] = std::move(line.front());
            line.pop_front();
            by->questions[index].place.reset();
            try {
                ask(by, index);
            } catch (...) {
                by->questions[index].failed = error{discovery::discovery_error::unavailable, ENOMEM, "lookup"};
                by->settle();
            }
        }
    }
    /// Called when a lookup has ended. The last one closes the channels, so that the next reads the system's servers
    /// again and starts with the first. Newer versions of c-ares would otherwise hold old failures against a server.
    void left() {
        if (--lookups != 0) return;
        udp.reset();
        tcp.reset();
    }
    [[nodiscard]] std::size_t under_way() const noexcept { return udp ? udp->under_way() + tcp->under_way() : 0; }

    [[nodiscard]] error why(int status) const noexcept {
        using enum discovery::discovery_error;
        auto const code = static_cast<std::uint64_t>(status);
        switch (status) {
        case ARES_ENODATA: return {unresolved, code, "record"};
        case ARES_ENOTFOUND: return {unresolved, code, "name"};
        case ARES_EBADNAME: return {unresolved, code, "name"};
        case ARES_EBADRESP: return {bad_reply, code, "name server's reply"};
        case ARES_ENOMEM: return {unavailable, ENOMEM, "lookup"};
        case ARES_ECONNREFUSED: // c-ares 1.18 also ends with it when several servers answer SERVFAIL or REFUSED
            if (has_several_servers)
                return {server_failed, code, "every name server failed, refused or was unreachable; try each alone"};
            return {server_failed, code, "no name server listens there; check its address and port"};
        case ARES_ESERVFAIL: return {server_failed, code, "SERVFAIL; check the name server's log"};
        case ARES_EREFUSED:
            return {server_failed, code, "REFUSED; ask a name server that serves this machine and domain"};
        case needs_tcp:
            return {server_failed, 0, "the response is truncated; allow TCP connections to the name server"};
        default: return {server_failed, code, ::ares_strerror(status)};
        }
    }

    [[nodiscard]] static bool no_such_name(error const& e) noexcept {
        return e == discovery::discovery_error::unresolved && e.position() == ARES_ENOTFOUND;
    }

    /// The name as a question asks for it: only what every server and library takes for plain text.
    [[nodiscard]] static std::optional<wire::dns_name> plain_name(std::string_view text) noexcept {
        bool const plain =
            std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < '\x7f' && c != '\\'; });
        if (!plain || text == ".") return std::nullopt;
        auto const name = wire::dns_name::parse(text);
        return name ? std::optional{*name} : std::nullopt;
    }
    [[nodiscard]] static bool is_this_machine(wire::dns_name const& name) noexcept {
        std::string_view last;
        for (auto labels = name.view().labels(); labels.next(last);) {}
        return wire::same_label(last, "localhost");
    }

    [[nodiscard]] static lookup_of<discovery::resolve_name> addresses_of(std::shared_ptr<engine> self,
                                                                         std::shared_ptr<stop_state> stop,
                                                                         discovery::resolve_name request) {
        using discovery::address_families;
        discovery::resolved itself;
        if (auto const address = ip_address::parse(request.host)) {
            itself.addresses.push_back(*address);
            co_return itself;
        }
        auto const name = plain_name(request.host);
        if (!name) co_return fail(discovery::discovery_error::unresolved, ARES_EBADNAME, "host name");
        std::vector<discovery::dns_asking> questions;
        if (request.families != address_families::v6) questions.push_back({.name = *name, .type = wire::dns_type::a});
        if (request.families != address_families::v4)
            questions.push_back({.name = *name, .type = wire::dns_type::aaaa});
        if (is_this_machine(*name)) {
            for (discovery::dns_asking const& one : questions) {
                itself.addresses.push_back(one.type == wire::dns_type::a ? ip_address::v4(127, 0, 0, 1)
                                                                         : *ip_address::parse("::1"));
            }
            co_return itself;
        }
        detail::hosts_entry const listed = self->hosts.find(request.host, request.families);
        auto answer = co_await look_up<discovery::resolved>(std::move(self), std::move(stop), std::move(questions),
                                                            listed.limit(request));
        co_return listed.add_to(std::move(answer));
    }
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

    asio::any_io_executor executor;
    cares_options options;
    detail::hosts_file hosts;
    std::shared_ptr<stop_state> closing = std::make_shared<stop_state>();
    std::list<std::pair<std::shared_ptr<lookup>, std::size_t>> line;
    std::size_t lookups = 0;
    std::shared_ptr<cares_channel> udp, tcp; ///< null between lookups
    bool has_several_servers = false;
};

PEERKIT_DECL cares_resolver::cares_resolver(asio::any_io_executor executor, cares_options options)
    : engine_{std::make_shared<engine>(std::move(executor), std::move(options))} {}

PEERKIT_DECL cares_resolver& cares_resolver::operator=(cares_resolver&& from) noexcept {
    if (this != &from) {
        close();
        engine_ = std::move(from.engine_);
    }
    return *this;
}

PEERKIT_DECL lookup_of<discovery::resolve_name> cares_resolver::resolve_host(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_name request) {
    return engine::addresses_of(engine_, std::move(stop), std::move(request));
}

PEERKIT_DECL lookup_of<discovery::resolve_service> cares_resolver::resolve(std::shared_ptr<stop_state> stop,
                                                                           discovery::resolve_service request) {
    return engine::records_of<discovery::service_records>(engine_, std::move(stop), request.name, wire::dns_type::srv,
                                                          lookup_bound(request));
}

PEERKIT_DECL lookup_of<discovery::resolve_text> cares_resolver::resolve(std::shared_ptr<stop_state> stop,
                                                                        discovery::resolve_text request) {
    return engine::records_of<discovery::text_records>(engine_, std::move(stop), request.name, wire::dns_type::txt,
                                                       lookup_bound(request));
}

PEERKIT_DECL lookup_of<discovery::resolve_address> cares_resolver::resolve(std::shared_ptr<stop_state> stop,
                                                                           discovery::resolve_address request) {
    return engine::records_of<discovery::named>(engine_, std::move(stop),
                                                discovery::reverse_name(request.address).to_string(),
                                                wire::dns_type::ptr, lookup_bound(request));
}

PEERKIT_DECL std::size_t cares_resolver::under_way() const noexcept { return engine_->under_way(); }

PEERKIT_DECL std::size_t cares_resolver::in_line() const noexcept { return engine_->line.size(); }

PEERKIT_DECL void cares_resolver::close() noexcept {
    if (engine_) engine_->closing->stop();
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
