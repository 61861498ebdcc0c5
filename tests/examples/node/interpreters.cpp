// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which commands execute their standard input. None of them is run.
#include <node/common/interpreters.hpp>

#include <peerkit/core/detail/command_words.hpp>

#include <doctest/doctest.h>

#include <initializer_list>
#include <string_view>

namespace {

void expect(bool executes, std::initializer_list<std::string_view> commands) {
    for (std::string_view const command : commands) {
        auto const argv = peerkit::command_words(command);
        CHECK_MESSAGE((argv && node_program::executes_stdin(*argv) == executes), command);
    }
}
void refused(std::initializer_list<std::string_view> commands) { expect(true, commands); }
void accepted(std::initializer_list<std::string_view> commands) { expect(false, commands); }

} // namespace

TEST_CASE("an interpreter is recognized by its name, with any directory or version") {
    refused({"sh", "/bin/bash", "dash", "zsh-5.9", "ksh93", "tcsh", "fish", "venv/bin/python3.11", "python3.13t"});
    refused({"perl5.36.0", "node", "ruby3.1", "php8.2", "lua5.4", "tclsh8.6", "deno", "R --no-save"});
    accepted({"cat", "sha256sum", "sh2json", "./node.sh", "python3-notify", "/opt/bash/notify", "pgrep python3"});
}

TEST_CASE("options and their values are not a script") {
    refused({"sh -e", "sh +x", "sh --", "bash -euo pipefail", "bash --rcfile rc", "bash -v", "python3 -uW ignore"});
    refused({"python3 -Ximporttime", "perl -Mfeature=say", "perl -I lib -n", "ruby -r json", "node --require x -p"});
    refused({"php -d a=b", "lua -l json", "deno repl", "bash -oe pipefail", "tclsh -f x.tcl"});
    accepted({"sh -e x.sh", "sh - x.sh", "bash -euo pipefail x.sh", "python3 -uW ignore x.py", "perl -Ilib x.pl"});
    accepted(
        {"ruby -rjson x.rb", "node --require=x x.js", "php -f x.php", "deno run -A x.ts", "tclsh -encoding utf-8 x"});
}

TEST_CASE("a lone apostrophe in a command line does not hide an interpreter") {
    refused({R"(sh -c "bash -s it\\'s")"});
}

TEST_CASE("standard input is not a script") {
    refused({"sh -", "sh -s x.sh", "bash -es -- x", "sh /dev/stdin", "python3 - x.py", "python3 -i x.py", "perl ''"});
    refused({"python3 -m code", "php -f /dev/fd/0", "deno run -"});
    accepted({"sh x.sh -s", "python3 x.py -i -", "perl -s x.pl /dev/stdin", "python3 -m tool -i -"});
}

TEST_CASE("inline code is a script, unless it only starts another interpreter") {
    accepted({"sh -c 'cat >>log'", "bash -ce date", "sh -c 'echo $0' sh", "sh -c 'bash -s <x.sh'", "fish -c date"});
    accepted({"python3 -c pass", "python3 -mjson.tool", "perl -lane print", "node -pe 1", "node -p 1", "php -r 1"});
    refused({"sh -c bash", "sh -c python3 x.py", "sh -c 'exec python3 -u'", "sh -c 'A=1 perl'", "xargs sh -c"});
    refused({"sh -c 'cd /app && exec sh'", "sh -c 'cd /; perl | cat'", "sh -c 'python3 >> log 2>&1'"});
    accepted({"sh -c 'cd /app && python3 x.py >log'", "sh -c 'cat x.sh | sh'", "sh -c 'date > node; echo sh'"});
}

TEST_CASE("a query may ask for an interpreter's version") {
    accepted({"bash --version", "python3 -V", "node -v", "perl -v", "ruby -v", "php -m", "pwsh -Version"});
}

TEST_CASE("the command behind a wrapper decides") {
    refused({"env sh", "env -i -u A B=1 python3", "env - sh", "env -S 'bash -e'", "busybox sh", "sudo -u app -- sh"});
    refused({"timeout -s KILL 5 nice -n 5 nohup perl", "flock /lock sh", "flock /lock -c sh", "stdbuf -oL node"});
    refused({"docker exec -i -u app db sh", "kubectl exec -i db -c main -- sh", "ssh -p 22 db sh", "uv run python"});
    accepted({"env", "env sh x.sh", "env -S 'bash -e' x.sh", "busybox cat", "sudo -u node notify", "ssh node1 date"});
    accepted({"sudo systemctl restart node", "timeout 5 pgrep bash", "docker restart node", "kubectl get node"});
}

TEST_CASE("some wrappers start a shell if they have no command") {
    refused({"sudo -s", "sudo -iu app", "su", "su - app", "su -s /bin/sh app", "runuser -u app -- sh", "chroot /jail"});
    accepted({"sudo -i notify", "su - app -c notify", "su -c notify app", "runuser -u app notify", "chroot /jail x"});
}

TEST_CASE("Windows shells have their own option syntax") {
    refused({R"('C:\Windows\System32\CMD.EXE')", "cmd /q", "cmd x.bat", "cmd /K x.bat /c x", "cmd /c python.exe"});
    refused({"pwsh", "powershell.exe -NoProfile -ExecutionPolicy Bypass", "pwsh -Command -", "pwsh -NoExit x.ps1"});
    accepted({"cmd.exe /d /C x.bat", "cmd /q/cx.bat", "cmd /c python x.py", "pwsh x.ps1", "pwsh -ep Bypass -File x"});
}
