# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A copy of this machine that a test may change, and on which systemd can run.
"""For a shell in a mount namespace of its own."""

# $0 is an empty folder. Afterwards, the current folder is the root of the copy.
MOUNT_COPY = """
mount -t tmpfs tmpfs "$0"
mkdir "$0/upper" "$0/work" "$0/root"
mount -t overlay -o "lowerdir=/,upperdir=$0/upper,workdir=$0/work" overlay "$0/root"
cd "$0/root"
mount -t proc proc proc
mount --rbind /dev dev
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs tmpfs run"""
