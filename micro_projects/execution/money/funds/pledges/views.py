"""Views for a project's funding sources, pledges and received contributions."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import handle_funds_form
from micro_projects.execution.money.funds.forms import AgreePledge, EndPledge, RecordContribution
from micro_projects.execution.money.funds.pledges import queries
from micro_projects.execution.money.funds.pledges.rules import PARTIES
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.forms import Form
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.money.funds.pledges import actions


@bp.get("/projects/<code>/sources")
@allow("funds.read")
def sources(code: str) -> str:
    project = queries.project(code)
    assert project.cycle_id is not None
    cycle = cycle_queries.by_id(project.cycle_id)
    balances = funds_queries.balances(project.id)
    pledges = queries.of_project(project.id)
    actor = get_actor_or_none()
    is_open = queries.find_obstacle(project.id) is None
    parts = execution_hookspecs.render_refund_statuses.emit(project, actor)
    return render_template(
        "execution/funds/sources.html",
        project=project,
        title=_get_project_title(project),
        public=Money.sum(balances.values()),
        contributed=Money.sum(totals.balance for totals in pledges),
        pledged=pledges,
        refunds={number: part for statuses in parts for number, part in statuses.items()},
        is_open=is_open,
        arrivals=queries.list_arrivals(project.id) if pledges else (),
        parties=PARTIES,
        gifts_url=url_for("funds.show_gifts", place=cycle.url_args["place"], year=cycle.year),
        may_agree=is_open and may(actor, "funds.agree", project.place_id, project.path),
        may_record=is_open and may(actor, "funds.contribute", project.place_id, project.path),
    )


def _get_project_title(project: SubjectRow) -> str:
    return str(inbox_hookspecs.describe_subjects("project", [project.id])[project.id].title)


def _handle_pledge_form(
    code: str, act: str, form: Form, action: Callable[[SubjectRow, datetime], Any], **context: Any
) -> ResponseReturnValue:
    """Check the permission `act`, then show or process a pledge form and redirect to the funding sources page."""
    project = queries.project(code)
    require(may(get_actor(), act, project.place_id, project.path), NOT_ALLOWED)
    return handle_funds_form(
        form,
        lambda now: action(project, now),
        url_for("funds.sources", code=code),
        trail=[
            (_get_project_title(project), f"/projects/{code}"),
            (_("资金来源"), url_for("funds.sources", code=code)),
        ],
        **context,
    )


@bp.route("/projects/<code>/sources/new", methods=["GET", "POST"])
@allow("funds.agree")
def new_pledge(code: str) -> ResponseReturnValue:
    form = AgreePledge()

    def record_pledge(project: SubjectRow, now: datetime) -> None:
        values = form.party.data, form.name.data, form.amount.data, form.condition.data, form.document.data
        party, name, amount, condition, document = values
        terms = actions.Terms(
            party,
            name or "",
            amount or ZERO,
            condition or "",
            document or "",
            form.happened_on.data,
            arrived_on=form.arrived_on.data,
            reference=form.reference.data or "",
        )
        actions.agree(get_actor(), project, terms, now)

    return _handle_pledge_form(
        code,
        "funds.agree",
        form,
        record_pledge,
        title=_("登记出资约定"),
        lede=_("单位或居民为本项目捐赠、出资的，在此登记。款项已经到账的可一并填写，由财务核对后入账。"),
        label=label_preview(_("登记约定")),
    )


@bp.route("/projects/<code>/sources/<int:number>/arrived", methods=["GET", "POST"])
@allow("funds.contribute")
def contribute(code: str, number: int) -> ResponseReturnValue:
    pledge, arrived, _back = queries.by_number(queries.project(code).id, number)
    is_reported = pledge.reported_on is not None and not arrived
    reported = {
        "amount": pledge.amount,
        "happened_on": pledge.reported_on,
        "reference": pledge.reported_reference,
    }
    form = RecordContribution(data=reported if is_reported else None)

    def record_contribution(project: SubjectRow, now: datetime) -> None:
        amount = form.amount.data or ZERO
        reference = form.reference.data or ""
        actions.contribute(get_actor(), project, number, amount, reference, now, form.happened_on.data)

    return _handle_pledge_form(
        code,
        "funds.contribute",
        form,
        record_contribution,
        title=_("登记第%(n)d笔出资到账", n=number),
        lede=_("以下内容是登记约定时填写的。请对照银行回单或收据核对，不符的请改正。")
        if is_reported
        else _("请按银行回单登记实际到账金额，分次到账须逐笔登记。"),
        label=_("登记到账"),
    )


@bp.route("/projects/<code>/sources/<int:number>/end", methods=["GET", "POST"])
@allow("funds.agree")
def end_pledge(code: str, number: int) -> ResponseReturnValue:
    form = EndPledge()

    def cancel_pledge(project: SubjectRow, now: datetime) -> None:
        actions.end(get_actor(), project, number, form.reason.data or "", now, form.happened_on.data)

    return _handle_pledge_form(
        code,
        "funds.agree",
        form,
        cancel_pledge,
        title=_("撤销第%(n)d笔出资约定", n=number),
        lede=_("出资人不再出资或登记有误时可撤销。已有款项到账的约定不得撤销。"),
        label=label_preview(_("撤销约定")),
    )
