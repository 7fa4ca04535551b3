"""Hook implementations for banking: tasks, the bank status of payments and refunds, and the restore warning."""

from __future__ import annotations

from flask import render_template
from markupsafe import Markup

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.places.models import Place
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.money.bank.next_steps import list_bank_steps
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.on_screen.payments import queries
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.sending import rules as sending_rules
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.access import may
lazy from micro_projects.execution.money.bank.orders import double_payment_queries, payment_queries


def payment_part(project: Project, payment: PaymentRequest, actor: Actor | None) -> Markup:
    """Render the bank-status section of a payment's page; empty until the payment is released."""
    status = payment_queries.bank_status(payment.id) if payment.released_at else None
    if status is None:
        return Markup("")
    codes = {payment.id: payment_code(project.code, payment.number)}
    awaits_reversal = status.came_back_on is not None and not status.is_reversed
    # A statement line does not show who returned the money; only the reversal records that.
    reversal = queries.reversal(payment.id) if status.came_back_on and status.is_reversed else None
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "execution/bank/_payment.html",
            project=project,
            payment=payment,
            transfer=status,
            sending=status.sending,
            methods=sending_rules.MANUAL_METHODS,
            may=lambda name: may(actor, name, project.place_id, project.path),
            cause=reversal.cause if reversal else None,
            ordered_anew=awaits_reversal and bool(double_payment_queries.not_to_reverse(project.path, codes)),
            may_confirm=actor is not None and actor.person_id == status.firm_person,
        )
    )


def refund_parts(project: SubjectRow, actor: Actor | None) -> dict[int, Markup]:
    """Render the bank status of a project's refunds, keyed by pledge number."""
    statuses = payment_queries.refund_bank_statuses(project.id)
    uses_bank = bool(statuses) and db.session.get_one(Place, project.place_id).uses("bank")
    return {
        number: Markup(  # nosec B704 - a template of ours, escaped there
            render_template(
                "execution/bank/_refunds.html",
                project=project,
                number=number,
                refunds=[status for status in statuses if status.pledge == number],
                uses_bank=uses_bank,
                methods=sending_rules.MANUAL_METHODS,
                may_record=may(actor, "project.record_sending", project.place_id, project.path),
                may_enter=uses_bank
                and may(actor, "bank.enter_refund_account", project.place_id, project.path),
                may_check=uses_bank and may(actor, "bank.check_account", project.place_id, project.path),
            )
        )
        for number in {status.pledge for status in statuses}
    }


BINDINGS = (
    next_step_hookspecs.list_next_steps.bind("bank", list_bank_steps),
    execution_hookspecs.render_payment_sections.bind(payment_part),
    execution_hookspecs.render_refund_statuses.bind(refund_parts),
    web_hookspecs.backup_restored.bind(order_actions.warn_of_restore),
)
