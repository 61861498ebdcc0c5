# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A slow link that can be cut, for nodes in a private network namespace. It works on kernels without netem.
"""Nodes bind to LOCAL and advertise REMOTE. A TUN device reflects each packet with the two addresses swapped, which
leaves its checksums valid."""
import collections
import fcntl
import os
import select
import struct
import subprocess
import threading
import time

DEVICE = "/dev/net/tun"
LOCAL, REMOTE = "10.0.0.1", "10.0.0.2"
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


class Link:
    def __init__(self, rtt_seconds: float) -> None:
        self.is_cut = False  # isolates every node
        self._delay = rtt_seconds / 2
        self._is_open = True
        self._tun = os.open(DEVICE, os.O_RDWR)
        fcntl.ioctl(self._tun, TUNSETIFF, struct.pack("16sH22x", b"reflector", IFF_TUN | IFF_NO_PI))
        subprocess.run(["ip", "address", "add", LOCAL, "peer", REMOTE, "dev", "reflector"], check=True)
        subprocess.run(["ip", "link", "set", "reflector", "up"], check=True)
        self._thread = threading.Thread(target=self._reflect, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._is_open = False
        self._thread.join()
        os.close(self._tun)

    def _reflect(self) -> None:
        queue: collections.deque[tuple[float, bytes]] = collections.deque()
        while self._is_open:
            timeout = max(0.0, queue[0][0] - time.monotonic()) if queue else 0.1
            if select.select([self._tun], [], [], timeout)[0]:
                packet = os.read(self._tun, 65536)
                if packet[0] >> 4 == 4 and not self.is_cut:
                    swapped = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
                    queue.append((time.monotonic() + self._delay, swapped))
            while queue and queue[0][0] <= time.monotonic():
                os.write(self._tun, queue.popleft()[1])
