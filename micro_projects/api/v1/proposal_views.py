"""Read, submit and support proposals."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import Any

from flask import abort
from flask_babel import gettext as _
from marshmallow import Schema, fields
from marshmallow.validate import Length, Range

from micro_projects.api.authentication import get_private_reader, has_scope, require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import SIMILAR_UNSEEN, reject_fields
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import BatchQuery, build_page, define_page
from micro_projects.api.v1.proposal_outcomes import ProposalOutcomes, load_outcomes
from micro_projects.api.v1.schemas import (
    MICRODEGREES,
    Body,
    Choice,
    Code,
    Created,
    Event,
    Notes,
    PageUrl,
    PhotoUrl,
    Position,
    Reference,
    build_url,
    describe,
    describe_optional,
    describe_text,
    read_position,
)
from micro_projects.api.v1.uploads import UploadId, load_photos
from micro_projects.api.validation import as_submission, require_valid
from micro_projects.community.inbox.queries import list_follows
from micro_projects.community.places.coordinates import convert_to_gcj02
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.objections import holds
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.locations.actions import set_point
from micro_projects.proposals.locations.rules import Location
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.photos import rules as photo_rules
from micro_projects.proposals.photos.actions import add_photo
from micro_projects.proposals.prior_review.rules import RESULTS
from micro_projects.proposals.proposal import (
    actions,
    deferrals,
    display,
    page_queries,
    redacted_text,
    rules,
)
from micro_projects.proposals.proposal.forms import DraftForm
from micro_projects.proposals.proposal.machine import STATES
from micro_projects.proposals.proposal.models import ProposalVersion
from micro_projects.proposals.proposal.status_labels import STEPS, get_state_label
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, Text
from micro_projects.proposals.similar.queries import similar
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import build_problem
from micro_projects.web.optimistic_lock import CHANGED

MAX_ESTIMATE_FEN = 10**10


def _label_state(row: dict[str, Any]) -> str:
    """Return the state as the pages name it, which tells a return at prior review from a failed screening."""
    label = get_state_label(row["state"], row["prior_review"], row["provisional"])
    if row["stopped"]:
        label = STEPS["proposal.stop"]
    return str(_(label))


class ProposalQuery(BatchQuery):
    """Filters for proposals."""

    state = Choice(STATES, **describe("pooled lists the project pool."))
    q = fields.String(validate=Length(max=80), **describe("Part of the title."))


class Proposal(Schema):
    """A proposal in a list."""

    code = fields.String()
    community = fields.String()
    title = fields.String()
    kind = Choice(["", *KINDS], **describe("Empty until staff have filled it in."))
    estimate_fen = fields.Integer(attribute="estimate.fen", **describe("0 until staff have filled it in."))
    supporters = fields.Integer(attribute="seconds")
    by_committee = fields.Boolean(**describe("Made by the residents' committee in its own name."))
    prior_review = Choice(["", "pending", *RESULTS], **describe("A returned proposal is screened_out."))
    version = fields.Integer()
    state = Choice(STATES)
    state_label = fields.Function(_label_state, metadata={"type": "string"})
    submitted_at = fields.DateTime(
        allow_none=True, **describe("When it entered its batch; null in the pool.")
    )
    photo = PhotoUrl(allow_none=True)
    url = PageUrl("proposals.proposal")


ProposalPage = define_page(Proposal)


class ProposalText(Schema):
    """A proposal's text as written."""

    class Meta:
        """The text fields are declared once, for pages and API."""

        include = {name: fields.String() for name in FIELD_SPECS}


class Point(Schema):
    """A position in degrees."""

    longitude = fields.Float()
    latitude = fields.Float()


class ProposalHistory(Schema):
    """What has happened to a proposal."""

    status = fields.String(**describe("Where it stands and who acts next."))
    deferral_reason = fields.String(allow_none=True)
    objections = fields.List(fields.String(), **describe("The open objections that hold it."))
    events = fields.List(fields.Nested(Event), **describe("Oldest first."))


