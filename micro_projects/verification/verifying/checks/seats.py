"""The `seats` check: a project's resident supervisors must follow from the drawn order and published attributes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from micro_projects.supervision.oversight.supervisors import seat_rules
from micro_projects.supervision.oversight.supervisors.seat_rules import SeatCandidate
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.checks.supervisor_panels import check_panels
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

# Limits far above any real community's volunteers and seats. A larger draw is treated as malformed.
MOST_CODES = 10_000
MOST_PLACES = 20


@dataclass(slots=True)
class SeatingState:
    """A project's supervisor seats: their number, the candidates in drawn order and the current holders."""

    places: int = 0
    drawn: dict[str, SeatCandidate] = field(default_factory=dict)
    office: set[str] = field(default_factory=set)
    untold: set[str] = field(default_factory=set, kw_only=True)
    """The kinds of its entries without facts. `supervision.seats` is cleared at the next known seating."""


def seats(case: VerificationRun) -> Iterator[ReportLine]:
    """Recompute each project's supervisors and their replacements, and report any difference."""
    candidates_by_draw: dict[str, dict[str, SeatCandidate]] = {}
    projects: dict[str, SeatingState] = {}

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        if entry.kind == "supervision.population" and "households" not in strict_json.mapping(entry.facts):
            yield report_unchecked(entry.where, "older_rules")
        elif entry.kind == "supervision.population":
            candidates_by_draw[strict_json.text(entry.facts, "lot")] = _parse_candidates(entry)
            projects.setdefault(entry.code, SeatingState()).places = _parse_seat_count(entry)
        elif entry.kind == "lot.drawn" and strict_json.text(entry.facts, "lot") in candidates_by_draw:
            candidates = candidates_by_draw[strict_json.text(entry.facts, "lot")]
            order = strict_json.texts(entry.facts, "order")
            if set(order) != set(candidates):
                yield fault(entry.where, "population")
            projects[entry.code].drawn |= {code: candidates[code] for code in order if code in candidates}
        elif entry.kind == "supervision.seats":
            yield from _check_seating(entry, projects.get(entry.code))

    def note_redacted(entry: Entry) -> None:
        """After a redacted entry about its supervisors, a project's mismatches may count as unchecked."""
        projects.setdefault(entry.code, SeatingState()).untold.add(entry.kind)

    yield from check_each_entry(
        case, check_entry, "supervision.population", "supervision.seats", "lot.drawn", untold=note_redacted
    )
    yield from check_panels(case)


def _parse_seat_count(entry: Entry) -> int:
    seat_count = strict_json.number(entry.facts, "places", 1)
    if seat_count > MOST_PLACES:
        raise strict_json.Malformed("places")
    return seat_count


def _parse_candidates(entry: Entry) -> dict[str, SeatCandidate]:
    facts = entry.facts
    tiers = strict_json.mapping(facts, "tiers")
    households = strict_json.mapping(facts, "households")
    in_grid = set(strict_json.texts(facts, "in_grid"))
    if not tiers or len(tiers) > MOST_CODES or any(tier not in seat_rules.TIERS for tier in tiers.values()):
        raise strict_json.Malformed("tiers")
    return {
        code: SeatCandidate(code, tier, code in in_grid, strict_json.text(households, code))
        for code, tier in tiers.items()
    }


def _check_seating(entry: Entry, state: SeatingState | None) -> Iterator[ReportLine]:
    """Check an entry's list of supervisors against a repeat of the seating rules."""
    if state is None or not state.drawn:
        yield report_unchecked(entry.where, "not_prepared")
        return
    in_office, left_office, passed_over = (
        set(strict_json.texts(entry.facts, key)) for key in ("in_office", "left_office", "passed_over")
    )
    staying = state.office - left_office
    waiting = [
        candidate
        for code, candidate in state.drawn.items()
        if code not in staying | left_office | passed_over
    ]
    incumbents = [candidate for code, candidate in state.drawn.items() if code in staying]
    newly_seated = seat_rules.seated(waiting, incumbents, max(0, state.places - len(staying)))
    if in_office != staying | {str(candidate.who) for candidate in newly_seated}:
        from_redacted_draw = state.untold and not in_office <= state.drawn.keys()
        is_uncertain = from_redacted_draw or "supervision.seats" in state.untold
        yield (
            report_unchecked(entry.where, "rests_withheld")
            if is_uncertain
            else fault(entry.where, "seated_other")
        )
    state.untold.discard("supervision.seats")
    state.office = in_office
    yield Checked(1)
