"""A small project's evaluation needs no public number and no step by staff."""

import pytest

from builders import papers
from builders.money_checks import assert_records_are_sound
from builders.old_purchases import accept_purchase, store_purchase
from builders.projects import Works
from builders.purchases import ProjectForms
from builders.visitors import Visits
from micro_projects.community.inbox.actions import add_followers
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money
from micro_projects.supervision.evaluations import queries
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_large_roll_is_sampled_by_the_scheduler_both_times(inside, clock, founded, tmp_path):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, streamlined=True, evaluation_asked=20))
    works.oversee()
    forms = ProjectForms(works.born(Money.yuan(6_000), "service"))
    with begin_write():
        works.project.simplified = True  # the builder skips the screening that decides this
    accept_purchase(store_purchase(works))
    works.pass_days(14)
    papers.record(
        works, papers.paper(works, "payment", yuan=5_800), papers.paper(works, "account", yuan=5_800)
    )
    assert queries.newest(works.project.id) is None
    assert "评价 尚未开始" in Visits(inside, clock).sees("", f"/projects/{works.code}")
    with begin_write() as now:
        add_followers([works.as_("moderator").id], works.project.ref, now)
    works.pass_days(17)
    assert "已开始居民评价" in Visits(inside, clock).sees("moderator", "/letters")
    invited = {actor.id for actor in works.drawn()}
    assert len(invited) == 20
    assert invited < set(queries.population(works.project, 21).people)

    works.answered(9, 1).pass_days(16)
    page = forms.open("", "/evaluation").text
    assert page.index("10人回答，其中9人认为问题已解决") < page.index("共询问30人，其中28人满意")
    assert "无法自行验证抽取结果" in page
    assert "抽签" not in page
    assert works.project.state == "closed"
    assert_records_are_sound(works, tmp_path)
    works.pass_days(320)
    assert (queries.newest(works.project.id).number, works.lots()) == (2, [])
