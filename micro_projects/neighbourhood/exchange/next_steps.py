"""The next steps of needs and partner agreements. They never reveal whose a need is."""

from __future__ import annotations

from datetime import datetime

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.neighbourhood.exchange import queries, rules
from micro_projects.neighbourhood.exchange.models import Need, Partner
from micro_projects.neighbourhood.exchange.need_actions import STAFF
from micro_projects.neighbourhood.resident_steps import address_to_resident

_PARTNER = frozenset({"partner"})
_WORKER = frozenset({"worker"})

label_task("partner.sign", NC_("task", "签署共建协议"), Button.SIGN)
label_task("need.list", NC_("task", "审核居民需求"), Button.DECIDE)
label_task("need.finish", NC_("task", "完成认领的服务"), Button.RECORD, detail="")
label_task("need.ask_resident", NC_("task", "回访居民"), Button.RECORD)
label_task("need.reply", NC_("task", "确认是否办好"), Button.CONFIRM)
label_task("need.propose", NC_("task", "将需求转为提案"), Button.WRITE)


def list_partner_steps(scope: Scope) -> list[NextStep]:
    """Return the signature of each draft agreement, which lapses without it."""
    query = select(Partner).join(SubjectRow, SubjectRow.id == Partner.id)
    query = query.where(Partner.state == "drafted", SubjectRow.place_id.in_(scope.place_ids))
    return [
        NextStep(
            "partner.sign",
            OpenRecord(
                kind="partner",
                code=partner.code,
                title=partner.name,
                stage=rules.PARTNER_STATES[partner.state],
                place_id=partner.place_id,
                page=Link("neighbourhood.partner", {"code": partner.code}),
                confidential=True,
            ),
            N_("查看共建协议，决定是否签署"),
            roles=_PARTNER,
            people=frozenset({partner.person_id}),
            due=partner.due_at,
        )
        for partner in db.session.scalars(query)
    ]


def list_need_steps(scope: Scope) -> list[NextStep]:
    query = (
        select(
            Need,
            Partner.person_id,
            queries.can_sign_in(Need.person_id),
            queries.time_to_propose(SubjectRow.place_id, scope.now),
        )
        .join(SubjectRow, SubjectRow.id == Need.id)
        .outerjoin(Partner, Partner.id == Need.partner_id)
        .where(Need.state.in_(("registered", *rules.OPEN)), SubjectRow.place_id.in_(scope.place_ids))
    )
    if scope.viewer is not None and not scope.viewer.holdings:
        query = query.where((Need.person_id == scope.viewer.id) | (Partner.person_id == scope.viewer.id))
    rows = db.session.execute(query).all()
    deadlines = queries.get_deadlines([row[0] for row in rows])
    return [
        _build_need_step(
            scope, need, deadlines[need.id], taker_id, is_online=is_online, takes_proposals=takes_proposals
        )
        for need, taker_id, is_online, takes_proposals in rows
    ]


def _build_need_step(
    scope: Scope, need: Need, due: datetime | None, taker_id: int, *, is_online: bool, takes_proposals: bool
) -> NextStep:
    page = Link("neighbourhood.need", {"code": need.code})
    stage = rules.STATES[need.state]
    record = OpenRecord(
        kind="need",
        code=need.code,
        title=need.title or _("邻里需求%(code)s", code=need.code),
        stage=stage,
        place_id=need.place_id,
        page=page,
    )
    if need.state == "registered":
        people = scope.find_people(STAFF, need.place_id)
        return NextStep(
            "need.list",
            record,
            N_("审核居民需求，决定是否列入服务项目"),
            roles=STAFF,
            people=people,
            due=due,
        )
    if need.state == "taken":
        return NextStep(
            "need.finish",
            record,
            N_("完成您单位认领的服务"),
            roles=_PARTNER,
            people=frozenset({taker_id}),
            due=due,
        )
    if need.state == "done" and not is_online:
        people = scope.find_people(_WORKER, need.place_id, excluding=[taker_id])
        return NextStep(
            "need.ask_resident",
            record,
            N_("向居民确认是否办好，并代为回答"),
            roles=_WORKER,
            people=people,
            due=due,
        )
    if need.state == "done":
        step = NextStep("need.reply", record, N_("单位反馈已办好，请您确认"), due=due)
        return address_to_resident(step, [need.person_id], scope, stage)
    if (
        need.state == "unclaimed"
        and takes_proposals
        and scope.viewer
        and scope.viewer.roll_entry(need.place_id)
    ):
        step = NextStep("need.propose", record, N_("暂无单位认领，可转为提案"), optional=True)
        return address_to_resident(step, [need.person_id], scope, rules.STATES["listed"])
    return NextStep("need.wait", record, rules.STATES["listed"], not_before=due)
