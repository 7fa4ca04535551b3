"""A further grant: two people of two offices, once per document, and no other money comes in."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.people.actions import give_role
from micro_projects.community.places.queries import place
from micro_projects.cycles.rules import MACHINE
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.money.funds import queries
from micro_projects.execution.money.funds.top_ups import actions as top_up_actions
from micro_projects.execution.money.funds.top_ups import queries as top_up_queries
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently
from support.founded import PASSWORD
from support.plain_sql import assert_sql_rejected
from support.task_lists import list_package_tasks

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
AMOUNT, DOCUMENT = Money.yuan(30_000), "青财预〔2026〕12号"


def record_top_up(works: Works, by: str = "district", document: str = DOCUMENT) -> int:
    with begin_write() as now:
        row = top_up_actions.record(works.as_(by), works.cycle, AMOUNT, document, "汛期抢修较多", now)
        return row.number


def confirm(works: Works, number: int, by: str = "finance") -> None:
    with begin_write() as now:
        top_up_actions.confirm(
            works.as_(by), works.cycle, top_up_queries.by_number(works.cycle_id, number), now
        )


def pool(works: Works) -> Money:
    return queries.balance(works.cycle_id, "pool")


def test_top_up_increases_budget_after_other_office_confirms(works: Works) -> None:
    before = pool(works)
    number = record_top_up(works)
    assert pool(works) == before
    assert [item.args["number"] for item in list_package_tasks("funds", works.as_("finance"), works.now)] == [
        number
    ]
    assert list_package_tasks("funds", works.as_("district"), works.now) == []
    confirm(works, number)
    assert pool(works) == before + AMOUNT
    assert list_package_tasks("funds", works.as_("finance"), works.now) == []
    log_kinds = db.session.scalars(sa.select(LogEntry.kind).where(LogEntry.kind == "money.top_up")).all()
    assert len(log_kinds) == 1
    assert queries.reconcile() == []


def test_top_up_rejects_same_office_confirmation_and_duplicate_document(works: Works) -> None:
    number = record_top_up(works)
    with pytest.raises(Refused) as refusal:
        confirm(works, number, "district")
    assert refusal.value.refusal.code == "other_office"
    with pytest.raises(Refused) as refusal:
        record_top_up(works, "finance")
    assert refusal.value.refusal.code == "document_known"
    with begin_write() as now:
        top_up_actions.decline(
            works.as_("district"), works.cycle, top_up_queries.by_number(works.cycle_id, number), now
        )
    again = record_top_up(works, "finance")
    confirm(works, again, "district")
    with pytest.raises(Refused) as refusal:
        confirm(works, again, "district")
    assert refusal.value.refusal.code == "wrong_state"


def test_duplicate_top_up_document_is_detected_despite_formatting(works: Works) -> None:
    record_top_up(works)
    for same in ("青财预[2026]12号", "青财预（２０２６）第12号", "青财预【2026】 12", "青财预﹝2026﹞012号"):
        with pytest.raises(Refused, match="document_known"):
            record_top_up(works, document=same)
    for other in ("青财预〔2026〕1-2号", "青财预〔2026〕120号", "青财社〔2026〕12号", f"{DOCUMENT}（更正）"):
        record_top_up(works, document=other)


def test_document_numbers_separated_by_word_are_not_concatenated(works: Works) -> None:
    record_top_up(works)
    record_top_up(works, document="青财预〔2026〕1号②")
    with pytest.raises(Refused, match="document_known"):
        record_top_up(works, document="青财预2026第12号")


def test_top_up_is_recorded_confirmed_and_published_over_http(works: Works, client: Client) -> None:
    base = "/c/FT-LH/2026/money"

    def as_(login: str) -> None:
        client.post("/sign-out")
        assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303

    as_("district")
    assert "登记追加拨款" in client.get(base).get_data(as_text=True)
    typed = {"amount": "三万", "document": DOCUMENT, "reason": "汛期抢修"}
    response = client.post(f"{base}/top-ups/new", data=typed)
    assert response.status_code == 422
    assert DOCUMENT in response.get_data(as_text=True)
    assert client.post(f"{base}/top-ups/new", data=typed | {"amount": "30000"}).status_code == 303
    assert "与文件一致" not in client.get(f"{base}/top-ups/1").get_data(as_text=True)
    client.post("/sign-out")
    assert client.get(f"{base}/top-ups/1").status_code == 404
    as_("finance")
    assert "与文件一致" in client.get(f"{base}/top-ups/1").get_data(as_text=True)
    assert client.post(f"{base}/top-ups/1/confirm").status_code == 303
    client.post("/sign-out")
    assert DOCUMENT in client.get(base).get_data(as_text=True)
    assert "汛期抢修" in client.get(f"{base}/top-ups/1").get_data(as_text=True)


@pytest.mark.each_database
def test_concurrent_confirmations_post_top_up_once(works: Works) -> None:
    before, number = pool(works), record_top_up(works)
    calls = [lambda: confirm(works, number)] * 2
    answers = run_concurrently(works.app, calls)
    assert sum(isinstance(result, Refused) for result in answers) == 1
    assert pool(works) == before + AMOUNT


@pytest.mark.each_database
def test_database_rejects_unconfirmed_altered_or_duplicate_top_up(works: Works) -> None:
    number = record_top_up(works)
    post = (
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) "
        "SELECT d.cycle_id, 999, d.id, c.id, :fen, 'top_up', d.cycle_id, :voucher, '2099-01-01 00:00:00' "
        "FROM ledger_account d JOIN ledger_account c ON c.cycle_id = d.cycle_id "
        "WHERE d.kind = 'pool' AND c.kind = 'grant'"
    )
    assert_sql_rejected("posting_top_up", post, fen=AMOUNT.fen, voucher=None)
    assert_sql_rejected(
        "posting_top_up", post, fen=AMOUNT.fen, voucher=db.session.scalar(sa.select(TopUp.id))
    )
    assert_sql_rejected("two_people", "UPDATE top_up SET state = 'posted'")
    assert_sql_rejected(
        "two_people",
        "UPDATE top_up SET state = 'posted', decided_by = recorded_by, decided_office = 'finance'",
    )
    assert_sql_rejected(
        "two_people", "UPDATE top_up SET state = 'posted', decided_by = 1, decided_office = office"
    )
    assert_sql_rejected("top_up_fixed", "UPDATE top_up SET amount = amount + 1")
    assert_sql_rejected("top_up_no_delete", "DELETE FROM top_up")
    confirm(works, number)
    assert_sql_rejected("top_up_fixed", "UPDATE top_up SET reason = 'x'")
    assert_sql_rejected(
        "posting_top_up", post, fen=AMOUNT.fen + 1, voucher=db.session.scalar(sa.select(TopUp.id))
    )
    assert_sql_rejected(
        "uq_posting|UNIQUE", post, fen=AMOUNT.fen, voucher=db.session.scalar(sa.select(TopUp.id))
    )


def test_pending_top_up_can_only_be_declined_after_year_end(works: Works) -> None:
    path = f"/c/FT-LH/{works.cycle.year}/money/top-ups/{record_top_up(works)}"
    with begin_write() as now:
        apply_transition(works.cycle, MACHINE, "end", by=CLOCK_ACTOR, at=now)
    assert list_package_tasks("funds", works.as_("finance"), works.now) == []
    people = Visits(works.app, works.clock)
    page = people.opens("finance", path)
    assert "在年度结束前未获确认" in page.text
    assert "/confirm" not in page.html
    assert "该笔登记已退回" in people.presses("finance", page, "/decline").text


def test_top_up_confirmation_is_not_offered_within_same_office(works: Works) -> None:
    path = f"/c/FT-LH/{works.cycle.year}/money/top-ups/{record_top_up(works, 'finance')}"
    with begin_write() as now:
        since = works.today() - timedelta(days=1)
        give_role(works.as_("admin"), place("FT"), works.as_("officer2").id, "finance", since, None, now)
    people = Visits(works.app, works.clock)
    page = people.opens("officer2", path)
    assert "/confirm" not in page.html
    assert "您不能确认本部门登记的事项" in page.text
    assert "/confirm" in people.opens("district", path).html
