// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/partition/list_server.hpp.
#ifndef PEERKIT_DATA_IMPL_PARTITION_LIST_SERVER_IPP
#define PEERKIT_DATA_IMPL_PARTITION_LIST_SERVER_IPP

#include <peerkit/data/detail/partition/list_server.hpp>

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

    struct head {
        std::string_view value;
        replica const* source;
    };
    std::map<std::string_view, head> heads; // each partition's next key
    auto const advance = [&](replica const& source, std::string_view first) {
        source.index().for_each({first}, [&](record const& candidate) {
            // Counters sort after all values, so either condition marks the end of the range.
            if (candidate.key.is_counter || !candidate.key.text.starts_with(message.prefix)) return false;
            auto const value = presence_.value_of(source, candidate);
            if (value) heads.emplace(candidate.key.text, head{*value, &source});
            return !value; // skip expired and hidden values
        });
    };
    for (std::size_t i = 0; i < partition_count; ++i) {
        replica const* const local = store_.find(i);
        if (local != nullptr && placement_.is_primary(i)) advance(*local, std::max(message.prefix, message.first));
    }

    msg::key_page_builder page{group::begin_response()};
    for (std::uint64_t count = 0; count < message.limit && !heads.empty(); ++count) {
        auto const [key, smallest] = *heads.begin();
        if (!page.add(key, smallest.value)) break;
        heads.erase(heads.begin());
        advance(*smallest.source, msg::key_after(key));
    }
    group_.node().respond(request.id, page.finish(/*has_more=*/!heads.empty()));
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
