"""The parts of delivery and acceptance that only services and goods have. Callers check permissions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.activities import delivery_record
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Evidence
from micro_projects.execution.on_screen.services_and_goods import queries, rules
from micro_projects.execution.on_screen.services_and_goods.models import DeliveryLine
from micro_projects.execution.on_screen.services_and_goods.rules import DeliveredItem, Feedback
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

DELIVERED = {
    "service": N_("项目%(code)s“%(title)s”登记服务%(count)d场，%(total)d人次参加。"),
    "goods": N_("项目%(code)s“%(title)s”登记到货%(count)d项，共%(total)d件。"),
}


def record_lines(
    project: Project, contract: Contract, evidence: Evidence, lines: Sequence[DeliveredItem], now: datetime
) -> None:
    """Store and publish the sessions or items of a submitted milestone.

    A milestone such as a report may have no lines, but the contract as a whole must have some.
    """
    kind = project.paperwork
    first, today = (at.astimezone(ZONE).date() for at in (project.born_at, now))
    if project.is_imported:  # it began before it was entered here
        first = date.min
    for line in lines:
        require(
            first <= line.delivered_on <= today and line.quantity > 0,
            rules.WRONG_LINE,
            title=line.title,
        )
        db.session.add(
            DeliveryLine(
                project_id=project.id,
                evidence_id=evidence.id,
                delivered_on=line.delivered_on,
                title=line.title,
                quantity=line.quantity,
                sheet_file_id=line.sheet_file_id,
            )
        )
    db.session.flush()
    if all(milestone.state != "planned" for milestone in project_queries.milestones(contract.id)):
        require(queries.list_lines(contract), rules.LINES_NEEDED[kind])
        require(kind != "service" or queries.list_photos(contract), rules.PHOTO_NEEDED)
    if not lines:
        return
    delivery_record.check_lines(project, lines)
    total = sum(line.quantity for line in lines)
    message = build_message(
        DELIVERED[kind], code=project.code, title=project.title, count=len(lines), total=total
    )
    count_key = "attendance" if kind == "service" else "quantity"
    rows = [
        {
            "delivered_on": line.delivered_on.isoformat(),
            "title": mark_user_text(line.title),
            count_key: line.quantity,
        }
        for line in lines
    ]
    disclose(project, "delivered", message, now, {"deliveries": rows})


def validate_feedback(contract: Contract, feedback: Feedback | None) -> Feedback:
    """Return a service's feedback; raise `Refused` if it does not fit the attendance. Nobody need be asked."""
    attendance = sum(line.quantity for line in queries.list_lines(contract))
    feedback = feedback or Feedback(0, 0)
    if not 0 <= feedback.satisfied <= feedback.asked <= attendance:
        raise Refused(rules.WRONG_FEEDBACK, most=attendance)
    return feedback
