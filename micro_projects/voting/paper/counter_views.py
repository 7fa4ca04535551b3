"""Routes for the service counter: find a voter on the roll and register their paper ballot's stub."""

from __future__ import annotations

import secrets
from datetime import datetime

from flask import redirect, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.voting.blueprint import bp
from micro_projects.voting.paper import rules
from micro_projects.voting.paper.forms import FindForm, HandInForm
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.paper import actions, numbers, sheet_queries
lazy from micro_projects.voting.paper.pages import page, round_for


@bp.get("/rounds/<code>/paper/hand-in")
@allow("paper.hand_in")
def paper_counter(code: str) -> ResponseReturnValue:
    return _render_counter(round_for(code, "paper.hand_in"), FindForm(formdata=None), None, "", None, None)


@bp.post("/rounds/<code>/paper/hand-in")
@allow("paper.hand_in")
def paper_find(code: str) -> ResponseReturnValue:
    """Search the roll for the voter. Uses POST so that the search text appears in no URL or log."""
    round_ = round_for(code, "paper.hand_in")
    form = FindForm()
    if not form.validate():
        return _render_counter(round_, form, None, "", None, None), 422
    voters = sheet_queries.find_voters(round_, form.who.data)
    only_match = voters[0].entry.code if len(voters) == 1 else ""
    return _render_counter(round_, form, voters, only_match, HandInForm(formdata=None), None)


@bp.post("/rounds/<code>/paper/hand-in/voter")
@allow("paper.hand_in")
def paper_hand_in(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.hand_in")
    form = HandInForm()
    search_form = FindForm()
    voter_code = request.form.get("voter", "")

    def register_ballot(at: datetime) -> None:
        entry = require_found(sheet_queries.voter(round_, voter_code), rules.NO_ENTRY)
        number = numbers.read_stub(form.stub.data or "", round_.code)
        actions.hand_in(get_actor(), round_, entry, number, form.press.data or "", at)

    def render_page(refused: Refused | None) -> ResponseReturnValue:
        voters = sheet_queries.find_voters(round_, search_form.who.data or "")
        return _render_counter(round_, search_form, voters, voter_code, form, refused)

    return handle_form(
        None,
        register_ballot,
        render_page,
        url_for("voting.paper_counter", code=code, done="new"),
        within=begin_write,
    )


@bp.post("/rounds/<code>/paper/hand-in/not-voted")
@allow("paper.hand_in")
def paper_deny(code: str) -> ResponseReturnValue:
    """Record that the resident at the counter says that they have not voted."""
    round_ = round_for(code, "paper.hand_in")
    with begin_write() as at:
        entry = require_found(sheet_queries.voter(round_, request.form.get("voter", "")), rules.NO_ENTRY)
        number = numbers.read_stub(request.form.get("stub", ""), round_.code)
        actions.deny_at_counter(get_actor(), round_, entry, number, at)
    return redirect(url_for("voting.paper_counter", code=code, denied=1), 303)


def _render_counter(
    round_: Round,
    search_form: FindForm,
    voters: list[sheet_queries.VoterMatch] | None,
    voter_code: str,
    form: HandInForm | None,
    refused: Refused | None,
) -> str:
    if form is not None and not form.press.data:
        form.press.data = secrets.token_urlsafe(12)
    return page(
        "paper_counter.html",
        round_,
        find=search_form,
        residents=voters,
        most_found=sheet_queries.MOST_FOUND,
        chosen=voter_code,
        owed=seems_closed(round_, now()),
        form=form,
        extra=format_refusal_lines(refused),
        has_voted=refused is not None and refused.refusal is rules.HAS_VOTED,
        handed_in=sheet_queries.handed_in(round_.id),
        done=request.args.get("done", ""),
    )
