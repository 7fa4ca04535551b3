"""Approval or refusal of selected proposals, and the single referral to the district (P14)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.rules import HELD, NO_NOTICE
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.notices.actions import require_gate
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import due_queries, notice_queries
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.proposal import (
    notifications,
    outage_extensions,
    page_queries,
    queries,
    rules,
    seconding_queries,
)
from micro_projects.proposals.proposal.grounds import LEGAL_GROUNDS
from micro_projects.proposals.proposal.models import Decision, Proposal
from micro_projects.proposals.proposal.transitions import (
    require_no_interest,
    transition_proposal,
    who_decides,
)
from micro_projects.proposals.screening.actions import require_turn
from micro_projects.proposals.screening.substitute_queries import list_acting_deciders
from micro_projects.web import sole_community
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

APPROVED = N_("提案%(code)s《%(title)s》审定立项，金额%(estimate)s，会议文号%(number)s。")
REFUSED = N_(
    "提案%(code)s《%(title)s》不予审定，会议文号%(number)s；依据和理由附后。议事会可以提请区里复议一次。"
)
REFUSED_FINALLY = N_("提案%(code)s《%(title)s》终局不予审定，会议文号%(number)s；依据和理由附后。")
_WITHOUT_MEETING = {
    APPROVED: N_("提案%(code)s《%(title)s》审定立项，金额%(estimate)s。"),
    REFUSED: N_("提案%(code)s《%(title)s》不予审定；依据和理由附后。议事会可以提请区里复议一次。"),
    REFUSED_FINALLY: N_("提案%(code)s《%(title)s》终局不予审定；依据和理由附后。"),
}
ASK_LAPSED = N_("提案%(code)s《%(title)s》在期限内没有提请复议的记录，不予审定的决定生效。")
_VOTE_DISPUTED = Refusal(
    "vote_disputed",
    N_("表决该提案或确认投票结果的会议受到成员质疑，或其表决已认定无效，审定暂停。"),
    N_("请等待纸质记录核查完毕。如表决无效，须先重新表决。"),
)
_VOTE_REVERSED = Refusal(
    "approval_vote_reversed",
    N_("原表决无效，重新表决未获通过，该提案不能立项。"),
    N_("请作出不予审定的决定，并写明理由。"),
)
_BEFORE_NOTICE_END = Refusal(
    "decision_before_notice_end",
    N_("审定须在决议公开期满、异议办结之后作出，日期不能早于%(earliest)s。"),
    N_("请核对日期。如确在此前作出，请重新确认该决定，填写确认的日期，并在说明中写明原来的日期。"),
    422,
)
MOST_TEXT = 2000


@dataclass(frozen=True, slots=True)
class Ruling:
    """The input of an approval decision: its meeting and, for a refusal, the legal ground."""

    approved: bool
    meeting_number: str
    """Empty where one person decides: in a standalone council."""
    meeting_on: date | None
    """The real day of the decision; None for today."""
    reason: str
    ground: str | None = None
    file_id: int | None = None


def decide(by: Actor, proposal: Proposal, ruling: Ruling, now: datetime) -> Decision:
    """Approve, or refuse on a legal ground (P14). The district may act once the officer is overdue."""
    permit(by, "proposal.decide", proposal.place_id, proposal.path)
    require(proposal.state == "selected", WRONG_STATE)
    require(notice_queries.was_notice_posted(proposal.id, "D3"), NO_NOTICE)
    require_gate(proposal.ref, "D3", now)
    _require_not_held(proposal)
    cycle = queries.cycle_of(proposal)
    released = notice_queries.get_result_release_time(proposal.id)
    assert released is not None
    require_turn(by, proposal, place_queries.due_after(released, cycle.pack.approval_days), now)
    _require_valid_ruling(by, proposal, ruling)
    row = _store_decision(by, proposal, ruling, now)
    approved, refused, ask = (
        (notifications.APPROVED, notifications.REFUSED, notifications.ASK_COMES)
        if by.holds(frozenset({"officer"}), proposal.path)
        else (
            notifications.APPROVED_BY_DISTRICT,
            notifications.REFUSED_BY_DISTRICT,
            notifications.ASK_COMES_AFTER_DISTRICT,
        )
    )
    template = approved if ruling.approved else refused
    notifications.send(
        [proposal.author_id, *seconding_queries.seconders(proposal.id)], template, proposal, now
    )
    if ruling.approved:
        proposal_hookspecs.proposal_approved.emit(proposal, by, now)
    else:
        notifications.send(
            _list_moderator_ids(proposal, now), ask, proposal, now, until=get_referral_deadline(proposal)
        )
    _disclose_ruling(proposal, row, APPROVED if ruling.approved else REFUSED, now)
    return row


def record_referral_vote(proposal_id: int, carried: bool, by: Actor, now: datetime) -> None:
    """Record the council's vote on referring a refusal to the district.

    If the referral is not `carried`, the refusal becomes final at its deadline (P14).
    """
    proposal = queries.by_id(proposal_id)
    by_office = who_decides(proposal, now)
    if carried:
        passed_on = by_office or due_queries.get_office_referral_deadlines([proposal.id])
        in_time = passed_on or now < get_referral_deadline(proposal)
        if not in_time and proposal in page_queries.refused(proposal.place_id):
            outage_deadlines.require_none_owed(proposal.state_since, _get_original_deadline(proposal), now)
        require(in_time, rules.ASK_OVER)
        transition_proposal(proposal, "ask_district", by=by, at=now, **by_office)
    else:
        audit_trail.write_audit_entry(by, "proposal.not_ask_district", proposal.ref, now, **by_office)
    template = notifications.DISTRICT_ASKED if carried else notifications.DISTRICT_NOT_ASKED
    notifications.send(
        [proposal.author_id], notifications.BY_OFFICE[template] if by_office else template, proposal, now
    )


def get_referral_deadline(proposal: Proposal) -> datetime:
    """Return the council's deadline for referring a refused proposal to the district."""
    return outage_extensions.end_of(proposal.id, _get_original_deadline(proposal))


