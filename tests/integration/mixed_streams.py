#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The current send_file example exchanges a file with that of release 0.4, in both directions.
"""Needs PEERKIT_EXAMPLES_DIR. Builds the old program in release_0_4/ of PEERKIT_BUILD_DIR if PEERKIT_FULL=1."""
import filecmp
import pathlib
import secrets
import tempfile

from cluster_examples import EXAMPLES, ExamplesCase
from harness import skipping
from two_releases import BUILD, build_release

OLD = BUILD / "send_file"


class MixedStreams(ExamplesCase):
    def transfer(self, sender, receiver):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        original, copy = folder / "original", folder / "copy"
        original.write_bytes(secrets.token_bytes(30_000_000))
        processes = self.start(receiver, 0, "receive", str(copy)), self.start(sender, 1, "send", str(original))
        self.assertEqual([process.wait(120) for process in processes], [0, 0])
        self.assertTrue(filecmp.cmp(original, copy, shallow=False))

    def test_an_old_node_sends(self):
        self.transfer(OLD, "send_file")

    def test_an_old_node_receives(self):
        self.transfer("send_file", OLD)


if __name__ == "__main__":
    skipping.skip_unless_built(EXAMPLES / "send_file")
    build_release(OLD, "example_send_file")
    skipping.main()
