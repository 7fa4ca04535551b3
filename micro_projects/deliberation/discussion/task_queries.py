"""Task list entries for the discussion of proposals."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.queries import calendar, due_after
from micro_projects.cycles import queries as cycle_queries
from micro_projects.db.expressions import in_or_below, inline_literal
from micro_projects.deliberation.discussion import due_queries, rules
from micro_projects.deliberation.discussion.models import Merge, MergePart
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.deliberation.discussion.questions.rules import days_late
from micro_projects.deliberation.discussion.site_visits import queries as site_visit_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.proposals.proposal.models import Proposal

ANSWER = N_("答复居民提问：%(title)s")
ANSWER_LATE = N_("答复居民提问，逾期%(days)d天：%(title)s")
GIVE = N_("给出专业意见：%(title)s")
QUOTE = N_("专业意见逾期，可委托报价：%(title)s")
MERGE = N_("是否同意合并：%(title)s")
AGENDA = N_("年度%(cycle)s的提案开始商议：可以对议题提出意见")
REPORT = N_("写踏勘情况：%(title)s")
REPORT_LATE = N_("写踏勘情况，逾期%(days)d天：%(title)s")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's discussion tasks: answers, visit reports, opinions, the agenda opinion and merge offers."""
    if actor.person_id is None:
        return []
    items = _list_question_tasks(actor, now) + _list_visit_tasks(actor, now)
    if actor.roles & {"officer", "moderator", "counsel"}:
        items += _list_opinion_tasks(actor, now)
    if "committee" in actor.roles:
        items += _list_agenda_tasks(actor, now)
    return items + (_list_merge_tasks(actor) if actor.rolls else [])


def _list_question_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's tasks for questions they must answer."""
    items = []
    for question, title in question_queries.owed_by(actor, MOST):
        late = days_late(question.answer_by, now)
        facts = {"title": title} | ({"days": late} if late else {})
        msgid = ANSWER_LATE if late else ANSWER
        items.append(
            TaskItem(msgid, "deliberation.answer", {"token": question.token}, question.answer_by, facts)
        )
    return items


def _list_visit_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's tasks for site visits that still need a report."""
    items = []
    for visit, title in site_visit_queries.owed_by(actor, now, MOST):
        late = days_late(visit.report_due_at, now)
        facts = {"title": title} | ({"days": late} if late else {})
        msgid = REPORT_LATE if late else REPORT
        items.append(
            TaskItem(
                msgid, "deliberation.reporting_visit", {"token": visit.token}, visit.report_due_at, facts
            )
        )
    return items


def _list_opinion_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's tasks to give a professional opinion, or to commission a quotation when one is overdue."""
    working_days = calendar()
    items = []
    awaited = opinion_queries.awaited_below(actor.paths("officer", "moderator"), actor.id)
    awaited += opinion_queries.awaited_of_counsel(actor.paths("counsel"), actor.id)
    for proposal, since, cycle, lacking in {pending.proposal.id: pending for pending in awaited}.values():
        until = add_working_days(since, cycle.pack.opinion_days, working_days)
        counsels = "legality" in lacking and actor.holds(frozenset({"counsel"}), proposal.path)
        if counsels or actor.holds(frozenset({"officer"}), proposal.path):
            items.append((GIVE, "deliberation.opinions", proposal, until))
        elif "opinion" in lacking and until <= now and actor.holds(frozenset({"moderator"}), proposal.path):
            items.append((QUOTE, "deliberation.quotation", proposal, until))
    return [
        TaskItem(msgid, endpoint, {"code": subject.code}, until, {"title": subject.title})
        for msgid, endpoint, subject, until in items
    ]


def _list_agenda_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's tasks to give the committee's opinion on a cycle's agenda before its deadline."""
    in_own_areas = in_or_below(SubjectRow.path, actor.paths("committee"))
    items = []
    for cycle_id, since in db.session.execute(
        due_queries.select_without_agenda_opinion().where(in_own_areas)
    ).all():
        until = due_after(since, rules.AGENDA_DAYS)
        if now < until:
            cycle = cycle_queries.by_id(cycle_id)
            url_args = cycle.url_args
            items.append(
                TaskItem(AGENDA, "deliberation.agenda_opinion", url_args, until, {"cycle": cycle.code})
            )
    return items


def _list_merge_tasks(actor: Actor) -> list[TaskItem]:
    """Return the actor's tasks for merge offers awaiting their answer."""
    query = (
        select(Merge.token, Merge.due_at, Proposal.title)
        .join(MergePart, MergePart.merge_id == Merge.id)
        .join(Proposal, Proposal.id == MergePart.proposal_id)
        .where(
            Merge.outcome == inline_literal("open"),
            MergePart.agreed.is_(None),
            Proposal.author_id == actor.person_id,
        )
        .order_by(Merge.id)
        .limit(MOST)
    )
    return [
        TaskItem(MERGE, "deliberation.merge", {"token": token}, until, {"title": title})
        for token, until, title in db.session.execute(query)
    ]
