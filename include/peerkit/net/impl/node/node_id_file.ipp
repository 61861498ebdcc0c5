// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and parses a file of node ids.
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
    read_stamp_ = seen_stamp_ = stamp_of(path_);
    auto const contents = read_contents();
    if (!contents) {
        auto const code = contents.error().system_code();
        return reject(contents.error(), path_ + ": " + (code ? code.message() : contents.error().message()));
    }
    if (looks_like_utf16(*contents))
        return reject(discovery::discovery_error::utf16_document, path_ + ": it is UTF-16: save it as UTF-8");
    auto ids = parse_node_ids(*contents);
    if (!ids) return reject(ids.error(), explain_node_ids(path_, *contents, ids.error()));
    if (ids->empty() && use_ == use::allowed)
        return reject(error{core_error::empty, 0, "allowed nodes"},
                      path_ + ": the allow list is empty, so no node could join; add the ids of the allowed nodes");
    ids_ = std::move(*ids);
    trouble_.reset();
    fault_.clear();
    return {};
}

PEERKIT_DECL result<void> node_id_file::reject(error const& failure, std::string message) {
    trouble_ = failure;
    fault_ = std::move(message);
    return fail(failure);
}

PEERKIT_DECL bool node_id_file::follow() {
    auto const stamp = stamp_of(path_);
    if (stamp == read_stamp_ || std::exchange(seen_stamp_, stamp) != stamp) return false;
    static_cast<void>(read()); // the caller checks `trouble`
    return true;
}

PEERKIT_DECL result<std::string> node_id_file::read_contents() const {
    sys::file file;
    sys::file_state info;
    if (auto const opened = detail::open_file(path_, file, info); !opened) return fail(opened.error());
    std::string contents;
    std::size_t size = 0;
    for (;;) {
        contents.resize(size + (std::size_t{64} << 10U));
        std::size_t bytes_read = 0;
        int const failed = file.read(std::as_writable_bytes(std::span{contents}).subspan(size), bytes_read);
        if (failed == EAGAIN && info.is_pipe()) {
            if (file.wait_for_writer(pipe_patience_ms) == sys::writer::silent) return detail::file_failed(ETIMEDOUT);
            continue;
        }
        if (failed != 0) return detail::file_failed(failed);
        size += bytes_read;
        if (size > max_bytes) return fail(discovery::discovery_error::too_large, max_bytes, "file");
        if (bytes_read == 0) break;
    }
    contents.resize(size);
    return info.is_pipe() ? remember_pipe(info, contents) : contents;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
