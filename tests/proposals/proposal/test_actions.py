"""Permissions and refusal codes of the actions in P1–P5."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders import conditions
from builders.proposals import OTHER, TEXT, Story
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.log.writer import current_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import actions, page_queries, queries
from micro_projects.proposals.proposal.models import Second
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening import overdue_actions
from micro_projects.voting import integrity as voting_integrity
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def refused(code: str, action: Callable[[datetime], object]) -> None:
    """The act is refused with this code, and nothing is left of it."""
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def other_entry() -> RollEntry:
    """Somebody on the other community's roll."""
    row = db.session.scalar(
        sa.text(
            "SELECT id FROM roll_entry WHERE place_id = (SELECT id FROM place WHERE code = 'FT-XM') LIMIT 1"
        )
    )
    return db.session.get_one(RollEntry, row)


# -- P1, P2 --------------------------------------------------------------------------------------------


def test_drafting_requires_roll_membership_and_is_limited_to_ten(story: Story) -> None:
    cycle = story.cycle
    refused("not_on_roll", lambda now: actions.draft(story.as_("officer"), cycle, TEXT, now))
    refused("not_on_roll", lambda now: actions.draft(story.as_("neighbour01"), cycle, TEXT, now))
    refused("not_listed", lambda now: actions.draft(story.as_("worker1"), cycle, TEXT, now))
    refused(
        "not_listed", lambda now: actions.draft(story.as_("worker1"), cycle, TEXT, now, entry=other_entry())
    )
    for _ in range(10):
        story.draft()
    refused("too_many_drafts", lambda now: actions.draft(story.as_("resident01"), cycle, TEXT, now))


def test_only_author_edits_draft_and_changes_reset_similarity_check(story: Story) -> None:
    draft = story.draft()
    refused("not_author", lambda now: actions.edit(story.as_("resident02"), draft, OTHER, now))
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), draft, now)
    with begin_write() as now:
        actions.edit(story.as_("resident01"), draft, TEXT, now)
    assert draft.similar_shown_at is not None
    with begin_write() as now:
        actions.edit(story.as_("resident01"), draft, OTHER, now)
    assert draft.similar_shown_at is None
    assert draft.title == OTHER.title


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"location": ""}, "fields_missing"),
        ({"estimate": Money(200_000_01)}, "over_cap"),
        ({"kind": "works", "estimate": Money(400_000_01)}, "over_cap"),
    ],
)
def test_invalid_draft_cannot_be_submitted(story: Story, change: dict[str, object], code: str) -> None:
    draft = story.draft(replace(TEXT, **change))  # type: ignore[arg-type]
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), draft, now)
    refused(code, lambda now: actions.submit(story.as_("resident01"), draft, now))
    assert draft.code.startswith("draft-")


def test_submission_requires_viewing_similar_proposals(story: Story) -> None:
    draft = story.draft()
    refused("similar_not_shown", lambda now: actions.submit(story.as_("resident01"), draft, now))


def test_organisation_service_proposal_requires_50_survey_answers(story: Story) -> None:
    with begin_write() as now:
        draft = actions.draft(
            story.as_("resident01"),
            story.cycle,
            replace(TEXT, kind="service"),
            now,
            organisation="协会",
            survey_answers=49,
        )
        actions.show_similar(story.as_("resident01"), draft, now)
    refused("survey_needed", lambda now: actions.submit(story.as_("resident01"), draft, now))
    draft.survey_answers = 50
    db.session.commit()
    with begin_write() as now:
        actions.submit(story.as_("resident01"), draft, now)


def test_submission_after_window_is_refused_and_draft_later_lapses(story: Story) -> None:
    draft = story.draft()
    ends = cycle_queries.phases(story.cycle_id)["proposing"].ends_at
    assert ends is not None
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), draft, now)
    story.clock.move_to(ends)
    refused("not_proposing", lambda now: actions.submit(story.as_("resident01"), draft, now))
    story.pass_days(1)
    assert queries.by_id(draft.id).state == "draft", "it can still enter the pool"
    story.clock.move_to(ends + timedelta(days=29))
    story.pass_days(1)
    assert queries.by_id(draft.id).state == "lapsed"


