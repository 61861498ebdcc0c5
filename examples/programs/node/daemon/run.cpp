// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs one node until a signal ends it.
#include "run.hpp"

#include "api.hpp"
#include "dns.hpp"
#include "dry_run.hpp"
#include "event_handlers.hpp"
#include "held_data.hpp"
#include "hosted_registry.hpp"
#include "memory.hpp"
#include "notice_log.hpp"
#include "own_services.hpp"
#include "query_programs.hpp"
#include "reload.hpp"
#include "service_routes.hpp"

#include <node/common/find_peers.hpp>
#include <node/common/make_node.hpp>
#include <node/common/record_file.hpp>
#include <node/common/report.hpp>

#include <peerkit/gossip/detail/replaced_members.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/detail/own_announcement.hpp>

#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>

#include <process/descriptor_watch.hpp>
#include <process/main.hpp>
#include <process/orphan_collector.hpp>
#include <process/quiet_signals.hpp>
#include <process/service_manager.hpp>
#include <process/system.hpp>
#include <settings/command_line.hpp>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

namespace {

using program_settings::reader;

/// A node with all that belongs to it. Everything happens in `loop_.run()`, on one thread.
class program {
public:
    /// Makes the node. @param given what has read the settings. Both have to outlive this. @throws refusal
    program(run_settings& settings, reader const& given)
        : settings_{settings}, given_{given}, in_use_{given},
          reporter_{settings.format, settings.level, settings.detail},
          handlers_{loop_.get_executor(), settings, reporter_},
          queries_{loop_.get_executor(), settings.events, reporter_},
          services_{std::in_place, loop_.get_executor(), settings, reporter_}, node_{make()} {}
    program(program const&) = delete;
    program& operator=(program const&) = delete;
    ~program() { services_.reset(); } // its checks use the node

