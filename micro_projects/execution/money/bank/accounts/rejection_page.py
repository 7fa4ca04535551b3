"""The shared page on which finance rejects a payee account."""

from __future__ import annotations

from typing import Any

from flask import request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import pgettext

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.money.bank import queries, refusals
from micro_projects.execution.money.bank.accounts import actions
from micro_projects.execution.money.bank.form_handling import handle_bank_form
from micro_projects.execution.money.bank.forms import Reason
from micro_projects.execution.money.bank.models import PayeeAccount
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.context import get_actor


def refuse(
    whose: queries.ContractorInArea | SubjectRow, waiting: PayeeAccount | None, back: str, **context: Any
) -> ResponseReturnValue:
    """Show or process the form on which finance rejects the payee bank account `waiting`, then redirect to `back`.

    Raises `Refused` if none is pending or another account was entered after the form was shown.
    """
    account = require_found(waiting, refusals.NOT_WAITING)
    form = Reason()
    if isinstance(whose, queries.ContractorInArea) and whose.firm.kind == "seller":
        form.reason.description = _("所填理由不公开，报销人和审计员可以看到。")
    account_version = f"{account.tail} {account.entered_at.isoformat()}"
    require(
        request.form.get("meant", account_version) == account_version,
        refusals.ENTERED_ANEW,
        tail=account.tail,
    )
    return handle_bank_form(
        "execution/bank/reason.html",
        form,
        lambda now: actions.refuse_account(get_actor(), whose, account, form.reason.data or "", now),
        lambda: back,
        title=_("尾号%(tail)s的账户未通过核实", tail=account.tail),
        label=pgettext("button", "不通过"),
        back=back,
        account_version=account_version,
        **context,
    )
