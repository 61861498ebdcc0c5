// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the program prints: a line per event, a line of members, log lines.
#ifndef PEERKIT_NODE_REPORT_HPP
#define PEERKIT_NODE_REPORT_HPP

#include "news.hpp"
#include "settings.hpp"

#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_config.hpp>

#include <process/output.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

/// A message of another member.
struct message_text {
    std::string_view topic;
    std::string_view from; ///< name of the member
    std::string_view payload;
};
/// The message as a line of JSON.
std::string message_line(message_text const& what);

/// Events and members go to standard output, everything else to standard error, both through `process::output`. Not
/// thread-safe.
class reporter {
public:
    reporter(output_format format, log_level level, output_detail detail = output_detail::usual);

    void set_level(log_level level) noexcept { level_ = level; }
    /// @param also gets each log line that is printed, as JSON
    void forward_log(std::function<void(std::string_view json)> also) { forward_ = std::move(also); }

    /// "<time> <kind> <name> <id> <endpoint> (<cause>) ...", or the same as JSON.
    void event(peerkit::net::node_base const& of, peerkit::gossip::event const& what);
    /// The event that `event` has printed last, as the line of JSON that it prints in that format.
    [[nodiscard]] std::string event_line(peerkit::gossip::event const& what) const;
    /// The name of a member, or its id as text.
    [[nodiscard]] std::string name_of(peerkit::short_id id) const { return events_.name_of(id); }
    /// "<time> message <topic> from <name>: <payload>", or the same as JSON.
    void message(message_text const& what) const;
    /// "<time> members 3 alive, 1 dead: a b c d(dead)", or the same as JSON.
    /// Only `output_detail::all` names more than ten members. With `output_detail::changes`, the line appears only
    /// while it has the names, and if it has changed.
    void members(peerkit::net::node_base const& of);

    void notice(peerkit::discovery::notice const& told);
    /// Prints a sentence on standard output as it is: for commands that join the network.
    void say(std::string_view sentence) const { output_.put(process::stream::out, sentence); }
    /// "<time>  <level>  <text>", or the same as JSON.
    void log(log_level level, std::string_view text) const;
    /// At level debug: what the node counted since the last call.
    void counted(peerkit::gossip::counters const& now);
    /// What keeps lines from their readers.
    [[nodiscard]] std::vector<std::string> troubles() const { return output_.troubles(); }

private:
    process::output output_;
    std::function<void(std::string_view)> forward_;
    output_format format_;
    log_level level_;
    bool only_changes_;
    bool names_all_members_;
    news_filter news_;
    std::vector<std::pair<std::string, peerkit::membership::member_state>> listed_; ///< by the latest line of members
    peerkit::gossip::counters counters_;
    peerkit::net::event_writer events_;
};

} // namespace node_program

#endif
