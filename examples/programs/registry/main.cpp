// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// peerkit-registry: a place where nodes find each other. See --help.
#include "settings.hpp"
#include "storage.hpp"

#include <peerkit/net/registry_server.hpp>
#ifdef PEERKIT_REGISTRY_HAS_HTTP
#    include <peerkit/net/http_client.hpp>
#endif

#include <asio/error_code.hpp>
#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>

#include <process/descriptor_watch.hpp>
#include <process/main.hpp>
#include <process/orphan_collector.hpp>
#include <process/output.hpp>
#include <process/quiet_signals.hpp>
#include <process/service_manager.hpp>
#include <process/system.hpp>
#include <settings/dry_run.hpp>

#include <csignal>
#include <filesystem>
#include <string>
#include <utility>

namespace registry_program {
namespace {

using namespace peerkit;

class program {
public:
    explicit program(settings const& with) : settings_{with} {}

    /// Opens the database and the port. Nothing is sent or served before `run`, so this is where --check ends.
    net::registry_server start() {
        auto server = net::registry_server::start(loop_.get_executor(), configure());
        if (server) return std::move(*server);
        bool const promotable = server.error() == registry::registry_error::needs_promotion;
        bool const is_taken = server.error() == net::net_error::port_in_use;
        bool const is_forbidden =
            server.error().domain() == "net" && server.error().system_code() == std::errc::permission_denied;
        throw refusal{exit_failed, "cannot start the registry: " + server.error().message() +
                                       (is_forbidden ? "; choose a --port that this user may use" : "") +
                                       (promotable ? "; if its root is lost, use --promote" : "") +
                                       (is_taken ? "; see upgrade step \"API port\"" : "")};
    }
    int run() {
        process::ignore_closed_pipes();
        net::registry_server server = start();
        auto const& logic = server.logic();
        print("registry " + logic.options().name + " (" + std::string{to_string(logic.options().role)} +
              ") listens on " + server.local().to_string() + ", " + std::to_string(logic.table().size()) +
              " nodes, version " + std::to_string(logic.state().version));
        if (!settings_.http.address && !settings_.quiet) print(loopback_note);
        signals_.async_wait([&](asio::error_code ec, int) {
            if (ec) return;
            server.stop();
            quiet_.stop();
            descriptors_.stop();
            orphans_.stop();
        });
        manager_.notify("READY=1");
        loop_.run();
        return exit_ok;
    }

private:
    net::registry_config configure() {
        net::registry_config config;
        config.options = settings_.options;
        config.http = settings_.http;
        config.polls = settings_.polls;
        config.stays = !settings_.port_given;
        if (settings_.port_given) config.http.ports = 1;
        config.root = settings_.root;
        config.ca_file = settings_.ca_file;
        if (!settings_.root.empty()) config.client = make_client();
        if (!settings_.database.empty()) {
            stored kept = open_storage(settings_);
            config.storage = std::move(kept.storage);
            config.saved = std::move(kept.state);
            config.begins = settings_.promote           ? registry::beginning::promoted
                            : settings_.restore.empty() ? registry::beginning::continued
                                                        : registry::beginning::restored;
            if (!settings_.snapshots.empty()) config.snapshot_interval = settings_.snapshot_interval;
            if (kept.copied) config.first_snapshot = {};
        }
        config.on_notice = [this](discovery::notice const& told) {
            bool const warning = told.level == discovery::notice::severity::warning;
            if (warning || !settings_.quiet) {
                print((warning ? "warning: " : "") + told.text + (warning ? " (" + told.what.message() + ")" : ""));
            }
        };
        return config;
    }
    net::any_http_client make_client() {
#ifdef PEERKIT_REGISTRY_HAS_HTTP
        return net::http_client{loop_.get_executor()};
#else
        throw refusal{exit_failed, "--root: this program was built without OpenSSL"};
#endif
    }

    void print(std::string const& line) const { output_.put(process::stream::error, line); }

    settings const& settings_;
    process::service_manager manager_;
    process::output output_{[](process::stream, std::string const& sentence) { return "warning: " + sentence; }};
    asio::io_context loop_{1};
    asio::signal_set signals_{loop_, SIGINT, SIGTERM};
    process::quiet_signals quiet_{loop_, [this](std::string const& text) { print(text); }};
    process::descriptor_watch descriptors_{loop_, [this](std::string const& text) { print("warning: " + text); }};
    process::orphan_collector orphans_{loop_};
};

/// Points the settings at a copy of the database.
void copy_database(settings& s, program_settings::dry_run& trial) {
    std::filesystem::path const real = process::path_of(s.database);
    std::string const name = process::text_of(real.filename());
    std::string const copy =
        trial.copy("--db", real.has_parent_path() ? process::text_of(real.parent_path()) : ".", {{name}});
    s.database = copy + "/" + name;
    s.snapshots.clear();
}

int run(settings& s, program_settings::reader const& given) {
    check(s, given);
    if (s.check_only && !s.http.address) s.warnings.emplace_back(loopback_note); // a valid choice, even with --strict
    program_settings::print_warnings(s.warnings);
    if (!s.check_only) return program{s}.run();
    program_settings::dry_run trial;
    if (!s.database.empty()) copy_database(s, trial);
    s.http.port = program_settings::dry_run::port_for(s.http.address, s.http.port);
    s.quiet = true;
    trial.run([&] { program{s}.start(); });
    return program_settings::print(given.describe());
}

} // namespace
} // namespace registry_program

int main(int argc, char** argv) {
    registry_program::settings with;
    program_settings::command_line all = registry_program::declare_settings(with);
    all.commands().front().run = [&with](auto const& given) { return registry_program::run(with, given); };
    return process::run_main([&] { return all.run({argv + 1, argv + argc}); });
}
