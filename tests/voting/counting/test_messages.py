"""Explanations as sentences: every outcome, in Chinese and in English, with the figures in them."""

from __future__ import annotations

import ast
import re
from collections.abc import Callable
from fractions import Fraction
from pathlib import Path
from typing import get_args

import pytest
from babel.messages.pofile import read_po

from micro_projects.voting.counting import (
    Ballot,
    Count,
    Project,
    RoundData,
    Rule,
    Ties,
    count,
    distinct,
    explain,
)
from micro_projects.voting.counting.budget_state import Outcome
from micro_projects.voting.counting.explanations.explanation_data import Course
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.messages.method import describe_method
from micro_projects.voting.counting.messages.texts import TIE_RULE, describe_projects, sentences, tie_sentence
from micro_projects.web.i18n.locale import in_english

pytestmark = pytest.mark.integration

ROOT = Path(__file__).resolve().parents[3]
PACKAGE = ROOT / "micro_projects" / "voting" / "counting"
PO = ROOT / "micro_projects" / "translations" / "en" / "voting" / "counting.po"
CHINESE = re.compile("[\u4e00-\u9fff]")


def english() -> Callable[[str], str]:
    """The English catalogue; KeyError on a message it lacks."""
    with PO.open("rb") as file:
        catalogue = {str(m.id): in_english(str(m.id)) for m in read_po(file, locale="en") if m.id}
    return catalogue.__getitem__


def a_round(rule: Rule, ties: Ties | None = None, budget: int = 10) -> Count:
    """Names of projects are Latin, so that Chinese in an English sentence shows."""
    spec = {"Well": (9, 6), "Hall": (8, 5), "Path": (7, 4), "Lamp": (3, 2), "Sign": (3, 2), "Dam": (1, 99)}
    projects = tuple(Project(n, cost, withdrawn=n == "Lamp" and budget == 9) for n, (_, cost) in spec.items())
    ballots = distinct(Ballot((n,)) for n, (times, _) in spec.items() for _ in range(times))
    return count(RoundData(projects, ballots, budget), rule, ties or Ties())


def count_competing_favourites(rule: str) -> Count:
    """The same people want both, and have money for one; something that costs nothing; what nobody wants."""
    costs = {"Bridge": 6, "Ferry": 6, "Wish": 0, "Tower": 5, "Gift": 1}
    ballots = distinct([Ballot(("Bridge", "Ferry", "Wish"))] * 6 + [Ballot(("Wish",))] * 4)
    projects = tuple(Project(name, cost) for name, cost in costs.items())
    return count(RoundData(projects, ballots, 11), Rule(rule), Ties("cost"))


EVERY = [
    a_round(Rule("greedy")),
    a_round(Rule("greedy"), Ties("lot"), 12),
    a_round(Rule("greedy"), Ties("cost"), 12),
    a_round(Rule("greedy"), Ties("id"), 100),
    a_round(Rule("greedy"), budget=9),
    a_round(Rule("greedy_no_skip")),
    a_round(Rule("greedy_threshold", 4)),
    a_round(Rule("greedy", exclusive={"Water": frozenset(["Well", "Path"])})),
    a_round(Rule("greedy", overshoot=Fraction(1, 10))),
    a_round(Rule("mes"), Ties("cost"), 20),
    a_round(Rule("mes"), Ties("cost"), 9),
    a_round(Rule("mes"), Ties("cost"), 0),
    a_round(Rule("mes", exclusive={"Water": frozenset(["Well", "Path"])}), Ties("lot"), 40),
    a_round(Rule("mes+greedy", overshoot=Fraction(1, 3)), Ties("cost"), 12),
    a_round(Rule("mes+greedy", exclusive={"Water": frozenset(["Well", "Path"])}), Ties("cost"), 11),
    a_round(Rule("mes_add1", overshoot=Fraction(1, 3)), Ties("cost"), 18),
    a_round(Rule("mes_add1+greedy", step=Fraction(1, 4)), Ties("cost"), 30),
    count_competing_favourites("mes"),
    count_competing_favourites("mes+greedy"),
]


