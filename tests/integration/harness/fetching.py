# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Downloads programs for long tests into a folder of the build tree. Nothing is installed, so no server starts by itself.
"""Each function does nothing if its folder exists, or if this machine lacks the tool that downloads."""
import os
import pathlib
import shutil
import subprocess
import tempfile

BUILD = pathlib.Path(os.environ.get("PEERKIT_BUILD_DIR", "build/gcc-debug")).resolve()


def from_conda(folder: pathlib.Path, *packages: str) -> None:
    conda = shutil.which("micromamba") or shutil.which("conda")
    if conda and not folder.exists():
        channel = ["--override-channels", "--channel", "conda-forge"]
        subprocess.run([conda, "create", "--quiet", "--yes", "--prefix", folder, *channel, *packages], check=True)


def from_debian(folder: pathlib.Path, *packages: str) -> None:
    """Unpacks the packages, and those of their dependencies that this machine lacks."""
    if folder.exists() or not shutil.which("apt-get"):
        return
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder.parent) as scratch:
        archives = pathlib.Path(scratch)
        (archives / "partial").mkdir()
        settings = ["-o", f"Dir::Cache::archives={archives}", "-o", "Debug::NoLocking=true", "-o", "APT::Sandbox::User=root"]
        download = ["apt-get", "install", "-qq", "--download-only", "--reinstall", "--no-install-recommends"]
        subprocess.run([*download, *settings, *packages], check=True)
        for archive in archives.glob("*.deb"):
            subprocess.run(["dpkg-deb", "--extract", archive, archives / "all"], check=True)
        (archives / "all").rename(folder)


def unpacked_command(folder: pathlib.Path, program: str) -> list[str]:
    """The command that runs a program of `from_debian` with its libraries."""
    libraries = [*folder.glob("usr/lib/*-linux-gnu"), *folder.glob("usr/lib/*/systemd"), *folder.glob("lib/*-linux-gnu")]
    return ["env", "LD_LIBRARY_PATH=" + ":".join(map(str, libraries)), str(next(folder.glob(f"**/{program}")))]
