"""Which lines of a list are payments or refunds, which are left out, and which only the auditor can decide."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from itertools import groupby, pairwise
from operator import attrgetter

from micro_projects.execution.money.bank.comparison.rules import ListLine
from micro_projects.execution.money.bank.rules import plain_name
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.tables.reading import DITTO
from micro_projects.tables.row_kinds import COUNT, LEAVE_OUT
from micro_projects.tables.workbook import FILTERED, HIDDEN, STRUCK

# The sides on which an amount can stand.
OUT, IN = "out", "in"
DEBIT, CREDIT = N_("借方"), N_("贷方")
MINUS, PLUS = N_("负数"), N_("正数")

# Answers, beside `COUNT` and `LEAVE_OUT`.
PAYMENT = N_("是付款，计入")
REFUND = N_("是收款方的退款，计入")
CANCELS = N_("是冲销，与原付款均不计入")

# Why a line is left out.
TOTAL = N_("合计或结转余额")
INCOME = N_("收入")
NO_AMOUNT = N_("没有金额")
CANCELLED = N_("冲销及其原付款")
CHOSEN = N_("按您的选择")

# Questions.
WHICH_SIDE = N_("付出的款项记在哪一方？")
UNDATED = N_("没有日期。")
MARKED = N_("标有“%(typed)s”。")
LIKE_TOTAL = N_("“%(typed)s”可能是合计或余额。")
LIKE_INCOME = N_("“%(typed)s”可能是收入。")
LIKE_REFUND = N_("“%(typed)s”与付款的方向相反，可能是退款或冲销。")
REPEATS = N_("与工作表“%(typed)s”中的付款相同，可能重复。")
_FORMATTED = {
    HIDDEN: N_("在表格中已隐藏。"),
    FILTERED: N_("在表格中被筛选隐藏。"),
    STRUCK: N_("带有删除线。"),
}

TOTAL_WORDS = re.compile(
    "(?i)[合小总累共月]计|汇总|总额|余额|结[转余存]|期[初末]|承前|过次页|total"  # zh only
)
_UNPAID = re.compile(
    "(?i)作废|取消|撤销|失败|[未待拟缓止停拒暂]不?(?:支付|付|拨)|未成功|待审|暂缓|驳回"  # zh only
    r"|(?:审[批核]|[处办]理|支付)中|在途|退[票汇回]|冲[销正账减]|红[冲字]|\b冲(?![洗水])|void|cancel"  # zh only
)
_INCOME = re.compile(
    "收入|收到|^收|到账|拨[入来]|下拨|[利结付]息|捐[赠款]|退[款还]|(?:上级|街道|财政|[镇区]).{0,4}(?:拨款|补助)"
)  # zh only
_BACK = re.compile("[退冲]|返还|[追收缴]回|return|refund|revers", re.I)  # zh only
_ACCOUNTING_PAIRS = ((DEBIT, CREDIT), (MINUS, PLUS))
"""The side on which a bank pays comes first."""


@dataclass(frozen=True, slots=True, eq=False)
class Entry:
    """A line as it is written: `amount` has its own sign, and stands on `side`. Lines that look alike stay two."""

    sheet: str
    line: int
    on: date | None
    side: str
    amount: Money
    balance: Money | None = None
    name: str = ""
    payer: str = ""
    text: str = ""
    remarks: str = ""
    """Its unread cells and comments, and the heading of its section."""
    formatting: str = ""
    """`HIDDEN`, `FILTERED` or `STRUCK`."""
    written: str = ""
    is_remarked: bool = False

    @property
    def words(self) -> str:
        return f"{self.name} {self.text}".strip()[:60] or str(self.amount)


@dataclass(frozen=True, slots=True)
class Doubt:
    """A question about all the lines that are unsure for the same reason."""

    why: str
    typed: str
    options: tuple[str, ...]

    @property
    def label(self) -> str:
        """What its answer is stored under."""
        return "|".join((self.why, self.typed, *self.options))


@dataclass(slots=True)
class Sorting:
    lines: list[ListLine] = field(default_factory=list)
    left_out: list[tuple[Entry, str]] = field(default_factory=list)
    asked: dict[Doubt, list[Entry]] = field(default_factory=dict)
    answers: dict[Doubt, str] = field(default_factory=dict)
    """Those that the auditor gave, or that the list itself proves."""


def sort_entries(
    entries: Sequence[Entry], answers: Mapping[str, str], refunds: Collection[Money] = ()
) -> Sorting:
    """`answers` are by `Doubt.label`. `refunds` are the ledger's, which the list may show as plain income."""
    return _Sorter(_drop_usual_minus(entries), answers, refunds).sort()