class ProposalDetail(Proposal, ProposalOutcomes):
    """A proposal with its current text and the decisions on it."""

    class Meta:
        """The text fields are declared once, for pages and API."""

        include = {name: fields.String() for name in FIELD_SPECS}

    corrections_url = PageUrl("notices.show_corrections")
    notes = Notes()
    batch = fields.String(allow_none=True, **describe("Null while it waits in the project pool."))
    author = fields.String()
    co_authors = fields.List(fields.String(), **describe("The authors of proposals merged into it."))
    photos = fields.List(PhotoUrl())
    grid = fields.String(allow_none=True)
    position = fields.Nested(Point, allow_none=True, **describe("In WGS 84."))
    position_gcj02 = fields.Nested(Point, allow_none=True, **describe("The same point for WeChat's map."))
    own_text = fields.Nested(
        ProposalText,
        **describe_optional("A hidden or held text. Only for its author, with the records scope."),
    )
    supported = fields.Boolean(**describe_optional("Only with the profile scope."))
    following = fields.Boolean(**describe_optional("Only with the profile scope."))


class NewProposal(Body):
    """A proposal to submit."""

    class Meta:
        """The text fields are declared once, for pages and API."""

        include = {
            name: fields.String(required=spec.needed, **describe_text(spec.most))
            for name, spec in FIELD_SPECS.items()
        }

    batch = Code(**describe("By default, the batch that is accepting proposals in the resident's community."))
    kind = Choice(KINDS)
    estimate_fen = fields.Integer(strict=True, validate=Range(1, MAX_ESTIMATE_FEN))
    photos = fields.List(UploadId(), load_default=list, validate=Length(max=photo_rules.MOST))
    grid = Code()
    position = fields.Nested(Position)
    seen = fields.List(Code(), load_default=list, **describe("The similar proposals shown to the resident."))


class Support(Body):
    """Support for a proposal."""

    version = fields.Integer(strict=True, **describe("The version shown; 409 if the text has changed since."))


@v1.get("/proposals")
@allow("proposal.read")
@v1.arguments(ProposalQuery, location="query")
@v1.response(200, ProposalPage)
def list_proposals(query: dict[str, Any]) -> dict[str, Any]:
    """List proposals, newest first."""
    return build_page(queries.list_proposals(query), query)


@v1.get("/me/proposals")
@allow("api.use")
@require_token("records")
@v1.arguments(ProposalQuery, location="query")
@v1.response(200, ProposalPage)
def list_my_proposals(query: dict[str, Any]) -> dict[str, Any]:
    """List the resident's submitted proposals, newest first."""
    return build_page(queries.list_proposals(query, queries.is_own_proposal(get_actor().id)), query)


@v1.get("/proposals/<code>")
@allow("proposal.read")
@v1.response(200, ProposalDetail)
def get_proposal(code: str) -> dict[str, Any]:
    """Get a proposal.

    A proposal that leaves the project pool gets a new code, to which the old one redirects.
    """
    row = queries.require_one(queries.list_proposals({"code": code}), rules.NO_PROPOSAL)
    actor = get_actor() if has_scope("profile") else None
    page = page_queries.load_proposal_page(code, actor.rolls[0].entry_id if actor and actor.rolls else 0)
    version = require_found(page.version, rules.NO_PROPOSAL)
    text, reason = redacted_text.redact_version_and_reason(version, page.screening)
    row |= load_outcomes(page, reason) | _load_location(row["id"])
    reader = get_private_reader()
    if row["moderation"] and reader and reader.id == page.proposal.author_id and not row["by_committee"]:
        row["own_text"] = _read_own_text(version)
    if actor:
        follows = list_follows(row["id"], actor.id)
        row |= {"supported": page.seconded, "following": bool(follows) and follows[-1].stopped_at is None}
    return {
        **text.columns(),
        **row,
        "batch": page.cycle.code if page.proposal.number else None,
        "author": page.author,
        "co_authors": page.list_co_authors(),
        "photos": [file.token for _id, file in photo_queries.list_photos(row["id"])],
    }


