"""Everybody else waits while a session is called or a list is put on notice: neither asks more the longer it is."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import event, select

from makers.conditions import opine
from makers.council import Council
from micro_projects.community.journal import hookspecs as journal_hooks
from micro_projects.community.journal.models import JournalEntry
from micro_projects.community.letters.models import Letter
from micro_projects.deliberation.council.motions import vote_actions
from micro_projects.deliberation.council.recusals import finding
from micro_projects.deliberation.council.sessions import actions as sessions
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.moving import take_each
from micro_projects.web.transactions import begin_write
from support.live import seen_is_kept
from support.register import beside
from support.statements import counted
from support.voting import Story

pytestmark = [pytest.mark.founded, pytest.mark.integration]
MORE = 4
"""Proposals on the second list than on the first. A row or two may be asked again that the session has let go."""


@pytest.fixture
def story(inside, clock, founded):
    scenario = Story(inside, clock, founded)
    scenario.open_cycle()
    return scenario


def questions(statements):
    """But for the log's tree, which is read as deep as it happens to be, and for places on the map."""
    return sum(
        statement.startswith("SELECT") and "log_node" not in statement and "proposal_point" not in statement
        for statement in statements
    )


def test_calling_a_session_asks_nothing_for_each_proposal(story):
    proposals = [story.propose(f"项目{n}", 10_000) for n in range(8)]
    story.deliberate(proposals)
    council, found = Council(story.app, story.clock, story.founded), []
    council.convene("垃圾分类")
    for some in (proposals[:2], proposals[2:]):
        with begin_write() as now:
            for proposal in some:
                opine(story.actor("officer"), proposal, proposal.estimate, now)
        with counted() as statements:
            council.convene()
        assert len(council.hall.items) == len(some)
        found.append(questions(statements))
    assert found[1] - found[0] < MORE


def assessed(story, *authors):
    """A proposal of each that waits for the council."""
    proposals = [story.propose(f"项目{n}", 10_000, who) for n, who in enumerate(authors)]
    story.deliberate(proposals)
    with begin_write() as now:
        for proposal in proposals:
            opine(story.actor("officer"), proposal, proposal.estimate, now)
    return Council(story.app, story.clock, story.founded)


@pytest.mark.each_database
def test_calling_a_session_writes_its_agenda_at_once_and_asks_for_nothing_that_cannot_have_happened(story):
    council = assessed(story, "resident01", "resident02")
    with counted() as statements:
        session = council.convene("垃圾分类")
    [at] = [n for n, statement in enumerate(statements) if statement.startswith("INSERT INTO agenda_item ")]
    assert not re.search(r"FROM (attendance|motion|council_vote|speech)\b", " ".join(statements[at:]))
    assert [item.number for item in council.hall.items] == [1, 2, 3]
    seen_is_kept(session)


def test_who_stands_aside_is_seen_as_soon_as_a_session_is_called(story):
    council = assessed(story, "resident01", "council05")
    session = council.convene()
    assert council.member(5).id in council.hall.recused(council.item(2))
    seen_is_kept(session)


def test_a_notice_asks_nothing_for_each_proposal(story):
    proposals, found = [story.propose(f"项目{n}", 10_000) for n in range(9)], []
    story.disclose("D2", proposals[:1])
    for some in (proposals[1:3], proposals[3:]):
        assert all(proposal.ref for proposal in some)  # read before the counting begins
        with counted() as statements:
            story.disclose("D2", some)
        found.append(questions(statements))
    assert found[1] - found[0] < MORE


@pytest.mark.each_database
def test_proposals_that_go_back_void_their_votes_and_no_other_by_one_question(story):
    proposals = [story.propose(f"项目{n}", 10_000) for n in range(4)]
    story.deliberate(proposals)
    with begin_write() as now:
        for proposal in proposals:
            opine(story.actor("officer"), proposal, proposal.estimate, now)
    council = Council(story.app, story.clock, story.founded)
    council.convene()
    council.open()
    for number in range(1, 5):
        council.open_item(number)
        council.call(number)
        council.vote(number, yes=range(1, 13))
        assert council.declare(number) == "carried"
    officer = story.actor("officer")
    with counted() as statements, begin_write() as now:
        take_each(proposals[:3], "return", by=officer, at=now)
    states = {council.item(n).subject_id: council.motion(n).state for n in range(1, 5)}
    assert [states[item.id] for item in proposals] == ["voided", "voided", "voided", "carried"]
    voided = select(JournalEntry.person_id).where(JournalEntry.act == "motion.void")
    assert db.session.scalars(voided).all() == [officer.id] * 3
    assert sum(statement.startswith("SELECT") and "JOIN motion" in statement for statement in statements) == 1


@pytest.mark.postgres
def test_who_came_and_how_they_voted_is_written_at_once(story):
    council = Council(story.app, story.clock, story.founded)
    council.convene("垃圾分类")
    council.begin()
    people = [council.member(n).id for n in range(1, 17)]
    with counted() as statements:
        with begin_write() as now:
            sessions.check_in_others(council.moderator, council.session, [*people, people[0]], now)
        with begin_write() as now:
            sessions.open_session(council.moderator, council.session, now)
        council.open_item()
        council.move("main", "各楼设一个回收点")
        council.second(1)
        council.call()
        with begin_write() as now:
            vote_actions.record_others(council.moderator, council.session, council.motion(), people, now)
    assert len(council.hall.here) == len(council.hall.voted(council.motion())) == 16
    for table in ("attendance", "council_vote"):
        assert sum(statement.startswith(f"INSERT INTO {table} ") for statement in statements) == 1


def test_the_authors_of_two_proposals_of_one_title_are_both_told(story):
    first = story.propose("加装路灯", 10_000)
    other = story.founded.actor("resident02", story.clock.now())
    second = story.propose("加装路灯", 20_000, "resident02")
    notice = story.disclose("D2", [first, second])
    notified = db.session.scalars(select(Letter.person_id).where(Letter.url == f"/notices/{notice.code}"))
    assert sorted(notified) == sorted({first.author_id, other.id})
    assert first.author_id != other.id


@pytest.mark.each_database
def test_each_item_has_its_own_people_who_stand_aside(inside, clock, founded, monkeypatch):
    first, fifth, sixth = (
        founded.actor(f"council{n:02d}", clock.now()).id for n in (1, 5, 6)
    )  # 5 and 6: one household
    parties = {1: {first}, 2: {fifth}, 3: set(), 4: {fifth, sixth}}
    beside(monkeypatch, journal_hooks.find_interested_people.bind("thing", parties.get))
    every = [finding.Asked("thing", key, founded.community, 50) for key in parties]
    assert finding.grounds_of(every, {first, fifth, sixth}, clock.now().date()) == [
        {first: "interested"},
        {fifth: "interested", sixth: "household_party"},
        {},
        {fifth: "interested", sixth: "interested"},
    ]


def test_a_vote_reads_the_papers_of_its_own_item_only(story):
    proposals = [story.propose(f"项目{n}", 10_000) for n in range(3)]
    story.deliberate(proposals)
    with begin_write() as now:
        for proposal in proposals:
            opine(story.actor("officer"), proposal, proposal.estimate, now)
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
