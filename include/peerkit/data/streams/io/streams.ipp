// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of net/streams.hpp.
#ifndef PEERKIT_DATA_STREAMS_IO_STREAMS_IPP
#define PEERKIT_DATA_STREAMS_IO_STREAMS_IPP

#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/streams/stream_machine.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/net/streams.hpp>

#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

struct streams_state {
    std::shared_ptr<data_link> link;
    std::shared_ptr<data::detail::stream_machine> machine;

    /// Calls `start(stream_end&, waiter)`. A `done` that nobody keeps completes with `net_error::stopped`.
    template <typename T, typename Start>
    static void with_stream(stream_ref const& ref, completer<T> const& done, Start const& start) {
        auto const self = ref.state.lock();
        if (!self) return;
        self->link->begin(done, [&] {
            data::detail::stream_end* const end = self->machine->find({ref.peer, ref.id});
            if (end == nullptr) return done(fail(data::data_error::stream_closed));
            start(*end, self->link->make_waiter(done));
        });
    }

    /// Returns a handle that runs `close(stream_machine&)` on the node's executor when it is destroyed.
    template <typename Close>
    static subscription closer(stream_ref const& ref, Close close) {
        return subscription{[weak = ref.state, executor = ref.executor, close] {
            if (weak.expired()) return;
            detail::dispatch_task(executor, [weak, close] {
                if (auto const self = weak.lock()) self->link->input([&] { close(*self->machine); });
            });
        }};
    }

    [[nodiscard]] data::detail::waiter<data::detail::stream_key> stream_waiter(stream_ref const& ref,
                                                                               completer<stream> const& done) const {
        data::detail::waiter<stream> caller = link->make_waiter(done);
        auto wrap = [ref, complete = std::move(caller.done)](result<data::detail::stream_key> const& key) {
            if (!key) return complete(fail(key.error()));
            complete(stream{{ref.state, ref.executor, key->peer, key->id}});
        };
        return {std::move(wrap), std::move(caller.is_wanted)};
    }
};

PEERKIT_DECL void stream_ref::start(byte_span into, completer<std::size_t> const& done) const {
    streams_state::with_stream(*this, done, [into](auto& end, auto caller) { end.read(into, std::move(caller)); });
}

PEERKIT_DECL void stream_ref::start(byte_view from, completer<std::size_t> const& done) const {
    streams_state::with_stream(*this, done, [from](auto& end, auto caller) { end.write(from, std::move(caller)); });
}

PEERKIT_DECL void stream_ref::start_finish(completer<void> const& done) const {
    streams_state::with_stream(*this, done, [](auto& end, auto caller) { end.finish(std::move(caller)); });
}

} // namespace detail

PEERKIT_DECL stream::stream(detail::stream_ref ref) : ref_{std::move(ref)} {
    data::detail::stream_key const key{ref_.peer, ref_.id};
    closer_ = detail::streams_state::closer(ref_, [key](auto& machine) { machine.close(key); });
}

PEERKIT_DECL stream_listener::stream_listener(detail::stream_ref ref) : ref_{std::move(ref)} {
    closer_ = detail::streams_state::closer(ref_, [id = ref_.id](auto& machine) { machine.close_listener(id); });
}

PEERKIT_DECL void stream_listener::start_accept(detail::stream_ref const& ref, completer<stream> const& done) {
    // Unlike other operations, this one may start before the node does.
    if (auto const self = ref.state.lock())
        self->link->input([&] { self->machine->accept(ref.id, self->stream_waiter(ref, done)); });
}

PEERKIT_DECL result<streams> streams::open(node_base& local_node, data::stream_options const& options) {
    if (auto const checked = data::detail::stream_machine::check(options); !checked) return fail(checked.error());
    auto const link = detail::data_link::open(local_node, "peerkit/streams");
    if (!link) return fail(link.error());
    return on_link(*link, options);
}

PEERKIT_DECL streams streams::on_link(std::shared_ptr<detail::data_link> const& link,
                                      data::stream_options const& options) {
    auto const state = std::make_shared<detail::streams_state>(
        detail::streams_state{link, std::make_shared<data::detail::stream_machine>(*link, options)});
    state->link->run(state->machine);
    return streams{{state, link->executor()}, subscription{[state] { state->link->close(); }}};
}

PEERKIT_DECL result<stream_listener> streams::listen(std::string_view name) {
    auto const self = ref_.state.lock();
    if (self->link->is_closed()) return fail(net_error::stopped);
    auto const id = self->machine->listen(name);
    if (!id) return fail(id.error());
    return stream_listener{{ref_.state, ref_.executor, {}, *id}};
}

PEERKIT_DECL void streams::start_connect(detail::stream_ref const& ref, node_id const& member, std::string_view name,
                                         completer<stream> const& done) {
    if (auto const self = ref.state.lock())
        self->link->begin(done, [&] { self->machine->connect(member, name, self->stream_waiter(ref, done)); });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
