// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes the network key of all members as one of them.
#include "rotate_key.hpp"

#include "make_key.hpp"

#include <node/common/make_node.hpp>
#include <node/common/report.hpp>
#include <node/common/troubles.hpp>

#include <peerkit/gossip/error.hpp>
#include <peerkit/net/key_change.hpp>
#include <peerkit/net/node_base.hpp>

#include <asio/awaitable.hpp>
#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/redirect_error.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>

#include <settings/command_line.hpp>
#include <settings/text.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <exception>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

using namespace peerkit;
using node::key_rotation;
using outcome = key_rotation::outcome;

namespace {

/// The new key first, and the one that it replaces, if that is still known.
crypto::network_keys keys_to_change(crypto::network_keys const& present, crypto::network_key const& next) {
    bool const begun = present.other && (present.first == next || *present.other == next);
    if (present.other && !begun)
        refuse(
            "the network key file has two keys, and neither is the new one: an earlier rotation is unfinished. Finish "
            "it first by passing a file with one of those keys as --new-key-file");
    crypto::network_key const* old = present.first == next ? nullptr : &present.first;
    if (old == nullptr && present.other) old = &*present.other;
    crypto::network_keys::text room;
    return std::move(*crypto::network_keys::parse(crypto::network_keys::write(next, old, room)));
}

std::string_view phase_text(key_rotation::step which) {
    switch (which) {
    case key_rotation::step::asking: return "asking all members which key they have";
    case key_rotation::step::opening: return "1 of 3: installing the new key on all members";
    case key_rotation::step::sealing: return "2 of 3: switching all members to the new key";
    case key_rotation::step::removing: return "3 of 3: removing the old key from all members";
    default: return {};
    }
}

/// What is written above a list of members.
std::string_view heading_of(outcome what) {
    switch (what) {
    case outcome::followed: return {};
    case outcome::not_stored:
        return "have the new key, but could not store it: update their key file or variable manually";
    case outcome::refused: return "refused: start them with this node's id in --key-operators";
    case outcome::unanswered: return "did not respond";
    case outcome::away: return "were offline and do not have the new key:";
    }
    return {};
}

class rotation_run {
public:
    rotation_run(rotation_settings& settings, crypto::network_key const& next)
        : settings_{settings}, keys_{keys_to_change(*settings.node.keys, next)},
          node_{make_visitor(loop_.get_executor(), settings.node, visitor_name)} {}

    int run() {
        for (std::string const& warning : settings_.node.warnings) reporter_.log(log_level::warning, warning);
        node_.on_notice([this](discovery::notice const& told) {
            std::string const trouble = advice_on(told, settings_.node);
            if (trouble.empty())
                reporter_.notice(told);
            else
                reporter_.log(log_level::warning, trouble);
        });
        if (auto const ok = node_.start(); !ok)
            throw refusal{exit_failed, "cannot start the node: " + plain_text(ok.error())};
        signals_.async_wait([this](asio::error_code ec, int) {
            if (ec) return;
            say("interrupted; run the same command again to resume");
            leave();
        });
        asio::co_spawn(loop_, change(), [this](std::exception_ptr thrown) {
            if (thrown) std::rethrow_exception(thrown);
            leave();
        });
        loop_.run();
        return code_;
    }

private:
    static constexpr std::chrono::seconds time_to_join{30};
    static constexpr char const* visitor_name = "rotate-key";

    void leave() {
        if (std::exchange(leaving_, true)) return;
        node_.leave([this](result<void> const&) {
            asio::error_code ignored;
            signals_.cancel(ignored);
        });
    }

    asio::awaitable<void> change() {
        auto const until = std::chrono::steady_clock::now() + time_to_join;
        while (node_.running() && node_.alive_count() < 2 && std::chrono::steady_clock::now() < until) {
            asio::steady_timer pause{loop_, std::chrono::milliseconds{100}};
            asio::error_code ignored;
            co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        }
        if (!node_.running()) co_return;
        if (node_.alive_count() < 2) {
            say("no other member was found in 30 seconds; nothing has changed");
            co_return;
        }
        say(!settings_.node.allow_file.empty()  ? "members listed in --allow-file get the new key"
            : !settings_.node.deny_file.empty() ? "members not listed in --deny-file get the new key"
                                                : "every live member gets the new key");
        net::key_change_options options{settings_.patience, [this](key_rotation const& now) { show(now); },
                                        [](gossip::member_view const& m) { return m.record().name() != visitor_name; }};
        auto const done = co_await net::change_network_key(node_, std::move(keys_), std::move(options));
        if (done)
            sum_up(*done);
        else if (done.error() == gossip::gossip_error::not_admitted)
            say("stopped: a member excludes a node that would get the new key. Run the command again with the "
                "members' current --allow-file or --deny-file");
    }

