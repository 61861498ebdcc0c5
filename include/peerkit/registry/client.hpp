// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that registers this node at a registry and finds the other nodes there.
#ifndef PEERKIT_REGISTRY_CLIENT_HPP
#define PEERKIT_REGISTRY_CLIENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/registry/client_options.hpp>
#include <peerkit/registry/detail/enrollment.hpp>
#include <peerkit/registry/detail/known_nodes.hpp>
#include <peerkit/registry/detail/listed_names.hpp>
#include <peerkit/registry/detail/server_search.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/protocol.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Finds nodes at a registry, and registers this node there. `Protocol` selects the kind of registry: `peerkit_http`,
/// `etcd` or `consul`.
///
/// Each run reads the list of nodes, and registers this node or renews its registration when that is due. The next run
/// begins early when the list or this node's announcement changes. If a registry refuses or does not answer, the client
/// asks the next one: first the one that worked last, then one on this machine if none is configured, the addresses of
/// `tnr.DOMAIN`, the configured ones, and those that members use. Only the configured ones receive the token.
///
/// If none accepts a request, every run reports their explanations until one does, and returns the last good list. A
/// list that has lost more than half of its nodes is used only if a second request confirms it.
///
/// @par Example
/// @code
/// config.discovery = registry::client<registry::etcd>::create({.registries = {"10.0.0.5:2379"}, .seed = rng()});
/// @endcode
template <RegistryProtocol Protocol>
class client {
    static_assert(check_protocol<Protocol>());

    using step = discovery::step;
    using outcome = discovery::outcome;
    using ticket = discovery::ticket;
    using notice = discovery::notice;

public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// Those of `check(client_options const&)`; `bad_option` for an invalid address in `registries` or `remembered`;
    /// `token_without_server` if no registry may receive the token, or the protocol's own credentials.
    [[nodiscard]] static result<client> create(client_options options, Protocol protocol = Protocol{}) {
        // An error needs a name with static lifetime, which that of a custom protocol may lack.
        char const* const scope = protocol.name() == "etcd"     ? "etcd"
                                  : protocol.name() == "consul" ? "consul"
                                                                : "registry";
        if (auto const ok = check(options); !ok) return fail(ok.error().within(scope));
        options.domain = detail::folded_domain(options.domain);
        options.backoff_most = std::min(options.backoff_most, options.time_to_live / 4);
        std::uint16_t tls_port = protocol.default_port();
        if constexpr (HasProtocolTlsPort<Protocol>) tls_port = protocol.default_tls_port();
        auto search = server_search::make(options, protocol.name(), protocol.default_port(), tls_port);
        if (!search) return fail(search.error().within(scope));
        bool has_credentials = !options.token.empty() || !options.token_file.empty();
        if constexpr (HasProtocolCredentials<Protocol>) has_credentials = has_credentials || protocol.has_credentials();
        if (has_credentials && !search->can_trust_any())
            return discovery::detail::refuse(scope,
                                             {discovery::discovery_error::token_without_server, 0, "registries"});
        return client{std::move(options), std::move(protocol), std::move(*search)};
    }

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return protocol_.name(); }
    void append_sources(std::vector<std::string>& out) const {
        std::string cluster = std::string{name()} + ' ' + options_.domain + ' ';
        if constexpr (requires { protocol_.scope(); }) cluster.append(protocol_.scope()).append(" ");
        if (options_.registries.empty()) out.push_back(cluster);
        for (std::string const& server : options_.registries) out.push_back(cluster + server);
    }

    [[nodiscard]] step begin(time_point now) {
        phase_ = phase::preparing;
        listed_ = false;
        notices_.clear();
        enrollment_.cut_off();
        awaited_ = 1;
        step out = step::ask(discovery::read_announcement{}, announcement_ticket);
        if (!options_.token_file.empty()) {
            ++awaited_;
            out.ask_also(token_ticket, discovery::read_file{.path = options_.token_file, .max_bytes = 4096});
        }
        if (auto lookup = search_.look_up(now)) {
            ++awaited_;
            out.ask_also(lookup_ticket, std::move(*lookup));
        }
        return out;
    }

    [[nodiscard]] step resume(ticket which, outcome got, time_point now) {
        switch (phase_) {
        case phase::preparing: return said(on_prepared(which, std::move(got), now));
        case phase::listing: return said(on_list(which, std::move(got), now));
        case phase::naming: return said(on_name(which, got, now));
        case phase::telling: return said(on_told(which, std::move(got), now));
        case phase::writing: return said(on_written(which, std::move(got), now));
        case phase::leaving: return said(on_left(std::move(got), now));
        case phase::idle: break;
        }
        return step::failed(discovery::discovery_error::unexpected_answer);
    }
    /// @}

    /// Starts the last run, which removes this node from the registry.
    [[nodiscard]] step farewell(time_point now) {
        notices_.clear();
        bool const is_there = enrollment_.maybe_known();
        enrollment_.leave();
        round_ = search_.servers().order(now);
        at_ = 0;
        if (!is_there || round_.empty()) return left();
        return write(client_task::leave, now);
    }

    /// Returns whether this node is registered.
    [[nodiscard]] enrollment_state state() const noexcept { return enrollment_.state(); }
    /// Returns how often this node became registered, the first time included.
    [[nodiscard]] std::uint64_t generation() const noexcept { return enrollment_.generation(); }
    /// Returns the address of the registry that answered last. Empty if none has.
    [[nodiscard]] std::string const& in_use() const noexcept { return in_use_; }

