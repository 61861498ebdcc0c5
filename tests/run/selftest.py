#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# tests/run.sh notices each kind of failure, and its jobs leave no test out.
"""PEERKIT_BUILD_DIR is a configured build tree."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
TESTS = """
add_test(good true)
add_test(bad false)
add_test(unable sh -c "echo skipped: no printer; exit 77")
add_test(unbuilt ./no-such-program)
add_test(endless sleep 3600)
foreach(name good bad unable unbuilt endless)
    set_tests_properties(${name} PROPERTIES LABELS ${name} SKIP_RETURN_CODE 77)
endforeach()
set_tests_properties(endless PROPERTIES TIMEOUT 0.1)
"""
# The build of tests_slow waits until the test `early` has run, so it only ends if testing and building overlap.
PROJECT = """
cmake_minimum_required(VERSION 3.24)
project(overlap NONE)
enable_testing()
add_custom_target(tests_fast COMMAND mkdir ready/program)
add_custom_target(tests_slow COMMAND timeout 60 sh -c "until test -e ran; do sleep 0.1; done" VERBATIM)
add_custom_target(tests_broken COMMAND false DEPENDS tests_slow)
add_custom_target(tests_bad)
add_test(early mkdir ran)
add_test(early_bad false)
add_test(late true)
set_tests_properties(early PROPERTIES LABELS "fast;program")
set_tests_properties(early_bad PROPERTIES LABELS "bad;program")
set_tests_properties(late PROPERTIES LABELS slow)
"""


class Results(unittest.TestCase):
    def run_job(self, body, *arguments, ci=""):
        """Runs a copy of the script whose job quick has this body. Returns the exit status and the last line."""
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            shutil.copytree(ROOT / "tests/run", folder / "tests/run")
            script = shutil.copy(ROOT / "tests/run.sh", folder / "tests")
            (folder / "CTestTestfile.cmake").write_text(TESTS)
            (folder / "CMakeLists.txt").write_text(PROJECT)
            jobs = f"job_quick() {{ # a\ntree=$root\n{body}\n}}\njob_threads() {{ # b\ncheck other true\n}}\n"
            (folder / "tests/run/jobs.sh").write_text(jobs)
            environment = {"PATH": os.environ["PATH"], "CI": ci}
            done = subprocess.run([script, *arguments], env=environment, capture_output=True, text=True)
        self.printed = done.stdout or done.stderr
        return done.returncode, self.printed.splitlines()[-1]

    def test_tests_and_checks_that_pass_are_counted(self):
        self.assertEqual(self.run_job("run_tests good; check it true"), (0, "2 passed, 0 failed, 0 skipped"))

    def test_each_kind_of_failure_fails_the_run(self):
        for body in ("run_tests bad", "run_tests unbuilt", "run_tests endless", "run_tests misspelt", "check it false"):
            with self.subTest(body):
                status, line = self.run_job(f"{body}; run_tests good")
                self.assertEqual(status, 1)
                self.assertIn("1 passed, 1 failed", line)

    def test_a_build_that_fails_ends_its_job_but_not_the_next(self):
        ended = self.run_job("build nothing; run_tests good", "quick", "threads")
        self.assertEqual(ended, (1, "1 passed, 1 failed, 0 skipped"))

    def test_each_test_counts_once_when_testing_overlaps_the_build(self):
        for labels, outcome in (
            ("fast", (0, "1 passed, 0 failed, 0 skipped")),
            ("fast slow", (0, "2 passed, 0 failed, 0 skipped")),
            ("fast slow bad", (1, "2 passed, 1 failed, 0 skipped")),
            ("fast broken", (1, "1 passed, 1 failed, 0 skipped")),
            ("misspelt", (1, "0 passed, 1 failed, 0 skipped")),
        ):
            with self.subTest(labels):
                body = f"tree=$root/tree; cmake -G Ninja -B tree; test_while_building {labels}"
                self.assertEqual(self.run_job(body), outcome, self.printed)

    def test_a_skipped_test_says_why_and_fails_only_on_a_build_server(self):
        for body in ("run_tests unable", "skip_job 'no printer'", "check it sh -c 'echo no printer; exit 77'"):
            with self.subTest(body):
                self.assertEqual(self.run_job(body), (0, "0 passed, 0 failed, 1 skipped"))
                self.assertIn("no printer", self.printed)
                self.assertEqual(self.run_job(body, ci="true"), (1, "0 passed, 1 failed, 0 skipped"))

    def test_a_job_that_is_named_twice_runs_once(self):
        self.assertEqual(self.run_job("false", "threads", "threads"), (0, "1 passed, 0 failed, 0 skipped"))

    def test_an_unknown_name_is_refused_before_any_job_runs(self):
        for name in ("quack", "tests/unit/missing.cpp"):
            status, line = self.run_job("true", "quick", name)
            self.assertEqual(status, 2)
            self.assertIn(f'{name}" is not a job', line)


class Headers(unittest.TestCase):
    def test_a_header_without_a_unit_test_must_be_self_contained(self):
        with tempfile.TemporaryDirectory() as name:
            root = pathlib.Path(name).resolve()
            for folder in ("tests/run", "tests/lint"):
                shutil.copytree(ROOT / folder, root / folder)
            source, header = root / "tests/unit/net/node.cpp", root / "include/peerkit/a.hpp"
            source.parent.mkdir(parents=True)
            header.parent.mkdir(parents=True)
            source.write_text("#include <cstddef>\n#include <peerkit/a.hpp>\n")
            entry = {"directory": name, "file": str(source), "command": f"c++ -I include -o test.o -c {source}"}
            (root / "compile_commands.json").write_text(json.dumps([entry]))
            for text, status in (("#include <cstddef>\nstd::size_t size();\n", 0), ("std::size_t size();\n", 1)):
                header.write_text(text)
                command = ["python3", "tests/run/alone.py", ".", "1", "include", "tests"]
                result = subprocess.run(command, cwd=root, capture_output=True, text=True)
                self.assertEqual((result.returncode, result.stderr), (status, ""), result.stdout)


class Completeness(unittest.TestCase):
    def test_each_test_has_a_label_that_a_job_runs(self):
        calls = re.findall(r"(?:run_tests|build_and_test|test_while_building) (.*)", (ROOT / "tests/run/jobs.sh").read_text())
        run = set(" ".join(calls).split())
        # In the root of the tree, this would overwrite the log of the ctest that is running.
        command = ["ctest", "--test-dir", os.environ["PEERKIT_BUILD_DIR"] + "/tests", "-C", "long", "--show-only=json-v1"]
        tests = json.loads(subprocess.check_output(command))["tests"]
        self.assertTrue(tests)
        for test in tests:
            properties = {one["name"]: one["value"] for one in test["properties"]}
            self.assertTrue(run.intersection(properties.get("LABELS", ())), test["name"])


class Groups(unittest.TestCase):
    def setUp(self):
        parts = subprocess.check_output([ROOT / "tests/run.sh", "--list"], text=True).strip().split("\n\n")
        self.groups = {part.split(":")[0]: re.findall(r"^  (\S+)", part, re.MULTILINE) for part in parts}
        self.jobs = [job for jobs in self.groups.values() for job in jobs]

    def test_every_job_is_in_exactly_one_group(self):
        scripts = "".join(path.read_text() for path in (ROOT / "tests/run").glob("*.sh"))
        defined = re.findall(r"^job_(\w+)\(", scripts, re.MULTILINE)
        self.assertCountEqual(self.jobs, [name.replace("_", "-") for name in defined])

    def test_the_manual_lists_the_required_jobs_and_the_other_groups(self):
        listed = re.findall(r"^\| `([\w-]+)` \|", (ROOT / "docs/contributing.md").read_text(), re.MULTILINE)
        self.assertEqual(listed, self.groups["required"] + [group for group in self.groups if group != "required"])

    def test_the_workflow_names_each_job(self):
        words = re.findall(r"[\w-]+", (ROOT / ".github/workflows/tests.yml").read_text())
        self.assertEqual(set(self.jobs) - set(words), set())


if __name__ == "__main__":
    unittest.main()
