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
from micro_projects.voting.counting.explanations.explanation_data import Explanation, SharesFigures
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.messages.method import Method, describe_method
from micro_projects.voting.counting.messages.shares import votes
from micro_projects.voting.counting.messages.texts import index_by_purchase, sentences, tie_sentence
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.decryption import explanation_json
from micro_projects.voting.results import files
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.corrected_costs import mark_cost
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.pages import amounts
from micro_projects.web.formatting import format_yuan

BEYOND = Fraction(5, 4)
"""A bar's full width, as a multiple of the value at its marker line."""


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

    `why` and `rest` are the project's explanation; `official` is an imported file's winner flag.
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
    in_doubt: bool = False
    """Whether the count funds it, but the vote check bars its adoption."""
    is_voted_again: bool = False

    @property
    def wins(self) -> bool:
        return self.funded and not self.in_doubt

    @property
    def shares(self) -> SharesFigures | None:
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
class ResultPage:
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
        return [row for row in self.rows if row.wins]

    @property
    def unfunded(self) -> list[Row]:
        return [row for row in self.rows if not row.wins]

    @property
    def has_doubt(self) -> bool:
        return any(row.in_doubt for row in self.rows)


def amount(round_: Round) -> Callable[[Number], Money]:
    """Return a function that converts an exact amount to the round's `Money` type, rounding down."""
    money_type = amounts(round_.currency)
    return lambda value: money_type(int(value))


def build_result_page(round_: Round) -> ResultPage:
    lines = queries.result(round_.id)
    formatter = files.build_formatter(_, lines, amounts(round_.currency), format_money=format_yuan)
    rows = _build_rows(round_, lines, formatter)
    explanations = [row.plain for row in rows if row.plain]
    official_outcomes = [line.project.official for line in lines if line.project.official]
    threshold = explanation_json.figure(round_.least) if round_.least is not None else None
    by_shares = any(explanation.shares for explanation in explanations)
    return ResultPage(
        rows=rows,
        budget=amounts(round_.currency)(round_.budget.fen),
        spent=amounts(round_.currency)(sum(row.cost.fen for row in rows if row.wins)),
        threshold=threshold,
        most=max([*(row.score for row in rows), threshold or 0, 1]),
        unit=_get_score_suffix(round_),
        how=_describe_method(round_, explanations, formatter),
        ties=_describe_ties(explanations, formatter, by_shares),
        agrees=not any(row.differs for row in rows) if official_outcomes else None,
        by_shares=by_shares,
        rounds=[row for row in rows if row.funded] if by_shares else [],
    )


def _build_rows(round_: Round, lines: Sequence[queries.ResultRow], formatter: Formatter) -> list[Row]:
    money_type = amounts(round_.currency)
    rows = []
    spent = 0
    explanations = {line.project.code: _read_explanation(line) for line in lines}
    winners = index_by_purchase(explanation for explanation in explanations.values() if explanation)
    council_reasons = (
        {} if all(explanations.values()) else files.explain_council_outcomes(round_, lines, formatter)
    )
    voted_again = queries.list_voted_again(lines)
    for rank, line in enumerate(lines, start=1):
        explanation = explanations[line.project.code]
        cost = line.cost.fen
        funded = bool(line.allocation and line.allocation.funded)
        texts = (
            sentences(explanation, formatter, winners)
            if explanation
            else [council_reasons[line.project.code]]
        )
        if line.project.code in voted_again:
            texts = [
                explain_repeat(line),
                _("以下是核查前的计票情况，其中的名次和余款不再作为依据。"),
                *texts,
            ]
        spent_before = spent
        spent = spent + (cost if funded else 0)
        rows.append(
            Row(
                rank=rank,
                code=line.project.code,
                title=line.project.current_title,
                url=_build_proposal_url(line),
                score=explanation_json.figure(line.tally.score) if line.tally else 0,
                cost=mark_cost(money_type(cost), line.project),
                spent=money_type(spent),
                funded=funded,
                why=_strip_project_name(texts[0], line.project.current_title),
                rest=tuple(texts[1:]),
                official=line.project.official or "",
                plain=explanation,
                bar=_build_bar(round_, explanation, spent_before, cost, funded),
                in_doubt=line.is_in_doubt,
                is_voted_again=line.project.code in voted_again,
            )
        )
    return rows


def explain_repeat(line: queries.ResultRow) -> str:
    """Say why the count does not decide a project."""
    if line.is_in_doubt:
        return str(_("核查发现的存疑选票可能使本提案落选，因此不予确认，将重新表决。"))
    return str(_("因有入选项目存疑，剩余资金将重新表决，本提案也可参加。"))


def summarise_outcome(line: queries.ResultRow) -> str:
    """Return in one sentence why a project was or was not funded; empty if the council decided."""
    explanation = _read_explanation(line)
    if explanation is None:
        return ""
    names_another = explanation.blocked_by or explanation.excluded_by
    lines = queries.result(line.project.round_id) if names_another else [line]
    opening = sentences(explanation, files.build_formatter(_, lines, format_money=format_yuan))[0]
    return _strip_project_name(opening, line.project.current_title)


