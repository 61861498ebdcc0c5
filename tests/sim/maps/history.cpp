// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Formats the parts of a history for failure reports.
#include "history.hpp"

#include <array>

namespace maps {
namespace {

std::string seconds(instant time) {
    if (time >= never) return "never";
    return std::to_string(time / 1s) + '.' + std::to_string(1000 + time / 1ms % 1000).substr(1);
}

std::string seconds(interval time) { return '[' + seconds(time.start) + ", " + seconds(time.end) + "] "; }

std::string name_of(history const& run, process_id id) { return run.processes[id].machine + '#' + std::to_string(id); }

std::string outcome_of(call const& made) {
    if (!made.succeeded()) return made.error.empty() ? "no result" : made.error;
    if (made.kind == method::get) return made.value.value_or("nothing");
    if (made.kind == method::list) return std::to_string(made.listing.size()) + " keys";
    if (made.kind == method::count) return std::to_string(made.number);
    return made.copies ? "ok, on " + std::to_string(*made.copies) + " replicas" : "ok";
}

} // namespace

std::string describe(map_settings const& settings) {
    std::string const text = settings.is_persistent() ? "persistent " : "in-memory ";
    if (settings.is_replicated())
        return text + "replicated map, keep_erasures " + seconds(settings.storage.keep_erasures) + " s";
    auto const& options = settings.partitioning;
    return text + "partitioned map, copies " + std::to_string(options.copies) + ", confirmations " +
           std::to_string(options.confirmations) + ", wait_for_return " + seconds(options.wait_for_return) + " s";
}

std::string describe(history const& run, call const& made) {
    constexpr std::array names{"set", "erase", "get", "list", "add", "count", "confirm", "async_ready"};
    std::string text = seconds(made.time) + name_of(run, made.caller) + ' ' +
                       names.at(static_cast<std::size_t>(made.kind)) + '(' + made.key;
    if (made.kind == method::set) text += ", " + made.value.value_or("");
    if (made.kind == method::add) text += ", " + std::to_string(made.number);
    if (made.kind == method::confirm) text += std::to_string(made.number);
    if (made.has_ttl()) text += ", TTL " + seconds(made.lifetime.time_to_live);
    if (made.lifetime.with_writer) text += ", ephemeral";
    return text + ") -> " + outcome_of(made);
}

std::string describe(history const& run, watcher_event const& event) {
    return '[' + seconds(event.time) + "] " + name_of(run, event.watcher) + " watcher: " + event.key + " -> " +
           event.value.value_or("nothing");
}

std::string describe_faults(history const& run) {
    constexpr std::array names{"isolation", "pause",     "cut",       "split", "full disk",
                               "rollback",  "reshuffle", "lone seed", "loss"};
    std::string text;
    for (process_id id = 0; id < run.processes.size(); ++id) {
        process const& node = run.processes[id];
        text += seconds(node.life) + name_of(run, id) + " runs";
        if (node.life.end != never)
            text += node.has_left ? ", leaves from " + seconds(node.asked_to_stop) : ", crashes";
        text += node.disk_reopened != never ? ", keeps its disk\n" : "\n";
    }
    for (fault const& injected : run.faults) {
        text += seconds(injected.time) + names.at(static_cast<std::size_t>(injected.kind)) + ' ' + injected.machine +
                ' ' + injected.peer + '\n';
    }
    return text;
}

} // namespace maps
