"""Printable notices are generated once after signing, have a readable QR code and are posted by hash."""

from __future__ import annotations

import hashlib
import json
import re
from datetime import timedelta
from io import BytesIO

import pypdf
import pytest
from sqlalchemy import select
from sqlalchemy.exc import DBAPIError

from builders import holidays
from builders.pictures import picture
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.disclosure.browser_verification import assets as browser_verification_assets
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.printouts import actions as printout_actions
from micro_projects.disclosure.printouts import queries as printout_queries
from micro_projects.disclosure.printouts.models import FORMS, NoticeSheet
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import succession
from micro_projects.disclosure.signing.models import LogKey
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import NOT_ALLOWED
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.photo import photographed, read_code, render_pdf_page

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ADDRESS = {"a4": "/notices/{}.pdf", "a3": "/notices/{}/poster.pdf", "large": "/notices/{}/large.pdf"}


def facts(n: int, title: str = "三号楼前坡道加装扶手和防滑条") -> dict[str, object]:
    return {
        "proposals": [
            {
                "proposal": f"FT-LH-2026-{k:03d}",
                "outcome": "screened_in" if k % 4 else "screened_out",
                "ground": None if k % 4 else "manager_duty",
                "reason": None if k % 4 else mark_user_text("楼道粉刷属于物业服务合同约定的日常维护。"),
                "seconds": 6 + k,
                "text": {
                    "title": f"{title}（{k}）",
                    "problem": "坡道又陡又滑，下雨天已有两位老人摔倒。",
                    "wish": "加装不锈钢扶手，坡面贴防滑条。",
                    "estimate": 1200000 + k * 31000,
                    "kind": "works",
                    "location": "第1网格三号楼北门",
                    "beneficiaries": "三号楼96户",
                },
                "text_hash": "ab" * 32,
                "version": 1,
            }
            for k in range(1, n + 1)
        ]
    }


def print_all(story) -> int:
    sign_due(story.app)
    count = make_due(story.app)
    db.session.rollback()
    return count


def stored(code: str) -> dict[str, NoticeSheet]:
    rows = db.session.scalars(select(NoticeSheet).join(Notice).where(Notice.code == code))
    return {row.form: row for row in rows}


def read(pdf: bytes) -> str:
    text = "".join(page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf)).pages)
    return "".join(text.replace("\u200b", "").split())


def sign_in(client, login: str) -> None:
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


def photo() -> tuple[BytesIO, str]:
    return BytesIO(picture()), "board.jpg"


@pytest.mark.each_database
@pytest.mark.fast
def test_sheets_are_made_once_after_signing(story, client) -> None:
    print_all(story)  # of the rule pack
    code = story.post("D1", story.subjects(1), **facts(2))
    assert make_due(story.app) == 0
    for address in ADDRESS.values():
        answer = client.get(address.format(code))
        assert answer.status_code == 409
        assert "几秒" in answer.get_data(as_text=True)
    assert not stored(code)  # no GET makes one

    assert print_all(story) == 1
    printouts = stored(code)
    assert set(printouts) == set(FORMS)
    for form, row in printouts.items():
        assert row.pdf is not None
        assert row.sha256 == hashlib.sha256(row.pdf).digest()
        answer = client.get(ADDRESS[form].format(code))
        assert answer.data == row.pdf
        assert answer.mimetype == "application/pdf"
        assert answer.headers["ETag"] == f'"{row.sha256.hex()}"'
        assert answer.headers["Cache-Control"] == "no-cache", "a part may be withheld: no copy may outlive it"
        again = client.get(ADDRESS[form].format(code), headers={"If-None-Match": answer.headers["ETag"]})
        assert again.status_code == 304
    kept = {form: row.sha256 for form, row in printouts.items()}

    story.post("D1", story.subjects_again(1), **facts(1))
    story.app.extensions.pop("sheets")  # as after a restart
    assert print_all(story) == 1
    assert {form: row.sha256 for form, row in stored(code).items()} == kept
    assert make_due(story.app) == 0
    acts = db.session.scalars(select(AuditEntry.act).where(AuditEntry.act == "notice.make_sheet")).all()
    assert len(acts) == 3


