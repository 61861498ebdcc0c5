#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The Debian package that CPack makes of the built programs: its files, man pages, completion, installation and removal.
"""Needs PEERKIT_BUILD_DIR with the three programs, Debian's tools, and root; exits with 77 if something is missing, but with 1
where CI=true. dpkg sees this machine's files below an overlay, so it changes none of them. PEERKIT_FULL=1 adds zsh, fish and a
real systemd."""
import gzip
import os
import pathlib
import pty
import re
import select
import shutil
import subprocess
import tempfile
import time
import unittest

import systemd_unit

from harness import skipping
from harness.machine_copy import MOUNT_COPY

BUILD = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build/gcc-debug")).resolve()
FULL = os.environ.get("PEERKIT_FULL") == "1"
PROGRAMS = ("peerkit-node", "peerkit-registry", "peerkit-discover")
TIMEOUT = 400  # seconds; programs with sanitizers take minutes to pack
SCRATCH = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
PACKAGE = pathlib.Path(SCRATCH.name) / "peerkit.deb"
FILES = pathlib.Path(SCRATCH.name) / "files"

# $0 is an empty folder, $1 the package; what follows runs in a copy of this machine on which peerkit was never installed.
MACHINE = MOUNT_COPY + """
rm -rf etc/systemd/system etc/peerkit var/lib/peerkit usr/local/bin/peerkit-node usr/sbin/policy-rc.d var/lib/man-db/auto-update
mkdir etc/systemd/system
ip link set lo up
cp "$1" peerkit.deb
shift
exec chroot . env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"
"""

INSTALLATION = """
dpkg --install /peerkit.deb | grep 'needs a network key'
test "$(stat -c '%U %a' /var/lib/peerkit)" = 'peerkit 700'
test -z "$(find /var/lib/peerkit /etc/systemd/system -mindepth 1)"
runuser -u peerkit -- peerkit-node psk /var/lib/peerkit/network.key
runuser -u peerkit -- sh -c 'umask 077; peerkit-node psk >/var/lib/peerkit/api.token'
sed -i 's/^#\\([a-z]\\)/\\1/' /etc/peerkit/node.conf
runuser -u peerkit -- peerkit-node --config /etc/peerkit/node.conf --network-key-file /var/lib/peerkit/network.key --check
dpkg --install /peerkit.deb
grep '^name = db1' /etc/peerkit/node.conf
mkdir /etc/systemd/system/multi-user.target.wants
ln -s /usr/lib/systemd/system/peerkit-node.service /etc/systemd/system/multi-user.target.wants
dpkg --purge peerkit | grep 'kept /var/lib/peerkit'
test -s /var/lib/peerkit/network.key
test ! -e /etc/peerkit
test -z "$(find /etc/systemd/system -type l)"
"""

# Runs as a unit of a real systemd.
WITH_SYSTEMD = """
state() { systemctl show --value --property="$1" peerkit-node; }
dpkg --install /peerkit.deb
test "$(state ActiveState)" = inactive
if systemctl start peerkit-node; then exit 1; fi
test "$(state ActiveState) $(state ExecMainStatus)" = 'failed 2'
runuser -u peerkit -- peerkit-node psk /var/lib/peerkit/network.key
systemctl enable --now peerkit-node
peerkit-node members
systemctl reload peerkit-node
first=$(state MainPID)
dpkg --install /peerkit.deb
test "$(state ActiveState)" = active
test "$(state MainPID)" != "$first"
dpkg --remove peerkit
test "$(state ActiveState)" = inactive
dpkg --purge peerkit
test -z "$(find /etc/systemd/system -name peerkit-node.service)"
"""
START_SYSTEMD = """
printf '%s' "$0" >/steps
printf '[Unit]\\nSuccessAction=exit-force\\nFailureAction=exit-force\\n[Service]\\nType=oneshot\\nExecStart=/bin/sh -ex /steps
StandardOutput=file:/steps.log\\n' >/etc/systemd/system/steps.service
unshare --pid --fork --mount-proc=/proc /lib/systemd/systemd --system --unit=steps.service
"""

