"""`gate`: each gate opened at or after its time, its letter box as stated, with no objection open."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import islice

from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry
from micro_projects.verification.verifying.checks.each import each
from micro_projects.verification.verifying.checks.period import in_force
from micro_projects.verification.verifying.report import Checked, Line, cannot, fault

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

    untold: list[Entry]
    boxes: set[str] = field(default_factory=set)
    objections: dict[str, tuple[str, str]] = field(default_factory=dict)
    """Of each objection: notice and against what, as it last said."""
    holding: dict[tuple[str, str], dict[str, Entry]] = field(default_factory=dict)
    """By notice and what they are against, the objections that keep a gate shut, each with its last step."""

    def hear(self, objection: str, notice: str, against: str, state: str, step: Entry) -> None:
        """Take in what a step of an objection says."""
        before = self.objections.get(objection)
        if before is not None:
            self.holding.get(before, {}).pop(objection, None)
        self.objections[objection] = (notice, against)
        if state in HOLDING:
            self.holding.setdefault((notice, against), {})[objection] = step


def gate(case: Case) -> Iterator[Line]:
    """Follow letter boxes and objections up to every release; the periods are those `period` counted."""
    known = _Known(case.untold("notice.letter_box", "notice.extended", "objection."))

    def look(entry: Entry) -> Iterator[Line]:
        return _look(case, entry, known)

    yield from each(case, look, "notice.", "objection.")


def _look(case: Case, entry: Entry, known: _Known) -> Iterator[Line]:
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
    elif entry.kind == "notice.released":
        yield from _released(case, entry, code, known)


def _released(case: Case, entry: Entry, code: str, known: _Known) -> Iterator[Line]:
    subject, box = shape.text(entry.facts, "subject"), shape.flag(entry.facts, "letter_box")
    at, gate_at = shape.instant(entry.facts, "released_at"), shape.instant(entry.facts, "gate_at")
    if at < gate_at or entry.issued_at < gate_at:
        yield fault(entry.where, "gate_early", notice=code[:64], gate=gate_at.isoformat())
    about = (code, subject.partition(":")[2], code.rpartition("-")[0])
    untold = [one for one in known.untold if one.code in about and case.place(one) < case.place(entry)]
    own = {one.kind for one in untold if one.code == code}
    if box and code not in known.boxes and "notice.letter_box" not in own:
        yield fault(entry.where, "letter_box", notice=code[:64])
    notice = in_force(case.periods.get(code, []), case.place(entry))
    right = (notice.confirmed if box else notice.unconfirmed) if notice else None
    if right is None:
        yield cannot(entry.where, "gate_unknown", notice=code[:64])
    elif gate_at < right or (gate_at > right and "notice.extended" not in own):
        yield fault(
            entry.where, "time_wrong", what="gate_at", said=gate_at.isoformat(), right=right.isoformat()
        )
    ends = sum(one.kind in ENDING for one in untold)
    for against in (PROCEDURE, subject, subject.partition(":")[2]):
        holding = known.holding.get((code, against), {})
        for objection, last in islice(holding.items(), MOST_NAMED):
            if len(holding) > ends or not _may_be_over(case, last, untold):
                yield fault(entry.where, "held", objection=objection[:64], notice=code[:64])
    yield cannot(entry.where, "rests_withheld") if untold else Checked(1)


def _may_be_over(case: Case, last: Entry, untold: list[Entry]) -> bool:
    """Whether steps without facts can have ended an objection after its last known one: their kinds are public."""
    facts = shape.mapping(last.facts)
    since = [one.kind for one in untold if one.code == last.code and case.place(one) > case.place(last)]
    level = shape.number(facts, "level") if "level" in facts else LAST_LEVEL
    ending = ENDING if level + since.count("objection.appealed") >= LAST_LEVEL else ENDING[:-1]
    return facts["state"] != "upheld" and any(kind in ending for kind in since)
