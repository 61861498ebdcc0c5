// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/disk/map_files.hpp.
#ifndef PEERKIT_DATA_MAPS_DISK_MAP_FILES_IPP
#define PEERKIT_DATA_MAPS_DISK_MAP_FILES_IPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/maps/disk/map_files.hpp>
#include <peerkit/data/maps/storage/map_loader.hpp>
#include <peerkit/store/error.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

class real_map_directory final : public map_directory {
public:
    explicit real_map_directory(state_directory directory) : directory_{std::move(directory)} {}

    [[nodiscard]] result<bool> exists(std::string const& name) const override { return directory_.exists(name); }
    [[nodiscard]] result<bool> read_parts(std::string const& name,
                                          std::function<void(byte_view)> const& consume) const override {
        return directory_.read_parts(name, consume);
    }
    result<void> replace(std::string const& name, std::string_view content) override {
        return directory_.replace(name.c_str(), name.c_str(), content);
    }
    result<bool> append(std::string const& name, std::uint64_t offset, byte_view bytes) override {
        return directory_.append(name, offset, bytes);
    }
    result<void> rename(std::string const& from, std::string const& to) override { return directory_.rename(from, to); }
    result<void> remove(std::string const& name) override { return directory_.remove(name); }
    result<void> sync() override { return directory_.sync(); }

private:
    state_directory directory_;
};

} // namespace detail

PEERKIT_DECL result<map_files> map_files::open(std::string const& path, std::string const& name) {
    auto directory = state_directory::open(path, name + "-lock");
    if (!directory) return fail(directory.error());
    return map_files{std::make_unique<detail::real_map_directory>(std::move(*directory)), name};
}

PEERKIT_DECL result<bool> map_files::has_only(std::string const& other_name) const {
    return directory_->exists(current_name_).and_then([&](bool has_own) {
        return has_own ? result<bool>{false} : directory_->exists(other_name);
    });
}

PEERKIT_DECL result<bool> map_files::load(data::detail::map_store& target) {
    using enum data::detail::map_loader::load_error;
    data::detail::map_loader loader{target};
    for (bool const is_continuation : {false, true}) {
        bool has_begun = false;
        auto const exists =
            directory_->read_parts(is_continuation ? continuation_name_ : current_name_, [&](byte_view part) {
                if (!std::exchange(has_begun, true)) loader.begin_file(is_continuation);
                loader.feed(part);
            });
        if (!exists) return fail(exists.error());
        switch (*exists ? loader.end_file() : none) {
        case none: break;
        case bad_header: return fail(store_error::bad_checksum, 0, "header of the map");
        case wrong_map_kind: return fail(store_error::not_ours, 0, "map");
        case newer_format: return fail(store_error::newer_format, loader.format(), "map");
        }
    }
    salt_ = loader.salt();
    auto const has_end = directory_->read_parts(end_name_, [&](byte_view record) {
        byte_reader in{record};
        std::uint64_t const salt = in.u64(), size = in.u64();
        if (in && salt == salt_) loader.expect_size(size);
    });
    if (!has_end) return fail(has_end.error());
    discard_snapshot();
    return loader.finish();
}

PEERKIT_DECL void map_files::record_end() {
    if (synced_size_ == 0) return;
    byte_sink record;
    record.u64(salt_);
    record.u64(synced_size_);
    // If this fails, the file loads as it would after a crash.
    static_cast<void>(directory_->replace(end_name_, as_text(record.bytes())));
}

PEERKIT_DECL result<void> map_files::write(data::detail::disk_write const& request) {
    result<void> outcome = append(request);
    if (outcome && request.completes_snapshot) outcome = install_snapshot();
    if (outcome) {
        if (auto const header = data::detail::map_file_header::read(request.header))
            (request.is_snapshot_file ? snapshot_salt_ : salt_) = header->salt;
        if (request.completes_snapshot) salt_ = snapshot_salt_;
        if (request.completes_snapshot || !request.is_snapshot_file)
            synced_size_ = request.offset + request.frames.size();
        return outcome;
    }
    discard_snapshot();
    if (!request.is_map_empty || outcome.error() != store_error::full) return outcome;
    // Both files hold only superseded records, and nothing else would ever free their space.
    static_cast<void>(directory_->remove(continuation_name_));
    static_cast<void>(directory_->remove(current_name_));
    return fail(store_error::full, outcome.error().position(), data::detail::disk_write::file_lost);
}

PEERKIT_DECL result<void> map_files::append(data::detail::disk_write const& request) {
    std::string const& name = request.is_snapshot_file ? snapshot_name_ : current_name_;
    if (!request.header.empty()) {
        if (auto const removed = directory_->remove(name); !removed) return removed;
        if (auto const created = directory_->replace(name, as_text(request.header)); !created) return created;
    }
    auto const appended = directory_->append(name, request.offset, request.frames);
    if (!appended) return fail(appended.error());
    if (*appended) return {};
    return fail(store_error::unusable, ENOENT,
                request.is_snapshot_file ? "snapshot file" : data::detail::disk_write::file_lost);
}

PEERKIT_DECL result<void> map_files::install_snapshot() {
    // The continuation may go only once the rename is durable.
    auto const installed = directory_->rename(snapshot_name_, current_name_)
                               .and_then([this] { return directory_->sync(); })
                               .and_then([this] { return directory_->remove(continuation_name_); });
    if (installed) return {};
    // The rename may have happened, so the old log cannot be continued.
    return fail(static_cast<store_error>(installed.error().value()), installed.error().position(),
                data::detail::disk_write::file_lost);
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
