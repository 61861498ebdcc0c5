// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/registry_server.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_IO_REGISTRY_SERVER_IPP
#define PEERKIT_REGISTRY_SERVER_IO_REGISTRY_SERVER_IPP

#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/net/registry_server.hpp>
#include <peerkit/sys/host.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

struct registry_server::shared : std::enable_shared_from_this<shared> {
    using api_type = registry::registry_api<logic_type>;
    using error_code = registry::registry_error;

    /// An answer that waits until the changes up to `number` are stored.
    struct held_answer {
        std::uint64_t number = 0;
        http_responder to;
        registry::api_response response;
    };
    /// A request that waits for a change.
    struct parked_poll {
        http_request request;
        ip_endpoint from;
        http_responder to;
        registry::parked_request until;
    };

    shared(asio::any_io_executor const& on, registry_config with)
        : executor{on}, config{std::move(with)}, timer{on}, snapshot_timer{on} {}

    // ---- Begin and end ---------------------------------------------------------------------------------------------

    [[nodiscard]] result<void> listen() {
        if (!config.http.address) config.http.address = ip_address::v4(127, 0, 0, 1);
        told_port = config.http.port;
        if (config.saved.port != 0 && told_port != 0 && config.stays) config.http.port = config.saved.port;
        config.http.request.body = registry::max_request_body;
        config.http.refusal = [weak = weak_from_this()](unsigned status, std::string_view) {
            auto const self = weak.lock();
            return self ? self->refusal_of(status) : http_response{503, "application/json", {}, {}};
        };
        auto made = http_server::listen(executor, config.http);
        if (!made && made.error() == net_error::no_free_port && config.http.ports == 1)
            return fail(net_error::port_in_use, config.http.port, "tcp");
        if (!made) return fail(made.error());
        http.emplace(std::move(*made));
        return {};
    }
    [[nodiscard]] result<void> begin(crypto::secure_rng random) {
        if (config.options.name.empty()) {
            std::string const port = ":" + std::to_string(http->port());
            config.options.name = sys::machine_name().substr(0, 63 - port.size()) + port;
        }
        if (auto const ok = registry::check(config.options); !ok) return fail(ok.error());
        moment_now = read_clocks();
        logic.emplace(config.options, std::move(random), moment_now.now);
        api.emplace(*logic);
        if (config.options.role != registry::registry_role::root) {
            exchange.emplace(config.options);
        }
        if (config.storage) {
            auto const weak = weak_from_this();
            journal.emplace(executor, std::move(config.storage),
                            registry_journal::handlers{[weak](std::uint64_t number, result<void> const& ok) {
                                                           if (auto const self = weak.lock())
                                                               self->on_stored(number, ok);
                                                       },
                                                       [weak](result<std::string> const& path) {
                                                           if (auto const self = weak.lock()) self->on_snapshot(path);
                                                       }});
            if (auto const ok = journal->started(); !ok) return fail(ok.error());
        }
        std::uint16_t const moved = told_port != 0 && http->port() != told_port ? http->port() : 0;
        if (moved != config.saved.port) out.changes.emplace_back(registry::port_moved{moved});
        if (auto const ok = logic->start(std::move(config.saved), config.begins, moment_now, out); !ok) {
            return fail(ok.error());
        }
        tell_left_out();
        http->serve([weak = weak_from_this()](http_request request, ip_endpoint const& from, http_responder to) {
            if (auto const self = weak.lock()) self->on_request(std::move(request), from, std::move(to));
        });
        settle();
        bool const soon = config.first_snapshot > duration::zero();
        schedule_snapshot(soon ? std::min(config.first_snapshot, config.snapshot_interval) : config.snapshot_interval);
        return {};
    }
    void stop() {
        if (stopping->stopped()) return;
        auto const alive = shared_from_this();
        stopping->stop();
        if (http) http->stop();
        timer.cancel();
        snapshot_timer.cancel();
        polls.clear();
        held.clear();
        held_bytes = 0;
        tickets.clear();
        journal.reset();
    }

    // ---- Requests --------------------------------------------------------------------------------------------------

