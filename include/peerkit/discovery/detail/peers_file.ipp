// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/peers_file.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_FILE_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_FILE_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/discovery/peers_file.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {
namespace detail {

[[nodiscard]] inline peers_format format_of_file(std::string const& path) {
    std::string const name = peerkit::detail::to_lower(path);
    if (name.ends_with(".yaml") || name.ends_with(".yml")) return peers_format::yaml;
    return name.ends_with(".json") ? peers_format::json : peers_format::plain;
}

} // namespace detail

PEERKIT_DECL result<peers_file> peers_file::create(peers_file_options options) {
    if (options.path.empty()) return detail::refuse_option("peers_file.path is empty; set it to a file's path", "path");
    if (options.default_port == 0) return detail::refuse_option("peers_file.default_port", "default port");
    if (!options.format) options.format = detail::format_of_file(options.path);
    if (options.format != peers_format::plain && options.yaml == nullptr)
        return detail::refuse("peers_file.yaml", {discovery_error::no_yaml_reader, 0, "format"});
    return peers_file{std::move(options)};
}

PEERKIT_DECL step peers_file::begin(time_point) {
    watched_ = false;
    return source_.ask(read_file{path_, max_bytes_});
}

PEERKIT_DECL step peers_file::resume(ticket which, outcome got, time_point now) {
    step next = source_.takes(which) ? take(got, now) : source_.resume(which, std::move(got));
    if (!next.ended() || !watched_) return next;
    return std::move(next).watching(watch_file{path_, stamp_});
}

PEERKIT_DECL peers_file::peers_file(peers_file_options&& options)
    : path_{std::move(options.path)}, max_bytes_{options.max_bytes},
      source_{lookup_options_of(options, provenance::file),
              {options.default_port, options.max_entries, options.max_bytes, *options.format, options.yaml}} {}

PEERKIT_DECL step peers_file::take(outcome const& got, time_point now) {
    if (auto const* const file = std::get_if<file_text>(&got)) {
        watched_ = true;
        stamp_ = file->stamp;
        bool const is_blank = file->text.find_first_not_of(" \t\r\n", byte_order_mark(file->text)) == std::string::npos;
        return is_blank && source_.size() != 0 ? source_.keep(discovery_error::empty_document, path_, now)
                                               : source_.read(file->text, path_, now);
    }
    error const why = why_not(got);
    // A file that is there but cannot be read has no known state whose change could be watched for.
    watched_ = why == discovery_error::unavailable &&
               (why.position() == static_cast<std::uint64_t>(std::errc::no_such_file_or_directory) ||
                why.position() == static_cast<std::uint64_t>(std::errc::not_a_directory));
    stamp_.reset();
    return source_.keep(why, path_, now);
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
