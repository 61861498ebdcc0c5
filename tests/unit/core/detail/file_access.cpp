// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of who may have access to private files.
#include <peerkit/core/detail/file_access.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <string>

using peerkit::file_user;

namespace {

struct stat file_of(uid_t user, gid_t group, mode_t mode) {
    struct stat made{};
    made.st_uid = user;
    made.st_gid = group;
    made.st_mode = S_IFREG | mode;
    return made;
}

} // namespace

TEST_CASE("a process knows its user and every group it is in") {
    file_user const mine = file_user::current();
    CHECK(mine.user == ::geteuid());
    CHECK(std::find(mine.groups.begin(), mine.groups.end(), ::getegid()) != mine.groups.end());
}

TEST_CASE("files of root and of this user are trusted, and root trusts all") {
    file_user const mine{1000, {1000}};
    CHECK(mine.may_trust_owner(file_of(1000, 5, 0600)));
    CHECK(mine.may_trust_owner(file_of(0, 5, 0600)));
    CHECK_FALSE(mine.may_trust_owner(file_of(1001, 1000, 0600)));
    CHECK(file_user{0, {0}}.may_trust_owner(file_of(1001, 5, 0600)));
}

TEST_CASE("rights of foreign groups and of everybody let others in, those of own groups do not") {
    file_user const mine{1000, {1000, 2000}};
    constexpr mode_t any = S_IRWXG | S_IRWXO;
    CHECK(mine.keeps_others_out(file_of(0, 2000, 0660), any));
    CHECK(mine.keeps_others_out(file_of(0, 3000, 0600), any));
    CHECK_FALSE(mine.keeps_others_out(file_of(0, 3000, 0640), any));
    CHECK_FALSE(mine.keeps_others_out(file_of(1000, 1000, 0604), any));
    CHECK(mine.keeps_others_out(file_of(1000, 3000, 0755), S_IWGRP | S_IWOTH));
    CHECK_FALSE(mine.keeps_others_out(file_of(1000, 3000, 0775), S_IWGRP | S_IWOTH));
}

TEST_CASE("owner, group and mode are described in numbers") {
    CHECK(peerkit::describe_access(file_of(1001, 100, 0644)) == "user 1001, group 100, mode 0644");
    CHECK(peerkit::describe_access(file_of(0, 0, 02770)) == "user 0, group 0, mode 2770");
}

TEST_CASE("a secret that more users can read than have to is reported with the command that corrects it") {
    std::string path = "/tmp/peerkit-access-XXXXXX";
    int const made = ::mkstemp(path.data());
    REQUIRE(made >= 0);
    ::close(made);
    uid_t const me = ::geteuid();
    std::string const group = std::to_string(::getegid());
    file_user const owner{me, {::getegid()}}, reader{me + 1, {::getegid()}};
    auto const warn = [&](mode_t mode, file_user const& mine) {
        REQUIRE(::chmod(path.c_str(), mode) == 0);
        return peerkit::warn_of_readers(path, mine);
    };
    CHECK(warn(0600, owner).empty());
    CHECK(warn(0640, owner) == "can be read by its group (user " + std::to_string(me) + ", group " + group +
                                   ", mode 0640): chmod 600 \"" + path + "\"");
    CHECK(warn(0604, owner).starts_with("can be read by others ("));
    CHECK(warn(0640, reader).empty()); // it needs its group
    CHECK(warn(0644, reader).ends_with("chgrp " + group + " \"" + path + "\" && chmod 640 \"" + path + "\""));
    ::unlink(path.c_str());
    CHECK(peerkit::warn_of_readers(path).empty());
    CHECK(peerkit::warn_of_readers("/dev/null").empty());
}