    void on_request(http_request request, ip_endpoint const& from, http_responder to) {
        moment_now = read_clocks();
        if (failing && refused_while_failing(request) && api->is_authorised({.headers = request.headers})) {
            return send(std::move(to), refuse(error_code::not_durable, retry_seconds, "storage"));
        }
        answer(std::move(request), from, std::move(to), false);
        settle();
    }
    /// Whether a request is refused while the storage fails: one that changes something, or that replicas follow, since
    /// a crash could take it back. Heartbeats are accepted, because the next one comes soon.
    [[nodiscard]] static bool refused_while_failing(http_request const& request) noexcept {
        return (request.method == "POST" && !request.target.starts_with("/api/heartbeat")) ||
               request.target.starts_with("/api/changes") || request.target.starts_with("/api/snapshot");
    }
    void answer(http_request request, ip_endpoint const& from, http_responder to, bool waited) {
        registry::api_request const asked{.method = request.method,
                                          .target = request.target,
                                          .headers = request.headers,
                                          .body = request.body,
                                          .source = from.address,
                                          .called = to.called(),
                                          .waited = waited};
        auto what = api->handle(asked, moment_now, out);
        if (!misnamed && logic->counters().refusals(error_code::wrong_registry) != 0) {
            misnamed = true;
            warn(error{error_code::wrong_registry},
                 "refused a node that contacted " + to.called().to_string() +
                     " by an unknown name; add the name with --public-name (registry_options::names)");
        }
        if (auto* const response = std::get_if<registry::api_response>(&what)) {
            answers.emplace_back(std::move(to), std::move(*response));
        } else if (auto const* const ticket = std::get_if<registry::write_ticket>(&what)) {
            tickets.emplace(*ticket, std::move(to));
        } else {
            park({std::move(request), from, std::move(to), std::get<registry::parked_request>(what)});
        }
    }
    [[nodiscard]] bool may_wait(parked_poll const& one) const noexcept {
        if (one.until.replica) return true;
        auto const source = detail::source_of(one.from.address);
        std::size_t all = 0, same = 0;
        for (parked_poll const& other : polls) {
            if (other.until.replica) continue;
            ++all;
            if (detail::source_of(other.from.address) == source) ++same;
        }
        std::size_t const most = std::min(config.polls, config.http.connections / 4 * 3);
        return all < most && (same < std::max<std::size_t>(most / 4, 1) || config.options.exempt(one.from.address));
    }
    void park(parked_poll one) {
        if (!may_wait(one)) std::erase_if(polls, [](parked_poll const& p) { return !p.to.wanted(); });
        if (!may_wait(one)) {
            answers.emplace_back(std::move(one.to), refuse(error_code::busy, retry_seconds, "wait"));
            return;
        }
        polls.push_back(std::move(one));
    }
    /// Answers requests that wait for a change that has come, or have waited long enough.
    void wake_polls() {
        std::list<parked_poll> due;
        for (auto at = polls.begin(); at != polls.end();) {
            auto const one = at++;
            bool const changed = one->until.state != logic->state(one->until.domain);
            if (changed || one->until.until <= moment_now.now) due.splice(due.end(), polls, one);
        }
        for (parked_poll& one : due) {
            if (!one.to.wanted()) continue;
            if (failing && refused_while_failing(one.request)) {
                answers.emplace_back(std::move(one.to), refuse(error_code::not_durable, retry_seconds, "storage"));
            } else {
                answer(std::move(one.request), one.from, std::move(one.to), true);
            }
        }
    }

    // ---- What comes of an input ------------------------------------------------------------------------------------

    /// Carries out what the calls before have left in the outbox.
    void settle() {
        if (stopping->stopped()) return; // by the host, when it was told of something
        // Who is refused, as a node that has moved or as the replica of others, cannot be heard.
        if (failing) logic->excuse_silence(moment_now.now);
        logic->poll(moment_now, out);
        wake_polls();
        if (journal && !out.changes.empty()) {
            if (std::uint64_t const number = journal->submit(std::move(out.changes)); number != 0) submitted = number;
        }
        for (registry::late_answer& late : out.answers) {
            auto const found = tickets.find(late.ticket);
            if (found == tickets.end()) continue;
            // A queued write is only here, so it has to be stored; what the root has taken is stored there.
            bool const lost = failing && late.answer && late.answer->queued;
            answers.emplace_back(std::move(found->second),
                                 lost ? refuse(error_code::not_durable, retry_seconds, "storage")
                                      : api->respond(late.answer, moment_now));
            tickets.erase(found);
        }
        auto const requests = std::move(out.requests);
        out.clear();
        for (auto& [to, response] : std::exchange(answers, {})) give(std::move(to), std::move(response));
        for (auto const& one : requests) {
            detail::spawn_task(executor, ask_root(shared_from_this(), one),
                               [self = shared_from_this()](std::exception_ptr e) {
                                   if (!e) return;
                                   self->stop();
                                   std::rethrow_exception(e);
                               });
        }
        arm();
    }
    /// Sends an answer once everything before it is stored.
    void give(http_responder to, registry::api_response response) {
        if (failing) {
            // This state may be rolled back, and its tag may then name another one. Clients must not cache it.
            std::erase_if(response.headers, [](auto const& h) { return h.first == "etag"; });
        } else if (submitted > stored) {
            if (response.body.size() > config.held_bytes - held_bytes) {
                return send(std::move(to), refuse(error_code::busy, retry_seconds, "storage"));
            }
            held_bytes += response.body.size();
            held.push_back({submitted, std::move(to), std::move(response)});
            return;
        }
        send(std::move(to), std::move(response));
    }
    static void send(http_responder to, registry::api_response response) {
        to({response.status, std::move(response.content_type), std::move(response.headers), std::move(response.body)});
    }
    [[nodiscard]] registry::api_response refuse(error_code why, std::uint64_t position, char const* field) {
        return api->refuse(why, position, field, moment_now);
    }
    [[nodiscard]] http_response refusal_of(unsigned status) {
        moment_now = read_clocks();
        auto const why = status == 408   ? error_code::timed_out
                         : status == 413 ? error_code::too_large
                         : status >= 500 ? error_code::busy
                                         : error_code::malformed;
        auto const limit = why == error_code::busy ? retry_seconds : registry::max_request_body;
        auto made = refuse(why, why == error_code::busy || why == error_code::too_large ? limit : 0, "request");
        return {status, std::move(made.content_type), std::move(made.headers), std::move(made.body)};
    }

