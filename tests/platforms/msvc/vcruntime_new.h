// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stands in for the header of Visual Studio, with the declarations that the C++ standard prescribes.
#pragma once

#include <stddef.h>

namespace std {

enum class align_val_t : size_t {};
struct nothrow_t {
    explicit nothrow_t() = default;
};
extern nothrow_t const nothrow;

} // namespace std

void* operator new(size_t, std::nothrow_t const&) noexcept;
void* operator new[](size_t, std::nothrow_t const&) noexcept;
void* operator new(size_t, std::align_val_t, std::nothrow_t const&) noexcept;
void* operator new(size_t, void* where) noexcept;
void* operator new[](size_t, void* where) noexcept;
void operator delete(void*, void*) noexcept;
