# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# How a test reports that it cannot run, so that it never counts as passed.
"""usage: skipping.py REASON

A skipped test prints `skipped: REASON` and exits with 77, or with 1 under CI=true. Shell scripts run this file. Python
scripts call `skip` before their cases start; a single case uses unittest's `skipTest` or `skipUnless`."""
import os
import pathlib
import sys
import unittest
from typing import Any, NoReturn


def _exit_as_skipped() -> NoReturn:
    sys.exit(1 if os.environ.get("CI") == "true" else 77)


def skip(why: str) -> NoReturn:
    """Skips the whole script."""
    print(f"skipped: {why}")
    _exit_as_skipped()


def skip_unless_built(*programs: pathlib.Path) -> None:
    """Skips the whole script if one of these files does not exist."""
    for program in programs:
        if not program.exists():
            skip(f"{program} was not built")


def main(**arguments: Any) -> NoReturn:
    """Runs `unittest.main` with these arguments. Exits with 0 only if there were cases, and all ran and passed."""
    result = unittest.main(exit=False, **arguments).result
    for case, why in result.skipped:
        print(f"skipped: {case.id().replace('__main__.', '')}: {why}")
    if not result.wasSuccessful():
        sys.exit(1)
    if result.skipped:
        _exit_as_skipped()
    sys.exit(0 if result.testsRun else "no test ran")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    skip(sys.argv[1])