def get_referral_deadlines(refused: Sequence[Proposal]) -> dict[int, datetime]:
    if not refused:
        return {}
    working_days = place_queries.calendar()
    of_cycle = {proposal.cycle_id: proposal for proposal in refused}
    days = {cycle_id: queries.cycle_of(proposal).pack.refusal_days for cycle_id, proposal in of_cycle.items()}
    deadlines = {
        proposal.id: add_working_days(proposal.state_since, days[proposal.cycle_id], working_days)
        for proposal in refused
    }
    return outage_extensions.ends_of(deadlines)


def _get_original_deadline(proposal: Proposal) -> datetime:
    """Return the referral deadline of a refused proposal before any outage extension."""
    return place_queries.due_after(proposal.state_since, queries.cycle_of(proposal).pack.refusal_days)


def _list_moderator_ids(proposal: Proposal, now: datetime) -> list[int]:
    return [holder.person_id for holder in people_queries.holders(proposal.path, now, ("moderator",))]


def decide_finally(by: Actor, proposal: Proposal, ruling: Ruling, now: datetime) -> Decision:
    """Record and return the district's final decision on a referred proposal (P14)."""
    permit(by, "proposal.decide_finally", proposal.place_id, proposal.path)
    require(proposal.state == "reconsidering", WRONG_STATE)
    require((proposal.id, by.id) not in list_acting_deciders([proposal]), leave_rules.OWN_DECISION)
    # a notice since set aside does not block
    if db.session.scalar(select(log_queries.holding("D3", proposal.id))):
        require_gate(proposal.ref, "D3", now)
    _require_not_held(proposal)
    _require_valid_ruling(by, proposal, ruling)
    row = _store_decision(by, proposal, ruling, now)
    template = notifications.APPROVED_BY_DISTRICT if ruling.approved else notifications.REFUSED_FINALLY
    notifications.send(
        [proposal.author_id, *seconding_queries.seconders(proposal.id)], template, proposal, now
    )
    event = proposal_hookspecs.proposal_approved if ruling.approved else proposal_hookspecs.proposal_refused
    event.emit(proposal, by, now)
    _disclose_ruling(proposal, row, APPROVED if ruling.approved else REFUSED_FINALLY, now)
    return row


