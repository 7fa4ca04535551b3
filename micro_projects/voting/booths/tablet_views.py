"""Routes for the booth tablet: code entry, then the ballot pages in a base template with no navigation."""

from __future__ import annotations

from typing import Any

from flask import Response, redirect, render_template, request, url_for

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.ballots.forms import BallotForm
from micro_projects.voting.ballots.pages import Way
from micro_projects.voting.blueprint import bp
from micro_projects.voting.booths import queries as booth_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes import ticket as code_ticket
from micro_projects.voting.codes import typing as code_typing
from micro_projects.voting.codes import views as code_views
from micro_projects.voting.codes.forms import BoothCode
from micro_projects.voting.codes.models import BoothCheckin, BoothShift
from micro_projects.voting.codes.pages import private, unkept
from micro_projects.voting.codes.rules import Proof
from micro_projects.voting.codes.views import Shown
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.queries import Mine
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.optimistic_lock import is_unchanged, record_version
from micro_projects.web.secret_flash import take_back

FRAME = "voting/booths/booth_frame.html"


@bp.get("/booth/<token>")
@allow("ballot.cast_by_code")
def tablet(token: str) -> Any:
    """Show the tablet's start page and clear the previous voter's ticket and receipt."""
    return _start(booth_queries.tablet_or_404(token), BoothCode(formdata=None))


def _start(shift: BoothShift, form: BoothCode, status: int = 200) -> Response:
    """Render the booth tablet's code entry page, clearing the previous voter's ticket and receipt."""
    round_ = queries.by_id(shift.round_id)
    page = render_template(
        "voting/booths/booth_start.html",
        frame=FRAME,
        round=round_,
        shift=shift,
        title=pages.title_of(round_),
        form=form,
        open=code_rules.receives(round_.state, shift, now()),
        void=round_.state == "void",
        over=bool(request.args.get("over")),
        start=_home(shift),
    )
    take_back(_cast(shift), now())
    response = unkept(Response(page, status))
    code_ticket.end(response, _home(shift))
    return response


def _home(shift: BoothShift) -> str:
    """Return the URL of the booth tablet's start page."""
    return url_for("voting.tablet", token=shift.token)


@bp.post("/booth/<token>")
@allow("ballot.cast_by_code")
def tablet_typed(token: str) -> Any:
    """Check the one-time code typed on the tablet and, if it is valid, redirect to the ballot."""
    shift, form = booth_queries.tablet_or_404(token), BoothCode()
    if not form.validate():
        return _start(shift, form, 422)
    try:
        checkin = code_typing.booth(shift, form.code.data)
    except Refused as refused:
        form.code.errors = format_refusal_lines(refused)
        form.code.data, form.code.raw_data = "", None  # Do not show the input to the next voter.
        return _start(shift, form, refused.refusal.status)
    take_back(_cast(shift), now())
    response = unkept(redirect(url_for("voting.tablet_ballot", token=token), 303))
    code_ticket.begin(response, Proof("booth", checkin.id), _home(shift), now())
    return response


def _shown(token: str) -> Shown | None:
    """Return the ballot context for this tablet request, or None if no code was typed or it has expired or been
    used.
    """
    shift = booth_queries.tablet_or_404(token)
    proof = code_ticket.current("booth", _home(shift), now())
    checkin = db.session.get(BoothCheckin, proof.id) if proof else None
    if proof is None or checkin is None or checkin.used or checkin.shift_id != shift.id:
        return None
    if not is_unchanged(proof.id):  # A stale page from the previous voter.
        return None
    record_version(proof.id)
    round_ = queries.by_id(shift.round_id)
    return Shown(proof, round_, _way(shift, queries.mine(round_.id, checkin.entry_id)))


def _way(shift: BoothShift, voter_status: Mine) -> Way:
    """Return the navigation URLs and base template for voting on the booth tablet."""
    return Way(
        choose=url_for("voting.tablet_step", token=shift.token),
        cast=_cast(shift),
        leave=_home(shift),
        mine=voter_status,
        frame=FRAME,
    )


def _cast(shift: BoothShift) -> str:
    """Return the URL at which the booth tablet casts a ballot."""
    return url_for("voting.tablet_cast", token=shift.token)


def _over(token: str) -> Response:
    """Redirect to the start page with a time-out message; an error page would offer links out of the booth."""
    return unkept(redirect(url_for("voting.tablet", token=token, over=1), 303))


@bp.get("/booth/<token>/ballot")
@allow("ballot.cast_by_code")
def tablet_ballot(token: str) -> Any:
    """Show an empty ballot on the tablet."""
    context = _shown(token)
    if context is None:
        return _over(token)
    return private(ballot_pages.choosing(context.round, BallotForm(formdata=None), context.way))


@bp.post("/booth/<token>/ballot")
@allow("ballot.cast_by_code")
def tablet_step(token: str) -> Any:
    """Filter, compare or review the choices on the tablet. Writes nothing."""
    context = _shown(token)
    return (
        _over(token)
        if context is None
        else private(ballot_pages.step(context.round, BallotForm(), context.way))
    )


@bp.post("/booth/<token>/cast")
@allow("ballot.cast_by_code")
def tablet_cast(token: str) -> Any:
    """Cast the tablet's ballot, using up the one-time code."""
    context = _shown(token)
    return _over(token) if context is None else code_views.cast(context, context.way.leave)


@bp.get("/booth/<token>/cast")
@allow("ballot.cast_by_code")
def tablet_was_cast(token: str) -> Any:
    """Show the receipt on the tablet, to be printed or copied before the next voter."""
    return code_views.was_cast(_way(booth_queries.tablet_or_404(token), Mine(True, "booth")))
