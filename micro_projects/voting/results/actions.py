"""Adopt or void a round, record the council's own funding votes, and post the result notice D3 (P12, P13)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.deliberation.council.motions.queries import decided_in_office, find_reduction
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.disclosure.notices.voiding import review_notices
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal.machine import MACHINE as PROPOSAL
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import disclose_not_voted_again, transition_each
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.voting.reconciliation import rules as reconciliation_rules
from micro_projects.voting.results import files
from micro_projects.voting.results.roll_changes import load_roll_changes
from micro_projects.voting.rounds import enrolment, queries, rules, void_queries
from micro_projects.voting.rounds.actions import disclose_step, drop_sealed, few_voted, fix_roots, roots
from micro_projects.voting.rounds.households import IN_HOUSEHOLDS
from micro_projects.voting.rounds.models import Allocation, Round, VoidRequest
from micro_projects.voting.rounds.rules import MACHINE
from micro_projects.voting.samples.check_queries import allows_adoption, find_check
from micro_projects.voting.samples.disowned import remind_reviewers
from micro_projects.voting.samples.rules import CHECK_AWAITED, ONLY_REPEAT, REST_DECIDED_BY
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.voting.decryption import actions as decryption_actions
lazy from micro_projects.voting.exclusive_groups import queries as exclusive_group_queries
lazy from micro_projects.voting.freezing.queries import (
    filter_on_live_ballot,
    lacks_money,
    never_rewritten,
    roll_until,
)
lazy from micro_projects.voting.reconciliation import queries as reconciliation_queries
lazy from micro_projects.voting.rounds import announcements, notifications
lazy from micro_projects.voting.rounds.roots import Roots

ADOPTED = N_("议事会确认了%(round)s的结果：%(winners)d个项目入选，共%(spent)s。")
ADOPTED_BY_OFFICE = N_(
    "议事会应到不足五人，由街道代为确认了%(round)s的结果：%(winners)d个项目入选，共%(spent)s。"
)
_WITH_REST = {
    "residents": N_("%(result)s因有选票存疑，其余%(n)d个项目将重新表决。"),
    "council": N_("%(result)s因再次有选票存疑，其余%(n)d个项目不再由居民投票，改由议事会记名逐项表决。"),
}
RESOLVED = N_("议事会对%(round)s的项目逐项表决完毕：%(winners)d个项目入选，共%(spent)s。")
RESOLVED_WITH_OFFICE = N_(
    "%(round)s的项目逐项决定完毕，扣除回避后应到不足五人的由街道代为决定：%(winners)d个项目入选，共%(spent)s。"
)
VOIDED = N_("%(round)s作废：%(ground)s。有关提案回到待投票状态，30天内重新投票。")
NONE_LEFT = N_("%(round)s作废以后，等着重新表决的提案因异议成立都不能审定，不再重新表决。")
VOIDED_IN_PART = N_(
    "%(round)s作废：%(ground)s。已经审定或者顺延的提案不变，被它们排除的互斥提案不再表决；"
    "其余提案回到待投票状态，30天内重新投票。"
)
VOIDED_IN_DOUBT = N_(
    "%(round)s作废：%(ground)s。已经审定或者顺延的提案不变，被它们排除的互斥提案不再表决；"
    "剩下的钱不够办其余提案中的任何一件，是否重新表决，另行公开。"
)
VOIDED_FOR_GOOD = N_("%(round)s作废：%(ground)s。已经审定或者顺延的提案不变，没有提案回到待投票状态。")
WITHOUT_VOTE = {
    VOIDED: N_("%(round)s作废：%(ground)s。有关提案回到待表决状态，30天内重新表决。"),
    VOIDED_IN_PART: N_(
        "%(round)s作废：%(ground)s。已经审定或者顺延的提案不变，被它们排除的互斥提案不再表决；"
        "其余提案回到待表决状态，30天内重新表决。"
    ),
    VOIDED_FOR_GOOD: N_("%(round)s作废：%(ground)s。已经审定或者顺延的提案不变，没有提案回到待表决状态。"),
}
"""Wordings to use instead when the cycle rules have the council decide."""
NOT_AGAIN = N_("%(voided)s%(codes)s不再表决：异议成立以后文本没有修改，不能审定。")
VOID_ROOTS = N_("%(round)s作废前收到的选票和名册登记的指纹已公布；选票不开启，随即销毁。")
RESULT = N_(
    "居民投票选出%(winners)d个项目，共%(spent)s，预算%(budget)s；收到选票%(ballots)d张，名册%(roll)d人，投票编号%(round)s。"
    "对结果有异议的，可以在公示期内提出。"
)
RESULT_COUNCIL = N_(
    "居民议事会逐项表决，选出%(winners)d个项目，共%(spent)s，本轮预留%(budget)s，投票编号%(round)s。"
    "对结果有异议的，可以在公示期内提出。"
)
RESULT_WITH_OFFICE = N_(
    "项目逐项决定完毕，其中%(few)d个扣除回避后应到不足五人，由街道代为决定；"
    "选出%(winners)d个项目，共%(spent)s，本轮预留%(budget)s，投票编号%(round)s。"
    "对结果有异议的，可以在公示期内提出。"
)


def adopt(by: Actor, round_: Round, now: datetime) -> None:
    """Adopt and publish the round's result after the council's motion carried (P12).

    If the vote check doubts a winner, only the safe ones are adopted, and the other proposals return to the ballot.
    Raises `Refused` if a count difference could change a winner or went unexplained, or unless the vote check
    allows it.
    """
    require(not reconciliation_queries.could_change(round_), reconciliation_rules.COULD_CHANGE)
    require(not reconciliation_queries.was_overdue(round_.id), reconciliation_rules.ONLY_VOID)
    require(reconciliation_queries.may_be_adopted(round_), reconciliation_rules.NOT_SETTLED)
    check = find_check(round_)
    require(allows_adoption(check), ONLY_REPEAT if check and check.outcome else CHECK_AWAITED)
    assert check is not None and check.outcome is not None
    audit_trail.apply_transition(round_, MACHINE, "adopt", by=by, at=now)
    round_.rest_decided_by = REST_DECIDED_BY.get(check.outcome)
    by_office = decided_in_office("result.adopt", [round_.id], now)
    _publish_adoption(by, round_, ADOPTED_BY_OFFICE if by_office else ADOPTED, now)
    if round_.rest_decided_by:
        _return_rest_to_ballot(by, round_, now)


def _return_rest_to_ballot(by: Actor, round_: Round, now: datetime) -> None:
    """Return the doubted winners together with the losers, so that nobody simply moves up."""
    codes = queries.list_voted_again(queries.result(round_.id))
    proposals = [
        proposal
        for proposal in queries.proposals_of(round_.id)
        if proposal.code in codes and PROPOSAL.can(proposal.state, "void")
    ]
    transition_each(proposals, "void", by=by, at=now, round=round_.code)
    owing_rewrite = never_rewritten([proposal.id for proposal in proposals])
    if unrewritten := [proposal for proposal in proposals if proposal.id in owing_rewrite]:
        _mark_not_funded(by, unrewritten, now)
        disclose_not_voted_again(unrewritten, now)
    notifications.announce_rest(
        [proposal for proposal in proposals if proposal.state == "on_ballot"], round_, now
    )
    remind_reviewers(round_, now)


def _publish_adoption(by: Actor, round_: Round, msgid: str, now: datetime) -> None:
    winners, spent = _total_funded_projects(round_)
    message = build_message(msgid, round=round_.code, winners=winners, spent=spent)
    facts = {"round": round_.code, "winners": winners, "spent": spent.fen}
    if round_.rest_decided_by:
        voted_again = queries.list_voted_again(queries.result(round_.id))
        message = build_message(_WITH_REST[round_.rest_decided_by], result=message, n=len(voted_again))
        facts["voted_again"] = voted_again
    if check := find_check(round_):
        facts["vote_check"] = check.outcome
    disclose_about(round_, "round.adopted", message, at=now, facts=facts)
    voting_hookspecs.result_adopted.emit(round_, by, now)


def _total_funded_projects(round_: Round) -> tuple[int, Money]:
    funded = [line for line in queries.result(round_.id) if line.wins]
    return len(funded), Money.sum(line.cost for line in funded)


# The council decides instead of the residents


def resolve_one(by: Actor, proposal_id: int, carried: bool, now: datetime) -> None:
    """Record the council's vote on one proposal.

    The last vote adopts the round. A carried proposal is funded if it fits and its group is free.
    """
    row = queries.on_ballot_of(proposal_id)
    require(row is not None, rules.NO_ROUND)
    assert row is not None
    line = row[0].project
    round_ = row[1]
    require(MACHINE.can(round_.state, "resolve") and round_.resolve_by == "council", rules.NOT_COUNTED)
    lines = queries.result(round_.id)
    _, spent = _total_funded_projects(round_)
    decided_count = sum(other.allocation is not None for other in lines)
    taken_groups = {
        other.project.exclusive_group for other in lines if other.allocation and other.allocation.funded
    }
    excluded = bool(line.exclusive_group) and line.exclusive_group in taken_groups
    reduction = find_reduction(proposal_id) if carried else None
    reduced_to = Money(reduction.fen) if reduction else None
    funded = carried and not excluded and spent + (reduced_to or line.cost) <= round_.budget
    db.session.add(
        Allocation(
            project_id=line.id, place=decided_count + 1, funded=funded, explanation="", reduced_to=reduced_to
        )
    )
    db.session.flush()
    decryption_actions.resolve(by, proposal_id, funded, round_, now)
    if decided_count + 1 == len(lines):
        enrolment.finish(round_)
        audit_trail.apply_transition(round_, MACHINE, "resolve", by=by, at=now)
        _publish_adoption(
            by, round_, RESOLVED_WITH_OFFICE if _count_decided_by_office(round_) else RESOLVED, now
        )


def _count_decided_by_office(round_: Round) -> int:
    """Count the round's projects that the sub-district decided because too few council members were eligible."""
    ids = [line.project.proposal_id for line in queries.result(round_.id) if line.project.proposal_id]
    return decided_in_office("proposal.resolve", ids, entries_of(round_.ref)[0].issued_at)


