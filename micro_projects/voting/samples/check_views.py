"""The second person's one form for the vote check."""

from __future__ import annotations

from functools import partial

from flask import Response, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import RadioField, SelectChoice

from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.voting.ballots.pages import build_uncached_response
from micro_projects.voting.blueprint import bp
from micro_projects.voting.rounds import pages, provenance, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import CHANNELS
from micro_projects.voting.samples import check_actions, check_queries, rules
from micro_projects.voting.samples import queries as sample_queries
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form, require_choice
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.preview import publish

bp.add_app_template_global(check_queries.find_check, "find_vote_check")
bp.add_app_template_global(check_queries.list_adopted_votes)


@bp.app_template_global()
def describe_vote_doubts(round_: Round) -> list[str]:
    """Return the sentences about a vote's upheld disputes and denials to an auditor."""
    return [translate_message(doubt) for doubt in check_queries.list_doubts(round_)]


@bp.app_template_global()
def awaits_vote_check(place_id: int) -> bool:
    """Return whether a community's counted result cannot be moved yet, because it waits for its check."""
    checks = map(check_queries.find_check, queries.of_place(place_id, "counted"))
    return any(check and check.is_awaited(now()) for check in checks)


@bp.route("/rounds/<code>/check", methods=["GET", "POST"])
@allow("sample.check")
def check_vote(code: str) -> ResponseReturnValue:
    """Show whom to visit, and publish the totals of what they said. The names are gone once that is done."""
    round_ = queries.round_or_404(code)
    by = get_actor()
    permit(by, "sample.check", round_.place_id, round_.path)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    round_url = url_for("voting.round", code=code)
    if check.sample.reported_at:
        return redirect(round_url, 303)
    check_queries.require_checker(by, round_, check, now())
    voters = sorted(sample_queries.drawn(check.sample), key=lambda voter: voter.household)
    form = _build_form(voters, round_.unit)
    answers = {voter.rank: form[f"voter{voter.rank}"].data for voter in voters}

    def render_form(refused: Refused | None) -> Response:
        page = render_template(
            "voting/vote_check.html",
            round=round_,
            title=pages.title_of(round_),
            crumbs=pages.breadcrumbs(round_),
            check=check,
            is_awaited=check.is_awaited(now()),
            voters=voters,
            apart=sample_queries.living_apart(check.sample),
            replaced=provenance.list_replaced_voters(round_),
            channels=CHANNELS,
            form=form,
            refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
        )
        return build_uncached_response(page)

    return handle_form(
        form,
        lambda at: check_actions.check_vote(by, round_, answers, at),
        render_form,
        round_url,
        # A denial raises a public finding, so it is confirmed first.
        within=partial(publish, optional={"no", "nobody"}.isdisjoint(answers.values())),
    )


def _build_form(voters: list[sample_queries.SampledVoter], unit: str) -> Form:
    """Build a question for each voter, under their full name: a masked one would fit a whole family."""

    class CheckForm(Form):
        """What the second person found."""

    names = people_queries.secrets([voter.person_id for voter in voters], "name")
    choices = [SelectChoice(code, _(label)) for code, label in rules.answers(unit).items()]
    for voter in voters:
        label = f"{voter.household} {names.get(voter.person_id, voter.name)}".strip()
        setattr(
            CheckForm, f"voter{voter.rank}", RadioField(label, choices=choices, validators=[require_choice()])
        )
    return CheckForm()
