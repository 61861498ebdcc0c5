#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Compiles every C++ example of the documentation.
"""Compiles the ```cpp blocks of README.md and the pages in docs/, and the @code blocks of public headers.

How to write an example:
- A block with `int main` is a whole program. It is compiled alone, exactly as it is. It may `#include "NAME.hpp"` if
  a block is marked `<!-- file: NAME.hpp -->`.
- In other blocks, these stand outside of any function: functions, and everything that begins with `#`, template, struct,
  class, enum, namespace, using, inline or extern. They can use each other, but no local variables.
- The rest are statements of one function. It may return any value, and may use co_await.
- Blocks under one heading of a page, or in one comment of a header, belong together: each can use what the blocks before
  it declare, and can declare a variable of the same name again.
- What no block declares, such as `node` or `log(...)`, comes from tests/docs/context/: pages.hpp for pages, <namespace>.hpp
  for headers. That file also includes what examples need. Examples have `using namespace peerkit`.
- Examples compile with -Wall -Wextra -Werror, except that blocks without `main` may leave variables unused.
- Readers copy examples: write one statement on a line, and check every result, with `if` or `net::or_throw`.
- For other languages write ```json, or @code{.json}. For what is left out write `// ...`.
"""
import argparse
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Iterable, Iterator, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/lint"))

import tree  # noqa: E402

FLAGS = ["-std=c++20", "-fsyntax-only", "-DPEERKIT_COMPILED", "-Wall", "-Wextra", "-Werror"]
FLAGS += ["-Iinclude", "-Itests/docs", "-Itests"]
FLAGS += ["-DASIO_HAS_CO_AWAIT", "-DASIO_HAS_STD_COROUTINE"]  # clang with Asio before 1.24 needs them
GCC_FLAGS = ["--param=ggc-min-heapsize=1500000"]  # g++ collects no garbage
GCC_FLAGS += ["-Wno-subobject-linkage"]  # applies only to headers, but #line makes g++ take every example for one
# A fragment often ends by declaring a variable that the reader's own code would use. Programs have no exemption.
FRAGMENT_FLAGS = ["-Wno-unused-variable", "-Wno-unused-but-set-variable"]
CODE = re.compile(r"@code(?:\{\.cpp\})?(?!\{)(.*?)@endcode", re.DOTALL)
INCLUDE = re.compile(r"^\s*#include <(.+)>", re.MULTILINE)
NAMESPACE = re.compile(r"^namespace (\S+) \{(?!\n(?:class \w+;\n)+\})", re.MULTILINE)  # not for forward declarations
SAVED_HEADER = re.compile(r"^<!-- file: (\w+\.hpp) -->\n```cpp\n(.*?)^```$", re.MULTILINE | re.DOTALL)
DEFINITION = re.compile(r"\s*(?:#|(?:template|struct|class|enum|union|namespace|using|inline|extern)\b)")
CONTROL = re.compile(r"\s*(?:\{|(?:if|else|for|while|do|switch|try|catch)\b)")
LAMBDA = re.compile(r"\]\s*(?:\((?:[^()]|\([^()]*\))*\))?\s*(?:mutable\b|noexcept\b|->[\s\w:<>,&*]+|\s)*\{")


class Example(NamedTuple):
    path: str  # of the page or header, from the root
    line: int  # its first line there
    text: str
    group: int  # those under one heading or in one comment have the same

    def lines(self) -> range:
        return range(self.line, self.line + self.text.count("\n") + 1)


class Source(NamedTuple):
    """What is compiled at once."""

    name: str
    context: str  # a file in tests/docs/context/, or none for a program
    examples: list[Example]


def of_page(path: str, text: str) -> Iterator[Example]:
    group, first, fence = 0, 0, ""
    lines = text.splitlines()
    for number, line in enumerate(lines, 1):
        if fence:
            if line.strip() == "```":
                if re.fullmatch(r"`+ *(?:cpp|c\+\+)", fence, re.IGNORECASE):
                    yield Example(path, first, "\n".join(lines[first - 1 : number - 1]), group)
                fence = ""
        elif line.lstrip().startswith("```"):
            fence, first = line.strip(), number + 1
        elif line.startswith("#"):
            group = number


