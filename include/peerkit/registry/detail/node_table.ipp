// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/node_table.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_NODE_TABLE_IPP
#define PEERKIT_REGISTRY_DETAIL_NODE_TABLE_IPP

#include <peerkit/registry/detail/node_table.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL node_row const* node_table::find(node_id const& id) const noexcept {
    auto const at = rows_.find(id);
    return at != rows_.end() ? &at->second.row : nullptr;
}

PEERKIT_DECL node_row const* node_table::find_name(std::string_view domain, std::string_view name) const {
    auto const at = names_.find(full_name{name, domain});
    return at != names_.end() ? &(*at)->second.row : nullptr;
}

PEERKIT_DECL tombstone const* node_table::find_removed(node_id const& id) const noexcept {
    auto const at = removed_ids_.find(id);
    return at != removed_ids_.end() ? &removed_.find(at->second)->second.gone : nullptr;
}

PEERKIT_DECL tombstone const* node_table::find_held_name(std::string_view domain, std::string_view name, time_point now,
                                                         duration hold) const {
    auto const named = removed_names_.find(name_key(domain, name));
    if (named == removed_names_.end()) return nullptr;
    held_removal const& held = removed_.find(named->second)->second;
    return held.gone.expired && now - held.at < hold ? &held.gone : nullptr;
}

PEERKIT_DECL result<node_row const*> node_table::put(node_row row) {
    auto const found = rows_.find(row.id);
    if (found == rows_.end() && full()) return fail(registry_error::table_full, 0, "nodes");
    row.version = ++version_;
    return store(std::move(row), found);
}

PEERKIT_DECL tombstone const* node_table::remove(node_id const& id, moment const& at, bool expired) {
    auto const found = rows_.find(id);
    if (found == rows_.end()) return nullptr;
    tombstone gone = tombstone::of(found->second.row, at.unix_ms);
    gone.version = ++version_;
    gone.expired = expired;
    erase(found);
    return bury(std::move(gone), at.now);
}

PEERKIT_DECL tombstone const* node_table::release_name(std::string_view domain, std::string_view name, time_point now) {
    auto const named = removed_names_.find(name_key(domain, name));
    if (named == removed_names_.end()) return nullptr;
    tombstone gone = removed_.find(named->second)->second.gone;
    gone.name.clear();
    gone.version = ++version_;
    return bury(std::move(gone), now);
}

PEERKIT_DECL bool node_table::touch(row_touched const& figures) noexcept {
    auto const found = rows_.find(figures.id);
    if (found == rows_.end()) return false;
    node_row& row = found->second.row;
    row.last_heartbeat_ms = figures.last_heartbeat_ms;
    row.uptime_ms = figures.uptime_ms;
    row.standing = figures.standing;
    return true;
}

PEERKIT_DECL bool node_table::forget_removals(time_point now, duration keep) {
    std::uint64_t const before = floor_;
    while (!removed_.empty() && now - removed_.begin()->second.at >= keep) forget_oldest();
    return floor_ != before;
}

PEERKIT_DECL result<change_view> node_table::read(change_cursor from, std::size_t max_rows,
                                                  std::size_t max_bytes) const {
    if (from == change_cursor{} || (from.since == 0 && from.base == 0 && from.epoch == epoch_)) {
        from = {epoch_, 0, version_};
    }
    if (from.epoch != epoch_) return fail(registry_error::snapshot_needed, 0, "epoch");
    if (from.since > version_ || from.base > version_) return fail(registry_error::snapshot_needed, version_, "since");
    if (std::max(from.since, from.base) < floor_) return fail(registry_error::snapshot_needed, floor_, "since");

    change_view view{.epoch = epoch_, .since = from.since, .to = version_, .base = from.base};
    auto row = versions_.upper_bound(from.since);
    auto gone = removed_.upper_bound(std::max(from.since, from.base));
    std::size_t bytes = 0, taken = 0;
    std::uint64_t last = from.since;
    while (row != versions_.end() || gone != removed_.end()) {
        if (taken != 0 && (taken >= max_rows || bytes >= max_bytes)) {
            view.more = true;
            view.to = last;
            break;
        }
        ++taken;
        if (gone == removed_.end() || (row != versions_.end() && row->first < gone->first)) {
            last = row->first;
            view.rows.push_back(&row->second->second.row);
            bytes += view.rows.back()->record.size() + overhead;
            ++row;
        } else {
            last = gone->first;
            view.removed.push_back(&gone->second.gone);
            bytes += overhead;
            ++gone;
        }
    }
    if (!view.more) view.hash = hash_;
    return view;
}

PEERKIT_DECL result<void> node_table::apply(change_page&& page, time_point now) {
    if (page.epoch != epoch_ || page.since != version_) {
        return fail(registry_error::snapshot_needed, page.since, "since");
    }
    if (auto const ok = check_order(page); !ok) return ok;
    std::size_t size = rows_.size();
    for (auto const& gone : page.removed) size -= rows_.count(gone.id);
    for (auto const& row : page.rows) size += 1 - rows_.count(row.id);
    if (size > caps_.max_rows) return fail(registry_error::table_full, size, "nodes");
    if (refused_.size() + page.refused.size() > caps_.max_refused) {
        return fail(registry_error::bad_record, refused_.size() + page.refused.size(), "record");
    }
    version_ = page.to;
    for (auto& gone : page.removed) {
        if (auto const found = rows_.find(gone.id); found != rows_.end()) erase(found);
        refused_.erase(gone.id);
        bury(std::move(gone), now);
    }
    for (auto& row : page.rows) {
        auto const found = rows_.find(row.id);
        refused_.erase(row.id);
        store(std::move(row), found);
    }
    for (auto const& row : page.refused) {
        auto const found = rows_.find(row.id);
        refused_[row.id] = row.content_hash() - (found != rows_.end() ? found->second.hash : 0);
    }
    std::uint64_t theirs = hash_;
    for (auto const& [id, difference] : refused_) theirs += difference;
    if (page.hash && *page.hash != theirs) return fail(registry_error::wrong_content, page.to, "hash");
    return {};
}

