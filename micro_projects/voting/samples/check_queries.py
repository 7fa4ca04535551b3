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
from micro_projects.voting.counting.calls import count_calls
from micro_projects.voting.rounds import provenance
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.voting.samples import rules
from micro_projects.voting.samples.check_models import VoteCall, VoteCheck
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.web.i18n.messages import Sentence, build_message

_WITH_MISSING = N_("有%(n)d人声明没有投过票，已从票差中扣减。%(findings)s")
_DISPUTED = N_("居民反映名下选票不实，已查实%(n)d件。")
_DENIED_IN_SAMPLES = N_("其他抽查发现%(n)d张选票被否认或查无此人。")


def find_check(round_: Round) -> VoteCheck | None:
    """Return the round's vote check; None until it is drawn, and if the council decides."""
    return (
        db.session.get(VoteCheck, round_.id) if round_.ballots is not None and not round_.imported else None
    )


def list_calls(check: VoteCheck) -> list[VoteCall]:
    """Return the voters who are on the list by now."""
    calls: list[VoteCall] = []
    while True:
        unconfirmed = sum(call.answer not in (None, "yes") for call in calls)
        needed = count_calls(check.population, check.margin, unconfirmed)
        if needed == len(calls):
            return calls
        calls = check.drawn[:needed]


def list_open_calls(check: VoteCheck) -> list[VoteCall]:
    """Return the listed voters who have not been asked, or whose denial has not been followed up."""
    return [
        call
        for call in list_calls(check)
        if call.answer is None or (call.answer in rules.DENIALS and call.is_upheld is None)
    ]


def count_answers(check: VoteCheck) -> dict[str, int]:
    """Return the totals as they are published."""
    calls = list_calls(check)
    answers = Counter(call.answer for call in calls)
    return {
        "asked": len(calls),
        "confirmed": answers["yes"],
        "denied": sum(answers[denial] for denial in rules.DENIALS),
        "unreached": answers["unreached"],
        "denials_upheld": sum(bool(call.is_upheld) for call in calls),
    }


def describe_findings(check: VoteCheck) -> Sentence:
    """Return what a reported check found and proves, for the log, the motion and the pages."""
    assert check.outcome is not None
    safe = (check.safe_winners or "").split()
    totals = build_message(rules.TOTALS, **count_answers(check))
    findings = build_message(
        rules.FINDINGS[check.outcome] if check.drawn or check.outcome != "proven" else rules.NOBODY_ASKED,
        totals=totals,
        population=check.population,
        margin=check.margin,
        most_false=check.most_false,
        safe=build_message(rules.SAFE, codes=", ".join(safe)) if safe else build_message(rules.NONE_SAFE),
    )
    missing = check.missing_ballots
    return build_message(_WITH_MISSING, n=missing, findings=findings) if missing else findings


def allows_adoption(check: VoteCheck | None) -> bool:
    """Return whether the check is reported, and does not force a repeat."""
    return check is not None and check.outcome in ("proven", "unproven")


def forces_repeat(round_: Round) -> bool:
    """Return whether the round's check leaves the council only a repeat."""
    check = find_check(round_)
    return check is not None and check.outcome == "repeat"


def compute_due_time(check: VoteCheck, call: VoteCall) -> datetime:
    """Return when others may step in for whoever is to ask, or to follow up."""
    return place_queries.due_after(call.answered_at or check.at, rules.CHECK_DAYS)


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
    involved = provenance.map_involved(round_, [call.entry_id for call in calls])
    deadlines = {call.answered_at: call for call in calls}
    overdue = {since for since, call in deadlines.items() if compute_due_time(check, call) <= now}
    return {
        call: (checkers.find_reviewers if call.answer else checkers.find_callers)(
            call.caller_id, involved[call.entry_id], call.answered_at in overdue
        )
        for call in calls
    }


def list_doubts(round_: Round) -> list[Sentence]:
    """Return what else speaks against a closed vote: upheld disputes of its ballots, and denials in other samples."""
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
    counts = db.session.execute(select(disputes.scalar_subquery(), denials.scalar_subquery())).one()
    msgids = (_DISPUTED, _DENIED_IN_SAMPLES)
    return [build_message(msgid, n=count) for msgid, count in zip(msgids, counts, strict=True) if count]


def list_adopted_votes(proposal_ids: Collection[int]) -> Sequence[Round]:
    """Return the adopted residents' votes on these proposals."""
    voted_on = select(RoundProject.round_id).where(RoundProject.proposal_id.in_(proposal_ids))
    query = select(Round).where(
        Round.id.in_(voted_on), Round.state == "adopted", Round.resolve_by == "residents"
    )
    return db.session.scalars(query.order_by(Round.id)).all()
