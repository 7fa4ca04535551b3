"""The notice of proposals (D1), its supplements and the effects of upheld objections (P5–P6)."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import Select, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox import actions as inbox
from micro_projects.cycles.models import Cycle
from micro_projects.db import bulk
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices.actions import post_notice, require_gate, shut_gates
from micro_projects.disclosure.notices.voiding import review_notices
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.subject import Subject
from micro_projects.proposals import due_queries
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.prior_review import queries as prior_review_queries
from micro_projects.proposals.prior_review.rules import RESULTS
from micro_projects.proposals.proposal import authorship, notifications, page_queries, queries, rules
from micro_projects.proposals.proposal.grounds import list_local_grounds
from micro_projects.proposals.proposal.models import (
    DisclosedText,
    Proposal,
    ProposalVersion,
    Rerun,
    Screening,
)
from micro_projects.proposals.proposal.notice_facts import build_title_facts
from micro_projects.proposals.proposal.redacted_text import OWN_WORDS, withheld_words
from micro_projects.proposals.proposal.transitions import transition_each, transition_proposal
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.proposals.conditions.reminders import ask_for_consent
lazy from micro_projects.proposals.proposal import urgent_actions

D1_TEXT = N_(
    "提议公开：%(year)d年度共收到%(submitted)d件提案，其中%(passed)d件通过初审，公示期满后进入商议。"
    "公示期内，对通过初审的任何一件或对程序，都可以提出异议。"
)
D1_REVIEWED = N_(
    "提议公开：%(year)d年度共收到%(submitted)d件提案，经初审和%(body)s审议，%(passed)d件在公示期满后进入商议。"
    "公示期内，对进入商议的任何一件或对程序，都可以提出异议；被退回的，提案人可以向议事会申诉。"
)
D1_SIMPLIFIED = N_(
    "提议公开：通过初审的提案中有%(passed)d件走简易程序，公示期满后进入商议。公示期内，对其中任何一件或对程序，都可以提出异议。"
)
SUPPLEMENT = {
    "outgrown": N_("补充公示：提案%(code)s《%(title)s》超过简易程序限额，按一般程序重新公示。"),
    "readmitted": N_("补充公示：提案%(code)s《%(title)s》申诉成立，恢复为通过初审，公示期满后进入商议。"),
    "fact": N_("补充公示：提案%(code)s《%(title)s》的公示内容有误，现予更正，公示期重新计算。"),
    "substance": N_("补充公示：提案%(code)s《%(title)s》因异议成立，文本已修改为第%(version)d版。"),
    "procedure": N_("补充公示：提案%(code)s《%(title)s》的公示程序有误，现重新公示。"),
}
SUPPLEMENT_OF_SEVERAL = {
    "fact": N_("补充公示：%(count)d件提案的公示内容有误，现予更正，公示期重新计算。"),
    "procedure": N_("补充公示：%(count)d件提案的公示程序有误，现重新公示。"),
}


def post_d1(by: Actor, cycle: Cycle, now: datetime) -> Notice:
    """Post and return the notice listing every submitted proposal with its screening outcome (D1, P5).

    Eligible ones wait for it to end. If both procedures are in use, the simplified ones get a second notice, but only
    if theirs is shorter.
    """
    permit(by, "proposal.disclose", cycle.place_id, cycle.path)
    require(queries.first_notice(cycle.id, "D1") is None, WRONG_STATE)
    require(not queries.of_cycle(cycle.id, ("submitted", "seconded")), WRONG_STATE)
    received = queries.received(cycle.id)
    require(not any(map(prior_review_queries.is_pending, received)), WRONG_STATE)
    passed = [proposal for proposal in received if proposal.state == "screened_in"]
    versions = queries.versions([proposal.id for proposal in received])
    screenings = page_queries.screenings([proposal.id for proposal in received])
    withheld = withheld_words(cycle.place_id)
    facts = {
        proposal: _build_proposal_facts(
            proposal, versions[proposal.id], screenings.get(proposal.id), withheld
        )
        for proposal in received
    }
    # The first notice is also the time to appeal, so a rejected large proposal keeps the standard period.
    all_small = {
        proposal.simplified for proposal in received if proposal.state in ("screened_in", "screened_out")
    } == {True}
    is_shorter = cycle.pack.simplified_notice_days < cycle.pack.notice_days["D1"]
    separate = [proposal for proposal in passed if proposal.simplified and is_shorter and not all_small]
    notice = post_notice(
        by,
        "D1",
        cycle.subject,
        [proposal.ref for proposal in passed if proposal not in separate],
        _build_headline(cycle, received, len(passed)),
        now,
        facts={"proposals": [facts[proposal] for proposal in received if proposal not in separate]},
        simplified=all_small,
    )
    if separate:
        post_notice(
            by,
            "D1",
            cycle.subject,
            [proposal.ref for proposal in separate],
            build_message(D1_SIMPLIFIED, passed=len(separate)),
            now,
            facts={"proposals": [facts[proposal] for proposal in separate]},
            simplified=True,
        )
    return notice


def _build_headline(cycle: Cycle, received: Sequence[Proposal], passed: int) -> Sentence:
    """Build the headline of D1, naming the body if there was a prior review."""
    figures = {"year": cycle.year, "submitted": len(received), "passed": passed}
    if any(proposal.prior_review in RESULTS for proposal in received):
        return build_message(D1_REVIEWED, body=cycle.pack.prior_review_body, **figures)
    return build_message(D1_TEXT, **figures)


def _build_proposal_facts(
    proposal: Proposal,
    version: ProposalVersion,
    screening: Screening | None,
    withheld: Mapping[int, set[str]],
) -> dict[str, Any]:
    redacted = withheld.get(proposal.author_id, ())
    reason = screening.reason_told if screening else None
    return {
        "proposal": proposal.code,
        "outcome": proposal.state,
        "ground": screening.ground if screening else None,
        "reason": WITHHELD if reason in redacted else reason and mark_user_text(reason),
        "seconds": proposal.seconds,
        "version": version.number,
        "text": text_facts(version, redacted),
        "text_hash": version.text_hash.hex(),
    } | _build_local_facts(proposal, screening)


def _build_local_facts(proposal: Proposal, screening: Screening | None) -> dict[str, Any]:
    """Return what local rules and late entries add to a proposal's facts, or replace in them."""
    facts: dict[str, Any] = {**authorship.build_author_facts(proposal), **build_title_facts(proposal)}
    days = {"handed_in_on": proposal.handed_in_on, "screened_on": screening and screening.decided_on}
    facts |= {name: day.isoformat() for name, day in days.items() if day}
    if proposal.merged_into_id:
        facts["merged_into"] = queries.by_id(proposal.merged_into_id).code
    if proposal.prior_review in RESULTS:
        facts["prior_review"] = proposal.prior_review
    if screening and screening.ground:
        if item := list_local_grounds(queries.cycle_of(proposal).pack).get(screening.ground):
            facts |= {"ground": "local", "ground_text": item}
    elif (proposal.state, proposal.prior_review) == ("screened_out", "returned"):
        facts |= {"ground": "prior_review", "reason": None}  # published once, so one redaction is enough
    return facts


