"""Draw an audit sample of marked voters, record whether each says they voted, and publish the totals.

The draw is over the salted hashes of all roll marks. Anyone can check that these give the root published at
closing, so invented marks cannot be left out. No name is published, and no one is asked how they voted.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import independence
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.draw_population import Population
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.voting.rounds import households, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import number_due
from micro_projects.voting.samples import queries as sample_queries
from micro_projects.voting.samples import rules
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

REPORTED = N_(
    "审计员抽查%(round)s的名册登记：%(population)d人登记投过票，公开抽签问了其中%(asked)d人，%(confirmed)d人确认是本人投的，"
    "%(denied)d人说没有投过，%(unreached)d人没有联系上。没有问投了什么。"
)
REPORTED_HOMES = N_(
    "审计员抽查%(round)s的名册登记：%(population)d户登记投过票，公开抽签问了其中%(asked)d户，%(confirmed)d户确认是家里人投的，"
    "%(denied)d户说谁也没有投过，%(unreached)d户没有联系上。没有问投了什么。"
)
DENIED = N_(
    "%(round)s第%(number)s次抽查：%(denied)s人在名册上登记投过票，本人说没有投过。请查明这些登记是怎么来的。"
)
DENIED_HOMES = N_(
    "%(round)s第%(number)s次抽查：%(denied)s户在名册上登记投过票，家里说谁也没有投过。请查明这些登记是怎么来的。"
)
_CHECKED = N_(
    "%(holder)s核查了%(round)s的%(asked)d张选票：%(confirmed)d张确认属实，%(denied)d张被否认或查无此人，"
    "%(unreached)d张未能核实。未询问投票内容。"
)
ASKED = N_("经公开抽签，您被选为%(round)s的抽查对象。请回答是否投过票，切勿透露投票内容。")
ASKED_HOME = N_(
    "经公开抽签，您家被选为%(round)s的抽查对象。请与家人确认后，由一人回答是否投过票，切勿透露投票内容。"
)


def marks(round_: Round) -> Mapping[str, int] | None:
    """Return the population for an audit sample of voters: the salted hash of each who-voted record → its roll
    entry id. None before closing.

    The records are then immutable, so no lock is needed.
    """
    return Population(sample_queries.fingerprints(round_.id)) if round_.state in rules.AFTER else None


def draw(
    by: Actor, round_: Round, size: int, now: datetime, ahead: Mapping[str, int] | None = None
) -> MarkSample:
    """Create and return an audit sample of `size` people recorded as having voted, and prepare its public draw; who
    they are is known once the random number is.

    `ahead` is the population, if loaded before the transaction.
    """
    permit(by, "sample.draw", round_.place_id, round_.path)
    require(independence.audits(by, round_.path), independence.NOT_INDEPENDENT)
    require(
        round_.state in rules.AFTER and round_.mark_root is not None and not round_.imported, rules.NOT_CLOSED
    )
    population = sample_queries.fingerprints(round_.id) if ahead is None else ahead
    require(1 <= size <= len(population), rules.WRONG_SIZE, most=len(population))
    due = number_due(now, place_queries.calendar().zone)
    random_draw = random_draws.prepare(
        by,
        rules.PURPOSE,
        round_.subject,
        [],
        round_.number_source,
        number_due_at=due,
        now=now,
        codes=population,
    )
    sample = MarkSample(
        round_id=round_.id,
        number=len(sample_queries.samples(round_.id)) + 1,
        lot_id=random_draw.id,
        population=len(population),
        size=size,
        by_id=by.id,
        at=now,
        reported_at=None,
    )
    db.session.add(sample)
    db.session.flush()
    audit_trail.write_audit_entry(by, "sample.draw", round_.ref, now, size=size, lot=random_draw.code)
    return sample


def drawn(lot: RandomDraw, members: Sequence[int], by: Actor, now: datetime) -> None:
    """Record the first `size` drawn `members` as the sample's voters and ask them whether they voted."""
    sample = sample_queries.of_lot(lot.id)
    round_ = queries.by_id(sample.round_id)
    entry_ids = list(members[: sample.size])
    db.session.add_all(
        MarkAsked(sample_id=sample.id, rank=rank, entry_id=entry, answer=None, answered_at=None, by_id=None)
        for rank, entry in enumerate(entry_ids, start=1)
    )
    people = households.people_of(round_.id, entry_ids)
    send_notification(
        people,
        build_message(ASKED_HOME if round_.unit == "household" else ASKED, round=round_.code),
        f"/rounds/{round_.code}/asked",
        now,
        at_once=sample.size <= 100,  # A sample may include every voter, and SMS costs money.
    )


