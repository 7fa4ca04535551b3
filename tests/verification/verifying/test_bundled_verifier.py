"""The verifier inside a bundle runs without the application and never passes what it cannot check."""

from __future__ import annotations

import ast
import subprocess
import sys
from pathlib import Path

import pytest
from verification.verifying.bench import unpacked, with_manifest
from verification.verifying.story import build_sample_log

from micro_projects.verification.verifying.source_export import source_files

pytestmark = pytest.mark.integration

MARK = b'\nimport sys\n\nprint("out of the bundle", file=sys.stderr)\n'


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """An unpacked bundle with the verifier in it, marked so that no other copy can pass for it."""
    sources = source_files()
    sources["micro_projects/__init__.py"] += MARK
    files = build_sample_log().files() | {f"verifier/{path}": body for path, body in sources.items()}
    del files["index.html"]  # the story's page is of the older kind, which never came with this verifier
    return unpacked(with_manifest(files), tmp_path / "bundle")


def run_bundled_verifier(folder: Path, *options: str, what: str = ".") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-I", *options, "verifier", what, "--lang", "en"],
        cwd=folder,
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )


def test_bundled_verifier_runs_without_modifying_bundle(folder: Path) -> None:
    for _ in range(2):
        ran = run_bundled_verifier(folder)
        assert (ran.returncode, ran.stderr) == (3, "out of the bundle\n"), ran.stdout
    (folder / "data" / "ledger.csv").write_bytes(b"code,cost\n")
    assert run_bundled_verifier(folder).returncode == 1


def test_verifier_without_cryptography_library_reports_it_and_fails(folder: Path) -> None:
    ran = run_bundled_verifier(folder, "-S")  # no site-packages: nothing but python itself
    assert ran.returncode == 1
    first, *others = ran.stdout.splitlines()
    assert first == (
        "signature: logs/QH/checkpoint: signature cannot be checked here: cryptography is not installed"
    )
    assert not any(line.startswith("signature:") for line in others)
    entries = len(list((folder / "logs" / "QH" / "disclosures").iterdir()))
    assert f"entry {entries}" in ran.stdout  # all else is checked


def test_verifying_url_without_httpx_reports_missing_library(folder: Path) -> None:
    ran = run_bundled_verifier(folder, "-S", what="http://127.0.0.1:9")
    assert (ran.returncode, "needs httpx" in ran.stderr) == (2, True)


def test_closed_output_pipe_prints_no_traceback(folder: Path) -> None:
    command = f"{sys.executable} -I verifier . --lang en | head -1 >/dev/null; exit ${{PIPESTATUS[0]}}"
    for path in range(300):  # more than a pipe holds
        (folder / "data" / f"{path}{'x' * 180}").write_bytes(b"")
    ran = subprocess.run(["bash", "-c", command], cwd=folder, capture_output=True, text=True, check=False)
    assert (ran.returncode, ran.stderr) == (1, "out of the bundle\n")


def test_bundled_sources_cover_all_imports_except_three_libraries() -> None:
    sources = source_files()
    assert sources == source_files()
    assert list(sources) == sorted(sources)
    outside = set()
    assert {path for path in sources if not path.endswith(".py")} == {
        "micro_projects/disclosure/open_data/tables/dictionary.toml",
        "micro_projects/verification/verifying/readable/page.html",
        "micro_projects/verification/verifying/readable/vocabulary.json",
    }
    for path, body in sources.items():
        if not path.endswith(".py"):
            continue
        for node in ast.walk(ast.parse(body)):
            names = (
                [alias.name for alias in node.names]
                if isinstance(node, ast.Import)
                else [node.module or ""]
                if isinstance(node, ast.ImportFrom)
                else []
            )
            for name in names:
                top = name.split(".")[0]
                if top == "micro_projects":
                    module = name.replace(".", "/")
                    assert {f"{module}.py", f"{module}/__init__.py"} & sources.keys(), f"{path}: {name}"
                elif top not in sys.stdlib_module_names:
                    outside.add(top)
    # numpy only makes a recount by equal shares quicker (tests/voting/counting: the same without it)
    assert outside == {"cryptography", "httpx", "numpy"}
