"""A proposal that misses the vote can be carried over, and its author sees the correct reason."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from builders import conditions, outages
from builders.cycles import opened
from builders.objections import latest_notice
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.boards import actions as board_actions
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.queries import entries_of, parts
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.display import first_sentence
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import load_proposal_page
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support import voids
from support.lookups import find_result_notice
from support.statements import VISITOR, record_statements
from support.voting import CONDITIONS, VotingScenario

pytestmark = pytest.mark.integration


def advance(story: VotingScenario, proposal: Proposal, met: tuple[str, ...] = CONDITIONS) -> Notice:
    with begin_write() as now:
        audit_trail.apply_transition(proposal, MACHINE, "advance", by=CLOCK_ACTOR, at=now)
        story.meet([proposal], met, now)
    return story.disclose("D2", [proposal])


def freeze_with_one_left_off(story: VotingScenario) -> tuple[Proposal, Proposal]:
    """One is on the ballot; the other is screened in, and its notice still to come."""
    story.open_cycle()
    first, late = (story.propose(title, 40_000) for title in ("长者饭堂", "夜间照明"))
    story.deliberate([first])
    story.to(place_queries.due_after(advance(story, first).posted_at, story.pack.freeze_days))
    assert story.codes == [first.code]
    return first, late


def test_proposal_deferred_after_count_says_repeat_round_will_not_wait(story: VotingScenario, sees) -> None:
    first, late = freeze_with_one_left_off(story)
    story.to(story.round.opens_at)
    story.cast_many([[first.code]] * 17)
    story.close()
    story.deliberate([late])
    page = sees("resident02", f"/proposals/{late.code}")
    assert (late.state, "顺延至下次会议审议" in page, "议事会不再审议" in page) == ("deferred", False, True)
    with begin_write() as now:
        conditions.give_opinions(story.actor("officer"), late, late.estimate, now)
    voids.void(story)
    story.pass_days(1)
    assert (story.round.number, story.codes, queries.waits_to_be_carried(late)) == (2, [first.code], True)
    due = cycle_hookspecs.list_due_motions("proposal.advance", story.founded.community, story.clock.now())
    page = sees("resident02", f"/proposals/{late.code}")
    assert ([motion.code for motion in due], "顺延至下次会议审议" in page) == ([late.code], True)
    assert "重新表决也不会因本提案而推迟" in page


def test_deferral_after_void_does_not_claim_a_missed_ballot(story: VotingScenario, sees) -> None:
    first, late = freeze_with_one_left_off(story)
    story.deliberate([late])
    d2 = advance(story, late, ("risk", "legality"))
    voids.void(story)
    with begin_write() as now:
        upheld = (latest_notice(first, "D2"), "substance", story.actor("district"), now)
        disclosure_hookspecs.apply_upheld_objection("proposal", first.id, *upheld)
    story.disclose("D1", [story.propose("健身角", 10_000)])  # keeps the cycle open
    story.to(place_queries.due_after(d2.posted_at, story.pack.freeze_days))
    assert (late.state, story.round.number) == ("deferred", 1)
    inbox_text, page = sees("resident01", "/letters"), sees("resident02", f"/proposals/{late.code}")
    assert ("未能列入本轮投票" in inbox_text, "暂不能交付表决，予以顺延。尚未取得" in inbox_text) == (
        False,
        True,
    )
    assert ("定投票名单时" in page, "上一轮作废后，表决条件尚未齐备" in page) == (False, True)


@pytest.mark.each_database
@pytest.mark.parametrize("advanced", [False, True])
def test_proposal_still_in_progress_is_deferred_when_result_takes_effect(
    story: VotingScenario, sees, advanced: bool
) -> None:
    first, late = freeze_with_one_left_off(story)
    story.deliberate([late])
    if advanced:
        advance(story, late)
    d3 = voids.adopted(story, [[first.code]] * 17)
    assert late.state == ("advanced" if advanced else "deliberating")  # the round may still be voided
    story.to(d3.gate_unconfirmed_at)
    assert (late.state, queries.waits_to_be_carried(late)) == ("deferred", True)
    assert [entry.kind for entry in entries_of(late.ref)].count("proposal.moved") == 2  # begun, deferred
    moved = [entry for entry in entries_of(late.ref) if entry.kind == "proposal.moved"]
    disclosed = "".join(part.body.decode() for entry in moved for part in parts(entry))
    assert ("可以再表决" in disclosed, "可以带到下一批" in disclosed) == (False, True)
    assert "《夜间照明》未能列入本批次表决，已顺延" in sees("resident01", "/letters")
    assert "计票时，提案尚未列入投票，因此顺延" in sees("resident02", f"/proposals/{late.code}")


@pytest.mark.parametrize("outcome", ["procedure", "substance"])
def test_proposal_is_not_deferred_when_objection_voids_round(story: VotingScenario, outcome: str) -> None:
    story.open_cycle()
    *chosen, late = created = [story.propose(title, 40_000) for title in ("长者饭堂", "健身角", "夜间照明")]
    story.deliberate(created)
    advance(story, chosen[0])
    story.to(place_queries.due_after(advance(story, chosen[1]).posted_at, story.pack.freeze_days))
    d3 = voids.adopted(story, [story.codes] * 17)
    voids.acknowledge_at_deadline(story, objection := voids.object_to(story, d3, chosen[0].code))
    story.to(d3.gate_unconfirmed_at)
    voids.uphold(story, objection, outcome)
    opened(story.founded, story.clock.now(), year=2027)
    story.pass_days(14)
    assert late.state == ("deliberating" if outcome == "procedure" else "deferred")


@pytest.mark.parametrize("why", ["runs", "down", "unposted"])
def test_new_cycle_does_not_defer_proposal_while_result_notice_runs(story: VotingScenario, why: str) -> None:
    first, late = freeze_with_one_left_off(story)
    story.deliberate([late])
    advance(story, late)
    story.to(story.round.opens_at)
    later = opened(story.founded, story.clock.now(), year=2027)
    story.cast_many([[first.code]] * 17)
    story.close()
    d3 = find_result_notice(story.adopt().id)
    if why == "unposted":
        with begin_write() as now:
            board_actions.report_damage(
                story.actor("worker1"), d3, board_queries.list_posted_copies(d3.id)[0], "gone", now
            )
        story.clock.move_to(d3.ends_at)
    if why == "down":
        story.to(d3.ends_at - timedelta(hours=1))
        outages.simulate_outage(story.clock, d3.ends_at + timedelta(hours=1), served=False)
    with begin_write() as now:
        cycle_hookspecs.proposing_announced.emit(later, now + timedelta(days=30), now)
    if why == "down":
        outages.record_heartbeat(served=True)
    story.to(story.clock.now())
    assert (story.clock.now() < d3.ends_at, late.state) == (True, "advanced")
    story.to(d3.gate_unconfirmed_at)
    assert late.state == "deferred"


@pytest.mark.each_database
def test_deferred_proposal_shows_carry_over_deadline_within_query_budget(story: VotingScenario, sees) -> None:
    first, late = freeze_with_one_left_off(story)
    story.deliberate([late])
    story.to(voids.adopted(story, [[first.code]] * 17).gate_unconfirmed_at)
    client, address = story.app.test_client(), f"/proposals/{late.code}"
    assert ["开始征集时将通知您" in sees(who, address) for who in ("resident01", "resident02")] == [
        True,
        False,
    ]
    later = opened(story.founded, story.clock.now(), year=2027)
    assert "再次提出，原有附议保留" in client.get(address).text
    with record_statements() as asked:
        client.get(address)
    assert len([statement for statement in asked if statement.startswith("SELECT")]) <= VISITOR
    until = cycle_queries.phases(later.id)["proposing"].ends_at
    assert [queries.may_yet_be_carried(late, until - timedelta(seconds=n)) for n in (1, 0)] == [True, False]
    with story.app.test_request_context():
        assert "期限也已过" in first_sentence(load_proposal_page(late.code), None, until)
    story.pass_days(14)
    assert last_minute(until) in sees("resident01", address).partition("转入下一批")[2]


def test_upheld_objection_on_deferred_proposal_says_it_stays_deferred(story: VotingScenario, sees) -> None:
    first, late = freeze_with_one_left_off(story)
    story.deliberate([late])
    d2 = advance(story, late)
    story.to(voids.adopted(story, [[first.code]] * 17).gate_unconfirmed_at)
    with begin_write() as now:
        for notice, outcome in ((latest_notice(late, "D1"), "fact"), (d2, "substance")):
            disclosure_hookspecs.apply_upheld_objection(
                "proposal", late.id, notice, outcome, story.actor("district"), now
            )
    page = sees("resident02", f"/notices/{latest_notice(late, 'D1').code}")
    assert (late.state, "进入商议" in page, "已顺延或" in page) == ("deferred", False, True)
    inbox_text = sees("resident01", "/letters")
    assert ("修改后会补充公示" in inbox_text, "请修改文本。修改后提案仍然顺延" in inbox_text) == (False, True)
    assert "去修改文本" in sees("resident01", f"/proposals/{late.code}")
    text = replace(queries.text_of(queries.version(late.id, late.version)), title="南门夜间照明")
    with begin_write() as now:
        amendment_actions.amend(story.actor("resident01"), late, text, now)
    assert (late.state, "去修改文本" in sees("resident01", f"/proposals/{late.code}")) == ("deferred", False)
