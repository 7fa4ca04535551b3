"""The vote check: the server draws voters after the count, members ask them, and the reviewer follows up denials."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from datetime import datetime
from secrets import SystemRandom
from typing import Any, NamedTuple

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.voting import hookspecs
from micro_projects.voting.counting import calls, doubt
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.counting.winner_margins import compute_turnout_margin, find_margins
from micro_projects.voting.decryption.queries import load_contest
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation.rules import count_missing_and_surplus
from micro_projects.voting.rounds import provenance, queries, turnout_record
from micro_projects.voting.rounds.models import Round, WinnerMargin
from micro_projects.voting.samples import check_queries, rules
from micro_projects.voting.samples.check_models import VoteCall, VoteCheck
from micro_projects.voting.samples.disowned import end_disowned_access
from micro_projects.voting.samples.findings import describe_findings
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_TO_CHECK = N_("%(round)s已计票，有抽中的投票人需要您核实是否本人投票。核查完成后，议事会才能确认结果。")
_REPORTED = N_("%(round)s投票核查完毕。%(findings)s")
_UPHELD = N_(
    "%(round)s的投票核查发现有选票被否认或查无此人，经复核属实。这不表示答复人有过错。"
    "请书面说明：本轮的名册如何核对，账号、投票信和选票如何发放，有无疏漏，下次投票前如何改进。"
    "答复将公开，请勿写出投票人的姓名或住址。"
)


def find_draw_time(round_: Round) -> datetime | None:
    """Return since when a counted round's check can be drawn; None if a ballot difference still stands in the way."""
    return round_.state_since if reconciliation_queries.may_be_adopted(round_) else None


def prepare_draw(round_: Round) -> tuple[int, list[int]]:
    """Return the margin, and the voters to draw from. It can take seconds, and needs no lock."""
    margin = min(_load_contest(round_).prove_margin(), _compute_turnout_margin(round_))
    return margin, provenance.list_checkable_voters(round_)


def draw_check(by: Actor, round_: Round, now: datetime, ahead: tuple[int, list[int]]) -> None:
    """Draw the voters evenly, add those who said that they have not voted, and share them among impartial members."""
    permit(by, "sample.pick", round_.place_id, round_.path)
    margin, voters = ahead
    random = SystemRandom()
    picked = (
        random.sample(voters, min(len(voters), calls.MOST_CALLS))
        if calls.count_calls(len(voters), margin)
        else []
    )
    checkers = check_queries.load_checkers(round_, now)
    came_forward = queries.list_missing_ballots(round_.id)
    to_ask = list(dict.fromkeys([*picked, *came_forward]))
    barred = check_queries.map_barred(round_, to_ask)
    callers = checkers.share_calls([barred[voter] for voter in to_ask], random)
    # A voter whom no office holder may ask counts as unreached. Where that alone would put the vote in doubt, the
    # calls wait for somebody impartial to be appointed.
    out_of_reach = {voter for voter in to_ask if checkers.roles.keys() <= barred[voter]}
    if doubt.is_mostly_unconfirmed(len(to_ask), 0, len(out_of_reach)):
        out_of_reach.clear()
    exempt = sum(queries.turnout(round_.id).values()) - len(voters)
    check = VoteCheck(
        round_id=round_.id, at=now, rule=doubt.RULE, population=len(voters), exempt=exempt, margin=margin
    )
    check.drawn = [
        VoteCall(
            rank=rank,
            entry_id=voter,
            caller_id=caller_id,
            answer="unreached" if voter in out_of_reach else None,
            came_forward=voter in came_forward,
        )
        for rank, (voter, caller_id) in enumerate(zip(to_ask, callers, strict=True), start=1)
    ]
    db.session.add(check)
    turnout_record.add_check_steps(round_, 1)
    audit_trail.write_audit_entry(by, "sample.pick", round_.ref, now, population=len(voters), margin=margin)
    call_checkers(by, round_, now)


def find_overdue_time(round_: Round) -> datetime | None:
    """Return when the first open call of the round's check is overdue."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    waiting = {
        check_queries.get_waiting_time(check, call): call for call in check_queries.list_open_calls(check)
    }
    return min((check_queries.compute_due_time(check, call) for call in waiting.values()), default=None)


def call_checkers(_by: Actor, round_: Round, now: datetime, told: Collection[int] = ()) -> None:
    """Notify those who may now take a call, unless they were `told`."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    people = set().union(*check_queries.find_takers(round_, check, now).values()).difference(told)
    send_notification(
        people, build_message(_TO_CHECK, round=round_.code), f"/rounds/{round_.code}/check", now
    )


