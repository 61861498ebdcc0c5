// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/node_id_file.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_NODE_ID_FILE_IPP
#define PEERKIT_NET_IMPL_NODE_NODE_ID_FILE_IPP

#include <peerkit/core/node_id_list.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/net/detail/io/file_read.hpp>
#include <peerkit/net/node_id_file.hpp>
#include <peerkit/sys/file.hpp>

#include <cerrno>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<void> node_id_file::read() {
    read_ = seen_ = stamp_of(path_);
    auto const read = text();
    if (!read) {
        auto const code = read.error().system_code();
        return failed(read.error(), path_ + ": " + (code ? code.message() : read.error().message()));
    }
    if (looks_like_utf16(*read))
        return failed(discovery::discovery_error::utf16_document, path_ + ": it is UTF-16: save it as UTF-8");
    auto ids = parse_node_ids(*read);
    if (!ids) return failed(ids.error(), explain_node_ids(path_, *read, ids.error()));
    if (ids->empty() && use_ == use::allowed)
        return failed(error{core_error::empty, 0, "allowed nodes"},
                      path_ + ": the allow list is empty, so no node could join; add the ids of the allowed nodes");
    ids_ = std::move(*ids);
    trouble_.reset();
    fault_.clear();
    return {};
}

PEERKIT_DECL result<void> node_id_file::failed(error const& why, std::string sentence) {
    trouble_ = why;
    fault_ = std::move(sentence);
    return fail(why);
}

PEERKIT_DECL bool node_id_file::follow() {
    auto const now = stamp_of(path_);
    if (now == read_ || std::exchange(seen_, now) != now) return false;
    static_cast<void>(read()); // `trouble` says how it ended
    return true;
}

PEERKIT_DECL result<std::string> node_id_file::text() const {
    sys::file file;
    sys::file_state about;
    if (auto const opened = detail::open_file(path_, file, about); !opened) return fail(opened.error());
    std::string read;
    std::size_t size = 0;
    for (;;) {
        read.resize(size + (std::size_t{64} << 10U));
        std::size_t got = 0;
        int const failed = file.read(std::as_writable_bytes(std::span{read}).subspan(size), got);
        if (failed == EAGAIN && about.is_pipe()) {
            if (file.wait_for_writer(pipe_patience_ms) == sys::writer::silent) return detail::file_failed(ETIMEDOUT);
            continue;
        }
        if (failed != 0) return detail::file_failed(failed);
        size += got;
        if (size > max_bytes) return fail(discovery::discovery_error::too_large, max_bytes, "file");
        if (got == 0) break;
    }
    read.resize(size);
    return about.is_pipe() ? remember_pipe(about, read) : read;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
