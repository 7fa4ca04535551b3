"""The `ledger` check: postings must be unique and permitted, with no overdrawn account and correct totals."""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from micro_projects.execution.funds.rules import ACCOUNTS, FLOWS, OF_PROJECT, SOURCES, STRUCK
from micro_projects.execution.funds.statement.adding_up import Moved, add_up
from micro_projects.kernel import canonical
from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry, Place
from micro_projects.verification.verifying.checks.batches import check_batches
from micro_projects.verification.verifying.checks.each import check_each_entry
from micro_projects.verification.verifying.postings import (
    POSTING,
    Ledger,
    Posting,
    Unseen,
    cycle_of,
    ledgers,
    posting_of,
)
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def ledger(case: Case) -> Iterator[ReportLine]:
    """Recompute each cycle's ledger and check its statements, carry-overs, reversals and final accounts."""
    found: dict[str, Ledger] = {}
    yield from ledgers(case, found)
    unseen = Unseen(case)
    for cycle in sorted(found):
        yield from _monthly(case, found[cycle], unseen)
        yield from _cycle(case, found[cycle])
    yield from _carried(case, found, unseen)
    yield from check_batches(case, found, unseen)
    taken: set[tuple[str, int]] = set()
    yield from check_each_entry(case, lambda entry: _struck(entry, found, taken), "money.strike")

    of_project: dict[str, list[tuple[Posting, Place]]] = defaultdict(list)
    for book in found.values():
        for number in sorted(book.postings):
            one = book.postings[number]
            of_project[one.subject].append((one, case.place(book.where[number])))

    def final(entry: Entry) -> Iterator[ReportLine]:
        """Return the verifier's report lines from comparing a project's published final account with its cycle's
        ledger.
        """
        books = [book for book in found.values() if entry.code.startswith(f"{book.cycle}-")]
        numbered = books[0].monthly | books[0].postings if books else {}
        return _final(entry, case.place(entry), of_project, unseen, numbered)

    yield from check_each_entry(case, final, "notice.E4")


def _cycle(case: Case, book: Ledger) -> Iterator[ReportLine]:
    """Replay a cycle's published ledger postings and yield the verifier's report lines on its monthly and annual
    statements, or on missing postings.
    """
    known = book.monthly | book.postings
    count = max(known, default=0)
    untold = [one for one in case.untold(*POSTING) if f"{one.code}-".startswith(f"{book.cycle}-")]
    if len(known) < count:
        yield from _skipped(case, book, sorted(known), untold)
        yield report_unchecked(book.cycle[:64], "postings_missing", count=count - len(known), total=count)
        return
    balances: Counter[tuple[str, str]] = Counter()
    sums: Counter[str] = Counter()
    after: dict[int, Counter[str]] = {0: Counter()}
    wanted = {last for _, last in book.months}
    for number in range(1, count + 1):
        one = known[number]
        yield from _post(book, one, balances, sums)
        if number in wanted:
            after[number] = sums.copy()
    for month, last in book.months:
        if _untold_since(case, book, last, month, untold):
            yield report_unchecked(month.where, "rests_withheld")
        else:
            yield from _balances(month, after[last])
    for year, last in book.years:
        if _untold_since(case, book, last, year, untold):
            yield report_unchecked(year.where, "rests_withheld")
        else:
            yield from _year(year, [known[number] for number in range(1, last + 1)])


def _skipped(case: Case, book: Ledger, numbers: list[int], untold: list[Entry]) -> Iterator[ReportLine]:
    """If all entries are available, report gaps in posting numbers that no redacted entry could explain."""
    if not _every_entry(case):
        return
    told, withheld = sorted(book.where), sorted(map(case.place, untold))
    for before, number in pairwise([0, *numbers]):
        at = bisect_left(told, number)
        # no gap, or known only from a monthly statement (see `_monthly`)
        if number == before + 1 or at == len(told):
            continue
        since = case.place(book.where[told[at - 1]]) if at else (0, -1)
        after = book.where[told[at]]
        if bisect_left(withheld, since) == bisect_left(withheld, case.place(after)):
            yield fault(after.where, "posting_gap", number=before + 1)


