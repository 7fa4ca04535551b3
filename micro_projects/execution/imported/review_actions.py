"""The review and public notice (E9) of a line that is more than an earlier project within the cap."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import second_person
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.execution.imported import review_queries, rules
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.project.refusals import REASON_NEEDED
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.execution.imported import actions

REVIEWED = N_(
    "台账项目%(code)s“%(title)s”（%(amount)s）没有在本系统提案和表决，经复核拟接续办理；公示生效以后才能入账、付款。"
)
_REVIEWED_ENDED = N_(
    "台账项目%(code)s“%(title)s”在导入前已办结，经复核拟从本年度资金列支%(amount)s，公示生效后入账。"
)
UPHELD = N_("对公示的异议成立。")


def request_review(by: Actor, row: ImportedProject, now: datetime) -> None:
    """Ask the reviewer to let a line bring money from outside the year's budget."""
    permit(by, "project.confirm_opening", row.place_id, row.path)
    require(row.is_waiting and row.subject_id is None and not row.brings_money, rules.NOT_FOR_REVIEW)
    row.brings_money = True
    audit_trail.write_audit_entry(
        by, "project.request_import_review", None, now, place=row.place_id, code=row.code
    )


def approve_import(by: Actor, row: ImportedProject, reason: str, now: datetime, *, from_budget: bool) -> None:
    """Approve a line and its source of money as the reviewer, and post its notice. To refuse, withdraw it."""
    permit(by, "project.review_import", row.place_id, row.path)
    standing = review_queries.load_standing(row)
    require(standing.awaits == "review", rules.NOT_FOR_REVIEW)
    second_person.require_independent(by, standing.involved_ids, now, rules.OWN_IMPORT)
    require(reason.strip(), REASON_NEEDED)
    cycle = require_found(standing.open_cycle, rules.NO_OPEN_CYCLE)
    if row.lacks_source and not from_budget:  # nothing enters the ledger, so there is nothing to object to
        actions.record_source(by, row, cycle, now, from_budget=False)
        return
    row.brings_money = not from_budget
    grounds = review_queries.load_standing(row).grounds
    subject = _register_subject(by, row, cycle) if grounds else None
    audit_trail.write_audit_entry(
        by, "project.review_import", subject, now, place=row.place_id, code=row.code
    )
    if subject is None:  # charged to the budget after all, it is an ordinary import
        return
    facts = {
        "decided_by": mark_person_name(by.name),
        "import_grounds": grounds,
        "import_source": "budget" if from_budget else "own",
        "imported": [actions.describe_line(row)],
        "reason": mark_user_text(reason),
    }
    text = _REVIEWED_ENDED if row.spent else REVIEWED
    message = build_message(
        text, code=row.code, title=row.title, amount=row.spent or row.contracted or row.budget
    )
    post_notice(by, "E9", cycle.subject, [subject], message, now, facts=facts)


def _register_subject(by: Actor, row: ImportedProject, cycle: Cycle) -> Subject:
    """Create what the notice holds, under the code that the project would get in this batch."""
    code = f"{cycle.code}-{row.code.rpartition('-')[2]}"
    subject = audit_trail.new_subject(rules.SUBJECT_KIND, code, row.place_id, row.path, cycle.id)
    row.reviewed_by = by.id
    row.subject_id = subject.id
    return Subject(subject.kind, subject.id)


def apply_upheld_objection(subject_id: int, notice: Notice, outcome: str, by: Actor, now: datetime) -> None:
    """Withdraw a line against whose notice an objection was upheld."""
    row = review_queries.get_by_subject(subject_id)
    if row.is_waiting or row.lacks_source:
        actions.record_withdrawal(by, row, UPHELD, now)
