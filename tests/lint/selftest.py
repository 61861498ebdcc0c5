#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Proves that every rule of a lint can fail: a small clean tree passes, and each way of spoiling it is refused.
"""usage: selftest.py <name of a lint>

Every rule of the lint must have a case below, and each case must be refused for that rule and no other."""
import importlib
import pathlib
import sys
import tempfile

import tree

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "docs"))
TWO = "// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).\n// A file of the self-test.\n"
TWO_SCRIPT = TWO.replace("//", "#")


def header(path, body="", guard=None):
    guard = guard or path.upper().replace("/", "_").replace(".", "_")
    return f"{TWO}#ifndef {guard}\n#define {guard}\n{body}\n#endif\n"


def unit(path, body='TEST_CASE("it works") {}\n'):
    return f"{TWO}#include <{path}>\n\n#include <doctest/doctest.h>\n\n{body}"


def lists(**components):
    text = TWO_SCRIPT
    for name in ("core", "crypto", "json", "net", "peerkit"):
        patterns = " ".join(h.removeprefix("peerkit/") for h in components.get(name, []))
        text += f"peerkit_assign_headers({name} {patterns})\n"
    return text


LISTS = {
    "core": [
        "peerkit/core/a.hpp", "peerkit/core/detail/body.hpp", "peerkit/detail/config.hpp", "peerkit/discovery/d.hpp",
    ],
    "crypto": ["peerkit/crypto/s.hpp"],
    "json": ["peerkit/discovery/j.hpp"],
    "net": ["peerkit/net/n.hpp"],
    "peerkit": ["peerkit/registry_server.hpp"],
}
CONFIG = """#define PEERKIT_VERSION_MAJOR 0
#define PEERKIT_VERSION_MINOR 1
#define PEERKIT_VERSION_PATCH 0"""
TABLE = TWO_SCRIPT + """set(peerkit_components core crypto json net peerkit)
set(peerkit_core_requires)
set(peerkit_core_dependencies expected)
set(peerkit_crypto_requires core)
set(peerkit_crypto_dependencies sodium)
set(peerkit_json_requires core)
set(peerkit_json_dependencies simdjson)
set(peerkit_net_requires core crypto)
set(peerkit_net_dependencies asio)
set(peerkit_peerkit_requires core crypto json net)
set(peerkit_peerkit_dependencies)
"""
GOOD = {
    "include/peerkit/detail/config.hpp": header("peerkit/detail/config.hpp", CONFIG),
    "include/peerkit/core/a.hpp": header(
        "peerkit/core/a.hpp",
        "#include <peerkit/detail/config.hpp>\n#include <tl/expected.hpp>\n"
        "#include <peerkit/core/detail/body.hpp>\n// throw, std::cout and abort() in a comment are words\n"
        'inline char const* words = "throw std::cout << abort()"; inline int million = 1\'000\'000;\n'
        "#define helper 1\n#undef helper\nstatic_assert(sizeof(int) == 4);",
    ),
    "include/peerkit/core/detail/body.hpp": header("peerkit/core/detail/body.hpp", "#include <peerkit/core/a.hpp>"),
    "include/peerkit/crypto/s.hpp": header("peerkit/crypto/s.hpp", "#include <peerkit/core/a.hpp>\n#include <sodium.h>"),
    "include/peerkit/discovery/d.hpp": header("peerkit/discovery/d.hpp", "#include <peerkit/core/a.hpp>"),
    "include/peerkit/discovery/j.hpp": header("peerkit/discovery/j.hpp", "#include <simdjson.h>"),
    "include/peerkit/net/n.hpp": header(
        "peerkit/net/n.hpp", "#include <peerkit/crypto/s.hpp>\n#include <asio/ip/udp.hpp>\n#include <thread>"
    ),
    "include/peerkit/registry_server.hpp": header(
        "peerkit/registry_server.hpp", "#include <peerkit/discovery/j.hpp>\n#include <peerkit/net/n.hpp>"
    ),
    "cmake/peerkitHeaders.cmake": lists(**LISTS),
    "cmake/peerkitDependencies.cmake": TABLE,
    "cmake/packaging/vcpkg/ports/peerkit/vcpkg.json": '{ "version": "0.1.0" }\n',
    "tests/main.cpp": TWO + "#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN\n#include <doctest/doctest.h>\n",
    "tests/sim/scenario.cpp": TWO + '#include <doctest/doctest.h>\n\nTEST_CASE("a network") {}\n',
    "tests/support/helper.hpp": TWO + "int helper();\n",
    "README.md": "peerkit\n",
}
for listed in LISTS.values():
    for name in (name for name in listed if "/core/detail/" not in name):
        GOOD["tests/unit/" + name.removeprefix("peerkit/").replace(".hpp", ".cpp")] = unit(name)


