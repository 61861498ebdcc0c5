// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/detail/file_access.hpp.
#ifndef PEERKIT_CORE_DETAIL_FILE_ACCESS_IPP
#define PEERKIT_CORE_DETAIL_FILE_ACCESS_IPP

#include <peerkit/core/detail/file_access.hpp>

#if !defined(_WIN32)

PEERKIT_BEGIN_NAMESPACE

PEERKIT_DECL file_user file_user::current() {
    file_user made{::geteuid(), {::getegid()}};
    int const count = ::getgroups(0, nullptr);
    if (count <= 0) return made;
    std::vector<gid_t> more(static_cast<std::size_t>(count));
    int const got = ::getgroups(count, more.data());
    more.resize(static_cast<std::size_t>(std::max(got, 0)));
    made.groups.insert(made.groups.end(), more.begin(), more.end());
    return made;
}

PEERKIT_DECL bool file_user::may_trust_owner(struct stat const& file) const noexcept {
    return user == 0 || file.st_uid == 0 || file.st_uid == user;
}

PEERKIT_DECL bool file_user::keeps_others_out(struct stat const& file, mode_t rights) const noexcept {
    mode_t const given = file.st_mode & rights;
    if ((given & S_IRWXO) != 0) return false;
    return (given & S_IRWXG) == 0 || std::find(groups.begin(), groups.end(), file.st_gid) != groups.end();
}

PEERKIT_DECL std::string describe_access(struct stat const& file) {
    std::string mode = "0000";
    for (std::size_t i = 0; i < 4; ++i) mode[3 - i] = static_cast<char>('0' + (file.st_mode >> 3 * i & 7U));
    return "user " + std::to_string(file.st_uid) + ", group " + std::to_string(file.st_gid) + ", mode " + mode;
}

PEERKIT_DECL std::string warn_of_readers(std::string const& path, file_user const& mine) {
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

PEERKIT_END_NAMESPACE

#endif

#endif
