"""Record refunds to contributors that finance paid without a payment order."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.bank import queries as bank_queries
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.on_screen.sending import actions, rules
from micro_projects.execution.on_screen.sending.models import RefundSending
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SENT = N_("项目%(code)s退给第%(number)d笔约定出资人的%(amount)s已于%(day)s付出（%(method)s）。")


def get_unsent_refund(project: Project, pledge_number: int) -> PledgeMove:
    """Return a contributor's oldest refund that is neither sent nor in a payment order, or raise `Refused`."""
    query = bank_queries.refunds_to_order().where(
        Pledge.project_id == project.id, Pledge.number == pledge_number
    )
    return db.session.get_one(PledgeMove, require_found(db.session.scalar(query), rules.NO_REFUND))


def record_refund_sending(
    by: Actor, project: Project, pledge_number: int, details: rules.SendingDetails, now: datetime
) -> None:
    permit(by, "project.record_sending", project.place_id, project.path)
    refund = get_unsent_refund(project, pledge_number)
    first = refund.at.astimezone(ZONE).date()
    today = now.astimezone(ZONE).date()
    require(details.method in rules.MANUAL_METHODS, rules.WRONG_METHOD)
    require(first <= details.sent_on <= today, rules.WRONG_REFUND_DAY, first=first.isoformat())
    actions.require_before_freeze(project, details)
    db.session.add(RefundSending(refund_id=refund.id, method=details.method, sent_on=details.sent_on))
    db.session.flush()
    facts = rules.build_facts(details) | {"fen": refund.amount.fen}
    audit_trail.write_audit_entry(by, "project.record_sending", project.ref, now, refund=refund.id, **facts)
    message = build_message(
        SENT,
        code=project.code,
        number=pledge_number,
        amount=refund.amount,
        day=to_date_argument(details.sent_on),
        method=build_message(rules.METHODS[details.method]),
    )
    disclose_about(project, "money.refund_sent", message, now, facts | {"number": pledge_number})
