// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The program that the tests of Windows start. Its first argument says what it does.
#include <windows.h>

#include <fcntl.h>
#include <io.h>

#include <cstdio>
#include <cstdlib>
#include <string>

int main(int argc, char** argv) {
    for (int const one : {0, 1, 2}) ::_setmode(one, _O_BINARY);
    std::string const what = argc > 1 ? argv[1] : "";
    if (what == "arguments") {
        for (int i = 2; i < argc; ++i) std::printf("[%s]", argv[i]);
        return 0;
    }
    if (what == "copy") {
        for (int c = 0; (c = std::getchar()) != EOF;) std::putchar(c);
        std::fputs(std::getenv("WORD"), stderr);
        return 3;
    }
    if (what == "parent") { // prints the number of its own child as four bytes
        std::string line = "child sleep";
        STARTUPINFOA start{};
        start.cb = sizeof start;
        PROCESS_INFORMATION made{};
        if (!::CreateProcessA("child.exe", line.data(), nullptr, nullptr, FALSE, 0, nullptr, nullptr, &start, &made))
            return 1;
        std::fwrite(&made.dwProcessId, sizeof made.dwProcessId, 1, stdout);
        std::fflush(stdout);
    }
    ::Sleep(60'000);
}