def text_facts(version: ProposalVersion, withheld: Collection[str] = ()) -> dict[str, Any]:
    """Return a version's text as notice facts, with the author's free text redactable field by field."""
    facts = queries.text_of(version).facts()
    author_texts = {name: str(facts[name]) for name in OWN_WORDS if name in facts}
    facts |= {"title": mark_user_text(version.title), "location": mark_user_text(version.location)}
    return facts | {
        name: WITHHELD if text in withheld else mark_user_text(text) for name, text in author_texts.items()
    }


def supplement(
    by: Actor, kind: str, proposal: Proposal, now: datetime, *, why: str, correction: str | None = None
) -> Notice:
    """Post and return a supplementary notice of `kind` for one proposal, with a full notice period."""
    return _post_supplements(by, kind, [proposal], now, reason_code=why, correction=correction)[0]


def _post_supplements(
    by: Actor,
    kind: str,
    proposals: Sequence[Proposal],
    now: datetime,
    reason_code: str,
    correction: str | None = None,
) -> list[Notice]:
    """Post supplementary notices, one for each group of proposals that shared a notice; return them."""
    newest = log_queries.newest_of_each([proposal.id for proposal in proposals], kind)
    by_notice: dict[Notice | None, list[Proposal]] = {}
    for proposal in proposals:
        by_notice.setdefault(newest.get(proposal.id), []).append(proposal)
    posted = []
    for previous_notice, group in by_notice.items():
        cycle = queries.cycle_of(group[0])
        ids = [proposal.id for proposal in group]
        versions = queries.versions(ids)
        screenings = page_queries.screenings(ids)
        extra = proposal_hookspecs.get_deliberation_facts(ids) if _includes_deliberation_facts(kind) else {}
        withheld = withheld_words(cycle.place_id)
        proposal_facts = [
            _build_proposal_facts(member, versions[member.id], screenings.get(member.id), withheld)
            | extra.get(member.id, {})
            for member in group
        ]
        notice = post_notice(
            by,
            kind,
            cycle.subject,
            [proposal.ref for proposal in group],
            _build_supplement_headline(reason_code, group),
            now,
            facts={
                "supplement": reason_code,
                "correction": correction and mark_user_text(correction),
                "proposals": proposal_facts,
            },
            supersedes=previous_notice or queries.first_notice(cycle.id, kind),
            reason_code=reason_code,
            simplified=all(proposal.simplified for proposal in group),
        )
        posted.append(notice)
    return posted


