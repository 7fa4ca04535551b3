"""Commands to create and fund a project (X1) and to start its work (X5)."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.corrections.notes import read_location
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.services_and_goods import rules as goods_rules
from micro_projects.execution.project import queries, size_rules, task_actions
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.queries import newest_contract
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.execution.money.funds import project_actions
lazy from micro_projects.execution.project import step_days

FUNDED = N_("项目%(code)s“%(title)s”立项，预留资金%(amount)s。")
STARTED = N_("项目%(code)s“%(title)s”已开工。")
BEGUN = N_("项目%(code)s“%(title)s”已开始实施。")


def get_ruleset(project: Project) -> Ruleset:
    assert project.cycle_id is not None
    return cycle_queries.by_id(project.cycle_id).pack


def get_contract_rules(project: Project, agreed_percent: int | None = None) -> Ruleset:
    """Return the cycle's rules as they apply to a contract for this kind of project, with any agreed retention."""
    cost = project.approved
    if project.small_repair or get_ruleset(project).small_council:  # added money can take it over the limit
        cost = max(cost, funds_queries.balance(project.id, "committed"))
    ruleset = goods_rules.adapt_rules(project.paperwork, cost, get_ruleset(project))
    if agreed_percent is None or project.paperwork == "service":  # no warranty would ever release it
        return ruleset
    return replace(ruleset, retention=100 * agreed_percent)


def get_warranty_months(project: Project) -> int:
    """Return the warranty that the contract on screen agreed, or else that of the rules."""
    contract = newest_contract(project.id)
    return (contract.warranty_months if contract else None) or get_ruleset(project).retention_months


def create_project(
    proposal: Proposal,
    cost: Money,
    location: str,
    by: Actor,
    now: datetime,
    *,
    urgent: bool = False,
    asked: Money | None = None,
    approved_at: datetime | None = None,
) -> Project:
    """Create and return the project for an approved proposal and commit its `cost` in the ledger (P14, X1).

    Its deadlines run from now, however long ago it was approved.
    """
    subject = audit_trail.new_subject(
        "project", proposal.code, proposal.place_id, proposal.path, proposal.cycle_id
    )
    subject.is_corrected = proposal.subject.is_corrected  # they share one history
    assert proposal.cycle_id is not None
    ruleset = cycle_queries.by_id(proposal.cycle_id).pack
    project = Project(
        id=subject.id,
        subject=subject,
        proposal_id=proposal.id,
        author_id=proposal.author_id,
        title=proposal.title,
        kind=proposal.kind,
        location=read_location(subject, location),
        approved=cost,
        asked=asked,
        cap=ruleset.cap(proposal.kind),
        simplified=proposal.simplified,
        by_kind=ruleset.by_kind,
        small_repair=size_rules.is_small_repair(proposal.kind, asked or cost, ruleset),
        urgent_start=urgent and ruleset.urgent_start,
        born_at=approved_at or now,
        in_use_on=None,
        retention_until=None,
        state=MACHINE.start,
        state_since=now,
    )
    db.session.add(project)
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.bear", project.ref, now, proposal=proposal.id, cost=cost.fen)
    apply_transition(project, MACHINE, "fund", by=by, at=now)
    is_small = size_rules.may_purchase(project.paperwork, project.procedure_amount, ruleset)
    if db.session.get_one(Place, project.place_id).uses("online_steps") and not is_small:
        due = place_queries.due_after(now, ruleset.procure_days)
        task_actions.open_task(project, "procure", "officer", now, due=due)
    message = build_message(FUNDED, code=project.code, title=project.title, amount=cost)
    project_actions.commit(by, subject, cost, message, now, urgent=urgent)
    execution_hookspecs.project_funded.emit(project, by, now)
    return project


def start(by: Actor, project: Project, now: datetime, day: date | None = None) -> None:
    """Mark a contracted project's work as started and publish that (X5)."""
    permit_step(by, "project.start", project)
    if project.stopped_at and (contract := queries.contract(project.id)):
        require(
            urgent_rules.is_before_stop(contract.starts_on, project.stopped_at, ZONE), urgent_rules.STOPPED
        )
    require_unblocked(project, "start")
    signed = queries.contract(project.id)
    day = step_days.check_earlier_day(day, now, signed.signed_on if signed else project.born_at)
    apply_transition(project, MACHINE, "start", by=by, at=now)
    task_actions.complete_task(project, "start", now)
    text = STARTED if project.kind == "works" else BEGUN
    disclose(
        project,
        "start",
        build_message(text, code=project.code, title=project.title),
        now,
        step_days.to_facts(day),
    )
