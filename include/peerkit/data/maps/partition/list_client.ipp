// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/list_client.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_LIST_CLIENT_IPP
#define PEERKIT_DATA_MAPS_PARTITION_LIST_CLIENT_IPP

#include <peerkit/data/maps/partition/list_client.hpp>
#include <peerkit/data/maps/partition/retry.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>

#include <algorithm>
#include <iterator>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void list_client::list(range keys, duration timeout, handler done, map_machine::interest is_wanted) {
    if (keys.limit == 0) return done(values{});
    time_point const deadline = saturating_add(group_.node().now(), timeout);
    start_round(std::make_shared<scan_state>(
        scan_state{std::move(keys), timeout, deadline, std::move(done), std::move(is_wanted)}));
}

PEERKIT_DECL void list_client::on_tick() {
    if (retries_.empty()) return;
    time_point const now = group_.node().now();
    while (!retries_.empty() && retries_.begin()->first <= now) {
        scan_pointer const scan = std::move(retries_.extract(retries_.begin()).mapped());
        if (now >= scan->deadline)
            scan->done(fail(scan->last_error));
        else
            start_round(scan);
    }
    if (!retries_.empty()) group_.node().wake_at(retries_.begin()->first);
}

PEERKIT_DECL std::string_view list_client::check_invariants() const {
    for (auto const& [retry_at, scan] : retries_) {
        if (retry_at > scan->deadline) return "a listing's retry is scheduled after its deadline";
        if (!std::ranges::is_sorted(scan->results)) return "a listing's results are out of order";
        if (!scan->results.empty() && scan->results.back().first >= scan->remaining.first)
            return "a listing has results beyond its cursor";
    }
    return {};
}

PEERKIT_DECL void list_client::start_round(scan_pointer const& scan) {
    if (scan->is_wanted && !scan->is_wanted()) return;
    std::vector<storage_node> const& primaries = placement_.primaries();
    if (primaries.empty()) {
        if (group_.is_settled()) scan->last_error = data_error::too_few_owners;
        return schedule_retry(scan);
    }
    auto const round = std::make_shared<round_state>(round_state{primaries.size()});
    // Each primary gets the full limit, because the next keys could all be on one of them.
    range const& keys = scan->remaining;
    msg::list_keys_request const request{placement_.view(), keys.prefix, keys.first, keys.limit};
    for (storage_node const& primary : primaries) {
        byte_sink payload =
            group::begin_request(keys.is_export ? request_kind::export_keys : request.kind, primary.token);
        request.write(payload);
        group_.send(primary.id, std::move(payload), scan->deadline - group_.node().now(),
                    [this, scan, round](result<byte_view> const& body) { on_page(scan, *round, body); });
    }
}

PEERKIT_DECL void list_client::on_page(scan_pointer const& scan, round_state& round, result<byte_view> const& body) {
    if (round.missing_pages == 0) return;
    std::size_t const max_key_size = scan->remaining.is_export ? backup_entry::max_encoded_key_size : most_key;
    auto page = group::parse<msg::key_page>(body, scan->remaining.prefix, scan->remaining.first, max_key_size);
    if (page) {
        round.pages.push_back(std::move(*page));
        if (--round.missing_pages == 0) finish_round(scan, std::move(round.pages));
        return;
    }
    round.missing_pages = 0;
    // A backup's long timeout is meant for rebalancing. Waiting for absent replicas would only hide the outage.
    constexpr unsigned retries_in_outage = 16;
    bool const is_outage =
        scan->remaining.is_export && page.error() == data_error::unavailable && scan->retries >= retries_in_outage;
    if (is_outage || is_permanent(page.error())) return scan->done(fail(page.error()));
    // An attempt cut short by the deadline says less about the cause than the one before it.
    if (scan->retries == 0 || group_.node().now() < scan->deadline) scan->last_error = page.error();
    schedule_retry(scan);
}

PEERKIT_DECL void list_client::finish_round(scan_pointer const& scan, std::vector<msg::key_page> pages) {
    // Keys may be missing beyond the end of any truncated page. Stop at the earliest end, and request the rest again.
    std::optional<std::string> cutoff;
    for (msg::key_page const& page : pages) {
        if (page.has_more && (!cutoff || page.entries.back().key < *cutoff)) cutoff = page.entries.back().key;
    }
    values merged;
    for (msg::key_page& page : pages) {
        for (auto& [key, value] : page.entries) {
            if (value && (!cutoff || key <= *cutoff)) merged.emplace_back(std::move(key), std::move(*value));
        }
    }
    std::ranges::sort(merged);
    merged.resize(std::min(merged.size(), scan->remaining.limit));
    scan->remaining.limit -= merged.size();
    std::size_t& budget = scan->remaining.max_bytes;
    for (auto const& [key, value] : merged) budget -= std::min(budget, key.size() + value.size());
    std::ranges::move(merged, std::back_inserter(scan->results));
    if (!cutoff || scan->remaining.limit == 0 || budget == 0 || scan->remaining.is_export)
        return scan->done(std::move(scan->results));

    scan->remaining.first = msg::key_after(*cutoff);
    scan->retries = 0;
    scan->deadline = saturating_add(group_.node().now(), scan->timeout);
    start_round(scan);
}

PEERKIT_DECL void list_client::schedule_retry(scan_pointer const& scan) {
    time_point const retry_at = std::min(group_.node().now() + retry_backoff(scan->retries++), scan->deadline);
    retries_.emplace(retry_at, scan);
    group_.node().wake_at(retry_at);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