# Voiding


def ask_void(by: Actor, round_: Round, ground: str, reason: str, now: datetime) -> VoidRequest:
    """File a motion to void the round on a procedural ground."""
    permit(by, "round.ask_void", round_.place_id, round_.path)
    require(ground in rules.CITABLE_GROUNDS, rules.UNKNOWN_GROUND)
    require(round_.state in rules.RUNNING and not round_.imported, rules.ROUND_OVER)
    require(void_queries.open_void_request(round_.id) is None, rules.ALREADY_ASKED)
    request = VoidRequest(round_id=round_.id, ground=ground, reason=reason, by_id=by.id, at=now)
    db.session.add(request)
    audit_trail.write_audit_entry(by, "round.ask_void", round_.ref, now, ground=ground)
    return request


def consent_void(by: Actor, round_: Round, request: VoidRequest, now: datetime) -> None:
    """Record the district's consent to voiding a second round in the same cycle."""
    permit(by, "round.consent_void", round_.place_id, round_.path)
    require(request.carried is None, rules.NO_VOID_REQUEST)
    require(request.consented_at is None, rules.CONSENTED)
    request.consented_by = by.id
    request.consented_at = now
    audit_trail.write_audit_entry(by, "round.consent_void", round_.ref, now, ground=request.ground)