def test_submission_is_refused_while_ruleset_is_on_notice(story: Story) -> None:
    year = story.cycle.year + 1
    now = story.now
    dates: dict[str, tuple[datetime, datetime | None]] = {
        "proposing": (now, now + timedelta(days=18)),
        "deliberating": (now + timedelta(days=20), None),
        "voting": (now + timedelta(days=40), None),
        "executing": (now + timedelta(days=60), None),
    }
    with begin_write() as at:
        cycle = cycle_actions.plan(story.as_("moderator"), story.founded.place(), year, Ruleset(), dates, at)
        cycle_actions.apply_council_decision(cycle.id, True, story.as_("moderator"), at)
        cycle_actions.open_cycle(story.as_("officer"), cycle, at)
        draft = actions.draft(story.as_("resident01"), cycle, TEXT, at)
        actions.show_similar(story.as_("resident01"), draft, at)
    refused("notice_running", lambda now: actions.submit(story.as_("resident01"), draft, now))


def test_limit_of_three_proposals_per_person_excludes_withdrawn(story: Story) -> None:
    first = story.submitted()
    story.submitted(OTHER)
    story.submitted(replace(TEXT, title="第三件"))
    fourth = story.draft(replace(TEXT, title="第四件"))
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), fourth, now)
    refused("limit_reached", lambda now: actions.submit(story.as_("resident01"), fourth, now))
    with begin_write() as now:
        actions.withdraw(story.as_("resident01"), first, now)
    with begin_write() as now:
        actions.submit(story.as_("resident01"), fourth, now)
    assert fourth.code == "FT-LH-2026-004"


def test_database_rejects_changing_proposal_code_or_version(story: Story) -> None:
    proposal = story.submitted()
    with pytest.raises(DatabaseError, match="subject_code_fixed"):
        db.session.execute(sa.text(f"UPDATE subject SET code = 'X' WHERE id = {proposal.id}"))
    db.session.rollback()
    with pytest.raises(DatabaseError, match="proposal_version_no_update"):
        db.session.execute(
            sa.text(f"UPDATE proposal_version SET title = 'X' WHERE proposal_id = {proposal.id}")
        )
    db.session.rollback()


# -- P3 ------------------------------------------------------------------------------------------------


def test_only_other_residents_on_roll_can_second_once_each(story: Story) -> None:
    proposal = story.submitted()
    refused("own_proposal", lambda now: actions.second(story.as_("resident01"), proposal, now))
    refused("not_on_roll", lambda now: actions.second(story.as_("neighbour01"), proposal, now))
    refused("not_on_roll", lambda now: actions.second(story.as_("officer"), proposal, now))
    refused(
        "not_listed", lambda now: actions.second(story.as_("worker1"), proposal, now, entry=other_entry())
    )
    with begin_write() as now:
        actions.second(story.as_("resident02"), proposal, now)
    refused("already_seconded", lambda now: actions.second(story.as_("resident02"), proposal, now))
    someone = queries.entry_of(story.as_("resident03").id, proposal.place_id)
    refused("not_listed", lambda now: actions.second(story.as_("resident02"), proposal, now, entry=someone))
    with begin_write() as now:
        actions.second(story.as_("worker1"), proposal, now, entry=someone)
    last = audit_trail_queries.history(proposal.ref)[-1]
    assert last.on_behalf_of == story.as_("resident03").id
    assert proposal.seconds == 2


def test_database_rejects_author_seconding_own_proposal(story: Story) -> None:
    proposal = story.submitted()
    entry = queries.entry_of(proposal.author_id, proposal.place_id)
    assert entry is not None
    db.session.add(Second(proposal_id=proposal.id, entry_id=entry.id, at=story.now))
    with pytest.raises(DatabaseError, match="second_not_author"):
        db.session.flush()
    db.session.rollback()


def test_seconding_closes_at_deadline_and_unsupported_proposal_fails(story: Story) -> None:
    proposal = story.submitted()
    refused("not_allowed", lambda now: actions.fail_seconding(story.as_("officer"), proposal, now))
    refused("not_yet_overdue", lambda now: actions.fail_seconding(CLOCK_ACTOR, proposal, now))
    until = queries.seconding_until(story.cycle)
    story.clock.move_to(until)
    refused("seconding_over", lambda now: actions.second(story.as_("resident10"), proposal, now))
    story.pass_days(1)
    assert queries.by_id(proposal.id).state == "not_seconded"


# -- P4 ------------------------------------------------------------------------------------------------


