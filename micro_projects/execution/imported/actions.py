"""Import a ledger's projects, and withdraw one that was imported by mistake."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import fields
from datetime import datetime
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.writer import disclose
from micro_projects.disclosure.notices.actions import shut_gates
from micro_projects.execution.imported import queries, rules
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.imported.planning import Plan
from micro_projects.execution.money.funds.actions import post
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.year.queries import is_closed
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

IMPORTED = N_("%(place)s从原有台账导入%(count)d个项目。导入以前的步骤和金额没有在本系统公示或核实。")
_CHARGED = N_("导入的项目%(code)s此前已办结，经两人确认，其支出%(amount)s从本年度资金中扣减。")
_UNCHARGED = N_("导入的项目%(code)s已撤回，此前扣减的%(amount)s转回年度资金。")
WITHDRAWN = N_("撤回导入的项目%(code)s。")


def import_projects(by: Actor, plan: Plan, now: datetime) -> int:
    """Store and disclose a plan's new projects and return their number. Make the plan in the same transaction."""
    require(not plan.read.faults, rules.HAS_FAULTS)
    grouped: defaultdict[Place, list[rules.ImportedLine]] = defaultdict(list)
    for place, line in plan.new:
        grouped[place].append(line)
    for place, lines in grouped.items():
        if by.person_id is not None:  # the server's operator holds no role
            permit(by, "project.import", place.id, place.path)
        _store_lines(by, place, lines, now)
    return len(plan.new)


def _store_lines(by: Actor, place: Place, lines: Sequence[rules.ImportedLine], now: datetime) -> None:
    """Store one community's lines and disclose them in one log entry."""
    rows = [
        ImportedProject(
            **{field.name: getattr(line, field.name) for field in fields(line)},
            code=f"{place.code}-{line.year}-{rules.CODE_MARK}{number:03d}",
            key=line.compute_key(),
            place_id=place.id,
            path=place.path,
            imported_by=by.person_id,
            imported_at=now,
        )
        for number, line in enumerate(lines, queries.count_all(place.id) + 1)
    ]
    db.session.add_all(rows)
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.import", None, now, place=place.id, count=len(rows))
    message = build_message(IMPORTED, place=place.name, count=len(rows))
    facts = {"imported": [describe_line(row) for row in rows]}
    disclose("project.imported", message, place_id=place.id, path=place.path, at=now, facts=facts)


def describe_line(row: ImportedProject) -> dict[str, Any]:
    amounts = {"budget": row.budget, "contracted": row.contracted, "paid": row.paid}
    facts = {
        "code": row.code,
        "title": mark_user_text(row.title),
        "ledger_stage": row.stage,
        "ledger_kind": row.kind,
    }
    return facts | {name: amount.fen for name, amount in amounts.items() if amount is not None}


def withdraw_import(by: Actor, row: ImportedProject, reason: str, now: datetime) -> None:
    """Take a project that has not been continued out of lists and reports, so that it can be imported again."""
    permit(by, "project.import", row.place_id, row.path)
    require(row.project_id is None and row.withdrawn_at is None, rules.NOT_WAITING)
    record_withdrawal(by, row, reason, now)
    if charge := db.session.scalar(select(Posting).filter_by(act="charge", voucher_id=row.id)):
        require(not is_closed(charge.cycle_id), rules.YEAR_CLOSED)
        message = build_message(_UNCHARGED, code=row.code, amount=charge.amount)
        subject = db.session.get_one(Cycle, charge.cycle_id).subject
        post(by, "charge", subject, [("finished", "pool", charge.amount)], message, now, voucher_id=row.id)


def record_source(by: Actor, row: ImportedProject, cycle: Cycle, now: datetime, *, from_budget: bool) -> None:
    """Note which money paid for an ended project, and charge the year's budget if it did. The caller checks who may."""
    row.brings_money = not from_budget
    row.confirmed_by = by.id
    row.confirmed_at = now
    audit_trail.write_audit_entry(
        by, "project.record_import_source", None, now, place=row.place_id, code=row.code
    )
    if from_budget:
        message = build_message(_CHARGED, code=row.code, amount=row.spent)
        post(by, "charge", cycle.subject, [("pool", "finished", row.spent)], message, now, voucher_id=row.id)


def record_withdrawal(by: Actor, row: ImportedProject, reason: str, now: datetime) -> None:
    """Withdraw a line, end its notice's hold and publish the reason. The caller checks permission."""
    if row.subject_id and (posted := log_queries.newest(row.subject_id, "E9")):
        shut_gates([posted[0]], [row.subject_id])
    row.withdrawn_at = now
    audit_trail.write_audit_entry(by, "project.withdraw_import", None, now, place=row.place_id, code=row.code)
    message = build_message(WITHDRAWN, code=row.code)
    facts = {"code": row.code, "reason": mark_user_text(reason)}
    disclose("project.import_withdrawn", message, place_id=row.place_id, path=row.path, at=now, facts=facts)
