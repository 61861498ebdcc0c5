// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Applies the host's dial rule to the addresses of both candidates and members.
#ifndef PEERKIT_NODE_DETAIL_ADDRESS_RULE_HPP
#define PEERKIT_NODE_DETAIL_ADDRESS_RULE_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/node/candidate_gate.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// Wraps a `dial_rule`, whose verdict may depend on where an address came from. A member's address is allowed if the
/// rule accepts it with `provenance::gossip`, or has accepted it for a candidate. A rule that admits only a static list
/// therefore also admits the members found at those addresses. Not thread safe.
class address_rule {
public:
    /// How many allowed candidate addresses are remembered. A new one replaces the oldest.
    static constexpr std::size_t capacity = 1024;

    explicit address_rule(dial_rule rule) : rule_{std::move(rule)} {}

    [[nodiscard]] bool allows_candidate(ip_endpoint const& endpoint, discovery::provenance source) {
        if (!rule_(endpoint, source)) return false;
        if (source == discovery::provenance::gossip || was_allowed(endpoint)) return true;
        if (allowed_.size() < capacity)
            allowed_.push_back(endpoint);
        else
            allowed_[oldest_++ % capacity] = endpoint;
        has_changed_ = true;
        return true;
    }
    [[nodiscard]] bool allows_member(ip_endpoint const& endpoint) const {
        return was_allowed(endpoint) || rule_(endpoint, discovery::provenance::gossip);
    }
    /// Whether an address has been allowed since the last call. If so, refused member addresses need rechecking.
    [[nodiscard]] bool take_changed() noexcept { return std::exchange(has_changed_, false); }

private:
    [[nodiscard]] bool was_allowed(ip_endpoint const& endpoint) const noexcept {
        return std::find(allowed_.begin(), allowed_.end(), endpoint) != allowed_.end();
    }

    dial_rule rule_;
    std::vector<ip_endpoint> allowed_;
    std::size_t oldest_ = 0;
    bool has_changed_ = false;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
