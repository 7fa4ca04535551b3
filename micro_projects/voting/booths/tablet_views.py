"""Routes for the booth tablet: code entry, then the ballot pages in a base template with no navigation."""

from __future__ import annotations

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.ballots.forms import BallotForm
from micro_projects.voting.ballots.pages import ChannelContext
from micro_projects.voting.blueprint import bp
from micro_projects.voting.codes import views as code_views
from micro_projects.voting.codes.forms import BoothCode
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.codes.pages import build_private_response, set_no_referrer
from micro_projects.voting.codes.queries import find_named_checkin
from micro_projects.voting.codes.views import CodeBallotContext
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.queries import VoterStatus
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.optimistic_lock import is_unchanged, record_version
from micro_projects.web.remembered_phone import mark_as_shared
from micro_projects.web.secret_flash import clear_secret
lazy from micro_projects.voting.booths import queries as booth_queries
lazy from micro_projects.voting.codes import rules as code_rules
lazy from micro_projects.voting.codes import ticket as code_ticket
lazy from micro_projects.voting.codes import validation as code_validation
lazy from micro_projects.voting.codes.rules import VerifiedCode

FRAME = "voting/booths/booth_frame.html"


@bp.get("/booth/<token>")
@allow("ballot.cast_by_code")
def tablet(token: str) -> ResponseReturnValue:
    """Show the tablet's start page and clear the previous voter's ticket and receipt."""
    return _render_start_page(booth_queries.tablet_or_404(token), BoothCode(formdata=None))


def _render_start_page(shift: BoothShift, form: BoothCode, status: int = 200) -> Response:
    """Render the booth tablet's code entry page, clearing the previous voter's ticket and receipt."""
    round_ = queries.by_id(shift.round_id)
    page = render_template(
        "voting/booths/booth_start.html",
        frame=FRAME,
        round=round_,
        shift=shift,
        title=pages.title_of(round_),
        form=form,
        open=code_rules.accepts_checkins(round_.state, shift, now()),
        void=round_.state == "void",
        over=bool(request.args.get("over")),
        start=_build_start_url(shift),
    )
    clear_secret(_build_cast_url(shift), now())
    response = build_private_response(Response(page, status))
    code_ticket.end(response, _build_start_url(shift))
    mark_as_shared()
    return response


def _build_start_url(shift: BoothShift) -> str:
    return url_for("voting.tablet", token=shift.token)


@bp.post("/booth/<token>")
@allow("ballot.cast_by_code")
def tablet_typed(token: str) -> ResponseReturnValue:
    shift = booth_queries.tablet_or_404(token)
    form = BoothCode()
    if not form.validate():
        return _render_start_page(shift, form, 422)
    try:
        checkin = code_validation.booth(shift, form.code.data)
    except Refused as refused:
        form.code.errors = format_refusal_lines(refused)
        # Do not show the input to the next voter.
        form.code.data = ""
        form.code.raw_data = None
        return _render_start_page(shift, form, refused.refusal.status)
    clear_secret(_build_cast_url(shift), now())
    response = build_private_response(redirect(url_for("voting.tablet_ballot", token=token), 303))
    code_ticket.begin(response, VerifiedCode("booth", checkin.id), _build_start_url(shift), now())
    return response


def _load_ballot_context(token: str, *, is_casting: bool = False) -> CodeBallotContext | None:
    """Return None without a valid code, but a used one may send its ballot again, for the receipt."""
    shift = booth_queries.tablet_or_404(token)
    proof = code_ticket.current("booth", _build_start_url(shift), now())
    checkin, name = find_named_checkin(proof.id) if proof else (None, "")
    if proof is None or checkin is None or (checkin.used and not is_casting) or checkin.shift_id != shift.id:
        return None
    if not is_unchanged(proof.visit):  # A stale page from the previous voter.
        return None
    record_version(proof.visit)
    round_ = queries.by_id(shift.round_id)
    voter = _("投票人：%(name)s", name=name)
    voter_status = code_views.get_blind_status(round_, checkin.entry_id)
    return CodeBallotContext(proof, round_, _build_channel_context(shift, voter_status, voter))


def _build_channel_context(shift: BoothShift, voter_status: VoterStatus, voter: str = "") -> ChannelContext:
    return ChannelContext(
        choose=url_for("voting.tablet_step", token=shift.token),
        cast=_build_cast_url(shift),
        leave=_build_start_url(shift),
        deny=url_for("voting.tablet_deny", token=shift.token),
        mine=voter_status,
        voter=voter,
        frame=FRAME,
    )


def _build_cast_url(shift: BoothShift) -> str:
    return url_for("voting.tablet_cast", token=shift.token)


def _redirect_timed_out(token: str) -> Response:
    """Redirect to the start page with a time-out message; an error page would offer links out of the booth."""
    return build_private_response(redirect(url_for("voting.tablet", token=token, over=1), 303))


@bp.get("/booth/<token>/ballot")
@allow("ballot.cast_by_code")
def tablet_ballot(token: str) -> ResponseReturnValue:
    context = _load_ballot_context(token)
    if context is None:
        return _redirect_timed_out(token)
    return set_no_referrer(ballot_pages.render_ballot(context.round, BallotForm(formdata=None), context.way))


@bp.post("/booth/<token>/ballot")
@allow("ballot.cast_by_code")
def tablet_step(token: str) -> ResponseReturnValue:
    """Filter, compare or review the choices on the tablet. Writes nothing."""
    context = _load_ballot_context(token)
    return (
        _redirect_timed_out(token)
        if context is None
        else set_no_referrer(ballot_pages.handle_ballot_step(context.round, BallotForm(), context.way))
    )


@bp.post("/booth/<token>/cast")
@allow("ballot.cast_by_code")
def tablet_cast(token: str) -> ResponseReturnValue:
    """Cast the tablet's ballot, using up the one-time code."""
    context = _load_ballot_context(token, is_casting="change" not in request.form)
    return _redirect_timed_out(token) if context is None else code_views.cast(context, context.way.leave)


@bp.post("/booth/<token>/not-voted")
@allow("ballot.cast_by_code")
def tablet_deny(token: str) -> ResponseReturnValue:
    """Record "I have not voted" for the voter at the tablet."""
    context = _load_ballot_context(token)
    return _redirect_timed_out(token) if context is None else code_views.deny(context)


@bp.get("/booth/<token>/cast")
@allow("ballot.cast_by_code")
def tablet_was_cast(token: str) -> ResponseReturnValue:
    """Show the receipt on the tablet, to be printed or copied before the next voter."""
    return code_views.was_cast(
        _build_channel_context(booth_queries.tablet_or_404(token), VoterStatus(True, "booth"))
    )
