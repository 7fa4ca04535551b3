"""The next steps of council sessions: holding or recording them, their minutes and referred motions."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from functools import partial

from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people import office_queries
from micro_projects.community.people.rules import NEW_PASSWORD_WAIT, THEIRS_AFTER
from micro_projects.deliberation.council.convening.next_steps import list_convening_steps
from micro_projects.deliberation.council.paper_records.rules import RECORDABLE, TIME_TO_RECORD
from micro_projects.deliberation.council.paper_records.timing_queries import (
    find_recordable_time,
    load_readiness,
)
from micro_projects.deliberation.council.recusals.actions import find_interests_across
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.queries import is_over
from micro_projects.deliberation.council.step_queries import (
    OpenSession,
    link_rescheduling,
    load_minutes,
    load_participants,
    load_sessions,
)
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

CHECK_IN = N_("开始签到并宣布开会")
TOO_FEW = N_("请假人数较多，预计不足法定人数，请改期或请成员线上参会")
GO_ON = N_("主持会议、宣布结果、闭会")
READ = N_("会前查看议程和材料")
ATTEND = N_("会议正在进行，请签到并参加表决")
CHALLENGED = N_("有人提出申请，要求您回避第%(item)d项议题，请决定是否主动回避")
ENTER_RECORD = N_("补录纸面记录")
CORRECT_RECORD = N_("更正被退回的纸面记录")
CONFIRM_RECORD = N_("由一位到会成员核对纸面记录")
SIGNERS = N_("安排抽签，确定纪要签署人")
NUMBER = N_("录入抽签号码，确定纪要签署人")
CORRECTIONS = N_("处理纪要更正申请")
SIGN = N_("核对并签署纪要")
OFFICE = N_("对移交街道的第%(item)d项议题作出决定")
_MODERATOR = frozenset({"moderator"})
_MEMBER = frozenset({"council_member"})

label_task("session.hold", NC_("task", "主持会议"), Button.CHAIR)
label_task("session.read", NC_("task", "查看会议材料"), Button.VIEW, detail="")
label_task("session.attend", NC_("task", "参加会议"), Button.JOIN)
label_task("session.recuse", NC_("task", "答复回避申请"), Button.DECIDE)
label_task("session.enter_record", NC_("task", "补录会议记录"), Button.ENTER)
label_task("session.confirm_record", NC_("task", "核对会议记录"), Button.CHECK, detail="")
label_task("session.sign", NC_("task", "签署会议纪要"), Button.SIGN, detail="")
label_task("session.correct_minutes", NC_("task", "处理纪要更正"), Button.DECIDE)
label_task("session.announce_draw", NC_("task", "安排签署人抽签"), Button.ARRANGE, detail="")
label_task("session.enter_number", NC_("task", "录入抽签号码"), Button.ENTER)
label_task("session.decide_in_office", NC_("task", "决定移交的议题"), Button.DECIDE)


def list_steps(scope: Scope) -> list[NextStep]:
    if not involves_viewer(scope, "council_member", "worker", "affairs"):
        return []
    return list_session_steps(scope) + list_convening_steps(scope)


def list_session_steps(scope: Scope) -> list[NextStep]:
    steps = list(_iter_referral_steps(scope))
    for row in scope.load_once(load_sessions):
        session = row.session
        record = row.record
        if scope.code not in ("", record.code, *record.concerns):
            continue
        is_past = is_over(session, scope.now)
        if session.state == "open" or (session.state in RECORDABLE and not (is_past or row.paper)):
            steps += _iter_meeting_steps(scope, session, record)
        if session.state in RECORDABLE and (row.paper or scope.now >= session.starts_at):
            steps.append(_build_paper_step(scope, row, record))
        if session.state == "minutes_drafted":
            steps += _list_minutes_steps(scope, session, record)
    return steps


def _iter_meeting_steps(scope: Scope, session: CouncilSession, record: OpenRecord) -> Iterator[NextStep]:
    """Yield the chair's step and, on a task list, what members can do before and during the meeting."""
    args = record.page.args
    assign = partial(assign_step, scope, record, due=session.starts_at, begins=True)
    what = GO_ON if session.state == "open" else CHECK_IN
    yield assign(
        _MODERATOR,
        "session.hold",
        what,
        Link("council.chair", args),
        not_before=session.starts_at - rules.CHECK_IN_EARLY,
    )
    if scope.viewer is None or scope.viewer.roles.isdisjoint(_MODERATOR | _MEMBER):
        return
    participants = scope.load_once(load_participants)
    council_ids = {actor.id for actor in scope.actors.values() if actor.holds(_MEMBER, session.path)}
    member_ids = council_ids & participants[session.id, "committee"] if session.committee_id else council_ids
    expected_ids = member_ids - participants[session.id, "excused"]
    count = rules.head_count(len(expected_ids), len(member_ids), session.quorum_share, third=session.third)
    if session.state == "convened" and expected_ids != member_ids and not count.met:
        yield assign(_MODERATOR, "session.reschedule", TOO_FEW, link_rescheduling(record), optional=True)
    if scope.viewer.id in member_ids:
        offer = partial(offer_to_viewer, scope, record, "council_member", due=session.starts_at, begins=True)
        yield (
            offer("session.read", READ)
            if session.state == "convened"
            else offer("session.attend", ATTEND, Link("council.seat", args))
        )
        for code, number, _starts_at in scope.load_once(_load_challenges):
            if code == session.code:
                yield offer(
                    "session.recuse", CHALLENGED, Link("council.recusals", args), facts={"item": number}
                )


