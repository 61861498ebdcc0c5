# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Formats the commands and flags of a program as completion scripts for bash, zsh and fish.
import re
import shlex

from help_text import Page, Program, Setting, first_clause

BASH = """\
@FUNCTION@() {
    local word=${COMP_WORDS[COMP_CWORD]} flag=${COMP_WORDS[COMP_CWORD - 1]} command= words= paths=
    # Bash splits --flag=value into three words.
    if [[ $word == = ]]; then
        word=
    elif [[ $flag == = ]]; then
        flag=${COMP_WORDS[COMP_CWORD - 2]}
    fi
    if ((COMP_CWORD > 1)); then
        command=${COMP_WORDS[1]}
    fi
    case $command in
@CASES@
    esac
    COMPREPLY=()
    if [[ $paths && $word != -* ]]; then
        compopt -o "$paths"
    else
        mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
    fi
}
complete -F @FUNCTION@ @NAME@
"""


def function_of(program: Program) -> str:
    return "_" + program.name.replace("-", "_")


def bash_case(pattern: str, page: Page, first_words: list[str]) -> list[str]:
    values: dict[str, list[str]] = {}
    for one in page.flags:
        if one.value:
            action = f"words='{' '.join(one.choices)}'"
            action = "paths=dirnames" if one.takes_directory else "paths=default" if one.takes_file else action
            values.setdefault(action, []).append(one.name)
    lines = [f"{pattern})", "    case $flag in"]
    lines += [f"    {' | '.join(flags)}) {action} ;;" for action, flags in values.items()]
    flags = " ".join(one.name for one in page.flags)
    lines += [f"    *) words='{flags}'{' paths=default' if page.takes_file else ''} ;;", "    esac"]
    if first_words:
        lines += [f"    if ((COMP_CWORD == 1)) && [[ $word != -* ]]; then words='{' '.join(first_words)}'; fi"]
    return [*lines, "    ;;"]


def bash(program: Program) -> str:
    lines = [line for name, page in program.commands.items() for line in bash_case(name, page, [])]
    lines += bash_case("*", program.page, list(program.commands))
    cases = "\n".join("    " + line for line in lines)
    return BASH.replace("@FUNCTION@", function_of(program)).replace("@NAME@", program.name).replace("@CASES@", cases)


def zsh_flag(flag: Setting) -> str:
    summary = re.sub(r"([][\\:])", r"\\\1", first_clause(flag.help))
    if not flag.value:
        return f"{flag.name}[{summary}]"
    action = f"({' '.join(flag.choices)})" if flag.choices else " "
    action = "_files -/" if flag.takes_directory else "_files" if flag.takes_file else action
    value = flag.value.replace(":", r"\:")
    return f"*{flag.name}=[{summary}]:{value}:{action}"


def zsh_case(pattern: str, page: Page) -> str:
    # An action that offers nothing; with an empty one, zsh would not offer the flags either.
    words = [*map(zsh_flag, page.flags), "*:file:_files" if page.takes_file else "*:argument:{false}"]
    shift = "" if pattern == "*" else "shift words; ((CURRENT--)); "
    return f"{pattern}) {shift}_arguments " + " \\\n    ".join(map(shlex.quote, words)) + " ;;"


def zsh(program: Program) -> str:
    lines = [f"#compdef {program.name}"]
    if program.commands:
        listed = [shlex.quote(f"{name}:{first_clause(page.purpose)}") for name, page in program.commands.items()]
        lines += ["if ((CURRENT == 2)) && [[ $PREFIX != -* ]]; then", "    local -a listed=("]
        lines += [*("        " + one for one in listed), "    )", "    _describe command listed", "    return", "fi"]
    lines += ["case $words[2] in", *(zsh_case(name, page) for name, page in program.commands.items())]
    return "\n".join([*lines, zsh_case("*", program.page), "esac"]) + "\n"


def fish_quoted(text: str) -> str:
    return "'" + re.sub(r"(['\\])", r"\\\1", text) + "'"


def fish_page(complete: str, page: Page) -> list[str]:
    lines = [f"{complete} -F"] if page.takes_file else []
    for one in page.flags:
        offered = "(__fish_complete_directories)" if one.takes_directory else " ".join(one.choices)
        value = " -r -F" if one.takes_file else f" -x -a '{offered}'" if one.value else ""
        lines.append(f"{complete} -l {one.name[2:]}{value} -d {fish_quoted(first_clause(one.help))}")
    return lines


def fish(program: Program) -> str:
    complete, given = f"complete -c {program.name}", f"_{function_of(program)}_command"
    # Only the first word is a command: the value of a flag may have the same name.
    lines = [f"function {given}", "    set -l words (commandline -opc)", '    contains -- "$words[2]" $argv', "end"]
    lines.append(f"{complete} -f")
    for name, page in program.commands.items():
        lines.append(f"{complete} -n __fish_is_first_arg -a {name} -d {fish_quoted(first_clause(page.purpose))}")
        lines += fish_page(f"{complete} -n '{given} {name}'", page)
    lines += fish_page(f"{complete} -n 'not {given} {' '.join(program.commands)}'", program.page)
    return "\n".join(lines) + "\n"
