"""Views for uploading and browsing bank statements and reconciling their lines."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import pending_files
from micro_projects.community.places.models import Place
from micro_projects.execution.money.bank import queries, refusals, rules
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place, handle_bank_form
from micro_projects.execution.money.bank.forms import Reason, ReconcileLineForm, Upload
from micro_projects.execution.money.bank.models import PayingAccount
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE, get_place_name
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import FIRST, format_faults, note
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.import_questions import ColumnQuestions, build_column_questions
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.paging import SIZE, after_id, page
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.money.bank.orders import double_payment_queries
lazy from micro_projects.execution.money.bank.statements import (
    actions,
    line_display,
    match_actions,
    returned_payment_queries,
    review_queries,
    upload_parsing,
)
lazy from micro_projects.execution.money.bank.statements.columns import SAMPLE, STATEMENT
lazy from micro_projects.execution.money.bank.statements.rules import ParseResult

MOST_FAULTS = 100
"""The maximum number of invalid rows listed. Any invalid row rejects the whole file."""


def _require_paying_accounts(place: Place) -> Sequence[PayingAccount]:
    return require_found(queries.accounts(place.id) or None, refusals.NO_PAYING_ACCOUNT)


@bp.route("/c/<place>/bank/statements/new", methods=["GET", "POST"])
@allow("bank.import_statement")
def new_statement(place: str) -> ResponseReturnValue:
    """Show the upload form; on POST, list invalid rows, preview the statement (`look`), or import and match it."""
    area = get_permitted_place(place, "bank.import_statement")
    form = Upload()
    accounts = _require_paying_accounts(area)
    account = accounts[0]
    form.account.choices = [
        SelectChoice(
            str(paying.id),
            _("尾号%(tail)s", tail=paying.tail) + (_("（已停用）") if paying.closed_at else ""),
        )
        for paying in accounts
    ]
    if request.method != "POST":
        return _render_upload_page(area, account, form)
    if ("token" not in request.form and not form.validate()) or not all(
        field.validate(form) for field in (form.opening, form.closing)
    ):
        return _render_upload_page(area, account, form), 422
    data, token = pending_files.read_upload(form.file, f"bank:{area.code}")
    column_choices = read_column_choices(STATEMENT)
    try:
        today = now().astimezone(ZONE).date()
        parsed = upload_parsing.read(data, today, form.opening.data, form.closing.data, column_choices)
        if parsed.faults:
            faults = format_faults(
                parsed.faults, next((layout.sheet for layout in parsed.layouts if layout.kind), "")
            )
            return _render_upload_page(
                area, account, form, faults, build_column_questions(STATEMENT, parsed, column_choices), token
            ), 422
        account = upload_parsing.account_of(accounts, parsed.statements, form.account.data or "")
        if request.form.get("look"):
            upload_parsing.require_same_account(account, parsed.statements)
            return _render_preview(
                area, account, form, parsed, token, build_column_questions(STATEMENT, parsed, column_choices)
            )
        prepared = upload_parsing.prepare(account, data, parsed.statements)
        with begin_write() as at:
            number = actions.import_statement(get_actor(), area, account, prepared, at).number
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        questions = build_column_questions(STATEMENT, refused, column_choices)
        return _render_upload_page(area, account, form, (), questions, token), refused.refusal.status
    pending_files.drop(token)
    remember_choices(STATEMENT, column_choices)
    return redirect(url_for("bank.statement", place=place, number=number), 303)


@bp.get("/c/<place>/bank/statements/sample.csv")
@allow("bank.import_statement")
def statement_sample(place: str) -> Response:
    get_permitted_place(place, "bank.import_statement")
    response = Response("\ufeff" + SAMPLE, mimetype="text/csv")
    save_as(response, "statement.csv")
    return response


def _render_preview(
    place: Place,
    account: PayingAccount,
    form: Upload,
    parsed: ParseResult,
    token: str,
    questions: ColumnQuestions | None,
) -> str:
    """Render the preview of a parsed statement: first lines, totals and how many lines were already imported."""
    lines = [line for parsed_statement in parsed.statements for line in parsed_statement.lines]
    return render_template(
        "execution/bank/statements/preview.html",
        place=place,
        paying_account=account,
        form=form,
        token=token,
        column_questions=questions,
        balances=_list_resubmit_fields(form),
        statements=parsed.statements,
        first_lines=lines[:FIRST],
        count=len(lines),
        duplicate_count=upload_parsing.count_imported_lines(account, parsed.statements),
        received=Money.sum(line.amount for line in lines if line.amount > ZERO),
        paid=-Money.sum(line.amount for line in lines if line.amount < ZERO),
        notes=[note(warning) for warning in parsed.notes],
    )


def _list_resubmit_fields(form: Upload) -> list[tuple[str, str]]:
    """Return the typed balances and chosen account as (field name, value) pairs for resubmission."""
    fields = [
        (field.name, field.data.plain()) for field in (form.opening, form.closing) if field.data is not None
    ]
    return [*fields, (form.account.name, form.account.data)] if form.account.data else fields


def _render_upload_page(
    place: Place,
    account: PayingAccount,
    form: Upload,
    faults: Sequence[str] = (),
    questions: ColumnQuestions | None = None,
    token: str = "",
) -> str:
    return render_template(
        "execution/bank/statements/new_statement.html",
        place=place,
        paying_account=account,
        form=form,
        faults=faults[:MOST_FAULTS],
        count=len(faults),
        column_questions=questions,
        balances=_list_resubmit_fields(form),
        token=token,
    )


@bp.get("/c/<place>/bank/statements/<int:number>")
@allow("bank.look")
def statement(place: str, number: int) -> str:
    area = get_permitted_place(place, "bank.look")
    bank_statement = statement_queries.statement(area.id, number)
    rows = page(
        statement_queries.lines_of(bank_statement.id, after_id(), SIZE + 1), lambda row: row.line.number
    )
    return render_template(
        "execution/bank/statements/statement.html",
        place=area,
        statement=bank_statement,
        rows=_prepare_lines(area, rows.rows),
        next_key=rows.next_key,
        may_settle=may(get_actor(), "bank.settle", area.id, area.path),
    )


def _prepare_lines(place: Place, rows: Sequence[statement_queries.BankRow]) -> list[line_display.LineDisplay]:
    """Prepare bank lines for display, decrypting their text only if the current user may reconcile them."""
    decrypt = may(get_actor(), "bank.settle", place.id, place.path)
    return line_display.prepare_lines(place.path, rows, clear=decrypt)


@bp.get("/c/<place>/bank/lines")
@allow("bank.look")
def undecided(place: str) -> str:
    area = get_permitted_place(place, "bank.look")
    accounts = [account.id for account in _require_paying_accounts(area)]
    rows = page(statement_queries.undecided_of(accounts, after_id(), SIZE + 1), lambda row: row.line.id)
    return render_template(
        "execution/bank/statements/undecided.html",
        place=area,
        rows=_prepare_lines(area, rows.rows),
        next_key=rows.next_key,
        matched=request.args.get("matched", type=int),
        may_settle=may(get_actor(), "bank.settle", area.id, area.path),
    )


@bp.post("/c/<place>/bank/match")
@allow("bank.match")
def match(place: str) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.match")
    with begin_write() as at:
        matched = match_actions.match_lines(get_actor(), area, _require_paying_accounts(area)[0], at)
    return redirect(url_for("bank.undecided", place=place, matched=matched), 303)


@bp.route("/c/<place>/bank/statements/<int:number>/<int:line>", methods=["GET", "POST"])
@allow("bank.settle")
def settle(place: str, number: int, line: int) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.settle")
    form = ReconcileLineForm()
    row = statement_queries.line(area.id, number, line)
    account = next(paying for paying in _require_paying_accounts(area) if paying.id == row.line.account_id)
    matchable = statement_queries.to_matchable(row.line)
    candidates = rules.candidates(matchable, match_actions.open_movements(account))
    form.what.choices = [
        SelectChoice(movement.key, line_display.choice(movement, matchable)) for movement in candidates[:10]
    ]
    if earlier := returned_payment_queries.went_out_with(row.line):
        form.what.choices += [
            SelectChoice(match_actions.EARLIER_ATTEMPT, line_display.earlier_attempt(earlier[1]))
        ]
    if row.line.amount > ZERO:
        form.what.choices += [
            SelectChoice(f"{match_actions.RETURN_OF}{code}", line_display.return_of(code, outgoing.line))
            for code, outgoing in double_payment_queries.may_have_come_back(area.path, row.line).items()
        ]
        form.what.choices += [
            SelectChoice(f"{match_actions.CAME_BACK}{refund.code}", line_display.came_back(refund))
            for refund in returned_payment_queries.refunds_out(area.path, row.line.amount)
        ]
    form.what.choices += [SelectChoice(ground, _(label)) for ground, label in rules.GROUNDS.items()]
    return handle_bank_form(
        "execution/bank/statements/line.html",
        form,
        lambda at: match_actions.settle(
            get_actor(), area, account, row.line, form.what.data, form.reason.data or "", at
        ),
        lambda: url_for("bank.undecided", place=place),
        place=area,
        line=_prepare_lines(area, [row])[0],
        limit=review_queries.get_limit(),
    )


def _get_match_version(line_id: int) -> int:
    """Return the id of the line's newest active match, or 0, for use as an optimistic-locking version."""
    return max(
        (details.match.id for details in statement_queries.matches([line_id]).get(line_id, ())), default=0
    )


@bp.route("/c/<place>/bank/statements/<int:number>/<int:line>/undo", methods=["GET", "POST"])
@allow("bank.undo_match")
def undo_match(place: str, number: int, line: int) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.undo_match")
    form = Reason()
    row = statement_queries.line(area.id, number, line)
    back_url = url_for("bank.statement", place=place, number=number)
    record_version(_get_match_version(row.line.id))

    def undo(at: datetime) -> None:
        """Undo the bank line's reconciliation, unless it has changed since the form was shown."""
        if version := _get_match_version(row.line.id):
            require_unchanged(version)
        match_actions.undo_match(get_actor(), area, row.line, form.reason.data or "", at)

    return handle_bank_form(
        "execution/bank/reason.html",
        form,
        undo,
        lambda: back_url,
        title=_("撤销核对"),
        lede=_("撤销后，该笔流水将恢复为待核对。"),
        label=_("撤销"),
        back=back_url,
        above=(_("%(place)s的银行账户", place=get_place_name(area)), url_for("bank.overview", place=place)),
    )
