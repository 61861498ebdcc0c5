# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A private network namespace in which nftables drops packets.
"""Packets are dropped on the input hook, because a drop on the output hook makes send() fail with EPERM."""
import ctypes
import json
import math
import os
import select
import socket
import subprocess

CLONE_NEWNET = 0x40000000
RULES = """table ip faults {
    set isolated { type ipv4_addr; }
    chain input { type filter hook input priority 0; ip saddr @isolated drop; ip daddr @isolated drop; }
    chain one_way { type filter hook input priority 1; }
}"""


class Network:
    """Moves the calling thread, and the processes that it starts, into a new namespace. Use it on that thread only."""

    def __init__(self) -> None:
        libc = ctypes.CDLL(None, use_errno=True)
        if not hasattr(libc, "unshare"):
            raise OSError("this system has no network namespaces")
        if libc.unshare(CLONE_NEWNET) != 0:
            raise OSError(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        self._nft(RULES)

    def _nft(self, commands: str) -> None:
        subprocess.run(["nft", "-f", "-"], input=commands + "\n", text=True, check=True)

    def isolate(self, address: str) -> None:
        self._nft(f"add element ip faults isolated {{ {address} }}")

    def reconnect(self, address: str) -> None:
        self._nft(f"delete element ip faults isolated {{ {address} }}")

    def set_loss(self, field: str, address: str, percent: int) -> None:
        """Drops that share of the packets whose `field` (saddr or daddr) is `address`. Replaces the previous call."""
        self._nft(f"""flush chain ip faults one_way
            add rule ip faults one_way ip {field} {address} numgen random mod 100 offset 1 <= {percent} drop""")

    def drop_randomly(self, percent: int) -> None:
        for protocol in ("udp", "tcp"):
            self._nft(f"""add counter ip faults {protocol}_seen
                add counter ip faults {protocol}_dropped
                add rule ip faults input meta l4proto {protocol} counter name {protocol}_seen \
                    numgen random mod 100 < {percent} counter name {protocol}_dropped drop""")

    def verify_loss(self, percent: int) -> dict[str, float]:
        """Returns the packet counters. Raises if the loss is more than five standard deviations from `percent`."""
        listing = json.loads(subprocess.check_output(["nft", "--json", "list", "counters"]))["nftables"]
        packets = {item["counter"]["name"]: item["counter"]["packets"] for item in listing if "counter" in item}
        rate = percent / 100
        for protocol in ("udp", "tcp"):
            expected = packets[f"{protocol}_seen"] * rate
            error = abs(packets[f"{protocol}_dropped"] - expected)
            if error > 5 * math.sqrt(expected * (1 - rate)) or not packets["udp_dropped"]:
                raise RuntimeError(f"expected {percent}% packet loss, but nftables counted {packets}")
        return packets

    def verify_silence(self) -> None:
        """Raises unless a closed port answers with ICMP and RST normally, and with nothing once it is isolated."""
        address = "127.2.0.1"

        def answers(kind: socket.SocketKind) -> bool:
            with socket.socket(type=kind) as probe:
                probe.setblocking(False)
                probe.connect_ex((address, 9))
                if kind == socket.SOCK_DGRAM:
                    probe.send(b"probe")
                return bool(select.select([probe], [], [], 0.5)[0])

        kinds = (socket.SOCK_DGRAM, socket.SOCK_STREAM)
        if not all(map(answers, kinds)):
            raise RuntimeError("a closed port sends no ICMP or RST, so a killed process would be a silent failure")
        self.isolate(address)
        if any(map(answers, kinds)):
            raise RuntimeError("the sender can tell that nftables dropped its packet")
