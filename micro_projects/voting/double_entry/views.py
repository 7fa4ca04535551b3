"""Routes for entering paper ballots by keyboard, settling differences, and declaring entry complete."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import redirect, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.blueprint import bp
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.paper import rules as paper_rules
from micro_projects.voting.paper.forms import EntryForm, FinishForm, SettleForm
from micro_projects.voting.paper.models import PaperEntry, PaperSettlement
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.double_entry import actions
lazy from micro_projects.voting.paper import marks as paper_marks
lazy from micro_projects.voting.paper import numbers as paper_numbers
lazy from micro_projects.voting.paper import queries as paper_queries
lazy from micro_projects.voting.paper.marks import Marks
lazy from micro_projects.voting.paper.pages import format_marks, has_permission, page, round_for

UNDO = "-"
"""Typed in place of a serial to undo the latest entry."""
SHOWN = 8
"""How many of the worker's latest entries the page shows."""


def _parse_marks(round_: Round, text: str) -> Marks:
    return paper_marks.read(text, queries.terms(round_), double_entry_queries.numbers(round_.id))


def _format_readings(round_: Round, rows: Sequence[PaperEntry | PaperSettlement]) -> list[str]:
    numbers = {code: number for number, code in double_entry_queries.numbers(round_.id).items()}
    return [format_marks(Marks(row.content, row.reason), numbers) for row in rows]


@bp.get("/rounds/<code>/paper/entry")
@allow("paper.enter")
def paper_entry(code: str) -> ResponseReturnValue:
    return _render_entry_form(round_for(code, "paper.enter"), EntryForm(formdata=None), None)


@bp.post("/rounds/<code>/paper/entry")
@allow("paper.enter")
def paper_enter(code: str) -> ResponseReturnValue:
    """Enter one paper ballot; a minus sign in place of the serial undoes the latest entry."""
    round_ = round_for(code, "paper.enter")
    form = EntryForm()
    typed_serial = (form.serial.data or "").strip()

    def enter_ballot(at: datetime) -> str:
        if typed_serial in (UNDO, "－", "—"):
            _undo_latest_entry(round_, at)
            return "undone"
        serial = paper_numbers.read_serial(typed_serial)
        require(
            double_entry_queries.serial(round_.id, serial), paper_rules.NO_SERIAL, serial=typed_serial[:40]
        )
        actions.enter(get_actor(), round_, serial, _parse_marks(round_, form.marks.data or ""), at)
        return "entered"

    return handle_form(
        None,
        enter_ballot,
        lambda refused: _render_entry_form(round_, form, refused),
        lambda outcome: url_for("voting.paper_entry", code=code, done=outcome),
        within=begin_write,
    )


def _render_entry_form(round_: Round, form: EntryForm, refused: Refused | None) -> ResponseReturnValue:
    entry_pass = double_entry_queries.open_pass(round_.id, get_actor().id)
    latest_entries = (
        list(double_entry_queries.list_latest_entries(entry_pass.id, SHOWN)) if entry_pass else []
    )
    is_marks_error = refused is not None and refused.refusal.code in paper_rules.ABOUT_MARKS
    (form.marks if is_marks_error else form.serial).errors = format_refusal_lines(refused)
    return page(
        "paper_entry.html",
        round_,
        form=form,
        at_marks=is_marks_error,
        newest=list(zip(latest_entries, _format_readings(round_, latest_entries), strict=True)),
        ballots=double_entry_queries.count_pass_entries(entry_pass.id) if entry_pass else 0,
        going_on=entry_pass is not None,
        used=paper_queries.account(round_.id).used,
        until=double_entry_queries.deadline(round_),
        finish=paper_queries.finish(round_.id),
        invalid=[(key, paper_rules.INVALID[reason]) for key, reason in paper_rules.BY_KEY.items()],
        done=request.args.get("done", ""),
    )


