"""Helpers for code pages: the workers' voter search, and no-cache and no-referrer responses for voters."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import Response, render_template

from micro_projects.kernel import text
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.codes import queries
from micro_projects.voting.codes.forms import FindVoter
from micro_projects.voting.codes.queries import Voter
from micro_projects.voting.rounds import pages, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.web.errors import translate_refusal


def render_voter_search(
    template: str,
    round_: Round,
    form: FindVoter,
    voters: Sequence[Voter] | None,
    refused: Refused | None = None,
    **context: Any,
) -> Response:
    """Render a worker's page that has a voter search. `voters` is None if no search was made."""
    page = render_template(
        template,
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        form=form,
        voters=voters,
        most_found=queries.MOST_FOUND,
        channels=rules.CHANNELS,
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
        **context,
    )
    return ballot_pages.build_uncached_response(page, refused.refusal.status if refused else 200)


def search_voters(round_id: int, form: FindVoter) -> list[Voter]:
    if not form.validate():
        return []
    number = (form.national_id.data or "").upper()
    return queries.voters(round_id, national_id=number, household=text.clean_line(form.household.data or ""))


def set_no_referrer(answer: Response) -> Response:
    answer.headers["Referrer-Policy"] = "no-referrer"
    return answer


def build_private_response(answer: Any) -> Response:
    return set_no_referrer(ballot_pages.build_uncached_response(answer))
