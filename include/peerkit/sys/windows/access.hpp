// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Who has access to a file on Windows, as its access list says.
#ifndef PEERKIT_SYS_WINDOWS_ACCESS_HPP
#define PEERKIT_SYS_WINDOWS_ACCESS_HPP

#if defined(_WIN32)

#    include <peerkit/core/explain.hpp>
#    include <peerkit/detail/config.hpp>
#    include <peerkit/sys/descriptor.hpp>
#    include <peerkit/sys/windows/basics.hpp>

#    include <sddl.h>

#    include <array>
#    include <cstddef>
#    include <memory>
#    include <string>

PEERKIT_BEGIN_NAMESPACE
/// The user of this process. Files with secrets may belong to this user, to the system or to the administrators, and
/// only they and the owner may have access.
class file_user {
public:
    [[nodiscard]] static file_user current() noexcept {
        file_user made;
        HANDLE token = nullptr;
        DWORD size = 0;
        if (!::OpenProcessToken(::GetCurrentProcess(), TOKEN_QUERY, &token)) return made;
        sys::owned_fd const closes{token};
        struct {
            TOKEN_USER about;
            id room;
        } answer{};
        if (::GetTokenInformation(token, TokenUser, &answer, sizeof answer, &size))
            ::CopySid(sizeof(id), made.user_.data(), answer.about.User.Sid);
        id administrators{};
        size = sizeof administrators;
        if (::CreateWellKnownSid(WinBuiltinAdministratorsSid, nullptr, administrators.data(), &size))
            ::CheckTokenMembership(nullptr, administrators.data(), &made.is_administrator_);
        return made;
    }

    [[nodiscard]] PSID sid() const noexcept { return const_cast<DWORD*>(user_.data()); }
    /// Returns whether an account is this user, or can take any file anyway.
    [[nodiscard]] bool trusts(PSID account) const noexcept {
        return account != nullptr && (::EqualSid(account, sid()) || ::IsWellKnownSid(account, WinLocalSystemSid) ||
                                      ::IsWellKnownSid(account, WinBuiltinAdministratorsSid));
    }
    /// An administrator may use the files of all users, as root may.
    [[nodiscard]] bool may_trust_owner(PSID owner) const noexcept { return is_administrator_ || trusts(owner); }

private:
    using id = std::array<DWORD, SECURITY_MAX_SID_SIZE / sizeof(DWORD)>;
    id user_{};
    BOOL is_administrator_ = FALSE;
};

namespace sys::detail {

/// Memory that a function of Windows has allocated for its caller.
using local_memory = std::shared_ptr<void>;

/// Returns an account in the form S-1-5-18.
[[nodiscard]] inline std::string text_of(PSID account) {
    wchar_t* text = nullptr;
    if (account == nullptr || !::ConvertSidToStringSidW(account, &text)) return "an unknown account";
    local_memory const frees{text, &::LocalFree};
    return narrow(text);
}

/// Makes a new file or directory accessible only to this user, the system and the administrators, whatever its
/// directory would pass on.
class private_access {
public:
    private_access() {
        std::string const rule = "(A;OICI;FA;;;";
        std::string const rules =
            "D:P" + rule + text_of(file_user::current().sid()) + ")" + rule + "SY)" + rule + "BA)";
        if (::ConvertStringSecurityDescriptorToSecurityDescriptorW(wide(rules).c_str(), SDDL_REVISION_1,
                                                                   &attributes_.lpSecurityDescriptor, nullptr))
            memory_ = {attributes_.lpSecurityDescriptor, &::LocalFree};
    }
    [[nodiscard]] explicit operator bool() const noexcept { return memory_ != nullptr; }
    [[nodiscard]] SECURITY_ATTRIBUTES* get() noexcept { return &attributes_; }

private:
    SECURITY_ATTRIBUTES attributes_{sizeof attributes_, nullptr, FALSE};
    local_memory memory_;
};

/// The owner and the access list of a file. A file without a list, as on FAT, is open to all.
struct access_list {
    static constexpr DWORD changing = FILE_WRITE_DATA | FILE_APPEND_DATA | FILE_DELETE_CHILD | DELETE | WRITE_DAC |
                                      WRITE_OWNER | GENERIC_WRITE | GENERIC_ALL;
    static constexpr DWORD reading = FILE_READ_DATA | GENERIC_READ | GENERIC_ALL;

    // The shorter calls are in <aclapi.h>, which would make `interface` a macro in every program.
    [[nodiscard]] static access_list of(descriptor file) {
        constexpr SECURITY_INFORMATION wanted = OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION;
        DWORD size = 0;
        ::GetKernelObjectSecurity(file, wanted, nullptr, 0, &size);
        access_list made{{::LocalAlloc(LPTR, size), &::LocalFree}};
        BOOL has_rules = FALSE, is_default = FALSE;
        bool const read = ::GetKernelObjectSecurity(file, wanted, made.memory.get(), size, &size) &&
                          ::GetSecurityDescriptorOwner(made.memory.get(), &made.owner, &is_default) &&
                          ::GetSecurityDescriptorDacl(made.memory.get(), &has_rules, &made.rules, &is_default);
        return read ? made : access_list{};
    }

    /// Returns an account that has any of the `rights` and should not; an empty text if there is none.
    [[nodiscard]] std::string outsider_with(DWORD rights, file_user const& mine) const {
        if (rules == nullptr) return "S-1-1-0"; // everyone
        for (DWORD i = 0; i < rules->AceCount; ++i) {
            void* entry = nullptr;
            if (!::GetAce(rules, i, &entry)) continue;
            auto* const rule = static_cast<ACCESS_ALLOWED_ACE*>(entry);
            bool const allows = rule->Header.AceType == ACCESS_ALLOWED_ACE_TYPE ||
                                rule->Header.AceType == ACCESS_ALLOWED_CALLBACK_ACE_TYPE;
            if (!allows || (rule->Header.AceFlags & INHERIT_ONLY_ACE) != 0 || (rule->Mask & rights) == 0) continue;
            PSID const account = &rule->SidStart;
            bool const is_owner =
                ::IsWellKnownSid(account, WinCreatorOwnerRightsSid) || (owner != nullptr && ::EqualSid(account, owner));
            if (!is_owner && !mine.trusts(account)) return text_of(account);
        }
        return {};
    }

    local_memory memory{}; ///< the security descriptor, which contains the other two
    PSID owner = nullptr;
    PACL rules = nullptr;
};

/// Returns the command that takes the access to a file away from an account, also if the directory passes it on.
[[nodiscard]] inline std::string command_to_keep_out(std::string const& path, std::string const& account) {
    return "icacls \"" + printable(path) + "\" /inheritance:r /remove *" + account + " /grant *" +
           text_of(file_user::current().sid()) + ":F";
}

} // namespace sys::detail
PEERKIT_END_NAMESPACE

#endif
#endif
