# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Makes the header with a node's page from its HTML, CSS and JavaScript. A header-only library has no build step.
#
#   cmake -P cmake/embed_page.cmake               writes the header; commit it with the sources
#   cmake -DCHECK=ON -P cmake/embed_page.cmake    fails if the header differs from what it would write
cmake_minimum_required(VERSION 3.24)

set(sources "${CMAKE_CURRENT_LIST_DIR}/dashboard")
set(folder "${CMAKE_CURRENT_LIST_DIR}/../include/peerkit/http_api/detail")
set(longest_piece 16000) # Microsoft's compiler takes no literal of more than 16,380 bytes

file(READ "${sources}/index.html" page)
file(READ "${sources}/page.css" style)
string(REPLACE [[<link rel="stylesheet" href="page.css">]] "<style>\n${style}</style>" page "${page}")
string(REGEX MATCHALL [[<script src="[^"]+"></script>]] script_tags "${page}")
foreach(tag IN LISTS script_tags)
    string(REGEX REPLACE [[.*"(.+)".*]] [[\1]] name "${tag}")
    file(READ "${sources}/${name}" script)
    string(REPLACE "${tag}" "<script>\n${script}</script>" page "${page}")
endforeach()

set(pieces "")
set(count 0)
while(NOT page STREQUAL "")
    string(SUBSTRING "${page}" 0 ${longest_piece} piece)
    string(LENGTH "${piece}" length)
    if(length EQUAL longest_piece)
        # The next piece starts with an empty line, so that its delimiter makes no line longer.
        string(FIND "${piece}" "\n\n" last_line_end REVERSE)
        if(last_line_end EQUAL -1)
            message(FATAL_ERROR "The page has ${longest_piece} bytes without an empty line. Add one.")
        endif()
        math(EXPR length "${last_line_end} + 1")
    endif()
    string(SUBSTRING "${page}" 0 ${length} piece)
    string(SUBSTRING "${page}" ${length} -1 page)
    string(APPEND pieces "R\"page(${piece})page\",\n")
    math(EXPR count "${count} + 1")
endwhile()

set(header "// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Made by cmake/embed_page.cmake from the files in cmake/dashboard/. Edit those, and run the script.
#ifndef PEERKIT_HTTP_API_DETAIL_PAGE_TEXT_HPP
#define PEERKIT_HTTP_API_DETAIL_PAGE_TEXT_HPP

#include <peerkit/detail/config.hpp>

#include <array>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

// clang-format off
inline constexpr std::array<std::string_view, ${count}> page_pieces{
${pieces}};
// clang-format on

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
")

if(NOT CHECK)
    file(WRITE "${folder}/page_text.hpp" "${header}")
    return()
endif()
file(READ "${folder}/page_text.hpp" committed)
if(NOT committed STREQUAL header)
    message(FATAL_ERROR "page_text.hpp is out of date. Run: cmake -P cmake/embed_page.cmake")
endif()