def _read_own_text(version: ProposalVersion) -> Text:
    """Return a hidden or held text for its author. What is also redacted goes to no app."""
    written: dict[str, Any] = {name: mask_queries.read_unhidden(version, name) for name in FIELD_SPECS}
    (redacted,) = redacted_text.list_redacted_strings([version])
    return redacted_text.redact_text(replace(version.words, **written), redacted)


def _load_location(proposal_id: int) -> dict[str, Any]:
    point = location_queries.newest(proposal_id)
    location: dict[str, Any] = {
        "grid": (point.grid or None) if point else None,
        "position": None,
        "position_gcj02": None,
    }
    if point and point.lon is not None and point.lat is not None:
        degrees = point.lon / MICRODEGREES, point.lat / MICRODEGREES
        for name, (lon, lat) in {"position": degrees, "position_gcj02": convert_to_gcj02(*degrees)}.items():
            location[name] = {"longitude": round(lon, 6), "latitude": round(lat, 6)}
    return location


@v1.get("/proposals/<code>/history")
@allow("proposal.read")
@v1.response(200, ProposalHistory)
def get_proposal_history(code: str) -> dict[str, Any]:
    """Get where a proposal stands, and each step that led there."""
    page = page_queries.load_proposal_page(code)
    require(page.proposal.is_public, rules.NO_PROPOSAL)
    events = display.build_timeline(page.proposal)
    deferral = deferrals.explain_deferral(page)
    held = holds.of_subject(page.proposal.id)
    return {
        "status": display.held_sentence(page, held)
        or display.first_sentence(page, display.deadline(page), now(), events),
        "deferral_reason": display.translate_sentence(deferral) if deferral else None,
        "objections": [objection.code for objection in held.objections],
        "events": events,
    }


@v1.post("/proposals")
@allow("proposal.submit")
@require_token("propose")
@v1.arguments(NewProposal)
@v1.response(201, Created)
def submit_proposal(body: dict[str, Any]) -> dict[str, Any]:
    """Submit a proposal; between batches it joins the project pool.

    If similar proposals exist, the answer is 409 and lists them. Show them, then send their codes in seen.
    """
    estimate = Money(body["estimate_fen"]).plain() if "estimate_fen" in body else None
    form = DraftForm(**as_submission(body, estimate=estimate))
    require_valid(form, public=FIELD_SPECS)
    if not form.complete():
        reject_fields(form.errors)
    by = get_actor()
    batch = _choose_batch(body)
    text = form.words()
    location = Location(read_position(body), body.get("grid", ""))

    def submit(at: datetime) -> str:
        """Take the page's steps in one transaction, so that a refusal leaves no draft behind."""
        proposal = actions.draft(by, batch, text, at)
        similar_proposals = similar(batch.place_id, text.title, text.problem, but=proposal.id)
        if any(match.code not in body["seen"] for match in similar_proposals):
            abort(build_problem(SIMILAR_UNSEEN, similar=Reference(many=True).dump(similar_proposals)))
        for photo in load_photos(body["photos"], "photos"):
            add_photo(by, proposal, photo, proposal.title, at)
        if location != Location():
            set_point(by, proposal, location, at)
        actions.show_similar(by, proposal, at)
        actions.submit(by, proposal, at, may_wait=True)
        return proposal.code

    code = write_once(submit, creates=True)
    return {"code": code, "url": build_url("proposals.proposal", code=code)}


def _choose_batch(body: dict[str, Any]) -> Cycle:
    """Return the batch to draft in."""
    if "batch" in body:
        return queries.get_batch(body["batch"])
    return require_found(
        cycle_queries.find_for_new_proposal(get_actor().rolls[0].place_id, now()), rules.CYCLE_CLOSED
    )


@v1.post("/proposals/<code>/support")
@allow("proposal.second")
@require_token("support")
@v1.arguments(Support, required=False)
@v1.response(204)
def support_proposal(body: dict[str, Any], code: str) -> None:
    """Support (second) a proposal."""
    proposal = queries.get_public_proposal(code)

    def support(at: datetime) -> None:
        """Second the version that the resident saw."""
        require(body.get("version", proposal.version) == proposal.version, CHANGED)
        actions.second(get_actor(), proposal, at)

    write_once(support, creates=True)
