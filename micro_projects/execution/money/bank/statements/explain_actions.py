"""Commands that explain bank lines unrelated to projects: singly, in bulk or by a saved rule."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.execution.money.bank import refusals, rules
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.accounts.encryption import LineText
from micro_projects.execution.money.bank.models import BankLine, BankMatch
from micro_projects.execution.money.bank.statements import explain_queries, review_queries
from micro_projects.execution.money.bank.statements.explain_queries import UnrelatedLine
from micro_projects.execution.money.bank.statements.models import BankReview, BankRule
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def explain(
    by: Actor,
    line: BankLine,
    ground: str,
    reason: str,
    now: datetime,
    *,
    sent_back: bool = False,
    rule: BankRule | None = None,
) -> None:
    """Record that a bank line has no ledger posting, and why. The caller has checked permission."""
    db.session.add(
        BankMatch(
            line_id=line.id,
            posting_id=None,
            ground=ground,
            sent_back=sent_back,
            rule_id=rule.id if rule else None,
            by_id=by.id,
            by_hand=rule is None,
            reason=reason,
            at=now,
            undone_at=None,
            undone_by=None,
        )
    )


def explain_or_propose(
    by: Actor, place: Place, line: BankLine, ground: str, reason: str, now: datetime
) -> None:
    """Record why a bank line has no posting.

    Above the month's limit, a second person must review it. The caller has checked permission.
    """
    _store_explanations(by, place, [_Explanation(line, ground, reason, None)], now)


def explain_together(
    by: Actor,
    place: Place,
    keys: Collection[str],
    ground: str,
    reason: str,
    now: datetime,
    *only: ColumnElement[bool],
) -> None:
    """Explain the bank lines with these keys as unrelated to projects, with one reason, all or none.

    Raises `Refused` if one may be a project payment or was reconciled meanwhile. `only` holds SQL filters that
    narrow the lookup.
    """
    permit(by, "bank.settle", place.id, place.path)
    _explain_lines(by, place, keys, explain_queries.list_unrelated_lines(place, *only), ground, reason, now)


def _explain_lines(
    by: Actor,
    place: Place,
    keys: Collection[str],
    candidates: Sequence[UnrelatedLine],
    ground: str,
    reason: str,
    now: datetime,
    rule: BankRule | None = None,
) -> None:
    """Store one explanation for all lines in `keys`, which must be among the eligible `candidates`."""
    require(keys, refusals.NO_LINES)
    require(ground in rules.GROUNDS and reason.strip(), refusals.REASON_NEEDED)
    lines = {candidate.key: candidate.line for candidate in candidates}
    require(set(keys) <= lines.keys(), refusals.NOT_TOGETHER)
    chosen = [lines[key] for key in dict.fromkeys(keys)]
    _store_and_audit(by, place, [_Explanation(line, ground, reason, rule) for line in chosen], now)


class _Explanation(NamedTuple):
    """An explanation of one line, given by hand or by a saved rule."""

    line: BankLine
    ground: str
    reason: str
    rule: BankRule | None


def _store_and_audit(by: Actor, place: Place, explanations: Sequence[_Explanation], now: datetime) -> int:
    """Return how many explanations took effect without review."""
    count = _store_explanations(by, place, explanations, now)
    audit_trail.write_audit_entry(
        by,
        "bank.explain",
        None,
        now,
        place=place.id,
        lines=[explanation.line.id for explanation in explanations],
    )
    return count


def _store_explanations(by: Actor, place: Place, explanations: Sequence[_Explanation], now: datetime) -> int:
    """Store explanations of lines without a posting.

    Return how many took effect; those in a month over the limit await a second person's review.
    """
    db.session.flush()
    review_months = review_queries.find_months_to_review(
        place.id, [explanation.line for explanation in explanations]
    )
    at = bulk.encode_instant(now)
    matches = []
    reviews = []
    for line, ground, reason, rule in explanations:
        row = (line.id, ground, reason, rule.id if rule else None, at)
        if line.booked_on.replace(day=1) in review_months:
            reviews.append((*row, rule.by_id if rule else by.id))
        else:
            matches.append((*row, by.id, rule is None, ""))
    columns = "line_id ground reason rule_id at by_id"
    bulk.insert_rows(BankMatch, f"{columns} by_hand undone_reason", matches)
    bulk.insert_rows(BankReview, columns, reviews)
    return len(matches)


def save_rule(
    by: Actor,
    place: Place,
    keys: Collection[str],
    like: tuple[str, str],
    ground: str,
    reason: str,
    now: datetime,
    *only: ColumnElement[bool],
) -> BankRule:
    """Save and return a rule that explains these bank lines, and all similar ones, as unrelated to projects. `like`
    is (counterparty, memo text).

    Raises `Refused` if the rule is too broad or also matches listed lines that were not selected. `only` holds SQL
    filters that narrow the lookup.
    """
    permit(by, "bank.settle", place.id, place.path)
    counterparty, memo = (text.strip() for text in like)
    is_specific = rules.plain_name(counterparty) or len(rules.plain_name(memo)) >= rules.FEWEST_SIGNS
    require(is_specific, refusals.RULE_TOO_WIDE)
    waiting = explain_queries.list_unrelated_lines(place, *only)
    candidates = [
        candidate
        for candidate in waiting
        if rules.matches_pattern(counterparty, memo, candidate.words.name, candidate.words.text)
    ]
    unselected = {candidate.key for candidate in candidates[: rules.MOST_TOGETHER]} - set(keys)
    require(not (keys and unselected), refusals.RULE_TAKES_MORE, count=len(unselected))
    wrapped = people_queries.vault().new_key()
    rule = BankRule(
        place_id=place.id,
        number=explain_queries.next_number(place.id),
        ground=ground,
        wrapped=wrapped,
        sealed=encryption.seal(wrapped, encryption.RULE, LineText(counterparty, "", memo)),
        reason=reason,
        by_id=by.id,
        at=now,
        ended_at=None,
        ended_by=None,
    )
    db.session.add(rule)
    db.session.flush()
    _explain_lines(by, place, keys, candidates, ground, reason, now, rule)
    audit_trail.write_audit_entry(by, "bank.remember", None, now, place=place.id, rule=rule.number)
    chosen = set(keys)
    apply_saved_rules(by, place, now, [candidate for candidate in waiting if candidate.key not in chosen])
    return rule


def apply_saved_rules(
    by: Actor, place: Place, now: datetime, waiting: Sequence[UnrelatedLine] | None = None
) -> int:
    """Return how many lines were explained without review. The caller has checked permission."""
    saved_rules = explain_queries.list_saved_rules(place.id)
    if waiting is None:
        waiting = (
            explain_queries.list_unrelated_lines(
                place, explain_queries.has_counterparty([saved.like.name for saved in saved_rules])
            )
            if saved_rules
            else []
        )
    fitting = [
        (candidate.line, next((rule for rule in saved_rules if rule.fits(candidate.words)), None))
        for candidate in waiting
    ]
    undone = explain_queries.undone([line.id for line, matching_rule in fitting if matching_rule])
    explanations = [
        _Explanation(line, matching_rule.rule.ground, matching_rule.rule.reason, matching_rule.rule)
        for line, matching_rule in fitting
        if matching_rule is not None and line.id not in undone
    ]
    return _store_and_audit(by, place, explanations, now) if explanations else 0


def end_rule(by: Actor, place: Place, rule: BankRule, now: datetime) -> None:
    """Deactivate a saved explanation rule. Lines it already explained stay explained."""
    permit(by, "bank.settle", place.id, place.path)
    require(rule.ended_at is None, refusals.RULE_ENDED)
    rule.ended_at = now
    rule.ended_by = by.id
    db.session.flush()
    audit_trail.write_audit_entry(by, "bank.end_rule", None, now, place=place.id, rule=rule.number)
