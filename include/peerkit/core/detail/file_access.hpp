// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks that other users cannot read or change a file. For Windows, sys/windows/ has `file_user` and
// `warn_of_readers`.
#ifndef PEERKIT_CORE_DETAIL_FILE_ACCESS_HPP
#define PEERKIT_CORE_DETAIL_FILE_ACCESS_HPP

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
    [[nodiscard]] PEERKIT_DECL static file_user current();

    /// Returns whether the file belongs to this user or to root. If this user is root, the result is always true.
    [[nodiscard]] PEERKIT_DECL bool may_trust_owner(struct stat const& file) const noexcept;
    /// Returns whether none of the `rights` is given to all users, or to a group that the process is not in.
    /// @param rights permission bits: `S_IRWXG | S_IRWXO` for a secret file, `S_IWGRP | S_IWOTH` for one that all may
    /// read
    [[nodiscard]] PEERKIT_DECL bool keeps_others_out(struct stat const& file, mode_t rights) const noexcept;
};

/// Returns owner and mode for messages, such as "user 1001, group 100, mode 0644".
[[nodiscard]] PEERKIT_DECL std::string describe_access(struct stat const& file);

/// Returns a warning if more users can read a file with a secret than have to, with the command that corrects it, such
/// as `can be read by others (user 0, group 0, mode 0644): chmod 600 "/etc/token"`. Otherwise the text is empty, also
/// if this process needs its group to read the file, as in Kubernetes.
/// @param mine the user and the groups of the process that needs the file; the first group is its own
[[nodiscard]] PEERKIT_DECL std::string warn_of_readers(std::string const& path,
                                                       file_user const& mine = file_user::current());

PEERKIT_END_NAMESPACE

#endif

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/file_access.ipp>
#endif

#endif
