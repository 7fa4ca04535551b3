"""A proposal's page follows its project to the end, and tells residents what comes next."""

from __future__ import annotations

from datetime import timedelta

import pytest
from lxml import html

from builders import papers
from builders.projects import SUPERVISOR
from builders.visitors import Visits
from micro_projects.execution.on_screen.acceptance.actions import request_acceptance
from micro_projects.extensions import db
from micro_projects.portal import sharing
from micro_projects.proposals.proposal.queries import by_code
from micro_projects.proposals.screening.decision_actions import Ruling, decide
from micro_projects.web.transactions import begin_write
from support.drawings import read_cycle

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def read(works, path, xpath, who=""):
    page = html.fromstring(Visits(works.app, works.clock).opens(who, path).html)
    return [element.text_content().strip() for element in page.xpath(xpath)]


def approve(works):
    proposal = works.selected()
    with begin_write() as now:
        decide(works.as_("officer"), proposal, Ruling(True, "街办〔2026〕1号", None, ""), now)
    works.code = proposal.code
    works.seat(SUPERVISOR)
    return works


def finish(works):
    approve(works).registered().procuring().quoted().awarded().contracted().executing().paid("advance", 4_000)
    photo_id = works.verified(1, 2).paid("milestone", 3_000, 1).photo("contractor1")
    with begin_write() as now:
        request_acceptance(works.as_("contractor1"), works.project, "全部完成", now, after_file_id=photo_id)
    works.accepted()


def test_a_finished_proposal_shows_its_picture_figures_and_thanks(works):
    finish(works)
    path = f"/proposals/{works.code}"
    assert read(works, path, "//*[@data-outcome]", "resident01") == ["您的提案办成了"]
    assert read(works, path, "//*[@data-outcome]") == ["这件事办成了"]
    assert read_cycle(Visits(works.app, works.clock).opens("", path).html).split() == ["past"] * 7
    assert len(read(works, path, "//*[@id='ending']//img")) == 1
    assert "青禾1号工程有限公司负责实施。" in read(works, path, "//*[@id='thanks']//li")
    assert "已办成" in read(works, "/me", "//*[@id='my-proposals']//li", "resident01")[0]
    assert (
        "改造" not in read(works, f"/projects/{works.code}", "//main")[0]
    )  # benches are bought, not rebuilt
    days = f"共{(works.now - by_code(works.code).submitted_at).days}天"
    assert read(works, path, "//*[@id='ending']//dd") == ["¥16,000", days, "暂无评分"]

    works.paid("milestone", 7_000, 2).settled().evaluating().answered(yes=2, no=18, mark=2).pass_days(20)
    assert read(works, path, "//*[@id='ending']//dd") == ["¥14,000", days, "2.0分（满分5分）"]
    assert read(works, path, "//*[@data-outcome]", "resident01") == [
        "结项时，认为问题已解决的居民未达到规定比例。"
    ]


@pytest.mark.each_database
@pytest.mark.parametrize("changes_scope", [False, True])
def test_the_ending_says_when_the_work_differs_from_the_proposal(works, changes_scope):
    approve(works).pass_days(5)
    yesterday = works.today() - timedelta(days=1)
    papers.record(
        works,
        papers.paper(works, "contract", yesterday, 16_000),
        papers.paper(works, "change", yesterday, text="只装八盏", changes_scope=changes_scope),
        papers.paper(works, "acceptance", yesterday),
    )
    (ending,) = read(works, f"/proposals/{works.code}", "//*[@id='ending']")
    with works.app.test_request_context():
        shared = sharing.format_share_text(sharing.load_share_content("proposal", works.code, works.now))
    assert ["内容或金额有变动" in text for text in (ending, shared)] == [changes_scope] * 2


def test_the_sharing_picture_drops_a_photo_once_it_is_hidden(works):
    finish(works)
    with works.app.test_request_context():
        content = sharing.load_share_content("proposal", works.code, works.now)
        assert "办成了" in sharing.format_share_text(content)
        without_photo = sharing.render_poster(content._replace(photos=()), "png")
        assert sharing.render_poster(content, "png") != without_photo
        assert sharing.render_poster(content, "pdf").startswith(b"%PDF")
        db.session.expunge(content.photos[-1])
        content.photos[-1].sealed_alt = b"hidden"
        assert sharing.render_poster(content, "png") == without_photo


def test_residents_read_what_comes_next_and_see_staff_tasks_only_when_late(works):
    path = f"/projects/{approve(works).code}"
    unfolded = "//*[@data-step='project.procure'][not(ancestor::details[not(@open)])]"
    assert read(works, f"/proposals/{works.code}", "//*[@aria-current='step']") == ["实施 进行中"]
    coming, when = read(works, path, "//*[@id='outlook']", "resident01")[0].split()
    assert (coming[:6], when[:7]) == ("资金已预留，", "预计2026年")
    assert not read(works, path, unfolded, "resident01")
    assert read(works, path, unfolded, "officer")
    Visits(works.app, works.clock).days(45)
    assert read(works, path, unfolded)
    assert read(works, path, "//*[@id='outlook']") == [coming]
