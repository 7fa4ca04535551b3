"""A restore keeps files destroyed, and knows which newer ones were withheld."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import func

from micro_projects.community.files import actions
from micro_projects.community.files.models import File
from micro_projects.community.people.protection_record import Entry, Protection, State, protect

_NAME = "file"


def list_withheld(entries: Iterable[Entry]) -> set[str]:
    """Return the tokens of the files that are sealed or destroyed, according to these entries."""
    return {
        entry.key[0]
        for entry in entries
        if entry.name == _NAME and entry.state and entry.state["sealed_alt"] is not None
    }


def _keep_destroyed(row: File | None, state: State, now: datetime) -> None:
    """Destroy a file again. One that was only sealed is sealed by the hiding or redaction that did it."""
    if row is not None and state["sealed_alt"] == 0 and row.sealed_alt != "":
        actions.destroy(row)


protect(
    Protection(
        _NAME, [File.by_id, File.token], [func.length(File.sealed_alt).label("sealed_alt")], _keep_destroyed
    )
)