private:
    struct trouble {
        error what = discovery::discovery_error::unavailable;
        std::string text{};        ///< empty: there is none
        bool is_explained = false; ///< the text has the words of a registry that was not merely guessed
    };
    enum class phase : std::uint8_t { idle, preparing, listing, naming, telling, writing, leaving };
    static constexpr ticket announcement_ticket = 0, token_ticket = 1, lookup_ticket = 2, main_ticket = 3,
                            hedge_ticket = 4, hedge_timer = 5, tell_ticket = 6, first_name = 7;
    static constexpr unsigned most_requests = 256; ///< of one task in one run: pages, challenges
    static constexpr unsigned most_restarts = 2;   ///< in one run, of a registration that is not known any more
    static constexpr duration not_up_yet = std::chrono::seconds{1};

    client(client_options options, Protocol protocol, server_search search) noexcept
        : options_{std::move(options)}, protocol_{std::move(protocol)}, search_{std::move(search)}, rng_{options_.seed},
          enrollment_{options_}, nodes_{options_}, list_pause_{options_.backoff_first, options_.backoff_most} {}

    // ---- Before anything is sent -----------------------------------------------------------------------------------

    [[nodiscard]] step on_prepared(ticket which, outcome got, time_point now) {
        --awaited_;
        if (which == announcement_ticket) {
            take_announcement(std::move(got));
        } else if (which == token_ticket) {
            if (auto const* file = std::get_if<discovery::file_text>(&got))
                token_ = file->text.substr(0, file->text.find_first_of("\r\n \t"));
            else
                tell(discovery::why_not(got), "the token in " + options_.token_file);
        } else if (auto const why = search_.looked_up(got, now)) {
            why_ = {*why, search_.name()};
        }
        if (awaited_ != 0) return step::wait();
        restarts_ = 0;
        at_ = 0;
        if (now < ask_at_) return finish(now);
        round_ = search_.servers().order(now);
        write_only_.clear();
        refusals_.clear();
        if (round_.empty()) return nobody_answered(now);
        list_at_ = nodes_.list_from(now, rng_);
        return list_at_ > now ? listing_done(step::wait(), now) : list(now);
    }
    void take_announcement(outcome got) {
        own_.reset();
        up_ = true;
        auto* said = std::get_if<discovery::announcement>(&got);
        if (said == nullptr) {
            up_ = discovery::why_not(got) == discovery::discovery_error::unsupported; // then it will not be up later
            return;
        }
        search_.take_announced(said->registries);
        record_ = std::move(said->record);
        network_ = said->network;
        proof_ = said->proof;
        auto const read = wire::record_view::parse(record_);
        if (read && !read->left()) own_ = own_record{read->id(), read->incarnation()};
    }

    // ---- Requests --------------------------------------------------------------------------------------------------

    [[nodiscard]] registrant who(server_address const& which) {
        registrant made;
        made.record = record_;
        made.network = network_;
        made.proof = proof_;
        made.is_trusted = search_.is_trusted(which);
        if (made.is_trusted) made.token = options_.token_file.empty() ? options_.token : token_;
        made.domain = options_.domain;
        registry_text_ = which.where.to_string();
        made.registry = registry_text_;
        made.found_by = options_.found_by;
        made.time_to_live = options_.time_to_live;
        made.begins = requests_ == 0;
        made.anew = anew_;
        return made;
    }
    [[nodiscard]] std::optional<discovery::http_request> request_for(client_task task, server_address const& which) {
        auto made = protocol_.request(task, who(which));
        if (!made) return std::nullopt;
        made->url = which.origin();
        made->target.insert(0, which.path);
        if (which.tls) {
            made->ca_file = options_.ca_file;
            made->cert_file = options_.cert_file;
            made->key_file = options_.key_file;
        }
        made->max_bytes = std::min(made->max_bytes, options_.max_list);
        if (task != client_task::watch) made->timeout = options_.request_timeout;
        return made;
    }
    /// Returns what a reply means. A missing or unsuitable reply counts as a refusal.
    [[nodiscard]] client_answer meaning(client_task task, outcome got, server_address const& which) {
        auto* const reply = std::get_if<discovery::http_reply>(&got);
        if (reply == nullptr) return refused{discovery::why_not(got)};
        std::string const moved_to = reply->status / 100 == 3 ? first_words(reply->header("location")) : "";
        client_answer meant = protocol_.answer(task, std::move(*reply), who(which));
        if (auto* const no = std::get_if<refused>(&meant); no != nullptr && !moved_to.empty())
            return refused{no->why, "it redirects to " + moved_to + "; use that server instead"};
        bool const lists = std::holds_alternative<listed>(meant) || std::holds_alternative<unchanged>(meant);
        bool const asks = std::holds_alternative<challenged>(meant);
        bool fits = true;
        if (lists) fits = task == client_task::list;
        if (asks || std::holds_alternative<known>(meant))
            fits = task == client_task::enroll || task == client_task::renew;
        if (std::holds_alternative<lost>(meant)) fits = task != client_task::list;
        if (std::holds_alternative<gone>(meant)) fits = task == client_task::leave;
        bool const again = asks || std::holds_alternative<more>(meant);
        if (!fits || (again && ++requests_ > most_requests)) return refused{};
        return meant;
    }
    /// Records that `which` has failed, so that it is asked last for a while.
    void blame(server_address const& which, refused const& why, time_point now) {
        std::string const said = printable(std::string_view{why.said}.substr(0, refused::most_words));
        why_ = {why.why, which.url() + (said.empty() ? "" : ": ") + said,
                !said.empty() && which.source != server_source::integrated};
        if (why_.is_explained) refusals_.push_back(why_);
        search_.servers().failed(which, now);
        if (why.retry_after > duration::zero()) search_.servers().closed(which, why.retry_after, now);
    }
    /// Returns why no registry has accepted a task: every explanation, and the last failure.
    [[nodiscard]] std::vector<trouble> take_refusals() {
        if (!why_.text.empty() && (refusals_.empty() || refusals_.back().text != why_.text)) refusals_.push_back(why_);
        return std::exchange(refusals_, {});
    }
    void answered(server_address const& which) {
        if (std::string text = search_.text_of(which); text != in_use_) {
            if (!in_use_.empty()) refusals_ = take_refusals();
            for (trouble const& one : refusals_) tell(one.what, one.text + "; switching to " + which.url());
            in_use_ = std::move(text);
        }
        refusals_.clear();
        search_.servers().worked(which);
    }

    // ---- The list of nodes --------------------------------------------------------------------------------------

    [[nodiscard]] step list(time_point now) {
        phase_ = phase::listing;
        requests_ = 0;
        hedged_ = false;
        anew_ = now >= anew_at_;
        auto asked = request_for(client_task::list, round_[at_]);
        if (!asked) return listing_done(step::wait(), now);
        step out = step::ask(std::move(*asked), main_ticket);
        timing_ = at_ + 1 < round_.size();
        if (timing_) out.ask_also(hedge_timer, discovery::wait_until{saturating_add(now, options_.hedge_after)});
        return out;
    }
    [[nodiscard]] step on_list(ticket which, outcome got, time_point now) {
        if (which == hedge_timer) {
            timing_ = false;
            auto second = request_for(client_task::list, round_[at_ + 1]);
            if (!second) return step::wait();
            hedged_ = true;
            return step::ask(std::move(*second), hedge_ticket);
        }
        // While two are asked, they are `at_` and the one behind it.
        bool const second = hedged_ && which == hedge_ticket;
        server_address const& from = round_[at_ + (second ? 1 : 0)];
        client_answer meant = meaning(client_task::list, std::move(got), from);
        if (auto const* no = std::get_if<refused>(&meant)) {
            blame(from, *no, now);
            using enum discovery::discovery_error;
            if (no->why == not_permitted || no->why == too_large) write_only_.push_back(from);
            if (std::exchange(hedged_, false)) { // wait for the other one
                round_.erase(round_.begin() + static_cast<std::ptrdiff_t>(at_ + (second ? 1 : 0)));
                return step::wait();
            }
            step out = step::wait();
            stop_timer(out);
            return after(std::move(out), ++at_ < round_.size() ? list(now) : nobody_listed(now));
        }
        step out = step::wait();
        stop_timer(out);
        if (std::exchange(hedged_, false)) out.cancel(second ? main_ticket : hedge_ticket);
        if (second) ++at_;
        if (std::holds_alternative<more>(meant)) {
            if (auto next = request_for(client_task::list, round_[at_])) {
                out.ask_also(main_ticket, std::move(*next));
                return out;
            }
        }
        ask_at_ = time_point::min();
        answered(round_[at_]);
        why_unlisted_.clear();
        list_pause_.reset();
        listed_ = true;
        if (auto* all = std::get_if<listed>(&meant)) {
            step lookups = names_.begin(std::move(*all), first_name, options_.request_timeout);
            if (!names_.finished()) {
                phase_ = phase::naming;
                return after(std::move(out), std::move(lookups));
            }
            take_list(names_.take(), now);
        } else {
            nodes_.confirmed(now);
        }
        plan_anew(now);
        return listing_done(std::move(out), now);
    }
    /// A node that cannot read the list may still be able to register, so that the others find it.
    [[nodiscard]] step nobody_listed(time_point now) {
        if (write_only_.empty()) return nobody_answered(now);
        why_unlisted_ = take_refusals();
        ask_at_ = time_point::min();
        round_ = write_only_;
        at_ = 0;
        return listing_done(step::wait(), now);
    }
    [[nodiscard]] step on_name(ticket which, outcome const& got, time_point now) {
        if (!names_.resume(which, got)) return step::wait();
        take_list(names_.take(), now);
        plan_anew(now);
        return listing_done(step::wait(), now);
    }
    void stop_timer(step& out) {
        if (std::exchange(timing_, false)) out.cancel(hedge_timer);
    }
    void plan_anew(time_point now) {
        if (anew_) anew_at_ = saturating_add(now, jitter(rng_, nodes_.anew_after(), 20));
    }
    void take_list(listed all, time_point now) {
        if (!all.missing.empty()) tell(all.why_missing, round_[at_].url() + ": " + all.missing);
        if (bool const stale = all.behind > duration::zero(); stale != std::exchange(stale_, stale) && stale) {
            tell(discovery::discovery_error::stale_answer, round_[at_].url());
        }
        if (auto const doubt = nodes_.take(std::move(all.found), own_ ? own_->id : node_id{}, now))
            tell(*doubt, round_[at_].url() + ": more than half of the nodes have disappeared; fetching the list again");
    }
    /// The announcement names the registry before the node registers there, so that it registers only once.
    [[nodiscard]] step listing_done(step out, time_point now) {
        if (!options_.enroll || !own_) return after(std::move(out), finish(now));
        std::string text = server_search::can_be_shared(round_[at_]) ? search_.text_of(round_[at_]) : std::string{};
        if (told_ == text) return after(std::move(out), write_what_is_due(now));
        phase_ = phase::telling;
        told_ = text;
        return after(std::move(out), step::ask(discovery::use_registry{std::move(text)}, tell_ticket));
    }
    /// `next`, which may have to begin what `before` cancels.
    [[nodiscard]] static step after(step before, step next) {
        if (!next.ended()) {
            for (ticket const id : before.cancelled()) next.cancel(id);
        }
        return next;
    }
    [[nodiscard]] step on_told(ticket which, outcome got, time_point now) {
        if (which == tell_ticket) {
            if (std::holds_alternative<error>(got) &&
                discovery::why_not(got) != discovery::discovery_error::unsupported) {
                told_.reset();
            }
            return step::ask(discovery::read_announcement{}, announcement_ticket);
        }
        take_announcement(std::move(got));
        return write_what_is_due(now);
    }

    // ---- The registration of this node --------------------------------------------------------------------------

    [[nodiscard]] step write_what_is_due(time_point now) {
        if (!own_) return finish(now);
        switch (enrollment_.due(own_->incarnation, now)) {
        case enrollment::task::enroll: return write(client_task::enroll, now);
        case enrollment::task::renew: return write(client_task::renew, now);
        case enrollment::task::nothing: break;
        }
        return finish(now);
    }
    [[nodiscard]] step write(client_task task, time_point now) {
        phase_ = task == client_task::leave ? phase::leaving : phase::writing;
        written_ = task;
        requests_ = 0;
        proof_.reset();
        if (task == client_task::enroll) enrollment_.begins(own_->incarnation);
        return send(now);
    }
    [[nodiscard]] step send(time_point now) {
        auto asked = request_for(written_, round_[at_]);
        if (asked) return step::ask(std::move(*asked), main_ticket);
        if (phase_ == phase::leaving) return left();
        enrollment_.succeeded({}, now, rng_);
        return finish(now);
    }
    [[nodiscard]] step on_written(ticket which, outcome got, time_point now) {
        if (which == announcement_ticket) { // the answer to a challenge
            take_announcement(std::move(got));
            if (own_ && proof_) {
                enrollment_.begins(own_->incarnation);
                return send(now);
            }
            why_ = {discovery::discovery_error::unsupported, round_[at_].url() + ": cannot answer the challenge"};
            return writing_failed(now);
        }
        client_answer meant = meaning(written_, std::move(got), round_[at_]);
        if (auto* yes = std::get_if<known>(&meant)) {
            answered(round_[at_]);
            why_unregistered_.clear();
            if (!listed_ && !yes->others.empty() && !nodes_.good(now)) {
                listed_ = true;
                take_list({std::move(yes->others), {}}, now);
            }
            enrollment_.succeeded(*yes, now, rng_);
            return finish(now);
        }
        if (auto* question = std::get_if<challenged>(&meant))
            return step::ask(discovery::read_announcement{std::move(question->challenge), std::move(question->subject)},
                             announcement_ticket);
        if (std::holds_alternative<more>(meant)) return send(now);
        if (std::holds_alternative<lost>(meant)) {
            protocol_.forget();
            enrollment_.lost(now);
            if (++restarts_ <= most_restarts) return write(client_task::enroll, now);
            meant = refused{discovery::discovery_error::bad_reply, "does not keep registrations"};
        }
        blame(round_[at_], std::get<refused>(meant), now);
        if (++at_ < round_.size()) {
            requests_ = 0;
            proof_.reset();
            return send(now);
        }
        return writing_failed(now);
    }
    [[nodiscard]] step writing_failed(time_point now) {
        why_unregistered_ = take_refusals();
        enrollment_.failed(now, rng_);
        return finish(now);
    }

    // ---- The end of a run ------------------------------------------------------------------------------------------

    [[nodiscard]] step nobody_answered(time_point now) {
        ask_at_ = saturating_add(now, list_pause_.next(rng_));
        if (round_.empty()) {
            if (time_point const opens = search_.servers().opens(now); opens != never)
                ask_at_ = std::max(ask_at_, opens);
            else if (why_.text.empty())
                why_ = {{discovery::discovery_error::unavailable, 0, "name one, or set a domain"},
                        "no registry is known"};
        }
        search_.look_again();
        if (!why_.text.empty()) why_unlisted_ = take_refusals();
        why_unregistered_.clear();
        enrollment_.unreachable(now);
        return finish(now);
    }
    [[nodiscard]] step finish(time_point now) {
        phase_ = phase::idle;
        bool const good = listed_ || nodes_.good(now);
        step last = good ? step::found(nodes_.all()) : step::failed(why_.what);
        if (listed_) why_ = {};
        // In every run, because a node's status has only the notices of the latest. The node logs them once.
        for (auto const* const lasting : {&why_unlisted_, &why_unregistered_}) {
            for (trouble const& one : *lasting) warn(one.what, one.text);
        }
        time_point wake = nodes_.look_again_at();
        if (ask_at_ > now) wake = std::min(wake, ask_at_);
        if (list_at_ > now) wake = std::min(wake, list_at_);
        if (options_.enroll && own_) wake = std::min(wake, std::max(enrollment_.next(), ask_at_));
        if (options_.enroll && !up_) wake = std::min(wake, saturating_add(now, not_up_yet));
        if (listed_ && !round_.empty()) {
            requests_ = 0;
            if (time_point const quiet = nodes_.watch_from(now); quiet > now) {
                wake = std::min(wake, quiet);
            } else if (auto change = request_for(client_task::watch, round_[at_ < round_.size() ? at_ : 0])) {
                last = std::move(last).watching(std::move(*change));
            }
        }
        if (wake != never) last = std::move(last).watching(discovery::wait_until{wake});
        if (own_) last = std::move(last).watching(discovery::watch_announcement{own_->incarnation});
        return last;
    }
    /// Reports a notice, unless it is the same as the last one.
    void tell(error what, std::string text) {
        if (last_told_ == text) return;
        last_told_ = text;
        warn(what, text);
    }
    void warn(error what, std::string const& text) {
        std::string line = std::string{name()} + ": " + text;
        if (std::ranges::find(notices_, line, &notice::text) == notices_.end())
            notices_.push_back({notice::severity::warning, what, std::move(line)});
    }
    [[nodiscard]] step said(step next) { return std::move(next).with(std::exchange(notices_, {})); }

    // ---- The last run -------------------------------------------------------------------------------------------

    [[nodiscard]] step on_left(outcome got, time_point now) {
        client_answer const meant = meaning(client_task::leave, std::move(got), round_[at_]);
        if (std::holds_alternative<more>(meant)) return send(now);
        auto const* no = std::get_if<refused>(&meant);
        if (no == nullptr) return left();
        if (++at_ < round_.size()) {
            requests_ = 0;
            return send(now);
        }
        phase_ = phase::idle;
        protocol_.forget();
        return step::failed(no->why);
    }
    [[nodiscard]] step left() {
        phase_ = phase::idle;
        protocol_.forget();
        return step::found({});
    }

    struct own_record {
        node_id id;
        std::uint64_t incarnation;
    };

    client_options options_;
    Protocol protocol_;
    server_search search_;
    seeded_rng rng_;
    enrollment enrollment_;
    known_nodes nodes_;
    jittered_backoff list_pause_;

    // What this node announces.
    std::vector<std::byte> record_;
    network_id network_{};
    std::optional<crypto::signature> proof_;
    std::optional<own_record> own_;   ///< none: there is nothing to make known
    std::string token_;               ///< from the file
    bool up_ = true;                  ///< false: the node is not there yet
    std::optional<std::string> told_; ///< the registry that the node announces; none: not known

    // The run.
    phase phase_ = phase::idle;
    client_task written_ = client_task::enroll; ///< while writing or leaving
    unsigned awaited_ = 0;
    std::vector<server_address> round_; ///< registries to ask, in this order
    std::size_t at_ = 0;                ///< of `round_`
    unsigned requests_ = 0, restarts_ = 0;
    bool hedged_ = false; ///< the one behind `at_` is asked, too
    bool timing_ = false; ///< until then
    bool listed_ = false;
    bool anew_ = false;                      ///< everything is to be listed
    std::vector<trouble> refusals_;          ///< of the present task, if `is_explained`
    std::vector<server_address> write_only_; ///< registries that work, but whose list cannot be read
    listed_names names_;
    std::vector<notice> notices_;

    // From run to run.
    time_point ask_at_ = time_point::min();                ///< no registry is asked before this time
    time_point list_at_ = time_point::min();               ///< no list is requested before this time
    time_point anew_at_ = time_point::min();               ///< from this time on, the whole list is requested
    trouble why_;                                          ///< what went wrong last
    std::vector<trouble> why_unlisted_, why_unregistered_; ///< empty unless every registry has failed the task
    std::string last_told_, in_use_, registry_text_;
    bool stale_ = false;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
