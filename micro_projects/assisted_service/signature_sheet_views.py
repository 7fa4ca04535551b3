"""Views for entering a paper signature sheet of seconds in one transaction."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.assisted_service.blueprint import bp
from micro_projects.community.people.roll import search
from micro_projects.community.people.roll.search import Hit, SearchResult
from micro_projects.community.people.roll.views import get_managed_community
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import NO_PROPOSAL, OPEN_TO_SUPPORT
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import NOT_ALLOWED, allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.transactions import begin_form_write
lazy from micro_projects.assisted_service import queries, rules
lazy from micro_projects.proposals.proposal import signature_sheet_actions


@dataclass(frozen=True, slots=True)
class SignatureLine:
    """A name on a signature sheet, with its matches.

    `why` is `none`, `short`, `twice`, `already` or `author`, or empty if the name counts.
    """

    typed: str
    hits: Sequence[Hit]
    why: str = ""
    alone: bool = True
    """Whether exactly one resident matches, counting those who may not second."""


@bp.get("/c/<place>/counter/seconds")
@allow("counter.serve")
def sheets(place: str) -> str:
    community = _get_worker_community(place)
    open_proposals = queries.seeking_seconds(community.id)
    return render_template("assisted_service/sheets.html", place=community, proposals=open_proposals)


@bp.get("/c/<place>/counter/seconds/<code>")
@allow("counter.serve")
def sheet(place: str, code: str) -> ResponseReturnValue:
    return _render_sheet_page(*_get_community_and_proposal(place, code), "")


def _get_worker_community(place: str) -> Place:
    community = get_managed_community(place)
    require(is_worker(get_actor(), community.path), NOT_ALLOWED)
    return community


def _get_community_and_proposal(place: str, code: str) -> tuple[Place, Proposal]:
    community = _get_worker_community(place)
    proposal = proposal_queries.by_code(code)
    require(proposal.place_id == community.id, NO_PROPOSAL)
    return community, proposal


def _render_sheet_page(
    community: Place,
    proposal: Proposal,
    names_text: str,
    lines: Sequence[SignatureLine] = (),
    refused: Refused | None = None,
) -> ResponseReturnValue:
    record_version(proposal.version)
    page = render_template(
        "assisted_service/sheet.html",
        place=community,
        proposal=proposal,
        is_open=proposal.state in OPEN_TO_SUPPORT,
        needed=proposal_queries.cycle_of(proposal).pack.seconders,
        names_text=names_text,
        lines=lines,
        extra=format_refusal_lines(refused),
        entered=request.args.get("entered", type=int),
    )
    return page, refused.refusal.status if refused else 200


@bp.post("/c/<place>/counter/seconds/<code>")
@allow("proposal.second")
def sheet_post(place: str, code: str) -> ResponseReturnValue:
    """Look up the typed names or, once confirmed, record the ticked seconds in one transaction."""
    community, proposal = _get_community_and_proposal(place, code)
    names_text = request.form.get("names", "")[:6000]
    ticked = request.form.getlist("entry")
    lines: Sequence[SignatureLine] = ()
    try:
        names = rules.names(names_text)
        require(len(names) <= rules.MOST_LINES, rules.TOO_MANY_LINES, most=rules.MOST_LINES)
        lines = _match_signatures(proposal, search.search_many(community.id, names)) if names else ()
        if "enter" not in request.form:
            return _render_sheet_page(community, proposal, names_text, lines)
        require(rules.names(request.form.get("looked_up", names_text)) == names, rules.NAMES_CHANGED)
        require(ticked, rules.NOBODY_TICKED)
        entries = [hit.entry for hit in search.of_codes(community.id, ticked)]
        with begin_form_write() as at:
            require(len(entries) == len(set(ticked)), rules.ONE_LEFT)
            require_unchanged(proposal.version)
            signature_sheet_actions.second_sheet(get_actor(), proposal, entries, at)
    except Refused as refused:
        return _render_sheet_page(community, proposal, names_text, lines, refused)
    return redirect(url_for("counter.sheet", place=place, code=code, entered=len(entries)), 303)


def _match_signatures(proposal: Proposal, results: Sequence[SearchResult]) -> list[SignatureLine]:
    """Return a line per name, with the residents who may second and any reason it does not count."""
    seconded_ids = seconding_queries.seconding(
        proposal.id, [hit.entry.id for result in results for hit in result.hits]
    )
    listed_ids: set[int] = set()
    lines = []
    for result in results:
        sole_hit = result.only
        eligible = [
            candidate
            for candidate in result.hits
            if candidate.entry.id not in seconded_ids and candidate.entry.person_id != proposal.author_id
        ]
        reason = _find_rejection_reason(proposal, result, sole_hit, seconded_ids, listed_ids) or (
            "" if eligible else "already"
        )
        lines.append(SignatureLine(result.typed, eligible, reason, alone=sole_hit is not None))
        listed_ids |= {sole_hit.entry.id} if sole_hit else set()
    return lines


def _find_rejection_reason(
    proposal: Proposal,
    result: SearchResult,
    sole_hit: Hit | None,
    seconded_ids: set[int],
    listed_ids: set[int],
) -> str:
    """Return why a name on a proposal's signature sheet cannot second it, or an empty string.

    The reasons are `short`, `none` (no match), `twice` (in `listed_ids`), `already` (in `seconded_ids`, the
    existing seconders) and `author`.
    """
    if not result.hits:
        return "short" if result.too_short else "none"
    if sole_hit is None:
        return ""
    if sole_hit.entry.id in listed_ids:
        return "twice"
    if sole_hit.entry.id in seconded_ids:
        return "already"
    return "author" if sole_hit.entry.person_id == proposal.author_id else ""
