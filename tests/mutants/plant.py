"""Copies the repository, and plants every mutant of some crates in the copy, each behind a switch.

A mutant disables the condition of an `if` or a match arm, or drops a statement that ends with `?`.
"""

import json
import os
import re
import shutil
import subprocess
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
TEST_FILE = re.compile(r"(^|/)(\w+_)?tests(/|\.rs$)")
LET_CONDITION = re.compile(r"(^|&&\s+)let\s")


@dataclass(frozen=True)
class Mutant:
    file: str
    line: int
    is_condition: bool
    start: int
    end: int
    code: str
    # Distinguishes the mutants of one file that have the same code. Counts from 1.
    occurrence: int

    def name(self) -> str:
        """Identifies the mutant independently of its line."""
        return f"{self.file}\t{self.occurrence}\t{self.code}"

    def affixes(self, switch: int) -> tuple[str, str]:
        """Returns the text to insert before and after the code."""
        test = f"crate::switch::is_intact({switch})"
        if not self.is_condition:
            return f"if {test} {{ ", " }"
        if LET_CONDITION.search(self.code):
            return "", f" && {test}"
        return "(", f") && {test}"


def find_mutants(crates: list[str]) -> list[Mutant]:
    """Lists the mutants of the crates. The index of a mutant is its switch."""
    tool = subprocess.check_output(
        [ROOT / "scripts/pinned-tool", "ast-grep"], text=True
    ).strip()
    command = [tool, "scan", "--rule", str(HERE / "sites.yml"), "--json=compact"]
    sources = [f"{crate}/src" for crate in crates]
    matches = json.loads(subprocess.check_output(command + sources, cwd=ROOT))
    matches.sort(
        key=lambda match: (match["file"], match["range"]["byteOffset"]["start"])
    )
    mutants = []
    occurrences: Counter[tuple[str, str]] = Counter()
    for match in matches:
        file = match["file"]
        if TEST_FILE.search(file):
            continue
        site = match["metaVariables"]["single"]["SITE"]
        code = " ".join(site["text"].split())
        occurrences[file, code] += 1
        mutants.append(
            Mutant(
                file=file,
                line=site["range"]["start"]["line"] + 1,
                is_condition=match["ruleId"] == "condition",
                start=site["range"]["byteOffset"]["start"],
                end=site["range"]["byteOffset"]["end"],
                code=code,
                occurrence=occurrences[file, code],
            )
        )
    return mutants


def with_mutants(source: bytes, mutants: dict[int, Mutant]) -> bytes:
    """Inserts the switches. Every line keeps its number."""
    insertions = []
    for switch, mutant in mutants.items():
        prefix, suffix = mutant.affixes(switch)
        insertions += [(mutant.start, prefix), (mutant.end, suffix)]
    for offset, text in sorted(insertions, reverse=True):
        source = source[:offset] + text.encode() + source[offset:]
    return source


def remove_other_files(copy: Path, names: set[str]) -> None:
    """Cargo would still build a deleted suite, and a deleted fixture would still be found."""
    for directory, subdirectories, files in os.walk(copy):
        if Path(directory) == copy and "target" in subdirectories:
            subdirectories.remove("target")
        for file in files:
            path = Path(directory, file)
            if str(path.relative_to(copy)) not in names:
                path.unlink()


def write_copy(copy: Path, crates: list[str], mutants: list[Mutant]) -> None:
    """Brings the copy up to date. Unchanged files keep their times, so cargo rebuilds little."""
    by_file: dict[str, dict[int, Mutant]] = {}
    for switch, mutant in enumerate(mutants):
        by_file.setdefault(mutant.file, {})[switch] = mutant
    listing = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.check_output(listing, cwd=ROOT, text=True).split("\0")
    names = {name for name in listed if (ROOT / name).is_file()}
    remove_other_files(copy, names)
    for name in names:
        content = with_mutants((ROOT / name).read_bytes(), by_file.get(name, {}))
        if name.removesuffix("/src/lib.rs") in crates:
            features = (
                b"#![feature(const_eval_select, core_intrinsics)] #![allow(warnings)] "
            )
            module = f'#[path = "{HERE / "switch.rs"}"] mod switch;\n'
            content = features + content + module.encode()
        target = copy / name
        if not target.exists() or target.read_bytes() != content:
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(content)
            shutil.copymode(ROOT / name, target)
