"""Steps before approval that staff enter days after they were taken."""

from datetime import timedelta
from types import SimpleNamespace

import pytest
from execution.money.funds.test_closing import load_latest_facts

from builders.objections import latest_notice
from builders.page_navigation import Person
from builders.proposals import TEXT
from builders.resolving import read_open_data_table
from micro_projects.cycles import queries as cycle_queries
from micro_projects.proposals.conditions.queries import assessments
from micro_projects.proposals.proposal import actions
from micro_projects.proposals.screening.actions import screen
from micro_projects.reports.dossier.fact_sheets import describe_signers
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.lapses import describe_lapses

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def find_day(story, days_ago=0):
    return story.now.astimezone(ZONE).date() - timedelta(days=days_ago)


def describe(story, real_day):
    return f"{day(real_day)}（{day(find_day(story))}录入）"


def test_approval_keeps_its_day_which_never_precedes_the_end_of_the_notice(story):
    proposal = story.selected()
    first_day = latest_notice(proposal, "D3").ends_at.astimezone(ZONE).date()
    story.pass_days(7)
    officer, url = Person(story.app, "officer"), f"/proposals/{proposal.code}/decision"
    typed = {"approved": "yes", "meeting_number": "街办〔2026〕1号"}
    page = officer.press(url, "公布决定", 422, meeting_on=str(first_day - timedelta(days=1)), **typed)
    assert "须在决议公开期满" in page.text
    page = officer.press(page, "公布决定", meeting_on=str(first_day))
    assert describe(story, first_day) in officer.open(f"/proposals/{proposal.code}").text
    assert read_open_data_table("proposals.csv")[0]["approval_on"] == str(first_day)


def test_screening_and_risk_keep_their_days_which_never_precede_the_proposal(story):
    proposal = story.seconded()
    story.pass_days(7)
    officer, url = Person(story.app, "officer"), f"/proposals/{proposal.code}"
    typed = {"passed": "yes", "decided_on": str(find_day(story, 8))}
    page = officer.press(f"{url}/screening", "保存并办理下一件", 422, **typed)
    assert "不能早于收到提案" in page.text
    officer.press(page, "保存并办理下一件", decided_on=str(find_day(story, 6)))
    assert describe(story, find_day(story, 6)) in officer.open(url).text
    page = officer.open(f"{url}/risk/assess")
    officer.send(page, "/assess", none_else="y", assessed_on=str(find_day(story, 5)))
    assert assessments(proposal.id)[0].assessment.assessed_on == find_day(story, 5)
    assert describe(story, find_day(story, 5)) in officer.open(f"{url}/risk").text


@pytest.mark.parametrize(("days_ago", "late", "excused"), [(19, 0, 1), (1, 1, 0)])
def test_an_overdue_screening_stays_a_lead_whatever_day_is_typed(story, days_ago, late, excused):
    proposal = story.seconded()
    story.pass_days(20)
    typed = {"passed": "yes", "decided_on": str(find_day(story, days_ago))}
    Person(story.app, "officer").press(f"/proposals/{proposal.code}/screening", "保存并办理下一件", **typed)
    overdue, backdated = describe_lapses(proposal.path, story.now, "overdue_step", "backdated_step")
    assert (len(overdue), len(backdated)) == (late, excused)
    assert day(find_day(story, days_ago), weekday=False) in (overdue + backdated)[0]


@pytest.mark.parametrize(("days_after_cut_off", "state"), [(-1, "submitted"), (1, "pooled")])
def test_a_proposal_handed_in_before_the_cut_off_joins_its_batch(story, days_after_cut_off, state):
    cut_off = cycle_queries.phases(story.cycle_id)["proposing"].ends_at
    story.clock.move_to(cut_off + timedelta(days=2))
    handed_in_on = (cut_off + timedelta(days=days_after_cut_off)).astimezone(ZONE).date()
    worker = story.as_("worker1")
    entry = actions.queries.entry_of(story.as_("resident01").id, story.cycle.place_id)
    with begin_write() as now:
        proposal = actions.draft(worker, story.cycle, TEXT, now, entry=entry, handed_in_on=handed_in_on)
        actions.show_similar(worker, proposal, now)
        actions.submit(worker, proposal, now, may_wait=True)
    assert proposal.state == state
    page = Person(story.app, "worker1").open(f"/proposals/{proposal.code}")
    assert describe(story, handed_in_on) in page.text
    worker_pages = Person(story.app, "worker1")
    assert describe(story, handed_in_on) in worker_pages.open(f"/proposals/{proposal.code}/receipt").text
    if state == "pooled":
        return
    with story.app.test_request_context():
        [sheet] = describe_signers(SimpleNamespace(id=0, proposal_id=proposal.id))["proposal"]
        assert f"{day(handed_in_on, weekday=False)}（" in sheet["lines"][0][1]


def test_a_withdrawal_that_a_worker_enters_keeps_its_day(story):
    url = f"/proposals/{story.submitted().code}"
    story.pass_days(3)
    assert "提出撤回的日期" not in Person(story.app, "resident01").open(f"{url}/withdraw").text
    worker = Person(story.app, "worker1")
    page = worker.press(f"{url}/withdraw", "确定撤回", 422, happened_on=str(find_day(story, 4)))
    assert "不能早于收到提案" in page.text
    page = worker.press(page, "确定撤回", happened_on=str(find_day(story, 2)))
    assert describe(story, find_day(story, 2)) in page.text
    assert "工作人员已代提案人撤回。" in page.text
    assert load_latest_facts("proposal.withdrawn")["happened_on"] == str(find_day(story, 2))


def test_whoever_entered_a_proposal_is_told_why_a_colleague_assesses_its_risk(story):
    worker = story.as_("worker1")
    entry = actions.queries.entry_of(story.as_("resident01").id, story.cycle.place_id)
    with begin_write() as now:
        proposal = actions.draft(worker, story.cycle, TEXT, now, entry=entry)
        actions.show_similar(worker, proposal, now)
        actions.submit(worker, proposal, now)
        for number in range(10, 10 + story.cycle.pack.seconders):
            actions.second(story.as_(f"resident{number}"), proposal, now)
        screen(story.as_("officer"), proposal, True, None, "形式要件齐备。", now)
    url = f"/proposals/{proposal.code}/risk"
    assert "请由同事评估" in Person(story.app, "worker1").open(url).text
    assert "请由同事评估" not in Person(story.app, "officer").open(url).text


def test_a_past_visit_is_offered_before_screening(story):
    url = f"/proposals/{story.submitted().code}"
    assert f"{url}/visits/held" in Person(story.app, "worker1").open(url).html
    assert "/visits/held" not in Person(story.app, "resident12").open(url).html
