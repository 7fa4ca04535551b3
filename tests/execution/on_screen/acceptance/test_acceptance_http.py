"""Acceptance, the final account and the warranty over HTTP."""

from __future__ import annotations

from io import BytesIO
from typing import TYPE_CHECKING, Any

import pytest

from builders.pictures import picture
from builders.projects import SUPERVISOR, Works
from builders.visitors import Visits
from support.client import read_refusal
from support.founded import PASSWORD
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


class UserClient:
    """One client, signed in as whoever acts."""

    def __init__(self, client: Client) -> None:
        self.client = client

    def as_(self, login: str) -> UserClient:
        self.client.post("/sign-out")
        assert self.client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303
        return self

    def get(self, path: str, status: int = 200) -> str:
        answer = self.client.get(path)
        assert answer.status_code == status, (path, answer.status_code)
        return str(answer.get_data(as_text=True))

    def post(self, path: str, status: int = 303, photo: bool = False, **data: Any) -> str:
        if photo:
            data |= {"photo": (BytesIO(picture()), "a.jpg"), "alt": "松动的扶手"}
        answer = self.client.post(path, data=data)
        text = str(answer.get_data(as_text=True))
        assert answer.status_code == status, (path, answer.status_code, text[-3000:])
        return text


def test_failed_item_is_rectified_and_project_accepted_over_http(works: Works, client: Client) -> None:
    works.to_execution().verified(1, 2).asked_to_accept()
    people, base = UserClient(client), f"/projects/{works.code}/acceptance"
    assert "剩余9项" in people.get(base)
    assert people.as_(SUPERVISOR).get(f"{base}/cosign").count('value="not_applicable"') == 8
    assert read_refusal(people.post(f"{base}/cosign", 422)) == "nothing_ticked"
    ticks = {f"item{n}": "passed" for n in works.items("waiting")} | {
        "item1": "failed",
        "item9": "not_applicable",
    }
    people.post(f"{base}/cosign", **ticks)
    people.get(f"{base}/items/1/fail")
    assert "请填写此项" in people.post(f"{base}/items/1/fail", 422, photo=True, text="")
    assert read_refusal(people.post(f"{base}/items/1/fail", 422, text="扶手松动")) == "photo_needed"
    people.post(f"{base}/items/1/fail", photo=True, text="扶手松动", days="3")
    assert works.project.state == "rectifying"
    page = people.as_("contractor1").get(base)
    assert "扶手松动" in page
    people.get(f"{base}/items/1/mend")
    people.post(f"{base}/items/1/mend", photo=True, text="已加固")
    assert "再次整改期限（工作日，仍不合格时填写）" in people.as_(SUPERVISOR).get(f"{base}/items/1/again")
    people.post(f"{base}/items/1/again", passed="yes", days="3")
    assert works.project.state == "acceptance"
    page = people.as_("resident10").get(base)
    assert page.count("<figure") >= 2
    assert "请用一句话简要填写" in people.post(f"/projects/{works.code}/impressions", 422, text="")
    people.post(f"/projects/{works.code}/impressions", photo=True, text="晚上看不清", fault="y")
    page = people.as_("worker1").get(base)
    link = page.split(f"/projects/{works.code}/impressions/")[1].split('"')[0]
    people.post(f"/projects/{works.code}/impressions/{link}", text="本周装灯")
    assert "本周装灯" in people.as_("officer").get(base)
    assert "1条" in people.get(f"{base}/accept")
    people.get(f"{base}/reject")
    today = works.today().isoformat()
    typed = {"maintainer": "莲花物业", "signed_by": "陈主任", "in_use_on": today}
    assert "请核对日期" in people.post(f"{base}/accept", 422, signed_on="2025-04-01", **typed)
    people.post(f"{base}/accept", signed_on=today, **typed)
    assert "莲花物业" in people.get(base)


def test_disputed_final_account_is_decided_and_settled_over_http(works: Works, client: Client) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    works.pass_days(70)
    works.verified(2).accepted().paid("milestone", 6_920, 2)
    people, base = UserClient(client), f"/projects/{works.code}"
    assert "¥80.00" in people.get(f"{base}/account")
    works.pass_days(14)
    people.as_("contractor1").get(f"{base}/account")
    people.get(f"{base}/account/dispute")
    people.post(f"{base}/account/dispute", delay="有五天停电")
    assert "决算有分歧" in client.get(base).text
    people.as_("officer").get(f"{base}/account/answer")
    people.post(f"{base}/account/answer", delay="停电只有两天", penalty="64")
    people.as_("contractor1").get(f"{base}/account/insist")
    people.post(f"{base}/account/insist", text="有证明")
    assert "不同意见尚未办结" in people.as_("finance").get(f"{base}/settle")
    people.as_("officer2").get(f"{base}/account/decide")
    people.post(
        f"{base}/account/decide",
        how="meeting",
        met_on=works.today().isoformat(),
        text="按五天算",
        penalty="40",
    )
    works.paid("milestone", 40, 2, "rest")
    people.as_("officer").get(f"{base}/account/waive")
    people.as_("finance").get(f"{base}/settle")
    people.post(f"{base}/settle", text="账目一致")
    page = people.get(f"{base}/account")
    assert "¥40.00" in page
    assert "按五天算" in page


def test_public_acceptance_pages_use_few_queries(works: Works, client: Client) -> None:
    works.to_execution().verified(1, 2).asked_to_accept().looked_at(1, 2).failed(1).failed(2).accepted()
    for page in ("acceptance", "account", "warranty"):
        path = f"/projects/{works.code}/{page}"
        client.get(path)
        with record_statements() as statements:
            assert client.get(path).status_code == 200
        assert len(statements) <= 8 + (page == "warranty"), (page, statements)  # its faults


def test_resubmitted_feedback_is_stored_once(works: Works) -> None:
    works.to_execution().verified(1, 2).asked_to_accept()
    visits = Visits(works.app, works.clock)
    page = visits.opens("resident10", f"/projects/{works.code}/acceptance")
    for _ in range(2):
        after = visits.presses("resident10", page, "/impressions", text="晚上看不清", fault="y")
    assert after.text.count("晚上看不清") == 1
