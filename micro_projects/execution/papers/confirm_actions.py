"""A second person confirms papers. Only this changes the project, the ledger and the public log."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import func, select, update

from micro_projects.community.audit_trail.actions import apply_transition, write_audit_entry
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.actions import require_independent_signer
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.queries import find_open_withdrawal
from micro_projects.execution.on_screen.procurement.rules import WITHDRAWAL
from micro_projects.execution.on_screen.purchases.payee_queries import get_payee
from micro_projects.execution.papers import (
    booking,
    deals,
    facts,
    notices,
    outcome_actions,
    publishing,
    queries,
    refusals,
    sheets,
    signers,
)
from micro_projects.execution.papers.actions import require_waiting
from micro_projects.execution.papers.leftovers import draft_claim
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project import award_queries, parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.impossible_tasks import OUTLIVING
from micro_projects.execution.project.machine import FOLLOWS_PAPERS, LAPSES, MACHINE, PAYMENT, STATES
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.notifications import PAYMENT_RETURNED, url
from micro_projects.execution.project.rules import add_months
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_MOVED = N_("按已登记的单据，项目%(code)s“%(title)s”的进展为：%(stage)s。")


def confirm(
    by: Actor, project: Project, papers: Sequence[Paper], now: datetime, answered: Collection[int] = ()
) -> None:
    """Confirm that waiting papers agree with their scans, and let them count under their own days.

    `answered` has the ids of papers whose answers were changed with it.
    """
    permit(by, "project.confirm_papers", project.place_id, project.path)
    require_waiting(project, papers)
    require(not any(signers.find_barred(papers, [by.id], now).values()), refusals.NOT_INDEPENDENT)
    require_independent_signer(by, now)
    for paper in papers:
        _require_no_private_number(paper)
    replaced = {paper.replaces_id for paper in papers} - {paper.withdraws_id for paper in papers}
    require(
        not queries.list_bare_papers(Paper.id.in_(replaced - {None}), facts.STANDS), refusals.STILL_COUNTS
    )
    expected = deals.list_expected(project.id, papers)
    standing = rules.add_up(expected)
    may_overdraw = any(paper.withdraws_id or rules.KINDS[paper.kind].gives_back for paper in papers)
    require(not (may_overdraw and deals.is_overdrawn(standing)), refusals.EXCESS)
    signed = [fact.deal for fact in expected if fact.kind == "contract" and fact.paper_id]
    require(len(signed) == len(set(signed)), refusals.SECOND_CONTRACT)
    write_audit_entry(by, "project.confirm_papers", project.ref, now, count=len(papers))
    is_only_filed = all(paper.kind in rules.FILED_ONLY for paper in papers)
    if not project.on_paper and (not is_only_filed or queries.awaits_papers(project)):
        _take_over(by, project, now)
    noticed = notices.load_sources(project)
    papers = queries.sort_papers(papers)
    last = db.session.scalar(select(func.max(Paper.number)).filter_by(project_id=project.id)) or 0
    for number, paper in enumerate(papers, last + 1):
        paper.number, paper.confirmed_by, paper.confirmed_at = number, by.id, now
    db.session.flush()
    sheets.forget_printed_values(papers)
    publishing.disclose_papers(project, papers, now)
    if project.on_paper:
        booking.book(by, project, papers, now)
        _follow_papers(by, project, standing, now)
        outcome_actions.disclose_outcomes(project, now, answered, papers)
        notices.post_notices(by, project, noticed, standing, now)
    publishing.notify_signers(project, papers, now)


def _require_no_private_number(paper: Paper) -> None:
    """The form refuses them too, but a paper may be older than that rule, or be drafted from a claim."""
    if number := next((found for text in paper.list_public_texts() for found in pii.numbers(text)), None):
        words = {"day": paper.day, "kind": rules.LABELS[paper.kind], "number": pii.shorten(number)}
        raise Refused(refusals.HOLDS_PRIVATE_NUMBER, **words)


def _take_over(by: Actor, project: Project, now: datetime) -> None:
    """Leave the on-screen route for good. What was finished there stands, and what was pending ends."""
    invitation = award_queries.procurement(project.id)
    require(project.state != "procuring" or not (invitation and invitation.awaits_opening), refusals.SEALED)
    why = LAPSES["on_paper"]
    for claim in project_queries.payments(project.id):
        if claim.state in project_queries.OPEN_PAYMENTS:
            _keep_as_draft(project, claim)
            claim.returned_reason = why
            apply_transition(claim, PAYMENT, "return", by=by, at=now, project=project.id)
            words = {"title": project.title, "number": claim.number, "reason": build_message(why)}
            send_notification(
                [parties.payee(claim)], build_message(PAYMENT_RETURNED, **words), url(project), now
            )
    require(not project_queries.open_payments(project.id), refusals.REVERSING)
    if variation := project_queries.open_variation(project.id):
        variation_actions.lapse(by, project, variation, "on_paper", now)
    if withdrawal := find_open_withdrawal(project.id):
        apply_transition(withdrawal, WITHDRAWAL, "lapse", by=by, at=now, project=project.id)
    ending = project_queries.termination(project.id)
    if ending and parties.is_being_replaced(ending):
        ending.closed_at = now  # undecided: finance neither agreed nor refused
    pause_actions.close(project, by.id, why, now)
    kept = (*OUTLIVING, "hear_firm") if ending and not ending.closed_at else OUTLIVING
    open_tasks = update(ProjectTask).filter_by(project_id=project.id, met_at=None)
    db.session.execute(open_tasks.where(ProjectTask.what.not_in(kept)).values(met_at=now))
    project.on_paper = True
    db.session.flush()
    booking.take_over(by, project, now)


def _keep_as_draft(project: Project, claim: PaymentRequest) -> None:
    """Spare staff from typing again a claim that they entered for its supplier, unless they already have."""
    is_typed = queries.list_papers(
        Paper.project_id == project.id, Paper.kind == "payment", Paper.amount == claim.amount - claim.withheld
    )
    if not project.purchase and get_payee(claim).on_paper and not is_typed:
        db.session.add(draft_claim(claim))


def _follow_papers(by: Actor, project: Project, standing: Standing, now: datetime) -> None:
    """Give the project the stage and dates of its facts. An evaluation or termination stands."""
    in_use_on = None if standing.is_stopped else standing.in_use_on or standing.days.get("account")
    if in_use_on or project.state in FOLLOWS_PAPERS:
        project.in_use_on = in_use_on
    if standing.in_use_on and standing.warranty_months:
        project.retention_until = add_months(standing.in_use_on, standing.warranty_months)
    elif project.state != "terminated":
        project.retention_until = None
    if standing.stage in ("accepted", "settled"):
        cancel_coming_activities(project, "finished", now)
    was = project.state
    if was in FOLLOWS_PAPERS and was != standing.stage:
        apply_transition(project, MACHINE, f"paper_{standing.stage}", by=by, at=now)
        stage = build_message(STATES[project.state])
        message = build_message(_MOVED, code=project.code, title=project.title, stage=stage)
        disclose(
            project, "moved", message, now, {"became": project.state, "project": project.code, "was": was}
        )
