"""An item with fewer than five eligible members is referred to one body and described correctly."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path

import pytest

from builders import conditions
from builders.council import Council, FakeAgendaSource
from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER, Story
from builders.resolving import (
    carry_first_item,
    close_and_sign_minutes,
    priced_proposal,
    read_open_data_table,
    verify_bundle,
)
from micro_projects.cycles.hookspecs import AwaitedMotion, collect_awaited_motions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.committee import actions as committee_actions
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening.next_steps import CONVENE
from micro_projects.deliberation.council.motions import vote_effects
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.tables import tables
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.kernel.hooks import NO_KIND
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import Link, OpenRecord
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def call_vote_with_four_eligible(council: Council) -> str:
    """A session on whose first item all but four stand aside."""
    council.convene()
    council.open(21)
    council.open_item()
    for n in range(1, 18):
        council.recuse(n)
    return council.call()


def test_referral_messages_mention_no_vote_that_does_not_take_place(council: Council) -> None:
    story = Story(council.app, council.clock, council.founded).begin(Ruleset(resolve_by="council"))
    other = story.screened(True, OTHER, "resident02")
    proposal = story.deliberating()
    for candidate in (other, proposal):
        with begin_write() as now:
            conditions.give_opinions(story.as_("officer"), candidate, candidate.estimate, now)
    assert call_vote_with_four_eligible(council) == "to_residents"
    council.open_item(2)
    council.call(2)
    council.vote(2, yes=range(1, 22))
    council.declare(2)
    council.close()
    council.draw()
    council.sign()

    visits, at = Objecting(story), f"/sessions/{council.code}"
    (entry,) = [e for e in log_queries.entries_of(council.session.ref) if e.kind == "motion.to_residents"]
    assert "交居民投票" not in entry.sentence
    for path in (at, f"{at}/minutes"):
        assert "交居民投票" not in visits.sees("", path)
    d2 = visits.sees("", f"/notices/{latest_notice(other, 'D2').code}")
    assert "有2件提案交付表决，其中1件扣除回避后应到不足五人，没有经过议事会表决" in d2
    assert ("赞成21、" in d2, "赞成0、" in d2) == (True, False)
    for author, is_unvoted in (("resident02", True), ("resident01", False)):
        inbox = visits.sees(author, "/letters")
        assert "已完成商议" in inbox
        assert ("不经议事会表决" in inbox, "议事会同意将提案" in inbox) == (is_unvoted, False)


def test_item_referred_to_subdistrict_stays_off_agendas_until_deadline(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    def waits() -> tuple[int, int]:
        asked = [
            item
            for item in list_package_tasks("council", council.moderator, council.now)
            if item.what == CONVENE
        ]
        return len(convening_actions.due_motions(council.founded.place().id, council.now)), len(asked)

    waiting.answer("proposal.resolve", monkeypatch)
    record = OpenRecord("proposal", "X-1", "提案一", "", council.founded.place().id, Link("front.home"))
    motion = AwaitedMotion("proposal.resolve", waiting.subject.id, record)
    monkeypatch.setattr(collect_awaited_motions, "functions", {NO_KIND: (lambda _scope: [motion],)})
    assert call_vote_with_four_eligible(council) == "to_office"
    council.close()
    assert waits() == (0, 0)
    council.clock.move_to(council.motion().due_at)
    assert waits() == (1, 1)


def test_a_topic_that_the_committee_passed_back_waits_for_the_council(council: Council) -> None:
    def offered() -> bool:
        return "楼道堆物" in Objecting(council).browser("moderator").get("/c/FT-LH/sessions/new").text

    five, place = [council.member(n).id for n in range(1, 6)], council.founded.place()
    with begin_write() as now:
        committee_actions.draft(council.moderator, place, five, ["free"], Money(0), date(2027, 12, 31), now)
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=range(1, 17))
    council.declare()
    council.close()
    council.convene("楼道堆物", committee=True)
    council.open(5)
    council.open_item()
    council.recuse(5)
    council.move("main", "请物业每周清理。")
    council.second(1)
    assert council.call() == "to_council"
    council.close()
    assert offered()
    council.clock.forward(timedelta(days=1))
    council.convene("别的事")
    assert not offered()


def test_open_data_omits_voided_vote_counts_when_repeat_had_no_vote(council: Council, tmp_path: Path) -> None:
    story, proposal = priced_proposal(council)
    carry_first_item(council)
    visits = Objecting(story)
    visits.decides(
        visits.takes_up(visits.objects("resident05", latest_notice(proposal, "D2"), proposal.code)),
        "procedure",
    )
    assert call_vote_with_four_eligible(council) == "to_residents"
    close_and_sign_minutes(council)
    assert verify_bundle(council, "FT-LH/2026", tmp_path) == []
    assert [(row["stage"], row["council_yes"]) for row in read_open_data_table("proposals.csv")] == [
        ("advanced", "")
    ]


@pytest.mark.parametrize("resolve_by", ["residents", "council"])
def test_no_page_says_that_the_council_agreed_where_it_could_not_vote(
    council: Council, resolve_by: str
) -> None:
    story, proposal = priced_proposal(council, resolve_by)
    assert call_vote_with_four_eligible(council) == "to_residents"
    close_and_sign_minutes(council)
    visits, own = Objecting(story), f"/proposals/{proposal.code}"
    assert [path for path in (own, "/c/FT-LH") if "议事会同意" in visits.sees("", path)] == []
    visits.objects("resident05", latest_notice(proposal, "D2"), proposal.code)
    assert "议事会同意" not in visits.sees("", own)


@pytest.mark.parametrize("grant", [True, False])
def test_result_notice_shows_subdistrict_decision(council: Council, tmp_path: Path, grant: bool) -> None:
    story, proposal = priced_proposal(council)
    carry_first_item(council)
    story.pass_until(proposal, "on_ballot")
    assert call_vote_with_four_eligible(council) == "to_office"
    close_and_sign_minutes(council)
    with begin_write() as now:
        vote_effects.decide_in_office(
            council.as_("officer"), council.session, council.motion(), grant, "已核实。", now
        )
    story.pass_days(1)
    visits = Objecting(story)
    assert "其中1个扣除回避后应到不足五人，由街道代为决定" in visits.sees(
        "", f"/notices/{latest_notice(proposal, 'D3').code}"
    )
    assert "逐项表决完毕" not in visits.sees("", "/log/QH/entries")
    assert verify_bundle(council, "FT-LH/2026", tmp_path) == []


def test_open_data_has_the_result_of_a_round_that_the_council_resolved(
    council: Council, tmp_path: Path
) -> None:
    story, proposal = priced_proposal(council)
    carry_first_item(council)
    story.pass_until(proposal, "on_ballot")
    carry_first_item(council)
    (row,) = read_open_data_table("rounds.csv")
    assert (row["winners"], row["spent_cny"], bool(row["adopted_at"])) == ("1", "18000.00", True)
    assert verify_bundle(council, "FT-LH/2026", tmp_path) == []
    first_version = replace(export.dataset(council.founded.place(), 2026), version=Version.V0_1)
    assert [row["winners"] for row in tables.rows(first_version, "rounds")] == [None]


def test_deferred_council_choice_mentions_no_residents_vote(council: Council) -> None:
    story, proposal = priced_proposal(council)
    carry_first_item(council)
    story.pass_until(proposal, "on_ballot")
    carry_first_item(council)
    story.pass_days(1)
    visits = Objecting(story)
    visits.decides(
        visits.takes_up(visits.objects("resident05", latest_notice(proposal, "D3"), proposal.code))
    )
    page = visits.sees("", f"/proposals/{proposal.code}")
    assert ("顺延" in page, "议事会表决入选" in page, "居民投票入选" in page) == (True, True, False)


@pytest.mark.each_database
def test_a_topic_put_off_after_the_next_session_was_called_is_not_lost(council: Council) -> None:
    def offered() -> bool:
        return "楼道堆物" in Objecting(council).browser("moderator").get("/c/FT-LH/sessions/new").text

    first = council.convene("楼道堆物").code
    council.convene("别的事", days=30)
    council.code = first
    council.open()
    council.close()
    assert offered()
    council.clock.forward(timedelta(days=1))
    council.convene("楼道堆物")
    assert not offered()
