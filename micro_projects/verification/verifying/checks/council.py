"""The `council` check: recount the named votes in each session's minutes (invariant 7)."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from math import ceil
from typing import Any, NamedTuple

from micro_projects.disclosure.facts.redactable_parts import put_together
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import MINUTES, CouncilDecision, Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.minutes import CHOICES, Minutes, Totals, Vote, read_minutes
from micro_projects.verification.verifying.report import (
    Checked,
    Fault,
    ReportLine,
    Unchecked,
    fault,
    report_unchecked,
)

SMALLEST_BASE = 5
_VOTED = ("carry", "lose", "defer", "refer")


class _Thresholds(NamedTuple):
    batch: str
    quorum: Fraction
    majority: Fraction


@dataclass(slots=True)
class _Session:
    entry: Entry
    minutes: Minutes | None
    thresholds: Sequence[_Thresholds]
    """The community's published rules. A session may follow those of a batch outside the bundle."""
    corrected: Mapping[str, bool]
    """Whether each member attended after all. A redacted name is empty."""
    is_disputed: bool
    """Whether a member's dispute of its paper record is open or has voided it."""
    deciding: dict[int, Any] = field(default_factory=dict)
    """The facts of each vote that decided an item, by the vote's position in the minutes."""


def council(case: VerificationRun) -> Iterator[ReportLine]:
    """Check every vote's names, totals, quorum and majority, and store the decisions for the `tally` check."""
    thresholds: dict[str, list[_Thresholds]] = defaultdict(list)
    corrected: dict[str, dict[str, bool]] = defaultdict(dict)
    disputed = _find_disputed(case)

    def collect_entry(entry: Entry) -> Iterator[ReportLine]:
        facts = strict_json.mapping(entry.facts)
        if entry.kind == "notice.C1" and "quorum" in (ruleset := strict_json.mapping(facts, "pack")):
            shares = _read_share(ruleset, "quorum"), _read_share(ruleset, "majority")
            thresholds[entry.place].append(_Thresholds(entry.code.rpartition("-")[0], *shares))
        elif facts.get("corrected_record") == "attendance":
            for change in put_together(strict_json.get_list(facts, "changes"), entry.said):
                if strict_json.text(change, "field") == "present":
                    name = strict_json.text(change, "field_of")
                    corrected[entry.code][name] = strict_json.flag(change, "new_value")
        yield from ()

    def note_redaction(entry: Entry) -> None:
        corrected[entry.code][""] = False

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        minutes = read_minutes(entry.said.get(MINUTES, ""))
        return _check_session(
            case,
            _Session(entry, minutes, thresholds[entry.place], corrected[entry.code], entry.code in disputed),
        )

    if any(case.of("session.minutes")):
        yield from check_each_entry(case, collect_entry, "notice.C1", "correction", untold=note_redaction)
        yield from check_each_entry(case, check_entry, "session.minutes")


def _find_disputed(case: VerificationRun) -> set[str]:
    """Return the sessions whose record was voided or marked as wrong, or whose last dispute has no known outcome."""
    outcomes: dict[str, object] = {}
    for entry in case.of("session.disputed", "session.dispute_decided"):
        facts = entry.facts or {}
        if outcomes.get(entry.code) not in ("void", "marked"):
            outcome = facts.get("dispute_outcome")
            outcomes[entry.code] = None if facts.get("still_disputed") and outcome != "marked" else outcome
    return {code for code, outcome in outcomes.items() if outcome in (None, "void", "marked")}


def _read_share(ruleset: Any, key: str) -> Fraction:
    basis_points = strict_json.number(ruleset, key)
    return Fraction(2, 3) if basis_points == 6667 else Fraction(basis_points, 10_000)


def _check_session(case: VerificationRun, session: _Session) -> Iterator[ReportLine]:
    """Check the decisions in the entry's facts, then the text that must bear them out."""
    entry = session.entry
    minutes = session.minutes
    decisions = strict_json.get_list(entry.facts, "decided")
    lines = [line for decision in decisions for line in _check_decision(session, decision)]
    if session.is_disputed:
        lines.append(report_unchecked(entry.where, "minutes_disputed"))
    if minutes is None:
        lines.append(report_unchecked(entry.where, "minutes_unread"))
    else:
        from_text = list(_check_minutes(session, minutes))
        is_misread = minutes.is_ambiguous and any(isinstance(line, Fault) for line in from_text)
        lines += [report_unchecked(entry.where, "minutes_unread")] if is_misread else from_text
    yield from lines
    doubted = {line.facts.get("item") for line in lines if isinstance(line, Fault | Unchecked)}
    for decision in decisions:
        if strict_json.text(decision, "purpose") == "proposal.resolve" and decision["choice"] in _VOTED:
            case.decisions[entry.code, strict_json.text(decision, "code")] = CouncilDecision(
                entry, decision["choice"] == "carry", not doubted & {None, decision["item"]}
            )
            if "reduced_to" in decision:
                case.reductions[entry.code, decision["code"]] = strict_json.number(decision, "reduced_to")


def _check_decision(session: _Session, decision: Any) -> Iterator[ReportLine]:
    """Check a decision's totals, and find its vote in the text."""
    item = strict_json.number(decision, "item")
    choice = strict_json.text(decision, "choice")
    if choice not in _VOTED:
        return
    totals = Totals(*(strict_json.number(decision, key) for key in Totals._fields))
    batch = strict_json.text(decision, "code").rpartition("-")[0]
    yield from _check_totals(session, item, totals, choice != "lose", batch)
    if session.minutes is None:
        return
    votes = {index: vote for index, vote in enumerate(session.minutes.votes) if vote.item == item}
    for index, vote in reversed(votes.items()):
        if index not in session.deciding and (vote.totals, vote.carried) == (totals, choice != "lose"):
            session.deciding[index] = decision
            return
    is_readable = bool(votes) and not session.minutes.is_ambiguous
    yield (fault if is_readable else report_unchecked)(session.entry.where, "vote_not_minuted", item=item)


