// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Generates Tailscale status documents of any size.
#ifndef PEERKIT_BENCH_SUPPORT_TAILSCALE_WRITER_HPP
#define PEERKIT_BENCH_SUPPORT_TAILSCALE_WRITER_HPP

#include <peerkit/core/rng.hpp>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string>
#include <vector>

namespace synthetic {

/// Writes documents as Go's encoder does for `tailscale status --json`: all fields, in order, indented by two.
/// Every second peer is called tw-node..., four of five are online, one of seven carries capabilities, and
/// one of three has the tag "tag:db".
class tailscale_writer {
public:
    [[nodiscard]] std::string write(std::size_t peers) {
        text_.clear();
        open("{");
        line("\"Version\": \"1.102.4-t000000000-g000000000\"");
        line("\"TUN\": true");
        line("\"BackendState\": \"Running\"");
        line("\"HaveNodeKey\": true");
        line("\"AuthURL\": \"\"");
        list("TailscaleIPs", {"100.64.0.1", "fd7a:115c:a1e0::1"});
        open("\"Self\": {");
        node(0, "self");
        close("}");
        list("Health", {});
        line("\"MagicDNSSuffix\": \"tail0abcd.ts.net\"");
        open("\"CurrentTailnet\": {");
        line("\"Name\": \"example.com\"");
        line("\"MagicDNSSuffix\": \"tail0abcd.ts.net\"");
        line("\"MagicDNSEnabled\": true");
        close("}");
        line("\"CertDomains\": null");
        open("\"Peer\": {");
        for (std::size_t i = 1; i <= peers; ++i) {
            open("\"nodekey:" + hex(64) + "\": {");
            node(i, i % 2 == 0 ? "tw-node" : "desktop");
            close("}");
        }
        close("}");
        open("\"User\": {");
        open("\"1000000000000001\": {");
        line("\"ID\": 1000000000000001");
        line("\"LoginName\": \"someone@example.com\"");
        line("\"DisplayName\": \"Some One\"");
        close("}");
        close("}");
        line("\"ClientVersion\": null");
        close("}");
        return text_;
    }

private:
    void node(std::size_t i, char const* prefix) {
        std::string const number = std::to_string(i), name = std::string{prefix} + number;
        std::string const v4 = "100." + std::to_string(64 + i / 65536) + "." + std::to_string(i / 256 % 256) + "." +
                               std::to_string(i % 256);
        char v6_text[40];
        std::snprintf(v6_text, sizeof v6_text, "fd7a:115c:a1e0::%zx:%zx", 1 + i / 65536, i % 65536);
        std::string const v6 = v6_text;
        bool const online = i == 0 || uniform(rng_, std::uint64_t{5}) != 0;
        bool const active = online && uniform(rng_, std::uint64_t{4}) == 0;
        bool const capable = uniform(rng_, std::uint64_t{100}) < 15;
        text("ID", "n" + hex(10) + "CNTRL");
        line("\"NodeID\": " + std::to_string(1000000000000000 + i));
        text("PublicKey", "nodekey:" + hex(64));
        text("HostName", name);
        text("DNSName", name + ".tail0abcd.ts.net.");
        text("OS", i % 3 == 0 ? "macOS" : "linux");
        line("\"UserID\": 1000000000000001");
        list("TailscaleIPs", {v4, v6});
        list("AllowedIPs", {v4 + "/32", v6 + "/128"});
        if (i % 3 == 1) list("Tags", {"tag:db", "tag:prod"});
        if (i == 0) {
            list("Addrs", {"192.0.2.1:41641"});
        } else {
            line("\"Addrs\": null");
        }
        text("CurAddr", active ? "203.0.113.7:41641" : "");
        text("Relay", "fra");
        text("PeerRelay", "");
        line("\"RxBytes\": " + std::to_string(active ? rng_() >> 30U : 0));
        line("\"TxBytes\": " + std::to_string(active ? rng_() >> 30U : 0));
        text("Created", "2026-01-02T03:04:05.123456789Z");
        text("LastWrite", active ? "2026-08-22T10:11:12.123456789Z" : "0001-01-01T00:00:00Z");
        text("LastSeen", online ? "0001-01-01T00:00:00Z" : "2026-08-20T01:02:03.4Z");
        text("LastHandshake", active ? "2026-08-22T10:11:00.5Z" : "0001-01-01T00:00:00Z");
        flag("Online", online);
        flag("ExitNode", false);
        flag("ExitNodeOption", false);
        flag("Active", active);
        list("PeerAPIURL", {"http://" + v4 + ":37413", "http://[" + v6 + "]:37413"});
        line("\"TaildropTarget\": 1");
        text("NoFileSharingReason", "");
        if (capable) {
            list("Capabilities", {"https://tailscale.com/cap/is-admin", "https://tailscale.com/cap/ssh"});
            open("\"CapMap\": {");
            line("\"https://tailscale.com/cap/is-admin\": null");
            line("\"https://tailscale.com/cap/ssh\": null");
            list("tailnet-display-name", {"example.com"});
            close("}");
        }
        flag("InNetworkMap", true);
        flag("InMagicSock", true);
        flag("InEngine", active);
        text("KeyExpiry", "2027-03-28T04:07:50Z");
    }

    void separate() {
        if (!text_.empty() && text_.back() != '{' && text_.back() != '[') text_.push_back(',');
        if (!text_.empty()) text_.push_back('\n');
        text_.append(2 * depth_, ' ');
    }
    void line(std::string const& written) {
        separate();
        text_.append(written);
    }
    void open(std::string const& written) {
        line(written);
        ++depth_;
    }
    void close(char const* written) {
        --depth_;
        text_.push_back('\n');
        text_.append(2 * depth_, ' ').append(written);
    }
    void text(std::string const& key, std::string const& value) { line("\"" + key + "\": \"" + value + "\""); }
    void flag(std::string const& key, bool value) { line("\"" + key + (value ? "\": true" : "\": false")); }
    void list(std::string const& key, std::vector<std::string> const& values) {
        if (values.empty()) return line("\"" + key + "\": []");
        open("\"" + key + "\": [");
        for (std::string const& value : values) line("\"" + value + "\"");
        close("]");
    }
    std::string hex(std::size_t digits) {
        std::string made;
        while (made.size() < digits) made.push_back("0123456789abcdef"[uniform(rng_, std::uint64_t{16})]);
        return made;
    }

    peerkit::seeded_rng rng_{20260822};
    std::string text_;
    std::size_t depth_ = 0;
};

} // namespace synthetic

#endif
