// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes members as targets for Prometheus's HTTP service discovery.
#ifndef PEERKIT_NODE_DETAIL_SCRAPE_TARGET_WRITER_HPP
#define PEERKIT_NODE_DETAIL_SCRAPE_TARGET_WRITER_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Writes the JSON list that `http_sd_configs` reads.
class scrape_target_writer {
public:
    explicit scrape_target_writer(std::size_t expected_targets) {
        out_.reserve(400 * expected_targets);
        out_.open('[');
    }

    /// `roles` and `labels` may be those of a `description` or of a `wire::record_view`.
    template <typename Roles, typename Labels>
    [[gnu::flatten]] void add(ip_endpoint const& target, node_id const& id, std::string_view name,
                              std::string_view version, Roles const& roles, Labels const& labels) {
        out_.open('{').key("targets").open('[').value(target).close(']').key("labels").open('{');
        out_.field("__meta_peerkit_name", name).key("__meta_peerkit_id").hex(id.bytes);
        out_.field("__meta_peerkit_version", version);
        roles_.resize(1);
        for (std::string_view const role : roles) roles_.append(role).push_back(',');
        out_.field("__meta_peerkit_roles", roles_);
        for (auto label = labels.begin(); label != labels.end(); ++label) {
            auto const& [key, value] = *label;
            // "a-b" and "a.b" get the same name, and the first one wins.
            auto const collides = [own = std::string_view{key}](auto const& earlier) {
                return std::ranges::equal(earlier.key, own, {}, in_label_name, in_label_name);
            };
            if (std::any_of(labels.begin(), label, collides)) continue;
            if (label_name_.size() < label_prefix.size() + key.size())
                label_name_.resize(label_prefix.size() + key.size());
            std::ranges::transform(key, label_name_.data() + label_prefix.size(), in_label_name);
            out_.field({label_name_.data(), label_prefix.size() + key.size()}, value);
        }
        out_.close('}').close('}');
    }
    [[nodiscard]] std::string text() && { return std::move(out_.close(']')).text(); }

private:
    static constexpr std::string_view label_prefix = "__meta_peerkit_label_";
    static constexpr auto in_label_name = [](char c) { return peerkit::detail::is_alphanumeric(c) ? c : '_'; };

    json_writer out_;
    // Reused, so that a target needs no allocation.
    std::string roles_{","};
    std::string label_name_{label_prefix};
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
