"""Task list items for proposals, by role."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from sqlalchemy import Executable, Subquery, case, exists, func, or_, select, union

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.queries import calendar
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.proposals import due_queries, notice_queries
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions.rules import CONDITIONS as CONDITION_NAMES
from micro_projects.proposals.pool.rules import compute_draft_expiry
from micro_projects.proposals.proposal import authorship, outage_extensions, rules
from micro_projects.proposals.proposal.models import Proposal, Rerun, Screening, ScreeningAppeal
from micro_projects.proposals.proposal.page_queries import is_impartial as apart_from

PREPARE = N_("准备初审：%(title)s")
SCREEN = N_("初审：%(title)s")
DECIDE = N_("审定：%(title)s")
RECONSIDER = N_("复议：%(title)s")
CONDITIONS = N_("补齐表决条件：%(title)s")
CONSENT = N_("请场地的权利人书面同意：%(title)s")
FINISH = N_("草稿还没提交：%(title)s")
APPEAL = N_("初审没有通过，可以申诉一次：%(title)s")
APPEAL_RETURN = N_("前置审议退回，可以申诉一次：%(title)s")
HEAR = N_("召集议事会决定申诉：%(title)s")
AMEND = N_("异议成立，请修改文本：%(title)s")
D3_FIRST = N_("决议公开期满，异议都已办结")
UNTITLED = N_("未命名")
_ROLES = frozenset({"worker", "officer", "district"})
_AUTHOR_STATES = ("draft", "screened_out", "screened_in", "deliberating", "advanced")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's proposal tasks, as author and in each staff role."""
    paths = actor.paths(*_ROLES)
    if actor.person_id is None:
        return []
    rows = db.session.execute(*_select_task_rows(actor)).all()
    if not rows:
        return _list_appeal_tasks(actor, now)
    working_days = calendar()
    author_states = {"advanced", "deliberating"}
    lacking = _build_condition_tasks(
        [
            (candidate, cycle)
            for candidate, cycle, *_ in rows
            if (candidate.state == "advanced" and paths)
            or (candidate.state in author_states and candidate.author_id == actor.person_id)
        ]
    )
    rewrite_deadlines = outage_extensions.ends_of(
        {
            candidate.id: add_working_days(rerun.at, rules.RERUN_DAYS, working_days)
            for candidate, _cycle, _screening, rerun, *_ in rows
            if rerun and candidate.author_id == actor.person_id
        }
    )
    items: list[TaskItem] = _list_appeal_tasks(actor, now)
    for proposal, cycle, screening, _rerun, appeal, ends_at in rows:
        moved_away = proposal.state == "draft" and actor.roll_entry(proposal.place_id) is None
        if authorship.is_author(actor, proposal) and (proposal.by_committee or not moved_away):
            author_tasks = _list_author_tasks(
                proposal, rewrite_deadlines.get(proposal.id), appeal, ends_at, now
            )
            items += author_tasks or _list_consent_tasks(proposal, lacking.get(proposal.id))
        since, days = {
            "seconded": (proposal.state_since, cycle.pack.screening_days),
            "selected": (ends_at, cycle.pack.approval_days),
        }.get(proposal.state, (None, 0))
        until = add_working_days(since, days, working_days) if since else None
        staff_tasks: list[TaskItem] = []
        for role in sorted(_ROLES):
            if actor.holds(frozenset({role}), proposal.path):
                role_tasks = _list_staff_tasks(
                    role, proposal, screening, until, lacking.get(proposal.id), now
                )
                staff_tasks += [task for task in role_tasks if task not in staff_tasks]
        items += staff_tasks
    return items


