"""The generated trigger SQL of a migration, kept beside it so that the migration's own steps can be reviewed.

Released migrations call this module, so what it does with a file must never change.
"""

from __future__ import annotations

import json
from dataclasses import asdict
from pathlib import Path
from typing import Literal

from alembic import op
from sqlalchemy import text

from micro_projects.db.triggers import Trigger

_Side = Literal["before", "after"]


class TriggerFile:
    """The triggers that a migration changes, as they are before and after it: ``0094_name.triggers.json``."""

    def __init__(self, migration: str | Path) -> None:
        self.path = Path(migration).with_suffix(".triggers.json")

    def write(self, before: list[Trigger], after: list[Trigger]) -> None:
        sides = {"before": list(map(asdict, before)), "after": list(map(asdict, after))}
        self.path.write_text(json.dumps(sides, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")

    def read(self, side: _Side) -> list[Trigger]:
        return [
            Trigger(stored["name"], stored["table"], tuple(stored["sqlite"]), tuple(stored["postgresql"]))
            for stored in json.loads(self.path.read_text(encoding="utf-8"))[side]
        ]

    def create(self, side: _Side) -> None:
        for trigger in self.read(side):
            for statement in getattr(trigger, op.get_context().dialect.name):
                op.execute(text(statement.replace(":", "\\:")))

    def drop(self, side: _Side) -> None:
        for trigger in reversed(self.read(side)):
            if op.get_context().dialect.name == "sqlite":
                op.execute(f"DROP TRIGGER {trigger.name}")
            else:
                op.execute(f"DROP TRIGGER {trigger.name} ON {trigger.table}")
                op.execute(f"DROP FUNCTION {trigger.name}()")
