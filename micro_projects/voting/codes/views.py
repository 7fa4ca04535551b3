"""Routes for voting with a letter code, without an account: code entry, then the shared ballot pages."""

from __future__ import annotations

from typing import NamedTuple

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.inbox.disputes.readers import forget_letter_holder
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.ballots import receipt_store
from micro_projects.voting.ballots.forms import BallotForm
from micro_projects.voting.ballots.pages import ChannelContext
from micro_projects.voting.blueprint import bp
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes.forms import LetterCode
from micro_projects.voting.codes.models import VotingCode
from micro_projects.voting.codes.pages import build_private_response, set_no_referrer
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import VoterStatus
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.logout_marker import end_turn
from micro_projects.web.optimistic_lock import is_unchanged, record_version
from micro_projects.web.secret_flash import clear_secret
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.codes import actions, rules, ticket, validation
lazy from micro_projects.voting.codes.rules import VerifiedCode

PATH = "/vote"


@bp.get(PATH)
@allow("ballot.cast_by_code")
def code_start() -> ResponseReturnValue:
    """Show the page for typing a voting code.

    The letter's QR code passes the code in the URL fragment, which is not sent to the server.
    """
    forget_letter_holder()
    return _render_code_form(LetterCode(formdata=None))


@bp.post(PATH)
@allow("ballot.cast_by_code")
def code_typed() -> ResponseReturnValue:
    forget_letter_holder()
    form = LetterCode()
    if not form.validate():
        return _render_code_form(form, 422)
    try:
        letter = validation.letter(form.code.data, request.remote_addr or "")
    except Refused as refused:
        form.code.errors = format_refusal_lines(refused)
        return _render_code_form(form, refused.refusal.status)
    return to_ballot(letter)


def to_ballot(letter: VotingCode) -> Response:
    """Set the admission cookie and clear the previous voter's receipt before redirecting."""
    _clear_receipt()
    response = build_private_response(redirect(url_for("voting.code_ballot"), 303))
    ticket.begin(response, VerifiedCode("letter_code", letter.id), PATH, now())
    return response


def _clear_receipt() -> None:
    """End the last voter's turn, if they left a receipt."""
    if clear_secret(url_for("voting.code_cast"), now()):
        end_turn()


def _render_code_form(form: LetterCode, status: int = 200) -> Response:
    """Render the page for entering a letter's voting code, clearing the previous voter's ticket and receipt."""
    _clear_receipt()
    response = build_private_response(Response(render_template("voting/code_start.html", form=form), status))
    ticket.end(response, PATH)
    return response


class CodeBallotContext(NamedTuple):
    proof: VerifiedCode
    round: Round
    way: ChannelContext


def _load_ballot_context() -> CodeBallotContext:
    """Return the verified code, round and page URLs, if the admission cookie is valid for the letter."""
    proof = require_found(ticket.current("letter_code", PATH, now()), rules.TICKET_OVER)
    require(is_unchanged(proof.visit), rules.OTHER_LETTER)
    record_version(proof.visit)
    letter = db.session.get_one(VotingCode, proof.id)
    round_ = queries.by_id(letter.round_id)
    voter_text = _describe_voter(round_, code_queries.public_name_of(letter.entry_id))
    return CodeBallotContext(
        proof,
        round_,
        _build_channel_context(get_blind_status(round_, letter.entry_id), voter_text, f"letter {letter.id}"),
    )


def get_blind_status(round_: Round, entry_id: int) -> VoterStatus:
    """Return a voter's status as a code's holder may see it: a used code looks like an unused one until it is cast."""
    return queries.get_entry_status(round_.id, entry_id)._replace(channel=None)


def _build_channel_context(voter_status: VoterStatus, voter: str = "", voter_key: str = "") -> ChannelContext:
    return ChannelContext(
        choose=url_for("voting.code_step"),
        cast=url_for("voting.code_cast"),
        leave=url_for("voting.code_start"),
        deny=url_for("voting.code_deny"),
        mine=voter_status,
        voter=voter,
        voter_key=voter_key,
    )


def _describe_voter(round_: Round, name: str) -> str:
    """Return the sentence naming the letter's voter; more explicit if someone is signed in."""
    if round_.unit == "household":
        return str(
            _("这是%(name)s一家的选票。每户一票，任何家庭成员都可投票。请仅使用自家的投票信。", name=name)
        )
    actor = get_actor_or_none()
    if actor is None:
        return str(_("投票人：%(name)s（投票信上的居民）", name=name))
    return str(
        _(
            "这是%(name)s的选票，凭投票信投出，与您登录的账号（%(me)s）无关。请仅使用本人的投票信。",
            name=name,
            me=actor.name,
        )
    )


@bp.get(f"{PATH}/ballot")
@allow("ballot.cast_by_code")
def code_ballot() -> ResponseReturnValue:
    if ticket.current("letter_code", PATH, now()) is None:
        return redirect(url_for("voting.code_start"), 303)
    context = _load_ballot_context()
    return set_no_referrer(ballot_pages.render_ballot(context.round, BallotForm(formdata=None), context.way))


@bp.post(f"{PATH}/ballot")
@allow("ballot.cast_by_code")
def code_step() -> ResponseReturnValue:
    """Filter, compare or review the submitted choices. Writes nothing."""
    context = _load_ballot_context()
    return set_no_referrer(ballot_pages.handle_ballot_step(context.round, BallotForm(), context.way))


@bp.post(f"{PATH}/cast")
@allow("ballot.cast_by_code")
def code_cast() -> ResponseReturnValue:
    return cast(_load_ballot_context(), PATH)


@bp.post(f"{PATH}/not-voted")
@allow("ballot.cast_by_code")
def code_deny() -> ResponseReturnValue:
    """Record "I have not voted" for a letter's voter."""
    return deny(_load_ballot_context())


@bp.get(f"{PATH}/cast")
@allow("ballot.cast_by_code")
def code_was_cast() -> ResponseReturnValue:
    """Show the receipt; redirect to code entry once it has expired or another code was typed."""
    return was_cast(_build_channel_context(VoterStatus(True, "letter_code")))


def cast(at: CodeBallotContext, start: str) -> Response:
    """Cast the submitted ballot of a voter identified by a voting code, delete their admission cookie at path
    `start` and respond with the receipt.

    Renders the ballot again if the voter asked to change it or casting is refused.
    """
    form = BallotForm()
    if form.change.data:
        return set_no_referrer(ballot_pages.render_ballot(at.round, form, at.way))
    try:
        ballot = form.ballot(at.round.form)
        word = form.own_word()
        with begin_write(shared=True) as cast_at:
            receipt = actions.cast_by_code(
                actions.VISITOR, at.proof, at.round, ballot, word, cast_at, sheet=form.page.data.sheet
            )
    except Refused as refused:
        return set_no_referrer(ballot_pages.render_refused_ballot(at.round, form, at.way, refused))
    response = set_no_referrer(ballot_pages.cast(at.round, at.way, receipt, word, cast_at))
    ticket.end(response, start)
    return response


def deny(at: CodeBallotContext) -> Response:
    """Record "I have not voted" for a code's voter, and return to code entry, which confirms it."""
    with begin_write() as denied_at:
        actions.deny_by_code(actions.VISITOR, at.proof, at.round, denied_at)
    return build_private_response(redirect(f"{at.way.leave}?denied=1", 303))


def was_cast(way: ChannelContext) -> Response:
    receipt = receipt_store.load_receipt(way.cast, now())
    if receipt is None:
        return build_private_response(redirect(way.leave, 303))
    return set_no_referrer(ballot_pages.render_receipt(queries.round_or_404(receipt.round), way, receipt))
