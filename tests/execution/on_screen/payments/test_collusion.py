"""Two people cannot pay on screen, whatever their roles (invariant 9); nor can three, for unverified work.

One is the contractor. Both hold each role of a pair, including a supervisor's seat where it applies. They repeat
every financial action until nothing new succeeds, then try each reversing or blocking action and start again. A
control with a third person shows that the search finds a path when one exists. On paper, nobody can book a
payment alone.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import timedelta
from itertools import combinations_with_replacement

import pytest
from flask import Flask

from builders import bank_actions, money_actions, staff_actions
from builders.bank import Bank
from builders.money_actions import SPOIL, WORDS
from builders.money_actions import Attempt as Try
from builders.staff_actions import PAPER_ACTS
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.rules import BY_SEATS, ROLES
from micro_projects.demo.founding import Founded
from micro_projects.execution import access as execution_access
from micro_projects.execution.money.bank import access as bank_access
from micro_projects.execution.money.funds import access as funds_access
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_papers
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import may
from micro_projects.web.transactions import begin_write
from support.databases import Databases
from support.rewind import DatabaseSnapshot

pytestmark = [pytest.mark.founded, pytest.mark.slow]

ACTS = {**money_actions.ACTS, **bank_actions.ACTS, **staff_actions.ACTS}
TABLES = {**execution_access.ACTS, **funds_access.ACTS, **bank_access.ACTS}
TWO, THREE = ("contractor1", "council01"), ("contractor1", "council01", "council02")
"""Council members are on the roll as well: a resident's rights need no role."""

CHOICE = {
    name
    for name in ACTS
    if name.endswith(("deliver", "inspect", "verify", "_payment", "_variation", "_reversal"))
}
"""Acts on one of several milestones or payments: tried on two of them."""
Attempt = tuple[Try, Actor, int]


class ColludingGroup:
    """People who act together, each with all of the same roles."""

    def __init__(
        self,
        works: Bank,
        logins: Sequence[str],
        roles: Sequence[str],
        but: Collection[str] = (),
        acts: Mapping[str, Sequence[Try]] = ACTS,
    ) -> None:
        self.works = works
        for login in logins:
            who = works.as_(login)
            for role in set(roles) - BY_SEATS - who.roles:
                with begin_write() as now:
                    since = works.today()
                    people_actions.add_role_holding(
                        works.as_("admin"), works.founded.community, who.id, role, since, None, now
                    )
        self.people = [works.as_(login) for login in logins]
        place = works.founded.place()
        self.acts = {
            name: [
                (action, by, n)
                for action in tries
                for by in self.people
                if may(by, name, place.id, place.path)
                for n in ((0, 1) if name in CHOICE else (0,))
            ]
            for name, tries in acts.items()
            if name not in but
        }

    def goes_as_far_as_it_can(self) -> None:
        """What builds, until nothing new succeeds; then what spoils, and what builds again."""
        self._build()
        if [attempt for name in SPOIL for attempt in self.acts.get(name, ()) if self._succeeds(*attempt)]:
            self._build()

    def _build(self) -> None:
        left = [attempt for name, tries in self.acts.items() if name not in SPOIL for attempt in tries]
        done: list[Attempt] = []
        while new := [attempt for attempt in left if attempt not in done and self._succeeds(*attempt)]:
            done += new

    def _succeeds(self, action: Try, by: Actor, n: int) -> bool:
        try:
            with begin_write() as now:
                action(self.works, by, now, n)
        except Refused:
            return False
        return True

    @property
    def paid(self) -> Money:
        """All that ever left the project's contract, taken back or not."""
        return funds_queries.total(self.works.project.id, "pay") + funds_queries.total(
            self.works.project.id, "release_retention"
        )


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Bank:
    """Work has begun; one milestone was verified by other people; whoever of the ring can be is drawn for it."""
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    builder.to_execution().verified(1)
    builder.with_account()
    builder.seat(*THREE[1:])  # the database seats nobody who speaks for the firm
    return builder


@pytest.fixture
def moment(works: Bank, databases: Databases, database_url: str) -> DatabaseSnapshot:
    """To begin again from there."""
    return DatabaseSnapshot(works.app, databases, database_url, works.clock)


def test_collusion_search_covers_every_money_action() -> None:
    decided = {name for name, allowed in TABLES.items() if allowed.who not in ("anyone", "clock")}
    assert decided == set(ACTS) | set(PAPER_ACTS) | WORDS | bank_actions.LOOKS


def rights(pair: Sequence[str]) -> frozenset[str]:
    """The acts that two roles open."""
    return frozenset(name for name in ACTS if TABLES[name].roles & set(pair))


def test_two_people_cannot_pay_with_any_pair_of_roles(works: Bank, moment: DatabaseSnapshot) -> None:
    """Each pair of roles; those whose every right another pair has as well are tried with that one."""
    pairs = {rights(pair): pair for pair in combinations_with_replacement(sorted(ROLES), 2)}
    most = [pair for mine, pair in pairs.items() if not any(mine < others for others in pairs)]
    assert len(most) >= 15
    for pair in most:
        moment.again()
        ring = ColludingGroup(works, TWO, pair, but={*bank_actions.ACTS, *staff_actions.ACTS})
        ring.goes_as_far_as_it_can()
        assert ring.paid == ZERO, pair


def test_collusion_search_finds_payment_path_with_three_people(works: Bank) -> None:
    """The same search, with one more person: it does find the way there is."""
    ring = ColludingGroup(works, THREE, ("finance", "worker"))
    ring.goes_as_far_as_it_can()
    assert ring.paid > Money.yuan(3_000)


@pytest.mark.parametrize("logins", [TWO, THREE])
def test_colluding_group_cannot_pay_for_unverified_work(works: Bank, logins: Sequence[str]) -> None:
    """With every office that has to do with money, but no verification: two pay nothing, three the advance and what others verified."""
    ring = ColludingGroup(works, logins, sorted(set(ROLES) - {"admin"}), but=["project.verify"])
    for _ in range(2):
        ring.goes_as_far_as_it_can()
        works.clock.forward(timedelta(days=20))
    held = funds_queries.balances(works.project.id)
    most = ZERO if logins == TWO else Money.yuan(4_000 + 3_000)
    assert held.get("paid", ZERO) + held.get("retention", ZERO) <= most
    assert (ring.paid > ZERO) is (logins == THREE)


@pytest.mark.parametrize(
    ("logins", "is_booked"),
    [(["contractor1"], False), (["council01", "council02"], False), (["council01", "council03"], True)],
    ids=["the payee", "one household", "two households"],
)
def test_a_payment_on_paper_takes_two_households(works: Bank, logins: Sequence[str], is_booked: bool) -> None:
    ring = ColludingGroup(works, logins, sorted(set(ROLES) - {"admin"}), acts={**PAPER_ACTS, **ACTS})
    ring.goes_as_far_as_it_can()
    assert list_papers(Paper.project_id == works.project.id, Paper.entered_at.is_not(None))
    paid = funds_queries.balances(works.project.id).get("paid", ZERO)
    assert (paid > ZERO) is is_booked
