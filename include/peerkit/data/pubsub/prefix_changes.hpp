// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compares two versions of a member's announced subscriptions.
#ifndef PEERKIT_DATA_PUBSUB_PREFIX_CHANGES_HPP
#define PEERKIT_DATA_PUBSUB_PREFIX_CHANGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The multiset difference between the prefixes in two lists of `subscription_announcement`s. The parts may be in any
/// order, and those in both lists are not parsed. A malformed part has no prefixes.
class prefix_changes {
public:
    using sorted_texts = std::vector<std::string_view>;

    /// The results are views of the parts.
    prefix_changes(std::span<bytes const> before, std::span<bytes const> after) {
        sorted_texts const old_parts = sorted(before), new_parts = sorted(after);
        sorted_texts const old_prefixes = prefixes_in(without(old_parts, new_parts));
        sorted_texts const new_prefixes = prefixes_in(without(new_parts, old_parts));
        added = without(new_prefixes, old_prefixes);
        removed = without(old_prefixes, new_prefixes);
    }

    sorted_texts added, removed;

private:
    [[nodiscard]] static sorted_texts sorted(std::span<bytes const> parts) {
        sorted_texts texts;
        texts.reserve(parts.size());
        for (bytes const& part : parts) texts.push_back(as_text(part));
        std::ranges::sort(texts);
        return texts;
    }
    [[nodiscard]] static sorted_texts without(sorted_texts const& texts, sorted_texts const& excluded) {
        sorted_texts rest;
        std::ranges::set_difference(texts, excluded, std::back_inserter(rest));
        return rest;
    }
    [[nodiscard]] static sorted_texts prefixes_in(sorted_texts const& parts) {
        sorted_texts prefixes;
        for (std::string_view const part : parts) {
            if (auto const announcement = wire::detail::subscription_announcement::parse(as_bytes(part)))
                prefixes.insert(prefixes.end(), announcement->prefixes.begin(), announcement->prefixes.end());
        }
        if (!std::ranges::is_sorted(prefixes)) std::ranges::sort(prefixes); // a subscriber sorts each part
        return prefixes;
    }
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
