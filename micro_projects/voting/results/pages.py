"""View data for the result pages: ranking, spending, Equal Shares purchases and explanations.

Everything comes from what was stored at the count; nothing is recounted here.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.ties import TieRule
from micro_projects.voting.counting.why.explained import Explanation, Shares
from micro_projects.voting.counting.words.shares import votes
from micro_projects.voting.counting.words.texts import Method, Voice, bought_in, how, sentences, tie_sentence
from micro_projects.voting.opening import explaining
from micro_projects.voting.results import files as round_files
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.pages import amounts

BEYOND = Fraction(5, 4)
"""A bar's full width, as a multiple of the value at its marker line."""
_TIES: dict[str, TieRule] = {"lot": "lot", "file": "file"}


@dataclass(frozen=True, slots=True)
class Bar:
    """A stacked bar with two segments and a marker `line`; `whole` is the full width."""

    first: Number
    second: Number
    line: Number
    whole: Number


@dataclass(frozen=True, slots=True)
class Row:
    """One project in the result.

    `why` and `rest` are its explanation; `official` is an imported file's winner flag.
    """

    rank: int
    code: str
    title: str
    url: str
    score: Number
    cost: Money
    spent: Money
    funded: bool
    why: str
    rest: tuple[str, ...]
    official: str
    plain: Explanation | None
    bar: Bar | None = None

    @property
    def shares(self) -> Shares | None:
        """The project's Method of Equal Shares figures, or None under other counting rules."""
        return self.plain.shares if self.plain else None

    @property
    def differs(self) -> bool:
        """Whether this count funds the project differently from the imported file's official result."""
        return (self.official == "1") != self.funded

    @property
    def payers(self) -> int:
        """The number of voters who paid towards the project under Equal Shares; 0 under other rules."""
        return (self.shares.full or 0) + (self.shares.part or 0) if self.shares else 0


@dataclass(frozen=True, slots=True)
class Shown:
    """The result page's data."""

    rows: list[Row]
    budget: Money
    spent: Money
    threshold: Number | None
    most: Number
    """The scale of the score bars: the highest score, or the threshold if that is higher."""
    unit: str
    how: str
    ties: list[str]
    agrees: bool | None
    """Whether the winners equal an imported file's official ones; None if it names none."""
    by_shares: bool = False
    rounds: list[Row] = field(default_factory=list)
    """Under Equal Shares, the purchases in order, followed by the completion's additions."""

    @property
    def funded(self) -> list[Row]:
        """The funded projects, in the counting rule's order."""
        return [row for row in self.rows if row.funded]

    @property
    def unfunded(self) -> list[Row]:
        """The unfunded projects, in the counting rule's order."""
        return [row for row in self.rows if not row.funded]


def amount(round_: Round) -> Callable[[Number], Money]:
    """Return a function that converts an exact amount to the round's `Money` type, rounding down."""
    money = amounts(round_.currency)
    return lambda value: money(int(value))


def shown(round_: Round) -> Shown:
    """Build the result page's data from the round's stored count."""
    lines = queries.result(round_.id)
    voice = round_files.voice(_, lines, amounts(round_.currency))
    rows = _rows(round_, lines, voice)
    known = [row.plain for row in rows if row.plain]
    named = [line.project.official for line in lines if line.project.official]
    threshold = explaining.figure(round_.least) if round_.least is not None else None
    by_shares = any(plain.shares for plain in known)
    return Shown(
        rows=rows,
        budget=amounts(round_.currency)(round_.budget.fen),
        spent=amounts(round_.currency)(sum(row.cost.fen for row in rows if row.funded)),
        threshold=threshold,
        most=max([*(row.score for row in rows), threshold or 0, 1]),
        unit=_unit(round_),
        how=_how(round_, known, voice),
        ties=_ties(known, voice, by_shares),
        agrees=not any(row.differs for row in rows) if named else None,
        by_shares=by_shares,
        rounds=[row for row in rows if row.funded] if by_shares else [],
    )


def _rows(round_: Round, lines: Sequence[queries.ResultRow], voice: Voice) -> list[Row]:
    """Build the result table's rows: each project's rank, score, cumulative spending and explanation."""
    money, rows, spent = amounts(round_.currency), [], 0
    plains = {line.project.code: _plain(line) for line in lines}
    winners = bought_in(plain for plain in plains.values() if plain)
    resolved = {} if all(plains.values()) else round_files.resolved(round_, lines, voice)
    for rank, line in enumerate(lines, start=1):
        plain, cost = plains[line.project.code], line.project.cost.fen
        funded = bool(line.allocation and line.allocation.funded)
        said = sentences(plain, voice, winners) if plain else [resolved[line.project.code]]
        before, spent = spent, spent + (cost if funded else 0)
        rows.append(
            Row(
                rank=rank,
                code=line.project.code,
                title=line.project.title,
                url=_url(line),
                score=explaining.figure(line.tally.score) if line.tally else 0,
                cost=money(cost),
                spent=money(spent),
                funded=funded,
                why=_without_name(said[0], line.project.title),
                rest=tuple(said[1:]),
                official=line.project.official or "",
                plain=plain,
                bar=_bar(round_, plain, before, cost, funded),
            )
        )
    return rows


