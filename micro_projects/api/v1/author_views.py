"""Edit or withdraw one's own proposal, or appeal against its screening."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from marshmallow import fields
from marshmallow.validate import Length, Range

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import reject_fields
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import queries
from micro_projects.api.v1.proposal_views import MAX_ESTIMATE_FEN
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Code,
    Position,
    build_url,
    describe,
    describe_text,
    read_position,
)
from micro_projects.api.v1.uploads import UploadId, load_photos
from micro_projects.api.validation import as_submission, require_valid
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.proposals.locations.actions import set_point
from micro_projects.proposals.locations.rules import Location
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.photos import rules as photo_rules
from micro_projects.proposals.photos.actions import add_photo, remove_photo
from micro_projects.proposals.proposal import actions, hidden_text, rules, text_fields
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.forms import AppealForm, ProposalTextForm
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.versions.actions import correct
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.optimistic_lock import CHANGED


class ProposalEdit(Body):
    """Changes to a proposal. What is left out stays as it is."""

    class Meta:
        """The text fields are declared once, for pages and API."""

        include = {name: fields.String(**describe_text(spec.most)) for name, spec in FIELD_SPECS.items()}

    version = fields.Integer(strict=True, **describe("The version shown; 409 if the text has changed since."))
    kind = Choice(KINDS)
    estimate_fen = fields.Integer(strict=True, validate=Range(1, MAX_ESTIMATE_FEN))
    add_photos = fields.List(UploadId(), load_default=list, validate=Length(max=photo_rules.MOST))
    remove_photos = fields.List(fields.String(), load_default=list, **describe("URLs from its photos."))
    grid = Code()
    position = fields.Nested(Position)


class NewAppeal(Body):
    """Why the council should readmit a proposal."""

    text = fields.String(required=True, **describe_text(text_fields.LONGEST_TEXT, "Becomes public."))


def _get_own_proposal(code: str) -> Proposal:
    """Return a proposal that the resident made in their own name. Raises `Refused` for any other."""
    proposal = queries.get_public_proposal(code)
    require(proposal.author_id == get_actor().id and not proposal.by_committee, rules.NOT_AUTHOR)
    return proposal


@v1.post("/proposals/<code>/edit")
@allow("proposal.correct")
@require_token("manage")
@v1.arguments(ProposalEdit)
@v1.response(204)
def edit_proposal(body: dict[str, Any], code: str) -> None:
    """Edit a proposal.

    The text can change until screening; once it has a supporter, only by typos. Earlier versions stay public.
    """
    by = get_actor()
    proposal = _get_own_proposal(code)
    location = Location(read_position(body), body.get("grid", ""))

    def edit(at: datetime) -> None:
        """Make all the changes or none."""
        require(body.get("version", proposal.version) == proposal.version, CHANGED)
        if body.keys() & {*FIELD_SPECS, "kind", "estimate_fen"}:
            _edit_text(proposal, body, at)
        _remove_photos(proposal, set(body["remove_photos"]), at)
        caption = code if has_placeholder(proposal.title) else proposal.title
        for photo in load_photos(body["add_photos"], "add_photos"):
            add_photo(by, proposal, photo, caption, at)
        if location != Location():
            set_point(by, proposal, location, at)

    # Without a version or a photo, the same request may be meant again, to undo a change made in between.
    write_once(edit, creates=bool("version" in body or body["add_photos"] or body["remove_photos"]))


def _edit_text(proposal: Proposal, body: dict[str, Any], at: datetime) -> None:
    current = hidden_text.read_original(proposal_queries.version(proposal.id, proposal.version))
    estimate = Money(body.get("estimate_fen", current.estimate.fen))
    form = ProposalTextForm(
        **as_submission(current.columns() | body, estimate=estimate.plain() if estimate else None)
    )
    form.leave_open(rules.list_open_fields(proposal))
    require_valid(form, public=FIELD_SPECS)
    if not form.complete():
        reject_fields(form.errors)
    if form.words().clean() != current:
        correct(get_actor(), proposal, form.words(), at)


def _remove_photos(proposal: Proposal, urls: set[str], at: datetime) -> None:
    numbers = {
        build_url("api_v1.get_photo", token=file.token): number
        for number, file in photo_queries.list_photos(proposal.id)
    }
    if urls - numbers.keys():
        reject_fields({"remove_photos": ["Not a photo of this proposal."]})
    for url in sorted(urls):
        remove_photo(get_actor(), proposal, numbers[url], at)


@v1.post("/proposals/<code>/withdraw")
@allow("proposal.withdraw")
@require_token("manage")
@v1.response(204)
def withdraw_proposal(code: str) -> None:
    """Withdraw a proposal before it is on the ballot. This is public and cannot be undone, so ask first."""
    proposal = _get_own_proposal(code)
    write_once(lambda at: actions.withdraw(get_actor(), proposal, at), creates=True)


@v1.post("/proposals/<code>/appeal")
@allow("proposal.appeal")
@require_token("manage")
@v1.arguments(NewAppeal)
@v1.response(204)
def appeal_screening(body: dict[str, Any], code: str) -> None:
    """Appeal, once, against a failed screening or a return at prior review."""
    proposal = _get_own_proposal(code)
    form = AppealForm(**as_submission(body))
    require_valid(form)

    def appeal(at: datetime) -> None:
        screening_actions.appeal(get_actor(), proposal, form.text.data, at)

    write_once(appeal, creates=True)
