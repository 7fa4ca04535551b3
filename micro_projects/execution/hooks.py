"""Hook implementations for projects: lookups, council motions and reactions to notices and objections."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import Select, select

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council import hookspecs as council_hookspecs
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.notices.actions import shut_gates
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.execution import hookspecs, job_queries
from micro_projects.execution.activities.next_steps import list_steps as list_activity_steps
from micro_projects.execution.activities.participation_actions import erase_participation
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors import suspension_actions
from micro_projects.execution.contractors.conflict_queries import tied_to_winner
from micro_projects.execution.contractors.next_steps import list_steps as list_suspension_steps
from micro_projects.execution.contractors.providers.next_steps import list_steps as list_provider_steps
from micro_projects.execution.contractors.tasks import list_tasks
from micro_projects.execution.correctable import list_project_records, rebuild_project_notice
from micro_projects.execution.imported.next_steps import list_steps as list_opening_steps
from micro_projects.execution.imported.review_actions import apply_upheld_objection
from micro_projects.execution.imported.review_queries import describe_subjects, find_interested_people
from micro_projects.execution.next_steps.steps import list_awaited_motions, list_steps
from micro_projects.execution.on_screen.acceptance import queries as acceptance_queries
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement import role_change_actions
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.papers.disputes import may_open_disputed_scan
from micro_projects.execution.papers.next_steps import list_steps as list_paper_steps
from micro_projects.execution.papers.printing.actions import adopt_early_sheet
from micro_projects.execution.papers.printing.application_views import render_application_link
from micro_projects.execution.project import actions, award_queries, hook_queries, queries, task_actions
from micro_projects.execution.project.card_queries import select_terminated
from micro_projects.execution.project.disclosure_actions import as_corrected, is_latest_notice
from micro_projects.execution.project.ending import describe_delivery
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.milestone_notifications import find_milestones
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.obstacle_queries import list_payment_obstacles
from micro_projects.execution.project.urgent import actions as urgent_project_actions
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.execution.project.urgent.queries import list_payment_holds
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.queries import find_approval_time
from micro_projects.proposals.proposal.status_labels import ANSWERS_NOW
from micro_projects.web import context
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.i18n.messages import AgendaDue, Sentence, build_message
lazy from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
lazy from micro_projects.execution.on_screen.contracts import actions as contract_actions
lazy from micro_projects.execution.on_screen.procurement import award_actions
lazy from micro_projects.execution.papers.booking import rebalance
lazy from micro_projects.execution.papers.outcome_actions import disclose_outcomes
lazy from micro_projects.execution.project import overdue_actions
lazy from micro_projects.execution.project.termination import termination_actions


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(*_select_projects(list(ids)))
    return {project.id: SubjectLink(project.title, f"/projects/{project.code}") for project in rows}


@built_once
def _select_projects(ids: Sequence[int]) -> Select[Project]:
    return select(Project).where(Project.id.in_(ids))


def interested(subject_id: int) -> set[int]:
    """Return the ids of people with an interest in a project: proposal authors and contractor representatives."""
    return hook_queries.interested(subject_id)


def contractor_codes(subject_id: int) -> set[str]:
    """Return the credit codes of a project's contractors; council members employed by them must recuse."""
    return hook_queries.get_contractor_credit_codes(subject_id)


def site(subject_id: int) -> tuple[int, int] | None:
    """Return the map coordinates of a project, taken from its proposal, or None."""
    proposal_id = queries.by_id(subject_id).proposal_id
    return proposal_hookspecs.get_location("proposal", proposal_id) if proposal_id else None


def vary_amounts(ids: Sequence[int]) -> dict[int, Money]:
    """Return the amounts of the variations awaiting the council, keyed by project id."""
    return hook_queries.variation_amounts(ids)


def proposal_approved(proposal: Proposal, by: Actor, now: datetime) -> None:
    cost = hook_queries.find_cost(proposal)
    location = hook_queries.location(proposal.id, proposal.version)
    asked, approved_at = hook_queries.find_asked_cost(proposal.id), find_approval_time(proposal.id)
    actions.create_project(proposal, cost, location, by, now, asked=asked, approved_at=approved_at)


def approval_redated(proposal: Proposal, now: datetime) -> None:
    project = queries.project(proposal.code)
    project.born_at = find_approval_time(proposal.id) or project.born_at
    if project.on_paper:
        disclose_outcomes(project, now)


