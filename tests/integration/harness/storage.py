# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Lets the nodes of tests that give no --state-dir keep their maps and revocations in memory.
"""For the classes that start nodes."""
from collections.abc import Iterable


def with_storage(command: Iterable[object]) -> list[str]:
    """Adds --store memory if the node would otherwise ask for it."""
    words = [str(word) for word in command]
    given = set(words)
    is_missing = given & {"--map", "--allow-file", "--key-operators"} and not given & {"--state-dir", "--store"}
    return [*words, "--store", "memory"] if is_missing else words
