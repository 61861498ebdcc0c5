#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Installs peerkit to a scratch prefix and lets host projects ask for it in every supported and every refused way.
"""usage: check.py <case> --source <root> --build <build tree> --scratch <dir>

A case is a function case_<name> below; the case "install" comes first and leaves <scratch>/prefix for the others."""
import argparse
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from harness import skipping  # noqa: E402

# The libraries of each dependency; the others are headers alone.
LINKED = {
    "sodium": "sodium",
    "simdjson": "simdjson",
    "cares": "cares",
    "lz4": "lz4",
    "openssl": "ssl;crypto",
    "sqlite3": "sqlite3",
    "yaml": "yaml",
}
# One header of each component that needs the component's own dependency.
TELLING = {
    "core": "peerkit/core/error.hpp",
    "crypto": "peerkit/crypto/sodium.hpp",
    "json": "peerkit/discovery/tailscale_status.hpp",
    "net": "peerkit/io/detail/file_read.hpp",
    "api": "peerkit/http_api/detail/api_router.hpp",
    "dns": "peerkit/discovery/io/cares_channel.hpp",
    "http": "peerkit/http/detail/http_client_connection.hpp",
    "lz4": "peerkit/wire/lz4.hpp",
    "sqlite": "peerkit/store/detail/sqlite_connection.hpp",
    "yaml": "peerkit/discovery/detail/yaml_document.hpp",
    "simnet": "peerkit/simnet/detail/event_loop.hpp",
}
# For those who compile the library by hand.
BY_HAND = ("peerkit/net/src.hpp", "peerkit/src.hpp")
HEADERS_ALONE = "-DPEERKIT_COMPILE_ONCE=OFF"
FIND_COMPOSED = "find_package(peerkit REQUIRED COMPONENTS discovery cares_resolver)"


class Failed(Exception):
    pass


