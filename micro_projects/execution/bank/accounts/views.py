"""Views for entering and verifying contractors' bank accounts and for registering the paying account."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, request, url_for
from flask_babel import gettext as _

from micro_projects.execution.bank import queries, refusals
from micro_projects.execution.bank.accounts import actions, refusal_pages
from micro_projects.execution.bank.accounts import queries as account_queries
from micro_projects.execution.bank.accounts.seals import Details
from micro_projects.execution.bank.answering import get_permitted_place, handle_bank_form
from micro_projects.execution.bank.blueprint import bp
from micro_projects.execution.bank.forms import Account, CalledBack
from micro_projects.execution.bank.rules import PAYEE_ACCOUNT_STATES
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.procurement.tie_queries import require_untied
from micro_projects.execution.project import award_queries
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now


def _details(form: Account) -> Details:
    """Return the account details submitted in the form."""
    return Details(form.number.data or "", form.bank.data or "", form.bank_code.data or "")


def _can_be_paid(firm: Contractor) -> bool:
    """Return whether the contractor has a confirmed, usable bank account."""
    return "confirmed" in account_queries.counting(firm.name, contractor=firm.id)


@bp.route("/contractor/account", methods=["GET", "POST"])
@allow("bank.enter_account")
def firm_account() -> Any:
    """Show or process the form on which a contractor enters its bank account."""
    firm = award_queries.contractor_of(get_actor().id)
    if firm is None:
        return redirect(url_for("projects.register_contractor"), 303)
    form = Account(holder=firm.name)
    return handle_bank_form(
        "execution/bank/accounts/firm_account.html",
        form,
        lambda now: actions.enter_account(get_actor(), form.holder.data or "", _details(form), now),
        lambda: url_for("bank.firm_account"),
        firm=firm,
        live=account_queries.counting(firm.name, contractor=firm.id),
        refused=account_queries.refused(contractor=firm.id),
        states=PAYEE_ACCOUNT_STATES,
    )


@bp.route("/contractors/<credit_code>/account", methods=["GET", "POST"])
@allow("bank.check_account")
def check_account(credit_code: str) -> Any:
    """Show or process the form on which finance verifies a contractor's account by call-back."""
    firm = queries.served(credit_code, get_actor())
    live = queries.live_accounts(contractor=firm.firm.id)
    waiting = live.get("entered")
    if waiting is None and request.method != "POST":
        return render_template(
            "execution/bank/accounts/check_account.html",
            firm=firm.firm,
            live=account_queries.counting(firm.firm.name, contractor=firm.firm.id),
            waiting=None,
            refused=account_queries.refused(contractor=firm.firm.id),
        )
    account = require_found(waiting, refusals.NOT_WAITING)
    require_untied(get_actor().id, firm.firm.id, now())
    known = queries.last_called(firm.firm.id)
    form = CalledBack(called=known or firm.firm.phone)
    return handle_bank_form(
        "execution/bank/accounts/check_account.html",
        form,
        lambda now: actions.confirm_account(
            get_actor(), firm, account, form.heard.data or "", form.called.data or "", now
        ),
        lambda: url_for("bank.check_account", credit_code=credit_code),
        firm=firm.firm,
        live=live,
        waiting=account,
        known=known,
        outdated=not _can_be_paid(firm.firm),
    )


@bp.route("/contractors/<credit_code>/account/refuse", methods=["GET", "POST"])
@allow("bank.check_account")
def refuse_account(credit_code: str) -> Any:
    """Show or process the form for rejecting a contractor's pending bank account."""
    firm = queries.served(credit_code, get_actor())
    return refusal_pages.refuse(
        firm,
        queries.live_accounts(contractor=firm.firm.id).get("entered"),
        url_for("bank.check_account", credit_code=credit_code),
        lede=_("这个账户不会用来付款。以前核实过的账户照常使用。")
        if _can_be_paid(firm.firm)
        else _("这个账户不会用来付款。"),
        above=(firm.firm.name, url_for("projects.contractor", credit_code=credit_code)),
    )


@bp.route("/c/<place>/bank/account", methods=["GET", "POST"])
@allow("bank.open_account")
def paying_account(place: str) -> Any:
    """Show or process the form for registering the account that pays the area's projects."""
    here = get_permitted_place(place, "bank.open_account")
    account = queries.paying_account(here.id)
    form = Account(holder=account.holder if account else "")
    return handle_bank_form(
        "execution/bank/accounts/paying_account.html",
        form,
        lambda now: actions.open_account(get_actor(), here, form.holder.data or "", _details(form), now),
        lambda: url_for("bank.overview", place=place),
        place=here,
        paying=account,
    )
