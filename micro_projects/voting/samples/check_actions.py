"""The vote check: the server draws voters after the count, members ask them, and the reviewer follows up denials."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from datetime import datetime
from secrets import SystemRandom

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.voting import hookspecs
from micro_projects.voting.counting import calls
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.decryption.queries import load_contest
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation.rules import count_missing_and_surplus
from micro_projects.voting.rounds import provenance, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples import check_queries, rules
from micro_projects.voting.samples.check_models import VoteCall, VoteCheck
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_TO_CHECK = N_("%(round)s已计票，有抽中的投票人需要您核实是否本人投票。核查完成后，议事会才能确认结果。")
_REPORTED = N_("%(round)s投票核查完毕。%(findings)s")
_UPHELD = N_("%(round)s的投票核查发现有选票被否认或查无此人，经复核属实。请查明这些选票的来源。")


def find_draw_time(round_: Round) -> datetime | None:
    """Return since when a counted round's check can be drawn; None if a ballot difference still stands in the way."""
    return round_.state_since if reconciliation_queries.may_be_adopted(round_) else None


def prepare_draw(round_: Round) -> tuple[int, list[int]]:
    """Return the margin, and the voters to draw from. It can take seconds, and needs no lock."""
    return _load_contest(round_).prove_margin(), provenance.list_checkable_voters(round_)


def draw_check(by: Actor, round_: Round, now: datetime, ahead: tuple[int, list[int]]) -> None:
    """Draw the voters evenly, and share them among members who had no hand in their vote."""
    permit(by, "sample.pick", round_.place_id, round_.path)
    margin, voters = ahead
    random = SystemRandom()
    picked = (
        random.sample(voters, min(len(voters), calls.MOST_CALLS))
        if calls.count_calls(len(voters), margin)
        else []
    )
    checkers = check_queries.load_checkers(round_, now)
    involved = provenance.map_involved(round_, picked)
    callers = checkers.share_calls([involved[voter] for voter in picked], random)
    exempt = sum(queries.turnout(round_.id).values()) - len(voters)
    check = VoteCheck(round_id=round_.id, at=now, population=len(voters), exempt=exempt, margin=margin)
    for rank, (voter, caller_id) in enumerate(zip(picked, callers, strict=True), start=1):
        # If every office holder had a hand in a ballot, nobody can confirm it.
        answer = None if checkers.roles.keys() - involved[voter] else "unreached"
        check.drawn.append(VoteCall(rank=rank, entry_id=voter, caller_id=caller_id, answer=answer))
    db.session.add(check)
    audit_trail.write_audit_entry(by, "sample.pick", round_.ref, now, population=len(voters), margin=margin)
    call_checkers(by, round_, now)


def find_overdue_time(round_: Round) -> datetime | None:
    """Return when the first open call of the round's check is overdue."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    waiting = {call.answered_at: call for call in check_queries.list_open_calls(check)}
    return min((check_queries.compute_due_time(check, call) for call in waiting.values()), default=None)


def call_checkers(_by: Actor, round_: Round, now: datetime, told: Collection[int] = ()) -> None:
    """Notify those who may now take a call, unless they were `told`."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    people = set().union(*check_queries.find_takers(round_, check, now).values()).difference(told)
    send_notification(
        people, build_message(_TO_CHECK, round=round_.code), f"/rounds/{round_.code}/check", now
    )


def record_answers(by: Actor, round_: Round, answers: Mapping[int, str], now: datetime) -> None:
    """Take keys of `rules.ANSWERS` or `rules.REVIEWS`; the first denial that holds raises a finding."""
    permit(by, "sample.check", round_.place_id, round_.path)
    require(answers, rules.NO_ANSWERS)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    takers = check_queries.find_takers(round_, check, now)
    own = {call.rank: call for call, people in takers.items() if by.id in people}
    had_upheld = any(call.is_upheld for call in check.drawn)
    for rank, answer in answers.items():
        require(rank in own, rules.NOT_YOUR_CALL)
        call = own[rank]
        require(answer in (rules.REVIEWS if call.answer else rules.ANSWERS), rules.UNKNOWN_ANSWER)
        if call.answer:
            call.is_upheld = answer == "upheld"
            call.reviewer_id = by.id
        else:
            call.answer = answer
            call.answered_at = now
            call.caller_id = by.id
        audit_trail.write_audit_entry(by, "sample.answer", round_.ref, now, sample=0, rank=rank)
    if "upheld" in answers.values() and not had_upheld:
        hookspecs.vote_denied.emit(round_.subject, _UPHELD % {"round": round_.code}, by, now)
    call_checkers(by, round_, now, told=set().union(*takers.values()))


def find_report_time(round_: Round) -> datetime | None:
    """Return a time in the past once the round's check has no open call."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    return None if check_queries.list_open_calls(check) else check.at


def prepare_report(round_: Round) -> tuple[int, list[str]]:
    """Return the most false ballots that the answers leave possible, and the winners that so many cannot unseat."""
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    totals = check_queries.count_answers(check)
    most_false = calls.bound_false_ballots(
        check.population, check.margin, totals["asked"] - totals["confirmed"]
    )
    contest = _load_contest(round_)
    is_proven = most_false < check.margin
    return most_false, sorted(contest.winners) if is_proven else contest.list_safe_winners(most_false)


def report_check(by: Actor, round_: Round, now: datetime, ahead: tuple[int, list[str]]) -> None:
    """Publish the check's totals and what they prove, naming nobody, and tell the council."""
    permit(by, "sample.pick", round_.place_id, round_.path)
    check = require_found(check_queries.find_check(round_), rules.NO_SAMPLE)
    most_false, safe = ahead
    totals = check_queries.count_answers(check)
    outcome = calls.judge(
        check.population, check.margin, totals["asked"], totals["denials_upheld"], most_false
    )
    safe = [] if outcome == "repeat" else safe
    check.most_false = most_false
    check.safe_winners = " ".join(safe)
    check.outcome = outcome
    audit_trail.write_audit_entry(by, "sample.report", round_.ref, now, sample=0, **totals)
    message = build_message(_REPORTED, round=round_.code, findings=check_queries.describe_findings(check))
    facts = {
        "round": round_.code,
        "population": check.population,
        "exempt_ballots": check.exempt,
        "ballot_margin": check.margin,
        "most_false": most_false,
        "safe_winners": safe,
        "vote_check": outcome,
    }
    disclose_about(round_, "round.checked", message, at=now, facts=facts | totals)
    send_notification(
        set(check_queries.load_checkers(round_, now).roles), message, f"/rounds/{round_.code}", now
    )


def _load_contest(round_: Round) -> Contest:
    missing, surplus = count_missing_and_surplus(reconciliation_queries.account(round_.id))
    return load_contest(round_, missing + queries.count_missing_ballots(round_.id), surplus)
