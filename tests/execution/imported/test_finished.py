"""A project that ended this year before its import asks which money paid for it."""

import pytest
from execution.money.funds.test_cashbook import read_book

from builders.ledgers import FINISHED, import_rows
from builders.money_checks import assert_records_are_sound, list_steps
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.kernel.money import ZERO, Money

pytestmark = [pytest.mark.founded, pytest.mark.integration]
URL = "/imported-projects/FT-LH-2026-TZ001"
LINE = "莲花社区,楼道灯更换,工程类,900,,800,何师傅,{},已完成"


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(Ruleset())
    return builder


def load_totals(works):
    return load_year_totals(works.cycle.place_id, 2026)


@pytest.mark.parametrize(("source", "charged"), [("budget", Money.yuan(800)), ("own", ZERO)])
def test_second_person_says_which_money_paid_and_withdrawal_undoes_it(works, tmp_path, source, charged):
    before = load_totals(works).unallocated
    import_rows(works.as_("officer"), LINE.format("2026.1.1"), FINISHED)
    assert list_steps(works, "finance", "project.") == ["project.confirm_opening"]  # none for an earlier year
    visits = Visits(works.app, works.clock)
    visits.sends("officer", f"{URL}/confirm", 403, source=source)
    visits.presses("finance", URL, "/confirm", source=source)
    assert (load_totals(works).finished, load_totals(works).unallocated) == (charged, before - charged)
    assert list_steps(works, "finance", "project.") == []
    visits.sends("finance", f"{URL}/confirm", 409, source="budget")

    visits.presses("officer", URL, "/withdraw", reason="金额有误")
    assert load_totals(works).unallocated == before
    assert [kind for _day, kind, _yuan in read_book(works)] == ["open"]
    works.pass_days(35)
    assert_records_are_sound(works, tmp_path)


@pytest.mark.each_database
def test_project_approved_after_joining_is_charged_only_after_review_and_notice(works, tmp_path):
    import_rows(works.as_("officer"), LINE.format(works.today()))
    visits = Visits(works.app, works.clock)
    visits.sends("finance", f"{URL}/confirm", 409, source="budget")
    visits.presses("district", URL, "/review", source="budget", reason="已核对发票")
    visits.sends("finance", f"{URL}/confirm", 409, source="budget")
    works.pass_days(20)
    Visits(works.app, works.clock).presses("finance", URL, "/confirm", source="budget")
    assert load_totals(works).finished == Money.yuan(800)
    assert read_book(works)[-1][1:] == ("charge", -800)
    for _ in range(2):
        works.pass_days(200)
    assert load_totals(works).unspent == Money(Ruleset().pool) - Money.yuan(800)
    assert_records_are_sound(works, tmp_path)


def test_reviewer_settles_a_project_paid_with_separate_money_at_once(works):
    import_rows(works.as_("officer"), LINE.format(works.today()))
    page = Visits(works.app, works.clock).presses("district", URL, "/review", source="own", reason="物业出资")
    assert "由另行安排的资金支付" in page.text
    assert list_steps(works, "finance", "project.") == []
