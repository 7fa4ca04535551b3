"""Contributions: agreement, receipt and proportional refunds, exact to the fen."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa
from hypothesis import given
from hypothesis import strategies as st

from builders.projects import Works
from micro_projects.execution import integrity as execution_integrity
from micro_projects.execution.money.funds import integrity, queries, rules
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.money.funds.pledges.actions import Terms
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently
from support.founded import PASSWORD
from support.plain_sql import assert_sql_rejected

if TYPE_CHECKING:
    from support.client import Client


AMOUNTS = st.integers(0, 10**12).map(Money)


class TestSplit:
    """The pure rule."""

    @given(st.lists(AMOUNTS, min_size=1, max_size=6), st.data())
    def test_it_is_exact_and_nobody_gets_more_than_they_have(
        self, held: list[Money], data: st.DataObject
    ) -> None:
        total = Money.sum(held)
        amount = Money(data.draw(st.integers(0, total.fen)))
        parts = rules.split(amount, held)
        assert Money.sum(parts) == amount
        for part, balance in zip(parts, held, strict=True):
            assert ZERO <= part <= balance
            if total:  # within a fen of its exact share
                assert abs(part.fen * total.fen - amount.fen * balance.fen) < total.fen

    def test_the_odd_fen_goes_to_the_largest_remainder_the_earlier_first(self) -> None:
        assert rules.split(Money(10), [Money(100), Money(100), Money(100)]) == [Money(4), Money(3), Money(3)]
        assert rules.split(Money(10), [Money(100), Money(200)]) == [Money(3), Money(7)]
        assert rules.split(Money(5), [ZERO, ZERO]) == [Money(5), ZERO]


def record_pledge(works: Works, yuan: int, name: str = "莲花药店", party: str = "organisation") -> int:
    with begin_write() as now:
        terms = Terms(party, name, Money.yuan(yuan), "", f"莲社出资{name}")
        return pledge_actions.agree(works.as_("worker1"), works.project.subject, terms, now).number


def record_contribution(works: Works, number: int, yuan: int) -> None:
    with begin_write() as now:
        money = Money.yuan(yuan)
        pledge_actions.contribute(works.as_("finance"), works.project.subject, number, money, "回单1", now)


def get_pledge_balances(works: Works) -> dict[int, int]:
    """What of each pledge is in the project, in fen."""
    return {p.pledge.number: p.balance.fen for p in pledge_queries.of_project(works.project.id)}


def get_refusal_code(work: object) -> str:
    with pytest.raises(Refused) as refused_:
        work()  # type: ignore[operator]
    return refused_.value.refusal.code


@pytest.mark.founded
class TestPledges:
    """A project of ¥18,000 with ¥6,000 and ¥3,000 beside it."""

    def test_what_is_not_needed_goes_back_to_the_fen(self, works: Works) -> None:
        works.born().registered().procuring().quoted(contractor1=16_000)
        pool = queries.balance(works.cycle_id, "pool")
        first, second = record_pledge(works, 6_000), record_pledge(works, 3_000, "3号楼住户", "residents")
        record_contribution(works, first, 4_000)
        record_contribution(works, first, 2_000)
        record_contribution(works, second, 3_000)
        assert queries.balance(works.project.id, "committed") == Money.yuan(27_000)
        works.awarded().contracted(advance=0)
        # ¥11,000 of 27,000 are not needed: 18/27, 6/27 and 3/27 of it; the odd fen has the largest remainder
        assert get_pledge_balances(works) == {first: 600_000 - 244_445, second: 300_000 - 122_222}
        assert queries.balance(works.cycle_id, "pool") - pool == Money(733_333)
        works.executing().verified(1, 2).paid("milestone", 3_000, 1).accepted()
        works.paid("milestone", 7_000, 2).settled()
        # ¥6,000 of the contract are nobody's by the plan: 400,000.125 and 133,333.125 and 66,666.75 fen
        assert get_pledge_balances(works) == {first: 355_555 - 133_333, second: 177_778 - 66_667}
        assert queries.balance(works.cycle_id, "pool") - pool == Money(733_333 + 400_000)
        assert queries.reconcile() == []
        found = [
            f.what
            for f in (*(f for check in integrity.CHECKS for f in check()), *execution_integrity.money())
        ]
        assert found == []

    def test_a_contract_may_cost_more_than_the_public_pays(self, works: Works) -> None:
        works.born().registered().procuring().quoted(contractor1=20_000)
        record_contribution(works, record_pledge(works, 3_000), 3_000)
        works.awarded().contracted(amount=20_000, advance=4_000)
        assert queries.balance(works.project.id, "contracted") == Money.yuan(20_000)
        assert [f.what for f in execution_integrity.money()] == []

    def test_terminated_before_the_contract_all_of_it_goes_back(self, works: Works) -> None:
        works.born().registered().procuring()
        number = record_pledge(works, 500)
        record_contribution(works, number, 500)
        works.terminating()
        with begin_write() as now:
            termination_actions.terminate(works.as_("officer"), works.project, now)
        assert get_pledge_balances(works) == {number: 0}
        assert queries.balance(works.project.id, "committed") == ZERO

    def test_refusals(self, works: Works) -> None:
        works.born().registered().procuring().quoted()
        number = record_pledge(works, 500)
        assert get_refusal_code(lambda: record_contribution(works, number, 501)) == "over_pledged"
        with begin_write() as now:
            pledge_actions.end(works.as_("worker1"), works.project.subject, number, "不出了", now)
        assert get_refusal_code(lambda: record_contribution(works, number, 1)) == "pledge_ended"
        other = record_pledge(works, 500)
        record_contribution(works, other, 1)
        with pytest.raises(Refused) as late, begin_write() as now:
            pledge_actions.end(works.as_("worker1"), works.project.subject, other, "不出了", now)
        assert late.value.refusal.code == "money_arrived"
        works.awarded().contracted()
        assert get_refusal_code(lambda: record_contribution(works, other, 1)) == "contract_signed"
        assert get_refusal_code(lambda: record_pledge(works, 5)) == "contract_signed"

    def test_one_arrival_is_recorded_once(self, works: Works) -> None:
        number = record_pledge(works.born(), 6_000)
        record_contribution(works, number, 2_000)
        assert get_refusal_code(lambda: record_contribution(works, number, 2_000)) == "arrived_already"
        record_contribution(works, record_pledge(works, 2_000, "莲花商会"), 2_000)
        assert queries.balance(works.project.id, "contributed") == Money.yuan(-4_000)

    def test_also_when_its_reference_is_typed_otherwise(self, works: Works) -> None:
        number = record_pledge(works.born(), 6_000)

        def record(reference: str) -> None:
            with begin_write() as now:
                by, project = works.as_("finance"), works.project.subject
                pledge_actions.contribute(by, project, number, Money.yuan(500), reference, now)

        record("HD20260302")
        for same in ("hd 2026 0302", "ＨＤ２０２６０３０２", "HD-2026-0302"):
            with pytest.raises(Refused, match="arrived_already"):
                record(same)
        record("HD20260303")

    def test_over_the_pages(self, works: Works, client: Client) -> None:
        works.born()
        base = f"/projects/{works.code}/sources"
        assert "全部使用公共资金" in client.get(base).get_data(as_text=True)

        def as_(login: str) -> None:
            client.post("/sign-out")
            assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303

        as_("worker1")
        typed = {"party": "person", "name": "一位居民", "amount": "800", "document": "莲社出资1号"}
        assert client.post(f"{base}/new", data=typed | {"name": ""}).status_code == 422
        assert client.post(f"{base}/new", data=typed | {"condition": "装靠背"}).status_code == 303
        as_("finance")
        over = client.post(f"{base}/1/arrived", data={"amount": "900", "reference": "A1"})
        assert over.status_code == 409
        assert "超出了约定" in over.get_data(as_text=True)
        assert client.post(f"{base}/1/arrived", data={"amount": "800", "reference": "A1"}).status_code == 303
        client.post("/sign-out")
        page = client.get(base).get_data(as_text=True)
        assert "一位居民" in page
        assert "已全部到账" in page
        project = client.get(f"/projects/{works.code}").get_data(as_text=True)
        assert "居民和单位出资" in project
        assert "资金来源" in project


@pytest.mark.founded
@pytest.mark.each_database
class TestPledgeTriggers:
    """Guards of what is not the public's."""

    POST = (
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) "
        "SELECT d.cycle_id, 999, d.id, c.id, :fen, :act, d.owner_id, :voucher, '2099-01-01 00:00:00' "
        "FROM ledger_account d JOIN ledger_account c ON c.owner_id = d.owner_id "
        "WHERE d.kind = :debit AND c.kind = :credit AND d.owner_id = :project"
    )

    def test_whose_money_it_is_is_known_of_every_fen(self, works: Works) -> None:
        works.born().registered().procuring().quoted()
        record_contribution(works, record_pledge(works, 500), 400)
        project = works.project.id
        into = {"act": "contribute", "debit": "committed", "credit": "contributed", "project": project}
        out = {"act": "contract", "debit": "contributed", "credit": "committed", "project": project}
        assert_sql_rejected("posting_pledged", self.POST, fen=5, voucher=None, **into)
        assert_sql_rejected("posting_pledged", self.POST, fen=5, voucher=1, **into)
        assert_sql_rejected("uq_posting|UNIQUE", self.POST, fen=40_000, voucher=1, **into)
        assert_sql_rejected("posting_pledged", self.POST, fen=5, voucher=None, **out)
        move = "INSERT INTO pledge_move (pledge_id, act, amount, reference, at) VALUES (1, :act, :fen, '', '2099-01-01')"
        assert_sql_rejected("pledge_move_in", move, act="contribute", fen=10_001)
        assert_sql_rejected("pledge_move_back", move, act="settle", fen=40_001)
        assert_sql_rejected("pledge_move_no_update", "UPDATE pledge_move SET amount = 1")
        assert_sql_rejected("pledge_move_no_delete", "DELETE FROM pledge_move")
        assert_sql_rejected("pledge_fixed", "UPDATE pledge SET amount = amount + 1")
        assert_sql_rejected("pledge_no_delete", "DELETE FROM pledge")

    def test_nothing_comes_in_once_the_contract_is_signed(self, works: Works) -> None:
        works.born().registered().procuring().quoted()
        record_contribution(works, record_pledge(works, 500), 400)
        works.awarded().contracted()
        db.session.rollback()
        db.session.execute(
            sa.text(
                "INSERT INTO pledge_move (pledge_id, act, amount, reference, at) "
                "VALUES (1, 'contribute', 7, '', '2099-01-01')"
            )
        )
        db.session.commit()
        last = db.session.scalar(sa.text("SELECT MAX(id) FROM pledge_move"))
        into = {"act": "contribute", "debit": "committed", "credit": "contributed"}
        assert_sql_rejected(
            "posting_before_contract", self.POST, fen=7, voucher=last, project=works.project.id, **into
        )

    def test_two_record_the_same_arrival_at_once(self, works: Works) -> None:
        works.born()
        number = record_pledge(works, 500)
        answers = run_concurrently(works.app, [lambda: record_contribution(works, number, 300)] * 2)
        assert [type(result) for result in answers if result is not None] == [Refused]
        assert queries.balance(works.project.id, "contributed") == Money(-30_000)
