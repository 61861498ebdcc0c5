// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/partition_server.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PARTITION_SERVER_IPP
#define PEERKIT_DATA_MAPS_PARTITION_PARTITION_SERVER_IPP

#include <peerkit/data/maps/partition/partition_server.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>

#include <algorithm>
#include <memory>
#include <set>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL bool partition_server::can_read(std::size_t partition) const noexcept {
    return handoff_.is_complete(partition) && (placement_.writes_reach_all() || placement_.is_primary(partition));
}

PEERKIT_DECL void partition_server::handle(group::request const& request, msg::call_batch_request const& batch) {
    request_kind const kind = request.kind;
    if (kind == request_kind::read_key || kind == request_kind::read_ttl) {
        batcher_.unpack<msg::read_key_request>(
            request.id, batch, [&](ticket const& call, auto const& message) { on_read(call, kind, message); });
    } else if (kind == request_kind::write_key || kind == request_kind::expire_key) {
        time_point const now = group_.node().now();
        batcher_.unpack<msg::write_key_request>(request.id, batch, [&](ticket const& call, auto const& message) {
            on_write({call, message, kind == request_kind::expire_key}, now);
        });
    } else if (kind == request_kind::list_totals) {
        batcher_.unpack<msg::list_totals_request>(
            request.id, batch, [&](ticket const& call, auto const& message) { on_list_totals(call, message); });
    } else {
        batcher_.unpack<record>(request.id, batch, [&](ticket const& call, auto const& message) {
            on_replicate(call, request.from, message);
        });
    }
    // Writes that arrived together are replicated together, without lingering.
    batcher_.flush();
}

PEERKIT_DECL void partition_server::handle(group::request const& request, msg::fetch_record_request const& message) {
    msg::fetch_record_response response;
    if (replica const* const local = store_.find(partition_of_record(message.key))) {
        response.record = local->find(message.key);
        response.versions = local->versions().entries();
    }
    group_.respond(request.id, response);
}

PEERKIT_DECL void partition_server::handle(group::request const& request, msg::list_keys_request const& message) {
    if (auto const listable = handoff_.check_listable(message.view); !listable)
        return group_.reject(request.id, listable.error());

    bool const is_export = request.kind == request_kind::export_keys;
    std::uint64_t const now = store_.clock().now();
    struct head {
        record_key key;
        stored_record const* stored;
        replica const* source;
        key_index::cursor rest;
    };
    // Moves to the partition's next key, and returns false if it has none.
    auto const advance = [&](head& next) {
        while ((next.stored = next.rest.next()) != nullptr) {
            record const candidate = next.stored->view();
            next.key = candidate.key;
            // Counters sort after all values, so either condition marks the end of a listing.
            if (!is_export && (candidate.key.is_counter || !candidate.key.text.starts_with(message.prefix)))
                return false;
            if (is_export ? backup_entry::includes(candidate, now)
                          : presence_.value_of(*next.source, candidate).has_value())
                return true;
        }
        return false;
    };
    record_key const first =
        is_export ? backup_entry::decode_key(message.first) : record_key{std::max(message.prefix, message.first)};
    std::vector<head> heads;
    heads.reserve(partition_count);
    for (std::size_t i = 0; i < partition_count; ++i) {
        replica const* const local = store_.find(i);
        if (local == nullptr || !placement_.is_primary(i)) continue;
        if (head next{{}, nullptr, local, {local->index(), first}}; advance(next)) heads.push_back(next);
    }
    auto const is_later = [](head const& left, head const& right) { return right.key < left.key; };
    std::ranges::make_heap(heads, is_later);

    msg::key_page_builder page{group::begin_response()};
    auto const add = [&](head const& next) {
        if (!is_export) return page.add(next.key.text, next.source->value_of(next.stored->view()));
        auto const [key, value] = backup_entry::encode(next.stored->view());
        return page.add(key, value);
    };
    for (std::uint64_t count = 0; count < message.limit && !heads.empty() && add(heads.front()); ++count) {
        std::ranges::pop_heap(heads, is_later);
        if (advance(heads.back()))
            std::ranges::push_heap(heads, is_later);
        else
            heads.pop_back();
    }
    group_.node().respond(request.id, page.finish(/*has_more=*/!heads.empty()));
}

PEERKIT_DECL void partition_server::on_durable() {
    while (!disk_waits_.empty() && store_.is_durable(disk_waits_.front().log_position)) {
        disk_waits_.front().resume({});
        disk_waits_.pop_front();
    }
}

PEERKIT_DECL void partition_server::abandon_disk_waits() {
    for (disk_wait const& wait : std::exchange(disk_waits_, {})) wait.resume(fail(data_error::owners_changing));
}