@pytest.mark.parametrize("translate", [str, english()], ids=["zh", "en"])
def test_every_sentence_is_complete_in_both_languages(translate: Callable[[str], str]) -> None:
    voice = Formatter(translate)
    seen = set()
    for counted in EVERY:
        texts = [
            describe_method(counted, voice, "ab12"),
            *(tie_sentence(tie, "approval", voice) for tie in counted.ties),
        ]
        explanations = explain(counted)
        for lines in describe_projects(explanations.values(), voice).values():
            texts += lines
        for why in explanations.values():
            seen |= {why.outcome} | ({why.shares.course} if why.shares else set())
        assert all("%(" not in text and "None" not in text for text in texts)
        assert translate is str or not any(CHINESE.search(text) for text in texts)
    assert seen == {*get_args(Outcome), *get_args(Course)}


def test_explanation_starts_with_project_outcome_and_figures() -> None:
    why = explain(a_round(Rule("greedy")))
    texts = sentences(why["Hall"], Formatter(money=lambda n: f"¥{n}"))
    assert texts == [
        "“Hall”未入选：得 8 票，排第 2 位；费用 ¥5，轮到该项目时仅剩 ¥4，尚差 ¥1。",
        "排名在前的入选项目：“Well”。",
        "其他条件不变时，如已投票者中再有 2 人支持，该项目即可入选；费用不高于 ¥4，也可入选。",
    ]
    assert sentences(why["Well"], Formatter(english()))[0] == (
        "“Well” is funded. It ranked number 1 with 9 votes. It costs 6, and 10 was left when its turn came."
    )
    assert "with 1 vote, but only 0 was left" in sentences(why["Dam"], Formatter(english()))[0]


def test_points_round_explanation_uses_points_and_project_names() -> None:
    points = RoundData(
        (Project("a", 5, "井"), Project("b", 5, "路")), ((Ballot(("a",), (3,)), 1),), 5, "points"
    )
    counted = count(points, Rule("greedy"), Ties())
    texts = sentences(explain(counted)["b"], Formatter(names={"a": "井", "b": "路"}))
    assert texts[0].startswith("“路”未入选：得 0 分")
    assert texts[1] == "排名在前的入选项目：“井”。"
    assert "得分再增加 4 分" in texts[2]


def test_method_description_names_rule_tie_break_and_fingerprint() -> None:
    text = describe_method(a_round(Rule("greedy_threshold", 4), Ties("lot")), Formatter(), "ab12")
    assert "greedy" not in text, "a code is nothing to read"
    assert TIE_RULE["lot"] in text
    assert "最低得分 4 票" in text
    assert "ab12" in text


def test_counting_messages_match_english_catalogue_and_placeholders() -> None:
    messages = {
        node.args[0].value
        for path in PACKAGE.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "N_"
        if isinstance(node.args[0], ast.Constant)
    }
    entries: dict[str, str] = {}
    for path in PO.parent.rglob("*.po"):
        with path.open("rb") as file:
            here = {str(m.id): str(m.string) for m in read_po(file, locale="en") if m.id}
        entries |= here
        assert path != PO or here.keys() <= messages
    assert not messages - entries.keys()
    for chinese in messages:
        text = entries[chinese]
        assert sorted(re.findall(r"%\(\w+\)s", text)) == sorted(re.findall(r"%\(\w+\)s", str(chinese)))
        assert text
        assert not CHINESE.search(text)


def explanation_texts(
    costs: dict[str, int], votes: str, budget: int, rule: Rule, gone: str = ""
) -> dict[str, str]:
    """Each project's sentences; `votes` has a word for each ballot, a letter for each choice."""
    projects = tuple(Project(name, cost, withdrawn=name in gone) for name, cost in costs.items())
    data = RoundData(projects, distinct(Ballot(tuple(choices)) for choices in votes.split()), budget)
    counted = count(data, rule, Ties("lot", {name: rank for rank, name in enumerate(costs)}))
    return {
        name: "".join(texts)
        for name, texts in describe_projects(explain(counted).values(), Formatter()).items()
    }