def of_header(path: str, text: str) -> Iterator[Example]:
    for comment in re.finditer(r"(?:^[ \t]*///.*\n)+", text, re.MULTILINE):
        # Blanks in place of the slashes: the columns in the messages of the compiler stay true.
        words = re.sub(r"^([ \t]*)///", r"\1   ", comment[0], flags=re.MULTILINE)
        above = text.count("\n", 0, comment.start()) + 1
        for block in CODE.finditer(words):
            yield Example(path, above + words.count("\n", 0, block.start(1)), block[1], above)


def pieces(example: Example) -> Iterator[tuple[int, str, bool]]:
    """(line, text, is a definition) of each statement and definition; ValueError if brackets do not match."""
    lines, bare = example.text.split("\n"), tree.bare(example.text).split("\n")
    begin, depth = 0, 0
    for number, line in enumerate(bare, 1):
        depth += len(re.findall(r"[({[]", line)) - len(re.findall(r"[])}]", line))
        line = line.rstrip()
        if depth == 0 and line.endswith((";", "}")) or line.startswith("#") or number == len(bare):
            code = "\n".join(bare[begin:number]).strip()
            function = code.endswith("}") and not CONTROL.match(code)
            yield example.line + begin, "\n".join(lines[begin:number]), bool(function or DEFINITION.match(code))
            begin = number
    if depth != 0:
        raise ValueError("the brackets of this example do not match")


def without_lambdas(code: str) -> str:
    while found := LAMBDA.search(code):
        end, depth = found.end(), 1
        while depth and end < len(code):
            depth += {"{": 1, "}": -1}.get(code[end], 0)
            end += 1
        code = code[: found.start()] + code[end:]
    return code


def result_type(code: str) -> str:
    """What a function with these statements can return."""
    code = without_lambdas(tree.bare(code))
    value = "anything" if re.search(r"\b(?:co_)?return\b\s*[^;\s]", code) else "void"
    return f"asio::awaitable<{value}>" if re.search(r"\bco_(?:await|return)\b", code) else value


def include(header: str) -> str:
    """Of bodies, which take half a minute to compile, only that there are such files: other tests compile them."""
    if re.fullmatch(r"peerkit/(?:\w+/)?src(?:\.hpp|/\w+\.cpp)", header):
        return f"#if !__has_include(<{header}>)\n#error there is no {header}\n#endif\n"
    return f"#include <{header}>\n"


def source_text(source: Source) -> str:
    """The examples as one file of C++; #line makes the compiler name the pages and headers."""
    if not source.context:
        (program,) = source.examples
        return f'#line {program.line} "{program.path}"\n{program.text}\n'
    headers = dict.fromkeys(e.path.removeprefix("include/") for e in source.examples if e.path.startswith("include/"))
    above = [f'#include <context/{source.context}>\n', *map(include, headers)]
    groups: list[str] = []
    for key in dict.fromkeys((example.path, example.group) for example in source.examples):
        outside: list[str] = []
        inside: list[str] = []
        blocks = 0
        for example in source.examples:
            if (example.path, example.group) != key:
                continue
            inside.append("{\n")
            blocks += 1
            for line, text, definition in pieces(example):
                place = f'#line {line} "{example.path}"\n'
                if header := INCLUDE.search(text):
                    above.append(place + include(header[1]))
                elif text.strip() != "#pragma once":  # a header of the manual is not compiled as a header here
                    (outside if definition else inside).append(f"{place}{text}\n")
        body = "".join(inside)
        returned = result_type(body)
        ending = {"anything": "return {};", "asio::awaitable<anything>": "co_return anything{};"}.get(returned, "")
        groups.append(
            f"namespace examples::group_{len(groups)} {{\n{''.join(outside)}\n"
            f"{returned} example() {{\n{body}\n{'}' * blocks}\n{ending}}}\n}}\n"
        )
    return "".join(above + groups)


