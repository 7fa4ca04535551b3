"""Collect the verifier's source and the modules it imports, for an evidence bundle's `verifier/` folder.

`python -I verifier FILE.zip` then works without this application. It needs `cryptography`, and `httpx` for URLs;
`numpy` is optional and speeds up equal-shares recounts.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from micro_projects.kernel.thread_safety import made_once

ROOT = "micro_projects"
PACKAGE = Path(__file__).resolve().parents[2]
_SIBLING_FILE = re.compile(rb"""Path\(__file__\)\.with_name\("([a-z_]+\.(?:toml|json|html))"\)""")
"""Matches a module's reference to a data file in its own folder."""
FIRST = (f"{ROOT}.verification.verifying", f"{ROOT}.verification.verifying.__main__")
PYTHON = "3.15"
MAIN = f'''"""The verifier, out of an evidence bundle: ``python -I verifier FILE.zip`` (python {PYTHON} or later)."""

import os
import sys

if sys.version_info < ({PYTHON.replace(".", ", ")}):
    sys.exit("python {PYTHON} or later is needed / 需要 python {PYTHON} 或更新的版本")
# A bundle's folder stays as it was given: neither python's copies of what is imported, nor the one it makes of this.
sys.dont_write_bytecode = True
if __spec__ is not None and __spec__.cached and os.path.exists(__spec__.cached):
    os.remove(__spec__.cached)
    if not os.listdir(os.path.dirname(__spec__.cached)):
        os.rmdir(os.path.dirname(__spec__.cached))

from micro_projects.verification.verifying.command import run  # noqa: E402

sys.exit(run(sys.argv[1:]))
'''


def source_files() -> dict[str, bytes]:
    """Return the verifier's files, keyed and sorted by their path under `verifier/`."""
    return dict(_collect_sources())


@made_once
def _collect_sources() -> dict[str, bytes]:
    """Follow the verifier's imports and return its source and data files by path, computed once."""
    sources: dict[str, bytes] = {"__main__.py": MAIN.encode()}
    todo = list(FIRST)
    while todo:
        name = todo.pop()
        path = _find_module_file(name)
        if path is None:
            continue  # an imported attribute, not a module
        bundle_path = name.replace(".", "/") + ("/__init__.py" if path.name == "__init__.py" else ".py")
        if bundle_path not in sources:
            sources[bundle_path] = path.read_bytes()
            todo += [*_iter_parent_packages(name), *_iter_imports(sources[bundle_path], name)]
            for sibling_name in _SIBLING_FILE.findall(sources[bundle_path]):
                sources[f"{bundle_path.rpartition('/')[0]}/{sibling_name.decode()}"] = path.with_name(
                    sibling_name.decode()
                ).read_bytes()
    return dict(sorted(sources.items()))


def _find_module_file(name: str) -> Path | None:
    """Return the source file of one of our modules or packages, or None if `name` is not one."""
    base_path = PACKAGE.joinpath(*name.split(".")[1:])
    for path in (base_path / "__init__.py", base_path.with_name(f"{base_path.name}.py")):
        if path.is_file():
            return path
    return None


def _iter_parent_packages(name: str) -> Iterator[str]:
    while "." in name:
        name = name.rpartition(".")[0]
        yield name


def _iter_imports(source: bytes, name: str) -> Iterator[str]:
    """Yield the dotted names that `source` imports from this application, including inside functions."""
    for node in ast.walk(ast.parse(source, name)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names if alias.name.startswith(f"{ROOT}."))
        elif isinstance(node, ast.ImportFrom) and (node.module or "").split(".")[0] == ROOT:
            assert node.module is not None
            yield node.module
            yield from (f"{node.module}.{alias.name}" for alias in node.names)
