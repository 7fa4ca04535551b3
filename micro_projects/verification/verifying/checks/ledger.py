"""The `ledger` check: postings must be unique and permitted, with no overdrawn account and correct totals."""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from micro_projects.execution.money.funds.rules import ACCOUNTS, FLOWS, OF_PROJECT, SOURCES, STRUCK
from micro_projects.execution.money.funds.statement.calculation import FlowTotal, add_up
from micro_projects.kernel import canonical
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, LogPosition, VerificationRun
from micro_projects.verification.verifying.checks.batches import check_batches
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.checks.year_account import check_year_accounts
from micro_projects.verification.verifying.postings import (
    POSTING,
    Ledger,
    Posting,
    RedactedPostings,
    cycle_of,
    ledgers,
    posting_of,
)
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def ledger(case: VerificationRun) -> Iterator[ReportLine]:
    """Recompute each cycle's ledger and check its statements, carry-overs, reversals and final accounts."""
    books_by_cycle: dict[str, Ledger] = {}
    yield from ledgers(case, books_by_cycle)
    redacted_postings = RedactedPostings(case)
    for cycle in sorted(books_by_cycle):
        yield from _check_monthly_postings(case, books_by_cycle[cycle], redacted_postings)
        yield from _replay_cycle(case, books_by_cycle[cycle])
    yield from _check_carry_overs(case, books_by_cycle, redacted_postings)
    yield from check_batches(case, books_by_cycle, redacted_postings)
    yield from check_year_accounts(case, books_by_cycle)
    reversed_postings: set[tuple[str, int]] = set()
    yield from check_each_entry(
        case, lambda entry: _check_income_reversal(entry, books_by_cycle, reversed_postings), "money.strike"
    )

    postings_by_project: dict[str, list[tuple[Posting, LogPosition]]] = defaultdict(list)
    for book in books_by_cycle.values():
        for number in sorted(book.postings):
            posting = book.postings[number]
            postings_by_project[posting.subject].append((posting, case.place(book.where[number])))

    def check_final_account(entry: Entry) -> Iterator[ReportLine]:
        books = [book for book in books_by_cycle.values() if entry.code.startswith(f"{book.cycle}-")]
        numbered = books[0].monthly | books[0].postings if books else {}
        return _check_final_account(
            entry, case.place(entry), postings_by_project, redacted_postings, numbered
        )

    yield from check_each_entry(case, check_final_account, "notice.E4")


def _replay_cycle(case: VerificationRun, book: Ledger) -> Iterator[ReportLine]:
    """Replay the published postings, and report on the statements or on missing postings."""
    postings = book.monthly | book.postings
    count = max(postings, default=0)
    redacted = [entry for entry in case.untold(*POSTING) if f"{entry.code}-".startswith(f"{book.cycle}-")]
    if len(postings) < count:
        yield from _check_posting_gaps(case, book, sorted(postings), redacted)
        yield report_unchecked(book.cycle[:64], "postings_missing", count=count - len(postings), total=count)
        return
    balances: Counter[tuple[str, str]] = Counter()
    sums: Counter[str] = Counter()
    sums_after: dict[int, Counter[str]] = {0: Counter()}
    month_end_numbers = {last for _, last in book.months}
    for number in range(1, count + 1):
        posting = postings[number]
        yield from _apply_posting(book, posting, balances, sums)
        if number in month_end_numbers:
            sums_after[number] = sums.copy()
    for month, last in book.months:
        if _has_redaction_since(case, book, last, month, redacted):
            yield report_unchecked(month.where, "rests_withheld")
        else:
            yield from _check_balances(month, sums_after[last])
    for year, last in book.years:
        if _has_redaction_since(case, book, last, year, redacted):
            yield report_unchecked(year.where, "rests_withheld")
        else:
            yield from _check_annual_statement(year, [postings[number] for number in range(1, last + 1)])


def _check_posting_gaps(
    case: VerificationRun, book: Ledger, numbers: list[int], redacted: list[Entry]
) -> Iterator[ReportLine]:
    """If all entries are available, report gaps in posting numbers that no redacted entry could explain."""
    if not _has_all_entries(case):
        return
    published = sorted(book.where)
    withheld = sorted(map(case.place, redacted))
    for previous, number in pairwise([0, *numbers]):
        index = bisect_left(published, number)
        # no gap, or known only from a monthly statement (see `_check_monthly_postings`)
        if number == previous + 1 or index == len(published):
            continue
        since = case.place(book.where[published[index - 1]]) if index else (0, -1)
        next_entry = book.where[published[index]]
        if bisect_left(withheld, since) == bisect_left(withheld, case.place(next_entry)):
            yield fault(next_entry.where, "posting_gap", number=previous + 1)