def test_screening_requires_officer_reason_and_valid_ground(story: Story) -> None:
    proposal = story.seconded()
    for who in ("worker1", "moderator", "resident02", "worker9", "admin"):
        by = story.as_(who)
        refused(
            "not_allowed", lambda now, by=by: screening_actions.screen(by, proposal, True, None, "好", now)
        )
    refused(
        "not_yet_overdue",
        lambda now: screening_actions.screen(story.as_("district"), proposal, True, None, "好", now),
    )
    officer = story.as_("officer")
    refused("ground_needed", lambda now: screening_actions.screen(officer, proposal, False, None, "x", now))
    refused("ground_needed", lambda now: screening_actions.screen(officer, proposal, False, "ugly", "x", now))
    refused("reason_needed", lambda now: screening_actions.screen(officer, proposal, True, None, " ", now))
    refused(
        "ground_needed",
        lambda now: screening_actions.prepare_screening(story.as_("worker1"), proposal, "ugly", "x", now),
    )
    with begin_write() as now:
        screening_actions.prepare_screening(story.as_("worker1"), proposal, None, "齐备", now)
        screening_actions.screen(officer, proposal, True, None, "齐备", now)
    refused("wrong_state", lambda now: screening_actions.screen(officer, proposal, True, None, "x", now))


def test_overdue_screening_is_disclosed_once_and_district_can_take_over(story: Story) -> None:
    proposal = story.seconded()
    refused(
        "not_allowed",
        lambda now: overdue_actions.note_overdue(story.as_("district"), proposal, "screening", now, now),
    )
    story.pass_days(15)
    assert disclosed_subject_codes("proposal.overdue") == [proposal.code]
    with begin_write() as now:
        screening_actions.screen(story.as_("district"), proposal, True, None, "齐备", now)
    assert proposal.state == "screened_in"
    story.pass_days(10)
    assert disclosed_subject_codes("proposal.overdue") == [proposal.code]


def disclosed_subject_codes(kind: str) -> list[str | None]:
    """What was disclosed of a kind: of which subjects."""
    query = sa.select(LogEntry.subject_code).where(LogEntry.kind == kind, LogEntry.log_id == current_log().id)
    return list(db.session.scalars(query.order_by(LogEntry.index)))


def test_successful_appeal_readmits_proposal_with_supplementary_notice(story: Story) -> None:
    proposal = story.screened(False)
    refused("not_author", lambda now: screening_actions.appeal(story.as_("resident02"), proposal, "请", now))
    refused(
        "reason_needed", lambda now: screening_actions.appeal(story.as_("resident01"), proposal, " ", now)
    )
    story.pass_days(9)
    d1 = queries.first_notice(story.cycle_id, "D1")
    assert d1 is not None
    with begin_write() as now:
        screening_actions.appeal(story.as_("resident01"), proposal, "请再议", now)
    refused("appeal_used", lambda now: screening_actions.appeal(story.as_("resident01"), proposal, "请", now))
    place = proposal.place_id
    due = cycle_hookspecs.list_due_motions("proposal.readmit", place, story.now)
    assert [motion.subject for motion in due] == [proposal.ref]
    story.pass_days(10)
    assert any(cycle_hookspecs.check_cycle_unfinished.emit(story.cycle_id))
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.readmit", proposal.id, "carry", story.as_("moderator"), now
        )
    assert queries.by_id(proposal.id).state == "screened_in"
    newest = log_queries.newest(proposal.id, "D1")
    assert newest is not None
    assert newest[0].code == "FT-LH-2026-D1.2"
    assert cycle_hookspecs.list_due_motions("proposal.readmit", place, story.now) == []
    story.pass_until(proposal, "deliberating")


def test_appeal_period_ends_with_notice_and_cycle_then_ends(story: Story) -> None:
    proposal = story.screened(False)
    story.pass_days(8)
    d1 = queries.first_notice(story.cycle_id, "D1")
    assert d1 is not None
    assert d1.ends_at is not None
    assert story.cycle.state == "open"
    story.clock.move_to(d1.ends_at)
    refused("appeal_over", lambda now: screening_actions.appeal(story.as_("resident01"), proposal, "请", now))
    story.pass_days(1)
    assert story.cycle.state == "open"  # the notice may still gain days
    story.clock.move_to(d1.gate_unconfirmed_at)
    story.pass_days(1)
    assert not any(cycle_hookspecs.check_cycle_unfinished.emit(story.cycle_id)[:2])  # notices, proposals
    story.pass_days(1)
    assert story.cycle.state == "ended"