PEERKIT_DECL std::string_view partition_server::check_invariants() const {
    if (!std::ranges::is_sorted(disk_waits_, {}, &disk_wait::log_position))
        return "the writes waiting for the disk are out of order";
    if (!disk_waits_.empty() && store_.is_durable(disk_waits_.front().log_position))
        return "a durable write is still waiting for the disk";
    return {};
}

PEERKIT_DECL void partition_server::on_read(ticket const& call, request_kind kind,
                                            msg::read_key_request const& request) {
    std::size_t const partition = partition_of(request.name);
    if (can_read(partition)) return read_local(call, kind, partition, request);
    if (request.is_counter || handoff_.is_unavailable(partition)) return reject_incomplete(call, partition);
    fetch_key(call, {request.name}, [this, call, kind, partition, key = std::string{request.name}] {
        read_local(call, kind, partition, {key});
    });
}

PEERKIT_DECL void partition_server::on_list_totals(ticket const& call, msg::list_totals_request const& request) {
    std::size_t const partition = partition_of(request.name);
    if (!can_read(partition)) return reject_incomplete(call, partition);
    msg::list_totals_response response;
    if (replica const* const local = store_.find(partition)) {
        local->for_each_total(request.name, request.first_slot, [&](record const& total) {
            if (response.totals.size() == request.limit) return false;
            response.totals.push_back(
                {slot_of(total.key), decode_u64(total.value), total.deadline != 0, msg::total_version::of(total)});
            return true;
        });
    }
    batcher_.respond(call, response);
}

PEERKIT_DECL void partition_server::reject_incomplete(ticket const& call, std::size_t partition) {
    if (handoff_.is_unavailable(partition)) return batcher_.reject(call, data_error::unavailable);
    handoff_.prioritise(partition);
    batcher_.reject(call, data_error::owners_changing);
}

PEERKIT_DECL void partition_server::on_write(incoming_write incoming, time_point now) {
    ticket const& call = incoming.call;
    msg::write_key_request const& request = incoming.request;
    std::uint64_t const clock = group_.node().wall_clock();
    auto const [earlier, later] = std::minmax(clock, request.expected_arrival);
    if (later - earlier > to_microseconds(arrival_tolerance)) {
        // A sender that overestimates our clock could not have its late writes detected. A very late write more likely
        // comes from a slow clock, and a change of TTL has no timestamp that could order it.
        if (later != clock || later - earlier > to_microseconds(map_clock::tolerance) || incoming.changes_only_ttl)
            return batcher_.reject(call, {data_error::write_is_late, clock});
        incoming.delay = later - earlier;
    }
    // Until the sender's announcement arrives, its ephemeral key would be stored but unreadable.
    if (request.is_ephemeral && !presence_.is_live(decode_u64(request.value)))
        return batcher_.reject(call, data_error::owners_changing);

    std::size_t const partition = partition_of_record(request.key);
    if (placement_.is_primary(partition) && handoff_.is_complete(partition)) return write(incoming, partition, now);
    // Unlike a read, a write needs no history: it is merged by last-writer-wins if the absent replicas return.
    if (handoff_.is_unavailable(partition)) {
        if (placement_.fails_on_loss() || handoff_.is_creation_blocked() || incoming.changes_only_ttl)
            return batcher_.reject(call, data_error::unavailable);
        if (placement_.is_primary(partition) && handoff_.sources(partition).empty())
            return write(incoming, partition, now);
    }

    // The new timestamp must exceed that of the current version, which may still be on another node. The request's
    // buffer does not outlive this call, so the continuation needs its own key and value.
    auto on_fetched = [this, partition, deferred = incoming, key = std::string{request.key.text},
                       value = std::string{request.value}]() mutable {
        deferred.request.key.text = key;
        deferred.request.value = value;
        write(deferred, partition, group_.node().now());
        batcher_.flush();
    };
    fetch_key(call, request.key, std::move(on_fetched));
}

PEERKIT_DECL void partition_server::on_replicate(ticket const& call, node_id const& from, record const& version) {
    if (!store_.is_plausible(version.timestamp)) return batcher_.reject(call, data_error::malformed);
    // Fence off a former primary: it must not count this node towards its quorum.
    std::size_t const partition = partition_of_record(version.key);
    if (placement_.rank(partition, from) != 0 || !placement_.is_owner(partition))
        return batcher_.reject(call, data_error::owners_changing);

    replica& local = store_.get_or_create(partition);
    if (presence_.is_hidden(local, version)) return batcher_.reject(call, data_error::owners_changing);
    if (local.reuses_sequence(version)) return batcher_.reject(call, {data_error::other_run, version.writer});
    if (auto const merged = local.merge_in_order(version); !merged) return batcher_.reject(call, merged.error());
    when_durable([this, call](result<byte_view> const& stored) {
        if (!stored) return batcher_.reject(call, stored.error());
        batcher_.respond(call, msg::empty_response{});
    });
}