    void arm() {
        if (stopping->stopped()) return;
        time_point due = logic->next_deadline();
        for (parked_poll const& one : polls) due = std::min(due, one.until.until);
        if (due == armed) return;
        armed = due;
        if (due == never) {
            timer.cancel();
            return;
        }
        timer.expires_at(detail::boot_clock{}.timer_end(due));
        timer.async_wait([weak = weak_from_this()](asio::error_code ec) {
            auto const self = weak.lock();
            if (ec || !self || self->stopping->stopped()) return;
            self->armed = never;
            self->moment_now = read_clocks();
            self->settle();
        });
    }

    // ---- Storage ---------------------------------------------------------------------------------------------------

    void on_stored(std::uint64_t number, result<void> const& ok) {
        moment_now = read_clocks();
        if (!ok) {
            if (!std::exchange(failing, true)) warn(ok.error(), "storage has failed, so writes are refused");
            held_bytes = 0;
            for (held_answer& one : std::exchange(held, {})) {
                send(std::move(one.to), refuse(error_code::not_durable, retry_seconds, "storage"));
            }
            return;
        }
        stored = number;
        if (std::exchange(failing, false)) inform(error{error_code::not_durable}, "storage has recovered");
        while (!held.empty() && held.front().number <= stored) {
            held_answer one = std::move(held.front());
            held.pop_front();
            held_bytes -= one.response.body.size();
            send(std::move(one.to), std::move(one.response));
        }
    }
    /// Copies of a registry without nodes would only take the place of better ones.
    void schedule_snapshot(duration wait) {
        if (!journal || config.snapshot_interval <= duration::zero()) return;
        snapshot_timer.expires_after(std::chrono::duration_cast<std::chrono::steady_clock::duration>(wait));
        snapshot_timer.async_wait([weak = weak_from_this(), wait](asio::error_code ec) {
            auto const self = weak.lock();
            if (ec || !self || self->stopping->stopped()) return;
            bool const empty = self->logic->table().size() == 0;
            if (!empty) self->journal->snapshot();
            self->schedule_snapshot(empty ? wait : self->config.snapshot_interval);
        });
    }
    void on_snapshot(result<std::string> const& path) {
        if (path) return inform(error{error_code::busy}, "snapshot written: " + *path);
        warn(path.error(), "the snapshot could not be written");
    }

    // ---- The root --------------------------------------------------------------------------------------------------

    [[nodiscard]] static asio::awaitable<void> ask_root(std::shared_ptr<shared> self, registry::root_request what) {
        auto asked = self->exchange->encode(what);
        asked.url = self->config.root;
        asked.ca_file = self->config.ca_file;
        auto const got = co_await self->config.client.request(self->stopping, std::move(asked));
        if (self->stopping->stopped()) co_return;
        self->moment_now = read_clocks();
        bool const was_stale = self->logic->condition(self->moment_now.now).stale;
        auto const done = self->take(what, got);
        if (!done) self->root_failed(done.error());
        self->tell_left_out();
        if (was_stale && !self->logic->condition(self->moment_now.now).stale) {
            self->inform(error{error_code::root_unavailable}, "the root is reachable again: " + self->config.root);
            self->root_told = {};
        }
        self->settle();
    }
    [[nodiscard]] result<void> take(registry::root_request const& what, result<discovery::http_reply> const& got) {
        if (auto const* const fetch = std::get_if<registry::fetch_changes>(&what)) {
            return logic->on_page(fetch->number, exchange->read_page(got), moment_now, out);
        }
        if (auto const* const write = std::get_if<registry::forward_write>(&what)) {
            return logic->on_forwarded(write->write.number, exchange->read_write(got), moment_now, out);
        }
        auto const& beats = std::get<registry::forward_beats>(what);
        return logic->on_beats_forwarded(beats.number, exchange->read_beats(got), moment_now);
    }
    /// Reports each reason once, until the root answers again.
    void root_failed(error const& why) {
        std::string text = why.message();
        if (text == root_told) return;
        root_told = text;
        bool const may_need_token = why == error_code::unauthorized && config.options.client_token.empty();
        warn(why, "cannot replicate from the root " + config.root +
                      (may_need_token ? ": either the secret is wrong, or the root has a client token and this replica "
                                        "has none; see upgrade step \"Registry token\""
                                      : ""));
    }

