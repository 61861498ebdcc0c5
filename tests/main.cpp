// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The main function of every doctest program. Status 1: a case failed or none ran. Status 77: a case was skipped.
#define DOCTEST_CONFIG_IMPLEMENT
#include "support/skip.hpp"

#include <doctest/doctest.h>

#include <cstdio>
#include <cstdlib>

namespace {

bool run_was_empty = false;

/// Notices a run whose filters match no test case. A query such as --list-test-cases is not a run.
struct empty_run_listener : doctest::IReporter {
    explicit empty_run_listener(doctest::ContextOptions const&) {}

    void test_run_start() override { run_was_empty = true; }
    void test_case_start(doctest::TestCaseData const&) override { run_was_empty = false; }

    void report_query(doctest::QueryData const&) override {}
    void test_run_end(doctest::TestRunStats const&) override {}
    void test_case_reenter(doctest::TestCaseData const&) override {}
    void test_case_end(doctest::CurrentTestCaseStats const&) override {}
    void test_case_exception(doctest::TestCaseException const&) override {}
    void test_case_skipped(doctest::TestCaseData const&) override {}
    void subcase_start(doctest::SubcaseSignature const&) override {}
    void subcase_end() override {}
    void log_assert(doctest::AssertData const&) override {}
    void log_message(doctest::MessageData const&) override {}
};

} // namespace

REGISTER_LISTENER("empty_run", 0, empty_run_listener);

int main(int argc, char** argv) {
    if (int const failed = doctest::Context{argc, argv}.run()) return failed;
    if (run_was_empty) {
        std::fputs("no test case ran: compare the filters with --list-test-cases\n", stderr);
        return EXIT_FAILURE;
    }
    return tests::any_skipped ? tests::skipped_status : EXIT_SUCCESS;
}
