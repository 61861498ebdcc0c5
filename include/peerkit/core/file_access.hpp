// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks that other users cannot read or change a file. For Windows, sys/windows/ has `file_user` and
// `warn_of_readers`.
#ifndef PEERKIT_CORE_FILE_ACCESS_HPP
#define PEERKIT_CORE_FILE_ACCESS_HPP

#include <peerkit/core/explain.hpp>
#include <peerkit/detail/config.hpp>

#if !defined(_WIN32)

#    include <sys/stat.h>
#    include <unistd.h>

#    include <algorithm>
#    include <cstddef>
#    include <string>
#    include <vector>

PEERKIT_BEGIN_NAMESPACE

/// The user and the groups of a process.
///
/// Files with secrets may belong to the user or to root. The groups of the process may have access to them, because
/// Kubernetes provides secrets and volumes in this way (`fsGroup`).
///
/// @par Example
/// @code
/// struct stat file {};
/// if (::stat("net.key", &file) == 0 && !file_user::current().keeps_others_out(file, S_IRWXG | S_IRWXO))
///     log("other users can access net.key: " + describe_access(file));
/// @endcode
struct file_user {
    uid_t user = 0;
    std::vector<gid_t> groups{};

    /// Returns the effective user and the groups of this process.
    [[nodiscard]] static file_user current();

    /// Returns whether the file belongs to this user or to root. If this user is root, the result is always true.
    [[nodiscard]] bool may_trust_owner(struct stat const& file) const noexcept;
    /// Returns whether none of the `rights` is given to all users, or to a group that the process is not in.
    /// @param rights permission bits: `S_IRWXG | S_IRWXO` for a secret file, `S_IWGRP | S_IWOTH` for one that all may
    /// read
    [[nodiscard]] bool keeps_others_out(struct stat const& file, mode_t rights) const noexcept;
};

/// Returns owner and mode for messages, such as "user 1001, group 100, mode 0644".
[[nodiscard]] PEERKIT_INLINE std::string describe_access(struct stat const& file);

/// Returns a warning if more users can read a file with a secret than have to, with the command that corrects it, such
/// as `can be read by others (user 0, group 0, mode 0644): chmod 600 "/etc/token"`. Otherwise the text is empty, also
/// if this process needs its group to read the file, as in Kubernetes.
/// @param mine the user and the groups of the process that needs the file; the first group is its own
[[nodiscard]] PEERKIT_INLINE std::string warn_of_readers(std::string const& path,
                                                         file_user const& mine = file_user::current());

#    ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE file_user file_user::current() {
    file_user made{::geteuid(), {::getegid()}};
    int const count = ::getgroups(0, nullptr);
    if (count <= 0) return made;
    std::vector<gid_t> more(static_cast<std::size_t>(count));
    int const got = ::getgroups(count, more.data());
    more.resize(static_cast<std::size_t>(std::max(got, 0)));
    made.groups.insert(made.groups.end(), more.begin(), more.end());
    return made;
}

PEERKIT_INLINE bool file_user::may_trust_owner(struct stat const& file) const noexcept {
    return user == 0 || file.st_uid == 0 || file.st_uid == user;
}

PEERKIT_INLINE bool file_user::keeps_others_out(struct stat const& file, mode_t rights) const noexcept {
    mode_t const given = file.st_mode & rights;
    if ((given & S_IRWXO) != 0) return false;
    return (given & S_IRWXG) == 0 || std::find(groups.begin(), groups.end(), file.st_gid) != groups.end();
}

PEERKIT_INLINE std::string describe_access(struct stat const& file) {
    std::string mode = "0000";
    for (std::size_t i = 0; i < 4; ++i) mode[3 - i] = static_cast<char>('0' + (file.st_mode >> 3 * i & 7U));
    return "user " + std::to_string(file.st_uid) + ", group " + std::to_string(file.st_gid) + ", mode " + mode;
}

PEERKIT_INLINE std::string warn_of_readers(std::string const& path, file_user const& mine) {
    struct stat file{};
    if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return {};
    bool const is_owner = mine.user == 0 || file.st_uid == mine.user;
    bool const by_group = (file.st_mode & S_IRGRP) != 0 && is_owner, by_all = (file.st_mode & S_IROTH) != 0;
    if (!by_group && !by_all) return {};
    std::string const named = in_quotes(path);
    std::string const command =
        is_owner ? "chmod 600 " + named
                 : "chgrp " + std::to_string(mine.groups.front()) + " " + named + " && chmod 640 " + named;
    return std::string{"can be read by "} + (by_all ? "others" : "its group") + " (" + describe_access(file) +
           "): " + command;
}
#    endif

PEERKIT_END_NAMESPACE

#endif
#endif
