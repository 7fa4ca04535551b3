"""Which projects staff may carry out themselves."""

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from builders import papers
from builders.projects import Works
from micro_projects.execution.project import queries
from micro_projects.execution.project.announce_actions import can_purchase
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = pytest.mark.founded

COST = Money.yuan(6_000)


def test_only_small_services_and_goods_can_be_purchased(works):
    works.overseen = False
    assert not can_purchase(works.born(COST, "works").project)
    assert not can_purchase(works.born(Money(20_000_01), "goods").project)
    with pytest.raises(DBAPIError), begin_write():
        db.session.execute(text("UPDATE project SET purchase = 'shop' WHERE kind = 'works'"))
    assert can_purchase(works.born(Money(20_000_00), "goods").project)


def test_older_rules_keep_retention_and_allow_no_purchase(inside, clock, founded):
    works = Works(inside, clock, founded).begin()
    assert not can_purchase(works.born(kind="service").project)
    works.registered().procuring().quoted().awarded().contracted()
    assert queries.contract(works.project.id).retention == 300


@pytest.mark.integration
def test_a_small_project_announces_its_day_and_finishes_on_paper_without_a_deadline(works, forms):
    works.born(COST, "service")
    assert list(queries.list_open_tasks(works.project.id)) == []
    assert all(f"/{tail}" in forms.open("worker1").html for tail in ("papers", "purchase/date"))
    assert "请居民监督员到场" in forms.submit("worker1", "/purchase/date", planned_on=str(works.today())).text
    papers.reimburse(works)
    assert works.project.state == "settled"
    assert findings() == []
