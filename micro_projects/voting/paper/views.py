"""Routes for ballot sheets: totals, ordering and printing, handing out and returning."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import N_, Refused
from micro_projects.voting.blueprint import bp
from micro_projects.voting.double_entry.queries import is_entered_twice
from micro_projects.voting.paper import rules
from micro_projects.voting.paper.forms import OrderForm, ReturnSheetsForm, SpoiledForm, StackForm
from micro_projects.voting.paper.models import PaperRun
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import ask_first, publish
from micro_projects.web.transactions import begin_form_write, begin_write
lazy from micro_projects.voting.codes import printing as code_printing
lazy from micro_projects.voting.paper import actions, numbers, printing, queries, run_actions, sheet_queries
lazy from micro_projects.voting.paper.pages import has_permission, page, round_for


@bp.get("/rounds/<code>/paper")
@allow("paper.read")
def paper(code: str) -> ResponseReturnValue:
    return _render_overview(round_for(code, "paper.read"), OrderForm(formdata=None), None)


def _render_overview(round_: Round, form: OrderForm, refused: Refused | None) -> ResponseReturnValue:
    return page(
        "paper.html",
        round_,
        form=form,
        extra=format_refusal_lines(refused),
        sheets=queries.account(round_.id),
        runs=sheet_queries.runs(round_.id),
        by_run=sheet_queries.by_run(round_.id),
        holders=sheet_queries.by_holder(round_.id),
        purposes=rules.PURPOSES,
        may_print=has_permission("paper.print", round_) and round_.state in ("frozen", "open"),
        may_count=has_permission("paper.account", round_),
        may_enter=has_permission("paper.enter", round_),
        may_finish=has_permission("paper.finish", round_),
        finish=queries.finish(round_.id),
        is_entered=round_.state == "entering" and is_entered_twice(round_.id),
    )


@bp.post("/rounds/<code>/paper")
@allow("paper.print")
def paper_order(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.print")
    form = OrderForm()
    return handle_form(
        form,
        lambda at: run_actions.order(get_actor(), round_, form.sheets.data or 0, at),
        lambda refused: _render_overview(round_, form, refused),
        lambda runs: url_for("voting.paper_run", code=code, number=runs[0].number),
    )


def _load_print_run(code: str, number: int) -> tuple[Round, PaperRun]:
    round_ = round_for(code, "paper.print")
    return round_, sheet_queries.run_or_404(round_.id, number)


@bp.get("/rounds/<code>/paper/runs/<int:number>")
@allow("paper.print")
def paper_run(code: str, number: int) -> ResponseReturnValue:
    round_, run = _load_print_run(code, number)
    return page("paper_run.html", round_, run=run)


@bp.post("/rounds/<code>/paper/runs/<int:number>/sheets.pdf")
@allow("paper.print")
def paper_print(code: str, number: int) -> ResponseReturnValue:
    """Typeset a print run, record it as printed, then return its PDF. It is available once and never stored."""
    round_, run = _load_print_run(code, number)
    run_actions.require_printable(round_, run)
    serials = numbers.draw_serials(run.sheets, sheet_queries.every_serial(round_.id))
    pdf = printing.printed(round_, run, serials, now())
    with begin_write() as at:
        run_actions.print_run(get_actor(), round_, run, serials, at)
    return code_printing.build_pdf_response(pdf, f"{code}-{number}")


@bp.post("/rounds/<code>/paper/runs/<int:number>/count")
@allow("paper.print")
def paper_count(code: str, number: int) -> ResponseReturnValue:
    """Record a print run as counted and publish its size and the hash of all serials."""
    round_, run = _load_print_run(code, number)
    with publish() as at:
        run_actions.count_run(get_actor(), round_, run, at)
    return redirect(url_for("voting.paper_stacks", code=code), 303)


@bp.post("/rounds/<code>/paper/runs/<int:number>/give-up")
@allow("paper.print")
@ask_first(N_("本批选票将全部作废，且无法恢复。"))
def paper_give_up(code: str, number: int) -> ResponseReturnValue:
    round_, run = _load_print_run(code, number)
    with begin_form_write() as at:
        run_actions.give_up(get_actor(), round_, run, at)
    return redirect(url_for("voting.paper", code=code), 303)


# Handing out and returning sheets


@bp.get("/rounds/<code>/paper/stacks")
@allow("paper.account")
def paper_stacks(code: str) -> ResponseReturnValue:
    return _render_stack_forms(round_for(code, "paper.account"), {}, None)


def _render_stack_forms(
    round_: Round, submitted: dict[str, Any], refused: Refused | None
) -> ResponseReturnValue:
    form_classes = {"stack": StackForm, "back": ReturnSheetsForm, "spoiled": SpoiledForm}
    page_forms = {
        name: submitted.get(name) or form_class(formdata=None) for name, form_class in form_classes.items()
    }
    workers = sheet_queries.workers(round_, now())
    page_forms["stack"].to.choices = list(workers.items())
    if "stack" not in submitted:
        page_forms["stack"].to.data = get_actor().id
    return page(
        "paper_stacks.html",
        round_,
        **page_forms,
        sent=next(iter(submitted), ""),
        extra=format_refusal_lines(refused),
        sheets=queries.account(round_.id),
        holders=sheet_queries.by_holder(round_.id),
        purposes=rules.PURPOSES,
        done=request.args.get("done", ""),
    )


@bp.post("/rounds/<code>/paper/stacks/out")
@allow("paper.hand_out")
def paper_out(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.hand_out")
    form = StackForm()
    form.to.choices = list(sheet_queries.workers(round_, now()).items())

    def read_stack() -> tuple[int, int, str, int]:
        first, last = (numbers.read_stub(field.data, round_.code) for field in (form.first, form.last))
        return first, last, form.purpose.data, form.to.data

    return handle_form(
        form,
        lambda at: actions.hand_out(get_actor(), round_, *read_stack(), at),
        lambda refused: _render_stack_forms(round_, {"stack": form}, refused),
        url_for("voting.paper_stacks", code=code, done="out"),
        within=begin_write,
    )


@bp.post("/rounds/<code>/paper/stacks/back")
@allow("paper.account")
def paper_back(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.account")
    form = ReturnSheetsForm()

    def record_return(at: datetime) -> None:
        first, last = (
            numbers.read_stub(field.data, round_.code) for field in (form.first_back, form.last_back)
        )
        actions.take_back(get_actor(), round_, first, last, at)

    return handle_form(
        form,
        record_return,
        lambda refused: _render_stack_forms(round_, {"back": form}, refused),
        url_for("voting.paper_stacks", code=code, done="back"),
        within=begin_write,
    )


@bp.post("/rounds/<code>/paper/stacks/spoiled")
@allow("paper.account")
def paper_spoiled(code: str) -> ResponseReturnValue:
    round_ = round_for(code, "paper.account")
    form = SpoiledForm()

    def record_spoiled(at: datetime) -> None:
        number = numbers.read_stub(form.stub.data, round_.code)
        actions.spoil(get_actor(), round_, number, form.serial.data or "", at)

    return handle_form(
        form,
        record_spoiled,
        lambda refused: _render_stack_forms(round_, {"spoiled": form}, refused),
        url_for("voting.paper_stacks", code=code, done="spoiled"),
    )
