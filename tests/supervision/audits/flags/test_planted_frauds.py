"""The auditor's dashboard flags frauds committed through real actions, and nothing honest."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

import pytest

from builders.bank import Bank, Entry, csv_of
from builders.proposals import TEXT
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.supervision.audits.flags import catalogue, money_queries
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.supervision.audits.flags.queries import find_late_postings, list_notice_postings
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.web.transactions import begin_write
from support.leads import load_projects

if TYPE_CHECKING:
    from flask import Flask

    from builders.oversight import SupervisionScenario
    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def bank(inside: Flask, clock: ManualClock, founded: Founded) -> Bank:
    """A community with a project at work, paid through a bank."""
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    builder.registered(2, 3)
    builder.to_execution()
    builder.with_account().confirmed()
    return builder


def pay_over_several_days(bank: Bank) -> None:
    """Honest: each of the three takes a day."""
    number = bank.requested("advance", 4_000)
    for login, action in (
        ("worker1", payment_actions.verify_payment),
        ("finance", payment_actions.release_payment),
    ):
        bank.clock.forward(timedelta(days=1))
        with begin_write() as now:
            action(bank.as_(login), bank.project, project_queries.payment(bank.project.id, number), now)


def award_to_lowest(bank: Bank, **yuan: int) -> str:
    """A project awarded to the lowest of several quotations."""
    bank.born().procuring().quoted(**yuan)
    contractor = project_queries.contractor_of(bank.as_(min(yuan, key=lambda login: yuan[login])).id)
    assert contractor is not None
    with begin_write() as now:
        award_actions.award(bank.as_("officer"), bank.project, contractor.id, "报价最低", now)
    return bank.code


@pytest.mark.each_database
def test_unmatched_debit_hasty_payment_and_bid_ring_are_flagged(bank: Bank) -> None:
    first = bank.paid("advance", 4_000).code
    out = Entry(bank.today(), Money.yuan(-3_000), "某咨询服务部", "755900000000099999", "服务费")
    bank.imported(csv_of([out], Money.yuan(100_000)))
    ring = [
        award_to_lowest(bank, contractor2=cost, contractor3=cost * 103 // 100)
        for cost in (9_000, 11_000, 14_000)
    ]
    fair = award_to_lowest(bank, contractor2=12_000, contractor3=13_700)
    bank.pass_days(8)
    found = {flag.check.code: flag.rows for flag in evaluate_flags([bank.place.path], bank.now).flags}

    (line,) = found["bank"]
    assert (line.amount, catalogue.subject(line)["kind"]) == (Money.yuan(-3_000), "cycle")
    (payment,) = found["hasty"]
    assert catalogue.subject(payment) == {"kind": "project", "code": first, "payment": "1"}
    (ratio,) = found["same_ratio"]
    assert (ratio.codes.split("、"), ratio.percent) == (sorted(ring), "103.00")
    assert (found["in_turn"], found["hung"], found["split"]) == ([], [], [])
    assert not any(fair in str(row) for rows in found.values() for row in rows)


@pytest.mark.not_posted
def test_finding_on_urgent_project_notice_attaches_to_cycle(works: SupervisionScenario) -> None:
    with begin_write() as now:
        officer, worker = works.as_("officer"), works.as_("worker1")
        urgent_actions.order(officer, worker.id, works.cycle, TEXT, now, matter=None)
    late, _ = find_late_postings(
        list_notice_postings([works.cycle.path], works.now), works.now + timedelta(days=7)
    )
    (row,) = (posting for posting in late if posting.notice.endswith("-E8"))
    assert finding_queries.get_subject(**catalogue.subject(row)).id == works.cycle.id


def test_payment_approved_over_days_is_not_flagged_as_hasty(bank: Bank) -> None:
    pay_over_several_days(bank)
    found = {flag.check.code: flag.rows for flag in evaluate_flags([bank.place.path], bank.now).flags}
    assert found["hasty"] == []


@pytest.mark.each_database
def test_project_counts_as_compared_only_when_awarded_among_several_bids(bank: Bank) -> None:
    """However many newer quotations there are than the desk reads."""
    several, alone = (
        award_to_lowest(bank, contractor2=9_000, contractor3=9_900),
        award_to_lowest(bank, contractor2=9_000),
    )
    open_ = bank.born().procuring().quoted(contractor2=9_000, contractor3=9_900).code
    compared = {project.code: project.compared for project in load_projects([bank.place.path], {})}
    assert [compared[code] for code in (several, alone, open_)] == [True, False, False]


@pytest.mark.each_database
def test_same_named_communities_are_distinguished_by_code(bank: Bank) -> None:
    def area_names() -> set[str]:
        paths = [bank.place.path]
        rows = [*load_projects(paths, {}), *money_queries.load_financial_rows(paths, bank.now).bids]
        return {row.place for row in rows}

    name = bank.place.name
    assert area_names() == {name}
    with begin_write() as now:
        other = place_actions.add_place(
            CLOCK_ACTOR, place_queries.district(), "subdistrict", "DH", "东湖街道", "", now
        )
        place_actions.add_place(CLOCK_ACTOR, other, "community", "DH-LH", name, "", now)
    assert area_names() == {f"{name}（FT-LH）"}
