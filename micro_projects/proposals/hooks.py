"""Hook implementations and event listeners of the proposals package."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.inbox import hooks as inbox_hooks
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.proposals import (
    cycle_postponement,
    due_queries,
    hookspecs,
    next_steps,
    notice_queries,
)
from micro_projects.proposals.conditions.correctable import list_condition_records, rebuild_conditions
from micro_projects.proposals.correctable import (
    hand_over_notes,
    list_proposal_records,
    move_pending_corrections,
)
from micro_projects.proposals.listing import queries as listing_queries
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.pool import next_steps as pool_next_steps
from micro_projects.proposals.prior_review import next_steps as prior_review_next_steps
from micro_projects.proposals.proposal import (
    actions,
    author_queries,
    co_authors,
    deferrals,
    disclosure_actions,
    notice_facts,
    page_queries,
    procedure,
    queries,
    rules,
)
from micro_projects.proposals.proposal.milestone_notifications import find_milestones
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening import decision_actions
from micro_projects.proposals.screening.correctable import list_decision_records
from micro_projects.proposals.similar import actions as similar_actions
from micro_projects.web.i18n.messages import AgendaDue, build_message
lazy from micro_projects.proposals.proposal import urgent_actions

READMIT_TITLE = N_("申诉：提案%(code)s《%(title)s》")
READMIT_TEXT = N_("同意提案%(code)s《%(title)s》的申诉，恢复为通过初审，并补充公示。")
ASK_TITLE = N_("提请复议：提案%(code)s《%(title)s》")
ASK_TEXT = N_("同意就提案%(code)s《%(title)s》不予审定一事，提请区里复议一次。")

LAPSE_AT_ONCE = 3
WAIT_FOR = {"D1": ("screened_in", "deliberating"), "D2": ("advanced",), "D3": ("selected", "reconsidering")}


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    return {key: SubjectLink(title, f"/proposals/{code}") for key, code, title in listing_queries.names(ids)}


def titles(codes: Sequence[str]) -> dict[str, str]:
    return queries.titles(codes)


def interested(subject_id: int) -> set[int]:
    """Return the person ids of a proposal's author and the authors of proposals merged into it."""
    return page_queries.authors(subject_id)


def find_merge_target(subject_id: int) -> Subject:
    """Return the proposal that this one was ultimately merged into, or itself."""
    proposal = queries.by_id(subject_id)
    return find_merge_target(proposal.merged_into_id) if proposal.merged_into_id else proposal.ref


def site(subject_id: int) -> tuple[int, int] | None:
    """Return a proposal's (longitude, latitude) in millionths of a degree, or None if it has no exact position."""
    point = location_queries.newest(subject_id)
    return (point.lon, point.lat) if point and point.lon is not None and point.lat is not None else None


