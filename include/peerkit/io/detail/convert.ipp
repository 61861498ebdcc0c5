// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/detail/convert.hpp.
#ifndef PEERKIT_IO_DETAIL_CONVERT_IPP
#define PEERKIT_IO_DETAIL_CONVERT_IPP

#include <peerkit/io/detail/convert.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL ip_address from_asio(asio::ip::address const& from) noexcept {
    if (from.is_v4()) {
        auto const bytes = from.to_v4().to_bytes();
        return ip_address::from_bytes(std::as_bytes(std::span{bytes}));
    }
    auto const bytes = from.to_v6().to_bytes();
    return ip_address::from_bytes(std::as_bytes(std::span{bytes}));
}

PEERKIT_DECL asio::ip::address to_asio(ip_address const& from, bool mapped) noexcept {
    if (from.family() == ip_family::v6 || mapped) {
        asio::ip::address_v6::bytes_type bytes{};
        if (from.family() == ip_family::v6) {
            copy_bytes(from.bytes(), std::as_writable_bytes(std::span{bytes}));
        } else if (from.family() == ip_family::v4) {
            bytes[10] = bytes[11] = 0xff;
            copy_bytes(from.bytes(), std::as_writable_bytes(std::span{bytes}).subspan(12));
        }
        return asio::ip::address_v6{bytes};
    }
    asio::ip::address_v4::bytes_type bytes{};
    copy_bytes(from.bytes(), std::as_writable_bytes(std::span{bytes}));
    return asio::ip::address_v4{bytes};
}

PEERKIT_DECL std::chrono::steady_clock::time_point to_steady(time_point at) noexcept {
    return std::chrono::steady_clock::time_point{
        std::chrono::duration_cast<std::chrono::steady_clock::duration>(at.time_since_epoch())};
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
