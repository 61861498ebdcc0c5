// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Gives up an identity for good, as the node that has it.
#include "revoke.hpp"

#include <node/common/make_node.hpp>
#include <node/common/report.hpp>
#include <node/common/values.hpp>

#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/revocation.hpp>
#include <peerkit/net/node_base.hpp>

#include <settings/command_line.hpp>

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>

#include <process/system.hpp>

#include <chrono>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace node_program {

using namespace peerkit;

namespace {

constexpr std::chrono::seconds time_to_join{30};

std::vector<std::byte> sign(run_settings const& settings, node_id const& successor) {
    auto made = crypto::sign_revocation(*settings.identity, crypto::network_id_of(settings.network), successor);
    if (!made) throw refusal{exit_failed, "cannot sign the revocation: " + plain_text(made.error())};
    return std::move(*made);
}

/// Zero: none.
node_id find_successor(revocation_settings const& settings, program_settings::reader const& given) {
    run_settings const& node = settings.node;
    if (node.open_network) refuse(given.where("--open-network") + ": this command needs a network key");
    if (node.identity_file.empty()) refuse("--identity-file is missing: it names the identity to revoke");
    if (!std::filesystem::exists(process::path_of(node.identity_file)))
        refuse(given.named("--identity-file", node.identity_file) + ": no such file");
    return settings.successor.empty() ? node_id{} : read_node_id(given.find("--successor")->values.back());
}

} // namespace

int revoke(revocation_settings& wanted, program_settings::reader const& given) {
    program_settings::print_warnings(given.warnings);
    node_id const successor = find_successor(wanted, given);
    run_settings& settings = wanted.node;
    check(settings, given);
    asio::io_context loop{1};
    std::vector<std::byte> const revocation = sign(settings, successor);
    net::node_base node = make_visitor(loop.get_executor(), settings, "revoke");
    asio::steady_timer patience{loop, time_to_join};
    reporter const print{output_format::text, log_level::warning};
    for (std::string const& warning : settings.warnings) print.log(log_level::warning, warning);
    int code = exit_failed;
    node.on_event([&](gossip::event const& what) {
        if (what.kind == gossip::event_kind::joined) {
            patience.cancel();
            if (auto const ok = node.revoke(revocation); !ok) {
                print.say("not revoked: " + plain_text(ok.error()));
                node.stop();
            }
        } else if (what.kind == gossip::event_kind::self_left) {
            print.say(
                "revoked " + node.id().to_string() +
                ": members now reject it, those with a --state-dir even after a restart, and any node that uses it "
                "will leave");
            code = exit_ok;
            node.stop();
        }
    });
    if (auto const ok = node.start(); !ok)
        throw refusal{exit_failed, "cannot start the node: " + plain_text(ok.error())};
    patience.async_wait([&](asio::error_code ec) {
        if (ec) return;
        print.say("no other member was found in 30 seconds; nothing has changed");
        node.stop();
    });
    loop.run();
    return code;
}

} // namespace node_program
