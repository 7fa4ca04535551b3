"""Professional opinions (P7): kinds, versions, authors, delays and triggers."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from io import BytesIO

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders import conditions
from builders.proposals import OTHER, TEXT, Story
from builders.visitors import Visits
from micro_projects.community.people.actions import give_role
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion import next_steps
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.opinions import actions as opinion_actions
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput
from micro_projects.deliberation.discussion.opinions.models import Opinion
from micro_projects.deliberation.discussion.opinions.rules import Item
from micro_projects.demo.pictures import picture
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.lookups import may_advance, read_items
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def codes(kind: str) -> list[str | None]:
    query = sa.select(LogEntry.subject_code).where(LogEntry.kind == kind)
    return list(db.session.scalars(query.order_by(LogEntry.index)))


@pytest.mark.fast
def test_price_is_sum_of_items() -> None:
    typed = "不锈钢扶手，米，12.5，380\n安装\t项\t1\t1200.50\n\n垃圾清运, 车, 2, 99.99"
    items, wrong = read_items(typed)
    assert wrong == []
    assert [i.amount.fen for i in items] == [475_000, 120_050, 19_998]
    assert opinion_rules.total(items) == Money(615_048)
    assert [opinion_rules.quantity(n) for n in (1000, 12_500, 10, 1)] == ["1", "12.5", "0.01", "0.001"]
    assert Item("漆", "升", 1, Money(500)).amount == Money(1)  # half a fen is rounded up
    bad = [
        "扶手",
        "扶手，米，0，1",
        "扶手，米，-1，1",
        "扶手，米，1.2345，1",
        "扶手，米，x，1",
        "扶手，米，1，-3",
        "，米，1，1",
    ]
    bad += [
        "扶手，米，NaN，1",
        "扶手，米，Infinity，1",
        "扶手，米，1e9，1",
        "扶手，米，1e999999，1",
        "扶手，米，sNaN，1",
        "扶手，米，1，1，2",
    ]
    for line in bad:
        assert read_items(f"对，项，1，1\n{line}")[1] == [2], line


@pytest.mark.fast
def test_opinions_combine_into_overall_verdict() -> None:
    price, assess = Money(5), opinion_rules.assessed
    assert assess(1, None, None, quoted=False) is None
    assert assess(1, True, None, quoted=False) is None
    assert assess(1, None, price, quoted=False) is None
    assert assess(1, None, price, quoted=True) is not None
    infeasible = assess(1, False, price, quoted=False)
    assert infeasible is not None
    assert infeasible.price is None


@pytest.mark.fast
def test_each_opinion_kind_is_validated(story: Story) -> None:
    proposal = story.deliberating()
    officer = story.as_("officer")
    give = opinion_actions.give_opinion
    for who in ("worker1", "moderator", "district", "resident01"):
        by = story.as_(who)
        refused("not_allowed", lambda now, by=by: give(by, proposal, OpinionInput("feasibility"), now))
    refused("no_opinion_kind", lambda now: give(officer, proposal, OpinionInput("beauty"), now))
    refused("items_needed", lambda now: give(officer, proposal, OpinionInput("price"), now))
    refused(
        "explanation_needed",
        lambda now: give(officer, proposal, OpinionInput("feasibility", False, " "), now),
    )
    refused("explanation_needed", lambda now: give(officer, proposal, OpinionInput("legality", False), now))
    refused(
        "name_needed", lambda now: give(officer, proposal, OpinionInput("legality", capacity="counsel"), now)
    )
    refused(
        "unknown_choice",
        lambda now: give(officer, proposal, OpinionInput("legality", capacity="quoted"), now),
    )
    assert not may_advance(proposal)
    with begin_write() as now:
        give(officer, proposal, OpinionInput("feasibility", False, "地下有管线。"), now)
    assert may_advance(proposal)  # the council weighs that
    due = cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, story.now)
    assert "没有价格" in due[0].text.chinese()
    refused("not_feasible", lambda now: give(officer, proposal, conditions.priced(Money.yuan(1)), now))
    with begin_write() as now:
        conditions.give_opinions(officer, proposal, Money.yuan(17_000), now)
        conditions.give_legality_opinion(officer, proposal, now)
    assert proposal_hookspecs.get_estimated_price(proposal.id) == Money.yuan(17_000)
    assert (
        db.session.scalars(db.select(Opinion).filter_by(kind="legality")).all()[-1].given_by_told
        == "莲花社区法律顾问"
    )
    assert codes("proposal.opinion") == [proposal.code] * 4


def test_author_and_their_household_cannot_give_opinion_on_proposal(story: Story) -> None:
    proposal = story.deliberating()
    author = story.as_("resident01")
    entry = db.session.scalars(sa.select(RollEntry).where(RollEntry.person_id == author.id)).one()
    officer = story.as_("officer")
    with begin_write() as now:
        db.session.add(
            RollEntry(
                place_id=entry.place_id,
                grid_id=entry.grid_id,
                person_id=officer.id,
                household=entry.household,
                code="X-OFFICER",
                added_at=now,
                age_band=entry.age_band,
                sex=entry.sex,
            )
        )
    refused(
        "own_interest",
        lambda now: opinion_actions.give_opinion(officer, proposal, OpinionInput("feasibility"), now),
    )
    with pytest.raises(DatabaseError, match="opinion_not_own"):
        db.session.execute(_opinion(proposal.id, author.id))
    db.session.rollback()
    assert (has_opinion_task(story, "officer"), has_opinion_task(story, "officer2")) == (False, True)
    form = f"/proposals/{proposal.code}/opinion/price"
    assert Visits(story.app, story.clock).sees("officer", form, 403).refusal == "own_interest"


def has_opinion_task(story: Story, who: str) -> bool:
    return next_steps.GIVE in [
        item.what for item in list_package_tasks("deliberation", story.as_(who), story.now)
    ]


@pytest.mark.each_database
def test_merged_proposals_author_is_not_asked_for_opinion(story: Story) -> None:
    part = story.screened(True, OTHER, "resident02")
    survivor = story.deliberating()
    with begin_write() as now:
        part.merged_into_id = survivor.id
        transition_proposal(part, "merge", by=story.as_("resident02"), at=now, into=survivor.code)
        give_role(
            story.as_("admin"), place_queries.place("FT"), part.author_id, "officer", now.date(), None, now
        )
    assert (has_opinion_task(story, "resident02"), has_opinion_task(story, "officer")) == (False, True)


def test_new_version_needs_three_new_opinions(story: Story) -> None:
    proposal = story.deliberating()
    officer = story.as_("officer")
    with begin_write() as now:
        conditions.give_opinions(officer, proposal, Money.yuan(17_000), now)
        conditions.give_legality_opinion(officer, proposal, now)
    assert opinion_queries.awaited() == []
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, title="座椅"), now)
    assert opinion_queries.blocked(proposal) == "no_opinion"
    assert [awaited.lacking for awaited in opinion_queries.awaited()] == [("opinion", "legality")]
    assert proposal_hookspecs.get_estimated_price(proposal.id) is None


def test_late_opinions_are_disclosed_and_a_quotation_takes_their_place(story: Story) -> None:
    proposal = story.deliberating()
    moderator, items = story.as_("moderator"), [Item("座椅", "张", 4000, Money.yuan(4_250))]

    def quote(now: datetime) -> None:
        opinion_actions.commission_quotation(moderator, proposal, "某公司", items, "", now)

    refused("opinion_not_due", quote)
    story.pass_days(18)
    proposal = proposal_queries.by_id(proposal.id)
    assert story.now >= opinion_queries.get_deadline(proposal)
    assert codes("proposal.overdue") == [proposal.code] * 2  # feasibility and price; legality
    assert next_steps.QUOTE in [
        item.what for item in list_package_tasks("deliberation", moderator, story.now)
    ]
    refused(
        "not_allowed",
        lambda now: opinion_actions.commission_quotation(
            story.as_("officer"), proposal, "某公司", items, "", now
        ),
    )
    refused(
        "items_needed",
        lambda now: opinion_actions.commission_quotation(moderator, proposal, "某公司", [], "", now),
    )
    with begin_write() as now:
        quote(now)
    assert may_advance(proposal)
    assert proposal_hookspecs.get_estimated_price(proposal.id) == Money.yuan(17_000)
    refused("opinion_there", quote)
    story.pass_days(3)
    assert codes("proposal.overdue") == [proposal.code] * 2  # said once


def test_a_price_above_the_cap_may_not_advance(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money(200_000_01), now)
    assert cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, story.now) == []
    moderator = story.as_("moderator")
    refused(
        "price_over_cap",
        lambda now: cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", moderator, now
        ),
    )


def _opinion(proposal: int, by: int, **changes: str) -> sa.TextClause:
    row = {
        "proposal_id": str(proposal),
        "version": "1",
        "kind": "'feasibility'",
        "by_id": str(by),
        "at": "'2026-01-01 00:00:00'",
        "favourable": "1",
        "capacity": "'officer'",
        "given_by": "''",
        "price": "NULL",
        "explanation": "''",
    } | changes
    return sa.text(f"INSERT INTO opinion ({', '.join(row)}) VALUES ({', '.join(row.values())})")


@pytest.mark.parametrize(
    ("changes", "guard"),
    [
        ({"version": "2"}, "opinion_on_version"),
        ({"kind": "'price'"}, "ck_opinion_complete"),
        ({"price": "5"}, "ck_opinion_complete"),
        ({"favourable": "0"}, "ck_opinion_complete"),
        ({"capacity": "'counsel'"}, "ck_opinion_capacity"),
        ({"capacity": "'quoted'", "given_by": "'某公司'"}, "ck_opinion_capacity"),
        ({"kind": "'taste'"}, "ck_opinion"),
    ],
)
def test_database_enforces_opinion_integrity(story: Story, changes: dict[str, str], guard: str) -> None:
    proposal = story.deliberating()
    with pytest.raises(DatabaseError, match=guard):
        db.session.execute(_opinion(proposal.id, story.as_("officer").id, **changes))
    db.session.rollback()


def test_database_protects_price_items(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(100), now)
    priced = opinion_queries.get_current_opinions(proposal).of["price"].id
    more = "INSERT INTO opinion_item (opinion_id, number, item, unit, quantity, unit_price, amount) VALUES "
    for values, constraint in (
        (f"({priced}, 2, 'x', 'y', 1000, 1, 1)", "opinion_item_within"),
        (f"({priced}, 2, 'x', 'y', 1000, 5, 0)", "ck_opinion_item_amount"),
    ):
        with pytest.raises(DatabaseError, match=constraint):
            db.session.execute(sa.text(more + values))
        db.session.rollback()
    for table in ("opinion", "opinion_item"):
        with pytest.raises(DatabaseError, match=f"{table}_no_delete"):
            db.session.execute(sa.text(f"DELETE FROM {table}"))
        db.session.rollback()


def test_opinion_pages_work(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    here = f"/proposals/{proposal.code}/opinion"
    assert "暂无" in client.get(here).text
    assert client.get(f"{here}/price").status_code in (302, 303, 401, 403)
    sign_in(client, "officer")
    assert client.get(f"{here}/beauty").status_code == 404
    bad = client.post(f"{here}/price", data={"items": "座椅，张，四，1", "capacity": "officer"})
    assert bad.status_code == 422
    assert "数量“四”无效" in bad.text
    assert "座椅，张，四，1" in bad.text  # what was typed stays
    assert (
        client.post(f"{here}/legality", data={"favourable": "yes", "capacity": "counsel"}).status_code == 422
    )
    others = {"favourable": "yes", "capacity": "officer", "given_by": "某律师事务所"}
    assert "已填写他人姓名或单位" in client.post(f"{here}/legality", data=others).text
    own = others | {"favourable": "", "given_by": "本人"}
    assert "已填写他人姓名或单位" not in client.post(f"{here}/legality", data=own).text
    given = client.post(
        f"{here}/price",
        data={
            "items": "座椅，张，4，4250.5\n安装，项，1，300",
            "capacity": "expert",
            "given_by": "某造价事务所",
            "document": (BytesIO(picture(proposal.code, 3)), "basis.jpg"),
        },
    )
    assert given.status_code == 303
    page = client.get(here).text
    assert "¥17,302.00" in page
    assert "某造价事务所" in page
    assert "/files/" in page


def test_opinion_pages_show_overdue_status(story: Story, client: Client) -> None:
    here = f"/proposals/{story.deliberating().code}/opinion"
    assert "已逾期" not in client.get(here).text
    story.pass_days(18)
    assert "现已逾期，意见尚不齐全" in client.get(here).text
    sign_in(client, "officer")
    assert "现已逾期，请尽快补齐" in client.get(f"{here}/price").text