def _load_challenges(scope: Scope) -> list[tuple[str, int, datetime]]:
    return member_queries.challenged(scope.viewer.id) if scope.viewer else []


def _build_paper_step(scope: Scope, row: OpenSession, record: OpenRecord) -> NextStep:
    """Return the entering, correcting or confirming of a paper record."""
    paper = row.paper
    args = record.page.args
    since = paper.entered_at if paper else scope.load_once(_load_recordable_times)[row.session.id]
    due = max(since, row.session.starts_at) + TIME_TO_RECORD
    enter = partial(
        assign_step,
        scope,
        record,
        get_roles("session.enter_record"),
        "session.enter_record",
        page=Link("council.enter_record", args),
        due=due,
    )
    if since > scope.now:
        return enter(N_("公示生效后补录纸面记录"), not_before=since)
    if paper is None or paper.reviewed_by is not None:
        return enter(CORRECT_RECORD if paper else ENTER_RECORD)
    chair = scope.actors.get(paper.entered_by)
    if chair is None or not chair.holds(_MODERATOR, row.session.path):
        return enter(N_("录入人已经离任，请重新提交纸面记录"))
    people = frozenset(filter(paper.may_be_reviewed_by, scope.find_people(_MEMBER, record.place_id)))
    if office_queries.follows_reset(scope.load_once(_load_resets), paper.entered_by, paper.entered_at):
        people = frozenset(person_id for person_id in people if "admin" not in scope.actors[person_id].roles)
    if not people:  # nobody can stand in for a witness
        return NextStep(
            "session.wait", record, N_("到会成员均无法核对记录，到期后议题留待下次会议"), not_before=due
        )
    step = NextStep(
        "session.confirm_record",
        record,
        CONFIRM_RECORD,
        Link("council.review_record", args),
        roles=_MEMBER,
        people=people,
        due=due,
    )
    return _skip_reset_accounts(scope, step)


def _load_recordable_times(scope: Scope) -> dict[int, datetime]:
    """Return from when each past meeting without a record can get one, by session id."""
    rows = [
        row
        for row in scope.load_once(load_sessions)
        if row.session.state in RECORDABLE and not row.paper and row.session.starts_at <= scope.now
    ]
    agenda = load_readiness(item for row in rows for item in row.items)
    return {
        row.session.id: find_recordable_time(
            row.session.recordable_from, [agenda[item] for item in row.items if item in agenda]
        )
        for row in rows
    }


