// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Handlers by prefix, which may come and go while they are called.
#ifndef PEERKIT_DATA_DETAIL_PREFIX_HANDLERS_HPP
#define PEERKIT_DATA_DETAIL_PREFIX_HANDLERS_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Any number of handlers for each prefix.
template <typename Handler>
class prefix_handlers {
public:
    using ticket = std::weak_ptr<Handler const>;

    [[nodiscard]] bool empty() const noexcept { return by_prefix_.empty(); }
    ticket add(std::string const& prefix, Handler handler) {
        ++lengths_[prefix.size()];
        return by_prefix_[prefix].emplace_back(std::make_shared<Handler const>(std::move(handler)));
    }
    /// Returns true if it was the last one of its prefix.
    bool remove(std::string const& prefix, ticket const& which) {
        auto const removed = which.lock(); // its destructor may remove another one
        auto const found = by_prefix_.find(prefix);
        std::erase(found->second, removed);
        if (--lengths_[prefix.size()] == 0) lengths_.erase(prefix.size());
        if (!found->second.empty()) return false;
        by_prefix_.erase(found);
        return true;
    }

    /// The handlers of exactly this prefix.
    [[nodiscard]] std::vector<ticket> of(std::string_view prefix) const {
        auto const found = by_prefix_.find(prefix);
        if (found == by_prefix_.end()) return {};
        return {found->second.begin(), found->second.end()};
    }
    /// The handlers of all prefixes of a text.
    [[nodiscard]] std::vector<ticket> matching(std::string_view text) const {
        std::vector<ticket> found;
        for (auto const& [length, count] : lengths_) {
            if (length > text.size()) break;
            for (ticket& one : of(text.substr(0, length))) found.push_back(std::move(one));
        }
        return found;
    }

private:
    std::map<std::string, std::vector<std::shared_ptr<Handler const>>, std::less<>> by_prefix_;
    std::map<std::size_t, std::size_t> lengths_; ///< how many handlers have a prefix of each length
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
