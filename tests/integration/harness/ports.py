# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Ports for --api-port, which does not fall back to another one.
"""They lie below the ephemeral range, so that no connection takes one before its node does."""
import contextlib
import itertools
import random
import socket

CANDIDATES = itertools.count(random.randrange(20000, 30000))


def unused_port() -> int:
    """A port that is free now, and that this process has not handed out before."""
    while True:
        port = next(CANDIDATES)
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
