"""Audit pages: dashboard, audit trail, masking and the public view."""

from __future__ import annotations

import re
from datetime import timedelta
from io import BytesIO

import pytest

from builders.oversight import SupervisionScenario
from builders.pictures import PDF, picture
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.uploads import prepare
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.queries import secret
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.supervision.audits.flags import audit_trail_queries
from micro_projects.supervision.audits.queue.leads import CHECKS
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def signed_in(client, login: str):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


def text(answer) -> str:
    return answer.get_data(as_text=True)


def open_audit_by_form(works: SupervisionScenario, client, place: str = "QH") -> str:
    """The auditor opens an audit; its address."""
    today = works.today()
    answer = client.post(
        "/audits/new",
        data={
            "place": place,
            "title": "合同抽查",
            "questions": "合同有没有拆分？",
            "since": (today - timedelta(days=300)).isoformat(),
            "until": today.isoformat(),
            "ends": (today + timedelta(days=60)).isoformat(),
        },
    )
    assert answer.status_code == 303, text(answer)
    return answer.headers["Location"]


@pytest.mark.parametrize("login", ["resident01", "worker1", "officer", "admin", "affairs"])
def test_only_auditors_read_the_audit_pages(works: SupervisionScenario, client, login: str) -> None:
    signed_in(client, login)
    for address in ("/audit", "/audit/journal", "/audit/files", "/audit/journal/1"):
        assert client.get(address).status_code == 403
    assert client.post("/audit/journal/1", data={"reason": "x"}).status_code == 403


@pytest.mark.not_posted
def test_the_auditor_sees_flags_with_figures(works: SupervisionScenario, client) -> None:
    from dataclasses import replace

    from builders.proposals import TEXT
    from micro_projects.kernel.money import Money

    works.drawn()
    near = {"贴着上限北段": 197_000, "贴着上限南段": 150_000, "另一件事": 198_000}
    for n, (title, yuan) in enumerate(near.items(), 5):
        works.submitted(replace(TEXT, title=title, estimate=Money.yuan(yuan)), f"resident{n:02d}")
    works.pass_days(10)
    signed_in(client, "auditor")
    with record_statements() as seen:
        page = text(client.get("/audit"))
    assert "贴着上限北段" in page
    assert "¥197,000.00" in page
    assert page.count('data-lead="near_cap"') == 1
    assert "另一件事" not in page  # many ask for all there is
    assert "FT-LH-2026-C1" in page  # never reported on the board
    assert len(seen) <= 76, "\n".join(s[:150] for s in seen)


def test_auditor_cannot_read_another_areas_flags_or_audit_trail(works: SupervisionScenario, client) -> None:
    from micro_projects.community.people import actions as people_actions

    works.drawn()
    with begin_write() as now:
        people_actions.add_role_holding(
            works.as_("admin"),
            works.founded.other,
            works.person("resident50"),
            "auditor",
            works.today(),
            None,
            now,
        )
    row = db.session.scalars(db.select(AuditEntry.id).where(AuditEntry.act == "supervision.consent")).first()
    signed_in(client, "resident50")
    page = text(client.get("/audit/journal"))
    assert works.code not in page
    assert "<span>登录</span>" not in page
    assert client.get("/audit?place=FT-LH").status_code == client.get("/audit?place=FT").status_code == 403
    assert client.get(f"/audit/journal/{row}").status_code == 404
    assert client.post(f"/audit/journal/{row}", data={"reason": "x"}).status_code == 404


@pytest.mark.not_posted
def test_dashboard_links_to_full_flag_list_and_subareas(works: SupervisionScenario, client) -> None:
    works.drawn()
    works.pass_days(10)
    signed_in(client, "auditor")
    page = text(client.get("/audit"))
    assert 'href="/audit/flags/hung"' in page
    assert "FT-LH-2026-C1" in text(client.get("/audit/flags/hung"))
    assert "FT-LH-2026-C1" not in text(client.get("/audit/flags/hung?until=2025-12-31"))
    assert re.findall(r'<option value="([\w-]+)"', page) == ["QH", "FT", "FT-LH", "FT-XM"]
    assert f"{len(CHECKS)}项常规检查均未发现疑点" in text(client.get("/audit?place=FT-XM"))
    assert client.get("/audit?place=nowhere").status_code == 404


def test_nested_audited_areas_reduce_to_outermost_paths() -> None:
    assert audit_trail_queries.outermost(["Q/A/", "Q/A/1/", "Q/B/2/"]) == ["Q/A/", "Q/B/2/"]


def test_audit_trail_page_is_filtered_within_query_budget(works: SupervisionScenario, client) -> None:
    works.drawn()
    signed_in(client, "auditor")
    page = text(client.get(f"/audit/journal?act=supervision.&code={works.code}"))
    assert "报名担任监督员" in page
    assert "<span>登录</span>" not in page
    assert "<span>登录</span>" in text(client.get("/audit/journal?act=people.sign_in"))
    assert "没有符合条件的操作" in text(client.get("/audit/journal?act=%25"))
    assert (
        client.get("/audit/journal?since=never&until=9999-12-31&after=x&act=" + "x" * 500).status_code == 200
    )
    with record_statements() as seen:
        client.get("/audit/journal")
    assert len(seen) <= 5


