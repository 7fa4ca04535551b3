"""Where a round's vote check stands, and who may take each of its calls."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import find_doubted
from micro_projects.community.people.leave.queries import find_available
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting import doubt
from micro_projects.voting.counting.calls import count_calls
from micro_projects.voting.rounds import provenance, queries
from micro_projects.voting.rounds.frozen_flats import find_involved
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.voting.rounds.restore_losses import HAS_LOSS, list_losses
from micro_projects.voting.samples import rules
from micro_projects.voting.samples.check_models import VoteCall, VoteCheck
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.web.i18n.messages import Sentence, build_message

_DISPUTED = N_("居民反映名下选票不实，已查实%(n)d件。")
_DENIED_IN_SAMPLES = N_("其他抽查发现%(n)d张选票被否认或查无此人。")


def find_check(round_: Round) -> VoteCheck | None:
    """Return the round's vote check; None until it is drawn, and if the council decides."""
    return (
        db.session.get(VoteCheck, round_.id) if round_.ballots is not None and not round_.imported else None
    )


def list_calls(check: VoteCheck) -> list[VoteCall]:
    """Return the drawn voters who are on the list by now."""
    calls: list[VoteCall] = []
    while True:
        unconfirmed = sum(call.answer not in (None, "yes") for call in calls)
        needed = count_calls(check.population, check.margin, unconfirmed)
        if needed == len(calls):
            return calls
        calls = check.drawn[:needed]


def list_open_calls(check: VoteCheck) -> list[VoteCall]:
    """Return the voters who have not been asked, and those whom the reviewer has yet to follow up."""
    calls = list_calls(check)
    retries = _needs_retries(check, calls)
    return [
        call
        for call in (*calls, *list_other_calls(check))
        if call.answer is None
        or (call.reviewer_id is None and call.answer in rules.DENIALS)
        # Without `answered_at`, nobody was allowed to ask.
        or (
            call.reviewer_id is None
            and call.answer == "unreached"
            and call.answered_at
            and retries
            and call in calls
        )
    ]


def list_other_calls(check: VoteCheck) -> list[VoteCall]:
    """Return the voters who are asked only because they said "I have not voted"."""
    return [call for call in check.drawn[len(list_calls(check)) :] if call.came_forward]


def _needs_retries(check: VoteCheck, calls: Sequence[VoteCall]) -> bool:
    """Return whether the list is answered, and its unreached voters would count as doubt."""
    if check.rule is None or any(call.answer is None for call in calls):
        return False
    standing = [_get_final_answer(call) for call in calls if call.is_upheld is not False]
    denials = sum(answer in rules.DENIALS for answer in standing)
    return doubt.is_mostly_unconfirmed(len(calls), denials, standing.count("unreached"))


def _get_final_answer(call: VoteCall) -> str | None:
    """Return what the voter said, to the caller or else to the reviewer."""
    if call.answer == "unreached" and call.is_upheld is not None:
        return "no" if call.is_upheld else "yes"
    return call.answer


def count_answers(check: VoteCheck) -> dict[str, int]:
    """Return the totals as they are published."""
    calls = list_calls(check)
    answers = Counter(map(_get_final_answer, calls))
    totals = {
        "asked": len(calls),
        "confirmed": answers["yes"],
        "denied": sum(answers[denial] for denial in rules.DENIALS),
        "unreached": answers["unreached"],
        "denials_upheld": sum(bool(call.is_upheld) for call in calls),
    }
    if check.rule is None:
        return totals
    others = list_other_calls(check)
    return totals | {
        "confirmed_later": answers["yes"] - sum(call.answer == "yes" for call in calls),
        "others_asked": len(others),
        "others_upheld": sum(bool(call.is_upheld) for call in others),
    }


def compute_doubt(check: VoteCheck) -> int:
    totals = count_answers(check)
    return doubt.compute_doubt(
        check.population,
        totals["asked"],
        totals["denials_upheld"],
        totals["unreached"],
        totals["others_upheld"],
    )


def has_earlier_doubt(round_: Round) -> bool:
    """Return whether false ballots have already cost an earlier vote on these proposals a winner."""
    assert round_.cycle_id is not None
    earlier = [
        other
        for other in queries.list_by_procedure(round_.cycle_id, round_.simplified)
        if other.id < round_.id
    ]
    return any(check and check.outcome in rules.FOUND_FALSE_BALLOTS for check in map(find_check, earlier))


