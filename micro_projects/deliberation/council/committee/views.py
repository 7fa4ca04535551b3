"""Pages for viewing and drafting the standing committee."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from wtforms.fields import SelectChoice

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.committee import actions, rules
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.seats.forms import DraftCommittee
from micro_projects.deliberation.council.seats.member_views import today
from micro_projects.deliberation.council.sessions import queries
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import ask_first
from micro_projects.web.transactions import begin_write


@bp.get("/c/<place>/council/committee")
@allow("council.read")
def committee(place: str) -> str:
    community = place_queries.community(place)
    members = queries.members(community.id, today())
    committees = [
        committee_queries.as_named(candidate, members) for candidate in committee_queries.all_of(community.id)
    ]
    current = next((candidate for candidate in committees if candidate.row.state == "in_force"), None)
    if current is not None:  # leaving the council also ends committee membership
        sitting_members = {
            member.person_id: member.name for member in members if member.person_id in current.members
        }
        current = current._replace(members=sitting_members)
    draft = next((candidate for candidate in committees if candidate.row.state == "drafted"), None)
    if draft is not None:
        record_version(draft.row.id)
    return render_template(
        "deliberation/council/committee.html",
        place=community,
        current=current,
        draft=draft,
        earlier=[candidate for candidate in committees if candidate.row.state in ("replaced", "dropped")],
        running=current is not None and rules.is_within_term(current.row.until_on, today()),
        sessions=committee_queries.sessions(community.id),
        unreported={session.id for session in committee_queries.unreported(community.id)},
        most=committee_queries.MOST_SESSIONS,
        words=rules.MAY,
        states=rules.COMMITTEE_STATES,
        may_draft=may(get_actor_or_none(), "committee.draft", community.id, community.path),
    )


@bp.route("/c/<place>/council/committee/draft", methods=["GET", "POST"])
@allow("committee.draft")
def draft_committee(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = DraftCommittee()
    require(may(get_actor(), "committee.draft", community.id, community.path), NOT_ALLOWED)
    by_token = {member.token: member for member in queries.members(community.id, today())}
    form.members.choices = [
        SelectChoice(member_token, f"{member.name}（{member.seat}）")
        for member_token, member in by_token.items()
    ]
    return handle_form(
        form,
        lambda at: actions.draft(
            get_actor(),
            community,
            [by_token[token].person_id for token in form.members.data or ()],
            form.purposes.data or (),
            Money(int(form.limit.data * 100)),
            form.until_on.data,
            at,
        ),
        lambda refused: _render_draft_page(community, form, format_refusal_lines(refused)),
        url_for("council.committee", place=place),
    )


def _render_draft_page(place: Place, form: DraftCommittee, extra: Any = None) -> str:
    return render_template("deliberation/council/committee_draft.html", place=place, form=form, extra=extra)


@bp.post("/c/<place>/council/committee/withdraw")
@allow("committee.draft")
@ask_first(N_("草案撤回后无法恢复，须重新起草。"))
def withdraw_committee(place: str) -> ResponseReturnValue:
    """Withdraw the pending committee draft, provided that it is still the one the page showed."""
    community = place_queries.community(place)
    with begin_write() as at:
        if waiting := committee_queries.drafted(community.id):
            require_unchanged(waiting.row.id)
        actions.withdraw(get_actor(), community, at)
    return redirect(url_for("council.committee", place=place), 303)
