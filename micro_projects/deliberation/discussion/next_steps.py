"""The next steps of deliberation: opinions, amendments, answers, site visits and mergers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import Any

from sqlalchemy import Executable, Select, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import (
    assign_step,
    load_calendar,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.hookspecs import AwaitedMotion
from micro_projects.cycles.next_steps import OpenBatch, load_batches
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion import due_queries, rules
from micro_projects.deliberation.discussion.models import Merge, MergePart
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.discussion.questions.rules import AUTHOR, days_late
from micro_projects.deliberation.discussion.site_visits.models import SiteVisit
from micro_projects.deliberation.discussion.site_visits.queries import open_visits
from micro_projects.deliberation.discussion.site_visits.rules import PLANNERS
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.proposal.endings import ENDED_STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.step_queries import (
    PendingProposal,
    assign_to_author,
    build_record,
    is_author_listed,
    list_in_batches,
    load_interested_ids,
    load_unmet_conditions,
)
from micro_projects.web.formatting import ZONE

ANSWER = N_("答复居民提问")
ANSWER_LATE = N_("答复居民提问（已逾期%(days)d天）")
GIVE = N_("填写专业意见")
QUOTE = N_("专业意见逾期，可委托报价")
MERGE = N_("答复是否同意合并")
AGENDA = N_("提案已进入商议，可就议题提出意见")
REPORT = N_("填写踏勘情况")
REPORT_LATE = N_("填写踏勘情况，已逾期%(days)d天")
_DISCUSSED = ("deliberating", "deferred")

label_task("proposal.opinion", NC_("task", "填写专业意见"), Button.WRITE)
label_task("proposal.quotation", NC_("task", "委托第三方报价"), Button.ARRANGE)
label_task("proposal.withdraw", NC_("task", "撤回提案"), Button.WITHDRAW)
label_task("proposal.answer", NC_("task", "答复居民提问"), Button.ANSWER)
label_task("proposal.report_visit", NC_("task", "填写踏勘情况"), Button.WRITE)
label_task("proposal.answer_merge", NC_("task", "答复合并建议"), Button.ANSWER, detail="")
label_task("cycle.agenda_opinion", NC_("task", "就议题提出意见"), Button.WRITE)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of the proposals in deliberation, and of questions and visits, which may outlast it."""
    steps: list[NextStep] = []
    for row, batch in list_in_batches(scope, *_DISCUSSED, "advanced"):
        if scope.code not in ("", row.record.code):
            continue
        wait = partial(NextStep, "proposal.wait", row.record)
        if row.has_missed_vote:
            steps.append(wait(N_("本批次表决已结束，提案人可将提案转入下一批次"), optional=True))
        elif row.lacks_money:
            steps.append(
                wait(
                    N_("资金不足，待追加拨款或转入下一批次"),
                    not_before=midnight(date(batch.cycle.year + 1, 1, 1), ZONE),
                )
            )
        elif not row.rewrite_demanded_at:
            steps += _iter_opinion_steps(scope, row, batch)
            steps += _iter_deliberation_steps(scope, row, batch)
    if not scope.code:  # a proposal's page has its own section on these
        steps += [
            *_iter_question_steps(scope),
            *_iter_visit_steps(scope),
            *_iter_merge_steps(scope),
            *_iter_agenda_steps(scope),
        ]
    return steps


def list_awaited_motions(scope: Scope) -> list[AwaitedMotion]:
    """Return the proposals that a session can advance."""
    return [
        AwaitedMotion("proposal.advance", row.proposal.id, row.record)
        for row, batch in list_in_batches(scope, *_DISCUSSED)
        if not (
            row.has_missed_vote
            or row.lacks_money
            or row.is_held
            or procedure.awaits_summary(row.proposal, batch.cycle)
            or _find_obstacle(scope, row, batch)
        )
    ]


