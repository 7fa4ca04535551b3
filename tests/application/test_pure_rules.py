"""Importing the rules and the kernel loads no web or database library."""

import json
import re
import subprocess
import sys

from support.code import ROOT

FORBIDDEN = {"flask", "sqlalchemy", "flask_sqlalchemy", "flask_babel", "wtforms", "psycopg", "sqlite3"}
SCRIPT = """
import importlib, json, sys
for name in json.load(sys.stdin):
    importlib.import_module(name)
print(json.dumps(sorted(sys.modules)))
"""


def pure_modules() -> list[str]:
    """Every kernel module and every package's `rules.py`, `…_rules.py`, `rules_….py`, or module in `rules/`."""
    package = ROOT / "micro_projects"
    patterns = (
        "kernel/**/*.py",
        "**/*rules.py",
        "**/rules_*.py",
        "**/*rules/*.py",
        "cycles/ruleset/validation.py",
    )
    paths = {path for pattern in patterns for path in package.glob(pattern)}
    names = (str(p.relative_to(ROOT).with_suffix("")).replace("/", ".") for p in paths)
    return sorted(name.removesuffix(".__init__") for name in names)


def test_rules_and_kernel_load_neither_web_nor_database() -> None:
    modules = pure_modules()
    assert len(modules) > 5
    run = subprocess.run(
        [sys.executable, "-c", SCRIPT],
        cwd=ROOT,
        input=json.dumps(modules),
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stderr
    loaded = set(json.loads(run.stdout))
    assert not loaded & FORBIDDEN


def test_rules_never_read_system_time() -> None:
    """The time is passed in; only kernel/clock.py may read the system clock."""
    asks = ("datetime.now(", "date.today(", "time.time(", "utcnow(", "datetime.today(")
    wrong = []
    for name in pure_modules():
        path = ROOT / (name.replace(".", "/") + ".py")
        if path.exists() and name != "micro_projects.kernel.clock":
            text = path.read_text()
            wrong += [f"{name}: {ask}" for ask in asks if ask in text]
    assert not wrong


def test_dates_are_never_taken_from_utc_timestamps() -> None:
    """Before 08:00 in China, the UTC date is the previous day."""
    in_utc = re.compile(r"(\bnow\(\)|\w_at)\.(date\(\)|year\b|month\b|day\b|hour\b)")
    files = [*(ROOT / "micro_projects").rglob("*.py"), *(ROOT / "templates").rglob("*.html")]
    assert [path.name for path in files if "demo" not in path.parts and in_utc.search(path.read_text())] == []
