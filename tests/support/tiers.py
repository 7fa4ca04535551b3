"""Sort tests into tiers by folder and marker.

fast          rules and main paths; needs only Python (`make test`, plain `pytest`)
integration   long scenarios, browser, faults, migrations, deployment, PostgreSQL where it matters
postgres      the remaining business scenarios repeated on PostgreSQL (part of `make test-all`)
"""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
TIERS = ("fast", "integration", "postgres")
INTEGRATION_FOLDERS = {"browser", "demo", "deploy", "faults", "journeys", "migrations", "whole"}
DATABASE_SPECIFIC_FOLDERS = {"deploy", "faults", "migrations"}
NEVER_FAST_MARKERS = {"browser", "played", "postgres", "seeded", "slow"}


def find_folder(path: Path) -> str:
    """Return the name of the folder directly below `tests/` that holds `path`; empty for other paths."""
    return path.relative_to(TESTS).parts[0] if TESTS in path.parents else ""


def choose_tier(folder: str, markers: Collection[str]) -> str:
    """Return the tier of a test with these markers in this top-level folder."""
    repeated_on_postgres = "each_database" in markers and "postgres" in markers
    if (
        repeated_on_postgres
        and "database_specific" not in markers
        and folder not in DATABASE_SPECIFIC_FOLDERS
    ):
        return "postgres"
    if folder in INTEGRATION_FOLDERS or NEVER_FAST_MARKERS.intersection(markers):
        return "integration"
    return "integration" if "integration" in markers and "fast" not in markers else "fast"
