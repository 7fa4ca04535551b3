"""The step of calling a session: one per community, for everything that awaits the council."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import timedelta
from functools import partial

from flask_babel import gettext as _
from sqlalchemy import Executable, exists, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import (
    assign_step,
    get_place_code,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.hookspecs import AwaitedMotion
from micro_projects.cycles.next_steps import load_batches
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.committee.models import StandingCommittee
from micro_projects.deliberation.council.committee.queries import is_unreported
from micro_projects.deliberation.council.convening import upcoming_motions
from micro_projects.deliberation.council.petitions.models import Petition, PetitionSignature
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.petition_queries import is_unmet
from micro_projects.deliberation.council.sessions.queries import COUNTS_TOWARDS_THIRD, LIVE
from micro_projects.deliberation.council.step_queries import OpenSession, link_rescheduling, load_sessions
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.step_queries import (
    list_in_batches,
    load_unmet_conditions,
)

CONVENE = N_("有%(n)d项待议事会表决，尚未列入会议：请通知开会")
TOO_LATE = N_("会议时间晚于%(code)s的表决期限：请改期")
REQUIRED = N_("成员要求就“%(topic)s”开会：请召集")
REQUIRED_BY_RESIDENTS = N_("居民联名要求就“%(topic)s”开会：请召集")
SUPPORT = N_("有成员要求就“%(topic)s”开会：请决定是否联署")
THIRD = N_("连续两次会议未达法定人数：可由街道召集第三次会议")
_PURPOSES = {
    "cycle.open": N_("启动%(title)s"),
    "proposal.advance": N_("商议“%(title)s”"),
    "proposal.resolve": N_("决议提案“%(title)s”"),
    "proposal.readmit": N_("“%(title)s”的申诉"),
    "proposal.ask_district": N_("“%(title)s”是否提请复议"),
    "proposal.ratify": N_("追认应急项目“%(title)s”"),
    "project.vary": N_("项目“%(title)s”的变更"),
    "project.terminate": N_("终止项目“%(title)s”"),
    "result.adopt": N_("确认%(title)s的结果"),
    "result.void": N_("%(title)s的作废动议"),
}
_MOST_NAMED = 3

label_task("session.convene", NC_("task", "召集会议"), Button.SCHEDULE)
label_task(CONVENE, NC_("task", "召集会议"), Button.SCHEDULE, N_("%(n)d项等待议事会表决；已开过的会可以补录"))
label_task("session.reschedule", NC_("task", "调整会议时间"), Button.SCHEDULE)
label_task(TOO_LATE, NC_("task", "调整会议时间"), Button.SCHEDULE, N_("会议时间晚于一项议题的表决期限"))
label_task("session.convene_third", NC_("task", "召集第三次会议"), Button.SCHEDULE)
label_task("session.support_request", NC_("task", "联署开会要求"), Button.DECIDE)


def list_convening_steps(scope: Scope) -> list[NextStep]:
    """Return the sessions to call, for motions or on request, and those to move ahead of a deadline."""
    steps = (
        list(_iter_petition_steps(scope))
        if involves_viewer(scope, "council_member") and not scope.code
        else []
    )
    if not involves_viewer(scope):
        return steps
    scheduled = _index_agendas(scope)
    waiting: dict[int, list[AwaitedMotion]] = defaultdict(list)
    for motion in list_awaited_motions(scope):
        row = scheduled.get((motion.purpose, motion.subject_id))
        if row is None:
            waiting[motion.record.place_id].append(motion)
        elif motion.until and motion.until <= row.session.starts_at:
            due = motion.until - _get_notice_period(scope, motion.record.place_id)
            if scope.now < due:
                steps.append(
                    assign_step(
                        scope,
                        row.record,
                        {"moderator"},
                        "session.reschedule",
                        TOO_LATE,
                        link_rescheduling(row.record),
                        due=due,
                        facts={"code": motion.record.code},
                        optional=True,
                    )
                )
    calls = [_build_convening_step(scope, place_id, motions) for place_id, motions in waiting.items()]
    return [*steps, *calls, *_iter_third_attempts(scope, calls)]


def list_awaited_motions(scope: Scope) -> list[AwaitedMotion]:
    """Return everything for which it is worth calling a session now."""
    due_now = [
        motion for motions in cycle_hookspecs.collect_awaited_motions.emit(scope) for motion in motions
    ]
    return [*due_now, *_iter_upcoming_motions(scope), *_iter_committee_motions(scope)]


def _index_agendas(scope: Scope) -> dict[tuple[str, int | None], OpenSession]:
    """Return the session that has each undecided item, as `sessions.queries.live_items` does."""
    scheduled = {}
    for row in scope.load_once(load_sessions):
        items = [
            item for item in row.items if row.session.state in LIVE and item.state in ("waiting", "open")
        ]
        items += [
            item
            for item, motion, _reviewed_id in row.referrals
            if motion.kind == "main" and motion.due_at and scope.now < motion.due_at
        ]
        scheduled.update({(item.purpose, item.subject_id): row for item in items})
    return scheduled


def _build_council_record(scope: Scope, place_id: int) -> OpenRecord:
    code = get_place_code(scope, place_id)
    return OpenRecord(
        kind="session",
        code=f"{code}-S",
        title=_("下一次议事会会议"),
        stage=N_("尚未通知开会"),
        place_id=place_id,
        page=Link("council.sessions", {"place": code}),
    )


def _get_notice_period(scope: Scope, place_id: int) -> timedelta:
    batches = reversed(scope.load_once(load_batches).values())
    in_force = (
        batch.ruleset
        for batch in batches
        if batch.record.place_id == place_id and batch.cycle.state == "open"
    )
    return timedelta(days=(next(in_force, None) or Ruleset()).convene_days)


def _build_convening_step(scope: Scope, place_id: int, motions: Sequence[AwaitedMotion]) -> NextStep:
    """Return the calling of a session, due one notice period before the first motion's deadline."""
    codes = dict.fromkeys(
        code for motion in motions for code in (motion.record.code, *motion.record.concerns)
    )
    record = replace(
        _build_council_record(scope, place_id),
        title=_name_motions(motions),
        concerns=tuple(codes),
        cycle_id=motions[0].record.cycle_id,
    )
    until = min((motion.until for motion in motions if motion.until), default=None)
    due = until and until - _get_notice_period(scope, place_id)
    # A refusal becomes final by itself if the council does not take it up.
    optional = all(motion.purpose == "proposal.ask_district" for motion in motions)
    return assign_step(
        scope,
        record,
        {"moderator"},
        name="session.convene",
        what=CONVENE,
        page=Link("council.convene", record.page.args),
        due=due,
        facts={"n": len(motions)},
        optional=optional,
    )


