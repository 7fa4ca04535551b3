"""Pages for convening a session, adding to its agenda and reading its papers."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any, NamedTuple

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.convening import (
    actions,
    agenda_additions,
    box_actions,
    obstacles,
    rules,
)
from micro_projects.deliberation.council.convening import queries as convening_queries
from micro_projects.deliberation.council.convening.actions import DueMotion
from micro_projects.deliberation.council.convening.pages import session_page
from micro_projects.deliberation.council.refusals import ORDINARY_IS_MODERATORS
from micro_projects.deliberation.council.sessions import petition_queries, queries, stored_messages
from micro_projects.deliberation.council.sessions.forms import Convene, Supplement
from micro_projects.deliberation.council.sessions.rules import FREE
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.kernel.clock import days_ahead
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.text import adds_nothing
from micro_projects.proposals.proposal.notice_facts import find_corrected_version
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_typed_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish

# Prefixes of the form fields for one due motion, each followed by the motion's key.
NUMBER = "number-"
OUT = "out-"
WHY = "why-"
LONGEST_REASON = 200


class AgendaFormRow(NamedTuple):
    """Row of the convening form: a due motion, with the position and omission reason entered for it."""

    due: DueMotion
    optional: bool
    number: str
    out: bool
    why: str


@bp.get("/c/<place>/sessions/new")
@allow("session.convene")
def convene(place: str) -> ResponseReturnValue:
    community = _get_permitted_community(place)
    return _render_convene_page(
        community, Convene(request.args if {"committee", "topics", "third"} & set(request.args) else None)
    )


def _get_permitted_community(place: str) -> Place:
    community = place_queries.community(place)
    require(may(get_actor(), "session.convene", community.id, community.path), NOT_ALLOWED)
    return community


def _render_convene_page(community: Place, form: Convene, extra: list[str] | None = None) -> str:
    ruleset = cycle_queries.ruleset_of(community.id)
    board = committee_queries.in_force(community.id, now().astimezone(ZONE).date())
    for_committee = board is not None and bool(form.committee.data)
    due = actions.waiting(community.id, board if for_committee else None, now())
    petitions = [] if for_committee else petition_queries.unmet(community.id)
    carried_topics = []
    earliest = days_ahead(now(), ruleset.convene_days)
    if not for_committee and form.topics.data is None and request.method != "POST":
        excluded_topics = {WITHHELD, *(petition.topic for petition in petitions)}
        carried_topics = [
            topic for topic in convening_queries.topics_left(community.id) if topic not in excluded_topics
        ]
        form.topics.data = "\n".join(carried_topics)
    if request.method != "POST":
        form.venue.data = form.venue.data or convening_queries.find_last_venue(community.id)
        ready_at = max([earliest, *(motion.due.earliest for motion in due if motion.due.earliest)])
        evening = rules.suggest_start(ready_at.astimezone(ZONE))
        suggested = datetime.combine(place_queries.calendar().skip_holidays(evening.date()), evening.timetz())
        if not any(motion.due.until and earliest < motion.due.until <= suggested for motion in due):
            form.starts_at.data = suggested
    return render_template(
        "deliberation/council/convening/convene.html",
        obstacles=obstacles.find_motion_obstacles(due),
        left_off=[] if for_committee else obstacles.list_left_off(community, due, now()),
        place=community,
        form=form,
        extra=extra,
        due=[_build_agenda_row(motion, position) for position, motion in enumerate(due, 1)],
        meets=for_committee,
        takes_topics=FREE in board.purposes if for_committee and board else True,
        may=[_(committee_rules.MAY[purpose]) for purpose in board.purposes]
        if for_committee and board
        else [],
        required=petitions,
        left=carried_topics,
        longest_reason=LONGEST_REASON,
        pack=ruleset,
        earliest=earliest,
        until=min(
            (motion.due.until for motion in due if motion.due.until and earliest < motion.due.until),
            default=None,
        ),
        committee=board,
        held_url=_build_held_url(community, form),
        refusal=None
        if actions.may_convene(get_actor(), community, "committee" if for_committee else "council")
        else ORDINARY_IS_MODERATORS,
        officer=get_actor().holds(frozenset({"officer"}), community.path),
        format_message=stored_messages.sentence_shown,
    )


def _build_held_url(community: Place, form: Convene) -> str:
    """Link to the form for a meeting that was already held, with what was typed here for a past time."""
    if not may(get_actor(), "session.enter_record", community.id, community.path):
        return ""
    is_past = request.method == "POST" and form.starts_at.data and form.when() <= now()
    names = ("starts_at", "venue", "topics", "committee") if is_past else ()
    typed: dict[str, Any] = {name: request.form[name] for name in names if request.form.get(name)}
    return url_for("council.register_meeting", place=community.code, **typed)


def _build_agenda_row(due: DueMotion, position: int) -> AgendaFormRow:
    submitted = request.form
    return AgendaFormRow(
        due,
        due.purpose in rules.OPTIONAL,
        submitted.get(NUMBER + due.key, str(position))[:4],
        OUT + due.key in submitted,
        submitted.get(WHY + due.key, ""),
    )


@bp.post("/c/<place>/sessions/new")
@allow("session.convene")
def convene_post(place: str) -> ResponseReturnValue:
    community = _get_permitted_community(place)
    form = Convene()
    return handle_form(
        form,
        lambda at, _waits: actions.convene(
            get_actor(),
            community,
            form.when(),
            form.venue.data,
            at,
            online=form.online.data or "",
            topics=form.topic_lines(),
            third=form.third.data,
            committee=form.committee.data,
            order=_read_agenda_order(),
            left_out=_read_omission_reasons(),
        ),
        lambda refused: _render_convene_page(community, form, format_refusal_lines(refused)),
        lambda session: url_for("council.session", code=session.code),
        # Compile every package's queries before taking the write lock; `convene` runs them again.
        ahead=lambda: actions.due_motions(community.id, now()),
        within=publish,
    )


def _read_agenda_order() -> dict[str, int]:
    """Return each motion's submitted position, keyed by `purpose:code`."""
    return {
        name.removeprefix(NUMBER): require_found(
            parse_typed_integer(value), refusals.ORDER_UNREAD, typed=value[:20]
        )
        for name, value in request.form.items()
        if name.startswith(NUMBER) and value.strip()
    }


