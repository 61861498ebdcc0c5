// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads what the API server of Kubernetes answers about EndpointSlices.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENDPOINT_SLICES_HPP
#define PEERKIT_DISCOVERY_DETAIL_ENDPOINT_SLICES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/error.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// The pods of one service, collected from the pages of a list.
class endpoint_slices {
public:
    static constexpr std::size_t most_pods = 4096; ///< further ones are left out

    /// @param port_name the port of the service that nodes use
    /// @param port for slices without that port
    endpoint_slices(std::string port_name, std::uint16_t port) : port_name_{std::move(port_name)}, port_{port} {}

    /// Adds the pods of a page, except those that terminate. Returns the token of the next page; empty for the last.
    /// @par Errors `not_json`, `other_document`
    [[nodiscard]] PEERKIT_DECL result<std::string> read_page(std::string const& body);

    /// Returns one candidate for each pod, with its addresses of both families.
    [[nodiscard]] std::vector<candidate> take() noexcept { return std::move(pods_); }

    std::size_t slices = 0;       ///< read so far
    std::size_t without_port = 0; ///< slices with pods, but without the port of that name
    std::size_t left_out = 0;     ///< endpoints with a host name or a wrong address, or beyond the limit
    /// The ports of the last slice that counts towards `without_port`, by name.
    std::map<std::string, std::uint64_t> other_ports;

private:
    struct reader;

    std::string port_name_;
    std::uint16_t port_;
    std::vector<candidate> pods_;
    std::unordered_map<std::string, std::size_t> places_; ///< in `pods_`, by the uid of the pod or else by the address
};

/// Returns the message of an answer that refuses a request, as one printable line; empty if it has none.
[[nodiscard]] PEERKIT_DECL std::string status_message(std::string const& body);

} // namespace discovery
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/endpoint_slices.ipp>
#endif

#endif
