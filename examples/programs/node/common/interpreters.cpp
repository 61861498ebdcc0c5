// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Just enough of the command line syntax of interpreters and wrappers to find the script.
#include "interpreters.hpp"

#include <peerkit/core/detail/command_words.hpp>

#include <process/system.hpp>
#include <settings/text.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace node_program {
namespace {

using program_settings::lower;
using arguments = std::span<std::string const>;
constexpr std::size_t npos = std::string_view::npos;

enum class family : std::uint8_t {
    interpreter, ///< the first operand is the script
    shell,       ///< the same, but it is a command line after -c, and options may start with '+'
    powershell,  ///< options are case-insensitive words after a single dash
    tcl,         ///< ignores its script after any option but -encoding
    cmd,         ///< reads commands from standard input unless it has /c
    wrapper,     ///< runs the command that follows its own operands
    login,       ///< a wrapper that starts a shell if there is no command
};

/// A program's syntax. Lists are space-separated. An option that is not listed is assumed to take no value.
struct syntax {
    std::string_view names;
    family kind = family::interpreter;
    std::string_view subcommands{}; ///< skipped; a wrapper runs a command only after one of them
    std::size_t operands = 0;       ///< between a wrapper and its command
    std::string_view valued{};      ///< options with a value, attached or in the next word
    std::string_view attached{};    ///< options whose value can only be attached
    std::string_view script{};      ///< options whose value is the code, or names it
    std::string_view command{};     ///< options whose value is a command line
    std::string_view interactive{}; ///< options that read code from standard input; of a wrapper: that start a shell
    std::string_view inert{};       ///< options that execute no input, besides --version and --help
};

constexpr auto known_programs = std::to_array<syntax>({
    {.names = "sh ash dash bash rbash bash-static zsh rzsh zsh-static ksh rksh mksh lksh oksh pdksh posh yash hush csh "
              "bsd-csh tcsh",
     .kind = family::shell,
     .valued = "-o -O --rcfile --init-file --emulate",
     .interactive = "-s",
     .inert = "-n"},
    {.names = "fish", .valued = "-C -d -f -o -p --init-command", .command = "-c --command", .inert = "-v -n"},
    {.names = "nu elvish xonsh", .valued = "--config --rc", .command = "-c --commands"},
    {.names = "python pythonw py pypy ipython jython micropython",
     .valued = "-W -X --check-hash-based-pycs",
     .script = "-c -m",
     .interactive = "-i",
     .inert = "-V -h"},
    {.names = "perl", .valued = "-I", .attached = "-M -m -i -F -C -D -d -x", .script = "-e -E", .inert = "-v -V -h"},
    {.names = "ruby jruby irb",
     .valued = "-I -r -C -E --encoding --enable --disable",
     .attached = "-i -F -K -W -x",
     .script = "-e",
     .inert = "-v -h -c"},
    {.names = "node nodejs ts-node tsx",
     .valued = "-r -C --require --import --loader --conditions --input-type --env-file --title",
     .script = "-e --eval --run",
     .interactive = "-i --interactive",
     .inert = "-v -h -c --check"},
    {.names = "deno bun", .subcommands = "run repl", .valued = "--config", .script = "-e", .inert = "-v -V -h"},
    {.names = "php",
     .valued = "-c -d -z",
     .script = "-f -r -B -R -F -E",
     .interactive = "-a",
     .inert = "-v -h -i -m -l --ini"},
    {.names = "lua luajit", .valued = "-l -j", .script = "-e", .interactive = "-i", .inert = "-v"},
    {.names = "r rscript julia", .valued = "-t -p -L", .script = "-e -E -f --eval --file", .inert = "-v"},
    {.names = "tclsh", .kind = family::tcl},
    {.names = "wish jshell"},
    {.names = "expect", .script = "-c -f -b", .interactive = "-i", .inert = "-v"},
    {.names = "osascript", .valued = "-l -s", .script = "-e", .interactive = "-i"},
    {.names = "pwsh powershell",
     .kind = family::powershell,
     .valued = "-executionpolicy -exec -ex -ep -inputformat -if -outputformat -of -o -windowstyle -w "
               "-workingdirectory -wd -configurationname -settingsfile",
     .interactive = "-noexit -noe",
     .inert = "-version -v"},
    {.names = "cmd", .kind = family::cmd},

    {.names = "busybox toybox nohup setsid exec tini dumb-init", .kind = family::wrapper},
    {.names = "env",
     .kind = family::wrapper,
     .valued = "-u -C -P -a --unset --chdir --argv0",
     .command = "-S --split-string"},
    {.names = "sudo doas",
     .kind = family::wrapper,
     .valued = "-u -g -C -D -R -T -p -r -t --user --group --chdir --chroot --prompt",
     .interactive = "-s -i --shell --login",
     .inert = "-l"},
    {.names = "nice ionice", .kind = family::wrapper, .valued = "-n -c --adjustment --class --classdata"},
    {.names = "stdbuf time", .kind = family::wrapper, .valued = "-i -o -e -f --input --output --error --format"},
    {.names = "setpriv", .kind = family::wrapper, .valued = "--reuid --regid --groups --inh-caps"},
    {.names = "systemd-cat", .kind = family::wrapper, .valued = "-t -p --identifier --priority"},
    {.names = "xargs", .kind = family::wrapper, .valued = "-d -n -I -L -P"},
    {.names = "timeout", .kind = family::wrapper, .operands = 1, .valued = "-k -s --kill-after --signal"},
    {.names = "chrt taskset gosu su-exec", .kind = family::wrapper, .operands = 1},
    {.names = "flock", .kind = family::wrapper, .operands = 1, .valued = "-w -E --timeout", .command = "-c --command"},
    {.names = "uv poetry pipenv bundle", .kind = family::wrapper, .subcommands = "run exec", .valued = "--with"},
    {.names = "docker podman kubectl",
     .kind = family::wrapper,
     .subcommands = "exec run",
     .operands = 1,
     .valued = "-e -u -w -v -n -c --env --user --workdir --volume --name --network --namespace --container"},
    {.names = "ssh", // without a command, the server may force one
     .kind = family::wrapper,
     .operands = 1,
     .valued = "-b -c -i -l -o -p -F -J -S"},
    {.names = "chroot", .kind = family::login, .operands = 1, .valued = "--userspec --groups"},
    {.names = "unshare nsenter", .kind = family::login, .valued = "-t -S -G -R --target", .inert = "-V"},
    {.names = "wsl", .kind = family::login, .valued = "-d -u --distribution --user --cd", .inert = "-l --list"},
    {.names = "su runuser", // the value of runuser's -u counts as the operand
     .kind = family::login,
     .operands = 1,
     .valued = "-s -g -G -w --shell --group",
     .command = "-c --command"},
});

bool contains(std::string_view list, std::string_view word) {
    for (std::size_t start = 0, end = 0; start < list.size(); start = end + 1) {
        end = std::min(list.find(' ', start), list.size());
        if (list.substr(start, end - start) == word) return true;
    }
    return false;
}

bool is_wrapper(syntax const& program) { return program.kind == family::wrapper || program.kind == family::login; }

/// Ignores the directory, case, ".exe" and a version, as in "Python3.13t.exe".
syntax const* find_by_name(std::string_view path) {
    std::string name = lower(path.substr(path.find_last_of("/\\") + 1));
    if (name.ends_with(".exe")) name.resize(name.size() - 4);
    std::size_t const version = name.find_first_of("0123456789");
    if (version != npos && name.find_first_not_of("0123456789.dmt", version) == npos) name.resize(version);
    if (name.ends_with('-')) name.pop_back();
    for (syntax const& program : known_programs) {
        if (contains(program.names, name)) return &program;
    }
    return nullptr;
}

/// Whether this is the user's own script, such as handlers/node1. Version managers install interpreters as scripts too,
/// but in the usual directories.
bool is_user_script(std::filesystem::path const& path) {
    std::error_code ignored;
    if (contains("bin .bin sbin shims", process::text_of(path.parent_path().filename())) ||
        !std::filesystem::is_regular_file(path, ignored))
        return false;
    std::ifstream file{path, std::ios::binary};
    return file.get() == '#' && file.get() == '!';
}

syntax const* identify(std::string const& name) {
    syntax const* const named = find_by_name(name);
    std::filesystem::path const path = process::path_of(name);
    if (!path.has_parent_path()) return named;
    std::error_code ignored;
    std::filesystem::path const target = std::filesystem::canonical(path, ignored);
    if (is_user_script(target)) return nullptr;
    if (named != nullptr) return named;
    // A link to BusyBox behaves according to its own name.
    syntax const* const linked = find_by_name(process::text_of(target));
    return linked != nullptr && !is_wrapper(*linked) ? linked : nullptr;
}

/// Perl and Node.js also read standard input if the script's name is empty, as from an unset variable.
bool names_stdin(std::string_view script) {
    return script.empty() || contains("- /dev/stdin /dev/fd/0 /proc/self/fd/0", script);
}

/// Removes and returns the first argument; empty if there is none.
std::string pop(arguments& rest) {
    if (rest.empty()) return {};
    return std::exchange(rest, rest.subspan(1)).front();
}

/// What the arguments before a program's script or command say.
struct invocation {
    std::optional<std::string> script;
    std::optional<std::string> command_line;
    bool interactive = false;
    bool inert = false;
    bool operand_is_command = false; ///< a shell's -c
    bool has_subcommand = false;
    arguments rest;
};

/// @returns whether `attached` was its value, and not further options
bool read_option(syntax const& program, std::string_view option, std::string_view attached, invocation& call) {
    call.interactive |= contains(program.interactive, option);
    call.inert |= contains(program.inert, option) || contains("--version --help", option);
    call.operand_is_command |= program.kind == family::shell && option == "-c";
    bool const is_script = contains(program.script, option), is_command = contains(program.command, option);
    if (!is_script && !is_command && !contains(program.valued, option)) return contains(program.attached, option);
    if (program.kind == family::shell && option == "-o" && attached.size() < 4) { // "-oeu pipefail"
        pop(call.rest);
        return false;
    }
    std::string const value = attached.empty() ? pop(call.rest) : std::string{attached};
    call.interactive |= option == "-m" && contains("code pdb asyncio IPython", value); // Python's consoles
    if (is_script) call.script = value;
    if (is_command) call.command_line = value;
    return true;
}

/// Reads a long option or a cluster of short ones.
void read_options(syntax const& program, std::string_view word, invocation& call) {
    if (program.kind == family::powershell) {
        read_option(program, lower(word), {}, call);
    } else if (word.starts_with("--")) {
        std::size_t const equals = word.find('=');
        read_option(program, word.substr(0, equals), equals == npos ? "" : word.substr(equals + 1), call);
    } else {
        for (std::size_t i = 1; i < word.size(); ++i) {
            if (read_option(program, std::string{'-', word[i]}, word.substr(i + 1), call)) break;
        }
    }
}

invocation parse(syntax const& program, arguments words) {
    invocation call;
    call.rest = words;
    bool const is_shell = program.kind == family::shell;
    std::size_t operands = program.operands;
    while (!call.rest.empty() && !call.script && !call.command_line) {
        std::string_view const word = call.rest.front();
        bool const is_option = word == "-" ? is_shell || is_wrapper(program)
                                           : word.starts_with('-') || (is_shell && word.starts_with('+'));
        if (is_option) {
            read_options(program, pop(call.rest), call);
            continue;
        }
        if (!call.has_subcommand && contains(program.subcommands, word))
            call.has_subcommand = true;
        else if (operands > 0)
            --operands;
        else if (!is_wrapper(program) || word.find('=') == npos) // a wrapper may set variables
            break;
        pop(call.rest);
    }
    if (call.operand_is_command) {
        call.command_line = pop(call.rest);
        call.rest = {}; // positional parameters
    }
    return call;
}

invocation parse_cmd(arguments words) {
    invocation call;
    while (!words.empty()) {
        std::string const word = pop(words), option = lower(word);
        std::size_t const at = std::min(option.find("/c"), option.find("/r"));
        if (!option.starts_with('/') || option.find("/k") < at) break;
        if (at == npos) continue;
        call.command_line = word.size() > at + 2 ? word.substr(at + 2) : pop(words);
        call.rest = words;
        break;
    }
    return call;
}

using command_list = std::vector<std::vector<std::string>>;

/// Appends the simple commands of a shell line that inherit its standard input, without their output redirections.
void split_line(arguments words, command_list& commands) {
    while (!words.empty()) {
        std::vector<std::string> command{"env"}; // skips leading variable assignments
        bool piped = false;
        for (bool last = false; !last && !words.empty();) {
            std::string word = pop(words);
            if (contains("; && ||", word)) break;
            last = word.ends_with(';');
            if (last) word.pop_back();
            piped |= word == "|";
            bool const redirects = word.starts_with('>') || word.starts_with("2>");
            if (redirects && word.ends_with('>')) last = pop(words).ends_with(';');
            if (!piped && !redirects) command.push_back(std::move(word));
        }
        commands.push_back(std::move(command));
    }
}

/// Whether the program itself executes its standard input. Appends the commands that it would start to `children`.
bool inspect(arguments argv, command_list& children) {
    syntax const* const program = identify(pop(argv));
    if (program == nullptr) return false;
    if (program->kind == family::tcl && !argv.empty() && argv.front().starts_with('-'))
        return argv.front() != "-encoding" || argv.size() < 3;
    invocation call = program->kind == family::cmd ? parse_cmd(argv) : parse(*program, argv);
    if (call.inert) return false;
    if (!is_wrapper(*program) && call.interactive) return true;
    if (call.command_line) {
        auto words = peerkit::command_words(*call.command_line);
        if (!words) { // a shell accepts a lone apostrophe in a comment or after a backslash
            std::string line{*call.command_line};
            std::erase(line, '\'');
            words = peerkit::command_words(line);
        }
        if (!words || call.command_line->find('<') != npos) return false; // it has other input
        words->insert(words->end(), call.rest.begin(), call.rest.end());
        split_line(*words, children);
        return words->empty(); // xargs would supply the code
    }
    if (!is_wrapper(*program)) return names_stdin(call.script ? *call.script : pop(call.rest));
    if (call.rest.empty()) return call.interactive || program->kind == family::login;
    if (program->subcommands.empty() || call.has_subcommand) children.emplace_back(call.rest.begin(), call.rest.end());
    return false;
}

} // namespace

bool executes_stdin(arguments argv) {
    command_list pending;
    pending.emplace_back(argv.begin(), argv.end());
    while (!pending.empty()) {
        std::vector<std::string> const command = std::move(pending.back());
        pending.pop_back();
        if (inspect(command, pending)) return true;
    }
    return false;
}

} // namespace node_program