def _check_totals(
    session: _Session, item: int, totals: Totals, carried: bool, batch: str = ""
) -> Iterator[ReportLine]:
    """Check the arithmetic of a vote. No rule set allows a quorum or a majority of half or less."""
    where = session.entry.where
    if not totals.yes + totals.no + totals.abstain <= totals.entitled <= totals.base:
        yield fault(where, "vote_too_many", item=item)
    if totals.base < SMALLEST_BASE or not totals.base // 2 < totals.quorum <= totals.entitled:
        yield fault(where, "vote_quorum", item=item)
    if totals.needed <= totals.entitled // 2 or carried != (totals.yes >= totals.needed):
        yield fault(where, "vote_result", item=item)
    may_be_third = session.minutes is None or session.minutes.is_third
    has_quorum = may_be_third or any(
        totals.entitled >= ceil(rules.quorum * totals.base) for rules in session.thresholds
    )
    own_rules = [rules for rules in session.thresholds if rules.batch == batch]
    has_majority = any(
        carried == (totals.yes > rules.majority * totals.entitled)
        for rules in own_rules or session.thresholds
    )
    if not (has_quorum and has_majority):
        yield report_unchecked(where, "vote_rules", item=item)


def _check_minutes(session: _Session, minutes: Minutes) -> Iterator[ReportLine]:
    """Check the opening quorum and every vote in the text, including amendments and procedural motions."""
    where = session.entry.where
    if not minutes.members // 2 < minutes.quorum <= min(minutes.present, minutes.attendees.total()):
        yield fault(where, "session_quorum")
    for number in minutes.reworded:
        yield report_unchecked(where, "minutes_reworded", paragraph=number)
    if "" in session.corrected:
        yield report_unchecked(where, "rests_withheld")
    for index, vote in enumerate(minutes.votes):
        decision = session.deciding.get(index)
        lines = [] if decision else list(_check_totals(session, vote.item, vote.totals, vote.carried))
        if vote.totals.entitled > minutes.attendees.total():
            lines.append(fault(where, "vote_too_many", item=vote.item))
        if vote.is_secret:
            lines.append(report_unchecked(where, "vote_secret", item=vote.item))
        else:
            lines += _recount_names(where, minutes, vote)
            lines += _check_entitlement(where, minutes, vote, decision)
        if not _survives_correction(session, minutes, vote):
            lines.append(report_unchecked(where, "vote_fell", item=vote.item))
        yield from lines or [Checked(1)]


def _recount_names(where: str, minutes: Minutes, vote: Vote) -> Iterator[ReportLine]:
    """Count the names, each of which must be that of an attendee and appear once."""
    for choice in CHOICES:
        declared = getattr(vote.totals, choice)
        counted = len(vote.names[choice])
        if declared != counted:
            yield fault(where, "vote_count", item=vote.item, what=choice, said=declared, right=counted)
    for name in Counter(name for names in vote.names.values() for name in names) - minutes.attendees:
        yield fault(
            where, "voter_twice" if name in minutes.attendees else "voter_absent", item=vote.item, name=name
        )
    if vote.carried and 2 * vote.totals.yes <= len(vote.voters) + len(vote.names["silent"]):
        yield fault(where, "vote_result", item=vote.item)


def _check_entitlement(where: str, minutes: Minutes, vote: Vote, decision: Any) -> Iterator[ReportLine]:
    """Check that no recused member voted, and that those named make the quorum."""
    recused = minutes.recused[vote.item]
    # The minutes do not date recusals. Only the vote that ended an item certainly followed them all.
    is_final = decision is not None and not vote.is_part
    declared = strict_json.number(decision, "recused") if is_final else 0
    for name in sorted((recused | {vote.challenged}).intersection(vote.voters)):
        if name == vote.challenged or len(recused) <= declared:
            yield fault(where, "voter_recused", item=vote.item, name=name)
        else:
            yield report_unchecked(where, "recusal_undated", item=vote.item, name=name)
    unnamed = 0 if is_final else len(recused)
    if len(vote.voters) + len(vote.names["silent"]) + unnamed < vote.totals.quorum:
        yield fault(where, "vote_quorum", item=vote.item)
    if is_final and vote.totals.base + len(recused) < minutes.members:
        yield report_unchecked(where, "vote_base", item=vote.item)


def _survives_correction(session: _Session, minutes: Minutes, vote: Vote) -> bool:
    """Return whether a result holds with the corrected attendance, however the unknown votes were cast."""
    absent = {name for name in minutes.attendees if session.corrected.get(name) is False}
    added = {name for name, came in session.corrected.items() if name and came} - minutes.attendees.keys()
    if not absent and not added:
        return True
    if minutes.attendees.total() - len(absent) + len(added) < minutes.quorum:
        return False
    aside = minutes.recused[vote.item] | {vote.challenged}
    totals = vote.totals
    removed = absent - aside if vote.is_secret else absent & {*vote.voters, *vote.names["silent"]}
    entitled = totals.entitled - len(removed) + len(added - aside)
    yes = totals.yes - len(removed.intersection(vote.names["yes"]))
    majority = max(
        (
            rules.majority
            for rules in session.thresholds
            if int(rules.majority * totals.entitled) + 1 == totals.needed
        ),
        default=Fraction(1, 2),
    )
    if entitled < totals.quorum:
        return False
    if vote.carried:
        return yes - (len(removed) if vote.is_secret else 0) > majority * entitled
    return yes + len(added - aside) <= majority * entitled
