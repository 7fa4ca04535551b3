"""A paid repair of something under warranty."""

from dataclasses import replace
from datetime import date

import pytest

from builders.old_purchases import receipt, store_purchase
from builders.projects import SUPERVISOR, Works
from builders.purchases import ProjectForms
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.problem_reports import actions as report_actions
from micro_projects.neighbourhood.problem_reports import urgent_actions
from micro_projects.supervision.audits.flags.peers.rows import Party, Records, Work
from micro_projects.supervision.audits.flags.peers.warranty_rules import find_warranty_repairs
from micro_projects.web.transactions import begin_write

PLACE = Party("community", 1, "莲花")
BUILDER = Party("contractor", 1, "青禾")
DAY = date(2026, 6, 1)
PAVILION = Work("A", "中心花园新建凉亭", "works", PLACE, PLACE, DAY, 15_200_00, provider=BUILDER)
PAVILION.warranty = DAY, date(2027, 5, 31)
REPAIR = Work(
    "B", "中心花园凉亭顶板抢修", "works", PLACE, PLACE, DAY, 7_850_00, approved_on=date(2027, 5, 31)
)


@pytest.mark.parametrize(
    ("built", "repair", "count"),
    [
        ({}, {}, 1),
        ({}, {"title": "加固凉亭"}, 1),
        ({"location": "中心花园凉亭"}, {}, 1),
        ({"title": "中心花园改造"}, {"title": "中心花园地砖修复"}, 1),
        ({"title": "3号楼加装扶手"}, {"title": "维修扶手", "location": "3栋"}, 1),
        ({"title": "3号楼加装扶手"}, {"title": "5号楼扶手维修"}, 0),
        ({}, {"title": "中心花园水管抢修"}, 0),
        ({}, {"title": "滨河公园凉亭维修"}, 0),
        ({}, {"title": "中心花园凉亭茶话会"}, 0),
        ({}, {"approved_on": date(2027, 6, 1)}, 0),
        ({}, {"approved_on": date(2026, 5, 31)}, 0),
        ({}, {"community": Party("community", 2, "梅林")}, 0),
        ({"warranty": None}, {}, 0),
    ],
)
def test_only_a_repair_of_the_covered_thing_is_a_lead(built, repair, count):
    records = Records([replace(PAVILION, **built), replace(REPAIR, **repair)])
    assert len(list(find_warranty_repairs(records))) == count


@pytest.mark.parametrize(
    ("provider", "shows_loss"),
    [(BUILDER, True), (Party("shop", "青禾", ""), True), (Party("shop", "何师傅", ""), False), (None, False)],
)
def test_paying_the_builder_itself_shows_a_loss(provider, shows_loss):
    (lead,) = find_warranty_repairs(Records([PAVILION, replace(REPAIR, provider=provider)]))
    assert lead.shows_loss == shows_loss
    assert lead.amount == Money.yuan(7_850)


@pytest.mark.founded
@pytest.mark.integration
def test_the_payer_and_the_auditor_see_the_warranty_behind_an_urgent_repair(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.oversee()
    works.begin(Ruleset(procedure="simplified", by_kind=True, small_repairs=True, urgent_start=True))
    works.born(kind="works", title=PAVILION.title).registered().procuring().quoted().awarded()
    works.contracted().executing().verified(1, 2).accepted()
    last_day = date.fromordinal(works.project.retention_until.toordinal() - 1)
    officer = works.as_("officer")
    with begin_write() as now:
        report = report_actions.report(officer, place_queries.place("FT-LH"), "凉亭顶板松动", now)
        works.code = urgent_actions.order(
            officer, report, "可能坠落", REPAIR.title, "goods", Money.yuan(7_850), now, title=REPAIR.title
        ).code
    works.seat(SUPERVISOR)
    forms = ProjectForms(works)
    store_purchase(works, receipt(7_850, "青禾1号工程有限公司"))
    sentence = f"“中心花园新建凉亭”由青禾1号工程有限公司免费保修至{last_day}"
    assert sentence in forms.open("finance", "/payments/1").text
    card = forms.sign_in("auditor").get("/audit").html.partition('<article class="case"')[2]
    assert sentence in card
    head = card.partition("</ul>")[0]
    assert "¥7,850" in head
    assert "高风险" in head
    with begin_write() as now:
        another = report_actions.report(officer, place_queries.place("FT-LH"), "凉亭座椅开裂", now).code
    warning = forms.sign_in("officer").get(f"/matters/{another}").html.partition("data-under-warranty")[2]
    assert PAVILION.title in warning
