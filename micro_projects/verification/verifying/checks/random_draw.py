"""The `lot` check: a random draw's order must follow from its population, log root and public number."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.kernel.random_draw import Draw, redraw
from micro_projects.kernel.random_draw import population_hash as hash_of
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.limits import MOST_CODES
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def lot(case: VerificationRun) -> Iterator[ReportLine]:
    """Repeat every random draw and report any that differs or is incomplete."""
    prepared: dict[str, Entry] = {}
    waiting: dict[str, Entry] = {}
    drawn: dict[str, Entry] = {}

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        code = strict_json.text(entry.facts, "lot")
        if entry.kind == "lot.prepared":
            yield from _check_population_hash(entry)
            if code in waiting:
                yield report_unchecked(waiting[code].where, "not_drawn")
            prepared[code] = waiting[code] = entry
        elif entry.kind == "lot.drawn":
            waiting.pop(code, None)
            yield from _check_draw_result(case, entry, prepared.get(code))
            yield from _check_drawn_once(entry, drawn.get(code))
            drawn[code] = entry

    yield from check_each_entry(case, check_entry, "lot.")
    for code in sorted(waiting):
        yield report_unchecked(waiting[code].where, "not_drawn")


def _check_population_hash(entry: Entry) -> Iterator[ReportLine]:
    """The announced population hash must match the listed entrant codes."""
    codes = _parse_codes(entry, "codes")
    try:
        expected = hash_of(codes).hex()
    except ValueError:
        raise strict_json.Malformed("codes") from None
    if strict_json.text(entry.facts, "population") != expected:
        yield fault(entry.where, "population")


def _check_draw_result(case: VerificationRun, entry: Entry, prepared: Entry | None) -> Iterator[ReportLine]:
    """Repeat one random draw and check its order, log root and timing."""
    facts = entry.facts
    disclosed = Draw(
        strict_json.digest(facts, "population"),
        strict_json.digest(facts, "log_root"),
        strict_json.text(facts, "number"),
        strict_json.digest(facts, "seed"),
        tuple(_parse_codes(entry, "order")),
    )
    if prepared is None:
        yield report_unchecked(entry.where, "not_prepared")
    else:
        yield from _check_seed_inputs(case, entry, prepared, disclosed)
    codes = _parse_codes(prepared, "codes") if prepared is not None else list(disclosed.order)
    if not redraw(disclosed, codes):
        yield fault(entry.where, "redrawn")
    yield Checked(1)


def _check_drawn_once(entry: Entry, previous: Entry | None) -> Iterator[ReportLine]:
    """Report a draw with two different results: a fault within one log, unchecked across logs."""
    if previous is None or strict_json.digest(previous.facts, "seed") == strict_json.digest(
        entry.facts, "seed"
    ):
        return
    if previous.log == entry.log:
        yield fault(entry.where, "drawn_twice", first=previous.where)
    else:
        yield report_unchecked(entry.where, "drawn_before", first=previous.where)


def _check_seed_inputs(
    case: VerificationRun, entry: Entry, prepared: Entry, disclosed: Draw
) -> Iterator[ReportLine]:
    """The seed needs the root from just after the entrants were published, and a number known later."""
    tree = case.logs[prepared.log].tree
    if tree is None:
        yield report_unchecked(entry.where, "no_leaves")
    elif tree.root(prepared.index + 1) != disclosed.log_root:
        yield fault(entry.where, "lot_root", size=prepared.index + 1)
    due = strict_json.instant(prepared.facts, "number_due_at")
    if entry.is_before(due):
        yield fault(entry.where, "number_early", due=due.isoformat())
    if due <= prepared.issued_at:
        yield fault(prepared.where, "number_known", due=due.isoformat())


def _parse_codes(entry: Entry, key: str) -> list[str]:
    codes = strict_json.texts(entry.facts, key)
    if len(codes) > MOST_CODES:
        raise strict_json.Malformed(key)
    return codes