@built_once
def _select_task_rows(actor: Actor) -> Executable:
    """Build the task list query for proposals that may need the actor's action, with cycle, screening, demanded new
    version, appeal and the date their deadline depends on.

    Proposals awaiting the ballot are not limited in number, as they are filtered later.
    """
    candidates = _select_candidate_proposals(actor)
    d1 = select(func.min(Notice.ends_at)).where(Notice.cycle_id == Cycle.id, Notice.kind == "D1")
    window = select(Phase.ends_at).where(Phase.cycle_id == Cycle.id, Phase.name == "proposing")
    ends = case(
        (Proposal.state == "draft", window.correlate(Cycle).scalar_subquery()),
        (Proposal.state == "selected", notice_queries.select_result_release_time()),
        else_=d1.correlate(Cycle).scalar_subquery(),
    )
    return (
        select(Proposal, Cycle, Screening, Rerun, ScreeningAppeal, ends)
        .select_from(candidates)
        .join(Proposal, Proposal.id == candidates.c.id)
        .join(Cycle, Cycle.id == candidates.c.cycle_id)
        .outerjoin(Screening, Screening.proposal_id == Proposal.id)
        .outerjoin(Rerun, (Rerun.proposal_id == Proposal.id) & due_queries.is_latest_open_rerun())
        .outerjoin(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .where(or_(candidates.c.turn <= MOST, Proposal.state == "advanced"))
        .order_by(Proposal.state_since, Proposal.id)
    )


def _select_candidate_proposals(actor: Actor) -> Subquery:
    """Build a subquery of proposals that may need the actor's action, ranked within each state."""
    is_own = (Proposal.author_id == actor.person_id) & Proposal.state.in_(_AUTHOR_STATES)
    prepared = exists().where(Screening.proposal_id == Proposal.id, Screening.prepared_by.is_not(None))
    is_impartial = apart_from(actor.person_id)
    by_role = {
        "worker": ((Proposal.state == "seconded") & ~prepared) | (Proposal.state == "advanced"),
        "officer": (Proposal.state.in_(("seconded", "selected")) & is_impartial)
        | (Proposal.state == "advanced"),
        "district": Proposal.state.in_(("seconded", "selected", "reconsidering")) & is_impartial,
    }
    role_conditions = (
        by_role[holding.role] & starts_with(SubjectRow.path, holding.path)
        for holding in actor.holdings
        if holding.role in by_role
    )
    rank = func.row_number().over(
        partition_by=Proposal.state, order_by=(is_own.desc(), Proposal.state_since, Proposal.id)
    )
    base = select(Proposal.id).join(SubjectRow, SubjectRow.id == Proposal.id).correlate(None)
    ids = union(
        *(base.where(condition) for condition in (is_own, *role_conditions))
    )  # a union lets each branch use its index
    is_open = exists().where(Cycle.id == SubjectRow.cycle_id, Cycle.state == "open").correlate(SubjectRow)
    return (
        select(Proposal.id, SubjectRow.cycle_id, rank.label("turn"))
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(Proposal.id.in_(ids), is_open | (Proposal.state == "draft"))
        .subquery()
    )


def _build_condition_tasks(waiting: Sequence[tuple[Proposal, Cycle]]) -> dict[int, TaskItem]:
    """Return, by proposal id, a task item for each of these proposals that lacks ballot conditions."""
    procedures = {(cycle, proposal.simplified) for proposal, cycle in waiting}
    until = {procedure: condition_queries.find_deadline(*procedure) for procedure in procedures}
    lines = condition_queries.load_conditions([candidate for candidate, _ in waiting])
    items = {}
    for proposal, cycle in waiting:
        missing = condition_rules.unmet(lines[proposal.id])
        if missing:
            item = _build_task(
                CONDITIONS, "proposals.conditions", proposal, until[cycle, proposal.simplified]
            )
            items[proposal.id] = replace(item, blocked=tuple(CONDITION_NAMES[kind] for kind in missing))
    return items


def _list_appeal_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a moderator's tasks for undecided screening appeals, except while the sub-district is deciding them."""
    paths = [holding.path for holding in actor.holdings if holding.role == "moderator"]
    if not paths:
        return []
    in_area = in_or_below(SubjectRow.path, paths)
    query = (
        select(Proposal, ScreeningAppeal.at, Cycle)
        .join(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(ScreeningAppeal.decided_at.is_(None), Proposal.state == "screened_out", in_area)
        .where(func.coalesce(due_queries.office_limit(), now) <= now)
        .order_by(ScreeningAppeal.at)
        .limit(MOST)
    )
    working_days = calendar()
    return [
        _build_task(
            HEAR,
            "proposals.proposal",
            proposal,
            add_working_days(at, cycle.pack.appeal_council_days, working_days),
        )
        for proposal, at, cycle in db.session.execute(query)
    ]


def _list_author_tasks(
    proposal: Proposal,
    rewrite_by: datetime | None,
    appeal: ScreeningAppeal | None,
    ends_at: datetime | None,
    now: datetime,
) -> list[TaskItem]:
    """Return the author's task for a proposal, if any: finish the draft, appeal or amend the text."""
    if proposal.state == "draft":
        if ends_at is not None and ends_at <= now:
            ends_at = compute_draft_expiry(ends_at, proposal.state_since)
        return [_build_task(FINISH, "proposals.edit", proposal, ends_at)]
    if proposal.state == "screened_out":
        may_appeal = appeal is None and (ends_at is None or now < ends_at)
        label = APPEAL_RETURN if proposal.prior_review == "returned" else APPEAL
        return [_build_task(label, "proposals.proposal", proposal, ends_at)] if may_appeal else []
    if rewrite_by is None or proposal.state == "advanced":
        return []
    return [_build_task(AMEND, "proposals.proposal", proposal, rewrite_by)]


def _list_consent_tasks(proposal: Proposal, conditions_task: TaskItem | None) -> list[TaskItem]:
    """Return the author's task to obtain the site owner's consent, if it is missing."""
    if conditions_task is None or CONDITION_NAMES["consent"] not in conditions_task.blocked:
        return []
    return [_build_task(CONSENT, "proposals.conditions", proposal, conditions_task.deadline)]


def _list_staff_tasks(
    role: str,
    proposal: Proposal,
    screening: Screening | None,
    until: datetime | None,
    conditions_task: TaskItem | None,
    now: datetime,
) -> list[TaskItem]:
    """Return the task list item, if any, that the staff `role` has for a proposal in its current state.

    `until` is the step's deadline; `conditions_task` is the item for unmet ballot conditions.
    """
    late = until is not None and until <= now
    state = proposal.state
    if state == "seconded":
        if role == "worker" and (screening is None or screening.prepared_by is None):
            return [_build_task(PREPARE, "proposals.screening", proposal, until)]
        if role == "officer" or (role == "district" and late):
            return [_build_task(SCREEN, "proposals.screening", proposal, until)]
    if conditions_task is not None and state == "advanced" and role in ("worker", "officer"):
        return [conditions_task]
    if state == "selected" and (role == "officer" or (role == "district" and late)):
        item = _build_task(DECIDE, "proposals.decision", proposal, until)
        return [item if until else replace(item, blocked=(D3_FIRST,), waits=True)]
    if state == "reconsidering" and role == "district":
        return [_build_task(RECONSIDER, "proposals.decision", proposal)]
    return []


def _build_task(label: str, endpoint: str, proposal: Proposal, until: datetime | None = None) -> TaskItem:
    """Build a task list item that links to `endpoint` for a proposal."""
    return TaskItem(label, endpoint, {"code": proposal.code}, until, {"title": proposal.title or UNTITLED})
