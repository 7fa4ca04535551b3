"""The `gate` check: no notice hold may be released early or while an objection is open."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, LogPosition, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.checks.period import in_force
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

HOLDING = {"received", "acknowledged", "rejected", "upheld"}
"""Objection states that block a release: open ones, including appealable rejections, and upheld ones."""
PROCEDURE = "procedure"
MOST_NAMED = 10
"""The maximum number of objections reported per release."""
ENDING = ("objection.settled", "objection.withdrawn", "objection.decided")
"""Entry kinds that can end an objection's hold. A decision does so only at the last level."""
LAST_LEVEL = 2


@dataclass(slots=True)
class _NoticeTracker:
    """The state of notices and objections, accumulated in log order."""

    last: dict[str, Entry]
    """Each objection's last entry with facts in the entire source."""
    untold: dict[str, list[Entry]] = field(default_factory=dict)
    """Objection entries without facts, by subject code."""
    ended: dict[LogPosition, list[LogPosition]] = field(default_factory=dict)
    """The entries without facts assumed to have ended an objection, each with that objection's candidate entries."""
    longer: set[str] = field(default_factory=set)
    """Notices whose latest extension has no facts."""
    boxes: set[str] = field(default_factory=set)
    objections: dict[str, tuple[str, str]] = field(default_factory=dict)
    """Each objection's latest (notice, target)."""
    holding: dict[tuple[str, str], dict[str, Entry]] = field(default_factory=dict)
    """The objections blocking a release, each with its latest entry, by (notice, target)."""

    def miss(self, step: Entry) -> None:
        """Track an entry whose facts are redacted, using only its kind and subject."""
        if step.kind == "notice.letter_box":
            self.boxes.add(step.code)
        elif step.kind == "notice.extended":
            self.boxes.discard(step.code)
            self.longer.add(step.code)
        elif step.kind.startswith("objection."):
            self.untold.setdefault(step.code, []).append(step)

    def end(self, steps: list[LogPosition], tried: set[LogPosition]) -> bool:
        """Assign an objection one of the redacted log entries (positions in `steps`) that could have closed it;
        return whether that was possible.

        Each entry can close only one objection. This is an augmenting-path search: an entry already taken is freed
        if its objection can use another.
        """
        for step in sorted(steps, key=self.ended.__contains__):
            if step not in tried:
                tried.add(step)
                if step not in self.ended or self.end(self.ended[step], tried):
                    self.ended[step] = steps
                    return True
        return False

    def hear(self, objection: str, notice: str, against: str, state: str, step: Entry) -> None:
        """Record an objection's new `state`, and whether it now blocks its notice from taking effect."""
        previous = self.objections.get(objection)
        if previous is not None:
            self.holding.get(previous, {}).pop(objection, None)
        self.objections[objection] = (notice, against)
        if state in HOLDING:
            self.holding.setdefault((notice, against), {})[objection] = step


def gate(case: VerificationRun) -> Iterator[ReportLine]:
    """Yield the verifier's report lines on whether each notice released its hold on time, after any claimed letter
    box check and with no objection open.

    Needs `case.periods`, which the period check fills.
    """
    tracker = _NoticeTracker(
        {str(step.facts.get("objection")): step for step in case.of("objection.") if step.facts}
    )

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        return _track_entry(case, entry, tracker)

    yield from check_each_entry(case, check_entry, "notice.", "objection.", untold=tracker.miss)
    yield from _check_urgent_payments(case)


def _check_urgent_payments(case: VerificationRun) -> Iterator[ReportLine]:
    """Report payments of an urgent project before its notices E8 and E1 took effect or were overturned."""
    pending: dict[tuple[str, str], dict[str, str]] = {}  # notice codes by kind, for each (log, project)
    for entry in case.of("notice.", "objection.decided", "money.pay"):
        facts = entry.facts or {}
        notices = pending.get((entry.log, entry.code), {})
        if entry.kind == "notice.E8":
            pending.setdefault((entry.log, str(facts.get("proposal"))), {entry.kind: entry.code})
        elif entry.kind == "notice.E1" and entry.supersedes is None:
            pending.get((entry.log, entry.code.rpartition("-")[0]), {})[entry.kind] = entry.code
        elif entry.kind == "notice.released":
            if not facts or entry.subject.startswith("proposal:") or "-E1" in str(facts.get("notice")):
                notices.pop("notice.E8" if entry.subject.startswith("proposal:") else "notice.E1", None)
        elif entry.kind == "objection.decided" and facts.get("state", "upheld") == "upheld":
            _drop_overturned_notices(pending, entry)
        elif entry.kind == "money.pay":
            for code in notices.values():
                yield fault(entry.where, "paid_early", notice=code[:64])