    /// Does all that can fail before the node sends its first packet. This is where --check ends. @throws refusal
    void prepare() {
        data_.emplace(node_, settings_);
        auto const valid = node_.check_config();
        if (valid) return;
        bool const is_too_large = valid.error() == peerkit::wire::wire_error::record_too_large;
        refuse("cannot start the node: " + valid.error().message() +
               (is_too_large ? "; shorten or remove some labels, services or roles" : ""));
    }
    /// Why the node would run without its saved state.
    [[nodiscard]] std::optional<peerkit::error> store_trouble() const { return node_.memory().trouble; }
    /// @returns the exit code @throws refusal
    int run() {
        process::ignore_closed_pipes();
        await_signal();
        await_reload_signal();
        if (recorder_) await_record_signal();
        node_.on_event([this](peerkit::gossip::event const& what) { on_event(what); });
        node_.on_notice([this](peerkit::discovery::notice const& told) { notices_.add(node_, told); });
        prepare();
        reporter_.log(log_level::info,
                      "node " + name_ + " " + node_.id().to_string() + " listens on " + node_.local().to_string() +
                          (settings_.open_network ? ", open network '" : ", network '") + settings_.network + "'" +
                          (api_ ? ", API on port " + std::to_string(api_->port()) : "") +
                          (metrics_ ? ", metrics on port " + std::to_string(metrics_->port()) : "") +
                          (dns_ ? ", DNS on " + dns_->local().to_string() : ""));
        for (std::string const& warning : settings_.warnings) reporter_.log(log_level::warning, warning);
        tell_memory();
        answer_status_queries(node_);
        (void)node_.on_message("", [this](peerkit::gossip::incoming const& m) { on_message(m); });
        if (api_) serve_api();
        if (metrics_) serve_metrics();
        if (dns_) dns_->serve(node_);
        if (auto const ok = node_.start(); !ok)
            throw refusal{exit_failed, "cannot start the node: " + ok.error().message()};
        data_->resume_drains(reporter_);
        services_->start(node_);
        if (api_) add_service_routes(*api_, node_, *services_);
        manager_.notify("READY=1");
        schedule_members();
        count();
        loop_.run();
        services_->save_reports();
        if (data_->report_sole_copies(reporter_) && code_ == exit_ok) code_ = exit_sole_copy;
        if (recorder_ && !write_recording() && code_ == exit_ok) code_ = exit_failed;
        return code_;
    }

private:
    peerkit::net::node_base make() {
        if (!settings_.record_file.empty()) recorder_.emplace(std::size_t{settings_.record_size} << 20U);
        if (settings_.registry.role) host_registry();
        peerkit::net::node_config config = make_config(loop_.get_executor(), settings_);
        config.store = make_store(settings_);
        config.listen.port = listening_port(settings_, settings_.bind, settings_.port);
        config.self = services_->at_start();
        config.self.api_port = open_ports(config.self);
        if (recorder_) config.recorder = &*recorder_;
        auto made = make_node(loop_.get_executor(), std::move(config), settings_.open_network);
        if (made) {
            name_ = made->self().name;
            return std::move(*made);
        }
        if (made.error().domain() == "store") {
            bool const is_foreign = made.error().field() == "network";
            throw refusal{
                exit_failed,
                "--state-dir " + settings_.state_directory + ": " + plain_text(made.error()) +
                    (is_foreign ? "; it was used with another --network, so use that one or an empty directory" : "")};
        }
        bool const port = made.error() == peerkit::net::net_error::port_in_use;
        bool const bind = made.error() == peerkit::net::net_error::bind_failed;
        bool const is_privileged = bind && made.error().system_code() == std::errc::permission_denied;
        std::string const flag = port || is_privileged ? "--port " + std::to_string(settings_.port)
                                 : bind                ? "--bind " + settings_.bind.to_string()
                                                       : "cannot create the node";
        throw refusal{exit_failed, flag + ": " + (port || bind ? plain_text(made.error()) : made.error().message())};
    }
    /// @returns the port at which other members and Prometheus reach the API or its metrics; 0: none
    std::uint16_t open_ports(peerkit::description const& self) {
        if (settings_.dns.port != 0) dns_.emplace(open_dns(loop_.get_executor(), settings_));
        if (settings_.metrics_port != 0) metrics_.emplace(open_metrics(loop_.get_executor(), settings_));
        if (settings_.api_port != 0) {
            api_.emplace(open_api(loop_.get_executor(), settings_));
            if (api_->port() != settings_.api_port) {
                reporter_.log(log_level::warning, "--api-port " + std::to_string(settings_.api_port) +
                                                      " is in use; using " + std::to_string(api_->port()));
            }
            if (!hides_api(settings_, self)) return api_->port();
        }
        return settings_.metrics_port;
    }
    /// Before the node, whose strategy is to look there.
    void host_registry() {
        registry_.emplace(settings_, [this](peerkit::discovery::notice const& told) {
            asio::post(loop_, [this, told] { reporter_.notice(told); });
        });
        look_first_at(registry_->where(), settings_.discovery);
        reporter_.log(log_level::info, registry_->describe());
    }
    void tell_memory() {
        auto const memory = node_.memory();
        if (memory.store == "none") return;
        reporter_.log(log_level::info,
                      "saved peers loaded from the " + memory.store + " store: " + std::to_string(memory.recalled));
    }
    void on_event(peerkit::gossip::event const& what) {
        using peerkit::gossip::event_kind;
        reporter_.event(node_, what);
        handlers_.take(what);
        switch (what.kind) {
        case event_kind::member_up: notices_.forget_findings(); return schedule_members();
        case event_kind::member_updated:
        case event_kind::member_suspected:
        case event_kind::member_refuted:
        case event_kind::member_dead:
        case event_kind::member_left:
        case event_kind::member_removed: return schedule_members();
        case event_kind::self_left:
            if (what.why == peerkit::gossip::cause::revoked) end_revoked();
            return;
        default: return;
        }
    }
    /// Prints the members soon: once for all changes that come together.
    void schedule_members() {
        if (members_due_) return;
        members_due_ = true;
        members_timer_.expires_after(std::chrono::milliseconds{200});
        members_timer_.async_wait([this](asio::error_code ec) {
            members_due_ = false;
            if (ec) return;
            reporter_.members(node_);
            notify_status();
        });
    }
    /// The line that `systemctl status` shows.
    void notify_status() const {
        auto const cluster = node_.current_snapshot(peerkit::gossip::snapshot_scope::members);
        auto const [alive, suspect, dead, left, replaced] = peerkit::gossip::detail::replaced_members{cluster}.census();
        manager_.notify("STATUS=Members: " + std::to_string(alive.second + suspect.second) + " alive, " +
                        std::to_string(dead.second) + " dead");
    }

    // ---- The API ----