    /// Damage that the registry goes on without, each time there is more of it.
    void tell_left_out() {
        std::uint64_t const all = logic->counters().left_out;
        if (all == std::exchange(left_out, all)) return;
        warn(error{error_code::bad_record, all, "record"},
             "skipped records that are damaged or have an invalid signature");
    }

    // ---- Small things ----------------------------------------------------------------------------------------------

    /// The steady time goes on while the machine is suspended: afterwards nodes get their time again, and a replica
    /// knows that its copy is old.
    [[nodiscard]] static registry::moment read_clocks() noexcept {
        return {detail::boot_clock{}.now(), detail::wall_clock_ms()};
    }
    void tell(discovery::notice::severity level, error const& what, std::string text) {
        if (!config.on_notice || stopping->stopped()) return;
        try {
            config.on_notice({level, what, std::move(text)});
        } catch (...) {
            stop();
            throw;
        }
    }
    void warn(error const& what, std::string text) {
        tell(discovery::notice::severity::warning, what, std::move(text));
    }
    void inform(error const& what, std::string text) { tell(discovery::notice::severity::info, what, std::move(text)); }

    static constexpr std::uint64_t retry_seconds = 2;

    asio::any_io_executor executor;
    registry_config config;
    std::shared_ptr<stop_state> stopping = std::make_shared<stop_state>();
    asio::steady_timer timer;
    asio::steady_timer snapshot_timer;
    time_point armed = never;
    registry::moment moment_now{}; ///< of the input being handled

    std::optional<logic_type> logic;
    std::optional<api_type> api;
    std::optional<registry::root_exchange> exchange; ///< of a replica
    std::optional<registry_journal> journal;
    std::optional<http_server> http;

    registry::registry_outbox out;
    std::vector<std::pair<http_responder, registry::api_response>> answers; ///< of the input being handled
    std::deque<held_answer> held;
    std::size_t held_bytes = 0; ///< of their bodies, never above the cap
    std::list<parked_poll> polls;
    std::map<registry::write_ticket, http_responder> tickets;
    std::uint64_t submitted = 0; ///< number of the last changes given to the journal
    std::uint64_t stored = 0;    ///< of the last that are stored
    bool failing = false;        ///< the storage
    bool misnamed = false;       ///< nodes use a name that this registry does not know; reported
    std::string root_told;       ///< the last report about the root
    std::uint16_t told_port = 0; ///< by the configuration
    std::uint64_t left_out = 0;  ///< of the counters, as last reported
};

PEERKIT_DECL registry_server& registry_server::operator=(registry_server&& from) noexcept {
    std::swap(state_, from.state_);
    return *this;
}

PEERKIT_DECL registry_server::registry_server(std::shared_ptr<shared> state) noexcept : state_{std::move(state)} {}

PEERKIT_DECL result<registry_server> registry_server::start(asio::any_io_executor const& executor,
                                                            registry_config config) {
    auto random = crypto::secure_rng::make();
    if (!random) return fail(random.error());
    auto const state = std::make_shared<shared>(executor, std::move(config));
    if (auto const ok = state->listen(); !ok) return fail(ok.error());
    if (auto const ok = state->begin(std::move(*random)); !ok) return fail(ok.error());
    std::uint16_t const wanted = state->config.http.port;
    if (std::uint16_t const got = state->http->port(); wanted != 0 && got != wanted) {
        state->warn(error{net_error::port_in_use, wanted, "tcp"},
                    "port " + std::to_string(wanted) + " is taken, using " + std::to_string(got));
    }
    return registry_server{state};
}

PEERKIT_DECL void registry_server::stop() {
    if (state_) state_->stop();
}

PEERKIT_DECL registry_server::logic_type const& registry_server::logic() const noexcept { return *state_->logic; }

PEERKIT_DECL ip_endpoint registry_server::local() const { return state_->http->local(); }

PEERKIT_DECL http_server_counters registry_server::http_counters() const { return state_->http->counters(); }

} // namespace net

PEERKIT_END_NAMESPACE

#endif
