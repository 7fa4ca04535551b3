"""Reconcile a closed round: record differences, their written explanations or lateness, and the proof of their
effect.

The scheduler compares and reconciles; only a person can explain. No ballot is decrypted before that.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.counting.explanations.could_change import Assignment, Verdict
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.reconciliation import notifications as reconciliation_notifications
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation import rules as reconciliation_rules
from micro_projects.voting.reconciliation.models import RoundAccount, RoundDifference, RoundProof
from micro_projects.voting.reconciliation.rules import STEPS, PileCount, count_missing_and_surplus, differing
from micro_projects.voting.rounds import notifications, queries, rules, void_queries
from micro_projects.voting.rounds.actions import disclose_step, drop_sealed, few_voted
from micro_projects.voting.rounds.models import Round, VoidRequest
from micro_projects.voting.rounds.rules import MACHINE
from micro_projects.web.access import permit

RECONCILED = N_("%(round)s选票核对完毕：名册登记%(marks)d人，选票%(ballots)d张。")
RECONCILED_WITH = N_(
    "%(round)s选票核对完毕：名册登记%(marks)d人，选票%(ballots)d张；有差异，已书面说明，计票后再证明能不能改变结果。"
)
TOO_FEW = N_(
    "%(round)s延长后有%(voted)d人投票，仍不到名册%(roll)d人的规定比例：选票不开启，由居民议事会逐项表决。"
)
NOBODY = N_("%(round)s延长后仍没有人投票，由居民议事会逐项表决。")
NONE_VALID = N_("%(round)s收到的%(voted)d张选票没有一张有效，无票可计，由居民议事会逐项表决。")
DIFFERS = N_(
    "%(round)s核对票数有差异：少%(short)d张，多%(over)d张。社区须在%(until)s前书面说明，之后才能开票。"
)
LONGER = N_(
    "系统曾无法访问，%(round)s票数的差异（少%(short)d张，多%(over)d张）书面说明的期限顺延到%(until)s。"
)
EXPLAINED = N_("%(round)s票数的差异（少%(short)d张，多%(over)d张）已书面说明。")
OVERDUE = {
    "entering": N_("逾期公开：%(round)s的纸质选票应在%(until)s前录完，尚未录完，由社区工作人员办理。"),
    "explaining": N_(
        "逾期公开：%(round)s票数的差异应在%(until)s前书面说明，到期尚无说明记录。选票不开启，这一轮只能作废。"
    ),
}
HARMLESS = N_("%(round)s票数的差异（少%(short)d张，多%(over)d张）无论怎样补上或去掉，入选项目都不变。")
COULD = N_("%(round)s票数的差异（少%(short)d张，多%(over)d张）可能改变入选项目，结果不能确认，只能作废重投。")
NOT_EXCLUDED = N_(
    "%(round)s票数的差异（少%(short)d张，多%(over)d张）不能证明不影响入选项目，结果不能确认，只能作废重投。"
)


def reconcile(by: Actor, round_: Round, now: datetime) -> None:
    """Mark the round as reconciled and publish the totals. Raises `Refused` if a difference is unexplained.

    Ballots must equal roll marks, and sheets handed out must equal those accounted for. If turnout is too low or no
    ballot is valid, the decision passes to the council.
    """
    permit(by, "round.run", round_.place_id, round_.path)
    if reconciliation_queries.too_few(round_):
        voted = sum(queries.turnout(round_.id).values())
        audit_trail.apply_transition(round_, MACHINE, "reconcile", by=by, at=now, marks=voted)
        _leave_to_council(by, round_, TOO_FEW if round_.min_turnout else NOBODY, voted, now)
        return
    require(paper_queries.ready(round_), rules.BALLOTS_DIFFER)
    lines = reconciliation_queries.lines(round_)
    differences = reconciliation_queries.in_force(round_.id)
    require(
        reconciliation_queries.matches_recorded(differences, lines)
        and reconciliation_queries.explained(differences),
        rules.BALLOTS_DIFFER,
    )
    db.session.add_all(
        RoundAccount(round_id=round_.id, pile=line.pile, expected=line.expected, actual=line.actual)
        for line in lines
    )
    db.session.flush()
    ballots = [line for line in lines if line.pile != "sheets"]
    facts = {
        "marks": sum(line.expected for line in ballots),
        "ballots": sum(line.actual for line in ballots),
    }
    audit_trail.apply_transition(round_, MACHINE, "reconcile", by=by, at=now, **facts)
    msgid = RECONCILED_WITH if differing(lines) else RECONCILED
    figures = (
        {"turnout": queries.turnout(round_.id)}
        | _build_pile_facts(lines)
        | code_queries.build_code_count_facts(round_)
    )
    disclose_step(round_, "round.reconciled", msgid, now, figures, **facts)
    if not differing(lines) and reconciliation_queries.none_valid(round_, lines):
        round_.invalid = facts["ballots"]
        _leave_to_council(by, round_, NONE_VALID, facts["marks"], now)


def _leave_to_council(by: Actor, round_: Round, msgid: str, voted: int, now: datetime) -> None:
    """Hand the round's decision to the council, and publish why.

    If few people voted, also delete the encrypted ballots now; otherwise the scheduler does.
    """
    round_.resolve_by = "council"
    audit_trail.write_audit_entry(by, "round.too_few", round_.ref, now, voted=voted, roll=round_.roll_size)
    if few_voted(round_):
        drop_sealed(round_)
    disclose_step(round_, "round.too_few", msgid, now, voted=voted, roll=round_.roll_size)


def note_difference(by: Actor, round_: Round, now: datetime) -> None:
    """Record and publish the round's current count differences, and tell staff the deadline for explaining them."""
    permit(by, "round.run", round_.place_id, round_.path)
    lines = reconciliation_queries.lines(round_)
    differences = reconciliation_queries.in_force(round_.id)
    require(
        round_.state == "entering" and not reconciliation_queries.matches_recorded(differences, lines),
        rules.BALLOTS_DIFFER,
    )
    require(not reconciliation_queries.was_overdue(round_.id), reconciliation_rules.ONLY_VOID)
    until = reconciliation_queries.last_due(round_.id) or reconciliation_queries.explaining_until(now)
    _request_explanation(by, round_, lines, DIFFERS, until, now)


