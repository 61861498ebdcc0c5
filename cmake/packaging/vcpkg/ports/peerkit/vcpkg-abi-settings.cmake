# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# vcpkg reads this file before it looks into its binary cache. By itself it knows a port only by the files in the port's
# folder, and would restore the headers of an earlier checkout.

include("${CMAKE_CURRENT_LIST_DIR}/source.cmake")
file(GLOB_RECURSE sources RELATIVE "${SOURCE_PATH}" "${SOURCE_PATH}/include/peerkit/*")
file(GLOB scripts RELATIVE "${SOURCE_PATH}" "${SOURCE_PATH}/cmake/peerkit*" "${SOURCE_PATH}/CMakeLists.txt")
set(hashes "")
foreach(file IN LISTS sources scripts)
    file(SHA256 "${SOURCE_PATH}/${file}" hash)
    string(APPEND hashes "${hash} ${file}\n")
endforeach()
string(SHA256 VCPKG_PUBLIC_ABI_OVERRIDE "${hashes}")
