#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The preset, the Conan recipe and the vcpkg port, for other platforms.
"""usage: packages.py PLATFORM...    in with_wine.sh or own_loopback.sh; see programs.py for its variables

PEERKIT_CONAN is the program conan. The port is installed only if VCPKG_ROOT is set and vcpkg is in PATH. Neither downloads
anything: the dependencies are those that tests/run.sh has built."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from programs import EMULATORS

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/integration/harness"))
import skipping  # noqa: E402

GCC = "compiler=gcc compiler.version=12 compiler.libcxx=libstdc++11"
# The settings of Conan, and the triplet of vcpkg.
NAMES = {
    "windows": (f"os=Windows arch=x86_64 {GCC} compiler.threads=posix compiler.exception=seh", "x64-mingw-static"),
    "arm64": (f"os=Linux arch=armv8 {GCC}", "arm64-linux"),
    "s390x": (f"os=Linux arch=s390x {GCC}", "s390x-linux"),
    "musl": ("os=Linux arch=x86_64 compiler=clang compiler.version=22 compiler.libcxx=libc++", "x64-linux"),
}
DEPENDENCIES = {"tl-expected": "1.0.0", "libsodium": "1.0.18", "simdjson": "3.0.1", "asio": "1.22.1"}
HEADER, CHANGE = "include/peerkit/net/node.hpp", "// a change after the first installation\n"


class Packages:
    """A base of one test case for each platform."""

    platform = ""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.toolchain = ROOT / f"cmake/toolchains/{self.platform}.cmake"
        self.dependencies = pathlib.Path(os.environ["PEERKIT_PLATFORMS_DIR"], self.platform, "packages")

    def call(self, *words, **variables):
        environment = {**os.environ, **{name: str(value) for name, value in variables.items()}}
        done = subprocess.run([str(word) for word in words], cwd=self.folder, env=environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def copy(self, name):
        (shutil.copytree if (ROOT / name).is_dir() else shutil.copy)(ROOT / name, self.folder / name)

    def change_header(self):
        with (self.folder / HEADER).open("a") as header:
            header.write(CHANGE)

    def run_consumer(self):
        (program,) = self.folder.rglob("consumer.exe" if self.platform == "windows" else "consumer")
        self.call(*EMULATORS[self.platform], program)

    def test_the_preset_builds_a_program_with_the_dependencies_of_its_platform_and_none_of_this_machine(self):
        for name in ("cmake", "include", "examples", "CMakeLists.txt", "CMakePresets.json", "LICENSE"):
            self.copy(name)
        printed = self.call("cmake", "--preset", self.platform, f"-DCMAKE_PREFIX_PATH={self.dependencies}", "-DCMAKE_BUILD_TYPE=None")
        self.assertIn("left out http: needs OpenSSL", printed)
        self.call("cmake", "--build", "--preset", self.platform, "--target", "example_hello")

    def test_a_program_that_uses_the_conan_package_runs_with_the_headers_of_the_checkout(self):
        # A copy, because test_package is built in place.
        for name in ("cmake", "include", "test_package", "CMakeLists.txt", "LICENSE", "conanfile.py"):
            self.copy(name)
        (self.folder / "dependencies.cmake").write_text(f'list(APPEND CMAKE_PREFIX_PATH "{self.dependencies}")\n')
        lines = ["[settings]", *NAMES[self.platform][0].split(), "compiler.cppstd=20", "build_type=Debug"]
        lines += ["[platform_requires]", *(f"{name}/{version}" for name, version in DEPENDENCIES.items())]
        lines += ["[conf]", "tools.cmake.cmaketoolchain:generator=Ninja"]
        lines += [f"tools.cmake.cmaketoolchain:user_toolchain=['{self.folder}/dependencies.cmake', '{self.toolchain}']"]
        (self.folder / "profile").write_text("\n".join(lines))
        conan, create = os.environ["PEERKIT_CONAN"], ["create", ".", "--no-remote", "--profile:host", "./profile"]
        self.call(conan, "profile", "detect", CONAN_HOME=self.folder / "home")
        self.call(conan, *create, "--test-folder=", CONAN_HOME=self.folder / "home")
        self.change_header()
        made = json.loads(self.call(conan, *create, "--build=missing", "--format=json", CONAN_HOME=self.folder / "home"))
        self.assertIn(CHANGE, pathlib.Path(made["graph"]["nodes"]["1"]["package_folder"], HEADER).read_text())
        self.run_consumer()

    def install_port(self, into):
        """Installs the copy of the checkout, with a binary cache."""
        for name, version in DEPENDENCIES.items():
            port = self.folder / "ports" / name
            port.mkdir(parents=True, exist_ok=True)
            (port / "vcpkg.json").write_text(json.dumps({"name": name, "version": version}))
            (port / "portfile.cmake").write_text("set(VCPKG_POLICY_EMPTY_PACKAGE enabled)\n")
        (self.folder / "cache").mkdir(exist_ok=True)
        return self.call(
            "vcpkg", "install", f"peerkit:{NAMES[self.platform][1]}", "--overlay-ports=ports",
            "--overlay-ports=cmake/packaging/vcpkg/ports", f"--x-install-root={self.folder / into}",
            *(f"--x-{name}-root={self.folder / name}" for name in ("buildtrees", "packages")),
            "--no-downloads", "--enforce-port-checks",
            VCPKG_FORCE_SYSTEM_BINARIES=1, VCPKG_DISABLE_METRICS=1, VCPKG_DEFAULT_BINARY_CACHE=self.folder / "cache",
        )

    @unittest.skipUnless("VCPKG_ROOT" in os.environ, "VCPKG_ROOT is not set, and there is no micromamba to install vcpkg")
    def test_a_program_that_uses_the_vcpkg_port_runs_with_the_headers_of_the_checkout(self):
        for name in ("cmake", "include", "CMakeLists.txt", "LICENSE"):
            self.copy(name)
        self.install_port("earlier")
        self.change_header()
        self.assertIn("find_package(peerkit CONFIG REQUIRED)", self.install_port("install"))
        triplet = NAMES[self.platform][1]
        self.assertIn(CHANGE, (self.folder / "install" / triplet / HEADER).read_text())
        self.call(
            "cmake", "-S", ROOT / "test_package", "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={self.dependencies}",
            "--toolchain", pathlib.Path(os.environ["VCPKG_ROOT"], "scripts/buildsystems/vcpkg.cmake"),
            f"-DVCPKG_CHAINLOAD_TOOLCHAIN_FILE={self.toolchain}", f"-DVCPKG_TARGET_TRIPLET={triplet}",
            f"-DVCPKG_INSTALLED_DIR={self.folder}/install", "-DVCPKG_APPLOCAL_DEPS=OFF",
        )
        self.call("cmake", "--build", "build")
        self.run_consumer()


def load_tests(loader, *_):
    cases = (type(name, (Packages, unittest.TestCase), {"platform": name}) for name in sys.argv[1:])
    return unittest.TestSuite(loader.loadTestsFromTestCase(case) for case in cases)


if __name__ == "__main__":
    skipping.main(argv=sys.argv[:1], verbosity=2)