def test_unmasking_needs_a_reason_and_is_logged_and_publicly_counted(
    works: SupervisionScenario, client
) -> None:
    works.drawn()
    row = db.session.scalars(
        db.select(AuditEntry).where(AuditEntry.act == "supervision.consent").limit(1)
    ).one()
    name = secret(row.person_id or 0, "name") or "?"
    signed_in(client, "auditor")
    address = f"/audit/journal/{row.id}"
    page = text(client.get(address))
    assert name not in page
    assert ("发起审计后可查看" in page, 'name="reason"' in page) == (True, False)
    assert client.post(address, data={"reason": ""}).status_code == 422
    refused = client.post(address, data={"reason": "核对抽签名单"})
    assert refused.status_code == 403
    assert read_refusal(text(refused)) == "out_of_term"
    assert name not in text(refused)
    open_audit_by_form(works, client)
    assert 'name="reason"' in text(client.get(address))
    before = audit_trail_queries.unmasked("QH/").total
    answer = client.post(address, data={"reason": "核对抽签名单"})
    assert name in text(answer)
    assert "no-store" in answer.headers["Cache-Control"]
    assert audit_trail_queries.unmasked("QH/FT/FT-LH/").total == before + 1
    noted = db.session.scalars(db.select(AuditEntry).where(AuditEntry.act == "audit.unmask")).one()
    assert name not in noted.facts
    assert "核对抽签名单" not in noted.facts
    client.post("/sign-out")
    assert "1次" in text(client.get("/c/FT-LH/oversight"))


def test_a_file_that_is_not_public_opens_for_the_auditor_by_post_only(
    works: SupervisionScenario, client
) -> None:
    ready = prepare(BytesIO(picture()))
    place = works.founded.place()
    with begin_write() as now:
        row = file_actions.attach_file(
            works.as_("worker1"), ready, None, place.id, place.path, "报价单", now, public=False
        )
        token = row.token
    signed_in(client, "auditor")
    assert client.get(f"/files/{token}/960").status_code == 404
    assert "报价单" in text(client.get("/audit/files"))
    assert client.post(f"/audit/files/{token}", data={"reason": ""}).status_code == 422
    assert (
        read_refusal(text(client.post(f"/audit/files/{token}", data={"reason": "核对报价"}))) == "out_of_term"
    )
    open_audit_by_form(works, client, "FT-LH")
    assert audit_trail_queries.unmasked("QH/").total == 0
    sent = client.post(f"/audit/files/{token}", data={"reason": "核对报价"})
    assert sent.mimetype == "image/jpeg"
    paths = ("QH/", "QH/FT/FT-LH/", "QH/FT/FT-XX/")
    assert [audit_trail_queries.unmasked(path).total for path in paths] == [1, 1, 0]


def test_audited_staff_cannot_open_working_paper_attachments(works: SupervisionScenario, client) -> None:
    address = open_audit_by_form(works, signed_in(client, "auditor"), "FT-LH")
    written = {"title": "询证函", "text": "见附件", "document": (BytesIO(picture()), "a.jpg")}
    assert client.post(f"{address}/papers/new", data=written).status_code == 303
    token = re.findall(r"/audit/files/([\w-]+)", text(client.get("/audit/files")))[0]
    for login, status in (("auditor", 200), ("worker1", 404), ("officer", 404)):
        assert signed_in(client, login).get(f"/files/{token}/480").status_code == status


def test_working_papers_link_to_their_attachments(works: SupervisionScenario, client) -> None:
    address = open_audit_by_form(works, signed_in(client, "auditor"), "FT-LH")
    for title, body in (("现场照片", picture()), ("询证函", PDF)):
        written = {"title": title, "text": "见附件", "document": (BytesIO(body), "a")}
        assert client.post(f"{address}/papers/new", data=written).status_code == 303
    links = re.findall(r'href="(/files/[^"]+)"', text(client.get(f"{address}/papers")))
    assert [client.get(link).mimetype for link in links] == ["image/jpeg", "application/pdf"]
    with begin_write() as now:
        colleague = works.as_("resident10").id
        people_actions.add_role_holding(
            CLOCK_ACTOR, works.founded.place().id, colleague, "auditor", now.date(), None, now
        )
    page = text(signed_in(client, "resident10").get(f"{address}/papers"))
    assert 'href="/files/' not in page
    on_record = re.findall(r'action="(/audit/files/[^"]+)"', page)
    assert client.post(on_record[1], data={"reason": "复核底稿"}).data == PDF
    assert audit_trail_queries.unmasked("QH/").total == 1