def _includes_deliberation_facts(kind: str) -> bool:
    return kind == "D2" and proposal_hookspecs.get_deliberation_facts.is_implemented()


def _build_supplement_headline(reason_code: str, proposals: Sequence[Proposal]) -> Sentence:
    if proposals[1:]:
        return build_message(SUPPLEMENT_OF_SEVERAL[reason_code], count=len(proposals))
    (proposal,) = proposals
    version = {"version": proposal.version} if reason_code == "substance" else {}
    return build_message(SUPPLEMENT[reason_code], code=proposal.code, title=proposal.title, **version)


def note_texts(notice: Notice, subjects: Sequence[Subject], now: datetime) -> None:
    """Record which text version of each proposal a posted D1, D2 or D3 notice showed (invariant 3)."""
    if notice.kind not in ("D1", "D2", "D3"):
        return
    if ids := [subject.id for subject in subjects if subject.kind == "proposal"]:
        rows = [
            (notice.id, notice.kind, *version)
            for version in db.session.execute(*_select_current_versions(ids))
        ]
        bulk.insert_rows(DisclosedText, "notice_id kind proposal_id version text_hash", rows)


@built_once
def _select_current_versions(ids: Sequence[int]) -> Select[int, int, bytes]:
    query = select(Proposal.id, ProposalVersion.number, ProposalVersion.text_hash)
    query = query.join(Proposal, Proposal.id == ProposalVersion.proposal_id)
    return query.where(Proposal.id.in_(ids), ProposalVersion.number == Proposal.version)


def may_begin(proposal: Proposal, now: datetime) -> bool:
    """Return whether a proposal can enter deliberation: it passed screening, its public notice (D1) has ended, no
    new text is owed and, under the standard procedure, the phase has started.
    """
    assert proposal.cycle_id is not None
    newest = log_queries.newest(proposal.id, "D1")
    return (
        proposal.state == "screened_in"
        and newest is not None
        and newest[1].released_at is not None
        and not queries.rerun_pending(proposal.id)
        and (proposal.simplified or page_queries.phase_start(proposal.cycle_id, "deliberating") <= now)
    )


