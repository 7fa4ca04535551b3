"""Ballot routes for signed-in voters: choose, review, cast and confirm. The pages are rendered by `pages`."""

from __future__ import annotations

from dataclasses import replace

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people.sign_in import phones, sessions
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.ballots import receipt_store
from micro_projects.voting.ballots.forms import BallotForm, SubmittedBallot
from micro_projects.voting.ballots.pages import ChannelContext
from micro_projects.voting.ballots.result_time import describe_result_time
from micro_projects.voting.blueprint import bp
from micro_projects.voting.rounds import actions, pages, queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import VoterStatus
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.group_commit import write_in_group
from micro_projects.web.transactions import begin_write


def _build_channel_context(round_: Round) -> ChannelContext:
    voter_status = queries.get_voter_status(round_.id, get_actor().id)
    return replace(
        _build_ballot_urls(round_),
        mine=voter_status,
        crumbs=pages.breadcrumbs(round_),
        voter_key=f"person {get_actor().id}",
    )


def _build_ballot_urls(round_: Round) -> ChannelContext:
    """Return the ballot pages' URLs for a signed-in voter who has just cast, without querying their status."""
    return ChannelContext(
        choose=url_for("voting.review", code=round_.code),
        cast=url_for("voting.cast", code=round_.code),
        leave=url_for("voting.round", code=round_.code),
        deny=url_for("voting.deny", code=round_.code),
        mine=VoterStatus(True, "web"),
        channel="web",
    )


@bp.get("/rounds/<code>/vote")
@allow("ballot.cast")
def vote(code: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    return ballot_pages.render_ballot(round_, BallotForm(formdata=None), _build_channel_context(round_))


@bp.post("/rounds/<code>/vote")
@allow("ballot.cast")
def review(code: str) -> ResponseReturnValue:
    """Filter, compare or review the submitted choices. Writes nothing."""
    round_ = queries.round_or_404(code)
    return ballot_pages.handle_ballot_step(round_, BallotForm(), _build_channel_context(round_))


def _cast_ballot(code: str, submission: SubmittedBallot, by: Actor, token: str = "") -> Response:
    word = submission.own_word()
    receipt, at = write_in_group(
        actions.BallotSubmission(by, code, submission.ballot, word, submission.page.sheet, token),
        actions.cast_all,
    )
    return ballot_pages.redirect_to_receipt(code, url_for("voting.cast", code=code), receipt, word, at)


def _try_fast_cast(code: str) -> Response | None:
    """Try to cast a signed-in voter's ballot on the fast path, where a batch of voters shares one transaction.

    Returns the receipt response, or None, leaving the request to the ordinary view, if the voter is not signed in,
    wants to change the ballot or is refused.
    """
    submission = SubmittedBallot.of(request.form)
    identity = sessions.read_unverified_user_id()
    if identity is None or submission.change:
        return None
    person_id, token = identity
    try:
        return _cast_ballot(code, submission, Actor(person_id, "", (), ()), token)
    except Refused:
        return None


@bp.post("/rounds/<code>/ballot")
@allow("ballot.cast", first=_try_fast_cast)
def cast(code: str) -> ResponseReturnValue:
    submission = SubmittedBallot.of(request.form)
    if submission.change:
        round_ = queries.round_or_404(code)
        return ballot_pages.render_ballot(round_, BallotForm(), _build_channel_context(round_))
    try:
        return _cast_ballot(code, submission, get_actor())
    except Refused as refused:
        round_ = queries.round_or_404(code)
        return ballot_pages.render_refused_ballot(
            round_, BallotForm(), _build_channel_context(round_), refused
        )


@bp.get("/rounds/<code>/ballot")
@allow("ballot.cast")
def was_cast(code: str) -> ResponseReturnValue:
    """Show the receipt of the ballot just cast, but not after closing, when it could reveal the choices."""
    round_ = queries.round_or_404(code)
    context = _build_ballot_urls(round_)
    receipt = receipt_store.load_receipt(context.cast, now(), None)
    if receipt is None or round_.state != "open":
        return ballot_pages.build_uncached_response(redirect(url_for("voting.recorded", code=code), 303))
    if any(member.person_id != get_actor().id for member in phones.load_phone().members):
        context = replace(context, finish=url_for("voting.finish_voting", code=code))
    return ballot_pages.render_receipt(round_, context, receipt)


@bp.post("/rounds/<code>/done")
@allow("ballot.cast")
def finish_voting(code: str) -> ResponseReturnValue:
    """Take the receipt off a phone that others use too."""
    return sessions.put_secrets_away(url_for("voting.round", code=queries.round_or_404(code).code))


@bp.post("/rounds/<code>/not-voted")
@allow("ballot.cast")
def deny(code: str) -> ResponseReturnValue:
    """Record "I have not voted"."""
    round_ = queries.round_or_404(code)
    with begin_write() as at:
        actions.deny_voting(get_actor(), round_, at)
    return redirect(url_for("voting.recorded", code=code), 303)


@bp.app_template_global()
def get_denial_state(round_: Round) -> str:
    """Return ``made`` if the signed-in voter has said "I have not voted", ``offered`` if they can, else "".

    It is offered even in the session that cast the ballot, because somebody else may have been holding the phone.
    """
    voter = queries.get_voter_status(round_.id, get_actor().id)
    if voter.entry_id is None or voter.channel is None:
        return ""
    if queries.is_ballot_missing(round_.id, voter.entry_id):
        return "made"
    return "offered" if round_.takes_ballots(now()) else ""


@bp.get("/rounds/<code>/recorded")
@allow("ballot.cast")
def recorded(code: str) -> ResponseReturnValue:
    """Show whether a ballot is recorded in the voter's name, never its content."""
    round_ = queries.round_or_404(code)
    voter_status = queries.get_voter_status(round_.id, get_actor().id)
    receipt = receipt_store.load_receipt(_build_ballot_urls(round_).cast, now(), None)
    page = render_template(
        "voting/ballots/recorded.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        mine=voter_status,
        open=round_.takes_ballots(now()),
        barred=not round_.on_web,
        receipt=bool(receipt and receipt.code and round_.state == "open"),
        channel=_(rules.CHANNELS[voter_status.channel]) if voter_status.channel else "",
    )
    return ballot_pages.build_uncached_response(page)


bp.add_app_template_global(describe_result_time)
