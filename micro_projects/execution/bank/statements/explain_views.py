"""Views for explaining bank lines in bulk and managing saved rules."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.places.models import Place
from micro_projects.execution.bank import rules
from micro_projects.execution.bank.answering import get_permitted_place
from micro_projects.execution.bank.blueprint import bp
from micro_projects.execution.bank.forms import ExplainTogether, FindLike
from micro_projects.execution.bank.statements import explain_actions, explain_queries, review_queries
from micro_projects.execution.bank.statements.explain_queries import Foreign
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import day, money
from micro_projects.web.transactions import begin_write


@bp.route("/c/<place>/bank/lines/explain", methods=["GET", "POST"])
@allow("bank.settle")
def explain_lines(place: str) -> Any:
    """Show or process the form that finds similar bank lines and explains them together.

    The `look` button only searches.
    """
    here, find, form = get_permitted_place(place, "bank.settle"), FindLike(), ExplainTogether()
    there = explain_queries.foreign(here)
    if request.method != "POST":
        _begin_like(find, there, request.args.get("like", ""))
    who, words = find.who.data or "", find.words.data or ""
    found = [one for one in there if rules.is_like(who, words, one.words.name, one.words.text)]
    form.lines.choices = [SelectChoice(one.key, _said(one)) for one in found[: rules.MOST_TOGETHER]]
    only = explain_queries.among(found, there)
    looks = request.method != "POST" or "look" in request.form
    if looks and (who or words):
        form.lines.data = [one.key for one in found[: rules.MOST_TOGETHER]]

    def do(now: datetime) -> None:
        """Record the selected bank lines as unrelated to projects, with the submitted reason, also saving a rule
        for similar lines if requested.
        """
        keys, said = form.lines.data or [], (form.ground.data, form.reason.data or "", now, only)
        if form.remember.data:
            explain_actions.remember(get_actor(), here, keys, (who, words), *said)
        else:
            explain_actions.explain_together(get_actor(), here, keys, *said)

    def page(refused: Refused | None) -> str:
        """Render the form for explaining several bank statement lines at once, with any error."""
        return render_template(
            "execution/bank/statements/explain.html",
            place=here,
            find=find,
            form=form,
            count=len(found),
            limit=review_queries.get_limit(),
            extra=format_refusal_lines(refused),
        )

    return page(None) if looks else handle_form(form, do, page, url_for("bank.undecided", place=place))


def _begin_like(find: FindLike, there: Sequence[Foreign], key: str) -> None:
    """Prefill the search form from the line with this key: its counterparty and the longest non-numeric word of its
    memo.
    """
    one = next((one for one in there if one.key == key), None)
    if one is not None:
        find.who.data = one.words.name
        find.words.data = max(re.split(r"[\W\d_]+", one.words.text), key=len)


def _said(one: Foreign) -> str:
    """Return a bank line's checkbox label: date, direction, amount, counterparty and memo."""
    words = " · ".join(part for part in (one.words.name, one.words.text) if part)
    sum_ = money(Money(abs(one.line.amount.fen)))
    facts = {"day": day(one.line.booked_on), "sum": sum_, "words": words}
    said = _("%(day)s付出%(sum)s %(words)s", **facts)
    return str(said if one.line.amount < ZERO else _("%(day)s收到%(sum)s %(words)s", **facts))


@bp.get("/c/<place>/bank/rules")
@allow("bank.look")
def line_rules(place: str) -> Any:
    """List the area's saved rules for explaining bank lines, including deactivated ones."""
    here = get_permitted_place(place, "bank.look")
    return render_template(
        "execution/bank/statements/rules.html",
        place=here,
        rules=explain_queries.remembered(here.id, ended=True),
        grounds=rules.GROUNDS,
        may_settle=_may_settle(here),
    )


def _may_settle(place: Place) -> bool:
    """Return whether the current user may reconcile the area's bank lines."""
    return may(get_actor(), "bank.settle", place.id, place.path)


@bp.post("/c/<place>/bank/rules/<int:number>/end")
@allow("bank.settle")
def end_line_rule(place: str, number: int) -> Any:
    """Deactivate a saved rule for explaining bank lines and redirect to the list."""
    here = get_permitted_place(place, "bank.settle")
    with begin_write() as now:
        explain_actions.end_rule(get_actor(), here, explain_queries.rule(here.id, number), now)
    return redirect(url_for("bank.line_rules", place=place), 303)
