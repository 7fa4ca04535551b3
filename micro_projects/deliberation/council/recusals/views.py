"""Pages for viewing a session's recusals and challenging a member."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.recusals import actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals import rules as recusal_rules
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.seats.forms import ChallengeForm
from micro_projects.deliberation.council.sessions import queries, rules, stored_messages
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form


@bp.get("/sessions/<code>/recusals")
@allow("session.read")
def recusals(code: str) -> ResponseReturnValue:
    session, place = queries.session_and_place(code)
    return _render_recusals_page(session, place, ChallengeForm(None))


def _render_recusals_page(
    session: CouncilSession, place: Place, form: ChallengeForm, extra: Any = None
) -> str:
    actor = get_actor_or_none()
    items = recusal_queries.items(session.id)
    members = member_queries.members_of(session)
    open_items = [
        agenda_item
        for agenda_item in items
        if agenda_item.state == "waiting" and agenda_item.purpose not in rules.NO_RECUSAL
    ]
    # Preselect nothing, so that a careless click cannot challenge a member.
    form.item.choices = [
        SelectChoice("", _("请选择")),
        *(
            SelectChoice(
                str(agenda_item.number),
                f"{agenda_item.number}. "
                f"{stored_messages.format_stored_message(agenda_item.title, agenda_item.title_facts)}",
            )
            for agenda_item in open_items
        ),
    ]
    form.member.choices = [
        SelectChoice("", _("请选择")),
        *(SelectChoice(council_member.token, council_member.name) for council_member in members),
    ]
    subject_ids = [
        agenda_item.subject_id
        for agenda_item in items
        if agenda_item.subject_id and agenda_item.purpose not in rules.NO_RECUSAL
    ]
    distances = set(actions.distances(session, subject_ids).values())
    is_participant = bool(
        actor
        and (
            any(council_member.person_id == actor.person_id for council_member in members)
            or may(actor, "session.chair", session.place_id, session.path)
        )
    )
    return render_template(
        "deliberation/council/recusals/recusals.html",
        session=session,
        place=place,
        items=items,
        names={council_member.person_id: council_member.name for council_member in members},
        recusals_by_item=recusal_queries.list_recused_by_item(session.id),
        form=form,
        extra=extra,
        challenges=recusal_queries.challenges_in(session.id),
        states=recusal_rules.CHALLENGE_STATES,
        sources=recusal_rules.SOURCES,
        no_recusal=rules.NO_RECUSAL,
        format_message=stored_messages.format_stored_message,
        inside=is_participant,
        own=actor.person_id if actor else None,
        metres=sorted(distances) or [cycle_queries.ruleset_of(session.place_id).recusal_metres],
        may_challenge=session.state in queries.LIVE
        and bool(open_items)
        and may(actor, "session.challenge", session.place_id, session.path),
    )


@bp.post("/sessions/<code>/challenges")
@allow("session.challenge")
def challenge(code: str) -> ResponseReturnValue:
    session, place = queries.session_and_place(code)
    form = ChallengeForm()
    blank = SelectChoice("", "")
    form.item.choices = [
        blank,
        *(SelectChoice(str(agenda_item.number), "") for agenda_item in recusal_queries.items(session.id)),
    ]
    form.member.choices = [
        blank,
        *(
            SelectChoice(council_member.token, council_member.name)
            for council_member in member_queries.members_of(session)
        ),
    ]

    def submit_challenge(at: datetime) -> None:
        member = require_found(queries.person_id(form.member.data), recusal_rules.NO_CHALLENGE)
        item = queries.item(session.id, int(form.item.data))
        actions.challenge(get_actor(), session, item, member, form.reason.data.strip(), at)

    return handle_form(
        form,
        submit_challenge,
        lambda refused: _render_recusals_page(session, place, form, format_refusal_lines(refused)),
        url_for("council.recusals", code=code),
    )
