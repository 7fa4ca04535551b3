"""Recusal by household, kinship, company or distance; challenges; the effect on the quorum; triggers."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import text

from builders.conditions import give_opinions
from builders.council import Council, FakeAgendaSource
from builders.page_navigation import Person
from builders.phones import admit_phone, move_in_together
from builders.project_pages import ProjectPages
from builders.projects import Works, credit
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import map_queries
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.recusals import interest_actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals import rules as recusal_rules
from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.locations.actions import set_point
from micro_projects.proposals.locations.rules import Location as Where
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.task_lists import list_package_tasks

pytestmark = pytest.mark.founded
CREDIT_CODE = credit(1)


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(action: Callable[..., Any], *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return action(*args, now, **more)


def recusals_on_first_item(council: Council) -> dict[int, tuple[str, str]]:
    """Who stands aside from the first item: source and reason."""
    stood = council.hall.recusals[council.item().id]
    return {recusal.person_id: (recusal.source, recusal.reason) for recusal in stood}


@pytest.mark.parametrize(
    ("a", "b", "metres"),
    [
        (Location(114_000_000, 22_500_000), Location(114_000_000, 22_500_000), 0),
        (Location(114_000_000, 22_500_000), Location(114_000_000, 22_500_270), 30.02),
        (Location(114_000_000, 22_500_000), Location(114_000_292, 22_500_000), 30.00),
        (Location(0, 0), Location(180_000_000, 0), 20_015_114.4),
    ],
)
def test_great_circle_distance_in_metres(a: Location, b: Location, metres: float) -> None:
    assert recusal_rules.metres(a, b) == pytest.approx(metres, abs=0.05)
    assert not recusal_rules.is_near(a, None, 10**9)


def queue_item_at_location(council: Council, kind: str, there: Location) -> None:
    """A proposal of resident31 that lies `there` waits for the council, or a variation of its project does."""
    works = Works(council.app, council.clock, council.founded)
    works.begin()
    if kind == "project":
        proposal = proposal_queries.by_id(works.born(who="resident31").project.proposal_id)
    else:
        proposal = works.deliberating(who="resident31")
        run_action(give_opinions, works.as_("officer"), proposal, proposal.estimate)
    run_action(set_point, works.as_("worker1"), proposal, Where(tuple(there)))
    if kind == "project":
        ProjectPages(works.registered().procuring().quoted().awarded().contracted().executing()).vary(1_900)


@pytest.mark.parametrize("kind", ["proposal", "project"])
def test_conflicts_are_detected_by_household_kin_contractor_and_distance(council: Council, kind: str) -> None:
    place = council.founded.place()
    author = council.as_("resident31").id
    map_ = map_queries.in_force(place.id)
    assert map_ is not None
    extent = map_.map.extent
    there = Location((extent.west + extent.east) // 2, (extent.south + extent.north) // 2)
    queue_item_at_location(council, kind, there)
    household = db.session.query(RollEntry).filter_by(person_id=author).one()
    mate = db.session.query(RollEntry).filter_by(person_id=council.member(1).id).one()
    with begin_write():
        db.session.get_one(RollEntry, mate.id).household = household.household
    declare = interest_actions.declare
    name = people_queries.secret(author, "name") or ""
    run_action(
        declare, council.member(3), place, "kin", "弟弟提了提案", relation="弟弟", kin=(household.code, name)
    )
    run_action(declare, council.member(5), place, "employer", "任会计", credit_code=CREDIT_CODE.lower())
    ended = run_action(declare, council.member(6), place, "post", "曾任监事", credit_code=CREDIT_CODE)
    run_action(interest_actions.end, council.member(6), place, ended.id)
    for n, off in ((7, 200), (9, 300)):
        home = run_action(declare, council.member(n), place, "property", "")
        run_action(
            interest_actions.put_on_map,
            council.member(n),
            place,
            home.id,
            Location(there.lon, there.lat + off),
        )
    council.convene()
    grounds, built = recusal_rules.GROUNDS, kind == "project"
    assert recusals_on_first_item(council) == {
        council.member(1).id: ("found", grounds["household_party" if built else "household"]),
        council.member(3).id: ("found", grounds["kin_party" if built else "kin"]),
        **({council.member(5).id: ("found", grounds["firm"])} if built else {}),
        # Ending a declaration does not lift a tie that was recorded against the contractor meanwhile.
        **({council.member(6).id: ("found", grounds["party_or_tied"])} if built else {}),
        council.member(7).id: ("found", grounds["property"]),
    }
    assert council.hall.count(council.item()).base == (16 if built else 18)
    assert (
        member_queries.list_upcoming_recusals(place.id, council.member(7).id)[0].reason == grounds["property"]
    )
    reasons = "".join(recusal[1] for recusal in recusals_on_first_item(council).values())
    assert not set("0123456789") & set(reasons)


def test_recusal_challenge_is_validated_queued_and_decided(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    target = council.member(2).id
    challenge = recusal_actions.challenge
    args = (council.session, council.item())
    for who in ("officer", "neighbour01"):
        with refused("not_on_roll"):
            run_action(challenge, council.as_(who), *args, target, "他是店主")
    with refused("challenge_not_yourself"):
        run_action(challenge, council.member(2), *args, target, "x")
    with refused("challenge_no_reason"):
        run_action(challenge, council.as_("resident01"), *args, target, "")
    with refused("no_such_member"):
        run_action(challenge, council.as_("resident01"), *args, council.as_("resident02").id, "x")
    first = run_action(challenge, council.as_("resident01"), *args, target, "他的店就在楼下")
    with refused("challenged_already"):
        run_action(challenge, council.as_("resident01"), *args, target, "又一次")
    second = run_action(challenge, council.member(4), *args, target, "也这样看")
    third = run_action(challenge, council.as_("resident01"), *args, council.member(6).id, "他的亲戚施工")
    assert any(
        i.endpoint == "council.recusals"
        for i in list_package_tasks("council", council.member(2), council.now)
    )
    put = recusal_queries.open_challenges(council.item().id)
    assert [(c.id, c.person_id) for c in put] == [(first.id, target), (third.id, council.member(6).id)]
    with begin_write() as now:
        row = recusal_queries.challenge(first.id)
        recusal_actions.challenge_decided(row, True, council.moderator, now)
    assert recusals_on_first_item(council)[target] == ("challenged", recusal_rules.CARRIED)
    assert [recusal_queries.challenge(c.id).state for c in (first, second)] == ["carried", "carried"]
    run_action(recusal_actions.recuse, council.member(6), *args, council.member(6).id, "")
    assert recusal_queries.challenge(third.id).state == "moot"


def test_scheduler_settles_challenge_on_finished_item(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    row = run_action(
        recusal_actions.challenge,
        council.as_("resident01"),
        council.session,
        council.item(),
        council.member(2).id,
        "他是店主",
    )
    council.put_off()
    council.clock.forward(timedelta(minutes=5))
    council.tick()
    assert recusal_queries.challenge(row.id).state == "moot"


def test_result_adoption_allows_no_recusal_or_challenge(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    waiting.answer("result.adopt", monkeypatch)
    waiting.interested = {council.member(1).id}
    council.convene()
    assert recusals_on_first_item(council) == {}
    with refused("nobody_recused"):
        args = (council.session, council.item(), council.member(2).id, "x")
        run_action(recusal_actions.challenge, council.as_("resident01"), *args)


@pytest.mark.each_database
def test_database_enforces_recusal_rules(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    args = (council.session, council.item(), council.member(2).id, "他是店主")
    run_action(recusal_actions.challenge, council.as_("resident01"), *args)
    for sql, name in (
        ("UPDATE recusal_challenge SET state = 'carried'", "recusal_challenge_carried"),
        ("UPDATE recusal_challenge SET reason = 'x'", "recusal_challenge_fixed"),
        ("DELETE FROM recusal_challenge", "recusal_challenge_no_delete"),
    ):
        with pytest.raises(Exception, match=name), begin_write():
            db.session.execute(text(sql))


def test_challenge_that_cannot_reach_vote_is_refused(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    resident, here = Person(council.app, "resident01"), f"/sessions/{council.code}/recusals"
    page = resident.open(here)
    shared_phone = admit_phone(council.app, *move_in_together("resident02", "resident03"))
    assert "提交回避申请" not in shared_phone.get(here).text
    council.open_item()
    typed = {"item": "1", "member": council.hall.members[1].token, "reason": "他是店主"}
    assert read_refusal(resident.press(page, "提交回避申请", 409, **typed)) == "challenge_item_begun"
    assert "提交回避申请" not in resident.open(here).text
