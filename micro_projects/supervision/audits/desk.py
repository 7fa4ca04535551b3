"""What waits for whoever audits, and for whoever is heard."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import Select, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import MOST, DeskItem
from micro_projects.kernel.refusal import N_
from micro_projects.statements import built_once, in_or_below
from micro_projects.supervision.audits.models import Audit

LOOK = N_("审计工作台：先看疑点")
RUNS = N_("审计%(code)s“%(title)s”正在进行")
WAITS = N_("审计%(code)s“%(title)s”：报告草稿征求意见中")
HEARD = N_("对审计%(code)s的报告草稿提书面意见")
HEARD_ARE = ("officer", "worker", "district")


def desk(actor: Actor, now: datetime) -> list[DeskItem]:
    """One statement, and only for those who audit or may be audited."""
    items = [DeskItem(LOOK, "audits.desk", {})] if "auditor" in actor.roles else []
    audits_in = actor.paths("auditor")
    if not actor.paths("auditor", *HEARD_ARE):
        return items
    for audit in db.session.scalars(*_running(actor)):
        facts, where = {"code": audit.code, "title": audit.title}, {"code": audit.code}
        if any(audit.path.startswith(path) for path in audits_in):
            running = audit.state == "open"
            until = audit.ends_at if running else audit.hear_until
            what = RUNS if running else WAITS
            items.append(DeskItem(what, "audits.audit", where, until, facts, waits=not running))
        else:
            items.append(DeskItem(HEARD, "audits.audit", where, audit.hear_until, facts))
    return items


@built_once
def _running(actor: Actor) -> Select[Audit]:
    audits = Audit.state.in_(("open", "hearing")) & in_or_below(SubjectRow.path, actor.paths("auditor"))
    heard = (Audit.state == "hearing") & in_or_below(SubjectRow.path, actor.paths(*HEARD_ARE))
    return (
        select(Audit)
        .join(SubjectRow, SubjectRow.id == Audit.id)
        .where(audits | heard)
        .order_by(Audit.id.desc())
        .limit(MOST)
    )
