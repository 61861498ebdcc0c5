// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers that a real kube-apiserver 1.34 has given.
#ifndef PEERKIT_TESTS_SUPPORT_KUBERNETES_ANSWERS_HPP
#define PEERKIT_TESTS_SUPPORT_KUBERNETES_ANSWERS_HPP

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>
#include <string>

namespace peerkit_test {

/// Returns the body of tests/data/kubernetes/NAME.json.
inline std::string kubernetes_answer(std::string const& name) {
    std::ifstream in{PEERKIT_TEST_DATA "/kubernetes/" + name + ".json", std::ios::binary};
    REQUIRE(in);
    return {std::istreambuf_iterator<char>{in}, {}};
}

} // namespace peerkit_test

#endif
