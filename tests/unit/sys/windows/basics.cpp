// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the error codes and the text of Windows.
#include <peerkit/sys/windows/basics.hpp>

#include <doctest/doctest.h>

#include <peerkit/io/error.hpp>

using namespace peerkit;

TEST_CASE("a code of Windows becomes the errno with its meaning, and stays if there is none") {
    CHECK(sys::errno_of(WSAECONNREFUSED) == ECONNREFUSED);
    CHECK(sys::errno_of(ERROR_PATH_NOT_FOUND) == ENOENT);
    CHECK(sys::errno_of(ERROR_BAD_NETPATH) == EHOSTUNREACH); // the file may well exist
    CHECK(sys::errno_of(ERROR_INVALID_DRIVE) == ENODEV);
    CHECK(sys::errno_of(0) == 0);
    CHECK(sys::errno_of(ERROR_PRINTER_DELETED) == ERROR_PRINTER_DELETED);
}

TEST_CASE("the message of an error of the network says what has happened") {
    std::string const said = error{net::net_error::dial_failed, ECONNREFUSED}.message();
    CHECK_MESSAGE(said.find("onnection refused") != std::string::npos, said);
}

TEST_CASE("UTF-8 is the same after the way through wide text") {
    std::string const text = "a\xc3\xa4\xe2\x82\xac\xf0\x9f\x90\x88";
    CHECK(sys::detail::wide(text) == L"a\u00e4\u20ac\U0001f408");
    CHECK(sys::detail::narrow(sys::detail::wide(text)) == text);
    CHECK(sys::detail::wide("").empty());
}