def test_lost_appeal_leaves_proposal_screened_out(story: Story) -> None:
    proposal = story.screened(False)
    with begin_write() as now:
        screening_actions.appeal(story.as_("resident01"), proposal, "请再议", now)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.readmit", proposal.id, "lose", story.as_("moderator"), now
        )
    assert queries.by_id(proposal.id).state == "screened_out"
    refused(
        "wrong_state",
        lambda now: cycle_hookspecs.apply_motion_decision(
            "proposal.readmit", proposal.id, "carry", story.as_("moderator"), now
        ),
    )


# -- ends ----------------------------------------------------------------------------------------------


def test_withdrawing_submitted_proposal_is_disclosed(story: Story) -> None:
    proposal = story.seconded()
    refused("not_author", lambda now: actions.withdraw(story.as_("resident02"), proposal, now))
    with begin_write() as now:
        actions.withdraw(story.as_("worker1"), proposal, now)
    assert proposal.state == "withdrawn"
    assert disclosed_subject_codes("proposal.withdrawn") == [proposal.code]
    assert audit_trail_queries.history(proposal.ref)[-1].on_behalf_of == proposal.author_id


@pytest.mark.each_database
def test_proposal_history_keeps_order_of_steps_with_same_timestamp(story: Story) -> None:
    steps = page_queries.load_history(story.screened().id)
    assert len({step.at for step in steps}) == 1
    assert [step.act for step in steps] == ["proposal.submit", "proposal.second", "proposal.screen_in"]


def test_deferred_proposal_is_carried_over_once_with_supporters(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    cycle = _open_next_cycle(story)
    refused("not_author", lambda now: actions.carry(story.as_("resident02"), proposal, cycle, now))
    with begin_write() as now:
        proposal.organisation, proposal.survey_answers = "长者协会", 40
        carried = actions.carry(story.as_("resident01"), proposal, cycle, now)
    assert (carried.code, carried.state, carried.seconds) == ("FT-LH-2027-001", "seconded", 5)
    assert carried.carried_from_id == proposal.id
    assert (carried.organisation, carried.survey_answers) == ("长者协会", 40)
    assert queries.text_hash(carried.id, 1) == queries.text_hash(proposal.id, 1)
    refused("already_carried", lambda now: actions.carry(story.as_("resident01"), proposal, cycle, now))


def test_carried_over_proposal_leaves_old_cycle_agenda(story: Story) -> None:
    proposal, chair = story.deliberating(), story.as_("moderator")
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
        cycle_hookspecs.apply_motion_decision("proposal.advance", proposal.id, "defer", chair, now)
    cycle = _open_next_cycle(story)
    with begin_write() as now:
        assert cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, now)
        actions.carry(story.as_("resident01"), proposal, cycle, now)
        assert not cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, now)
    refused(
        "already_carried",
        lambda now: cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", chair, now
        ),
    )


def test_only_deferred_proposal_can_be_carried_over(story: Story) -> None:
    proposal = story.deliberating()
    cycle = _open_next_cycle(story)
    refused("not_deferred", lambda now: actions.carry(story.as_("resident01"), proposal, cycle, now))


def _open_next_cycle(story: Story):  # type: ignore[no-untyped-def]
    now = story.now
    dates: dict[str, tuple[datetime, datetime | None]] = {
        "proposing": (now, now + timedelta(days=40)),
        "deliberating": (now + timedelta(days=50), None),
        "voting": (now + timedelta(days=60), None),
        "executing": (now + timedelta(days=90), None),
    }
    with begin_write() as at:
        cycle = cycle_actions.plan(story.as_("moderator"), story.founded.place(), 2027, Ruleset(), dates, at)
        cycle_actions.apply_council_decision(cycle.id, True, story.as_("moderator"), at)
        cycle_actions.open_cycle(story.as_("officer"), cycle, at)
    story.pass_days(20)
    return cycle_queries.by_id(cycle.id)


def test_cycle_without_proposals_ends_after_empty_notice(story: Story) -> None:
    story.pass_days(30)
    d1 = queries.first_notice(story.cycle_id, "D1")
    assert d1 is not None
    assert list(log_queries.subjects(d1.id)) == []
    assert story.cycle.state == "ended"


def test_doctor_does_not_mistake_proposal_title_for_leaked_ballot(story: Story) -> None:
    story.seconded(replace(TEXT, title="choices"))
    assert not list(voting_integrity.check_ballot_secrecy())
    with begin_write() as now:
        audit_trail.write_audit_entry(CLOCK_ACTOR, "test.tells", None, now, choices=["FT-LH-2026-001"])
    assert len(list(voting_integrity.check_ballot_secrecy())) == 1