def _without_name(said: str, name: str) -> str:
    """Remove the project's name from the start of a sentence that is displayed below that name."""
    rest = said.removeprefix(f"“{name}”").strip()
    return said if rest == said else str(_("%(how_it_fared)s", how_it_fared=rest))


def _plain(line: queries.ResultRow) -> Explanation | None:
    """Return a result row's stored explanation, or None if the council decided."""
    kept = line.allocation.explanation if line.allocation else ""
    return explaining.read(kept) if kept else None


def _url(line: queries.ResultRow) -> str:
    """Return the URL of a result row's proposal, or "" if it has none."""
    if line.project.proposal_id is None:
        return ""
    return str(url_for("proposals.proposal", code=line.project.code))


def _bar(round_: Round, plain: Explanation | None, before: int, cost: int, funded: bool) -> Bar | None:
    """Return a project's bar chart, or None if it has none.

    If it was funded or too expensive: earlier spending and its cost, against the budget. If unfunded under Equal
    Shares: its supporters' leftover and spent money, against its cost.
    """
    shares = plain.shares if plain else None
    if shares is not None and not funded:
        left = shares.money if shares.left is None else shares.left
        return Bar(left, sum(part.amount for part in shares.spent), cost, cost * BEYOND) if cost else None
    if funded or (plain and plain.outcome == "too_dear" and plain.remaining is not None):
        budget = round_.budget.fen
        used = before if funded or not plain or plain.remaining is None else budget - plain.remaining
        return Bar(max(0, used), cost, budget, budget * BEYOND) if budget else None
    return None


def _unit(round_: Round) -> str:
    """Return the translated "points" suffix for scores, or "" if the round counts votes."""
    return _(" 分") if round_.in_points else ""


def _ties(known: Sequence[Explanation], voice: Voice, by_shares: bool) -> list[str]:
    """Return a sentence for each tie that affected the winners."""
    return [
        tie_sentence(tie, None if by_shares else plain.form, voice) for plain in known for tie in plain.ties
    ]


def _how(round_: Round, known: Sequence[Explanation], voice: Voice) -> str:
    """Describe the round's counting rule, tie-breaking and frozen hash; empty if no ballots were counted."""
    if round_.ballots is None or not known:
        return ""
    first = known[0]
    by = Method(
        rule=round_.rule,
        tie_rule=first.tie_rule,
        form=first.form,
        budget=first.budget,
        ballots=round_.ballots,
        least=first.threshold,
        overshoot=Fraction(round_.overshoot, 10_000),
        start=first.shares.start if first.shares else None,
    )
    return how(by, voice, round_.frozen_hash.hex())


# One project's page


@dataclass(frozen=True, slots=True)
class One:
    """The data for one project's detailed explanation page."""

    row: Row
    rounds: list[dict[str, Any]]
    """Under Equal Shares, each purchase with its effective votes and this project's."""
    money: list[dict[str, Any]]
    """What its supporters paid for each project, and what they had left."""
    together: Money | None


def one(round_: Round, number: int) -> One:
    """Build the detailed explanation of the project ranked `number`. Raises `Refused` (404) if there is none."""
    all_ = shown(round_)
    row = require_found(next((row for row in all_.rows if row.rank == number), None), rules.NO_PLACE)
    return One(row, _course(all_, row), *_money(round_, all_, row))


def _course(all_: Shown, row: Row) -> list[dict[str, Any]]:
    """Compare a project's effective votes with the winner's in each Equal Shares round until its fate was decided."""
    shares = row.shares
    if shares is None:
        return []
    told = []
    for other in all_.rounds:
        theirs = other.shares
        if theirs is None or theirs.round is None or theirs.course != "bought":
            continue
        own = shares.own[theirs.round - 1] if theirs.round <= len(shares.own) else None
        told.append(
            {
                "round": _("第 %(round)s 轮", round=theirs.round),
                "winner": other.title,
                "theirs": votes(theirs.effective or 0),
                "own": _("资金不足") if own is None else votes(own),
            }
        )
        if other is row or own is None or theirs.round == shares.taken:
            break
    return told


def _money(round_: Round, all_: Shown, row: Row) -> tuple[list[dict[str, Any]], Money | None]:
    """Return how a project's supporters spent their Equal Shares budget, and its total; ([], None) if unknown."""
    shares, money = row.shares, amounts(round_.currency)
    if shares is None or shares.left is None:
        return [], None
    titles = {other.code: other.title for other in all_.rows}
    parts = [(titles[part.project], part.amount) for part in shares.spent]
    lines = [{"what": what, "amount": money(int(n))} for what, n in [*parts, (_("还剩"), shares.left)]]
    return lines, money(int(shares.money))