BEHAVIOURS = "| 1 | a | here | `sim/behaviours.cpp` |\n" + "".join(
    f"| {number} | b | does not apply: no |  |\n" for number in range(2, 41)
)
GOOD["tests/behaviours.md"] = BEHAVIOURS
GOOD["tests/sim/behaviours.cpp"] = TWO + '#include <doctest/doctest.h>\n\nTEST_CASE("behaviour 1: a network") {}\n'


OPENAPI = TWO_SCRIPT + """openapi: 3.1.0
info:
  title: a
  version: 0.1.0
paths:
  /a:
    get:
      responses:
        "200":
          description: a
        "202":
          description: a
        "304":
          description: a
        "400":
          description: a
components:
  schemas:
    Code:
      type: string
      enum:
        - bad
"""
ROUTES = header("peerkit/registry_server/api.hpp", '    {"/a", "GET"},')
CODES = header("peerkit/registry/error.hpp", '    {bad, 400, "bad", "it is bad"},')
PAGE = "# peerkit\n\n## Two `words`!\n\n[a](docs/a.md#a-page) [b](#two-words) [c](https://example.org/x.md#y) `[d](x)`\n"
# Files only one lint looks at.
GOOD_FOR = {
    "components": {
        "include/peerkit/gossip/nat/low.hpp": "class high;\nclass low : component<upcalls> {};\n",
        "include/peerkit/gossip/detection/high.hpp": "class high : component<low> {};\n",
    },
    "exemptions": {
        "docs/a.md": 'A write may\nbe "lost" in a crash.\n',
        "tests/a.hpp": '// Manual (docs/a.md): "A write may be "lost" in\n// a crash."\n// A remark.\n',
    },
    "file_names": dict.fromkeys(["null", "a.nul", "com10", "console.txt", "a b/.c", "caf\xe9", "x" * 120], ""),
    "openapi": {
        "docs/registry_openapi.yaml": OPENAPI,
        "include/peerkit/registry_server/api.hpp": ROUTES,
        "include/peerkit/registry/error.hpp": CODES,
    },
    "links": {"README.md": PAGE, "docs/a.md": "# A page\n\n[back](../README.md#two-words)\n"},
    "words": {
        "README.md": "Nobody sets `holders`, a placeholder.\n\n```\nhidden member\n```\n",
        "docs/a.md": "Type erasure, erasure coding, a key holder, holders of the network key, and also if.\n",
        "include/peerkit/core/a.hpp": header("peerkit/core/a.hpp", "/// A hidden member."),
    },
}


def core(body):
    body = "#include <peerkit/core/detail/body.hpp>\n" + body
    return {"include/peerkit/core/a.hpp": header("peerkit/core/a.hpp", body)}


def with_header(component, path, body=""):
    changed = {name: sorted(listed + ([path] if name == component else [])) for name, listed in LISTS.items()}
    return {
        "include/" + path: header(path, body),
        "tests/unit/" + path.removeprefix("peerkit/").replace(".hpp", ".cpp"): unit(path),
        "cmake/peerkitHeaders.cmake": lists(**changed),
    }


def relisted(**changes):
    return {"cmake/peerkitHeaders.cmake": lists(**{**LISTS, **changes})}


# lint -> rule -> trees: what to write over the clean tree (None deletes).


def with_options(code):
    return {"include/peerkit/net/o.hpp": "struct options {\n    std::string name{};\n};\n" + code}


