"""Form handlers for starting and signing petitions to convene a session."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.convening.pages import sessions_page
from micro_projects.deliberation.council.petitions import actions, rules
from micro_projects.deliberation.council.sessions import petition_queries
from micro_projects.deliberation.council.sessions.forms import AssistedResidentForm, PetitionForm
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import require_unchanged
from micro_projects.web.preview import publish


@bp.post("/c/<place>/sessions/requirement")
@allow("requirement.start")
def start_requirement(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = PetitionForm()
    petitioners = form.by.data or rules.MEMBERS
    entry = form.entry.data or ""
    return handle_form(
        form,
        lambda at: actions.start(
            get_actor(), community, form.topic.data, at, who=petitioners, entry_code=entry
        ),
        lambda refused: sessions_page(community, form, format_refusal_lines(refused)),
        url_for("council.sessions", place=place),
        within=publish,
    )


@bp.post("/c/<place>/sessions/requirement/sign")
@allow("requirement.sign")
def sign_requirement(place: str) -> ResponseReturnValue:
    """Sign the open petition to convene a session, provided that it is still the one the page showed."""
    community = place_queries.community(place)
    form = AssistedResidentForm()
    by = form.by.data or rules.MEMBERS

    def sign_petition(at: datetime) -> None:
        """Sign the open petition for a council session, unless it was replaced after the page was loaded."""
        open_petition = require_found(petition_queries.requirement(community.id, by), refusals.NO_REQUIREMENT)
        require_unchanged(open_petition[0].id)
        actions.sign(get_actor(), open_petition[0], at, entry_code=form.whom())

    return handle_form(
        None,
        sign_petition,
        lambda _refused: sessions_page(community),
        url_for("council.sessions", place=place),
        within=publish,
    )
