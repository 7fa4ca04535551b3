"""Find an area's tables, and load what one holds for a month."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import cached_property
from typing import NamedTuple

from sqlalchemy import Select, select

from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require, require_found
from micro_projects.reports.office_tables import filling, refusals, texts
from micro_projects.reports.office_tables.figures import Record
from micro_projects.reports.office_tables.models import OfficeTable, TypedCell
from micro_projects.reports.office_tables.period import Period
from micro_projects.reports.office_tables.records import load_records
from micro_projects.reports.office_tables.setup import Setup
from micro_projects.reports.scope import Scope, load_years

MOST_RECORDS = 10_000
_MOST_EARLIER_YEARS = 5
type CellKey = tuple[int, str, str]
"""A `TypedCell`'s area, row and heading."""


def list_tables(place: Place) -> Sequence[OfficeTable]:
    """Return the tables that serve an area, the highest office's first."""
    return db.session.scalars(_select_tables(place).order_by(Place.path, OfficeTable.id)).all()


def get_table(place: Place, table_id: int) -> OfficeTable:
    query = _select_tables(place).where(OfficeTable.id == table_id).execution_options(populate_existing=True)
    return require_found(db.session.scalar(query), refusals.NO_TABLE)


def _select_tables(place: Place) -> Select[OfficeTable]:
    return select(OfficeTable).join(Place).where(Place.path.in_(list_ancestor_paths(place.path)))


class Typed(NamedTuple):
    text: str
    by_id: int
    at: datetime


def load_typed(table_id: int, scope: Scope, month: date) -> dict[CellKey, Typed]:
    """Return the texts that hold in a month."""
    cell = TypedCell
    query = select(cell.place_id, cell.row_key, cell.heading, cell.text, cell.by_id, cell.at).where(
        cell.table_id == table_id, cell.place_id.in_(scope.areas), cell.month <= month
    )
    rows = db.session.execute(query.order_by(cell.month))
    return {(row.place_id, row.row_key, row.heading): Typed(row.text, row.by_id, row.at) for row in rows}


@dataclass(frozen=True)
class Filing:
    """One table of one area for one month."""

    table: OfficeTable
    scope: Scope
    period: Period

    @cached_property
    def setup(self) -> Setup:
        return Setup.from_json(self.table.setup)

    @property
    def since(self) -> date:
        return self.period.first_day if self.setup.is_monthly else date.min

    def load_records(self) -> list[Record]:
        scope, setup = self.scope, self.setup
        meanings = {column.meaning for column in setup.columns}
        records = load_records(scope, setup.listing, self.period, meanings)
        if not setup.with_earlier_years:
            return records
        for year in [year for year in load_years(scope.place) if year < scope.year][:_MOST_EARLIER_YEARS]:
            older = load_records(replace(scope, year=year), setup.listing, self.period, meanings)
            records += (record for record in older if record.day.year >= scope.year)
        return sorted(records, key=lambda record: record.day)

    def describe(self, today: date) -> dict[str, str]:
        """Return the values of the placeholders."""
        scope = self.scope
        first = self.period.first_day if self.setup.is_monthly else date(scope.year, 1, 1)
        above = [area for area in scope.areas.values() if scope.place.path.startswith(area.path)]
        return texts.describe_period(scope.year, first, self.period.last_day, today) | {
            "单位": scope.place.name,  # zh only
            "街镇": next((area.name for area in above if area.level == "subdistrict"), ""),  # zh only
        }

    def write(self, today: date) -> bytes:
        records = self.load_records()
        count = sum(record.day >= self.since for record in records)
        require(count <= MOST_RECORDS, refusals.TOO_LONG, rows=count, most=MOST_RECORDS)
        if self.setup.typed_columns:
            held = load_typed(self.table.id, self.scope, self.period.first_day)
            typed = {cell: entry.text for cell, entry in held.items()}
            records = [record._replace(typed=self._find_typed(record, typed)) for record in records]
        return filling.fill(self.table.body, self.setup, records, self.since, self.describe(today))

    def _find_typed(self, record: Record, typed: Mapping[CellKey, str]) -> dict[str, str]:
        """Return a row's own texts, or else those for all rows of its community or the nearest area above."""
        area = self.scope.areas[record.place_id]
        rows = [(area.id, record.key), (area.id, "")]
        while area.parent_id:
            area = self.scope.areas[area.parent_id]
            rows.append((area.id, ""))
        return {
            column.heading: next(filter(None, (typed.get((*row, column.heading)) for row in rows)), "")
            for column in self.setup.typed_columns
        }
