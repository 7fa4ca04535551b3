"""Rare actions through a round's pages: voiding, spoiled ballots, undoing an entry and sampling voters."""

from __future__ import annotations

import pytest
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.demo.visitor import Stuck, Visitor
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import LogEntry, RandomDraw
from micro_projects.extensions import db
from micro_projects.voting import hooks
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.samples import actions as sample_actions
from micro_projects.web.transactions import begin_write
from support import papers
from support.voting import VotingScenario
from support.walker import FormClient

pytestmark = pytest.mark.integration

PASSWORD = "a password for tests only"
ROUND = "/rounds/FT-LH-2026-R1"
PAPER = f"{ROUND}/paper"


@pytest.fixture
def as_(app, settings):
    """Somebody at a browser of their own."""
    return lambda login: Visitor(FormClient(app, settings.base_url).client, login).sign_in(PASSWORD)


def count_audit_entries(name: str) -> int:
    db.session.rollback()
    return db.session.scalars(select(func.count()).where(AuditEntry.act == name)).one()


def test_district_consent_is_needed_only_for_second_void(voting: VotingScenario, as_) -> None:
    member, district = as_("council01"), as_("district")
    refused = member.tries(ROUND, "/void", reason="请问13800000051。")
    assert (refused.status, refused.form("/void").values["reason"].strip()) == (422, "请问13800000051。")
    member.submit(ROUND, "/void", ground="channel", reason="网站整个下午打不开。")
    page = district.get(ROUND)
    assert "网站整个下午打不开。等待议事会表决。" in page.text
    assert "同意交议事会表决" not in page.text
    assert "作废动议" not in district.get("/desk").text
    with begin_write() as now:
        hooks.void_decided(voting.round.id, "carry", voting.actor("moderator"), now)
    voting.pass_days(1)

    second, district = f"/rounds/{voting.round.code}", as_("district")
    assert "须先经区里同意" in as_("council01").submit(second, "/void", reason="名册漏了一栋楼。").text
    assert hooks.voids_due(voting.round.place_id, voting.clock.now()) == []
    page, stale = district.get(district.get("/desk").link(second)), district.get(second)
    assert "区里已经同意" in district.send(page, "/consent").text
    with pytest.raises(Stuck, match="区里已经同意"):
        district.send(stale, "/consent")
    assert count_audit_entries("round.consent_void") == 1
    assert len(hooks.voids_due(voting.round.place_id, voting.clock.now())) == 1


def test_pending_void_motion_disappears_once_result_is_adopted(voting: VotingScenario, as_) -> None:
    voting.cast_many([[voting.codes[0]]] * 20)
    voting.close()
    member = as_("council01")
    assert "等待议事会表决" in member.submit(ROUND, "/void", reason="网站打不开。").text
    voting.adopt()
    assert "等待议事会表决" not in member.get(ROUND).text