def _read_omission_reasons() -> dict[str, str]:
    """Return the reason for each motion left off the agenda, by key."""
    keys = [field_name.removeprefix(OUT) for field_name in request.form if field_name.startswith(OUT)]
    for name, reason in request.form.items():
        if name.startswith(WHY) and name.removeprefix(WHY) not in keys:
            require(adds_nothing(reason), refusals.NOT_LEFT_OUT, typed=reason.strip()[:20])
    reasons = {key: request.form.get(WHY + key, "").strip() for key in keys}
    for reason in reasons.values():
        require(
            len(reason) <= LONGEST_REASON, refusals.REASON_TOO_LONG, typed=reason[:20], most=LONGEST_REASON
        )
    return reasons


@bp.get("/sessions/<code>/supplement")
@allow("session.supplement")
def supplement(code: str) -> ResponseReturnValue:
    return _render_supplement_page(code, Supplement())


def _render_supplement_page(code: str, form: Supplement, extra: list[str] | None = None) -> str:
    session, place = queries.session_and_place(code)
    require(may(get_actor(), "session.supplement", place.id, place.path), NOT_ALLOWED)
    ruleset = cycle_queries.ruleset_of(place.id)
    board = committee_queries.get_committee(session.committee_id) if session.committee_id else None
    return render_template(
        "deliberation/council/convening/supplement.html",
        session=session,
        place=place,
        form=form,
        extra=extra,
        due=actions.waiting(place.id, board, now()),
        takes_topics=committee_limits.takes_topics(session),
        picked=set(request.form.getlist("item")),
        until=session.starts_at - timedelta(days=ruleset.convene_days),
        in_time=agenda_additions.may_add(session, now()),
        format_message=stored_messages.sentence_shown,
    )


@bp.post("/sessions/<code>/supplement")
@allow("session.supplement")
def supplement_post(code: str) -> ResponseReturnValue:
    form = Supplement()
    return handle_form(
        form,
        lambda at: agenda_additions.supplement(
            get_actor(), queries.session(code), request.form.getlist("item"), form.topic_lines(), at
        ),
        lambda refused: _render_supplement_page(code, form, format_refusal_lines(refused)),
        url_for("council.session", code=code),
        within=publish,
    )


@bp.post("/sessions/<code>/empty-box")
@allow("session.check_box")
def confirm_empty_boxes(code: str) -> ResponseReturnValue:
    """Record the chair's look in the objection box."""
    session = queries.session(code)
    return handle_form(
        None,
        lambda at: box_actions.confirm_empty_boxes(get_actor(), session, at),
        lambda refused: session_page(code, extra=format_refusal_lines(refused)),
        url_for("council.session", code=code),
        within=publish,
    )


@bp.get("/sessions/<code>/papers")
@allow("session.read")
def papers(code: str) -> str:
    """Show each agenda item's papers as they were circulated."""
    session, place = queries.session_and_place(code)
    circulated = agenda_additions.papers(session, now())
    versions = [paper.version for paper in circulated if paper.version]
    return render_template(
        "deliberation/council/convening/papers.html",
        session=session,
        place=place,
        papers=circulated,
        texts=dict(zip(versions, redact_versions(versions), strict=True)),
        estimates={
            row: (find_corrected_version(row) if row.is_corrected else row).estimate for row in versions
        },
        format_message=stored_messages.format_stored_message,
    )
