"""Load the updates of several projects, with the facts that can overtake them, in one query."""

from collections import defaultdict
from collections.abc import Collection, Iterable
from typing import Any

from sqlalchemy import ColumnElement, CompoundSelect, Select, case, cast, null, select, union_all

from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.execution import hookspecs
from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates.rules import History, Marker, Situation, Update
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE

_OVERTAKING = ("contract", "ending", "delivery", "acceptance", "account")


def has_updates() -> ColumnElement[bool]:
    """Return the SQL condition that the outer `Project` has any, so that most pages need no further query."""
    posted = hookspecs.select_updates()
    owner = posted.selected_columns.project_id
    own = posted.with_only_columns(owner).where(owner == Project.id)
    pauses = select(Pause.id).where(Pause.project_id == Project.id)
    return own.correlate(Project).exists() | pauses.correlate(Project).exists()


def load_histories(project_ids: Collection[int]) -> dict[int, History]:
    """Return each project's history; an empty one for any other id."""
    histories: dict[int, History] = defaultdict(lambda: History([], []))
    for row in db.session.execute(*_select_histories(list(project_ids))) if project_ids else ():
        history = histories[row.project_id]
        day = row.day or row.at.astimezone(ZONE).date()
        if row.marker == "update":
            is_void = bool(row.code) and row.text in PLACEHOLDERS
            values = (row.status, row.text, row.resumes_on, row.finishes_on, row.code or "")
            history.updates.append(Update(day, row.at, *values, row.by_staff is not False, row.id, is_void))
        elif row.marker == "lapse":
            history.updates.append(Update(day, row.at, "resumed", id=row.id, is_void=True))
        else:
            history.markers.append(Marker(day, row.marker))
    return histories


def load_situation(project: Project) -> Situation:
    return load_histories([project.id])[project.id].find_situation(project.state)


def load_card_situations(cards: Iterable[Any]) -> dict[int, Situation]:
    """Return the situation of each running project among rows of `card_queries.select_cards`, by id."""
    states = {card.id: card.state for card in cards if card.has_updates and card.stage == "running"}
    histories = load_histories(states)
    situations = {key: histories[key].find_situation(state) for key, state in states.items()}
    return defaultdict(Situation, situations)


@built_once
def _select_histories(project_ids: list[int]) -> CompoundSelect[*tuple[Any, ...]]:
    posted = hookspecs.select_updates().add_columns(inline_literal("update").label("marker"))

    def select_row(project_id: Any, **values: Any) -> Select[*tuple[Any, ...]]:
        values["project_id"] = project_id
        columns = posted.selected_columns.items()
        row = select(*(values.get(name, cast(null(), column.type)).label(name) for name, column in columns))
        return row.where(project_id.in_(project_ids))

    paused = select_row(
        Pause.project_id,
        id=Pause.id,
        day=Pause.paused_on,
        at=Pause.at,
        status=inline_literal("paused"),
        text=Pause.reason_told,
        resumes_on=Pause.until_on,
        marker=inline_literal("update"),
    )
    was_resumed = Pause.resumed_on.is_not(None) | (Pause.days > inline_literal(0))
    ended = select_row(
        Pause.project_id,
        id=Pause.id,
        day=Pause.resumed_on,
        at=Pause.resumed_at,
        status=inline_literal("resumed"),
        text=Pause.resumed_reason_told,
        marker=case((was_resumed, inline_literal("update")), else_=inline_literal("lapse")),
    )
    fact = select_facts(*_OVERTAKING).c
    is_part = (fact.kind == inline_literal("delivery")) & (fact.is_partial | fact.paper_id.is_(None))
    return union_all(
        posted.where(posted.selected_columns.project_id.in_(project_ids)),
        paused,
        ended.where(Pause.resumed_at.is_not(None)),
        select_row(
            fact.project_id,
            day=fact.day,
            at=fact.at,
            marker=case((is_part, inline_literal("part")), else_=fact.kind),
        ),
    )
