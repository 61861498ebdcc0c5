// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of store/detail/map_files.hpp.
#ifndef PEERKIT_STORE_IMPL_MAP_FILES_IPP
#define PEERKIT_STORE_IMPL_MAP_FILES_IPP

#include <peerkit/data/detail/storage/map_loader.hpp>
#include <peerkit/store/detail/map_files.hpp>
#include <peerkit/store/error.hpp>

#include <cstddef>
#include <limits>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

class real_map_directory final : public map_directory {
public:
    explicit real_map_directory(state_directory directory) : directory_{std::move(directory)} {}

    [[nodiscard]] result<std::optional<std::string>> read(std::string const& name) const override {
        return directory_.read(name.c_str(), std::numeric_limits<std::size_t>::max());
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

PEERKIT_DECL result<bool> map_files::load(data::detail::map_store& target) const {
    using enum data::detail::map_loader::load_error;
    data::detail::map_loader loader{target};
    for (bool const is_snapshot_file : {false, true}) {
        auto const file = directory_->read(is_snapshot_file ? snapshot_name_ : current_name_);
        if (!file) return fail(file.error());
        switch (*file ? loader.load(as_bytes(**file), is_snapshot_file) : none) {
        case none: break;
        case bad_header: return fail(store_error::bad_checksum, 0, "header of the map");
        case wrong_map_kind: return fail(store_error::not_ours, 0, "map");
        case newer_format:
            return fail(store_error::newer_format, data::detail::map_file_header::read(as_bytes(**file))->format,
                        "map");
        }
    }
    return loader.finish();
}

PEERKIT_DECL result<void> map_files::write(data::detail::disk_write const& request) {
    // This is a retry, and only the final directory sync failed. The snapshot file no longer has its old name.
    if (has_unsynced_rename_) return sync_rename();
    std::string const& name = request.is_snapshot_file ? snapshot_name_ : current_name_;
    if (!request.header.empty()) {
        if (auto const removed = directory_->remove(name); !removed) return removed;
        // Create the file atomically, so that a power loss cannot leave half a header.
        if (auto const created = directory_->replace(name, as_text(request.header)); !created) return created;
    }
    auto const appended = directory_->append(name, request.offset, request.frames);
    if (!appended) return fail(appended.error());
    if (!*appended) return fail(store_error::unusable, ENOENT, data::detail::disk_write::file_lost);
    if (!request.completes_snapshot) return {};
    if (auto const renamed = directory_->rename(snapshot_name_, current_name_); !renamed) return renamed;
    return sync_rename();
}

PEERKIT_DECL result<void> map_files::sync_rename() {
    auto const synced = directory_->sync();
    has_unsynced_rename_ = !synced;
    return synced;
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
