"""Pages for checking explained bank lines: the second person's review and the auditor's view."""

from __future__ import annotations

from datetime import date, datetime

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import queries as people_queries
from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place
from micro_projects.execution.money.bank.forms import ReviewExplanations
from micro_projects.execution.money.bank.statements.models import BankReview
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import day, money
from micro_projects.web.paging import SIZE, after_id, page
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.money.bank.statements import line_display, review_actions, review_queries
lazy from micro_projects.execution.money.bank.statements.review_queries import PendingReview


@bp.route("/c/<place>/bank/reviews", methods=["GET", "POST"])
@allow("bank.review")
def review_explanations(place: str) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.review")
    form = ReviewExplanations()

    def decide_reviews(now: datetime) -> None:
        if "reject" in request.form:
            review_actions.reject_explanations(
                get_actor(), area, _read_ids("reviews"), form.reason.data or "", now
            )
        else:
            review_actions.confirm_explanations(get_actor(), area, _read_ids("reviews"), now)

    def render_page(refused: Refused | None) -> str:
        pending = review_queries.list_pending(area.id, BankReview.by_id != get_actor().id)
        names = people_queries.names([item.review.by_id for item in pending])
        form.reviews.choices = [
            SelectChoice(str(item.review.id), _format_review_label(item, names.get(item.review.by_id, "")))
            for item in pending
        ]
        if request.method != "POST":
            form.reviews.data = [str(item.review.id) for item in pending]
        return render_template(
            "execution/bank/statements/review.html",
            place=area,
            form=form,
            limit=review_queries.get_limit(),
            is_full=len(pending) == rules.MOST_TOGETHER,
            extra=format_refusal_lines(refused),
        )

    return handle_form(form, decide_reviews, render_page, url_for("bank.review_explanations", place=place))


def _read_ids(field: str) -> list[int]:
    """Return the valid integer ids submitted in a form field, up to `rules.MOST_TOGETHER`."""
    ids = request.form.getlist(field, type=int)[: rules.MOST_TOGETHER]
    return [key for key in ids if 0 < key < 2**31]


def _format_review_label(pending: PendingReview, author: str) -> str:
    line = pending.row.line
    facts = {
        "day": day(line.booked_on),
        "sum": money(Money(abs(line.amount.fen))),
        "words": line_display.read_text(pending.row),
    }
    line_label = (
        _("%(day)s支出%(sum)s %(words)s", **facts)
        if line.amount < ZERO
        else _("%(day)s收到%(sum)s %(words)s", **facts)
    )
    ground = _(rules.GROUNDS[pending.review.ground])
    return str(
        _(
            "%(line)s。%(name)s认定为“%(ground)s”，依据：%(reason)s",
            line=line_label,
            name=author,
            ground=ground,
            reason=pending.review.reason,
        )
    )


@bp.get("/c/<place>/bank/explained")
@allow("bank.look")
def explained_lines(place: str) -> str:
    """List the bank lines explained as not project money, optionally filtered by ``month``."""
    area = get_permitted_place(place, "bank.look")
    month = request.args.get("month", type=_parse_month)
    rows = page(review_queries.list_explained(area.id, month, after_id(), SIZE + 1), lambda row: row.line.id)
    may_settle = may(get_actor(), "bank.settle", area.id, area.path)
    return render_template(
        "execution/bank/statements/explained.html",
        place=area,
        month=month,
        rows=line_display.prepare_lines(area.path, rows.rows, clear=may_settle),
        next_key=rows.next_key,
        may_settle=may_settle,
    )


def _parse_month(text: str) -> date:
    month = date.fromisoformat(f"{text}-01")
    if month.year == date.max.year:
        raise ValueError(text)
    return month


@bp.post("/c/<place>/bank/lines/details")
@allow("bank.read_lines")
def read_lines(place: str) -> str:
    """Show an auditor the payee, bank text and reason of lines, in this response only."""
    area = get_permitted_place(place, "bank.read_lines")
    with begin_write() as now:
        rows = review_actions.read_lines(get_actor(), area, _read_ids("lines"), now)
    return render_template(
        "execution/bank/statements/details.html",
        place=area,
        rows=line_display.prepare_lines(area.path, rows, clear=True),
    )