def _every_entry(case: Case) -> bool:
    """Return whether the source has every entry of every log, including predecessor logs."""
    for begun in case.of("log.begun"):
        try:
            before = case.logs.get(shape.text(begun.facts, "predecessor"))
            if before is None or before.size < shape.number(begun.facts, "held_size"):
                return False
        except shape.Malformed:
            return False
    return all(log.whole for log in case.logs.values())


def _untold_since(case: Case, book: Ledger, last: int, statement: Entry, untold: list[Entry]) -> bool:
    """Return whether a redacted money entry in `untold` lies between ledger posting number `last` and a financial
    statement, so that its totals cannot be verified.

    Entries that a monthly statement repeats do not count.
    """
    since, until = case.place(book.where[last]) if last in book.where else (0, -1), case.place(statement)
    return any(
        since < case.place(one) < until
        and not any(case.place(month) <= until and _repeats(month, one) for month, _ in book.months)
        for one in untold
    )


def _repeats(month: Entry, act: Entry) -> bool:
    """Return whether the entry `act` falls in the period covered by a monthly statement."""
    try:
        return shape.instant(month.facts, "since") <= act.issued_at < shape.instant(month.facts, "until")
    except shape.Malformed:
        return False


def _post(
    book: Ledger, one: Posting, balances: Counter[tuple[str, str]], sums: Counter[str]
) -> Iterator[ReportLine]:
    """Apply a posting to the running balances, reporting a forbidden flow or an overdrawn account."""
    where = book.where[one.number].where if one.number in book.where else book.cycle[:64]
    if (one.act, one.gives, one.receives) not in FLOWS:
        yield fault(where, "flow", number=one.number, act=one.act[:40])
    if not {one.gives, one.receives} <= ACCOUNTS.keys():
        return  # unknown account
    gives, receives = (
        (kind, one.subject if kind in OF_PROJECT else "") for kind in (one.gives, one.receives)
    )
    balances[gives] -= one.fen
    balances[receives] += one.fen
    sums[one.gives] -= one.fen
    sums[one.receives] += one.fen
    if balances[gives] < 0 and one.gives not in SOURCES:
        yield fault(where, "below_zero", number=one.number, account=one.gives[:40], fen=balances[gives])
    yield Checked(1)


def _monthly(case: Case, book: Ledger, unseen: Unseen) -> Iterator[ReportLine]:
    """Check that the postings in monthly statements match those published individually."""
    for number, one in sorted(book.monthly.items()):
        first = book.postings.get(number)
        if first is not None and first != one:
            yield fault(book.where[number].where, "posting_other", number=number)
        elif first is None and _all_told(case, book, one, unseen):
            yield fault(book.months[0][0].where, "posting_unsaid", number=number)


def _all_told(case: Case, book: Ledger, one: Posting, unseen: Unseen) -> bool:
    """Return whether a posting listed only in a monthly statement was certainly never published on its own: the log
    is complete and no redacted entry could hold it.
    """
    untold = unseen.before(one.subject, case.place(book.months[-1][0]))
    return case.logs[book.months[0][0].log].whole and one.act not in untold


def _balances(month: Entry, right: Counter[str]) -> Iterator[ReportLine]:
    """Check a monthly statement's balances against the recomputed ones in `right`."""
    try:
        said = shape.mapping(month.facts, "balances")
    except shape.Malformed as wrong:
        yield fault(month.where, "malformed", key=wrong.key)
        return
    for kind in sorted(said.keys() | {kind for kind, fen in right.items() if fen}):
        if said.get(kind, 0) != right[kind]:
            yield fault(
                month.where, "sum_other", what=kind[:40], said=str(said.get(kind, 0))[:40], right=right[kind]
            )
    yield Checked(1)


def _year(year: Entry, postings: list[Posting]) -> Iterator[ReportLine]:
    """Check an annual statement against the totals of its postings."""
    known = [one for one in postings if {one.gives, one.receives} <= ACCOUNTS.keys()]
    right = add_up(Moved(one.subject, one.act, one.gives, one.receives, one.fen) for one in known).told()
    assert year.facts is not None
    for part, sums in right.items():
        if _in_order(year.facts.get(part)) != _in_order(sums):
            yield fault(year.where, "year_other", part=part)
    yield Checked(1)