BAD = {
    "awaited": {
        "aggregate": [
            with_options("asio::awaitable<void> run(options chosen);"),
            with_options("auto run(options const& chosen, Token&& token = {});"),
            with_options("struct outer {\n    options inner;\n};\nasio::awaitable<void> run(outer chosen = {});"),
        ],
        "fields": [
            with_options("struct detail::braced<options> {\n    std::string const& other;\n};"),
            with_options("struct detail::braced<options> {\n    std::string name;\n};"),
        ],
    },
    "components": {
        "upwards": [
            {"include/peerkit/gossip/nat/low.hpp": "class low : component<low, high> {};\n"},
            {"include/peerkit/gossip/nat/low.hpp": "#include <peerkit/gossip/detection/high.hpp>\n"},
        ],
        "state": [{"include/peerkit/gossip/nat/low.ipp": "node.table().set_state(at, dead, now);\n"}],
    },
    "initialisers": {
        "default": [
            core("struct a_options {\n    std::string name;\n};"),
            core("struct a_options {\n    int size;\n\nprivate:\n    void check();\n};"),
            core("struct a_options {\n    int first, second = 0;\n};"),
            core("struct a_config {\n    std::function<void(int)> handler;\n};"),
            core("struct inner {\n    int size;\n};\nstruct a_config {\n    std::vector<inner> parts{};\n};"),
            core("class a {\npublic:\n    struct options {\n        int size;\n    };\n};"),
        ],
    },
    "systems": {
        "header": [core("#include <unistd.h>"), core("#  include <sys/stat.h>"), core("#include <asio/posix/descriptor.hpp>")],
        "condition": [core("#if defined(__linux__)\n#endif"), core("#ifdef _WIN32\n#endif")],
        "call": [core("inline int f() { return ::getpid(); }"), core("using pipe = asio::posix::stream_descriptor;")],
    },
    "floors": {
        "layer": [
            core("#include <peerkit/crypto/s.hpp>"),
            {
                **with_header("core", "peerkit/gossip/g.hpp"),
                "include/peerkit/discovery/d.hpp": header("peerkit/discovery/d.hpp", "#  include <peerkit/gossip/g.hpp>"),
            },
            {
                **with_header("core", "peerkit/sim/world.hpp"),
                "include/peerkit/net/n.hpp": header("peerkit/net/n.hpp", "#include <peerkit/sim/world.hpp>"),
            },
            {
                **with_header("net", "peerkit/node/io/r.hpp"),
                **with_header("net", "peerkit/net/facade.hpp", "#include <peerkit/node/io/r.hpp>"),
                **with_header("net", "peerkit/io/i.hpp", "#include <peerkit/net/facade.hpp>"),
            },
            {
                **with_header("net", "peerkit/discovery/io/i.hpp"),
                **with_header("core", "peerkit/discovery/e.hpp", "#include <peerkit/discovery/io/i.hpp>"),
            },
        ],
        "product": [
            {
                **with_header("core", "peerkit/data/m.hpp"),
                **with_header("net", "peerkit/node/io/r.hpp", "#include <peerkit/data/m.hpp>"),
            },
            {
                **with_header("core", "peerkit/sim/world.hpp"),
                **with_header("core", "peerkit/store/s.hpp", "#include <peerkit/sim/world.hpp>"),
            },
        ],
        "node": [
            {
                **with_header("net", "peerkit/node/io/r.hpp"),
                **with_header("net", "peerkit/data/io/l.hpp", "#include <peerkit/node/io/r.hpp>"),
            },
        ],
        "unknown-layer": [with_header("core", "peerkit/misc/m.hpp"), with_header("core", "peerkit/loose.hpp")],
        "umbrella": [core("#include <peerkit/registry_server.hpp>"), core("#include <peerkit/node.hpp>")],
        "third-party": [
            core("#include <asio/buffer.hpp>"),
            core("#include <sodium.h>"),
            core("#include <simdjson.h>"),
            {"include/peerkit/net/n.hpp": header("peerkit/net/n.hpp", "#include <asio.hpp>")},
            {"include/peerkit/net/n.hpp": header("peerkit/net/n.hpp", "#include <sodium.h>")},
        ],
        "own-include": [core('#include "a2.hpp"')],
        "missing": [core("#include <peerkit/core/nowhere.hpp>")],
        "bodies": [
            {"include/peerkit/core/detail/a.ipp": header("peerkit/core/detail/a.ipp")},
            {**core("#include <peerkit/core/a.ipp>"), "include/peerkit/core/a.ipp": header("peerkit/core/a.ipp")},
            {
                **core("#include <peerkit/core/detail/a.ipp>"),
                "include/peerkit/core/detail/a.ipp": header("peerkit/core/detail/a.ipp", "#include <peerkit/core/a.hpp>"),
                "include/peerkit/discovery/d.hpp": header(
                    "peerkit/discovery/d.hpp", "#include <peerkit/core/detail/a.ipp>"
                ),
            },
        ],
    },
    "cycles": {
        "cycle": [{
            "include/peerkit/net/n.hpp": header("peerkit/net/n.hpp", "#include <peerkit/node/io/n.ipp>"),
            "include/peerkit/node/io/n.ipp": header("peerkit/node/io/n.ipp", "#include <peerkit/net/part.hpp>"),
            "include/peerkit/net/part.hpp": header("peerkit/net/part.hpp", "#include <peerkit/net/n.hpp>\nPEERKIT_END_NAMESPACE"),
        }],
    },
    "headers": {
        "unlisted": [relisted(core=LISTS["core"][:-1])],
        "gone": [
            relisted(core=[*LISTS["core"], "peerkit/node/gone.hpp"]),
            relisted(net=["peerkit/crypto/*", "peerkit/net/n.hpp"]),
        ],
        "uncompiled": [{"include/peerkit/node/io/n.ipp": header("peerkit/node/io/n.ipp")}],
        "entry": [
            {
                **relisted(net=["peerkit/net/n.hpp", "peerkit/node.hpp"]),
                "cmake/peerkitDependencies.cmake": TABLE + "set(peerkit_net_sources peerkit/src/net.cpp)\n",
                "include/peerkit/node.hpp": header("peerkit/node.hpp", "#include <peerkit/net/n.hpp>"),
                "include/peerkit/net/n.hpp": header("peerkit/net/n.hpp", "#include <peerkit/node/io/n.ipp>"),
                "include/peerkit/node/io/n.ipp": header("peerkit/node/io/n.ipp"),
                "include/peerkit/src/net.cpp": "#include <peerkit/node/io/n.ipp>\n",
            }
        ],
        "component": [
            relisted(core=sorted([*LISTS["core"], "peerkit/crypto/s.hpp"]), crypto=[]),
            with_header("core", "peerkit/discovery/k.hpp", "#include <peerkit/discovery/j.hpp>"),
            {"include/peerkit/net/n.hpp": header("peerkit/net/n.hpp", "#include <peerkit/discovery/j.hpp>")},
        ],
        "idle": [with_header("crypto", "peerkit/crypto/t.hpp")],
        "version": [
            {"cmake/packaging/vcpkg/ports/peerkit/vcpkg.json": '{ "version": "0.2.0" }\n'},
            {"include/peerkit/detail/config.hpp": header("peerkit/detail/config.hpp", CONFIG.replace("MINOR 1", ""))},
        ],
    },
    "pure": {
        "output": [
            core("#include <iostream>"),
            core('inline void f() { std::printf("x"); }'),
            core('inline void f() { puts("x"); }'),
            core('inline void f() { std::cerr << "x"; }'),
        ],
        "exception": [
            core("inline void f() { throw 1; }"),
            core("inline void f() { try { g(); } catch (...) {} }"),
        ],
        "rtti": [core("inline auto& f() { return typeid(int); }"), core("inline auto f(b* p) { return dynamic_cast<d*>(p); }")],
        "end": [
            core("inline void f() { std::abort(); }"),
            core("inline void f() { ::exit(1); }"),
            core("inline void f(int x) { assert(x); }"),
            core("#include <cassert>"),
        ],
        "world": [
            core("#include <mutex>"),
            core("inline auto f() { return std::chrono::steady_clock::now(); }"),
            core("inline auto f() { return std::random_device{}(); }"),
            core('inline auto f() { return std::getenv("x"); }'),
        ],
    },
    "text": {
        "ascii": [core("// caf\u00e9"), {"cmake/x.cmake": TWO_SCRIPT + "# \u2192\n"}],
        "header": [
            {"tests/sim/scenario.cpp": '#include <doctest/doctest.h>\n\nTEST_CASE("a network") {}\n'},
            {"tests/x.sh": "#!/bin/sh\n" + TWO_SCRIPT.split("\n", maxsplit=1)[0] + "\nls\n"},
        ],
        "guard": [
            {"include/peerkit/core/a.hpp": header("peerkit/core/a.hpp", guard="A_HPP")},
            {"include/peerkit/core/a.hpp": header("peerkit/core/a.hpp") + "int outside;\n"},
            {"include/peerkit/core/a.hpp": TWO + "#pragma once\n"},
        ],
        "blank": [
            core("int\tx;"),
            core("int x; "),
            {"tests/sim/scenario.cpp": GOOD["tests/sim/scenario.cpp"] + "\n"},
            {"tests/sim/scenario.cpp": GOOD["tests/sim/scenario.cpp"].rstrip("\n")},
        ],
        "width": [core("// " + "x" * 118)],
    },
    "macros": {
        "leak": [core("#define helper 1"), core("#undef x\n#define MAX(a) a\n".replace("#undef x\n", ""))],
        "foreign": [core("#undef max")],
    },
    "tests": {
        "first": [{"tests/unit/core/a.cpp": unit("doctest/doctest.h")}],
        "stray": [{"tests/unit/core/b.cpp": unit("peerkit/core/b.hpp")}],
        "empty": [{"tests/unit/core/a.cpp": unit("peerkit/core/a.hpp", '// TEST_CASE("later")\n')}],
        "unbuilt": [
            {"tests/support/helper.hpp": GOOD["tests/support/helper.hpp"] + 'TEST_CASE("x") {}\n'},
            {"tests/sim/deep/scenario.cpp": GOOD["tests/sim/scenario.cpp"]},
        ],
        "main": [{"tests/sim/scenario.cpp": GOOD["tests/sim/scenario.cpp"] + "int main() {}\n"}],
    },
    "behaviours": {
        "row": [
            {"tests/behaviours.md": BEHAVIOURS.replace("| 40 | b | does not apply: no |  |\n", "")},
            {"tests/behaviours.md": BEHAVIOURS.replace("| 3 |", "| 2 |")},
        ],
        "untested": [{"tests/behaviours.md": BEHAVIOURS.replace("| 2 | b | does not apply: no |", "| 2 | b | no |")}],
        "where": [
            {"tests/behaviours.md": BEHAVIOURS.replace("`sim/behaviours.cpp`", "`sim/others.cpp`")},
            {"tests/sim/scenario.cpp": TWO + 'TEST_CASE("behaviours 1 and 2: a network") {}\n'},
        ],
        "number": [{"tests/sim/scenario.cpp": TWO + 'TEST_CASE("behaviour 41: a network") {}\n'}],
    },
    "openapi": {
        "route": [
            {"docs/registry_openapi.yaml": OPENAPI.replace("  /a:", "  /b:")},
            {"docs/registry_openapi.yaml": OPENAPI.replace("    get:", "    put:")},
            {"include/peerkit/registry_server/api.hpp": ROUTES.replace('{"/a"', '{"/b", "GET"},\n    {"/a"')},
        ],
        "status": [
            {"docs/registry_openapi.yaml": OPENAPI.replace('"202"', '"201"')},
            {"include/peerkit/registry/error.hpp": CODES.replace("400", "413")},
        ],
        "code": [
            {"docs/registry_openapi.yaml": OPENAPI.replace("- bad", "- worse")},
            {"docs/registry_openapi.yaml": OPENAPI + "        - worse\n"},
        ],
        "version": [{"docs/registry_openapi.yaml": OPENAPI.replace("version: 0.1.0", "version: 0.2.0")}],
        "valid": [{"docs/registry_openapi.yaml": OPENAPI.replace("openapi: 3.1.0", "openapi: 9")}],
    },
    "links": {
        "file": [{"README.md": PAGE + "[x](docs/b.md)\n"}, {"docs/a.md": '# A page\n<img src="a.png">\n'}],
        "heading": [{"README.md": PAGE.replace("#a-page", "#a_page")}, {"README.md": PAGE.replace("Two", "Three")}],
        "page": [core("// See docs/b.md."), {"tests/x.sh": "echo docs/b.md\n"}],
        "step": [core('// see upgrade step \\"Other\\"')],
        "unreached": [{"docs/b.md": "[a](a.md)\n"}],
    },
    "words": {
        "word": [
            {"README.md": "Hidden\nmembers\n"},
            {"docs/a.md": "per processor second\n"},
            {"docs/a.md": "a wrong declaration\n"},
            {"docs/a.md": "It works, also if it is late.\n"},
            {"docs/a.md": "the holders of a map\n"},
            {"docs/a.md": "An erasure is kept.\n"},
        ],
    },
    "exemptions": {
        "form": [
            {"tests/a.hpp": "// Manual (docs/a.md): A write\n"},
            {"tests/a.hpp": '// Manual (docs/a.md): ""\n'},
            {"tests/a.hpp": '// Manual (docs/a.md): "A write\nint a; // may"\n'},
        ],
        "quote": [{"docs/a.md": 'A write may be "lost" in a fire.\n'}, {"docs/a.md": None}],
    },
    "mutations": {
        "stale": [
            {"tests/mutations.txt": "[a bug]\nfile core/a.hpp\n- int nowhere;\n+\n"},
            {"tests/mutations.txt": "[a bug]\nfile core/a.hpp\n- peerkit\n+\n"},
            {"tests/mutations.txt": "[a bug]\nfile core/none.hpp\n- ifndef\n+\n"},
        ],
    },
    "file_names": {
        "reserved": [
            {name: ""} for name in ("nul", "Aux.tar.gz", "con/a", "prn .txt", "COM1", "lpt\xb2", "CONIN$", "git~1", "tests/released/nul")
        ],
        "character": [{f"a{character}b": ""} for character in '<>:"\\|?*\t\n\udcff'],
        "ending": [{"a.": ""}, {"a ": ""}, {"a./b": ""}],
        "collision": [{"NULL": ""}, {"Include/a": ""}, {"Null/a": ""}, {"cafe\u0301": ""}, {"CAF\xc9": ""}],
        "length": [{"x" * 121: ""}, {"d/" * 60 + "x": ""}],
    },
    "committed": {
        "path": [
            {"README.md": "see /" + "work/main/README\n"},
            {"README.md": "see ../" + "shared/notes\n"},
            {"docs/x.md": "`shared" + "/reference/a.md`\n"},
        ],
        "secret": [
            {"README.md": "-----BEGIN " + "PRIVATE KEY-----\n"},
            {"examples/node.env": "TS_AUTHKEY=tskey-" + "auth-kAbCdEf12345678\n"},
            {"examples/node.key": "00\n"},
        ],
        "size": [{"bench/big.json": "x" * (1024 * 1024 + 1)}, {"examples/program": "\x7fELF"}],
    },
}


