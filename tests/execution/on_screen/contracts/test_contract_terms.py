"""A contract's stated retention and penalty are those applied, even if the cycle rules have neither."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.money.funds.queries import balance
from micro_projects.execution.on_screen.contracts.actions import contract
from micro_projects.execution.on_screen.payments.rules import retention_over
from micro_projects.execution.project.rules import add_months
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def read_draft_contract_text(works: Works, visits: Visits) -> str:
    """The paper to be signed, of the form as it comes."""
    at = f"/projects/{works.code}/contract"
    form = visits.opens("officer", at).form("/contract")
    response = visits.browser("officer").post(f"{at}/text", data=form.values)
    text = "".join(page.extract_text() for page in PdfReader(BytesIO(response.data)).pages)
    return "".join(text.replace("\u200b", "").split())


def test_contract_text_starts_warranty_on_day_of_first_use(works: Works) -> None:
    works.born().registered().procuring().quoted().awarded()
    assert "暂扣3%作为质保金，预付款不扣。质保期为自启用之日起12个月" in read_draft_contract_text(
        works, Visits(works.app, works.clock)
    )


def test_zero_retention_and_penalty_are_worded_as_none_not_zero_percent(inside, clock, founded) -> None:
    works, visits = Works(inside, clock, founded), Visits(inside, clock)
    works.begin(Ruleset(retention=0, penalty=0, penalty_most=0, advance=0))
    works.oversee()
    works.born().registered().procuring().quoted().awarded()
    own = f"/projects/{works.code}"
    for text in (read_draft_contract_text(works, visits), visits.opens("officer", f"{own}/contract").text):
        assert ("不留质保金" in text, "不按天计违约金" in text) == (True, True)
        assert ("留0%" in text, "的0%" in text) == (False, False)
    works.contracted(advance=0)
    assert "不留质保金" in visits.opens("officer", f"{own}/warranty").text
    for path in (own, f"{own}/plan"):
        assert "质保金" not in visits.opens("officer", path).text


def test_warranty_page_shows_last_covered_day(works: Works) -> None:
    """On the day the retention may be released nothing is mended for free."""
    works.registered().born().to_the_end()
    until = works.project.retention_until
    assert until is not None
    last = until - timedelta(days=1)
    page = Visits(works.app, works.clock).opens("", f"/projects/{works.code}/warranty").text
    assert f"保修至{last.year}年{last.month}月{last.day}日（含当天）" in page
    assert f"质保期满（{last.year}年{last.month}月{last.day}日）" in page
    assert retention_over(until, until).facts["day"]["day"].startswith(last.isoformat())


def test_contract_takes_its_own_retention_of_the_whole_price_and_its_own_warranty(works: Works) -> None:
    works.born().registered().procuring().quoted().awarded()
    terms = replace(works.terms(advance=4_000), retention=5, retains_advance=True, warranty_months=24)
    with begin_write() as now:
        contract(works.as_("officer"), works.project, terms, works.parts(), now)
    works.executing().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    works.accepted().paid("milestone", 7_000, 2)
    assert balance(works.project.id, "retention") == Money.yuan(700), "5% of all that was paid"
    assert works.project.retention_until == add_months(works.project.in_use_on, 24)
