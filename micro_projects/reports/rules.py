"""The rows of the reports, and pure functions that summarise them."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from math import ceil
from statistics import median

from micro_projects.execution.money.funds.statement.totals import Totals
from micro_projects.execution.project.updates.rules import History
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require_found

NO_REPORT = Refusal(
    "no_report",
    N_("该报表不存在。"),
    N_("报表以社区、街道或区为单位，按年度编制。请从菜单中的“报表”进入。"),
    404,
)
BAD_MONTH = Refusal("bad_month", N_("无法识别截止月份。"), N_("请按“2026-06”的格式填写。"), 422)
YEARS = range(1990, 2200)
HEADLINE_LENGTH = 40

STAGES = {
    "preparing": N_("筹备采购"),
    "delivering": N_("正在实施"),
    "accepting": N_("验收决算"),
    "finished": N_("已完成"),
    "terminated": N_("已终止"),
}
STAGE_OF_STATE = {
    **dict.fromkeys(("approved", "funded", "procuring"), "preparing"),
    **dict.fromkeys(("contracted", "executing", "suspended"), "delivering"),
    **dict.fromkeys(("acceptance", "rectifying", "accepted", "settling"), "accepting"),
    **dict.fromkeys(("settled", "evaluating", "closed", "closed_with_reservations", "finished"), "finished"),
    "terminated": "terminated",
}


@dataclass(slots=True)  # freezing a district's rows slows its overview
class ProjectRow:
    """A project as it stood at the report's cut-off."""

    id: int | None
    """None for an imported project that is not in this system's accounts."""
    code: str
    title: str
    place_id: int
    kind: str
    state: str
    approved: Money
    approved_on: date | None
    completed_on: date | None
    contractor: str
    contracted: Money | None
    batch: int = 0
    """0 for an imported project."""
    simplified: bool = False
    proposed_on: date | None = None
    ratings: int = 0
    rating_sum: int = 0
    reported_paid: Money | None = None
    """What an imported ledger said was paid."""
    claimant: str = ""
    """Those who paid first and were reimbursed."""
    is_corrected: bool = False
    changes: Money | None = None
    """The net change of the contracts in force."""
    ended: Money | None = None
    """What had been agreed under contracts that ended early."""
    location: str = ""
    proposal_id: int | None = None
    imported_on: date | None = None
    imported_stage: str = ""
    """How far it was when it entered the accounts from an imported ledger."""
    final: Money | None = None
    """The cost in the final account, retention included."""
    signed_on: date | None = None
    started_on: date | None = None
    due_on: date | None = None
    """The finish that a contract agrees or, failing that, that was announced."""
    done_on: date | None = None
    """When the work ended, accepted or not."""
    progress: str = ""
    """The updates that head a running project's page."""

    @property
    def stage(self) -> str:
        """The key in `STAGES` that covers the project's state."""
        return STAGE_OF_STATE[self.state]

    @property
    def days(self) -> int | None:
        """Calendar days from proposal to acceptance, if both are known."""
        return (self.completed_on - self.proposed_on).days if self.completed_on and self.proposed_on else None


def apply_history(row: ProjectRow, history: History, day: date) -> ProjectRow:
    """Return the row with what its updates said by the end of `day`."""
    starts = (update.day for update in history.list_visible() if update.status == "started")
    row = replace(row, started_on=next((start for start in starts if start <= day), None))
    if row.stage in ("finished", "terminated"):
        return row
    situation = history.find_situation(row.state, day)
    finished_on = situation.onset.day if situation.onset and situation.status == "finished" else None
    return replace(
        row,
        state=situation.get_shown_state(row.state),
        due_on=row.due_on or situation.finishes_on,
        done_on=row.done_on or finished_on,
        progress="\n".join(update.text for update in situation.sentences if update.text),
    )


@dataclass(frozen=True, slots=True)
class Summary:
    """The headline figures of one or more communities. A figure without data is None."""

    budget: Money
    committed: Money
    """Allocated to projects and not yet paid."""
    retention: Money
    paid: Money
    projects: int
    finished: int
    late: int
    days: int | None
    turnout: float | None
    satisfaction: float | None
    cuts: Money = ZERO

    @property
    def budget_before_cuts(self) -> Money:
        return self.budget + self.cuts

    @property
    def rate(self) -> float | None:
        """The share that has been paid. Cuts are not deducted, so that giving money back does not raise it."""
        return divide(self.paid.fen, self.budget_before_cuts.fen)