def record_answers(by: Actor, round_: Round, answers: Mapping[int, str], now: datetime) -> None:
    """Take keys of `rules.list_choices`; the first denial that holds raises a finding."""
    permit(by, "sample.check", round_.place_id, round_.path)
    require(answers, rules.NO_ANSWERS)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    takers = check_queries.find_takers(round_, check, now)
    own = {call.rank: call for call, people in takers.items() if by.id in people}
    had_upheld = any(call.is_upheld for call in check.drawn)
    for rank, answer in answers.items():
        require(rank in own, rules.NOT_YOUR_CALL)
        call = own[rank]
        require(answer in rules.list_choices(call.answer, round_.unit), rules.UNKNOWN_ANSWER)
        if call.answer:
            call.is_upheld = None if answer == "unreached" else answer == "upheld"
            call.reviewer_id = by.id
            if call.is_upheld:
                end_disowned_access(round_, call.entry_id, now)
        else:
            call.answer = answer
            call.answered_at = now
            call.caller_id = by.id
        audit_trail.write_audit_entry(by, "sample.answer", round_.ref, now, sample=0, rank=rank)
    turnout_record.add_check_steps(round_, len(answers))
    if "upheld" in answers.values() and not had_upheld:
        report_denial(by, round_, now)
    call_checkers(by, round_, now, told=set().union(*takers.values()))


def report_denial(reviewer: Actor, round_: Round, now: datetime) -> None:
    permit(reviewer, "sample.check", round_.place_id, round_.path)
    hookspecs.vote_denied.emit(round_.subject, _UPHELD % {"round": round_.code}, reviewer, now)


def find_report_time(round_: Round) -> datetime | None:
    """Return a time in the past once the round's check has no open call."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    return None if check_queries.list_open_calls(check) else check.at


class Conclusions(NamedTuple):
    outcome: str
    most_false: int
    safe_winners: list[str]
    doubt: int | None = None
    margins: Mapping[str, int] = {}


def prepare_report(round_: Round) -> Conclusions:
    """Judge the winners by the answers, under the check's own rule. It can take a minute, and needs no lock."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    unconfirmed = sum(call.answer != "yes" for call in check_queries.list_calls(check))
    most_false = calls.bound_false_ballots(check.population, check.margin, unconfirmed)
    if check.rule is None:
        return _conclude_without_rule(round_, check, most_false)
    contest = _load_contest(round_)
    doubted_ballots = check_queries.compute_doubt(check)
    margins = find_margins(contest, _compute_turnout_margin(round_)) if doubted_ballots else {}
    doubted = doubt.list_doubted(margins, doubted_ballots)
    outcome = doubt.judge(bool(doubted), most_false < check.margin, check_queries.has_earlier_doubt(round_))
    return Conclusions(
        outcome, most_false, sorted(contest.winners.difference(doubted)), doubted_ballots, margins
    )


def _conclude_without_rule(round_: Round, check: VoteCheck, most_false: int) -> Conclusions:
    """Finish a check that release 2.0.0 drew. Its margin counted each "I have not voted" as a missing ballot."""
    totals = check_queries.count_answers(check)
    outcome = calls.judge(
        check.population, check.margin, totals["asked"], totals["denials_upheld"], most_false
    )
    if outcome == "repeat":
        return Conclusions(outcome, most_false, [])
    contest = _load_contest(round_, check.missing_ballots)
    safe = sorted(contest.winners) if outcome == "proven" else contest.list_safe_winners(most_false)
    return Conclusions(outcome, most_false, safe)


def report_check(by: Actor, round_: Round, now: datetime, ahead: Conclusions) -> None:
    """Publish the check's totals and what follows for each winner, naming no voter, and tell the council."""
    permit(by, "sample.pick", round_.place_id, round_.path)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    totals = check_queries.count_answers(check)
    check.most_false = ahead.most_false
    check.doubt = ahead.doubt
    check.safe_winners = " ".join(ahead.safe_winners)
    check.outcome = ahead.outcome
    db.session.add_all(
        WinnerMargin(
            project_id=line.id,
            margin=ahead.margins[line.code],
            is_in_doubt=line.code not in ahead.safe_winners,
        )
        for line in queries.projects(round_.id)
        if line.code in ahead.margins
    )
    audit_trail.write_audit_entry(by, "sample.report", round_.ref, now, sample=0, **totals)
    message = build_message(_REPORTED, round=round_.code, findings=describe_findings(check))
    facts: dict[str, Any] = {
        "round": round_.code,
        "population": check.population,
        "exempt_ballots": check.exempt,
        "ballot_margin": check.margin,
        "most_false": ahead.most_false,
        "safe_winners": ahead.safe_winners,
        "vote_check": ahead.outcome,
    }
    if check.rule:
        margins = [{"code": code, "unseated_by": margin} for code, margin in ahead.margins.items()]
        facts |= {"check_rule": check.rule, "doubt": ahead.doubt, "winner_margins": margins}
    disclose_about(round_, "round.checked", message, at=now, facts=facts | totals)
    send_notification(
        set(check_queries.load_checkers(round_, now).roles), message, f"/rounds/{round_.code}", now
    )


def _load_contest(round_: Round, also_missing: int = 0) -> Contest:
    missing, surplus = count_missing_and_surplus(reconciliation_queries.account(round_.id))
    return load_contest(round_, missing + also_missing, surplus)


def _compute_turnout_margin(round_: Round) -> int:
    voted = sum(queries.turnout(round_.id).values())
    return compute_turnout_margin(voted, round_.roll_size, round_.min_turnout)