def waits_for(subject_id: int, notice: Any) -> bool:
    """Return whether a step of the project is waiting for this public notice to take effect.

    In a terminated project only a contractor's suspension (E7) waits, and on paper also a variation (E6). Nothing
    waits for an award notice (E1) if the award was cancelled or its contractor is suspended.
    """
    project = queries.by_id(subject_id)
    if notice.kind != "E7" and (
        project.state == "terminated" or (project.is_off_screen and notice.kind != "E6")
    ):
        return False
    if notice.kind != "E1":
        return True
    award = award_queries.award(subject_id)
    if award is None or not is_latest_notice(notice, project):
        return False
    return contractor_queries.suspended_until(award.contractor_id, context.now()) is None


def is_on_paper(code: str) -> bool:
    try:
        return queries.project(code).on_paper
    except Refused:  # the notice belongs to no project
        return False


def gate_opened(subject_id: int, kind: str, by: Actor, now: datetime) -> None:
    """Act on notice E1 (award), E3 (acceptance), E6 (variation) or E7 (contractor suspension)."""
    project = queries.by_id(subject_id)
    if project.is_off_screen and kind not in ("E6", "E7"):
        return
    if kind == "E1" and project.state == "procuring" and procurement_queries.is_award_effective(project.id):
        if not award_actions.drop_if_suspended(CLOCK_ACTOR, project, now) and not project.urgent_start:
            contract_actions.open_signing_task(project, now)
    elif kind == "E3" and project.state == "accepted":
        settlement_actions.begin_settling(by, project, now)
    elif kind == "E3" and project.state == "settling" and not task_actions.is_open(project, "settle"):
        # The task was closed while the corrected notice was posted.
        task_actions.open_task(project, "settle", "finance", now)
    elif kind == "E6":
        variation_actions.apply_after_notice(project, by, now)
        if project.on_paper:
            rebalance(by, project.id, now)
            disclose_outcomes(project, now)
    elif kind == "E7":
        suspension_actions.impose_after_notice(project, by, now)
    if kind in overdue_actions.BEHIND.values():
        overdue_actions.recompute_deadlines(by, project, now)


def objection_upheld(subject_id: int, notice: Any, outcome: str, by: Actor, now: datetime) -> None:
    """Handle notices E1 (award), E3 (acceptance), E6 (variation) and E7 (contractor suspension)."""
    project = queries.by_id(subject_id)
    opens_finding = project.is_off_screen and notice.kind not in ("E6", "E7")
    if outcome != "fact" or opens_finding:
        shut_gates([as_corrected(notice, project)], [project.id])
    if opens_finding:
        answer = upheld_answer(notice.id, project.id, outcome) or notice.code
        hookspecs.paper_objection_upheld.emit(project, answer, by, now)
        disclose_outcomes(project, now)
    elif notice.kind == "E1":
        award_actions.award_upheld(by, project, outcome, notice, now)
        is_signed = project.urgent_start and queries.contract(project.id) is not None
        if is_signed and outcome != "fact" and is_latest_notice(notice, project):
            urgent_project_actions.stop_work(by, project, urgent_rules.UPHELD, now)
    elif notice.kind == "E3":
        acceptance_actions.acceptance_upheld(by, project, outcome, notice, now)
    elif notice.kind == "E6":
        variation_actions.variation_upheld(by, project, outcome, notice, now)
    elif notice.kind == "E7":
        suspension_actions.suspension_upheld(by, project, outcome, notice, now)


FREEZING = ("money.frozen", "money.thawed")
HOLDING = (
    *FREEZING,
    *("finding.hold", "finding.hold_lifted"),
    *("project.termination_proposed", "project.termination_lost", "project.account_reply"),
)


def disclosed(ref: Subject, kind: str, sentence: Sentence, at: datetime) -> None:
    """Adjust a project's deadlines when a log entry starts or ends a hold, such as an objection or freeze."""
    if kind.startswith("objection.") or kind in HOLDING:
        overdue_actions.recompute_deadlines(CLOCK_ACTOR, queries.by_id(ref.id), at)