def void_decided(by: Actor, round_: Round, carried: bool, now: datetime) -> None:
    """Void the round if the motion carried.

    Once the result is adopted, no motion can void the round; only an objection against D3 can.
    """
    require(round_.state in rules.RUNNING, rules.ROUND_OVER)
    request = void_queries.open_void_request(round_.id)
    require(request is not None, rules.UNKNOWN_GROUND)
    assert request is not None
    is_second_void = void_queries.voided_before(round_.cycle_id) > 0
    require(not (carried and is_second_void) or request.consented_at is not None, rules.NEEDS_CONSENT)
    request.carried = carried
    request.decided_at = now
    db.session.flush()
    if carried:
        void(by, round_, request.ground, now)


def void(by: Actor, round_: Round, ground: str, now: datetime) -> None:
    """Void a round and return its proposals to the ballot (P12, or an upheld D3 objection). No sealed ballot is
    decrypted.

    Proposals that the sub-district has decided stay as they are, as do those they exclude. If many voted, the
    scheduler continues with `fix_void` and then deletes the sealed ballots and the key.
    """
    enrolment.finish(round_)
    has_few_ballots = few_voted(round_)
    if has_few_ballots and lacks_roots(round_):
        fix_roots(round_)
    voting_hookspecs.round_voiding.emit(round_, by, now)
    audit_trail.apply_transition(round_, MACHINE, "void", by=by, at=now, ground=ground)
    round_.void_ground = ground
    if has_few_ballots:
        drop_sealed(round_)
    outcome, unrewritten = _return_proposals_to_ballot(by, round_, now)
    announcements.voided(round_, outcome in (VOIDED, VOIDED_IN_PART), now)
    if until := roll_until(round_):
        notifications.put_roll_right(round_, until, now)
    msgid = WITHOUT_VOTE.get(outcome, outcome) if round_.without_vote else outcome
    message = build_message(msgid, round=round_.code, ground=rules.GROUNDS.get(ground, ground))
    if unrewritten:
        message = build_message(
            NOT_AGAIN, voided=message, codes=", ".join(proposal.code for proposal in unrewritten)
        )
    facts = {"round": round_.code, "ground": ground} | (roots(round_) if round_.sealed_root else {})
    disclose_about(round_, "round.voided", message, at=now, facts=facts)
    if unrewritten:
        disclose_not_voted_again(unrewritten, now)
    review_notices([round_.id], now)
    voting_hookspecs.round_voided.emit(round_, by, now)


