// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of workload.hpp.
#include "workload.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace maps {
namespace {

/// A value is a unique label such as "<17+3>", followed by that much padding. The history keeps only the label.
std::string label_of(std::string const& value) {
    std::size_t const length = value.find('>') + 1;
    std::string const label = value.substr(0, length);
    bool const is_intact = label.ends_with('+' + std::to_string(value.size() - length) + '>') &&
                           value.ends_with(std::string(value.size() - length, '.'));
    return is_intact ? label : "corrupt " + label;
}

maybe_value label_of(maybe_value const& value) { return value ? label_of(*value) : maybe_value{}; }

} // namespace

workload::workload(history& run, workload_size size, std::uint64_t seed, environment outside)
    : run_{run}, size_{size}, rng_{seed}, outside_{std::move(outside)} {}

instant workload::timestamp() { return last_timestamp_ = std::max(last_timestamp_ + 1ns, outside_.now()); }

void workload::attach(process_id id, client map) {
    clients_[id] = std::move(map);
    clients_[id].watch([this, id](std::string const& key, maybe_value const& value) {
        run_.events.push_back({id, timestamp(), key, label_of(value)});
    });
    auto const read = [this, id] { send(id, {method::get, random_key("cold/", size_.cold_keys)}); };
    if (!run_.settings.is_replicated()) return read();
    send(id, {.kind = method::ready, .timeout = 2 * run_.settings.repair_time}, [this, id, read](call const& ready) {
        run_.processes[id].synced = ready.time.end;
        read();
    });
}

void workload::preload(process_id id) {
    std::size_t const in_flight = run_.settings.is_replicated() ? size_.cold_keys : 32;
    for (std::size_t i = 0; i < in_flight; ++i) preload_next(id);
}

void workload::preload_next(process_id id) {
    if (preloaded_ == size_.cold_keys) return;
    send(id, {method::set, "cold/" + std::to_string(preloaded_++), new_value(size_.cold_bytes)}, [this, id](call&) {
        if (!run_.settings.is_replicated()) preload_next(id);
    });
}

void workload::step(process_id id) {
    send(id, {method::get, random_key("cold/", size_.cold_keys)});
    for (std::size_t left = draw(20) == 0 ? 1 + draw(size_.hot_keys) : draw(2); left != 0; --left) overwrite(id);
    send(id, {method::get, random_key("hot/", size_.hot_keys)});
    switch (draw(8)) {
    case 0: send(id, {method::list, draw(2) == 0 ? "hot/1" : "once/"}); break;
    case 1: send(id, {method::count, "hits"}); break;
    case 2: send(id, {method::get, random_key("once/", once_keys_ + 1)}); break;
    case 3: send(id, {method::set, "once/" + std::to_string(once_keys_++), new_value(0), random_lifetime()}); break;
    case 4:
    case 5: write_durably(id); break;
    default:
        for (std::size_t left = 1 + draw(2); left != 0; --left)
            send(id, {.kind = method::add, .key = "hits", .number = static_cast<std::int64_t>(1 + draw(9))});
    }
}

void workload::audit(process_id id, std::size_t round) {
    send(id, {method::list}).audit = round;
    send(id, {method::count, "hits"}).audit = round;
    for (std::string const& key : written_keys_) {
        if (draw(written_keys_.size()) < 16) send(id, {method::get, key}).audit = round;
    }
    if (round != 1) return;
    client const& map = clients_.at(id);
    share_report& share = run_.shares.emplace_back(share_report{id, map.status().keys, map.status().lag});
    for (std::string const& key : written_keys_) {
        if (map.owns(key)) share.owned_keys.insert(key);
    }
}

bool workload::is_waiting() const {
    return std::ranges::any_of(
        run_.calls, [this](call const& made) { return made.time.end == never && clients_.contains(made.caller); });
}

bool workload::in_sync() const {
    return std::ranges::all_of(clients_, [this](auto const& entry) {
        peerkit::data::map_status const status = entry.second.status();
        return status.is_ready && status.lag == 0 && status.holders == clients_.size();
    });
}