def _name_motions(motions: Sequence[AwaitedMotion]) -> str:
    """Name the first few things that a session is needed for."""
    names = [
        _(_PURPOSES[motion.purpose], title=motion.record.title)
        if motion.purpose in _PURPOSES
        else motion.record.title
        for motion in motions[:_MOST_NAMED]
    ]
    return str(_("、").join(names)) + ("…" if motions[_MOST_NAMED:] else "")


def _iter_upcoming_motions(scope: Scope) -> Iterator[AwaitedMotion]:
    """Yield the simplified proposals that wait only for a notice to take effect."""
    records = {}
    for row, batch in list_in_batches(scope, "screened_in", "advanced"):
        proposal = row.proposal
        if (
            not proposal.simplified
            or row.is_objected
            or row.rewrite_demanded_at
            or procedure.awaits_summary(proposal, batch.cycle)
        ):
            continue
        if not scope.load_once(load_unmet_conditions).get(proposal.id):
            records[proposal.id] = row.record
    place_ids = sorted({record.place_id for record in records.values()})
    for purpose, due in upcoming_motions.list_in_communities(place_ids) if place_ids else ():
        if due.subject.id in records:
            yield AwaitedMotion(purpose, due.subject.id, records[due.subject.id])


def _iter_committee_motions(scope: Scope) -> Iterator[AwaitedMotion]:
    """Yield the drafts of standing committees and their unreported sessions."""
    for subject_id, kind, place_id in (
        () if scope.code else db.session.execute(*_select_committee_subjects(scope.place_ids))
    ):
        purpose = committee_rules.REPORT if kind == CouncilSession.KIND else committee_rules.SET
        yield AwaitedMotion(
            purpose, subject_id, replace(_build_council_record(scope, place_id), title=_("常务委员会"))
        )


