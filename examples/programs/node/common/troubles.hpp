// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What keeps the node from its peers, with what to do about it.
#ifndef PEERKIT_NODE_TROUBLES_HPP
#define PEERKIT_NODE_TROUBLES_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/node/trouble.hpp>

#include <string>
#include <vector>

namespace node_program {

/// "192.0.2.7:9000 uses another network key; give both nodes the same --network-key-file"
std::string advice_on(peerkit::node::trouble const& what);
/// The same for a notice about a trouble; for any other notice nothing.
std::string advice_on(peerkit::discovery::notice const& told);

/// Warnings of the strategies, such as a host name that does not resolve: those of the last search that has ended.
class discovery_warnings {
public:
    void search_began() { coming_.clear(); }
    void search_ended() { last_ = coming_; }
    void take(peerkit::discovery::notice const& told);
    [[nodiscard]] std::vector<std::string> const& last() const noexcept { return last_; }

private:
    static constexpr std::size_t most = 16;
    std::vector<std::string> coming_, last_;
};

} // namespace node_program

#endif
