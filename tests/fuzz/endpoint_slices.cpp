// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the answers of Kubernetes: each pod that is read can be contacted, and each text can be printed.
#include <peerkit/core/explain.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/endpoint_slices.hpp>

#include <cstddef>
#include <cstdint>
#include <string>

#include <support/script.hpp>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using tests::require;
    std::string const body{reinterpret_cast<char const*>(data), size};
    std::string const message = peerkit::discovery::status_message(body);
    require(peerkit::printable(message) == message);

    peerkit::discovery::endpoint_slices once{"gossip", 7000}, twice = once;
    bool const is_list = once.read_page(body).has_value();
    for (int i = 0; i < 2; ++i) require(twice.read_page(body).has_value() == is_list);
    auto const pods = once.take();
    require(pods == twice.take() && (is_list || pods.empty()));
    for (peerkit::discovery::candidate const& one : pods) {
        require(!one.addresses.empty());
        for (auto const& there : one.addresses)
            require(there.port != 0 && peerkit::discovery::is_unicast(there.address));
    }
    return 0;
}
