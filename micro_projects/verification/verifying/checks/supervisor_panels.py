"""The panels' part of the `seats` check: a panel follows from its draw, and each assignment from the rotation."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from micro_projects.supervision.oversight.panel.rules import RotationCandidate, choose_next
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def check_panels(case: VerificationRun) -> Iterator[ReportLine]:
    """Repeat the forming of each panel and each assignment. A member's code belongs to one panel only."""
    positions: dict[str, int] = {}
    turns: Counter[str] = Counter()

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        if entry.kind == "supervision.panel":
            order = strict_json.texts(entry.facts, "panel_order")
            positions.update((code, position) for position, code in enumerate(order))
            yield from _check_order(case, entry, order)
        else:
            yield from _check_assignment(entry, positions, turns)
            turns[strict_json.text(entry.facts, "member_code")] += 1
        yield Checked(1)

    yield from check_each_entry(case, check_entry, "supervision.panel", "supervision.assigned")


def _check_order(case: VerificationRun, entry: Entry, order: list[str]) -> Iterator[ReportLine]:
    """Check that a panel with more volunteers than seats was drawn, and kept the drawn order."""
    if "lot" not in strict_json.mapping(entry.facts):
        if len(order) > strict_json.number(entry.facts, "places", 1):
            yield fault(entry.where, "seated_other")
        return
    code = strict_json.text(entry.facts, "lot")
    for draw in case.of("lot.drawn"):
        if isinstance(draw.facts, dict) and draw.facts.get("lot") == code:
            if draw.facts.get("order") != order:
                yield fault(entry.where, "seated_other")
            return
    yield report_unchecked(entry.where, "not_prepared")


def _check_assignment(entry: Entry, positions: dict[str, int], turns: Counter[str]) -> Iterator[ReportLine]:
    """Check that the chosen candidate was next. A bundle may hold only some of a candidate's earlier turns."""
    rows = strict_json.mapping(entry.facts).get("rotation")
    if not isinstance(rows, list) or not rows:
        raise strict_json.Malformed("rotation")
    candidates = [
        RotationCandidate(
            strict_json.text(row, "member_code"),
            strict_json.number(row, "turns"),
            strict_json.flag(row, "same_household"),
        )
        for row in rows
    ]
    order = [positions.get(candidate.member_code, len(positions)) for candidate in candidates]
    are_volunteers = strict_json.text(entry.facts, "member_tier") in ("member", "reserve")
    if (
        choose_next(candidates).member_code != strict_json.text(entry.facts, "member_code")
        or any(candidate.turns < turns[candidate.member_code] for candidate in candidates)
        or (are_volunteers and order != sorted(order))
    ):
        yield fault(entry.where, "seated_other")
