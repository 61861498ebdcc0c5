#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The jobs and groups of tests/run.sh agree with the manual and the GitHub workflow.
import pathlib
import re
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def run(*arguments):
    return subprocess.run(["bash", ROOT / "tests/run.sh", *arguments], capture_output=True, text=True, check=False)


GROUPS = {part.split(":")[0]: re.findall(r"^  (\S+)", part, re.M) for part in run("--list").stdout.strip().split("\n\n")}
JOBS = [job for jobs in GROUPS.values() for job in jobs]


class Jobs(unittest.TestCase):
    def test_every_job_is_in_exactly_one_group(self):
        scripts = "".join(path.read_text() for path in (ROOT / "tests/run").glob("*.sh"))
        self.assertCountEqual(JOBS, [name.replace("_", "-") for name in re.findall(r"^job_(\w+)\(", scripts, re.M)])

    def test_the_manual_lists_the_required_jobs_and_the_other_groups(self):
        listed = re.findall(r"^\| `([\w-]+)` \|", (ROOT / "docs/contributing.md").read_text(), re.M)
        self.assertEqual(listed, GROUPS["required"] + [group for group in GROUPS if group != "required"])

    def test_the_workflow_runs_every_job(self):
        workflow = (ROOT / ".github/workflows/tests.yml").read_text()
        named = re.findall(r'[\[ ]"([\w-]+)"[,\]]', workflow) + ["native", "msvc"]  # these two have runners of their own
        self.assertCountEqual(named, JOBS)

    def test_an_unknown_name_or_file_is_refused(self):
        for name in ("unit", "tests/unit/missing.cpp", "examples/hello.cpp"):
            refused = run(name)
            self.assertEqual((refused.returncode, refused.stdout), (2, ""))
            self.assertIn(name, refused.stderr)


if __name__ == "__main__":
    unittest.main()