def disclosed_of_cycle(ref: Subject, kind: str, sentence: Sentence, at: datetime) -> None:
    """Adjust the deadlines of a cycle's projects when its funds are frozen or unfrozen."""
    if kind in FREEZING:
        for project in job_queries.waiting_in(ref.id, tuple(overdue_actions.HELD)):
            overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, at)


def vary_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return agenda items for a community's variations that await a council motion."""
    pending = hook_queries.variations_for_council(place_id)
    until = task_actions.get_deadlines([project for project, _ in pending], "vary_council")
    return [
        AgendaDue(
            project.ref,
            project.code,
            build_message(N_("项目“%(title)s”的变更"), title=project.title),
            build_message(
                N_(
                    "同意项目“%(title)s”第%(number)d号变更：金额变化%(amount)s，期限变化%(days)d天。理由：%(reason)s"
                ),
                title=project.title,
                number=variation.number,
                amount=variation.amount,
                days=variation.days,
                reason=variation.reason_told,
            ),
            until=until.get(project.id),
        )
        for project, variation in pending
    ]


def vary_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    project = queries.by_id(subject_id)
    variation_actions.variation_decided(project, choice == "carry", by, now)
    if project.on_paper:
        disclose_outcomes(project, now)


TERMINATE = {
    "contractor": N_("同意终止项目“%(title)s”，责任在承接单位。%(side)s理由：%(reason)s"),
    "community": N_("同意终止项目“%(title)s”，责任在街道或社区。%(side)s理由：%(reason)s"),
    "nobody": N_("同意终止项目“%(title)s”，谁都没有责任。%(side)s理由：%(reason)s"),
}


SIDE = N_("承接单位的说明见项目页。")
SILENT = N_("期限内未登记承接单位的说明。")


def _describe_contractor_response(termination: Termination) -> Sentence | str:
    """Return the sentence of a council motion to terminate a project that says whether the contractor responded;
    empty if there is no contractor.

    A late response is ignored so that the text of a called motion does not change.
    """
    if termination.hear_until is None:
        return ""
    return build_message(
        SIDE if termination.heard_at and termination.heard_at <= termination.hear_until else SILENT
    )


def terminate_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return agenda items for proposed terminations whose contractor has responded or run out of time."""
    pending = hook_queries.terminations_for_council(place_id, now)
    until = task_actions.get_deadlines([project for project, _ in pending], "terminate_council")
    return [
        AgendaDue(
            project.ref,
            project.code,
            build_message(N_("终止项目“%(title)s”"), title=project.title),
            build_message(
                TERMINATE[termination.fault],
                title=project.title,
                side=_describe_contractor_response(termination),
                reason=termination.reason_told,
            ),
            until=until.get(project.id),
        )
        for project, termination in pending
    ]


def terminate_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    termination_actions.termination_decided(queries.by_id(subject_id), choice == "carry", by, now)


def cycle_unfinished(cycle_id: int) -> bool:
    """Return whether the cycle has an unfinished project or an advance still to be repaid."""
    return hook_queries.is_unfinished(cycle_id)


def describe_proposal_project(proposal_id: int) -> dict[str, str] | None:
    """Return the title, URL and status text of a proposal's project for the proposal page, or None."""
    state = db.session.get_one(Proposal, proposal_id).state  # Already loaded on the proposal page.
    if state not in ("approved", "urgent", "ratified", "not_ratified", "withdrawn"):
        return None
    project = hook_queries.of_proposal(proposal_id)
    if project is None:
        return None
    status_text = ENDED.get(project.state, None if state == "approved" else ANSWERS_NOW[state])
    if project.stopped_at and project.state not in ENDED:
        status_text = urgent_rules.STOPPED.why
    return {
        "title": _("项目：%(state)s", state=_(STATES[project.state])),
        "url": url_for("projects.project", code=project.code),
        "now": _(status_text) if status_text else _("该提案已立项。"),
        "project": project.code,
    }


ENDED = {
    "closed": N_("项目已完成并结项，支出和成效详见项目页。"),
    "closed_with_reservations": N_("项目已结项，但有保留意见。未解决的问题和支出详见项目页。"),
    "terminated": N_("项目已终止，原因和余款去向详见项目页。"),
}
"""Status texts for a proposal whose project has ended, by project state."""


