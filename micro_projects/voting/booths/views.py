"""Workers' routes for booths: announce a shift, check voters in, close a shift early."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.hostnames import readable
from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.ballots import pages as ballot_pages
from micro_projects.voting.blueprint import bp
from micro_projects.voting.codes import pages as code_pages
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes.forms import FindVoter, OpenShift
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.codes.queries import Voter
from micro_projects.voting.rounds import enrolment, pages, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.pdf.render import draw_qr_code
from micro_projects.web.preview import publish
from micro_projects.web.secret_flash import read_secret, store_secret
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.booths import actions
lazy from micro_projects.voting.booths import queries as booth_queries
lazy from micro_projects.voting.booths.actions import CheckedIn
lazy from micro_projects.voting.codes import printing as code_printing
lazy from micro_projects.voting.codes import rules as code_rules


@bp.get("/rounds/<code>/booths")
@allow("booth.open")
def booths(code: str) -> ResponseReturnValue:
    return _render_shifts(_require_booth_round(code), OpenShift(formdata=None))


def _require_booth_round(code: str) -> Round:
    round_ = queries.round_or_404(code)
    permit(get_actor(), "booth.check_in", round_.place_id, round_.path)
    require("booth" in round_.channels.split() and not round_.without_vote, code_rules.NO_BOOTHS)
    return round_


def _render_shifts(
    round_: Round, form: OpenShift, refused: Refused | None = None, status: int = 200
) -> ResponseReturnValue:
    closes = get_closing_time(round_, now())
    page = render_template(
        "voting/booths/booth_list.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        at=now(),
        shifts=booth_queries.shifts(round_.id),
        counts=code_queries.count_codes(round_.id, now()),
        form=form,
        closes=closes,
        owed=seems_closed(round_, now()),
        may_open=code_rules.before_closing(round_.state, closes, now()),
        extra=format_refusal_lines(refused),
    )
    return page, refused.refusal.status if refused else status


@bp.post("/rounds/<code>/booths")
@allow("booth.open")
def open_booth(code: str) -> ResponseReturnValue:
    round_ = _require_booth_round(code)
    form = OpenShift()
    by = get_actor()
    return handle_form(
        form,
        lambda at: actions.open_shift(
            by, round_, form.venue.data, _to_local_time(form.starts.data), _to_local_time(form.ends.data), at
        ),
        lambda refused: _render_shifts(round_, form, refused),
        lambda shift: url_for("voting.booth_shift", code=code, number=shift.number),
        within=publish,
    )


def _to_local_time(naive: datetime) -> datetime:
    return naive.replace(tzinfo=ZONE)


@bp.get("/rounds/<code>/booths/<int:number>")
@allow("booth.check_in")
def booth_shift(code: str, number: int) -> ResponseReturnValue:
    round_ = _require_booth_round(code)
    return _render_shift(
        round_, booth_queries.shift_or_404(round_.id, number), FindVoter(formdata=None), None
    )


def _render_shift(
    round_: Round,
    shift: BoothShift,
    form: FindVoter,
    voters: Sequence[Voter] | None,
    checked_in: CheckedIn | None = None,
    refused: Refused | None = None,
) -> Response:
    tablet_url = code_printing.build_absolute_url(url_for("voting.tablet", token=shift.token))
    return code_pages.render_voter_search(
        "voting/booths/booth_shift.html",
        round_,
        form,
        voters,
        refused,
        shift=shift,
        open=code_rules.accepts_checkins(round_.state, shift, now()),
        over=shift.closed_at is not None or now() >= shift.ends_at or round_.state == "void",
        busy=booth_queries.count_checkins(shift.id, now()),
        tablet=readable(tablet_url),
        square=draw_qr_code(tablet_url),
        given=checked_in,
    )


@bp.post("/rounds/<code>/booths/<int:number>/find")
@allow("booth.check_in")
def find_at_booth(code: str, number: int) -> ResponseReturnValue:
    """Search for a voter by ID number or household. Uses POST so that neither appears in a URL."""
    round_ = _require_booth_round(code)
    form = FindVoter()
    shift = booth_queries.shift_or_404(round_.id, number)
    enrolment.require_whole(round_)
    return _render_shift(round_, shift, form, code_pages.search_voters(round_.id, form))


@bp.post("/rounds/<code>/booths/<int:number>/check-in")
@allow("booth.check_in")
def check_in(code: str, number: int) -> ResponseReturnValue:
    round_ = _require_booth_round(code)
    by = get_actor()
    shift = booth_queries.shift_or_404(round_.id, number)
    code_url = url_for("voting.given_code", code=code, number=number)

    def check_in_voter(at: datetime) -> CheckedIn:
        recipient = code_queries.recipient(round_.id, request.form.get("entry", ""))
        return actions.check_in(by, round_, shift, recipient.entry_id, at)

    def show_code(checked_in: CheckedIn) -> Response:
        redirect_url = store_secret(code_url, [checked_in.code, checked_in.expires_at.isoformat()], now())
        return ballot_pages.build_uncached_response(redirect(redirect_url, 303))

    return handle_form(
        None,
        check_in_voter,
        lambda refused: _render_shift(round_, shift, FindVoter(formdata=None), None, refused=refused),
        show_code,
        within=begin_write,
    )


@bp.get("/rounds/<code>/booths/<int:number>/check-in")
@allow("booth.check_in")
def given_code(code: str, number: int) -> ResponseReturnValue:
    """Show the one-time code just issued; redirect to the shift's page once the session no longer holds it."""
    round_ = _require_booth_round(code)
    shift = booth_queries.shift_or_404(round_.id, number)
    stored = read_secret(url_for("voting.given_code", code=code, number=number), now())
    if stored is None:
        return redirect(url_for("voting.booth_shift", code=code, number=number), 303)
    checked_in = CheckedIn(stored[0], datetime.fromisoformat(stored[1]))
    return _render_shift(round_, shift, FindVoter(formdata=None), None, checked_in)


@bp.post("/rounds/<code>/booths/<int:number>/close")
@allow("booth.close")
def close_booth(code: str, number: int) -> ResponseReturnValue:
    round_ = _require_booth_round(code)
    by = get_actor()
    shift = booth_queries.shift_or_404(round_.id, number)
    with publish() as at:
        actions.close_shift(by, round_, shift, at)
    return redirect(url_for("voting.booth_shift", code=code, number=number), 303)
