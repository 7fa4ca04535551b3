"""Run all benchmarks, or those named, and write their sections of benchmarks/output.md.

A full run aims at under 20 minutes on two cores: it shares seeded data, shortens long benchmarks and runs
single-core ones in pairs. A named benchmark runs alone at full length, or with the numbers given after its name.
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
    "bookkeeping_sites",
    "checkouts",
    "copying",
    "everyday",
    "filled",
    "founded",
    "heavy_inputs",
    "large_crowds",
    "large_mishaps",
    "large_plays",
    "machine",
    "page_comparison",
    "page_timer",
    "served",
    "taking_part",
)
"""Helper modules in the benchmarks folder that are not benchmarks themselves."""
SHORTER = {
    "ballots": ("9",),
    "counting": ("--quick",),
    "district": ("5",),
    "memory": ("3200",),
    "roll": ("--quick",),
}
"""Arguments that shorten long benchmarks in a full run."""
WHOLE = "*district.py 100,"
"""Marks a section from a full-length run, which a shortened run must not replace."""
BY_NAME = (
    "audit",
    "board",
    "bookkeeping",
    "clerk",
    "first_page",
    "large_acts_postgresql",
    "memory_cap",
    "office_tables",
    "office_work",
    "piles",
    "reports",
    "start",
    "story",
)
"""Benchmarks that run only when named."""
LANES = (
    ("acts", "pages", "verify", "memory"),
    ("counting", "large_acts", "roll"),
)
"""Two sequences of similar length that run in parallel. Other benchmarks run alone."""
PLAYED = (
    "sqlite-template_*",
    "template_*",
    "voting-opens*",
    "ballot-*",
    "year-*",
    "founded-sqlite",
)
"""Patterns of the seeded data that `tests/support` caches in a run's folder."""


def main(wanted: list[str]) -> int:
    """Run the chosen benchmarks and update their sections of the output file.

    A crash is recorded and the run continues. Returns the exit code: 1 after a crash, 2 for an unknown name.
    """
    sys.path[:0] = map(str, (FOLDER, ROOT / "tests"))
    from machine import describe
    from support import rundir

    results = FOLDER / "output.md"
    known = _parse_sections(results.read_text(encoding="utf-8")) if results.exists() else {}
    names = [path.stem for path in sorted(FOLDER.glob("*.py")) if path.stem not in PARTS]
    numbers = tuple(word for word in wanted if word.isdigit())
    usual = [name for name in names if name not in BY_NAME and WHOLE not in known.get(name, "")]
    chosen = [name for name in names if name in wanted] if wanted else usual
    unknown = [word for word in wanted if word not in (*names, *numbers)]
    if unknown or not chosen:
        print(
            f"Unknown benchmark: {' '.join(unknown or wanted)}. Choose from: {', '.join(names)}.",
            file=sys.stderr,
        )
        return 2
    crashed: list[str] = []
    lanes = () if wanted or (os.cpu_count() or 1) < len(LANES) else LANES

    def in_turn(some: Iterable[str], played: Path, how: str = "") -> None:
        """Run the given benchmarks one after another and store their sections."""
        played.mkdir(exist_ok=True)
        for name in some:
            given = numbers if wanted else SHORTER.get(name, ())
            section, exit_code = _run_benchmark(FOLDER / f"{name}.py", played, given)
            if exit_code:
                crashed.append(name)
            below = f"*{' '.join((f'{name}.py', *given))}, {strftime('%Y-%m-%d')}{how}: {describe()}*"
            known[name] = "\n\n".join([*section, below])

    began = perf_counter()
    with tempfile.TemporaryDirectory(prefix="micro-projects-played-") as shared:
        rundir.enable_bytecode_cache()
        folders = [Path(shared, f"played-{number}") for number in range(len(LANES))]
        with ThreadPoolExecutor(len(LANES)) as pool:
            list(pool.map(partial(in_turn, how=", beside another benchmark"), lanes, folders))
        in_turn([name for name in chosen if not any(name in lane for lane in lanes)], folders[0])
    print(f"\nTotal: {(perf_counter() - began) / 60:.1f} minutes.")
    parts = ["# Benchmark output", "Written by `make bench`. The summary is [results.md](results.md)."]
    parts += [known[name] for name in names if name in known]
    results.write_text("\n\n".join(parts) + "\n", encoding="utf-8")
    if crashed:
        print(f"Crashed: {', '.join(crashed)}. The errors are above.", file=sys.stderr)
    return 1 if crashed else 0


def _parse_sections(text: str) -> dict[str, str]:
    """Split the existing output into sections, keyed by benchmark name."""
    sections = (f"## {section.strip()}" for section in text.split("\n## ")[1:])
    return {
        found[1]: body for body in sections if (found := re.search(r"^\*(\w+)\.py\b", body, re.MULTILINE))
    }


def _run_benchmark(path: Path, played: Path, given: tuple[str, ...]) -> tuple[list[str], int]:
    """Run one benchmark in a subprocess; return its Markdown heading and output, and its exit code."""
    docstring = ast.get_docstring(ast.parse(path.read_text(encoding="utf-8"))) or path.stem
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
    output = run.stdout + (f"\nCrashed with exit code {run.returncode}." if run.returncode else "")
    print(f"\n== {path.stem}, {perf_counter() - began:.0f} s\n{output}", flush=True)
    return [f"## {docstring.splitlines()[0]}", output.strip()], run.returncode


def run_in_process(played: Path, path: str) -> None:
    """Run one benchmark in this process, sharing seeded data with others through the folder `played`."""
    from support import rundir

    make = rundir.make
    remove = rundir.remove

    def make_prefilled(*, on_disk: bool = False) -> Path:
        """Create a run folder prefilled with the shared seeded data."""
        folder = make(on_disk=on_disk)
        _copy(played.iterdir(), folder)
        return folder

    def save_and_remove(folder: Path) -> None:
        """Save newly seeded data for later benchmarks, then remove the run folder."""
        if any(not (played / done.name).exists() for done in folder.glob("sqlite-template_*.done")):
            _copy((found for pattern in PLAYED for found in folder.glob(pattern)), played)
        remove(folder)

    rundir.make = make_prefilled
    rundir.remove = save_and_remove
    runpy.run_path(path, run_name="__main__")


def _copy(paths: Iterable[Path], folder: Path) -> None:
    """Copy files and directories into `folder`."""
    for path in paths:
        if path.is_dir():
            shutil.copytree(path, folder / path.name, dirs_exist_ok=True)
        else:
            shutil.copyfile(path, folder / path.name)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--one"]:
        played = Path(sys.argv[2])
        sys.argv[:] = sys.argv[3:]
        run_in_process(played, sys.argv[0])
    else:
        sys.exit(main(sys.argv[1:]))
