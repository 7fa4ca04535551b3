"""Procurement over HTTP: input, messages and confidentiality."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

from builders.projects import Works, credit
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.project import award_queries, queries
from micro_projects.kernel.money import Money
from micro_projects.web.preview import BACK, SEEN
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def page(client: Client, path: str) -> str:
    answer = client.get(path)
    assert answer.status_code == 200, path
    return str(answer.get_data(as_text=True))


def post(client: Client, path: str, status: int = 303, **data: Any) -> str:
    answer = client.post(path, data=data)
    assert answer.status_code == status, (path, answer.get_data(as_text=True)[-2000:])
    return str(answer.get_data(as_text=True))


def test_contractor_registers_then_submits_replaces_and_withdraws_quotation(
    works: Works, client: Client
) -> None:
    works.born().procuring()
    base = f"/projects/{works.code}"
    sign_in(client, "contractor1")
    registration = {
        "name": "青禾安居",
        "owner": "罗建平",
        "address": "青禾路 3 号",
        "phone": "0000-3",
        "holders": "罗建平\n孟晓棠",
    }
    assert "末位为校验码" in post(
        client, "/contractor", 422, credit_code="91440300DEM0000015", **registration
    )
    post(client, "/contractor", credit_code=credit(1), **registration)
    assert "孟晓棠" in page(client, "/contractor")
    assert "请填写此项" in post(client, f"{base}/quote", 422, amount="9000")
    assert (
        read_refusal(post(client, f"{base}/quote", 422, amount="9000", days="20", text="找13800138000"))
        == "public_contact"
    )
    post(client, f"{base}/quote", 200, amount="9000", days="20", text="含安装")
    quoted = page(client, f"{base}/quote")
    assert "已提交的报价" in quoted
    assert 'value="9000' not in quoted
    assert "9,000" not in quoted
    assert "更换或撤回报价" in page(client, base)
    assert "此前的报价已作废" in post(client, f"{base}/quote", 200, amount="8000", days="20", text="含安装")
    post(client, f"{base}/quote/withdraw")
    assert "已提交的报价" not in page(client, f"{base}/quote")
    client.post("/sign-out")
    public = page(client, f"/contractors/{credit(1)}")
    assert "罗建平" in public
    assert "孟晓棠" not in public
    assert "青禾安居" in page(client, f"/contractors?q={credit(1)[:12]}")
    assert "没有找到" in page(client, "/contractors?q=没有这家")


def test_quotation_is_previewed_then_hidden_after_sealing(works: Works, client: Client) -> None:
    works.born().registered().procuring()  # 40,000 yuan
    quote, typed = f"/projects/{works.code}/quote", {"days": "20", "text": "含安装"}
    sign_in(client, "contractor1")
    client.confirms = False
    assert "多输入了一位" in post(client, quote, 200, amount="160000", **typed)
    assert "漏输了一位" in post(client, quote, 200, amount="1600", **typed)
    checked = post(client, quote, 200, amount="16000", **typed)
    assert "壹万陆仟元整" in checked
    assert "了一位数字" not in checked
    again = post(client, quote, 200, amount="16000", **typed, **{SEEN: "", BACK: "1"})
    assert 'value="16000' in again  # back at the form, with what was typed
    invitation = queries.procurement(works.project.id)
    assert invitation is not None
    assert not procurement_queries.sealed(invitation.id)

    receipt_page = post(client, quote, 200, amount="16000", **typed, **{SEEN: ""})
    [(sealed, _contractor)] = procurement_queries.sealed(invitation.id)
    assert sealed.receipt in receipt_page
    assert "壹万陆仟元整" in receipt_page
    with client.session_transaction() as session:
        assert "16000" not in str(dict(session))
    for path in (quote, f"/projects/{works.code}", f"/projects/{works.code}/procurement"):
        assert "16,000" not in page(client, path)


def test_replayed_quotation_form_is_rejected(works: Works, client: Client) -> None:
    works.born().registered().procuring()
    quote, old = f"/projects/{works.code}/quote", {"amount": "9000", "days": "20", SEEN: ""}
    sign_in(client, "contractor1")
    client.confirms = False
    post(client, quote, 200, **old)
    assert read_refusal(post(client, quote, 409, **old)) == "quoted_meanwhile"
    post(client, f"{quote}/withdraw", **{SEEN: ""})
    assert read_refusal(post(client, quote, 409, **old)) == "quoted_meanwhile"


def test_bidders_and_amounts_are_hidden_until_opening_time(works: Works, client: Client) -> None:
    works.born(Money.yuan(60_000)).registered().procuring()
    base = f"/projects/{works.code}"
    sign_in(client, "contractor1")
    post(client, f"{base}/quote", 200, amount="59999", days="20", text="独家")
    for login in ("contractor2", "officer", "worker1", "auditor", "admin"):
        sign_in(client, login)
        shown = page(client, f"{base}/procurement") + page(client, base)
        assert "青禾1号" not in shown
        assert "59,999" not in shown
        assert client.post(f"{base}/procurement/open").status_code in (403, 409)


def test_losing_bidder_is_notified_and_can_object(works: Works, client: Client) -> None:
    works.born(Money.yuan(60_000)).registered().procuring()
    works.quoted(contractor1=52_000, contractor2=49_000, contractor3=55_000)
    chosen = award_queries.contractor(credit(2))
    with begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, chosen.id, "", now)
    sign_in(client, "contractor1")
    assert "您的单位未中选" in page(client, "/letters")
    assert "全部报价，或提出异议" in page(client, f"/projects/{works.code}")
    path = f"/notices/{works.code}-E1/object"
    assert "此事对您的影响" not in page(client, path)  # that it quoted is enough
    post(client, path, about=works.code, text="比较时漏了运输费")


def test_procurement_pages_stay_within_query_budget(works: Works, client: Client) -> None:
    works.born(Money.yuan(60_000)).registered(1, 2, 3, 4).procuring()
    works.quoted(contractor1=50_000, contractor2=51_000, contractor3=52_000, contractor4=53_000)
    path = f"/projects/{works.code}/procurement"
    page(client, path)
    for address, most in ((path, 8), ("/contractors", 4), (f"/contractors/{credit(1)}", 6)):
        with record_statements() as asked:
            page(client, address)
        assert len(asked) <= most, asked


def test_contract_form_is_prefilled_and_printable_before_signing(works: Works, client: Client) -> None:
    works.born(Money.yuan(40_000), "works").registered().procuring().quoted(contractor1=30_000).awarded()
    base = f"/projects/{works.code}"
    assert "公示期满后签订合同" in page(client, base)
    sign_in(client, "officer")
    form = page(client, f"{base}/contract")
    assert "进场，材料检验合格" in form
    assert 'value="6000.00"' in form  # a fifth in advance
    day = works.today().isoformat()
    typed = {"number": "HT-1", "amount": "30000", "signed_on": day, "starts_on": day, "ends_on": "2026-12-01"}
    milestone_fields = {"title": "全部完成", "weight": "100", "amount": "30000", "due_on": "2026-11-30"}
    rows = {f"milestones-0-{name}": value for name, value in milestone_fields.items()}
    printed = client.post(f"{base}/contract/text", data={**typed, **rows})
    assert printed.data.startswith(b"%PDF")
    assert read_refusal(post(client, f"{base}/contract/text", 422, number="HT-1")) == "not_filled_in"
    assert queries.contract(works.project.id) is None
    for wrong in ("2025-06-01", "2026-11-01"):  # two contracts far enough apart would not look split
        assert "请核对日期" in post(client, f"{base}/contract", 422, **typed | {"signed_on": wrong}, **rows)
    post(client, f"{base}/contract", **typed, **rows | {"milestones-0-title": " 全部\u202e完成\x1b"})
    signed = queries.contract(works.project.id)
    assert signed is not None
    assert [milestone.title for milestone in queries.milestones(signed.id)] == ["全部完成"]
    assert (signed.penalty, signed.penalty_most, signed.retention) == (5, 500, 300)
    assert "每逾期一天扣合同金额的0.05%，最多扣5%" in page(client, f"{base}/plan")


def test_scope_reduction_requires_council_vote(works: Works, client: Client) -> None:
    works.born().registered().procuring().quoted(contractor1=30_000)
    base = f"/projects/{works.code}"
    sign_in(client, "worker1")
    assert f"{base}/rescope" in page(client, f"{base}/procurement")
    assert read_refusal(post(client, f"{base}/rescope", 422, reason="太贵")) == "nothing_varied"
    post(client, f"{base}/rescope", scope="y", reason="改为三张，加固地基")
    assert "改为三张" in page(client, f"{base}/procurement")
    sign_in(client, "officer")
    waiting = page(client, f"{base}/variation")
    assert "须先经议事会表决" in waiting
    assert "不予确认" not in waiting


def test_invitation_form_is_prefilled_with_text_and_opening_time(works: Works, client: Client) -> None:
    works.born()
    sign_in(client, "officer")
    form = page(client, f"/projects/{works.code}/procure")
    assert "按规定可只向一家单位询价" in form
    assert 'T10:00"' in form
