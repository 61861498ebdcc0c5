// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what is said of certificate files that are none.
#include <peerkit/http/detail/pem_file.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

using peerkit::net::pem_fault;

namespace {

std::string const certificate = "-----BEGIN CERTIFICATE-----\nTUlJ\n-----END CERTIFICATE-----\n";

TEST_CASE("a file with a certificate in PEM is good, whatever stands around it") {
    tests::scratch_directory const scratch;
    for (std::string const& text : {certificate, "subject=CN = x\r\n" + certificate, certificate + certificate}) {
        scratch.write("ca.pem", text);
        CHECK_FALSE(pem_fault(scratch.path("ca.pem")));
    }
}

TEST_CASE("a file that is not PEM is named with what it is") {
    tests::scratch_directory const scratch;
    std::string const path = scratch.path("ca");
    auto const told = [&](std::string const& text) {
        scratch.write("ca", text);
        auto const why = pem_fault(path);
        REQUIRE(why);
        std::string const head = "\"" + path + "\": a PEM file is needed; ";
        CHECK(why->starts_with(head));
        return why->substr(std::min(head.size(), why->size()));
    };
    CHECK(told("") == "it is empty");
    CHECK(told("\x30\x82\x01\x0a") == "it is DER, the binary form: convert it with `openssl x509 -inform der`");
    std::string const pkcs7 = "it is PKCS#7: convert it with `openssl pkcs7 -print_certs`";
    CHECK(told("\x30\x82\x01\x0a\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02") == pkcs7);
    CHECK(told("-----BEGIN PKCS7-----\nTUlJ\n-----END PKCS7-----\n") == pkcs7);
    CHECK(told("\xef\xbb\xbf" + certificate) == "it begins with a byte-order mark: remove the mark");
    CHECK(told("\xff\xfe-\0") == "it is not valid UTF-8: save it as UTF-8");
    CHECK(told("-----BEGIN X509 CRL-----\n") == "it holds \"X509 CRL\" and no CERTIFICATE");
    CHECK(told("secret") == "its format is not recognised");
}

TEST_CASE("a missing file is named, and so is the key of the strategy that names it") {
    CHECK(pem_fault("nothere.pem") == "\"nothere.pem\": a PEM file is needed; No such file or directory");
    auto const strategy =
        peerkit::discovery::parse_provider("first_of(none, registry servers=https://a ca_file=nothere.pem)");
    REQUIRE(strategy);
    CHECK(pem_fault(*strategy) == "ca_file: \"nothere.pem\": a PEM file is needed; No such file or directory");
    CHECK_FALSE(pem_fault(*peerkit::discovery::parse_provider("file path=nothere.pem")));
}

} // namespace
