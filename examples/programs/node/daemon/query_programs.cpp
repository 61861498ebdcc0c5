// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers queries with what programs write.
#include "query_programs.hpp"

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/limits.hpp>

#include <asio/co_spawn.hpp>

#include <algorithm>
#include <exception>
#include <string_view>
#include <utility>

namespace node_program {

using namespace peerkit;

void query_programs::answer(net::node_base& node, gossip::incoming const& m, std::string const& from) {
    auto const one =
        std::find_if(programs_.begin(), programs_.end(), [&](query_program const& p) { return p.topic == m.topic(); });
    if (one != programs_.end() && running_ == most_running && !std::exchange(has_declined_, true))
        log_.log(log_level::warning, "--on-query: declining queries, because " + std::to_string(most_running) +
                                         " programs are running, which is the limit");
    if (one == programs_.end() || running_ == most_running || is_finishing_ || runner_->stopped())
        return void(node.decline(m.what.request));
    net::child_input input{std::string{m.text()}, {}};
    set_variable(input, "PEERKIT_EVENT", "query");
    set_variable(input, "PEERKIT_TOPIC", m.topic());
    set_variable(input, "PEERKIT_NAME", from);
    set_variable(input, "PEERKIT_ID", m.what.from.to_string());
    ++running_;
    asio::co_spawn(runner_->executor(), run(node, m.what.request, one->argv, std::move(input)),
                   [](std::exception_ptr e) {
                       if (e) std::rethrow_exception(e);
                   });
}

asio::awaitable<void> query_programs::run(net::node_base& node, gossip::request_id to, std::vector<std::string> argv,
                                          net::child_input input) {
    auto const said = co_await runner_->run(std::move(argv), std::move(input));
    if (--running_ == 0) has_declined_ = false;
    if (said && said->size() > limits::payload)
        log_.log(log_level::warning,
                 "--on-query: the response has more than the limit of " + std::to_string(limits::payload) + " bytes");
    if (!said || !node.respond(to, as_bytes(*said))) (void)node.report_failure(to);
    if (running_ == 0 && on_finished_ && !runner_->stopped()) std::exchange(on_finished_, nullptr)();
}

void query_programs::finish(std::function<void()> on_finished) {
    is_finishing_ = true;
    if (running_ == 0) return on_finished();
    on_finished_ = std::move(on_finished);
}

} // namespace node_program