def _drop_overturned_notices(pending: dict[tuple[str, str], dict[str, str]], decision: Entry) -> None:
    """Forget the notice that a decision overturned or, if its facts are redacted, any that it may have."""
    for (_, project), notices in pending.items():
        for kind, code in list(notices.items()):
            is_named = decision.facts and decision.facts.get("notice") == code
            if is_named or (not decision.facts and decision.code in (project, code.rpartition("-")[0])):
                del notices[kind]


def _track_entry(case: VerificationRun, entry: Entry, tracker: _NoticeTracker) -> Iterator[ReportLine]:
    facts = strict_json.mapping(entry.facts)
    code = strict_json.text(facts, "notice")
    if entry.kind.startswith("objection."):
        if "objection" in facts and "state" in facts:
            state = strict_json.text(facts, "state")
            against = strict_json.text(facts, "against")
            tracker.hear(strict_json.text(facts, "objection"), code, against, state, entry)
    elif entry.kind == "notice.letter_box":
        tracker.boxes.add(code)
    elif entry.kind == "notice.extended":
        tracker.boxes.discard(code)  # the box must be checked again after the new last day
        tracker.longer.discard(code)
    elif entry.kind == "notice.released":
        yield from _check_release(case, entry, code, tracker)


def _check_release(
    case: VerificationRun, entry: Entry, code: str, tracker: _NoticeTracker
) -> Iterator[ReportLine]:
    """Check the release's timing, its letter box claim and any open objections."""
    subject = strict_json.text(entry.facts, "subject")
    letter_box_checked = strict_json.flag(entry.facts, "letter_box")
    at = strict_json.instant(entry.facts, "released_at")
    gate_at = strict_json.instant(entry.facts, "gate_at")
    if at < gate_at or entry.issued_at < gate_at:
        yield fault(entry.where, "gate_early", notice=code[:64], gate=gate_at.isoformat())
    if letter_box_checked and code not in tracker.boxes:
        yield fault(entry.where, "letter_box", notice=code[:64])
    notice = in_force(case.periods.get(code, []), case.place(entry))
    expected = (notice.confirmed if letter_box_checked else notice.unconfirmed) if notice else None
    has_redacted_extension = code in tracker.longer
    if expected is None:
        yield report_unchecked(entry.where, "gate_unknown", notice=code[:64])
    elif gate_at <= expected if has_redacted_extension else gate_at != expected:
        due = f"> {expected.isoformat()}" if has_redacted_extension else expected.isoformat()
        yield fault(entry.where, "time_wrong", what="gate_at", said=gate_at.isoformat(), right=due)
    for against in (PROCEDURE, subject, subject.partition(":")[2]):
        for objection in _list_open_objections(case, tracker, tracker.holding.get((code, against), {})):
            yield fault(entry.where, "held", objection=objection[:64], notice=code[:64])
    subject_codes = (subject.partition(":")[2], code.rpartition("-")[0])
    is_uncertain = has_redacted_extension or any(
        subject_code in tracker.untold for subject_code in subject_codes
    )
    yield report_unchecked(entry.where, "rests_withheld") if is_uncertain else Checked(1)


def _list_open_objections(
    case: VerificationRun, tracker: _NoticeTracker, holding: dict[str, Entry]
) -> list[str]:
    """Return up to ten certainly open codes; drop from `holding` any that a redacted entry may close."""
    open_codes: list[str] = []
    closed_codes: list[str] = []
    for objection, last in holding.items():
        has_later_entry = tracker.last[objection] is not last
        may_be_closed = not has_later_entry and tracker.end(
            _find_possible_closures(case, last, tracker.untold.get(last.code, [])), set()
        )
        (closed_codes if may_be_closed else open_codes).append(objection)
        if len(open_codes) == MOST_NAMED:
            break
    for objection in closed_codes:
        del holding[objection]
    return open_codes


def _find_possible_closures(case: VerificationRun, last: Entry, redacted: list[Entry]) -> list[LogPosition]:
    """Return the positions of redacted entries after `last` that could have closed the objection."""
    facts = strict_json.mapping(last.facts)
    level = strict_json.number(facts, "level") if "level" in facts else LAST_LEVEL
    positions = []
    for step in redacted if facts["state"] != "upheld" else ():
        if case.place(step) > case.place(last):
            level += step.kind == "objection.appealed"
            if step.kind in (ENDING if level >= LAST_LEVEL else ENDING[:-1]):
                positions.append(case.place(step))
    return positions
