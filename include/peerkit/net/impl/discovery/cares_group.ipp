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
        auto const udp = cares_channel::open(executor, options, one),
                   tcp = cares_channel::open(executor, options, one, true);
        if (!udp || !tcp) return fail(udp ? tcp.error() : udp.error());
        made->servers_.push_back({*udp, *tcp});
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
    std::size_t const index = of->asked++;
    ++of->open;
    wait_for_answer(of);
    servers_[index].udp->ask(
        of->name.c_str(), of->type, [weak = weak_from_this(), of, index](int status, byte_view reply) {
            auto const self = weak.lock();
            bool const is_truncated = reply.size() >= wire::dns_header_size &&
                                      wire::dns_header{0, load_big<std::uint16_t>(reply.data() + 2)}.is_truncated();
            if (self && of->then && is_truncated) return self->ask_over_tcp(of, index, status, reply);
            on_end(self, of, status, reply);
        });
}

PEERKIT_DECL void cares_group::ask_over_tcp(std::shared_ptr<question> const& of, std::size_t index, int status,
                                            byte_view part) {
    if (status == ARES_SUCCESS) of->part.assign(part.begin(), part.end());
    of->failure = needs_tcp;
    wait_for_answer(of);
    servers_[index].tcp->ask(of->name.c_str(), of->type, [weak = weak_from_this(), of](int ended, byte_view reply) {
        on_end(weak.lock(), of, ended, reply);
    });
}

PEERKIT_DECL void cares_group::wait_for_answer(std::shared_ptr<question> const& of) {
    if (of->asked == servers_.size() && of->part.empty()) return;
    of->silence.expires_after(timeout_);
    of->silence.async_wait([weak = weak_from_this(), of](asio::error_code const& ended) {
        auto const self = weak.lock();
        if (!self || ended || !of->then) return;
        if (!of->part.empty()) return answer(self.get(), *of, ARES_SUCCESS, of->part);
        if (of->asked < self->servers_.size()) self->ask_next(of);
    });
}

PEERKIT_DECL void cares_group::answer(cares_group* self, question& of, int status, byte_view reply) {
    of.silence.cancel();
    if (self != nullptr) --self->under_way_;
    std::exchange(of.then, nullptr)(status, reply);
}

PEERKIT_DECL void cares_group::on_end(std::shared_ptr<cares_group> const& self, std::shared_ptr<question> const& of,
                                      int status, byte_view reply) {
    --of->open;
    if (!of->then) return; // another server was quicker
    bool const stopped = !self || status == ARES_ECANCELLED || status == ARES_EDESTRUCTION;
    bool const answered = status == ARES_SUCCESS || status == ARES_ENOTFOUND || status == ARES_ENODATA;
    if (!stopped && !answered) {
        if (!of->part.empty()) return answer(self.get(), *of, ARES_SUCCESS, of->part);
        if (of->failure == ARES_ETIMEOUT) of->failure = status;
        if (of->asked < self->servers_.size()) return self->ask_next(of);
        if (of->open != 0) return;
        status = of->failure;
    }
    answer(self.get(), *of, status, reply);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
