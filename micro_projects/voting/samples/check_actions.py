"""The vote check: the server picks voters at closing, and a second person asks them before the result is adopted."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from secrets import SystemRandom

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.voting.rounds import households, provenance
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import enough
from micro_projects.voting.samples import actions, check_queries, queries, rules
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_ASKED = N_("%(round)s已截止，您名下的选票被抽中核查。请回答是否投过票，切勿透露投票内容。")
_TO_CHECK = N_("%(round)s已截止，请在%(until)s前向抽中的投票人核实是否本人投票。")
_OVERDUE = N_("%(round)s的投票核查已逾期，请您尽快核查。否则议事会可以确认结果，并注明未经核查。")
_CHECKED_BY = N_("%(totals)s核查人：%(name)s。")
_DENIED = N_("%(totals)s请在确认结果前查明情况，必要时提出作废动议。")


def draw_check(by: Actor, round_: Round, now: datetime) -> None:
    """Pick the voters of a round that has just closed, if its batch's rules ask for a check and residents decide."""
    permit(by, "sample.pick", round_.place_id, round_.path)
    if round_.cycle_id is None or not cycle_queries.by_id(round_.cycle_id).pack.vote_check:
        return
    voters = list(queries.fingerprints(round_.id).values())
    if not enough(len(voters), round_.roll_size, round_.min_turnout):
        return
    doubtful = provenance.list_replaced_voters(round_) | provenance.list_added_voters(round_)
    random = SystemRandom()
    picked = rules.pick_voters((doubtful, provenance.list_printed_voters(round_), voters), random)
    random.shuffle(picked)
    sample = MarkSample(round_id=round_.id, number=0, population=len(voters), size=len(picked), at=now)
    db.session.add(sample)
    db.session.flush()
    db.session.add_all(
        MarkAsked(sample_id=sample.id, rank=rank, entry_id=entry)
        for rank, entry in enumerate(picked, start=1)
    )
    audit_trail.write_audit_entry(by, "sample.pick", round_.ref, now, size=sample.size)
    message = build_message(_ASKED, round=round_.code)
    send_notification(households.people_of(round_.id, picked), message, f"/rounds/{round_.code}/asked", now)
    call_checkers(by, round_, now)


def find_overdue_time(round_: Round) -> datetime | None:
    """Return when the round's vote check is overdue; None if it has none or it is made."""
    check = check_queries.find_check(round_)
    return check.due_at if check and check.sample.reported_at is None else None


def call_checkers(by: Actor, round_: Round, now: datetime) -> None:
    """Notify those who may now make the vote check."""
    permit(by, "sample.pick", round_.place_id, round_.path)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    checkers = check_queries.find_checkers(round_, check, now)
    message = build_message(
        _TO_CHECK if now < check.due_at else _OVERDUE, round=round_.code, until=check.due_at
    )
    people = _list_holders(round_, checkers.roles, now) - checkers.admitters - checkers.doubted
    send_notification(people, message, f"/rounds/{round_.code}/check", now)


def check_vote(by: Actor, round_: Round, answers: Mapping[int, str], now: datetime) -> None:
    """Record what the second person found for every picked voter, by rank, and publish the totals."""
    permit(by, "sample.check", round_.place_id, round_.path)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    require(check.sample.reported_at is None, rules.REPORTED)
    role = check_queries.require_checker(by, round_, check, now)
    for row in check.rows:
        actions.record_answer(by, round_, check.sample, row, answers.get(row.rank, ""), now)
    check.sample.by_id = by.id
    totals = actions.publish_totals(by, round_, check.sample, now, role)
    # Colleagues are told even of a clean check, so that nobody makes it in their place unnoticed.
    roles = list(rules.CHECKERS)
    message = build_message(_CHECKED_BY, totals=totals, name=by.name)
    if check.totals["denied"]:
        roles += ("moderator", "council_member", "auditor")
        message = build_message(_DENIED, totals=message)
    send_notification(_list_holders(round_, roles, now) - {by.id}, message, f"/rounds/{round_.code}", now)


def _list_holders(round_: Round, roles: Sequence[str], now: datetime) -> set[int]:
    return {holder.person_id for holder in people_queries.holders(round_.path, now, roles)}