def extend_explanation_deadline(by: Actor, round_: Round, now: datetime) -> bool:
    """Extend the deadline by any days lost to an outage and republish it; return whether it moved."""
    permit(by, "round.run", round_.place_id, round_.path)
    first_difference = reconciliation_queries.first_found(round_.id)
    if new_deadline := outage_deadlines.later_end(first_difference.opened_at, first_difference.due_at, now):
        _request_explanation(
            by, round_, reconciliation_queries.lines(round_), LONGER, until=new_deadline, now=now
        )
    return new_deadline is not None


def _request_explanation(
    by: Actor, round_: Round, lines: Sequence[PileCount], msgid: str, until: datetime, now: datetime
) -> None:
    """Replace the round's recorded discrepancies, publish any found and request an explanation by `until`."""
    for row in reconciliation_queries.in_force(round_.id):
        row.superseded_at = now
    db.session.flush()
    for line in differing(lines):
        db.session.add(
            RoundDifference(
                round_id=round_.id,
                pile=line.pile,
                expected=line.expected,
                actual=line.actual,
                opened_at=now,
                due_at=until,
                explanation="",
            )
        )
    db.session.flush()
    if not differing(lines):
        return
    facts = _count_discrepancies(lines)
    audit_trail.write_audit_entry(by, "round.differ", round_.ref, now, **facts)
    disclose_step(round_, "round.difference", msgid, now, _build_pile_facts(lines), **facts, until=until)
    reconciliation_notifications.explain(round_, until, now)


def explain(by: Actor, round_: Round, words: Mapping[str, str], now: datetime) -> None:
    """Record and publish the written explanation of each ballot count discrepancy; `words` maps the count concerned
    (``sealed``, ``paper`` or ``sheets``) to its text.

    Raises `Refused` after the deadline or if a discrepancy has no text.
    """
    permit(by, "round.explain", round_.place_id, round_.path)
    differences = reconciliation_queries.in_force(round_.id)
    require(round_.state == "entering" and differences, reconciliation_rules.NOTHING_TO_EXPLAIN)
    require(not reconciliation_queries.explained(differences), reconciliation_rules.NOTHING_TO_EXPLAIN)
    until = min(row.due_at for row in differences)
    if now >= until:
        first_difference = reconciliation_queries.first_found(round_.id)
        outage_deadlines.require_none_owed(first_difference.opened_at, first_difference.due_at, now)
    require(now < until, reconciliation_rules.TOO_LATE, until=until)
    require(all(words.get(row.pile, "").strip() for row in differences), reconciliation_rules.SAY_WHAT)
    for row in differences:
        row.explanation = words[row.pile].strip()
        row.explained_by = by.id
        row.explained_at = now
    lines = [PileCount(row.pile, row.expected, row.actual) for row in differences]
    facts = _count_discrepancies(lines)
    audit_trail.write_audit_entry(by, "round.explain", round_.ref, now, **facts)
    explanation_facts: dict[str, Any] = {
        "explained_by": mark_person_name(by.name),
        "explanations": [
            {"explanation": mark_user_text(row.explanation), "pile": row.pile} for row in differences
        ],
    }
    disclose_step(round_, "round.explained", EXPLAINED, now, explanation_facts, **facts)