@built_once
def _select_committee_subjects(place_ids: Sequence[int]) -> Executable:
    subjects = select(SubjectRow.id, SubjectRow.kind, SubjectRow.place_id).where(
        SubjectRow.place_id.in_(place_ids)
    )
    return union_all(
        subjects.join(StandingCommittee, StandingCommittee.id == SubjectRow.id).where(
            StandingCommittee.state == "drafted"
        ),
        subjects.join(CouncilSession, CouncilSession.id == SubjectRow.id).where(
            SubjectRow.kind == CouncilSession.KIND, is_unreported()
        ),
    )


def _iter_third_attempts(scope: Scope, calls: Sequence[NextStep]) -> Iterator[NextStep]:
    """Yield an officer's right to call a session, with a lower quorum, where the last two had none."""
    if not calls or scope.viewer is None or "officer" not in scope.viewer.roles:
        return
    query = (
        select(SubjectRow.place_id, CouncilSession.without_quorum)
        .join(CouncilSession, CouncilSession.id == SubjectRow.id)
        .where(
            SubjectRow.place_id.in_([call.record.place_id for call in calls]),
            SubjectRow.kind == CouncilSession.KIND,
        )
        .where(CouncilSession.form == "council", COUNTS_TOWARDS_THIRD)
        .order_by(CouncilSession.id.desc())
    )
    history: dict[int, list[bool]] = defaultdict(list)
    for place_id, lacked_quorum in db.session.execute(query):
        history[place_id].append(lacked_quorum)
    for call in calls:
        if rules.may_call_third(history[call.record.place_id]):
            page = Link("council.convene", {**call.record.page.args, "third": 1})
            yield assign_step(
                scope,
                call.record,
                {"officer"},
                name="session.convene_third",
                what=THIRD,
                page=page,
                optional=True,
            )


def _iter_petition_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the requests for a session. An officer may meet one only once it is overdue."""
    viewer_id = scope.viewer.id if scope.viewer else 0
    for petition, topic, has_signed in db.session.execute(*_select_petitions(scope.place_ids, viewer_id)):
        record = _build_council_record(scope, petition.place_id)
        assign = partial(assign_step, scope, record, facts={"topic": topic})
        if petition.state != "open":
            roles = get_roles("session.convene") if petition.overdue_at else {"moderator"}
            what = REQUIRED if petition.by == "members" else REQUIRED_BY_RESIDENTS
            yield assign(
                roles,
                "session.convene",
                what,
                Link("council.convene", record.page.args),
                due=petition.due_at,
                since=petition.state_since,
            )
        elif petition.by == "members" and viewer_id and not has_signed:
            yield assign(
                {"council_member"},
                "session.support_request",
                SUPPORT,
                due=petition.started_at + rules.COLLECTING,
                optional=True,
            )


@built_once
def _select_petitions(place_ids: Sequence[int], viewer_id: int) -> Executable:
    has_signed = exists().where(
        PetitionSignature.requirement_id == Petition.id, PetitionSignature.person_id == viewer_id
    )
    query = select(Petition, Petition.topic_told.label("shown_topic"), has_signed)
    return query.where(Petition.place_id.in_(place_ids), (Petition.state == "open") | is_unmet()).order_by(
        Petition.id
    )
