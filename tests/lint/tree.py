# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What the lints share: finding files, reading C++ without its comments and texts, and reporting.
"""A lint is a module with RULES, a dict from the name of a rule to one sentence saying what it demands, and
check(root), which yields findings. tree.main(module) prints them and returns the exit status. selftest.py holds, for
every rule, a small tree that must be refused for exactly that rule."""
import fnmatch
import functools
import pathlib
import re
import subprocess
import sys
from typing import NamedTuple

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"]+)[>"]')


class Finding(NamedTuple):
    rule: str
    path: str
    line: int
    text: str


# The entry headers, directly in include/peerkit/ -> the component that a program links for each.
ENTRY_HEADERS = {
    "node.hpp": "node",
    "policies.hpp": "node",
    "discovery.hpp": "discovery",
    "pubsub.hpp": "data",
    "shared_state.hpp": "data",
    "streams.hpp": "data",
    "maps.hpp": "data",
    "http_api.hpp": "api",
    "testing.hpp": "simnet",
    "registry_server.hpp": "peerkit",
}
# The subjects whose folders hold sans-I/O code, lowest first. Their subfolders disk/ and io/ are the exception.
SANS_IO = [
    "detail", "core", "wire", "crypto", "gossip", "discovery", "registry", "node", "data", "services", "registry_server", "sim",
]
# What was released is kept as it was: neither its programs nor its state follow the rules of today.
RELEASED = ("tests", "released")


def headers(root):
    """Paths of all headers, relative to include/, sorted: the files with their bodies (*.ipp) as well."""
    base = root / "include"
    return sorted(p.relative_to(base).as_posix() for p in base.rglob("*.[hi]pp"))


def layer_of(header):
    """The layer of a path below include/: its subject, with /disk or /io if it is in such a subfolder."""
    if header == "peerkit/node/dns_zone.hpp":  # a public path
        return "services"
    folders = header.split("/")[1:-1]
    return "/".join(folders[:1] + [name for name in folders[1:] if name in ("disk", "io")])


def sources(root):
    """Every C++ file of the tree that is ours."""
    found = []
    for folder in ("include", "tests", "bench", "examples", "test_package"):
        for path in (root / folder).rglob("*"):
            inside = path.relative_to(root).parts
            if path.suffix in (".hpp", ".cpp", ".h", ".ipp") and "build" not in inside and inside[:2] != RELEASED:
                found.append(path)
    return sorted(found)


def committed(root):
    """Every file git tracks or would track but those of RELEASED; without git every file outside build trees."""
    return [p for p in tracked(root) if p.is_file() and p.relative_to(root).parts[:2] != RELEASED]


def tracked(root):
    """The same, including RELEASED and all symbolic links."""
    try:
        listed = subprocess.run(
            ["git", "-C", str(root), "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
            capture_output=True,
            check=True,
        ).stdout
        top = subprocess.run(
            ["git", "-C", str(root), "rev-parse", "--show-toplevel"], capture_output=True, check=True, text=True
        ).stdout.strip()
        if pathlib.Path(top).resolve() == root.resolve():
            paths = {root / name for name in listed.decode(errors="surrogateescape").split("\0") if name}
            return sorted(p for p in paths if p.is_file() or p.is_symlink())
    except (OSError, subprocess.CalledProcessError):
        pass
    return sorted(
        p
        for p in root.rglob("*")
        if p.is_file() and not any(re.fullmatch(r"\.git|__pycache__|build(-.*)?", part) for part in p.relative_to(root).parts[:-1])
    )


_TOKEN = re.compile(
    r"""(?P<raw>\b(?:u8|u|U|L)?R"(?P<tag>[^()\\\s]{0,16})\(.*?\)(?P=tag)")
      | (?P<line>//[^\n]*(?:\\\n[^\n]*)*)
      | (?P<block>/\*.*?\*/)
      | (?P<include>^[ \t]*\#[ \t]*include[^\n]*)
      | (?P<number>\b[0-9](?:'?[0-9A-Za-z_.])*)
      | (?P<text>"(?:\\.|[^"\\\n])*")
      | (?P<char>'(?:\\.|[^'\\\n])+')""",
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)


def _blank(match):
    kind = match.lastgroup
    whole = match.group(0)
    if kind in ("include", "number"):
        return whole
    quote = {"text": '"', "char": "'", "raw": '"', "tag": '"'}.get(kind, "")
    return quote + "\n" * whole.count("\n") + quote if quote else " " + "\n" * whole.count("\n")


def bare(text):
    """C++ with comments and the insides of string literals removed; line numbers stay true."""
    return _TOKEN.sub(_blank, text)


@functools.lru_cache(maxsize=None)
def code(path):
    """The bare text of a C++ file."""
    return bare(path.read_text(encoding="utf-8", errors="replace"))


def includes(path):
    """(line, bracket, name) of every include."""
    for number, line in enumerate(code(path).splitlines(), 1):
        match = INCLUDE.match(line)
        if match:
            yield number, match[1], match[2]


def component_patterns(root):
    """component -> its patterns of headers, in the order of cmake/peerkitHeaders.cmake."""
    text = re.sub(r"#[^\n]*", "", (root / "cmake/peerkitHeaders.cmake").read_text())
    calls = re.findall(r"^peerkit_assign_headers\((\w+)([^)]*)\)", text, re.MULTILINE)
    return {name: ["peerkit/" + pattern for pattern in patterns.split()] for name, patterns in calls}


def component_lists(root):
    """component -> its headers, lowest component first. As in CMake, the first matching pattern decides."""
    unassigned = [header for header in headers(root) if header.endswith(".hpp")]
    lists = {}
    for name, patterns in component_patterns(root).items():
        lists[name] = [header for header in unassigned if any(fnmatch.fnmatchcase(header, p) for p in patterns)]
        unassigned = [header for header in unassigned if header not in lists[name]]
    return dict(reversed(lists.items()))


def component_table(root):
    """(requires, dependencies): component -> names, from cmake/peerkitDependencies.cmake."""
    text = re.sub(r"#[^\n]*", "", (root / "cmake/peerkitDependencies.cmake").read_text())
    names = re.search(r"set\(\s*peerkit_components\b([^)]*)\)", text)[1].split()
    tables = []
    for what in ("requires", "dependencies"):
        found = dict(re.findall(r"set\(\s*peerkit_(\w+)_" + what + r"\b([^)]*)\)", text))
        tables.append({name: found.get(name, "").split() for name in names})
    return tables


def component_sources(root):
    """component -> source files that compile its bodies, from cmake/peerkitDependencies.cmake."""
    text = re.sub(r"#[^\n]*", "", (root / "cmake/peerkitDependencies.cmake").read_text())
    return {name: body.split() for name, body in re.findall(r"set\(\s*peerkit_(\w+)_sources\b([^)]*)\)", text)}


def main(module):
    if len(sys.argv) != 2:
        print(f"usage: {pathlib.Path(sys.argv[0]).name} <root of the repository>\n\n{module.__doc__}")
        return 2
    root = pathlib.Path(sys.argv[1])
    if not (root / "include/peerkit").is_dir():
        print(f"{root}: not a peerkit tree")
        return 2
    found = sorted(module.check(root), key=lambda f: (f.path, f.line))
    for finding in found:
        print(f"{finding.path}:{finding.line}: {finding.text} [{finding.rule}]")
    broken = sorted({finding.rule for finding in found})
    for rule in broken:
        print(f"  {rule}: {module.RULES[rule]}")
    return 1 if found else 0
