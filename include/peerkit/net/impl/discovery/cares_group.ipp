// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/discovery/cares_group.hpp.
#ifndef PEERKIT_NET_IMPL_DISCOVERY_CARES_GROUP_IPP
#define PEERKIT_NET_IMPL_DISCOVERY_CARES_GROUP_IPP

#include <peerkit/net/detail/discovery/cares_group.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<std::shared_ptr<cares_group>> cares_group::open(asio::any_io_executor const& executor,
                                                                    cares_options const& options) {
    auto servers = detail::parse_name_servers(options.servers, options.port);
    if (!servers) return fail(servers.error());
    if (servers->empty()) *servers = detail::name_servers_of(text_of(options.resolv_conf), options.port);
    std::shared_ptr<cares_group> made{new cares_group{executor, options.server_timeout}};
    for (detail::name_server const& one : *servers) {
        auto channel = cares_channel::open(executor, options, one);
        if (!channel) return fail(channel.error());
        made->channels_.push_back(std::move(*channel));
    }
    return made;
}

PEERKIT_DECL std::string cares_group::text_of(std::string const& path) {
    std::string text = path.empty() ? sys::name_servers_of_interfaces() : "";
    if (!text.empty()) return text;
    std::ifstream in{std::filesystem::path{as_u8string(path.empty() ? "/etc/resolv.conf" : path)}, std::ios::binary};
    text.resize(std::size_t{64} << 10U);
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(std::max<std::streamsize>(in.gcount(), 0)));
    return text;
}

PEERKIT_DECL void cares_group::ask_next(std::shared_ptr<question> const& of) {
    cares_channel& server = *channels_[of->asked++];
    ++of->open;
    if (of->asked < channels_.size()) {
        of->silence.expires_after(timeout_);
        of->silence.async_wait([weak = weak_from_this(), of](asio::error_code const& ended) {
            auto const self = weak.lock();
            if (self && !ended && of->then && of->asked < self->channels_.size()) self->ask_next(of);
        });
    }
    server.ask(of->name.c_str(), of->type,
               [weak = weak_from_this(), of](int status, byte_view reply) { on_end(weak.lock(), of, status, reply); });
}

PEERKIT_DECL void cares_group::on_end(std::shared_ptr<cares_group> const& self, std::shared_ptr<question> const& of,
                                      int status, byte_view reply) {
    --of->open;
    if (!of->then) return; // another server was quicker
    bool const stopped = !self || status == ARES_ECANCELLED || status == ARES_EDESTRUCTION;
    bool const answered = status == ARES_SUCCESS || status == ARES_ENOTFOUND || status == ARES_ENODATA;
    if (!stopped && !answered) {
        if (of->failure == ARES_ETIMEOUT) of->failure = status;
        if (of->asked < self->channels_.size()) return self->ask_next(of);
        if (of->open != 0) return;
        status = of->failure;
    }
    of->silence.cancel();
    if (self) --self->under_way_;
    std::exchange(of->then, nullptr)(status, reply);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
