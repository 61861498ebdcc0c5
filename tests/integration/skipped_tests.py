#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A test that cannot run says why, and never counts as passed.
"""Runs small scripts that use harness/skipping.py."""
import os
import pathlib
import subprocess
import sys
import unittest

HERE = pathlib.Path(__file__).resolve().parent
IMPORTS = "import pathlib, unittest\nfrom harness import skipping\n"
PASSES = "def test_passes(self): pass"
SKIPS = "def test_skips(self): self.skipTest('no tool')"


def cases(*lines: str, arguments: str = "") -> list[str]:
    """Python's arguments for a script with one class that has these lines."""
    body = "".join(f"    {line}\n" for line in lines)
    return ["-c", f"{IMPORTS}class Case(unittest.TestCase):\n{body}skipping.main({arguments})"]


class Skipping(unittest.TestCase):
    def expect(self, words: list[str], status: int, status_in_ci: int, *reasons: str) -> str:
        """Returns what the script printed on standard error."""
        printed = "".join(f"skipped: {reason}\n" for reason in reasons)
        for ci, expected in (("", status), ("true", status_in_ci)):
            command = [sys.executable, "-B", *words]
            done = subprocess.run(command, cwd=HERE, env={**os.environ, "CI": ci}, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stdout), (expected, printed), f"CI={ci}\n{done.stderr}")
        return done.stderr

    def test_a_shell_script_skips_with_a_reason(self) -> None:
        self.expect(["harness/skipping.py", "no tool"], 77, 1, "no tool")

    def test_a_program_that_was_not_built_is_named(self) -> None:
        script = IMPORTS + "skipping.skip_unless_built(pathlib.Path('.'), pathlib.Path('absent'))"
        self.expect(["-c", script], 77, 1, "absent was not built")

    def test_each_skipped_case_is_named(self) -> None:
        script = cases(PASSES, SKIPS, "@unittest.skipUnless(False, 'no root')", "def test_unless(self): pass")
        self.expect(script, 77, 1, "Case.test_skips: no tool", "Case.test_unless: no root")

    def test_a_skipped_class_is_named(self) -> None:
        script = cases("@classmethod", "def setUpClass(cls): raise unittest.SkipTest('no server')", PASSES)
        self.expect(script, 77, 1, "setUpClass (Case): no server")

    def test_a_skipped_case_does_not_hide_a_failure(self) -> None:
        self.expect(cases(SKIPS, "def test_fails(self): self.fail()"), 1, 1, "Case.test_skips: no tool")

    def test_a_script_passes_if_all_selected_cases_pass(self) -> None:
        self.expect(cases(PASSES, SKIPS, arguments="defaultTest='Case.test_passes'"), 0, 0)

    def test_a_script_without_cases_fails(self) -> None:
        self.assertIn("no test ran", self.expect(cases("pass"), 1, 1))


if __name__ == "__main__":
    unittest.main(verbosity=2)  # a broken skipping.main could hide the failure of its own test
