#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
"""run.py NAME PROGRAM: runs a build of examples/NAME.cpp, and checks its exit status and output."""
import subprocess
import sys

EXPECTED = {"bare_engine": "b stops", "simulate_cache": "passed"}

if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    done = subprocess.run([sys.argv[2]], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    print(done.stdout, end="")
    sys.exit(done.returncode != 0 or EXPECTED[sys.argv[1]] not in done.stdout)