PEERKIT_DECL void partition_server::fetch_key(ticket const& call, record_key key, std::function<void()> on_fetched) {
    std::size_t const partition = partition_of_record(key);
    std::set<node_id> const& sources = handoff_.sources(partition);
    if (!placement_.is_primary(partition) || !handoff_.knows_sources() || sources.empty())
        return batcher_.reject(call, data_error::owners_changing);

    auto const fetch = std::make_shared<key_fetch>(key_fetch{call, std::string{key.text}, key.is_counter,
                                                             handoff_.round(), sources.size(), std::move(on_fetched)});
    for (node_id const& source : sources) {
        group_.send(source, group_.find(source)->token, msg::fetch_record_request{key}, request_timeout,
                    [this, fetch](result<byte_view> const& body) { on_fetch_response(*fetch, body); });
    }
}

PEERKIT_DECL void partition_server::on_fetch_response(key_fetch& fetch, result<byte_view> const& body) {
    if (fetch.missing_responses == 0) return;
    // Any source could have the newest version, and after a new round this node may no longer be the primary.
    if (!body || fetch.round != handoff_.round()) {
        fetch.missing_responses = 0;
        return batcher_.reject(fetch.call, data_error::owners_changing);
    }
    fetch.responses.emplace_back(body->begin(), body->end());
    if (--fetch.missing_responses != 0) return;
    if (auto const merged = merge(fetch); !merged) return batcher_.reject(fetch.call, merged.error());
    fetch.on_fetched();
}

PEERKIT_DECL result<void> partition_server::merge(key_fetch const& fetch) {
    struct source_state {
        std::optional<record> current;
        version_vector versions;
    };
    record_key const key{fetch.key, fetch.is_counter};
    std::vector<source_state> sources;
    for (bytes const& body : fetch.responses) {
        auto const response = msg::fetch_record_response::parse(body);
        if (!response) return fail(data_error::malformed);
        std::optional<record> const& current = response->record;
        if (current && (current->key != key || !store_.is_plausible(current->timestamp)))
            return fail(data_error::malformed);
        sources.push_back({current, {}});
        sources.back().versions.merge(response->versions);
    }
    // A source that has seen a version but no longer has it knows that it was overwritten or erased. This keeps a stale
    // replica from resurrecting a key whose tombstone is gone.
    auto const is_superseded = [&](record const& version) {
        return std::ranges::any_of(sources, [&](source_state const& source) {
            return source.versions.covers(version) && (!source.current || source.current->id() != version.id());
        });
    };
    replica& local = store_.get_or_create(partition_of_record(key));
    if (std::size_t const partition = local.partition(); handoff_.involves_file(partition)) {
        // Only a full sync can tell whether a version from a forgotten writer has been erased.
        auto const is_outlived = [&](std::optional<record> const& version) {
            auto const outlives = [&](source_state const& source) { return source.versions.has_outlived(*version); };
            return version && (local.versions().has_outlived(*version) || std::ranges::any_of(sources, outlives));
        };
        if (is_outlived(local.find(key)) || std::ranges::any_of(sources, is_outlived, &source_state::current)) {
            handoff_.prioritise(partition);
            return fail(data_error::owners_changing);
        }
    }
    if (auto const current = local.find(key); current && is_superseded(*current)) local.drop(key);
    for (source_state const& source : sources) {
        if (!source.current || is_superseded(*source.current)) continue;
        if (auto const merged = local.merge(*source.current); !merged) return merged;
    }
    return {};
}

PEERKIT_DECL void partition_server::read_local(ticket const& call, request_kind kind, std::size_t partition,
                                               msg::read_key_request const& request) {
    replica const* const local = store_.find(partition);
    if (kind == request_kind::read_ttl) {
        auto const ttl = presence_.ttl(local, request.name);
        std::string const encoded = encode_u64(static_cast<std::uint64_t>(ttl.value_or(duration{}).count()));
        return batcher_.respond(call, ttl ? msg::read_key_response{encoded} : msg::read_key_response{});
    }
    if (request.is_counter) {
        std::string const sum = encode_u64(presence_.count(local, request.name));
        return batcher_.respond(call, msg::read_key_response{sum});
    }
    batcher_.respond(call, msg::read_key_response{presence_.read(local, {request.name})});
}

