"""One ballot for each household (一户一票): whoever lives there casts it, by whatever channel, and it is counted once."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from sqlalchemy import func, select, text, update
from sqlalchemy.exc import DatabaseError

from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import actions as roll_actions
from micro_projects.community.people.roll import resident_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import integrity
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes.actions import VISITOR
from micro_projects.voting.codes.models import BoothCheckin
from micro_projects.voting.codes.rules import LETTER_LENGTH, VerifiedCode
from micro_projects.voting.counting import Ballot
from micro_projects.voting.next_steps import list_steps
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.results import receipt_queries
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import RollMark
from micro_projects.web.transactions import begin_write
from support import papers
from support.client import Client
from support.task_lists import list_package_tasks
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


@pytest.fixture
def voting(story: VotingScenario) -> VotingScenario:
    """An open round in which households vote: resident01 lives with resident02, resident03 with resident04, …"""
    story.open_cycle(unit="household", channels="web paper booth letter_code", records_from=10)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    story.to(story.round.opens_at)
    return story


def turnout(story: VotingScenario) -> dict[str, int]:
    """By channel."""
    return queries.turnout(story.round.id)


def code_of(story: VotingScenario, login: str) -> str:
    """The public code of their own roll entry."""
    return papers.entry_of(story, login).code


def by_letter(story: VotingScenario, login: str, *choices: str) -> None:
    """A letter printed for them at the counter, and its code used."""
    to = code_queries.recipient(story.round.id, code_of(story, login))
    code = base32.generate_code(LETTER_LENGTH)
    with begin_write() as now:
        code_actions.issue(story.actor("worker1"), story.round, {to.entry_id: code}, now, again=True)
    letter = code_queries.find_letter_code(code)
    assert letter is not None
    _by_code(story, VerifiedCode("letter_code", letter.id), choices)


def at_booth(story: VotingScenario, login: str, *choices: str) -> None:
    """Checked in with their document, and voted on the tablet."""
    worker, now = story.actor("worker1"), story.clock.now()
    with begin_write() as at:
        closes = story.round.closes_at
        shift = booth_actions.open_shift(worker, story.round, "南门岗亭旁", now, closes, at)
        to = code_queries.recipient(story.round.id, code_of(story, login))
        booth_actions.check_in(worker, story.round, shift, to.entry_id, at)
    checkin = db.session.scalars(select(BoothCheckin).order_by(BoothCheckin.id.desc())).first()
    assert checkin is not None
    _by_code(story, VerifiedCode("booth", checkin.id), choices)


def _by_code(story: VotingScenario, proof: VerifiedCode, choices: tuple[str, ...]) -> None:
    with begin_write(shared=True) as now:
        code_actions.cast_by_code(VISITOR, proof, story.round, Ballot(choices), "", now)


@pytest.mark.each_database
def test_household_members_share_one_ballot_across_channels(voting: VotingScenario) -> None:
    first, other = voting.codes
    assert voting.round.roll_size == 150
    voting.cast("resident01", first)
    assert list_package_tasks("voting", voting.actor("resident02"), voting.clock.now()) == []
    for cast in (VotingScenario.cast, by_letter, at_booth):
        with pytest.raises(Refused, match="already_voted"):
            cast(voting, "resident02", other)
    assert (turnout(voting), queries.sealed_count(voting.round.id)) == ({"web": 1}, 1)
    for login in ("resident01", "resident02"):
        rows = receipt_queries.list_participation(voting.actor(login).id)
        assert [row.channel for row in rows] == ["web"]


@pytest.mark.each_database
def test_paper_ballot_from_one_member_is_final_for_household(voting: VotingScenario) -> None:
    papers.print_sheets(voting, 3)
    papers.hand_out(voting, 1, 3)
    papers.hand_in(voting, "resident04", 1)
    assert turnout(voting) == {"paper": 1}
    for login in ("resident03", "resident04"):
        with pytest.raises(Refused) as refused:
            voting.cast(login, voting.codes[0])
        assert refused.value.refusal.code == "already_voted"
    with pytest.raises(Refused) as refused:
        papers.hand_in(voting, "resident03", 2)
    assert refused.value.refusal.code == "paper_is_in_already"
    household = papers.entry_of(voting, "resident03").household
    assert [voter.paper for voter in sheet_queries.find_voters(voting.round, household)] == [True, True]


@pytest.mark.each_database
def test_changing_household_during_vote_gives_no_second_ballot(voting: VotingScenario) -> None:
    """Moving to another household while the vote runs gives nobody a second ballot."""
    voting.cast("resident01", voting.codes[0])
    with begin_write():
        other = papers.entry_of(voting, "resident03").household
        mine = papers.entry_of(voting, "resident02").id
        db.session.execute(update(RollEntry).where(RollEntry.id == mine).values(household=other))
    with pytest.raises(Refused, match="already_voted"):
        voting.cast("resident02", voting.codes[1])
    voting.cast("resident03", voting.codes[1])
    assert turnout(voting) == {"web": 2}
    with pytest.raises(DatabaseError, match="round_member_fixed"), begin_write():
        db.session.execute(text("UPDATE round_member SET voter_id = entry_id"))
    late = "INSERT INTO round_member SELECT round_id, entry_id + 1000, voter_id FROM round_member"
    with pytest.raises(DatabaseError, match="round_member_frozen"), begin_write():
        db.session.execute(text(late))


@pytest.mark.each_database
@pytest.mark.parametrize(("who", "moves"), [(0, True), (1, True), (0, False)])
def test_voting_letter_is_addressed_to_remaining_household_member(
    voting: VotingScenario, who: int, moves: bool
) -> None:
    worker, place, round_id = voting.actor("worker1"), voting.founded.place(), voting.round.id
    grid = code_queries.areas(round_id)[0].grid_id
    home = code_queries.to_print(round_id, grid, 200)[-1]
    lives = select(RollEntry).filter_by(place_id=place.id, household=home.household).order_by(RollEntry.id)
    with voting.app.test_request_context(), begin_write() as now:
        both = db.session.scalars(lives).all()
        stays = (home.entry_id, both[1 - who].person_id, home.household)
        if moves:
            resident_actions.correct_resident(
                worker, place, both[who], resident_actions.Details(household="9-902"), now
            )
        else:
            roll_actions.remove_from_roll(worker, place, both[who], "迁出", now)
    assert stays in [recipient[:3] for recipient in code_queries.to_print(round_id, grid, 200)]
    with begin_write() as now:
        run = code_actions.issue(
            worker, voting.round, {home.entry_id: base32.generate_code(LETTER_LENGTH)}, now
        )
    assert [recipient[:3] for recipient in code_queries.list_run_recipients(run)] == [stays]


def test_round_pages_report_turnout_in_households(
    client: Client, voting: VotingScenario, sign_in: Callable[[str], None]
) -> None:
    address = f"/rounds/{voting.round.code}"
    sign_in("resident02")
    assert "每户限一票，任何家庭成员都可投票" in client.get(f"{address}/vote").get_data(as_text=True)
    for n in range(1, 25, 2):
        voting.cast(f"resident{n:02d}", voting.codes[0])
    page = client.get(address).get_data(as_text=True)
    assert "名册共 150 户，每户一票" in page
    assert "您家已经投过票" in page
    assert "投票户数：12 户，占名册 8.0%" in page
    assert "我家没有人投过票" in client.get(f"{address}/vote").get_data(as_text=True)
    voting.close()
    assert (voting.round.state, voting.round.ballots) == ("counted", 12)
    assert db.session.scalar(select(func.count()).select_from(RollMark)) == 12
    page = client.get(f"{address}/result").get_data(as_text=True)
    assert ("投票户数：12 户" in page, "均指户" in page) == (True, True)
    assert list(integrity.one_ballot()) == []
    voting.adopt()
    sentences = db.session.scalars(
        text("SELECT sentence FROM log_entry WHERE kind LIKE 'round.%' OR kind = 'notice.D3'")
    )
    assert all(")d人" not in sentence for sentence in sentences)


def test_ballot_opened_by_letter_code_is_labelled_as_households(
    client: Client, voting: VotingScenario
) -> None:
    """The letter bears the name of who came to the counter, not of who stands first on the roll."""
    to = code_queries.recipient(voting.round.id, code_of(voting, "resident02"))
    code = base32.generate_code(LETTER_LENGTH)
    with begin_write() as now:
        code_actions.issue(voting.actor("worker1"), voting.round, {to.entry_id: code}, now, again=True)
    assert client.post("/vote", data={"code": code}).status_code == 303
    page = client.get("/vote/ballot").text
    assert "投票信上的居民" not in page
    assert "一家的选票" in page


def test_letters_to_print_are_counted_in_households(voting: VotingScenario, sees) -> None:
    page = sees("worker1", f"/rounds/{voting.round.code}/letters")
    assert ("名册户数" in page, "名册人数" in page) == (True, False)


def test_receipt_pages_explain_that_another_household_member_may_have_voted(
    voting: VotingScenario, sees
) -> None:
    for n in range(2, 25, 2):
        voting.cast(f"resident{n:02d}", voting.codes[0])
    assert "有，由您或家人投出" in sees("resident01", "/rounds/mine")
    assert "家里有人投过票吗" in sees("resident01", f"/rounds/{voting.round.code}/recorded")


@pytest.mark.each_database
def test_voter_search_accepts_different_spellings_of_household(voting: VotingScenario) -> None:
    with begin_write():
        for login, household in (("resident01", "93栋0502"), ("resident03", "93栋1502")):
            papers.entry_of(voting, login).household = household
    code = code_of(voting, "resident01")
    for typed in ("93栋0502", "93-502", "９３号楼 502室"):
        assert [voter.code for voter in code_queries.voters(voting.round.id, household=typed)] == [code]
        assert [voter.entry.code for voter in sheet_queries.find_voters(voting.round, typed)] == [code]


def test_worker_is_asked_to_check_similar_flats_until_the_roll_is_frozen(story: VotingScenario) -> None:
    def list_checks() -> list[dict[str, int]]:
        place = place_queries.community("FT-LH")
        steps = list_steps(Scope({place.id: place.path}, story.clock.now(), viewer=story.actor("worker1")))
        return [dict(step.facts) for step in steps if step.name == "round.check_flats"]

    story.open_cycle(unit="household")
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    assert list_checks() == []
    with begin_write():
        papers.entry_of(story, "resident01").household = "6栋302"
        papers.entry_of(story, "resident02").household = "6-1-302"
    assert list_checks() == [{"count": 1}]
    story.freeze()
    assert list_checks() == []