def note_overdue(by: Actor, round_: Round, step: str, until: datetime, now: datetime) -> None:
    """Publish a missed deadline and notify staff; `step` is `entering` or `explaining`."""
    permit(by, "round.run", round_.place_id, round_.path)
    if step == "explaining":
        for row in reconciliation_queries.in_force(round_.id):
            if row.explained_at is None:
                row.overdue_at = now
    audit_trail.write_audit_entry(by, "round.overdue", round_.ref, now, step=step, until=until.isoformat())
    disclose_step(
        round_, "round.overdue", OVERDUE[step], now, {"held_by": "worker", "overdue_step": step}, until=until
    )
    reconciliation_notifications.overdue(round_, STEPS[step], until, now)


def assess_discrepancy(round_: Round) -> Verdict:
    """Decide whether missing or surplus ballots could change a winner.

    Its inputs are immutable. With no valid ballot, a change of winner can never be ruled out.
    """
    if round_.ballots == 0:
        return Verdict(could=True, exact=False)
    missing, surplus = count_missing_and_surplus(reconciliation_queries.account(round_.id))
    return decryption_queries.could_change(round_, missing, surplus)


def prove(by: Actor, round_: Round, now: datetime, ahead: Verdict | None = None) -> None:
    """Store and publish whether the round's missing or surplus ballots could change a winner; if not, notify the
    proposals' authors of the result.

    `ahead` is the verdict, if computed before the transaction.
    """
    permit(by, "round.run", round_.place_id, round_.path)
    lines = reconciliation_queries.account(round_.id)
    require(
        round_.state == "counted" and differing(lines) and reconciliation_queries.proof(round_.id) is None,
        reconciliation_rules.NO_PROOF_NEEDED,
    )
    missing, surplus = count_missing_and_surplus(lines)
    verdict = assess_discrepancy(round_) if ahead is None else ahead
    example = _serialize_example(verdict.witness)
    db.session.add(
        RoundProof(
            round_id=round_.id,
            missing=missing,
            surplus=surplus,
            could=verdict.could,
            exact=verdict.exact,
            witness=canonical.dump(example).decode() if example else "",
            at=now,
        )
    )
    facts = _count_discrepancies(lines)
    audit_trail.write_audit_entry(by, "round.prove", round_.ref, now, **facts, could=verdict.could)
    verdict_facts: dict[str, Any] = {"could_change": verdict.could, "proven": verdict.exact, "if_so": example}
    disclose_step(round_, "round.proven", _get_verdict_message(verdict), now, verdict_facts, **facts)
    if not verdict.could:
        with batch_notifications():
            notifications.counted(queries.proposals_of(round_.id), round_, now)


def _get_verdict_message(verdict: Verdict) -> str:
    if not verdict.could:
        return HARMLESS
    return COULD if verdict.exact else NOT_EXCLUDED


def _serialize_example(assignment: Assignment | None) -> dict[str, Any] | None:
    """Return the supposed ballots, the number removed and the winners; None stays None."""
    if assignment is None:
        return None
    return {
        "removed": len(assignment.removed),
        "supposed": [
            {"choices": list(ballot.projects), "points": [int(amount) for amount in ballot.points]}
            for ballot in assignment.added
        ],
        "undecided": assignment.undecided,
        "winners": list(assignment.winners),
    }


def withdraw_void(by: Actor, round_: Round, now: datetime) -> None:
    """Withdraw the system's motion to void a round for a lost key, because the key is no longer missing."""
    permit(by, "round.run", round_.place_id, round_.path)
    request = void_queries.request_or_refuse(round_.id)
    request.carried = False
    request.decided_at = now
    audit_trail.write_audit_entry(by, "round.withdraw_void", round_.ref, now, ground=request.ground)
    reconciliation_notifications.void_withdrawn(round_, now)


def move_void(by: Actor, round_: Round, now: datetime, ground: str = "difference") -> VoidRequest:
    """Put a system motion to void the round on the council's agenda, when voiding is the only option left."""
    permit(by, "round.run", round_.place_id, round_.path)
    require(void_queries.open_void_request(round_.id) is None, rules.ALREADY_ASKED)
    request = VoidRequest(round_id=round_.id, ground=ground, reason="", by_id=None, at=now)
    db.session.add(request)
    audit_trail.write_audit_entry(by, "round.move_void", round_.ref, now, ground=request.ground)
    reconciliation_notifications.void_moved(round_, now)
    return request


def _build_pile_facts(lines: Sequence[PileCount]) -> dict[str, Any]:
    return {"piles": [reconciliation_rules.figures(line) for line in lines]}


def _count_discrepancies(lines: Sequence[PileCount]) -> dict[str, int]:
    """Return the numbers of surplus ("over") and missing ("short") ballots."""
    missing, surplus = count_missing_and_surplus(lines)
    return {"over": surplus, "short": missing}
