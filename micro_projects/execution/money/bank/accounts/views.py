"""Views for entering and verifying contractors' bank accounts and for registering the paying account."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank import queries, refusals
from micro_projects.execution.money.bank.accounts import queries as account_queries
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place, handle_bank_form
from micro_projects.execution.money.bank.forms import Account, ContractorCallBackForm
from micro_projects.execution.money.bank.rules import PAYEE_ACCOUNT_STATES
from micro_projects.execution.project import award_queries
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.optimistic_lock import guard_edit, record_values
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.money.bank.accounts import actions, rejection_page
lazy from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
lazy from micro_projects.execution.on_screen.purchases.seller_queries import is_named_by_claim


def _read_account_details(form: Account) -> AccountDetails:
    return AccountDetails(form.number.data or "", form.bank.data or "", form.bank_code.data or "")


def _can_be_paid(contractor: Contractor) -> bool:
    return "confirmed" in account_queries.usable_or_pending(contractor.name, contractor=contractor.id)


@bp.route("/contractor/account", methods=["GET", "POST"])
@allow("bank.enter_account")
def firm_account() -> ResponseReturnValue:
    contractor = award_queries.contractor_of(get_actor().id)
    if contractor is None:
        return redirect(url_for("projects.register_contractor"), 303)
    form = Account(holder=contractor.name)
    return handle_bank_form(
        "execution/bank/accounts/contractor_account.html",
        form,
        lambda now: actions.enter_account(
            get_actor(), form.holder.data or "", _read_account_details(form), now
        ),
        lambda: url_for("bank.firm_account"),
        contractor=contractor,
        accounts=account_queries.usable_or_pending(contractor.name, contractor=contractor.id),
        refused=account_queries.refused(contractor=contractor.id),
        states=PAYEE_ACCOUNT_STATES,
    )


@bp.route("/contractors/<credit_code>/account", methods=["GET", "POST"])
@allow("bank.check_account")
def check_account(credit_code: str) -> ResponseReturnValue:
    contractor = queries.contractor_in_finance_area(credit_code, get_actor())
    live_accounts = queries.live_accounts(contractor=contractor.firm.id)
    pending = live_accounts.get("entered")
    if pending is None and request.method != "POST":
        return render_template(
            "execution/bank/accounts/check_account.html",
            contractor=contractor.firm,
            accounts=account_queries.usable_or_pending(contractor.firm.name, contractor=contractor.firm.id),
            pending_account=None,
            is_confirmed="confirmed" in live_accounts,
            refused=account_queries.refused(contractor=contractor.firm.id),
        )
    account = require_found(pending, refusals.NOT_WAITING)
    require_untied(get_actor().id, contractor.firm.id, now())
    last_phone = queries.last_called(contractor.firm.id)
    form = ContractorCallBackForm(called=last_phone or contractor.firm.phone)
    if is_named_by_claim(contractor.firm):
        form.called.description = _(refusals.CALLED_CLAIMANT.next)
    return handle_bank_form(
        "execution/bank/accounts/check_account.html",
        form,
        lambda now: actions.confirm_account(
            get_actor(), contractor, account, form.heard.data or "", form.called.data or "", now
        ),
        lambda: url_for("bank.check_account", credit_code=credit_code),
        contractor=contractor.firm,
        accounts=live_accounts,
        pending_account=account,
        is_confirmed="confirmed" in live_accounts,
        last_phone=last_phone,
        outdated=not _can_be_paid(contractor.firm),
    )


@bp.post("/contractors/<credit_code>/account/number")
@allow("bank.check_account")
def reveal_account(credit_code: str) -> ResponseReturnValue:
    """Show finance the whole number of a confirmed account. The page is never cached."""
    contractor = queries.contractor_in_finance_area(credit_code, get_actor())
    with begin_write() as at:
        details = actions.reveal_account(get_actor(), contractor, at)
    page = render_template("execution/bank/accounts/number.html", contractor=contractor.firm, details=details)
    return page, {"Cache-Control": "no-store"}


@bp.route("/contractors/<credit_code>/account/refuse", methods=["GET", "POST"])
@allow("bank.check_account")
def refuse_account(credit_code: str) -> ResponseReturnValue:
    contractor = queries.contractor_in_finance_area(credit_code, get_actor())
    return rejection_page.refuse(
        contractor,
        queries.live_accounts(contractor=contractor.firm.id).get("entered"),
        url_for("bank.check_account", credit_code=credit_code),
        lede=_("该账户将不用于付款，此前已核实的账户照常使用。")
        if _can_be_paid(contractor.firm)
        else _("该账户将不用于付款。"),
        above=(contractor.firm.name, url_for("projects.contractor", credit_code=credit_code)),
    )


@bp.route("/c/<place>/bank/account", methods=["GET", "POST"])
@allow("bank.open_account")
def paying_account(place: str) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.open_account")
    account = queries.paying_account(area.id)
    form = Account(holder=account.holder if account else "")
    record_values({"account": account and account.id})  # the page itself shows it

    @guard_edit(form, lambda: {"account": (current := queries.paying_account(area.id)) and current.id})
    def save(at: datetime) -> None:
        actions.open_account(get_actor(), area, form.holder.data or "", _read_account_details(form), at)

    return handle_bank_form(
        "execution/bank/accounts/paying_account.html",
        form,
        save,
        lambda: url_for("bank.overview", place=place),
        place=area,
        paying_account=account,
    )
