"""Save or delete an office's table, and what is typed for it."""

from collections.abc import Mapping
from datetime import date, datetime
from hashlib import sha256

from sqlalchemy import delete, func, select

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.reports.office_tables import queries, refusals
from micro_projects.reports.office_tables.models import OfficeTable, TypedCell
from micro_projects.reports.office_tables.setup import Setup
from micro_projects.reports.scope import Scope
from micro_projects.web.access import permit

MOST_TABLES = 20


def save_table(
    by: Actor, owner: Place, table_id: int | None, name: str, body: bytes, setup: Setup, now: datetime
) -> None:
    """Add an emptied table to an area or, given the id of one of its own, replace that and keep what was typed."""
    permit(by, "reports.set_up_table", owner.id, owner.path)
    others = (table for table in queries.list_tables(owner) if table.id != table_id)
    require(all(other.name != name for other in others), refusals.SAME_NAME)
    if table_id:
        table = _get_own_table(owner, table_id)
    else:
        count = db.session.scalar(select(func.count()).where(OfficeTable.place_id == owner.id)) or 0
        require(count < MOST_TABLES, refusals.TOO_MANY, most=MOST_TABLES)
        table = OfficeTable(place_id=owner.id)
    table.name, table.body, table.setup, table.by_id, table.at = name, body, setup.to_json(), by.id, now
    db.session.add(table)
    db.session.flush()
    digest = sha256(body + table.setup.encode()).hexdigest()
    write_audit_entry(by, "reports.set_up_table", None, now, place=owner.id, table=table.id, sha256=digest)


def delete_table(by: Actor, owner: Place, table_id: int, now: datetime) -> None:
    permit(by, "reports.set_up_table", owner.id, owner.path)
    table = _get_own_table(owner, table_id)
    db.session.execute(delete(TypedCell).where(TypedCell.table_id == table.id))
    db.session.delete(table)
    write_audit_entry(by, "reports.delete_table", None, now, place=owner.id, table=table_id)


def save_typed(
    by: Actor, scope: Scope, table_id: int, month: date, texts: Mapping[queries.CellKey, str], now: datetime
) -> None:
    """Keep those of the texts, for rows of the scope, that differ from what holds in the month."""
    permit(by, "reports.type_in_table", scope.place.id, scope.place.path)
    held = queries.load_typed(queries.get_table(scope.place, table_id).id, scope, month)
    changed = {key: text for key, text in texts.items() if text != (held[key].text if key in held else "")}
    for (place_id, row_key, heading), text in changed.items():
        where = {"place_id": place_id, "row_key": row_key, "heading": heading, "month": month}
        db.session.merge(TypedCell(table_id=table_id, **where, text=text, by_id=by.id, at=now))
    if changed:
        write_audit_entry(
            by,
            "reports.type_in_table",
            None,
            now,
            place=scope.place.id,
            table=table_id,
            month=f"{month:%Y-%m}",
            cells=len(changed),
        )


def _get_own_table(owner: Place, table_id: int) -> OfficeTable:
    table = queries.get_table(owner, table_id)
    require(table.place_id == owner.id, refusals.NO_TABLE)
    return table
