// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A process's access to its simulated disk: map files and the node's store.
#ifndef PEERKIT_SIMNET_DETAIL_MOUNTED_DISK_HPP
#define PEERKIT_SIMNET_DETAIL_MOUNTED_DISK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/data/maps/disk/map_directory.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/simnet/disk.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/store.hpp>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

/// Decides how much of each write reaches the disk.
class mounted_disk {
public:
    mounted_disk(disk& device, std::uint64_t seed) noexcept : device_{device}, rng_{seed} {}

    [[nodiscard]] disk& device() const noexcept { return device_; }
    /// From now on any operation may be the last, and stop partway.
    void begin_crash() noexcept { is_crashing_ = true; }
    /// From now on nothing is written.
    void unmount() noexcept { is_mounted_ = false; }

    /// Returns whether an atomic operation that needs `size` bytes takes effect.
    [[nodiscard]] result<void> admit(std::size_t size = 0) {
        if (is_crashing_ && uniform(rng_, std::uint64_t{4}) == 0) unmount();
        if (!is_mounted_) return fail(store::store_error::unusable, EIO, "write");
        if (size > device_.available()) return fail(store::store_error::full, ENOSPC, "write");
        return {};
    }
    /// Returns how many bytes a failed write of `size` bytes has left behind.
    [[nodiscard]] std::size_t torn_size(std::size_t size) {
        return std::min(device_.available(), static_cast<std::size_t>(uniform(rng_, std::uint64_t{size} + 1)));
    }

private:
    disk& device_;
    seeded_rng rng_;
    bool is_crashing_ = false;
    bool is_mounted_ = true;
};

class simulated_directory final : public store::map_directory {
public:
    simulated_directory(mounted_disk& mount, std::string const& path)
        : mount_{mount}, prefix_{path.ends_with('/') ? path : path + '/'} {}

    [[nodiscard]] result<bool> exists(std::string const& name) const override {
        return files().contains(prefix_ + name);
    }
    [[nodiscard]] result<bool> read_parts(std::string const& name,
                                          std::function<void(byte_view)> const& consume) const override {
        auto const file = files().find(prefix_ + name);
        if (file != files().end()) consume(as_bytes(file->second));
        return file != files().end();
    }
    result<void> replace(std::string const& name, std::string_view content) override {
        auto const admitted = mount_.admit(content.size());
        if (admitted) files()[prefix_ + name] = content;
        return admitted;
    }
    result<bool> append(std::string const& name, std::uint64_t offset, byte_view bytes) override {
        if (auto const opened = mount_.admit(); !opened) return fail(opened.error());
        std::string& content = files()[prefix_ + name];
        if (content.size() < offset) return false;
        content.resize(static_cast<std::size_t>(offset));
        auto const admitted = mount_.admit(bytes.size());
        content += as_text(admitted ? bytes : bytes.first(mount_.torn_size(bytes.size())));
        if (!admitted) return fail(admitted.error());
        return true;
    }
    result<void> rename(std::string const& from, std::string const& to) override {
        if (auto const admitted = mount_.admit(); !admitted) return admitted;
        auto const file = files().extract(prefix_ + from);
        if (!file) return fail(store::store_error::unusable, ENOENT, "rename");
        files()[prefix_ + to] = std::move(file.mapped());
        return {};
    }
    result<void> remove(std::string const& name) override {
        auto const admitted = mount_.admit();
        if (admitted) files().erase(prefix_ + name);
        return admitted;
    }
    result<void> sync() override { return mount_.admit(); }

private:
    [[nodiscard]] decltype(disk::files)& files() const noexcept { return mount_.device().files; }

    mounted_disk& mount_;
    std::string prefix_;
};

/// Replaces a `file_store` or `sqlite_store`. Saves are atomic, as theirs are.
class simulated_store {
public:
    explicit simulated_store(mounted_disk& mount) noexcept : mount_{&mount} {}

    [[nodiscard]] static std::string_view name() noexcept { return "simulated"; }
    [[nodiscard]] static result<void> claim() { return {}; }
    [[nodiscard]] result<store::loaded_state> load() const {
        store::loaded_state loaded;
        loaded.state = mount_->device().node_state.value_or(store::stored_state{});
        return loaded;
    }
    [[nodiscard]] result<void> save(store::stored_state const& state) const {
        auto const admitted = mount_->admit(1);
        if (admitted) mount_->device().node_state = state;
        return admitted;
    }

private:
    mounted_disk* mount_;
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