def test_sampled_household_is_asked_as_a_household_and_answers_once(story: VotingScenario, as_) -> None:
    story.open_cycle(unit="household", min_turnout=0)
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    story.cast("resident01", story.codes[0])
    story.close()
    with begin_write() as now:
        lot_id = sample_actions.draw(story.actor("auditor"), story.round, 1, now).lot_id
    story.to(db.session.get_one(RandomDraw, lot_id).number_due_at)
    for login in ("moderator", "affairs"):
        with begin_write() as now:
            random_draws.enter_number(story.actor(login), db.session.get_one(RandomDraw, lot_id), "4711", now)
    auditor, drawn = as_("auditor"), f"/rounds/{story.round.code}/samples/1"
    figures = auditor.get(drawn.removesuffix("/1")).text
    assert all(expected in figures for expected in ("共抽中1户，已询问0户", "共 1 户已登记", "抽查户数"))
    assert "1人" not in figures + auditor.get(drawn).text
    assert "请询问是否有家庭成员投过票" in auditor.get(drawn).text
    assert "是本人或家人投的" in auditor.get(drawn).text
    assert "请分别询问这两户" not in auditor.get(drawn).text
    home = papers.entry_of(story, "resident02").household
    with begin_write():
        papers.entry_of(story, "resident01").household = "9栋909"
    assert f"现户号已变更（{home}）" in auditor.get(drawn).text
    voter = as_("resident01")
    page = voter.submit("/letters", "/open")
    assert "是您或家人投的吗" in page.text
    assert voter.tries(page.path, "/asked").status == 422
    assert "您的回答：家中无人投过票" in voter.send(page, "/asked", answer="no").text
    with pytest.raises(Stuck, match="409"):
        voter.send(page, "/asked", answer="yes")
    assert count_audit_entries("sample.answer") == 1
    assert "0户确认由家庭成员投票，1户表示无人投票" in auditor.submit(drawn, "/report").text
    assert count_audit_entries("sample.report") == 1
    sentence = db.session.scalars(
        select(LogEntry.sentence).where(LogEntry.kind == "round.marks_sampled")
    ).one()
    assert "户确认是家里人投的" in sentence


def test_repeated_abandon_spoil_and_undo_submissions_take_effect_once(voting: VotingScenario, as_) -> None:
    worker = as_("worker1")
    serials = papers.handed_in(voting, ["resident01", "resident02", "resident03"], spare=1)
    run = worker.submit(PAPER, sheets="2")
    worker.send(run, "/sheets.pdf")
    for _press in range(2):
        worker.send(run, "/give-up")
    assert "本批选票已作废" in worker.get(run.path).text
    assert count_audit_entries("paper.give_up") == 1
    assert set(sheet_queries.every_serial(voting.round.id)) == set(serials)

    stacks, stub = worker.get(f"{PAPER}/stacks"), paper_numbers.stub(4)
    wrong = worker.tries(stacks.path, "/spoiled", stub=stub, serial="12")
    assert wrong.form("/spoiled").values["stub"] == stub
    for _press in range(2):
        assert "已登记为写坏" in worker.send(stacks, "/spoiled", stub=stub, serial=serials[3]).text
    assert count_audit_entries("paper.spoil") == 1

    voting.cast_many([[voting.codes[0]]] * 16, first=4)
    papers.to_entering(voting)
    worker = as_("worker1")
    assert worker.tries(f"{PAPER}/entry", "/entry", serial=serials[3], marks="1").status >= 400
    stale, _second, page = (
        worker.submit(f"{PAPER}/entry", serial=serial, marks="1") for serial in serials[:3]
    )
    for _press in range(2):
        assert "您本次已录入 2 张" in worker.send(page, "/undo").text
    for old, action, typed in ((stale, "/undo", {}), (page, "/entry", {"serial": "-"})):
        with pytest.raises(Stuck, match="未予撤回"):
            worker.send(old, action, **typed)
    assert "您本次已录入 1 张" in worker.submit(f"{PAPER}/entry", serial="-").text
    assert count_audit_entries("paper.undo") == 2


def test_district_consent_from_stale_page_is_refused_for_new_motion(voting: VotingScenario, as_) -> None:
    def decided(outcome: str) -> None:
        with begin_write() as now:
            hooks.void_decided(voting.round.id, outcome, voting.actor("moderator"), now)

    as_("council01").submit(ROUND, "/void", ground="channel", reason="网站整个下午打不开。")
    decided("carry")
    voting.pass_days(1)
    second, member, district = f"/rounds/{voting.round.code}", as_("council01"), as_("district")
    member.submit(second, "/void", reason="名册漏了一栋楼。")
    stale = district.get(second)
    district.submit(second, "/consent")
    decided("lose")
    member.submit(second, "/void", reason="票箱没有上锁。")
    with pytest.raises(Stuck, match="您打开页面后内容已发生变化"):
        district.send(stale, "/consent")
    assert count_audit_entries("round.consent_void") == 1