def _has_all_entries(case: VerificationRun) -> bool:
    """Return whether the source has every entry of every log, including predecessor logs."""
    for first_entry in case.of("log.begun"):
        try:
            predecessor = case.logs.get(strict_json.text(first_entry.facts, "predecessor"))
            if predecessor is None or predecessor.size < strict_json.number(first_entry.facts, "held_size"):
                return False
        except strict_json.Malformed:
            return False
    return all(log.whole for log in case.logs.values())


def _has_redaction_since(
    case: VerificationRun, book: Ledger, last: int, statement: Entry, redacted: list[Entry]
) -> bool:
    """Return whether a redacted money entry in `redacted` lies between ledger posting number `last` and a financial
    statement, so that its totals cannot be verified.

    Entries that a monthly statement repeats do not count.
    """
    since = case.place(book.where[last]) if last in book.where else (0, -1)
    until = case.place(statement)
    return any(
        since < case.place(entry) < until
        and not any(
            case.place(month) <= until and _is_in_statement_period(month, entry) for month, _ in book.months
        )
        for entry in redacted
    )


def _is_in_statement_period(month: Entry, entry: Entry) -> bool:
    """Return whether the entry `entry` falls in the period covered by a monthly statement."""
    try:
        return (
            strict_json.instant(month.facts, "since")
            <= entry.issued_at
            < strict_json.instant(month.facts, "until")
        )
    except strict_json.Malformed:
        return False


def _apply_posting(
    book: Ledger, posting: Posting, balances: Counter[tuple[str, str]], sums: Counter[str]
) -> Iterator[ReportLine]:
    """Apply a posting to the running balances, reporting a forbidden flow or an overdrawn account."""
    where = book.where[posting.number].where if posting.number in book.where else book.cycle[:64]
    if (posting.act, posting.gives, posting.receives) not in FLOWS:
        yield fault(where, "flow", number=posting.number, act=posting.act[:40])
    if not {posting.gives, posting.receives} <= ACCOUNTS.keys():
        return  # unknown account
    gives, receives = (
        (kind, posting.subject if kind in OF_PROJECT else "") for kind in (posting.gives, posting.receives)
    )
    balances[gives] -= posting.fen
    balances[receives] += posting.fen
    sums[posting.gives] -= posting.fen
    sums[posting.receives] += posting.fen
    if balances[gives] < 0 and posting.gives not in SOURCES:
        yield fault(
            where, "below_zero", number=posting.number, account=posting.gives[:40], fen=balances[gives]
        )
    yield Checked(1)


def _check_monthly_postings(
    case: VerificationRun, book: Ledger, redacted_postings: RedactedPostings
) -> Iterator[ReportLine]:
    """Check that the postings in monthly statements match those published individually."""
    for number, posting in sorted(book.monthly.items()):
        original = book.postings.get(number)
        if original is not None and original != posting:
            yield fault(book.where[number].where, "posting_other", number=number)
        elif original is None and _was_never_published(case, book, posting, redacted_postings):
            yield fault(book.months[0][0].where, "posting_unsaid", number=number)


def _was_never_published(
    case: VerificationRun, book: Ledger, posting: Posting, redacted_postings: RedactedPostings
) -> bool:
    """Return whether a posting in a monthly statement was never published on its own.

    This is certain only if the log is complete and no redacted entry could hold the posting.
    """
    redacted = redacted_postings.before(posting.subject, case.place(book.months[-1][0]))
    return case.logs[book.months[0][0].log].whole and posting.act not in redacted


def _check_balances(month: Entry, expected: Counter[str]) -> Iterator[ReportLine]:
    """Check a monthly statement's balances against the recomputed ones in `expected`."""
    try:
        published = strict_json.mapping(month.facts, "balances")
    except strict_json.Malformed as error:
        yield fault(month.where, "malformed", key=error.key)
        return
    for kind in sorted(published.keys() | {kind for kind, fen in expected.items() if fen}):
        if published.get(kind, 0) != expected[kind]:
            yield fault(
                month.where,
                "sum_other",
                what=kind[:40],
                said=str(published.get(kind, 0))[:40],
                right=expected[kind],
            )
    yield Checked(1)


def _check_annual_statement(year: Entry, postings: list[Posting]) -> Iterator[ReportLine]:
    """Check an annual statement against the totals of its postings."""
    valid_postings = [posting for posting in postings if {posting.gives, posting.receives} <= ACCOUNTS.keys()]
    expected = add_up(
        FlowTotal(posting.subject, posting.act, posting.gives, posting.receives, posting.fen)
        for posting in valid_postings
    ).told()
    assert year.facts is not None
    for part, sums in expected.items():
        if _sort_canonically(year.facts.get(part)) != _sort_canonically(sums):
            yield fault(year.where, "year_other", part=part)
    yield Checked(1)


def _sort_canonically(value: Any) -> Any:
    return sorted(canonical.dump(line) for line in value) if isinstance(value, list) else value


