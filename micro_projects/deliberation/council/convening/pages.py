"""Renderers for the session list and the session page, which several views redisplay with form errors."""

from __future__ import annotations

from typing import Any, NamedTuple

from flask import render_template

from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council.convening import supplement as convening_supplement
from micro_projects.deliberation.council.motions.office_queries import barred_choices
from micro_projects.deliberation.council.observers import actions as observer_actions
from micro_projects.deliberation.council.observers import queries as observer_queries
from micro_projects.deliberation.council.requirements.models import Requirement
from micro_projects.deliberation.council.requirements.rules import MEMBERS, RESIDENTS
from micro_projects.deliberation.council.sessions import hall as halls
from micro_projects.deliberation.council.sessions import queries, requirement_queries, wording
from micro_projects.deliberation.council.sessions.forms import (
    Counter,
    MoveSession,
    OfficeDecision,
    Reason,
    Topic,
)
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.web.access import may
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import hash_version
from micro_projects.web.paging import SIZE, after_id, page


class Demand(NamedTuple):
    """Template data for a petition to convene a session, by members or residents: status, user's rights and form."""

    by: str
    row: Requirement | None
    signed: int
    mine: bool
    may: bool
    counter: bool
    form: Topic
    extra: list[str] | None


def sessions_page(community: Place, form: Topic | None = None, extra: list[str] | None = None) -> str:
    """Render a community's session list and open petitions, with a submitted `form` and its errors `extra`, if any."""
    rows = queries.sessions(community.id, after_id(), SIZE + 1)
    who = get_actor_or_none()
    waiting = {line[0].by: line for line in requirement_queries.requirements(community.id)}
    mine = (
        requirement_queries.signed_by(who.person_id, [line[0].id for line in waiting.values()])
        if who
        else set()
    )
    worker = bool(who and who.holds(frozenset({"worker"}), community.path))
    can = {
        MEMBERS: bool(who and who.holds(frozenset({"council_member"}), community.path)),
        RESIDENTS: bool(who and who.roll_entry(community.id) is not None),
    }
    demands = []
    for by in (RESIDENTS, MEMBERS):
        row, signed = waiting.get(by, (None, 0))
        typed = form is not None and form.by.data == by
        demands.append(
            Demand(
                by,
                row,
                signed,
                bool(row and row.id in mine),
                can[by],
                worker and by == RESIDENTS,
                _of(by, form if form is not None and typed else Topic(None, by=by)),
                extra if typed else None,
            )
        )
    pack = cycles.pack_of(community.id)
    return render_template(
        "deliberation/council/convening/sessions.html",
        place=community,
        page=page(rows, lambda s: s.id),
        demands=demands,
        mark_of=hash_version,
        pack=pack,
        may_convene=may(who, "session.convene", community.id, community.path),
    )


def _of(by: str, form: Topic) -> Topic:
    """Prefix a petition form's field ids with `by` (members or residents) and return the form, because the page has
    one for each.
    """
    for field in (form.topic, form.entry):
        field.id = field.label.field_id = f"{by}-{field.name}"
    return form


def _as_called(session: CouncilSession) -> MoveSession:
    """Return the rescheduling form, prefilled with the session's current time and venue."""
    at = session.starts_at.astimezone(ZONE).replace(tzinfo=None)
    return MoveSession(None, starts_at=at, venue=session.venue, online=session.online)


def _offices(
    hall: halls.SessionState, typed: OfficeDecision | None, number: int | None
) -> dict[int, OfficeDecision]:
    """Return a decision form for each motion referred to the sub-district, keyed by motion number.

    `typed` is the submitted form, reused for motion `number`. Each form gets unique field ids.
    """
    forms = {}
    for motion in hall.motions:
        if motion.state == "to_office":
            form = typed if typed is not None and motion.number == number else OfficeDecision(None)
            form.reason.id = form.reason.label.field_id = f"reason-{motion.number}"
            forms[motion.number] = form
    return forms


def session_page(code: str, **forms: Any) -> str:
    """Render a session's public page; `forms` overrides the blank forms with submitted ones and their errors."""
    one, place = queries.session_and_place(code)
    who = get_actor_or_none()
    hall = halls.load_session_state(one)
    context = {
        "moving": _as_called(one),
        "cancel": Reason(None),
        "observing": Counter(),
        "extra": None,
        **forms,
    }
    at, before_open = now(), one.state in observer_actions.OPEN
    decides = may(who, "motion.decide_in_office", place.id, place.path)
    waiting = [m.id for m in hall.motions if m.state == "to_office"]
    return render_template(
        "deliberation/council/convening/session.html",
        session=one,
        place=place,
        hall=hall,
        count=hall.count(),
        offices=_offices(hall, forms.get("office"), forms.get("deciding")),
        shown=wording.format_stored_message,
        chairs=may(who, "session.open", place.id, place.path),
        seated=bool(who and who.person_id in hall.names),
        decides=decides,
        barred=barred_choices(who, waiting, at) if who and decides else {},
        past=at.astimezone(ZONE).date() > queries.day_of(one),
        before=at < one.starts_at,
        before_open=before_open,
        observers=observer_queries.places(one, who.person_id if who else None) if before_open else None,
        may_observe=bool(who and who.roll_entry(place.id) is not None and who.person_id not in hall.names),
        at_counter=bool(who and who.holds(frozenset({"worker"}), place.path)),
        sees_observers=may(who, "observer.see", place.id, place.path),
        may_add=may(who, "session.supplement", place.id, place.path)
        and convening_supplement.may_add(one, at),
        minutes_ready=one.state in ("minutes_drafted", "stood"),
        **context,
    )