def _load_opinions(scope: Scope) -> dict[int, opinion_queries.CurrentOpinions]:
    return opinion_queries.in_force([row.proposal.id for row, _batch in list_in_batches(scope, *_DISCUSSED)])


def _find_obstacle(scope: Scope, row: PendingProposal, batch: OpenBatch) -> str | None:
    """Return why a proposal cannot be advanced, as `rules.blocked` names it."""
    proposal = row.proposal
    if proposal.state not in _DISCUSSED:
        return None
    opinions = scope.load_once(_load_opinions).get(proposal.id)
    return rules.blocked(
        proposal.version,
        opinions.assessed if opinions else None,
        batch.ruleset.cap(proposal.kind),
        owed=row.rewrite_demanded_at is not None,
    )


def _iter_opinion_steps(scope: Scope, row: PendingProposal, batch: OpenBatch) -> Iterator[NextStep]:
    """Yield the missing opinions and, once the price is overdue, the council's quotation."""
    proposal = row.proposal
    legality = scope.load_once(load_unmet_conditions)[proposal.id].get("legality")
    lacks_legality = legality is not None and legality.state != "against"
    lacks_price = _find_obstacle(scope, row, batch) == "no_opinion"
    if not (lacks_legality or lacks_price):
        return
    since = max(proposal.state_since, row.written_at)
    due = add_working_days(since, batch.ruleset.opinion_days, scope.load_once(load_calendar))
    assign = partial(
        assign_step, scope, row.record, excluding=scope.load_once(load_interested_ids)[proposal.id], due=due
    )
    asks_counsel = lacks_legality and scope.find_people({"counsel"}, proposal.place_id)
    yield assign(
        {"officer", "counsel"} if asks_counsel else {"officer"},
        "proposal.opinion",
        GIVE,
        row.link_to("deliberation.opinions"),
        since=since,
    )
    if lacks_price and due <= scope.now:
        yield assign(
            get_roles("deliberation.quotation"),
            "proposal.quotation",
            QUOTE,
            row.link_to("deliberation.quotation"),
            optional=True,
        )


def _iter_deliberation_steps(scope: Scope, row: PendingProposal, batch: OpenBatch) -> Iterator[NextStep]:
    """Yield what the author must change, or what the proposal waits for."""
    proposal = row.proposal
    obstacle = _find_obstacle(scope, row, batch)
    ask_author = partial(assign_to_author, scope, proposal, row.is_author_listed)
    legality = scope.load_once(load_unmet_conditions)[proposal.id].get("legality")
    is_unlawful = legality is not None and legality.state == "against"
    if proposal.state == "advanced":
        if is_unlawful:
            yield ask_author(
                "proposal.withdraw",
                N_("提案未通过合法性审查，无法表决，请先撤回，修改后重新提交"),
                row.link_to("proposals.withdrawing"),
            )
    elif obstacle == "price" or is_unlawful:
        what = N_("提案未通过合法性审查，请修改文本") if is_unlawful else N_("价格超过上限，请修改文本")
        yield ask_author("proposal.amend", what, row.link_to("deliberation.amend"))
    elif row.is_held:
        yield NextStep("proposal.wait", row.record, N_("待异议办结或补充公示期满"))
    elif not obstacle and not procedure.awaits_summary(proposal, batch.cycle):
        yield NextStep("proposal.wait", row.record, N_("待议事会决定是否交付表决"))


def _iter_question_steps(scope: Scope) -> Iterator[NextStep]:
    for proposal, is_listed, token, role, asked_at, due in db.session.execute(
        *_select_questions(scope.place_ids)
    ):
        page = Link("deliberation.answer", {"token": token})
        if role == AUTHOR:
            step = assign_to_author(
                scope, proposal, is_listed, name="proposal.answer", what=ANSWER, page=page, due=due
            )
        else:
            step = assign_step(
                scope,
                build_record(proposal),
                {role},
                name="proposal.answer",
                what=ANSWER,
                page=page,
                due=due,
                since=asked_at,
            )
        days = days_late(step.due or due, scope.now) if step.people else 0
        yield replace(step, what=ANSWER_LATE, facts={"days": days}) if days else step