def _return_proposals_to_ballot(by: Actor, round_: Round, now: datetime) -> tuple[str, list[Proposal]]:
    """Return a void round's proposals to the ballot.

    Return the log entry's message id, and the proposals ended because they cannot be approved.
    """
    proposals = queries.list_own_proposals(round_.id)
    excluded = exclusive_group_queries.excluded(
        [candidate.id for candidate in proposals if candidate.state == "not_funded"]
    )
    to_return = [
        candidate
        for candidate in proposals
        if PROPOSAL.can(candidate.state, "void") and candidate.id not in excluded
    ]
    owing_rewrite = never_rewritten([candidate.id for candidate in proposals])
    with batch_notifications():
        transition_each(to_return, "void", by=by, at=now, round=round_.code)
        unrewritten = [
            candidate
            for candidate in proposals
            if candidate.state == "on_ballot" and candidate.id in owing_rewrite
        ]
        _mark_not_funded(by, unrewritten, now)
        returned_count = sum(candidate.state == "on_ballot" for candidate in proposals)
        may_lack_money = returned_count > 0 and lacks_money(round_)
        for proposal in proposals:
            if proposal.state == "on_ballot":
                notifications.again(proposal, round_, now, in_doubt=may_lack_money)
            elif proposal.id in excluded:
                notifications.excluded(proposal, now)
    if not returned_count:
        return VOIDED_FOR_GOOD, unrewritten
    all_returned = returned_count + len(unrewritten) == len(proposals)
    return VOIDED_IN_DOUBT if may_lack_money else VOIDED if all_returned else VOIDED_IN_PART, unrewritten


def not_approvable(proposals: Sequence[Proposal], by: Actor, now: datetime) -> None:
    """End disqualified proposals awaiting a repeat round, and call it off if no proposal is left."""
    on_live_ballot = filter_on_live_ballot([proposal.id for proposal in proposals])
    if waiting := [proposal for proposal in proposals if proposal.id not in on_live_ballot]:
        _mark_not_funded(by, waiting, now)
        disclose_not_voted_again(waiting, now)
        assert waiting[0].cycle_id is not None
        last_round = queries.list_by_procedure(waiting[0].cycle_id, waiting[0].simplified)[-1]
        if last_round.needs_repeat and all(
            proposal.state != "on_ballot" for proposal in queries.proposals_of(last_round.id)
        ):
            msgid = NONE_LEFT if last_round.state == "void" else rules.REST_NOT_REPEATED
            message = build_message(msgid, round=last_round.code)
            disclose_about(last_round, rules.NOT_REPEATED, message, at=now, facts={"round": last_round.code})
            announcements.not_repeated(last_round, now)


def _mark_not_funded(by: Actor, unrewritten: Sequence[Proposal], now: datetime) -> None:
    """Mark proposals as not funded.

    These proposals were never rewritten after an upheld objection; their authors are notified.
    """
    with batch_notifications():
        transition_each(unrewritten, "not_fund", by=by, at=now, holder=rules.COUNT)
        for proposal in unrewritten:
            notifications.not_rewritten(proposal, now)


def lacks_roots(round_: Round) -> bool:
    """Return whether residents could vote and the round's Merkle roots are not yet stored."""
    return round_.public_key is not None and round_.sealed_root is None


def fix_void(by: Actor, round_: Round, now: datetime, ahead: Roots | None = None) -> None:
    """Store and publish the Merkle roots of a round voided with too many ballots to do so at once."""
    permit(by, "round.run", round_.place_id, round_.path)
    require(round_.state == "void" and lacks_roots(round_), rules.NOT_ROUND_YET)
    fix_roots(round_, ahead)
    audit_trail.write_audit_entry(by, "round.fix_void", round_.ref, now)
    disclose_step(round_, "round.void_roots", VOID_ROOTS, now, roots(round_))


# Result notice (D3)