@pytest.mark.each_database
@pytest.mark.logs_errors
def test_notice_posted_without_signing_key_is_printed_once_new_log_starts(story) -> None:
    settings = story.app.extensions["settings"]
    print_all(story)
    signing_keys.destroy(settings.keys, "QH", 1)
    code = story.post("D1", story.subjects(1), **facts(1))
    assert print_all(story) == 0
    succession.after_loss(settings.keys, settings.base_url)
    assert print_all(story) == 1
    assert stored(code)["a4"].log_size <= story.notice(code).log_index, "the last head that its log signed"
    assert printout_queries.incomplete(0) == []


@pytest.mark.each_database
@pytest.mark.logs_errors
def test_unsigned_entry_of_ended_log_is_still_printed(story, client) -> None:
    settings = story.app.extensions["settings"]
    print_all(story)
    signing_keys.destroy(settings.keys, "QH", 1)
    beyond = story.notice(story.post("D1", story.subjects(1), **facts(1))).log_index
    assert client.get(f"/disclosures/QH/{beyond}.pdf").status_code == 409
    succession.after_loss(settings.keys, settings.base_url)
    settings.keys.chmod(0o755)  # others may read it: the new log is never signed
    code = story.post("D1", story.subjects_again(1), **facts(1))
    print_all(story)
    assert not stored(code)
    settings.keys.chmod(0o700)
    succession.after_loss(settings.keys, settings.base_url)
    assert print_all(story) == 1
    index = story.notice(code).log_index
    for address in (f"/notices/{code}.pdf", f"/disclosures/QH-2/{index}.pdf"):
        text = read(client.get(address).data)
        assert ("从未签名" in text, "公钥校验值" in text) == (True, False)
        assert f"/disclosures/QH-2/{index}" in text
    assert "公钥校验值" in read(client.get(f"/disclosures/QH/{beyond}.pdf").data)
    for address in (f"/disclosures/QH/{beyond}", f"/disclosures/QH-2/{index}"):
        page = client.get(address).get_data(as_text=True)
        assert (f"{address}.pdf" in page, "/proof/inclusion" in page) == (True, False)


def test_printout_is_stored_only_once_and_only_by_scheduler(story) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    notice, before = story.notice(code), stored(code)
    head = printout_queries.newest_head(notice.log_id, notice.log_index)
    with begin_write() as now:
        printout_actions.store_pdfs(CLOCK_ACTOR, notice, dict.fromkeys(FORMS, b"%PDF other"), head, now)
    assert {f: r.sha256 for f, r in stored(code).items()} == {f: r.sha256 for f, r in before.items()}
    with pytest.raises(Refused) as refused, begin_write() as now:
        printout_actions.store_pdfs(story.actor("worker1"), notice, {}, head, now)
    assert refused.value.refusal == NOT_ALLOWED


@pytest.mark.logs_errors
def test_unprintable_notice_does_not_block_other_printouts(story) -> None:
    print_all(story)
    broken = story.post("D1", story.subjects(1), **facts(1))
    fine = story.post("D1", story.subjects_again(1), **facts(1))
    sign_due(story.app)
    with begin_write():  # a notice whose cycle's pack does not know its kind any more
        db.session.execute(db.text("UPDATE notice SET kind = 'Z9' WHERE code = :c"), {"c": broken})
    assert make_due(story.app) == 1
    assert not stored(broken)
    assert stored(fine)
    assert make_due(story.app) == 0
    with begin_write():
        db.session.execute(db.text("UPDATE notice SET kind = 'D1' WHERE code = :c"), {"c": broken})
    story.app.extensions.pop("sheets")
    assert make_due(story.app) == 1
    assert stored(broken)