def answer(by: Actor, round_: Round, given: str, now: datetime) -> None:
    """Record a sampled voter's own answer ("yes" or "no") in every sample that awaits it."""
    permit(by, "sample.answer", round_.place_id, round_.path)
    require(given in ("yes", "no"), rules.UNKNOWN_ANSWER)
    own_rows = sample_queries.asked_of(round_.id, by.id)
    require(own_rows, rules.NOT_ASKED)
    unanswered = [row for row in own_rows if sample_queries.can_answer(*row[:2])]
    for sample, sampled_voter, _channel in unanswered or own_rows[:1]:
        record_answer(by, round_, sample, sampled_voter, given, now, is_online=True)


def record(by: Actor, round_: Round, number: int, rank: int, given: str, now: datetime) -> None:
    """Record what the voter at `rank` in sample `number` told the auditor, in person or by phone."""
    sample = for_auditor(by, round_, number)
    rows = {row.rank: row for row in sample_queries.asked(sample.id)}
    record_answer(by, round_, sample, require_found(rows.get(rank), rules.NO_SAMPLE), given, now)


def record_answer(
    by: Actor,
    round_: Round,
    sample: MarkSample,
    sampled_voter: MarkAsked,
    reply: str,
    now: datetime,
    *,
    is_online: bool = False,
) -> None:
    """Record an answer without a permission check; raises `Refused` if it is final or the sample is reported.

    What the asker observed overrides an online answer, except that a denial stands if they reached nobody.
    """
    require(reply in rules.ANSWERS, rules.UNKNOWN_ANSWER)
    require(sample.reported_at is None, rules.REPORTED)
    overrides = sampled_voter.is_online and not is_online
    require(overrides or sampled_voter.answer in (None, "unreached"), rules.ANSWERED)
    if (sampled_voter.answer, reply) == ("no", "unreached"):
        return
    sampled_voter.answer = reply
    sampled_voter.answered_at = now
    sampled_voter.by_id = by.id
    sampled_voter.is_online = is_online
    # The audit trail records that someone answered, not the answer.
    audit_trail.write_audit_entry(
        by, "sample.answer", round_.ref, now, sample=sample.number, rank=sampled_voter.rank
    )


def report(by: Actor, round_: Round, number: int, now: datetime) -> None:
    """Publish the totals of an auditor's sample. Raises `Refused` while any answer is missing."""
    sample = for_auditor(by, round_, number)
    require(sample.reported_at is None, rules.REPORTED)
    rows = sample_queries.asked(sample.id)
    unasked = sample.size - sum(row.answer is not None for row in rows)
    require(unasked == 0, rules.NOT_ALL_ASKED, left=unasked)
    totals = sample_queries.count_answers(rows)
    sample.reported_at = now
    audit_trail.write_audit_entry(by, "sample.report", round_.ref, now, sample=sample.number, **totals)
    facts = {"round": round_.code, "population": sample.population, **totals}
    if "no_such_adult" in totals:
        message = build_message(_CHECKED, holder=build_message(N_("审计员")), **facts)
        finding = message.chinese()
    else:
        by_household = round_.unit == "household"
        message = build_message(REPORTED_HOMES if by_household else REPORTED, **facts)
        finding = (DENIED_HOMES if by_household else DENIED) % (facts | {"number": sample.number})
    if totals["denied"]:
        voting_hookspecs.vote_denied.emit(round_.subject, finding, by, now)
    lot = db.session.get_one(RandomDraw, sample.lot_id)
    disclose_about(round_, "round.marks_sampled", message, at=now, facts=facts | {"lot": lot.code})


def for_auditor(by: Actor, round_: Round, number: int) -> MarkSample:
    """Return the round's audit sample with this number. Raises `Refused` unless `by` is an independent auditor."""
    permit(by, "sample.draw", round_.place_id, round_.path)
    require(independence.audits(by, round_.path), independence.NOT_INDEPENDENT)
    return sample_queries.sample(round_.id, number)
