// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and parses a file of node ids.
#ifndef PEERKIT_NODE_IO_NODE_ID_FILE_IPP
#define PEERKIT_NODE_IO_NODE_ID_FILE_IPP

#include <peerkit/core/detail/node_id_list.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/file_read.hpp>
#include <peerkit/node/io/node_id_file.hpp>
#include <peerkit/sys/file.hpp>

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<void> node_id_file::read() {
    read_stamp_ = seen_stamp_ = stamp_of(path_);
    auto const contents = read_contents();
    is_unreadable_ = !contents;
    if (!contents) {
        auto const code = contents.error().system_code();
        // A shortage in this process says nothing about the file.
        bool const is_shortage = code == std::errc::too_many_files_open ||
                                 code == std::errc::too_many_files_open_in_system ||
                                 code == std::errc::not_enough_memory;
        if (!is_shortage) salvage({});
        return reject(contents.error(), path_ + ": " + (code ? code.message() : contents.error().message()));
    }
    auto ids = parse_node_ids(*contents);
    if (!ids || ids->empty()) salvage(*contents);
    if (!ids) return reject(ids.error(), explain_node_ids(path_, *contents, ids.error()));
    if (ids->empty() && use_ == use::allowed)
        return reject(error{core_error::empty, 0, "allowed nodes"},
                      path_ + ": the allow list is empty, so no node could join; add the ids of the allowed nodes");
    ids_ = std::move(*ids);
    trouble_.reset();
    fault_.clear();
    return {};
}

/// Allows only the ids that stand alone on a line, since "// ID" is meant as a removal. Bans an id wherever it stands
/// outside a comment, in addition to the previous ones.
PEERKIT_DECL void node_id_file::salvage(std::string contents) {
    // This drops byte-order marks and no-break spaces, and leaves the ASCII characters of UTF-16.
    std::erase_if(contents, [](unsigned char c) { return c == 0 || c >= 0x80; });
    if (use_ == use::allowed) ids_.clear();
    auto const add = [this](std::string_view word) {
        if (auto const id = node_id::parse(word); id && *id) ids_.push_back(*id);
    };
    for (std::size_t at = 0; at != contents.size();) {
        std::string_view line = peerkit::detail::next_word(contents, at);
        if (use_ == use::allowed) add(line);
        while (use_ == use::banned && !line.empty()) {
            std::size_t const length = std::min(line.find_first_not_of("0123456789abcdefABCDEF"), line.size());
            // Appending to a file without a final newline joins two ids.
            for (std::size_t i = 0; i < length; i += 2 * node_id::size) add(line.substr(i, 2 * node_id::size));
            line.remove_prefix(std::min(length + 1, line.size()));
        }
    }
    std::ranges::sort(ids_);
    ids_.erase(std::unique(ids_.begin(), ids_.end()), ids_.end());
}

PEERKIT_DECL result<void> node_id_file::reject(error const& failure, std::string message) {
    trouble_ = failure;
    fault_ = std::move(message);
    return fail(failure);
}

PEERKIT_DECL bool node_id_file::follow() {
    auto const stamp = stamp_of(path_);
    bool const has_changed = stamp != read_stamp_;
    if (is_pipe_ || std::exchange(seen_stamp_, stamp) != stamp || !(has_changed || is_unreadable_)) return false;
    std::string const previous_fault = fault_;
    static_cast<void>(read()); // the caller checks `trouble`
    return has_changed || fault_ != previous_fault;
}

PEERKIT_DECL result<std::string> node_id_file::read_contents() {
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
    is_pipe_ = info.is_pipe();
    return info.is_pipe() ? remember_pipe(info, contents) : contents;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