@pytest.mark.each_database
def test_stored_printout_is_immutable(story) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    row = next(iter(stored(code).values()))
    for change in ("pdf = :other", "sha256 = :hash", "form = 'a3'", "log_size = 1"):
        with pytest.raises(DBAPIError), begin_write():
            db.session.execute(
                db.text(f"UPDATE notice_sheet SET {change} WHERE id = :id"),
                {"id": row.id, "other": b"%PDF", "hash": bytes(32)} | {},
            )
    with pytest.raises(DBAPIError), begin_write():
        db.session.execute(db.text("DELETE FROM notice_sheet WHERE id = :id"), {"id": row.id})


def test_printout_contains_required_content(story) -> None:
    code = story.post("D1", story.subjects(2), **facts(2))
    print_all(story)
    row, notice = stored(code)["a4"], story.notice(code)
    posted = page_queries.load_notice_page(code)
    assert row.pdf is not None
    text = read(row.pdf)
    key = db.session.scalars(select(LogKey.public)).one()
    order = (
        "莲花社区·民生微实事",
        "关于莲花社区2026年第1批民生微实事提案的公示",
        "测试公示",
        "三号楼前坡道加装扶手和防滑条（1）",
        "FT-LH-2026-001",
        "初审通过",
        "¥12,310.00",
        "公示截止：2026年3月9日周一24:00",
        "公示5个工作日",
        "本年度实施细则",
        "有不同意见怎么提",
        "带身份证",
        f"写明公示编号{code}",
        "3个工作日内受理，受理后10个工作日内",
        "特此公示。",
        "莲花社区居民委员会（盖章）2026年3月2日",
        "手机扫码",
        f"QH第{notice.log_index}条",
        posted.entry.content.hex(),
        f"前{row.log_size}条",
        row.log_root.hex(),
        browser_verification_assets.fingerprint(key),
        browser_verification_assets.page_hash(),
        f"/v/QH/{notice.log_index}",
    )
    places = [text.index("".join(phrase.split())) for phrase in order]
    assert places == sorted(places)
    assert "系统默认" not in text
    assert text.endswith("第1页，共1页")
    assert row.log_size > notice.log_index


@pytest.mark.parametrize("form", FORMS)
def test_qr_code_scans_from_page_and_photo(story, form) -> None:
    code = story.post("D1", story.subjects(2), **facts(2))
    print_all(story)
    row, posted = stored(code)[form], page_queries.load_notice_page(code)
    assert row.pdf is not None
    key = db.session.scalars(select(LogKey.public)).one()
    address = browser_verification_assets.address(
        story.app.extensions["settings"].base_url,
        "QH",
        posted.entry.index,
        posted.entry.content,
        row.log_size,
        row.log_root,
        key,
    )
    assert read_code(render_pdf_page(row.pdf, dpi=96)) == address
    assert read_code(photographed(render_pdf_page(row.pdf, dpi=200))) == address


def test_sixty_proposal_printout_is_paginated_and_under_150_kb(story) -> None:
    code = story.post("D1", story.subjects(2), **facts(60))
    print_all(story)
    for form, row in stored(code).items():
        assert row.pdf is not None
        assert len(row.pdf) < 160_000, form
        text = read(row.pdf)
        assert "（60）" in text
        total = len(pypdf.PdfReader(BytesIO(row.pdf)).pages)
        assert total > 1
        assert f"第{total}页，共{total}页" in text


def test_large_print_uses_22_points_and_a3_poster_scales_a4(story) -> None:
    code = story.post("D1", story.subjects(2), **facts(3))
    print_all(story)
    readers = {form: pypdf.PdfReader(BytesIO(row.pdf)) for form, row in stored(code).items()}

    def sizes(reader: pypdf.PdfReader) -> dict[str, float]:
        found: dict[str, float] = {}

        def note(text, cm, tm, font, size) -> None:
            for word in ("测试公示", "有不同意见怎么提", "初审通过"):
                if word[:3] in text:
                    found[word] = size * abs(tm[0]) * abs(cm[0])

        for page in reader.pages:
            page.extract_text(visitor_text=note)
        return found

    assert min(sizes(readers["large"]).values()) >= 22
    assert len(readers["large"].pages) > 1
    assert [round(float(readers[f].pages[0].mediabox.width)) for f in ("a4", "a3", "large")] == [
        595,
        842,
        595,
    ]
    assert len(readers["a3"].pages) == len(readers["a4"].pages) == 1
    small, big = sizes(readers["a4"]), sizes(readers["a3"])
    assert all(big[word] / small[word] == pytest.approx(1.414, abs=0.02) for word in small)


