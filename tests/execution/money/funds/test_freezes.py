"""Frozen money cannot move; freezing and releasing it each take two offices."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

import pytest

from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.money.funds import queries
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import conditions as payment_conditions
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.concurrency import run_concurrently
from support.founded import PASSWORD
from support.plain_sql import assert_sql_rejected

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
ORDER, LIFTED = "（2026）粤0304执保58号", "（2026）粤0304执保58号之一"


def request_freeze(works: Works, owner: SubjectRow | None = None, order: str = ORDER) -> int:
    with begin_write() as now:
        owner = owner or works.cycle.subject
        return freeze_actions.ask(works.as_("district"), works.cycle, owner, "court", order, now).number


def run_freeze_action(works: Works, act_: str, number: int, by: str = "finance") -> None:
    with begin_write() as now:
        row: MoneyFreeze = freeze_queries.by_number(works.cycle_id, number).freeze
        getattr(freeze_actions, act_)(works.as_(by), works.cycle, row, now)


def freeze_funds(works: Works, owner: SubjectRow | None = None) -> int:
    number = request_freeze(works, owner)
    run_freeze_action(works, "confirm", number)
    return number


def lift_freeze(works: Works, number: int) -> None:
    with begin_write() as now:
        row = freeze_queries.by_number(works.cycle_id, number).freeze
        freeze_actions.ask_thaw(works.as_("district"), works.cycle, row, LIFTED, now)
    run_freeze_action(works, "thaw", number)


def get_refusal_code(work: object) -> str:
    with pytest.raises(Refused) as refused_:
        work()  # type: ignore[operator]
    return refused_.value.refusal.code


def test_project_freeze_blocks_payment_until_lifted(works: Works) -> None:
    works.to_execution()
    payment_number = works.requested("advance", 1_000)

    def list_unmet_conditions() -> list[str]:
        request = project_queries.payment(works.project.id, payment_number)
        conditions = payment_conditions.to_release(works.project, request, None, works.now)
        return [
            payment_conditions.format_condition(condition) for condition in conditions if not condition.met
        ]

    number = request_freeze(works, works.project.subject)
    assert not any(ORDER in message for message in list_unmet_conditions())
    run_freeze_action(works, "confirm", number)
    assert any(ORDER in message for message in list_unmet_conditions())
    with begin_write() as now:
        payment_actions.verify_payment(
            works.as_("worker1"),
            works.project,
            project_queries.payment(works.project.id, payment_number),
            now,
        )
    assert get_refusal_code(lambda: release(works, payment_number)) == "payment_blocked"
    lift_freeze(works, number)
    release(works, payment_number)
    assert queries.balance(works.project.id, "paid") == Money.yuan(1_000)


def release(works: Works, which: int) -> None:
    with begin_write() as now:
        request = project_queries.payment(works.project.id, which)
        payment_actions.release_payment(works.as_("finance"), works.project, request, now)


def test_cycle_freeze_blocks_contracts_and_year_end(works: Works) -> None:
    works.born().registered().procuring().quoted().awarded()
    number = freeze_funds(works)
    assert get_refusal_code(lambda: works.contracted()) == "money_frozen"
    assert queries.is_unfinished(works.cycle_id)
    lift_freeze(works, number)
    works.contracted()


def test_freeze_requires_confirmation_by_second_office(works: Works) -> None:
    number = request_freeze(works)
    assert get_refusal_code(lambda: run_freeze_action(works, "confirm", number, "district")) == "other_office"
    assert get_refusal_code(lambda: request_freeze(works)) == "freeze_known"
    run_freeze_action(works, "decline", number)
    number = freeze_funds(works)
    assert get_refusal_code(lambda: run_freeze_action(works, "thaw", number)) == "wrong_state"


def test_duplicate_freeze_order_is_detected_despite_formatting(works: Works) -> None:
    freeze_funds(works)
    for typed in ("(2026)粤0304执保58号", "〔2026〕粤 0304 执保 第５８号"):
        assert get_refusal_code(partial(request_freeze, works, order=typed)) == "freeze_known"
    for other in (LIFTED, "（2026）粤0304执保5号"):
        request_freeze(works, order=other)


def test_public_pages_show_freeze_from_confirmation_until_lifted(works: Works, client: Client) -> None:
    works.born()
    base = "/c/FT-LH/2026/money"

    def as_(login: str) -> None:
        client.post("/sign-out")
        assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303

    as_("district")
    typed = {"of": works.code, "ground": "court", "document": ORDER}
    assert client.post(f"{base}/freezes/new", data=typed | {"ground": ""}).status_code == 422
    assert client.post(f"{base}/freezes/new", data=typed).status_code == 303
    client.post("/sign-out")
    assert client.get(f"{base}/freezes/1").status_code == 404
    as_("finance")
    assert client.post(f"{base}/freezes/1/confirm").status_code == 303
    client.post("/sign-out")
    for path in (base, f"/projects/{works.code}"):
        assert "资金已冻结，解冻前不得动用" in client.get(path).get_data(as_text=True)
    assert ORDER in client.get(f"{base}/freezes/1").get_data(as_text=True)
    as_("district")
    assert client.post(f"{base}/freezes/1/thaw", data={"document": LIFTED}).status_code == 303
    as_("finance")
    assert client.post(f"{base}/freezes/1/lift").status_code == 303
    status, news = client.get(f"/projects/{works.code}").text.split('id="news"')
    assert "解冻前" not in status
    assert news.index("已经解冻") < news.index("解冻以前")


@pytest.mark.each_database
def test_database_blocks_frozen_postings_and_freeze_tampering(works: Works) -> None:
    works.born()
    number = freeze_funds(works)
    out = (
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, at) "
        "SELECT d.cycle_id, 999, d.id, c.id, 5, 'open', d.cycle_id, '2099-01-01 00:00:00' "
        "FROM ledger_account d JOIN ledger_account c ON c.cycle_id = d.cycle_id "
        "WHERE d.kind = 'urgent_reserve' AND c.kind = 'pool'"
    )
    assert_sql_rejected("posting_frozen", out)
    assert_sql_rejected("money_freeze_steps", "UPDATE money_freeze SET state = 'thawed'")
    assert_sql_rejected("money_freeze_fixed", "UPDATE money_freeze SET document = 'x'")
    assert_sql_rejected("money_freeze_no_delete", "DELETE FROM money_freeze")
    with begin_write() as now:
        row = freeze_queries.by_number(works.cycle_id, number).freeze
        freeze_actions.ask_thaw(works.as_("district"), works.cycle, row, LIFTED, now)
    assert_sql_rejected(
        "thawed_by_two", "UPDATE money_freeze SET state = 'thawed', thawed_by = thaw_asked_by"
    )
    assert_sql_rejected("posting_frozen", out)
    answers_ = run_concurrently(
        works.app,
        [
            lambda: run_freeze_action(works, "thaw", number),
            lambda: run_freeze_action(works, "reject_thaw", number),
        ],
    )
    assert sum(isinstance(result, Refused) for result in answers_) == 1


@pytest.mark.each_database
def test_database_requires_two_people_to_freeze(works: Works) -> None:
    request_freeze(works)
    assert_sql_rejected("two_people", "UPDATE money_freeze SET state = 'frozen'")
    assert_sql_rejected("two_people", "UPDATE money_freeze SET state = 'frozen', confirmed_by = asked_by")


@pytest.mark.parametrize("end", ["/lift", "/keep"])
def test_stale_form_cannot_decide_newer_unfreeze_request(works: Works, end: str) -> None:
    at, visits = f"/c/FT-LH/2026/money/freezes/{freeze_funds(works.born())}", Visits(works.app, works.clock)
    visits.presses("district", f"{at}/thaw", "/thaw", document=LIFTED)
    tab = visits.opens("finance", at)
    run_freeze_action(works, "reject_thaw", 1)
    visits.presses("district", f"{at}/thaw", "/thaw", document="另一份文书")
    assert read_refusal(visits.presses("finance", tab, end, 409)) == "changed_since_shown"
    assert "/lift" not in visits.presses("finance", at, end).html