def readmissions(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return council agenda items for a community's undecided appeals against screening (P4)."""
    waiting = queries.appeals_waiting(place_id)
    if not waiting:
        return []
    texts = queries.versions([proposal.id for proposal, _ in waiting])
    working_days = place_queries.calendar()
    return [
        AgendaDue(
            proposal.ref,
            proposal.code,
            build_message(READMIT_TITLE, code=proposal.code, title=proposal.title),
            build_message(READMIT_TEXT, code=proposal.code, title=proposal.title),
            texts[proposal.id].text_hash,
            add_working_days(appeal.at, queries.cycle_of(proposal).pack.appeal_council_days, working_days),
        )
        for proposal, appeal in waiting
    ]


def readmission_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    screening_actions.appeal_decided(subject_id, choice == "carry", by, now)


def refusals(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return council agenda items for refused proposals that can still be referred to the district (P14)."""
    waiting = page_queries.refused(place_id)
    until = decision_actions.get_referral_deadlines(waiting)
    passed_on = due_queries.get_office_referral_deadlines(
        [proposal.id for proposal in waiting if now >= until[proposal.id]]
    )
    texts = queries.versions([proposal.id for proposal in waiting])
    return [
        AgendaDue(
            proposal.ref,
            proposal.code,
            build_message(ASK_TITLE, code=proposal.code, title=proposal.title),
            build_message(ASK_TEXT, code=proposal.code, title=proposal.title),
            texts[proposal.id].text_hash,
            until[proposal.id],
        )
        for proposal in waiting
        if now < until[proposal.id] or proposal.id in passed_on
    ]


def refusal_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    decision_actions.record_referral_vote(subject_id, choice == "carry", by, now)


def urgent_due(place_id: int, now: datetime) -> list[AgendaDue]:
    return [
        AgendaDue(
            proposal.ref,
            proposal.code,
            urgent_actions.build_ratification_title(proposal),
            build_message(
                N_("追认街道按应急立项的“%(title)s”，最多%(estimate)s，由应急预备金支付。"),
                title=proposal.title,
                estimate=proposal.estimate,
            ),
            queries.text_hash(proposal.id, proposal.version),
        )
        for proposal in queries.urgent(place_id)
        if urgent_actions.may_be_ratified(proposal, now)
    ]


def urgent_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    urgent_actions.decided(queries.by_id(subject_id), choice == "carry", by, now)


def waits_for(subject_id: int, notice: Notice) -> bool:
    """Return whether the proposal's next step waits for this notice.

    A proposal no longer waits for a notice once it ended or went back, or its vote was voided.
    """
    if notice.kind not in WAIT_FOR:
        return True
    proposal = queries.by_id(subject_id)
    state = proposal.state
    if (notice.kind, state) == ("D1", "deferred"):  # while the council may still take it up
        counted = due_queries.is_counted(notice.cycle_id, proposal.simplified)
        return not counted and not queries.carried_to(subject_id)
    if state not in WAIT_FOR[notice.kind]:
        return False
    return state not in ("advanced", "selected") or notice_queries.was_notice_posted(subject_id, notice.kind)


def gate_opened(subject_id: int, notice_kind: str, by: Actor, now: datetime) -> None:
    """After D1, start deliberation if due; after D3, defer the proposals that missed the vote."""
    if notice_kind == "D1":
        proposal = queries.by_id(subject_id)
        if disclosure_actions.may_begin(proposal, now):
            disclosure_actions.begin(by, proposal, now)
    elif notice_kind == "D3" and (cycle_id := queries.by_id(subject_id).cycle_id):
        deferrals.defer_left(cycle_id, now)


def unfinished(cycle_id: int) -> bool:
    """Return whether unfinished proposals stop the cycle from ending (C3). Those carried over do not count."""
    states = procedure.load_states(cycle_id)
    return any(_is_unfinished(cycle_id, simplified, states[simplified]) for simplified in states)


def _is_unfinished(cycle_id: int, simplified: bool, states: set[str]) -> bool:
    """Return whether the proposals of one procedure, which are in `states`, stop the cycle from ending."""
    if "deferred" in states and not due_queries.has_deferred(cycle_id, simplified):
        states.remove("deferred")
    if states & set(rules.MAY_OWE) and due_queries.has_latecomers(cycle_id, simplified):
        return True
    return rules.unfinished(
        states,
        disclosed=queries.first_notice(cycle_id, "D1") is not None,
        appeals_closed=str(cycle_id) in queries.done_keys(rules.APPEALS_CLOSED),
        appeal_open=queries.appeal_open(cycle_id),
        result=due_queries.has_result(cycle_id, simplified),
        void=due_queries.is_void(cycle_id, simplified),
    )


def cycle_ending(cycle: Cycle, by: Actor, now: datetime) -> bool:
    """Lapse one batch of leftovers if there are too many for one transaction; return whether it did."""
    leftovers = queries.of_cycle(cycle.id, rules.BEFORE_BALLOT)
    batch = leftovers[:LAPSE_AT_ONCE] if len(leftovers) > LAPSE_AT_ONCE else []
    for proposal in batch:
        actions.lapse(by, proposal, now)
    return bool(batch)


def cycle_ended(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Lapse the ended cycle's proposals that never reached the ballot."""
    for proposal in queries.of_cycle(cycle.id, rules.BEFORE_BALLOT):
        actions.lapse(by, proposal, now)


BINDINGS = (
    disclosure_hookspecs.mask_changed.bind("proposal", similar_actions.reindex),
    cycle_hookspecs.reopen_decision.bind("proposal.advance", disclosure_actions.reopen_advance),
    *(
        disclosure_hookspecs.rebuild_notice.bind(kind, notice_facts.rebuild_texts)
        for kind in ("D1", "D2", "D3", "E8")
    ),
    disclosure_hookspecs.find_void_subjects.bind("D2", notice_facts.find_returned),
    disclosure_hookspecs.rebuild_notice.bind("D2", rebuild_conditions),
    *(
        disclosure_hookspecs.list_correctable.bind("proposal", list_records)
        for list_records in (list_proposal_records, list_condition_records, list_decision_records)
    ),
    disclosure_hookspecs.select_proposal_lineage.bind(author_queries.select_lineage),
    hookspecs.proposal_transitioned.bind(hand_over_notes),
    hookspecs.proposal_renumbered.bind(move_pending_corrections),
    # Bound here because the notifications package is lower and cannot import these events.
    hookspecs.proposal_transitioned.bind(inbox_hooks.notify_of_transition),
    hookspecs.proposals_transitioned.bind(co_authors.notify_co_authors_of_transition),
    hookspecs.proposal_text_changed.bind(co_authors.notify_co_authors_of_version),
    inbox_hookspecs.describe_subjects.bind("proposal", describe),
    inbox_hookspecs.find_milestones.bind("proposal", find_milestones),
    disclosure_hookspecs.get_proposal_titles.bind(titles),
    audit_trail_hookspecs.find_interested_people.bind("proposal", interested),
    audit_trail_hookspecs.find_interested_people_in_bulk.bind("proposal", page_queries.authors_of),
    disclosure_hookspecs.select_has_interest.bind("proposal", author_queries.has_written),
    disclosure_hookspecs.find_merge_target.bind("proposal", find_merge_target),
    disclosure_hookspecs.check_waits_for_notice.bind("proposal", waits_for),
    disclosure_hookspecs.select_appealable_notices.bind(due_queries.select_appealable),
    disclosure_hookspecs.find_possible_appellants.bind(due_queries.may_appeal),
    hookspecs.get_location.bind("proposal", site),
    file_hookspecs.check_file_owner.bind("proposal", photo_queries.is_authors),
    file_hookspecs.select_sole_file_reader.bind("proposal", photo_queries.select_sole_viewer),
    cycle_hookspecs.list_due_motions.bind("proposal.readmit", readmissions),
    cycle_hookspecs.apply_motion_decision.bind("proposal.readmit", readmission_decided),
    cycle_hookspecs.list_due_motions.bind("proposal.ask_district", refusals),
    cycle_hookspecs.apply_motion_decision.bind("proposal.ask_district", refusal_decided),
    cycle_hookspecs.list_due_motions.bind("proposal.ratify", urgent_due),
    cycle_hookspecs.apply_motion_decision.bind("proposal.ratify", urgent_decided),
    disclosure_hookspecs.apply_upheld_objection.bind("proposal", disclosure_actions.objection_upheld),
    disclosure_hookspecs.apply_upheld_objection_in_bulk.bind(
        "proposal", disclosure_actions.objection_upheld_each
    ),
    cycle_hookspecs.select_rule_pack_released.bind(cycle_postponement.is_ruleset_in_effect),
    next_step_hookspecs.list_next_steps.bind("proposals", next_steps.list_steps),
    cycle_hookspecs.collect_awaited_motions.bind(next_steps.list_awaited_motions),
    next_step_hookspecs.list_next_steps.bind("proposals.pool", pool_next_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("proposals.prior_review", prior_review_next_steps.list_steps),
    disclosure_hookspecs.notice_posted.bind(disclosure_actions.note_texts),
    disclosure_hookspecs.notice_released.bind("proposal", gate_opened),
    disclosure_hookspecs.notice_released.bind("cycle", cycle_postponement.gate_opened),
    cycle_hookspecs.proposing_announced.bind(deferrals.remind),
    cycle_hookspecs.wind_up_cycle.bind(cycle_ending),
    cycle_hookspecs.check_cycle_unfinished.bind(unfinished),
    cycle_hookspecs.select_cycle_unfinished.bind(due_queries.cycle_waits),
    cycle_hookspecs.cycle_ended.bind(cycle_ended),
)