def _in_order(said: Any) -> Any:
    """Return a list in a canonical order for comparison; other values are returned unchanged."""
    return sorted(canonical.dump(line) for line in said) if isinstance(said, list) else said


def _carried(case: Case, found: dict[str, Ledger], unseen: Unseen) -> Iterator[ReportLine]:
    """Check that each amount brought forward equals what the earlier cycle carried over, and appears only once."""
    seen: set[str] = set()
    for cycle in sorted(found):
        for entry, before, fen in found[cycle].brought:
            if before in seen:
                yield fault(entry.where, "carried_twice", cycle=before[:64])
            seen.add(before)
            book = found.get(before)
            untold = "carry" in unseen.before(f"cycle:{before}", case.place(entry))
            if book is None or untold or len(book.postings) != max(book.postings, default=0):
                yield report_unchecked(entry.where, "carried_unknown", cycle=before[:64])
                continue
            right = sum(one.fen for one in book.postings.values() if one.receives == "carried")
            if fen != right:
                yield fault(entry.where, "carried_other", cycle=before[:64], said=fen, right=right)
            yield Checked(1)


def _struck(entry: Entry, found: dict[str, Ledger], taken: set[tuple[str, int]]) -> Iterator[ReportLine]:
    """Check that a reversal exactly mirrors the postings it names and that none is already in `taken`."""
    cycle, numbers = cycle_of(entry), shape.numbers(entry.facts, "struck")
    said = [posting_of(line, entry.subject) for line in shape.get_list(entry.facts, "postings")]
    if len(said) != len(numbers):
        raise shape.Malformed("struck")
    book = found.get(cycle, Ledger(cycle))
    for one, number in zip(said, numbers, strict=True):
        act = STRUCK.get((one.gives, one.receives), "")
        right = Posting(number, act, one.receives, one.gives, one.fen, one.subject)
        first = (
            book.postings.get(number) or book.monthly.get(number) or right
        )  # a missing posting is reported by `_cycle`
        if first != right or number >= one.number or (cycle, number) in taken:
            yield fault(entry.where, "struck_other", number=number)
        taken.add((cycle, number))
    yield Checked(1)


def _final(
    entry: Entry,
    place: Place,
    of_project: dict[str, list[tuple[Posting, Place]]],
    unseen: Unseen,
    numbered: dict[int, Posting],
) -> Iterator[ReportLine]:
    """Yield the verifier's report lines from comparing a project's final account notice (E4) with its ledger
    postings and their totals.

    `place` is the notice's log position, `unseen` indexes redacted money entries and `numbered` has its cycle's
    postings.
    """
    facts = entry.facts
    assert facts is not None
    if "postings" not in facts:
        yield report_unchecked(entry.where, "no_postings")
        return
    project = entry.subject.removesuffix("-E4").partition("-E4.")[0]
    said = [posting_of(line, project) for line in shape.get_list(facts, "postings")]
    # Later postings, such as the release of retention, are not in the final account.
    expected = [one for one, at in of_project.get(project, ()) if at < place]
    acts, known = unseen.before(project, place), set(expected)
    untold = {one for one in said if one.act in acts and numbered.get(one.number, one) == one} - known
    if acts and [one for one in said if one not in untold] == expected:
        yield report_unchecked(entry.where, "rests_withheld")
    elif expected and said != expected:
        yield fault(entry.where, "final_postings")
    sums: Counter[str] = Counter()
    for one in said:
        sums[one.receives] += one.fen
        sums[one.gives] -= one.fen
        sums[f"act:{one.act}"] += one.fen
    right = {
        "paid": sums["paid"],
        "retention": sums["retention"],
        "supplements": sums["act:supplement"] - sums["act:reduce"],
        "remainder": sums["act:settle"],
    }
    signed = [one.fen for one in said if one.act in ("contract", "opening") and one.receives == "contracted"]
    if len(signed) == 1:  # the postings do not show what a replaced contractor earned
        right["contracted"] = signed[0]
    if "penalty" in facts:
        right["penalty"] = sums["act:penalty"]
    for what, fen in right.items():
        if shape.number(facts, what, -(2**53)) != fen:
            yield fault(entry.where, "sum_other", what=what, said=str(facts[what])[:40], right=fen)
    yield Checked(1)