def _check_carry_overs(
    case: VerificationRun, books: dict[str, Ledger], redacted_postings: RedactedPostings
) -> Iterator[ReportLine]:
    """Check that each amount brought forward equals what the earlier cycle carried over, and appears only once."""
    carried_cycles: set[str] = set()
    for cycle in sorted(books):
        for entry, source_cycle, fen in books[cycle].brought:
            if source_cycle in carried_cycles:
                yield fault(entry.where, "carried_twice", cycle=source_cycle[:64])
            carried_cycles.add(source_cycle)
            book = books.get(source_cycle)
            redacted = "carry" in redacted_postings.before(f"cycle:{source_cycle}", case.place(entry))
            if book is None or redacted or len(book.postings) != max(book.postings, default=0):
                yield report_unchecked(entry.where, "carried_unknown", cycle=source_cycle[:64])
                continue
            expected = sum(posting.fen for posting in book.postings.values() if posting.receives == "carried")
            if fen != expected:
                yield fault(entry.where, "carried_other", cycle=source_cycle[:64], said=fen, right=expected)
            yield Checked(1)


def _check_income_reversal(
    entry: Entry, books: dict[str, Ledger], reversed_postings: set[tuple[str, int]]
) -> Iterator[ReportLine]:
    """Check that a reversal exactly mirrors the postings it names and that none is already in `reversed_postings`."""
    cycle = cycle_of(entry)
    numbers = strict_json.numbers(entry.facts, "struck")
    published = [posting_of(line, entry.subject) for line in strict_json.get_list(entry.facts, "postings")]
    if len(published) != len(numbers):
        raise strict_json.Malformed("struck")
    book = books.get(cycle, Ledger(cycle))
    for posting, number in zip(published, numbers, strict=True):
        act = STRUCK.get((posting.gives, posting.receives), "")
        expected = Posting(number, act, posting.receives, posting.gives, posting.fen, posting.subject)
        original = (
            book.postings.get(number) or book.monthly.get(number) or expected
        )  # a missing posting is reported by `_replay_cycle`
        if (original.act, original.receives, posting.gives) == ("reclaim", "committed", "pool"):
            # The project had already used or returned the repayment.
            expected = Posting(number, act, posting.receives, "committed", posting.fen, posting.subject)
        if original != expected or number >= posting.number or (cycle, number) in reversed_postings:
            yield fault(entry.where, "struck_other", number=number)
        reversed_postings.add((cycle, number))
    yield Checked(1)


def _check_final_account(
    entry: Entry,
    position: LogPosition,
    postings_by_project: dict[str, list[tuple[Posting, LogPosition]]],
    redacted_postings: RedactedPostings,
    postings_by_number: dict[int, Posting],
) -> Iterator[ReportLine]:
    """Yield the verifier's report lines from comparing a project's final account notice (E4) with its ledger
    postings and their totals.

    `position` is the notice's log position, `redacted_postings` indexes redacted money entries and
    `postings_by_number` has its cycle's postings.
    """
    facts = entry.facts
    assert facts is not None
    if "paper_number" in facts:  # see `papers`
        return
    if "postings" not in facts:
        yield report_unchecked(entry.where, "no_postings")
        return
    project = entry.subject.removesuffix("-E4").partition("-E4.")[0]
    published = [posting_of(line, project) for line in strict_json.get_list(facts, "postings")]
    # Later postings, such as the release of retention, are not in the final account.
    expected = [
        posting for posting, posted_at in postings_by_project.get(project, ()) if posted_at < position
    ]
    redacted_acts = redacted_postings.before(project, position)
    expected_set = set(expected)
    redacted = {
        posting
        for posting in published
        if posting.act in redacted_acts and postings_by_number.get(posting.number, posting) == posting
    } - expected_set
    if redacted_acts and [posting for posting in published if posting not in redacted] == expected:
        yield report_unchecked(entry.where, "rests_withheld")
    elif expected and published != expected:
        yield fault(entry.where, "final_postings")
    sums: Counter[str] = Counter()
    for posting in published:
        sums[posting.receives] += posting.fen
        sums[posting.gives] -= posting.fen
        sums[f"act:{posting.act}"] += posting.fen
    expected_totals = {
        "paid": sums["paid"],
        "retention": sums["retention"],
        "supplements": sums["act:supplement"] - sums["act:reduce"],
        "remainder": sums["act:settle"],
    }
    contract_amounts = [
        posting.fen
        for posting in published
        if posting.act in ("contract", "opening") and posting.receives == "contracted"
    ]
    if len(contract_amounts) == 1:  # the postings do not show what a replaced contractor earned
        expected_totals["contracted"] = contract_amounts[0] + sum(
            posting.fen if posting.receives == "contracted" else -posting.fen
            for posting in published
            if posting.act == "correct"
        )
    if "penalty" in facts:
        expected_totals["penalty"] = sums["act:penalty"]
    for name, fen in expected_totals.items():
        if strict_json.number(facts, name, -(2**53)) != fen:
            yield fault(entry.where, "sum_other", what=name, said=str(facts[name])[:40], right=fen)
    yield Checked(1)