def _load_resets(scope: Scope) -> list[tuple[int, datetime]]:
    return office_queries.list_resets(scope.actors, scope.now - THEIRS_AFTER - TIME_TO_RECORD)


def _skip_reset_accounts(scope: Scope, step: NextStep, chair_id: int | None = None) -> NextStep:
    """Leave a confirmation to members whose password is their own; if there is none, wait for the first."""
    waits = {
        person_id: at + THEIRS_AFTER
        for person_id, at in scope.load_once(_load_resets)
        if person_id in step.people - {chair_id} and at + THEIRS_AFTER > scope.now
    }
    if ready := step.people.difference(waits):
        return replace(step, people=ready)
    return replace(step, not_before=min(waits.values(), default=None), wait_reason=NEW_PASSWORD_WAIT)


def _list_minutes_steps(scope: Scope, session: CouncilSession, record: OpenRecord) -> list[NextStep]:
    """Return the steps of draft minutes. They are never stuck: their deadline redraws the signers or ends the wait."""
    due, draw, has_corrections = scope.load_once(load_minutes)[session.id]
    participants = scope.load_once(load_participants)
    assign = partial(assign_step, scope, record, page=Link("council.minutes", record.page.args), due=due)
    signing = assign(
        get_roles("minutes.sign"),
        "session.sign",
        SIGN,
        blocked=(N_("须先处理纪要更正申请"),) if has_corrections else (),
    )
    signing = replace(signing, people=signing.people & participants[session.id, "unsigned"])
    steps = [_skip_reset_accounts(scope, signing, session.chair_id)]
    if has_corrections:
        steps.append(assign(_MODERATOR, "session.correct_minutes", CORRECTIONS))
    if not participants[session.id, "drawn"]:
        if draw is None:
            steps.append(assign(_MODERATOR, "session.announce_draw", SIGNERS))
        else:
            steps.append(
                assign(
                    get_roles("minutes.enter_number"),
                    "session.enter_number",
                    NUMBER,
                    excluding=[draw.first_entered_by],
                    not_before=draw.number_due_at,
                )
            )
    return [step for step in steps if step.people] or [
        NextStep(
            "session.wait",
            record,
            N_("如到期仍有人未签署，将更换签署人，或附保留意见公开纪要"),
            not_before=due,
        )
    ]


def _iter_referral_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the motions that too few members could decide, for the impartial officers."""
    by_place: dict[int, list[OpenSession]] = defaultdict(list)
    for row in scope.load_once(load_sessions) if involves_viewer(scope) else ():
        if row.referrals and scope.code in (
            "",
            row.session.code,
            *(referral.item.subject_code for referral in row.referrals),
        ):
            by_place[row.session.place_id].append(row)
    roles = get_roles("motion.decide_in_office")
    items = {
        referral.item: place_id
        for place_id, rows in by_place.items()
        for row in rows
        for referral in row.referrals
    }
    interests = (
        find_interests_across(items, set(scope.actors), scope.now.astimezone(ZONE).date()) if items else {}
    )
    for place_id, rows in by_place.items():
        for row in rows:
            for item, motion, reviewed_id in row.referrals:
                barred_ids: set[int | None] = set(interests.get(item, {}))
                if scope.find_people({"officer"}, place_id, excluding={*barred_ids, reviewed_id}):
                    barred_ids.add(reviewed_id)
                record = replace(row.record, concerns=(item.subject_code,) if item.subject_code else ())
                page = Link("council.session", {"code": record.code, "_anchor": f"item-{item.number}"})
                yield assign_step(
                    scope,
                    record,
                    roles,
                    name="session.decide_in_office",
                    what=OFFICE,
                    page=page,
                    excluding=barred_ids,
                    due=motion.due_at,
                    facts={"item": item.number},
                )
