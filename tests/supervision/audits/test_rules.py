"""Pure audit rules: red flags, sample sizes and conclusions from samples."""

from __future__ import annotations

from datetime import date, timedelta
from fractions import Fraction
from itertools import combinations

import pytest

from micro_projects.kernel.money import Money
from micro_projects.supervision.audits import rules
from micro_projects.supervision.audits.flags import rules as flag_rules
from micro_projects.supervision.audits.flags.catalogue import CHECKS
from micro_projects.supervision.audits.flags.rows import Project

DAY = date(2026, 3, 2)


def project(n: int, **more: object) -> Project:
    defaults = {
        "code": f"FT-LH-2026-{n:03}",
        "title": f"路灯维修第{n}段",
        "kind": "works",
        "place": "莲花社区",
        "approved": Money.yuan(40_000),
        "firm_id": 1,
        "firm": "甲公司",
        "contract": Money.yuan(30_000),
        "signed_on": DAY,
        "varied": Money(0),
        "variations": 0,
        "failed": 0,
        "accepted": True,
        "answers": 10,
        "yes": 9,
        "compared_from": Money.yuan(50_000),
    }
    return Project(**{**defaults, **more})  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("fen", "flagged"), [(9_699, False), (9_700, True), (10_000, True), (10_001, False), (0, False)]
)
def test_estimate_just_under_cap_is_flagged(fen: int, flagged: bool) -> None:
    assert flag_rules.near_cap(Money(fen), Money(10_000)) is flagged


def test_percent_is_rounded_down() -> None:
    assert flag_rules.percent(Money(9_999), Money(10_000)) == "99.9"


def test_contractor_with_five_contracts_and_dominant_share_is_flagged() -> None:
    other = {"firm_id": 2, "firm": "乙公司", "contract": Money.yuan(50_000)}
    four = [*(project(n) for n in range(1, 5)), project(9, **other)]
    assert flag_rules.find_dominant_contractors(four) == []
    assert flag_rules.find_dominant_contractors([*four, project(5, place="别的社区")]) == []
    (row,) = flag_rules.find_dominant_contractors([*four, project(5)])
    assert (row.firm, row.contracts, row.total, row.percent) == ("甲公司", 5, Money.yuan(150_000), "75.0")
    assert flag_rules.find_dominant_contractors([*four, project(5, contract=Money(29_999_99))]) == []


def test_similar_contracts_within_sixty_days_are_flagged_as_split() -> None:
    near, far = DAY + timedelta(days=60), DAY + timedelta(days=61)
    (row,) = flag_rules.split([project(2, signed_on=near), project(1)])
    assert (row.codes, row.total) == ("FT-LH-2026-001、FT-LH-2026-002", Money.yuan(60_000))
    assert flag_rules.split([project(1), project(2, signed_on=far)]) == []
    assert flag_rules.split([project(1), project(2, firm_id=2)]) == []
    assert flag_rules.split([project(1), project(2, contract=Money.yuan(50_000))]) == []
    assert flag_rules.split([project(1), project(2, contract=Money.yuan(19_999))]) == []
    assert flag_rules.split([project(1), project(2, title="图书角书架")]) == []
    assert flag_rules.split([project(1), project(2, kind="goods")]) == []


@pytest.mark.parametrize(
    ("fen", "flagged"),
    [
        (2_699_99, False),
        (2_700_00, True),
        (3_000_00, True),
        (3_000_01, False),
        (8_999_99, False),
        (9_000_00, True),
    ],
)
def test_variations_just_under_council_threshold_or_very_large_are_flagged(fen: int, flagged: bool) -> None:
    found = flag_rules.find_suspicious_variations([project(1, varied=Money(fen), variations=2)])
    assert [row.variations for row in found] == [2] * flagged


def test_contract_far_costlier_than_similar_ones_is_flagged() -> None:
    alike = [project(n, title=f"楼道加装扶手{n}号", contract=Money.yuan(20_000)) for n in (1, 2)]
    dear = project(3, title="楼道加装扶手3号", contract=Money.yuan(50_000))
    other = project(4, title="公园铺草皮", contract=Money.yuan(90_000))
    (row,) = flag_rules.find_expensive_projects([*alike, dear, other])
    assert (row.title, row.percent, row.similar) == (dear.title, "250.0", 2)
    assert flag_rules.find_expensive_projects([alike[0], dear]) == []
    assert (
        flag_rules.find_expensive_projects(
            [*alike, project(3, title=dear.title, contract=Money(50_000_00 - 1))]
        )
        == []
    )


