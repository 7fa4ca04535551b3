"""Helpers for tests that inspect the project's source files."""

from __future__ import annotations

import ast
import subprocess
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
OURS = ("micro_projects", "scripts", "benchmarks", "tests", "migrations", "static", "templates")
NOT_OURS = {"vendor", "fonts", "__pycache__"}


def files(*suffixes: str, under: tuple[str, ...] = OURS) -> Iterator[Path]:
    """Yield the relative paths of project files with one of `suffixes`, at the top level and in the folders
    `under`.
    """
    for path in sorted(ROOT.glob("*")):
        if path.is_file() and path.suffix in suffixes:
            yield path.relative_to(ROOT)
    for folder in under:
        for path in sorted((ROOT / folder).rglob("*")):
            relative = path.relative_to(ROOT)
            if path.suffix in suffixes and path.is_file() and not NOT_OURS & set(relative.parts):
                yield relative


@cache
def parsed(path: Path) -> ast.Module:
    """Return the cached syntax tree of a project file, given relative to the root."""
    return ast.parse((ROOT / path).read_text())


@cache
def nodes(path: Path) -> tuple[ast.AST, ...]:
    """Return all syntax tree nodes of a project file, cached."""
    return tuple(ast.walk(parsed(path)))


def functions(within: ast.AST) -> Iterator[ast.FunctionDef | ast.AsyncFunctionDef]:
    """Yield every function definition under a node, including methods and nested functions."""
    for node in ast.iter_child_nodes(within):
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            yield node
        if isinstance(node, ast.stmt | ast.excepthandler | ast.match_case):
            yield from functions(node)


@cache
def tracked() -> list[Path]:
    """Return all tracked and unignored files; empty without git."""
    listed = subprocess.run(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
        cwd=ROOT,
        capture_output=True,
        check=False,
    )
    names = listed.stdout.decode().split("\0") if listed.returncode == 0 else []
    return [Path(name) for name in names if name and (ROOT / name).is_file()]


@cache
def import_all() -> None:
    """Import every module and resolve its lazy imports, for guards that inspect subclasses or globals."""
    for path in files(".py", under=("micro_projects",)):
        if path.parts[0] == "micro_projects" and path.stem != "__main__":
            module = import_module(".".join(path.with_suffix("").parts).removesuffix(".__init__"))
            for name in list(vars(module)):
                getattr(module, name)
