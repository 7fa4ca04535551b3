"""Part of the `payment` check: each paper took two people, and its postings are what it says."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from micro_projects.disclosure.open_data.tables.value_formats import local_day
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.corrections import is_in_scope
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.postings import Posting, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

_PAPERS = ("project.paper", "project.paper_withdrawn")
_SPENT = {("committed", "paid"): "fen", ("committed", "retention"): "withheld_fen"}
_MOVES = {
    "payment": _SPENT,
    "reimbursement": _SPENT,
    "release": {("retention", "paid"): "fen"},
    "refund": {("paid", "committed"): "fen"},
}
"""The fact that gives the amount of each of a paper's postings."""
Moves = Counter[tuple[str, str]]


def check_papers(case: VerificationRun) -> Iterator[ReportLine]:
    """Compare the entries of papers with those of the ledger, in both directions."""
    register = _Register(case)
    yield from check_each_entry(case, register.check_paper, *_PAPERS)
    yield from check_each_entry(case, register.check_booking, "money.paper")
    yield from check_each_entry(case, register.note_loan, "money.redate")
    yield from register.check_remainders()
    yield from _check_final_accounts(case)


def _is_whole(case: VerificationRun) -> bool:
    return bool(case.manifest) or all(log.whole for log in case.logs.values())


class _Register:
    """The papers seen so far and what is not yet posted for them, by (project, number)."""

    def __init__(self, case: VerificationRun) -> None:
        self.case = case
        self.papers: dict[tuple[str, int], Entry] = {}
        self.unposted: dict[tuple[str, int], Moves] = {}
        self.withdrawn: set[tuple[str, int]] = set()
        self.lent: Counter[str] = Counter()
        approvals = case.of("money.commit", "money.opening")
        self.funded_on = {entry.code: str(local_day(entry.issued_at)) for entry in approvals}
        self.hidden = {entry.code for entry in case.untold(*_PAPERS, "money.paper", "money.redate")}

    def _report_missing(self, entry: Entry, finding: ReportLine) -> ReportLine:
        """Return a finding about something missing only if the source should have it."""
        is_sure = _is_whole(self.case) and is_in_scope(self.case, entry) and entry.code not in self.hidden
        return finding if is_sure else report_unchecked(entry.where, "rests_withheld")

    def check_paper(self, entry: Entry) -> Iterator[ReportLine]:
        key = entry.code, strict_json.number(entry.facts, "number", 1)
        hands = strict_json.mapping(entry.facts, "two_hands")
        if strict_json.text(hands, "typist") == strict_json.text(hands, "checker"):
            yield fault(entry.where, "paper_alone", number=key[1])
        if key in self.papers or strict_json.text(entry.facts, "happened_on") > str(
            local_day(entry.issued_at)
        ):
            yield fault(entry.where, "paper_other", number=key[1])
        moves = _list_moves(entry)
        if entry.kind == "project.paper_withdrawn":
            wrong = entry.code, strict_json.number(entry.facts, "withdraws_number", 1)
            if wrong not in self.papers:
                yield self._report_missing(entry, fault(entry.where, "paper_other", number=wrong[1]))
            elif wrong in self.withdrawn or _list_moves(self.papers[wrong]) != moves:
                yield fault(entry.where, "paper_other", number=wrong[1])
            self.withdrawn.add(wrong)
            moves = Counter({(receives, gives): fen for (gives, receives), fen in moves.items()})
        self.papers[key], self.unposted[key] = entry, moves
        yield Checked(1)

    def check_booking(self, entry: Entry) -> Iterator[ReportLine]:
        key = entry.code, strict_json.number(entry.facts, "paper_number", 1)
        if key not in self.papers:
            yield self._report_missing(entry, fault(entry.where, "paper_other", number=key[1]))
            return
        day = strict_json.text(self.papers[key].facts, "happened_on")
        counted_on = strict_json.text(entry.facts, "happened_on")
        # An early paper counts from the approval, which may have been entered, and so funded, days later.
        if not day <= counted_on <= max(day, self.funded_on.get(entry.code, counted_on)):
            yield fault(entry.where, "paper_other", number=key[1])
        for posting in _list_postings(entry):
            self.unposted[key][posting.gives, posting.receives] -= posting.fen
        yield Checked(1)

    def note_loan(self, entry: Entry) -> Iterator[ReportLine]:
        for posting in _list_postings(entry):
            self.lent[entry.code] += posting.fen if posting.gives == "grant" else -posting.fen
        yield Checked(1)

    def check_remainders(self) -> Iterator[ReportLine]:
        """Report papers that were not posted exactly, and interim entries that were not reversed."""
        for key, paper in self.papers.items():
            if any(self.unposted[key].values()):
                yield self._report_missing(paper, fault(paper.where, "paper_other", number=key[1]))
        for code, entry in {entry.code: entry for entry in self.case.of("money.redate")}.items():
            if fen := self.lent[code]:
                yield self._report_missing(
                    entry, fault(entry.where, "sum_other", what="redate", said=fen, right=0)
                )


def _list_moves(paper: Entry) -> Moves:
    facts = strict_json.mapping(paper.facts)
    moves = _MOVES.get(strict_json.text(facts, "paper_kind"), {})
    return +Counter({move: strict_json.number(facts, name) for move, name in moves.items() if name in facts})


def _list_postings(entry: Entry) -> list[Posting]:
    return [posting_of(line, entry.subject) for line in strict_json.get_list(entry.facts, "postings")]


def _check_final_accounts(case: VerificationRun) -> Iterator[ReportLine]:
    """Check what a final account on paper calls paid and retained against the postings before it."""
    balances: Counter[tuple[str, str]] = Counter()
    hidden = {entry.code for entry in case.of("money.") if entry.facts is None}

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        facts = strict_json.mapping(entry.facts)
        if entry.kind != "notice.E4":
            for posting in _list_postings(entry) if "postings" in facts else ():
                balances[entry.code, posting.gives] -= posting.fen
                balances[entry.code, posting.receives] += posting.fen
        elif "paper_number" in facts:
            code = entry.code.rpartition("-E4")[0]
            if code in hidden or not _is_whole(case):
                yield report_unchecked(entry.where, "rests_withheld")
                return
            said = {name: strict_json.number(facts, name) for name in ("paid", "retention")}
            if "retention_to_withhold" in facts:  # it is agreed, and not posted yet
                said["retention"] -= strict_json.number(facts, "retention_to_withhold", 1)
            for name, fen in said.items():
                if fen != balances[code, name]:
                    yield fault(
                        entry.where, "sum_other", what=name, said=str(fen), right=balances[code, name]
                    )
            yield Checked(1)

    if any(case.of(*_PAPERS)):
        yield from check_each_entry(case, check_entry, "money.", "notice.E4")
