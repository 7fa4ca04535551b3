"""Announcing a small project's day, and showing the receipts of an earlier release's claim."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DateField

from micro_projects.community.files.rules import READERS
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases import queries, rules
from micro_projects.execution.on_screen.purchases.payee_queries import get_payee
from micro_projects.execution.project import announce_actions, parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import (
    handle_project_form,
)
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import Money
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.forms import Form, required
from micro_projects.web.optimistic_lock import guard_edit, record_values
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.money.invoices.queries import find_paying_bodies
lazy from micro_projects.execution.money.invoices.rules import check_buyer


class AnnounceDate(Form):
    planned_on = DateField(_l("预计活动或到货日期"), [required()])


@bp.route("/projects/<code>/purchase/date", methods=["GET", "POST"])
@allow("project.announce_date")
def announce_date(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = AnnounceDate(data=record_values({"planned_on": project.planned_on}))
    if project.small_repair:
        form.planned_on.label.text = _("预计维修日期")

    @guard_edit(form, lambda: {"planned_on": project.planned_on})
    def save(at: datetime) -> None:
        announce_actions.announce_date(get_actor(), project, form.planned_on.data, at)

    return handle_project_form(
        project,
        "project.announce_date",
        form,
        save,
        title=_("预告维修日期") if project.small_repair else _("预告活动或到货日期"),
        states=("funded",),
        label=label_preview(_("登记并公开")),
    )


@bp.app_template_global()
def load_receipts(project: Project, claim: PaymentRequest | None = None) -> dict[str, Any] | None:
    """Return the receipts of a purchase's `claim`, by default its latest; None for other projects."""
    claim = (claim or queries.find_claim(project.id)) if project.purchase else None
    if claim is None:
        return None
    by = get_actor_or_none()
    may_open = by is not None and by.holds(READERS, project.path)
    rows = queries.list_receipts(claim.id)
    total = Money.sum(receipt.amount for receipt, _scan in rows)
    may_check = by is not None and (
        may_open or by.holds(frozenset({"auditor"}), project.path) or by.id in parties.supervisors(project)
    )
    payer = get_payee(claim) if claim.pays_other_payer else None
    buyers = {receipt.buyer for receipt, _scan in rows if receipt.buyer and may_check}
    bodies = find_paying_bodies(project.path) if buyers else []
    return {
        "claim": claim,
        "rows": rows,
        "payer": payer.name if payer else "",
        "departures": list_departures(project.ref),
        "total": total,
        "may_open": may_open,
        "may_check": may_check,
        "wrong_buyers": {buyer for buyer in buyers if not check_buyer(buyer, bodies).met},
        "entry_methods": rules.ENTRY_METHODS,
    }
