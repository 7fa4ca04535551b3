"""One list of facts for any project: its confirmed papers, its steps on screen and its imported balances."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime
from functools import cache
from typing import Any

from sqlalchemy import ColumnElement, CompoundSelect, Select, Subquery, select, union_all

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.sources import FIELDS, Source
from micro_projects.execution.imported import facts as imported
from micro_projects.execution.on_screen import facts as on_screen
from micro_projects.execution.papers import facts as papers
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE

type ProjectIds = Collection[int] | Select[int]
_ALL_KINDS = tuple(rules.KINDS)
_DEFAULTS = tuple(ProjectFact._field_defaults.get(name) for name in FIELDS)
_DAY, _WARRANTY = map(ProjectFact._fields.index, ("day", "warranty_months"))


def load_facts(project_ids: ProjectIds, *kinds: str, with_lines: bool = True) -> dict[int, list[ProjectFact]]:
    """Return each project's facts, or those of some kinds, in no order; an empty list for one without any."""
    if isinstance(project_ids, Select):
        rows = db.session.execute(_select_wanted(project_ids, _list_queries(kinds))).all()
    else:
        rows = db.session.execute(*_select_listed(list(project_ids), kinds=kinds)).all()
    has_lines = with_lines and any(row.paper_id and rules.KINDS[row.kind].lines for row in rows)
    return _build_facts(rows, papers.load_lines(project_ids, kinds or _ALL_KINDS) if has_lines else {})


def load_other_facts(project_ids: Collection[int]) -> dict[int, list[ProjectFact]]:
    """Return the facts that are no papers, for a caller that holds the papers themselves."""
    return _build_facts(db.session.execute(*_select_others(list(project_ids))).all(), {})


def _build_facts(rows: Sequence[Any], lines: Mapping[int, tuple[Line, ...]]) -> dict[int, list[ProjectFact]]:
    facts: dict[int, list[ProjectFact]] = defaultdict(list)
    for *row, project_id, at, frozen_rules, _reference in rows:
        values = [default if value is None else value for value, default in zip(row, _DEFAULTS, strict=True)]
        if at:  # a contract may be recorded before the day that it bears
            values[_DAY] = min(values[_DAY] or date.max, at.astimezone(ZONE).date())
        if frozen_rules:
            values[_WARRANTY] = Ruleset.thawed(frozen_rules.encode()).retention_months
        facts[project_id].append(ProjectFact._make((*values, lines.get(row[-1], ()))))
    return facts


def load_project_facts(project_id: int) -> list[ProjectFact]:
    return load_facts([project_id])[project_id]


def load_standing(project_id: int) -> Standing:
    return rules.add_up(load_project_facts(project_id))


@cache
def select_facts(*kinds: str) -> Subquery:
    """Return all projects' facts of these kinds as a table, for a reader that counts or filters in SQL."""
    return union_all(*_list_queries(kinds)).subquery()


def is_between(facts: Subquery, start: datetime, end: datetime) -> ColumnElement[bool]:
    """Return the condition that a row of `select_facts` happened from one midnight until before another."""
    first, last = (at.astimezone(ZONE).date() for at in (start, end))
    by_day = (facts.c.day >= first) & (facts.c.day < last)
    return by_day | (facts.c.day.is_(None) & (facts.c.at >= start) & (facts.c.at < end))


@cache
def _list_sources() -> list[Source]:
    return [papers.build_source(), *on_screen.list_sources(), *imported.list_sources()]


@cache
def _list_queries(kinds: tuple[str, ...]) -> list[Select[*tuple[Any, ...]]]:
    wanted = {*kinds} or {*_ALL_KINDS}
    return [
        query if wanted.issuperset(own) else query.where(query.selected_columns.kind.element.in_(kinds))
        for own, query in _list_sources()
        if not wanted.isdisjoint(own)
    ]


@built_once
def _select_listed(project_ids: list[int], *, kinds: tuple[str, ...]) -> CompoundSelect[*tuple[Any, ...]]:
    return _select_wanted(project_ids, _list_queries(kinds))


@built_once
def _select_others(project_ids: list[int]) -> CompoundSelect[*tuple[Any, ...]]:
    return _select_wanted(project_ids, _list_queries(())[1:])


def _select_wanted(
    project_ids: ProjectIds, queries: Sequence[Select[*tuple[Any, ...]]]
) -> CompoundSelect[*tuple[Any, ...]]:
    wanted = select(select(Project.id).where(Project.id.in_(project_ids)).cte("wanted"))
    return union_all(
        *(query.where(query.selected_columns.project_id.element.in_(wanted)) for query in queries)
    )
