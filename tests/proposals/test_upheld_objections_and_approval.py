"""Upheld objections, and P14: the decision."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime

import pytest
import sqlalchemy as sa
from sqlalchemy import select
from sqlalchemy.exc import DatabaseError

from builders import conditions
from builders.proposals import OTHER, TEXT, Story
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.actions import give_role
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion import next_steps as discussion_next_steps
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import next_steps
from micro_projects.proposals.proposal import notifications, page_queries, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.outstanding_queries import load_outstanding
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening import decision_actions
from micro_projects.proposals.screening.decision_actions import Ruling
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.lookups import may_advance
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]
BETTER = replace(TEXT, wish="装两张座椅，靠墙放。", estimate=Money.yuan(9_000))
YES = Ruling(True, "福田坊街办纪〔2026〕12号", None, "")
NO = replace(YES, approved=False, ground="safety", reason="不符合消防强制性标准。")


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def latest_notice(proposal: Proposal, kind: str) -> Notice:
    found = log_queries.newest(proposal.id, kind)
    assert found is not None
    return found[0]


def uphold_objection(story: Story, proposal: Proposal, kind: str, outcome: str) -> None:
    with begin_write() as now:
        by = story.as_("officer2")
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", proposal.id, latest_notice(proposal, kind), outcome, by, now
        )


def disclosed_subject_codes(kind: str) -> list[str | None]:
    query = sa.select(LogEntry.subject_code).where(LogEntry.kind == kind)
    return list(db.session.scalars(query.order_by(LogEntry.index)))


# -- objections ----------------------------------------------------------------------------------------


def test_upheld_substance_objection_to_d1_requires_amendment_and_new_notice(
    story: Story, client: Client
) -> None:
    proposal = story.screened()
    story.pass_days(8)
    uphold_objection(story, proposal, "D1", "substance")
    story.pass_days(8)
    proposal = queries.by_id(proposal.id)
    assert proposal.state == "screened_in"
    refused("not_author", lambda now: amendment_actions.amend(story.as_("resident02"), proposal, BETTER, now))
    tasks = list_package_tasks("proposals", story.as_("resident01"), story.now)
    assert [item.what for item in tasks] == [next_steps.AMEND]
    until = last_minute(tasks[0].deadline)
    first = f'<p id="status-sentence">异议成立，提案人须在{until}前修改文本。修改后将补充公示，在此之前暂停办理。</p>'
    assert (
        first
        in client.get(f"/proposals/{proposal.code}").text.partition("data-outcome")[2].partition("<dl")[0]
    )
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, BETTER, now)
    assert latest_notice(proposal, "D1").code == "FT-LH-2026-D1.2"
    assert queries.hash_in_notice(proposal.id, "D1") == BETTER.hash()
    story.pass_until(proposal, "deliberating")


def test_amending_before_deliberation_is_refused_without_objection(story: Story) -> None:
    proposal = story.screened()
    refused(
        "not_deliberating",
        lambda now: amendment_actions.amend(story.as_("resident01"), proposal, BETTER, now),
    )


@pytest.mark.parametrize("outcome", ["fact", "procedure"])
def test_upheld_fact_or_procedure_objection_to_d1_reposts_notice(story: Story, outcome: str) -> None:
    proposal = story.screened()
    story.pass_days(8)
    uphold_objection(story, proposal, "D1", outcome)
    assert latest_notice(proposal, "D1").code == "FT-LH-2026-D1.2"
    story.pass_days(8)
    assert queries.by_id(proposal.id).state == "screened_in"
    story.pass_until(proposal, "deliberating")


def test_upheld_substance_objection_to_d2_requires_new_text_opinion_and_vote(story: Story) -> None:
    proposal = story.advanced()
    uphold_objection(story, proposal, "D2", "substance")
    assert proposal.state == "deliberating"
    assert not may_advance(proposal)
    for path in ("/letters", f"/proposals/{proposal.code}"):
        page = Visits(story.app, story.clock).sees("resident01", path)
        assert ("补充公示" in page, "再交议事会表决" in page) == (False, True)
    moderator = story.as_("moderator")
    refused(
        "rerun_pending",
        lambda now: cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", moderator, now
        ),
    )
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, BETTER, now)
    refused(
        "no_opinion",
        lambda now: cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", moderator, now
        ),
    )
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(9_000), now)
    story.advance(proposal)
    assert latest_notice(proposal, "D2").code == "FT-LH-2026-D2.2"
    assert queries.hash_in_notice(proposal.id, "D2") == BETTER.hash()


def test_upheld_procedure_objection_to_d2_requires_only_new_vote(story: Story) -> None:
    proposal = story.advanced()
    uphold_objection(story, proposal, "D2", "procedure")
    assert proposal.state == "deliberating"
    assert may_advance(proposal)
    story.advance(proposal)
    assert latest_notice(proposal, "D2").code == "FT-LH-2026-D2.2"


def test_upheld_fact_objection_to_d2_posts_correction_immediately(story: Story) -> None:
    proposal = story.advanced()
    uphold_objection(story, proposal, "D2", "fact")
    assert proposal.state == "advanced"
    assert latest_notice(proposal, "D2").code == "FT-LH-2026-D2.2"


def test_upheld_substance_objection_to_result_defers_proposal(story: Story, client: Client) -> None:
    proposal = story.selected(over=False)
    uphold_objection(story, proposal, "D3", "substance")
    assert proposal.state == "deferred"
    assert (
        "因对决议公开的异议成立，提案顺延。相应金额留在年度资金"
        in client.get(f"/proposals/{proposal.code}").text
    )
    query = select(LogEntry.sentence).where(LogEntry.kind == "proposal.moved").order_by(LogEntry.index.desc())
    assert "因对决议公开的异议成立而顺延" in db.session.scalar(query.limit(1))
    refused("wrong_state", lambda now: decision_actions.decide(story.as_("officer"), proposal, YES, now))


# -- P14 -----------------------------------------------------------------------------------------------


def test_approval_is_refused_while_result_notice_is_running(story: Story) -> None:
    proposal = story.selected(over=False)
    officer = story.as_("officer")
    refused("notice_running", lambda now: decision_actions.decide(officer, proposal, YES, now))
    with pytest.raises(DatabaseError, match="proposal_d3_approved"):
        db.session.execute(sa.text(f"UPDATE proposal SET state = 'approved' WHERE id = {proposal.id}"))
    db.session.rollback()


def test_approval_decision_requires_officer_meeting_and_grounds_for_refusal(story: Story) -> None:
    proposal = story.selected()
    officer = story.as_("officer")
    for who in ("worker1", "moderator", "resident01", "finance", "admin"):
        by = story.as_(who)
        refused("not_allowed", lambda now, by=by: decision_actions.decide(by, proposal, YES, now))
    refused(
        "not_yet_overdue",
        lambda now: decision_actions.decide(story.as_("district"), proposal, YES, now),
    )
    bare = replace(YES, meeting_number=" ")
    refused("meeting_needed", lambda now: decision_actions.decide(officer, proposal, bare, now))
    for ruling, code in (
        (replace(NO, ground=None), "ground_needed"),
        (replace(NO, ground="taste"), "ground_needed"),
        (replace(NO, reason=" "), "reason_needed"),
    ):
        refused(code, lambda now, r=ruling: decision_actions.decide(officer, proposal, r, now))
    with begin_write() as now:
        decision_actions.decide(officer, proposal, YES, now)
    assert proposal.state == "approved"
    assert disclosed_subject_codes("proposal.approved") == [proposal.code]
    refused("wrong_state", lambda now: decision_actions.decide(officer, proposal, YES, now))


def test_approval_is_refused_if_text_changed_after_vote(story: Story) -> None:
    proposal = story.selected()
    proposal.version += 1
    db.session.execute(
        sa.text(
            "INSERT INTO proposal_version (proposal_id, number, title, problem, wish, location, beneficiaries, "
            "kind, estimate, text_hash, made_by, made_at) SELECT proposal_id, 2, 'X', problem, wish, location, "
            "beneficiaries, kind, estimate, X'00', made_by, made_at FROM proposal_version "
            f"WHERE proposal_id = {proposal.id}"
        )
    )
    db.session.commit()
    refused("text_changed", lambda now: decision_actions.decide(story.as_("officer"), proposal, YES, now))
    db.session.execute(sa.text("DROP TRIGGER proposal_risk_assessed"))  # that guard would speak first
    with pytest.raises(DatabaseError, match="proposal_text_resolved"):
        db.session.execute(sa.text(f"UPDATE proposal SET state = 'approved' WHERE id = {proposal.id}"))
    db.session.rollback()


def test_overdue_approval_is_disclosed_and_district_can_take_over(story: Story) -> None:
    proposal = story.selected()
    story.pass_days(18)
    assert disclosed_subject_codes("proposal.overdue") == [proposal.code]
    late = load_outstanding("QH/", story.now).approvals
    assert [p.id for p, _ in late] == [proposal.id]
    with begin_write() as now:
        decision_actions.decide(story.as_("district"), proposal, YES, now)
    assert proposal.state == "approved"
    assert load_outstanding("QH/", story.now).approvals == []


def test_overdue_approval_is_shown_on_home_page(story: Story, client) -> None:
    proposal = story.selected()
    assert "逾期未审定" not in client.get("/").text
    story.pass_days(25)
    page = client.get("/").text
    assert "逾期未审定" in page
    assert f'href="/proposals/{proposal.code}"' in page
    assert "已逾期 7 个工作日" in page


def notified_person_ids(msgid: str) -> list[int]:
    return list(db.session.scalars(select(Notification.person_id).where(Notification.msgid == msgid)))


def test_council_can_refer_refusal_to_district_for_final_decision(story: Story) -> None:
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    assert proposal.state == "refused"
    due = cycle_hookspecs.list_due_motions("proposal.ask_district", proposal.place_id, story.now)
    assert [motion.subject for motion in due] == [proposal.ref]
    refused(
        "wrong_state",
        lambda now: decision_actions.decide_finally(story.as_("district"), proposal, YES, now),
    )
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.ask_district", proposal.id, "carry", story.as_("moderator"), now
        )
    assert proposal.state == "reconsidering"
    assert notified_person_ids(notifications.DISTRICT_ASKED) == [proposal.author_id]
    refused(
        "not_allowed",
        lambda now: decision_actions.decide_finally(story.as_("officer"), proposal, YES, now),
    )
    with begin_write() as now:
        final = replace(NO, meeting_number="区议〔2026〕9号")
        decision_actions.decide_finally(story.as_("district"), proposal, final, now)
    assert proposal.state == "refused_finally"
    assert (
        disclosed_subject_codes("proposal.refused")
        == disclosed_subject_codes("proposal.refused_finally")
        == [proposal.code]
    )
    sign_due(story.app)
    assert final.meeting_number in export.files("FT-LH", 2026)["proposals.csv"].decode()


def test_approval_by_district_is_not_attributed_to_subdistrict(story: Story) -> None:
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
        cycle_hookspecs.apply_motion_decision(
            "proposal.ask_district", proposal.id, "carry", story.as_("moderator"), now
        )
        decision_actions.decide_finally(story.as_("district"), proposal, YES, now)
    read = Visits(story.app, story.clock).sees("resident01", "/letters")
    assert ("已由区里审定立项" in read, "已由街道审定立项" in read) == (True, False)


def test_refusal_by_district_is_not_attributed_to_subdistrict(story: Story) -> None:
    proposal, visits = story.selected(), Visits(story.app, story.clock)
    story.pass_days(18)
    with begin_write() as now:
        decision_actions.decide(story.as_("district"), proposal, NO, now)
    for login in ("resident01", "moderator"):
        assert "区里对提案《" in visits.sees(login, "/letters")
    assert "街道不予审定" not in visits.sees("resident01", f"/proposals/{proposal.code}")


def test_refusal_becomes_final_when_council_declines_review(story: Story) -> None:
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.ask_district", proposal.id, "lose", story.as_("moderator"), now
        )
    assert notified_person_ids(notifications.DISTRICT_NOT_ASKED) == [proposal.author_id]
    assert (
        "议事会经表决，决定不提请区里复议" in story.app.test_client().get(f"/proposals/{proposal.code}").text
    )
    story.pass_days(34)
    assert queries.by_id(proposal.id).state == "refused_finally"
    assert disclosed_subject_codes("proposal.refused_finally") == [proposal.code]


@pytest.mark.each_database
def test_officer_gets_no_screening_or_opinion_task_for_own_proposal(story: Story) -> None:
    proposal = story.seconded()
    with begin_write() as now:
        district = place_queries.place("FT")
        give_role(story.as_("admin"), district, proposal.author_id, "officer", now.date(), None, now)

    def has_task(package: str, title: str) -> list[bool]:
        task_lists = (
            list_package_tasks(package, story.as_(who), story.now) for who in ("resident01", "officer")
        )
        return [title in [item.what for item in tasks] for tasks in task_lists]

    assert has_task("proposals", next_steps.SCREEN) == [False, True]
    page = f"/proposals/{proposal.code}/screening"
    assert "应当回避" in Visits(story.app, story.clock).sees("resident01", page, 403)
    with begin_write() as now:
        screening_actions.screen(story.as_("officer"), proposal, True, None, "符合", now)
    story.pass_until(proposal, "deliberating")
    assert has_task("deliberation", discussion_next_steps.GIVE) == [False, True]


def test_officer_cannot_approve_proposal_merged_with_their_own(story: Story) -> None:
    part = story.screened(True, OTHER, "resident02")
    proposal = story.advanced()
    with begin_write() as now:
        part.merged_into_id = proposal.id
        transition_proposal(part, "merge", by=story.as_("resident02"), at=now, into=proposal.code)
        give_role(
            story.as_("admin"), place_queries.place("FT"), part.author_id, "officer", now.date(), None, now
        )
    story.pass_days(20)
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now)
        transition_proposal(proposal, "ballot", by=CLOCK_ACTOR, at=now)
        transition_proposal(proposal, "select", by=CLOCK_ACTOR, at=now)
        facts: dict[str, object] = {"proposals": [proposal.code]}
        post_notice(
            CLOCK_ACTOR,
            "D3",
            story.cycle.subject,
            [proposal.ref],
            build_message("决议公开"),
            now,
            facts=facts,
        )
    story.pass_days(20)
    refused("own_interest", lambda now: decision_actions.decide(story.as_("resident02"), proposal, YES, now))
    task_lists = (
        list_package_tasks("proposals", story.as_(who), story.now) for who in ("resident02", "officer")
    )
    assert [next_steps.DECIDE in [item.what for item in tasks] for tasks in task_lists] == [False, True]
    visits, page = Visits(story.app, story.clock), f"/proposals/{proposal.code}/decision"
    assert "应当回避" in visits.sees("resident02", page, 403)
    assert "公布决定" in visits.sees("officer", page)
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, YES, now)


@pytest.mark.each_database
def test_authorship_is_kept_through_chain_of_merges(story: Story) -> None:
    first, second, third = (story.screened(True, OTHER, f"resident0{n}") for n in (2, 3, 4))
    story.advanced()
    with begin_write() as now:
        for part, target in ((first, second), (second, third)):
            part.merged_into_id = target.id
            transition_proposal(part, "merge", by=story.as_("resident02"), at=now, into=target.code)
    assert page_queries.authors_of([first.id, third.id]) == {
        first.id: {first.author_id},
        third.id: {first.author_id, second.author_id, third.author_id},
    }