def begin(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Start deliberation on a proposal (P6), deferring it at once if the cycle's vote is already counted."""
    permit(by, "proposal.begin", proposal.place_id, proposal.path)
    require_gate(proposal.ref, "D1", now)
    require(not queries.rerun_pending(proposal.id), rules.RERUN_PENDING)
    require(may_begin(proposal, now), WRONG_STATE)
    transition_proposal(proposal, "begin", by=by, at=now)
    counted = due_queries.is_counted(queries.cycle_of(proposal).id, proposal.simplified)
    if counted:  # no council session can take it up any more
        transition_proposal(proposal, "defer", by=by, at=now, counted=True)
        notifications.send([proposal.author_id], notifications.AFTER_COUNT, proposal, now)
    else:
        ask_for_consent(proposal, now)


def objection_upheld(subject_id: int, notice: Notice, outcome: str, by: Actor, now: datetime) -> None:
    """Apply the consequences of an upheld objection against `notice` to one proposal."""
    objection_upheld_each([subject_id], notice, outcome, by, now)


def objection_upheld_each(ids: Sequence[int], notice: Notice, outcome: str, by: Actor, now: datetime) -> None:
    """Apply an upheld objection to several proposals of one notice.

    Depending on the notice kind and `outcome`, this stops an urgent order, posts a supplement, demands a new
    version, returns proposals to deliberation or defers them.
    """
    proposals = queries.by_ids(ids)
    subjects = [(proposal.ref, None) for proposal in proposals]
    audit_trail.write_each(
        by, "proposal.objection_upheld", subjects, now, notice=notice.code, outcome=outcome
    )
    if notice.kind == "E8":
        for proposal in proposals:
            urgent_actions.stop(proposal, notice.code, by, now)
    elif outcome == "fact":  # the decision's text is the correction
        _post_supplements(
            by,
            notice.kind,
            proposals,
            now,
            reason_code="fact",
            correction=upheld_answer(notice.id, ids[0]),
        )
    elif notice.kind == "D1" and outcome == "procedure":
        _post_supplements(
            by, "D1", _filter_by_state(proposals, "screened_in", "deliberating"), now, "procedure"
        )
    elif notice.kind in ("D1", "D2"):
        _demand_new_versions(proposals if outcome == "substance" else [], notice, by, now)
        revoted_ids = _find_revoted_ids(ids, notice) if outcome == "procedure" else ()
        decided = [
            proposal
            for proposal in _filter_by_state(proposals, "advanced", "deferred")
            if proposal.id not in revoted_ids
        ]
        _return_to_deliberation(decided, notice, outcome, by, now)
    elif outcome == "substance":
        transition_each(
            selected := _filter_by_state(proposals, "selected"), "defer", by=by, at=now, notice=notice.code
        )
        _notify_authors(selected, notifications.DEFERRED, now)
    else:
        for proposal in proposals:
            proposal_hookspecs.result_objection_upheld.emit(proposal.id, notice, by, now)


def _filter_by_state(proposals: Sequence[Proposal], *states: str) -> list[Proposal]:
    return [proposal for proposal in proposals if proposal.state in states]


def _find_revoted_ids(ids: Sequence[int], notice: Notice) -> set[int | None]:
    """Return the ids of proposals that were returned or voted on again by the council after this notice was posted."""
    query = select(AuditEntry.subject_id).where(
        AuditEntry.subject_id.in_(ids),
        AuditEntry.act.in_(("proposal.return", "proposal.advance", "proposal.defer_again")),
        AuditEntry.at > notice.posted_at,
    )
    return set(db.session.scalars(query))


def _return_to_deliberation(
    proposals: Sequence[Proposal], notice: Notice, outcome: str, by: Actor, now: datetime
) -> None:
    """Return proposals to deliberation after an upheld objection, except those that stay deferred."""
    ids = [proposal.id for proposal in proposals]
    shut_gates(log_queries.newest_of_each(ids, "D2").values(), ids)
    if staying := _filter_still_deferred(proposals):
        proposal_hookspecs.decisions_voided.emit(staying, by, now)
        proposals = [proposal for proposal in proposals if proposal not in staying]
    transition_each(proposals, "return", by=by, at=now, notice=notice.code, outcome=outcome)
    review_notices(ids, now)


def reopen_deliberation(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Return a proposal to deliberation, because what its outcome rested on was corrected."""
    shut_gates(log_queries.newest_of_each([proposal.id], "D2").values(), [proposal.id])
    transition_proposal(proposal, "return", by=by, at=now, outcome="corrected")
    review_notices([proposal.id], now)


def reopen_advance(proposal_id: int, by: Actor, now: datetime) -> bool:
    """Take back the council's vote on advancing a proposal, unless its batch has gone on; return whether it was."""
    proposal = queries.by_id(proposal_id)
    cycle = queries.cycle_of(proposal)
    is_open = cycle.state == "open" and not due_queries.is_counted(cycle.id, proposal.simplified)
    if (
        is_open
        and proposal.state in ("advanced", "deferred", "not_advanced")
        and not queries.carried_to(proposal.id)
    ):
        reopen_deliberation(by, proposal, now)
    return proposal.state in ("deliberating", "withdrawn", "lapsed")


def _filter_still_deferred(proposals: Sequence[Proposal]) -> list[Proposal]:
    """Return the deferred proposals that stay deferred: all once the vote is counted, otherwise those carried over."""
    deferred = _filter_by_state(proposals, "deferred")
    counted = {
        simplified: due_queries.is_counted(queries.cycle_of(deferred[0]).id, simplified)
        for simplified in {proposal.simplified for proposal in deferred}
    }
    return [
        proposal for proposal in deferred if counted[proposal.simplified] or queries.carried_to(proposal.id)
    ]


def _demand_new_versions(proposals: Sequence[Proposal], notice: Notice, by: Actor, now: datetime) -> None:
    """Record that these proposals need a new text, and tell their authors.

    One already on the ballot cannot comply with the demand, and is disqualified.
    """
    at = bulk.encode_instant(now)
    owing = _filter_by_state(proposals, *rules.MAY_OWE, *rules.MAY_BE_APPROVED)
    rows = [(proposal.id, notice.id, notice.kind, proposal.version, at) for proposal in owing]
    bulk.insert_rows(Rerun, "proposal_id notice_id kind version at", rows)
    to_amend = _filter_by_state(owing, *rules.MAY_OWE)
    for proposal in _filter_by_state(to_amend, "deferred"):
        if carried := queries.carried_to(proposal.id):
            notifications.send(
                [proposal.author_id], notifications.UPHELD_CARRIED, proposal, now, code=carried.code
            )
            to_amend.remove(proposal)
    staying = _filter_still_deferred(to_amend)
    _notify_authors(staying, notifications.AMEND_DEFERRED, now)
    template = notifications.AMEND if notice.kind == "D1" else notifications.AMEND_FOR_VOTE
    _notify_authors([proposal for proposal in to_amend if proposal not in staying], template, now)
    notifications.pass_on(to_amend, notifications.TELL_TO_AMEND, now)
    if on_ballot := _filter_by_state(owing, "on_ballot"):
        proposal_hookspecs.proposals_disqualified.emit(on_ballot, by, now)


def _notify_authors(proposals: Sequence[Proposal], msgid: str, now: datetime) -> None:
    with inbox.batch_notifications():
        for proposal in proposals:
            notifications.send([proposal.author_id], msgid, proposal, now)


def settle_rerun(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Mark demands for a new text as met, posting a supplement if one arose from notice D1."""
    owed = [rerun for rerun in queries.pending_reruns(proposal.id) if rerun.version < proposal.version]
    if not owed:
        return
    for row in owed:
        row.settled_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "proposal.settle", proposal.ref, now, version=proposal.version)
    if any(row.kind == "D1" for row in owed):
        supplement(by, "D1", proposal, now, why="substance")


def close_appeals(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Record that the cycle's period for appeals against screening has ended (P4). Called by the scheduler."""
    permit(by, "proposal.close_appeals", cycle.place_id, cycle.path)
    audit_trail.write_audit_entry(by, "proposal.close_appeals", cycle.ref, now)