    void complete_health(peerkit::net::node_health& health) const {
        health.well = health.well && !leaving_;
        health.network = settings_.network;
        health.open = settings_.open_network;
        complete(health, node_, settings_);
        if (dns_) add_dns_troubles(*dns_, health.troubles);
        for (std::string& trouble : reporter_.troubles()) health.troubles.push_back(std::move(trouble));
        for (std::string& trouble : handlers_.troubles()) health.troubles.push_back(std::move(trouble));
    }
    void serve_metrics() {
        metrics_->on_health([this](peerkit::net::node_health& health) { complete_health(health); });
        data_->attach_to(*metrics_);
        metrics_->serve(node_);
    }
    void serve_api() {
        api_->on_health([this](peerkit::net::node_health& health) { complete_health(health); });
        api_->add("POST", "/reload", [this](std::string_view, std::string_view) { return reload(); });
        api_->add("POST", "/leave", [this](std::string_view, std::string_view) {
            asio::post(loop_, [this] { leave(); }); // so that the answer is sent first
            return peerkit::net::api_answer{200, R"({"status":"ok"})"};
        });
        reporter_.forward_log([this](std::string_view json) { api_->publish("log", json); });
        data_->attach_to(*api_);
        api_->serve(node_);
    }
    void on_message(peerkit::gossip::incoming const& m) {
        auto const sender = node_.find(m.what.from);
        std::string const from = sender ? sender->name : m.what.from.to_string();
        if (m.is_request()) return queries_.answer(node_, m, from);
        message_text const what{m.topic(), from, m.text()};
        reporter_.message(what);
        handlers_.take(what);
        if (api_) api_->publish("message", message_line(what));
    }

    // ---- Settings ----

    void await_reload_signal() {
        quiet_.pass_on(process::hangup_signal, reload_signal_);
        reload_signal_.async_wait([this](asio::error_code ec, int) {
            if (ec) return;
            (void)reload();
            await_reload_signal();
        });
    }
    /// @returns what has changed, or why the settings stay as they were
    peerkit::net::api_answer reload() {
        try {
            settings_again now{given_};
            run_settings& fresh = now.settings;
            if (registry_) look_first_at(registry_->where(), fresh.discovery);
            std::vector<std::string> const deferred = defer_to_restart(settings_, fresh, *now.given);
            std::optional<peerkit::discovery::any_strategy> strategy;
            if (!is_same_strategy(settings_.discovery, fresh.discovery)) strategy = make_strategy(fresh);
            std::vector<std::string> undone = services_->reload(fresh, !strategy);
            // These fail only if the node has stopped.
            if (strategy) (void)node_.set_discovery(std::move(*strategy), make_link(fresh));
            (void)node_.look_for_peers();
            settings_.discovery = fresh.discovery;
            reporter_.set_level(fresh.level);
            if (api_) api_->set_token(fresh.api_token);
            if (metrics_) metrics_->set_token(fresh.api_token);
            node_.set_key_operators(fresh.key_operators);
            changed_settings changed = in_use_.update(*now.given, deferred);
            changed.undone = std::move(undone);
            for (std::string const& warning : fresh.warnings) {
                if (std::find(settings_.warnings.begin(), settings_.warnings.end(), warning) ==
                    settings_.warnings.end())
                    changed.warnings.push_back(warning);
            }
            settings_.warnings = fresh.warnings;
            for (std::string const& warning : changed.warnings) reporter_.log(log_level::warning, warning);
            for (std::string const& what : changed.undone)
                reporter_.log(log_level::warning, "the reload reverted a runtime change to " + what);
            for (std::string const& name : changed.need_restart)
                reporter_.log(log_level::warning, "--" + name + " has changed: restart this node to apply it");
            reporter_.log(log_level::info, "reloaded the settings");
            return {200, changed.json()};
        } catch (std::runtime_error const& e) {
            reporter_.log(log_level::error, std::string{"reload failed, so the settings are unchanged: "} + e.what());
            return {400, peerkit::net::error_json(e.what())};
        }
    }

    // ---- The end ----

