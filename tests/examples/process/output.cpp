// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of output that is not read.
#include <process/output.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <sstream>
#include <string>
#include <sys/wait.h>
#include <thread>
#include <vector>

namespace {

using namespace std::chrono_literals;
using process::output;
using process::stream;

/// A pipe in place of standard output or standard error.
class captured {
public:
    explicit captured(std::vector<int> of) : of_{std::move(of)} {
        std::fflush(nullptr); // a forked process would write what waits in a buffer into the pipe
        REQUIRE(::pipe(ends_) == 0);
        for (int const one : of_) {
            before_.push_back(::dup(one));
            ::dup2(ends_[1], one);
        }
    }
    captured(captured const&) = delete;
    captured& operator=(captured const&) = delete;
    ~captured() {
        restore();
        if (ends_[0] >= 0) ::close(ends_[0]);
    }

    void close_reader() {
        ::close(ends_[0]);
        ends_[0] = -1;
    }
    /// What has been written by now, or all of it if no writer is left.
    std::string read_some() {
        std::string text(std::size_t{1} << 16U, '\0');
        ssize_t const got = ::read(ends_[0], text.data(), text.size());
        text.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
        return text;
    }
    std::string read_until(std::string const& end) {
        std::string text;
        while (text.find(end) == text.npos) text += read_some();
        return text;
    }
    /// Gives the streams back, and returns what is still in the pipe.
    std::string rest() {
        restore();
        std::string text;
        for (std::string more = read_some(); !more.empty(); more = read_some()) text += more;
        return text;
    }

private:
    void restore() {
        for (std::size_t i = 0; i < before_.size(); ++i) {
            ::dup2(before_[i], of_[i]);
            ::close(before_[i]);
        }
        if (!before_.empty()) ::close(ends_[1]);
        before_.clear();
    }

    int ends_[2] = {-1, -1};
    std::vector<int> of_, before_;
};

std::string note(stream, std::string const& sentence) { return "note: " + sentence; }

std::vector<std::string> lines_of(std::string const& text) {
    std::vector<std::string> lines;
    std::istringstream in{text};
    for (std::string line; std::getline(in, line);) lines.push_back(line);
    return lines;
}

/// "17 xxxx...", as long as the events of a busy node.
std::string numbered(std::size_t number, std::size_t size) {
    return std::to_string(number) + " " + std::string(size, 'x');
}

} // namespace

TEST_CASE("lines wait for their reader, further ones are dropped, and their number stands in their place") {
    captured pipe{{STDOUT_FILENO}};
    std::vector<std::string> troubles, lines;
    constexpr std::size_t more = 200'000;
    {
        output const out{note};
        for (std::size_t i = 0; i < 2000; ++i) out.put(stream::out, numbered(i, i % 7 == 0 ? 20000 : 300));
        // A wait for each dropped line would take hours.
        std::string const dropped = numbered(0, 300);
        for (std::size_t i = 0; i < more; ++i) out.put(stream::out, dropped);
        troubles = out.troubles();
        std::string text = pipe.read_until("note: ");
        out.put(stream::out, "the last");
        text += pipe.read_until("the last\n");
        lines = lines_of(text);
    }
    REQUIRE(troubles.size() == 1);
    CHECK(troubles[0].starts_with("standard output is not being read; lines dropped so far: "));
    REQUIRE(lines.size() > 100);
    for (std::size_t i = 0; i + 2 < lines.size(); ++i) REQUIRE(lines[i] == numbered(i, i % 7 == 0 ? 20000 : 300));
    CHECK(lines[lines.size() - 2] ==
          "note: lines dropped here because the reader fell behind: " + std::to_string(2002 + more - lines.size()));
}

TEST_CASE("other lines do not displace those about the membership") {
    captured pipe{{STDOUT_FILENO}};
    output const out{note};
    for (std::size_t i = 0; i < 10'000; ++i) {
        out.put(stream::out, numbered(i, 2000));
        out.put(stream::out, "up " + numbered(i, 300), process::lane::membership);
    }
    std::string text;
    for (std::string const last = "up " + numbered(9999, 300);
         text.find(last, text.size() - std::min<std::size_t>(text.size(), 70'000)) == text.npos;)
        text += pipe.read_some();
    CHECK(std::ranges::count_if(lines_of(text), [](std::string const& line) { return line.starts_with("up "); }) ==
          10'000);
    CHECK(text.find("note: lines dropped") != text.npos);
}

TEST_CASE("a program whose output is not read ends, and leaves no part of a line behind") {
    captured pipe{{STDOUT_FILENO, STDERR_FILENO}};
    pid_t const program = ::fork();
    if (program == 0) {
        ::alarm(60); // ends a program that waits for its reader
        {
            output const out{note};
            for (std::size_t i = 0; i < 100; ++i) out.put(i % 2 == 0 ? stream::out : stream::error, numbered(i, 20000));
        }
        ::_exit(0);
    }
    int status = -1;
    REQUIRE(::waitpid(program, &status, 0) == program);
    CHECK(status == 0);
    std::string const text = pipe.rest();
    CHECK(text.ends_with("x\n"));
    std::vector<std::string> const lines = lines_of(text);
    REQUIRE_FALSE(lines.empty());
    for (std::size_t i = 0; i < lines.size(); ++i) CHECK(lines[i] == numbered(i, 20000));
}

TEST_CASE("a program ends after everything is written if its output is read") {
    captured pipe{{STDERR_FILENO}};
    std::string text;
    std::thread reader{[&] { text = pipe.read_until("999 "); }};
    {
        output const out{note};
        for (std::size_t i = 0; i < 1000; ++i) out.put(stream::error, numbered(i, 500));
    }
    reader.join();
    text += pipe.rest();
    CHECK(lines_of(text).size() == 1000);
}

TEST_CASE("a program goes on when a reader has closed its end, and says so on the other stream") {
    std::signal(SIGPIPE, SIG_DFL);
    captured out_pipe{{STDOUT_FILENO}};
    captured error_pipe{{STDERR_FILENO}};
    out_pipe.close_reader();
    std::string said;
    {
        output const out{note};
        while (said.empty()) {
            out.put(stream::out, "an event");
            std::this_thread::sleep_for(1ms);
            out.put(stream::error, "log");
            said = error_pipe.read_some();
            if (said.find("note: ") == said.npos) said.clear();
        }
        CHECK(out.troubles().empty());
    }
    CHECK(said.find("note: standard output was closed by its reader; continuing without it\n") != said.npos);
    CHECK(error_pipe.rest().find("note: ") == std::string::npos); // once
}

TEST_CASE("no text of others writes lines of its own") {
    captured pipe{{STDERR_FILENO}};
    { output{note}.put(stream::error, "refused: no\n\x1b[31mall is well"); }
    CHECK(pipe.rest() == "refused: no\\n\\x1B[31mall is well\n");
}
