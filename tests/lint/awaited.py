#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# g++ 12 destroys the members of an aggregate twice if it is initialized inside a co_await expression.
"""Checks that the public asynchronous functions take owning aggregates through io/detail/braced.hpp."""
import pathlib
import re
import sys
from collections.abc import Iterator

import tree

RULES = {
    "aggregate": "a public asynchronous function takes an aggregate that owns memory through detail::braced",
    "fields": "detail::braced<T> has the fields of T in their order, and owns none of them",
}
# Braces cannot select the overloads for the first two, whose fields are equal. Only the node passes the third.
EXEMPT = {"resolve_service", "resolve_text", "browse_services"}
STRUCT = re.compile(r"^struct ([\w:<>]+) \{\n(.*?)^\};", re.MULTILINE | re.DOTALL)
FIELD = re.compile(r"^    (?!using |static |enum )(\w[^=;{}\n]*[\w>&*]) (\w+)(?:\{.*\}| =[^;]*)?;", re.MULTILINE)
OWNING = re.compile(r"\bstd::(string|vector|deque|function|\w*map|\w*set|\w+_ptr)\b")
FUNCTION = re.compile(r"(awaitable<[^;(){}]*>|lookup_of<[\w:]+>|http_answer|auto)\s+(\w+)\(([^;()]*)\)")
PRIVATE = re.compile(r"^private:.*?^\};|^namespace detail \{.*?^\} // namespace detail", re.MULTILINE | re.DOTALL)

Structs = dict[str, list[tuple[str, str]]]


def owns(type_name: str, structs: Structs) -> bool:
    if type_name.endswith(("&", "*")):
        return False
    if OWNING.search(type_name):
        return True
    names = re.findall(r"\w+\b(?!::)", type_name)
    others = {name: fields for name, fields in structs.items() if name not in names}
    return any(owns(field, others) for name in names for field, _ in structs.get(name, []))


def check(root: pathlib.Path) -> Iterator[tree.Finding]:
    public = sorted(root.glob("include/peerkit/*/*.hpp"))
    structs = {name: FIELD.findall(body) for path in public for name, body in STRUCT.findall(tree.code(path))}
    for path in (path for path in public if path.parent.name in ("net", "io", "http", "http_api")):
        shown = path.relative_to(root).as_posix()
        text = tree.bare(PRIVATE.sub(lambda hidden: "\n" * hidden[0].count("\n"), path.read_text(encoding="utf-8")))
        for function in FUNCTION.finditer(text):
            if function[1] == "auto" and "Token&&" not in function[3]:
                continue
            for name in re.findall(r"(\w+)(?: const&|&&)? \w+\s*(?:[,=]|$)", function[3]):
                if name not in EXEMPT and owns(name, structs):
                    line = text.count("\n", 0, function.start()) + 1
                    yield tree.Finding("aggregate", shown, line, f"{function[2]} takes {name} directly")
        for mirror in re.finditer(r"struct (detail::braced<(?:\w+::)*(\w+)>)", text):
            fields = structs[mirror[1]]
            differs = [name for _, name in fields] != [name for _, name in structs[mirror[2]]]
            if differs or any(owns(field, structs) for field, _ in fields):
                line = text.count("\n", 0, mirror.start()) + 1
                yield tree.Finding("fields", shown, line, f"{mirror[1]} does not mirror {mirror[2]}")


if __name__ == "__main__":
    sys.exit(tree.main(sys.modules[__name__]))
