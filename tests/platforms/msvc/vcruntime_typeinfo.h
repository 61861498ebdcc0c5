// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stands in for the header of Visual Studio, with the declarations that the C++ standard prescribes.
#pragma once

#include <vcruntime_exception.h>

class type_info {
public:
    virtual ~type_info() noexcept;
    bool operator==(type_info const&) const noexcept;
    bool before(type_info const&) const noexcept;
    size_t hash_code() const noexcept;
    char const* name() const noexcept;
};

namespace std {

using ::type_info;
class bad_cast : public exception {};
class bad_typeid : public exception {};

} // namespace std