def refusal_stands(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Make a refusal final after its referral deadline, or first extend that after an outage (P14)."""
    permit(by, "proposal.lapse", proposal.place_id, proposal.path)
    until = get_referral_deadline(proposal)
    require(proposal.state == "refused" and now >= until, rules.NOT_YET_OVERDUE, until=until)
    require(not due_queries.get_office_referral_deadlines([proposal.id]), WRONG_STATE)
    undecided = proposal in page_queries.refused(proposal.place_id)
    if undecided and (
        extended := outage_deadlines.later_end(proposal.state_since, _get_original_deadline(proposal), now)
    ):
        audit_trail.write_audit_entry(by, "proposal.extend", proposal.ref, now, until=extended.isoformat())
        recipients = [proposal.author_id, *_list_moderator_ids(proposal, now)]
        notifications.send(recipients, notifications.ASK_LONGER, proposal, now, until=extended)
        return
    transition_proposal(proposal, "lapse", by=by, at=now)
    notifications.send([proposal.author_id], notifications.REFUSED_FINALLY, proposal, now)
    proposal_hookspecs.proposal_refused.emit(proposal, by, now)
    sentence = build_message(ASK_LAPSED, code=proposal.code, title=proposal.title)
    _disclose_proposal("proposal.refused_finally", sentence, proposal, now, {})


def hashes(proposal: Proposal) -> list[bytes | None]:
    """Return the hashes that must match: current text, D2, D3 and any ballot; None for no notice."""
    chain = [
        queries.text_hash(proposal.id, proposal.version),
        queries.hash_in_notice(proposal.id, "D2"),
        queries.hash_in_notice(proposal.id, "D3"),
    ]
    if proposal_hookspecs.get_voted_text_hash.is_implemented():
        voted: bytes | None = proposal_hookspecs.get_voted_text_hash(proposal.id)
        chain += [voted] if voted is not None else []
    return chain


def _require_not_held(proposal: Proposal) -> None:
    """Raise `Refused` while the proposal is held.

    An open D1 or D2 objection or a disputed meeting blocks, as upholding it later would do nothing.
    """
    open_count = log_queries.open_objections(proposal.id, "D1") + log_queries.open_objections(
        proposal.id, "D2"
    )
    require(open_count == 0, HELD, open=open_count)
    disputed = select(Proposal.id).where(Proposal.id == proposal.id, notice_queries.is_vote_disputed())
    require(db.session.scalar(disputed) is None, _VOTE_DISPUTED)


def _require_valid_ruling(by: Actor, proposal: Proposal, ruling: Ruling) -> None:
    """Raise `Refused` unless the ruling is valid.

    It must be complete and impartial, with the text unchanged and the approval conditions met.
    """
    require_no_interest(by, proposal)
    require(ruling.meeting_number.strip() or sole_community.get().standalone, rules.MEETING_NEEDED)
    require(ruling.approved or ruling.ground in LEGAL_GROUNDS, rules.GROUND_NEEDED)
    require(ruling.approved or ruling.reason.strip(), rules.REASON_NEEDED)
    require(not (ruling.approved and queries.never_rewritten(proposal.id)), rules.NEVER_REWRITTEN)
    require(not (ruling.approved and proposal_hookspecs.check_vote_reversed(proposal.id)), _VOTE_REVERSED)
    require(rules.same_text(hashes(proposal)), rules.TEXT_CHANGED)
    require(not ruling.approved or condition_queries.risk_stands(proposal), condition_rules.RISK_UNMET)


def check_decision_day(proposal_id: int, day: date | None, entered_at: datetime) -> date:
    """Return the real day of a decision, which follows its notice, every objection and any earlier decision."""
    days = [at.astimezone(ZONE).date() for at in notice_queries.list_ends_of_holds(proposal_id, entered_at)]
    earlier = select(Decision.meeting_on).where(Decision.proposal_id == proposal_id, Decision.at < entered_at)
    today = entered_at.astimezone(ZONE).date()
    earliest = max([*days, *db.session.scalars(earlier)], default=today)
    return check_real_day(day, today, earliest, _BEFORE_NOTICE_END)


def _store_decision(by: Actor, proposal: Proposal, ruling: Ruling, now: datetime) -> Decision:
    """Store the decision under its real day, and move the proposal on."""
    row = Decision(
        proposal_id=proposal.id,
        by_id=by.id,
        at=now,
        approved=ruling.approved,
        meeting_number=ruling.meeting_number,
        meeting_on=check_decision_day(proposal.id, ruling.meeting_on, now),
        file_id=ruling.file_id,
        ground=None if ruling.approved else ruling.ground,
        reason=ruling.reason[:MOST_TEXT],
    )
    db.session.add(row)
    db.session.flush()
    facts = {"meeting": ruling.meeting_number, "ground": ruling.ground}
    transition_proposal(proposal, "approve" if ruling.approved else "refuse", by=by, at=now, **facts)
    return row


def _disclose_ruling(proposal: Proposal, decision: Decision, msgid: str, now: datetime) -> None:
    params: dict[str, object] = {"code": proposal.code, "title": proposal.title}
    meeting = {}
    if decision.meeting_number:
        params["number"] = decision.meeting_number
        meeting = {"meeting": decision.meeting_number, "meeting_on": decision.meeting_on.isoformat()}
    if decision.approved:
        params["estimate"] = (
            proposal_hookspecs.get_voted_cost(proposal.id)
            or proposal_hookspecs.get_estimated_price(proposal.id)
            or proposal.estimate
        )
    _disclose_proposal(
        f"proposal.{proposal.state}",  # approved, refused, refused_finally
        Sentence(msgid if meeting else _WITHOUT_MEETING[msgid], params),
        proposal,
        now,
        {
            "approved": decision.approved,
            "happened_on": decision.meeting_on.isoformat(),
            **meeting,
            "ground": decision.ground,
            "reason": decision.reason,
            "text_hash": queries.text_hash(proposal.id, proposal.version).hex(),
            "version": proposal.version,
        },
    )


def _disclose_proposal(
    kind: str, sentence: Sentence, proposal: Proposal, now: datetime, facts: dict[str, object]
) -> None:
    disclose_about(
        proposal,
        kind,
        sentence,
        at=now,
        facts={"proposal": proposal.code, **facts},
    )
