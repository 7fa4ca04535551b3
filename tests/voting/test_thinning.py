"""While a batch is open, one person cannot take away a vote by changing the roll."""

import pytest

from micro_projects.community.people.models import Account
from micro_projects.community.people.roll import actions, households, resident_actions
from micro_projects.community.people.roll.resident_actions import Details
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.rounds import enrolment
from micro_projects.web.transactions import begin_write
from support.papers import entry_of

pytestmark = pytest.mark.integration
PAGE = "/c/FT-LH/roll/removals"


def place():
    return place_queries.community("FT-LH")


def count_voters(unit="person"):
    db.session.rollback()
    return enrolment.read(unit, place().id).voters


def remove(story, login, reason="迁出本社区"):
    with begin_write() as now:
        entry = entry_of(story, login)
        actions.remove_from_roll(story.actor("worker1"), place(), entry, reason, now)
        return f"{entry.id}-0"


def decide(story, login, *, confirm):
    with begin_write() as now:
        tokens = [row[0].token for row in actions.list_removals_to_decide(story.actor("affairs"), place())]
        actions.decide_removals(story.actor(login), place(), tokens, now, confirm=confirm)


@pytest.mark.each_database
def test_frozen_roll_loses_only_those_whose_removal_a_second_person_confirmed(story, client, sign_in, sees):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    before = count_voters()
    confirmed, refused, _ignored = (remove(story, f"resident{n}") for n in (10, 11, 12))
    with pytest.raises(Refused, match="nothing_to_confirm"):
        decide(story, "worker1", confirm=True)
    assert "名册变更" not in sees("worker1", "/desk")
    assert "有3条名册变更" in sees("affairs", "/desk")
    assert "迁出本社区" in sees("affairs", PAGE)
    for token, decision in ((confirmed, "confirm"), (refused, "refuse")):
        assert client.post(PAGE, data={"chosen": token, "decision": decision}).status_code == 303
    assert client.post(PAGE, data={"chosen": confirmed, "decision": "refuse"}).status_code == 422
    assert "有1条名册变更" in sees("affairs", "/desk")
    sign_in("resident11")  # with the old password
    db.session.rollback()
    assert entry_of(story, "resident11")
    story.freeze()
    assert story.round.roll_size == before - 1

    story.to(story.round.opens_at)
    sign_in("resident12")
    assert 'type="checkbox"' in client.get(f"/rounds/{story.round.code}/vote").text


def test_reported_death_closes_the_account_only_once_confirmed(story):
    story.open_cycle()
    person_id = story.actor("resident10").id
    before = count_voters()
    remove(story, "resident10", "去世")
    assert count_voters() == before
    assert db.session.get(Account, person_id).password_hash
    decide(story, "worker2", confirm=True)
    assert count_voters() == before - 1
    assert not db.session.get(Account, person_id).password_hash


def test_removal_needs_nobody_else_before_a_batch_opens(story):
    before = count_voters()
    remove(story, "resident10")
    assert count_voters() == before - 1


@pytest.mark.parametrize("confirm", [True, False])
def test_merged_flat_keeps_its_ballot_until_the_merge_is_confirmed(story, confirm):
    story.open_cycle(unit="household")
    worker = story.actor("worker1")
    with begin_write() as now:
        for name, flat in (("甲一", "99栋101"), ("乙二", "98栋101"), ("丙三", "98栋101")):
            resident_actions.add_resident(worker, place(), Details(name, household=flat), now)
    before = count_voters("household")
    for _member in range(2):
        with begin_write() as now:
            entry = households.list_members(place().id, ["98栋101"])[0]
            resident_actions.correct_resident(worker, place(), entry, Details(household="99栋101"), now)
        assert count_voters("household") == before
    decide(story, "moderator", confirm=confirm)
    assert count_voters("household") == before - confirm
    assert len(households.list_members(place().id, ["98栋101"])) == (not confirm)