class _Sorter:
    def __init__(
        self, entries: Sequence[Entry], answers: Mapping[str, str], refunds: Collection[Money]
    ) -> None:
        self.entries = entries
        self.told = answers
        self.refunds = refunds
        self.lowers = _prove_by_balance(entries)
        self.sorting = Sorting()
        self.payments: dict[Entry, date] = {}

    def sort(self) -> Sorting:
        paying = {OUT, *map(self._find_paying_side, _ACCOUNTING_PAIRS)}
        if "" in paying:
            return self.sorting
        paid = [entry for entry in self.entries if entry.side in paying and entry.amount > ZERO]
        days = self._fill_days()
        sums = _find_sums(paid)
        copies = _find_copies(paid)
        falls = 2 * sum(self.lowers.get(entry, False) for entry in paid) >= len(self.lowers)
        for entry in paid:
            if entry in sums and not (entry.on or entry.name or entry.text):
                self.sorting.left_out.append((entry, TOTAL))
                continue
            rises = falls and self.lowers.get(entry) is False
            doubts = _doubt_payment(entry, entry in sums, copies.get(entry), rises)
            self._settle(entry, days[entry], doubts)
        self._sort_receipts(paying, paid, days)
        self.sorting.lines += [_build_line(entry, on, PAYMENT) for entry, on in self.payments.items()]
        return self.sorting

    def _ask(self, doubt: Doubt, entry: Entry | None, proven: str = "") -> str:
        self.sorting.asked.setdefault(doubt, []).extend([entry] if entry else [])
        told = self.told.get(doubt.label)
        if answer := told if told in doubt.options else proven:
            self.sorting.answers[doubt] = answer
        return answer

    def _find_paying_side(self, pair: tuple[str, str]) -> str:
        """Return "" if the auditor must say."""
        entries = [entry for entry in self.entries if entry.side in pair]
        counts = Counter(entry.side for entry in entries)
        if not counts:
            return OUT
        other = dict((pair, pair[::-1]))
        lowering = {
            entry.side if self.lowers[entry] == (entry.amount > ZERO) else other[entry.side]
            for entry in entries
            if entry in self.lowers
        }
        if lowering == {pair[0]}:
            proven = pair[0] if counts[pair[0]] else ""
        elif len(counts) == 1 and CREDIT not in counts:
            (proven,) = counts
        else:
            # The credit side also lowers an expense account, but there only to close it.
            proven = pair[1] if lowering == {pair[1]} and counts[pair[1]] > counts[pair[0]] else ""
        if proven == PLUS and len(counts) == 1:
            return proven
        # The form sends a proven answer back. It lapses if lines that were faulty until then undo the proof.
        return self._ask(Doubt(WHICH_SIDE, proven, pair), None, proven)

    def _fill_days(self) -> dict[Entry, date | None]:
        """Return each line's day, or else that of the line above it."""
        days: dict[Entry, date | None] = {}
        above: dict[str, date | None] = {}
        for entry in self.entries:
            days[entry] = above[entry.sheet] = entry.on or above.get(entry.sheet)
        return days

    def _settle(self, entry: Entry, on: date | None, doubts: Sequence[Doubt]) -> str:
        """Ask a line's questions until one is open or leaves it out. Return the answer that says what it is."""
        undated = [] if entry.on else [Doubt(UNDATED, "", (DITTO, LEAVE_OUT) if on else (LEAVE_OUT,))]
        meaning = PAYMENT
        for doubt in (*doubts, *undated):
            answer = self._ask(doubt, entry)
            if answer in (LEAVE_OUT, CANCELS):
                self.sorting.left_out.append((entry, CHOSEN if answer == LEAVE_OUT else CANCELLED))
            if answer in (LEAVE_OUT, CANCELS, ""):
                return answer
            meaning = REFUND if answer == REFUND else meaning
        assert on
        if meaning == PAYMENT:
            self.payments[entry] = on
        else:
            self.sorting.lines.append(_build_line(entry, on, REFUND))
        return meaning

    def _sort_receipts(
        self, paying: Collection[str], paid: Sequence[Entry], days: Mapping[Entry, date | None]
    ) -> None:
        """Money that came in is income, unless something ties it to a payment."""
        payees = {plain_name(entry.name) for entry in paid} - {""}
        by_amount: defaultdict[Money, list[Entry]] = defaultdict(list)
        for entry in self.payments:
            by_amount[entry.amount].append(entry)
        for written in self.entries:
            is_red = written.amount < ZERO
            if written.side in paying and not is_red:
                continue
            entry = replace(written, name=written.payer or written.name)
            amount = Money(abs(entry.amount.fen))
            original = _find_original(entry, by_amount[amount])
            is_tied = (
                _BACK.search(f"{entry.text} {entry.remarks}")
                or plain_name(entry.name) in payees
                or amount in self.refunds
                or (original and not entry.name and not _INCOME.search(entry.text))
            )
            if entry.side not in paying and not is_red and not is_tied:
                self.sorting.left_out.append((entry, INCOME))
                continue
            options = (REFUND, *([CANCELS] if original else []), *([PAYMENT] if is_red else []), LEAVE_OUT)
            answer = self._settle(entry, days[written], [Doubt(LIKE_REFUND, entry.words, options)])
            if original and answer == CANCELS:
                by_amount[amount].remove(original)
                self.payments.pop(original, None)
                self.sorting.left_out.append((original, CANCELLED))