PEERKIT_DECL result<void> node_table::restore(saved_state&& saved, moment const& at) {
    *this = node_table{caps_, saved.epoch};
    change_page page{.epoch = saved.epoch, .to = saved.version};
    page.rows = std::move(saved.rows);
    auto const by_version = [](auto const& a, auto const& b) { return a.version < b.version; };
    std::sort(page.rows.begin(), page.rows.end(), by_version);
    if (auto const ok = apply(std::move(page), at.now); !ok) return ok;
    floor_ = saved.floor;
    std::sort(saved.removed.begin(), saved.removed.end(), by_version);
    for (auto& gone : saved.removed) {
        if (gone.version <= floor_ || gone.version > version_ || rows_.count(gone.id) != 0) continue;
        std::int64_t const passed = std::clamp<std::int64_t>(at.unix_ms - gone.removed_ms, 0, 86'400'000);
        bury(std::move(gone), at.now - std::chrono::milliseconds{passed});
    }
    return {};
}

PEERKIT_DECL void node_table::raise_floor(std::uint64_t to) {
    while (!removed_.empty() && removed_.begin()->first <= to) forget_oldest();
    floor_ = std::max(floor_, to);
}

PEERKIT_DECL void node_table::write_all(bool follows, std::vector<durable_change>& to) const {
    to.emplace_back(table_reset{epoch_});
    for_each([&](node_row const& row) { to.emplace_back(row_put{row}); });
    for_each_removed([&](tombstone const& gone) { to.emplace_back(row_removed{gone}); });
    to.emplace_back(table_at{epoch_, version_, floor_, follows});
}

PEERKIT_DECL node_listing node_table::list(node_query const& query) const {
    node_listing page;
    for_each_behind(query.after, [&](node_row const& row) { return page.offer(row, query); });
    return page;
}

PEERKIT_DECL std::string node_table::name_key(std::string_view domain, std::string_view name) {
    std::string key;
    key.reserve(domain.size() + 1 + name.size());
    return key.append(name).append(1, ' ').append(domain);
}

PEERKIT_DECL std::size_t node_table::place_of(std::string_view domain) noexcept {
    word_hash hash{0};
    hash.part(as_bytes(domain));
    return hash.value() % domains;
}

PEERKIT_DECL result<void> node_table::check_order(change_page const& page) noexcept {
    std::uint64_t last = page.since;
    for (auto const& row : page.rows) {
        if (row.version <= last || row.version > page.to) {
            return fail(registry_error::malformed, row.version, "version of a row");
        }
        last = row.version;
    }
    last = page.since;
    for (auto const& gone : page.removed) {
        if (gone.version <= last || gone.version > page.to) {
            return fail(registry_error::malformed, gone.version, "version of a removal");
        }
        last = gone.version;
    }
    return page.to < page.since ? fail(registry_error::malformed, page.to, "version") : result<void>{};
}

PEERKIT_DECL node_row const* node_table::store(node_row&& row, row_map::iterator found) {
    if (auto const gone = removed_ids_.find(row.id); gone != removed_ids_.end()) exhume(removed_.find(gone->second));
    if (found == rows_.end()) {
        found = rows_.try_emplace(row.id).first;
    } else {
        unlink(found);
    }
    found->second.row = std::move(row);
    found->second.hash = found->second.row.content_hash();
    hash_ += found->second.hash;
    if (found->second.row.status == node_status::online) ++online_;
    changed_[place_of(found->second.row.domain)] = version_;
    versions_[found->second.row.version] = found;
    names_.erase(found); // whoever has the same name
    names_.insert(found);
    return &found->second.row;
}

PEERKIT_DECL void node_table::unlink(row_map::iterator at) {
    hash_ -= at->second.hash;
    if (at->second.row.status == node_status::online) --online_;
    changed_[place_of(at->second.row.domain)] = version_;
    versions_.erase(at->second.row.version);
    // While pages of changes arrive, another node may have got the name before this one is heard to have lost it.
    auto const name = names_.find(at);
    if (name != names_.end() && *name == at) names_.erase(name);
}

PEERKIT_DECL void node_table::erase(row_map::iterator at) {
    unlink(at);
    rows_.erase(at);
}

PEERKIT_DECL tombstone const* node_table::bury(tombstone&& gone, time_point now) {
    if (auto const old = removed_ids_.find(gone.id); old != removed_ids_.end()) exhume(removed_.find(old->second));
    std::uint64_t const version = gone.version;
    removed_ids_[gone.id] = version;
    removed_names_[name_key(gone.domain, gone.name)] = version;
    auto const at = removed_.insert_or_assign(version, held_removal{std::move(gone), now}).first;
    while (removed_.size() > std::max<std::size_t>(caps_.max_removals, 1)) forget_oldest();
    return &at->second.gone;
}

PEERKIT_DECL void node_table::exhume(removal_map::iterator at) {
    tombstone const& gone = at->second.gone;
    auto const name = removed_names_.find(name_key(gone.domain, gone.name));
    if (name != removed_names_.end() && name->second == at->first) removed_names_.erase(name);
    removed_ids_.erase(gone.id);
    removed_.erase(at);
}

PEERKIT_DECL void node_table::forget_oldest() {
    floor_ = std::max(floor_, removed_.begin()->first);
    exhume(removed_.begin());
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