    /// One line for each step, and one when it waits for other members than before.
    void show(key_rotation const& now) {
        if (now.ended()) return;
        if (shown_ != now.at() || !begun_) {
            say(std::string{phase_text(now.at())});
            since_ = std::chrono::steady_clock::now();
            awaited_.clear();
        }
        begun_ = true;
        shown_ = now.at();
        if (std::chrono::steady_clock::now() - since_ < std::chrono::seconds{2}) return;
        std::string awaited;
        now.for_each_awaited([&](node_id const& id, outcome what) {
            awaited += (awaited.empty() ? "" : ", ") + name_of(id) + " (" + std::string{node::to_string(what)} + ")";
        });
        if (!awaited.empty() && awaited != awaited_)
            say("waiting for " + awaited + ", for up to " + std::to_string(settings_.patience.count()) + " s");
        awaited_ = std::move(awaited);
    }

    void sum_up(key_rotation const& done) {
        if (done.at() == key_rotation::step::other_change) {
            std::array<std::byte, 4> id;
            store_big(id.data(), done.third_key().key);
            return say("stopped: " + name_of(done.third_key().holder) + " has the key " + to_hex(id) +
                       ", which is neither the current nor the new one. Another rotation is in progress or "
                       "unfinished: finish it first, or remove that key from the member's key file");
        }
        std::array<std::vector<std::string>, 5> members;
        outcome own_outcome = outcome::followed;
        done.for_each([&](node_id const& id, outcome what) {
            if (id != node_.id())
                members[static_cast<std::size_t>(what)].push_back(name_of(id) + " " + id.to_string());
            else
                own_outcome = what;
        });
        if (done.at() == key_rotation::step::nobody_follows) {
            say("stopped, and nothing has changed: no member lets this node change its key. Start the members with "
                "--key-operators " +
                node_.id().to_string());
            return;
        }
        std::size_t const followed = members[0].size();
        say(std::to_string(followed) + (followed == 1 ? " member has" : " members have") + " the new key");
        code_ = own_outcome == outcome::followed ? exit_ok : exit_failed;
        if (own_outcome != outcome::followed)
            say("this command could not store the new key for its own use: update its key file or variable manually");
        for (std::size_t i = 1; i < members.size(); ++i) {
            if (members[i].empty()) continue;
            code_ = exit_failed;
            say(std::to_string(members[i].size()) + " " + std::string{heading_of(static_cast<outcome>(i))});
            for (std::string const& one : members[i]) say("  " + one);
        }
        if (auto const& away = members[static_cast<std::size_t>(outcome::away)]; !away.empty())
            say("Before they start again, replace their network key with the one in " +
                program_settings::shown(settings_.new_key_file) +
                ": without it they cannot join. Ignore those that never come back.");
    }

    [[nodiscard]] std::string name_of(node_id const& id) const {
        auto const found = node_.find(id);
        return found ? found->name : id.to_string();
    }
    void say(std::string const& line) const { reporter_.say(line); }

    rotation_settings const& settings_;
    asio::io_context loop_{1};
    asio::signal_set signals_{loop_, SIGINT, SIGTERM};
    reporter reporter_{output_format::text, log_level::warning};
    crypto::network_keys keys_;
    net::node_base node_;
    bool leaving_ = false;
    int code_ = exit_failed;
    bool begun_ = false;
    key_rotation::step shown_{};
    std::chrono::steady_clock::time_point since_{};
    std::string awaited_;
};

} // namespace

int rotate_key(rotation_settings& settings, program_settings::reader const& given) {
    program_settings::print_warnings(given.warnings);
    check(settings.node, given);
    if (settings.node.open_network) refuse(given.where("--open-network") + ": an open network has no key to rotate");
    if (settings.node.identity_file.empty())
        refuse("--identity-file is missing: it names an identity listed in the members' --key-operators");
    if (settings.new_key_file.empty()) refuse("--new-key-file is missing: it names the file for the new network key");
    bool const has_list = !settings.node.allow_file.empty() || !settings.node.deny_file.empty();
    if (has_list && settings.everyone) refuse("--everyone: cannot be combined with --allow-file or --deny-file");
    if (!has_list && !settings.everyone)
        refuse("say who gets the new key: pass the members' --allow-file or --deny-file, or --everyone if they have "
               "neither; see upgrade step \"Key rotation\"");
    // May make a file, so it comes last.
    auto const next = load_or_make_network_key(settings.new_key_file, given.where("--new-key-file"));
    return rotation_run{settings, next}.run();
}

} // namespace node_program
