"""Cast a ballot. Nothing here stores or returns its choices."""

from __future__ import annotations

import secrets
from datetime import datetime
from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import reject_fields
from micro_projects.api.idempotency import get_key, hash_with_token, write_once
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Code,
    describe,
    describe_text,
)
from micro_projects.kernel.text import clean_line
from micro_projects.voting.ballots.forms import WORD, BallotPageState, SubmittedBallot
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import actions, casting, casting_queries, rules
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor


class NewBallot(Body):
    """A resident's choices."""

    choices = fields.List(Code(), required=True, **describe("Project codes; on a ranked ballot, best first."))
    points = fields.List(
        fields.Integer(strict=True), load_default=list, **describe("On a points ballot, one for each choice.")
    )
    word = fields.String(load_default="", **describe_text(WORD, "The voter's check word."))


class Receipt(Schema):
    """The confirmation of a ballot."""

    receipt = fields.String(
        allow_none=True,
        **describe("Null if the round gives none, or has closed."),
    )


class VoterStatus(Schema):
    """Whether a resident may vote and has voted."""

    eligible = fields.Boolean(attribute="voter")
    channel = Choice(rules.CHANNELS, allow_none=True, **describe("How they voted; null if they have not."))


@v1.get("/rounds/<code>/ballot")
@allow("ballot.cast")
@require_token("vote")
@v1.response(200, VoterStatus)
def get_voter_status(code: str) -> casting_queries.VoterStatus:
    """Get whether the resident has voted, never how."""
    return round_queries.get_voter_status(round_queries.round_or_404(code).id, get_actor().id)


@v1.post("/rounds/<code>/ballot")
@allow("ballot.cast")
@require_token("vote")
@v1.arguments(NewBallot)
@v1.response(200, Receipt)
def cast_ballot(body: dict[str, Any], code: str) -> dict[str, Any]:
    """Cast the resident's ballot. It is final: any later one is refused with `already_voted`.

    Send an Idempotency-Key, so that a retry returns the same receipt. Choices are not stored with the key.
    """
    by = get_actor()
    round_ = round_queries.round_or_404(code)
    if body["points"] and round_.form != "points":
        reject_fields({"points": ["Only a points ballot takes points."]})
    ballot = Ballot(tuple(body["choices"]), tuple(body["points"]))
    word = SubmittedBallot(BallotPageState(), (), clean_line(body["word"])).own_word()
    # After the count a receipt reveals the choices, so it is derived again for a retry instead of being stored.
    # Mixing in the token keeps it secret even if the app's keys are guessable.
    sheet = hash_with_token("receipt", get_key() or secrets.token_hex()).hex()

    def cast(at: datetime) -> None:
        actions.cast(by, round_, ballot, word, at, sheet=sheet)

    write_once(cast, secret=True, shared=True)
    entry_id = round_queries.voter_of(round_.id, by.id) if round_.state == "open" else None
    receipt = casting.derive_receipt(round_, entry_id, word, sheet) if entry_id else None
    return {"receipt": receipt.code if receipt else None}


@v1.post("/rounds/<code>/missing-ballot")
@allow("ballot.cast")
@require_token("vote")
@v1.response(204)
def report_missing_ballot(code: str) -> None:
    """Say that the resident has not voted, although a ballot is recorded in their name.

    Offer it after `already_voted`, until closing. After the count, the vote check asks the voter about it.
    """
    round_ = round_queries.round_or_404(code)
    write_once(lambda at: actions.deny_voting(get_actor(), round_, at))
