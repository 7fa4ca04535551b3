"""Views for entering and verifying a contributor's refund account. Two different people do these steps."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.money.bank import queries, refusals
from micro_projects.execution.money.bank.accounts import queries as account_queries
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import handle_bank_form
from micro_projects.execution.money.bank.forms import Account, ContributorCallBackForm
from micro_projects.execution.money.bank.rules import PAYEE_ACCOUNT_STATES
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.money.funds.pledges.models import Pledge
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor
lazy from micro_projects.execution.money.bank.accounts import actions, rejection_page
lazy from micro_projects.execution.money.bank.accounts.encryption import AccountDetails


def _load_permitted_pledge(code: str, number: int, act: str) -> tuple[SubjectRow, Pledge]:
    """Return the project and its pledge `number`. The current user needs the permission `act` in the project."""
    project = pledge_queries.project(code)
    require(may(get_actor(), act, project.place_id, project.path), NOT_ALLOWED)
    return project, pledge_queries.by_number(project.id, number).pledge


@bp.route("/projects/<code>/sources/<int:number>/account", methods=["GET", "POST"])
@allow("bank.enter_refund_account")
def refund_account(code: str, number: int) -> ResponseReturnValue:
    project, pledge = _load_permitted_pledge(code, number, "bank.enter_refund_account")
    form = Account(holder=pledge.name if pledge.party == "organisation" else "")
    form.bank.description = _("请按出资协议填写，具体到支行。")

    def read_details() -> AccountDetails:
        values = form.number.data, form.bank.data, form.bank_code.data, form.holder.data
        return AccountDetails(*(value or "" for value in values))

    return handle_bank_form(
        "execution/bank/accounts/refund_account.html",
        form,
        lambda now: actions.enter_refund_account(get_actor(), project, pledge, read_details(), now),
        lambda: url_for("bank.refund_account", code=code, number=number),
        pledge=pledge,
        sources_url=url_for("funds.sources", code=code),
        accounts=account_queries.usable_or_pending(pledge.name, pledge=pledge.id),
        refused=account_queries.refused(pledge=pledge.id),
        states=PAYEE_ACCOUNT_STATES,
    )


@bp.route("/projects/<code>/sources/<int:number>/account/check", methods=["GET", "POST"])
@allow("bank.check_account")
def check_refund_account(code: str, number: int) -> ResponseReturnValue:
    project, pledge = _load_permitted_pledge(code, number, "bank.check_account")
    live_accounts = account_queries.usable_or_pending(pledge.name, pledge=pledge.id)
    context = {"pledge": pledge, "live": live_accounts, "sources": url_for("funds.sources", code=code)}
    pending = live_accounts.get("entered")
    if pending is None and request.method != "POST":
        context["refused"] = account_queries.refused(pledge=pledge.id)
        return render_template(
            "execution/bank/accounts/check_refund_account.html", pending_account=None, **context
        )
    account = require_found(pending, refusals.NOT_WAITING)
    form = ContributorCallBackForm()
    return handle_bank_form(
        "execution/bank/accounts/check_refund_account.html",
        form,
        lambda now: actions.confirm_account(
            get_actor(), project, account, form.heard.data or "", pledge.document, now
        ),
        lambda: url_for("bank.check_refund_account", code=code, number=number),
        pending_account=account,
        refuse_url=url_for("bank.refuse_refund_account", code=code, number=number),
        **context,
    )


@bp.route("/projects/<code>/sources/<int:number>/account/refuse", methods=["GET", "POST"])
@allow("bank.check_account")
def refuse_refund_account(code: str, number: int) -> ResponseReturnValue:
    project, pledge = _load_permitted_pledge(code, number, "bank.check_account")
    return rejection_page.refuse(
        project,
        queries.live_accounts(pledge=pledge.id).get("entered"),
        url_for("bank.check_refund_account", code=code, number=number),
        lede=_("该账户将不用于退款，请原登记人员按出资协议重新填写。"),
        above=(_("资金来源"), url_for("funds.sources", code=code)),
    )
