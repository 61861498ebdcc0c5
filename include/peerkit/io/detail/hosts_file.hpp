// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Adds the addresses in the hosts file to what DNS returns.
#ifndef PEERKIT_IO_DETAIL_HOSTS_FILE_HPP
#define PEERKIT_IO_DETAIL_HOSTS_FILE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/file_read.hpp>
#include <peerkit/io/resolver.hpp>
#include <peerkit/sys/file.hpp>
#include <peerkit/sys/names.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// What the hosts file lists for one lookup.
///
/// Its addresses supplement those from DNS instead of overriding them. Containers and Debian machines list their own
/// host name in the file, which would otherwise hide the peers that share the name in DNS.
struct hosts_entry {
    /// How long a lookup that needs only one address waits for DNS if the file has the name.
    static constexpr duration dns_timeout = std::chrono::milliseconds{500};

    std::vector<ip_address> addresses{};

    /// Returns the time limit for DNS.
    [[nodiscard]] duration limit(discovery::resolve_name const& request) const noexcept {
        duration const bound = lookup_bound(request);
        return addresses.empty() || request.needs_all ? bound : std::min(bound, dns_timeout);
    }
    /// Returns the answer of DNS plus these addresses, or these and the failure of DNS. Cancellation stays an error.
    [[nodiscard]] result<discovery::resolved> add_to(result<discovery::resolved> answer) const {
        bool const is_cancelled = !answer && answer.error() == discovery::discovery_error::unavailable &&
                                  answer.error().position() == ECANCELED;
        if (addresses.empty() || is_cancelled) return answer;
        if (!answer) {
            discovery::resolved without_dns;
            if (answer.error() != discovery::discovery_error::unresolved) without_dns.dns_failure = answer.error();
            answer = std::move(without_dns);
        }
        std::vector<ip_address>& all = answer->addresses;
        for (ip_address const& address : addresses) {
            if (std::find(all.begin(), all.end(), address) == all.end()) all.push_back(address);
        }
        return answer;
    }
};

/// An index of a hosts(5) file, which is read again when it changes. A missing file is empty. Not thread-safe.
class hosts_file {
public:
    /// The rest of a larger file is ignored.
    static constexpr std::size_t max_bytes = std::size_t{4} << 20U;

    hosts_file() = default;
    explicit hosts_file(std::string path) : path_{std::move(path)} {}

    /// Returns the addresses of a name or alias. Case and a final dot do not matter.
    [[nodiscard]] hosts_entry find(std::string_view name, discovery::address_families families) {
        if (auto const stamp = stamp_of(path_); stamp != stamp_) {
            stamp_ = stamp;
            index(read());
        }
        hosts_entry entry;
        for (auto [at, end] = addresses_.equal_range(key_of(name)); at != end; ++at) {
            bool const is_v4 = at->second.family() == ip_family::v4;
            if (families != (is_v4 ? discovery::address_families::v6 : discovery::address_families::v4))
                entry.addresses.push_back(at->second);
        }
        return entry;
    }

private:
    [[nodiscard]] static std::string key_of(std::string_view name) {
        if (name.ends_with('.')) name.remove_suffix(1);
        return peerkit::detail::to_lower(std::string{name});
    }
    /// Removes the first word from a line and returns it; empty at the end of the line.
    [[nodiscard]] static std::string_view take_word(std::string_view& line) noexcept {
        line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
        std::string_view const word = line.substr(0, line.find_first_of(" \t\r"));
        line.remove_prefix(word.size());
        return word;
    }

    [[nodiscard]] std::string read() const {
        sys::file file;
        sys::file_state state;
        if (!open_file(path_, file, state)) return {};
        std::string text(static_cast<std::size_t>(std::min<std::uint64_t>(state.size(), max_bytes)), '\0');
        std::size_t size = 0;
        while (size < text.size()) {
            std::size_t got = 0;
            if (file.read(std::as_writable_bytes(std::span{text}).subspan(size), got) != 0 || got == 0) break;
            size += got;
        }
        text.resize(size);
        if (size < state.size()) text.resize(text.rfind('\n') + 1); // half a line could name another host
        return text;
    }
    void index(std::string_view text) {
        addresses_.clear();
        text.remove_prefix(byte_order_mark(text));
        while (!text.empty()) {
            std::string_view line = text.substr(0, text.find('\n'));
            text.remove_prefix(std::min(line.size() + 1, text.size()));
            line = line.substr(0, line.find('#'));
            auto const address = ip_address::parse(take_word(line));
            if (!address || address->is_unspecified()) continue; // ad blockers list names as 0.0.0.0
            for (auto name = take_word(line); !name.empty(); name = take_word(line))
                addresses_.emplace(key_of(name), *address);
        }
    }

    std::string path_ = sys::hosts_file_path();
    std::optional<discovery::file_stamp> stamp_;
    std::multimap<std::string, ip_address> addresses_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
