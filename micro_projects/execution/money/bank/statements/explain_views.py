"""Views for explaining bank lines in bulk and managing saved rules."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.places.models import Place
from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place
from micro_projects.execution.money.bank.forms import ExplainTogether, FindLinesForm
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import day, money
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.money.bank.statements import (
    explain_actions,
    explain_queries,
    review_queries,
)
lazy from micro_projects.execution.money.bank.statements.explain_queries import UnrelatedLine


@bp.route("/c/<place>/bank/lines/explain", methods=["GET", "POST"])
@allow("bank.settle")
def explain_lines(place: str) -> ResponseReturnValue:
    """Find similar bank lines and explain them together. The `look` button only searches."""
    area = get_permitted_place(place, "bank.settle")
    search_form = FindLinesForm()
    form = ExplainTogether()
    candidates = explain_queries.list_unrelated_lines(area)
    if request.method != "POST":
        _prefill_search(search_form, candidates, request.args.get("like", ""))
    counterparty = search_form.who.data or ""
    memo = search_form.words.data or ""
    matching = [
        candidate
        for candidate in candidates
        if rules.matches_pattern(counterparty, memo, candidate.words.name, candidate.words.text)
    ]
    form.lines.choices = [
        SelectChoice(candidate.key, _format_line_label(candidate))
        for candidate in matching[: rules.MOST_TOGETHER]
    ]
    line_filter = explain_queries.build_line_filter(matching, candidates)
    is_search = request.method != "POST" or "look" in request.form
    if is_search and (counterparty or memo):
        form.lines.data = [candidate.key for candidate in matching[: rules.MOST_TOGETHER]]

    def explain_selected(now: datetime) -> None:
        """Record the lines as unrelated to projects, saving a rule for similar ones if requested."""
        keys = form.lines.data or []
        arguments = (form.ground.data, form.reason.data or "", now, line_filter)
        if form.remember.data:
            explain_actions.save_rule(get_actor(), area, keys, (counterparty, memo), *arguments)
        else:
            explain_actions.explain_together(get_actor(), area, keys, *arguments)

    def render_page(refused: Refused | None) -> str:
        return render_template(
            "execution/bank/statements/explain.html",
            place=area,
            search_form=search_form,
            form=form,
            count=len(matching),
            limit=review_queries.get_limit(),
            extra=format_refusal_lines(refused),
        )

    return (
        render_page(None)
        if is_search
        else handle_form(form, explain_selected, render_page, url_for("bank.undecided", place=place))
    )


def _prefill_search(search_form: FindLinesForm, candidates: Sequence[UnrelatedLine], key: str) -> None:
    """Fill in the search form from a bank line.

    Use the line's counterparty and the longest non-numeric word of its memo.
    """
    candidate = next((candidate for candidate in candidates if candidate.key == key), None)
    if candidate is not None:
        search_form.who.data = candidate.words.name
        search_form.words.data = max(re.split(r"[\W\d_]+", candidate.words.text), key=len)


def _format_line_label(candidate: UnrelatedLine) -> str:
    text = " · ".join(part for part in (candidate.words.name, candidate.words.text) if part)
    sum_ = money(Money(abs(candidate.line.amount.fen)))
    facts = {"day": day(candidate.line.booked_on), "sum": sum_, "words": text}
    outgoing_label = _("%(day)s支出%(sum)s %(words)s", **facts)
    return str(outgoing_label if candidate.line.amount < ZERO else _("%(day)s收到%(sum)s %(words)s", **facts))


@bp.get("/c/<place>/bank/rules")
@allow("bank.look")
def line_rules(place: str) -> str:
    area = get_permitted_place(place, "bank.look")
    return render_template(
        "execution/bank/statements/rules.html",
        place=area,
        rules=explain_queries.list_saved_rules(area.id, ended=True),
        grounds=rules.GROUNDS,
        may_settle=_can_reconcile(area),
    )


def _can_reconcile(place: Place) -> bool:
    return may(get_actor(), "bank.settle", place.id, place.path)


@bp.post("/c/<place>/bank/rules/<int:number>/end")
@allow("bank.settle")
def end_line_rule(place: str, number: int) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.settle")
    with begin_write() as now:
        explain_actions.end_rule(get_actor(), area, explain_queries.rule(area.id, number), now)
    return redirect(url_for("bank.line_rules", place=place), 303)
