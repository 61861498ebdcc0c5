// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The HTTP operations on one key or counter of a map.
#ifndef PEERKIT_HTTP_API_DETAIL_KEY_REQUEST_HPP
#define PEERKIT_HTTP_API_DETAIL_KEY_REQUEST_HPP

#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http_api/detail/attached_map.hpp>

#include <cstddef>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Each operation reads its parameters and responds, now or later. It keeps no reference to this object.
class key_request {
public:
    key_request(attached_map map, std::string_view key, std::string_view body, parameter_reader parameters,
                http_responder to)
        : map_{std::move(map)}, key_{key}, body_{body}, parameters_{std::move(parameters)}, to_{std::move(to)} {}

    PEERKIT_DECL void get();
    PEERKIT_DECL void set();
    PEERKIT_DECL void erase();
    PEERKIT_DECL void ttl();
    PEERKIT_DECL void expire();
    PEERKIT_DECL void count();
    PEERKIT_DECL void add();
    PEERKIT_DECL void erase_counter();

private:
    static constexpr std::size_t max_ttl_seconds = 1'000'000'000;
    static constexpr duration confirm_timeout = std::chrono::seconds{10};

    /// Both respond with the reason before they return false.
    /// @{
    [[nodiscard]] PEERKIT_DECL bool check_parameters();
    [[nodiscard]] PEERKIT_DECL bool check_readable();
    /// @}
    /// Returns a completion handler that responds with `format(value)`, or with the error.
    template <typename T, typename Format>
    [[nodiscard]] auto respond_with(Format format);
    /// Calls `apply(replicated)` and confirms it, or `apply(partitioned, handler)`.
    template <typename Apply>
    void write(Apply apply);

    attached_map map_;
    std::string_view key_, body_;
    parameter_reader parameters_;
    http_responder to_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/key_request.ipp>
#endif

#endif