@pytest.mark.parametrize("rule", ["greedy", "mes", "mes_add1+greedy"])
def test_withdrawn_project_explanation_does_not_mention_money(rule: str) -> None:
    texts = explanation_texts({"a": 10, "b": 10}, "ab a", 60, Rule(rule), gone="a")
    assert texts["a"] == "“a”未入选：投票后已撤回，不参加资金分配；得 2 票。"


def test_all_tied_projects_mention_that_draw_affected_winners() -> None:
    texts = explanation_texts({"a": 10, "b": 10, "c": 30}, "abc", 15, Rule("greedy"))
    assert all("先后顺序影响入选结果" in text for text in texts.values())


def test_insufficient_balance_is_not_rounded_up_to_cost() -> None:
    texts = explanation_texts({"a": 30, "b": 5, "c": 5, "d": 5}, "a abc ac c d", 55, Rule("mes"))
    assert "初始份额合计 33" in texts["a"]
    assert "仅剩 29，已不足以支付。" in texts["a"]
    assert "支持者的份额已用于：“c” 4。" in texts["a"]


@pytest.mark.parametrize("rule", ["greedy", "mes", "mes_add1"])
def test_zero_cost_winner_is_explained_without_highest_cost(rule: str) -> None:
    texts = explanation_texts({"a": 20, "b": 0}, "ab ab a", 20, Rule(rule))
    assert texts["b"].startswith("“b”入选")
    assert "不超过  " not in texts["b"]


def test_zero_cost_project_without_votes_is_explained_as_unsupported() -> None:
    texts = explanation_texts({"a": 20, "b": 0}, "a", 20, Rule("mes"))
    assert texts["b"].startswith("“b”未入选：无人支持。项目费用为 0，至少需要 1 人支持。")


def test_add1_explanation_claims_nothing_about_costs_below_the_one_found() -> None:
    """More money may buy less: funded at 11, it is not at every cost up to that."""
    votes, rule = "acde abd bd ade abde cde", Rule("mes_add1+greedy", overshoot=Fraction(1, 5))
    at = {
        n: explanation_texts(dict.fromkeys("abcde", 3) | {"a": n}, votes, 17, rule)["a"] for n in range(3, 13)
    }
    funded = [cost for cost, text in at.items() if text.startswith("“a”入选")]
    assert (funded[0], funded[-1]) == (3, 11)
    assert len(funded) < 9
    assert "该项目费用为 11 即可入选" in at[3]
    assert "费用降至 11，" in at[12]


def test_add1_explanation_says_winning_cost_was_not_found_rather_than_impossible() -> None:
    text = explanation_texts({"a": 20, "b": 5}, "a", 20, Rule("mes_add1"))["b"]
    assert ("按更低费用试算，均未能入选" in text, "仅降低费用" in text) == (True, False)


def test_report_of_two_ties_does_not_call_all_their_projects_tied() -> None:
    """Here a and e are in one report, and never equal."""
    costs, votes = {"a": 8, "e": 4, "d": 4, "c": 12, "b": 7}, "bda a ea ceb cb"
    texts = explanation_texts(costs, votes, 23, Rule("mes_add1"))
    assert "该项目与“e”、“b”、“c”中的一个或几个并列" in texts["a"]
    projects = tuple(Project(*item) for item in costs.items())
    data = RoundData(projects, distinct(Ballot(tuple(choices)) for choices in votes.split()), 23)
    both, single = (
        tie_sentence(tie, None, Formatter()) for tie in count(data, Rule("mes_add1"), Ties("lot")).ties
    )
    assert both.startswith("“e”、“b”、“a”、“c” 之间有一处或几处并列")
    assert single.startswith("“e”、“c” 并列")