def summarise(
    totals: Sequence[Totals], projects: Sequence[ProjectRow], late: set[str], votes: Sequence[tuple[int, int]]
) -> Summary:
    """Combine communities' accounts, projects, late project codes and (voters, roll size) pairs."""
    days = [project.days for project in projects if project.days is not None]
    return Summary(
        budget=Money.sum(total.total for total in totals),
        cuts=Money.sum(total.cuts for total in totals),
        committed=Money.sum(total.committed for total in totals),
        retention=Money.sum(total.retention for total in totals),
        paid=Money.sum(total.paid for total in totals),
        projects=len(projects),
        finished=sum(project.stage == "finished" for project in projects),
        late=sum(project.code in late for project in projects),
        days=ceil(median(days)) if days else None,
        turnout=divide(sum(voters for voters, _ in votes), sum(roll for _, roll in votes)),
        satisfaction=divide(
            sum(project.rating_sum for project in projects), sum(project.ratings for project in projects)
        ),
    )


def divide(part: int, whole: int) -> float | None:
    return part / whole if whole else None


def group_rows[Row, Key](rows: Iterable[Row], key: Callable[[Row], Key]) -> defaultdict[Key, list[Row]]:
    groups: defaultdict[Key, list[Row]] = defaultdict(list)
    for row in rows:
        groups[key(row)].append(row)
    return groups


def parse_month_end(text: str, year: int) -> date:
    """Return the last day of the month ``2026-06``, or of month ``6`` in `year`. Raises `Refused` otherwise."""
    match = require_found(re.fullmatch(r"(?:((?:19|20|21)[0-9]{2})-)?(0?[1-9]|1[0-2])", text), BAD_MONTH)
    following = date(int(match[1] or year), int(match[2]), 1) + timedelta(days=31)
    return following.replace(day=1) - timedelta(days=1)


def list_months(year: int, today: date) -> list[str]:
    """Return the finished months since January of `year`, newest first. Payments continue into later years."""
    months = range(year * 12, min(today.year * 12 + today.month - 1, (year + 5) * 12))
    return [f"{month // 12}-{month % 12 + 1:02}" for month in reversed(months)]


def clean_text(text: str) -> str:
    """Remove the characters that XML, and therefore Excel and Word, cannot hold."""
    return re.sub("[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]", "", text)


def extract_headline(text: str) -> str:
    """Return a text's first sentence as a title; a long one is cut at a clause."""
    sentence = re.split(r"[。！？；\r\n]|[.!?;](?:\s|$)", re.sub(r"^\s*(\d+(\.\s|、))?", "", text))[0].strip()
    if len(sentence) <= HEADLINE_LENGTH:
        return sentence
    start = sentence[:HEADLINE_LENGTH]
    clauses = start.rpartition("，")[0]
    # Never end inside a number or a word: half an amount is a wrong amount.
    return (
        clauses
        if len(clauses) >= HEADLINE_LENGTH // 3
        else (re.sub(r"[!-~¥]+$", "", start).rstrip() or start) + "…"
    )


def format_heading_number(numbers: Sequence[int], language: str) -> str:
    """Return the prefix of a heading from its number at each level, such as 二、 or （三）."""
    if language != "zh":
        return ".".join(map(str, numbers)) + " "
    if len(numbers) > 2:
        return f"{numbers[-1]}. "
    numeral = _spell_number(numbers[-1])
    return f"{numeral}、" if len(numbers) == 1 else f"（{numeral}）"


def _spell_number(number: int) -> str:
    """Write a positive number below 10,000 in Chinese numerals, and a larger one in digits."""
    if number >= 10_000:
        return str(number)
    digits = "零一二三四五六七八九"  # zh only
    units = ("千", "百", "十", "")  # zh only
    text = "".join(
        digits[digit] + (unit if digit else "")
        for digit, unit in zip(map(int, f"{number:04}"), units, strict=True)
    )
    return re.sub("^一十", "十", re.sub("零+", "零", text).strip("零"))  # zh only
