// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stands in for the header of Visual Studio, with the declarations that the C++ standard prescribes.
#pragma once

namespace std {

class exception {
public:
    exception() noexcept;
    explicit exception(char const* text) noexcept;
    exception(char const* text, int) noexcept;
    virtual ~exception() noexcept;
    virtual char const* what() const;
};
class bad_exception : public exception {};
class bad_alloc : public exception {};
class bad_array_new_length : public bad_alloc {};

} // namespace std

extern "C" {
using terminate_handler = void (*)();
[[noreturn]] void terminate() noexcept;
terminate_handler set_terminate(terminate_handler) noexcept;
terminate_handler _get_terminate() noexcept;
}
