"""The next steps of open findings: answer, review and chase."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy import (
    Executable,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.models import Account
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.next_steps.queries import load_relations
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project.interest_queries import RECUSED
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.supervision.oversight.findings import review_queries, rules
from micro_projects.supervision.oversight.findings.models import Finding, FindingAnswer
from micro_projects.supervision.oversight.machine import FINDING_STATES
from micro_projects.supervision.oversight.outside.next_steps import adapt_answer_step, assign_verdict

ANSWER = N_("书面答复发现事项%(code)s")
_ENTER = N_("联系承接单位，代录其对发现事项%(code)s的答复")
REVIEW = N_("复查您提出的发现事项%(code)s")
TAKEN_OVER = N_("复查发现事项%(code)s（提出人已卸任）")
RESIGN = N_("有利害关系的监督员辞任，改由他人复查")
AWAY = N_("复查人暂时无法办理，须待其返岗或卸任。")
CHASE = N_("督办逾期的发现事项%(code)s")

label_task("finding.answer", NC_("task", "书面答复发现事项"), Button.ANSWER)
label_task(_ENTER, NC_("task", "代录承接单位答复"), Button.ENTER)
label_task("finding.review", NC_("task", "复查发现事项"), Button.CHECK)
label_task(TAKEN_OVER, NC_("task", "复查发现事项"), Button.CHECK, N_("提出人已卸任，改由您复查"))
label_task("finding.chase", NC_("task", "督办逾期问题"), Button.VIEW)


def list_finding_steps(scope: Scope) -> list[NextStep]:
    if scope.viewer and not scope.viewer.roles:
        return []
    rows = db.session.execute(*_select_open(scope.place_ids, scope.code, by_code=bool(scope.code))).all()
    answered = [row.Finding for row in rows if row.Finding.state == "answered" and not row.Finding.outside_id]
    reviewers = review_queries.load_reviewers(answered, scope.now)
    relations = load_relations([finding.about_id for finding in answered if finding.about_kind == "project"])
    steps = []
    for finding, title, contractor_id, on_paper, answerer_id in rows:
        args = {"code": finding.code}
        record = OpenRecord(
            kind="finding",
            code=finding.code,
            title=title or (finding.outside.office_name_told if finding.outside else finding.about_code),
            stage=FINDING_STATES[finding.state],
            place_id=finding.place_id,
            page=Link("oversight.finding", args),
            cycle_id=finding.cycle_id,
            concerns=(finding.about_code,) if title else (),
        )
        step = NextStep("finding.answer", record, ANSWER, facts=args, due=finding.due_at)
        if finding.state == "raised":
            step = _assign_answer(scope, step, finding, contractor_id, on_paper=on_paper)
            step = adapt_answer_step(scope, step, finding) if finding.outside_id else step
        elif finding.outside_id:
            step = assign_verdict(scope, record, finding, answerer_id)
        else:
            recused = {key for reason in RECUSED for key in relations[finding.about_id][reason]}
            step = _assign_review(scope, step, finding, *reviewers[finding.id], recused)
        steps.append(step)
        if finding.is_late(scope.now):
            superiors = scope.find_people(rules.SUPERIORS, finding.place_id, excluding=step.people)
            steps.append(
                NextStep(
                    name="finding.chase",
                    record=record,
                    what=CHASE,
                    page=None,
                    facts=args,
                    roles=frozenset(rules.SUPERIORS),
                    people=superiors,
                    due=finding.due_at,
                    optional=True,
                )
            )
    return steps


def _assign_answer(
    scope: Scope, step: NextStep, finding: Finding, contractor_id: int | None, *, on_paper: bool
) -> NextStep:
    roles = set(finding.pending) - {rules.ANY_HANDLER}
    if rules.ANY_HANDLER in finding.pending:
        roles |= {*rules.HANDLERS, *(["finance"] if finding.payment else [])} - set(finding.offices)
    if on_paper and "contractor" in finding.pending:
        step = replace(step, what=_ENTER) if roles == {"contractor"} else step
        roles.add("worker" if scope.find_people(["worker"], finding.place_id) else "officer")
    people = scope.find_people(roles - {"contractor"}, finding.place_id, excluding=[finding.raiser_id])
    if "contractor" in roles:
        people |= scope.find_people(["contractor"], finding.place_id) & {contractor_id}
    if people or roles != {"contractor"}:
        return replace(step, roles=frozenset(roles), people=people)
    # Nobody substitutes for a contractor, but its superiors may answer once its time is up.
    superiors = scope.find_people(rules.SUPERIORS, finding.place_id, excluding=[finding.raised_by])
    return replace(
        step, roles=frozenset(rules.SUPERIORS), people=superiors, due=None, not_before=finding.due_at
    )


def _assign_review(
    scope: Scope, step: NextStep, finding: Finding, role: str, reviewers: set[int], recused: set[int]
) -> NextStep:
    if finding.raised_as != "supervisor":
        recused = recused - {finding.raised_by}
    if role == "supervisor" and reviewers <= recused:
        page = Link("oversight.project", {"code": finding.about_code})
        step = replace(
            step, remedy=Remedy(RESIGN, page, frozenset({role}), scope.filter_available(reviewers))
        )
    elif (role == "supervisor" or finding.raised_by in reviewers) and not scope.filter_available(
        reviewers - recused
    ):
        step = replace(step, blocked=(AWAY,))
    reviewers = reviewers | {person.id for person in scope.assumed if role in person.roles}
    what = REVIEW if finding.raised_by in reviewers else TAKEN_OVER
    return replace(
        step,
        name="finding.review",
        what=what,
        roles=frozenset({role}),
        people=scope.filter_available(reviewers - recused),
    )


@built_once
def _select_open(place_ids: Sequence[int], code: str, *, by_code: bool) -> Executable:
    """Select the open findings, each with its project's title, how the contractor answers, and who last answered."""
    query = (
        select(Finding, Project.title, Account.person_id, Contractor.on_paper, FindingAnswer.by_id)
        .join_from(Finding, SubjectRow, SubjectRow.id == Finding.id)
        .outerjoin(Project, Project.id == Finding.about_id)
        .outerjoin(Contract, (Contract.project_id == Project.id) & Contract.ended_at.is_(None))
        .outerjoin(Contractor, Contractor.id == Contract.contractor_id)
        .outerjoin(Account, Account.person_id == Contractor.person_id)
        .outerjoin(
            FindingAnswer,
            (FindingAnswer.finding_id == Finding.id) & (FindingAnswer.number == Finding.answers),
        )
        .where(Finding.state.in_(("raised", "answered")), SubjectRow.place_id.in_(place_ids))
        .order_by(Finding.due_at)
    )
    return query.where((Finding.about_code == code) | (SubjectRow.code == code)) if by_code else query
