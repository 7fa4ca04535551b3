"""The page on which an auditor compares a year's payments with a list. It needs no bank account."""

from __future__ import annotations

from functools import partial
from hashlib import sha256

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import pending_files
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.comparison import actions, queries
from micro_projects.execution.money.bank.form_handling import get_permitted_place
from micro_projects.execution.money.bank.forms import PaymentListForm
from micro_projects.execution.money.bank.statements import upload_parsing
from micro_projects.execution.money.bank.statements.columns import STATEMENT
from micro_projects.execution.money.bank.statements.views import MOST_FAULTS
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import format_faults, note
from micro_projects.web.import_questions import build_column_questions
from micro_projects.web.preview import publish


@bp.route("/c/<place>/<int:year>/batches/compare", methods=["GET", "POST"])
@allow("bank.compare")
def compare_payments(place: str, year: int) -> ResponseReturnValue:
    """Read a list and show what only one side has (`look`); then publish the result."""
    area = get_permitted_place(place, "bank.compare")
    cycle = cycle_queries.cycle(place, year)
    form = PaymentListForm()
    render = partial(render_template, "execution/bank/compare.html", place=area, year=year, form=form)
    if request.method != "POST":
        return render()
    if "token" not in request.form and not form.validate():
        return render(), 422
    data, token = pending_files.read_upload(form.file, f"payments:{cycle.code}")
    choices = read_column_choices(STATEMENT)
    try:
        parsed = upload_parsing.read(data, now().astimezone(ZONE).date(), None, None, choices, as_list=True)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return render(token=token, column_questions=build_column_questions(STATEMENT, refused, choices)), 422
    render = partial(render, token=token, column_questions=build_column_questions(STATEMENT, parsed, choices))
    if parsed.faults:
        return render(faults=format_faults(parsed.faults, "")[:MOST_FAULTS]), 422
    lines = [line for statement in parsed.statements for line in statement.lines]
    if request.form.get("look"):
        return render(found=queries.compare_year(cycle, lines), notes=list(map(note, parsed.notes)))
    with publish() as at:
        actions.record_comparison(get_actor(), cycle, lines, sha256(data).hexdigest(), at)
    pending_files.drop(token)
    return redirect(url_for("funds.statement", place=place, year=year), 303)
