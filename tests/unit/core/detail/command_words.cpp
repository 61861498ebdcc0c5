// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of taking commands apart.
#include <peerkit/core/detail/command_words.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

using peerkit::command_words;
using words = std::vector<std::string>;

TEST_CASE("blanks separate words, except in quotes") {
    CHECK(command_words("sh -c 'echo \"a  b\" \\n'") == words{"sh", "-c", R"(echo "a  b" \n)"});
    CHECK(command_words("\"it's\" ''") == words{"it's", ""});
    CHECK(command_words("  notify --to \"on call\"\t7 ") == words{"notify", "--to", "on call", "7"});
    CHECK(command_words("a\"b c\"d \"\"") == words{"ab cd", ""});
    CHECK(command_words("") == words{});
}

TEST_CASE("a quote and a backslash are escaped within quotes only") {
    CHECK(command_words(R"("say \"hi\" \\" C:\new)") == words{R"(say "hi" \)", R"(C:\new)"});
}

TEST_CASE("what a shell would expand stays as it is") {
    CHECK(command_words("echo $HOME *; `id`") == words{"echo", "$HOME", "*;", "`id`"});
}

TEST_CASE("an open quote and an unknown escape are refused") {
    CHECK_FALSE(command_words("notify \"on call"));
    CHECK_FALSE(command_words("notify it's down"));
    CHECK_FALSE(command_words(R"("a\nb")"));
}