def _strip_project_name(sentence: str, name: str) -> str:
    """Remove the project's name from the start of a sentence that is displayed below that name."""
    rest = sentence.removeprefix(f"“{name}”").strip()
    return sentence if rest == sentence else str(_("%(how_it_fared)s", how_it_fared=rest))


def _read_explanation(line: queries.ResultRow) -> Explanation | None:
    """Return a result row's stored explanation, or None if the council decided."""
    stored = line.allocation.explanation if line.allocation else ""
    return explanation_json.read(stored) if stored else None


def _build_proposal_url(line: queries.ResultRow) -> str:
    if line.project.proposal_id is None:
        return ""
    return str(url_for("proposals.proposal", code=line.project.code))


def _build_bar(
    round_: Round, explanation: Explanation | None, spent_before: int, cost: int, funded: bool
) -> Bar | None:
    """Return a project's bar chart, or None if it has none.

    If it was funded or too expensive: earlier spending and its cost, against the budget. If unfunded under Equal
    Shares: its supporters' leftover and spent money, against its cost.
    """
    shares = explanation.shares if explanation else None
    if shares is not None and not funded:
        remaining = shares.money if shares.left is None else shares.left
        return (
            Bar(remaining, sum(part.amount for part in shares.spent), cost, cost * BEYOND) if cost else None
        )
    if funded or (explanation and explanation.outcome == "too_dear" and explanation.remaining is not None):
        budget = round_.budget.fen
        used = (
            spent_before
            if funded or not explanation or explanation.remaining is None
            else budget - explanation.remaining
        )
        return Bar(max(0, used), cost, budget, budget * BEYOND) if budget else None
    return None


def _get_score_suffix(round_: Round) -> str:
    return _(" 分") if round_.in_points else ""


def _describe_ties(explanations: Sequence[Explanation], formatter: Formatter, by_shares: bool) -> list[str]:
    """Return a sentence for each tie that affected the winners."""
    return [
        tie_sentence(tie, None if by_shares else explanation.form, formatter)
        for explanation in explanations
        for tie in explanation.ties
    ]


def _describe_method(round_: Round, explanations: Sequence[Explanation], formatter: Formatter) -> str:
    """Describe the round's counting rule, tie-breaking and frozen hash; empty if no ballots were counted."""
    if round_.ballots is None or not explanations:
        return ""
    first = explanations[0]
    method = Method(
        rule=round_.rule,
        tie_rule=first.tie_rule,
        form=first.form,
        budget=first.budget,
        ballots=round_.ballots,
        least=first.threshold,
        overshoot=Fraction(round_.overshoot, 10_000),
        start=first.shares.start if first.shares else None,
    )
    return describe_method(method, formatter, round_.frozen_hash.hex())


# One project's page


@dataclass(frozen=True, slots=True)
class ProjectDetail:
    row: Row
    rounds: list[dict[str, Any]]
    """Under Equal Shares, each purchase with its effective votes and this project's."""
    money: list[dict[str, Any]]
    """What its supporters paid for each project, and what they had left."""
    together: Money | None


def build_project_detail(round_: Round, number: int) -> ProjectDetail:
    page = build_result_page(round_)
    row = require_found(next((row for row in page.rows if row.rank == number), None), rules.NO_PLACE)
    return ProjectDetail(
        row, _compare_effective_votes(page, row), *_list_supporter_spending(round_, page, row)
    )


def _compare_effective_votes(page: ResultPage, row: Row) -> list[dict[str, Any]]:
    """Compare a project's effective votes with the winner's in each Equal Shares round until its fate was decided."""
    shares = row.shares
    if shares is None:
        return []
    rows = []
    for winner in page.rounds:
        winner_shares = winner.shares
        if winner_shares is None or winner_shares.round is None or winner_shares.course != "bought":
            continue
        own_votes = shares.own[winner_shares.round - 1] if winner_shares.round <= len(shares.own) else None
        rows.append(
            {
                "round": _("第 %(round)s 轮", round=winner_shares.round),
                "winner": winner.title,
                "theirs": votes(winner_shares.effective or 0),
                "own": _("资金不足") if own_votes is None else votes(own_votes),
            }
        )
        if winner is row or own_votes is None or winner_shares.round == shares.taken:
            break
    return rows


def _list_supporter_spending(
    round_: Round, page: ResultPage, row: Row
) -> tuple[list[dict[str, Any]], Money | None]:
    """Return how a project's supporters spent their Equal Shares budget, and its total; ([], None) if unknown."""
    shares = row.shares
    money_type = amounts(round_.currency)
    if shares is None or shares.left is None:
        return [], None
    titles = {other.code: other.title for other in page.rows}
    parts = [(titles[part.project], part.amount) for part in shares.spent]
    lines = [
        {"what": label, "amount": money_type(int(value))}
        for label, value in [*parts, (_("还剩"), shares.left)]
    ]
    return lines, money_type(int(shares.money))