std::size_t workload::draw(std::size_t bound) {
    return static_cast<std::size_t>(peerkit::uniform(rng_, std::uint64_t{bound}));
}

std::string workload::random_key(char const* prefix, std::size_t count) { return prefix + std::to_string(draw(count)); }

std::string workload::new_value(std::size_t padding) {
    return '<' + std::to_string(++values_) + '+' + std::to_string(padding) + '>' + std::string(padding, '.');
}

peerkit::data::value_options workload::random_lifetime() {
    if (draw(2) == 0) return {.with_writer = true};
    return {.time_to_live = std::chrono::seconds{1 + draw(30)}};
}

maybe_value workload::read_replica(process_id id, std::string const& key) const {
    auto const value = std::make_shared<maybe_value>();
    clients_.at(id).send({method::get, key}, [value](response const& reply) { *value = label_of(reply.value); });
    return *value;
}

std::size_t workload::replicas_with(call const& write) const {
    // A process that has ended since the write may have acknowledged it, and taken the evidence with it.
    if (run_.settings.is_persistent()) {
        auto const was_wiped = [&](process const& node) {
            return node.life.end != never && node.life.end > write.time.start && node.disk_reopened == never &&
                   std::ranges::any_of(run_.processes, [&](process const& next) {
                       return next.machine == node.machine && next.life.start > node.life.end;
                   });
        };
        return outside_.disks_containing(write.value.value_or("")) +
               static_cast<std::size_t>(std::ranges::count_if(run_.processes, was_wiped));
    }
    std::size_t count = 0;
    for (process_id id = 0; id < run_.processes.size(); ++id) {
        if (clients_.contains(id) ? read_replica(id, write.key) == write.value
                                  : run_.processes[id].life.end > write.time.start)
            ++count;
    }
    return count;
}

call& workload::send(process_id id, request next, std::function<void(call&)> const& on_success) {
    if (next.timeout == duration{}) next.timeout = run_.settings.partitioning.timeout;
    call& made = run_.calls.emplace_back(
        call{next.kind, id, next.key, {}, next.lifetime, next.number, next.timeout, {timestamp()}});
    if (made.kind == method::set) made.value = label_of(next.value);
    if (made.is_write()) written_keys_.insert(made.key);
    if (made.is_write() && run_.settings.is_replicated()) made.replaced = read_replica(id, made.key);
    clients_.at(id).send(next, [this, &made, on_success](response const& reply) {
        if (!clients_.contains(made.caller)) return;
        made.time.end = timestamp();
        made.error = reply.error;
        if (made.kind == method::get) made.value = label_of(reply.value);
        if (made.kind == method::count) made.number = reply.number;
        for (auto const& [key, value] : reply.listing) {
            bool const is_in_order = made.listing.empty() || made.listing.rbegin()->first < key;
            made.listing[key] = is_in_order ? label_of(value) : "out of order";
        }
        if (on_success && made.succeeded()) on_success(made);
    });
    return made;
}

void workload::overwrite(process_id id) {
    request next{draw(4) == 0 ? method::erase : method::set, random_key("hot/", size_.hot_keys)};
    if (next.kind == method::set) {
        next.value = new_value(draw(50) == 0 ? 20'000 : 0);
        if (draw(6) == 0) next.lifetime = random_lifetime();
    }
    send(id, next);
}

void workload::write_durably(process_id id) {
    send(id, {method::set, "once/" + std::to_string(once_keys_++), new_value(0)}, [this, id](call& write) {
        if (run_.settings.is_replicated()) {
            send(id, {.kind = method::confirm, .number = static_cast<std::int64_t>(draw(3))},
                 [this, &write](call& confirm) { confirm.copies = replicas_with(write); });
        } else if (run_.settings.is_persistent()) {
            write.copies = replicas_with(write);
        }
    });
}

} // namespace maps
