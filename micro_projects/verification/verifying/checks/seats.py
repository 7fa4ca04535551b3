"""The `seats` check: a project's resident supervisors must follow from the drawn order and published attributes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from micro_projects.supervision.oversight.supervisors import seat_rules
from micro_projects.supervision.oversight.supervisors.seat_rules import Standing
from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry
from micro_projects.verification.verifying.checks.each import check_each_entry
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

MOST_CODES, MOST_PLACES = 10_000, 20
"""Limits far above any real community's volunteers and seats. A larger draw is treated as malformed."""


@dataclass(slots=True)
class Known:
    """A project's supervisor seats: their number, the candidates in drawn order and the current holders."""

    places: int = 0
    drawn: dict[str, Standing] = field(default_factory=dict)
    office: set[str] = field(default_factory=set)
    untold: set[str] = field(default_factory=set, kw_only=True)
    """The kinds of its entries without facts. `supervision.seats` is cleared at the next known seating."""


def seats(case: Case) -> Iterator[ReportLine]:
    """Recompute each project's supervisors and their replacements, and report any difference."""
    lots: dict[str, dict[str, Standing]] = {}
    projects: dict[str, Known] = {}

    def look(entry: Entry) -> Iterator[ReportLine]:
        """Record or verify one log entry about drawing a project's resident supervisors (candidates, order or
        seats), yielding report lines.
        """
        if entry.kind == "supervision.population" and "households" not in shape.mapping(entry.facts):
            yield report_unchecked(entry.where, "older_rules")
        elif entry.kind == "supervision.population":
            lots[shape.text(entry.facts, "lot")] = _standing(entry)
            projects.setdefault(entry.code, Known()).places = _places(entry)
        elif entry.kind == "lot.drawn" and shape.text(entry.facts, "lot") in lots:
            told = lots[shape.text(entry.facts, "lot")]
            order = shape.texts(entry.facts, "order")
            if set(order) != set(told):
                yield fault(entry.where, "population")
            projects[entry.code].drawn |= {code: told[code] for code in order if code in told}
        elif entry.kind == "supervision.seats":
            yield from _seated(entry, projects.get(entry.code))

    def untold(entry: Entry) -> None:
        """Note that a log entry about a project's resident supervisors is redacted, so that later mismatches may
        count as unchecked.
        """
        projects.setdefault(entry.code, Known()).untold.add(entry.kind)

    yield from check_each_entry(
        case, look, "supervision.population", "supervision.seats", "lot.drawn", untold=untold
    )


def _places(entry: Entry) -> int:
    """Return an entry's number of supervisor seats. Raises `Malformed` unless it is from 1 to `MOST_PLACES`."""
    places = shape.number(entry.facts, "places", 1)
    if places > MOST_PLACES:
        raise shape.Malformed("places")
    return places


def _standing(entry: Entry) -> dict[str, Standing]:
    """Parse each supervisor candidate's tier, grid and household, by draw code. Raises `Malformed`."""
    facts = entry.facts
    tiers, households = shape.mapping(facts, "tiers"), shape.mapping(facts, "households")
    near = set(shape.texts(facts, "in_grid"))
    if not tiers or len(tiers) > MOST_CODES or any(tier not in seat_rules.TIERS for tier in tiers.values()):
        raise shape.Malformed("tiers")
    return {
        code: Standing(code, tier, code in near, shape.text(households, code)) for code, tier in tiers.items()
    }


def _seated(entry: Entry, known: Known | None) -> Iterator[ReportLine]:
    """Check an entry's list of supervisors against a repeat of the seating rules."""
    if known is None or not known.drawn:
        yield report_unchecked(entry.where, "not_prepared")
        return
    office, left, passed = (
        set(shape.texts(entry.facts, key)) for key in ("in_office", "left_office", "passed_over")
    )
    kept = known.office - left
    waiting = [one for code, one in known.drawn.items() if code not in kept | left | passed]
    beside = [one for code, one in known.drawn.items() if code in kept]
    taken = seat_rules.seated(waiting, beside, max(0, known.places - len(kept)))
    if office != kept | {str(one.who) for one in taken}:
        of_untold_lot = known.untold and not office <= known.drawn.keys()
        unsure = of_untold_lot or "supervision.seats" in known.untold
        yield (
            report_unchecked(entry.where, "rests_withheld") if unsure else fault(entry.where, "seated_other")
        )
    known.untold.discard("supervision.seats")
    known.office = office
    yield Checked(1)
