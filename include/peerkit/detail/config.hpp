// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Version of the library and the namespace every header opens.
#ifndef PEERKIT_DETAIL_CONFIG_HPP
#define PEERKIT_DETAIL_CONFIG_HPP

/// Version of this copy of peerkit. CMake and the packages read these three lines; nothing else states the
/// version.
#define PEERKIT_VERSION_MAJOR 0
#define PEERKIT_VERSION_MINOR 5
#define PEERKIT_VERSION_PATCH 0

/// Every declaration lives in this inline namespace. It is named after the last release that removed names, so objects
/// compiled against an older one do not link with it. A program with two copies of peerkit gives one another name.
#ifndef PEERKIT_NAMESPACE
#    define PEERKIT_NAMESPACE v0_5
#endif
#define PEERKIT_BEGIN_NAMESPACE \
    PEERKIT_BEGIN_QUIET         \
    namespace peerkit {         \
    inline namespace PEERKIT_NAMESPACE {
#define PEERKIT_END_NAMESPACE \
    }                         \
    }                         \
    PEERKIT_END_QUIET

#ifdef _MSC_VER
// Warnings of /W4 about what is intended: constant conditions and code that they skip (4127, 4702), padding by
// `alignas` (4324), names in lambdas that hide outer ones (4456 to 4459), standard C functions that Microsoft calls
// deprecated (4996), and attributes for other compilers (5030).
#    define PEERKIT_BEGIN_QUIET \
        __pragma(warning(push)) __pragma(warning(disable : 4127 4324 4456 4457 4458 4459 4702 4996 5030))
#    define PEERKIT_END_QUIET __pragma(warning(pop))
#    define PEERKIT_NO_UNIQUE_ADDRESS [[msvc::no_unique_address]]
#elif defined(__GNUC__) && !defined(__clang__)
// False warnings of g++: at -O1 about the `operator new` of Asio's coroutines, from -O2 on about `"text" + std::string`
// (bug 105329) and about copies of `std::optional` and `std::variant`, and about the local types of a coroutine whose
// body is in an included file.
#    define PEERKIT_BEGIN_QUIET                                                                      \
        _Pragma("GCC diagnostic push") _Pragma("GCC diagnostic ignored \"-Wmismatched-new-delete\"") \
            _Pragma("GCC diagnostic ignored \"-Wrestrict\"")                                         \
                _Pragma("GCC diagnostic ignored \"-Wmaybe-uninitialized\"")                          \
                    _Pragma("GCC diagnostic ignored \"-Wsubobject-linkage\"")
#    define PEERKIT_END_QUIET _Pragma("GCC diagnostic pop")
#    define PEERKIT_NO_UNIQUE_ADDRESS [[no_unique_address]]
#else
#    define PEERKIT_BEGIN_QUIET
#    define PEERKIT_END_QUIET
#    define PEERKIT_NO_UNIQUE_ADDRESS [[no_unique_address]]
#endif

/// Stands in front of every function whose body is in an `.ipp` file. By default each source file compiles the
/// bodies it uses. With `PEERKIT_COMPILED` it sees declarations only, and the CMake targets, or `peerkit/src.hpp`,
/// compile the bodies once.
#ifdef PEERKIT_COMPILED
#    define PEERKIT_DECL

PEERKIT_BEGIN_NAMESPACE

/// Every source file refers to this, so that the linker says what to do where nothing has compiled the bodies.
namespace bodies_are_missing {
extern char const link_peerkit_or_include_peerkit_src_hpp_in_one_file;
[[gnu::used]] static char const* const needed = &link_peerkit_or_include_peerkit_src_hpp_in_one_file;
} // namespace bodies_are_missing

PEERKIT_END_NAMESPACE
#else
#    define PEERKIT_DECL inline
#endif

/// `PEERKIT_DECL` for the functions of a node. Programs may define `PEERKIT_SEPARATE_COMPILATION` to compile only these
/// once, in the source file that includes `peerkit/net/src.hpp`.
#ifdef PEERKIT_SEPARATE_COMPILATION
#    define PEERKIT_NODE_DECL
#else
#    define PEERKIT_NODE_DECL PEERKIT_DECL
#endif

#endif