def test_projects_with_quantities_are_compared_by_unit_price() -> None:
    def rails(n: int, metres: int, yuan: int, unit: str = "米") -> Project:
        counted = {"unit": unit, "quantity": metres * 1_000}
        return project(n, title=f"楼道加装扶手{n}号", contract=Money.yuan(yuan), **counted)

    alike = [rails(1, 10, 2_000), rails(2, 40, 8_000)]
    (row,) = flag_rules.find_expensive_projects([*alike, rails(3, 20, 6_000)])
    assert (row.median, row.percent) == (Money.yuan(4_000), "150.0")
    assert (
        flag_rules.find_expensive_projects([*alike, rails(3, 100, 20_000)]) == []
    )  # ten times the price of the first, of as much
    assert flag_rules.find_expensive_projects([*alike, rails(3, 20, 6_000, "处")]) == []


def test_unusually_high_paper_ballot_share_is_flagged() -> None:
    usual = {"web": 90, "paper": 10}
    assert flag_rules.find_high_paper_shares({"R1": usual, "R2": {"web": 81, "paper": 19}}) == []
    (row,) = flag_rules.find_high_paper_shares({"R1": usual, "R2": {"web": 80, "paper": 15, "booth": 5}})
    assert (row.round, row.paper, row.percent, row.others) == ("R2", 20, "20.0", "10.0")
    assert (
        flag_rules.find_high_paper_shares({"R1": {"web": 40, "paper": 60}, "R2": {"web": 50, "paper": 50}})
        == []
    )
    (row,) = flag_rules.find_high_paper_shares({"R1": {"web": 60, "paper": 40}})
    assert row.percent == "40.0"
    assert flag_rules.find_high_paper_shares({"R1": {"web": 61, "paper": 39}}) == []


def test_votes_by_code_do_not_count_towards_paper_share() -> None:
    assert flag_rules.find_high_paper_shares({"R1": {"web": 50, "letter_code": 45, "paper": 5}}) == []


def test_accepted_project_with_poor_resident_evaluation_is_flagged() -> None:
    (row,) = flag_rules.find_accepted_but_unsolved(
        [project(1, answers=10, yes=5), project(2, answers=10, yes=6)]
    )
    assert (row.url, row.percent) == ("/projects/FT-LH-2026-001", "50.0")
    assert (
        flag_rules.find_accepted_but_unsolved([project(1, answers=9, yes=0), project(2, yes=0, failed=1)])
        == []
    )
    assert (
        flag_rules.find_accepted_but_unsolved(
            [project(1, accepted=False, yes=0), project(2, answers=None, yes=None)]
        )
        == []
    )


def chance(population: int, bad: int, size: int, seen: int) -> Fraction:
    """By counting every sample: how often one of `size` shows at most `seen` of `bad`."""
    drawn = list(combinations(range(population), size))
    return Fraction(sum(sum(i < bad for i in sample) <= seen for sample in drawn), len(drawn))


@pytest.mark.parametrize("population", [1, 5, 9, 12])
def test_suggested_sample_size_is_smallest_with_95_percent_detection(population: int) -> None:
    bad = max(1, -(-population // 20))
    size = rules.offered_size(population)
    assert chance(population, bad, size, 0) <= Fraction(5, 100)
    if size > 1:
        assert chance(population, bad, size - 1, 0) > Fraction(5, 100)


def test_suggested_sample_size_for_large_population_is_59() -> None:
    assert rules.offered_size(1_000_000) == 59


@pytest.mark.parametrize(("population", "size", "seen"), [(10, 4, 0), (12, 5, 1), (9, 9, 2), (11, 3, 3)])
def test_upper_bound_on_exceptions_from_sample_is_tight(population: int, size: int, seen: int) -> None:
    most = rules.most_exceptions(population, size, seen)
    assert chance(population, most, size, seen) > Fraction(5, 100)
    if most < population - (size - seen):
        assert chance(population, most + 1, size, seen) <= Fraction(5, 100)


def test_audit_scope_and_term_dates_are_validated() -> None:
    assert rules.scope_ok(DAY, DAY, DAY)
    assert not rules.scope_ok(DAY, DAY - timedelta(days=1), DAY)
    assert not rules.scope_ok(DAY, DAY + timedelta(days=1), DAY)
    assert rules.term_ok(DAY + timedelta(days=1), DAY)
    assert not rules.term_ok(DAY, DAY)
    assert not rules.term_ok(DAY + timedelta(days=367), DAY)


@pytest.mark.parametrize("fen", [0, 100_00])
def test_where_every_variation_goes_to_the_council_none_is_flagged(fen: int) -> None:
    assert (
        flag_rules.find_suspicious_variations([project(1, varied=Money(fen), variations=1, council_from=0)])
        == []
    )


def test_paper_flag_description_mentions_its_absolute_threshold() -> None:
    assert flag_rules.find_high_paper_shares({"R1": {"web": 60, "paper": 40}})
    assert any("四成以上" in str(check) for check in CHECKS)
