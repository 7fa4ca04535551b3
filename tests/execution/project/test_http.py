"""A project's lifecycle over HTTP, with preserved input and query counts."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
import sqlalchemy as sa

from builders.projects import SUPERVISOR, Works
from micro_projects.execution.project import award_queries, queries
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from support.people import People
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def procure_over_http(works: Works, people: People, base: str) -> None:
    """A contractor registers, quotes, is awarded; E1 runs out."""
    registration = {
        "name": "青禾安居工程有限公司",
        "credit_code": "91440300DEM000009W",
        "address": "青禾路 1 号",
        "phone": "0000-1",
        "owner": "周法人",
    }
    assert 'name="credit_code"' in people.as_("contractor1").get("/contractor")
    people.post("/contractor", **registration)
    people.as_("officer").get(f"{base}/procure")
    opens = (works.now + timedelta(days=1)).astimezone(ZONE).strftime("%Y-%m-%dT%H:%M")
    assert "请填写此项" in people.post(f"{base}/procure", 422, text="", opens_at=opens)
    page = people.post(f"{base}/procure", 422, text="座椅四张，只问一家", opens_at="2026-01-01T09:00")
    assert "座椅四张，只问一家" in page
    assert "报价开启时间须晚于当前时间" in page
    opens = (works.now + timedelta(days=1)).astimezone(ZONE).strftime("%Y-%m-%dT%H:%M")
    people.post(f"{base}/procure", text="座椅四张，只问一家", opens_at=opens)
    people.as_("contractor1").get(f"{base}/quote")
    people.post(f"{base}/quote", 200, amount="16000", days=30, text="含安装")
    people.as_("worker1").post(f"{base}/procurement/open", 409)
    works.pass_days(1.1)
    people.as_("worker1").post(f"{base}/procurement/open")
    contractor = award_queries.contractor("91440300DEM000009W")
    people.as_("officer").get(f"{base}/award")
    people.post(f"{base}/award", contractor=contractor.id, reason="报价合理")
    people.get(f"{base}/contract")
    works.pass_days(14)


def deliver_over_http(people: People, base: str) -> None:
    """Both milestones shown, inspected, verified; the first parts paid."""
    for number in (1, 2):
        people.as_("contractor1").get(f"{base}/milestones/{number}/deliver")
        people.post(f"{base}/milestones/{number}/deliver", text="已完成，请查验")
        people.as_(SUPERVISOR).get(f"{base}/milestones/{number}/inspect")
        people.post(f"{base}/milestones/{number}/inspect", passed="yes")
        people.as_("worker1").get(f"{base}/milestones/{number}/verify")
        people.post(f"{base}/milestones/{number}/verify", passed="yes")
    pay_over_http(people, base, 1, "advance", "4000")
    pay_over_http(people, base, 2, "milestone:1", "3000")


def pay_over_http(people: People, base: str, number: int, what: str, amount: str) -> None:
    """Asked for, checked and released by three people, once."""
    people.as_("contractor1").get(f"{base}/payments/new")
    invoice = {"issuer": "91440300DEM000009W", "number": f"2026-{number}"}
    people.post(f"{base}/payments/new", what=what, amount=amount, **invoice)
    assert "尚未经监督员或社区工作者核对" in people.as_("finance").get(f"{base}/payments/{number}")
    people.as_("worker1").post(f"{base}/payments/{number}/verify")
    people.as_("finance").get(f"{base}/payments/{number}")
    people.post(f"{base}/payments/{number}/release")
    people.post(f"{base}/payments/{number}/release", 409)


def test_project_runs_from_procurement_to_closing_over_http(works: Works, client: Client) -> None:
    works.born()
    people, base = People(client), f"/projects/{works.code}"
    procure_over_http(works, people, base)
    sign_contract_over_http(works, people, base)
    people.as_("worker1").get(f"{base}/start")
    people.post(f"{base}/start")
    deliver_over_http(people, base)
    people.as_("contractor1").get(f"{base}/acceptance/request")
    people.post(f"{base}/acceptance/request", text="全部完成")
    people.as_(SUPERVISOR).get(f"{base}/acceptance/cosign")
    people.post(f"{base}/acceptance/cosign", **{f"item{n}": "passed" for n in works.items("waiting")})
    today = works.today().isoformat()
    people.as_("officer").get(f"{base}/acceptance/accept")
    people.post(
        f"{base}/acceptance/accept",
        maintainer="莲花物业",
        signed_by="陈主任",
        signed_on=today,
        in_use_on=today,
    )
    pay_over_http(people, base, 3, "milestone:2", "7000")
    works.pass_days(14)
    people.as_("contractor1").get(f"{base}/account")
    people.post(f"{base}/account/agree")
    people.as_("finance").get(f"{base}/settle")
    people.post(f"{base}/settle", text="账目核对一致")
    works.evaluating().answered(10)
    works.pass_days(16)
    assert works.project.state == "closed"
    page = people.get(base)
    assert "已结项" in page
    assert re.search("已拨付(<[^>]+>| )*¥13,700", page)


def sign_contract_over_http(works: Works, people: People, base: str) -> None:
    day = works.today()
    rows = {
        f"milestones-{n}-{name}": value
        for n, (weight, amount) in enumerate(((30, 3_000), (70, 7_000)))
        for name, value in {
            "title": f"第{n + 1}步",
            "weight": weight,
            "amount": amount,
            "due_on": (day + timedelta(days=10 * (n + 1))).isoformat(),
        }.items()
    }
    terms = {
        "number": "HT-01",
        "amount": "16000",
        "advance": "4000",
        "signed_on": day.isoformat(),
        "starts_on": (day + timedelta(days=1)).isoformat(),
        "ends_on": (day + timedelta(days=60)).isoformat(),
    }
    wrong = people.as_("officer").post(
        f"{base}/contract", 422, **(terms | rows | {"milestones-1-weight": 60})
    )
    assert "90%" in wrong
    assert "HT-01" in wrong
    people.post(f"{base}/contract", 422, **(terms | rows | {"amount": "1.234"}))
    for wrong_year in ({"starts_on": f"{day.year - 1}-01-05"}, {"ends_on": "2062-01-05"}):
        assert "请核对日期" in people.post(f"{base}/contract", 422, **(terms | rows | wrong_year))
    people.post(f"{base}/contract", **(terms | rows))


def count_queries(work: Any) -> int:
    """How many statements `work()` sends, in every thread of the test."""
    with record_statements() as asked:
        work()
    return len(asked)


def insert_milestones_and_payments(works: Works, milestones: int, payments: int) -> None:
    """Rows past the acts: the page is measured, not the procedure."""
    contract = queries.contract(works.project.id)
    assert contract is not None
    db.session.rollback()
    for n in range(3, milestones + 1):
        db.session.execute(
            sa.text(
                "INSERT INTO milestone (project_id, contract_id, number, title, evidence, weight, amount, due_on, "
                "state, state_since) SELECT project_id, contract_id, :n, title, evidence, 1, 0, due_on, 'planned', "
                "state_since FROM milestone WHERE number = 2"
            ),
            {"n": n},
        )
    for n in range(2, payments + 1):
        db.session.execute(
            sa.text(
                "INSERT INTO payment_request (project_id, contract_id, number, kind, amount, withheld, "
                "invoice_number, invoice_issuer, requested_by, requested_at, due_at, state, state_since) SELECT "
                "project_id, contract_id, :n, kind, 1, 0, :invoice, invoice_issuer, requested_by, requested_at, "
                "due_at, 'requested', requested_at FROM payment_request WHERE number = 1"
            ),
            {"n": n, "invoice": f"N{n}"},
        )
    db.session.commit()


def test_query_count_does_not_grow_with_milestones(works: Works, client: Client) -> None:
    works.to_execution().delivered(1).requested("advance", 1_000)
    people = People(client)
    paths = (f"/projects/{works.code}", "/c/FT-LH/2026/projects", "/c/FT-LH/2026/money")
    client.get(paths[0])
    few = {path: count_queries(lambda path=path: client.get(path)) for path in paths}
    people.as_("worker1")
    few_worker = count_queries(lambda: client.get(paths[0]))
    people.as_(SUPERVISOR)
    few_supervisor = count_queries(lambda: client.get(paths[0]))
    client.post("/sign-out")
    insert_milestones_and_payments(works, 300, 300)
    assert {path: count_queries(lambda path=path: client.get(path)) for path in paths} == few
    assert few[paths[0]] <= 19  # eight find who acts next; four its cycle, supervisors and facts
    assert few[paths[1]] <= 9
    assert few[paths[2]] <= 10  # with each project's position
    people.as_("worker1")
    assert count_queries(lambda: client.get(paths[0])) == few_worker <= 23
    people.as_(SUPERVISOR)
    assert count_queries(lambda: client.get(paths[0])) == few_supervisor <= 23
