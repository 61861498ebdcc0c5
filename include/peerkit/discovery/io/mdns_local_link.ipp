// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/mdns_local_link.hpp.
#ifndef PEERKIT_DISCOVERY_IO_MDNS_LOCAL_LINK_IPP
#define PEERKIT_DISCOVERY_IO_MDNS_LOCAL_LINK_IPP

#include <peerkit/net/mdns_local_link.hpp>

#include <algorithm>
#include <iterator>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

/// A `local_link` that uses multicast DNS (RFC 6762 and 6763).
class mdns_local_link final : public local_link {
public:
    /// Makes a link. Sockets are opened when it is used.
    mdns_local_link(asio::any_io_executor executor, std::shared_ptr<stop_state> stop, mdns_presence how)
        : how_{std::move(how)} {
        if (auto rng = crypto::secure_rng::make()) {
            link_ = mdns_link::make(std::move(executor), std::move(stop), std::move(*rng), how_.link);
        }
    }

    /// Restricts the link to the node's listen address, as `mdns_link::restrict_to` does.
    void restrict_to(ip_address const& listening) override {
        if (link_) link_->restrict_to(listening);
    }
    /// Looks for services on the link, as `mdns_link::browse` does.
    [[nodiscard]] asio::awaitable<result<discovery::service_instances>> browse(
        std::shared_ptr<stop_state> stop, discovery::browse_services wanted) override {
        if (!link_) return no_rng();
        return link_->browse(std::move(stop), std::move(wanted));
    }
    /// Publishes the node, unless `mdns_presence::publish` is false.
    [[nodiscard]] result<void> publish(node_id const& id, description const& self) override {
        if (!how_.publish) return {};
        if (!link_) return fail(discovery::discovery_error::unavailable, ENOSYS, "random numbers");
        discovery::mdns_publication what;
        what.service = how_.service;
        what.port = self.gossip_port;
        auto const is_shared = [this](std::string_view key) { return std::ranges::count(how_.share, key) != 0; };
        discovery::mdns_facts facts{.id = id, .gossip_port = self.gossip_port, .network = how_.network};
        if (is_shared("api")) facts.api_port = self.api_port;
        if (is_shared("name")) facts.name = self.name;
        if (is_shared("version")) facts.version = self.version;
        std::ranges::copy_if(self.labels, std::back_inserter(facts.labels), is_shared, &label::key);
        what.text = discovery::mdns_text(facts);
        if (published_ && port_ == what.port) {
            if (text_ == what.text) return {};
            // The same instance says something else: it keeps its name.
            if (auto const said = link_->set_text(*published_, what.text); !said) return said;
        } else {
            auto const made = link_->publish(what);
            if (!made) return fail(made.error());
            if (published_) link_->withdraw(*published_);
            published_ = *made;
        }
        port_ = what.port;
        text_ = std::move(what.text);
        return {};
    }

private:
    [[nodiscard]] static asio::awaitable<result<discovery::service_instances>> no_rng() {
        co_return fail(discovery::discovery_error::unavailable, ENOSYS, "random numbers");
    }

    mdns_presence how_;
    std::shared_ptr<mdns_link> link_;
    std::optional<mdns_link::publication_id> published_;
    std::uint16_t port_ = 0;        ///< as published
    std::vector<std::string> text_; ///< as published
};

} // namespace detail

PEERKIT_DECL local_link_maker mdns_on_link(mdns_presence how) {
    return [how = std::move(how)](asio::any_io_executor executor, std::shared_ptr<stop_state> stop) {
        return std::make_shared<detail::mdns_local_link>(std::move(executor), std::move(stop), how);
    };
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
