#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Lists what the API reference lacks.
"""Lists what the API reference lacks, from the XML and the warnings that Doxygen wrote: check.py XML_FOLDER WARNINGS, in the
root directory of the project.

Each public class, enum, concept, function and macro needs a contract. A class needs an example, unless it has public data or
its functions only read it; so does a header that has only free functions. An example is in the comments of the class or of
its functions, or names the class in another comment of its header. Each public header belongs to one topic. Ends with status 1
if anything is missing, or if Doxygen found a broken command or misread a code span.
"""

from __future__ import annotations

import html
import re
import sys
import xml.etree.ElementTree as tree
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path

CLASSES = ("class", "struct", "union")
# The other kinds may go without a contract.
CONTRACTS = (*CLASSES, "concept", "enum", "function", "macro")
TOPICS = Path("docs/reference/topics.dox")


@dataclass(frozen=True)
class Entity:
    """One public declaration."""

    kind: str
    name: str
    file: str
    line: int
    has_contract: bool
    only_reads: bool
    examples: tuple[str, ...]

    @property
    def scope(self) -> str:
        return self.name.rpartition("::")[0]

    @property
    def short_name(self) -> str:
        return self.name.rpartition("::")[2]


def text(element: tree.Element, tag: str) -> str:
    return "".join("".join(found.itertext()) for found in element.findall(tag)).strip()


def entity(element: tree.Element) -> Entity:
    kind = element.get("kind", "")
    kind = {"define": "macro", "friend": "function"}.get(kind, kind)
    if kind == "variable" and element.get("static") == "yes":
        kind = "constant"
    location = element.find("location")
    place = {} if location is None else location.attrib
    return Entity(
        kind=kind,
        name=text(element, "compoundname") or text(element, "qualifiedname") or text(element, "name"),
        file="include/" + place.get("file", ""),
        line=int(place.get("line", "0")),
        has_contract=bool(text(element, "briefdescription") or text(element, "detaileddescription")),
        only_reads=element.get("const") == "yes",
        # The members of a class are entities of their own.
        examples=tuple("".join(code.itertext()) for code in element.iterfind("detaileddescription//programlisting")),
    )


def needs_no_words(member: tree.Element) -> bool:
    """Comparisons, defaulted and deleted functions, destructors, and friends that are classes."""
    arguments = text(member, "argsstring").replace(" ", "")
    if member.get("kind") == "friend" and not arguments:
        return True
    return arguments.endswith(("=default", "=delete")) or text(member, "name").startswith(("~", "operator==", "operator<=>"))


def read(folder: Path) -> list[Entity]:
    """Every declaration once, though Doxygen repeats those that belong to a topic."""
    found: dict[str, Entity] = {}
    for file in sorted(folder.glob("*.xml")):
        root = tree.fromstring(file.read_text(encoding="utf-8").replace("<sp/>", " "))
        for compound in root.iter("compounddef"):
            # A specialisation has the contract of its template.
            if "<" in text(compound, "compoundname") or compound.get("prot", "public") != "public":
                continue
            if compound.get("kind") in (*CLASSES, "concept"):
                found[compound.get("id", "")] = entity(compound)
            for member in compound.iter("memberdef"):
                if member.get("prot") == "public" and not needs_no_words(member):
                    found[member.get("id", "")] = entity(member)
    return list(found.values())


def without_contract(entities: list[Entity]) -> list[tuple[Entity, str]]:
    return [(e, "has no contract") for e in entities if e.kind in CONTRACTS and not e.has_contract]


def without_example(entities: list[Entity]) -> list[tuple[Entity, str]]:
    classes = {e.name for e in entities if e.kind in CLASSES}
    holds_data = {e.scope for e in entities if e.kind == "variable"}
    functions: dict[str, list[Entity]] = defaultdict(list)
    headers: dict[str, list[Entity]] = defaultdict(list)
    for e in entities:
        headers[e.file].append(e)
        if e.kind == "function" and not e.short_name.startswith("operator"):
            functions[e.scope].append(e)
    found = []
    for inside in headers.values():
        examples = [example for e in inside for example in e.examples]
        own_classes = [e for e in inside if e.kind in CLASSES]
        for e in own_classes:
            members = [m for m in functions[e.name] if m.short_name != e.short_name]
            # A class inside another one is shown with that one.
            needed = e.name not in holds_data and e.scope not in classes and any(not m.only_reads for m in members)
            shown = e.examples or any(m.examples for m in members)
            named = any(re.search(rf"\b{e.short_name}\b", example) for example in examples)
            if needed and not shown and not named:
                found.append((e, "has functions but no example (@code)"))
        if not examples and not any(e.kind in (*CLASSES, "concept", "enum") for e in inside):
            found += [(e, "is in a header without an example (@code)") for e in inside if e.kind == "function"][:1]
    return found


def misplaced_headers() -> list[str]:
    """Headers that are not named once in topics.dox, and names there without a header."""
    public = [path.relative_to("include/peerkit") for path in Path("include/peerkit").glob("*/*.hpp")]
    headers = {str(path.with_suffix("")) for path in public if path.parts[0] not in ("detail", "sys") and path.name != "src.hpp"}
    named = Counter(re.findall(r"[a-z0-9_]+/[a-z0-9_]+", "".join(re.findall(r"^// headers:.*", TOPICS.read_text(), re.M))))
    wrong = [name for name in headers | set(named) if named[name] != 1 or name not in headers]
    return [f"include/peerkit/{name}.hpp:1: {TOPICS} has to name each public header once, and no other" for name in wrong]


def garbled_spans(folder: Path) -> list[str]:
    """Code spans that Doxygen has misread, without a warning: they leave a backtick or an opening quote in the text."""
    found: dict[str, str] = {}
    for file in sorted(folder.glob("*.xml")):
        xml = re.sub(r"<(programlisting|verbatim)\b.*?</\1>", "", file.read_text(encoding="utf-8"), flags=re.DOTALL)
        for mark in re.finditer(r"`|<lsquo/>", xml):
            place = re.compile(r'<location file="([^"]*)"(?: line="(\d+)")?').search(xml, mark.end())
            name, line = (place[1], place[2] or "1") if place else (file.name, "1")
            name = "include/" + name if name.endswith(".hpp") else name
            words = html.unescape(re.sub(r"<[^>]*>", "", xml[mark.end() :].partition("\n")[0]))
            found.setdefault(f"{name}:{line}", words[:40].strip())
    return [f"{place}: Doxygen misreads a code span at: {words}" for place, words in found.items()]


def is_fault(warning: str) -> bool:
    """Text such as ::ffff:0:0 looks like a link to Doxygen."""
    return bool(warning.strip()) and "explicit link request" not in warning


def main() -> int:
    folder, warnings = map(Path, sys.argv[1:])
    entities = read(folder)
    if not entities:
        print(f"{folder} has no declaration: Doxygen has read no header")
        return 1
    missing = without_contract(entities) + without_example(entities)
    lines = misplaced_headers() + garbled_spans(folder)
    lines += [f"{e.file}:{e.line}: {e.kind} {e.name} {what}" for e, what in missing]
    lines += [line.replace(f"{Path.cwd()}/", "") for line in warnings.read_text(encoding="utf-8").splitlines() if is_fault(line)]
    for line in sorted(set(lines)):
        print(line)
    print(f"{len(entities)} public declarations; faults: {len(set(lines))}")
    return 1 if lines else 0


if __name__ == "__main__":
    sys.exit(main())
