"""Warnings for people who are about to pay somebody who owes money."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection

from flask_babel import gettext as _

from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.debts import queries
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.web.context import now
from micro_projects.web.preview import add_warning


def describe_debts(credit_codes: Collection[str]) -> dict[str, list[str]]:
    """Return a sentence for each debt and unrecovered finding of these payees, in any project, by credit code."""
    warnings = defaultdict(list)
    for debt in queries.list_debts(Contractor.credit_code.in_(credit_codes)) if credit_codes else ():
        facts = {"firm": debt.contractor, "title": debt.title, "amount": debt.owed or debt.written_off}
        if debt.owed and debt.due_at <= now():
            warnings[debt.credit_code].append(_("%(firm)s在“%(title)s”中尚欠%(amount)s，已逾期。", **facts))
        elif debt.owed:
            warnings[debt.credit_code].append(_("%(firm)s在“%(title)s”中尚欠%(amount)s。", **facts))
        elif debt.written_off:
            warnings[debt.credit_code].append(
                _("%(firm)s在“%(title)s”中的欠款%(amount)s未退回，已核销。", **facts)
            )
    for credit_code, finding, amount in (
        execution_hookspecs.list_unrecovered(credit_codes) if credit_codes else ()
    ):
        warnings[credit_code].append(
            _("发现事项%(code)s涉及该收款方，%(amount)s尚未追回。", code=finding, amount=amount)
        )
    return dict(warnings)


def warn_of_debts(payment: PaymentRequest) -> list[str]:
    """Return the warnings about a payment's payee, and repeat them on the preview."""
    code = payment.direct_payee or payment.invoice_issuer
    warnings = describe_debts([code]).get(code, [])
    for warning in warnings:
        add_warning(warning)
    return warnings
