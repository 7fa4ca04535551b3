"""Convening a session and posting a list hold the write lock, so their query counts must be constant."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import event, select

from builders.conditions import give_opinions
from builders.council import Council
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.models import Notification
from micro_projects.deliberation.council.motions import vote_actions
from micro_projects.deliberation.council.recusals import conflict_detection
from micro_projects.deliberation.council.sessions import actions as session_actions
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_each
from micro_projects.web.transactions import begin_write
from support.hook_registration import register_for_test
from support.live import assert_live_state_matches_records
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
MORE = 4
"""Proposals on the second list than on the first. A row or two may be asked again that the session has let go."""


@pytest.fixture
def story(inside, clock, founded):
    scenario = VotingScenario(inside, clock, founded)
    scenario.open_cycle()
    return scenario


def count_selects(statements):
    """But for the log's tree, which is read as deep as it happens to be, and for places on the map."""
    return sum(
        statement.startswith("SELECT") and "log_node" not in statement and "proposal_point" not in statement
        for statement in statements
    )


def test_convening_runs_no_per_proposal_queries(story):
    proposals = [story.propose(f"项目{n}", 10_000) for n in range(8)]
    story.deliberate(proposals)
    council, found = Council(story.app, story.clock, story.founded), []
    council.convene("垃圾分类")
    for some in (proposals[:2], proposals[2:]):
        with begin_write() as now:
            for proposal in some:
                give_opinions(story.actor("officer"), proposal, proposal.estimate, now)
        with record_statements() as statements:
            council.convene()
        assert len(council.hall.items) == len(some)
        found.append(count_selects(statements))
    assert found[1] - found[0] < MORE


def assessed(story, *authors):
    """A proposal of each that waits for the council."""
    proposals = [story.propose(f"项目{n}", 10_000, who) for n, who in enumerate(authors)]
    story.deliberate(proposals)
    with begin_write() as now:
        for proposal in proposals:
            give_opinions(story.actor("officer"), proposal, proposal.estimate, now)
    return Council(story.app, story.clock, story.founded)


@pytest.mark.each_database
def test_convening_inserts_agenda_in_bulk(story):
    council = assessed(story, "resident01", "resident02")
    with record_statements() as statements:
        session = council.convene("垃圾分类")
    [at] = [n for n, statement in enumerate(statements) if statement.startswith("INSERT INTO agenda_item ")]
    assert not re.search(r"FROM (attendance|motion|council_vote|speech)\b", " ".join(statements[at:]))
    assert [item.number for item in council.hall.items] == [1, 2, 3]
    assert_live_state_matches_records(session)


def test_recusals_are_visible_once_session_is_called(story):
    council = assessed(story, "resident01", "council05")
    session = council.convene()
    assert council.member(5).id in council.hall.recused(council.item(2))
    assert_live_state_matches_records(session)


def test_notice_runs_no_per_proposal_queries(story):
    proposals, found = [story.propose(f"项目{n}", 10_000) for n in range(9)], []
    story.disclose("D2", proposals[:1])
    for some in (proposals[1:3], proposals[3:]):
        assert all(proposal.ref for proposal in some)  # read before the counting begins
        with record_statements() as statements:
            story.disclose("D2", some)
        found.append(count_selects(statements))
    assert found[1] - found[0] < MORE


@pytest.mark.each_database
def test_returned_proposals_void_only_own_votes_in_one_query(story):
    proposals = [story.propose(f"项目{n}", 10_000) for n in range(4)]
    story.deliberate(proposals)
    with begin_write() as now:
        for proposal in proposals:
            give_opinions(story.actor("officer"), proposal, proposal.estimate, now)
    council = Council(story.app, story.clock, story.founded)
    council.convene()
    council.open()
    for number in range(1, 5):
        council.open_item(number)
        council.call(number)
        council.vote(number, yes=range(1, 13))
        assert council.declare(number) == "carried"
    officer = story.actor("officer")
    with record_statements() as statements, begin_write() as now:
        transition_each(proposals[:3], "return", by=officer, at=now)
    states = {council.item(n).subject_id: council.motion(n).state for n in range(1, 5)}
    assert [states[item.id] for item in proposals] == ["voided", "voided", "voided", "carried"]
    voided = select(AuditEntry.person_id).where(AuditEntry.act == "motion.void")
    assert db.session.scalars(voided).all() == [officer.id] * 3
    assert sum(statement.startswith("SELECT") and "JOIN motion" in statement for statement in statements) == 1


@pytest.mark.postgres
def test_attendance_and_votes_are_written_in_bulk(story):
    council = Council(story.app, story.clock, story.founded)
    council.convene("垃圾分类")
    council.begin()
    people = [council.member(n).id for n in range(1, 17)]
    with record_statements() as statements:
        with begin_write() as now:
            session_actions.check_in_others(council.moderator, council.session, [*people, people[0]], now)
        with begin_write() as now:
            session_actions.open_session(council.moderator, council.session, now)
        council.open_item()
        council.move("main", "各楼设一个回收点")
        council.second(1)
        council.call()
        with begin_write() as now:
            vote_actions.record_others(council.moderator, council.session, council.motion(), people, now)
    assert len(council.hall.here) == len(council.hall.voted(council.motion())) == 16
    for table in ("attendance", "council_vote"):
        assert sum(statement.startswith(f"INSERT INTO {table} ") for statement in statements) == 1


def test_authors_of_proposals_with_same_title_are_both_notified(story):
    first = story.propose("加装路灯", 10_000)
    other = story.founded.actor("resident02", story.clock.now())
    second = story.propose("加装路灯", 20_000, "resident02")
    notice = story.disclose("D2", [first, second])
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url == f"/notices/{notice.code}")
    )
    assert sorted(notified) == sorted({first.author_id, other.id})
    assert first.author_id != other.id


@pytest.mark.each_database
def test_recusals_are_per_item(inside, clock, founded, monkeypatch):
    first, fifth, sixth = (
        founded.actor(f"council{n:02d}", clock.now()).id for n in (1, 5, 6)
    )  # 5 and 6: one household
    parties = {1: {first}, 2: {fifth}, 3: set(), 4: {fifth, sixth}}
    register_for_test(monkeypatch, audit_trail_hookspecs.find_interested_people.bind("thing", parties.get))
    every = [conflict_detection.ConflictSubject("thing", key, founded.community, 50) for key in parties]
    assert conflict_detection.grounds_of(every, {first, fifth, sixth}, clock.now().date()) == [
        {first: "interested"},
        {fifth: "interested", sixth: "household_party"},
        {},
        {fifth: "interested", sixth: "interested"},
    ]


def test_vote_loads_only_its_own_proposal(story):
    proposals = [story.propose(f"项目{n}", 10_000) for n in range(3)]
    story.deliberate(proposals)
    with begin_write() as now:
        for proposal in proposals:
            give_opinions(story.actor("officer"), proposal, proposal.estimate, now)
    council, read = Council(story.app, story.clock, story.founded), set()
    council.convene()
    council.open()
    db.session.expunge_all()

    def note(proposal, _context):
        read.add(proposal.id)

    event.listen(Proposal, "load", note)
    try:
        council.open_item(2)
        council.call()
        council.vote(yes=range(1, 13))
        assert council.declare() == "carried"
    finally:
        event.remove(Proposal, "load", note)
    assert read == {council.item(2).subject_id}