class World:
    def __init__(self, arguments):
        self.source = pathlib.Path(arguments.source).resolve()
        self.build = pathlib.Path(arguments.build).resolve()
        self.scratch = pathlib.Path(arguments.scratch).resolve()
        self.case = arguments.case
        self.prefix = self.scratch / "prefix"
        self.own = self.scratch / self.case
        shutil.rmtree(self.own, ignore_errors=True)
        self.own.mkdir(parents=True)
        self.cache = dict(
            re.findall(r"^([^#/\n][^:\n]*):[A-Z]+=(.*)$", (self.build / "CMakeCache.txt").read_text(), re.MULTILINE)
        )
        sys.path.insert(0, str(self.source / "tests/lint"))
        import tree

        self.headers = tree.component_lists(self.source)
        self.requires, _ = tree.component_table(self.source)
        # Configured twice from a preset, CMake keeps the name as it was given; consumers without a path need all of it.
        compiler = self.cache["CMAKE_CXX_COMPILER"]
        self.cache["CMAKE_CXX_COMPILER"] = shutil.which(compiler) or compiler
        self.launcher = self.cache.get("PEERKIT_CCACHE", "").replace("PEERKIT_CCACHE-NOTFOUND", "")
        config = (self.source / "include/peerkit/detail/config.hpp").read_text()
        self.version = ".".join(
            re.search(rf"PEERKIT_VERSION_{part} ([0-9]+)", config)[1] for part in ("MAJOR", "MINOR", "PATCH")
        )

    def documented(self, begins):
        """The lines between the last ``` and the next around the line of README.md that begins so."""
        text = (self.source / "README.md").read_text()
        blocks = [block for block in re.findall(r"^```\w+\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)]
        found = [block for block in blocks if re.search(rf"^{re.escape(begins)}", block, re.MULTILINE)]
        if len(found) != 1:
            raise Failed(f"README.md has {len(found)} blocks with a line that begins with '{begins}', not one")
        return found[0].splitlines()

    def run(self, *command, environment=None, fails=False, where=None):
        """Runs a command and returns what it printed; it must succeed, or fail if `fails`."""
        command = [str(word) for word in command]
        done = subprocess.run(
            command,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            env={**os.environ, **(environment or {})},
            cwd=where,
        )
        if (done.returncode != 0) != fails:
            raise Failed(f"{' '.join(command)}\n{done.stdout}\nexit status {done.returncode}")
        return done.stdout

    def build_host(self, name, program, lines, *options):
        """Builds a project that consists of one program and these lines of CMake; returns its build folder."""
        host = self.own / name
        host.mkdir()
        (host / "CMakeLists.txt").write_text(
            f"cmake_minimum_required(VERSION 3.24)\nproject(host LANGUAGES CXX)\nadd_executable(main {program})\n{lines}\n"
        )
        self.run(
            "cmake", *options, "-S", host, "-B", host / "build", "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={self.cache['CMAKE_CXX_COMPILER']}",
            f"-DCMAKE_CXX_COMPILER_LAUNCHER={self.launcher}",
        )
        self.run("cmake", "--build", host / "build")
        return host / "build"

    def link_whole(self, build, *dependencies):
        """Links every function of peerkit that a project compiled, and returns the components that have them. The linker
        refuses functions that are missing or defined twice."""
        libraries = [f"-l{name}" for dependency in dependencies for name in LINKED.get(dependency, "").split(";") if name]
        compiled = sorted(build.glob("**/libpeerkit_*_bodies.a"))
        if not compiled:
            raise Failed(f"{build} has no compiled library of peerkit")
        (self.own / "whole.cpp").write_text("int main() {}\n")
        self.run(
            self.cache["CMAKE_CXX_COMPILER"], self.own / "whole.cpp", "-o", self.own / "whole",
            "-Wl,--whole-archive", *compiled, "-Wl,--no-whole-archive", "-pthread", *libraries,
        )
        return {path.stem.removeprefix("libpeerkit_").removesuffix("_bodies") for path in compiled}

    def copy_library(self, destination):
        """Copies what a host project needs of the source tree."""
        destination.mkdir()
        shutil.copy(self.source / "CMakeLists.txt", destination)
        for name in ("cmake", "include"):
            shutil.copytree(self.source / name, destination / name)
        return destination

    def closure(self, component):
        found = {component}
        for lower in self.requires[component]:
            found |= self.closure(lower)
        return found

    def consume(self, name, *, link=(), headers_of=None, whole=True, fails=False, prefix=None, extra=(), **variables):
        """Configures the consumer, and builds and runs it if it links something; returns the output of CMake.

        It includes every header of what it links, or those of the component `headers_of` alone. Not `whole`: one of each
        component, where only the way to it is in question."""
        where = self.own / name
        where.mkdir(parents=True, exist_ok=True)
        components = set().union(*(self.closure(target.removeprefix("peerkit::").removesuffix("_header_only")) for target in link))
        if headers_of:
            components = {headers_of}
        included = [
            header
            for component in self.headers
            if component in components
            for header in self.headers[component]
            if header not in BY_HAND
        ]
        if not whole:
            included = [TELLING[component] for component in self.headers if component in components & TELLING.keys()]
        (where / "includes.hpp").write_text("".join(f"#include <{header}>\n" for header in included))
        options = {f"CONSUMER_{key.upper()}": value for key, value in variables.items()}
        options["CONSUMER_LINK"] = ";".join(link)
        output = self.run(
            "cmake",
            "-S",
            self.source / "tests/package/consumer",
            "-B",
            where,
            "-G",
            "Ninja",
            f"-DCMAKE_CXX_COMPILER={self.cache['CMAKE_CXX_COMPILER']}",
            f"-DCMAKE_CXX_COMPILER_LAUNCHER={self.launcher}",
            f"-DCMAKE_PREFIX_PATH={prefix or self.prefix}",
            *(f"-D{key}={value}" for key, value in options.items() if value),
            *extra,
            fails=fails,
        )
        if link and not fails:
            self.run("cmake", "--build", where)
            self.run(where / "consumer")
        return output

    def only(self, *dependencies):
        """CMake arguments for a system on which nothing but these dependencies of peerkit can be found."""
        arguments = [f"-D{tool}={self.cache[tool]}" for tool in ("CMAKE_MAKE_PROGRAM", "CMAKE_AR", "CMAKE_RANLIB")] + [
            f"-DCMAKE_FIND_USE_{place}=OFF"
            for place in ("CMAKE_SYSTEM_PATH", "SYSTEM_ENVIRONMENT_PATH", "CMAKE_ENVIRONMENT_PATH", "PACKAGE_REGISTRY")
        ]
        # Whatever the build tree itself found the dependency by.
        found_by = {
            "expected": ("tl-expected_DIR", "PEERKIT_EXPECTED_INCLUDE_DIR"),
            "sodium": ("unofficial-sodium_DIR", "libsodium_DIR", "PEERKIT_SODIUM_INCLUDE_DIR", "PEERKIT_SODIUM_LIBRARY"),
            "simdjson": ("simdjson_DIR", "PEERKIT_SIMDJSON_INCLUDE_DIR", "PEERKIT_SIMDJSON_LIBRARY"),
            "asio": ("asio_DIR", "PEERKIT_ASIO_INCLUDE_DIR"),
            "cares": ("c-ares_DIR", "PEERKIT_CARES_INCLUDE_DIR", "PEERKIT_CARES_LIBRARY"),
            "lz4": ("lz4_DIR", "PEERKIT_LZ4_INCLUDE_DIR", "PEERKIT_LZ4_LIBRARY"),
            "openssl": ("OPENSSL_INCLUDE_DIR", "OPENSSL_SSL_LIBRARY", "OPENSSL_CRYPTO_LIBRARY"),
            "sqlite3": ("unofficial-sqlite3_DIR", "SQLite3_INCLUDE_DIR", "SQLite3_LIBRARY"),
            "yaml": ("yaml_DIR", "PEERKIT_YAML_INCLUDE_DIR", "PEERKIT_YAML_LIBRARY"),
        }
        for dependency in dependencies:
            given = [
                f"-D{name}={self.cache[name]}"
                for name in found_by[dependency]
                if self.cache.get(name) and not self.cache[name].endswith("-NOTFOUND")
            ]
            upper = dependency.upper()
            if not given and self.cache.get(f"PEERKIT_PC_{upper}_FOUND"):
                # pkg-config itself would show everything it knows; its answer is given instead.
                library = next(key for key in self.cache if key.startswith(f"pkgcfg_lib_PEERKIT_PC_{upper}_"))
                given = [
                    f"-DPEERKIT_{upper}_INCLUDE_DIR={self.cache[f'PEERKIT_PC_{upper}_INCLUDEDIR']}",
                    f"-DPEERKIT_{upper}_LIBRARY={self.cache[library]}",
                ]
            if not given:
                raise Failed(f"cannot tell how the build tree found {dependency}")
            arguments += given
        return arguments


def expect(output, *words):
    flat = re.sub(r"\s+", " ", output)
    for word in words:
        if word not in flat:
            raise Failed(f"the output does not say '{word}':\n{output}")


def case_install(world):
    """Installs, moves the prefix elsewhere, and finds in it exactly the headers listed, their bodies, and no path of
    this machine."""
    shutil.rmtree(world.prefix, ignore_errors=True)
    world.run("cmake", "--install", world.build, "--prefix", world.own / "first")
    (world.own / "first").rename(world.prefix)
    include = world.prefix / "include"
    installed = {path.relative_to(include).as_posix() for path in include.rglob("*") if path.is_file()}
    listed = {header for headers in world.headers.values() for header in headers}
    own = world.source / "include"
    listed |= {path.relative_to(own).as_posix() for kind in ("*.ipp", "src/*.cpp") for path in own.rglob(kind)}
    if installed != listed:
        raise Failed(f"installed but not listed or the other way round: {sorted(installed ^ listed)}")
    for path in world.prefix.rglob("*"):
        text = path.read_text() if path.is_file() else ""
        for place in (world.source, world.build, world.own):
            if str(place) in text:
                raise Failed(f"{path.relative_to(world.prefix)} names {place}")


def case_everything(world):
    """find_package(peerkit): what is installed is compiled once, links and runs; so do the headers alone. (`tests/odr`
    includes every header, twice.)"""
    major_minor = world.version.rsplit(".", 1)[0]
    for name, extra in {"everything": [], "headers": [HEADERS_ALONE]}.items():
        output = world.consume(name, version=major_minor, link=["peerkit::peerkit"], whole=False, extra=extra)
        expect(output, f"consumer: peerkit {world.version}")
    world.link_whole(world.own / "everything", "sodium", "simdjson")


def case_node(world):
    """A program with a node, as the README shows it: its project compiles what a node calls, and nothing else."""
    build = world.build_host(
        "host", world.source / "examples/members.cpp", "\n".join(world.documented("find_package(peerkit")),
        f"-DCMAKE_PREFIX_PATH={world.prefix}",
    )
    expect(world.run(build / "main", fails=True), "usage: members")
    compiled = world.link_whole(build, "sodium")
    if compiled != {"engine", "keys", "node"}:
        raise Failed(f"peerkit::node compiles {sorted(compiled)}")


def check_composed_node(world, find_peerkit, *options):
    """Builds the composed example in a host project, runs the demo with it, and looks for code that it must not compile."""
    lines = f"{find_peerkit}\ntarget_link_libraries(main PRIVATE peerkit::discovery peerkit::cares_resolver)"
    build = world.build_host("host", world.source / "examples/composed_node.cpp", lines, *options)
    expect(world.run("bash", world.source / "examples/demo.sh", "--example", build / "main"), "all five list all five")

    world.link_whole(build, "sodium", "simdjson", "cares")
    symbols = world.run("nm", "--demangle", "--defined-only", world.own / "whole")
    expect(symbols, "::discovery::tailscale::", "::discovery::dns_pattern::", "::registry::consul::")
    expect(symbols, "::net::detail::mdns_local_link::")
    optional = r"peerkit::\S*(data::detail|_map|pubsub|registry_server|registry_logic|node_api|http_server)::"
    if found := re.search(rf".*{optional}.*", symbols):
        raise Failed(f"peerkit::discovery compiles {found[0]}")


def case_composed(world):
    """The composed example builds against the installed package and joins, without any code of the optional products."""
    check_composed_node(world, FIND_COMPOSED, f"-DCMAKE_PREFIX_PATH={world.prefix}")


def case_composed_from_git(world):
    """The same through FetchContent, from a local git URL."""
    repository = world.copy_library(world.own / "repository")
    git = ("git", "-C", repository, "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false")
    world.run(*git, "init", "--initial-branch=main")
    world.run(*git, "add", ".")
    world.run(*git, "commit", "--message=peerkit")
    snippet = "\n".join(world.documented("FetchContent_Declare"))
    check_composed_node(world, re.sub(r"https://\S+", repository.as_uri(), snippet))


def case_libraries_between(world):
    """A static and a shared library use peerkit and are installed; a program finds both, and uses peerkit as well."""
    for name in ("libraries", "program"):
        where = world.own / name
        world.run(
            "cmake", "-S", world.source / "tests/package/between" / name, "-B", where, "-G", "Ninja",
            f"-DCMAKE_CXX_COMPILER={world.cache['CMAKE_CXX_COMPILER']}",
            f"-DCMAKE_CXX_COMPILER_LAUNCHER={world.launcher}",
            f"-DCMAKE_PREFIX_PATH={world.prefix};{world.own / 'installed'}",
        )
        world.run("cmake", "--build", where)
        if name == "libraries":
            world.run("cmake", "--install", where, "--prefix", world.own / "installed")
    world.run(world.own / "program/program")


def case_boost_asio(world):
    """Two programs that use Boost.Asio and peerkit, as the example shows it, find each other."""
    world.run(
        "cmake", "-S", world.source / "examples/boost_asio", "-B", world.own, "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={world.prefix}",
        f"-DCMAKE_CXX_COMPILER={world.cache['CMAKE_CXX_COMPILER']}", f"-DCMAKE_CXX_COMPILER_LAUNCHER={world.launcher}",
    )
    world.run("cmake", "--build", world.own)
    (world.own / "network.key").write_text("0123456789abcdef" * 4)
    (world.own / "network.key").chmod(0o600)
    both = "timeout 60 ./with_boost 9001 127.0.0.1:9002 & timeout 60 ./with_boost 9002 127.0.0.1:9001; wait"
    printed = world.run("sh", world.source / "tests/integration/harness/own_loopback.sh", "sh", "-c", both, where=world.own)
    expect(printed, "node9001 is up", "node9002 is up")


def case_core_alone(world):
    """COMPONENTS core asks for tl::expected and for nothing else."""
    world.consume(
        "core",
        components="core",
        link=["peerkit::core"],
        absent="peerkit::crypto;peerkit::json;peerkit::net;peerkit::peerkit;peerkit::dep_asio;peerkit::dep_sodium",
        extra=world.only("expected"),
    )


def case_each_component(world):
    """Each component is found, compiles and links with only the dependencies of its own, its bodies included."""
    needs = {
        "crypto": ["expected", "sodium"],
        "json": ["expected", "simdjson"],
        "node": ["expected", "sodium", "asio"],
        "discovery": ["expected", "sodium", "asio", "simdjson"],
        "cares_resolver": ["expected", "sodium", "asio", "cares"],
        "http_client": ["expected", "sodium", "asio", "openssl"],
        "data": ["expected", "sodium", "asio"],
        "net": ["expected", "sodium", "asio"],
        "api": ["expected", "sodium", "asio"],
        "dns": ["expected", "sodium", "asio", "cares"],
        "http": ["expected", "sodium", "asio", "openssl"],
        "lz4": ["expected", "lz4"],
        "sqlite": ["expected", "sqlite3"],
        "yaml": ["expected", "yaml"],
        "simnet": ["expected", "sodium", "asio"],
    }
    for component, dependencies in needs.items():
        world.consume(
            component,
            components=component,
            link=[f"peerkit::{component}"],
            headers_of=component,
            extra=world.only(*dependencies),
        )
        world.link_whole(world.own / component, *dependencies)


def case_what_is_present(world):
    """A bare find_package() means every component whose dependencies are present at the consumer."""
    output = world.consume(
        "bare", absent="peerkit::json;peerkit::dns;peerkit::http;peerkit::lz4;peerkit::sqlite;peerkit::yaml;peerkit::peerkit", extra=world.only("expected", "sodium", "asio")
    )
    expect(
        output,
        "left out json: component json needs simdjson",
        "left out dns: component dns needs c-ares",
        "left out http: component http needs OpenSSL",
        "left out lz4: component lz4 needs LZ4",
        "left out sqlite: component sqlite needs SQLite",
        "left out yaml: component yaml needs libyaml",
        "left out peerkit: component peerkit requires json",
    )
    world.consume(
        "without_https", components="http", extra=[*world.only("expected", "sodium", "asio"), "-DPEERKIT_HTTPS=OFF"]
    )
    world.consume(
        "optional",
        components="core",
        optional="json",
        absent="peerkit::json",
        link=["peerkit::core"],
        whole=False,
        extra=[*world.only("expected"), HEADERS_ALONE],
    )
    output = world.consume("nothing", fails=True, extra=world.only())
    expect(output, "component core needs tl-expected")


def case_missing_is_named(world):
    """A component that is asked for and cannot be had is refused with the name of what is missing."""
    output = world.consume("net", components="core;net", fails=True, extra=world.only("expected", "sodium"))
    expect(output, "component net needs standalone asio")
    output = world.consume("crypto", components="net", fails=True, extra=world.only("expected", "asio"))
    expect(output, "component net requires crypto: component crypto needs libsodium")
    output = world.consume("json", components="json", fails=True, extra=world.only("expected"))
    expect(output, "component json needs simdjson")
    output = world.consume("dns", components="dns", fails=True, extra=world.only("expected", "sodium", "asio"))
    expect(output, "component dns needs c-ares")
    output = world.consume("lz4", components="lz4", fails=True, extra=world.only("expected"))
    expect(output, "component lz4 needs LZ4")
    output = world.consume(
        "http", components="http", fails=True, extra=world.only("expected", "sodium", "asio")
    )
    expect(output, "component http needs OpenSSL")
    output = world.consume("sqlite", components="sqlite", fails=True, extra=world.only("expected"))
    expect(output, "component sqlite needs SQLite")
    # What nobody asked for is not missed.
    world.consume(
        "without_dns",
        components="peerkit",
        absent="peerkit::dns;peerkit::dep_cares",
        extra=world.only("expected", "sodium", "simdjson", "asio"),
    )


def case_unknown_component(world):
    output = world.consume("unknown", components="core;telepathy", fails=True)
    expect(output, "unknown component 'telepathy' (there are: " + ", ".join(world.requires) + ")")


def case_wrong_version(world):
    """Versions from 0.4 up to this one are accepted; a later one is refused, and named."""
    major, minor, patch = (int(part) for part in world.version.split("."))
    accepted = ["0.4", "0.4.0", f"{major}.{minor}", world.version]
    refused = [f"{major}.{minor}.{patch + 1}", f"{major}.{minor + 1}", f"{major + 1}.0"]
    for version in accepted:
        world.consume("accepted", version=version, components="core")
        shutil.rmtree(world.own / "accepted")
    for version in refused:
        output = world.consume("refused", version=version, components="core", fails=True)
        expect(output, f'compatible with requested version "{version}"', f"version: {world.version}")
        shutil.rmtree(world.own / "refused")


def case_subdirectory(world):
    """add_subdirectory(): the same targets, and neither tests nor examples nor install rules reach the host."""
    world.consume("subdirectory", source=world.source, link=["peerkit::net"], whole=False, extra=[HEADERS_ALONE])
    where = world.own / "subdirectory"
    world.run("cmake", "--install", where, "--prefix", world.own / "installed")
    if (world.own / "installed").exists():
        raise Failed("installing the host installs peerkit")
    if (where / "peerkit/tests").exists() or (where / "peerkit/examples").exists():
        raise Failed("the host builds peerkit's tests or examples")
    output = world.consume(
        "without_json",
        source=world.source,
        link=["peerkit::crypto"],
        whole=False,
        absent="peerkit::json;peerkit::peerkit",
        extra=[*world.only("expected", "sodium", "asio"), HEADERS_ALONE],
    )
    expect(output, "left out json: needs simdjson")


def case_vcpkg(world):
    """The port runs under stand-ins for vcpkg's functions; a consumer finds the result beside vcpkg-style packages."""
    port = world.source / "cmake/packaging/vcpkg/ports/peerkit"

    def run_port(where, port_directory, environment=None, fails=False):
        return world.run(
            "cmake",
            f"-DPORT_DIR={port_directory}",
            f"-DSCRATCH={world.own / where}",
            f"-DCOMPILER={world.cache['CMAKE_CXX_COMPILER']}",
            "-P",
            world.source / "tests/package/vcpkg/run_port.cmake",
            environment=environment,
            fails=fails,
        )

    # The command of the README, run in the checkout as it says.
    overlay = vcpkg_overlay(shlex.split(*world.documented("vcpkg install")), world.source)
    if not overlay.samefile(port.parent):
        raise Failed(f"the README names {overlay} as the folder of the port")
    run_port("overlay", overlay / "peerkit")
    # A copy of the port that lies elsewhere needs to be told where the sources are.
    shutil.copytree(port, world.own / "elsewhere/ports/peerkit")
    elsewhere = world.own / "elsewhere/ports/peerkit"
    expect(run_port("lost", elsewhere, fails=True), "name one in PEERKIT_VCPKG_SOURCE")
    run_port("named", elsewhere, environment={"PEERKIT_VCPKG_SOURCE": str(world.source)})

    # The targets vcpkg's ports of the dependencies provide.
    installed = world.own / "overlay/packages"
    imitate_package(world, installed, "asio", "asio::asio", "asio")
    imitate_package(world, installed, "unofficial-sodium", "unofficial-sodium::sodium", "sodium")
    imitate_package(world, installed, "c-ares", "c-ares::cares", "cares")
    imitate_package(world, installed, "lz4", "lz4::lz4", "lz4")
    imitate_package(world, installed, "unofficial-sqlite3", "unofficial::sqlite3::sqlite3", "sqlite3")
    imitate_package(world, installed, "yaml", "yaml", "yaml")
    where = world.own / "consumer"
    # The bodies are found as well: CMake stops at a source file that is not there.
    extras = [f"peerkit::{component}_header_only" for component in ("api", "dns", "http", "lz4", "sqlite", "yaml", "simnet")]
    world.consume("consumer", prefix=installed, link=extras, whole=False)
    found = dict(re.findall(r"^([\w-]+_DIR):[A-Z]+=(.*)$", (where / "CMakeCache.txt").read_text(), re.MULTILINE))
    for package in ("peerkit", "asio", "unofficial-sodium", "c-ares", "lz4", "unofficial-sqlite3", "yaml"):
        if not found.get(f"{package}_DIR", "").startswith(str(installed)):
            raise Failed(f"the consumer did not take {package} from the vcpkg layout")
    check_composed_node(world, FIND_COMPOSED, f"-DCMAKE_PREFIX_PATH={installed}")


def vcpkg_overlay(words, where):
    """Reads a command as vcpkg does and returns the folder of its overlay ports. See src/vcpkg/vcpkgpaths.cpp and
    src/vcpkg/commands.install.cpp of microsoft/vcpkg-tool for where a manifest is looked for and what it rules out."""
    parser = argparse.ArgumentParser()
    parser.add_argument("packages", nargs="+")
    parser.add_argument("--classic", action="store_true")
    parser.add_argument("--overlay-ports", type=pathlib.Path)
    given = parser.parse_args(words[2:])
    if not given.classic and any((folder / "vcpkg.json").exists() for folder in (where, *where.parents)):
        raise Failed("In manifest mode, `vcpkg install` does not support individual package arguments.")
    if given.packages != ["peerkit"]:
        raise Failed(f"{words} does not install peerkit")
    return where / given.overlay_ports


def imitate_package(world, prefix, package, target, dependency):
    """A CONFIG package of another packager's name around what the build tree found."""
    include, library = locate(world, dependency)
    if library == target:  # CMake would take the bare name for the target
        library = f"-l{library}"
    folder = prefix / "share" / package
    folder.mkdir(parents=True, exist_ok=True)
    (folder / f"{package}-config.cmake").write_text(
        f"if(NOT TARGET {target})\n"
        f"  add_library({target} INTERFACE IMPORTED)\n"
        f'  set_target_properties({target} PROPERTIES INTERFACE_INCLUDE_DIRECTORIES "{include}"'
        f' INTERFACE_LINK_LIBRARIES "{library}")\n'
        "endif()\n"
    )


def locate(world, dependency):
    """(include directory, library) of a dependency on this system, by asking the compiler."""
    header = {
        "expected": "tl/expected.hpp",
        "sodium": "sodium.h",
        "simdjson": "simdjson.h",
        "asio": "asio/version.hpp",
        "cares": "ares.h",
        "lz4": "lz4.h",
        "openssl": "openssl/ssl.h",
        "sqlite3": "sqlite3.h",
        "yaml": "yaml.h",
    }
    probe = world.own / "probe.cpp"
    probe.write_text(f"#include <{header[dependency]}>\n")
    listed = world.run(world.cache["CMAKE_CXX_COMPILER"], "-std=c++20", "-M", probe)
    path = next(word for word in listed.split() if word.endswith("/" + header[dependency]))
    return path.removesuffix("/" + header[dependency]), LINKED.get(dependency, "")


def case_conan(world):
    """conan create for real, once with the system's libraries as platform_requires, once with packages Conan made."""
    pinned = (world.source / "tests/requirements.txt").read_text()
    virtual = world.scratch / ("conan-" + re.search(r"^conan==(\S+)$", pinned, re.MULTILINE)[1])
    conan = virtual / "bin/conan"
    if not conan.exists():
        try:
            world.run(sys.executable, "-m", "venv", "--clear", virtual)
            world.run(virtual / "bin/pip", "install", "--quiet", virtual.name.replace("-", "=="))
            world.run(conan, "--version")
        except Failed as failed:
            shutil.rmtree(virtual, ignore_errors=True)
            skipping.skip(f"Conan could not be installed from PyPI\n{failed}")
    # A copy, because test_package/ is built in place; a home of its own, whatever the user has configured.
    copied = world.own / "source"
    copied.mkdir()
    for name in ("CMakeLists.txt", "LICENSE", "conanfile.py"):
        shutil.copy(world.source / name, copied)
    for name in ("cmake", "include", "test_package"):
        shutil.copytree(world.source / name, copied / name, ignore=shutil.ignore_patterns("build"))
    environment = {
        "CONAN_HOME": str(world.own / "home"),
        "CMAKE_CXX_COMPILER_LAUNCHER": world.launcher,
    }
    # Every dependency comes from the platform or is made here: no remote is asked.
    world.run(conan, "remote", "disable", "*", environment=environment)

    compiler = world.run(world.cache["CMAKE_CXX_COMPILER"], "-dumpversion").split(".")[0]
    clang = "clang" in pathlib.Path(world.cache["CMAKE_CXX_COMPILER"]).name
    settings = (
        "[settings]\nos=Linux\narch={}\ncompiler={}\ncompiler.version={}\ncompiler.libcxx=libstdc++11\n"
        "compiler.cppstd=20\nbuild_type=Release\n"
    ).format(
        {"x86_64": "x86_64", "aarch64": "armv8"}[os.uname().machine], "clang" if clang else "gcc", compiler
    )
    executables = f"[conf]\ntools.build:compiler_executables={{'cpp': '{world.cache['CMAKE_CXX_COMPILER']}'}}\n"
    versions = {
        "tl-expected": "1.0.0",
        "libsodium": "1.0.18",
        "simdjson": "3.0.1",
        "asio": "1.22.1",
        "c-ares": "1.18.1",
        "lz4": "1.9.4",
        "openssl": "3.0.19",
        "sqlite3": "3.40.1",
        "libyaml": "0.2.5",
    }
    with_options = [word for option in ("dns", "http", "lz4", "sqlite", "yaml") for word in ("-o", f"peerkit/*:{option}=True")]
    references = [f"{name}/{version}" for name, version in versions.items()]

    platform = world.own / "platform.profile"
    platform.write_text(settings + "[platform_requires]\n" + "\n".join(references) + "\n" + executables)
    output = world.run(
        conan, "create", copied, "-pr:a", platform, "--build=missing", *with_options, environment=environment
    )
    expect(output, "asio/1.22.1 - Platform", "c-ares/1.18.1 - Platform", "lz4/1.9.4 - Platform", "openssl/3.0.19 - Platform", "sqlite3/3.40.1 - Platform", "libyaml/0.2.5 - Platform", "Running test()", f"peerkit/{world.version}")

    made = world.own / "made.profile"
    made.write_text(settings + executables)
    for name, version in versions.items():
        dependency = {"tl-expected": "expected", "libsodium": "sodium", "c-ares": "cares", "libyaml": "yaml"}.get(name, name)
        world.run(
            conan,
            "create",
            world.source / "tests/package/conan_stub",
            "--name",
            name,
            "--version",
            version,
            "-pr:a",
            made,
            environment={**environment, "PEERKIT_STUB_INCLUDE": locate(world, dependency)[0]},
        )
    world.run(conan, "remove", "peerkit/*", "--confirm", environment=environment)
    # The commands of the README, with a Conan that has no profile yet.
    detect, create = (shlex.split(line)[1:] for line in world.documented("conan create"))
    world.run(conan, *detect, environment=environment, where=copied)
    output = world.run(conan, *create, *with_options, environment=environment, where=copied)
    expect(output, "Running test()")
    if "Platform" in output:
        raise Failed(f"a dependency still came from the platform:\n{output}")

    generated = world.own / "generated"
    world.run(
        conan, "install", f"--requires=peerkit/{world.version}", "-s", "compiler.cppstd=20", *with_options,
        "-g", "CMakeDeps", "-g", "CMakeToolchain", "--output-folder", generated, environment=environment,
    )
    check_composed_node(
        world, FIND_COMPOSED, f"-DCMAKE_TOOLCHAIN_FILE={generated / 'conan_toolchain.cmake'}",
        "-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_CXX_FLAGS_RELEASE=-O0",
    )


def case_readme(world):
    """FetchContent and a bare compiler, as the README shows them."""
    world.copy_library(world.own / "peerkit")  # next to the project "host"
    snippet = "\n".join(world.documented("FetchContent_Declare"))
    snippet = re.sub(r"GIT_REPOSITORY [^)]+", 'SOURCE_DIR "${CMAKE_CURRENT_SOURCE_DIR}/../peerkit"', snippet)

    program = world.own / "main.cpp"
    program.write_text(
        "#include <peerkit/core/endpoint.hpp>\n#include <peerkit/crypto/identity.hpp>\n"
        'int main() { return peerkit::endpoint::parse("db1:9100") && peerkit::crypto::ed25519_identity::generate() ? 0 : 1; }\n'
    )
    world.run(world.build_host("host", program, snippet, HEADERS_ALONE) / "main")

    words = next(shlex.split(line) for line in world.documented("g++ ") if line.startswith("g++ "))
    # The program itself takes a minute and is built by the examples.
    words[words.index("examples/members.cpp")] = program
    words[words.index("members")] = world.own / "members"
    world.run(*words, where=world.source)
    world.run(world.own / "members")


def case_tested_versions(world):
    """README.md, conanfile.py and both vcpkg.json name the same versions as tested."""
    text = (world.source / "README.md").read_text()
    rows = re.findall(r"^\|[^|]+\| ([^|,]+?)(?:, [^|]*)? \| `lib[^|]+\| ([^|]+) \|$", text, re.MULTILINE)
    documented = {{"tl::expected": "tl-expected", "SQLite": "sqlite3"}.get(name, name.lower()): range for name, range in rows}
    recipe = dict(re.findall(r'"([\w-]+)/\[.*# tested: (.*)$', (world.source / "conanfile.py").read_text(), re.MULTILINE))
    stated = {"conanfile.py": recipe}
    for manifest in ("vcpkg.json", "cmake/packaging/vcpkg/ports/peerkit/vcpkg.json"):
        stated[manifest] = json.loads((world.source / manifest).read_text())["$tested"]
    for name, ranges in stated.items():
        if ranges != documented:
            raise Failed(f"{name} says {ranges}, README.md {documented}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("case")
    parser.add_argument("--source", required=True)
    parser.add_argument("--build", required=True)
    parser.add_argument("--scratch", required=True)
    arguments = parser.parse_args()
    case = globals().get("case_" + arguments.case)
    if case is None:
        parser.error(f"no case {arguments.case}")
    try:
        case(World(arguments))
    except Failed as failed:
        print(failed)
        return 1
    return 0


sys.exit(main())