PEERKIT_DECL void partition_server::write(incoming_write const& incoming, std::size_t partition, time_point now) {
    auto const& [call, request, changes_only_ttl, delay] = incoming;
    std::size_t const owner_count = placement_.owner_count();
    if (owner_count < placement_.write_quorum() && !request.allow_fewer)
        return batcher_.reject(call, {data_error::too_few_owners, owner_count});
    // Deletions are what frees a full disk.
    if (store_.disk_error() && !request.is_erase) return batcher_.reject(call, data_error::disk_behind);

    replica& local = store_.get_or_create(partition);
    if (changes_only_ttl) return expire(incoming, local, now);
    if (request.base && is_erased(local, request.key, *request.base))
        return batcher_.respond(call, msg::total_response{.is_base_erased = true});
    std::uint64_t const clock = store_.clock().now();
    std::uint64_t const timestamp = clock - std::min(clock, delay);
    if (delay != 0) {
        auto const current = local.find(request.key);
        if ((current ? current->timestamp : local.floor()) > timestamp + to_microseconds(arrival_tolerance))
            return batcher_.reject(call, {data_error::write_is_late, group_.node().wall_clock()});
    }

    auto const value = request.is_erase ? std::nullopt : std::optional{request.value};
    auto const written =
        local.write(store_.make_record(request.key, value, {request.ttl, request.is_ephemeral}), timestamp);
    if (!written) return batcher_.reject(call, written.error());
    quorum_wait wait{call};
    if (request.key.is_counter) wait.response = msg::total_response{msg::total_version::of(*written)};
    replicate(*written, partition, std::move(wait), now);
}

PEERKIT_DECL void partition_server::expire(incoming_write const& incoming, replica& local, time_point now) {
    auto const current = presence_.find(&local, incoming.request.key);
    if (!current) return batcher_.respond(incoming.call, msg::read_key_response{});
    std::string const value{current->value};
    record const proposal =
        store_.make_record(incoming.request.key, value, {incoming.request.ttl, current->is_ephemeral});
    auto const written = local.write(proposal, /*clock=*/0);
    if (!written) return batcher_.reject(incoming.call, written.error());
    replicate(*written, local.partition(), {incoming.call, msg::read_key_response{""}}, now);
}

PEERKIT_DECL bool partition_server::is_erased(replica const& local, record_key key, msg::total_version const& base) {
    if (auto const current = local.find(key)) return current->is_tombstone && current->timestamp >= base.timestamp;
    // A replica that has never seen the total, for example during a network partition, cannot have collected it.
    return local.versions().covers({.writer = base.writer, .sequence = base.sequence});
}

PEERKIT_DECL void partition_server::replicate(record const& written, std::size_t partition, quorum_wait wait,
                                              time_point now) {
    std::vector<storage_node> const& owners = placement_.owners(partition);
    wait.missing_acks = std::min(placement_.write_quorum(), owners.size());
    wait.tolerated_failures = owners.size() - wait.missing_acks;
    wait.partition = partition;
    auto const quorum = std::make_shared<quorum_wait>(std::move(wait));
    scratch_.clear();
    written.write(scratch_);
    for (storage_node const& backup : std::span{owners}.subspan(1)) {
        batcher_.enqueue(backup, request_kind::replicate_record, scratch_.bytes(), now + request_timeout,
                         [this, quorum](result<byte_view> const& outcome) { on_ack(*quorum, outcome); });
    }
    if (store_.is_log_failing()) return on_ack(*quorum, fail(data_error::disk_behind));
    // The local disk write runs in parallel with replication, and counts like any other acknowledgement.
    when_durable([this, quorum](result<byte_view> const& stored) { on_ack(*quorum, stored); });
}

PEERKIT_DECL void partition_server::on_ack(quorum_wait& quorum, result<byte_view> const& outcome) {
    if (!outcome && outcome.error() == data_error::other_run)
        store_.report_reused_writer(quorum.partition, outcome.error().position());
    if (quorum.missing_acks == 0) return;
    if (outcome) {
        if (--quorum.missing_acks == 0)
            std::visit([&](auto const& response) { batcher_.respond(quorum.call, response); }, quorum.response);
    } else if (quorum.tolerated_failures != 0) {
        --quorum.tolerated_failures;
    } else {
        quorum.missing_acks = 0;
        // Any other failure may go away with the next view, so report it as an error that the client retries.
        bool const is_full = outcome.error() == data_error::map_full || outcome.error() == data_error::disk_behind;
        batcher_.reject(quorum.call, is_full ? outcome.error() : error{data_error::owners_changing});
    }
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