@bp.post("/rounds/<code>/paper/entry/undo")
@allow("paper.enter")
def paper_undo(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.enter")
    return handle_form(
        None,
        lambda at: _undo_latest_entry(round_, at),
        lambda refused: _render_entry_form(round_, EntryForm(formdata=None), refused),
        url_for("voting.paper_entry", code=code, done="undone"),
    )


def _undo_latest_entry(round_: Round, at: datetime) -> None:
    actions.undo(get_actor(), round_, at, shown=request.form.get("newest", ""))


@bp.post("/rounds/<code>/paper/entry/finish")
@allow("paper.enter")
def paper_finish_pass(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.enter")
    with begin_write() as at:
        actions.finish_pass(get_actor(), round_, at)
    return redirect(url_for("voting.paper_differences", code=code), 303)


@bp.post("/rounds/<code>/paper/entry/close")
@allow("paper.close_pass")
def paper_close_pass(code: str) -> ResponseReturnValue:
    """Finish another worker's session of entering paper ballots on their behalf."""
    round_ = round_for(code, "paper.close_pass")
    worker_id = request.form.get("whose", 0, type=int)
    with begin_write() as at:
        actions.close_pass(get_actor(), round_, worker_id, at)
    return redirect(url_for("voting.paper_differences", code=code), 303)


# Differences between the two entries


@bp.get("/rounds/<code>/paper/differences")
@allow("paper.settle")
def paper_differences(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.settle")
    differences = double_entry_queries.differences(round_.id)
    readings = [[difference.first, difference.second] for difference in differences]
    settlements = [difference.settlement for difference in differences if difference.settlement is not None]
    formatted = _format_readings(round_, [*(row for pair in readings for row in pair), *settlements])
    rulings = dict(zip([row.serial for row in settlements], formatted[2 * len(differences) :], strict=True))
    return page(
        "paper_differences.html",
        round_,
        differences=list(zip(differences, formatted[::2], formatted[1::2], strict=False)),
        ends=rulings,
        progress=double_entry_queries.progress(round_.id),
        entered=paper_queries.entered(round_.id, shown=True),
        once=double_entry_queries.count_entered_once(round_.id),
        until=double_entry_queries.deadline(round_),
        finish=paper_queries.finish(round_.id),
        reader=get_actor().id,
        may_finish=has_permission("paper.finish", round_),
    )


@bp.get("/rounds/<code>/paper/differences/<serial>")
@allow("paper.settle")
def paper_difference(code: str, serial: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.settle")
    return _render_difference(round_, serial, SettleForm(formdata=None), None)


@bp.post("/rounds/<code>/paper/differences/<serial>")
@allow("paper.settle")
def paper_settle(code: str, serial: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.settle")
    form = SettleForm()
    return handle_form(
        None,
        lambda at: actions.settle(
            get_actor(), round_, serial, _parse_marks(round_, form.marks.data or ""), at
        ),
        lambda refused: _render_difference(round_, serial, form, refused),
        url_for("voting.paper_differences", code=code),
    )


def _render_difference(
    round_: Round, serial: str, form: SettleForm, refused: Refused | None
) -> ResponseReturnValue:
    differences = double_entry_queries.differences(round_.id, serial)
    require(differences, paper_rules.NO_DIFFERENCE, serial=serial[:20])
    readings = _format_readings(round_, [differences[0].first, differences[0].second])
    return page(
        "paper_difference.html",
        round_,
        difference=differences[0],
        readings=readings,
        form=form,
        extra=format_refusal_lines(refused),
        mine=get_actor().id in (differences[0].first.by_id, differences[0].second.by_id),
        invalid=[(key, paper_rules.INVALID[reason]) for key, reason in paper_rules.BY_KEY.items()],
    )


# Completing entry


@bp.get("/rounds/<code>/paper/finish")
@allow("paper.finish")
def paper_finish(code: str) -> ResponseReturnValue:
    return _render_finish_form(round_for(code, "paper.finish"), FinishForm(formdata=None), None)


@bp.post("/rounds/<code>/paper/finish")
@allow("paper.finish")
def paper_finish_post(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.finish")
    form = FinishForm()
    return handle_form(
        form,
        lambda at: actions.finish(get_actor(), round_, form.in_box.data or 0, form.because.data or "", at),
        lambda refused: _render_finish_form(round_, form, refused),
        url_for("voting.paper", code=code),
        within=publish,
    )


def _render_finish_form(round_: Round, form: FinishForm, refused: Refused | None) -> ResponseReturnValue:
    return page(
        "paper_finish.html",
        round_,
        form=form,
        extra=format_refusal_lines(refused),
        sheets=paper_queries.account(round_.id),
        entered=paper_queries.entered(round_.id, shown=True),
        until=double_entry_queries.deadline(round_),
        finish=paper_queries.finish(round_.id),
    )