def all_examples() -> Iterator[tuple[str, Example]]:
    """Each example and its context: the namespace of a header, or `pages`. A `detail` namespace has no context."""
    for path in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
        for example in of_page(path.relative_to(ROOT).as_posix(), path.read_text(encoding="utf-8")):
            yield "pages", example
    for name in tree.headers(ROOT):
        text = (ROOT / "include" / name).read_text(encoding="utf-8")
        spaces = [space for space in NAMESPACE.findall(text) if "detail" not in space]
        layer = tree.layer_of(name)
        if spaces or name.count("/") < 3 or (layer == "core" and "detail {" not in text):
            context = layer if layer in ("core", "simnet") else spaces[0] if spaces else "pages"
            for example in of_header(f"include/{name}", text) if layer != "sys" else ():
                yield context, example


def chosen(words: list[str]) -> Iterator[tuple[str, Example]]:
    """The examples of these layers, headers and pages; without words all."""
    unknown = set(words)
    for context, example in all_examples():
        path = pathlib.PurePosixPath(example.path)
        named = {word for word in words if word in (context, path.name, path.stem) or example.path.endswith("/" + word)}
        unknown -= named
        if named or not words:
            yield context, example
    if unknown:
        sys.exit(f"no examples in: {', '.join(sorted(unknown))}; write the name of a layer, a header or a page")


def sources(examples: Iterable[tuple[str, Example]]) -> list[Source]:
    """One source for each context, and one for each program."""
    found: dict[str, Source] = {}
    for context, example in examples:
        program = re.search(r"\bint main\(", example.text)
        name = f"{pathlib.PurePosixPath(example.path).stem}_{example.line}" if program else context
        found.setdefault(name, Source(name, "" if program else f"{context}.hpp", [])).examples.append(example)
    return list(found.values())


def save_headers(folder: pathlib.Path) -> None:
    """Writes the headers that the manual tells its readers to save, so that its programs can include them."""
    for page in (ROOT / "docs").rglob("*.md"):
        for name, text in SAVED_HEADER.findall(page.read_text(encoding="utf-8")):
            (folder / name).write_text(text, encoding="utf-8")


def failures(source: Source, compiler: str, folder: pathlib.Path, launcher: str = "") -> tuple[list[Example], str]:
    """The examples that do not compile, and what the compiler writes about them."""
    broken, sound, output = [], [], ""
    for example in source.examples:
        try:
            list(pieces(example))
            sound.append(example)
        except ValueError as error:
            broken.append(example)
            output += f"{example.path}:{example.line}: error: {error}\n"
    file = folder / f"{source.name}.cpp"
    file.write_text(source_text(source._replace(examples=sound)), encoding="utf-8")
    command = [compiler, *FLAGS, *(FRAGMENT_FLAGS if source.context else []), str(file)]
    if "clang" not in pathlib.Path(compiler).name:
        command += GCC_FLAGS
    if launcher:
        command = [launcher, *command, "-c", "-MD", "-MF", str(file.with_suffix(".d"))]
    done = subprocess.run(command, cwd=ROOT, stderr=subprocess.PIPE, text=True, check=False)
    output += done.stderr
    # A note may name other examples, such as the one that declares a similar name.
    named = {(path, int(line)) for path, line in re.findall(r"([\w./-]+):(\d+)(?![:\d]* note:)", done.stderr)}
    broken += [example for example in sound if any((example.path, line) in named for line in example.lines())]
    if done.returncode != 0 and not broken:
        broken = sound
    return broken, output


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", default=[], metavar="WORD", help="layers, headers or pages: net topics.hpp use.md")
    parser.add_argument("--compiler", default=os.environ.get("CXX", "g++"))
    parser.add_argument("--jobs", type=int, default=2, help="compilers at a time (2)")
    parser.add_argument("--launcher", default="", help="runs the compiler, such as ccache")
    parser.add_argument("--folder", type=pathlib.Path, help="for the sources; a launcher needs the same one each time")
    given = parser.parse_args()
    found = sources(chosen(given.only))
    broken: list[Example] = []
    with tempfile.TemporaryDirectory() as scratch, concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        folder = given.folder or pathlib.Path(scratch)
        folder.mkdir(parents=True, exist_ok=True)
        save_headers(folder)
        for examples, output in pool.map(lambda s: failures(s, given.compiler, folder, given.launcher), found):
            broken += examples
            print(output, end="")
    count = sum(len(source.examples) for source in found)
    print(f"{count - len(broken)} of {count} examples compile" + ("; these do not:" if broken else ""))
    for example in broken:
        print(f"  {example.path}:{example.line}")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