def post_result(
    by: Actor,
    round_: Round,
    now: datetime,
    attachments: files.Attachments | None = None,
    supersedes: Notice | None = None,
    reason_code: str | None = None,
) -> Notice:
    """Post the result notice D3 with explanations, turnout and, if there are enough, the cast-vote records (P13).

    `attachments` may be precomputed by `files.attachments`, since an adopted round no longer changes.
    """
    assert round_.cycle_id is not None
    owner = db.session.get_one(SubjectRow, round_.cycle_id)
    lines = queries.result(round_.id)
    with_office = round_.resolve_by == "council" and _count_decided_by_office(round_) > 0
    announcements.result(round_, _total_funded_projects(round_)[0], now, with_office=with_office)
    subjects = [round_.ref] + [
        Subject("proposal", line.project.proposal_id) for line in lines if line.project.proposal_id
    ]
    answer = upheld_answer(supersedes.id, round_.id) if supersedes else None
    return notice_actions.post_notice(
        by,
        "D3",
        owner,
        subjects,
        _build_result_message(round_),
        now,
        facts=_build_result_facts(round_, lines) | ({"correction": mark_user_text(answer)} if answer else {}),
        attachments=files.attachments(round_) if attachments is None else attachments,
        supersedes=supersedes,
        reason_code=reason_code,
        simplified=round_.simplified,
    )


def _build_result_message(round_: Round) -> Sentence:
    winners, spent = _total_funded_projects(round_)
    facts: dict[str, Any] = {
        "round": round_.code,
        "winners": winners,
        "spent": spent,
        "budget": round_.budget,
    }
    if round_.ballots is None:
        decided_by_office = _count_decided_by_office(round_)
        return (
            build_message(RESULT_WITH_OFFICE, **facts, few=decided_by_office)
            if decided_by_office
            else build_message(RESULT_COUNCIL, **facts)
        )
    msgid = IN_HOUSEHOLDS[RESULT] if round_.unit == "household" else RESULT
    message = build_message(msgid, **facts, ballots=round_.ballots + round_.invalid, roll=round_.roll_size)
    if round_.rest_decided_by:
        voted_again = queries.list_voted_again(queries.result(round_.id))
        return build_message(_WITH_REST[round_.rest_decided_by], result=message, n=len(voted_again))
    return message


def _build_result_facts(round_: Round, lines: Sequence[queries.ResultRow]) -> dict[str, Any]:
    discrepancies = reconciliation_rules.differing(reconciliation_queries.account(round_.id))
    rule = {"rule": round_.rule} | ({"rule_by": "points"} if round_.in_points else {})
    if (check := find_check(round_)) and check.outcome:
        rule["vote_check"] = check.outcome
    vote_facts = {} if round_.ballots is None else rule | _build_roll_facts(round_)
    voted_again = queries.list_voted_again(lines)
    return vote_facts | {
        "differences": [reconciliation_rules.figures(line) for line in discrepancies],
        "round": round_.code,
        "frozen_hash": round_.frozen_hash.hex(),
        "resolve_by": round_.resolve_by,
        "budget": round_.budget.fen,
        "ballots": round_.ballots,
        "invalid": round_.invalid,
        "roll": round_.roll_size,
        "turnout": queries.turnout(round_.id),
        "least": round_.least,
        "projects": [
            {
                "code": line.project.code,
                "cost": line.cost.fen,
                "funded": line.wins,
                "text_hash": line.project.text_hash.hex() if line.project.text_hash else None,
                "title": mark_user_text(line.project.current_title),
                "votes": line.tally.votes if line.tally else None,
            }
            | ({"score": int(line.tally.score)} if line.tally and round_.in_points else {})
            | ({"is_voted_again": True} if line.project.code in voted_again else {})
            | _build_reduction_facts(line)
            for line in lines
        ],
    }


def _build_roll_facts(round_: Round) -> dict[str, int]:
    """Return how the roll changed before a residents' vote, and the recoveries during it."""
    changes = load_roll_changes(round_)
    if changes is None:
        return {}
    return {
        "roll_added": changes.added.total,
        "roll_recovered": changes.recovered,
        "roll_removed": changes.removed.total,
    }


def _build_reduction_facts(line: queries.ResultRow) -> dict[str, object]:
    """Return what a reduced project asked for and what it now buys; nothing for other projects."""
    reduction = find_reduction(line.project.proposal_id) if line.cost != line.project.cost else None
    if reduction is None:
        return {}
    return {"asked_cost": line.project.cost.fen, "reduced_scope": mark_user_text(reduction.scope)}
