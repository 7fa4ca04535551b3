"""A cash book in words, the same on its page, in print and in its spreadsheet."""

from dataclasses import dataclass
from datetime import date, datetime
from typing import Self

from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds import months
from micro_projects.execution.money.funds.cashbook import queries
from micro_projects.execution.money.funds.cashbook.rules import KINDS, Cashbook, Entry, build_cashbook
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require_found
from micro_projects.web import formatting

_BAD_MONTH = Refusal("bad_cashbook_month", N_("无法识别月份。"), N_("请按“2026-06”的格式填写。"), 422)

type Cell = str | date | Money | None


@dataclass(frozen=True, slots=True)
class CashbookSheet:
    """A community's cash book for one month or, if `month` is None, for all."""

    place: Place
    cycle: Cycle
    month: datetime | None
    book: Cashbook
    all_months: list[datetime]

    @classmethod
    def load(cls, place_code: str, year: int, typed_month: str, now: datetime) -> Self:
        cycle = cycle_queries.cycle(place_code, year)
        entries = queries.list_entries(cycle)
        span = require_found(months.parse_month(typed_month), _BAD_MONTH) if typed_month else ()
        days = [date(year, 1, 1), min(date(year, 12, 31), to_day(now)), *(entry.day for entry in entries)]
        first, last = (midnight(day, formatting.ZONE) for day in (min(days), max(days)))
        starts = {start for start, _end in months.between(first, last)} | {*span[:1]}
        book = build_cashbook(entries, *map(to_day, span))
        return cls(place_queries.place(place_code), cycle, span[0] if span else None, book, sorted(starts))

    @property
    def url_args(self) -> dict[str, object]:
        month = f"{self.month:%Y-%m}" if self.month else None
        return {"place": self.place.code, "year": self.cycle.year, "month": month}

    @property
    def file_name(self) -> str:
        return f"{self.cycle.code}-cashbook" + (f"-{self.month:%Y%m}" if self.month else "")

    @property
    def title(self) -> str:
        title = _("%(year)d年度资金收支明细", year=self.cycle.year)
        if self.month:
            return str(_("%(title)s（%(month)s）", title=title, month=formatting.month(self.month)))
        return str(title)

    @property
    def note(self) -> str:
        """Say what the balance is, and never that anybody failed to record something."""
        if not self.book.is_cash:
            return str(_("余额按核定的资金计算，是尚未支出的额度，不表示款项已经到账。"))
        note = str(_("余额按已登记的实际收支计算，不含已核定但尚未到账的资金。"))
        if self.book.closing < ZERO:
            note += " " + _("余额为负数，表示有款项先行垫付或由财政代付。")
        return note

    @property
    def amount_labels(self) -> tuple[str, str, str]:
        """A grant is no receipt, so without instalments the first two say only which way the balance moves."""
        if self.book.is_cash:
            return _("收入"), _("支出"), _("余额")
        return _("增加"), _("减少"), _("余额")

    @property
    def headings(self) -> list[str]:
        return [_("日期"), _("摘要"), _("项目"), _("对方"), *self.amount_labels, _("录入日期")]

    def list_rows(self) -> list[list[Cell]]:
        """Return the cells under `headings`, from the opening balance to the totals."""
        book = self.book
        return [
            [None, _("期初余额"), None, None, None, None, book.opening, None],
            *(
                [
                    *(entry.day, self.describe(entry), entry.project_title, entry.party),
                    *(entry.receipt, entry.payment, balance, entry.entered_on),
                ]
                for entry, balance in book.lines
            ),
            [None, _("合计和期末余额"), None, None, book.receipts, book.payments, book.closing, None],
        ]

    @staticmethod
    def describe(entry: Entry) -> str:
        what = _(KINDS[entry.kind])
        if entry.corrected_on:
            return str(
                _("%(what)s（%(day)s更正）", what=what, day=formatting.day(entry.corrected_on, weekday=False))
            )
        return str(what)