    void await_signal() {
        signals_.async_wait([this](asio::error_code ec, int) {
            if (ec) return;
            if (leaving_) {
                handlers_.stop();
                if (has_ended_) return;
                reporter_.log(log_level::warning, "stopped without a leave message");
                code_ = exit_hurried;
                node_.stop();
                return end();
            }
            leave();
            await_signal();
        });
    }
    void leave() {
        if (std::exchange(leaving_, true)) return;
        manager_.notify("STOPPING=1");
        reporter_.log(log_level::info, "leaving the cluster; send the signal again to stop immediately");
        data_->before_leaving(reporter_);
        // The responses of running programs can be sent only while this node is a member.
        queries_.finish([this] {
            node_.leave([this](peerkit::result<void> const& left) {
                if (!left && left.error() == peerkit::data::data_error::sole_copy_discarded && code_ == exit_ok)
                    code_ = exit_sole_copy;
                end();
            });
        });
    }
    /// Another node has given up the identity of this one.
    void end_revoked() {
        reporter_.log(log_level::error, "this node's identity was revoked, so no member admits it; start it with "
                                        "another --identity-file, or delete identity.key in its --state-dir");
        leaving_ = true;
        code_ = exit_revoked;
        node_.stop();
        end();
    }
    void count() {
        reporter_.counted(node_.counters());
        notify_status(); // force-leave changes the numbers without an event
        count_timer_.expires_after(std::chrono::seconds{10});
        count_timer_.async_wait([this](asio::error_code ec) {
            if (!ec) count();
        });
    }
    void await_record_signal() {
        quiet_.pass_on(process::first_user_signal, record_signal_);
        record_signal_.async_wait([this](asio::error_code ec, int) {
            if (ec) return;
            (void)write_recording();
            await_record_signal();
        });
    }
    bool write_recording() {
        if (int const code = write_record(settings_.record_file, recorder_->dump()); code != 0) {
            reporter_.log(log_level::error, "--record " + settings_.record_file + ": " + std::strerror(code));
            return false;
        }
        std::string const inputs = std::to_string(recorder_->inputs());
        reporter_.log(log_level::info,
                      "recorded in " + settings_.record_file + ": " +
                          (recorder_->complete() ? "all " + inputs + " inputs"
                                                 : "the latest of " + inputs + " inputs; the first " +
                                                       std::to_string(recorder_->dropped()) + " did not fit"));
        return true;
    }
    void end() {
        if (std::exchange(has_ended_, true)) return;
        asio::error_code ignored;
        reload_signal_.cancel(ignored);
        record_signal_.cancel(ignored);
        if (api_) api_->stop();
        if (metrics_) metrics_->stop();
        if (dns_) dns_->stop();
        quiet_.stop();
        descriptors_.stop();
        orphans_.stop();
        count_timer_.cancel();
        members_timer_.cancel();
        queries_.stop();
        handlers_.finish([this] {
            asio::error_code failure;
            signals_.cancel(failure);
            handlers_.stop();
        });
    }

    run_settings& settings_;
    reader const& given_;
    settings_in_use in_use_;
    process::service_manager manager_;
    asio::io_context loop_{1};
    asio::signal_set signals_{loop_, SIGINT, SIGTERM}; ///< caught from the beginning
    asio::signal_set reload_signal_{loop_};
    asio::signal_set record_signal_{loop_};
    asio::steady_timer members_timer_{loop_};
    bool members_due_ = false;
    bool leaving_ = false;
    bool has_ended_ = false;
    int code_ = exit_ok;
    std::string name_;
    reporter reporter_;
    notice_log notices_{settings_, reporter_};
    process::quiet_signals quiet_{loop_, [this](std::string const& text) { reporter_.log(log_level::info, text); }};
    process::descriptor_watch descriptors_{
        loop_, [this](std::string const& text) { reporter_.log(log_level::warning, text); }};
    process::orphan_collector orphans_{loop_};
    asio::steady_timer count_timer_{loop_};
    std::optional<peerkit::gossip::flight_recorder> recorder_;
    std::optional<hosted_registry> registry_; ///< outlives the node, which takes itself out there
    std::optional<peerkit::net::node_api> api_, metrics_;
    std::optional<peerkit::net::dns_server> dns_;
    event_handlers handlers_;
    query_programs queries_;
    std::optional<own_services> services_;
    peerkit::net::node_base node_;
    std::optional<held_data> data_;
};

} // namespace

int run(run_settings& settings, reader const& given) {
    settings.warnings = given.warnings;
    check(settings, given);
    // Not an error even with --strict, or a node that crashes during its first run could not restart.
    if (settings.new_cluster && has_all_map_files(settings))
        settings.warnings.emplace_back("the maps exist, so remove --new-cluster; with it, this node would serve empty "
                                       "maps if it lost its files");
    if (!settings.check_only && process::is_root_in_foreign(settings.state_directory))
        settings.warnings.emplace_back("--state-dir belongs to another user, who cannot read what root writes there; "
                                       "restore its owner with chown -R before that user runs the node");
    if (!settings.check_only) return program{settings, given}.run();
    program_settings::print_warnings(settings.warnings);
    program_settings::dry_run trial;
    copy_state(settings, trial);
    settings.record_file.clear();
    settings.level = log_level::error;
    trial.run([&] {
        program node{settings, given};
        node.prepare();
        if (auto const trouble = node.store_trouble())
            program_settings::print_warnings(
                {"--state-dir: the node would run without saved state: " + plain_text(*trouble)});
    });
    for (std::string const& name : trial.quarantined())
        program_settings::print_warnings({"--state-dir: " + name + " is damaged, so the node would set it aside"});
    std::string described = given.describe();
    for (std::string const& note : api_notes(settings)) described += "# " + note + "\n";
    return program_settings::print(described);
}

} // namespace node_program
