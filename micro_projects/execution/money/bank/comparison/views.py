"""The page on which an auditor compares a year's payments with a list. It needs no bank account."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from hashlib import sha256

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import pending_files
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place
from micro_projects.execution.money.bank.forms import PaymentListForm
from micro_projects.execution.money.bank.statements.views import MOST_FAULTS
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import format_faults, note
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.preview import publish
lazy from micro_projects.execution.money.bank.comparison import actions, queries
lazy from micro_projects.execution.money.bank.comparison.list_columns import PAYMENT_LIST
lazy from micro_projects.execution.money.bank.comparison.list_questions import MOST_SINGLY, build_questions
lazy from micro_projects.execution.money.bank.comparison.list_reading import check_lines, read_list


@bp.route("/c/<place>/<int:year>/batches/compare", methods=["GET", "POST"])
@allow("bank.compare")
def compare_payments(place: str, year: int) -> ResponseReturnValue:
    """Read a list, ask what is unsure, and show what only one side has (`look`); then publish the result."""
    area = get_permitted_place(place, "bank.compare")
    cycle = cycle_queries.cycle(place, year)
    form = PaymentListForm()
    render = partial(render_template, "execution/bank/compare.html", place=area, year=year, form=form)
    if request.method != "POST":
        return render()
    if "token" not in request.form and not form.validate():
        return render(), 422
    data, token = pending_files.read_upload(form.file, f"payments:{cycle.code}")
    choices = read_column_choices(PAYMENT_LIST)
    payments = queries.list_payments(cycle)
    refunds = {payment.amount for payment in payments if payment.amount > ZERO}
    try:
        listed = read_list(data, year, now().astimezone(ZONE).date(), choices, refunds)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return render(token=token, column_questions=build_questions(refused, choices)), 422
    if listed.is_settled:
        listed = check_lines(listed, queries.compare_year(cycle, payments, listed.sorting.lines))
    render = partial(
        render, token=token, column_questions=build_questions(listed, choices), listed=listed, word_note=note
    )
    if not listed.is_settled:
        return render(faults=format_faults(listed.faults)[:MOST_FAULTS], most_singly=MOST_SINGLY), 422
    lines = listed.sorting.lines
    if request.form.get("look"):
        found = queries.compare_year(cycle, payments, lines)
        return render(found=found, notes=map(note, listed.notes))
    with publish() as at:
        actions.record_comparison(get_actor(), cycle, lines, listed.dropped, sha256(data).hexdigest(), at)
    # Next year's workbook may use the same sheet names for something else.
    remember_choices(PAYMENT_LIST, replace(choices, sheets={}))
    pending_files.drop(token)
    return redirect(url_for("funds.statement", place=place, year=year), 303)
