// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/list_server.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_LIST_SERVER_IPP
#define PEERKIT_DATA_MAPS_PARTITION_LIST_SERVER_IPP

#include <peerkit/data/maps/partition/list_server.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void list_server::handle(group::request const& request, msg::list_keys_request const& message) {
    if (auto const listable = handoff_.check_listable(message.view); !listable)
        return group_.reject(request.id, listable.error());

    bool const is_export = request.kind == request_kind::export_keys;
    std::uint64_t const now = store_.clock().now();
    struct head {
        record version;
        replica const* source;
    };
    std::map<record_key, head> heads; // each partition's next key
    auto const advance = [&](replica const& source, record_key first) {
        source.index().for_each(first, [&](record const& candidate) {
            // Counters sort after all values, so either condition marks the end of a listing.
            if (!is_export && (candidate.key.is_counter || !candidate.key.text.starts_with(message.prefix)))
                return false;
            bool const is_listed =
                is_export ? backup_entry::includes(candidate, now) : presence_.value_of(source, candidate).has_value();
            if (is_listed) heads.emplace(candidate.key, head{candidate, &source});
            return !is_listed;
        });
    };
    record_key const first =
        is_export ? backup_entry::decode_key(message.first) : record_key{std::max(message.prefix, message.first)};
    for (std::size_t i = 0; i < partition_count; ++i) {
        replica const* const local = store_.find(i);
        if (local != nullptr && placement_.is_primary(i)) advance(*local, first);
    }

    msg::key_page_builder page{group::begin_response()};
    auto const add = [&](head const& next) {
        if (!is_export) return page.add(next.version.key.text, next.source->value_of(next.version));
        auto const [key, value] = backup_entry::encode(next.version);
        return page.add(key, value);
    };
    for (std::uint64_t count = 0; count < message.limit && !heads.empty(); ++count) {
        auto const [key, smallest] = *heads.begin();
        if (!add(smallest)) break;
        heads.erase(heads.begin());
        advance(*smallest.source, {msg::key_after(key.text), key.is_counter});
    }
    group_.node().respond(request.id, page.finish(/*has_more=*/!heads.empty()));
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
