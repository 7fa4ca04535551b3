"""Run every benchmark, or those named, and write their sections of benchmarks/output.md.

They are to take less than 20 minutes on two cores: modules are compiled once, the year and the founding that several
stand on are played once, long ones are shorter, and of those that need one core two run at a time. One that is named
runs alone and whole, or with the numbers after its name.
"""

from __future__ import annotations

import ast
import os
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from time import perf_counter, strftime

ROOT = Path(__file__).resolve().parent.parent
FOLDER = ROOT / "benchmarks"
PARTS = (
    "copying",
    "filled",
    "founded",
    "large_crowds",
    "large_mishaps",
    "large_plays",
    "machine",
    "page_comparison",
    "page_timer",
)
"""What benchmarks are made of."""
SHORTER = {
    "ballots": ("9",),
    "counting": ("--quick",),
    "district": ("5",),
    "explaining": ("3000", "60"),
    "log": ("200000",),
    "memory": ("3200",),
    "roll": ("--quick",),
    "watchers": ("15",),
}
"""Arguments with which long ones still mean something."""
WHOLE = "*district.py 100,"
"""A section that only its own long run writes anew: a short one says less."""
BY_NAME = ("large_acts_postgresql",)
"""Those for which there is no time among the others."""
LANES = (
    ("acts", "evidence", "pages", "prices", "sheets", "similar", "voting_page", "verify", "memory"),
    ("counting", "explaining", "grouping", "large_acts", "roll", "tick", "tables"),
)
"""Two rows of about one length: those that keep one core busy, then two that measure no waiting. Others run alone."""
PLAYED = (
    "sqlite-template_*",
    "template_*",
    "voting-opens*",
    "ballot-*",
    "year-*",
    "founded-sqlite",
)
"""What `tests/support` keeps of the year in a run's folder."""


def main(wanted: list[str]) -> None:
    """One section per benchmark; one that breaks says so and the next goes on. The others' sections stay."""
    sys.path[:0] = map(str, (FOLDER, ROOT / "tests"))
    from machine import describe
    from support import rundir

    results = FOLDER / "output.md"
    known = _known(results.read_text(encoding="utf-8")) if results.exists() else {}
    names = [path.stem for path in sorted(FOLDER.glob("*.py")) if path.stem not in PARTS]
    numbers = tuple(word for word in wanted if word.isdigit())
    usual = [name for name in names if name not in BY_NAME and WHOLE not in known.get(name, "")]
    chosen = [name for name in names if name in wanted] if wanted else usual
    lanes = () if wanted or (os.cpu_count() or 1) < len(LANES) else LANES

    def in_turn(some: Iterable[str], played: Path, how: str = "") -> None:
        played.mkdir(exist_ok=True)
        for name in some:
            given = numbers if wanted else SHORTER.get(name, ())
            section = _section(FOLDER / f"{name}.py", played, given)
            below = f"*{' '.join((f'{name}.py', *given))}, {strftime('%Y-%m-%d')}{how}: {describe()}*"
            known[name] = "\n\n".join([*section, below])

    began = perf_counter()
    with tempfile.TemporaryDirectory(prefix="micro-projects-played-") as shared:
        rundir.compile_once(Path(shared))
        folders = [Path(shared, f"played-{number}") for number in range(len(LANES))]
        with ThreadPoolExecutor(len(LANES)) as pool:
            list(pool.map(partial(in_turn, how=", beside another benchmark"), lanes, folders))
        in_turn([name for name in chosen if not any(name in lane for lane in lanes)], folders[0])
    print(f"\nAll of it: {(perf_counter() - began) / 60:.1f} minutes.")
    parts = ["# Benchmark output", "Written by `make bench`. The summary is [results.md](results.md)."]
    parts += [known[name] for name in names if name in known]
    results.write_text("\n\n".join(parts) + "\n", encoding="utf-8")


def _known(text: str) -> dict[str, str]:
    """The sections that stand, by the benchmark that each ends with."""
    sections = (f"## {section.strip()}" for section in text.split("\n## ")[1:])
    return {found[1]: one for one in sections if (found := re.search(r"^\*(\w+)\.py\b", one, re.MULTILINE))}


def _section(path: Path, played: Path, given: tuple[str, ...]) -> list[str]:
    """Its heading and what it said."""
    told = ast.get_docstring(ast.parse(path.read_text(encoding="utf-8"))) or path.stem
    print(f"{path.stem} …", flush=True)
    paths = os.pathsep.join(map(str, (ROOT, FOLDER, ROOT / "tests")))
    began = perf_counter()
    run = subprocess.run(
        [sys.executable, __file__, "--one", played, path, *given],
        cwd=ROOT,
        env=os.environ | {"PYTHONPATH": paths},
        stdout=subprocess.PIPE,
        text=True,
        check=False,
    )
    said = run.stdout + (f"\nIt broke: exit {run.returncode}." if run.returncode else "")
    print(f"\n== {path.stem}, {perf_counter() - began:.0f} s\n{said}", flush=True)
    return [f"## {told.splitlines()[0]}", said.strip()]


def one(played: Path, path: str) -> None:
    """Run a benchmark, in whose folder lies what others played before; what it plays itself is kept for the next."""
    from support import rundir

    make, remove = rundir.make, rundir.remove

    def furnished(*, on_disk: bool = False) -> Path:
        folder = make(on_disk=on_disk)
        _copy(played.iterdir(), folder)
        return folder

    def cleared(folder: Path) -> None:
        if any(not (played / done.name).exists() for done in folder.glob("sqlite-template_*.done")):
            _copy((found for pattern in PLAYED for found in folder.glob(pattern)), played)
        remove(folder)

    rundir.make, rundir.remove = furnished, cleared
    runpy.run_path(path, run_name="__main__")


def _copy(paths: Iterable[Path], folder: Path) -> None:
    for path in paths:
        if path.is_dir():
            shutil.copytree(path, folder / path.name, dirs_exist_ok=True)
        else:
            shutil.copyfile(path, folder / path.name)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--one"]:
        played = Path(sys.argv[2])
        sys.argv[:] = sys.argv[3:]
        one(played, sys.argv[0])
    else:
        main(sys.argv[1:])
