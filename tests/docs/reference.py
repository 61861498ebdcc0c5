#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Tests the checks of the API reference.
"""Checks that docs/reference.sh finds what it is there to find: runs it on a small project, complete and with each fault."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

HEADER = """// Part of peerkit.
// {title}.
#include <peerkit/detail/config.hpp>

PEERKIT_BEGIN_NAMESPACE

{body}

PEERKIT_END_NAMESPACE
"""

COMPLETE = """/// Counts.
/// @code
/// counter c;
/// c.add(2'000);
/// @endcode
class counter {
public:
    counter() = default;
    /// Adds `n`.
    /// @par Errors `too_many`
    [[nodiscard]] PEERKIT_DECL int add(int n);
    friend bool operator==(counter const&, counter const&) = default;
};

/// Only has functions that read it, and needs no example.
struct reading {
    /// Returns the value.
    int value() const;
};

/// Holds values, and needs no example.
struct values {
    /// Sets all to 0.
    void clear();
    int first;
};

/// Has a function `add`.
template <typename T>
concept Counts = requires(T t) { t.add(1); };

namespace detail {
int hidden();
}"""

# What Doxygen misreads unless manual.awk rewrites it.
SPANS = """Write `--filter 'a,b'` or [`--name`](https://example.org).

| Opened with '"' | `code` |
|---|---|
| a | `b` |
"""

# Headers with one fault each, and how it is reported. Their text begins in line 7.
FAULTS = {
    "bare_class": ("class k {};", "7: class peerkit::k has no contract"),
    "bare_struct": ("struct s {};", "7: struct peerkit::s has no contract"),
    "bare_enum": ("enum class e { one };", "7: enum peerkit::e has no contract"),
    "bare_concept": ("template <typename T>\nconcept C = true;", "8: concept peerkit::C has no contract"),
    "bare_function": ("/// F.\n/// @code\n/// f();\n/// @endcode\nint f();\nint g();", "12: function peerkit::g has no contract"),
    "bare_member": ("/// M.\nstruct m {\n    int size() const;\n};", "9: function peerkit::m::size has no contract"),
    "bare_macro": ("#define PEERKIT_BARE(x) x", "7: macro PEERKIT_BARE has no contract"),
    "class_alone": ("/// A.\nstruct a {\n    /// B.\n    int b();\n};", "8: struct peerkit::a has functions but no example"),
    "function_alone": ("/// L.\nint l();", "8: function peerkit::l is in a header without an example"),
    "command": ("/// N.\n/// @nonsense\nstruct n {};", "8: warning: Found unknown command"),
    "code_span": ("/// Takes `a 'b' c` too.\nstruct q {};", "8: Doxygen misreads a code span"),
    "without_topic": ("/// W.\nstruct w {};", "1: docs/reference/topics.dox has to name each public header once"),
}


def run(headers: dict[str, str]) -> tuple[int, str]:
    """Makes the reference of a project that has these headers in include/peerkit/core/."""
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder)
        shutil.copytree(ROOT / "docs/reference", project / "docs/reference")
        shutil.copy(ROOT / "docs/reference.sh", project / "docs")
        for page in (ROOT / "docs").rglob("*.md"):
            (project / page.parent.relative_to(ROOT)).mkdir(exist_ok=True)
            (project / page.relative_to(ROOT)).write_text(f"# {page.stem}\n\n{SPANS}", encoding="utf-8")
        for text in ("main.dox", "layers.dox"):
            (project / "docs/reference" / text).unlink()
        names = " ".join(f"core/{name}" for name in headers if name != "without_topic")
        (project / "docs/reference/topics.dox").write_text(f"/// @defgroup all All\n// headers: {names}\n", encoding="utf-8")
        for layer in ("core", "detail"):
            (project / "include/peerkit" / layer).mkdir(parents=True)
        shutil.copy(ROOT / "include/peerkit/detail/config.hpp", project / "include/peerkit/detail")
        for name, body in headers.items():
            text = HEADER.format(title=name, body=body)
            (project / "include/peerkit/core" / f"{name}.hpp").write_text(text, encoding="utf-8")
        environment = {name: value for name, value in os.environ.items() if name != "PEERKIT_BUILD_ROOT"}
        done = subprocess.run(
            [project / "docs/reference.sh"], env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        made = (project / "build/reference/index.html").is_file()
        return done.returncode, done.stdout if made else done.stdout + "no index.html\n"


def main() -> int:
    failures = []
    status, output = run({"complete": COMPLETE})
    if status != 0 or "no index.html" in output:
        failures.append(f"a complete project has status {status}:\n{output}")

    status, output = run({name: body for name, (body, _) in FAULTS.items()})
    if status != 1:
        failures.append(f"a project with faults has status {status}:\n{output}")
    reports = [line for line in output.splitlines() if line.startswith("include/")]
    for name, (_, report) in FAULTS.items():
        found = [line for line in reports if line.startswith(f"include/peerkit/core/{name}.hpp:")]
        if len(found) != 1 or not found[0].startswith(f"include/peerkit/core/{name}.hpp:{report}"):
            failures.append(f"{name}: expected {report!r}, but got {found}")
    print("\n".join(failures) or f"{len(FAULTS)} kinds of faults are found")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