def allows_adoption(check: VoteCheck | None) -> bool:
    """Return whether the check is reported, and does not void the round."""
    return check is not None and check.outcome not in (None, "repeat")


def forces_repeat(round_: Round) -> bool:
    """Return whether the round's check leaves the council only a repeat."""
    check = find_check(round_)
    return check is not None and check.outcome == "repeat"


def compute_due_time(check: VoteCheck, call: VoteCall) -> datetime:
    """Return when others may step in for whoever is to ask, or to follow up."""
    return place_queries.due_after(get_waiting_time(check, call), rules.CHECK_DAYS)


def get_waiting_time(check: VoteCheck, call: VoteCall) -> datetime:
    """Return since when an open call has waited. Unreached voters are tried again after the last first answer."""
    answered = list_calls(check) if call.answer == "unreached" else [call]
    return max(other.answered_at or check.at for other in answered)


def map_barred(round_: Round, voter_ids: Collection[int]) -> dict[int, set[int]]:
    """Return who may not ask each voter: whoever had a hand in that ballot, and the authors and their households."""
    authors = find_involved(round_.id)
    return {
        voter: involved | authors for voter, involved in provenance.map_involved(round_, voter_ids).items()
    }


def load_checkers(round_: Round, now: datetime) -> rules.Checkers:
    """Return the office holders who can take part in a check today."""
    roles: dict[int, set[str]] = {}
    for holder in people_queries.holders(round_.path, now, rules.CHECKER_ROLES):
        roles.setdefault(holder.person_id, set()).add(holder.role)
    return rules.Checkers(roles, find_available(roles, now), find_doubted(roles, now))


def find_takers(round_: Round, check: VoteCheck, now: datetime) -> dict[VoteCall, set[int]]:
    """Return who may now make, or follow up, each open call."""
    calls = list_open_calls(check) if round_.state == "counted" else []
    if not calls:
        return {}
    checkers = load_checkers(round_, now)
    barred = map_barred(round_, [call.entry_id for call in calls])
    deadlines = {get_waiting_time(check, call): call for call in calls}
    overdue = {since for since, call in deadlines.items() if compute_due_time(check, call) <= now}
    return {
        call: (checkers.find_reviewers if call.answer else checkers.find_callers)(
            call.caller_id, barred[call.entry_id], get_waiting_time(check, call) in overdue
        )
        for call in calls
    }


def list_doubts(round_: Round) -> list[Sentence]:
    """Return what else speaks against a closed vote: upheld disputes of its ballots, denials in other samples, and
    what a restore lost.
    """
    if round_.mark_root is None or round_.resolve_by != "residents":
        return []
    disputes = select(func.count()).join_from(
        OwnDispute, Notification, Notification.id == OwnDispute.letter_id
    )
    disputes = disputes.where(OwnDispute.place_id == round_.place_id, OwnDispute.outcome == "upheld")
    disputes = disputes.where(Notification.facts.contains(f'"{round_.code}"'))
    denials = select(func.count(MarkAsked.entry_id.distinct())).join(MarkSample)
    denials = denials.where(MarkSample.round_id == round_.id, MarkAsked.answer.in_(rules.DENIALS))
    denials = denials.where(MarkSample.reported_at.is_not(None) | MarkSample.lot_id.is_(None))
    query = select(HAS_LOSS, disputes.scalar_subquery(), denials.scalar_subquery())
    has_loss, *counts = db.session.execute(query.select_from(Round).where(Round.id == round_.id)).one()
    msgids = (_DISPUTED, _DENIED_IN_SAMPLES)
    doubts = [build_message(msgid, n=count) for msgid, count in zip(msgids, counts, strict=True) if count]
    return doubts + list_losses(round_) if has_loss else doubts


def list_adopted_votes(proposal_ids: Collection[int]) -> Sequence[Round]:
    """Return the adopted residents' votes on these proposals."""
    voted_on = select(RoundProject.round_id).where(RoundProject.proposal_id.in_(proposal_ids))
    query = select(Round).where(
        Round.id.in_(voted_on), Round.state == "adopted", Round.resolve_by == "residents"
    )
    return db.session.scalars(query.order_by(Round.id)).all()