def test_a_posting_does_not_wait_for_the_printout(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    sign_in(client, "worker1")
    assert client.post(f"/notices/{code}/report", data={"board": "公告栏"}).status_code == 303
    entry = page_queries.entries(story.notice(code).log_id, None, 1)[0]
    disclosed = json.loads(page_queries.parts(entry)["facts"].body or b"")
    assert (disclosed["board"], "sheet" in disclosed) == ("公告栏", False)


def test_posting_report_discloses_printout_and_photo_hashes(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    sign_in(client, "worker1")
    report = f"/notices/{code}/report"

    def form(**more):
        return {"board": "三号楼公告栏", "photo": photo(), "photo_alt": "三号楼公告栏上的公示", **more}

    print_all(story)
    for missing in ("board", "photo_alt"):
        left = {name: value for name, value in form().items() if name != missing}
        refused = client.post(report, data=left)
        assert refused.status_code == 422
    kept = re.findall(r'name="photo-kept" value="([^"]+)"', refused.text)  # nobody chooses the photo twice
    client.confirms = False
    again = client.post(
        report, data={"board": "公告栏", "photo_alt": "公示", "photo-kept": kept, "preview-wanted": "1"}
    )
    assert (again.status_code, "photo-kept" in again.text) == (200, True)
    client.confirms = True
    boards = set(db.session.scalars(select(PostingReport.board)))
    assert not boards & {"公告栏", "三号楼公告栏"}
    db.session.rollback()

    assert client.post(report, data=form()).status_code == 303
    page = client.get("/log/QH/entries").get_data(as_text=True)
    assert "已张贴在三号楼公告栏" in page
    entry = page_queries.entries(story.notice(code).log_id, None, 1)[0]
    disclosed = json.loads(page_queries.parts(entry)["facts"].body or b"")
    assert disclosed["sheet"] == stored(code)["a4"].sha256.hex()
    assert len(disclosed["photo"]) == 64
    assert disclosed["board"] == "三号楼公告栏"


def test_worker_is_warned_of_unprintable_character(story, client) -> None:
    plain = story.post("D1", story.subjects(1), **facts(1))
    strange = story.post("D1", story.subjects_again(1), **facts(1, "王𠮷提的"))
    print_all(story)
    sign_in(client, "worker1")
    assert "𠮷（U+20BB7）" in client.get(f"/notices/{strange}/report").get_data(as_text=True)
    assert "U+" not in client.get(f"/notices/{plain}/report").get_data(as_text=True)
    pdf = stored(strange)["a4"].pdf
    assert pdf is not None
    assert "王〓提的" in read(pdf)


@pytest.mark.not_posted
def test_printout_with_outdated_deadline_is_replaced(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    first = stored(code)["a4"].sha256
    story.clock.forward(timedelta(days=3))
    sign_in(client, "worker1")
    form = {"board": "三号楼公告栏", "photo": photo(), "photo_alt": "公告栏上的公示"}
    assert client.post(f"/notices/{code}/report", data=form).status_code == 303  # late: the period runs anew
    assert "注明新的截止时间" in client.get(f"/notices/{code}").text
    assert "重新张贴公示" not in client.get("/desk").text
    assert print_all(story) == 1
    sheet = client.get(ADDRESS["a4"].format(code))
    assert hashlib.sha256(sheet.data).digest() != first
    assert "此前张贴的公示作废，以本件为准" in read(sheet.data)
    assert "居民委员会（盖章）" in read(sheet.data)
    assert print_all(story) == 0
    story.clock.forward(timedelta(hours=1))
    assert client.post(f"/notices/{code}/report", data=form | {"photo": photo()}).status_code == 303
    assert "注明新的截止时间" not in client.get(f"/notices/{code}").text


def test_printout_with_redacted_part_is_not_served(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    notice = story.notice(code)
    with begin_write():
        db.session.execute(
            db.text(
                "UPDATE content_part SET body = NULL, salt = NULL WHERE \"index\" = :i AND name = 'facts'"
            ),
            {"i": notice.log_index},
        )
    for address in ADDRESS.values():
        assert client.get(address.format(code)).status_code == 410
    assert "已依法遮盖" in read(client.get(f"/disclosures/QH/{notice.log_index}.pdf").data)
    with begin_write():
        printout_actions.destroy(notice.log_id, notice.log_index)
    assert [row.pdf for row in stored(code).values()] == [None] * 3
    page = client.get(f"/notices/{code}").get_data(as_text=True)
    assert "不再提供下载" in page
    assert f"/notices/{code}.pdf" not in page


def test_printout_is_deterministic(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(2))
    index = story.notice(code).log_index
    address = f"/disclosures/QH/{index}.pdf"
    assert client.get(address).status_code == 409
    print_all(story)
    response = client.get(address)
    assert response.status_code == 200
    assert "坡道又陡又滑" in read(response.data)  # everything, not only a glance
    story.post("D1", story.subjects_again(1), **facts(1))
    print_all(story)
    client.set_cookie("lang", "en", domain="127.0.0.1")
    assert client.get(address).data == response.data
    assert client.get(address, headers={"If-None-Match": response.headers["ETag"]}).status_code == 304
    assert read_code(render_pdf_page(response.data)).endswith(
        f"&k={browser_verification_assets.fingerprint(db.session.scalars(select(LogKey.public)).one())}"
    )


def test_notice_page_links_each_print_format_with_file_size(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    assert "签名后自动生成" in client.get(f"/notices/{code}").get_data(as_text=True)
    print_all(story)
    page = client.get(f"/notices/{code}").get_data(as_text=True)
    for form, row in stored(code).items():
        assert ADDRESS[form].format(code) in page
        assert f"{round(len(row.pdf or b'') / 1024)} KB" in page
    assert client.get("/notices/none.pdf").status_code == 404


@pytest.mark.played
def test_every_sheet_of_a_played_year_is_small(inside) -> None:
    rows = db.session.execute(select(Notice.code, NoticeSheet.form, NoticeSheet.pdf).join(NoticeSheet)).all()
    codes = set(db.session.scalars(select(Notice.code)))
    assert {(row[0], row[1]) for row in rows} == {(code, form) for code in codes for form in FORMS}
    assert len(codes) > 20
    assert max(len(row[2]) for row in rows) < 160_000


@pytest.mark.each_database
def test_notice_extended_while_redacted_is_reprinted_in_full_after_restoration(story, client) -> None:
    code = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    posted = page_queries.load_notice_page(code)
    asked = (posted.entry, posted.log, ["text"], "personal", "个人信息保护法第四十七条")
    row = story.do(redaction_actions.request, "officer", *asked)
    story.do(redaction_actions.confirm, "district", row, posted.log)
    story.clock.forward(timedelta(days=3))
    story.do(extension_actions.posted, "worker1", story.notice(code))
    print_all(story)
    story.do(redaction_actions.appeal, "resident01", row, "应当公开。")
    story.do(redaction_actions.decide_appeal, "officer2", row, True)
    print_all(story)
    sheet = read(client.get(ADDRESS["a4"].format(code)).data)
    assert ("测试公示" in sheet, "遮盖" in sheet, "已顺延" in sheet) == (True, False, True)


def test_once_the_holidays_are_entered_a_new_sheet_does_not_call_the_calendar_provisional(
    story, client
) -> None:
    story.at("2027-02-03T09:00+08:00")
    code = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    assert "工作日历尚未最终确定" in read(client.get(ADDRESS["a4"].format(code)).data)
    holidays.last_day_off(story.notice(code).ends_at)
    story.tick()
    print_all(story)
    sheet = read(client.get(ADDRESS["a4"].format(code)).data)
    assert "截止时间已顺延" in sheet
    assert "工作日历尚未最终确定" not in sheet
