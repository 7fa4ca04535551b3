"""Site visits, opinions and forums keep their own day, and show the day of typing beside it."""

import json
from datetime import timedelta

import pytest
from deliberation.forums.test_forums import ForumScenario

from builders.corrections import CorrectionForms
from builders.open_discussion import URL as SUMMARY_URL
from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person, published_facts
from builders.simplified import Batch
from micro_projects.cycles.presets import build_ruleset
from micro_projects.deliberation.discussion.site_visits import actions as visit_actions
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.founded]

DAY = timedelta(days=1)
FINDINGS = {"others": "王阿姨", "found": "台阶有<b>三级"}


def describe_days(happened, typed):
    return "".join(f"{day(happened)}（{day(typed)}录入）".split())


def read_text(page):
    return "".join(page.text.split())


def test_visits_and_opinions_are_published_under_their_own_day(app, clock, founded, inside):
    batch = Batch(app, clock, founded).begin()
    proposal = batch.deliberating()
    assert "/visits/held" in Person(app, "moderator").open(f"/proposals/{proposal.code}").html
    with begin_write() as now:
        plan = visit_actions.Plan(now + DAY, "三号楼门口", "小李")
        visit = visit_actions.plan(batch.as_("worker1"), proposal, plan, now)
    planned_on = visit.planned_on
    batch.go_to(batch.now + 5 * DAY)
    worker, url = Person(app, "worker1"), f"/proposals/{proposal.code}"

    report = worker.follow(f"{url}/visits", "填写踏勘情况")
    assert report.form("/report").values["happened_on"] == str(planned_on)
    worker.press(report, "预览后公开", happened_on=str(planned_on + DAY), **FINDINGS)
    held = worker.follow(f"{url}/visits", "补录踏勘或入户走访")
    unplanned = {"meeting": "北门", "leader": "小李", **FINDINGS}
    for wrong_day, code in ((planned_on + 9 * DAY, "real_day_ahead"), ("2020-01-01", "real_day_early")):
        assert (
            read_refusal(worker.press(held, "预览后公开", 422, happened_on=str(wrong_day), **unplanned))
            == code
        )
    page = worker.press(held, "预览后公开", happened_on=str(planned_on - DAY), **unplanned)
    for happened_on in (planned_on + DAY, planned_on - DAY):
        assert describe_days(happened_on, batch.now) in read_text(page)
    assert ["visited_at" in json.loads(facts) for facts in published_facts("visit.reported")] == [False] * 2

    officer = Person(app, "officer")
    officer.press(f"{url}/opinion/feasibility", "公布意见", favourable="yes", happened_on=str(planned_on))
    forms = CorrectionForms(batch)
    assert describe_days(planned_on, batch.now) in read_text(worker.open(url))
    forms.correct("officer", proposal.code, "opinion", {"happened_on": str(planned_on + 2 * DAY)})
    forms.confirm("district", proposal.code)
    assert describe_days(planned_on + 2 * DAY, batch.now) in read_text(worker.open(f"{url}/opinion"))


def test_forum_is_recorded_after_it_lapsed_or_without_an_announcement(app, clock, founded, inside):
    hall = ForumScenario(app, clock, founded)
    starts_at = hall.call().starts_at.astimezone(ZONE)
    clock.move_to(starts_at + 7 * DAY)
    tick(app)
    assert hall.forum.state == "cancelled"
    worker = Person(app, "worker1")
    typed = {"attendance": "230", "points": "楼道要<b>清理\n\n加一盏灯"}
    form = worker.follow(f"/forums/{hall.code}", "补录已举行的协商会")
    early = worker.press(form, "登记并公开", 422, starts_at=f"{starts_at - DAY:%FT%R}", **typed)
    assert read_refusal(early) == "real_day_early"
    announced = worker.press(form, "登记并公开", **typed)
    assert hall.forum.feedback_due_at > clock.now()

    form = worker.follow("/c/FT-LH/forums", "补录已举行的协商会")
    typed |= {"topic": "停车", "host": "林主任", "venue": "院坝", "starts_at": f"{starts_at:%FT%R}"}
    worker.press(form, "登记并公开", 422, form="hearing", **typed)
    unannounced = worker.press(form, "登记并公开", **typed)
    for page in (announced, unannounced):
        assert "到场230人，提出意见2条" in page.text
        assert describe_days(starts_at, clock.now()) in read_text(page)
        assert "已取消" not in page.text
    assert "公开报名" not in unannounced.text


def test_a_survey_by_its_leader_alone_is_recorded_and_stops_the_draft_of_no_comments(
    app, clock, founded, inside
):
    batch = DiscussedBatch(inside, clock, founded).begin(build_ruleset("standalone"))
    proposal = batch.review()
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    moderator = Person(app, "moderator")
    drafted = moderator.open(SUMMARY_URL)
    assert "没有收到评论" in drafted.html
    form = moderator.follow(f"/proposals/{proposal.code}", "补录踏勘或入户走访")
    page = moderator.press(form, "预览后公开", meeting="3号院", leader="小李", found="走访60户，反对8户")
    assert "走访60户，反对8户" in read_text(page)
    assert "共1人" in read_text(page)
    assert read_refusal(moderator.press(drafted, "预览小结", 422)) == "summary_has_comments"
    assert "没有收到评论" not in moderator.open(SUMMARY_URL).html
