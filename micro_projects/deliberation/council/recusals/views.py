"""Pages for viewing a session's recusals and challenging a member."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals import rules as recusal_rules
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.seats.forms import ChallengeForm
from micro_projects.deliberation.council.sessions import queries, rules, wording
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form


@bp.get("/sessions/<code>/recusals")
@allow("session.read")
def recusals(code: str) -> Any:
    """Show each agenda item's recusals, their reasons and any challenges."""
    session, place = queries.session_and_place(code)
    return _page(session, place, ChallengeForm(None))


def _page(session: CouncilSession, place: Place, form: ChallengeForm, extra: Any = None) -> str:
    """Render a session's recusals and challenges, with the form for challenging a member."""
    who, items = get_actor_or_none(), recusal_queries.items(session.id)
    members = member_queries.members_of(session)
    open_items = [i for i in items if i.state == "waiting" and i.purpose not in rules.NO_RECUSAL]
    # Preselect nothing, so that a careless click cannot challenge a member.
    form.item.choices = [
        SelectChoice("", _("请选择")),
        *(
            SelectChoice(
                str(i.number), f"{i.number}. {wording.format_stored_message(i.title, i.title_facts)}"
            )
            for i in open_items
        ),
    ]
    form.member.choices = [SelectChoice("", _("请选择")), *(SelectChoice(m.token, m.name) for m in members)]
    about = [i.subject_id for i in items if i.subject_id and i.purpose not in rules.NO_RECUSAL]
    within = set(recusal_actions.distances(session, about).values())
    inside = bool(
        who
        and (
            any(m.person_id == who.person_id for m in members)
            or may(who, "session.chair", session.place_id, session.path)
        )
    )
    return render_template(
        "deliberation/council/recusals/recusals.html",
        session=session,
        place=place,
        items=items,
        names={m.person_id: m.name for m in members},
        stood=recusal_queries.aside_in(session.id),
        form=form,
        extra=extra,
        challenges=recusal_queries.challenges_in(session.id),
        states=recusal_rules.CHALLENGE_STATES,
        sources=recusal_rules.SOURCES,
        no_recusal=rules.NO_RECUSAL,
        shown=wording.format_stored_message,
        inside=inside,
        own=who.person_id if who else None,
        metres=sorted(within) or [cycles.pack_of(session.place_id).recusal_metres],
        may_challenge=session.state in queries.LIVE
        and bool(open_items)
        and may(who, "session.challenge", session.place_id, session.path),
    )


@bp.post("/sessions/<code>/challenges")
@allow("session.challenge")
def challenge(code: str) -> Any:
    """Submit a written challenge that a member has a conflict of interest in an item."""
    session, place = queries.session_and_place(code)
    form = ChallengeForm()
    none = SelectChoice("", "")
    form.item.choices = [none, *(SelectChoice(str(i.number), "") for i in recusal_queries.items(session.id))]
    form.member.choices = [none, *(SelectChoice(m.token, m.name) for m in member_queries.members_of(session))]

    def do(at: datetime) -> Any:
        """Submit the recusal challenge against the selected member."""
        member = require_found(queries.person_id(form.member.data), recusal_rules.NO_CHALLENGE)
        item = queries.item(session.id, int(form.item.data))
        recusal_actions.challenge(get_actor(), session, item, member, form.reason.data.strip(), at)

    return handle_form(
        form,
        do,
        lambda refused: _page(session, place, form, format_refusal_lines(refused)),
        url_for("council.recusals", code=code),
    )
