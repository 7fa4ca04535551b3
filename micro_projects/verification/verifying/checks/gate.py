"""`gate`: each gate opened at or after its time, its letter box as stated, with no objection open."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry, Place
from micro_projects.verification.verifying.checks.each import check_each_entry
from micro_projects.verification.verifying.checks.period import in_force
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

HOLDING = {"received", "acknowledged", "rejected", "upheld"}
"""States of an objection that keep a gate shut: open ones (a rejection may still be appealed), and upheld ones,
after which the notice carries nothing."""
PROCEDURE = "procedure"
MOST_NAMED = 10
"""Objections named at one gate; one is enough to show that it should not have opened."""
ENDING = ("objection.settled", "objection.withdrawn", "objection.decided")
"""Steps after which an objection may hold no more; a decision only at the last level."""
LAST_LEVEL = 2


@dataclass(slots=True)
class _Known:
    """What was said so far, read in order."""

    last: dict[str, Entry]
    """Of each objection, the last step of the whole record whose facts are there."""
    untold: dict[str, list[Entry]] = field(default_factory=dict)
    """Steps without facts, by the code they are filed under."""
    ended: dict[Place, list[Place]] = field(default_factory=dict)
    """Those of them that are taken to have ended an objection, each with all that can have ended the same."""
    longer: set[str] = field(default_factory=set)
    """Notices whose last extension is without facts."""
    boxes: set[str] = field(default_factory=set)
    objections: dict[str, tuple[str, str]] = field(default_factory=dict)
    """Of each objection: notice and against what, as it last said."""
    holding: dict[tuple[str, str], dict[str, Entry]] = field(default_factory=dict)
    """By notice and what they are against, the objections that keep a gate shut, each with its last step."""

    def miss(self, step: Entry) -> None:
        """Take in what kind and subject say of a step without facts."""
        if step.kind == "notice.letter_box":
            self.boxes.add(step.code)
        elif step.kind == "notice.extended":
            self.boxes.discard(step.code)
            self.longer.add(step.code)
        elif step.kind.startswith("objection."):
            self.untold.setdefault(step.code, []).append(step)

    def end(self, steps: list[Place], tried: set[Place]) -> bool:
        """Give an objection one of the steps that can have ended it; who has that one gets another, if there is one."""
        for step in sorted(steps, key=self.ended.__contains__):
            if step not in tried:
                tried.add(step)
                if step not in self.ended or self.end(self.ended[step], tried):
                    self.ended[step] = steps
                    return True
        return False

    def hear(self, objection: str, notice: str, against: str, state: str, step: Entry) -> None:
        """Take in what a step of an objection says."""
        before = self.objections.get(objection)
        if before is not None:
            self.holding.get(before, {}).pop(objection, None)
        self.objections[objection] = (notice, against)
        if state in HOLDING:
            self.holding.setdefault((notice, against), {})[objection] = step


def gate(case: Case) -> Iterator[ReportLine]:
    """Follow letter boxes and objections up to every release; the periods are those `period` counted."""
    known = _Known({str(one.facts.get("objection")): one for one in case.of("objection.") if one.facts})

    def look(entry: Entry) -> Iterator[ReportLine]:
        return _look(case, entry, known)

    yield from check_each_entry(case, look, "notice.", "objection.", untold=known.miss)


def _look(case: Case, entry: Entry, known: _Known) -> Iterator[ReportLine]:
    facts = shape.mapping(entry.facts)
    code = shape.text(facts, "notice")
    if entry.kind.startswith("objection."):
        if "objection" in facts and "state" in facts:
            state, against = shape.text(facts, "state"), shape.text(facts, "against")
            known.hear(shape.text(facts, "objection"), code, against, state, entry)
    elif entry.kind == "notice.letter_box":
        known.boxes.add(code)
    elif entry.kind == "notice.extended":
        known.boxes.discard(code)  # the box is looked into after the last day
        known.longer.discard(code)
    elif entry.kind == "notice.released":
        yield from _released(case, entry, code, known)


def _released(case: Case, entry: Entry, code: str, known: _Known) -> Iterator[ReportLine]:
    subject, box = shape.text(entry.facts, "subject"), shape.flag(entry.facts, "letter_box")
    at, gate_at = shape.instant(entry.facts, "released_at"), shape.instant(entry.facts, "gate_at")
    if at < gate_at or entry.issued_at < gate_at:
        yield fault(entry.where, "gate_early", notice=code[:64], gate=gate_at.isoformat())
    if box and code not in known.boxes:
        yield fault(entry.where, "letter_box", notice=code[:64])
    notice = in_force(case.periods.get(code, []), case.place(entry))
    right = (notice.confirmed if box else notice.unconfirmed) if notice else None
    longer = code in known.longer
    if right is None:
        yield report_unchecked(entry.where, "gate_unknown", notice=code[:64])
    elif gate_at <= right if longer else gate_at != right:
        due = f"> {right.isoformat()}" if longer else right.isoformat()
        yield fault(entry.where, "time_wrong", what="gate_at", said=gate_at.isoformat(), right=due)
    for against in (PROCEDURE, subject, subject.partition(":")[2]):
        for objection in _still_open(case, known, known.holding.get((code, against), {})):
            yield fault(entry.where, "held", objection=objection[:64], notice=code[:64])
    about = (subject.partition(":")[2], code.rpartition("-")[0])
    unsure = longer or any(one in known.untold for one in about)
    yield report_unchecked(entry.where, "rests_withheld") if unsure else Checked(1)


def _still_open(case: Case, known: _Known, holding: dict[str, Entry]) -> list[str]:
    """The first objections that no step without facts can have ended; those that one can hold no more."""
    still: list[str] = []
    over: list[str] = []
    for objection, last in holding.items():
        goes_on = known.last[objection] is not last
        ends = not goes_on and known.end(_ending(case, last, known.untold.get(last.code, [])), set())
        (over if ends else still).append(objection)
        if len(still) == MOST_NAMED:
            break
    for objection in over:
        del holding[objection]
    return still


def _ending(case: Case, last: Entry, untold: list[Entry]) -> list[Place]:
    """Steps without facts that can have ended an objection after its last known one."""
    facts = shape.mapping(last.facts)
    level = shape.number(facts, "level") if "level" in facts else LAST_LEVEL
    found = []
    for one in untold if facts["state"] != "upheld" else ():
        if case.place(one) > case.place(last):
            level += one.kind == "objection.appealed"
            if one.kind in (ENDING if level >= LAST_LEVEL else ENDING[:-1]):
                found.append(case.place(one))
    return found
