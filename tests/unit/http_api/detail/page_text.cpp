// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the page that shows a cluster; tests/integration/node_page*.py open it in a browser.
#include <peerkit/http_api/detail/page_text.hpp>

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace {

std::string whole_page() {
    std::string whole;
    for (std::string_view const piece : peerkit::net::detail::page_pieces) whole += piece;
    return whole;
}

} // namespace

TEST_CASE("the page is one whole document that loads nothing from elsewhere") {
    std::string const page = whole_page();
    CHECK(page.starts_with("<!doctype html>"));
    CHECK(page.ends_with("</html>\n"));
    for (std::string const loads : {"src=", "@import", "url(", "https:"}) {
        CAPTURE(loads);
        CHECK(page.find(loads) == std::string::npos);
    }
}

TEST_CASE("the script of the page uses no function that reads text as markup or as code") {
    std::string const page = whole_page();
    for (std::string const parses : {"innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval("}) {
        CAPTURE(parses);
        CHECK(page.find(parses) == std::string::npos);
    }
}