def _select_proposals(place_ids: Sequence[int], *columns: Any) -> Select[*tuple[Any, ...]]:
    """Select the proposals of these areas with whether the author is on the roll, and further columns."""
    query = select(Proposal, is_author_listed(), *columns).join_from(
        Proposal, SubjectRow, SubjectRow.id == Proposal.id
    )
    return query.where(SubjectRow.place_id.in_(place_ids))


@built_once
def _select_questions(place_ids: Sequence[int]) -> Executable:
    return (
        _select_proposals(place_ids, Question.token, Question.to_role, Question.at, Question.answer_by)
        .join(Question, Question.proposal_id == Proposal.id)
        .where(
            Proposal.state.not_in(ENDED_STATES),
            ~exists().where(Answer.question_id == Question.id),
            Question.id.not_in(moderation_queries.hidden_ids("question")),
        )
        .order_by(Question.id)
    )


def _iter_visit_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the reports on site visits, which the planner or a worker writes."""
    for proposal, is_listed, visit in db.session.execute(*_select_visits(scope.place_ids, scope.now)):
        days = days_late(visit.report_due_at, scope.now)
        page = Link("deliberation.reporting_visit", {"token": visit.token})
        step = assign_step(
            scope,
            build_record(proposal),
            {"worker"},
            name="proposal.report_visit",
            what=REPORT_LATE if days else REPORT,
            page=page,
            due=visit.report_due_at,
            facts={"days": days},
        )
        planner_ids = scope.find_people(PLANNERS, proposal.place_id) | scope.filter_available(
            [proposal.author_id] if is_listed else []
        )
        yield replace(step, people=step.people | (planner_ids & {visit.by_id}))


@built_once
def _select_visits(place_ids: Sequence[int], now: datetime) -> Executable:
    query = _select_proposals(place_ids, SiteVisit).join(SiteVisit, SiteVisit.proposal_id == Proposal.id)
    return query.where(SiteVisit.starts_at <= now, open_visits()).order_by(SiteVisit.id)


def _iter_merge_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the unanswered merge offers, which lapse by themselves."""
    if not list_in_batches(scope, *rules.MERGEABLE):
        return
    for proposal, is_listed, token, due in db.session.execute(*_select_merge_offers(scope.place_ids)):
        yield assign_to_author(
            scope,
            proposal,
            is_listed,
            name="proposal.answer_merge",
            what=MERGE,
            page=Link("deliberation.merge", {"token": token}),
            due=due,
            optional=True,
        )


@built_once
def _select_merge_offers(place_ids: Sequence[int]) -> Executable:
    return (
        _select_proposals(place_ids, Merge.token, Merge.due_at)
        .join(MergePart, MergePart.proposal_id == Proposal.id)
        .join(Merge, Merge.id == MergePart.merge_id)
        .where(Merge.outcome == inline_literal("open"), MergePart.agreed.is_(None))
        .order_by(Merge.id)
    )


def _iter_agenda_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield a committee member's chance to comment on a batch's agenda."""
    if scope.viewer is None or "committee" not in scope.viewer.roles:
        return
    query = due_queries.select_without_agenda_opinion().where(SubjectRow.place_id.in_(scope.place_ids))
    for cycle_id, since in db.session.execute(query).all():
        batch = scope.load_once(load_batches)[cycle_id]
        due = add_working_days(since, rules.AGENDA_DAYS, scope.load_once(load_calendar))
        if scope.now < due:
            page = Link("deliberation.agenda_opinion", batch.cycle.url_args)
            yield assign_step(
                scope,
                batch.record,
                {"committee"},
                name="cycle.agenda_opinion",
                what=AGENDA,
                page=page,
                due=due,
                optional=True,
            )