# What the user types before the tab key, and the line after it. The folder has the file net.key and the directory networks.
COMPLETIONS = {
    "peerkit-node reacha": "peerkit-node reachability",
    "peerkit-node --open-n": "peerkit-node --open-network",
    "peerkit-node compose --mode pro": "peerkit-node compose --mode production",
    "peerkit-node members --format=js": "peerkit-node members --format=json",
    "peerkit-node query load --tim": "peerkit-node query load --timeout",
    "peerkit-node members --open-n": "peerkit-node members --open-n",
    "peerkit-node --name members --open-n": "peerkit-node --name members --open-network",
    "peerkit-node --name net.": "peerkit-node --name net.",
    "peerkit-node --network-key-file net.": "peerkit-node --network-key-file net.key",
    "peerkit-node --state-dir net": "peerkit-node --state-dir networks",
    "peerkit-node psk net.": "peerkit-node psk net.key",
    "peerkit-registry --role sec": "peerkit-registry --role secondary",
    "peerkit-discover --prov": "peerkit-discover --providers",
}


def run(*words: object) -> str:
    """What the command prints on both outputs; fails the test if the command fails."""
    done = subprocess.run(list(map(str, words)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=TIMEOUT)  # fmt: skip
    if done.returncode != 0:
        raise AssertionError(f"{words[0]} ended with {done.returncode}\n{done.stdout}")
    return done.stdout


def setUpModule() -> None:
    unittest.addModuleCleanup(SCRATCH.cleanup)
    os.umask(0o077)
    run("cpack", "-G", "DEB", "--config", BUILD / "CPackConfig.cmake", "-B", SCRATCH.name,
        "-D", "CPACK_DEBIAN_COMPRESSION_TYPE=none", "-D", f"CPACK_DEBIAN_FILE_NAME={PACKAGE.name}")  # fmt: skip
    run("dpkg-deb", "--extract", PACKAGE, FILES)


class Case(unittest.TestCase):
    maxDiff = None

    def scratch(self) -> pathlib.Path:
        return pathlib.Path(tempfile.mkdtemp(prefix="pk-", dir=SCRATCH.name))


class Contents(Case):
    def test_the_package_depends_on_its_libraries_and_every_user_can_read_its_files(self) -> None:
        self.assertRegex(run("dpkg-deb", "--field", PACKAGE, "Depends"), r"libsodium\d+ \(>=")
        modes = {tuple(line.split()[:2]) for line in run("dpkg-deb", "--contents", PACKAGE).splitlines()}
        self.assertEqual(modes, {(mode, "root/root") for mode in ("drwxr-xr-x", "-rwxr-xr-x", "-rw-r--r--")})

    def test_cmake_installs_the_programs_as_a_component(self) -> None:
        prefix = self.scratch()
        run("cmake", "--install", BUILD, "--component", "peerkit_programs", "--prefix", prefix)
        self.assertEqual({path.name for path in prefix.rglob("*")}, {"bin", *PROGRAMS})
        self.assertIn("peerkit-node", run(prefix / "bin/peerkit-node", "--version"))

    def test_the_package_names_its_copyright_holder_and_has_a_changelog_of_its_version(self) -> None:
        documents = FILES / "usr/share/doc/peerkit"
        self.assertRegex((documents / "copyright").read_text(), r"^Copyright \w")
        version = run("dpkg-parsechangelog", "--file", documents / "changelog.gz", "--show-field", "Version")
        self.assertEqual(version, run("dpkg-deb", "--field", PACKAGE, "Version"))

    def test_the_unit_has_the_settings_of_the_example_with_the_path_of_the_package(self) -> None:
        def settings(text: str) -> list[str]:
            return [line for line in text.splitlines() if not line.startswith(("#", "Documentation="))]

        packaged = (FILES / "usr/lib/systemd/system/peerkit-node.service").read_text()
        example = systemd_unit.UNIT.read_text().replace("/usr/local/bin/peerkit-node --strict", "/usr/bin/peerkit-node")
        self.assertEqual(settings(packaged), settings(example))
        self.assertIn("strict = yes", settings((FILES / "etc/peerkit/node.conf").read_text()))

    def test_every_command_has_a_man_page_with_every_word_of_its_help(self) -> None:
        groups = re.findall(r"^  [A-Z]\w+ +(.+)$", run(FILES / "usr/bin/peerkit-node", "--help"), re.MULTILINE)
        commands = ["run", *", ".join(groups).split(", ")]
        self.assertIn("restore", commands)
        for program, *command in [*(["peerkit-node", one] for one in commands), *([one] for one in PROGRAMS[1:])]:
            with self.subTest(program=program, command=command):
                page = FILES / f"usr/share/man/man1/{'-'.join([program, *command])}.1.gz"
                text = re.sub(r"\\(f[BIR]|\(..|&)", " ", gzip.decompress(page.read_bytes()).decode()).replace("\\-", "-")
                words = set(re.findall(r"[\w-]+", run(FILES / "usr/bin" / program, *command, "--help")))
                self.assertEqual(words - set(re.findall(r"[\w-]+", text)), set())

    def test_man_shows_the_pages_without_a_warning(self) -> None:
        for program in PROGRAMS:
            shown = run("env", "MANWIDTH=100", "man", "--warnings", "--local-file", FILES / f"usr/share/man/man1/{program}.1.gz")
            self.assertNotRegex(shown, r"(?m)^troff:")
            self.assertIn("--config FILE", shown)


class Completion(Case):
    def folder(self) -> pathlib.Path:
        folder = self.scratch()
        (folder / "net.key").touch()
        (folder / "networks").mkdir()
        return folder

    def assert_completes(self, shell: list[str], setup: str) -> None:
        """Types into a terminal. Ctrl-A and a prefix then make the shell print the completed line."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        variables = {"PATH": f"{FILES}/usr/bin:/usr/bin:/bin", "TERM": "xterm", "HOME": str(self.scratch())}
        process = subprocess.Popen(["setsid", "--ctty", *shell], stdin=theirs, stdout=theirs, stderr=theirs,
                                   cwd=self.folder(), env=variables)  # fmt: skip
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        os.close(theirs)

        def answer(keys: str, pattern: str) -> str:
            os.write(ours, keys.encode())
            printed, deadline = "", time.monotonic() + TIMEOUT
            while not (found := re.search(pattern, printed, re.S)):
                self.assertTrue(select.select([ours], [], [], max(0, deadline - time.monotonic()))[0], printed)
                printed += os.read(ours, 4096).decode(errors="replace")
            return found[1]

        answer(f"{setup}; show() {{ echo \"<\"\"<$*>\"\">\"; }}; PS1=ready$((1 + 1))\n", "(ready2)")
        completed = {typed: answer(f"{typed}\t\x01show \n", "<<(.*?)>>.*ready2").rstrip("/=") for typed in COMPLETIONS}
        self.assertEqual(completed, COMPLETIONS)

    def test_bash_completes_commands_flags_and_values(self) -> None:
        self.assert_completes(["bash", "--norc"], f"for one in {FILES}/usr/share/bash-completion/completions/*; do . $one; done")

    if FULL:

        def test_zsh_completes_commands_flags_and_values(self) -> None:
            setup = f"bindkey -e; fpath+=({FILES}/usr/share/zsh/vendor-completions); autoload compinit; compinit -u -D"
            self.assert_completes(["zsh", "--no-rcs"], setup)

        def test_fish_completes_commands_flags_and_values(self) -> None:
            script = f"for one in {FILES}/usr/share/fish/vendor_completions.d/*; source $one; end; cd {self.folder()}; "
            script += "complete --do-complete=$argv[1]"
            for typed, line in COMPLETIONS.items():
                with self.subTest(typed):
                    offered = run("env", f"HOME={self.scratch()}", "fish", "--no-config", "--command", script, typed)
                    words = [one.split("\t")[0].rstrip("/") for one in offered.splitlines()]
                    self.assertEqual(words, [] if line == typed else line.split()[-1:])


class Installation(Case):
    def in_machine(self, *command: str) -> str:
        folder = self.scratch()
        self.addCleanup(run, "unshare", "--mount", "sh", "-ec", systemd_unit.REMOVE_GROUP, folder)
        flags = ["--net", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child"]
        return run("unshare", "--mount", "sh", "-ec", systemd_unit.ENTER_GROUP, folder,
                   "unshare", *flags, "sh", "-ec", "umask 022" + MACHINE, folder, PACKAGE, *command)  # fmt: skip

    def test_an_upgrade_keeps_the_settings_and_a_purge_keeps_the_key(self) -> None:
        self.in_machine("sh", "-exc", INSTALLATION)

    if FULL:

        def test_the_node_starts_only_with_a_key_restarts_on_an_upgrade_and_stops_on_removal(self) -> None:
            printed = self.in_machine("sh", "-c", f"{START_SYSTEMD}cat /steps.log", WITH_SYSTEMD + "echo finished\n")
            self.assertTrue("\nfinished\n" in printed, printed)


def missing() -> "str | None":
    for tool in ("cpack", "dpkg", "dpkg-shlibdeps", "file", "man", "ps", *(("zsh", "fish", "systemctl") if FULL else ())):
        if shutil.which(tool) is None:
            return f"there is no {tool}"
    if os.geteuid() != 0 or subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        return "this needs root and permission to make namespaces"
    return None


if __name__ == "__main__":
    skipping.skip_unless_built(*(BUILD / "examples" / name for name in PROGRAMS))
    if why := missing():
        skipping.skip(why)
    skipping.main(verbosity=2)