def test_auditor_of_another_area_cannot_read_working_papers(works: SupervisionScenario, client) -> None:
    """Neither the papers in order, nor those that the form of the next one shows."""
    works.drawn()
    signed_in(client, "auditor")
    address = open_audit_by_form(works, client, "FT-LH")
    client.post(f"{address}/samples", data={"what": "notices", "size": "1"})
    form = f"{address}/papers/new?sample=1&rank=1"
    client.post(form, data={"title": "公示张贴", "text": "看了照片", "outcome": "clean"})
    assert "看了照片" in text(client.get(form))
    assert client.get(f"{address}/papers/new?sample=1&rank={10**30}").status_code in (200, 404)
    with begin_write() as now:
        elsewhere = place_queries.place("FT-XM")
        people_actions.add_role_holding(
            CLOCK_ACTOR, elsewhere.id, works.person("resident09"), "auditor", works.today(), None, now
        )
    signed_in(client, "resident09")
    assert client.get("/audit").status_code == 200
    for page in (form, f"{address}/papers/new", f"{address}/papers"):
        assert client.get(page).status_code == 404, page
    assert client.post(form, data={"title": "", "text": ""}).status_code == 404


def test_same_text_for_two_sampled_items_creates_two_working_papers(
    works: SupervisionScenario, client
) -> None:
    works.drawn()
    signed_in(client, "auditor")
    address = open_audit_by_form(works, client, "FT-LH")
    for _ in range(2):
        client.post(f"{address}/samples", data={"what": "notices", "size": "1"})
    first, other = (f"{address}/papers/new?sample={sample}&rank=1" for sample in (1, 2))
    written = {"title": "公示张贴", "text": "看了照片", "outcome": "clean"}
    for page, form in enumerate((first, other, other)):  # the last after "back"
        assert client.post(form, data={**written, "once": page}).status_code == 303
    assert [text(client.get(form)).count("看了照片") for form in (first, other)] == [1, 1]


def test_audit_can_be_run_from_opening_to_report_through_pages(works: SupervisionScenario, client) -> None:
    works.drawn()
    signed_in(client, "auditor")
    bad = client.post("/audits/new", data={"title": "只写了名称"})
    assert bad.status_code == 422
    assert "只写了名称" in text(bad)
    address = open_audit_by_form(works, client, "FT-LH")
    page = text(client.get(address))
    assert "件即有95%的概率" in page  # how many to draw is offered
    late = client.post(f"{address}/samples", data={"what": "notices", "size": "999"})
    assert late.status_code == 422
    assert read_refusal(text(late)) == "sample_size"
    assert client.post(f"{address}/samples", data={"what": "notices", "size": "1"}).status_code == 303
    paper = f"{address}/papers/new?sample=1&rank=1"
    assert client.get(f"{address}/papers/new?sample=1&rank=9").status_code == 404
    written = {"title": "公示张贴", "text": "看了照片", "outcome": "clean"}
    kept = client.post(paper, data={**written, "outcome": ""})
    assert kept.status_code == 422
    assert "看了照片" in text(kept)
    assert client.post(paper, data=written).status_code == 303
    assert "看了照片" in text(client.get(f"{address}/papers"))
    assert client.post(f"{address}/hear", data={"draft": "草稿一份"}).status_code == 303
    with record_statements() as seen:
        assert "草稿一份" in text(client.get(address))
    assert len(seen) <= 12, "\n".join(s[:150] for s in seen)
    signed_in(client, "officer")
    assert "草稿一份" in text(client.get(address))
    assert "提出书面意见" in text(client.get("/desk"))
    assert client.post(f"{address}/respond", data={"text": "没有意见"}).status_code == 303
    assert client.get(f"{address}/papers").status_code == 403
    client.post("/sign-out")
    public = text(client.get(address))
    assert "草稿一份" not in public
    assert "看了照片" not in public
    assert "没有意见" not in public
    signed_in(client, "auditor")
    assert client.post(f"{address}/report", data={"report": "报告全文"}).status_code == 303
    client.post("/sign-out")
    with record_statements() as seen:
        public = text(client.get(address))
    assert len(seen) <= 8
    assert "报告全文" in public
    assert "没有意见" in public
    assert "看了照片" not in public
    assert "按95%的置信水平推断" in public
    assert "合同抽查" in text(client.get("/audits"))


def test_audit_pages_are_translated_to_english(works: SupervisionScenario, client) -> None:
    client.set_cookie("lang", "en", domain="127.0.0.1")
    signed_in(client, "auditor")
    address = open_audit_by_form(works, client, "FT-LH")
    client.post(f"{address}/samples", data={"what": "notices", "size": "1"})
    chinese = re.compile("[\u4e00-\u9fff]{5,}")
    for page in ("/audit", "/audit/journal", "/audit/files", "/audits", "/audits/new", address):
        seen = re.sub(r"<[^>]+>", " ", text(client.get(page)))
        assert "audit" in seen.lower()
        left = [m for m in chinese.findall(seen) if m not in "合同抽查合同有没有拆分莲花社区福田坊街道"]
        assert not left, (page, left)
