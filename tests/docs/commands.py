#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs the commands of README.md and the pages in docs/ as a reader would, and compares what they print.
"""usage: commands.py [PAGE[:LINE]...]

Runs every ```sh block but those of the tutorial; or those of these pages, or of the sections with these lines. How to write them:

- The blocks of one `##` section run in order in one shell, which stops at the first command that fails. They run as root in a
  fresh checkout, on a copy of this machine that has no network but loopback and is thrown away. Its name is db1. The programs
  of the examples are in the PATH.
- A ```text block after them is what they print. `...` stands for any text; alone on a line, for any lines. Numbers, times, ids
  and the width of blanks may differ. Log lines of nodes in the background do not count, unless the block shows some.
- `<!-- keeps running -->` above a block: it runs in a second terminal until the next such block, or to the end of the section. It
  must not end before. A ```text block after it is what it prints first.
- `<!-- file: node.conf -->` above a block of any language: the reader writes it to this file, and later commands use it.
- `<!-- given`, commands, `-->`: what the section expects, such as a node that runs. Readers do not see it.
- Commands that need a network, or take too long, are in the table ELSEWHERE, with the test that runs them. They do nothing here.

Needs PEERKIT_EXAMPLES_DIR with the programs, root, and permission to mount; exits with 77 if something is missing, but with 1
where CI=true."""
import concurrent.futures
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import IO

from pages import Section, Wrong, check_files, read_page
from reader import LIMIT, Given, Reader

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from harness import skipping  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")).resolve()
TUTORIAL = "docs/tutorial.md"  # builds the library, so it runs with the tests of packages
JOBS = 3  # sections at a time; they mostly wait

# What a command begins with, the file that runs it for a test, and the text there that does.
CONTAINERS = "tests/integration/compose_containers.py"
PODS = "tests/integration/kubernetes.py"
ELSEWHERE = (
    ("apt install", "tests/run/tools.sh", "apt-get install -y"),
    ("tests/run.sh", ".ci/run", "exec tests/run.sh"),
    ("examples/demo.sh", "tests/run/jobs.sh", "examples/demo.sh"),
    ("cmake --build build/programs", "tests/run/steps.sh", 'cmake --build "$tree"'),
    ("cmake --build build/gcc-debug", "tests/run/steps.sh", 'cmake --build "$tree"'),
    ("ctest --test-dir build/gcc-debug", "tests/run/steps.sh", 'ctest --test-dir "$tree"'),
    ("g++ -std=c++20 -I include examples/members.cpp", "tests/package/check.py", 'documented("g++ ")'),
    ("vcpkg install", "tests/package/check.py", 'documented("vcpkg install")'),
    ("conan profile detect", "tests/package/check.py", 'documented("conan create")'),
    ("conan create", "tests/package/check.py", 'documented("conan create")'),
    ("cmake --preset arm64", "tests/platforms/packages.py", '"cmake", "--preset", self.platform'),
    ("cmake --build --preset arm64", "tests/platforms/packages.py", '"--build", "--preset", self.platform'),
    ("docker build --tag peerkit-node", CONTAINERS, 'make_image("localhost/peerkit-node"'),
    ("docker compose up --detach", CONTAINERS, 'compose("up", "--detach")'),
    ("docker compose --profile monitoring up", CONTAINERS, '"--profile", "monitoring", "up", "--detach"'),
    ("./setup.sh", CONTAINERS, '"setup.sh"'),
    ("./health.sh", CONTAINERS, '"health.sh"'),
    ("kubectl create secret generic peerkit", PODS, '("network.key", "0123456789abcdef" * 4)'),
    ("kubectl apply --filename examples/kubernetes/peerkit.yaml", PODS, "examples/kubernetes/peerkit.yaml"),
    ("kubectl exec peerkit-0 -- peerkit-node members", PODS, '"alive":{len(pods)},'),
    ("systemctl enable --now peerkit-node", "tests/integration/systemd_unit.py", '"--unit=peerkit-node.service"'),
    ("build/bench/bench/bench_live join 32", "bench/compare/run.py", '("join", 32, 60)'),
    ("build/bench/bench/bench_live broadcast", "bench/compare/run.py", '("broadcast", 128, 30)'),
    ("build/bench/bench/bench_requests", "bench/run.sh", "bench/scenario/*.cpp"),
    ("prometheus --config.file=examples/monitoring/prometheus.yml", "tests/integration/prometheus.py", '["prometheus", f"--config.file='),
)


