"""The manual's worked examples give the figures that the rules compute."""

import re
from datetime import date
from itertools import product

import pytest

from micro_projects.cycles.presets import build_ruleset
from micro_projects.execution.facts.case import Contents, Period, Setting
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.rules import add_up, find_outcomes
from micro_projects.execution.papers.funding import list_needs
from micro_projects.execution.payables.rules import list_payables
from micro_projects.kernel.money import Money
from micro_projects.voting.counting import calls, doubt
from support.code import ROOT

pytestmark = pytest.mark.fast

yuan = Money.yuan
APPROVED, APPROVED_ON = yuan(30_000), date(2026, 3, 16)
BUILDER = "青禾修缮有限公司"
INVOICE = Line(BUILDER, yuan(29_500), date(2026, 5, 18), "26442000000012345678")
PAVILION = [
    fact._replace(paper_id=number)
    for number, fact in enumerate(
        [
            ProjectFact(
                "contract",
                date(2026, 4, 1),
                yuan(28_000),
                party=BUILDER,
                deal=1,
                retention_share=300,
                warranty_months=12,
            ),
            ProjectFact("payment", date(2026, 4, 3), yuan(8_400), party=BUILDER, deal=1),
            ProjectFact("change", date(2026, 4, 20), yuan(1_500), deal=1),
            ProjectFact("delivery", date(2026, 5, 8)),
            ProjectFact("acceptance", date(2026, 5, 12), is_passed=True),
            ProjectFact(
                "payment", date(2026, 5, 20), yuan(20_215), yuan(885), party=BUILDER, deal=1, lines=(INVOICE,)
            ),
            ProjectFact("account", date(2026, 5, 29), yuan(29_500)),
            ProjectFact("release", date(2027, 5, 14), yuan(885), party=BUILDER, deal=1),
        ],
        start=1,
    )
]


def read_page(name):
    return (ROOT / "docs" / name).read_text(encoding="utf-8")


def match(facts):
    notice = Period(date(2026, 3, 23), date(2026, 3, 27))
    setting = Setting(build_ruleset(), APPROVED, APPROVED_ON, periods={"award_notice": [notice]})
    contents = {fact.paper_id: Contents(signers=3, has_supervisor=True) for fact in facts}
    found = find_outcomes(facts, contents, setting)
    return [(row.code, row.amount, row.is_missing) for outcomes in found.values() for row in outcomes]


@pytest.mark.parametrize("page", ["procedure/papers.md", "procedure/papers.zh-CN.md"])
def test_worked_project_shows_its_balance_after_each_paper(page):
    rows = []
    for fact in PAVILION:
        balance = add_up(PAVILION, fact.day).balances[1]
        figures = (balance.agreed, balance.invoiced, balance.paid, balance.retained, balance.owed)
        rows.append(" | ".join(f"{figure.fen // 100:,}" for figure in figures))
    assert re.findall(r"^\| \d\. [^|]+ \| (.+) \|$", read_page(page), re.M) == rows


def test_worked_project_lacks_an_invoice_only_from_delivery_to_the_last_payment():
    lacking = [("short_receipts", yuan(8_400), True)]
    assert [match(PAVILION[:count]) for count in range(1, 9)] == [[], [], [], lacking, lacking, [], [], []]


def test_worked_project_is_overpaid_without_its_change():
    assert match([fact for fact in PAVILION[:6] if fact.kind != "change"]) == [
        ("overpaid", yuan(1_500), True)
    ]


def test_worked_project_owes_the_rest_at_acceptance_and_the_retention_a_year_later():
    payables = list_payables(add_up(PAVILION[:5]), date(2026, 5, 13))
    assert [(row.kind, row.amount, row.since) for row in payables] == [
        ("payment", yuan(20_215), date(2026, 5, 12)),
        ("release", yuan(885), date(2027, 5, 12)),
    ]


def test_worked_project_returns_its_remainder_with_the_final_account():
    needs = list_needs(PAVILION[:7], [(APPROVED_ON, APPROVED)], APPROVED_ON, None)
    assert [need for need in needs if need.amount] == [(date(2026, 5, 29), yuan(-500))]


@pytest.fixture(scope="module")
def recompute():
    names = {}
    exec(re.search(r"```python\n(.*?)```", read_page("verify/recompute-a-vote-check.md"), re.S)[1], names)
    return names["recompute"]


def test_example_vote_check_follows_from_its_answers(recompute):
    rows = re.findall(
        r"^\|.*?\| `(\w+)` \|.*\| (\d+) \|$", read_page("verify/recompute-a-vote-check.md"), re.M
    )
    facts = {name: int(value) for name, value in rows}
    assert recompute(facts) == {name: facts[name] for name in ("asked", "most_false", "doubt")}


@pytest.mark.parametrize(
    ("population", "margin"), [(3, 5), (18, 0), (40, 10), (200, 5), (200, 50), (200, 100)]
)
def test_published_method_of_the_vote_check_agrees_with_the_rule(recompute, population, margin):
    answers = product((0, 1, 3), (0, 2, 14), (0, 2)) if population >= margin else [(0, 0, 0), (0, 0, 2)]
    for upheld, unreached, others in answers:
        asked = calls.count_calls(population, margin, upheld + unreached)
        facts = {
            "population": population,
            "ballot_margin": margin,
            "asked": asked,
            "confirmed_later": 0,
            "denied": upheld,
            "denials_upheld": upheld,
            "unreached": unreached,
            "others_upheld": others,
        }
        assert recompute(facts) == {
            "asked": asked,
            "most_false": calls.bound_false_ballots(population, margin, upheld + unreached),
            "doubt": doubt.compute_doubt(population, asked, upheld, unreached, others),
        }, facts