BINDINGS = (
    *(
        disclosure_hookspecs.rebuild_notice.bind(f"E{number}", rebuild_project_notice)
        for number in range(1, 8)
    ),
    disclosure_hookspecs.list_correctable.bind("project", list_project_records),
    inbox_hookspecs.describe_subjects.bind("project", describe),
    inbox_hookspecs.find_milestones.bind("project", find_milestones),
    audit_trail_hookspecs.find_interested_people.bind("project", interested),
    disclosure_hookspecs.select_has_interest.bind("project", hook_queries.has_interest_in),
    council_hookspecs.list_involved_firms.bind("project", contractor_codes),
    file_hookspecs.check_file_owner.bind("project", hook_queries.owns_file),
    file_hookspecs.check_file_owner.bind("paper", may_open_disputed_scan),
    proposal_hookspecs.get_location.bind("project", site),
    disclosure_hookspecs.check_waits_for_notice.bind("project", waits_for),
    disclosure_hookspecs.check_project_on_paper.bind(is_on_paper),
    council_hookspecs.get_motion_amounts.bind("project.vary", vary_amounts),
    disclosure_hookspecs.apply_upheld_objection.bind("project", objection_upheld),
    cycle_hookspecs.list_due_motions.bind("project.vary", vary_due),
    cycle_hookspecs.apply_motion_decision.bind("project.vary", vary_decided),
    cycle_hookspecs.list_due_motions.bind("project.terminate", terminate_due),
    cycle_hookspecs.apply_motion_decision.bind("project.terminate", terminate_decided),
    moderation_hookspecs.get_contributions.bind("impression", acceptance_queries.load_feedback_texts),
    file_hookspecs.select_sole_file_reader.bind("impression", acceptance_queries.photo_only_for),
    moderation_hookspecs.get_contribution_photo.bind("impression", acceptance_queries.photo_of),
    web_hookspecs.list_desk_items.bind("projects", list_tasks),
    cycle_hookspecs.collect_awaited_motions.bind(list_awaited_motions),
    next_step_hookspecs.list_next_steps.bind("projects", list_steps),
    next_step_hookspecs.list_next_steps.bind("papers", list_paper_steps),
    next_step_hookspecs.list_next_steps.bind("activities", list_activity_steps),
    next_step_hookspecs.list_next_steps.bind("imported", list_opening_steps),
    next_step_hookspecs.list_next_steps.bind("suspensions", list_suspension_steps),
    next_step_hookspecs.list_next_steps.bind("providers", list_provider_steps),
    inbox_hookspecs.describe_subjects.bind("import", describe_subjects),
    audit_trail_hookspecs.find_interested_people.bind("import", find_interested_people),
    disclosure_hookspecs.apply_upheld_objection.bind("import", apply_upheld_objection),
    hookspecs.project_funded.bind(adopt_early_sheet),
    proposal_hookspecs.render_proposal_sections.bind(render_application_link),
    hookspecs.find_tied_people.bind(tied_to_winner),
    hookspecs.collect_payment_holds.bind(list_payment_obstacles),
    hookspecs.collect_payment_holds.bind(list_payment_holds),
    proposal_hookspecs.urgent_order_overturned.bind(urgent_project_actions.stop_ordered_project),
    proposal_hookspecs.proposal_approved.bind(proposal_approved),
    proposal_hookspecs.approval_redated.bind(approval_redated),
    disclosure_hookspecs.notice_released.bind("project", gate_opened),
    disclosure_hookspecs.entry_disclosed.bind("project", disclosed),
    disclosure_hookspecs.entry_disclosed.bind("cycle", disclosed_of_cycle),
    cycle_hookspecs.check_cycle_unfinished.bind(cycle_unfinished),
    cycle_hookspecs.select_cycle_unfinished.bind(hook_queries.cycle_waits),
    proposal_hookspecs.select_project_terminated.bind(select_terminated),
    proposal_hookspecs.describe_delivery.bind(describe_delivery),
    proposal_hookspecs.collect_proposal_history.bind(describe_proposal_project),
    web_hookspecs.backup_restored.bind(procurement_actions.notify_bidders_of_restore),
    people_hookspecs.personal_data_erased.bind(erase_participation),
    people_hookspecs.role_granted.bind(role_change_actions.record_new_holder_conflicts),
    council_hookspecs.interest_declared.bind(role_change_actions.record_declared_conflicts),
    people_hookspecs.role_ended.bind(role_change_actions.after_leaving),
)
