"""The council's task list entries. Runs three queries, plus those for due motions if the user is a moderator."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import task_queries
from micro_projects.deliberation.council.convening.actions import undecided
from micro_projects.deliberation.council.paper_records.rules import RECORDABLE, TIME_TO_RECORD
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.rules import COLLECTING
from micro_projects.disclosure.tasks import ENTRANTS, NOT_YET
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.web.formatting import ZONE

CHECK_IN = N_("会议%(session)s：开始签到、开会")
TOO_FEW = N_("会议%(session)s：请假的多，预计人数不够，请改期或请成员线上参加")
TOO_LATE = N_("会议%(session)s定在表决%(code)s的期限以后：请改期")
GO_ON = N_("会议%(session)s正在进行：主持、宣布结果、闭会")
SIGNERS = N_("会议%(session)s：约定抽签，定出纪要的签署人")
NUMBER = N_("会议%(session)s：录入抽签号码")
CORRECTIONS = N_("会议%(session)s：处理对纪要的更正")
READ = N_("会议%(session)s：开会前看议程和材料")
ATTEND = N_("会议%(session)s正在进行：签到、表决")
SIGN = N_("会议%(session)s：核对并签署纪要")
REQUIRED = N_("成员要求就“%(topic)s”开会：请召集")
REQUIRED_BY_RESIDENTS = N_("居民联名要求就“%(topic)s”开会：请召集")
SUPPORT = N_("有成员要求就“%(topic)s”开会：看是否联署")
CONVENE = N_("有%(n)d项等议事会表决，还没有列入会议：请通知开会")
ENTER_RECORD = N_("会议%(session)s：补录纸面记录")
CORRECT_RECORD = N_("会议%(session)s：更正被退回的纸面记录")
CONFIRM_RECORD = N_("会议%(session)s：由一位到会成员核对纸面记录")
OFFICE = N_("会议%(session)s交街道决定的一项：请决定")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's council tasks: sessions, minutes, petitions and motions referred to the sub-district."""
    roles = actor.roles
    if not roles & {"moderator", "council_member", "officer", "district", "worker", "affairs"}:
        return []
    items = [
        item
        for line in task_queries.sessions(actor, now.astimezone(ZONE).date())
        for item in (
            _list_paper_tasks(line, actor)
            if _awaits_record(line, now)
            else _list_session_tasks(line, actor.roles_in(line.path), now)
        )
    ]
    for line in task_queries.requirements(actor):
        local_roles = actor.roles_in(line.path)
        if line.state != "open" and local_roles & {"moderator", "officer"}:
            msgid = REQUIRED if line.by == "members" else REQUIRED_BY_RESIDENTS
            url_args, facts = {"place": line.place}, {"topic": line.topic}
            items.append(TaskItem(msgid, "council.convene", url_args, line.due_at, facts))
        elif (
            line.state == "open"
            and line.by == "members"
            and "council_member" in local_roles
            and not line.signed
        ):
            url_args, until = {"place": line.place}, line.started_at and line.started_at + COLLECTING
            items.append(TaskItem(SUPPORT, "council.sessions", url_args, until, {"topic": line.topic}))
    for holding in actor.holdings if "moderator" in roles else ():
        if holding.role == "moderator":
            items += _list_convening_tasks(holding, now)
    if roles & {"officer", "district"}:
        items += [
            TaskItem(OFFICE, "council.session", {"code": line.code}, line.due_at, {"session": line.code})
            for line in task_queries.list_referred_motions(actor, now)
        ]
    return items


def _list_convening_tasks(holding: Holding, now: datetime) -> list[TaskItem]:
    """Return a moderator's tasks to convene a session for due motions, or to move one set after a motion's
    deadline.

    Each task is due one notice period before the motion's deadline.
    """
    on_agenda, items, waiting = queries.live_items(holding.place_id, now), [], []
    dues = undecided(holding.place_id, now)
    has_deadline = any(due.until for _, due in dues)
    notice_period = timedelta(
        days=cycle_queries.ruleset_of(holding.place_id).convene_days if has_deadline else 0
    )
    for purpose, due in dues:
        if (purpose, due.subject.id) not in on_agenda:
            waiting.append(due)
            continue
        code, starts_at = on_agenda[purpose, due.subject.id]
        if due.until and now + notice_period < due.until <= starts_at:
            facts = {"session": code, "code": due.code}
            items.append(
                TaskItem(TOO_LATE, "council.session", {"code": code}, due.until - notice_period, facts)
            )
    if waiting:
        place = holding.path.strip("/").rpartition("/")[2]
        until = min((due.until - notice_period for due in waiting if due.until), default=None)
        items.append(TaskItem(CONVENE, "council.convene", {"place": place}, until, {"n": len(waiting)}))
    return items


def _awaits_record(line: task_queries.SessionLine, now: datetime) -> bool:
    """Return whether a session was not opened on its day, or already has a paper record."""
    past = now.astimezone(ZONE).date() > line.starts_at.astimezone(ZONE).date()
    return line.state in RECORDABLE and (past or line.paper is not None)


def _list_paper_tasks(line: task_queries.SessionLine, actor: Actor) -> list[TaskItem]:
    """Return the actor's task of entering, correcting or confirming a session's paper record."""
    record, moderates = line.paper, "moderator" in actor.roles_in(line.path)
    until = (record.entered_at if record else line.starts_at) + TIME_TO_RECORD
    args, facts = {"code": line.code}, {"session": line.code}
    if record is None or record.reviewed_by is not None:
        msgid = CORRECT_RECORD if record else ENTER_RECORD
        return [TaskItem(msgid, "council.enter_record", args, until, facts)] if moderates else []
    reviews = record.may_be_reviewed_by(actor.id)
    task = TaskItem(CONFIRM_RECORD, "council.review_record", args, until, facts, waits=not reviews)
    return [task] if reviews or moderates else []


def _list_session_tasks(line: task_queries.SessionLine, roles: set[str], now: datetime) -> list[TaskItem]:
    """Return the task-list items that one council session creates for a user with these roles, such as chairing it
    or signing its minutes.
    """
    url_args = {"code": line.code}
    facts = {"session": line.code}
    items = []
    if "moderator" in roles:
        if line.too_few:
            items.append(TaskItem(TOO_FEW, "council.chair", url_args, line.starts_at, facts, begins=True))
        if line.state in ("convened", "checking_in"):
            items.append(TaskItem(CHECK_IN, "council.chair", url_args, line.starts_at, facts, begins=True))
        elif line.state == "open":
            items.append(TaskItem(GO_ON, "council.chair", url_args, None, facts))
        elif line.open_corrections:
            items.append(TaskItem(CORRECTIONS, "council.minutes", url_args, line.due_at, facts))
    if line.state == "minutes_drafted":
        if "moderator" in roles and not line.lot and not line.drawn:
            items.append(TaskItem(SIGNERS, "council.minutes", url_args, line.due_at, facts))
        if line.lot and not line.drawn and not line.entered and roles & ENTRANTS:
            early = (NOT_YET,) if line.number_due_at and now < line.number_due_at else ()
            items.append(TaskItem(NUMBER, "council.minutes", url_args, line.due_at, facts, early))
        if line.must_sign and roles & {"moderator", "council_member"}:
            items.append(TaskItem(SIGN, "council.minutes", url_args, line.due_at, facts))
    elif "council_member" in roles and line.called:
        if line.state == "convened":
            items.append(TaskItem(READ, "council.session", url_args, line.starts_at, facts, begins=True))
        else:
            items.append(TaskItem(ATTEND, "council.seat", url_args, line.starts_at, facts, begins=True))
    return items