def elsewhere_functions() -> str:
    """Functions in place of the programs of ELSEWHERE. They run what is not in the table."""
    text = 'sudo() { "$@"; }\n'
    for program in sorted({command.split()[0] for command, _, _ in ELSEWHERE}):
        known = [shlex.quote(command) for command, _, _ in ELSEWHERE if command.split()[0] == program]
        patterns = "|".join(f"{command}|{command}' '*" for command in known)
        text += f"""function {program} {{
    case "{program} $*" in
        {patterns}) [ -z "$MANUAL_ASIDE" ] || sleep infinity ;;
        *) command {program} "$@" ;;
    esac
}}
"""
    return text


def check_elsewhere() -> "Iterator[str]":
    for command, test, text in ELSEWHERE:
        path = ROOT / test
        if not path.exists() or text not in path.read_text():
            yield f"{test} has no '{text}' any more, which ran '{command}' for the manual"


def work_through(section: Section, given: Given, patience: "tuple[float, ...]" = (1, 4)) -> str:
    """What is wrong, or nothing. A section that fails is tried again with more patience, for busy machines."""
    what = ""
    for quiet in patience:
        begun = time.monotonic()
        try:
            check_files(section)
            with Reader(section, given, quiet) as reader:
                reader.work()
            return ""
        except Wrong as wrong:
            what = str(wrong)
        if time.monotonic() > begun + LIMIT:
            break
    return what


# Pages with a mistake that must be found.
MISTAKES = {
    "a command that fails": "```sh\nfalse\ntrue\n```",
    "other output": "```sh\necho one; echo 2\n```\n```text\none 1\n```",
    "a program in the background that fails": "```sh\nfalse &\nsleep 1\n```",
    "a node that ends": "<!-- keeps running -->\n```sh\ntrue\n```",
    "a command in no table": "```sh\nkubectl\ndocker rm\n```",
    "a script that nothing runs": "<!-- file: a.sh -->\n```sh\nfalse\n```",
    "commands that are not run": "```\n$ false\n```",
}


def check_itself(given: Given) -> "Iterator[str]":
    for what, page in MISTAKES.items():
        try:
            found = [work_through(section, given, (0.2,)) for section in read_page("page", page)]
        except Wrong:
            continue
        if not any(found):
            yield f"this check does not notice {what}"


def write_checkout(to: IO[bytes]) -> None:
    """The files that git has, as an archive."""
    listed = ["git", "-C", str(ROOT), "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = [name for name in subprocess.run(listed, check=True, capture_output=True).stdout.split(b"\0") if name]
    there = b"\0".join(name for name in names if (ROOT / os.fsdecode(name)).exists())
    subprocess.run(["tar", "-C", ROOT, "--null", "--files-from=-", "-c"], input=there, stdout=to, check=True)


def chosen(section: Section, wanted: "list[str]") -> bool:
    for one in wanted:
        page, _, line = one.partition(":")
        if page == section.page and (not line or section.first <= int(line) <= section.last):
            return True
    return not wanted


def missing() -> "str | None":
    if not (PROGRAMS / "peerkit-node").exists():
        return f"{PROGRAMS}/peerkit-node was not built"
    if os.geteuid() != 0 or subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        return "this needs root and permission to make namespaces"
    return None


def main() -> int:
    if why := missing():
        skipping.skip(why)
    problems = list(check_elsewhere())
    sections: "list[Section]" = []
    for path in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
        page = path.relative_to(ROOT).as_posix()
        named = any(one.partition(":")[0] == page for one in sys.argv[1:])
        if not named and (sys.argv[1:] or page == TUTORIAL):
            continue
        try:
            sections += [s for s in read_page(page, path.read_text()) if s.steps and chosen(s, sys.argv[1:])]
        except Wrong as wrong:
            problems.append(str(wrong))
    with tempfile.NamedTemporaryFile(prefix="pk-", suffix=".tar") as checkout:
        write_checkout(checkout.file)
        given = Given(PROGRAMS, pathlib.Path(checkout.name), elsewhere_functions())
        problems += check_itself(given)
        with concurrent.futures.ThreadPoolExecutor(JOBS) as readers:
            found = readers.map(lambda section: work_through(section, given), sections)
            problems += [what for what in found if what]
    print(*problems, sep="\n\n")
    print(f"{len(sections)} sections with commands, {len(problems)} problems")
    return 1 if problems or not sections else 0


if __name__ == "__main__":
    sys.exit(main())
