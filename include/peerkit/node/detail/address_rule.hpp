// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The host's rule about addresses, as candidates and members are measured by it.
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
namespace node {

/// One `dial_rule` for all addresses, wherever they come from. A member may be contacted where the rule allows an
/// address that members tell of (`provenance::gossip`), and where it has allowed a candidate: a rule that admits listed
/// addresses only also admits the members that are found there. Not thread safe.
class address_rule {
public:
    /// Addresses of candidates that are remembered. Further ones take the place of the oldest.
    static constexpr std::size_t most = 1024;

    explicit address_rule(dial_rule rule) : rule_{std::move(rule)} {}

    [[nodiscard]] PEERKIT_DECL bool allows_candidate(ip_endpoint const& there, discovery::provenance from);
    [[nodiscard]] PEERKIT_DECL bool allows_member(ip_endpoint const& there) const;
    /// Whether a candidate's address was allowed since the last call that members' addresses may have been refused for.
    [[nodiscard]] bool take_news() noexcept { return std::exchange(news_, false); }

private:
    dial_rule rule_;
    std::vector<ip_endpoint> allowed_;
    std::size_t next_ = 0;
    bool news_ = false;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/address_rule.ipp>
#endif

#endif
