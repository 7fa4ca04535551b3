"""Pure validation of a ballot against its form.

Each form is a function in `FORMS` that returns the normalised ballot, so equal choices serialise to equal bytes.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from types import MappingProxyType

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.voting.counting import Ballot

NOTHING_CHOSEN = Refusal(
    "nothing_chosen", N_("您尚未选择任何项目，选票未提交。"), N_("请至少选 1 项再提交。"), 422
)
TOO_MANY = Refusal(
    "too_many", N_("您选了 %(chosen)s 项，最多只能选 %(most)s 项。"), N_("请减少所选项目后再提交。"), 422
)
NOT_ON_BALLOT = Refusal(
    "not_on_ballot", N_("您选择的项目不在本轮选票上。"), N_("请返回选票页面重新选择。"), 422
)
OVER_BUDGET = Refusal(
    "over_budget",
    N_("您所选项目合计 %(cost)s，超过 %(budget)s 的预算。"),
    N_("请减少所选项目，使合计不超过预算后再提交。"),
    422,
)
RANKED_TWICE = Refusal(
    "ranked_twice",
    N_("有项目重复排序，或两个项目位次相同。"),
    N_("请为每个所选项目填写不同的位次。"),
    422,
)
WRONG_POINTS = Refusal(
    "wrong_points", N_("各项目的分数须为不小于 0 的整数。"), N_("请填写整数。不给分的项目请留空。"), 422
)
WRONG_PLACE = Refusal(
    "wrong_place",
    N_("“%(typed)s”不是有效位次，位次须为 1、2、3 等整数。"),
    N_("请填写整数。不选择的项目请留空。"),
    422,
)
TOO_MANY_POINTS = Refusal(
    "too_many_points",
    N_("您共分配了 %(given)s 分，最多只能分配 %(points)s 分。"),
    N_("请减少分数后再提交。"),
    422,
)
LONG_WORD = Refusal("long_word", N_("校验词过长，选票未提交。"), N_("请缩短至 %(most)s 个字以内。"), 422)


@dataclass(frozen=True, slots=True)
class Terms:
    """The frozen limits on a ballot.

    `costs` and `budget` are in fen; `most` limits the choices, and `points` the total points.
    """

    form: str
    costs: Mapping[str, int]
    most: int
    points: int
    budget: int


def require_ballot(terms: Terms, ballot: Ballot) -> Ballot:
    """Validate a ballot against the round's terms and return it normalised."""
    require(ballot.projects, NOTHING_CHOSEN)
    require(terms.costs.keys() >= set(ballot.projects), NOT_ON_BALLOT)
    return FORMS[terms.form](terms, ballot)


def _validate_approval(terms: Terms, ballot: Ballot) -> Ballot:
    codes = tuple(sorted(set(ballot.projects)))
    require(len(codes) <= terms.most, TOO_MANY, chosen=len(codes), most=terms.most)
    return Ballot(codes)


def _validate_budgeted(terms: Terms, ballot: Ballot) -> Ballot:
    codes = tuple(sorted(set(ballot.projects)))
    cost = sum(terms.costs[code] for code in codes)
    require(cost <= terms.budget, OVER_BUDGET, cost=Money(cost), budget=Money(terms.budget))
    return Ballot(codes)


def _validate_ranked(terms: Terms, ballot: Ballot) -> Ballot:
    require(len(set(ballot.projects)) == len(ballot.projects), RANKED_TWICE)
    require(len(ballot.projects) <= terms.most, TOO_MANY, chosen=len(ballot.projects), most=terms.most)
    return Ballot(ballot.projects)


def _validate_points(terms: Terms, ballot: Ballot) -> Ballot:
    require(len(set(ballot.projects)) == len(ballot.projects) == len(ballot.points), WRONG_POINTS)
    require(all(isinstance(points, int) and points >= 0 for points in ballot.points), WRONG_POINTS)
    points_by_code = {
        code: points for code, points in zip(ballot.projects, ballot.points, strict=True) if points
    }
    require(points_by_code, NOTHING_CHOSEN)
    total = sum(points_by_code.values())
    require(total <= terms.points, TOO_MANY_POINTS, given=total, points=terms.points)
    codes = tuple(sorted(points_by_code))
    return Ballot(codes, tuple(points_by_code[code] for code in codes))


def ranked_as_typed(typed: Mapping[str, str]) -> Ballot:
    """Build a ranked ballot from typed ranks by project code, skipping blanks and allowing gaps."""
    ranks = {code: _parse_integer(text) for code, text in typed.items() if text.strip()}
    invalid = [typed[code] for code, rank in ranks.items() if not rank]
    require(not invalid, WRONG_PLACE, typed=invalid[0].strip()[:20] if invalid else "")
    require(len(set(ranks.values())) == len(ranks), RANKED_TWICE)
    return Ballot(tuple(sorted(ranks, key=lambda code: ranks[code] or 0)))


def points_as_typed(typed: Mapping[str, str]) -> Ballot:
    """Build a points ballot from project code → typed points, skipping blanks. Raises `Refused` for a non-integer."""
    points_by_code = {code: _parse_integer(text) for code, text in typed.items() if text.strip()}
    require(None not in points_by_code.values(), WRONG_POINTS)
    return Ballot(tuple(points_by_code), tuple(points or 0 for points in points_by_code.values()))


def _parse_integer(text: str) -> int | None:
    stripped = text.strip()
    return int(stripped) if stripped.isdecimal() and len(stripped) <= _MAX_DIGITS else None


_MAX_DIGITS = 9
"""Maximum length of a typed rank or number of points."""

Form = Callable[[Terms, Ballot], Ballot]

FORMS: Mapping[str, Form] = MappingProxyType(
    {
        "approval": _validate_approval,
        "budgeted": _validate_budgeted,
        "ranked": _validate_ranked,
        "points": _validate_points,
    }
)
"""The validator for each form: approval (up to `most`), budgeted approval, ranked (up to `most`) and points."""