def _build_line(entry: Entry, on: date, meaning: str) -> ListLine:
    fen = abs(entry.amount.fen)
    amount = Money(-fen if meaning == PAYMENT else fen)
    return ListLine(
        entry.sheet, entry.line, on, amount, entry.name, entry.text, entry.written, entry.is_remarked
    )


def _doubt_payment(entry: Entry, is_sum: bool, copied_sheet: str | None, raises_balance: bool) -> list[Doubt]:
    either = (COUNT, LEAVE_OUT)
    doubts = [Doubt(_FORMATTED[entry.formatting], "", either)] if entry.formatting else []
    if mark := _UNPAID.search(f"{entry.name} {entry.text} {entry.remarks} {entry.sheet}"):
        doubts.append(Doubt(MARKED, mark[0], (PAYMENT, REFUND, LEAVE_OUT)))
    # Any two signs suffice: a payment may happen to equal a sum, or be for 三张发票合计.
    signs = (is_sum, bool(TOTAL_WORDS.search(entry.text)), not (entry.name and entry.text))
    if sum(signs) > 1 or TOTAL_WORDS.search(entry.name):
        doubts.append(Doubt(LIKE_TOTAL, entry.words, either))
    if raises_balance:
        doubts.append(Doubt(LIKE_INCOME, entry.words, (PAYMENT, REFUND, LEAVE_OUT)))
    if copied_sheet is not None:
        doubts.append(Doubt(REPEATS, copied_sheet, either))
    return doubts


def _drop_usual_minus(entries: Sequence[Entry]) -> list[Entry]:
    """Some banks write a whole side with minus signs. A minus that remains marks a reversal."""
    negative: Counter[str] = Counter()
    for entry in entries:
        negative[entry.side] += 1 if entry.amount < ZERO else -1
    return [replace(entry, amount=-entry.amount) if negative[entry.side] > 0 else entry for entry in entries]


def _group_by_sheet(entries: Sequence[Entry]) -> Iterator[list[Entry]]:
    return (list(group) for _, group in groupby(entries, attrgetter("sheet")))


def _prove_by_balance(entries: Sequence[Entry]) -> dict[Entry, bool]:
    """Return whether a line lowers the balance, for those that change it by exactly their amount."""
    lowers: dict[Entry, bool] = {}
    for lines in _group_by_sheet(entries):
        forwards, backwards = (
            {
                after: after.balance < before.balance
                for before, after in pairwise(order)
                if before.balance is not None
                and after.balance is not None
                and abs(after.balance.fen - before.balance.fen) == abs(after.amount.fen)
            }
            for order in (lines, lines[::-1])
        )
        first, last = lines[0].on or date.min, lines[-1].on or date.min
        lead = len(forwards) - len(backwards) or (last - first).days
        lowers |= forwards if lead > 0 else backwards if lead < 0 else {}
    return lowers


def _find_sums(paid: Sequence[Entry]) -> set[Entry]:
    """Return the lines that add up several others: all of a sheet, or those since its last such line."""
    sums = set()
    for lines in _group_by_sheet(paid):
        total = 0
        run: list[int] = []
        for count, entry in enumerate(lines):
            fen = entry.amount.fen
            if count > 1 and (fen == total or (len(run) > 1 and fen == run[-1])):
                sums.add(entry)
                run = []
            else:
                total += fen
                run.append(fen + (run[-1] if run else 0))
        if len(lines) > 2 and 2 * lines[0].amount.fen == total:
            sums.add(lines[0])
    return sums


def _find_copies(paid: Sequence[Entry]) -> dict[Entry, str]:
    """Return the earlier sheet that has the same payment. Twice on one sheet is paid twice."""
    sheets: dict[tuple[date | None, Money, str], str] = {}
    first = {entry: sheets.setdefault((entry.on, entry.amount, entry.name), entry.sheet) for entry in paid}
    return {entry: sheet for entry, sheet in first.items() if sheet != entry.sheet}


def _find_original(reversal: Entry, payments: Sequence[Entry]) -> Entry | None:
    """Return the latest payment that a line could cancel; of several on one day, the first, as a correction follows."""
    day = reversal.on or date.max
    earlier = (
        payment
        for payment in payments
        if (payment.on or date.min) <= day
        and (payment.name == reversal.name or "" in (payment.name, reversal.name))
    )
    return max(earlier, key=lambda payment: payment.on or date.min, default=None)
