"""An auditor's finding on a payment reaches the finance office and appears on the payment's page."""

from __future__ import annotations

import pytest

from builders.projects import Works
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.models import Notification
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings import actions, queries
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def count_notifications(works: Works, login: str) -> int:
    return db.session.query(Notification).filter_by(person_id=works.as_(login).id).count()


def test_payment_finding_notifies_finance(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 4_000)
    page = f"/projects/{works.code}/payments/1"
    before = count_notifications(works, "finance"), count_notifications(works, "worker1")
    sign_in(client, "auditor")
    raising = f"/findings/new/project/{works.code}?payment=1"
    assert raising in client.get(page).text
    sent = client.post(raising, data={"severity": "serious", "text": "发票早就用过。"})
    assert sent.status_code == 303
    assert (count_notifications(works, "finance"), count_notifications(works, "worker1")) == (
        before[0] + 1,
        before[1] + 1,
    )
    assert "第1号付款申请" in client.get(sent.location).text
    sign_in(client, "finance")
    assert "发票早就用过。" in client.get(page).text
    assert sent.location in client.get("/desk").text
    assert client.post(f"{sent.location}/answer", data={"text": "已经核对，是新发票。"}).status_code == 303
    sign_in(client, "resident05")
    assert raising not in client.get(page).text


def test_finding_on_unknown_payment_is_rejected(works: Works) -> None:
    works.to_execution().requested("advance", 4_000)
    about = db.session.get_one(SubjectRow, works.project.id)
    with pytest.raises(Refused, match="no_such_part"), begin_write() as now:
        actions.raise_finding(works.as_("auditor"), about, "serious", "没有这笔。", now, payment=7)
    assert not queries.of_payment(works.project.id, 7)