def build(root, changes):
    for path, text in {**GOOD, **GOOD_FOR.get(sys.argv[1], {}), **changes}.items():
        if text is not None:
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text, encoding="utf-8")


def found(lint, changes):
    with tempfile.TemporaryDirectory() as scratch:
        root = pathlib.Path(scratch) / "tree"
        build(root, changes)
        tree.code.cache_clear()
        return list(lint.check(root))


def main():
    if len(sys.argv) != 2 or sys.argv[1] not in BAD:
        print(__doc__)
        return 2
    name = sys.argv[1]
    lint = importlib.import_module(name)
    complaints = []
    for finding in found(lint, {}):
        complaints.append(f"the clean tree is refused: {finding}")
    for rule in lint.RULES.keys() - BAD[name].keys():
        complaints.append(f"rule {rule} has no tree that it refuses")
    for rule in BAD[name].keys() - lint.RULES.keys():
        complaints.append(f"there is no rule {rule}")
    for rule, trees in BAD[name].items():
        for number, changes in enumerate(trees):
            rules = {finding.rule for finding in found(lint, changes)}
            if rules != {rule}:
                complaints.append(f"tree {number} for rule {rule} is refused for {sorted(rules) or 'nothing'}")
    print("\n".join(complaints) if complaints else f"{name}: {len(lint.RULES)} rules can fail")
    return 1 if complaints else 0


sys.exit(main())
